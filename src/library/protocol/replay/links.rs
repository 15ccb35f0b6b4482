//! The messages of a run without time, and which of them can arrive next.

use crate::actor::Value;
use crate::cluster::FaultKind;
use crate::guarantees::Fuzzer;
use std::cell::OnceCell;

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Fate {
    InFlight,
    Received,
    Lost,
}

/// A message that has been sent.
#[derive(Clone)]
pub(crate) struct Letter {
    pub from: usize,
    pub to: usize,
    pub message: Value,
    pub fingerprint: u64,
    pub fate: Fate,
    /// The number of the step that sent it.
    pub sent_in: usize,
    /// Whether the network may lose it, or its receiver has been down while it was in flight.
    pub may_vanish: bool,
    /// The step in which its sender has crashed while it was in flight, if it has. It may then be lost on any link.
    pub orphaned_in: Option<usize>,
    /// Whether a timer that waits for messages has fired without it.
    pub is_overdue: bool,
    text: OnceCell<String>,
}

impl Letter {
    pub fn new(link: (usize, usize), message: &Value, sent_in: usize, may_vanish: bool) -> Self {
        Self {
            from: link.0,
            to: link.1,
            message: message.clone(),
            fingerprint: message.fingerprint(),
            fate: Fate::InFlight,
            sent_in,
            may_vanish,
            orphaned_in: None,
            is_overdue: false,
            text: OnceCell::new(),
        }
    }

    /// The text of the message in a schedule.
    pub fn text(&self) -> &str {
        self.text.get_or_init(|| self.message.line())
    }

    pub fn is_in_flight(&self) -> bool {
        self.fate == Fate::InFlight
    }

    pub fn can_be_lost(&self) -> bool {
        self.may_vanish || self.orphaned_in.is_some()
    }
}

/// The index of a message on a link that is in flight and equals `message`.
fn in_flight(letters: &[Letter], link: (usize, usize), message: u64) -> Option<usize> {
    let is_it = |it: &Letter| it.fingerprint == message && (it.from, it.to) == link;
    letters.iter().position(|it| is_it(it) && it.is_in_flight())
}

/// The index of the message that is lost if one equal to `message` is. A crash cuts off the last messages of its node, and the
/// network loses the first.
pub(crate) fn vanishing(
    letters: &[Letter],
    link: (usize, usize),
    message: u64,
    is_cut_off: bool,
) -> Option<usize> {
    let is_it =
        |it: &Letter| it.fingerprint == message && (it.from, it.to) == link && it.is_in_flight();
    let first = letters.iter().position(|it| is_it(it) && it.may_vanish);
    let last = letters.iter().rposition(|it| is_it(it) && it.orphaned_in.is_some());
    if is_cut_off { last.or(first) } else { first.or(last) }
}

/// The index of the message that arrives if one equal to `message` arrives next on a link. One that has been received can
/// be received again. On a FIFO link that is only the latest, and earlier messages in flight must be lost.
pub(crate) fn arriving(
    letters: &[Letter],
    link: (usize, usize),
    message: u64,
    assumed: &Fuzzer,
) -> Option<usize> {
    let repeats = assumed.allows(FaultKind::Duplication);
    let next = in_flight(letters, link, message);
    let is_received = |it: &Letter| (it.from, it.to) == link && it.fate == Fate::Received;
    if !assumed.is_ordered() {
        let is_it = |it: &Letter| it.fingerprint == message && is_received(it);
        return next.or_else(|| letters.iter().position(is_it).filter(|_| repeats));
    }
    let ahead = |next: usize| {
        letters[..next].iter().filter(|it| (it.from, it.to) == link && it.is_in_flight())
    };
    let latest = letters.iter().rposition(is_received);
    next.filter(|next| ahead(*next).next().is_none())
        .or(latest.filter(|at| repeats && letters[*at].fingerprint == message))
        .or(next.filter(|next| {
            let is_later = |it: &Letter| it.orphaned_in != letters[*next].orphaned_in;
            ahead(*next).all(|it| it.may_vanish || it.can_be_lost() && is_later(it))
        }))
}
