//! Records a confirmed outage for its chart, and finds out what keeps it going.

use super::controls::Controls;
use super::diagnosis::Diagnosis;
use super::finding::Confirmed;
use super::runner::{Baseline, Runner};
use super::saturation::{Bottleneck, Comparison, Periods};
use super::scales::round_up;
use super::words::percent;
use crate::experiment::OverTime;
use pillars_core::sim::replicate::in_parallel;

/// The most runs that are recorded.
const RECORDED: usize = 4;

/// Refusals are named if their share has risen by this much.
const REFUSED: f64 = 0.02;

pub fn diagnose(runner: &Runner, baseline: &Baseline, confirmed: &Confirmed) -> Diagnosis {
    let (fault, watch, scales) = (&confirmed.fault, confirmed.watch(), runner.scales);
    let down = &confirmed.down[..confirmed.down.len().min(RECORDED)];
    let scenario = runner.disturbed(fault, confirmed.delay() + watch).profiled();
    let until = scenario.extent().1;
    // The nodes may still be electing a leader in the first half of the time before the fault.
    let before = scales.warm_up.midpoint(scales.start)..scales.start;
    let periods = Periods { before, late: until - watch / 4.0..until };

    // The runs go on beyond the end of the chart, because a probe cuts off its last requests.
    let longer = scenario.clone().until(until + scales.patience);
    let mut runs = in_parallel(down.len(), |at| {
        let run = runner.probe(longer.clone(), down[at].seed).traffic;
        (Bottleneck::of(&run, &periods), down[at].seed, run)
    });

    // Each run may have another leader. A mean over runs with different bottlenecks would show none of them.
    let alike = |one: &Option<Bottleneck>| runs.iter().filter(|run| run.0 == *one).count();
    let bottleneck = runs.iter().rev().map(|run| run.0).max_by_key(alike).flatten();
    runs.retain(|run| run.0 == bottleneck);
    let (count, first_run) = (runs.len(), scenario.seed(runs[0].1).without_ending(scales.steps));
    let runs = runs.into_iter().map(|run| run.2).collect();
    let results = OverTime::of(runs, 0.0, round_up(until / 150.0)).during(0.0..until);

    let mut work = Comparison::of(runner.subject, &results, count, &periods).sentences(bottleneck);
    let late = results.during(periods.late).total();
    let before = results.during(periods.before).total();
    let [usual, now] = [&before, &late].map(|it| it.refused as f64 / it.requests.max(1) as f64);
    if now > usual + REFUSED {
        let [usual, now] = [usual, now].map(percent);
        work = format!(
            "In the runs of the chart, the nodes refuse {now} of the requests, and refused {usual} before the fault. {work}"
        );
    }
    let attempts = late.attempts as f64 / late.requests.max(1) as f64;
    let tests = Controls { runner, baseline, fault, down }.sentences(attempts);
    Diagnosis { results, first_run, bottleneck, paragraphs: [vec![work], tests].concat() }
}
