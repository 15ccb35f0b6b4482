//! The library's own stores survive faults under load.

use super::passes;
use pillars::prelude::*;
use pillars::tools::actor::Service;

fn served(nodes: usize, service: f64) -> Scenario {
    Scenario::nodes(nodes).service(Distribution::exponential(service))
}

#[test]
fn consensus_recovers_from_two_seconds_without_a_majority_or_a_leader() {
    let loaded = served(3, 0.5).arrivals(Arrivals::poisson(0.3)).until(8000.0);
    let faults = [
        loaded.clone().pause(0, 1000.0..3000.0).pause(1, 1000.0..3000.0),
        loaded.clone().isolate(0, 1000.0..3000.0),
        loaded.crash(1, 1000.0..3000.0).crash(2, 1000.0..3000.0),
    ];
    for store in [System::of(3, |node| Raft::new(node).led_by(0)), System::of(3, MultiPaxos::new)] {
        for (at, scenario) in faults.iter().enumerate() {
            let late = store.simulate(scenario, Trials::runs(3)).during(6000.0..8000.0);
            assert!(late.share("answered").mean > 0.99, "{at}: {}", late.share("answered"));
        }
    }
}

#[test]
fn multi_paxos_repairs_lost_messages_about_as_well_as_raft() {
    for (nodes, loss) in [(3, 0.3), (5, 0.2)] {
        let lossy =
            Scenario::nodes(nodes).arrivals(Arrivals::poisson(0.1)).loss(loss).until(5000.0);
        let [raft, paxos] = [System::of(nodes, Raft::new), System::of(nodes, MultiPaxos::new)]
            .map(|store| store.simulate(&lossy, Trials::runs(10)).share("answered").mean);
        assert!(paxos > 0.9 && paxos > raft - 0.04, "{paxos} against {raft}");
    }
}

#[track_caller]
fn passes_at_half_capacity<O: Service>(service: f64, store: impl Fn(usize) -> System<O>) {
    for nodes in [3, 5] {
        let saturated =
            served(nodes, service).clients(8 * nodes).think(0.0).timeout(2000.0).until(2000.0);
        let runs = store(nodes).simulate(&saturated, Trials::runs(2));
        let capacity = runs.during(1000.0..2000.0).throughput().mean / 1000.0;
        let scenario = served(nodes, service).arrivals(Arrivals::poisson(capacity / 2.0));
        passes(&store(nodes).find_outage(&scenario, 1));
    }
}

macro_rules! at_half_capacity {
    ($($name:ident: $replica:expr,)*) => {$(
        #[tier::full(library)]
        fn $name() {
            passes_at_half_capacity(0.5, |nodes| System::of(nodes, $replica));
        }
    )*};
}

at_half_capacity! {
    raft: Raft::new,
    multi_paxos: MultiPaxos::new,
    paxos: Paxos::new,
    pbft: Pbft::new,
    abd: Abd::new,
    dynamo: |_| Dynamo::new(3, 2, 2),
    sloppy_dynamo: |_| Dynamo::new(3, 2, 2).sloppy(),
    last_writer_wins: LastWriterWins::new,
    multi_value_register: MultiValueRegister::new,
    counter: PnCounter::new,
}

/// Each read copies the whole set, so its nodes are slower here, which gives them fewer requests.
#[tier::full(library)]
fn set() {
    passes_at_half_capacity(10.0, |nodes| System::of(nodes, OrSet::new));
}
