//! The description of a step for a space-time diagram.

/// The appearance of a step in a space-time diagram; see `Model::happening`.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Happening {
    /// The process that takes the step.
    pub process: usize,
    /// The text beside the event. Without a text there is no event.
    pub label: String,
    /// Whether the event is highlighted.
    pub is_marked: bool,
    /// The message that the process receives: its sender and label.
    pub received: Option<(usize, String)>,
    /// Further messages that it has received by then, and that only matter now: their senders and
    /// labels.
    pub also: Vec<(usize, String)>,
    /// A message that it receives and that was sent immediately before: its sender and label.
    pub just_sent: Option<(usize, String)>,
    /// The messages that it sends: their receivers and labels.
    pub sent: Vec<(usize, String)>,
    /// The messages that are lost: their senders, receivers and labels.
    pub lost: Vec<(usize, usize, String)>,
    /// States of processes that last from here to the end, such as "down": the processes and
    /// labels.
    pub whiles: Vec<(usize, String)>,
}
