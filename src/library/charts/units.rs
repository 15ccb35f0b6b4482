//! The unit in which the time axis of a long run is drawn.

use super::{Axis, Chart};

const SECOND: f64 = 1000.0;
const MINUTE: f64 = 60.0 * SECOND;

const IN_MS: &str = " (ms)";

impl Chart {
    /// Lets the horizontal axis show a long run in seconds or minutes. The values, the limits and the description stay
    /// in milliseconds, so that series can be added in the unit of the scenario.
    #[doc(hidden)]
    pub fn with_elapsed_time(mut self) -> Self {
        self.x.is_elapsed_time = true;
        self
    }
}

impl Axis {
    /// The milliseconds in the unit of the ticks and the unit's symbol, if the ticks have a larger unit than the values.
    pub(super) fn larger_unit(&self) -> Option<(f64, &'static str)> {
        // If the reader has replaced the label, it may name the unit in a way that we cannot change.
        let may_change = self.is_elapsed_time && !self.log && self.label.ends_with(IN_MS);
        let (low, high) = self.limits.filter(|_| may_change)?;
        if high - low > 10.0 * MINUTE {
            Some((MINUTE, "min"))
        } else {
            (high > 20.0 * SECOND).then_some((SECOND, "s"))
        }
    }

    /// The label as it is drawn.
    pub(super) fn drawn_label(&self) -> String {
        match self.larger_unit() {
            Some((_, symbol)) => format!("{} ({symbol})", self.label.trim_end_matches(IN_MS)),
            None => self.label.clone(),
        }
    }
}
