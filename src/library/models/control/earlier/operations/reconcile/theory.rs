//! How long objects are wrong, in closed form.

use super::controller::Kind;
use super::{Controller, Reconcile};
use pillars_core::sim::integral::over;

impl Reconcile {
    /// The exact share of the time (0 to 1) in which an object differs from its desired value, in
    /// the long run. Returns `None` where no formula is known: with work that takes time, for your
    /// own controller, for edge-triggered controllers with both delay and resync, and for repeated
    /// values that are reordered.
    ///
    /// **Level-triggered.** The newest change has an exponential age A with the rate c of changes,
    /// and the latest resync has a uniform age up to the period T. The object is wrong if neither a
    /// resync nor an event has arrived since the newest change. For the probabilities p of a loss
    /// and q of a second copy, and S(a) = P(delay > a), the share is the integral over A from 0 to
    /// T of
    ///
    /// ```text
    /// c e^(-cA) (1 - A/T) (p + (1-p) S(A) (1 - q + q S(A))) e^(-c (1-p) m(A))
    /// ```
    ///
    /// Here c (1-p) m(A) is the mean number of older changes of which at least one copy arrives in
    /// that time: m(A) = (1+q) ∫ w(b) db - q ∫ w(b)² db, where w(b) = S(b) - S(A+b) is the
    /// probability that a copy sent b before the newest one does; ∫ w(b) db = E[min(D, A)] for the
    /// delay D. Without delay the share is p (1 - (1 - e^(-cT)) / (cT)), about p c T / 2; without
    /// events (p = 1) it is the same formula without p.
    ///
    /// **Edge-triggered by values, without resync.** The newest event must have arrived, and no
    /// older one after it: 1 - (1-p) e^(-cδ) with a constant delay δ. Without delay the share does
    /// not depend on the rate of changes, because the next event repairs the object, and busier
    /// objects lose more events.
    ///
    /// **Edge-triggered by changes, without resync.** The share tends to 1 over time; see
    /// [`Reconcile::divergence`].
    pub fn wrong(&self, controller: &Controller) -> Option<f64> {
        if self.work > 0.0 {
            return None;
        }
        let instant = self.delay == 0.0;
        match controller.kind {
            Kind::Level => Some(self.level()),
            // An event without delay has the current value, like a read of the store.
            Kind::Values if instant => Some(self.level()),
            Kind::Values if self.resync.is_some() => None,
            Kind::Values if !self.reorders => {
                Some(1.0 - (1.0 - self.lost) * (-self.rate * self.delay).exp())
            }
            Kind::Values if self.repeated == 0.0 => Some(self.reordered_values()),
            Kind::Changes if self.lost == 0.0 && self.repeated == 0.0 && self.resync.is_none() => {
                // Wrong while an event is on its way.
                Some(-(-self.rate * self.delay).exp_m1())
            }
            Kind::Changes if instant && self.repeated == 0.0 && self.resync.is_some() => {
                // An event was lost since the latest resync, whose age is uniform on the period.
                let x = self.rate * self.lost * self.resync?;
                Some(if x == 0.0 { 0.0 } else { 1.0 + (-x).exp_m1() / x })
            }
            Kind::Changes if self.resync.is_none() => Some(1.0),
            _ => None,
        }
    }

    /// The root mean square of actual - desired at the time `time` after an object was right, for
    /// [`Controller::changes`], in standard deviations of one change. Returns `None` with a resync,
    /// a reordering channel, or work that takes time.
    ///
    /// Each lost change is missing for ever, each repeated one is counted twice for ever, and
    /// changes on their way are missing for a while. The error is a random walk, whose square grows
    /// for ever.
    pub fn divergence(&self, time: f64) -> Option<f64> {
        if self.resync.is_some() || self.reorders || self.work > 0.0 {
            return None;
        }
        let settled = (time - self.delay).max(0.0);
        let stays = self.lost + (1.0 - self.lost) * self.repeated;
        Some((self.rate * (settled * stays + time.min(self.delay))).sqrt())
    }

    /// The number of objects that a level-triggered controller handles per unit of time, for events
    /// and resyncs without merging.
    pub fn looks(&self) -> f64 {
        let events = self.rate * (1.0 - self.lost) * (1.0 + self.repeated);
        self.objects as f64 * (events + self.resync.map_or(0.0, |period| 1.0 / period))
    }

    fn level(&self) -> f64 {
        let (c, p, q) = (self.rate, self.lost, self.repeated);
        let arriving = c * (1.0 - p);
        // P(D > a), E[min(D, a)], and the integral of w squared, which is that of w itself if
        // copies arrive together.
        let beyond = |a: f64| match self.reorders {
            true => (-a / self.delay).exp(),
            false => f64::from(u8::from(a < self.delay)),
        };
        let least = |a: f64| match self.reorders {
            true => -self.delay * (-a / self.delay).exp_m1(),
            false => a.min(self.delay),
        };
        let square = |a: f64| match self.reorders {
            true => 0.5 * self.delay * (-a / self.delay).exp_m1().powi(2),
            false => least(a),
        };
        let still = |a: f64| {
            let newest = p + (1.0 - p) * beyond(a) * (1.0 - q + q * beyond(a));
            newest * (-arriving * ((1.0 + q) * least(a) - q * square(a))).exp()
        };
        let none_yet = |a: f64| self.resync.map_or(1.0, |period| 1.0 - a / period);
        let at = |a: f64| c * (-c * a).exp() * none_yet(a) * still(a);
        // Beyond 40 mean times between changes the integrand is negligible.
        let end = self.resync.unwrap_or(f64::INFINITY).min(40.0 / c);
        let bend = if self.reorders { (20.0 * self.delay).min(end) } else { self.delay.min(end) };
        over(0.0, bend, at) + over(bend, end, at)
    }

    /// For exponential delays with mean 1/m, x = e^(-m D) of the newest event is uniform, y = e^(-m
    /// A) is such that y^(c/m) is uniform, and a mean number of (1-p) c/m (x - y) older events
    /// arrives in between.
    fn reordered_values(&self) -> f64 {
        let k = self.rate * self.delay;
        let older = k * (1.0 - self.lost);
        if older == 0.0 {
            return 1.0;
        }
        let right = over(0.0, 1.0, |v| -(-older * (1.0 - v.powf(1.0 / k))).exp_m1() / older);
        1.0 - (1.0 - self.lost) * right
    }
}
