//! Raft on the simulated cluster: safe and linearizable whatever the network, the clocks and
//! crashes do; wrong, and found to be, when something is left out.

use super::availability;
use crate::said::each_says;
use crate::seeds::{first_failure, wrong};
use pillars_core::sim::Distribution;
use pillars_protocol::tools::actor::System;
use pillars_protocol::tools::cluster::Scenario;
use pillars_protocol::tools::fuzz::Nemesis;
use pillars_stores::raft::{FaultSchedule, Raft};

/// How many seeds there are: `SEEDS=10000` for the whole.
fn seeds() -> u64 {
    std::env::var("SEEDS").map_or(100, |text| text.parse().unwrap())
}

/// A name, and replicas.
type Variant = (&'static str, fn(usize) -> Raft);

/// Every sound variant.
const SOUND: [Variant; 12] = [
    ("plain", Raft::new),
    ("pre-vote", |node| Raft::new(node).pre_vote()),
    ("confirmed reads", |node| Raft::new(node).confirmed_reads()),
    ("leases", |node| Raft::new(node).leases(1.05)),
    ("snapshots", |node| Raft::new(node).snapshots(7)),
    ("one entry a message", |node| Raft::new(node).batch(1).without_first_entry()),
    ("short time-outs", |node| Raft::new(node).timeouts(12.0, 24.0).heartbeat(5.0)),
    ("all", |node| {
        let raft = Raft::new(node).pre_vote().leases(1.05).snapshots(5).timeouts(50.0, 100.0);
        raft.heartbeat(15.0).batch(3)
    }),
    ("on a disk", |node| Raft::new(node).on_disk()),
    ("on a disk, with snapshots", |node| Raft::new(node).on_disk().snapshots(7)),
    ("on a disk, with confirmed reads", |node| Raft::new(node).on_disk().confirmed_reads()),
    ("all, on a disk", |node| {
        let raft = Raft::new(node).pre_vote().leases(1.05).snapshots(5).timeouts(50.0, 100.0);
        raft.heartbeat(15.0).batch(3).on_disk()
    }),
];

/// No property is broken and every history is linearizable: seed by seed another schedule of
/// faults.
#[test]
fn sound_variants_survive_every_nemesis() {
    for (nodes, share) in [(5, 1), (3, 4), (4, 4)] {
        let nemesis = Nemesis::new(nodes);
        for (name, replica) in SOUND {
            let found =
                first_failure(|seed| nemesis.run(seed), replica, 0..seeds().div_ceil(share));
            assert!(found.is_none(), "{name}, {nodes} nodes: {found:#?}");
        }
    }
}

/// The same while members change: from three to others, and back.
#[test]
fn members_change_under_every_nemesis() {
    let changing = |node| {
        let raft = Raft::new(node).members_at_first(&[0, 1, 2]).snapshots(20);
        let raft = raft.change_members(250.0, &[2, 3, 4]).change_members(500.0, &[0, 1, 2, 3, 4]);
        raft.change_members(750.0, &[1])
    };
    let found = first_failure(|seed| Nemesis::new(5).run(seed), changing, 0..seeds());
    assert!(found.is_none(), "{found:#?}");
    // Left alone, the change is complete and clients are served on.
    let survey = Scenario::nodes(5).survey(changing, 20);
    assert_eq!((survey.linearizable().mean, survey.safe().mean), (1.0, 1.0));
    // The elections after the changes take some of the time.
    assert!(
        availability::answered(&survey, &[1, 2]).mean > 0.8,
        "{}",
        availability::answered(&survey, &[1, 2])
    );
    // The last leader is alone, and tells nobody anything.
    let (_, drawn) = Scenario::nodes(5).trace(changing, 0);
    let after = |time| {
        let sent = drawn.messages.iter().filter(move |it| it.sent > time);
        sent.filter(|it| it.label.contains("after")).count()
    };
    assert!(after(700.0) > 0 && after(900.0) == 0);
}

/// Who is new may take longer to answer than a heartbeat: the leader goes on.
#[test]
fn new_members_have_time_to_answer() {
    let slow = Scenario::nodes(5).latency(Distribution::deterministic(30.0));
    let moving = |node| {
        let raft = Raft::new(node).led_by(0).members_at_first(&[0, 1, 2]);
        raft.change_members(500.0, &[0, 3, 4])
    };
    let (_, drawn) = slow.trace(moving, 0);
    let leaders = drawn.events.iter().filter(|event| event.label.starts_with("leader"));
    assert_eq!(leaders.map(|event| event.process).collect::<Vec<_>>(), [0]);
}

/// Who hears from a leader votes for nobody, in whatever term (section 4.2.3): leases count on it.
#[test]
fn nobody_votes_who_hears_from_a_leader() {
    let begin = Scenario::nodes(5).until(50.0).settling(50.0);
    let late = |replica: fn(usize) -> Raft| -> usize {
        let in_run = |run| {
            let told = begin.trace(replica, run).1.messages;
            let votes = told.iter().filter(|it| it.label == "vote for term 1");
            let is_late = |to: usize, sent: f64| {
                let mut heard = told.iter().filter(|it| it.to == to && it.label.contains("after"));
                heard.any(|it| it.arrived.is_some_and(|time| time < sent))
            };
            votes.filter(|vote| is_late(vote.from, vote.sent)).count()
        };
        (0..50).map(in_run).sum()
    };
    // A request for a vote may be overtaken by what its sender says once it leads. (Who heard of its
    // first entry would not vote for an older log.)
    assert!(late(|node| Raft::new(node).led_by(0).without_first_entry()) > 0);
    let loyal = |node| Raft::new(node).led_by(0).without_first_entry().leases(1.05);
    assert_eq!(late(loyal), 0);
}

/// Each mistake is found within 1,000 seeds by its trap, and the sound protocol, set up in the
/// same way, is not.
/// Node 0 leads in terms 1 and 3. The third round of term 1 arrives late, and must not confirm a round of term 3.
#[test]
fn the_rejection_of_an_earlier_terms_message_confirms_no_read() {
    let run = System::of(3, |node| Raft::new(node).confirmed_reads()).replay(
        "node 0 times out: election
         node 1 receives from node 0: vote for term 1?
         node 0 receives from node 1: vote for term 1
         node 0 times out: heartbeat
         node 0 times out: heartbeat
         node 1 times out: election
         node 0 receives from node 1: vote for term 2?
         node 0 times out: election
         node 1 receives from node 0: vote for term 3?
         node 0 receives from node 1: vote for term 3
         node 1 receives from node 0: append 1, term 3, after 1
         node 0 receives from node 1: not at 1, term 3
         node 1 receives from node 0: append 2, term 3, after 0
         node 0 receives from node 1: have up to 2
         node 1 receives from node 0: append 1, term 1, after 0 #3
         node 0 receives from node 1: not at 0, term 3
         node 0 gets request 0 from client 0: read k0",
    );
    assert_eq!((run.stopped(), run.steps().len()), (None, 17));
    assert!(!run.operations()[0].contains("nil"), "{:?}", run.operations());
}

#[test]
fn every_mistake_is_found_by_its_trap() {
    for trap in FaultSchedule::all() {
        let scenario = |_| trap.scenario.clone();
        let found = first_failure(scenario, trap.broken, 0..1_000);
        let found = found.unwrap_or_else(|| panic!("not found: {}", trap.name));
        println!("{}: seed {}: {}", trap.name, found.seed, found.what);
        let control = first_failure(scenario, trap.sound, 0..seeds());
        assert!(control.is_none(), "{}: {control:#?}", trap.name);
    }
}

/// What is found is what the trap is about.
#[test]
fn mistakes_break_what_the_thesis_says_they_break() {
    let what = |trap: &FaultSchedule| {
        first_failure(|_| trap.scenario.clone(), trap.broken, 0..1_000).unwrap().what
    };
    for (trap, broken) in [
        (FaultSchedule::earlier_terms(), "leader completeness"),
        (FaultSchedule::short_quorums(), "leader completeness"),
        (FaultSchedule::forgotten_votes(), "election safety"),
        (FaultSchedule::any_log(), "leader completeness"),
        (FaultSchedule::changed_at_once(), "leader completeness"),
        (FaultSchedule::unchecked_reads(), "not linearizable"),
        (FaultSchedule::drifting_leases(), "not linearizable"),
        (FaultSchedule::applied_twice(), "not linearizable"),
    ] {
        let what = what(&trap);
        assert!(what.starts_with(broken), "{}: {what}", trap.name);
    }
}

/// Clients alone find the mistakes too, without a look at the replicas.
#[test]
fn clients_see_the_mistakes() {
    for trap in [
        FaultSchedule::earlier_terms(),
        FaultSchedule::short_quorums(),
        FaultSchedule::changed_at_once(),
    ] {
        let found = first_failure(|_| trap.scenario.clone().unwatched(), trap.broken, 0..1_000);
        let found = found.unwrap_or_else(|| panic!("not found: {}", trap.name));
        assert!(found.what.starts_with("not linearizable"), "{}: {}", trap.name, found.what);
    }
}

/// A counterexample is short, is the same the second time, and can be replayed.
#[tier::full(library)]
fn counterexamples_shrink() {
    let broken = System::of(5, |node| Raft::new(node).reading_unchecked());
    let [first, second] = [(); 2].map(|()| broken.fuzz(1).counterexample().unwrap());
    assert_eq!(first.schedule(), second.schedule());
    assert!(first.operations().len() <= 4 && first.steps().len() < 60, "{first}");
    let again = broken.replay(&first.schedule());
    assert_eq!(again.broken().unwrap().property, "the answers are linearizable");
}

/// Service goes on at a majority and comes back for all; what was promised is kept.
#[test]
fn service() {
    let cut = Scenario::nodes(5).keys(2).partition(&[&[0, 1], &[2, 3, 4]], 300.0..900.0);
    for (name, replica) in SOUND {
        let healthy = cut.healthy().survey(replica, 20);
        let all = [0, 1, 2, 3, 4];
        // Until the first leader is there, up to 300 ms and a split vote, requests may time out.
        assert!(
            availability::answered(&healthy, &all).mean > 0.95,
            "{name}: {}",
            availability::answered(&healthy, &all)
        );
        let survey = cut.survey(replica, 20);
        let (few, most) =
            (availability::answered(&survey, &[0, 1]), availability::answered(&survey, &[2, 3, 4]));
        assert!(few.mean < 0.4 && most.mean > 0.7, "{name}: {few}, {most}");
        assert_eq!((survey.lost().mean, survey.converged().mean), (0.0, 1.0), "{name}");
    }
}

/// A leader's log is the others' in the end, also of one that missed more than the log still has.
#[test]
fn logs_are_repaired() {
    let scenario = Scenario::nodes(5)
        .isolate(0, 100.0..500.0)
        .crash(1, 100.0..700.0)
        .isolate(2, 600.0..900.0)
        .loss(0.05);
    for (name, replica) in SOUND {
        let survey = scenario.survey(replica, 20);
        assert_eq!(survey.converged().mean, 1.0, "{name}");
        // All five answer the final reads.
        for run in survey.runs() {
            let finals = run.history.operations().iter().zip(&run.asked);
            let unanswered = finals.filter(|(it, asked)| asked.is_final && it.reply().is_none());
            assert!(unanswered.count() <= 1, "{name}, run {}", run.run);
        }
    }
    // Of three, the one that was away has to be one of the two that are left.
    let left = Scenario::nodes(3).until(3_000.0).crash(2, 500.0..1_000.0);
    let left = left.crash(0, 1_500.0..3_000.0);
    for (name, replica) in SOUND {
        let survey = left.survey(replica, 20);
        for run in survey.runs() {
            let mut asked = run.history.operations().iter().zip(&run.asked);
            let is_served = asked.all(|(it, asked)| {
                let counts = asked.node != 0 && (2_500.0..2_800.0).contains(&it.invoked);
                !counts || it.reply().is_some()
            });
            assert!(is_served, "{name}, run {}", run.run);
        }
    }
}

/// What is drawn of a log are all of its entries, also those that only a snapshot still has.
#[test]
fn a_compacted_log_is_drawn_whole() {
    let scenario = Scenario::nodes(3).think(5.0);
    let [whole, compacted] = [Raft::new, |node| Raft::new(node).snapshots(5)]
        .map(|replica: fn(usize) -> Raft| scenario.trace(replica, 0).0.logs_at(1_000.0));
    assert!(whole[0].len() > 50, "{}", whole[0].len());
    assert_eq!(compacted, whole);
}

/// What the leader's log has forgotten is sent as a snapshot, once a heartbeat at most.
#[test]
fn snapshots_are_sent_to_who_needs_them() {
    let scenario = Scenario::nodes(3).think(5.0).crash(2, 100.0..600.0);
    let snapshots = |replica: fn(usize) -> Raft| {
        let (outcome, drawn) = scenario.trace(replica, 0);
        assert_eq!(wrong(&outcome), None);
        let sent = drawn.messages.iter().filter(|it| it.label.starts_with("snapshot of"));
        sent.map(|it| it.to).collect::<Vec<_>>()
    };
    assert_eq!(snapshots(|node| Raft::new(node).led_by(0)), []);
    let sent = snapshots(|node| Raft::new(node).led_by(0).snapshots(10));
    assert!((1..=3).contains(&sent.len()) && sent.iter().all(|to| *to == 2), "{sent:?}");
}

/// A node that was cut off deposes the leader when it comes back, unless it must ask before it
/// stands (section 9.6).
#[test]
fn pre_vote_spares_the_leader() {
    let back = Scenario::nodes(5).isolate(4, 200.0..800.0).until(1_200.0);
    let terms = |replica: fn(usize) -> Raft| -> f64 {
        let last = |run| {
            let (_, drawn) = back.trace(replica, run);
            let terms = drawn.events.iter().filter_map(|event| event.label.split("term ").nth(1));
            terms.map(|term| term.parse::<u64>().unwrap()).max().unwrap() as f64
        };
        (0..20).map(last).sum::<f64>() / 20.0
    };
    let plain = terms(|node| Raft::new(node).led_by(0));
    let asking = terms(|node| Raft::new(node).led_by(0).pre_vote());
    assert!(plain >= 3.0 && asking == 1.0, "{plain} terms, with pre-vote {asking}");
}

/// Leases save messages and a round trip; so do, in part, reads that are only confirmed.
#[test]
fn reads_cost_what_they_should() {
    let reading = Scenario::nodes(5).reads(1.0).until(2_000.0);
    let cost = |replica: fn(usize) -> Raft| reading.survey(replica, 20).messages().mean;
    let logged = cost(|node| Raft::new(node).led_by(0));
    let leased = cost(|node| Raft::new(node).led_by(0).leases(1.01));
    // A request and its reply for four of five clients; through the log to four others and back.
    assert!((leased - 1.6).abs() < 1.5 && logged - leased > 6.0, "{leased} {logged}");
}

/// A node that forgets its vote is exposed when it is the only bridge across a partition and crashes
/// repeatedly. Correct Raft survives the same faults.
#[test]
fn a_shaken_bridge_finds_forgotten_votes() {
    let forgetful = |node| Raft::new(node).forgetting_votes();
    for nodes in [3, 5] {
        let shaking = Nemesis::new(nodes).shaking_bridges();
        let found = first_failure(|seed| shaking.run(seed), forgetful, 0..1_000);
        let found = found.unwrap_or_else(|| panic!("{nodes} nodes: not found"));
        assert!(found.what.starts_with("election safety"), "{}", found.what);
        assert!(
            first_failure(|seed| shaking.run(seed), Raft::new, 0..200).is_none(),
            "{nodes} nodes"
        );
        let plain = Nemesis::new(nodes);
        assert!(first_failure(|seed| plain.run(seed), forgetful, 0..found.seed + 1).is_none());
    }
}

/// A schedule is a function of its seed, and differs from others'.
#[test]
fn a_nemesis_repeats_itself() {
    for nodes in [1, 2, 3, 7] {
        let nemesis = Nemesis::new(nodes).losing_disks().faults(9).until(400.0);
        let text = |seed| format!("{:?}", nemesis.run(seed));
        let all: Vec<String> = (0..100).map(text).collect();
        assert_eq!(all, (0..100).map(text).collect::<Vec<_>>());
        assert!((1..100).all(|at| all[at] != all[at - 1]), "{nodes} nodes");
        let spared = format!("{:?}", nemesis.clone().without_crashes().run(3));
        assert!(!spared.contains("Crash"), "{spared}");
    }
    // All kinds are among them.
    let text: String = (0..50).map(|seed| format!("{:?}", Nemesis::new(5).run(seed))).collect();
    assert!(["Cut", "Crash", "Pause"].iter().all(|kind| text.contains(kind)));
    assert!(!text.contains("loses_disk: true"));
}

/// Disks that are lost break Raft, which counts on them: found under the nemesis.
#[test]
fn disks_that_are_lost_are_more_than_raft_promises() {
    let nemesis = Nemesis::new(3).losing_disks();
    let found = first_failure(|seed| nemesis.run(seed), Raft::new, 0..1_000);
    assert!(found.is_some());
}

#[test]
fn bad_input_is_told() {
    let short = || {
        System::of(3, |node| Raft::new(node).timeouts(20.0, 40.0)).outcome(&Scenario::nodes(3), 0)
    };
    type Case = (Box<dyn Fn()>, &'static str);
    let cases: Vec<Case> = vec![
        (Box::new(|| drop(Raft::new(0).timeouts(300.0, 150.0))), "it is from 300 to 150"),
        (Box::new(|| drop(Raft::new(0).timeouts(0.0, 150.0))), "two positive numbers"),
        (
            Box::new(move || drop(short())),
            "heartbeats come every 50 ms, so that followers would depose",
        ),
        (Box::new(|| drop(Raft::new(0).heartbeat(-1.0))), "Raft::heartbeat: the time between"),
        (Box::new(|| drop(Raft::new(0).leases(0.9))), "at least 1, but it is 0.9"),
        (Box::new(|| drop(Raft::new(0).snapshots(0))), "at least 1 entry between snapshots"),
        (Box::new(|| drop(Raft::new(0).batch(0))), "carry at least 1 entry"),
        (Box::new(|| drop(Raft::new(0).members_at_first(&[]))), "at least 1 member"),
        (Box::new(|| drop(Raft::new(0).change_members(-1.0, &[0]))), "number of at least 0"),
        (Box::new(|| drop(Raft::new(0).change_members(1.0, &[64]))), "from 0 to 63, but one is 64"),
        (
            Box::new(|| {
                drop(
                    System::of(3, |it| Raft::new(it).members_at_first(&[3]))
                        .outcome(&Scenario::nodes(3), 0),
                )
            }),
            "node 3 cannot be a member",
        ),
        (
            Box::new(|| drop(System::of(65, Raft::new).outcome(&Scenario::nodes(65), 0))),
            "at most 64 nodes",
        ),
        (Box::new(|| drop(Nemesis::new(0).run(1))), "from 1 to 1000 nodes"),
        (
            Box::new(|| drop(Nemesis::new(2).shaking_bridges().run(1))),
            "at least 3 in all, but there are 2",
        ),
        (Box::new(|| drop(Nemesis::new(3).drift(1.0).run(1))), "below 1, but it is 1"),
    ];
    each_says(cases);
}
