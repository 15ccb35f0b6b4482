//! The audit of the nodes' logs during a run.

use super::super::audit::REPLACED;
use super::super::broken::Broken;
use super::Run;

impl Run<'_> {
    /// Shows a node's log to the auditor, and through it to the adversary.
    pub(super) fn audits(&mut self, node: usize) {
        let (Some(auditor), now) = (&mut self.auditor, self.machine.now()) else { return };
        if auditor.steps(node, self.turn.is_syncing, self.nodes, now)
            && let Some(saboteur) = &mut self.machine.saboteur
        {
            if saboteur.plans_stale_election()
                && auditor.of_role(saboteur.role).stale_node().is_some()
            {
                auditor.catch_up(self.nodes, now);
            }
            saboteur.on_log_change(auditor.of_role(saboteur.role), node, now);
        }
        self.notes_violation();
    }

    #[inline]
    pub(super) fn notes_violation(&mut self) {
        if let Some((node, what)) = self.auditor.as_mut().and_then(|it| it.found.take())
            && self.replaced.is_none()
            && self.broken.is_none()
        {
            let (at, step) = (self.machine.now(), self.steps);
            self.marks(node, REPLACED);
            self.replaced = Some(Broken { property: REPLACED, what, at, step });
        }
    }

    /// Lets the auditor read the final logs, and returns the losses of entries that have lasted.
    pub(super) fn ends_audit(&mut self) -> Vec<(f64, String)> {
        // A handler that has been stopped may have left its node in any state.
        let Some(auditor) = self.auditor.as_mut().filter(|_| self.broken.is_none()) else {
            return vec![];
        };
        auditor.catch_up(self.nodes, self.machine.now());
        let losses = auditor.lasting_losses(self.nodes);
        self.notes_violation();
        losses
    }
}
