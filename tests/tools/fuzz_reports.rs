//! The fuzzer's reports lead to the cause of a failure.

use pillars_models::data;
use pillars_models::stores::{Abd, LastWriterWins};
use pillars_models::tools::actor::{Actor, Context, Fuzzed, System};
use pillars_models::tools::cluster::{LogEntry, Request};
use pillars_models::tools::consistency::{RegisterCall, RegisterReply, RegisterSpec};
use pillars_models::tools::interrupt::tick;

data! {
    #[derive(Copy)]
    enum Habit {
        Forgets,
        Panics,
        Loops,
        Floods,
        FallsSilent,
    }

    /// A register on one node, with a bad habit.
    struct Unruly(Habit, Option<i64>);

    enum Message { Ping }
}

impl Actor for Unruly {
    type Object = RegisterSpec;
    type Message = Message;

    fn has_stable_storage(&self) -> bool {
        true
    }

    fn on_restart(&mut self, _: &mut Context<Self>) {
        self.1 = None;
    }

    fn on_request(&mut self, request: Request, call: RegisterCall, cx: &mut Context<Self>) {
        let RegisterCall::Write(value) = call else {
            return cx.reply(request, RegisterReply::Value(self.1));
        };
        match self.0 {
            Habit::Forgets => self.1 = Some(value),
            Habit::Panics => panic!("no room for {value}"),
            // The kernel puts a tick into each loop of a cell.
            Habit::Loops => loop {
                tick();
            },
            Habit::Floods | Habit::FallsSilent => return cx.broadcast(Message::Ping),
        }
        cx.reply(request, RegisterReply::Written);
    }

    fn on_message(&mut self, _: usize, _: Message, cx: &mut Context<Self>) {
        if self.0 == Habit::Floods {
            cx.broadcast(Message::Ping);
        }
    }
}

fn check(nodes: usize, habit: Habit) -> Fuzzed {
    System::of(nodes, move |_| Unruly(habit, None)).fuzz(1)
}

#[test]
fn a_lost_write_is_named_with_the_expected_value() {
    let found = check(1, Habit::Forgets);
    let (what, run) = (&found.mistakes[0].what, &found.mistakes[0].run);
    let labels: Vec<&str> = run.messages.iter().map(|it| it.label.as_str()).collect();
    let [write, _, "read", "nil"] = labels[..] else { panic!("{labels:?}") };
    let value = write.strip_prefix("write ").unwrap();
    assert!(what.starts_with("the client of node 0 gets “nil” for “read”"), "{what}");
    assert!(what.contains(&format!("where “{value}” was expected")), "{what}");
    assert!(what.contains(&format!("The reply misses “{write}”")), "{what}");
    assert_eq!(run.whiles.len(), 1);
}

#[test]
fn a_panic_is_shown_with_the_request_that_causes_it() {
    let found = check(3, Habit::Panics);
    let mistake = &found.mistakes[0];
    assert_eq!(mistake.property, "the program does not panic");
    assert!(mistake.what.contains("handles a request: no room for"), "{}", mistake.what);
    assert_eq!(mistake.run.messages.len(), 1);
}

#[test]
fn an_endless_loop_and_a_flood_end_each_trial_at_once() {
    for (habit, property, words) in [
        (Habit::Loops, "every handler returns", "has not returned"),
        (Habit::Floods, "the nodes do not flood the network", "Most of the messages are Ping"),
    ] {
        let found = check(3, habit);
        assert_eq!(found.mistakes[0].property, property);
        assert!(found.mistakes[0].what.contains(words), "{}", found.mistakes[0].what);
        assert!(found.mistakes[0].runs <= found.tried.len(), "{:?}", found.tried);
    }
}

#[test]
fn the_diagram_of_an_unanswered_request_begins_with_that_request() {
    let found = check(3, Habit::FallsSilent);
    let (what, run) = (&found.mistakes[0].what, &found.mistakes[0].run);
    let is_named = |label: &str| what.contains(&format!("“{label}”"));
    let asked = run.messages.iter().find(|it| is_named(&it.label)).expect(what).sent;
    assert!(run.messages.iter().all(|it| it.sent > asked - 1.0), "{what}");
}

data! {
    /// A register with an entry for each write. A crash loses the log, and then the register appends entries of a new term, but answers no more.
    #[derive(Default)]
    struct VolatileLog {
        values: Vec<i64>,
        has_lost_entries: bool,
    }
}

impl Actor for VolatileLog {
    type Object = RegisterSpec;
    type Message = ();

    fn has_stable_storage(&self) -> bool {
        true
    }

    fn on_restart(&mut self, _: &mut Context<Self>) {
        self.has_lost_entries |= !std::mem::take(&mut self.values).is_empty();
    }

    fn on_request(&mut self, request: Request, call: RegisterCall, cx: &mut Context<Self>) {
        match call {
            _ if self.has_lost_entries => self.values.push(0),
            RegisterCall::Write(value) => {
                self.values.push(value);
                cx.reply(request, RegisterReply::Written);
            }
            _ => cx.reply(request, RegisterReply::Value(self.values.last().copied())),
        }
    }

    fn on_message(&mut self, _: usize, (): (), _: &mut Context<Self>) {}

    fn entries(&self) -> Vec<LogEntry> {
        let term = 1 + u64::from(self.has_lost_entries);
        vec![LogEntry { term, is_committed: true }; self.values.len()]
    }
}

#[test]
fn a_missing_answer_is_traced_to_lost_entries() {
    let found = System::of(1, |_| VolatileLog::default()).fuzz(1);
    assert_eq!(found.mistakes[0].property, "committed entries are never replaced");
    assert!(found.mistakes[0].what.contains("restarted without it"), "{}", found.mistakes[0].what);
    let late = found.mistakes.iter().find(|it| it.what.contains("gets no answer")).unwrap();
    assert!(late.what.contains("restarted without"), "{}", late.what);
}

#[tier::full(library)]
fn the_report_does_not_depend_on_the_number_of_threads() {
    let reports = [1, 3].map(|threads| {
        let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap();
        let hasty = || System::of(3, |node| Abd::new(node).without_write_back()).fuzz(5);
        pool.install(|| format!("{:?} {:?}", hasty(), check(3, Habit::Floods)))
    });
    assert!(reports[0] == reports[1] && reports[0].contains("linearizable"));
}

#[test]
fn a_counterexample_is_short_and_can_be_replayed() {
    let store = System::of(3, LastWriterWins::new);
    let small = store.fuzz(1).counterexample().unwrap();
    assert!(small.steps().len() <= 4, "{small}");
    assert!(store.replay(&small.schedule()).broken().unwrap().property.contains("linearizable"));

    let panics = System::of(3, |_| Unruly(Habit::Panics, None));
    let small = panics.fuzz(1).counterexample().unwrap();
    assert!(panics.replay(&small.schedule()).broken().unwrap().what.contains("no room for"));
}
