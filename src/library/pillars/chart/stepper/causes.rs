//! Chooses the steps that explain a failure.
//!
//! Nearly every step of a short counterexample happens before the failure in Lamport's sense, so that relation explains
//! little. A failure is a contradiction between states, or between answers. So we take the steps that made these, and
//! the faults, and follow each back along its messages to the timer or the call that began it.

use super::film::Film;
use super::sentences::Told;
use super::states::State;
use std::collections::BTreeSet;

impl Film {
    /// Marks those steps, for a failure in the last one. If the run has no end, `looping` says how many steps before
    /// that one repeat.
    pub fn blame(&mut self, looping: Option<usize>) {
        for step in causes(self, looping) {
            self.steps[step].is_cause = true;
        }
    }
}

fn causes(film: &Film, looping: Option<usize>) -> BTreeSet<usize> {
    let (last, nodes) = (film.steps.len() - 1, film.lanes.nodes.len());
    let mut open: Vec<usize> = (last.saturating_sub(looping.unwrap_or(0))..=last).collect();
    open.extend((1..last).filter(|step| film.steps[*step].told.is_fault));
    open.extend((0..nodes).flat_map(|lane| last_changes(film, lane)));
    // All calls and answers matter if the last step answers one. In a run without end, those do that get no answer.
    let told = |step: usize| &film.steps[step].told;
    let is_answered =
        |client: &usize, step: usize| (step..=last).any(|it| told(it).answered.contains(client));
    open.extend((1..last).filter(|step| {
        let Told { callers, answered, .. } = told(*step);
        !told(last).answered.is_empty() && callers.len() + answered.len() > 0
            || looping.is_some() && callers.iter().any(|client| !is_answered(client, *step))
    }));

    let mut causes = BTreeSet::new();
    while let Some(step) = open.pop() {
        if step == 0 || !causes.insert(step) {
            continue;
        }
        open.extend(film.flights.iter().filter(|it| it.end == Some(step)).map(|it| it.sent));
        let told = &film.steps[step].told;
        if told.is_sequel {
            open.extend((1..step).rfind(|it| !film.steps[*it].told.lanes.is_disjoint(&told.lanes)));
        }
    }
    causes.extend(commitments(film));
    causes
}

/// What a later step may contradict, however long ago it was: the latest answer to a client, and for each node the step
/// that first committed an entry which this node now lacks.
fn commitments(film: &Film) -> Vec<usize> {
    let last = film.steps.len() - 1;
    let is_lacked_by = |own: &State, other: &State| {
        let committed = (other.skipped..).zip(&other.entries).filter(|it| it.1.is_committed);
        committed.filter(|it| it.0 >= own.skipped).any(|(at, entry)| {
            own.entries.get(at - own.skipped).is_none_or(|it| it.term != entry.term)
        })
    };
    let commits = (0..film.lanes.nodes.len()).filter_map(|lane| {
        let own = film.state(lane, last);
        (1..last).find(|step| film.steps[*step].states.values().any(|it| is_lacked_by(own, it)))
    });
    commits.chain((1..last).rfind(|step| !film.steps[*step].told.answered.is_empty())).collect()
}

/// The steps that have given a node its last state: those in which each part of its card, or else its log, has last changed.
fn last_changes(film: &Film, lane: usize) -> Vec<usize> {
    let steps = film.steps.iter().enumerate();
    let states: Vec<_> =
        steps.filter_map(|(step, it)| Some((step, it.states.get(&lane)?))).collect();
    let Some(&(_, last)) = states.last() else { return vec![] };
    let since = |is_as_at_last: &dyn Fn(&State) -> bool| {
        states.iter().rev().take_while(|it| is_as_at_last(it.1)).last().map_or(0, |it| it.0)
    };
    let mut steps: Vec<usize> =
        last.news.iter().map(|part| since(&|it| it.news.contains(part))).collect();
    let log = since(&|it| (it.skipped, &it.entries) == (last.skipped, &last.entries));
    if steps.iter().all(|step| *step < log) {
        steps = vec![log];
    }
    steps
}
