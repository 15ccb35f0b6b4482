//! Forks this process.

use super::{AsRawFd, CRASHES, c_int, io, null_mut};

/// Forks a child process that runs `program` and exits, and returns its id. Only the calling thread is copied.
///
/// # Safety
/// `program` must not depend on another thread, or take a lock that another thread may hold at the time of the fork.
pub unsafe fn fork(program: impl FnOnce()) -> io::Result<u32> {
    // SAFETY: the child runs only `program`, which the caller guarantees needs no other thread and no held lock.
    match unsafe { libc::fork() } {
        -1 => Err(io::Error::last_os_error()),
        0 => {
            for signal in CRASHES.into_iter().chain([libc::SIGINT, libc::SIGTERM, libc::SIGURG]) {
                // SAFETY: restoring the default action installs no handler, so no code runs in a signal context.
                unsafe { libc::signal(signal, libc::SIG_DFL) };
            }
            let ended = std::panic::catch_unwind(std::panic::AssertUnwindSafe(program));
            // SAFETY: `_exit` has no preconditions. It skips the exit handlers inherited from the parent.
            unsafe { libc::_exit(i32::from(ended.is_err())) }
        }
        process => Ok(process.unsigned_abs()),
    }
}

/// Closes the descriptors below 4096 that a child inherits in a [`fork`], except the standard streams and `kept`.
///
/// # Safety
/// No code may use or close any of these descriptors afterwards.
pub unsafe fn close_all_but(kept: &impl AsRawFd) {
    const MOST: c_int = 4096;
    for number in (3..MOST).filter(|number| *number != kept.as_raw_fd()) {
        // SAFETY: the caller guarantees that no code uses the descriptor again. If it is not open, the call just fails.
        unsafe { libc::close(number) };
    }
}

/// Sends the standard output and the standard error of this process to `/dev/null`.
pub fn discard_output() {
    let Ok(null) = std::fs::File::options().write(true).open("/dev/null") else { return };
    for stream in [libc::STDOUT_FILENO, libc::STDERR_FILENO] {
        // SAFETY: both descriptors are open, and the stream stays open for those who use it.
        unsafe { libc::dup2(null.as_raw_fd(), stream) };
    }
}

/// Waits for a child of [`fork`] to exit.
pub fn wait_for(process: u32) {
    if let Ok(process) = libc::pid_t::try_from(process) {
        // SAFETY: `waitpid` accepts a null status pointer, and then writes to no memory.
        unsafe { libc::waitpid(process, null_mut(), 0) };
    }
}

/// Runs the rest of a forked child's life. On macOS, the thread that was copied cannot wait on a channel: it would use a
/// semaphore of the parent's, which a fork does not copy. So there `program` gets a new thread.
///
/// # Safety
/// `program` must not hold a lock's guard, or anything else that only this thread may use.
pub unsafe fn go_on_after_fork(program: impl FnOnce()) {
    // SAFETY: as the caller promises.
    if cfg!(target_os = "macos") { unsafe { on_new_thread(program) } } else { program() }
}

/// # Safety
/// As for [`go_on_after_fork`].
unsafe fn on_new_thread(program: impl FnOnce()) {
    struct Lent<F>(F);
    // SAFETY: the lending thread only waits, so values such as an `Rc` are never used by two threads at once.
    unsafe impl<F> Send for Lent<F> {}
    let lent = Lent(program);
    let run = move || {
        let whole = lent;
        whole.0();
    };
    std::thread::scope(|scope| {
        let thread = std::thread::Builder::new().stack_size(64 << 20).spawn_scoped(scope, run);
        // Unlike the end of the scope, `join` waits without a semaphore.
        if let Err(panic) = thread.expect("a thread can be started").join() {
            std::panic::resume_unwind(panic);
        }
    });
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;
    use std::thread::current;

    #[test]
    fn a_program_runs_to_its_end_on_a_new_thread() {
        let ran_on = Rc::new(std::cell::Cell::new(current().id()));
        let shared = ran_on.clone();
        // SAFETY: the closure holds only an `Rc`.
        unsafe { super::on_new_thread(move || shared.set(current().id())) };
        assert_ne!(ran_on.get(), current().id());
    }
}
