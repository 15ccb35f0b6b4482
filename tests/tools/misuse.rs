//! What cannot work is told in a sentence, whoever's protocol it is, and nothing runs for ever.

use crate::said::each_says;
use crate::seeds::{first_failure, system_for, wrong};
use pillars::experiment::Measures as _;
use pillars_models::data;
use pillars_models::stores::pbft::{ByzantineFault, Pbft};
use pillars_models::tools::actor::{Actor, Context, System};
use pillars_models::tools::cluster::{Request, Scenario};
use pillars_models::tools::consistency::{RegisterCall, RegisterReply, RegisterSpec};
use pillars_models::tools::fuzz::Nemesis;
use pillars_models::tools::sim::Distribution;
use pillars_models::truth::agreement::BenOr;
use pillars_models::truth::byzantine::OralMessages;
use pillars_models::truth::paxos::{MultiPaxos, Paxos};
use pillars_models::truth::raft::{Raft, RaftSpec};

data! {
    /// What a reader's protocol may do wrong.
    #[derive(Copy)]
    enum Habit {
        /// It answers nobody.
        Silent,
        /// It panics at the tenth call.
        Panics,
        /// It sends to whom there is not.
        Misaddresses,
        /// Each message makes one for everybody.
        Floods,
        /// It sets a timer that rings at once, and then again.
        Restless,
    }

    struct Reader {
        habit: Habit,
        calls: usize,
    }
}

impl Reader {
    fn with(habit: Habit) -> impl Fn(usize) -> Self + Send + Sync {
        move |_| Self { habit, calls: 0 }
    }
}

impl Actor for Reader {
    type Object = RegisterSpec;
    type Message = ();

    fn has_stable_storage(&self) -> bool {
        true
    }

    fn on_request(&mut self, request: Request, call: RegisterCall, cx: &mut Context<Self>) {
        self.calls += 1;
        match self.habit {
            Habit::Silent => {}
            Habit::Panics => {
                assert!(self.calls < 10, "the reader's own words on {call}");
                if matches!(call, RegisterCall::Write(_)) {
                    cx.reply(request, RegisterReply::Written);
                }
            }
            Habit::Misaddresses => cx.send(cx.nodes(), ()),
            Habit::Floods => cx.broadcast(()),
            Habit::Restless => cx.set_timer((), 0.0),
        }
    }

    fn on_message(&mut self, _: usize, (): (), cx: &mut Context<Self>) {
        match self.habit {
            Habit::Restless => cx.set_timer((), 0.0),
            _ => cx.broadcast(()),
        }
    }
}

/// Nobody is answered, and that is all: simulations end, with and without faults.
#[test]
fn a_protocol_that_never_answers_is_surveyed_to_the_end() {
    let silent = || Reader::with(Habit::Silent);
    let survey = Scenario::nodes(3).survey(silent(), 5);
    assert_eq!(survey.availability(&[0, 1, 2]).mean, 0.0);
    assert!(survey.latency(&[0], 0.5).mean.is_infinite());
    assert_eq!((survey.linearizable().mean, survey.safe().mean), (1.0, 1.0));
    let failure = first_failure(|seed| Nemesis::new(3).run(seed), silent(), 0..50);
    assert_eq!(failure.map(|it| (it.seed, it.what)), None);
    let run = System::of(3, silent()).outcome(&Scenario::nodes(3), 0);
    assert_eq!(wrong(&run), None);
}

fn run<A: Actor>(scenario: Scenario, actor: impl Fn(usize) -> A) {
    system_for(&scenario, actor).outcome(&scenario, 0);
}

fn slow(nodes: usize) -> Scenario {
    Scenario::nodes(nodes).latency(Distribution::deterministic(30.0))
}

type Case = (Box<dyn Fn()>, &'static str);

#[test]
fn a_readers_protocol_comes_to_an_end() {
    let bounded = || Scenario::nodes(3).steps(20_000);
    let cases: Vec<Case> = vec![
        (
            Box::new(|| drop(Scenario::nodes(3).survey(Reader::with(Habit::Panics), 2))),
            "the reader's own words",
        ),
        (
            Box::new(|| run(Scenario::nodes(3), Reader::with(Habit::Misaddresses))),
            "there are 3 nodes, numbered from 0, but the message is to 3",
        ),
        (
            Box::new(move || drop(bounded().survey(Reader::with(Habit::Restless), 2))),
            "took 20000 steps in",
        ),
        (
            Box::new(move || run(bounded(), Reader::with(Habit::Floods))),
            "have not come to rest; does one send messages or set timers without end?",
        ),
        // Without a bound of the reader's there is one too, and it is soon reached.
        (
            Box::new(|| drop(Scenario::nodes(3).survey(Reader::with(Habit::Floods), 100))),
            "took 1000000 steps in",
        ),
        (
            Box::new(|| drop(Scenario::nodes(3).survey(Reader::with(Habit::Restless), 100))),
            "Allow more by Scenario::steps",
        ),
        // Nor may what is under way fill the memory, if more is allowed.
        (
            Box::new(|| {
                let patient = Scenario::nodes(3).steps(u64::MAX);
                run(patient, Reader::with(Habit::Floods));
            }),
            "messages are under way",
        ),
    ];
    each_says(cases);
}

#[test]
fn quorums_of_more_than_there_are_are_told() {
    let cases: Vec<Case> = vec![
        (
            Box::new(|| run(Scenario::nodes(3), |it| Paxos::new(it).quorums(4, 1))),
            "Paxos::quorums: a quorum is of 4 nodes, but there are 3",
        ),
        (
            Box::new(|| drop(Scenario::nodes(3).survey(|it| MultiPaxos::new(it).quorums(2, 5), 2))),
            "MultiPaxos::quorums: a quorum is of 5 nodes, but there are 3",
        ),
        (
            Box::new(|| run(Scenario::nodes(4), |it| Pbft::new(it).quorum(5))),
            "Pbft::quorum: a quorum is of 5 nodes, but there are 4",
        ),
        // As many may lie as there are.
        (
            Box::new(|| run(Scenario::nodes(4), |it| Pbft::new(it).faults(4))),
            "clients believe what 4 + 1 replicas say, but there are 4",
        ),
        (
            Box::new(|| {
                let liar = |it| Pbft::new(it).traitor(4, ByzantineFault::Lies);
                run(Scenario::nodes(4), liar);
            }),
            "4 nodes, numbered from 0, but node 4 is to be a traitor",
        ),
        // The caller's mistake is no finding.
        (
            Box::new(|| {
                let short = |it| Paxos::new(it).quorums(4, 4);
                drop(System::of(3, short).fuzz(1));
            }),
            "a quorum is of 4 nodes, but there are 3",
        ),
        (Box::new(|| drop(BenOr::new(4).crashes(2))), "of 4 processes at most 1 may crash"),
        (Box::new(|| drop(OralMessages::new(3, 2))), "from m + 2 = 4 to 10 generals"),
        (Box::new(|| _ = RaftSpec::new(3, 7, 2)), "from 1 to 6 terms"),
    ];
    each_says(cases);
}

#[test]
fn time_outs_that_are_over_before_an_answer_are_told() {
    let cases: Vec<Case> = vec![
        (
            Box::new(|| run(slow(3), |it| Raft::new(it).timeouts(20.0, 40.0).heartbeat(5.0))),
            "the longest election timeout is 40 ms, but a message and its answer take 60 ms",
        ),
        (
            Box::new(|| drop(slow(3).survey(Paxos::new, 2))),
            "the patience of a proposer is 50 ms, but a message and its answer take 60 ms",
        ),
        (
            Box::new(|| run(slow(3), |it| MultiPaxos::new(it).timing(5.0, 20.0))),
            "the longest election timeout is 40 ms, but a message and its answer take 60 ms",
        ),
    ];
    each_says(cases);
    // Alone, nobody waits for messages; within a region they are short enough.
    let alone = slow(1).survey(Paxos::new, 2);
    assert_eq!(alone.availability(&[0]).mean, 1.0);
    let far = Distribution::deterministic(400.0);
    let regions = Scenario::nodes(3).regions(&[&[0, 1], &[2]], far);
    assert!(System::of(3, Raft::new).outcome(&regions, 0).broken.is_none());
}

/// Protocols by majorities do with an even number of nodes, which bears no more failures than one
/// fewer.
#[test]
fn even_clusters_work() {
    let down = Scenario::nodes(4).crash(3, 200.0..900.0);
    let half = down.clone().crash(2, 200.0..900.0);
    let raft = |scenario: &Scenario| scenario.survey(Raft::new, 20).availability(&[0, 1]).mean;
    let paxos =
        |scenario: &Scenario| scenario.survey(MultiPaxos::new, 20).availability(&[0, 1]).mean;
    assert!(raft(&down) > 0.6 && raft(&half) < 0.2, "{} {}", raft(&down), raft(&half));
    assert!(paxos(&down) > 0.9 && paxos(&half) < 0.2, "{} {}", paxos(&down), paxos(&half));
}

/// An overflow or an event in the past in a model must fail its tests.
#[test]
fn the_models_are_tested_with_their_checks_on() {
    each_says([
        (Box::new(|| _ = std::hint::black_box(u8::MAX) + 1) as Box<dyn Fn()>, "overflow"),
        (
            Box::new(|| pillars_models::tools::sim::Calendar::new().schedule_at(-1.0, ())),
            "nothing can happen before now",
        ),
    ]);
}
