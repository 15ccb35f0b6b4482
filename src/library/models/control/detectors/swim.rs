//! The SWIM membership protocol: each member probes one other member per period, other members
//! probe it too if there is no answer, and the findings travel with these messages (Das, Gupta and
//! Motivala, 2002).

use super::members::{Member, News, Said};
use pillars_core::checks::{at_least, below_one, positive, several};
use pillars_core::sim::{Estimate, Rng, replicate};

/// A group of members that watch each other with the SWIM protocol.
///
/// By default 3 other members probe one that did not answer, no message is lost, targets are chosen
/// at random, and a suspicion lasts 5 periods.
///
/// ```
/// # use pillars_control::Swim;
/// let group = Swim::new(20);
/// let crash = group.crash(100, 1);
/// // Periods until some member notices a crash: measured and exact.
/// assert!(crash.suspected.error_in_half_widths(group.first_detection()) < 2.0);
/// ```
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Swim {
    members: usize,
    indirect: usize,
    loss: f64,
    suspicion: u32,
    in_turn: bool,
    slow: usize,
    lateness: f64,
    health: u32,
    cut: bool,
}

/// The results of [`Swim::crash`]: times since the crash of one member, in protocol periods, as
/// means with confidence intervals over the replications. The crash is at the beginning of a
/// period.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Crash {
    /// Periods until a probe of the crashed member has found no response (first detection).
    pub suspected: Estimate,
    /// Periods until some member declares it dead.
    pub declared: Estimate,
    /// Periods until all other members know that it is dead.
    pub known: Estimate,
}

/// The results of [`Swim::false_alarms`]: numbers per member and period in a group without crashes,
/// as means with confidence intervals over the replications.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct FalseAlarms {
    /// Probes that found no response.
    pub unanswered: Estimate,
    /// Members declared dead by mistake. They rejoin at once.
    pub declared: Estimate,
    /// Messages sent, including indirect probes and their responses.
    pub messages: Estimate,
}

impl Swim {
    /// A group of this many members. Up to three others probe a member that did not answer.
    ///
    /// # Panics
    /// If `members` is not from 3 to 500.
    #[track_caller]
    pub fn new(members: usize) -> Self {
        assert!(
            (3..=500).contains(&members),
            "Swim::new: there must be from 3 to 500 members, but there are {members}"
        );
        Self {
            members,
            indirect: 3.min(members - 2),
            loss: 0.0,
            suspicion: 5,
            in_turn: false,
            slow: 0,
            lateness: 1.0,
            health: 0,
            cut: false,
        }
    }

    /// Sets how many other members probe one that did not answer: the protocol's parameter k. The
    /// default is 3.
    ///
    /// # Panics
    /// If the group has fewer than `others` + 2 members.
    #[track_caller]
    pub fn indirect(self, others: usize) -> Self {
        assert!(
            others + 2 <= self.members,
            "Swim::indirect: in a group of {} members, at most {} others can probe one that did \
             not answer, but you asked for {others}",
            self.members,
            self.members - 2
        );
        Self { indirect: others, ..self }
    }

    /// Sets the probability that a message is lost. The default is 0.
    ///
    /// # Panics
    /// If `p` is not at least 0 and below 1.
    #[track_caller]
    pub fn loss(self, p: f64) -> Self {
        Self { loss: below_one("Swim::loss", "probability of loss", p), ..self }
    }

    /// Sets how many periods a suspected member has to answer that it is alive. The default is 5;
    /// with 0 a member that does not answer is declared dead at once.
    pub fn suspicion(self, periods: u32) -> Self {
        Self { suspicion: periods, ..self }
    }

    /// Probes the members in turn, in an order that each member shuffles after each round, instead
    /// of at random. No member then waits longer than 2 n - 3 periods for a probe.
    pub fn in_turn(self) -> Self {
        Self { in_turn: true, ..self }
    }

    /// Makes this many members slow to read their messages: each period, all responses to their own
    /// probes come after an exponential time with this mean, as a multiple of the probe timeout.
    /// They still answer the probes of others in time.
    ///
    /// # Panics
    /// If not fewer than all members are slow, or `mean` is not a positive number.
    #[track_caller]
    pub fn slow(self, members: usize, mean: f64) -> Self {
        assert!(
            members < self.members,
            "Swim::slow: fewer than all {} members can be slow, but you asked for {members}",
            self.members
        );
        Self { slow: members, lateness: positive("Swim::slow", "mean", mean), ..self }
    }

    /// Turns on the local health score of Lifeguard (Dadgar, Phillips and Currey, 2018): each
    /// unanswered probe raises a member's score, up to `most`, each response lowers it, and the
    /// member's probe timeout is 1 + score times as long.
    pub fn local_health(self, most: u32) -> Self {
        Self { health: most, ..self }
    }

    /// Cuts the link from the first member to the second in this direction only. All other links
    /// work.
    pub fn one_way_cut(self) -> Self {
        Self { cut: true, ..self }
    }

    /// The mean number of messages per member and period if all members are healthy, without slow
    /// members and cuts.
    ///
    /// With q the probability that a message arrives, it is 1 + q, and for each of the k others 1 +
    /// q + q² + q³ if the direct probe fails. Without loss it is 2 for any size of the group;
    /// heartbeats from each member to all others would need n - 1.
    pub fn messages(&self) -> f64 {
        let q = 1.0 - self.loss;
        let indirect = (1.0 + q) * (1.0 + q * q) * self.indirect as f64;
        1.0 + q + (1.0 - q * q) * indirect
    }

    /// The mean number of periods until a crash is first detected, for random targets and without
    /// loss: 1 / (1 - (1 - 1/(n - 1))^(n - 1)), which is close to e / (e - 1) in a large group.
    pub fn first_detection(&self) -> f64 {
        let others = (self.members - 1) as f64;
        1.0 / (1.0 - (1.0 - 1.0 / others).powf(others))
    }

    /// The probability that a probe of a healthy member finds no response, without slow members: (1 -
    /// q²)(1 - q⁴)^k, where q is the probability that a message arrives.
    pub fn unanswered(&self) -> f64 {
        let q = 1.0 - self.loss;
        (1.0 - q * q) * (1.0 - q.powi(4)).powi(self.indirect as i32)
    }

    /// The probability that a probe by a slow member has no response in time, without loss. It comes
    /// from the birth-death chain of the member's health score s, which rises with probability
    /// e^(-(1 + s) / mean).
    pub fn slow_unanswered(&self) -> f64 {
        let late = |score: u32| (-f64::from(1 + score) / self.lateness).exp();
        let mut weights = vec![1.0];
        for score in 0..self.health {
            weights.push(weights[score as usize] * late(score) / (1.0 - late(score + 1)));
        }
        let total: f64 = weights.iter().sum();
        (0..).zip(&weights).map(|(score, weight)| weight / total * late(score)).sum()
    }

    /// Simulates the crash of one member, and measures how many periods the group needs to detect
    /// it.
    ///
    /// # Panics
    /// If there are fewer than 2 replications.
    #[track_caller]
    pub fn crash(&self, replications: usize, seed: u64) -> Crash {
        several("Swim::crash", replications);
        let runs = replicate(replications, |replication| {
            let mut group = Group::new(self, Rng::new(seed, replication, "swim"));
            let victim = self.members - 1;
            // A crash in the middle of normal operation.
            (0..10).for_each(|_| group.period(None));
            group.missed[victim] = false;
            let (begin, mut found) = (group.now, [None; 3]);
            while found[2].is_none() {
                pillars_core::interrupt::tick();
                group.period(Some(victim));
                let after = f64::from(group.now - begin);
                let dead = group.members[..victim]
                    .iter()
                    .filter(|member| member.views[victim].said == Said::Dead)
                    .count();
                let seen = [group.missed[victim], dead > 0, dead == victim];
                for (found, seen) in found.iter_mut().zip(seen) {
                    if seen && found.is_none() {
                        *found = Some(after);
                    }
                }
                // News may die out before every member has heard it; then each member finds the
                // crash by itself.
            }
            found.map(|after| after.unwrap_or(0.0))
        });
        let of = |part: usize| Estimate::of(&runs.iter().map(|run| run[part]).collect::<Vec<_>>());
        Crash { suspected: of(0), declared: of(1), known: of(2) }
    }

    /// Measures false alarms and messages in a group without crashes, over this many periods.
    ///
    /// # Panics
    /// If there are fewer than 2 replications, or `periods` is 0.
    #[track_caller]
    pub fn false_alarms(&self, periods: u32, replications: usize, seed: u64) -> FalseAlarms {
        several("Swim::false_alarms", replications);
        at_least("Swim::false_alarms", "periods", periods as usize, 1);
        let runs = replicate(replications, |replication| {
            let mut group = Group::new(self, Rng::new(seed, replication, "swim"));
            let mut declared = 0usize;
            for _ in 0..periods {
                pillars_core::interrupt::tick();
                group.period(None);
                if group.members.iter().all(|member| member.dead == 0) {
                    continue;
                }
                for about in 0..self.members {
                    let is_dead = |member: &Member| member.views[about].said == Said::Dead;
                    if group.members.iter().any(is_dead) {
                        declared += 1;
                        group.members[about].incarnation += 1;
                        let incarnation = group.members[about].incarnation;
                        group.members.iter_mut().for_each(|m| m.forgets(about, incarnation));
                    }
                }
            }
            let all = self.members as f64 * f64::from(periods);
            [group.unanswered, declared, group.sent].map(|count| count as f64 / all)
        });
        let of = |part: usize| Estimate::of(&runs.iter().map(|run| run[part]).collect::<Vec<_>>());
        FalseAlarms { unanswered: of(0), declared: of(1), messages: of(2) }
    }
}

/// The state of a group during a simulation.
struct Group<'a> {
    swim: &'a Swim,
    stream: Rng,
    members: Vec<Member>,
    now: u32,
    /// Whether each member has ever failed to answer a probe, and the number of unanswered probes.
    missed: Vec<bool>,
    unanswered: usize,
    sent: usize,
    /// How many times each member repeats a piece of news: 3 log2 n.
    times: u32,
}

impl<'a> Group<'a> {
    fn new(swim: &'a Swim, stream: Rng) -> Self {
        let n = swim.members;
        Self {
            swim,
            stream,
            members: vec![Member::new(n); n],
            now: 0,
            missed: vec![false; n],
            unanswered: 0,
            sent: 0,
            times: (3.0 * (n as f64).log2()).ceil() as u32,
        }
    }

    fn period(&mut self, crashed: Option<usize>) {
        let n = self.swim.members;
        self.now += 1;
        for me in (0..n).filter(|me| Some(*me) != crashed) {
            self.ends_suspicions(me);
            let Some(target) = self.target(me) else { continue };
            let slow = me < self.swim.slow;
            let patience = f64::from(1 + self.members[me].score);
            let late = slow && self.swim.lateness * self.stream.exponential() > patience;
            let mut answered = self.asks(&[me, target], crashed);
            if !answered {
                let helpers = self.helpers(me, target);
                for helper in helpers {
                    answered |= self.asks(&[me, helper, target], crashed);
                }
            }
            let score = &mut self.members[me].score;
            if answered && !late {
                *score = score.saturating_sub(1);
                continue;
            }
            *score = (*score + 1).min(self.swim.health);
            self.missed[target] = true;
            self.unanswered += 1;
            let view = self.members[me].views[target];
            let said = if self.swim.suspicion == 0 { Said::Dead } else { Said::Suspect };
            let news = News { about: target, said, incarnation: view.incarnation };
            self.members[me].hears(me, news, self.now, self.times);
        }
    }

    /// Declares members dead whose suspicion has lasted long enough.
    fn ends_suspicions(&mut self, me: usize) {
        // A member that is suspected again is listed twice. Its first entry declares it dead, and the second is
        // skipped.
        for about in std::mem::take(&mut self.members[me].suspects) {
            let view = self.members[me].views[about];
            if view.said != Said::Suspect {
                continue;
            }
            if self.now - view.since < self.swim.suspicion {
                self.members[me].suspects.push(about);
                continue;
            }
            let news = News { about, said: Said::Dead, incarnation: view.incarnation };
            self.members[me].hears(me, news, self.now, self.times);
        }
    }

    /// The member to probe in this period: one that it does not consider dead.
    fn target(&mut self, me: usize) -> Option<usize> {
        let n = self.swim.members;
        let is_dead = |member: &Member, other: usize| member.views[other].said == Said::Dead;
        if !self.swim.in_turn {
            while self.members[me].dead < n - 1 {
                let other = (me + 1 + self.stream.below(n - 1)) % n;
                if !is_dead(&self.members[me], other) {
                    return Some(other);
                }
            }
            return None;
        }
        for _ in 0..2 {
            while let Some(other) = self.members[me].round.pop() {
                if !is_dead(&self.members[me], other) {
                    return Some(other);
                }
            }
            let mut round: Vec<usize> = (0..n).filter(|other| *other != me).collect();
            for i in (1..round.len()).rev() {
                round.swap(i, self.stream.below(i + 1));
            }
            self.members[me].round = round;
        }
        None
    }

    /// Random distinct members to probe on its behalf.
    fn helpers(&mut self, me: usize, target: usize) -> Vec<usize> {
        let mut chosen = vec![];
        while chosen.len() < self.swim.indirect {
            let helper = self.stream.below(self.swim.members);
            if helper != me && helper != target && !chosen.contains(&helper) {
                chosen.push(helper);
            }
        }
        chosen
    }

    /// Sends a probe along a path and its answer back. Returns whether the answer arrives; news
    /// travels with both.
    fn asks(&mut self, way: &[usize], crashed: Option<usize>) -> bool {
        let there = way.array_windows().map(|&[from, to]| (from, to));
        let back = way.array_windows().rev().map(|&[from, to]| (to, from));
        for (from, to) in there.chain(back) {
            let news = self.members[from].tells();
            self.sent += 1;
            let is_cut = self.swim.cut && (from, to) == (0, 1);
            if is_cut || Some(to) == crashed || self.stream.uniform() < self.swim.loss {
                return false;
            }
            for each in news {
                self.members[to].hears(to, each, self.now, self.times);
            }
        }
        true
    }
}
