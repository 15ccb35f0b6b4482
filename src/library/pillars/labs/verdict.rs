//! The verdict on a stage, as it comes back from the process that has judged it.

use crate::processes::apart;
use crate::runs::transcript::Transcribe as _;
use pillars_models::encoded;
use pillars_models::labs::{Examination, Judged, Solution};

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
        let run = failure.as_ref().and_then(|it| it.run.as_ref()).map(|run| {
            let transcript = run.transcript();
            let (plain, html) = (transcript.abridged(), transcript.html());
            Shown { servers, schedule: run.schedule(), plain, html }
        });
        let failure = failure.map(|it| {
            let what = it.what.trim_end_matches('.');
            let stop = if what.ends_with('?') { "" } else { "." };
            format!("The promise “{}” is broken: {what}{stop}", it.property)
        });
        Self { stage: 0, runs, searched, figures, failure, run }
    }
}
