//! How a search represents the network.

use crate::actor::Design;
use crate::cluster::FaultKind;
use crate::replay::Timetable;

#[derive(Clone, Copy)]
pub(super) struct Network {
    /// Whether an inbox has exactly the messages in flight. Losses, crashes and restarts are then steps of their own.
    ///
    /// Otherwise any message may be slow, which hides the difference between one that is late and one that is lost, and
    /// between a node that is silent and one that is down. That holds only for safety, with unordered links and timers that
    /// may fire at any time.
    pub is_exact: bool,
    /// Whether a message stays in its inbox for ever, because it may be repeated.
    pub keeps: bool,
    /// Whether timers know if the network has been empty since they were set.
    pub has_rounds: bool,
    /// Whether a timer is early unless its deadline can be the first.
    pub has_deadlines: bool,
    pub is_ordered: bool,
    pub timers_wait: bool,
    pub loses: bool,
    pub repeats: bool,
    pub crashes: bool,
    pub restarts: bool,
}

impl Network {
    pub fn for_safety(design: &Design) -> Self {
        let assumed = &design.fuzzer;
        let (is_ordered, timers_wait) = (assumed.is_ordered(), assumed.timers_wait());
        let (is_exact, repeats) =
            (is_ordered || timers_wait, assumed.allows(FaultKind::Duplication));
        Self {
            is_exact,
            keeps: repeats && !is_exact,
            has_rounds: timers_wait,
            has_deadlines: timers_wait && Timetable::new(design).is_some(),
            is_ordered,
            timers_wait,
            loses: assumed.allows(FaultKind::Loss),
            repeats,
            crashes: assumed.allows(FaultKind::Crash),
            restarts: assumed.allows(FaultKind::Restart),
        }
    }

    pub fn for_progress(design: &Design) -> Self {
        Self { is_exact: true, keeps: false, has_rounds: true, ..Self::for_safety(design) }
    }

    /// The same network, if the system becomes synchronous once its faults are over. `None` if that changes nothing.
    pub fn with_deadlines(self, design: &Design) -> Option<Self> {
        let is_other = !self.has_deadlines && Timetable::new(design).is_some();
        is_other.then_some(Self { has_deadlines: true, ..self })
    }

    /// What may happen to messages and timers, in words.
    pub fn described(self, design: &Design) -> String {
        let late = if self.loses { "lost" } else { "delayed" };
        let messages = match (self.repeats, self.is_ordered) {
            (true, false) => format!("Messages may be {late}, repeated and reordered."),
            (false, false) => format!("Messages may be {late} and reordered."),
            (true, true) => format!("Messages may be {late} and repeated, and keep their order."),
            (false, true) => format!("Messages may be {late}, and keep their order."),
        };
        let allows = |kind| design.fuzzer.allows(kind);
        let timers = match (self.timers_wait, allows(FaultKind::Delay)) {
            (true, _) if self.has_deadlines => {
                " A timer waits until no message is in flight, and timers fire in the order of their deadlines."
            }
            (true, _) => " A timer waits until no message is in flight.",
            (false, true) => "",
            (false, false) if allows(FaultKind::Pause) => {
                " A timer may still overtake a message, because nodes may pause."
            }
            (false, false) => " A timer may still overtake a message that a partition holds back.",
        };
        let crashes = match self.crashes && !self.loses {
            true => " A crash may lose the messages from and to its node.",
            false => "",
        };
        let down = match design.fuzzer.most_down {
            Some(0) | None => String::new(),
            Some(1) => " At most 1 node is down.".to_owned(),
            Some(most) => format!(" At most {most} nodes are down."),
        };
        messages + crashes + timers + &down
    }
}
