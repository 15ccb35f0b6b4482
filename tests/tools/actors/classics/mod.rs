//! Classic protocols, each as it should be and with its usual mistakes, under the model checker and the fuzzer.

/// For each case, a quick test and a thorough one. `unit` is the factor of the protocol's timers.
macro_rules! cases {
    ($($name:ident: $check:ident($($argument:expr),*);)*) => {$(
        mod $name {
            use super::*;
            use super::super::verdicts::{Effort, $check};

            #[test]
            fn quickly() {
                $check(Effort::Quick, $($argument),*);
            }

            #[tier::full(library)]
            fn thoroughly() {
                $check(Effort::Thorough, $($argument),*);
            }
        }
    )*};
}

mod alternating_bit;
mod backoff;
mod barrier;
mod cached_counter;
mod chang_roberts;
mod coin_toss;
mod countdown;
mod flooding;
mod gossip_counter;
mod lamport_mutex;
mod lease_lock;
mod lock_server;
mod queue;
mod quorum;
mod ricart_agrawala;
mod ring;
mod server;
mod spin;
mod stub;
mod three_phase_commit;
mod tick_election;
mod token_ring;
mod two_phase_commit;
mod verdicts;
mod viewstamped;
