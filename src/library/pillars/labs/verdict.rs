//! The verdict on a stage, as it comes back from the process that has judged it.

use crate::processes::apart;
use crate::runs::illustrated;
use crate::runs::words::{cut, folded};
use crate::text::content;
use pillars_models::encoded;
use pillars_models::labs::{Examination, Judged, Solution};
use pillars_models::tools::actor::Replay;
use std::collections::BTreeSet;

/// The most characters of a step and of a node's fields, and the most steps, in plain text.
const LINE: usize = 240;
const FIELDS: usize = 1_500;
const STEPS: usize = 120;

#[derive(Clone, Debug, Default)]
pub(super) struct Verdict {
    /// The index of the stage.
    pub stage: usize,
    pub runs: usize,
    pub searched: String,
    /// The name, the measured value and the limit of each cost.
    pub figures: Vec<(String, f64, f64)>,
    /// Why the stage has failed, in sentences.
    pub failure: Option<String>,
    pub run: Option<Shown>,
}

/// A run that shows a failure.
#[derive(Clone, Debug)]
pub(super) struct Shown {
    /// The number of servers in each group.
    pub servers: usize,
    pub schedule: String,
    pub plain: String,
    pub html: String,
}

encoded! { struct Verdict { stage, runs, searched, figures, failure, run } }
encoded! { struct Shown { servers, schedule, plain, html } }

impl Verdict {
    /// Judges a stage in a process of its own.
    pub fn of(solution: &Solution, stage: usize, seed: u64, shows_run: bool) -> Self {
        let judged = apart(|progress| {
            Self::from(solution.judge(stage, Examination { seed, shows_run, progress }))
        });
        let stopped = |why| Some(format!("The stage could not be judged: {why}."));
        Self {
            stage,
            ..judged.unwrap_or_else(|why| Self { failure: stopped(why), ..Self::default() })
        }
    }

    pub const fn holds(&self) -> bool {
        self.failure.is_none()
    }
}

impl From<Judged> for Verdict {
    fn from(Judged { runs, searched, figures, failure, servers, .. }: Judged) -> Self {
        let figures = figures.iter().map(|it| (it.name.to_owned(), it.used, it.limit)).collect();
        let run = failure.as_ref().and_then(|it| it.run.as_ref()).map(|run| Shown {
            servers,
            schedule: run.schedule(),
            plain: plain(run),
            html: html(run),
        });
        let failure = failure.map(|it| {
            let what = it.what.trim_end_matches('.');
            let stop = if what.ends_with('?') { "" } else { "." };
            format!("The promise “{}” is broken: {what}{stop}", it.promise)
        });
        Self { stage: 0, runs, searched, figures, failure, run }
    }
}

/// Whether a run shows a call that gets no answer.
fn waits(run: &Replay) -> bool {
    run.holds() || run.is_endless()
}

/// The last steps of a run with their numbers, and a title for them. Where a call waits, retries and heartbeats would crowd
/// out the cause, so steps that repeat an earlier one are left out.
fn telling(run: &Replay) -> (String, Vec<(usize, String)>) {
    let mut seen = BTreeSet::new();
    let steps = (1..).zip(run.steps()).filter(|(_, it)| !waits(run) || seen.insert(*it));
    let mut steps: Vec<_> = steps.map(|(number, step)| (number, cut(step, LINE))).collect();
    let which = if steps.len() < run.steps().len() { " that repeat no earlier one" } else { "" };
    let left_out = steps.drain(..steps.len().saturating_sub(STEPS)).count();
    let last = if left_out > 0 { format!("last {STEPS} ") } else { String::new() };
    (format!("The {last}steps of the run{which}"), steps)
}

/// The run as HTML, with its telling steps if it is long and a call waits.
fn html(run: &Replay) -> String {
    if !waits(run) || run.steps().len() <= STEPS {
        return illustrated(run);
    }
    let (title, steps) = telling(run);
    let items = steps.iter().map(|(at, it)| format!("<li value=\"{at}\">{}</li>", content(it)));
    let list = format!("<ol style=\"padding-left:4em\">{}</ol>", items.collect::<String>());
    folded(&title, &list) + &illustrated(run)
}

/// The telling steps of a run, and the nodes after them.
fn plain(run: &Replay) -> String {
    let (title, steps) = telling(run);
    let mut lines = vec![format!("{title}:")];
    lines.extend(steps.iter().map(|(number, step)| format!("{number:5}. {step}")));
    lines.push("The nodes after the last step:".to_owned());
    lines.extend(run.nodes().iter().map(|node| {
        let down = if node.is_up { "" } else { " (down)" };
        format!("  {}{down}: {}", node.name, cut(&node.fields, FIELDS))
    }));
    lines.join("\n")
}
