//! Progress of long tasks: a progress bar on a terminal, plain lines elsewhere.

use std::fmt::Write;
use std::io::{IsTerminal as _, stderr};
use std::sync::LazyLock;
use std::time::{Duration, Instant};

use anyhow::Result;
use indicatif::{HumanDuration, MultiProgress, ProgressBar, ProgressState, ProgressStyle};
use pillars_prebuild::{Library, LibraryError, Polars, Progress, Stage};

/// Without a terminal, at most one line in this time, so that logs stay short.
const QUIET: Duration = Duration::from_secs(15);

/// The length of a progress bar, in steps.
const WHOLE: u64 = 1000;

/// All progress bars: two tasks may run at the same time.
static BARS: LazyLock<MultiProgress> = LazyLock::new(MultiProgress::new);

/// Whether standard error is a terminal that can overwrite lines.
pub fn can_rewrite() -> bool {
    stderr().is_terminal() && !BARS.is_hidden()
}

/// A long task.
pub struct Task {
    title: &'static str,
    bar: Option<ProgressBar>,
    begun: Instant,
    told: Option<Instant>,
}

impl Task {
    /// Starts a task; `title` names its result, such as `library for cells`.
    pub fn new(title: &'static str) -> Self {
        let bar = can_rewrite().then(|| {
            let bar = ProgressBar::new(WHOLE).with_style(style()).with_prefix(title);
            let bar = BARS.add(bar);
            bar.enable_steady_tick(Duration::from_millis(200));
            bar
        });
        if bar.is_none() {
            told!("{title} …");
        }
        Self { title, bar, begun: Instant::now(), told: None }
    }

    /// Shows the progress: the fraction of the work that is done, and a few words.
    pub fn at(&mut self, fraction: f64, words: &str) {
        let position = (fraction.clamp(0.0, 1.0) * WHOLE as f64) as u64;
        if let Some(bar) = &self.bar {
            bar.set_position(position);
            bar.set_message(words.to_owned());
            return;
        }
        if self.told.unwrap_or(self.begun).elapsed() >= QUIET {
            self.told = Some(Instant::now());
            told!("{}: {} %, {words}", self.title, position * 100 / WHOLE);
        }
    }

    /// Ends the task, and replaces the progress bar by one line.
    pub fn done(self, words: &str) {
        let line = format!("{}: {words} ({})", self.title, seconds(self.begun.elapsed()));
        match &self.bar {
            Some(bar) => {
                bar.finish_and_clear();
                say(&line);
            }
            None => told!("{line}"),
        }
    }
}

impl Drop for Task {
    fn drop(&mut self) {
        if let Some(bar) = &self.bar {
            bar.finish_and_clear();
        }
    }
}

/// Prints a line above the progress bars.
pub fn say(line: &str) {
    if !can_rewrite() || BARS.println(line).is_err() {
        told!("{line}");
    }
}

/// The library for cells. If it is missing, it is built, with a progress bar.
pub fn library() -> Result<Library> {
    match Library::locate() {
        Err(LibraryError::Missing | LibraryError::Damaged { .. }) => {}
        other => return Ok(other?),
    }
    let mut task = Task::new("library for cells");
    let library = Library::build(&mut |progress| task.at(progress.fraction, &words(&progress)))?;
    task.done(&format!("ready, {} MB", library.manifest().bytes / 1_000_000));
    Ok(library)
}

/// The library with polars. If it is missing, it is built, with a progress bar.
pub fn polars() -> Result<Polars> {
    let library = library()?;
    if let Ok(polars) = Polars::locate(&library) {
        return Ok(polars);
    }
    let mut task = Task::new("library with polars");
    let report = &mut |progress: Progress| task.at(progress.fraction, &words(&progress));
    let polars = Polars::build(&library, report)?;
    task.done(&format!("ready, {} MB", polars.manifest().bytes / 1_000_000));
    Ok(polars)
}

/// A duration in words, such as `3.2 s` or `9 min 26 s`.
pub fn seconds(duration: Duration) -> String {
    match duration.as_secs() {
        0..60 => format!("{:.1} s", duration.as_secs_f64()),
        whole => format!("{} min {} s", whole / 60, whole % 60),
    }
}

fn words(progress: &Progress) -> String {
    let Progress { done, total, name, .. } = progress;
    match progress.stage {
        Stage::Waiting if *total > 0 => {
            format!("waiting for another process, crate {done} of {total}")
        }
        Stage::Waiting => "waiting for another cargo process".to_owned(),
        Stage::Downloading => "downloading crates".to_owned(),
        Stage::Compiling => format!("crate {done} of {total}, {name}"),
        Stage::Installing => "copying".to_owned(),
    }
}

fn style() -> ProgressStyle {
    ProgressStyle::with_template(
        "{prefix} {wide_bar} {percent} % · {msg} · {elapsed} elapsed{left}",
    )
    .unwrap_or_else(|_| ProgressStyle::default_bar())
    .with_key("left", |state: &ProgressState, out: &mut dyn Write| {
        // At the start the remaining time is unknown, and indicatif would show `0s`.
        if state.pos() > 0 {
            let _ = write!(out, ", {:#} left", HumanDuration(state.eta()));
        }
    })
}
