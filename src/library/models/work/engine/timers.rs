//! What happens in a queue between its arrivals and its departures.

use super::{AWAY, Engine, QUEUE, Server, State, Timer};
use crate::discipline::Waiting;
use crate::run::{Outcome, Visit};
use pillars_core::recording::{Change, Job, Witness};
use pillars_core::sim::time::{Precedence, SimTime};

impl<W: Waiting, F: FnMut(&Visit), T: Witness> Engine<'_, W, F, T> {
    #[inline]
    pub(super) fn set_timer(&mut self, delay: f64, timer: Timer) {
        let precedence = match timer {
            Timer::Breaks(_) | Timer::IsRepaired(_) | Timer::Shift(_) => Precedence::Fault,
            Timer::LosesPatience { .. } => Precedence::Limit,
            Timer::ComesAgain(_) => Precedence::Retry,
        };
        self.timers.insert(self.now.after(delay), precedence, timer);
    }

    pub(super) fn expires(&mut self, event: Timer) {
        match event {
            Timer::LosesPatience { place, version } => {
                let at = &self.places[place as usize];
                if at.version != version || at.state != State::Waits {
                    return;
                }
                let (customer, entered) = (at.customer, at.entered);
                let state = if self.waiting.gone(place) { State::Free } else { State::Gone };
                self.waits -= 1;
                self.tell(QUEUE, customer, Change::GivesUp);
                self.leaves(place, state);
                self.turned_away(customer, Outcome::Abandoned, entered);
            }
            Timer::ComesAgain(at) => {
                self.home.push(at);
                let customer = self.away[at as usize];
                self.tell(AWAY, customer, Change::Finishes);
                self.enters(customer);
            }
            Timer::Shift(servers) => {
                self.idle.retain(|server| *server < servers);
                for server in std::mem::replace(&mut self.on_duty, servers)..servers {
                    if matches!(self.servers[server as usize], Server { job: None, is_down: false })
                    {
                        self.takes_next(server);
                    }
                }
            }
            Timer::Breaks(server) => {
                self.witness.sees(self.now.clock(), QUEUE, Job::default(), Change::Breaks(server));
                self.servers[server as usize].is_down = true;
                self.idle.retain(|other| *other != server);
                if let Some(place) = self.servers[server as usize].job {
                    // The customer stays there until the server is repaired.
                    let left = self.left_at(server, &self.places[place as usize].customer);
                    self.places[place as usize].customer.left = left;
                    self.departures.set(server as usize, SimTime::NEVER);
                    self.busy -= 1;
                }
                if let Some((_, repair)) = &self.queue.breakdowns {
                    let time = repair.sample(&mut self.streams.breakdowns);
                    self.set_timer(time, Timer::IsRepaired(server));
                }
            }
            Timer::IsRepaired(server) => {
                self.witness.sees(
                    self.now.clock(),
                    QUEUE,
                    Job::default(),
                    Change::IsRepaired(server),
                );
                self.servers[server as usize].is_down = false;
                match self.servers[server as usize].job.take() {
                    // Customers that arrived in the meantime may have precedence.
                    Some(place) if self.queue.discipline.is_preemptive() => {
                        self.waits_again(place);
                        self.takes_next(server);
                    }
                    Some(place) => self.begins(place, server),
                    None => self.takes_next(server),
                }
                if let Some((up, _)) = &self.queue.breakdowns {
                    let time = up.sample(&mut self.streams.breakdowns);
                    self.set_timer(time, Timer::Breaks(server));
                }
            }
        }
    }
}
