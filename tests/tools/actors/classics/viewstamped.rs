//! Viewstamped Replication of a register (Liskov and Cowling, 2012). As published, a backup that hears of a later view
//! cuts its log back before the state of that view has come, which can lose an acknowledged write (Vanlightly, 2022).

use super::verdicts::{LINEARIZABLE, assert_replays};
use pillars_models::data;
use pillars_models::tools::actor::*;
use pillars_models::tools::cluster::Request;
use pillars_models::tools::consistency::{RegisterCall, RegisterReply, RegisterSpec};
use pillars_models::tools::fuzz::FaultKind;

const NODES: usize = 3;

data! {
    #[derive(Default)]
    struct Log { normal_in: usize, calls: Vec<(Request, RegisterCall)>, committed: usize }
    enum Body {
        Idle,
        Silence,
        Call(Request, RegisterCall),
        Prepare { at: usize, call: Option<(Request, RegisterCall)> },
        Has(usize),
        Change,
        Offer(Log),
        GetState,
        State(Log),
    }
    #[derive(Default)]
    struct Member { cuts_early: bool, view: usize, log: Log }
}

/// Each message has the view of its sender. Timers have view 0.
type Message = (usize, Body);

impl Member {
    fn is_normal(&self) -> bool {
        self.log.normal_in == self.view
    }

    fn is_primary(&self, cx: &Context<Self>) -> bool {
        self.is_normal() && self.view % NODES == cx.node()
    }

    fn enter(&mut self, view: usize, log: Log, cx: &mut Context<Self>) {
        (self.view, self.log) = (view, Log { normal_in: view, ..log });
        self.on_start(cx);
    }

    fn begin_change(&mut self, view: usize, cx: &mut Context<Self>) {
        self.view = view;
        cx.broadcast((view, Body::Change));
        self.on_start(cx);
    }

    fn commit(&mut self, length: usize, cx: &mut Context<Self>) {
        let mut value = None;
        for (at, (request, call)) in self.log.calls.iter().enumerate().take(length) {
            let reply = match call {
                RegisterCall::Write(written) => {
                    value = Some(*written);
                    RegisterReply::Written
                }
                _ => RegisterReply::Value(value),
            };
            if at >= self.log.committed {
                self.log.committed = at + 1;
                cx.reply(*request, reply);
            }
        }
    }

    fn as_primary(&mut self, from: usize, body: Body, cx: &mut Context<Self>) {
        match body {
            Body::Has(length) => self.commit(length, cx),
            Body::GetState => cx.send(from, (self.view, Body::State(self.log.clone()))),
            Body::Call(id, call) if self.log.calls.iter().all(|it| it.0 != id) => {
                let at = self.log.calls.len();
                self.log.calls.push((id, call));
                cx.broadcast((self.view, Body::Prepare { at, call: Some((id, call)) }));
            }
            _ => {}
        }
    }
}

impl Actor for Member {
    type Object = RegisterSpec;
    type Message = Message;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.cancel_timer((0, Body::Idle));
        cx.cancel_timer((0, Body::Silence));
        match self.is_primary(cx) {
            true => cx.set_timer((0, Body::Idle), 40.0),
            false => cx.set_timer((0, Body::Silence), 120.0..300.0),
        }
    }

    fn on_request(&mut self, id: Request, call: RegisterCall, cx: &mut Context<Self>) {
        match call {
            RegisterCall::CompareAndSet(..) => cx.refuse(id),
            _ => cx.send(self.view % NODES, (self.view, Body::Call(id, call))),
        }
    }

    fn on_message(&mut self, from: usize, (view, body): Message, cx: &mut Context<Self>) {
        match body {
            Body::Silence => self.begin_change(self.view + 1, cx),
            Body::Idle => {
                cx.broadcast((self.view, Body::Prepare { at: self.log.calls.len(), call: None }));
                self.on_start(cx);
            }
            _ if view < self.view => {}
            Body::Prepare { at, call } => {
                if view > self.view && self.is_normal() && self.cuts_early {
                    self.log.calls.truncate(self.log.committed);
                    self.enter(view, self.log.clone(), cx);
                }
                if view != self.log.normal_in || at > self.log.calls.len() {
                    return cx.send(from, (view, Body::GetState));
                }
                self.log.calls.extend(call.filter(|_| at == self.log.calls.len()));
                cx.send(from, (view, Body::Has(self.log.calls.len())));
                self.on_start(cx);
            }
            Body::Change => {
                if view > self.view {
                    self.begin_change(view, cx);
                }
                if !self.is_normal() && view % NODES != cx.node() {
                    cx.send(view % NODES, (view, Body::Offer(self.log.clone())));
                }
            }
            // The new primary and one other node are a majority.
            Body::Offer(offered) if view > self.log.normal_in => {
                let rank = |log: &Log| (log.normal_in, log.calls.len());
                let best =
                    if rank(&offered) > rank(&self.log) { offered } else { self.log.clone() };
                self.enter(view, best, cx);
                cx.broadcast((view, Body::State(self.log.clone())));
            }
            Body::State(log)
                if view > self.log.normal_in || log.calls.len() > self.log.calls.len() =>
            {
                self.enter(view, log, cx);
                cx.send(from, (view, Body::Has(self.log.calls.len())));
            }
            _ if view == self.view && self.is_primary(cx) => self.as_primary(from, body, cx),
            _ => {}
        }
    }
}

fn system(cuts_early: bool) -> System<RegisterSpec> {
    System::of(NODES, move |_| Member { cuts_early, ..Member::default() })
        .without(FaultKind::Restart)
}

#[test]
fn both_tools_find_the_write_that_state_transfer_loses() {
    let wrong = system(true);
    for found in [wrong.fuzz(1).counterexample(), wrong.model_check().counterexample()] {
        assert_replays(&wrong, &found.expect("the mistake is found"), LINEARIZABLE);
    }
}

#[test]
fn a_backup_that_keeps_its_log_loses_none() {
    let (checked, fuzzed) = (system(false).search().limit(400_000).run(), system(false).fuzz(1));
    assert!(checked.counterexample().is_none(), "{checked}");
    assert!(fuzzed.holds(), "{:?}", fuzzed.counterexample());
}
