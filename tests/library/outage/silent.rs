//! Outages in which requests are still answered, and timers that decide the outcome only after the watch.

use super::{decides_nothing, finds, passes, says};
use pillars::prelude::*;

data! {
    enum Note { Ask(Request), Told(Request), Copy(u64, i64), Renew, Granted, Expire, Retry }

    /// How the front goes wrong when a message is lost.
    #[derive(Copy)]
    enum Flaw { StopsCopying, StopsRenewing, Expires, Leaks, Rests }

    struct Front { flaw: Flaw, value: Option<i64>, version: u64, open: usize, is_closed: bool }
    struct Back { version: u64 }
}

impl Actor for Front {
    type Object = RegisterSpec;
    type Message = Note;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if matches!(self.flaw, Flaw::StopsRenewing | Flaw::Expires) {
            cx.set_timer(Note::Renew, 20.0);
        }
    }

    fn on_request(&mut self, id: Request, call: RegisterCall, cx: &mut Context<Self>) {
        match (self.flaw, call) {
            _ if self.is_closed || self.open >= 10 => cx.refuse(id),
            (Flaw::Leaks | Flaw::Rests, _) => {
                self.open += 1;
                cx.send(1, Note::Ask(id));
                if self.flaw == Flaw::Rests && self.open == 10 {
                    cx.set_timer(Note::Retry, 30_000.0);
                }
            }
            (_, RegisterCall::Write(value)) => {
                cx.send(1, Note::Copy(id.number() as u64, value));
                cx.send(1, Note::Ask(id));
            }
            _ => cx.reply(id, RegisterReply::Value(self.value)),
        }
    }

    fn on_message(&mut self, _: usize, note: Note, cx: &mut Context<Self>) {
        match note {
            Note::Told(id) if self.flaw == Flaw::StopsCopying => {
                cx.reply(id, RegisterReply::Written)
            }
            Note::Told(id) => {
                self.open = self.open.saturating_sub(1);
                cx.reply(id, RegisterReply::Value(None));
            }
            Note::Copy(version, value) if version == self.version + 1 => {
                (self.version, self.value) = (version, Some(value));
            }
            Note::Renew => cx.send(1, Note::Renew),
            Note::Granted => {
                cx.set_timer(Note::Renew, 20.0);
                if self.flaw == Flaw::Expires {
                    cx.set_timer(Note::Expire, 60_000.0);
                }
            }
            Note::Expire => self.is_closed = true,
            Note::Retry => self.open = 0,
            _ => {}
        }
    }
}

impl Actor for Back {
    type Object = RegisterSpec;
    type Message = Note;

    fn on_message(&mut self, from: usize, note: Note, cx: &mut Context<Self>) {
        match note {
            Note::Ask(id) => cx.send(from, Note::Told(id)),
            Note::Renew => cx.send(from, Note::Granted),
            Note::Copy(_, value) => {
                self.version += 1;
                cx.send(from, Note::Copy(self.version, value));
            }
            _ => {}
        }
    }
}

fn search(flaw: Flaw) -> OutageSearch {
    let front = move |_| Front { flaw, value: None, version: 0, open: 0, is_closed: false };
    let system = System::new().role("front", 1, front).role("back", 1, |_| Back { version: 0 });
    let reads = if flaw == Flaw::StopsCopying { 0.8 } else { 1.0 };
    let scenario = Scenario::nodes(2).arrivals(Arrivals::poisson(0.1)).reads(reads).timeout(50.0);
    let finder = system.without(FaultKind::Reordering).outage_finder(&scenario);
    finder.kinds(&["partition"]).longest_fault(400.0).watch(4000.0).run(1)
}

#[test]
fn reads_that_stay_stale_are_an_outage() {
    finds(&search(Flaw::StopsCopying), "of the responses are stale, compared with");
}

#[test]
fn a_periodic_timer_that_has_stopped_gets_no_tick() {
    decides_nothing(&search(Flaw::StopsRenewing), "the timer “Renew” has stopped firing");
}

#[test]
fn the_search_waits_for_a_pending_timer() {
    finds(&search(Flaw::Expires), "The timer “Expire” is due");
    let healthy = search(Flaw::Rests);
    passes(&healthy);
    assert!(healthy.verdict().contains("the timer “Retry” has fired"), "{healthy}");
}

#[test]
fn refusals_and_work_that_has_dried_up_are_named() {
    let leak = search(Flaw::Leaks);
    finds(&leak, "of the requests, and refused 0 % before the fault");
    says(&leak, "“Ask” and “Told” messages a second before the fault, and now");
}
