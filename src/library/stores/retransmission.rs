//! When to repeat a message that has not been answered.
//!
//! A node cannot tell a lost message from one that waits in a long queue. If it repeated the message at a fixed interval,
//! the copies would lengthen that queue, which would cause more copies. So the waits between the copies grow. They
//! grow slowly, because a lossy link needs several tries in quick succession. The protocols can afford that, because they
//! put all that is due at one tick into one message.

use pillars_protocol::encoded;

/// The longest wait that backing off leads to, in ticks. It bounds the delay with which a node recovers from a long fault.
const LONGEST: u64 = 16;

/// The backoff of one message. It counts the ticks of a periodic timer, and so needs no clock.
#[derive(Clone, Copy, Debug)]
pub struct Retransmission {
    /// The number of ticks since the message was first sent.
    age: u64,
    /// The shortest wait between two copies.
    pub timeout: u64,
    /// The age at which the next copy is due.
    due: u64,
}

encoded! { struct Retransmission { age, timeout, due } }

impl Retransmission {
    /// For a message that has just been sent. The next tick may come at once, so it does not count towards the timeout.
    pub const fn after(timeout: u64) -> Self {
        Self { age: 0, timeout, due: timeout + 1 }
    }

    /// Counts a tick, and returns whether to repeat the message. The next wait is then a quarter of the message's age.
    pub fn tick(&mut self) -> bool {
        self.age += 1;
        let is_due = self.age >= self.due;
        if is_due {
            self.due = self.age + (self.age / 4).min(LONGEST).max(self.timeout);
        }
        is_due
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_waits_grow_by_a_quarter_up_to_a_limit() {
        let copies = |timeout| {
            let mut message = Retransmission::after(timeout);
            (1..=100).filter(|_| message.tick()).collect::<Vec<_>>()
        };
        assert_eq!(
            copies(1),
            [2, 3, 4, 5, 6, 7, 8, 10, 12, 15, 18, 22, 27, 33, 41, 51, 63, 78, 94]
        );
        assert_eq!(copies(30), [31, 61, 91]);
    }
}
