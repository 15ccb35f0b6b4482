//! Stand-ins for the functions of the C library that use files or sockets, or start programs or threads. Each reports its
//! *effect*, and then calls the real function by the address that it had before anything was redirected. A call by its name
//! would lead back to the stand-in if the standard library is linked into the same library as this crate, as with Debian's Rust.

use libc::{gid_t, iovec, mode_t, msghdr, off_t, pthread_attr_t, pthread_t};
use libc::{sockaddr, socklen_t, timespec, timeval, uid_t};
use std::cell::Cell;
use std::ffi::{CStr, OsStr, c_char, c_int, c_uint, c_void};
use std::os::unix::ffi::OsStrExt as _;
use std::path::Path;
use std::sync::OnceLock;

/// What a call is about to do outside of the process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect<'a> {
    /// It reads a file or a folder.
    Read,
    /// It creates, overwrites or removes what is at this path.
    Write(&'a Path),
    /// It changes a file in another way, uses a socket, or starts a program.
    Other,
}

/// What the stand-ins call.
#[derive(Clone, Copy, Debug)]
pub struct Observer {
    /// Gets each effect before it happens.
    pub report: fn(Effect),
    /// Gives the [`thread_label`] of a thread that the calling thread starts.
    pub label: fn() -> u64,
}

static OBSERVER: OnceLock<Observer> = OnceLock::new();

thread_local! {
    static LABEL: Cell<Option<u64>> = const { Cell::new(None) };
}

type Text = *const c_char;
type Routine = extern "C" fn(*mut c_void) -> *mut c_void;
type Open = unsafe extern "C" fn(Text, c_int, ...) -> c_int;
type Create =
    unsafe extern "C" fn(*mut pthread_t, *const pthread_attr_t, Routine, *mut c_void) -> c_int;

static OPEN: OnceLock<Open> = OnceLock::new();
static CREATE: OnceLock<Create> = OnceLock::new();

/// The label that the calling thread got when it was started, if a stand-in has started it.
pub fn thread_label() -> Option<u64> {
    LABEL.get()
}

fn report(effect: Effect) {
    (OBSERVER.wait().report)(effect);
}

/// Reports the use of a path, unless it is a device such as `/dev/null`, or is read to learn about the system.
unsafe fn uses(path: Text, writes: bool) {
    // SAFETY: the caller passes null or a C string.
    let path = if path.is_null() { c"" } else { unsafe { CStr::from_ptr(path) } };
    let path = Path::new(OsStr::from_bytes(path.to_bytes()));
    if writes && (!path.starts_with("/dev") || path.starts_with("/dev/shm")) {
        report(Effect::Write(path));
    } else if !writes && path != "" && !path.starts_with("/proc") && !path.starts_with("/sys") {
        report(Effect::Read);
    }
}

/// Reports a write to a socket or to the end of a file. Any other write to an open file can be repeated, since it puts
/// the same bytes in the same place.
fn writes_to(file: c_int) {
    // SAFETY: both calls only inspect the descriptor, and `status` has room for the answer.
    let adds = || unsafe {
        let mut status = std::mem::zeroed::<libc::stat>();
        libc::fstat(file, &mut status) == 0
            && (status.st_mode & libc::S_IFMT == libc::S_IFSOCK
                || libc::fcntl(file, libc::F_GETFL) & libc::O_APPEND != 0)
    };
    if file > libc::STDERR_FILENO && adds() {
        report(Effect::Other);
    }
}

/// The real function is variadic. On Linux, its third argument is passed like any other.
unsafe extern "C" fn open(path: Text, flags: c_int, mode: c_uint) -> c_int {
    // SAFETY: the arguments are those of a call of the real function.
    unsafe {
        uses(path, flags & (libc::O_WRONLY | libc::O_RDWR | libc::O_CREAT) != 0);
        OPEN.wait()(path, flags, mode)
    }
}

unsafe extern "C" fn create_thread(
    thread: *mut pthread_t,
    attributes: *const pthread_attr_t,
    routine: Routine,
    argument: *mut c_void,
) -> c_int {
    type Start = (u64, Routine, *mut c_void);

    extern "C" fn labelled(start: *mut c_void) -> *mut c_void {
        // SAFETY: the block was filled below, and now belongs to this thread.
        let (label, routine, argument) = unsafe {
            let content = start.cast::<Start>().read();
            libc::free(start);
            content
        };
        LABEL.set(Some(label));
        routine(argument)
    }

    // SAFETY: as in `open`. The block is the C library's, because a cell's allocator must not run before `routine`.
    unsafe {
        let start = libc::malloc(size_of::<Start>());
        if start.is_null() {
            return libc::EAGAIN;
        }
        start.cast::<Start>().write(((OBSERVER.wait().label)(), routine, argument));

        let error = CREATE.wait()(thread, attributes, labelled, start);
        if error != 0 {
            libc::free(start);
        }
        error
    }
}

/// For each function, its address and that of a stand-in, which first evaluates the expression.
macro_rules! stand_ins {
    ($($name:ident($($argument:ident: $of:ty),*) -> $result:ty = $first:expr;)*) => {[$({
        static REAL: OnceLock<unsafe extern "C" fn($($of),*) -> $result> = OnceLock::new();
        unsafe extern "C" fn stand_in($($argument: $of),*) -> $result {
            // SAFETY: as in `open`.
            unsafe {
                $first;
                REAL.wait()($($argument),*)
            }
        }
        (*REAL.get_or_init(|| libc::$name) as usize, stand_in as *const () as usize)
    }),*]};
}

/// The address of each function with an effect and that of its stand-in, for [`Image::redirect`](crate::Image::redirect).
/// The stand-ins call the observer of the first call.
pub fn reporting_effects(observer: Observer) -> Vec<(usize, usize)> {
    use Effect::Other;
    OBSERVER.get_or_init(|| observer);

    let by_hand = [
        (*OPEN.get_or_init(|| libc::open) as usize, open as *const () as usize),
        (
            *CREATE.get_or_init(|| libc::pthread_create) as usize,
            create_thread as *const () as usize,
        ),
    ];
    let files = stand_ins! {
        fopen(path: Text, mode: Text) -> *mut libc::FILE =
            uses(path, CStr::from_ptr(mode).to_bytes().iter().any(|it| b"wa+".contains(it)));
        opendir(path: Text) -> *mut libc::DIR = uses(path, false);
        statx(at: c_int, path: Text, flags: c_int, mask: c_uint, to: *mut libc::statx) -> c_int =
            uses(path, false);
        mkdir(path: Text, mode: mode_t) -> c_int = uses(path, true);
        rename(from: Text, to: Text) -> c_int = { uses(from, true); uses(to, true) };
        symlink(target: Text, path: Text) -> c_int = uses(path, true);
        unlink(path: Text) -> c_int = uses(path, true);
        link(from: Text, to: Text) -> c_int = uses(to, true);
        mkdirat(at: c_int, path: Text, mode: mode_t) -> c_int = report(Other);
        mkfifo(path: Text, mode: mode_t) -> c_int = report(Other);
        renameat(at: c_int, from: Text, to_at: c_int, to: Text) -> c_int = report(Other);
        symlinkat(target: Text, at: c_int, path: Text) -> c_int = report(Other);
        linkat(at: c_int, from: Text, to_at: c_int, to: Text, flags: c_int) -> c_int = report(Other);
        rmdir(path: Text) -> c_int = report(Other);
        unlinkat(at: c_int, path: Text, flags: c_int) -> c_int = report(Other);
        write(file: c_int, bytes: *const c_void, count: usize) -> isize = writes_to(file);
        writev(file: c_int, parts: *const iovec, count: c_int) -> isize = writes_to(file);
    };
    // Most of these work on a file that was opened only for reading, which is no effect by itself.
    let metadata = stand_ins! {
        chmod(path: Text, mode: mode_t) -> c_int = report(Other);
        fchmod(file: c_int, mode: mode_t) -> c_int = report(Other);
        fchmodat(at: c_int, path: Text, mode: mode_t, flags: c_int) -> c_int = report(Other);

        chown(path: Text, user: uid_t, group: gid_t) -> c_int = report(Other);
        lchown(path: Text, user: uid_t, group: gid_t) -> c_int = report(Other);
        fchown(file: c_int, user: uid_t, group: gid_t) -> c_int = report(Other);
        fchownat(at: c_int, path: Text, user: uid_t, group: gid_t, flags: c_int) -> c_int = report(Other);

        utime(path: Text, times: *const libc::utimbuf) -> c_int = report(Other);
        utimes(path: Text, times: *const timeval) -> c_int = report(Other);
        lutimes(path: Text, times: *const timeval) -> c_int = report(Other);
        futimes(file: c_int, times: *const timeval) -> c_int = report(Other);
        futimens(file: c_int, times: *const timespec) -> c_int = report(Other);
        utimensat(at: c_int, path: Text, times: *const timespec, flags: c_int) -> c_int = report(Other);

        truncate(path: Text, length: off_t) -> c_int = uses(path, true);
        ftruncate(file: c_int, length: off_t) -> c_int = report(Other);
        fallocate(file: c_int, mode: c_int, start: off_t, length: off_t) -> c_int = report(Other);
        posix_fallocate(file: c_int, start: off_t, length: off_t) -> c_int = report(Other);

        setxattr(path: Text, name: Text, value: *const c_void, size: usize, flags: c_int) -> c_int =
            report(Other);
        lsetxattr(path: Text, name: Text, value: *const c_void, size: usize, flags: c_int) -> c_int =
            report(Other);
        fsetxattr(file: c_int, name: Text, value: *const c_void, size: usize, flags: c_int) -> c_int =
            report(Other);
        removexattr(path: Text, name: Text) -> c_int = report(Other);
        lremovexattr(path: Text, name: Text) -> c_int = report(Other);
        fremovexattr(file: c_int, name: Text) -> c_int = report(Other);
    };
    let sockets = stand_ins! {
        socket(domain: c_int, kind: c_int, protocol: c_int) -> c_int = report(Other);
        accept4(socket: c_int, peer: *mut sockaddr, size: *mut socklen_t, flags: c_int) -> c_int =
            report(Other);
        recv(socket: c_int, bytes: *mut c_void, count: usize, flags: c_int) -> isize = report(Other);
        recvfrom(
            socket: c_int, bytes: *mut c_void, count: usize, flags: c_int,
            peer: *mut sockaddr, size: *mut socklen_t
        ) -> isize = report(Other);
        send(socket: c_int, bytes: *const c_void, count: usize, flags: c_int) -> isize = report(Other);
        sendmsg(socket: c_int, message: *const msghdr, flags: c_int) -> isize = report(Other);
        sendto(
            socket: c_int, bytes: *const c_void, count: usize, flags: c_int,
            peer: *const sockaddr, size: socklen_t
        ) -> isize = report(Other);
    };
    let programs = stand_ins! {
        fork() -> c_int = report(Other);
        system(command: Text) -> c_int = report(Other);
        posix_spawnp(
            process: *mut libc::pid_t, file: Text,
            actions: *const libc::posix_spawn_file_actions_t, attributes: *const libc::posix_spawnattr_t,
            arguments: *const *mut c_char, environment: *const *mut c_char
        ) -> c_int = report(Other);
    };
    [&by_hand[..], &files, &metadata, &sockets, &programs].concat()
}
