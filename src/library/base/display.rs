//! The display channel: the only place that writes what a cell shows.
//!
//! Messages go through standard output, so that they keep their place among the text that the cell
//! prints. A message is [`MARK`], a JSON object and a line feed. Outside a notebook (without
//! `PILLARS_CELL` in the environment) the plain text is printed instead, or in evcxr its markers.

#[doc(hidden)]
pub mod doubts;
#[doc(hidden)]
pub mod motion;
#[doc(hidden)]
pub mod player;

pub use crate::rich::{ByRich, Handle, Rich, Shows, display};
use crate::{layout, style};
pub use pillars_charts::Bundle;
use pillars_core::number::grouped;
pub use pillars_ipc::MARK;
use pillars_ipc::{Media, Message};
use std::fmt::Debug;
use std::io::Write;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Condvar, Mutex, PoisonError};
use std::time::Duration;

/// A value as `{:?}` prints it, with line breaks if it is long.
#[doc(hidden)]
pub fn debugged(value: &dyn Debug) -> Bundle {
    Bundle::plain(layout::shown(value, style::formatted(value), grouped))
}

/// Puts the type before a result that is plain text, if `:types` has asked for that.
pub(crate) fn typed(bundle: Bundle, type_name: &str) -> Bundle {
    match style::label(type_name).zip(bundle.text("text/plain")) {
        Some((label, text)) if bundle.data.len() == 1 => Bundle::plain(label + text),
        _ => bundle,
    }
}

/// Shows the output where our kernel does not run.
fn print(bundle: &Bundle) {
    let richest = ["text/html", "image/svg+xml", "image/png", "text/markdown"]
        .into_iter()
        .find_map(|mime| Some((mime, bundle.text(mime)?)));
    match richest.filter(|_| in_evcxr()) {
        Some((mime, text)) => println!("EVCXR_BEGIN_CONTENT {mime}\n{text}\nEVCXR_END_CONTENT"),
        None => println!("{}", bundle.text("text/plain").unwrap_or_default()),
    }
}

pub(crate) fn media(bundle: &Bundle) -> Media {
    crate::tools::doubt::note_output(bundle.text("text/plain").unwrap_or_default());
    Media { data: bundle.data.clone(), metadata: bundle.metadata.clone() }
}

/// Shows an output, and returns the id by which it can be replaced.
#[doc(hidden)]
pub fn show(bundle: &Bundle) -> String {
    let id = next_id();
    if in_a_cell() {
        send(&Message::Display { media: media(bundle), id: Some(id.clone()) });
    } else {
        print(bundle);
    }
    id
}

/// Replaces the output with this id.
#[doc(hidden)]
pub fn replace(id: &str, bundle: &Bundle) {
    if in_a_cell() {
        send(&Message::Update { media: media(bundle), id: id.to_owned() });
    } else {
        print(bundle);
    }
}

/// The number of the cell's run, which the engine assigns, and the number of outputs with an id in
/// it. A cell that is run again to restore its variables keeps its old number, so that its handles
/// refer to the same outputs as before.
static RUN: AtomicU64 = AtomicU64::new(0);
static OUTPUTS: AtomicU64 = AtomicU64::new(0);
/// Whether the cell is run again to restore its variables.
static AGAIN: AtomicBool = AtomicBool::new(false);
/// The number of tasks with an id.
static TASKS: AtomicU64 = AtomicU64::new(0);

pub(crate) fn begin_run(number: u64, again: bool) {
    RUN.store(number, Ordering::Relaxed);
    OUTPUTS.store(0, Ordering::Relaxed);
    AGAIN.store(again, Ordering::Relaxed);
}

/// The number of the run.
pub(crate) fn run() -> u64 {
    RUN.load(Ordering::Relaxed)
}

/// Whether the cell has run before, in a process that has crashed. Its outputs are already shown.
#[doc(hidden)]
pub fn runs_again() -> bool {
    AGAIN.load(Ordering::Relaxed)
}

pub(crate) fn next_id() -> String {
    format!("{}.{}", RUN.load(Ordering::Relaxed), OUTPUTS.fetch_add(1, Ordering::Relaxed))
}

/// Returns an id for a task whose progress may be shown. Tasks are not counted as outputs, because
/// their number depends on the threads, and outputs must keep their ids when a cell is run again.
pub(crate) fn next_task() -> String {
    format!("{}.task{}", RUN.load(Ordering::Relaxed), TASKS.fetch_add(1, Ordering::Relaxed))
}

/// Removes what the cell has shown so far: immediately, or with `wait` when the next output
/// arrives, which avoids flicker.
///
/// ```
/// # use pillars::prelude::*;
/// for step in 1..=3 {
///     clear_output(true);
///     display(format!("step {step}"));
/// }
/// ```
pub fn clear_output(wait: bool) {
    if in_a_cell() {
        send(&Message::Clear { wait });
    }
}

/// Sends a bundle as the cell's result. An empty one is not sent.
#[doc(hidden)]
pub fn show_result(bundle: &Bundle) {
    if bundle.data.is_empty() {
        return;
    }
    if !in_a_cell() {
        print(bundle);
        return;
    }
    send(&Message::Result(media(bundle)));
}

/// Sends a message. If the channel is closed, nobody is listening any more, so errors are ignored.
pub(crate) fn send(message: &Message) {
    #[cfg(unix)]
    let _paused = crate::allocator::paused(true);
    let mut out = std::io::stdout().lock();
    let _ = writeln!(out, "{MARK}{}", message.to_json());
    let _ = out.flush();
}

/// Marks the end of a cell's text on standard error, which is another pipe.
#[cfg(unix)]
pub(crate) fn end_errors() {
    send_with_errors(&Message::Ended(pillars_ipc::Outcome::default()));
}

/// Sends a short message through standard error. It waits for no lock.
#[cfg(unix)]
pub(crate) fn send_with_errors(message: &Message) {
    let _paused = crate::allocator::paused(true);
    pillars_unix::write_error_line(&format!("{MARK}{}\n", message.to_json()));
}

/// Whether a cell is running, for the thread that shows printed text.
static RUNS: Mutex<bool> = Mutex::new(false);
static CHANGED: Condvar = Condvar::new();

/// How often text without a line feed is shown while a cell runs.
const SOON: Duration = Duration::from_millis(50);

/// Records that a cell starts or has ended.
pub(crate) fn runs(begun: bool) {
    *RUNS.lock().unwrap_or_else(PoisonError::into_inner) = begun;
    CHANGED.notify_all();
}

/// Keeps other threads from printing until the result is dropped. A forked process would otherwise
/// inherit a lock that nobody releases.
#[doc(hidden)]
pub fn hold_streams() -> impl Sized {
    (std::io::stdout().lock(), std::io::stderr().lock())
}

/// Starts a thread that flushes standard output while a cell runs, so that text without a line feed appears promptly.
/// Only the process that runs cells calls this. If the thread cannot be started, such text appears later. The thread
/// also calls `chore` each time.
#[cfg(unix)]
pub(crate) fn flush_while_cells_run(chore: fn()) {
    let flush = move || {
        // This thread receives the engine's progress signals, so that they do not interrupt a cell's system calls.
        pillars_unix::listen_for(pillars_unix::Signal::Sign, true);
        loop {
            let runs = RUNS.lock().unwrap_or_else(PoisonError::into_inner);
            drop(CHANGED.wait_while(runs, |runs| !*runs));
            std::thread::sleep(SOON);
            chore();
            let _ = std::io::stdout().flush();
        }
    };
    let _ = std::thread::Builder::new().name("flush".to_owned()).spawn(flush);
}

/// Whether this process runs the cells of the stock evcxr kernel.
#[doc(hidden)]
pub fn in_evcxr() -> bool {
    !in_a_cell() && std::env::var_os("EVCXR_IS_RUNTIME").is_some()
}

#[doc(hidden)]
pub fn in_a_cell() -> bool {
    std::env::var_os("PILLARS_CELL").is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_list_is_broken_between_its_elements() {
        let plain = |value: &dyn Debug| {
            crate::display::debugged(value).text("text/plain").unwrap().to_owned()
        };
        let numbers: Vec<f64> = (1..=60).map(|i| 1.0 / f64::from(i)).collect();
        let shown = plain(&numbers);
        assert!(
            shown.lines().count() > 5 && shown.lines().all(|line| line.len() <= layout::LINE + 1)
        );
        assert_eq!(shown.replace("\n ", " "), format!("{numbers:?}"));
        let pairs = [(1.5, "a, \"b\", [c"); 12];
        assert!(plain(&pairs).lines().all(|line| line.ends_with("\"),") || line.ends_with("\")]")));
        // Short values, and values that are not lists, keep their `{:?}` form.
        let text = "word, ".repeat(40);
        assert_eq!((plain(&[1, 2]), plain(&text)), ("[1, 2]".to_owned(), format!("{text:?}")));
        assert!(plain(&"ρ".repeat(9_998)).contains("… (10,000 characters in all;"));
    }
}
