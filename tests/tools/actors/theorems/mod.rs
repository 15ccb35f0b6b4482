//! Known bounds, each from both sides. A system model that contradicts one of them is wrong.

mod broadcast;
mod consensus;
mod links;
mod quorums;
mod synchrony;

use pillars_models::tools::actor::{NoClients, System};
use pillars_models::tools::fuzz::FaultKind::{self, *};

type Protocol = System<NoClients>;

/// The system in which only these kinds of fault happen.
fn with_only(system: Protocol, kinds: &[FaultKind]) -> Protocol {
    let all = [Loss, Duplication, Reordering, Delay, Pause, Partition, Crash, Restart, ClockDrift];
    all.into_iter().filter(|it| !kinds.contains(it)).fold(system, System::without)
}

const ASYNCHRONOUS: [FaultKind; 3] = [Delay, Pause, Reordering];

fn passes(system: &Protocol) {
    let (checked, fuzzed) = (system.search().limit(200_000).run(), system.fuzz(1));
    assert!(checked.holds(), "{checked}");
    assert!(fuzzed.holds(), "{:?}\n{:?}", fuzzed.doubt, fuzzed.counterexample());
}

fn fails(system: &Protocol, promise: &str) {
    let (checked, fuzzed) = (system.search().limit(200_000).run(), system.fuzz(1));
    for (tool, found) in
        [("checker", checked.counterexample()), ("fuzzer", fuzzed.counterexample())]
    {
        let found = found.unwrap_or_else(|| panic!("the {tool} finds nothing\n{checked}"));
        assert_eq!(found.broken().map(|it| it.property), Some(promise), "{tool}: {found}");
        assert_eq!(system.replay(&found.schedule()).to_string(), found.to_string());
        assert!(!found.verdict().contains("overtaken"), "{tool}: {found}");
    }
}

/// For each theorem: a protocol with enough, the same with one thing less, and the promise that it then breaks.
macro_rules! theorems {
    ($($name:ident: $enough:expr, $less:expr, $promise:literal;)*) => {$(
        #[test]
        fn $name() {
            passes(&$enough);
            fails(&$less, $promise);
        }
    )*};
}

use broadcast::{numbered, spread};
use consensus::{commit, flood_set};
use links::{alternating_bit, delivery, snapshot};
use quorums::{masking, register};
use synchrony::detector;

theorems! {
    // Fischer and Lynch, 1982: consensus takes f + 1 rounds.
    one_crash_takes_two_rounds:
        flood_set(3, 1, 2, &[]), flood_set(3, 1, 1, &[]), "agreement";
    two_crashes_take_three_rounds:
        flood_set(4, 2, 3, &[]), flood_set(4, 2, 2, &[]), "agreement";
    two_rounds_tolerate_only_one_crash:
        flood_set(4, 1, 2, &[]), flood_set(4, 2, 2, &[]), "agreement";
    // Fischer, Lynch and Paterson, 1985: no number of rounds is enough without synchrony.
    rounds_need_synchrony:
        flood_set(2, 1, 2, &[]), flood_set(2, 1, 2, &[Delay]), "agreement";
    // Gray, 1978: nor is it on links that lose messages.
    rounds_need_reliable_links:
        flood_set(2, 0, 3, &[]), flood_set(2, 0, 3, &[Loss]), "agreement";
    // Skeen, 1981: two-phase commit blocks if one node can crash.
    two_phase_commit_blocks: commit(0), commit(1), "all decide";
    // Hadzilacos and Toueg, 1994: a broadcast is reliable despite crashes only if it is relayed.
    reliable_broadcast_needs_relaying: spread(true, 2), spread(false, 1), "all or none deliver";
    best_effort_needs_a_correct_sender: spread(false, 0), spread(false, 1), "all or none deliver";
    // Cachin, Guerraoui and Rodrigues, 2011: a crash leaves no gap on a FIFO link.
    fifo_broadcast_needs_fifo_links: numbered(&[Crash]), numbered(&[Crash, Reordering]), "in order";
    // The same book: repeating and remembering make a perfect link of a fair-loss link.
    delivery_needs_retransmission: delivery(true, true), delivery(false, true), "it arrives";
    one_delivery_needs_memory: delivery(true, true), delivery(true, false), "at most once";
    // Bartlett and others, 1969; Wang and Zuck, 1989: one bit is enough only without reordering.
    the_alternating_bit_needs_fifo_links:
        alternating_bit(&[Loss, Delay]), alternating_bit(&[Loss, Delay, Reordering]), "in order";
    // Chandy and Lamport, 1985: markers need FIFO links.
    a_snapshot_needs_fifo_links: snapshot(&[Delay]), snapshot(&ASYNCHRONOUS), "the token counts once";
    // Gifford, 1979: R + W > N.
    quorums_must_intersect: register(3, 2, 2, 0), register(3, 1, 2, 0), "the read sees the write";
    // Attiya, Bar-Noy and Dolev, 1995: N > 2f. With fewer nodes a register is either unavailable or wrong.
    majorities_need_2f_plus_1_nodes: register(3, 2, 2, 1), register(2, 2, 2, 1), "the read ends";
    available_quorums_need_them_too: register(3, 2, 2, 1), register(2, 1, 1, 1), "the read sees the write";
    // Malkhi and Reiter, 1998: masking f liars takes N > 4f.
    masking_quorums_need_4f_plus_1_nodes: masking(5), masking(4), "the read sees the write";
    // Chandra and Toueg, 1996: timeouts make a perfect failure detector only in a synchronous system.
    a_perfect_detector_needs_synchrony: detector(110.0, &[]), detector(110.0, &[Delay]), "accuracy";
    a_timeout_must_exceed_the_period: detector(110.0, &[]), detector(90.0, &[]), "accuracy";
    // Cristian and Fetzer, 1999: with drift ρ it must do so by the factor (1 + ρ) / (1 - ρ).
    a_timeout_must_allow_for_drift: detector(160.0, &[ClockDrift]), detector(140.0, &[ClockDrift]), "accuracy";
}
