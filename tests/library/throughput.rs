//! Each of the library's stores serves as many writes as counting its messages predicts.

use pillars::prelude::*;

/// The mean time for which a request or a message occupies a node, in milliseconds.
const SERVICE: f64 = 0.1;

/// `work` is the number of requests and messages that the busiest node handles for each write.
#[track_caller]
fn reaches_its_bound<A: Actor>(nodes: usize, work: f64, store: fn(usize) -> A) {
    let at_load = |load: f64, until: f64| {
        let scenario = Scenario::nodes(nodes)
            .arrivals(Arrivals::poisson(load / (work * SERVICE)))
            .reads(0.0)
            .keys(nodes as u64 * 100)
            .latency(Distribution::exponential(0.2))
            .service(Distribution::exponential(SERVICE))
            .timeout(50.0)
            .until(until);
        System::of(nodes, store).outcome(&scenario, 0).over_time(100.0).during(until / 2.0..until)
    };

    let below = at_load(0.85, 2_000.0).total();
    assert!(below.fresh as f64 > 0.99 * below.requests as f64, "{below:?}");
    // Heartbeats and gossip add a little to the work.
    assert!((0.8..0.95).contains(&below.utilization.unwrap()), "{below:?}");

    let above = at_load(1.3, 600.0).total();
    assert!((above.fresh as f64) < 0.9 * above.requests as f64, "{above:?}");
}

/// The leader gets each write from a client or from another node, and an acknowledgement from four followers.
#[test]
fn stores_with_a_leader() {
    reaches_its_bound(5, 5.0, MultiPaxos::new);
    reaches_its_bound(3, 3.0, MultiPaxos::new);
    reaches_its_bound(5, 5.0, |node| Raft::new(node).led_by(0));
}

/// The primary gets the request, three prepares, three commits, and three replies to a quarter of the requests.
#[test]
fn the_byzantine_store() {
    reaches_its_bound(4, 7.75, Pbft::new);
}

/// Five nodes share the request and its messages. Those of a node to itself cost nothing.
#[test]
fn stores_with_quorums() {
    reaches_its_bound(5, (1.0 + 2.0 * 2.0 * 4.0) / 5.0, Abd::new);
    reaches_its_bound(5, (1.0 + 2.0 * 3.0 * 0.8) / 5.0, |_| Dynamo::new(3, 2, 2));
}

/// Each node gets each write once.
#[test]
fn stores_that_answer_at_once() {
    reaches_its_bound(5, 1.0, LastWriterWins::new);
    reaches_its_bound(5, 1.0, MultiValueRegister::new);
    reaches_its_bound(5, 1.0, PnCounter::new);
    reaches_its_bound(5, 1.0, OrSet::new);
}

/// A write costs an accept, an acknowledgement and a decision for each of four followers. Four in five are forwarded.
/// The writes that wait for the first leader share their messages.
#[test]
fn distance_does_not_multiply_the_messages_of_multi_paxos() {
    let fixed = [1.0, 30.0, 80.0].map(Distribution::deterministic);
    for distance in fixed.into_iter().chain([Distribution::exponential(40.0)]) {
        let scenario = Scenario::nodes(5)
            .arrivals(Arrivals::poisson(0.5))
            .reads(0.0)
            .latency(distance.clone())
            .timeout(2_000.0)
            .until(5_000.0);
        let found = scenario.survey(|node| MultiPaxos::new(node).timing(20.0, 1_000.0), 2);
        assert!((12.5..14.0).contains(&found.messages().mean), "{distance}: {}", found.messages());
    }
}

#[test]
fn multi_paxos_repeats_what_is_lost_and_recovers_from_a_backlog() {
    for (loss, answered) in [(0.1, 0.98), (0.2, 0.95)] {
        let lossy = Scenario::nodes(5).loss(loss).until(3_000.0).survey(MultiPaxos::new, 5);
        assert!(lossy.availability(&[0, 1, 2, 3, 4]).mean > answered, "{loss}");
    }

    let paused = Scenario::nodes(5)
        .arrivals(Arrivals::poisson(1.4))
        .reads(0.0)
        .keys(500)
        .service(Distribution::exponential(SERVICE))
        .pause(0, 500.0..580.0)
        .until(2_500.0);
    let later = paused.survey(MultiPaxos::new, 3).over_time(100.0).during(2_000.0..2_500.0);
    assert_eq!(later.share("answered").mean, 1.0);
}
