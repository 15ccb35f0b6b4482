//! The clients of a run: when they ask, and when they give up.

use super::Run;
use crate::cluster::outcome::Asked;
use crate::cluster::recording::Cause;
use crate::cluster::workload::Mix;

/// A client: the request that it waits for, and the number of final requests that it has made.
#[derive(Clone, Default)]
pub(super) struct Client {
    pub waits: Option<usize>,
    /// The request that it is repeating, if it is.
    pub retry: Option<Retry>,
    /// The time at which it made its latest request.
    began: f64,
    pub finals: usize,
    /// The number of its final reads that have failed since the last response.
    pub failures: usize,
    pub is_done: bool,
}

impl Client {
    /// One that makes no final reads.
    pub fn visitor() -> Self {
        Self { is_done: true, ..Self::default() }
    }
}

/// A request whose attempts have failed so far.
#[derive(Clone, Default)]
pub(super) struct Retry {
    /// The number of its latest attempt.
    pub attempt: usize,
    pub count: u32,
    pub delay: f64,
    pub tried: Vec<usize>,
}

impl Run<'_> {
    /// Passes the replies and refusals of a step to the clients that wait. Returns whether one got a reply.
    #[inline]
    pub(super) fn answers(&mut self) -> bool {
        let (now, mut has_answered) = (self.machine.now(), false);
        for at in 0..self.turn.replies.len() {
            let client = self.waiting_for(self.turn.replies[at]);
            // The final reads are few, and their measures need them whole.
            if client.is_some() && self.scenario.packs_reads && self.settled.is_none() {
                self.nodes.clients().packs(self.turn.replies[at], self.turn.node);
            }
            self.nodes.clients().returns(client, now);
            if let Some(client) = client {
                has_answered = true;
                self.clients[client].failures = 0;
                self.records_answer(self.turn.replies[at]);
                self.goes_on(client);
            }
        }
        for at in 0..self.turn.refusals.len() {
            if let Some(client) = self.waiting_for(self.turn.refusals[at]) {
                self.nodes.clients().fails(client, now);
                self.records_answer(self.turn.refusals[at]);
                self.has_failed(client);
            }
        }
        self.turn.replies.clear();
        self.turn.refusals.clear();
        has_answered
    }

    fn records_answer(&mut self, request: usize) {
        if let Some(recorder) = &mut self.machine.recorder {
            recorder.answers(request);
        }
    }

    /// The client that waits for the answer to this request, if one does.
    fn waiting_for(&self, request: usize) -> Option<usize> {
        let (client, _) = *self.requests.get(request)?;
        (self.clients[client].waits == Some(request)).then_some(client)
    }

    /// Schedules a client's next request after its operation has ended.
    pub(super) fn goes_on(&mut self, client: usize) {
        self.clients[client].waits = None;
        self.clients[client].retry = None;
        if client >= self.scenario.clients {
            return self.leaves(client);
        }
        let delay = match self.settled {
            None => return self.ask_after_thinking(client),
            Some(_) if self.changes.is_some() => self.before_change(),
            Some(_) => 0.0,
        };
        self.machine.ask_after(delay, client);
    }

    /// Ends a request that has failed for good, or for which the system lists no call.
    pub(super) fn abandon_request(&mut self, client: usize) {
        let (scenario, state) = (self.scenario, &mut self.clients[client]);
        let is_instant = scenario.demand.has_no_think && state.began == self.machine.now();
        if self.settled.is_some() {
            self.count_final_failure(client);
        } else if is_instant && client < scenario.clients {
            // If the client sent its next request at once, that would fail too, and time would stand still.
            (state.waits, state.retry) = (None, None);
            return self.machine.ask_after(scenario.timeout, client);
        }
        self.goes_on(client);
    }

    pub(super) fn ask_after_thinking(&mut self, client: usize) {
        let think = self.scenario.think * self.thinking.exponential();
        let delay = self.scenario.demand.rates.delay(self.machine.now(), think);
        // The delay is infinite if the load stays at 0.
        if delay.is_finite() {
            self.machine.ask_after(delay, client);
        }
    }

    pub(super) fn asks(&mut self, client: usize, reads: Option<bool>) {
        let (scenario, now) = (self.scenario, self.machine.now());
        let Some(state) =
            self.clients.get_mut(client).filter(|it| it.waits.is_none() && it.retry.is_none())
        else {
            return;
        };
        let is_final = self.settled.is_some();
        state.began = now;
        if is_final && (state.is_done || state.finals == self.finals + self.changes.unwrap_or(0)) {
            state.is_done = true;
            return self.begins_changes();
        } else if is_final {
            self.nodes.clients().invoke_final(client, state.finals, now);
            state.finals += 1;
        } else if self.machine.has_reached(scenario.until) {
            return;
        } else {
            let has_call = self.nodes.clients().invoke(
                client,
                self.made,
                Mix::of(scenario, reads),
                &mut self.mix,
                now,
            );
            self.made += 1;
            if !has_call {
                return self.abandon_request(client);
            }
            if let Some(budget) = &mut self.retry_budget {
                budget.deposit();
            }
        }
        self.attempts(
            client,
            Asked { node: client % scenario.clients % scenario.roles[0], is_final },
        );
    }

    /// Sends the call that a client has just invoked.
    pub(super) fn attempts(&mut self, client: usize, asked: Asked) {
        let (scenario, request, Asked { node, is_final }) =
            (self.scenario, self.requests.len(), asked);
        self.check_attempts();
        self.requests.push((client, asked));
        self.clients[client].waits = Some(request);
        if self.machine.is_down(node) {
            return self.rejects(request);
        }
        self.machine.call(node, request);
        if scenario.patience.is_none() {
            let timeout = scenario.final_timeout.filter(|_| is_final).unwrap_or(scenario.timeout);
            self.machine.give_up_after(timeout, request);
        }
    }

    /// A request fails at once and has no effect, because its node is down, is full or has shed it.
    pub(super) fn rejects(&mut self, request: usize) {
        let (Some(client), now) = (self.waiting_for(request), self.machine.now()) else { return };
        self.nodes.clients().fails(client, now);
        if let Some(recorder) = &mut self.machine.recorder {
            recorder.begins(
                now,
                self.requests[request].1.node,
                Cause::Call(request, String::new()),
            );
            recorder.answers(request);
        }
        self.has_failed(client);
    }

    pub(super) fn gives_up(&mut self, request: usize) {
        if let Some(client) = self.waiting_for(request) {
            let now = self.machine.now();
            self.nodes.clients().times_out(client, now);
            if let Some(recorder) = &mut self.machine.recorder {
                recorder.begins(now, 0, Cause::GivingUp(client));
            }
            self.has_failed(client);
        }
    }

    /// How long a client waits with its final reads. If they could abort each other, the clients take turns.
    pub(super) fn turn_of(&mut self, client: usize) -> f64 {
        let before = if self.nodes.clients().may_abort() { client * self.finals } else { 0 };
        before as f64 * self.final_turn()
    }

    /// The longest time that a final request takes.
    pub(super) fn final_turn(&self) -> f64 {
        self.scenario.final_timeout.unwrap_or(self.scenario.timeout) + self.scenario.pace.unit
    }

    /// When all final reads are done, lets one client make a change of each kind.
    fn begins_changes(&mut self) {
        let scenario = self.scenario;
        let is_due = self.changes.is_none() && self.clients.iter().all(|it| it.is_done);
        let Some(has_conditional) = scenario.final_changes.filter(|_| is_due) else { return };
        let changes = self.nodes.clients().final_changes(self.made, scenario.keys, has_conditional);
        let client = scenario.seed as usize % self.clients.len().min(scenario.roles[0]);
        (self.changes, self.clients[client].is_done) = (Some(changes), false);
        let delay = self.before_change();
        self.machine.ask_after(delay, client);
    }

    /// How long a final change waits. A transaction may hold its locks for a while after its reply.
    pub(super) fn before_change(&mut self) -> f64 {
        if self.nodes.clients().may_abort() { self.final_turn() } else { 0.0 }
    }
}
