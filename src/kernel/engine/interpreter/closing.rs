//! Drops the variables when a session ends, as the end of `main` would.

use super::Rust;
use crate::process::listener::Answers;
use pillars_ipc::{Job, Request};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::Duration;

/// How long all destructors together may take. Jupyter's clients wait a little longer before they signal the kernel.
const DESTRUCTORS: Duration = Duration::from_secs(2);

impl Rust {
    /// Drops all variables, without output, and ends the process that runs cells.
    pub(super) fn drop_variables(&mut self) {
        let Some(mut started) = self.started.take() else { return };
        self.session.names().iter().for_each(|name| self.session.shadow(name));
        self.session.collect();
        let keys = std::mem::take(&mut self.session.history.unused);
        let request = Request { run: self.runs, job: Job::Release(keys) };
        let (pid, (done, is_done)) = (started.child.pid(), channel::<()>());
        std::thread::scope(|scope| {
            scope.spawn(move || {
                if is_done.recv_timeout(DESTRUCTORS) == Err(RecvTimeoutError::Timeout) {
                    pillars_unix::end_group(pid);
                }
            });
            started.child.run(&request, None, &mut Answers::default(), &mut || ());
            drop(done);
        });
    }
}
