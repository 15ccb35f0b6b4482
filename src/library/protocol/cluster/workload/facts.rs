//! The measures of a run. They are computed once, where the type of the object is known, and can then be used without
//! that type.

use super::spread::Spread;
use crate::cluster::outcome::{Asked, Outcome};
use crate::cluster::violation::Broken;
use pillars_history::consistency::{Operation, Specification};
use std::collections::BTreeMap;

/// The measures of one run that do not depend on the type of its object.
#[derive(Clone, Debug)]
pub struct Facts {
    pub(crate) requests: Vec<Timed>,
    /// The number of the clients' stale reads and of all their reads. Likewise, `lost` counts lost changes and all acknowledged changes.
    pub(crate) stale: (usize, usize),
    pub(crate) lost: (usize, usize),
    /// The clients' acknowledged updates, if the object defines when they are visible.
    pub(crate) updates: Vec<Spread>,
    /// Whether at least one final read was answered, and all answered final reads agree.
    pub(crate) converged: bool,
    /// Whether the final reads disagree or are unanswered, but the nodes were still changing when they began.
    pub(crate) is_read_early: bool,
    /// The number of the run and the safety property that it violated, if any.
    pub(crate) broken: Option<(u64, Broken)>,
    /// The number of messages sent before the final reads, and the number of the clients' requests.
    pub(crate) messages: (u64, usize),
}

/// A request, as its client has seen it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Timed {
    pub asked: Asked,
    pub sent: f64,
    /// The time until the response, the refusal or the timeout.
    pub waited: f64,
    pub is_answered: bool,
}

impl Facts {
    /// Measures a run. The other arguments come from its workload.
    pub(crate) fn of<O: Specification>(
        run: &Outcome<O>,
        stale: (usize, usize),
        lost: (usize, usize),
        updates: Vec<Spread>,
    ) -> Self {
        let timed = |(it, asked): (&Operation<O::Call, O::Reply>, &Asked)| Timed {
            asked: *asked,
            sent: it.invoked,
            waited: if it.end.is_some() { it.ended - it.invoked } else { 0.0 },
            is_answered: it.reply().is_some(),
        };
        let operations = run.history.operations().iter().zip(&run.asked);
        let (course, converged) = (&run.course.0, converged(run));
        Self {
            requests: merged(operations.map(timed).collect(), &course.repeats),
            stale,
            lost,
            updates,
            converged,
            is_read_early: course.is_unsettled && !converged && run.broken.is_none(),
            broken: run.broken.clone().map(|broken| (run.run, broken)),
            messages: (course.client_messages, course.client_attempts - course.repeats.len()),
        }
    }
}

/// Joins the attempts of each request.
fn merged(mut attempts: Vec<Timed>, repeats: &[(usize, usize)]) -> Vec<Timed> {
    let mut is_first = vec![true; attempts.len()];
    for &(retry, before) in repeats.iter().rev() {
        let (Timed { asked, sent, .. }, last) = (attempts[before], attempts[retry]);
        attempts[before] = Timed { asked, sent, waited: last.sent - sent + last.waited, ..last };
        is_first[retry] = false;
    }
    attempts.into_iter().zip(is_first).filter_map(|(it, is_first)| is_first.then_some(it)).collect()
}

fn converged<O: Specification>(run: &Outcome<O>) -> bool {
    // All clients make the same final reads in the same order, so a read is known by its position in that order.
    let mut reads_made = BTreeMap::new();
    let mut first_replies = BTreeMap::new();
    for operation in &run.history.operations()[run.course.0.client_attempts..] {
        let position: &mut usize = reads_made.entry(operation.process).or_default();
        *position += 1;
        if let Some(reply) = operation.reply()
            && *first_replies.entry(*position).or_insert(reply) != reply
        {
            return false;
        }
    }
    !first_replies.is_empty()
}
