//! Protocols in real processes, with kills and restarts. A busy machine may let any request time out, so the tests ask
//! again, and assert only what holds whether or not such a request has taken effect.

#[path = "../tools/actors/protocols/mod.rs"]
mod protocols;
#[path = "../../benches/store/raft.rs"]
mod raft;

use crate::said::each_says;
use pillars::prelude::*;
use pillars::tools::actor::Service;
use std::time::Duration;

/// Tries until there is a result.
#[track_caller]
fn eventually<T>(mut attempt: impl FnMut() -> Option<T>) -> T {
    let begin = std::time::Instant::now();
    loop {
        if let Some(result) = attempt() {
            return result;
        }
        assert!(begin.elapsed().as_secs() < 120, "there is still no result");
        std::thread::sleep(Duration::from_millis(10));
    }
}

#[track_caller]
fn ask<O: Service>(cluster: &Deployment<O>, node: usize, call: O::Call) -> O::Reply {
    eventually(|| cluster.ask(node, call.clone()).ok())
}

fn power_failure<O: Service>(cluster: &mut Deployment<O>, nodes: usize) {
    (0..nodes).for_each(|node| cluster.kill(node));
    (0..nodes).for_each(|node| cluster.restart(node));
}

/// What a register holds after two writes, a crash of one node, and then a crash of all.
fn register_after_crashes(system: &System<RegisterSpec>) -> RegisterReply {
    let mut cluster = system.run();
    assert_eq!(ask(&cluster, 0, RegisterCall::Write(7)), RegisterReply::Written);
    cluster.kill(0);
    assert_eq!(cluster.ask(0, RegisterCall::Read), Err(Unanswered::Down));
    assert_eq!(ask(&cluster, 1, RegisterCall::Read), RegisterReply::Value(Some(7)));
    assert_eq!(ask(&cluster, 2, RegisterCall::Write(8)), RegisterReply::Written);
    power_failure(&mut cluster, 3);
    ask(&cluster, 0, RegisterCall::Read)
}

#[test]
fn abd_keeps_an_acknowledged_write_only_with_its_sync() {
    let with = register_after_crashes(&protocols::abd::system());
    let without = register_after_crashes(&protocols::abd_without_sync::system());
    assert_eq!((with, without), (RegisterReply::Value(Some(8)), RegisterReply::Value(None)));
}

/// What Paxos decides on a second proposal after a crash of all nodes.
fn decision_after_crashes(system: &System<ConsensusSpec>) -> ConsensusReply {
    let mut cluster = system.run();
    assert_eq!(ask(&cluster, 0, ConsensusCall::Propose(1)), ConsensusReply::Decided(1));
    power_failure(&mut cluster, 3);
    cluster.kill(0);
    ask(&cluster, 2, ConsensusCall::Propose(2))
}

#[test]
fn paxos_keeps_its_decision_only_with_its_sync() {
    let with = decision_after_crashes(&protocols::paxos::system());
    let without = decision_after_crashes(&protocols::paxos_without_sync::system());
    assert_eq!((with, without), (ConsensusReply::Decided(1), ConsensusReply::Decided(2)));
}

#[test]
fn the_memory_of_replicas_survives() {
    let mut cluster = System::of(3, Abd::new).run();
    ask(&cluster, 0, KeyValueCall::write(1, 8));
    power_failure(&mut cluster, 3);
    cluster.kill(0);
    assert_eq!(ask(&cluster, 1, KeyValueCall::read(1)), RegisterReply::Value(Some(8)));
    let decided = decision_after_crashes(&System::of(3, Paxos::new));
    assert_eq!(decided, ConsensusReply::Decided(1));
}

#[test]
fn two_phase_commit_keeps_a_transaction_only_with_its_sync() {
    let write = |value| Transaction { reads: [].into(), writes: [(0, value), (1, value)].into() };
    let read = Transaction { reads: [0, 1].into(), writes: [].into() };
    let after_crashes = |system: System<TransactionSpec>| {
        let mut cluster = system.run();
        ask(&cluster, 0, write(5));
        cluster.kill(2);
        // Without the vote of a shard nothing commits.
        assert!(cluster.ask(0, write(6)).is_err());
        let table = cluster.bundle().text("text/plain").unwrap().to_owned();
        assert!(
            ["coordinator", "shard 2", "killed"].iter().all(|it| table.contains(it)),
            "{table}"
        );
        power_failure(&mut cluster, 3);
        ask(&cluster, 0, read.clone()).0.into_values().collect::<Vec<_>>()
    };
    assert_eq!(after_crashes(protocols::commit::system()), [Some(5); 2]);
    assert_eq!(after_crashes(protocols::commit_without_sync::system()), [None; 2]);
}

#[test]
fn the_store_of_the_benchmark_keeps_the_writes_of_concurrent_clients() {
    let mut cluster = raft::store().run();
    eventually(|| (raft::writes_per_second(&cluster, 4, 0.05) > 0.0).then_some(()));
    let anywhere = |cluster: &Deployment<KeyValueSpec>, call| {
        eventually(|| (0..3).find_map(|node| cluster.ask(node, call).ok()))
    };
    std::thread::scope(|threads| {
        for key in 10..26 {
            let cluster = &cluster;
            threads.spawn(move || anywhere(cluster, KeyValueCall::write(key, 1)));
        }
    });
    power_failure(&mut cluster, 3);
    cluster.kill(raft::leader(&cluster));
    for key in 10..26 {
        assert_eq!(anywhere(&cluster, KeyValueCall::read(key)), RegisterReply::Value(Some(1)));
    }
}

data! {
    /// What a [`Puppet`] does with the number that a client writes.
    #[derive(Copy)]
    enum Trick {
        Append, Rewrite, SyncThen, NoSync, Number, Clock, WallClock, Timers, Late,
        Panic, Loop, Recurse, Flood, FillDisk, FillMemory,
    }

    enum Cue { Ring(Request, i64), Noise(String) }

    /// A read returns the sum of the records that were on the disk at the start.
    struct Puppet { trick: Trick, sum: i64 }
}

impl Actor for Puppet {
    type Object = RegisterSpec;
    type Message = Cue;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.sum = cx.read::<i64>().iter().sum();
    }

    fn on_request(&mut self, request: Request, call: RegisterCall, cx: &mut Context<Self>) {
        let RegisterCall::Write(mut number) = call else {
            return cx.reply(request, RegisterReply::Value(Some(self.sum)));
        };
        match self.trick {
            Trick::Append => cx.write(number),
            Trick::Rewrite => cx.rewrite([number]),
            Trick::SyncThen => {
                cx.write(number);
                return cx.sync_then(Cue::Ring(request, number));
            }
            Trick::NoSync => (0..number).for_each(|_| cx.write(1_i64)),
            Trick::Number => number = request.number() as i64,
            Trick::Clock => number = (1e3 * cx.now()) as i64,
            Trick::WallClock => number = cx.wall_clock() as i64,
            Trick::Timers => {
                for (cue, delay) in [(1, 1.0), (2, 2.0), (3, 3.0), (4, 20.0), (2, 30.0)] {
                    cx.set_timer(Cue::Ring(request, cue), delay);
                }
                cx.cancel_timer(Cue::Ring(request, 1));
                return;
            }
            Trick::Late => return cx.set_timer(Cue::Ring(request, number), number as f64),
            Trick::Panic => panic!("{number} is unlucky"),
            Trick::Loop => loop {
                std::thread::sleep(Duration::from_millis(10));
            },
            Trick::Recurse => number = depth(number),
            Trick::Flood => cx.broadcast(Cue::Noise("!".repeat(1000))),
            Trick::FillDisk => (0..257).for_each(|_| cx.write(Blank(1 << 20))),
            Trick::FillMemory => loop {
                std::mem::forget(std::hint::black_box(vec![1_u8; 1 << 20]));
            },
        }
        if self.trick != Trick::NoSync {
            cx.sync();
        }
        cx.reply(request, RegisterReply::Value(Some(number)));
    }

    fn on_message(&mut self, from: usize, cue: Cue, cx: &mut Context<Self>) {
        match cue {
            Cue::Ring(request, number) => cx.reply(request, RegisterReply::Value(Some(number))),
            Cue::Noise(_) => (0..10).for_each(|_| cx.send(from, cue.clone())),
        }
    }
}

/// A record of this many zeros.
#[derive(Clone, Debug)]
struct Blank(usize);

impl pillars::processes::Data for Blank {
    fn write(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(&vec![0; self.0]);
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        Some(Self(std::mem::take(bytes).len()))
    }
}

fn depth(number: i64) -> i64 {
    if number == 0 { 0 } else { 1 + std::hint::black_box(depth(number + 1)) }
}

fn puppets(nodes: usize, trick: Trick) -> Deployment<RegisterSpec> {
    System::of(nodes, move |_| Puppet { trick, sum: 0 }).run()
}

fn number(cluster: &Deployment<RegisterSpec>, call: RegisterCall) -> i64 {
    let RegisterReply::Value(Some(number)) = ask(cluster, 0, call) else { panic!("no number") };
    number
}

fn recovered(cluster: &mut Deployment<RegisterSpec>) -> i64 {
    cluster.restart(0);
    number(cluster, RegisterCall::Read)
}

#[test]
fn a_torn_tail_is_dropped_and_reported() {
    let mut cluster = puppets(1, Trick::Append);
    number(&cluster, RegisterCall::Write(1));
    number(&cluster, RegisterCall::Write(1000));
    let whole = recovered(&mut cluster);
    assert!(whole >= 1001 && cluster.problem(0).is_none());
    cluster.kill(0);
    let bytes = std::fs::read(cluster.file(0)).unwrap();
    std::fs::write(cluster.file(0), &bytes[..bytes.len() - 1]).unwrap();
    assert_eq!(recovered(&mut cluster), whole - 1000);
    let problem = cluster.problem(0).unwrap();
    assert_eq!(problem, "node 0 has dropped a torn tail of 16 bytes from its disk");
}

#[test]
fn a_rewrite_replaces_the_records() {
    let mut cluster = puppets(1, Trick::Rewrite);
    number(&cluster, RegisterCall::Write(1));
    assert_eq!(recovered(&mut cluster), 1);
    number(&cluster, RegisterCall::Write(20));
    assert_eq!(recovered(&mut cluster), 20);
}

#[test]
fn a_node_learns_that_its_sync_has_ended() {
    let mut cluster = puppets(1, Trick::SyncThen);
    assert_eq!(number(&cluster, RegisterCall::Write(5)), 5);
    assert!(recovered(&mut cluster) >= 5);
}

#[test]
fn unsynced_writes_stay_in_memory_up_to_a_bound() {
    let mut cluster = puppets(1, Trick::NoSync);
    number(&cluster, RegisterCall::Write(10));
    assert_eq!(recovered(&mut cluster), 0);
    number(&cluster, RegisterCall::Write(70_000));
    // The reply has left before the write-back, but the next one waits for it.
    number(&cluster, RegisterCall::Read);
    assert!(recovered(&mut cluster) >= 70_000);
}

#[test]
fn request_numbers_and_the_monotonic_clock_rise_across_restarts() {
    for trick in [Trick::Number, Trick::Clock] {
        let mut cluster = puppets(1, trick);
        let numbers = [false, false, true, false, true].map(|restarts| {
            if restarts {
                cluster.restart(0);
            }
            number(&cluster, RegisterCall::Write(0))
        });
        assert!(numbers.is_sorted_by(|a, b| a < b), "{numbers:?}");
    }
}

#[test]
fn the_wall_clock_is_that_of_the_machine() {
    let wall = || std::time::UNIX_EPOCH.elapsed().unwrap().as_millis() as i64;
    let (before, read) = (wall(), number(&puppets(1, Trick::WallClock), RegisterCall::Write(0)));
    assert!((before - 1..=wall() + 1).contains(&read));
}

#[test]
fn timers_are_cancelled_and_replaced() {
    assert_eq!(number(&puppets(1, Trick::Timers), RegisterCall::Write(0)), 3);
}

#[test]
fn a_client_outlasts_a_late_answer_and_a_restart() {
    let mut cluster = puppets(1, Trick::Late);
    let mut client = cluster.client(0).unwrap();
    // The first answer comes after the timeout, but before the second.
    let _ = client.ask(RegisterCall::Write(1100));
    let second = eventually(|| client.ask(RegisterCall::Write(200)).ok());
    assert_eq!(second, RegisterReply::Value(Some(200)));
    cluster.restart(0);
    eventually(|| client.ask(RegisterCall::Read).ok());
    drop(cluster);
    assert!(client.ask(RegisterCall::Read).is_err());
}

/// The problem of a node that does a trick.
fn problem(nodes: usize, trick: Trick) -> (Deployment<RegisterSpec>, String) {
    let cluster = puppets(nodes, trick);
    let _ = cluster.ask(0, RegisterCall::Write(13));
    let problem = eventually(|| (0..nodes).find_map(|node| cluster.problem(node)));
    (cluster, problem)
}

#[test]
fn a_node_that_panics_stops_and_can_be_restarted() {
    let (mut cluster, problem) = problem(1, Trick::Panic);
    assert_eq!(problem, "node 0 has stopped: a handler panicked: 13 is unlucky");
    let table = cluster.bundle().text("text/plain").unwrap().to_owned();
    assert!(table.contains("stopped") && table.contains("unlucky"), "{table}");
    assert_eq!((recovered(&mut cluster), cluster.problem(0)), (0, None));
}

#[test]
fn a_node_that_runs_away_says_so() {
    let mut cases = vec![
        (1, Trick::Loop, "has not returned after 5 seconds"),
        (1, Trick::Recurse, "its stack has overflowed"),
        (2, Trick::Flood, "floods the network"),
        (1, Trick::FillDisk, "more than 256 MiB"),
    ];
    if cfg!(target_os = "linux") {
        // On a slow machine the limit of time may come first.
        cases.push((1, Trick::FillMemory, "node 0 has stopped: "));
    }
    for (nodes, trick, words) in cases {
        let (_, problem) = problem(nodes, trick);
        assert!(problem.contains(words), "{trick:?}: {problem}");
    }
}

#[test]
fn too_many_nodes_and_unknown_ones_are_rejected() {
    each_says([
        (Box::new(|| drop(puppets(33, Trick::Append))) as Box<dyn Fn()>, "at most 32 processes"),
        (Box::new(|| puppets(1, Trick::Append).kill(1)), "there is no node 1"),
    ]);
}

data! { struct Survivor { restarts: i64 } }

/// Counts its restarts in stable storage, and answers after a timer.
impl Actor for Survivor {
    type Object = RegisterSpec;
    type Message = Request;

    fn has_stable_storage(&self) -> bool {
        true
    }

    fn on_restart(&mut self, _: &mut Context<Self>) {
        self.restarts += 1;
    }

    fn on_request(&mut self, request: Request, _: RegisterCall, cx: &mut Context<Self>) {
        cx.set_timer(request, 1.0);
    }

    fn on_message(&mut self, _: usize, request: Request, cx: &mut Context<Self>) {
        cx.reply(request, RegisterReply::Value(Some(self.restarts)));
    }
}

#[test]
fn a_node_with_stable_storage_restarts_with_its_memory() {
    let mut cluster = System::of(1, |_| Survivor { restarts: 0 }).run();
    for restarts in 0..3 {
        assert_eq!(number(&cluster, RegisterCall::Read), restarts);
        cluster.restart(0);
    }
}

#[test]
fn raft_on_a_disk_keeps_a_write_only_with_its_sync() {
    let after_crashes = |raft: fn(usize) -> Raft| {
        let mut cluster = System::of(3, raft).run();
        (1..=8).for_each(|value| _ = ask(&cluster, 0, KeyValueCall::write(1, value)));
        power_failure(&mut cluster, 3);
        cluster.kill(0);
        ask(&cluster, 1, KeyValueCall::read(1))
    };
    let has_last = RegisterReply::Value(Some(8));
    assert_eq!(after_crashes(|node| Raft::new(node).on_disk()), has_last);
    assert_eq!(after_crashes(|node| Raft::new(node).on_disk().snapshots(3)), has_last);
    let without = after_crashes(|node| Raft::new(node).on_disk().without_sync());
    assert_eq!(without, RegisterReply::Value(None));
}

data! { struct Link; }

/// Passes each request to the last node, which answers it.
impl Actor for Link {
    type Object = RegisterSpec;
    type Message = (Request, RegisterCall);

    fn on_request(&mut self, request: Request, call: RegisterCall, cx: &mut Context<Self>) {
        cx.send(cx.nodes() - 1, (request, call));
    }

    fn on_message(&mut self, _: usize, (request, call): Self::Message, cx: &mut Context<Self>) {
        match call {
            RegisterCall::Read => cx.reply(request, RegisterReply::Value(Some(cx.node() as i64))),
            _ => cx.refuse(request),
        }
    }
}

#[test]
fn a_node_can_answer_a_request_that_another_has_received() {
    let cluster = System::of(3, |_| Link).run();
    assert_eq!(ask(&cluster, 0, RegisterCall::Read), RegisterReply::Value(Some(2)));
    let refused =
        || cluster.ask(1, RegisterCall::Write(1)).err().filter(|it| *it == Unanswered::Refused);
    eventually(refused);
}
