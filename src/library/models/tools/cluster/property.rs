//! Safety properties, which must hold in every state of a run.

use pillars_core::interrupt::{IS_REPORTED, Interrupted};
use pillars_core::watchdog::ENDLESS;
use std::cell::Cell;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

/// The promise of eventual consistency that a run can break before it has ended.
pub(crate) const NO_INVENTION: &str = "no read invents a value";

/// The properties that every protocol must have.
pub(crate) const PANICS: &str = "the program does not panic";
pub(crate) const RETURNS: &str = "every handler returns";
pub(crate) const FLOODS: &str = "the nodes do not flood the network";

/// A safety property of a protocol, which is checked after each step of a replica. It may remember
/// earlier states, so it can also express that something never changes.
pub trait Property<R> {
    /// The name of the property and its source: "election safety (Ongaro 2014, fig. 3.2)".
    fn name(&self) -> &'static str;

    /// Checks the state of all `replicas` after a step of the replica with the number `node`. The
    /// error describes the contradiction, with nodes and numbers.
    ///
    /// # Errors
    /// If the property does not hold.
    fn check(&mut self, node: usize, replicas: &[R]) -> Result<(), String>;
}

/// A safety property that was violated in a run, with the time and the contradiction.
#[derive(Clone, Debug, PartialEq)]
pub struct Broken {
    /// The name of the property.
    pub property: &'static str,
    /// The contradiction, in words.
    pub what: String,
    /// The time of the violation, in milliseconds.
    pub at: f64,
    /// The number of steps that all replicas had taken by then.
    pub step: u64,
}

thread_local! {
    static PLACE: Cell<Option<String>> = const { Cell::new(None) };
}

/// Notes the file and the line at which a handler of this thread panics. A panic hook calls this.
pub fn note_place_of_panic(place: String) {
    PLACE.set(Some(place));
}

/// Runs a handler. If it panics or does not return, the error is the broken property and the message. An interrupt by
/// the user continues to unwind.
pub(crate) fn caught<T>(handler: impl FnOnce() -> T) -> Result<T, (&'static str, String)> {
    let outer = IS_REPORTED.replace(true);
    let result = catch_unwind(AssertUnwindSafe(handler));
    IS_REPORTED.set(outer);
    result.map_err(|payload| {
        let place = PLACE.take().map(|place| format!(" (at {place})")).unwrap_or_default();
        if payload.is::<Interrupted>() {
            resume_unwind(payload);
        }
        let text = payload.downcast_ref::<String>().map(String::as_str);
        let text = text.or(payload.downcast_ref::<&str>().copied()).unwrap_or("not a text");
        let property = match text {
            ENDLESS => RETURNS,
            _ if text.starts_with("a handler sends") => FLOODS,
            _ => PANICS,
        };
        (property, format!("{text}{place}"))
    })
}
