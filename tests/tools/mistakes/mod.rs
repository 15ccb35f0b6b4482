//! Raft and Paxos as actors, with mistakes from public accounts. They measure what the fuzzer finds.

mod adversary;
mod campaigns;
mod catalogue;
mod log;
mod message;
mod paxos;
mod raft;
mod schedules;

use catalogue::Flaw;

#[test]
fn raft_without_a_mistake_passes_the_fuzzer() {
    let found = raft::system(Flaw::None).fuzz(1);
    assert!(found.holds(), "{}", found.mistakes[0].what);
}

#[test]
fn paxos_without_a_mistake_passes_the_fuzzer() {
    let found = paxos::system(Flaw::None).fuzz(1);
    assert!(found.holds(), "{}", found.mistakes[0].what);
}
