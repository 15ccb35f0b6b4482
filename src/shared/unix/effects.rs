//! The functions of the C library that use files or sockets, or start programs or threads. Each has a stand-in
//! (`interpose.rs`), which reports its *effect* before it happens.
//!
//! The C library does not call its own stand-ins. So the table also needs each function that has an effect by way of another,
//! as `popen` has by way of `posix_spawn`, and each name under which a header may hide a function.

use crate::interpose::{prefer_stand_in, stand_ins};
use Effect::Other;
use std::cell::Cell;
use std::ffi::{CStr, OsStr, c_char, c_int, c_long, c_void};
use std::os::unix::ffi::OsStrExt as _;
use std::path::Path;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicI32, Ordering::Relaxed};

/// What a call is about to do outside of the process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect<'a> {
    /// It reads something about a file or a folder.
    Read(Aspect, &'a Path),
    /// It creates, overwrites or removes what is at this path.
    Write(&'a Path),
    /// It changes a file in another way, uses a socket, or starts a program.
    Other,
}

/// What a call reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Aspect {
    /// The bytes of a file, or the names in a folder.
    Content,
    /// Whether the path exists, and what is there.
    Status,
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

/// Reports all effects in this process to the observer of the first call. This takes the feature `stand-ins`, and a program
/// that loads this crate's library before the C library.
pub fn watch_effects(observer: Observer) {
    find_real_functions();
    OBSERVER.get_or_init(|| observer);
}

/// The label that the calling thread got when it was started, if that was after [`watch_effects`].
pub fn thread_label() -> Option<u64> {
    LABEL.get()
}

stand_ins! {
    if OBSERVER.get().is_some();

    // Paths.
    open open64 __open_2 __open64_2: [path, flags, ..] => opens(path, flags);
    openat openat64 __openat_2 __openat64_2: [at, path, flags, ..] => opens_at(at, path, flags);
    fopen fopen64 freopen freopen64: [path, mode, ..] => opens(path, flags_of(text(mode)));
    opendir: [path, ..] => reads(path, Aspect::Content);
    statx: [_, path, ..] => reads(path, Aspect::Status);
    creat creat64 mkdir remove truncate truncate64 unlink: [path, ..] => writes(path);
    link symlink: [_, path, ..] => writes(path);
    rename: [from, to, ..] => { writes(from); writes(to) };
    linkat mkdirat mkfifo mkfifoat mknod mknodat renameat renameat2 rmdir symlinkat unlinkat
    mkdtemp mkostemp mkostemp64 mkostemps mkostemps64 mkstemp mkstemp64 mkstemps mkstemps64: _ => report(Other);

    // Files that are open already.
    write writev pwrite pwrite64 pwritev pwritev64 pwritev2 pwritev64v2 sendfile sendfile64 fsync fdatasync
    dprintf vdprintf __dprintf_chk __vdprintf_chk: [file, ..] => writes_to(file as c_int);
    copy_file_range splice: [_, _, file, ..] => writes_to(file as c_int);
    fprintf vfprintf __fprintf_chk __vfprintf_chk __overflow: [stream, ..] => writes_to_stream(stream);
    fputc fputc_unlocked fputs fputs_unlocked putc putc_unlocked _IO_putc: [_, stream, ..] =>
        writes_to_stream(stream);
    fwrite fwrite_unlocked: [_, _, _, stream, ..] => writes_to_stream(stream);
    ftruncate ftruncate64 fallocate fallocate64 posix_fallocate posix_fallocate64 msync: _ => report(Other);

    // Metadata. A file that was opened only for reading is enough to change it.
    chmod fchmod fchmodat lchmod chown fchown fchownat lchown
    futimens futimes futimesat lutimes utime utimensat utimes
    fremovexattr fsetxattr lremovexattr lsetxattr removexattr setxattr: _ => report(Other);

    // Sockets, and other ways to reach another process.
    socket accept accept4 bind connect recv recvfrom recvmmsg recvmsg __recv_chk __recvfrom_chk
    send sendmmsg sendmsg sendto syslog vsyslog __syslog_chk __vsyslog_chk
    mq_open mq_send mq_timedsend mq_unlink msgget msgsnd sem_open sem_unlink semget semop
    shm_open shm_unlink shmat shmget: _ => report(Other);

    // Programs and threads.
    clone daemon fork popen posix_spawn posix_spawnp system vfork: _ => report(Other);
    pthread_create: [_, _, ref mut routine, ref mut argument, ..] => label_thread(routine, argument);

    // Ways past the stand-ins. A library that would call the real functions cannot be watched, so loading it is an effect.
    dlopen: [_, flags, ..] => if flags as c_int & libc::RTLD_DEEPBIND != 0 { report(Other) };
    dlmopen: _ => report(Other);
    dlsym: [ref mut handle, name, ..] => prefer_stand_in(handle, name);
    syscall: [number, first, second, third, ..] => calls_system(number as c_long, [first, second, third]);
}

/// The system calls with effects that need `syscall`, because the C library has no function for them.
unsafe fn calls_system(number: c_long, [at, path, how]: [usize; 3]) {
    match number {
        // SAFETY: the caller passes the arguments of `openat2`, whose options begin with the flags.
        libc::SYS_openat2 if how != 0 => unsafe { opens_at(at, path, *(how as *const usize)) },
        libc::SYS_clone3 | libc::SYS_io_submit | libc::SYS_io_uring_enter => report(Other),
        _ => {}
    }
}

/// Reports the opening of a path that starts at the folder with the descriptor `at`.
unsafe fn opens_at(at: usize, path: usize, flags: usize) {
    // SAFETY: the caller passes null or a C string.
    unsafe {
        let is_whole = at as c_int == libc::AT_FDCWD || text(path).starts_with(b"/");
        match is_for_writing(flags) {
            true if !is_whole => report(Other),
            _ => opens(path, flags),
        }
    }
}

fn is_for_writing(flags: usize) -> bool {
    flags as c_int & (libc::O_WRONLY | libc::O_RDWR | libc::O_CREAT | libc::O_TRUNC) != 0
}

/// The flags of `open` that correspond to a mode of `fopen`.
fn flags_of(mode: &[u8]) -> usize {
    let flags = match (mode.first(), mode.contains(&b'+')) {
        (Some(b'w'), _) => libc::O_WRONLY | libc::O_TRUNC,
        (_, true) => libc::O_RDWR,
        (Some(b'a'), false) => libc::O_WRONLY,
        _ => libc::O_RDONLY,
    };
    flags as usize
}

/// Reports the opening of a file. One that is updated, as a database is, is both read and written.
unsafe fn opens(path: usize, flags: usize) {
    let has = |flag: c_int| flags as c_int & flag != 0;
    // SAFETY: the caller passes null or a C string.
    unsafe {
        if !has(libc::O_WRONLY | libc::O_TRUNC | libc::O_EXCL) {
            reads(path, Aspect::Content);
        }
        if is_for_writing(flags) {
            writes(path);
        }
    }
}

/// Reports a read, unless it serves to learn about the system.
unsafe fn reads(path: usize, aspect: Aspect) {
    // SAFETY: the caller passes null or a C string.
    let name = unsafe { text(path) };
    let path = Path::new(OsStr::from_bytes(name));
    if !name.is_empty() && !path.starts_with("/proc") && !path.starts_with("/sys") {
        report(Effect::Read(aspect, path));
    }
}

/// Reports a write, unless it goes to a device such as `/dev/null`.
unsafe fn writes(path: usize) {
    // SAFETY: the caller passes null or a C string.
    let path = Path::new(OsStr::from_bytes(unsafe { text(path) }));
    if !path.starts_with("/dev") || path.starts_with("/dev/shm") {
        report(Effect::Write(path));
    }
}

unsafe fn text<'a>(address: usize) -> &'a [u8] {
    // SAFETY: the caller passes null or a C string.
    if address == 0 { b"" } else { unsafe { CStr::from_ptr(address as *const c_char) }.to_bytes() }
}

/// Reports a write to a socket, to the end of a file, or to a file that is also open for reading, as a database is. Any
/// other write to an open file can be repeated, since it puts the same bytes in the same place.
fn writes_to(file: c_int) {
    // SAFETY: both calls only inspect the descriptor, and `status` has room for the answer.
    let adds = || unsafe {
        let (flags, mut status) =
            (libc::fcntl(file, libc::F_GETFL), std::mem::zeroed::<libc::stat>());
        let is_updated = flags & libc::O_ACCMODE == libc::O_RDWR
            && libc::fstat(file, &mut status) == 0
            && [libc::S_IFREG, libc::S_IFSOCK].contains(&(status.st_mode & libc::S_IFMT));
        is_updated || flags != -1 && flags & libc::O_APPEND != 0
    };
    if file > libc::STDERR_FILENO && adds() {
        report(Other);
    }
}

/// The same for a `FILE`. A system call for each character would be slow, so the flags at the stream's start must tell.
unsafe fn writes_to_stream(stream: usize) {
    const NO_READS: c_int = 0x4;
    const IS_APPENDING: c_int = 0x1000;

    // SAFETY: the caller passes an open stream. These flags are part of glibc's binary interface.
    let (file, flags) =
        unsafe { (libc::fileno(stream as _), AtomicI32::from_ptr(stream as _).load(Relaxed)) };
    if file > libc::STDERR_FILENO && flags & (NO_READS | IS_APPENDING) != NO_READS {
        report(Other);
    }
}

fn report(effect: Effect) {
    (OBSERVER.wait().report)(effect);
}

/// Changes the arguments of `pthread_create`, so that the new thread first takes its label.
unsafe fn label_thread(routine: &mut usize, argument: &mut usize) {
    // A thread that calls `pthread_exit` or is cancelled unwinds its stack.
    type Routine = extern "C-unwind" fn(usize) -> *mut c_void;
    type Start = (u64, Routine, usize);

    extern "C-unwind" fn labelled(start: *mut Start) -> *mut c_void {
        // SAFETY: the block was filled below, and now belongs to this thread.
        let (label, routine, argument) = unsafe {
            let content = start.read();
            libc::free(start.cast());
            content
        };
        LABEL.set(Some(label));
        routine(argument)
    }

    // SAFETY: the caller passes a thread's routine. The block is the C library's, because a cell's allocator must not run
    // before that routine.
    unsafe {
        let start = libc::malloc(size_of::<Start>()).cast::<Start>();
        if !start.is_null() {
            let own = std::mem::transmute::<usize, Routine>(*routine);
            start.write(((OBSERVER.wait().label)(), own, *argument));
            (*routine, *argument) = (labelled as *const () as usize, start as usize);
        }
    }
}
