//! The faults of a run: those that the adversary adds, and what each does when it begins and ends.

use super::Machine;
use super::event::Event;
use crate::cluster::faults::{Envelope, Fault, Order, Pace, SwarmAdversary, Wish};
use crate::cluster::recording::Cause;
use crate::cluster::script::{Happens, Script};

impl Machine<'_> {
    /// Lets the adversary react, if there is one. `asked` is the node that has just received a client's request, and
    /// `answered` is the node that has just answered one.
    #[inline]
    pub fn reacts(&mut self, asked: Option<usize>, answered: Option<usize>) {
        if self.adversary.is_some() && !matches!(self.script.as_deref(), Some(Script::Follows(_))) {
            self.strikes(asked, answered);
        }
    }

    fn strikes(&mut self, asked: Option<usize>, answered: Option<usize>) {
        let (now, until) = (self.units(), self.scenario.until / self.scenario.pace.unit);
        let Some(adversary) = &mut self.adversary else { return };
        adversary.asked = asked.or(adversary.asked);
        adversary.answered = answered.or(adversary.answered);
        let Wish { faults, asks } = adversary.reacts(now, until);
        if let Some(mut wanted) = faults {
            let first = self.scenario.faults.len();
            for (number, (fault, lasts)) in self.made.iter_mut().enumerate().filter(|it| it.1.1) {
                match wanted.iter().position(|it| it == fault) {
                    Some(place) => drop(wanted.swap_remove(place)),
                    None => {
                        *lasts = false;
                        self.calendar.schedule(0.0, Event::Ends(first + number));
                    }
                }
            }
            for fault in wanted {
                let number = first + self.made.len();
                self.made.push((fault, true));
                self.calendar.schedule(0.0, Event::Begins(number));
            }
        }
        for node in asks.into_iter().filter(|node| *node < self.scenario.clients) {
            self.calendar.schedule(0.0, Event::Client(node as u32, None));
        }
    }

    pub fn fault(&self, number: usize) -> &Fault {
        let faults = &self.scenario.faults;
        faults.get(number).unwrap_or_else(|| &self.made[number - faults.len()].0)
    }

    pub fn begins(&mut self, number: usize) {
        let made = number.checked_sub(self.scenario.faults.len()).map(|it| self.made[it].0.clone());
        match made.as_ref().unwrap_or_else(|| &self.scenario.faults[number]) {
            Fault::Cut { links, .. } => {
                for (from, to) in links {
                    self.cut[from * self.nodes.len() + to] += 1;
                }
                self.records_cuts();
            }
            Fault::Crash { node, loses_disk, .. } => {
                let node = &mut self.nodes[*node];
                (node.down, node.life) = (node.down + 1, node.life + 1);
                node.lost_disk |= *loses_disk;
            }
            Fault::Slow { .. } | Fault::Lag { .. } => self.slowing.push(number),
            Fault::Pause { node, during } => {
                if let Some(recorder) = &mut self.recorder {
                    recorder.begins(
                        self.calendar.now(),
                        *node,
                        Cause::Condition("paused".to_owned()),
                    );
                }
                self.nodes[*node].paused = self.nodes[*node].paused.max(during.end);
                self.has_changed(*node);
            }
        }
    }

    pub fn ends(&mut self, number: usize) -> Option<Happens> {
        let made = number.checked_sub(self.scenario.faults.len()).map(|it| self.made[it].0.clone());
        match made.as_ref().unwrap_or_else(|| &self.scenario.faults[number]) {
            Fault::Cut { links, .. } => {
                for (from, to) in links {
                    self.cut[from * self.nodes.len() + to] -= 1;
                }
                self.records_cuts();
                None
            }
            Fault::Crash { .. } if !self.scenario.restarts => None,
            Fault::Crash { node, .. } => {
                let state = &mut self.nodes[*node];
                state.down -= 1;
                if state.down > 0 {
                    return None;
                }
                let lost_disk = std::mem::take(&mut state.lost_disk);
                Some(Happens::Restarts { node: *node, lost_disk })
            }
            Fault::Slow { .. } | Fault::Lag { .. } => {
                self.slowing.retain(|other| *other != number);
                None
            }
            Fault::Pause { node, .. } => {
                let (now, is_over) = (self.now(), self.has_reached(self.nodes[*node].paused));
                if let Some(recorder) = self.recorder.as_mut().filter(|_| is_over) {
                    recorder.begins(now, *node, Cause::Condition(String::new()));
                }
                self.has_changed(*node);
                None
            }
        }
    }

    fn records_cuts(&mut self) {
        let Some(recorder) = &mut self.recorder else { return };
        let (nodes, cut) = (self.nodes.len(), (0..self.cut.len()).filter(|it| self.cut[*it] > 0));
        let links = cut.map(|link| (link / nodes, link % nodes)).collect();
        recorder.begins(self.calendar.now(), 0, Cause::Cut(links));
    }

    /// How many times as long as usual a node's work takes now.
    pub fn slowness(&self, at: usize) -> f64 {
        let factor = |number: &usize| match self.fault(*number) {
            Fault::Slow { node, factor, .. } if *node == at => *factor,
            _ => 1.0,
        };
        self.slowing.iter().map(factor).product()
    }

    /// The same for a message on a link.
    pub fn lag(&self, link: (usize, usize)) -> f64 {
        let factor = |number: &usize| match self.fault(*number) {
            Fault::Lag { links, factor, .. } if links.contains(&link) => *factor,
            _ => 1.0,
        };
        self.slowing.iter().map(factor).product()
    }

    /// The word with which a live view marks a node at this time.
    pub fn condition(&self, node: usize, time: f64) -> &'static str {
        let others = || (0..self.nodes.len()).filter(|other| *other != node);
        let lags = others().next().is_some() && others().all(|other| self.lag((node, other)) > 1.0);
        match &self.nodes[node] {
            state if state.down > 0 => "down",
            state if state.paused > time => "paused",
            _ if lags || self.slowness(node) > 1.0 => "slow",
            _ => "",
        }
    }
}

/// Carries out the orders of the adversary of swarm testing.
impl<'a> Machine<'a> {
    /// Lets the adversary decide the fate of a message, and returns the number of copies that may arrive.
    pub(crate) fn routes(&mut self, from: usize, to: usize, message: u32, kind: u64) -> u32 {
        let (now, origin) = (self.units(), self.script.as_ref().and_then(|it| it.latest()));
        let envelope = Envelope { from, to, message, kind, origin: origin.unwrap_or_default() };
        let Some(swarm_adversary) = &mut self.swarm_adversary else { return 0 };
        let (copies, later) = swarm_adversary.route(envelope, now);
        (0..copies).for_each(|_| self.delivers(envelope));
        copies + later
    }

    fn delivers(&mut self, Envelope { from, to, message, origin, .. }: Envelope) {
        let Pace { unit, network, .. } = self.scenario.pace;
        let lag =
            self.swarm_adversary.as_mut().map_or(0.0, |swarm_adversary| swarm_adversary.lag());
        let delay = network * self.latency.next() + unit * lag;
        self.transmits(from, to, message, delay);
        if let Some(script) = &mut self.script {
            script.scheduled_for(origin, self.calendar.scheduled());
        }
    }

    /// Lets the adversary react at the present time, if there is one, and carries out its orders.
    #[inline]
    pub fn inject_faults(&mut self, react: impl FnOnce(&mut SwarmAdversary<'a>, f64)) {
        let (now, unit) = (self.now(), self.scenario.pace.unit);
        let Some(swarm_adversary) = &mut self.swarm_adversary else { return };
        react(swarm_adversary, now / unit);
        for order in std::mem::take(&mut swarm_adversary.orders) {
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
