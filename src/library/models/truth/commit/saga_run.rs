//! One run of a saga.

use super::saga::{Delivery, Saga, SagaResult, Style};
use pillars_core::checks::several;
use pillars_core::sim::{Estimate, Rng, Trials, replicate};

/// The result of one run.
#[derive(Clone, Debug)]
pub(super) struct Run {
    /// For each step, how often it took effect.
    pub effects: Vec<u32>,
    /// For each step, how often its compensation took effect.
    pub undoings: Vec<u32>,
    failed: bool,
    pub compensations: usize,
    pub attempts: usize,
    pub messages: usize,
    /// The time at which the end of the saga was known, or `None` if it never was.
    pub ended: Option<f64>,
}

impl Run {
    pub fn is_completed(&self) -> bool {
        self.ended.is_some() && !self.failed
    }

    pub fn is_undone(&self) -> bool {
        self.ended.is_some() && self.failed
    }

    pub fn is_stuck(&self) -> bool {
        self.ended.is_none()
    }
}

/// The most copies of one message. More would be an avalanche that never ends.
const MOST_COPIES: u32 = 1_000_000;

struct Running<'a> {
    saga: &'a Saga,
    network: Rng,
    services: Rng,
    now: f64,
    run: Run,
}

pub(super) fn one(saga: &Saga, number: u64) -> Run {
    let stream = |name: &str| Rng::new(saga.seed.get(), number, name);
    let run = Run {
        effects: vec![0; saga.steps.len()],
        undoings: vec![0; saga.steps.len()],
        failed: false,
        compensations: 0,
        attempts: 0,
        messages: 0,
        ended: None,
    };
    let (network, services) = (stream("network"), stream("services"));
    let mut running = Running { saga, network, services, now: 0.0, run };
    let ends = match saga.style {
        Style::Orchestrated => running.orchestrated(),
        Style::Choreographed => running.choreographed(),
    };
    let Running { now, mut run, .. } = running;
    run.ended = ends.map(|()| now);
    run
}

impl Running<'_> {
    fn is_lost(&mut self) -> bool {
        pillars_core::interrupt::tick();
        self.run.messages += 1;
        self.saga.loss > 0.0 && self.network.uniform() < self.saga.loss
    }

    fn travels(&mut self) {
        self.now += self.saga.latency.sample(&mut self.network);
    }

    /// The coordinator repeats a request until the service, which takes `time`, has answered;
    /// `reached` is called each time it arrives. The result is `None` if the coordinator remains
    /// without an answer.
    fn asks(&mut self, time: f64, mut reached: impl FnMut(&mut Run)) -> Option<()> {
        loop {
            let asked = self.now;
            if !self.is_lost() {
                self.travels();
                reached(&mut self.run);
                self.now += time;
                if !self.is_lost() {
                    self.travels();
                    return Some(());
                }
            }
            if self.saga.delivery == Delivery::AtMostOnce {
                return None;
            }
            self.now = asked + self.saga.timeout;
        }
    }

    fn orchestrated(&mut self) -> Option<()> {
        let saga = self.saga;
        let once = saga.delivery != Delivery::AtLeastOnce;
        for (at, step) in saga.steps.iter().enumerate() {
            let succeeds = self.services.uniform() < step.succeeds;
            self.asks(step.time, |run| {
                if succeeds && !(once && run.effects[at] > 0) {
                    run.effects[at] += 1;
                }
            })?;
            if succeeds {
                continue;
            }
            self.run.failed = true;
            for (at, before) in saga.steps[..at].iter().enumerate().rev() {
                loop {
                    let succeeds = self.services.uniform() < saga.undo;
                    self.asks(before.time, |run| {
                        if succeeds && !(once && run.undoings[at] > 0) {
                            run.undoings[at] += 1;
                        }
                    })?;
                    self.run.attempts += 1;
                    if succeeds {
                        break;
                    }
                }
                self.run.compensations += 1;
            }
            break;
        }
        Some(())
    }

    /// A service repeats a message until it is acknowledged. Returns how often the message arrived,
    /// and sets `now` to the time of the first arrival.
    fn tells(&mut self) -> u32 {
        let (sent, mut first, mut reached, mut round) = (self.now, None, 0, 0.0);
        loop {
            if !self.is_lost() {
                reached += 1;
                self.now = sent + round * self.saga.timeout;
                self.travels();
                first.get_or_insert(self.now);
                if !self.is_lost() {
                    break;
                }
            }
            if self.saga.delivery == Delivery::AtMostOnce {
                break;
            }
            round += 1.0;
        }
        self.now = first.unwrap_or(self.now);
        reached
    }

    /// Sends `copies` copies of a message, and returns how many of them the receiver acts on:
    /// without an idempotency key, all that arrive.
    fn tells_all(&mut self, copies: u32) -> Option<u32> {
        let mut reached = self.tells();
        let arrived = self.now;
        for _ in 1..copies {
            reached += self.tells();
            assert!(
                reached <= MOST_COPIES,
                "Saga::simulate: a message has arrived more than {MOST_COPIES} times, because each \
                 copy is passed on and repeated; use Delivery::Idempotent, fewer steps, or less loss"
            );
        }
        self.now = arrived;
        let acts = if self.saga.delivery == Delivery::AtLeastOnce { reached } else { 1 };
        (reached > 0).then_some(acts)
    }

    fn choreographed(&mut self) -> Option<()> {
        let saga = self.saga;
        let mut copies = 1;
        for (at, step) in saga.steps.iter().enumerate() {
            copies = self.tells_all(copies)?;
            let succeeds = self.services.uniform() < step.succeeds;
            self.now += step.time;
            if succeeds {
                self.run.effects[at] = copies;
                continue;
            }
            self.run.failed = true;
            for (at, before) in saga.steps[..at].iter().enumerate().rev() {
                copies = self.tells_all(copies)?;
                loop {
                    self.now += before.time;
                    self.run.attempts += 1;
                    if self.services.uniform() < saga.undo {
                        break;
                    }
                }
                self.run.undoings[at] = copies;
                self.run.compensations += 1;
            }
            break;
        }
        self.tells_all(copies).map(|_| ())
    }
}

impl Saga {
    /// Simulates independent runs.
    ///
    /// A message is sent again only if it or its acknowledgement was lost, not if it is merely
    /// late.
    ///
    /// Of `trials`, only the replications and the seed are used.
    ///
    /// # Panics
    /// If there are fewer than 2 runs, or the saga has no steps. If messages are sent again, the
    /// timeout must be longer than two mean latencies and, with a coordinator, the longest step;
    /// and no message may arrive more than a million times.
    #[track_caller]
    pub fn simulate(&self, trials: Trials) -> SagaResult {
        const PLACE: &str = "Saga::simulate";
        let runs = several(PLACE, trials.replications);
        let model = Self { seed: self.seed.for_trials(PLACE, trials), ..self.clone() };
        assert!(
            !self.steps.is_empty(),
            "{PLACE}: the saga has no steps; add some, as in Saga::new().step(\"charge\", 0.9, 5.0)"
        );
        let longest = match self.style {
            Style::Orchestrated => self.steps.iter().map(|step| step.time).fold(0.0, f64::max),
            Style::Choreographed => 0.0,
        };
        let answered = 2.0 * self.latency.mean() + longest;
        assert!(
            self.delivery == Delivery::AtMostOnce || self.timeout > answered,
            "{PLACE}: the timeout is {} ms, but an answer takes {answered} ms, so every message \
             would be sent again; set a longer one with Saga::timeout",
            self.timeout
        );
        let all = replicate(runs, |number| one(&model, number));
        let mean =
            |of: &dyn Fn(&Run) -> f64| Estimate::of(&all.iter().map(of).collect::<Vec<f64>>());
        let part = |is: bool| f64::from(u8::from(is));
        let over_steps = |of: &dyn Fn(&Run, usize) -> u32| -> Vec<Estimate> {
            (0..self.steps.len()).map(|step| mean(&|run| f64::from(of(run, step)))).collect()
        };
        let times: Vec<f64> = all.iter().filter_map(|run| run.ended).collect();
        SagaResult {
            completed: mean(&|run| part(run.is_completed())).with_bound(1.0),
            undone: mean(&|run| part(run.is_undone())).with_bound(1.0),
            stuck: mean(&|run| part(run.is_stuck())).with_bound(1.0),
            compensations: mean(&|run| run.compensations as f64),
            attempts: mean(&|run| run.attempts as f64),
            messages: mean(&|run| run.messages as f64),
            doubled: mean(&|run| part(run.effects.iter().any(|effects| *effects > 1))),
            repeated: mean(&|run| part(run.undoings.iter().any(|undoings| *undoings > 1))),
            unbalanced: mean(&|run| part(run.is_undone() && run.effects != run.undoings)),
            effects: over_steps(&|run, step| run.effects[step]),
            undoings: over_steps(&|run, step| run.undoings[step]),
            latency: (times.len() >= 2).then(|| Estimate::of(&times)),
        }
    }
}
