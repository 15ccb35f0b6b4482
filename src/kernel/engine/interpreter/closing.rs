//! Drops the variables when a session ends, as the end of `main` would.

use super::Rust;
use crate::process::listener::Answers;
use pillars_ipc::{Job, Request};
use std::time::Duration;

/// How long all destructors together may take. Jupyter's clients wait a little longer before they signal the kernel.
const DESTRUCTORS: Duration = Duration::from_secs(2);

impl Rust {
    /// Drops all variables, without output, and ends the process that runs cells.
    pub(super) fn drop_variables(&mut self) {
        let Some(mut started) = self.started.take() else { return };
        self.session.names().iter().for_each(|name| self.session.shadow(name));
        self.session.collect();
        let keys = self.session.history.unused.drain(..).map(|id| id.key()).collect();
        let request = Request { run: 0, job: Job::Release(keys) };
        let _deadline = started.child.deadline(DESTRUCTORS);
        started.child.run(&request, None, &mut Answers::default(), &mut || ());
    }
}
