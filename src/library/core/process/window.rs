//! The observation period of a replication: what is counted, and what is warm-up.

use crate::sim::Trials;

/// A part of a replication.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stage {
    WarmUp,
    Observation,
    /// The model runs on, uncounted, until the customers that came earlier have left. Stopping
    /// sooner would leave out the longest stays.
    RunOut,
}

/// The observation period. It is bounded by times, or else by the arrivals of the first counted
/// customer and of the first customer after the counted ones.
pub(super) struct Window {
    pub trials: Trials,
    pub stage: Stage,
    pub is_timed: bool,
    pub from: f64,
    /// Infinite as long as the end is unknown.
    pub to: f64,
    /// The number of customers so far.
    pub arrived: usize,
}

impl Window {
    /// A model without customers has no warm-up, so observation starts at once.
    pub fn new(trials: Trials) -> Self {
        let stage = Stage::Observation;
        Self { trials, stage, is_timed: false, from: 0.0, to: f64::INFINITY, arrived: 0 }
    }

    /// The clock of the time averages, which stands still outside the period.
    pub fn clock(&self, now: f64) -> f64 {
        now.max(self.from).min(self.to)
    }

    /// Notes that the time is `now`.
    pub fn advance(&mut self, now: f64) {
        if self.is_timed {
            self.stage = stage(now, self.from, self.to);
        }
    }

    /// Notes the arrival of a customer, and returns the stage that begins with it, if any.
    pub fn arrive(&mut self, now: f64) -> Option<Stage> {
        let number = self.arrived;
        self.arrived += 1;
        let next = stage(number, self.trials.warmup, self.wanted());
        if self.is_timed || next == self.stage {
            return None;
        }
        self.stage = next;
        match next {
            Stage::WarmUp => {}
            Stage::Observation => self.from = now,
            Stage::RunOut => self.to = now,
        }
        Some(next)
    }

    /// The number of customers that the trials ask for, with the warm-up.
    pub fn wanted(&self) -> usize {
        self.trials.warmup.saturating_add(self.trials.customers)
    }
}

fn stage<T: PartialOrd>(at: T, from: T, to: T) -> Stage {
    if at < from {
        Stage::WarmUp
    } else if at < to {
        Stage::Observation
    } else {
        Stage::RunOut
    }
}
