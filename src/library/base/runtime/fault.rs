//! How a cell ends early: by a panic, an interrupt, or an error of this library.

use crate::calls::Calls;
use pillars_core::interrupt::{self, Interrupted};
use pillars_core::printing::{is_replaying, note_place_of_panic};
use pillars_ipc::{Fault, Place, location_of};
use std::any::Any;
use std::cell::{Cell, RefCell};
use std::panic::{self, Location, PanicHookInfo};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Mutex, PoisonError};
use std::thread::ThreadId;

pub(crate) fn fault_of(payload: &(dyn Any + Send)) -> Fault {
    let panics = taken_panics();
    // The interrupt may have stopped another thread of the cell, and the cell may then have panicked in `join`.
    if payload.is::<Interrupted>() || interrupt::is_raised() {
        return Fault {
            ename: Fault::INTERRUPTED,
            evalue: "the cell was interrupted".to_owned(),
            at: None,
            calls: vec![],
        };
    }
    if let Some(Ended { ename, text }) = payload.downcast_ref() {
        return Fault { ename, evalue: text.clone(), at: None, calls: vec![] };
    }
    let mut panics = panics.into_iter().rev();
    match panics.next() {
        Some(PanicNote { mut text, at, calls, thread }) => {
            // `join().unwrap()` prints `Any { .. }` for a thread that panicked, so use that thread's own message.
            if text.ends_with("Any { .. }")
                && let Some(other) = panics.find(|other| other.thread != thread)
            {
                text = format!("a thread panicked: {}", other.text);
            }
            Fault { ename: Fault::PANIC, evalue: text, at, calls: calls.places() }
        }
        None => {
            let evalue = payload_text(payload);
            Fault { ename: Fault::PANIC, evalue, at: None, calls: vec![] }
        }
    }
}

pub(crate) fn place_of(location: &Location) -> Place {
    (location.file().to_owned(), location.line() as usize, location.column() as usize)
}

pub(crate) struct PanicNote {
    pub(crate) text: String,
    at: Option<Place>,
    calls: Calls,
    pub(crate) thread: ThreadId,
}

/// The number of panics that are kept. User code may catch thousands of them.
const NOTES: usize = 16;

static PANICS: Mutex<Vec<PanicNote>> = Mutex::new(Vec::new());

/// The prefixes of the messages of panics that abort the process.
const LAST: [&str; 3] =
    ["panic in a ", "null pointer dereference occurred", "misaligned pointer dereference"];

pub(crate) fn note_panic(info: &PanicHookInfo) {
    let text = payload_text(info.payload());
    if LAST.iter().any(|begin| text.starts_with(begin)) {
        let notes = PANICS.try_lock();
        let before = notes.ok().and_then(|notes| Some(notes.last()?.text.clone()));
        eprintln!("{text}{}", before.map(|text| format!(", after: {text}")).unwrap_or_default());
    }
    if interrupt::is_reported() {
        if let Some(place) = info.location().and_then(readers_place) {
            note_place_of_panic(place);
        }
        return;
    }
    let note = PanicNote {
        text,
        at: info.location().map(place_of),
        // Addresses only; they are looked up when the panic ends a cell.
        calls: Calls::here(),
        thread: std::thread::current().id(),
    };
    let mut notes = PANICS.lock().unwrap_or_else(PoisonError::into_inner);
    if notes.len() == NOTES {
        notes.remove(0);
    }
    notes.push(note);
}

/// The place in the reader's code at which a handler panics, for the engine to rewrite. If the panic is in a library, that
/// takes the call stack, whose lookup is too slow for any run but a replay.
fn readers_place(location: &Location) -> Option<String> {
    // The source of a compiled cell is in the compiler's working folder.
    match location.file().trim_start_matches("./").contains('/') {
        false => Some(location.to_string()),
        true => location_of(&is_replaying().then(Calls::here)?.places()),
    }
}

pub(crate) fn taken_panics() -> Vec<PanicNote> {
    std::mem::take(&mut *PANICS.lock().unwrap_or_else(PoisonError::into_inner))
}

pub fn payload_text(payload: &(dyn Any + Send)) -> String {
    match (payload.downcast_ref::<&str>(), payload.downcast_ref::<String>()) {
        (Some(text), _) => (*text).to_owned(),
        (_, Some(text)) => text.clone(),
        _ => "a panic whose value is not text".to_owned(),
    }
}

/// The reason why the library ended a cell without a panic.
struct Ended {
    ename: &'static str,
    text: String,
}

/// Ends the cell as an interrupt does.
pub fn end_interrupted() -> ! {
    panic::resume_unwind(Box::new(Interrupted))
}

/// Ends the cell with this error.
pub fn end_with(ename: &'static str, text: String) -> ! {
    panic::resume_unwind(Box::new(Ended { ename, text }))
}

/// Ends a cell that uses results which other runs of the notebook measure.
pub(crate) fn end_for_other_parts() -> ! {
    end_with(Fault::OTHER_PARTS, "other parts of the sweep are measured by other runs".to_owned())
}

thread_local! {
    /// The claims of the running cell that have failed, if it goes on after them. A test or another thread never does.
    static FAILED_CLAIMS: RefCell<Option<Vec<String>>> = const { RefCell::new(None) };
}

/// Sets whether the next cell goes on after a claim has failed.
pub(crate) fn defer_claims(defers: bool) {
    FAILED_CLAIMS.set(defers.then(Vec::new));
}

/// Keeps the message of a failed claim for the end of the cell, and returns whether the cell goes on. In an actor's handler
/// it does not, because the checkers must see the panic.
pub(crate) fn is_deferred(message: &str) -> bool {
    FAILED_CLAIMS.with_borrow_mut(|failed| {
        let Some(failed) = failed.as_mut().filter(|_| !interrupt::is_reported()) else {
            return false;
        };
        // A claim in a loop may fail a million times.
        if failed.len() < NOTES && !failed.iter().any(|it| it == message) {
            failed.push(message.to_owned());
        }
        true
    })
}

/// The first failure since the last cell has ended. Its panic may be caught, or may end only a thread.
static FAILURE: Mutex<Option<Fault>> = Mutex::new(None);

thread_local! {
    /// Whether the running code is a test or a figure under a slider, which reports its own failure.
    static IS_SHOWN_IN_PLACE: Cell<bool> = const { Cell::new(false) };
}

/// Runs code whose failed claims do not fail the cell, because the caller shows their panics.
pub(crate) fn shown_in_place<T>(work: impl FnOnce() -> T) -> T {
    let before = IS_SHOWN_IN_PLACE.replace(true);
    let result = work();
    IS_SHOWN_IN_PLACE.set(before);
    result
}

/// Makes the cell end with this error, whatever its code does next. A thread of the pool passes its panic to the caller,
/// and the checkers report that of a handler.
#[track_caller]
pub(crate) fn note_failure(ename: &'static str, message: &str) {
    let is_passed_on = rayon::current_thread_index().is_some() && ename == Fault::PANIC;
    if !is_passed_on && !IS_SHOWN_IN_PLACE.get() && !interrupt::is_reported() {
        let at = Some(place_of(Location::caller()));
        let fault = Fault { ename, evalue: message.to_owned(), at, calls: vec![] };
        FAILURE.lock().unwrap_or_else(PoisonError::into_inner).get_or_insert(fault);
    }
}

pub(crate) fn overlooked_failure() -> Option<Fault> {
    FAILURE.lock().unwrap_or_else(PoisonError::into_inner).take()
}

static IS_GRADED: AtomicBool = AtomicBool::new(false);

/// Finds out whether nbgrader runs the notebook, before a cell can change the environment.
pub(crate) fn note_grading() {
    IS_GRADED.store(std::env::var_os("NBGRADER_EXECUTION").is_some(), Relaxed);
}

/// Whether a cell earns points unless it ends with an error.
pub(crate) fn is_graded() -> bool {
    IS_GRADED.load(Relaxed)
}

pub(crate) fn taken_claims() -> Vec<String> {
    FAILED_CLAIMS.take().unwrap_or_default()
}

/// Discards the recorded panics of this thread.
pub(crate) fn begin_cell() {
    let here = std::thread::current().id();
    PANICS.lock().unwrap_or_else(PoisonError::into_inner).retain(|panic| panic.thread != here);
}

/// The reason why the running cell cannot get input.
static UNANSWERED: Mutex<Option<String>> = Mutex::new(None);

/// Ends the cell at the next opportunity, because nobody can answer its question. It cannot end at
/// once, because the question comes from within the standard library.
#[cfg(all(target_os = "linux", feature = "notebook"))]
pub(crate) fn end_for_input(reason: String) {
    *UNANSWERED.lock().unwrap_or_else(PoisonError::into_inner) = Some(reason);
    interrupt::raise();
}

/// The error of a cell whose question nobody could answer, if that is how it ended.
pub(crate) fn unanswered() -> Option<Fault> {
    let reason = UNANSWERED.lock().unwrap_or_else(PoisonError::into_inner).take()?;
    Some(Fault { ename: Fault::NO_INPUT, evalue: reason, at: None, calls: vec![] })
}
