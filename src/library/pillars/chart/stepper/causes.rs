//! Marks the steps that explain a failure, and chooses the turning points among them.
//!
//! The failure of a long run depends on most of its steps, and a reader needs a summary. A failure is a contradiction
//! between states, or between responses. So we take the steps that made these, and the faults, and follow each back along
//! its messages to the timer or the call that began it.

use super::film::Film;
use super::states::State;
use pillars_models::tools::actor::Replay;
use std::collections::BTreeSet;

/// The most causes that are all shown. Of more, the list and the still begin with the turning points.
const SHORT: usize = 20;

impl Film {
    /// Marks the causes of a run's failure, in a film of its last steps.
    pub fn blame(&mut self, run: &Replay) {
        let earlier = (run.steps().len() + 1).saturating_sub(self.steps.len());
        let (causes, untested) = run.tested_causes();
        if untested > earlier {
            self.notes.push(format!("The run is too long to test whether its first {untested} steps lead to the failure."));
        }
        let causes = causes.into_iter().filter_map(|at| Some(at.checked_sub(earlier)? + 1));
        let causes = Vec::from_iter(causes);

        let looping = run.cycle().map_or(0, |steps| steps.len());
        let summary = (causes.len() > SHORT).then(|| turning_points(self, looping));
        for step in causes {
            self.steps[step].is_cause = true;
            self.steps[step].is_turning_point =
                summary.as_ref().is_none_or(|it| it.contains(&step));
        }
    }
}

/// `looping` is the number of steps before the last one that repeat for ever.
fn turning_points(film: &Film, looping: usize) -> BTreeSet<usize> {
    let (last, nodes) = (film.steps.len() - 1, film.lanes.nodes.len());
    let mut open: Vec<usize> = (last.saturating_sub(looping)..=last).collect();
    open.extend((1..last).filter(|step| film.steps[*step].told.is_fault));
    open.extend((0..nodes).flat_map(|lane| last_changes(film, lane)));
    for repeat in film.flights.iter().filter(|it| it.is_repeat) {
        let same = film.flights.iter().filter(|it| {
            (it.from, it.to, it.sent, &it.text)
                == (repeat.from, repeat.to, repeat.sent, &repeat.text)
        });
        open.extend(same.filter_map(|it| it.end));
    }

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
    causes.extend((1..last).filter(|step| {
        let told = &film.steps[*step].told;
        told.callers.len() + told.answered.len() > 0
    }));
    causes
}

/// What a later step may contradict, however long ago it was: for each node, the step that first committed an entry
/// which this node now lacks.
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
    commits.collect()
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
