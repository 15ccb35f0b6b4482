//! The checkers' clients make every kind of call, with values in no order.

use super::signs::both;
use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::cluster::Request;
use pillars_models::tools::consistency::*;
use pillars_models::tools::fuzz::{Consistency, FaultKind};
use std::collections::BTreeSet;

data! {
    #[derive(Copy)]
    enum Flaw { Nothing, Refuses, Ignores, Panics, AlwaysSucceeds, NeverSucceeds, KeepsLargest }
    struct Cell { flaw: Flaw, value: Option<i64> }
    struct Members { flaw: Flaw, all: BTreeSet<i64> }
    struct Sum { least: i64, most: i64, total: i64 }
}
use Flaw::*;

impl Actor for Cell {
    type Object = RegisterSpec;
    type Message = ();

    fn on_request(&mut self, id: Request, call: RegisterCall, cx: &mut Context<Self>) {
        let (value, reply) = match (call, self.flaw) {
            (RegisterCall::Read, _) => (self.value, RegisterReply::Value(self.value)),
            (RegisterCall::Write(new), KeepsLargest) => {
                (self.value.max(Some(new)), RegisterReply::Written)
            }
            (RegisterCall::Write(new), _) => (Some(new), RegisterReply::Written),
            (_, Refuses | KeepsLargest) => return cx.refuse(id),
            (_, Ignores) => return,
            (_, Panics) => todo!(),
            (RegisterCall::CompareAndSet(old, new), flaw) => {
                let swaps = flaw == AlwaysSucceeds || flaw == Nothing && self.value == Some(old);
                (if swaps { Some(new) } else { self.value }, RegisterReply::Swapped(swaps))
            }
        };
        self.value = value;
        cx.reply(id, reply);
    }

    fn on_message(&mut self, _: usize, (): (), _: &mut Context<Self>) {}
}

impl Actor for Members {
    type Object = SetSpec;
    type Message = ();

    fn on_request(&mut self, id: Request, call: SetCall, cx: &mut Context<Self>) {
        match (call, self.flaw) {
            (SetCall::Read, _) => return cx.reply(id, SetReply::Elements(self.all.clone())),
            (SetCall::Contains(it), flaw) => {
                return cx.reply(
                    id,
                    SetReply::Contained(flaw == AlwaysSucceeds || self.all.contains(&it)),
                );
            }
            (SetCall::Add(it), _) => _ = self.all.insert(it),
            (_, Refuses) => return cx.refuse(id),
            (_, Panics) => todo!(),
            (_, NeverSucceeds) => {}
            (SetCall::Remove(it), _) => _ = self.all.remove(&it),
        }
        cx.reply(id, SetReply::Changed);
    }

    fn on_message(&mut self, _: usize, (): (), _: &mut Context<Self>) {}
}

impl Actor for Sum {
    type Object = CounterSpec;
    type Message = ();

    fn on_request(&mut self, id: Request, call: CounterCall, cx: &mut Context<Self>) {
        let CounterCall::Add(amount) = call else {
            return cx.reply(id, CounterReply::Value(self.total));
        };
        self.total += amount.clamp(self.least, self.most);
        cx.reply(id, CounterReply::Added);
    }

    fn on_message(&mut self, _: usize, (): (), _: &mut Context<Self>) {}
}

fn cell(flaw: Flaw) -> System<RegisterSpec> {
    System::of(1, move |_| Cell { flaw, value: None }).without(FaultKind::Crash)
}

fn members(flaw: Flaw) -> System<SetSpec> {
    System::of(1, move |_| Members { flaw, all: BTreeSet::new() }).without(FaultKind::Crash)
}

/// Both tools give a tick, and name what they have left out.
fn passes<O: Service>(system: &System<O>, left_out: Option<&str>) {
    let (checked, fuzzed) = (system.search().requests(3).run(), system.fuzz(2));
    assert!(checked.holds() && fuzzed.holds(), "{checked}\n{fuzzed:?}");
    assert_eq!(fuzzed.left_out(), left_out);
    assert_eq!(
        checked.verdict().split_once("Not checked: ").map(|it| it.1.trim_end_matches('.')),
        left_out
    );
}

#[tier::full(library)]
fn a_mistake_in_any_kind_of_call_is_found() {
    for flaw in [Ignores, Panics, AlwaysSucceeds, NeverSucceeds, KeepsLargest] {
        both(&cell(flaw));
    }
    for flaw in [Panics, AlwaysSucceeds, NeverSucceeds] {
        both(&members(flaw));
    }
    passes(&cell(Nothing), None);
    passes(&members(Nothing), None);
}

#[test]
fn a_refused_kind_is_left_out_by_name() {
    passes(&cell(Refuses), Some("the protocol refuses “cas”"));
    passes(&members(Refuses), Some("the protocol refuses “remove”"));
    assert!(!cell(Ignores).search().requests(2).safety_only().run().holds());
}

#[test]
fn the_advice_omits_the_kind() {
    let advice = ".calls(|n| vec![SetCall::Add(n as i64), SetCall::Read])";
    assert!(members(Panics).search().requests(1).run().verdict().contains(advice));
    assert!(members(Panics).fuzz(1).mistakes[0].what.contains(advice));
    let advised = members(Panics).calls(|n| vec![SetCall::Add(n as i64), SetCall::Read]);
    passes(&advised, Some("`calls` omits “contains” and “remove”"));
}

#[test]
fn a_counter_gets_several_amounts_and_the_subtractions_of_its_calls() {
    let sum = |least, most| {
        System::of(1, move |_| Sum { least, most, total: 0 }).without(FaultKind::Crash)
    };
    let calls = |_| vec![CounterCall::Add(1), CounterCall::Add(-1), CounterCall::Read];
    both(&sum(1, 1));
    passes(&sum(0, 99), None);
    both(&sum(0, 99).calls(calls));
    passes(&sum(-99, 99).calls(calls).keeps_updates(), None);
    assert!(!sum(0, 99).calls(|_| vec![]).fuzz(1).holds());
}

#[test]
fn agreement_alone_does_not_keep_updates() {
    let eventual = Consistency::Eventual;
    let forgetful = || System::of(1, |_| Cell { flaw: Nothing, value: None }).consistency(eventual);
    passes(&forgetful(), None);
    for run in both(&forgetful().keeps_updates())
        .iter()
        .chain(&both(&members(NeverSucceeds).consistency(eventual).keeps_updates()))
    {
        assert_eq!(run.broken().unwrap().property, "no acknowledged update is lost");
    }
    passes(&cell(Nothing).keeps_updates(), None);
    passes(&members(Nothing).keeps_updates(), None);
}

data! {
    /// Sends every change to the other nodes, except perhaps removals.
    struct Mirror { sends_removals: bool, all: BTreeSet<i64> }
}

impl Actor for Mirror {
    type Object = SetSpec;
    type Message = (Option<Request>, SetCall);

    fn on_request(&mut self, id: Request, call: SetCall, cx: &mut Context<Self>) {
        match call {
            SetCall::Read => cx.reply(id, SetReply::Elements(self.all.clone())),
            SetCall::Contains(it) => cx.reply(id, SetReply::Contained(self.all.contains(&it))),
            change => cx.send(0, (Some(id), change)),
        }
    }

    fn on_message(&mut self, _: usize, (id, call): Self::Message, cx: &mut Context<Self>) {
        let is_sent = match call {
            SetCall::Add(it) => self.all.insert(it),
            SetCall::Remove(it) => self.all.remove(&it) && self.sends_removals,
            _ => false,
        };
        let Some(id) = id else { return };
        if is_sent {
            cx.broadcast((None, call));
        }
        cx.reply(id, SetReply::Changed);
    }
}

#[test]
fn a_removal_that_does_not_spread_is_found_among_five_nodes() {
    use FaultKind::*;
    let mirrors = |sends_removals| {
        let system = System::of(5, move |_| Mirror { sends_removals, all: BTreeSet::new() });
        [Crash, Loss, Duplication, Reordering]
            .into_iter()
            .fold(system, System::without)
            .consistency(Consistency::Eventual)
    };
    both(&mirrors(false));
    assert!(mirrors(true).search().limit(100_000).run().holds() && mirrors(true).fuzz(3).holds());
}
