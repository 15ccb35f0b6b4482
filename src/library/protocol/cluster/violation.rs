//! A violated safety property, and the properties that every protocol must have.

use pillars_core::interrupt::{IS_REPORTED, Interrupted};
use pillars_core::printing::place_of_panic;
use pillars_core::watchdog::ENDLESS;
use std::any::Any;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

/// The promise of eventual consistency that a run can break before it has ended.
pub(crate) const NO_INVENTION: &str = "no read invents a value";

/// The properties that every protocol must have.
pub(crate) const PANICS: &str = "the program does not panic";
pub(crate) const RETURNS: &str = "every handler returns";
pub(crate) const FLOODS: &str = "the nodes do not flood the network";

/// A safety property that was violated in a run, with the time and the contradiction.
#[derive(Clone, Debug, PartialEq)]
pub struct Broken {
    /// The name of the property.
    pub property: &'static str,
    /// The contradiction, in words.
    pub what: String,
    /// The time of the violation, in milliseconds.
    pub at: f64,
    /// The number of steps that all nodes had taken by then.
    pub step: u64,
}

/// Runs a handler. If it panics or does not return, the error is the broken property and the message. An interrupt by
/// the user continues to unwind.
pub(crate) fn caught<T>(handler: impl FnOnce() -> T) -> Result<T, (&'static str, String)> {
    let outer = IS_REPORTED.replace(true);
    let result = catch_unwind(AssertUnwindSafe(handler));
    IS_REPORTED.set(outer);
    result.map_err(|payload| {
        let place = place_of_panic().map(|place| format!(" (at {place})")).unwrap_or_default();
        let text = text_of(payload);
        let property = match text.as_str() {
            ENDLESS => RETURNS,
            _ if text.starts_with("a handler sends") => FLOODS,
            _ => PANICS,
        };
        (property, format!("{text}{place}"))
    })
}

/// Describes a panic outside the handlers. An interrupt by the user is not a failure, so it continues to unwind.
pub(crate) fn panicked(payload: Box<dyn Any + Send>) -> String {
    format!("it panicked: {}", text_of(payload))
}

fn text_of(payload: Box<dyn Any + Send>) -> String {
    if payload.is::<Interrupted>() {
        resume_unwind(payload);
    }
    let text = payload.downcast_ref::<String>().map(String::as_str);
    text.or(payload.downcast_ref::<&str>().copied()).unwrap_or("not a text").to_owned()
}
