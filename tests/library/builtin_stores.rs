//! The library's stores run by the same calls as a reader's actors.

use pillars::prelude::*;
use pillars::tools::actor::{DataReplica, Service};
use pillars::tools::data::Data;
use pillars::tools::doubt::{Cause, with_doubts};

const SEED: u64 = 29;

/// Crashes, a partition, losses and queues, so that every source of random numbers is used.
fn rough() -> Scenario {
    Scenario::nodes(4)
        .arrivals(Arrivals::poisson(0.05))
        .service(Distribution::exponential(0.1))
        .retries(Backoff::constant(5.0, 1))
        .loss(0.01)
        .crash(0, 300.0..500.0)
        .isolate(1, 600.0..800.0)
}

/// Checks that a system has the runs of `survey`, and that the states of its nodes can be encoded.
#[track_caller]
fn runs_as_in_a_survey<O: Service, R>(store: fn(usize) -> R)
where
    R: Actor<Object = O> + DataReplica<Object = O>,
{
    let (system, scenario) = (System::of(4, store), rough().seed(SEED));
    let story = |run: &Outcome<O>| format!("{:?}", (&run.history, run.messages, &run.broken));
    let (new, old) =
        (system.simulate(&rough(), Trials::runs(3).seed(SEED)), scenario.survey(store, 3));
    assert!(new.share("answered").mean > 0.2);
    assert!(new.runs().iter().map(story).eq(old.runs().iter().map(story)));
    assert_eq!(story(&system.outcome(&scenario, 2)), story(&new.runs()[2]));
    assert_eq!(story(&system.trace(&scenario, 2).0), story(&new.runs()[2]));

    let watched = system.invariant("a state can be read back", |nodes| {
        nodes.of::<R>().all(|node| {
            let mut bytes = vec![];
            Data::write(node, &mut bytes);
            format!("{:?}", <R as Data>::read(&mut &bytes[..]).unwrap()) == format!("{node:?}")
        })
    });
    let run = watched.outcome(&Scenario::nodes(4).until(400.0).settling(50.0), 0);
    assert!(run.broken.is_none() && run.history.operations().iter().any(|it| it.reply().is_some()));
}

#[test]
fn every_store_has_the_runs_of_a_survey_with_the_same_seed() {
    runs_as_in_a_survey(Abd::new);
    runs_as_in_a_survey(|_| Dynamo::new(3, 2, 2));
    runs_as_in_a_survey(LastWriterWins::new);
    runs_as_in_a_survey(MultiValueRegister::new);
    runs_as_in_a_survey(OrSet::new);
    runs_as_in_a_survey(PnCounter::new);
    runs_as_in_a_survey(Paxos::new);
    runs_as_in_a_survey(MultiPaxos::new);
    runs_as_in_a_survey(Raft::new);
    runs_as_in_a_survey(Pbft::new);
}

#[test]
fn a_store_s_own_properties_are_checked_with_and_without_invariants() {
    let flawed = |node| Raft::new(node).with_short_quorums();
    let (cut, trials) = (Scenario::nodes(3).isolate(0, 0.0..900.0), Trials::runs(5));
    let results = System::of(3, flawed).simulate(&cut, trials);
    assert!(results.broken().is_some());
    assert_eq!(results.broken(), cut.survey(flawed, 5).broken());
    assert!(
        System::of(3, flawed).invariant("true", |_| true).simulate(&cut, trials).broken().is_some()
    );
}

#[test]
fn an_invariant_on_a_store_is_checked() {
    let system = System::of(3, Raft::new).invariant("nothing is logged", |nodes| {
        nodes.of::<Raft>().all(|it| it.entries().is_empty())
    });
    let results = system.simulate(&Scenario::nodes(3), Trials::runs(2));
    assert_eq!(results.broken().unwrap().1.property, "nothing is logged");
}

#[test]
fn the_model_checker_takes_a_store() {
    let hasty = System::of(3, |node| Paxos::new(node).flaw(PaxosFlaw::IgnoresAccepted));
    assert!(!hasty.search().requests(2).run().holds());
}

#[test]
fn a_live_view_is_that_of_the_replicas() {
    let busy = Scenario::nodes(3).arrivals(Arrivals::poisson(0.1));
    let shown = |view: LiveView| view.replay("at 400: crash 0\nat 700: heal").bundle();
    let (new, old) = (
        LiveView::of("Raft", &System::of(3, Raft::new), &busy),
        LiveView::of_replicas("Raft", Raft::new, &busy),
    );
    assert!(shown(new).text("text/html").unwrap() == shown(old).text("text/html").unwrap());
}

#[test]
fn a_disk_is_reported_as_unused() {
    let scenario = Scenario::nodes(3).disk(Distribution::deterministic(5.0));
    let (_, doubts) = with_doubts(|| System::of(3, Abd::new).simulate(&scenario, Trials::runs(2)));
    assert!(
        doubts.iter().any(|it| it.cause == Cause::UnusedSetting && it.sentence.contains("`disk`"))
    );
}

#[test]
fn the_methods_that_both_traits_have_are_not_ambiguous() {
    let raft = Raft::new(0);
    assert_eq!(
        (raft.label(), raft.entries(), raft.compacted()),
        (Replica::label(&raft), vec![], 0)
    );
    let message = pillars::state::protocols::AbdMessage::Stored { operation: 1 };
    assert_eq!(Abd::message_label(&message), <Abd as Replica>::message_label(&message));
}

data! { struct Both; }

impl Actor for Both {
    type Object = CounterSpec;
    type Message = ();

    fn on_message(&mut self, _: usize, (): (), _: &mut Context<Self>) {}
}

impl Replica for Both {
    type Object = CounterSpec;
    type Message = ();

    fn call(&mut self, request: Request, _: CounterCall, out: &mut Outbox<Self>) {
        out.reply(request, CounterReply::Value(0));
    }

    fn message(&mut self, _: usize, (): (), _: &mut Outbox<Self>) {}
}

#[test]
fn a_reader_s_type_with_both_traits_runs_as_the_constructor_says() {
    let answered = |system: System<CounterSpec>| {
        system.simulate(&Scenario::nodes(1).reads(1.0), Trials::runs(2)).share("answered").mean
    };
    assert_eq!(answered(System::of::<Both>(1, |_| Both)), 0.0);
    assert_eq!(answered(System::of_replicas(1, |_| Both)), 1.0);
}
