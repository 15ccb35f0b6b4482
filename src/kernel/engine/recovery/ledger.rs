//! What a replay has brought back so far.
//!
//! A skipped run may have changed more than the variables that it names: `record(1)` changes the log whose `Rc` the closure
//! holds. Two values can have state in common only if they have met in a run, directly or through others, and neither is
//! plain data. Such values form a *family*, and a doubt about one member holds for all.

use super::doubt::Doubt;
use super::log::{Log, LoggedRun, statics};
use crate::variable::Id;
use std::collections::{BTreeMap, BTreeSet};

/// The state of the new process.
#[derive(Default)]
pub struct Ledger {
    /// The values that can be used and dropped.
    pub present: BTreeSet<Id>,
    /// The values that exist, but must be neither used nor dropped.
    pub abandoned: BTreeSet<Id>,
    pub doubts: BTreeMap<Id, Doubt>,
    families: Vec<Family>,
}

#[derive(Default)]
struct Family {
    members: BTreeSet<Id>,
    /// The plain data that a member may borrow mutably.
    borrowed: BTreeSet<Id>,
}

impl Ledger {
    /// The gravest doubt about what a run may read.
    pub fn doubt_about_inputs(&self, run: &LoggedRun) -> Option<Doubt> {
        run.access.touched.iter().filter_map(|id| self.doubts.get(id)).min().copied()
    }

    /// Records that a run has been repeated, perhaps with a doubt of its own.
    pub fn repeated(&mut self, run: &LoggedRun, own: Option<Doubt>, log: &Log) {
        self.join(run, log);
        self.present.retain(|id| !run.access.taken.contains(id) || !run.outcome.is_complete);
        self.present.extend(run.made.iter().cloned());
        if let Some(doubt) = self.doubt_about_inputs(run).into_iter().chain(own).min() {
            self.doubt(&run.changed | &run.made, doubt, log);
        }
    }

    /// Records that a run has been skipped, or cut short.
    pub fn skipped(&mut self, run: &LoggedRun, log: &Log) {
        self.join(run, log);
        self.doubt(run.changed.clone(), Doubt::Skipped(run.cell), log);

        // Later cells were checked against the borrows that the run left. One that failed may have left any.
        let retied = run.access.retied.iter().filter(|_| run.outcome.is_complete);
        self.abandon(retied.chain(&run.access.taken));
    }

    /// Records that the handlers of widgets have been skipped. They can reach all but plain data.
    pub fn skipped_handlers(&mut self, log: &Log) {
        let reachable = self.present.iter().filter(|id| !log.is_data(id)).cloned();
        self.doubt(reachable.chain([statics()]).collect(), Doubt::Handlers, log);
    }

    /// Records a doubt about these values and their families.
    pub fn doubt(&mut self, mut ids: BTreeSet<Id>, doubt: Doubt, log: &Log) {
        for family in &self.families {
            if !family.members.is_disjoint(&ids) {
                ids.extend(family.members.iter().chain(&family.borrowed).cloned());
            }
        }
        for id in &ids {
            self.doubts.entry(id.clone()).and_modify(|it| *it = doubt.min(*it)).or_insert(doubt);
        }

        // A log that saves itself would overwrite its file with an older state.
        if doubt.is_of_missing_change() {
            self.abandon(ids.iter().filter(|id| log.value(id).has_destructor));
        }
    }

    pub fn abandon<'a>(&mut self, ids: impl IntoIterator<Item = &'a Id>) {
        self.abandoned.extend(ids.into_iter().filter_map(|id| self.present.take(id)));
    }

    /// Joins the families of the values that meet in a run.
    fn join(&mut self, run: &LoggedRun, log: &Log) {
        let met = run.changed.iter().chain(&run.made).cloned();
        let (mut borrowed, members): (BTreeSet<Id>, BTreeSet<Id>) =
            met.partition(|id| log.is_data(id));
        let may_borrow =
            members.iter().any(|id| log.value(id).is_tied || run.access.retied.contains(id));
        borrowed.retain(|id| may_borrow && log.value(id).is_mutable);

        let mut joined = Family { members: members.clone(), borrowed };
        for family in self.families.extract_if(.., |it| !it.members.is_disjoint(&members)) {
            joined.members.extend(family.members);
            joined.borrowed.extend(family.borrowed);
        }
        self.families.extend((!members.is_empty()).then_some(joined));
    }
}
