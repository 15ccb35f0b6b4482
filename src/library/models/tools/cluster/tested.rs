//! The settings of a scenario that only the fuzzer and the judge of the labs use.

use super::audit::Indexes;
use super::faults::{Attack, Fault};
use super::pace::Pace;
use super::scenario::Scenario;
use super::swarm::Swarm;
use pillars_core::sim::Rng;
use std::ops::Range;

impl Scenario {
    /// Adds an adversary, whose faults end when the clients stop.
    pub(crate) fn attacked(self, attack: Attack) -> Self {
        Self { attack: Some(attack), ..self }
    }

    /// Divides the nodes into roles of these sizes. Clients call the nodes of the first.
    pub(crate) fn roles(self, roles: Vec<usize>) -> Self {
        Self { roles, ..self }
    }

    /// Lets a handler that panics, loops or floods the network end the run as a broken property.
    pub(crate) fn caught(self) -> Self {
        Self { is_caught: true, ..self }
    }

    /// The time at which clients stop sending requests, in milliseconds.
    pub(crate) fn end(&self) -> f64 {
        self.until
    }

    /// Adds the adversary of swarm testing, whose faults end when the clients stop.
    pub(crate) fn swarmed(self, swarm: Swarm) -> Self {
        Self { swarm: Some(swarm), ..self }
    }

    pub(crate) fn is_swarmed(&self) -> bool {
        self.swarm.is_some()
    }

    pub(crate) fn has_drift(&self) -> bool {
        self.clocks.iter().any(|(_, drift)| *drift != 0.0)
    }

    /// Audits the nodes' logs. A violation becomes the broken property of the run, which goes on to show the consequences.
    /// Entries that a node has lost for good become notes in the history.
    pub(crate) fn audited(self, indexes: Indexes) -> Self {
        Self { audit: Some(indexes), ..self }
    }

    /// Sets the share of the requests that are conditional, if the object has such requests.
    pub(crate) fn conditional(self, share: f64) -> Self {
        Self { conditional: share, ..self }
    }

    /// Sets whether crashed nodes start again.
    pub(crate) fn restarting(self, restarts: bool) -> Self {
        Self { restarts, ..self }
    }

    /// Keeps the adversary of swarm testing from crashing these nodes, and from electing leaders among them.
    pub(crate) fn sparing(self, spared: Vec<usize>) -> Self {
        Self { spared, ..self }
    }

    pub(crate) fn with_most_down(self, most_down: Option<usize>) -> Self {
        Self { most_down, ..self }
    }

    /// The second half of the time that the nodes have to settle. The final reads begin at its end.
    pub(crate) fn settled(&self) -> Range<f64> {
        let troubled = self.troubled().filter(|_| self.patience.is_none() && !self.stays_cut);
        let end = self.until.max(troubled.map_or(0.0, |it| it.end)) + self.settling;
        end - self.settling / 2.0..end
    }

    /// Makes clients wait for each answer, and ends the run so many milliseconds after the final reads begin. The network
    /// is reliable from the time `until` on, and the final reads do not wait for faults that last longer.
    pub(crate) fn patient(self, patience: f64) -> Self {
        Self { patience: Some(patience), ..self }
    }

    /// Sets whether each link delivers its messages in order.
    pub(crate) fn ordered(self, is_ordered: bool) -> Self {
        Self { is_ordered, ..self }
    }

    /// Lets one client make a change of each kind after the final reads.
    pub(crate) fn with_final_changes(self, has_conditional: bool) -> Self {
        Self { final_changes: Some(has_conditional), ..self }
    }

    /// Lets clients make varied calls. In a `brisk` run they follow each other closely, on one key.
    pub(crate) fn varied(mut self, is_brisk: bool) -> Self {
        if is_brisk {
            (self.think, self.keys) = (self.think / 4.0, 1);
        }
        Self { is_varied: true, ..self }
    }

    pub(crate) fn measuring_timers(self) -> Self {
        Self { measures_timers: true, ..self }
    }

    /// Reads all times that have been set so far in the units of a pace.
    pub(crate) fn paced(mut self, pace: Pace) -> Self {
        let periods = self.faults.iter_mut().map(Fault::during_mut);
        let times = [&mut self.think, &mut self.timeout, &mut self.until, &mut self.settling]
            .into_iter()
            .chain(periods.flat_map(|it| [&mut it.start, &mut it.end]))
            .chain(self.clocks.iter_mut().map(|(ahead, _)| ahead))
            .chain(self.jumps.iter_mut().flat_map(|it| [&mut it.by, &mut it.at]));
        times.for_each(|time| *time *= pace.unit);
        Self { pace, steps: (self.steps as f64 * pace.cost) as u64, ..self }
    }

    /// The time from the start of the final reads to the end of the run, if clients never give up.
    pub(crate) fn patience(&self) -> f64 {
        self.patience.unwrap_or(0.0)
    }

    /// The links that stay cut, if some do, in words.
    pub(crate) fn lasting_cut(&self, names: &[String]) -> Option<String> {
        let links = self.faults.iter().flat_map(|fault| match fault {
            Fault::Cut { links, .. } => &links[..],
            _ => &[],
        });
        let links = links.map(|(from, to)| format!("from {} to {}", names[*from], names[*to]));
        self.stays_cut.then(|| links.collect::<Vec<_>>().join(", or "))
    }

    pub(crate) fn most_steps(&self) -> u64 {
        self.steps
    }

    pub(crate) fn loses(&self) -> bool {
        self.loss > 0.0
    }

    /// Replaces the errors of the clocks by offsets that are at most `skew` milliseconds apart, also after jumps.
    pub(crate) fn skewed(mut self, skew: f64) -> Self {
        let mut random = self.stream("skew");
        let mut offset = || skew * [0.0, 1.0, random.uniform()][random.below(3)];
        self.clocks.fill_with(|| (offset(), 0.0));

        let mut offsets: Vec<f64> = self.clocks.iter().map(|(ahead, _)| *ahead).collect();
        self.jumps.sort_by(|a, b| a.at.total_cmp(&b.at));
        for jump in &mut self.jumps {
            jump.by = offset() - offsets[jump.node];
            offsets[jump.node] += jump.by;
        }
        self
    }

    pub(crate) fn pace(&self) -> Pace {
        self.pace
    }

    /// How long a client waits for a reply, and how long the nodes have to settle, in milliseconds.
    pub(crate) fn waits(&self) -> (f64, f64) {
        (self.timeout, self.settling)
    }

    /// The same run, in which the nodes have so many milliseconds to settle, and the final requests more time too.
    pub(crate) fn settling_for(&self, time: f64) -> Self {
        Self { settling: time, final_timeout: Some(self.timeout.max(time / 4.0)), ..self.clone() }
    }

    /// The same run, in which the clients and the faults that last to the end go on for so many milliseconds more, and
    /// requests have more time.
    pub(crate) fn prolonged(&self, time: f64) -> Self {
        let mut longer = self.clone();
        let ends = longer.faults.iter_mut().map(|fault| &mut fault.during_mut().end);
        ends.filter(|end| **end >= self.until).for_each(|end| *end += time);
        let think = self.think.max(time / 100.0);
        Self { until: self.until + time, timeout: time / 4.0, think, ..longer }
    }

    /// Random numbers that depend on the scenario's seed.
    pub(crate) fn stream(&self, name: &str) -> Rng {
        Rng::new(self.seed, 0, name)
    }

    /// The role of a node, and all nodes of that role.
    pub(super) fn role_of(&self, node: usize) -> (usize, Range<usize>) {
        let (mut role, mut first) = (0, 0);
        while node >= first + self.roles[role] {
            (role, first) = (role + 1, first + self.roles[role]);
        }
        (role, first..first + self.roles[role])
    }
}
