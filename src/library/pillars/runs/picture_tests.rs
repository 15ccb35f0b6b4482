//! The films of runs, compared with the runs.

use super::tests::{TWO_LEADERS, election, loners};
use crate::chart::Recorded as _;
use crate::chart::stepper::{Film, MOST};
use crate::prelude::*;

fn at_end(run: &Replay) -> Film {
    run.stepper().at_end().film()
}

fn sentences(film: &Film) -> Vec<&str> {
    film.steps[1..].iter().map(|it| it.told.sentence.as_str()).collect()
}

fn causes(film: &Film) -> Vec<&str> {
    film.steps.iter().filter(|it| it.is_cause).map(|it| it.clock.as_str()).collect()
}

#[test]
fn each_step_of_a_random_run_has_its_states_and_its_messages_in_flight() {
    for seed in 0..20 {
        let (mut random, mut run) = (Rng::new(seed, 0, "moves"), election(3).replay(""));
        while run.steps().len() < 25 && run.holds() {
            let mut possible = run.possible();
            possible.extend(run.cut(random.below(3)));
            run = run.then(&possible[random.below(possible.len())].line);
        }
        let film = at_end(&run);
        assert_eq!(film.steps.len(), run.steps().len() + 1);
        for step in 0..film.steps.len() {
            let before = run.prefix(step);
            for (lane, node) in before.nodes().iter().enumerate() {
                let state = film.state(lane, step);
                assert_eq!(format!("Voter {{ {} }}", state.facts.join(", ")), node.fields);
                assert_eq!(
                    (state.condition.is_empty(), state.timer.is_some()),
                    (node.is_up, node.is_up)
                );
            }
            let flying = film
                .flights
                .iter()
                .filter(|it| it.sent <= step && it.end.is_none_or(|end| end > step));
            let flying = flying.filter(|it| !it.is_repeat);
            let lines = flying
                .map(|it| format!("node {} misses from node {}: {}", it.to, it.from, it.text));
            let losses =
                before.possible().into_iter().map(|it| it.line).filter(|it| it.contains("misses"));
            assert!(
                !before.holds() || BTreeSet::from_iter(lines) == losses.collect(),
                "seed {seed}, step {step}"
            );
            assert!(step == 0 || film.steps[step].told.sentence.ends_with('.'));
        }
    }
}

#[test]
fn the_film_of_a_simulation_has_what_its_outcome_and_its_diagram_have() {
    let faults =
        Scenario::nodes(3).clients(2).think(80.0).isolate(0, 300.0..500.0).crash(1, 550.0..600.0);
    let traced = faults.until(650.0).settling(1.0).trace(Raft::new, 0);
    let ((outcome, drawn), film) = (&traced, Stepper::of("", &traced).film());
    assert!(film.notes.is_empty() && film.steps.len() > 100, "{:?}", film.notes);
    for (number, step) in film.steps.iter().enumerate().skip(1) {
        for node in 0..3 {
            let state = film.state(node, number);
            let label =
                drawn.events.iter().rfind(|it| it.process == node && it.time <= step.time).unwrap();
            assert_eq!(state.words(), label.label);
            assert_eq!(
                state.entries,
                outcome.logs_at(step.time).get(node).cloned().unwrap_or_default()
            );
            assert_eq!(state.condition == "down", node == 1 && (550.0..600.0).contains(&step.time));
        }
    }
    let arrived = film.flights.iter().filter(|it| it.kind.is_some() && !it.is_lost);
    let mut times: Vec<f64> = arrived.filter_map(|it| Some(film.steps[it.end?].time)).collect();
    let mut expected: Vec<f64> =
        drawn.messages.iter().filter(|it| it.from != it.to).filter_map(|it| it.arrived).collect();
    [&mut times, &mut expected].into_iter().for_each(|it| it.sort_by(f64::total_cmp));
    assert_eq!(times, expected);
    let calls = film.flights.iter().filter(|it| it.from >= 3).map(|it| it.text.clone());
    assert!(calls.eq(outcome.history.operations().iter().map(|it| it.call.to_string())));
    let cuts = film
        .steps
        .iter()
        .filter(|it| it.cut.is_some())
        .map(|it| (it.time, it.told.sentence.as_str()));
    assert!(cuts.eq([(300.0, "The network cuts off node 0."), (500.0, "The network heals.")]));
}

#[test]
fn a_timer_is_due_when_it_fires() {
    let traced = election(3).trace(&Scenario::nodes(3).until(400.0).settling(1.0), 0);
    let film = Stepper::of("", &traced).film();
    let timeouts = film.steps.iter().enumerate().filter(|(_, it)| it.told.event == "Timeout");
    assert!(timeouts.clone().count() >= 3);
    for (number, step) in timeouts {
        let (_, set, due) =
            film.state(*step.told.lanes.first().unwrap(), number - 1).timer.clone().unwrap();
        assert!(due == Some(step.time) && (150.0..300.0).contains(&(step.time - set)));
    }
}

#[test]
fn each_step_has_a_sentence() {
    let film = at_end(&election(3).replay(TWO_LEADERS));
    let told = [
        "Node 1 receives “Ask 1” from node 0, changes to “term: 1” and sends “Vote 1” to node 0.",
        "Node 0 receives “Vote 1” from node 1 and changes to “leads: true”.",
        "Node 1 crashes before “1” is on the disk.",
        "Node 1 restarts and changes to “term: 0”.",
    ];
    assert_eq!(sentences(&film)[2..6], told);
    assert!(sentences(&film)[7].ends_with("✗ This breaks “one leader in a term”."));
}

#[test]
fn a_failure_is_explained_without_the_steps_that_have_no_part_in_it() {
    let idle = "node 2 receives from node 0: Ask(1)\n    node 0 receives from node 2: Ask(1)\n    node 1 crashes";
    let run = election(3).replay(&TWO_LEADERS.replace("node 1 crashes", idle));
    assert_eq!(causes(&at_end(&run)), ["1", "2", "3", "4", "7", "8", "9", "10"]);
    assert!(causes(&at_end(&run.prefix(9))).is_empty());

    let explained =
        election(3).meaning("No two nodes lead the same term.").replay(TWO_LEADERS).bundle();
    assert!(
        explained
            .text("text/html")
            .unwrap()
            .contains("“one leader in a term”, which says: No two nodes lead")
    );
    assert!(
        explained.text("text/plain").unwrap().contains("the invariant does not hold for node 0")
    );
}

#[test]
fn messages_wait_at_a_partition_until_it_heals() {
    let cut = election(3)
        .replay("the network cuts off node 2\nnode 0 times out: Timeout\nall messages arrive");
    let terms = |run: &Replay| {
        run.nodes().iter().map(|it| it.fields.contains("term: 1")).collect::<Vec<_>>()
    };
    assert_eq!((terms(&cut), cut.cut_off()), (vec![true, true, false], &[2][..]));
    assert!(cut.then("node 2 receives from node 0: Ask").stopped().is_some());
    assert_eq!(at_end(&cut).steps[1].cut.as_ref().unwrap().len(), 4);
    assert_eq!(cut.cut(2).unwrap().line, "the network heals");
    assert_eq!(cut.cut(0).unwrap().line, "the network cuts off node 0, node 2");
    for end in ["the network heals", "the faults are over"] {
        assert_eq!(terms(&cut.then(end).then("all messages arrive")), [true; 3]);
    }
    assert_eq!(election(3).replay(&cut.schedule()).steps(), cut.steps());
    // A search from there needs the node that is cut off.
    assert!(cut.search().crashes(1).timeouts(1).run().counterexample().unwrap().broken().is_some());

    let whole = election(3).without(FaultKind::Partition);
    assert!(
        whole.replay("").cut(0).is_none()
            && whole.replay("the network cuts off node 0").stopped().is_some()
    );
}

#[test]
fn a_large_run_is_cut_to_the_limits_and_says_so() {
    let timeouts: String =
        (0..700).map(|at| format!("node {} times out: Timeout\n", at % 14)).collect();
    let run = election(14).replay(&timeouts);
    let (end, start) = (at_end(&run), Stepper::of("", &run).film());
    assert_eq!(
        [&end, &start].map(|it| (it.steps.len(), it.steps[MOST].clock.as_str())),
        [(501, "700"), (501, "500")]
    );
    assert_eq!(end.state(11, 0).facts, ["term: 14", "leads: false"]);
    let notes = |film: &Film| film.notes.join(" ");
    assert!(
        ["200 earlier steps", "2 nodes", "8,900 messages"]
            .iter()
            .all(|it| notes(&end).contains(it)),
        "{}",
        notes(&end)
    );
    assert!(notes(&start).contains("200 later steps"));
    let part = Stepper::of("", &run).during(601.0..611.0).film();
    assert_eq!((part.steps.len(), part.steps[0].clock.as_str()), (11, "600"));

    let request = |run: Replay, _| run.then(&run.possible()[0].line);
    let crowd = at_end(&(0..60).fold(loners(1, false, "").replay(""), request));
    assert_eq!(crowd.lanes.names, ["node 0", "client 0", "client 1", "client 2", "other clients"]);
}

#[test]
fn the_data_of_a_diagram_makes_a_film_too() {
    let drawn =
        SpaceTime::of(&["Ann", "Bob"]).message(0, 1, 1.0..2.0, "add 1").event(1, 2.0, "has 1");
    let film = Stepper::new("", "ms", &drawn.lost(1, 0, 2.0..4.5, "done")).film();
    let told = [
        "Ann sends “add 1” to Bob.",
        "Bob receives “add 1” from Ann, changes to “has 1” and sends “done” to Ann.",
        "Ann misses “done” from Bob.",
    ];
    assert_eq!((sentences(&film), film.steps[3].clock.as_str()), (told.to_vec(), "4.5"));
    // An event without words is no step.
    let quiet = SpaceTime::of(&["Ann"]).event(0, 1.0, "").event(0, 8.0, "").event(0, 9.0, "waits");
    assert_eq!(sentences(&Stepper::new("", "ms", &quiet).film()), ["Ann changes to “waits”."]);
    assert!(Stepper::new("", "ms", &SpaceTime::default()).bundle().has("image/png"));
}

#[test]
#[should_panic(expected = "Stepper::during: nothing happens from 20 to 30 steps")]
fn an_empty_period_is_refused() {
    Stepper::of("", &election(3).replay(TWO_LEADERS)).during(20.0..30.0);
}

crate::data! {
    enum Note { Unused, Read, Write }
    struct Forgetful;
}

/// Answers each read with nil, and tells node 1 of each call.
impl Actor for Forgetful {
    type Object = RegisterSpec;
    type Message = Note;

    fn on_request(&mut self, id: Request, call: RegisterCall, cx: &mut Context<Self>) {
        let reads = call == RegisterCall::Read;
        cx.send(1, if reads { Note::Read } else { Note::Write });
        cx.highlight("quorum", [cx.node(), 1, 99]);
        cx.reply(id, if reads { RegisterReply::Value(None) } else { RegisterReply::Written });
    }

    fn on_message(&mut self, _: usize, _: Note, _: &mut Context<Self>) {}
}

#[test]
fn symbols_stay_quorums_overlap_and_only_a_wrong_answer_is_marked() {
    let (write, read) = (
        "node 0 gets request 0 from client 0: write 1",
        "node 2 gets request 2 from client 2: read",
    );
    let system = System::of(3, |_| Forgetful);
    let game = system.clone().consistency(Consistency::Unchecked).goal("none", |_, _| false);
    for system in [system, game] {
        let [stale, fresh] =
            [[write, read], [read, write]].map(|it| at_end(&system.replay(&it.join("\n"))));
        assert!(stale.kinds == ["", "Read", "Write"] && fresh.kinds == stale.kinds);
        assert!(stale.state(4, 2).tone.is_some() && fresh.state(4, 2).tone.is_none());
        let words = "quorum of node 2: node 1, node 2. Shared with the one above: node 1";
        assert_eq!(stale.steps[2].highlights[1].words, words);
    }
}
