//! The waits of processes, for time and for resources.

use super::{Demand, Engine, State, Ticket};
use crate::process::station::Place;
use crate::process::window::Stage;
use crate::recording::Change;
use crate::sim::time::Precedence;

impl Engine {
    /// Returns the ticket of a wait of `delay`, which is endless if the delay is infinite.
    pub fn sleep(&mut self, delay: f64, precedence: Precedence) -> usize {
        let ticket = self.issue(Ticket { state: State::Sleeping, ..Ticket::default() });
        self.schedule(ticket, delay, precedence);
        ticket
    }

    /// Returns the ticket of a request to a resource.
    pub fn request(&mut self, demand: Demand) -> usize {
        let (since, is_counted, state) = (self.now, self.is_counting(), State::Arriving);
        // A customer's request needs no entry of its own, because the customer is outstanding.
        let is_outstanding = self.cohort().is_none() && self.window.stage != Stage::RunOut;
        let new = Ticket { state, demand, since, is_counted, is_outstanding, ..Ticket::default() };
        let ticket = self.issue(new);
        self.outstanding += usize::from(is_outstanding);
        if let Some(filming) = &mut self.filming {
            filming.asks(since, self.running.map(|it| it.slot), ticket, demand.station);
        }

        // A request that finds all servers busy lets the other events of this instant go first, because they may
        // free a server or a place. Later requests must not overtake it.
        let station = &mut self.stations.items[demand.station];
        let may_be_freed = self.calendar.has_due_before(Precedence::Retry)
            || self.has_tied_departures && !self.ready.is_empty();
        let yields = station.arriving > 0 || may_be_freed && station.busy == station.servers;
        station.arriving += 1;
        if yields {
            self.schedule(ticket, 0.0, Precedence::Retry);
        } else {
            self.enter(ticket);
        }
        ticket
    }

    /// Gives an arriving request a server or a place in the queue, or rejects it.
    #[inline(always)]
    fn enter(&mut self, ticket: usize) {
        let (Ticket { demand, is_counted, .. }, clock) = (self.tickets[ticket], self.clock());
        let station = &mut self.stations.items[demand.station];
        if let Some(filming) = &mut self.filming {
            let change = if station.is_full() { Change::IsRejected } else { Change::Joins };
            filming.sees(self.now, ticket, change);
        }
        station.arriving -= 1;
        station.flow.arrivals += f64::from(is_counted);
        station.unanswered += 1;
        if station.is_full() {
            station.rejected += f64::from(is_counted);
            self.tickets[ticket].state = State::Refused;
            return;
        }

        station.flow.present.add(clock, 1.0);
        if station.busy < station.servers {
            self.grant(ticket);
        } else {
            let place = station.enqueue(clock, demand.priority, ticket);
            self.tickets[ticket].state = State::Queued(place);
            self.schedule(ticket, demand.patience, Precedence::Limit);
        }
    }

    /// Returns the state of a ticket, and has the running process resumed when it changes.
    pub fn watch(&mut self, ticket: usize) -> State {
        let ticket = &mut self.tickets[ticket];
        ticket.process = self.running.unwrap_or_default();
        ticket.state
    }

    /// Gives up a ticket, with its event, its place in a queue or its server.
    pub fn discard(&mut self, ticket: usize) {
        match self.tickets[ticket].state {
            // It counts as a request that has arrived and then given up.
            State::Arriving => {
                self.enter(ticket);
                return self.discard(ticket);
            }
            State::Queued(place) => self.renege(ticket, place),
            State::Serving => self.release(ticket, false),
            State::Holding => self.release(ticket, !self.is_cancelling),
            State::Sleeping | State::Done | State::Refused => {}
        }
        self.settle(ticket);
        self.tickets[ticket].event = 0;
        self.vacant_tickets.push(ticket);
    }

    fn issue(&mut self, ticket: Ticket) -> usize {
        let Some(index) = self.vacant_tickets.pop() else {
            self.tickets.push(ticket);
            return self.tickets.len() - 1;
        };
        self.tickets[index] = ticket;
        index
    }

    fn schedule(&mut self, ticket: usize, delay: f64, precedence: Precedence) {
        if delay == f64::INFINITY {
            return;
        }
        if self.calendar.later_events() > 2 * self.tickets.len() + 1_000 {
            self.purge();
        }
        self.calendar.schedule_as(delay, precedence, ticket);
        self.tickets[ticket].event = self.calendar.scheduled();
    }

    /// Removes the cancelled events. Otherwise long time limits would pile up in the calendar.
    #[cold]
    fn purge(&mut self) {
        self.calendar.retain(|event, ticket| self.tickets[*ticket].event == event);
    }

    /// Handles the next event, unless it is cancelled. Returns `None` if no event is left.
    #[inline(always)]
    pub(super) fn next_event(&mut self) -> Option<()> {
        let ticket = self.calendar.next()?;
        if self.tickets[ticket].event == self.calendar.latest() {
            self.happen(ticket);
        }
        Some(())
    }

    fn happen(&mut self, ticket: usize) {
        if self.calendar.now() > self.now {
            (self.now, self.calls, self.has_tied_departures) = (self.calendar.now(), 0, false);
            if self.window.is_timed && self.window.stage != Stage::RunOut {
                self.progress = if self.window.to.is_finite() { self.steps } else { 0 };
            }
            self.window.advance(self.calendar.present().horizon);
        }
        let Ticket { state, process, .. } = self.tickets[ticket];
        self.ready.push_back(process);
        self.tickets[ticket].state = match state {
            State::Arriving => return self.enter(ticket),
            State::Queued(place) => {
                self.renege(ticket, place);
                State::Refused
            }
            State::Serving => {
                self.release(ticket, true);
                State::Done
            }
            _ => State::Done,
        };
    }

    /// Gives a free server to a request.
    fn grant(&mut self, ticket: usize) {
        let Ticket { demand, since, is_counted, .. } = self.tickets[ticket];
        self.film(ticket, Change::Starts { server: None, work: demand.service });
        let station = &mut self.stations.items[demand.station];
        station.busy += 1;
        (station.unanswered, station.last_grant) = (0, self.now);
        if is_counted {
            station.waits.record(self.now - since);
        }
        if let Some(service) = demand.service {
            station.was_kept = true;
            self.tickets[ticket].state = State::Serving;
            self.schedule(ticket, service, Precedence::Completion);
        } else {
            (self.tickets[ticket].state, self.tickets[ticket].event) = (State::Holding, 0);
            self.settle(ticket);
        }
    }

    /// Frees the server of a request, and gives it to the next one.
    fn release(&mut self, ticket: usize, is_complete: bool) {
        let (Ticket { demand, since, is_counted, .. }, clock) =
            (self.tickets[ticket], self.clock());
        self.film(ticket, if is_complete { Change::Finishes } else { Change::GivesUp });
        let station = &mut self.stations.items[demand.station];
        station.busy -= 1;
        station.flow.present.add(clock, -1.0);
        let flow = &mut station.flow;
        flow.completions += f64::from(is_complete && self.window.stage == Stage::Observation);
        match (is_counted, is_complete) {
            (true, true) => flow.times.record(self.now - since),
            (true, false) => flow.abandoned += 1.0,
            (false, _) => {}
        }
        if let Some((_, next)) = station.queue.pop_first() {
            station.waiting.add(clock, -1.0);
            self.grant(next);
            if self.tickets[next].state == State::Holding {
                self.ready.push_back(self.tickets[next].process);
            }
        }
    }

    fn renege(&mut self, ticket: usize, place: Place) {
        let (Ticket { demand, is_counted, .. }, clock) = (self.tickets[ticket], self.clock());
        self.film(ticket, Change::GivesUp);
        let station = &mut self.stations.items[demand.station];
        station.queue.remove(&place);
        station.waiting.add(clock, -1.0);
        station.flow.present.add(clock, -1.0);
        station.flow.abandoned += f64::from(is_counted);
    }

    fn settle(&mut self, ticket: usize) {
        if std::mem::take(&mut self.tickets[ticket].is_outstanding) {
            self.settle_outstanding();
        }
    }
}
