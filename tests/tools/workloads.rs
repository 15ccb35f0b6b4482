//! What the clients of a simulation call, what counts as lost, and the packed reads of a set.

use pillars_core::arrivals::Arrivals;
use pillars_core::doubt::{Cause, with_doubts};
use pillars_core::sim::{Distribution, Trials};
use pillars_models::data;
use pillars_models::stores::{Abd, OrSet};
use pillars_models::tools::actor::{Actor, Context, System};
use pillars_models::tools::cluster::{Outcome, Request, Scenario, ScenarioResults, Workload};
use pillars_models::tools::consistency::{
    CounterCall, CounterReply, CounterSpec, KeyValueCall, KeyValueSpec, RegisterCall,
    RegisterReply, SetCall, SetReply, SetSpec,
};
use pillars_models::tools::fuzz::Consistency;
use std::collections::{BTreeMap, BTreeSet};

data! {
    /// A set that tells the other nodes of its changes, unless it keeps them to itself.
    #[derive(Default)]
    struct Bag { is_silent: bool, invents: bool, all: BTreeSet<i64> }

    /// A store and a counter that replicate nothing.
    #[derive(Default)]
    struct LoneStore { values: BTreeMap<u64, i64> }
    #[derive(Default)]
    struct LoneCounter { sum: i64 }
}

impl Actor for Bag {
    type Object = SetSpec;
    type Message = SetCall;

    fn on_request(&mut self, id: Request, call: SetCall, cx: &mut Context<Self>) {
        let invented = (self.invents && self.all.len() > 5).then_some(-1);
        match call {
            SetCall::Read => {
                cx.reply(id, SetReply::Elements(self.all.iter().copied().chain(invented).collect()))
            }
            SetCall::Contains(element) => {
                cx.reply(id, SetReply::Contained(self.all.contains(&element)))
            }
            SetCall::Add(_) | SetCall::Remove(_) => {
                self.on_message(cx.node(), call, cx);
                if !self.is_silent {
                    cx.broadcast(call);
                }
                cx.reply(id, SetReply::Changed);
            }
        }
    }

    fn on_message(&mut self, _: usize, change: SetCall, _: &mut Context<Self>) {
        match change {
            SetCall::Add(element) => _ = self.all.insert(element),
            SetCall::Remove(element) => _ = self.all.remove(&element),
            SetCall::Read | SetCall::Contains(_) => {}
        }
    }
}

impl Actor for LoneStore {
    type Object = KeyValueSpec;
    type Message = ();

    fn on_request(
        &mut self,
        id: Request,
        KeyValueCall { key, call }: KeyValueCall,
        cx: &mut Context<Self>,
    ) {
        if let RegisterCall::Write(value) = call {
            self.values.insert(key, value);
            return cx.reply(id, RegisterReply::Written);
        }
        cx.reply(id, RegisterReply::Value(self.values.get(&key).copied()));
    }

    fn on_message(&mut self, _: usize, _: (), _: &mut Context<Self>) {}
}

impl Actor for LoneCounter {
    type Object = CounterSpec;
    type Message = ();

    fn on_request(&mut self, id: Request, call: CounterCall, cx: &mut Context<Self>) {
        let CounterCall::Add(amount) = call else {
            return cx.reply(id, CounterReply::Value(self.sum));
        };
        self.sum += amount;
        cx.reply(id, CounterReply::Added);
    }

    fn on_message(&mut self, _: usize, _: (), _: &mut Context<Self>) {}
}

fn bags(nodes: usize) -> System<SetSpec> {
    System::of(nodes, |_| Bag::default())
}

fn calls_of<O: Workload>(run: &Outcome<O>) -> Vec<String> {
    run.history.operations().iter().map(|it| it.call.to_string()).collect()
}

fn causes<T>(compute: impl FnOnce() -> T) -> Vec<Cause> {
    with_doubts(compute).1.iter().map(|doubt| doubt.cause).collect()
}

#[test]
fn a_store_that_replicates_nothing_loses_updates() {
    let (healthy, trials) = (Scenario::nodes(3), Trials::runs(10));
    let stores = System::of(3, |_| LoneStore::default());
    assert!(stores.simulate(&healthy, trials).lost().low() > 0.02);
    assert!(stores.simulate(&healthy.clone().keys(100_000), trials).lost().mean == 1.0);
    let counted = System::of(3, |_| LoneCounter::default()).simulate(&healthy, trials).lost();
    assert!((0.66..0.8).contains(&counted.mean), "{counted}");
    let silent = System::of(3, |_| Bag { is_silent: true, ..Bag::default() });
    assert_eq!(silent.simulate(&healthy, trials).lost().mean, 1.0);
    assert_eq!(bags(3).simulate(&healthy, trials).lost().mean, 0.0);

    // A single client finds everything at its own node.
    let alone = stores.simulate(&healthy.clients(1), trials);
    assert_eq!(causes(|| alone.lost()), [Cause::NeverSent]);
}

#[test]
fn simulations_make_the_listed_calls() {
    let in_turn =
        bags(1).calls(|n| vec![[SetCall::Add(7), SetCall::Read, SetCall::Remove(7)][n % 3]]);
    let scenario = Scenario::nodes(1);
    let results = in_turn.simulate(&scenario, Trials::runs(2));
    for run in [&results.runs()[0], &in_turn.outcome(&scenario, 0), &in_turn.trace(&scenario, 0).0]
    {
        assert_eq!(calls_of(run)[..4], ["add 7", "read", "remove 7", "add 7"]);
    }
    assert_eq!((results.linearizable().mean, results.converged().mean), (1.0, 1.0));
}

#[test]
fn listed_calls_keep_the_share_of_reads_and_all_their_keys_are_read_in_the_end() {
    let listed = |n: usize| vec![KeyValueCall::write(n as u64, 1), KeyValueCall::read(n as u64)];
    let scenario = Scenario::nodes(3).reads(0.8).until(5_000.0);
    let run = System::of(3, Abd::new).calls(listed).outcome(&scenario, 0);
    let calls = calls_of(&run).into_iter().zip(&run.asked).filter(|(_, asked)| !asked.is_final);
    let reads = Vec::from_iter(calls.map(|(call, _)| f64::from(call.starts_with("read"))));
    assert!((reads.iter().sum::<f64>() / reads.len() as f64 - 0.8).abs() < 0.05);

    let stores = System::of(3, |_| LoneStore::default()).calls(listed);
    assert_eq!(stores.simulate(&scenario, Trials::runs(2)).lost().mean, 1.0);
    assert_eq!(causes(|| stores.simulate(&scenario.keys(5), Trials::runs(2))).len(), 1);
}

#[test]
fn the_usual_calls_change_no_simulation() {
    let (system, scenario) = (System::of(3, Abd::new), Scenario::nodes(3).keys(5));
    assert_eq!(
        system.outcome(&scenario, 0).history,
        system.usual_calls().outcome(&scenario, 0).history
    );
}

#[test]
fn clients_without_a_listed_call_send_nothing() {
    for scenario in
        [Scenario::nodes(2).think(0.0), Scenario::nodes(2).arrivals(Arrivals::poisson(0.1))]
    {
        assert!(bags(2).calls(|_| vec![]).outcome(&scenario, 0).history.is_empty());
    }

    let blind =
        bags(2).calls(|_| vec![SetCall::Add(1)]).simulate(&Scenario::nodes(2), Trials::runs(2));
    assert!(with_doubts(|| blind.lost()).1[0].sentence.contains("list a read among the `calls`"));
}

/// Compares the results, whose reads are packed, with runs that were never packed.
fn check_packed(system: &System<SetSpec>, scenario: &Scenario) -> ScenarioResults<SetSpec> {
    let results = system.simulate(scenario, Trials::runs(3));
    let whole = Vec::from_iter((0..3).map(|run| system.outcome(scenario, run)));
    for (at, (verdict, _)) in SetSpec::judged(&whole).iter().enumerate() {
        let (packed, run) = (&results.packed_runs()[at], &whole[at]);
        assert_eq!((&results.verdicts()[at], &packed.broken), (verdict, &run.broken));
        assert_eq!((packed.traffic(), packed.visibility()), (run.traffic(), run.visibility()));
        assert_eq!(results.runs()[at].history, run.history);
    }
    if let Some((run, _)) = results.counterexample() {
        assert_eq!(run.history, whole[run.run as usize].history);
    }
    results
}

#[test]
fn packed_reads_give_the_same_verdicts_measures_and_histories() {
    let changes = |n: usize| {
        let (new, old) = (n as i64, n as i64 / 2);
        vec![
            SetCall::Add(new),
            SetCall::Add(old),
            SetCall::Remove(old),
            SetCall::Contains(old),
            SetCall::Read,
        ]
    };
    let busy = |nodes| {
        let served = Scenario::nodes(nodes)
            .arrivals(Arrivals::poisson(0.4))
            .service(Distribution::exponential(1.0));
        served.timeout(6.0).until(600.0)
    };

    // One node is linearizable although calls time out, until it loses its memory.
    for system in [bags(1), bags(1).calls(changes)] {
        assert_eq!(check_packed(&system, &busy(1)).linearizable().mean, 1.0);
        assert_eq!(check_packed(&system, &busy(1).crash(0, 400.0..410.0)).linearizable().mean, 0.0);
    }
    for system in [bags(3), bags(3).calls(changes), System::of(3, OrSet::new)] {
        assert!(check_packed(&system, &busy(3).isolate(0, 100.0..300.0)).stale_reads().mean > 0.1);
    }
    let inventing = System::of(3, |_| Bag { invents: true, ..Bag::default() })
        .consistency(Consistency::Eventual);
    assert_eq!(check_packed(&inventing, &busy(3)).safe_runs(), 0);
}

#[test]
fn the_stored_reads_of_a_set_hold_each_element_about_once() {
    let busy = Scenario::nodes(3)
        .arrivals(Arrivals::poisson(0.3))
        .until(5_000.0)
        .isolate(0, 1_000.0..3_000.0);
    for results in
        [bags(3).simulate(&busy, Trials::runs(2)), busy.until(1_500.0).survey(OrSet::new, 2)]
    {
        let history = &results.packed_runs()[0].history;
        let size =
            |reply: &SetReply| if let SetReply::Elements(all) = reply { all.len() } else { 0 };
        let stored: usize = history.operations().iter().filter_map(|it| it.reply()).map(size).sum();
        // Half of the calls add an element, which one read and the three final reads keep.
        assert!(stored < 3 * history.len(), "{stored} elements in {} operations", history.len());
    }
}
