//! The runtime of a cell: its variables, which are kept between cells, its outcome, and its
//! interruption. The code that the engine generates around a cell calls it; users do not need it.

mod generated;
mod plain;
pub mod show;
mod store;
pub mod told;
mod variables;

pub use store::forget;
pub use variables::*;

use crate::display;
use crate::fault::{self, fault_of, note_panic, place_of, taken_panics};
use pillars_core::interrupt;
use pillars_ipc::{Fault, Message, Outcome, Place};
use std::any::{Any, TypeId};
use std::cell::RefCell;
use std::fmt::Display;
use std::panic::{self, AssertUnwindSafe, Location};
use std::sync::Once;
use std::task::{Context, Poll};

pub use pillars_core::doubt::provenance;
pub use pillars_core::interrupt::{tick, tick_inline};

/// An error that the user's code returned by `?`: its text, and where it happened.
pub struct Failure {
    text: String,
    at: Place,
}

impl<E: Display> From<E> for Failure {
    #[track_caller]
    fn from(error: E) -> Self {
        Self { text: error.to_string(), at: place_of(Location::caller()) }
    }
}

/// Runs a cell's program, which runs the user's code by [`run`]. Then it sends the outcome with the names of all
/// variables. A panic ends the cell, not the process.
pub fn whole(cell: impl FnOnce()) {
    let mut cell = Some(cell);
    whole_erased(&mut || {
        if let Some(cell) = cell.take() {
            cell();
        }
    });
}

/// The part of [`whole`] that does not depend on the cell, so that it is not compiled with each of
/// them.
fn whole_erased(cell: &mut dyn FnMut()) {
    prepare();
    // An interrupt that arrived too late for an earlier cell must not stop this one.
    interrupt::clear();
    interrupt::was_met();
    pillars_core::progress::begin_cell();
    pillars_core::doubt::begin_cell();
    // Panics of threads that an earlier cell left running are kept, and reported with this cell.
    fault::begin_cell();
    #[cfg(all(target_os = "linux", feature = "notebook"))]
    crate::stdin::begin_cell();
    store::begin_cell();
    crate::effects::happened();
    crate::effects::has_read();
    crate::effects::has_drawn();
    let hash_key = crate::hash_keys::next();
    FAULT.take();
    display::send(&Message::Begun);
    let ended = panic::catch_unwind(AssertUnwindSafe(cell));
    let mut fault = match ended {
        Ok(()) => FAULT.take(),
        Err(payload) => Some(fault_of(payload.as_ref())),
    };
    fault = fault::unanswered().or(fault).or(fault::overlooked_failure());
    display::doubts::end_cell();
    provenance::end_cell(&store::put(), &store::names(), store::pillars_is_complete());
    interrupt::clear();
    end_with_variables(Outcome {
        fault,
        failed_claims: fault::taken_claims(),
        written_warnings: provenance::written(),
        put: store::put(),
        is_complete: store::pillars_is_complete(),
        met_interrupt: interrupt::was_met(),
        had_effects: crate::effects::happened(),
        read_files: crate::effects::has_read(),
        drew_random_bytes: crate::effects::has_drawn(),
        hash_key,
        ..Outcome::default()
    });
}

/// Fails a program at its end if one of its claims has failed without ending it.
#[must_use]
pub struct Claims(());

/// Lets the claims of an exported notebook fail as they do in the kernel. `facts` is for [`provenance::learn`].
pub fn watch_claims(facts: &str) -> Claims {
    provenance::learn(facts);
    provenance::begin_cell();
    Claims(())
}

impl Drop for Claims {
    fn drop(&mut self) {
        if let Some(fault) = fault::overlooked_failure().filter(|_| !std::thread::panicking()) {
            panic!("{}", fault.evalue);
        }
    }
}

/// Sends how the cell ended, and the names of all variables.
fn end_with_variables(outcome: Outcome) {
    let kept = store::names();
    display::send(&Message::Ended(Outcome {
        kept,
        surroundings: crate::surroundings::changed(),
        ..outcome
    }));
    display::end_errors();
}

/// Drops values, in this order. A destructor that panics does not stop the others.
pub(crate) fn release(keys: &[String]) {
    whole(|| {
        let drop = |key: &String| panic::catch_unwind(|| store::release(key)).err();
        let panics: Vec<_> = keys.iter().filter_map(drop).collect();
        FAULT.set(panics.first().map(|payload| fault_of(payload.as_ref())));
    });
}

/// Reports that a cell could not be loaded.
pub(crate) fn refuse(reason: &str) {
    fault::defer_claims(false);
    let fault = Fault { ename: Fault::LOAD, evalue: reason.to_owned(), at: None, calls: vec![] };
    end_with_variables(Outcome { fault: Some(fault), ..Outcome::default() });
}

/// Reports that no code handles a message of the front end.
pub(crate) fn refuse_comm() {
    display::send(&Message::Ended(Outcome { refused: true, ..Outcome::default() }));
    display::end_errors();
}

/// Runs a future to completion on this thread, for `.await` at the top level of a cell.
pub fn block_on<F: Future>(future: F) -> F::Output {
    let (mut future, mut output) = (std::pin::pin!(future), None);
    block_on_erased(&mut |context| future.as_mut().poll(context).map(|it| output = Some(it)));
    output.unwrap_or_else(|| unreachable!("the future is ready"))
}

fn block_on_erased(poll: &mut dyn FnMut(&mut Context) -> Poll<()>) {
    pollster::block_on(interruptible(std::future::poll_fn(poll)));
}

/// Returns a value that exists once per type and lasts for the whole session. It is created on first use. Cells keep
/// their async runtime here.
pub fn resident<T: 'static>(make: impl FnOnce() -> T) -> &'static T {
    let mut make = Some(make);
    // Never dropped: the session ends with the process.
    let mut leak = || -> &'static dyn Any {
        let make = make.take().unwrap_or_else(|| unreachable!("it is made once"));
        Box::leak(Box::new(make()))
    };
    let found = resident_erased(TypeId::of::<T>(), &mut leak);
    found.downcast_ref().unwrap_or_else(|| unreachable!("it was looked for by its type"))
}

fn resident_erased(id: TypeId, make: &mut dyn FnMut() -> &'static dyn Any) -> &'static dyn Any {
    thread_local! {
        static RESIDENTS: RefCell<Vec<&'static dyn Any>> = RefCell::default();
    }
    let found =
        RESIDENTS.with_borrow(|all| all.iter().find(|each| (**each).type_id() == id).copied());
    found.unwrap_or_else(|| {
        let made = make();
        RESIDENTS.with_borrow_mut(|all| all.push(made));
        made
    })
}

/// Runs the user's code within [`whole`].
pub fn run<F: FnOnce() -> Result<(), Failure>>(mut body: F) {
    // SAFETY: a program that has stand-ins compiles only if its closure moves none of them.
    unsafe { store::redirect((&raw mut body).cast(), size_of::<F>() / size_of::<usize>()) };
    let mut body = Some(body);
    run_erased(&mut || body.take().map_or(Ok(()), |body| body()));
}

fn run_erased(body: &mut dyn FnMut() -> Result<(), Failure>) {
    let fault = match panic::catch_unwind(AssertUnwindSafe(body)) {
        Ok(Ok(())) => None,
        // A channel reports an error if the interrupt has ended the thread at its other end.
        Ok(Err(_)) if interrupt::is_raised() => Some(fault_of(&interrupt::Interrupted)),
        Ok(Err(Failure { text, at })) => {
            taken_panics();
            Some(Fault { ename: Fault::ERROR, evalue: text, at: Some(at), calls: vec![] })
        }
        Err(payload) => Some(fault_of(payload.as_ref())),
    };
    if fault.is_none() {
        // Report panics of threads that were never joined. A panic on this thread was caught by the user's code.
        let here = std::thread::current().id();
        for panic in taken_panics().into_iter().filter(|panic| panic.thread != here) {
            eprintln!("a thread panicked: {}", panic.text);
        }
    }
    FAULT.set(fault);
}

/// Runs the user's code and returns the message of a panic, which does not end the cell.
#[doc(hidden)]
pub fn attempt<T>(body: impl FnOnce() -> T) -> Result<T, String> {
    fault::shown_in_place(|| panic::catch_unwind(AssertUnwindSafe(body))).map_err(|payload| {
        let Fault { ename, evalue, .. } = fault_of(payload.as_ref());
        format!("{ename}: {evalue}")
    })
}

/// Prepares the process for running cells, once: it records panics, registers fonts for drawings of
/// the user's own, and handles interrupts.
pub fn prepare() {
    static PREPARED: Once = Once::new();
    PREPARED.call_once(|| {
        panic::set_hook(Box::new(note_panic));
        crate::chart::prepare_font();
        // SAFETY: the handler only stores to an atomic flag, which is async-signal-safe.
        unsafe { pillars_unix::on(pillars_unix::Signal::Interrupt, on_interrupt) };
        crate::progress::watch_signs();
    });
}

extern "C" fn on_interrupt(_: i32) {
    interrupt::raise();
}

thread_local! {
    /// How the user's code in the running cell ended.
    static FAULT: RefCell<Option<Fault>> = RefCell::default();
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_question_mark_keeps_the_text_and_the_place_of_the_error() {
        fn body() -> Result<(), Failure> {
            "x".parse::<i32>()?;
            Ok(())
        }
        let Err(failure) = body() else { panic!("parsing x succeeded") };
        assert_eq!(failure.text, "invalid digit found in string");
        assert!(failure.at.0.ends_with("cell/mod.rs"), "{}", failure.at.0);
    }
}
