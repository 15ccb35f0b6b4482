//! The object of a system that has no clients.

use crate::cluster::{Workload, measured_here};
use pillars_core::sim::Rng;
use pillars_history::consistency::{History, Specification, judged_here};

/// The `Object` of a protocol that nobody calls, such as an election. Its guarantees are invariants.
///
/// ```
/// # use pillars_protocol::data;
/// # use pillars_protocol::tools::actor::*;
/// data! { struct Idle; }
/// impl Actor for Idle {
///     type Object = NoClients;
///     type Message = ();
///     fn on_message(&mut self, _from: usize, _message: (), _cx: &mut Context<Self>) {}
/// }
/// let fuzzed = System::of(2, |_| Idle).fuzz(1);
/// // Nothing has gone wrong, but a check in which nothing happens does not hold.
/// assert!(fuzzed.mistakes.is_empty() && !fuzzed.holds());
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct NoClients;

/// Calls and replies are texts that are never sent.
impl Specification for NoClients {
    type Call = String;
    type Reply = String;
    type State = ();

    judged_here!();

    fn initial(&self) {}

    fn step(&self, (): &(), _: &String, _: Option<&String>) -> Option<()> {
        Some(())
    }
}

impl Workload for NoClients {
    const HAS_CLIENTS: bool = false;

    measured_here!();

    fn next(_: usize, _: f64, _: u64, _: &mut Rng) -> String {
        String::new()
    }

    fn read_all(_: u64) -> Vec<String> {
        vec![]
    }

    fn lost(_: &History<String, String>, _: f64) -> (usize, usize) {
        (0, 0)
    }
}
