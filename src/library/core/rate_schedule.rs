//! A load that is raised or lowered from given times on.

use crate::sim::time::horizon;
use std::ops::Range;

/// The factor by which a clock runs fast, from each of some times on. It is 1 before the first. Arrivals
/// that follow this clock keep their pattern, and a change moves none that came before it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RateSchedule(Vec<(f64, f64)>);

impl RateSchedule {
    /// Sets a factor from this time to the next change. A factor of 0 stops the clock.
    pub fn set(&mut self, from: f64, factor: f64) {
        self.0.insert(self.changes_until(from), (from, factor));
    }

    /// The periods before `until` in which the load is unusual, each with a label.
    pub fn periods(&self, until: f64) -> impl Iterator<Item = (Range<f64>, String)> {
        let ends = self.0.iter().skip(1).map(|(from, _)| *from).chain([until]);
        let unusual = self.0.iter().zip(ends).filter(|((_, factor), _)| *factor != 1.0);
        unusual.map(|((from, factor), to)| (*from..to, format!("load × {factor}")))
    }

    /// Whether the clock ever runs at another speed than the usual one, without stopping.
    pub fn changes_speed(&self) -> bool {
        self.0.iter().any(|(_, factor)| *factor != 0.0 && *factor != 1.0)
    }

    pub fn last_change(&self) -> Option<f64> {
        self.0.last().map(|(from, _)| *from)
    }

    pub fn at(&self, time: f64) -> f64 {
        self.0[..self.changes_until(time)].last().map_or(1.0, |(_, factor)| *factor)
    }

    /// The true time that passes from `now` until the clock has advanced by `gap`. It is infinite if the clock
    /// stops for good before that.
    pub fn delay(&self, now: f64, mut gap: f64) -> f64 {
        let (mut time, mut factor) = (now, self.at(now));
        for &(change, next) in &self.0[self.changes_until(now)..] {
            if factor > 0.0 && gap <= (horizon(change) - time) * factor {
                break;
            }
            gap -= (change - time) * factor;
            (time, factor) = (change, next);
        }
        if factor > 0.0 { time - now + gap / factor } else { f64::INFINITY }
    }

    fn changes_until(&self, time: f64) -> usize {
        self.0.partition_point(|(from, _)| *from <= time)
    }
}
