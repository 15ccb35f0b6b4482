//! Runs whose reads of a set are [packed](crate::cluster::packed_reads), and the whole runs that the user sees.

use crate::cluster::outcome::{Course, Outcome, Unprinted};
use crate::cluster::packed_reads::{PackedReads, Reader, SetHistory, with_replies};
use crate::cluster::workload::{Workload, check_packed};
use pillars_history::consistency::{ConsistencyChecker, History, Verdict};
use std::fmt;
use std::sync::OnceLock;

/// The runs of a simulation, which are unpacked when the user first asks for them.
pub(crate) struct Runs<O: Workload> {
    pub packed: Vec<Outcome<O>>,
    whole: OnceLock<Vec<Outcome<O>>>,
    counterexample: OnceLock<Box<Outcome<O>>>,
}

impl<O: Workload> Runs<O> {
    pub fn of(packed: Vec<Outcome<O>>) -> Self {
        Self { packed, whole: OnceLock::new(), counterexample: OnceLock::new() }
    }

    #[inline(never)]
    pub fn whole(&self) -> &[Outcome<O>] {
        if self.packed.iter().all(|run| run.packed_set().is_none()) {
            return &self.packed;
        }
        self.whole.get_or_init(|| self.packed.iter().map(Outcome::unpacked).collect())
    }

    /// The run with this number, without unpacking the others. The number must be the same in each call.
    #[inline(never)]
    pub fn counterexample(&self, number: usize) -> &Outcome<O> {
        let run = &self.packed[number];
        if run.packed_set().is_none() {
            return run;
        }
        self.counterexample.get_or_init(|| Box::new(run.unpacked()))
    }
}

impl<O: Workload + fmt::Debug> fmt::Debug for Runs<O> {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        self.whole().fmt(f)
    }
}

impl<O: Workload> Outcome<O> {
    /// The history of a set with its packed reads, if there are any.
    pub(crate) fn packed_set(&self) -> Option<(&SetHistory, &PackedReads)> {
        let packed = &self.course.0.packed_reads;
        Some((O::as_set(&self.history).filter(|_| !packed.is_empty())?, packed))
    }

    /// Whether the history is linearizable.
    pub(crate) fn verdict(&self) -> Verdict {
        let is_loaded = self.course.0.demand.can_flood();
        let checker = if is_loaded { self.hurried_checker() } else { ConsistencyChecker::new() };
        match self.packed_set() {
            Some((history, packed)) => check_packed(&checker, history, packed),
            None => checker.check(&O::default(), &self.history),
        }
    }

    /// The run with all elements of all reads.
    fn unpacked(&self) -> Self {
        let course = Course { packed_reads: PackedReads::default(), ..self.course.0.clone() };
        Self {
            history: self.history_with(&|_| true),
            asked: self.asked.clone(),
            broken: self.broken.clone(),
            logs: self.logs.clone(),
            watched: self.watched.clone(),
            recording: self.recording().cloned().map(Unprinted),
            course: Unprinted(course),
            ..*self
        }
    }

    /// The history in which the operations that are `wanted`, by their indexes, have their whole replies.
    pub(crate) fn history_with(
        &self,
        wanted: &dyn Fn(usize) -> bool,
    ) -> History<O::Call, O::Reply> {
        let mut reader = Reader::of(&self.course.0.packed_reads);
        with_replies(&self.history, |operation, reply| {
            let mut reply = reply.clone();
            if let Some(kept) = O::elements_of(&mut reply).filter(|_| wanted(operation)) {
                *kept = reader.elements(operation, kept).clone();
            }
            reply
        })
    }
}
