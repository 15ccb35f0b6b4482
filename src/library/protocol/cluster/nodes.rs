//! The interface between the simulator and the code of the nodes. It has no type parameters, so the simulator is compiled
//! once, with optimisation, whichever protocol it runs.

use super::logs::Logs;
use super::recording::NodeView;
use super::setting::Setting;
use super::turn::{Input, Turn};
use super::watched::Watched;
use super::workload::Clients;
use pillars_core::sim::Rng;
use std::fmt;

/// The maximum number of messages in flight. Without this limit, a protocol that answers each message with several
/// would fill the memory long before it reached the limit on steps.
pub(crate) const UNDER_WAY: usize = 2_000_000;

/// All nodes of a run, with the contents of their messages and of their clients' requests.
pub(crate) trait Nodes: Logs {
    /// Panics if the nodes cannot work in this setting.
    fn check(&self, setting: Setting);

    /// Lets the node `turn.node` handle an input.
    fn step(&mut self, input: Input, turn: &mut Turn);

    /// Tells a node that it has crashed.
    fn crash(&mut self, node: usize, random: &mut Rng, time: f64);

    /// Sets how many copies of a message that has just been sent are in flight, if it is not one.
    fn copies(&mut self, message: u32, copies: u32);

    /// Forgets one copy of a message.
    fn lose(&mut self, message: u32);

    /// The `Debug` text of a message in flight.
    fn message(&self, message: u32) -> String;

    /// Writes as much of that text as `out` takes, and returns a hash of the whole message.
    fn identify(&self, message: u32, out: &mut dyn fmt::Write) -> u64;

    /// Whether the messages are the variants of an enum.
    fn has_variants(&self) -> bool;

    /// A number for the variant of a message in flight, by which the fuzzer tells votes from heartbeats.
    fn kind(&self, message: u32) -> u64;

    fn label(&self, node: usize) -> String;

    /// The label that the protocol gives a message in flight from this node. It may be empty.
    fn message_label(&self, node: usize, message: u32) -> String;

    /// What a message that arrives at this node costs it, as a multiple of its service time.
    fn service_factor(&self, node: usize, message: u32) -> f64;

    /// The state of a node that is up.
    fn view(&self, node: usize) -> NodeView;

    /// The name and the text of each timer of a node.
    fn timers(&self, node: usize) -> Vec<(u64, String)>;

    /// The text of a timer that rings at this time by the node's clock, or `None` if it was cancelled or replaced.
    fn due_timer(&self, node: usize, name: u64, clock: f64) -> Option<String>;

    /// Whether a node would still handle this timer, which it has set earlier.
    fn awaits_timer(&self, node: usize, name: u64) -> bool;

    /// The encoded memories of all nodes.
    fn memories(&self) -> Vec<u8>;

    /// The name of a safety property that is violated after a step of this node, and the contradiction.
    fn violation(&mut self, node: usize) -> Option<(&'static str, String)>;

    fn clients(&mut self) -> &mut dyn Clients;

    /// What is known about the run that has ended.
    fn watched(&mut self) -> Watched;
}
