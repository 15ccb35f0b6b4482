//! Carries out the orders of the adversary of swarm testing.

use super::archive::Envelope;
use super::event::Event;
use super::machine::Machine;
use super::pace::Pace;
use super::saboteur::{Order, Saboteur};

impl<'a> Machine<'a> {
    /// Lets the adversary decide the fate of a message, and returns the number of copies that may arrive.
    pub(super) fn routes(&mut self, from: usize, to: usize, message: u32, kind: u64) -> u32 {
        let (now, origin) = (self.units(), self.script.as_ref().and_then(|it| it.latest()));
        let envelope = Envelope { from, to, message, kind, origin: origin.unwrap_or_default() };
        let Some(saboteur) = &mut self.saboteur else { return 0 };
        let (copies, later) = saboteur.route(envelope, now);
        (0..copies).for_each(|_| self.delivers(envelope));
        copies + later
    }

    fn delivers(&mut self, Envelope { from, to, message, origin, .. }: Envelope) {
        let Pace { unit, network, .. } = self.scenario.pace;
        let lag = self.saboteur.as_mut().map_or(0.0, |saboteur| saboteur.lag());
        let delay = network * self.latency.next() + unit * lag;
        self.transmits(from, to, message, delay);
        if let Some(script) = &mut self.script {
            script.scheduled_for(origin, self.calendar.scheduled());
        }
    }

    /// Lets the adversary react at the present time, if there is one, and carries out its orders.
    #[inline]
    pub fn sabotages(&mut self, react: impl FnOnce(&mut Saboteur<'a>, f64)) {
        let (now, unit) = (self.now(), self.scenario.pace.unit);
        let Some(saboteur) = &mut self.saboteur else { return };
        react(saboteur, now / unit);
        for order in std::mem::take(&mut saboteur.orders) {
            match order {
                Order::Deliver(envelope) => self.delivers(envelope),
                Order::Crash { node, after, lasts } => {
                    let crash = Event::Crash { node: node as u16, lasts: unit * lasts };
                    self.calendar.schedule(unit * after, crash);
                }
                Order::Pause { node, lasts } => {
                    self.nodes[node].paused = self.nodes[node].paused.max(now + unit * lasts);
                }
                Order::Ask { client, reads, after } => {
                    self.calendar.schedule(unit * after, Event::Client(client as u32, reads));
                }
                Order::Wake(after) => self.calendar.schedule(unit * after, Event::Wakes),
            }
        }
    }
}
