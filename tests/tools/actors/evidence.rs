//! A tick needs evidence: the default model check is no weaker than the fuzzer, and no tool waives a guarantee.

use pillars::experiment::Holds;
use pillars::prelude::*;
use pillars_models::tools::verdict::Sign;

data! {
    /// It goes wrong only after more timeouts than any complete search reaches.
    #[derive(Default)]
    struct Weary { naps: Vec<usize> }
}

impl Actor for Weary {
    type Object = NoClients;
    type Message = ();

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer((), 10.0);
    }

    fn on_message(&mut self, _: usize, (): (), cx: &mut Context<Self>) {
        self.naps.push(cx.choose(6));
        cx.set_timer((), 10.0);
    }
}

#[test]
fn the_default_check_finds_what_the_fuzzer_finds_beyond_its_bounds() {
    let system = System::of(1, |_| Weary::default())
        .invariant("rested", |all| all.of::<Weary>().all(|it| it.naps.len() < 40));
    let checked = system.model_check();
    let run = checked.counterexample().unwrap_or_else(|| panic!("{checked}"));
    assert!(checked.verdict().contains("The fuzzer has found this run"), "{checked}");
    assert_eq!(system.replay(&run.schedule()).broken().unwrap().property, "rested");

    let bounded = system.search().timeouts(2).run();
    assert!(bounded.holds() && bounded.scope().contains("up to 2 timeouts"), "{bounded}");
}

data! {
    /// It takes the next term when it times out. One that is `fair` takes only the terms that are its own.
    struct Usurper { term: usize, is_fair: bool }
}

impl Actor for Usurper {
    type Object = NoClients;
    type Message = ();

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer((), 10.0..20.0);
    }

    fn on_message(&mut self, _: usize, (): (), cx: &mut Context<Self>) {
        self.term += if self.is_fair { cx.node() + 1 } else { 1 };
    }

    fn properties() -> Vec<Property<Self>> {
        vec![Property::new("one leader in a term", BTreeMap::new(), |leaders, node, it, _| {
            let is_first = it.term == 0 || *leaders.entry(it.term).or_insert(node) == node;
            if is_first { Ok(()) } else { Err(format!("term {} has two leaders", it.term)) }
        })]
    }
}

#[test]
fn a_search_with_bounds_checks_the_properties_of_actors() {
    let checked = |is_fair| {
        System::of(3, move |_| Usurper { term: 0, is_fair }).search().timeouts(3).crashes(1).run()
    };
    let run = checked(false).counterexample().unwrap();
    assert_eq!((run.broken().unwrap().property, run.steps().len()), ("one leader in a term", 2));
    assert!(checked(true).holds(), "{}", checked(true));
}

data! { struct Fidget { moves: u8 } }

impl Actor for Fidget {
    type Object = NoClients;
    type Message = ();

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer((), 10.0);
    }

    fn on_message(&mut self, _: usize, (): (), _: &mut Context<Self>) {
        self.moves += 1;
    }

    fn properties() -> Vec<Property<Self>> {
        vec![Property::new("few steps", 0, |steps, _, _, _| {
            *steps += 1;
            if *steps < 100 { Ok(()) } else { Err("too many".into()) }
        })]
    }
}

#[test]
fn a_property_that_counts_steps_gets_a_question_mark() {
    let checked = System::of(1, |_| Fidget { moves: 0 }).search().timeouts(1).run();
    assert_eq!(checked.judgement().sign(), Sign::Unchecked, "{checked}");
}

data! {
    enum Switch { Flicker, Set(bool) }
    /// It is on only between two messages to itself.
    #[derive(Default)]
    struct Lamp { is_on: bool, is_watched: bool }
}

impl Actor for Lamp {
    type Object = NoClients;
    type Message = Switch;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Switch::Flicker, 10.0);
    }

    fn on_message(&mut self, _: usize, message: Switch, cx: &mut Context<Self>) {
        match message {
            Switch::Flicker => {
                [true, false].into_iter().for_each(|it| cx.send(cx.node(), Switch::Set(it)))
            }
            Switch::Set(is_on) => self.is_on = is_on,
        }
    }

    fn properties() -> Vec<Property<Self>> {
        vec![Property::new("dark", (), |(), _, it, _| match it.is_on && it.is_watched {
            true => Err("it is on".into()),
            false => Ok(()),
        })]
    }

    fn service_factor(&self, _: &Switch) -> f64 {
        5.0
    }
}

#[test]
fn every_tool_sees_the_state_between_two_messages_of_a_node_to_itself() {
    let lamps = |is_watched| System::of(2, move |_| Lamp { is_on: false, is_watched });
    for system in [
        lamps(false).invariant("dark", |all| all.of::<Lamp>().all(|it| !it.is_on)),
        lamps(false).step_invariant("dark", |before: &Lamp, after| before.is_on == after.is_on),
        lamps(true),
    ] {
        let searched = system.search().timeouts(1).run().counterexample();
        for run in [searched.unwrap(), system.fuzz(1).counterexample().unwrap()] {
            assert_eq!(run.broken().unwrap().property, "dark");
            assert!(run.to_string().contains("from itself: Set(true)"), "{run}");
        }
        assert_eq!(system.outcome(&Scenario::nodes(2), 0).broken.unwrap().property, "dark");
    }
}

#[test]
fn a_cost_of_a_message_to_the_node_itself_has_a_warning() {
    let warnings = |scenario: Scenario| {
        with_doubts(|| System::of(1, |_| Lamp::default()).outcome(&scenario, 0)).1
    };
    let costly = warnings(Scenario::nodes(1).service(Distribution::deterministic(1.0)));
    assert!(costly[0].sentence.contains("sends to itself"));
    assert!(warnings(Scenario::nodes(1)).is_empty());
}

data! {
    #[derive(Default)]
    struct Hiker { boots: usize }
}

impl Actor for Hiker {
    type Object = NoClients;
    type Message = ();

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.boots = cx.read::<String>().len();
        if self.boots == 0 {
            cx.set_timer((), 10.0);
        }
    }

    fn on_message(&mut self, _: usize, (): (), cx: &mut Context<Self>) {
        self.boots = 2;
        for boot in ["left", "right"] {
            cx.write(boot.to_owned());
            cx.sync();
        }
    }
}

#[test]
fn an_explanation_names_the_write_that_a_crash_has_lost() {
    let system = System::of(1, |_| Hiker::default())
        .invariant("a pair", |all| all.of::<Hiker>().all(|it| it.boots != 1));
    let shown = system.search().timeouts(1).crashes(1).run().bundle();
    assert!(shown.text("text/plain").unwrap().contains("not on the disk: \"right\""));
    assert!(shown.text("text/html").unwrap().contains("is on the disk"));
}

#[test]
fn a_goal_gets_neither_a_tick_nor_a_cross() {
    let sign = |boots| {
        let game = System::of(1, |_| Hiker::default())
            .goal("boots", move |all, _| all.of::<Hiker>().any(|it| it.boots == boots));
        let checked = game.search().timeouts(1).run();
        assert!(checked.example().is_none_or(|run| run.sign() == Sign::Reached));
        (checked.judgement().sign().mark(), checked.holds())
    };
    assert_eq!([sign(2), sign(3)], [('⚑', true), ('⚐', false)]);
}

#[test]
fn requests_that_nobody_can_answer_are_not_multiplied() {
    let checked = System::of(3, Raft::new).search().safety_only().limit(30_000).run();
    let without_leader = checked.searches().iter().filter(|it| it.bounds.timeouts == 0);
    assert!(without_leader.map(|it| it.bounds.requests).all(|it| it <= 2), "{checked}");
}

data! { struct Sleeper { naps: usize } }

impl Actor for Sleeper {
    type Object = NoClients;
    type Message = ();

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer((), 10.0);
    }

    fn on_message(&mut self, _: usize, (): (), cx: &mut Context<Self>) {
        self.naps += 1;
        cx.set_timer((), 10.0);
    }
}

#[test]
fn the_causes_of_a_long_run_leave_out_the_steps_of_a_bystander() {
    let system = System::of(2, |_| Sleeper { naps: 0 })
        .invariant("awake", |all| all.get::<Sleeper>(1).is_none_or(|it| it.naps == 0));
    let run = system.replay(&("node 0 times out: ()\n".repeat(600) + "node 1 times out: ()"));
    let (causes, warnings) = with_doubts(|| run.causes());
    assert!(causes == [600] && warnings.is_empty(), "{causes:?}");
}
