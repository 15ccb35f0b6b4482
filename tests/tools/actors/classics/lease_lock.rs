//! A lock that expires, and a store that must not take a write from an earlier holder.

use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::fuzz::*;

const IN_ORDER: &str = "no write follows one of a later holder";

data! {
    enum Message { Try, Acquire, Grant(u8), Expire, Finish(u8), Write(u8) }
    struct Worker { lease: u32 }
    /// It tells the end of a lease by a timer, or by its clock in whole milliseconds.
    #[derive(Default)]
    struct Lock { lease: u32, reads_clock: bool, token: u8, is_held: bool, until: u64 }
    #[derive(Default)]
    struct Store { fences: bool, highest: u8, latest: u8 }
}

const LOCK: usize = 2;
const STORE: usize = 3;

/// The number of leases that are granted.
const TOKENS: u8 = 3;

impl Actor for Worker {
    type Object = NoClients;
    type Message = Message;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Message::Try, f64::from(self.lease) / 2.0);
    }

    fn on_message(&mut self, _: usize, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Try => {
                cx.send(LOCK, Message::Acquire);
                self.on_start(cx);
            }
            Message::Grant(token) => {
                cx.set_timer(Message::Finish(token), f64::from(self.lease) / 4.0)
            }
            Message::Finish(token) => cx.send(STORE, Message::Write(token)),
            _ => {}
        }
    }
}

impl Actor for Lock {
    type Object = NoClients;
    type Message = Message;

    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        if message == Message::Expire || self.reads_clock && cx.now() as u64 >= self.until {
            self.is_held = false;
        }
        if message == Message::Acquire && !self.is_held && self.token < TOKENS {
            (self.is_held, self.token) = (true, self.token + 1);
            cx.send(from, Message::Grant(self.token));
            match self.reads_clock {
                true => self.until = cx.now() as u64 + u64::from(self.lease),
                false => cx.set_timer(Message::Expire, f64::from(self.lease)),
            }
        }
    }
}

impl Actor for Store {
    type Object = NoClients;
    type Message = Message;

    fn on_message(&mut self, _: usize, message: Message, _: &mut Context<Self>) {
        if let Message::Write(token) = message
            && (token >= self.highest || !self.fences)
        {
            (self.latest, self.highest) = (token, self.highest.max(token));
        }
    }
}

fn system(lease: f64, reads_clock: bool, fences: bool) -> System<NoClients> {
    let lease = lease as u32;
    System::new()
        .role("worker", 2, move |_| Worker { lease })
        .role("lock", 1, move |_| Lock { lease, reads_clock, ..Lock::default() })
        .role("store", 1, move |_| Store { fences, ..Store::default() })
        .without(FaultKind::Crash)
        .invariant(IN_ORDER, |nodes| nodes.of::<Store>().all(|it| it.latest == it.highest))
        .sometimes("a second holder writes", |nodes| nodes.of::<Store>().any(|it| it.latest > 1))
}

cases! {
    fenced: holds(|unit| system(100.0 * unit, false, true));
    unfenced: breaks(IN_ORDER, |unit| system(100.0 * unit, false, false));
    fenced_by_the_clock: passes_fuzz(|unit| system(10_000.0 * unit, true, true));
    unfenced_by_the_clock: fails_fuzz(IN_ORDER, |unit| system(10_000.0 * unit, true, false));
}

#[test]
#[should_panic(expected = "reads a clock")]
fn the_model_checker_refuses_a_clock() {
    system(100.0, true, false).model_check();
}
