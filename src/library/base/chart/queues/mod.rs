//! The animation of queues.
//!
//! `reel.rs` puts recorded runs on one clock. From that, `film.rs` writes what the browser gets, and
//! `still.rs` draws the figure for print. In the browser, `replay.js` gives the state at a step,
//! `stage.js`, `curve.js` and `sentences.js` show it, and `scene.js` joins them to the controls.

mod film;
mod reel;
mod still;

use super::still::Still;
use super::{figure, files};
use crate::display::motion::Projector;
use crate::display::{Bundle, Rich};
use pillars_core::checks::positive;
use pillars_core::recording::Recording;
use reel::Reel;
use std::fmt;
use std::path::Path;

static PROJECTOR: Projector = Projector::new(
    "queues",
    &[
        include_str!("replay.js"),
        include_str!("sentences.js"),
        include_str!("places.js"),
        include_str!("stage.js"),
        include_str!("curve.js"),
        include_str!("scene.js"),
    ],
    include_str!("queues.css"),
);

/// The limit on the runs in one picture.
const MOST_RUNS: usize = 4;

/// An animation of a recorded run: jobs arrive, wait, are served, and leave or give up. A curve
/// beneath counts the jobs that are present, with their mean so far and the formula, if there is one.
///
/// `animate` makes one of a `Queue`, a `Balancer`, a `Network` or a `Simulation`. It plays without a
/// kernel. Where scripts do not run, a still shows the moment at which most jobs wait.
///
/// ```
/// # use pillars::prelude::*;
/// // With the same seed and the same arrival process, both get the same jobs.
/// let shared = Queue::mmc(3.2, 1.0, 4).animate(200, 7).named("One queue");
/// let separate = Balancer::memoryless(0.8, 4).animate(200, 7).named("Four queues");
/// display(shared.beside(separate).title("Pooling"));
/// ```
///
/// `beside` puts up to four runs on one clock, and a note says whether their arrivals and their work
/// are the same. A network has curves for its four fullest stations. An animation ends with a note
/// after 12,000 moves, and a visit to a station takes three moves.
#[derive(Clone)]
pub struct QueueAnimation {
    title: String,
    runs: Vec<Recording>,
    /// The upper end of the curves' axis, if it does not follow from the runs.
    top: Option<f64>,
}

impl QueueAnimation {
    pub(crate) fn of(run: Recording) -> Self {
        Self { title: String::new(), runs: vec![run], top: None }
    }

    /// Sets the title above the whole picture.
    pub fn title(mut self, title: &str) -> Self {
        self.title = title.to_owned();
        self
    }

    /// Names the run, or the last of several, in place of a description such as "M/M/1".
    pub fn named(mut self, name: &str) -> Self {
        if let Some(run) = self.runs.last_mut() {
            run.name = name.to_owned();
        }
        self
    }

    /// Shows another picture beside this one, on the same clock and with the same axes. It ends with
    /// the shorter run. A note beneath says whether the runs have the same arrivals, which needs the
    /// same seed and the same arrival process.
    ///
    /// # Panics
    /// If that makes more than four runs.
    #[track_caller]
    pub fn beside(mut self, other: QueueAnimation) -> Self {
        self.runs.extend(other.runs);
        assert!(
            self.runs.len() <= MOST_RUNS,
            "QueueAnimation::beside: a picture holds at most {MOST_RUNS} runs, but this one has {}; \
             show the others in a second picture",
            self.runs.len()
        );
        Self { top: self.top.or(other.top), ..self }
    }

    /// Lets the axis of the curves end at this number of jobs, so that it is the same at every
    /// position of a slider. Otherwise the axis grows as a slider needs it, and never shrinks.
    ///
    /// # Panics
    /// If `jobs` is 0.
    #[track_caller]
    pub fn up_to(mut self, jobs: usize) -> Self {
        self.top = Some(positive("QueueAnimation::up_to", "end of the axis", jobs as f64));
        self
    }

    /// Writes the picture to a file: `.html` is a page that plays, and `.svg` and `.png` are the still.
    ///
    /// # Errors
    /// If the file has another extension, or cannot be written.
    pub fn save(&self, path: impl AsRef<Path>) -> Result<(), String> {
        files::save_moving(&|| self.bundle(), &self.title, path.as_ref())
    }

    fn reel(&self) -> Reel<'_> {
        Reel::new(&self.title, &self.runs, self.top)
    }
}

impl Rich for QueueAnimation {
    fn bundle(&self) -> Bundle {
        let reel = self.reel();
        PROJECTOR.bundle(&film::of(&reel), figure::bundle(&Still::of_queues(&reel)))
    }
}

impl fmt::Debug for QueueAnimation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let runs: Vec<&str> = self.runs.iter().map(|run| run.name.as_str()).collect();
        f.debug_struct("QueueAnimation").field("runs", &runs).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests;
