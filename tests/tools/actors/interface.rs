//! What the calls of a context mean.

use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::cluster::Scenario;
use pillars_models::tools::sim::Distribution;

data! {
    enum Note { Tick(u8), Said(u8) }
    struct Scripted { script: u8, seen: Vec<Note>, disk: Vec<u8>, clocks: Vec<(f64, f64)> }
}

const TIMERS: u8 = 0;
const DISK: u8 = 1;
const CLOCKS: u8 = 2;

impl Actor for Scripted {
    type Object = NoClients;
    type Message = Note;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.disk = cx.read();
        if cx.node() == 0 {
            cx.set_timer(Note::Tick(0), 10.0);
        }
    }

    fn on_message(&mut self, _: usize, note: Note, cx: &mut Context<Self>) {
        self.seen.push(note.clone());
        match (self.script, note) {
            (TIMERS, Note::Tick(0)) => {
                (1..=4).for_each(|name| cx.set_timer(Note::Tick(name), f64::from(name)));
                cx.cancel_timer(Note::Tick(2));
                cx.set_timer(Note::Tick(1), 50.0..60.0);
            }
            (DISK, Note::Tick(0)) => {
                cx.write(1_u8);
                cx.write(2_u8);
                cx.send(1, Note::Said(1));
                cx.sync();
                cx.send(1, Note::Said(2));
                cx.rewrite([7_u8, 8]);
            }
            (CLOCKS, _) => {
                self.clocks.push((cx.now(), cx.wall_clock()));
                if self.clocks.len() < 3 {
                    cx.set_timer(Note::Tick(0), 10.0);
                }
            }
            _ => {}
        }
    }

    fn label(&self) -> String {
        match self.script {
            CLOCKS => self.clocks.last().map(|it| format!("{it:.1?}")).unwrap_or_default(),
            _ => self.seen.last().map(|it| format!("{it:?}")).unwrap_or_default(),
        }
    }
}

fn scripted(script: u8) -> System<NoClients> {
    System::of(2, move |_| Scripted { script, seen: vec![], disk: vec![], clocks: vec![] })
}

/// The time of each change of a label in a run, and the label.
fn labels(script: u8, scenario: &Scenario) -> Vec<(f64, String)> {
    let (_, run) = scripted(script).trace(scenario, 0);
    run.events.into_iter().map(|it| (it.time, it.label)).collect()
}

#[test]
fn a_timer_can_be_cancelled_and_replaced() {
    let fired = labels(TIMERS, &Scenario::nodes(2));
    let names: Vec<&str> = fired.iter().map(|it| it.1.as_str()).collect();
    assert_eq!(names, ["Tick(0)", "Tick(3)", "Tick(4)", "Tick(1)"]);
    assert!(fired[1].0 == 13.0 && 60.0 < fired[3].0 && fired[3].0 < 70.0, "{fired:?}");
}

#[test]
fn only_what_follows_a_sync_waits_for_it() {
    let fixed = Distribution::deterministic;
    let seen = labels(DISK, &Scenario::nodes(2).latency(fixed(1.0)).disk(fixed(5.0)));
    assert_eq!(seen[1..], [(11.0, "Said(1)".to_owned()), (16.0, "Said(2)".to_owned())]);
}

#[test]
fn a_crash_loses_memory_and_the_latest_unsynced_writes() {
    let after = |steps: &str| {
        let run =
            scripted(DISK).replay(&format!("node 0 times out: Tick(0)\n{steps}\nnode 0 restarts"));
        assert_eq!(run.stopped(), None);
        let node = run.states().get::<Scripted>(0).unwrap().clone();
        assert_eq!(node.seen, []);
        (node.disk, run.possible().iter().any(|it| it.line.ends_with("Said(2)")))
    };
    assert_eq!(after("node 0 crashes"), (vec![1, 2], false));
    assert_eq!(after("node 0 crashes and loses 1 unsynced write"), (vec![1], false));
    assert_eq!(after("node 0 crashes and loses 9 unsynced writes"), (vec![], false));
    assert_eq!(
        after("node 0 syncs\nnode 0 crashes and loses 9 unsynced writes"),
        (vec![1, 2], true)
    );
    assert_eq!(after("node 0 syncs\nnode 0 crashes"), (vec![7, 8], true));
}

#[test]
fn only_the_wall_clock_jumps() {
    let read = labels(CLOCKS, &Scenario::nodes(2).clock_jump(0, -100.0, 15.0));
    let read: Vec<&str> = read.iter().map(|it| it.1.as_str()).collect();
    assert_eq!(read, ["(10.0, 10.0)", "(20.0, -80.0)", "(30.0, -70.0)"]);
}

#[test]
fn a_replay_advances_the_clocks_or_is_told_their_readings() {
    let tick = "node 0 times out: Tick(0)";
    let run = scripted(CLOCKS)
        .replay(&format!("{tick}\n25 ms pass\n{tick}\n{tick} @ clock 99.5; wall 3"));
    let read = &run.states().get::<Scripted>(0).unwrap().clocks;
    assert_eq!(*read, [(10.0, 10.0), (35.0, 35.0), (99.5, 3.0)]);
}

#[test]
#[should_panic(expected = "a node reads a clock, but a search has no time")]
fn the_model_checker_refuses_clocks() {
    scripted(CLOCKS).model_check();
}

#[test]
#[should_panic(expected = "the scenario has 3 nodes, but the system has 2; use Scenario::nodes(2)")]
fn a_scenario_must_fit() {
    scripted(DISK).trace(&Scenario::nodes(3), 0);
}

#[test]
#[should_panic(expected = "the system has no node of the type Note")]
fn an_invariant_about_no_node_does_not_hold_vacuously() {
    scripted(DISK).invariant("none", |nodes| nodes.of::<Note>().count() == 0).model_check();
}

data! { struct Mute; }

impl Actor for Mute {
    type Object = NoClients;
    type Message = ();

    fn on_message(&mut self, _: usize, (): (), _: &mut Context<Self>) {}
}

#[test]
#[should_panic(
    expected = "all roles must have one type of message, but \"mute\" has () and an earlier role Note"
)]
fn roles_must_understand_each_other() {
    scripted(DISK).role("mute", 1, |_| Mute);
}
