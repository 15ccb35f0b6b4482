//! Every broken variant of every protocol is caught: on the simulated cluster within 1,000 seeds, by
//! a run that is repeated from its seed; and, where a model is small
//! enough, by going through all states, with the shortest way there is.

use crate::seeds::{first_failure, system_for, wrong};
use pillars_protocol::tools::actor::Actor;
use pillars_protocol::tools::cluster::Scenario;
use pillars_protocol::tools::fuzz::Nemesis;
use pillars_protocol::tools::model_check::{Model, ModelChecker, Verdict};
use pillars_stores::paxos::{MultiPaxos, Paxos, PaxosFlaw};
use pillars_stores::pbft::{ByzantineFault, Pbft};
use pillars_stores::raft::{FaultSchedule, RaftFlaw, RaftSpec, RaftState};
use pillars_truth::agreement::{BenOr, Voters, Voting};
use pillars_truth::byzantine::OralMessages;
use std::collections::HashSet;

/// Caught within a thousand seeds, by what it is to break, and repeated from its seed.
fn caught<R: Actor>(
    name: &str,
    scenario: impl Fn(u64) -> Scenario + Sync,
    replica: impl Fn(usize) -> R + Sync,
    breaks: &str,
) {
    let found = first_failure(&scenario, &replica, 0..1_000);
    let found = found.unwrap_or_else(|| panic!("{name}: not caught in 1,000 seeds"));
    assert!(found.what.starts_with(breaks), "{name}: {}", found.what);
    // The seed is all that it takes.
    let scenario = scenario(found.seed).seed(found.seed);
    let (again, drawn) = system_for(&scenario, replica).trace(&scenario, 0);
    assert_eq!(wrong(&again).as_ref(), Some(&found.what), "{name}");

    let arrived = drawn.messages.iter().filter(|it| it.arrived.is_some()).count();
    assert_eq!(arrived as u64, again.messages.1, "{name}");
    let is_marked = drawn.events.iter().any(|event| event.is_marked);
    assert_eq!(is_marked, again.broken.is_some(), "{name}");
    println!("{name}: seed {}: {}", found.seed, found.what);
}

#[tier::full(library)]
fn raft() {
    let breaks = [
        "leader completeness",
        "leader completeness",
        "election safety",
        "leader completeness",
        "not linearizable",
        "not linearizable",
        "not linearizable",
        "leader completeness",
    ];
    let traps = FaultSchedule::all();
    assert_eq!(traps.len(), breaks.len());
    for (trap, breaks) in traps.iter().zip(breaks) {
        let name = format!("Raft, {}", trap.name);
        caught(&name, |_| trap.scenario.clone(), trap.broken, breaks);
    }
}

#[test]
fn paxos() {
    for flaw in PaxosFlaw::ALL {
        let name = format!("Paxos, {flaw:?}");
        caught(&name, |_| flaw.trap(), |node| Paxos::new(node).flaw(flaw), "agreement");
        assert!(
            first_failure(|_| flaw.trap(), Paxos::new, 0..200).is_none(),
            "{name}: a sound one is not"
        );
    }
    let four = |seed| Nemesis::new(4).until(40.0).run(seed).think(2.0);
    caught("Paxos, half of four", four, |node| Paxos::new(node).quorums(2, 2), "agreement");
    let five = |seed| Nemesis::new(5).until(40.0).run(seed).think(2.0);
    caught("Paxos, 3 and 2 of five", five, |node| Paxos::new(node).quorums(3, 2), "agreement");
}

#[tier::full(library)]
fn multi_paxos() {
    let hasty = |node| MultiPaxos::new(node).timing(5.0, 20.0);
    for flaw in PaxosFlaw::ALL {
        let name = format!("multi-Paxos, {flaw:?}");
        caught(&name, |_| flaw.log_trap(), |node| hasty(node).flaw(flaw), "agreement");
        assert!(
            first_failure(|_| flaw.log_trap(), hasty, 0..200).is_none(),
            "{name}: a sound one is not"
        );
    }
    let four = |seed| Nemesis::new(4).until(300.0).run(seed);
    caught("multi-Paxos, half of four", four, |node| hasty(node).quorums(2, 2), "agreement");
    let five = |seed| Nemesis::new(5).until(300.0).run(seed);
    caught("multi-Paxos, 3 and 2 of five", five, |node| hasty(node).quorums(3, 2), "agreement");
}

#[test]
fn byzantine_faults() {
    let liar = |node| Pbft::new(node).traitor(0, ByzantineFault::Equivocates);
    let three = |_| Scenario::nodes(3).think(50.0).timeout(1_000.0);
    caught("PBFT, 2 of three", three, |node| liar(node).faults(1).quorum(2), "agreement");
    let four = |seed| Nemesis::new(4).run(seed).think(60.0).timeout(1_500.0);
    caught("PBFT, 2 of four", four, |node| liar(node).quorum(2), "agreement");
    // Oral messages among three: every lie is tried, and one divides them.
    let verdict = OralMessages::new(3, 1).traitors(&[2]).exhaustive();
    assert_eq!(verdict.broken, Some((1, vec![(1, 0)])));
}

/// Ben-Or's runs are known by their seed and number; which messages disagree soonest is known by
/// trying all.
#[test]
fn randomised_consensus() {
    for nodes in [3, 5, 7] {
        let hasty = BenOr::new(nodes).hasty();
        let first = || hasty.runs(1_000, 1).0.iter().position(|run| !run.is_safe);
        println!("Ben-Or, hasty, {nodes} processes: run {:?}", first());
        assert!(first().is_some() && first() == first(), "{nodes}");
        assert!(BenOr::new(nodes).runs(1_000, 1).are_safe(), "{nodes}");
    }
    for (voting, inputs, steps) in [
        // Two hear each a different one.
        (Voting::AllButOne, vec![0, 1, 1], 2),
        (Voting::Hasty, vec![0, 1, 1], 9),
        (Voting::Hasty, vec![0, 0, 1], 9),
    ] {
        let found = Voters::new(voting, &inputs).disagreement(2).expect("a disagreement");
        println!("{voting:?}, {inputs:?}: {} messages", found.steps);
        assert_eq!(found.steps, steps, "{voting:?} {inputs:?}");
        let arrived = found.drawn.messages.iter().filter(|it| it.arrived.is_some()).count();
        assert_eq!(arrived, steps);
        assert_eq!(found.drawn.events.iter().filter(|event| event.is_marked).count(), 1);
    }
    for voting in [Voting::All, Voting::Rounds, Voting::Coin] {
        assert_eq!(Voters::new(voting, &[0, 1, 1]).disagreement(2), None, "{voting:?}");
    }
}

/// How many steps it takes at least to what is wrong: a second search, level by level.
fn distance<M: Model>(model: &M, is_wrong: impl Fn(&M::State) -> bool) -> Option<usize> {
    let mut level = model.initial();
    let mut seen: HashSet<M::State> = level.iter().cloned().collect();
    for distance in 0.. {
        if level.iter().any(&is_wrong) {
            return Some(distance);
        }
        let mut next = vec![];
        for state in &level {
            let mut steps = vec![];
            model.steps(state, &mut steps);
            next.extend(steps.into_iter().map(|(_, to)| to).filter(|to| seen.insert(to.clone())));
        }
        if next.is_empty() {
            return None;
        }
        level = next;
    }
    None
}

/// Caught by going through all states, after so many steps: as few as there can be.
fn searched<M: Model>(
    name: &str,
    model: &M,
    breaks: &str,
    steps: usize,
    is_wrong: impl Fn(&M::State) -> bool,
) {
    let found = ModelChecker::of(model).run();
    println!("{name}: {found}");
    assert_eq!(found.verdict, Verdict::Broken(breaks.to_owned()), "{name}");
    let path = found.counterexample().expect("it is broken");
    assert!(is_wrong(path.last()), "{name}");
    assert_eq!((path.len(), distance(model, &is_wrong)), (steps, Some(steps)), "{name}");
    let drawn = path.space_time(model);
    assert_eq!(drawn.processes, model.processes(), "{name}");
    assert!(drawn.events.last().is_none_or(|event| event.is_marked), "{name}");
    assert!(drawn.messages.iter().all(|it| it.arrived.is_none_or(|at| it.sent < at)), "{name}");
}

/// The lengths again by hand: to be elected takes a step to stand, one to lead, and one for each vote
/// of another. An entry of an earlier term that is counted is the thesis's figure 3.7 with three
/// nodes: of four elections the second and the fourth need a step more, to a term that is free.
#[tier::full(library)]
fn every_flaw_of_raft_exhaustively() {
    for (flaw, terms, entries, property, steps) in [
        (RaftFlaw::ShortQuorum, 1, 1, "election safety", 2 + 2),
        (RaftFlaw::ForgetsVotes, 1, 1, "election safety", 3 + 1 + 3),
        // An entry written, copied and committed, which the next leader lacks.
        (RaftFlaw::VotesForAnyLog, 2, 1, "leader completeness", 3 + 3 + 3),
        (RaftFlaw::CountsEarlierTerms, 4, 2, "leader completeness", 4 + 4 + 6 + 4),
    ] {
        let sound = RaftSpec::new(3, terms, entries);
        let (spec, name) = (sound.clone().flaw(flaw), format!("Raft, {flaw:?}"));
        let is_broken = |state: &RaftState| match property {
            "election safety" => !state.has_one_leader_a_term(),
            _ => !state.has_complete_leaders(),
        };
        searched(&name, &spec, property, steps, is_broken);
        let found = ModelChecker::of(&sound).sometimes("committed", |it| it.committed() > 0).run();
        assert!(found.holds(), "{name}: {found}");
    }
}
