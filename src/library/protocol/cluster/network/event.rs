//! The events in the calendar of a run, and their order at one instant.

use crate::cluster::turn::SYNC;
use pillars_core::sim::time::Precedence;

// After a tag of one byte, the rest is copied with overlapping moves, which stall the processor at every event.
#[repr(u64)]
#[derive(Clone, Copy, Debug)]
pub(crate) enum Event {
    Message {
        from: u16,
        to: u16,
        message: u32,
    },
    Timer {
        node: u16,
        life: u32,
        name: u64,
    },
    Begins(usize),
    Ends(usize),
    Client(u32, Option<bool>),
    Deadline(u32),
    Call {
        node: u16,
        request: u32,
    },
    Looks,
    Crash {
        node: u16,
        lasts: f64,
    },
    Restart(u16),
    Wakes,
    Settles,
    /// A node has served the first job in its queue.
    Served {
        node: u16,
        life: u32,
    },
    /// A node has shed this request or message when its turn came.
    ShedRequest(u32),
    ShedMessage(u32),
    /// The next request of the `Arrivals` comes.
    Visits,
    /// This client repeats its request.
    Retries(u32),
}

impl Event {
    /// The place of the event among simultaneous ones. What a step causes without any delay, such as a node's message
    /// to itself, has the precedence of a timer. Such events thus happen in the order in which they were caused.
    #[inline(always)]
    pub fn precedence(self, is_immediate: bool) -> Precedence {
        match self {
            Self::Served { .. } | Self::Timer { name: SYNC, .. } => Precedence::Completion,
            _ if is_immediate => Precedence::Timer,
            Self::Message { .. } => Precedence::Delivery,
            Self::Deadline(_) => Precedence::Limit,
            Self::Retries(_) => Precedence::Retry,
            Self::Client(..) | Self::Visits => Precedence::Arrival,
            _ => Precedence::Timer,
        }
    }
}
