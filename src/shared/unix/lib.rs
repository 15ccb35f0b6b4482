//! The operating system calls that Pillars needs beyond Rust's portable standard library: signals, process groups,
//! inherited descriptors, dynamic libraries, Unix sockets and private files. They exist on Linux and macOS, and they
//! are the reason why Pillars does not run on Windows.
//!
//! ```
//! use std::process::Command;
//! // Killing a process group also kills the subprocesses of its leader.
//! let mut shell = Command::new("sh");
//! pillars_unix::lead_group(shell.args(["-c", "sleep 1000 & wait"]));
//! let mut shell = shell.spawn()?;
//! pillars_unix::end_group(shell.id());
//! assert!(pillars_unix::how_it_ended(shell.wait()?).starts_with("SIGKILL"));
//! # Ok::<(), std::io::Error>(())
//! ```
//!
//! | topic | items |
//! |---|---|
//! | process groups | [`lead_group`], [`has_group`], [`end_group`], [`Lifeline`] |
//! | other processes | [`processes()`], [`children`], [`memory_of`] |
//! | child processes | [`hand_over`], [`handed_over`], [`give_stack`], [`how_it_ended`], [`fork`], [`close_all_but`], [`wait_for`] |
//! | servers | [`Warden`], [`without_root`], [`listened_to_by`], [`working_in`] |
//! | signals | [`send`], [`on`], [`listen_for`] |
//! | crashes | [`on_crash`], [`on_exit`], [`is_first_thread`], [`calls`], [`library_of`] |
//! | private files | [`private`], [`create_private_folder`], [`make_private`], [`remove_abandoned`] |
//! | libraries | [`load`], [`Loaded`], [`Image`], [`symbol_at`], [`address_of`], [`unbuffer_c_output`] |
//! | only on Linux | `random`, `watch_effects`, `Joinable`, `threads`, `this_thread` |

use std::ffi::{CStr, c_int, c_uint, c_void};
use std::fs::{DirBuilder, File, OpenOptions, Permissions};
use std::io;
use std::os::fd::{AsRawFd, FromRawFd, OwnedFd};
use std::os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt, PermissionsExt};
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::path::Path;
use std::process::{Command, ExitStatus};
use std::ptr::null_mut;

mod copies;
#[cfg(target_os = "linux")]
mod effects;
#[cfg(target_os = "linux")]
mod interpose;
mod libraries;
mod processes;
mod redirect;
mod servers;
#[cfg(target_os = "linux")]
mod threads;

pub use copies::{close_all_but, discard_output, fork, go_on_after_fork, wait_for};
#[cfg(target_os = "linux")]
pub use effects::{Aspect, Effect, Observer, thread_label, watch_effects};
pub use libraries::{Loaded, address_of, load, load_for_all, symbol_at, unbuffer_c_output};
pub use processes::{Lifeline, Process, children, end_this_with_parent, memory_of, processes};
pub use redirect::Image;
pub use servers::{Warden, listened_to_by, without_root, working_in};
#[cfg(target_os = "linux")]
pub use threads::{Joinable, this_thread, threads};
#[cfg(feature = "tokio")]
pub use tokio::{
    net::{UnixListener, UnixStream},
    signal::unix::{Signal as Signals, SignalKind, signal as signals},
};

/// Whether this platform has the stand-ins that `watch_effects` needs.
pub const CAN_WATCH_EFFECTS: bool =
    cfg!(all(target_os = "linux", any(target_arch = "x86_64", target_arch = "aarch64")));

/// Sets the options so that only the owner can read and write a new file.
pub fn private(options: &mut OpenOptions) -> &mut OpenOptions {
    options.mode(0o600)
}

/// Creates a folder and its missing parents, accessible only to the owner.
pub fn create_private_folder(path: &Path) -> io::Result<()> {
    DirBuilder::new().recursive(true).mode(0o700).create(path)
}

/// Removes the folders in `root` whose process has ended. The name of such a folder starts with `prefix` and the ID of
/// that process.
pub fn remove_abandoned(root: &Path, prefix: &str) {
    for folder in std::fs::read_dir(root).into_iter().flatten().flatten() {
        let name = folder.file_name();
        let owner = name.to_str().and_then(|name| name.strip_prefix(prefix)?.split('-').next());
        if owner.and_then(|owner| owner.parse().ok()).is_some_and(is_gone) {
            let _ = std::fs::remove_dir_all(folder.path());
        }
    }
}

/// The permissions of a folder that only its owner can access.
pub fn private_folder() -> Permissions {
    Permissions::from_mode(0o700)
}

/// Makes a file accessible only to its owner.
pub fn make_private(path: &Path) -> io::Result<()> {
    std::fs::set_permissions(path, Permissions::from_mode(0o600))
}

/// Makes a file executable. A failure is ignored if it already is: some mounts fix the permissions of all files.
pub fn make_executable(path: &Path) -> io::Result<()> {
    let is_one =
        || std::fs::metadata(path).is_ok_and(|data| data.permissions().mode() & 0o100 != 0);
    let made = std::fs::set_permissions(path, Permissions::from_mode(0o755));
    made.or_else(|error| if is_one() { Ok(()) } else { Err(error) })
}

/// Whether this process may change a file, or the entries of a folder.
pub fn is_writable(path: &Path) -> bool {
    let name = std::ffi::CString::new(path.as_os_str().as_encoded_bytes());
    // SAFETY: `access` only reads the string, which ends with a zero.
    name.is_ok_and(|name| unsafe { libc::access(name.as_ptr(), libc::W_OK) } == 0)
}

/// A file's device, inode, length and time of change. Unlike the time of modification, no program can set the latter.
pub type FileVersion = (u64, u64, u64, i64, i64);

pub fn version_of(file: &std::fs::Metadata) -> FileVersion {
    (file.dev(), file.ino(), file.len(), file.ctime(), file.ctime_nsec())
}

/// Gives the file at `path` the owner and group of `other`, if that is permitted.
pub fn give_to_owner_of(other: &std::fs::Metadata, path: &Path) {
    let _ = std::os::unix::fs::chown(path, Some(other.uid()), Some(other.gid()));
}

/// Creates a symbolic link to a file or a folder.
pub fn link(original: &Path, name: &Path) -> io::Result<()> {
    std::os::unix::fs::symlink(original, name)
}

/// Creates a symbolic link through which any program reads its own standard input.
pub fn link_to_standard_input(name: &Path) -> io::Result<()> {
    link(Path::new("/dev/stdin"), name)
}

/// The signals that Pillars sends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Signal {
    /// `SIGINT`: stop the current work.
    Interrupt,
    /// `SIGKILL`: end at once.
    Kill,
    /// `SIGURG`: report progress. A process without a handler ignores this signal.
    Sign,
    /// `SIGTERM`: shut down.
    Terminate,
}

impl Signal {
    fn number(self) -> c_int {
        match self {
            Signal::Interrupt => libc::SIGINT,
            Signal::Kill => libc::SIGKILL,
            Signal::Sign => libc::SIGURG,
            Signal::Terminate => libc::SIGTERM,
        }
    }
}

/// Sends a signal to a process. Does nothing if the process has exited.
pub fn send(process: u32, signal: Signal) {
    if let Ok(process) = libc::pid_t::try_from(process) {
        // SAFETY: `kill` takes only integers and accesses no memory.
        unsafe { libc::kill(process, signal.number()) };
    }
}

/// Kills all processes in the process group of `leader`.
pub fn end_group(leader: u32) {
    if let Ok(leader) = libc::pid_t::try_from(leader) {
        // SAFETY: `kill` takes only integers and accesses no memory.
        unsafe { libc::kill(-leader, libc::SIGKILL) };
    }
}

/// Whether a process group still has a member.
pub fn has_group(leader: u32) -> bool {
    // SAFETY: `kill` accesses no memory, and signal 0 only checks that the group exists.
    libc::pid_t::try_from(leader).is_ok_and(|leader| unsafe { libc::kill(-leader, 0) } == 0)
}

/// Whether a process is gone.
pub fn is_gone(process: i32) -> bool {
    // SAFETY: `kill` accesses no memory, and signal 0 only checks that the process exists.
    let answer = unsafe { libc::kill(process, 0) };
    answer == -1 && io::Error::last_os_error().raw_os_error() == Some(libc::ESRCH)
}

/// The id of the parent process. It changes when the parent exits and this process is adopted.
pub fn parent() -> u32 {
    std::os::unix::process::parent_id()
}

/// Gives this process and its children the lowest scheduling priority. It then leads a session and a process group of its
/// own, because Linux divides the processors among sessions before it looks at priorities.
pub fn be_nice() {
    // SAFETY: neither call accesses memory. If one fails, things stay as they are.
    let has_session = unsafe {
        libc::nice(19);
        libc::setsid() != -1
    };
    if has_session {
        let _ = std::fs::write("/proc/self/autogroup", "19");
    }
}

/// Replaces this process with another program (`exec`). Returns only on failure.
pub fn replace(command: &mut Command) -> io::Error {
    command.exec()
}

/// Creates a pipe and returns its read end and its write end.
pub fn pipe() -> io::Result<(OwnedFd, File)> {
    let (reading, writing) = std::io::pipe()?;
    Ok((reading.into(), File::from(OwnedFd::from(writing))))
}

/// Makes the child lead its own process group. On Linux, the child is also killed when the spawning thread ends.
/// Elsewhere, and for the rest of its group, that takes a [`Lifeline`].
pub fn lead_group(command: &mut Command) {
    command.process_group(0);
    // SAFETY: the closure calls only `prctl`, which neither allocates nor locks, as required between fork and exec.
    unsafe { command.pre_exec(end_with_parent) };
}

/// Like [`lead_group`], but the child also inherits `pipe`, gets a memory limit in bytes, and writes no core dump. The
/// environment variable `name` tells the child the pipe's descriptor.
pub fn hand_over(command: &mut Command, pipe: &OwnedFd, name: &str, memory: Option<u64>) {
    let pipe = pipe.as_raw_fd();
    command.env(name, pipe.to_string());
    lead_group(command);
    // SAFETY: `fcntl` and `setrlimit` neither allocate nor lock, as required between fork and exec.
    unsafe {
        command.pre_exec(move || {
            checked(libc::fcntl(pipe, libc::F_SETFD, 0))?;
            // A crash is reported in a message; core dumps would only fill the disk.
            let none = libc::rlimit { rlim_cur: 0, rlim_max: 0 };
            checked(libc::setrlimit(libc::RLIMIT_CORE, &none))?;
            if let Some(bytes) = memory {
                let limit = libc::rlimit { rlim_cur: bytes, rlim_max: bytes };
                // macOS rejects this limit. There the caller has to watch `memory_of` the child.
                let _ = libc::setrlimit(libc::RLIMIT_DATA, &limit);
            }
            Ok(())
        });
    }
}

/// Lets the main thread of the child use at least `bytes` of stack, as far as the system's hard limit allows.
pub fn give_stack(command: &mut Command, bytes: u64) {
    // SAFETY: `getrlimit` and `setrlimit` neither allocate nor lock, as required between fork and exec.
    unsafe {
        command.pre_exec(move || {
            let mut limit = libc::rlimit { rlim_cur: 0, rlim_max: 0 };
            checked(libc::getrlimit(libc::RLIMIT_STACK, &mut limit))?;
            limit.rlim_cur = limit.rlim_cur.max(bytes).min(limit.rlim_max);
            // If the system refuses, the child keeps the usual stack.
            let _ = libc::setrlimit(libc::RLIMIT_STACK, &limit);
            Ok(())
        });
    }
}

/// The end of a pipe that [`hand_over`] gave to this process under this name.
///
/// # Safety
/// Call this at most once for each name, because the returned file owns the descriptor.
pub unsafe fn handed_over(name: &str) -> Option<File> {
    let number: c_int = std::env::var(name).ok()?.parse().ok()?;
    // SAFETY: the caller guarantees that the descriptor has no other owner, and `fcntl` checks that it is open.
    unsafe {
        // Subprocesses must not inherit the pipe and hold it open.
        if libc::fcntl(number, libc::F_SETFD, libc::FD_CLOEXEC) == -1 {
            return None;
        }
        Some(File::from_raw_fd(number))
    }
}

fn end_with_parent() -> io::Result<()> {
    #[cfg(target_os = "linux")]
    // SAFETY: this `prctl` option takes only integers and accesses no memory.
    checked(unsafe { libc::prctl(libc::PR_SET_PDEATHSIG, libc::SIGKILL) })?;
    Ok(())
}

fn checked(result: c_int) -> io::Result<()> {
    if result == -1 { Err(io::Error::last_os_error()) } else { Ok(()) }
}

/// Describes the signal or the exit status with which a process ended.
pub fn how_it_ended(status: ExitStatus) -> String {
    let Some(signal) = status.signal() else {
        return format!("exit status: {}", status.code().unwrap_or_default());
    };
    let named = [
        (libc::SIGSEGV, "SIGSEGV: segmentation fault, an access to invalid memory"),
        (libc::SIGBUS, "SIGBUS: bus error, an access to invalid memory"),
        (libc::SIGILL, "SIGILL: illegal instruction"),
        (libc::SIGFPE, "SIGFPE: arithmetic error, such as a division by zero"),
        (libc::SIGABRT, "SIGABRT: it aborted"),
        (libc::SIGKILL, "SIGKILL: it was killed; the system does so when memory runs out"),
        (libc::SIGTERM, "SIGTERM: it was terminated by another program"),
    ];
    let found = named.iter().find(|(number, _)| *number == signal);
    found.map_or_else(|| format!("signal {signal}"), |(_, name)| (*name).to_owned())
}

/// The machine's physical memory in bytes, if the system reports it.
pub fn memory() -> Option<u64> {
    // SAFETY: sysconf has no memory effects.
    let (pages, size) =
        unsafe { (libc::sysconf(libc::_SC_PHYS_PAGES), libc::sysconf(libc::_SC_PAGESIZE)) };
    u64::try_from(pages).ok()?.checked_mul(u64::try_from(size).ok()?).filter(|bytes| *bytes > 0)
}

/// Installs `handler` for a signal. System calls that the signal interrupts are restarted.
///
/// # Safety
/// The handler must be async-signal-safe. It may store to an atomic, for example, but must not allocate or lock.
pub unsafe fn on(signal: Signal, handler: extern "C" fn(c_int)) {
    // SAFETY: the caller guarantees an async-signal-safe handler, and all zeros is a valid `sigaction`.
    unsafe {
        let mut action: libc::sigaction = std::mem::zeroed();
        action.sa_sigaction = handler as libc::sighandler_t;
        action.sa_flags = libc::SA_RESTART;
        libc::sigaction(signal.number(), &action, null_mut());
    }
}

/// Unblocks a signal (if `may`) or blocks it, for this thread and the threads that it starts from now on. A blocked
/// signal is delivered to another thread.
pub fn listen_for(signal: Signal, may: bool) {
    let how = if may { libc::SIG_UNBLOCK } else { libc::SIG_BLOCK };
    // SAFETY: `sigemptyset` initialises the set before it is read, and the pointer for the old mask may be null.
    unsafe {
        let mut signals = std::mem::zeroed();
        libc::sigemptyset(&mut signals);
        libc::sigaddset(&mut signals, signal.number());
        libc::pthread_sigmask(how, &signals, null_mut());
    }
}

/// Writes to standard output without allocating or locking, as a signal handler must. Errors are ignored.
pub fn write_in_signal_handler(bytes: &[u8]) {
    // SAFETY: the pointer and the length are those of a slice.
    unsafe { libc::write(1, bytes.as_ptr().cast(), bytes.len()) };
}

/// Writes a short line to standard error in one piece, even while another thread has locked it. Errors are ignored.
pub fn write_error_line(line: &str) {
    // SAFETY: the pointer and the length are those of a slice.
    unsafe { libc::write(2, line.as_ptr().cast(), line.len()) };
}

/// The maximum number of frames in a backtrace, counted from the innermost.
pub const DEPTH: usize = 128;

/// A buffer for the return addresses of a backtrace.
pub type Frames = [usize; DEPTH];

/// The return addresses of the current call stack, the innermost first. The caller provides the buffer, because a
/// signal handler has little stack and cannot allocate.
pub fn calls(room: &mut Frames) -> &[usize] {
    // SAFETY: the buffer has `DEPTH` elements, and each has the size of a pointer.
    let count = unsafe { libc::backtrace(room.as_mut_ptr().cast(), DEPTH as c_int) };
    &room[..usize::try_from(count).unwrap_or_default()]
}

/// The dynamic library that contains an address, and the offset in it.
///
/// # Safety
/// The library must stay loaded while its name is used.
pub unsafe fn library_of(address: usize) -> Option<(&'static CStr, usize)> {
    // SAFETY: `dladdr` does not dereference the address. The caller keeps the name valid.
    unsafe {
        let mut info = std::mem::zeroed::<libc::Dl_info>();
        if libc::dladdr(address as *const c_void, &mut info) == 0 || info.dli_fname.is_null() {
            return None;
        }
        Some((CStr::from_ptr(info.dli_fname), address - info.dli_fbase.addr()))
    }
}

/// The signals of crashes.
const CRASHES: [c_int; 5] =
    [libc::SIGSEGV, libc::SIGBUS, libc::SIGILL, libc::SIGFPE, libc::SIGABRT];

/// The previous action for each signal. The standard library has its own handler, which reports stack overflows.
static mut BEFORE: [Option<libc::sigaction>; CRASHES.len()] = [None; CRASHES.len()];

/// The main thread of the process.
static FIRST: std::sync::OnceLock<libc::pthread_t> = std::sync::OnceLock::new();

/// Whether this is the thread that called [`on_crash`].
pub fn is_first_thread() -> bool {
    // SAFETY: `pthread_self` has no preconditions.
    FIRST.get().is_some_and(|first| *first == unsafe { libc::pthread_self() })
}

/// The function that the crash handler calls.
static mut TELL: fn() = || ();

/// Installs handlers that call `tell` on a crash, and then let the signal take its usual effect.
///
/// # Safety
/// Call this once, before any other thread starts. `tell` must not allocate or lock.
pub unsafe fn on_crash(tell: fn()) {
    // The first backtrace loads the unwinder's library, which must not happen inside a signal handler.
    calls(&mut [0; DEPTH]);
    // SAFETY: `pthread_self` has no preconditions.
    FIRST.get_or_init(|| unsafe { libc::pthread_self() });
    // SAFETY: the caller guarantees that no other thread accesses the statics, and that `tell` is safe in a handler.
    unsafe {
        TELL = tell;
        for (at, signal) in CRASHES.into_iter().enumerate() {
            let mut action = std::mem::zeroed::<libc::sigaction>();
            action.sa_sigaction = crashed as *const () as usize;
            action.sa_flags = libc::SA_SIGINFO | libc::SA_ONSTACK;
            let mut before = std::mem::zeroed::<libc::sigaction>();
            if libc::sigaction(signal, &action, &mut before) == 0 {
                BEFORE[at] = Some(before);
            }
        }
    }
}

/// Registers `tell` to run when the process exits, on the thread that calls `exit`.
pub fn on_exit(tell: fn()) {
    static TOLD: std::sync::OnceLock<fn()> = std::sync::OnceLock::new();
    extern "C" fn exits() {
        TOLD.get().inspect(|tell| tell());
    }
    if TOLD.set(tell).is_ok() {
        // SAFETY: `exits` stays valid until the process ends, because Pillars unloads no library.
        unsafe { libc::atexit(exits) };
    }
}

extern "C" fn crashed(signal: c_int, _: *mut libc::siginfo_t, _: *mut c_void) {
    // SAFETY: the statics do not change after `on_crash`, and nothing here allocates. If `TELL` deadlocks on a lock
    // that this thread holds, the alarm ends the process.
    unsafe {
        libc::signal(libc::SIGALRM, libc::SIG_DFL);
        libc::alarm(2);
        TELL();
        libc::alarm(0);
        // Restore the previous action. It takes effect when the faulting instruction runs again.
        let at = CRASHES.iter().position(|other| *other == signal);
        let before = at.and_then(|at| BEFORE[at]);
        match before {
            Some(before) if signal != libc::SIGABRT => {
                libc::sigaction(signal, &before, null_mut());
            }
            _ => {
                libc::signal(signal, libc::SIG_DFL);
                libc::raise(signal);
            }
        }
    }
}

/// The `getrandom` flag for bytes that need not be cryptographically secure, such as the seeds of hash maps.
#[cfg(target_os = "linux")]
pub const NOT_FOR_SECRETS: c_uint = libc::GRND_INSECURE;

/// Makes the `getrandom` system call directly, bypassing any override of the C library's function.
///
/// # Safety
/// `buffer` must be valid for writes of `length` bytes.
#[cfg(target_os = "linux")]
pub unsafe fn random(buffer: *mut u8, length: usize, flags: c_uint) -> isize {
    // SAFETY: the caller guarantees that the buffer is writable for `length` bytes.
    unsafe { libc::syscall(libc::SYS_getrandom, buffer, length, flags) as isize }
}

/// Makes the `read` system call directly, bypassing any override of the C library's function.
///
/// # Safety
/// `buffer` must be valid for writes of `length` bytes.
#[cfg(target_os = "linux")]
pub unsafe fn read(file: c_int, buffer: *mut u8, length: usize) -> isize {
    // SAFETY: the caller guarantees that the buffer is writable for `length` bytes.
    unsafe { libc::syscall(libc::SYS_read, file, buffer, length) as isize }
}
