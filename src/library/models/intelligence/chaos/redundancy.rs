//! The availability of k-out-of-n redundancy with common causes of failure.

use pillars_core::checks::{at_least, positive, probability};
use pillars_core::sim::{Estimate, Rng, Trials, replicate};

/// The availability of replicated servers, of which some must be up.
///
/// A replica can fail on its own, with its zone, or with all others. These common causes follow the
/// shock model of Marshall and Olkin (1967); their shares follow the beta-factor method (Fleming,
/// General Atomic report GA-A13284). The shares do not change the availability of a single replica.
///
/// ```
/// # use pillars_intelligence::Redundancy;
/// let three = Redundancy::new(3, 0.99);
/// assert!((three.availability() - 0.999999).abs() < 1e-12);
/// // If a tenth of the failures hit all replicas at once, six nines become three.
/// assert!((three.common(0.1).availability() - 0.999).abs() < 1e-5);
/// ```
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Redundancy {
    replicas: usize,
    availability: f64,
    needs: usize,
    common: f64,
    zones: usize,
    zonal: f64,
}

impl Redundancy {
    /// This many replicas that are each up for this share of the time (0 to 1). At first one
    /// replica is enough.
    ///
    /// # Panics
    /// If `replicas` is 0, or `availability` is not from 0 to 1.
    #[track_caller]
    pub fn new(replicas: usize, availability: f64) -> Self {
        const PLACE: &str = "Redundancy::new";
        Self {
            replicas: at_least(PLACE, "replicas", replicas, 1),
            availability: probability(PLACE, "availability of a replica", availability),
            needs: 1,
            common: 0.0,
            zones: 1,
            zonal: 0.0,
        }
    }

    /// Sets how many replicas must be up. The default is 1.
    ///
    /// # Panics
    /// If `replicas` is 0, or more than there are.
    #[track_caller]
    pub fn needs(self, replicas: usize) -> Self {
        assert!(
            (1..=self.replicas).contains(&replicas),
            "Redundancy::needs: from 1 to {} replicas can be needed, but you asked for {replicas}",
            self.replicas
        );
        Self { needs: replicas, ..self }
    }

    /// Sets the share (0 to 1) of a replica's downtime that is due to a cause common to all
    /// replicas: the beta factor. The default is 0.
    ///
    /// # Panics
    /// If `part` is not from 0 to 1, or the shares of the common and the zonal causes add up to
    /// more than 1.
    #[track_caller]
    pub fn common(self, part: f64) -> Self {
        probability("Redundancy::common", "part that is common to all", part);
        Self { common: part, ..self }.whole("Redundancy::common")
    }

    /// Spreads the replicas over zones as evenly as possible, and sets the share (0 to 1) of a
    /// replica's downtime that is due to its whole zone.
    ///
    /// # Panics
    /// If `zones` is 0, `part` is not from 0 to 1, or the shares of the common and the zonal causes
    /// add up to more than 1.
    #[track_caller]
    pub fn zones(self, zones: usize, part: f64) -> Self {
        const PLACE: &str = "Redundancy::zones";
        at_least(PLACE, "zones", zones, 1);
        probability(PLACE, "part that is common to a zone", part);
        Self { zones, zonal: part, ..self }.whole(PLACE)
    }

    #[track_caller]
    fn whole(self, place: &str) -> Self {
        let sum = self.common + self.zonal;
        assert!(
            sum <= 1.0 + 1e-12,
            "{place}: the shares of the common and the zonal causes must add up to at most 1, but \
             they add up to {sum}"
        );
        self
    }

    /// The probabilities that a replica is down for a cause common to all, for one of its zone, and
    /// for one of its own. Its availability is (1 - all)(1 - zone)(1 - own).
    fn causes(&self) -> [f64; 3] {
        let down = 1.0 - self.availability;
        let (all, zone) = (self.common * down, self.zonal * down);
        let rest = (1.0 - all) * (1.0 - zone);
        let own = if rest > 0.0 { 1.0 - self.availability / rest } else { 0.0 };
        [all, zone, own.clamp(0.0, 1.0)]
    }

    /// The number of replicas in each zone.
    fn sizes(&self) -> impl Iterator<Item = usize> {
        let (each, more) = (self.replicas / self.zones, self.replicas % self.zones);
        (0..self.zones).map(move |zone| each + usize::from(zone < more))
    }

    /// The probabilities that 0, 1, 2 … replicas are up.
    pub fn up(&self) -> Vec<f64> {
        let [all, zone, own] = self.causes();
        let mut up = vec![1.0];
        for size in self.sizes() {
            // If the zone is up, the number of replicas up is binomial, computed one replica after
            // the other.
            let mut these = vec![1.0 - zone];
            for _ in 0..size {
                these = sum_of(&these, &[own, 1.0 - own]);
            }
            these[0] += zone;
            up = sum_of(&up, &these);
        }
        up.iter_mut().for_each(|chance| *chance *= 1.0 - all);
        up[0] += all;
        up
    }

    /// The share of the time (0 to 1) in which enough replicas are up.
    pub fn availability(&self) -> f64 {
        1.0 - self.outage()
    }

    /// The share of the time (0 to 1) in which too few replicas are up, exact even for very high
    /// availability.
    pub fn outage(&self) -> f64 {
        self.up()[..self.needs].iter().sum()
    }

    /// The share of requests answered (0 to 1) if the replicas that are up answer as many as they
    /// can. `load` is the number of replicas needed to carry it: 4.5 for nine replicas that are
    /// half busy.
    ///
    /// # Panics
    /// If `load` is not a positive number.
    #[track_caller]
    pub fn served(&self, load: f64) -> f64 {
        positive("Redundancy::served", "load", load);
        let each = self.up().into_iter().enumerate();
        each.map(|(up, chance)| chance * (up as f64 / load).min(1.0)).sum()
    }

    /// The share of the time with too few replicas (0 to 1), measured: at `trials.customers`
    /// moments per replication, it draws at random which causes of failure are active.
    pub fn simulate(&self, trials: Trials) -> Estimate {
        let [all, zone, own] = self.causes();
        let sizes: Vec<usize> = self.sizes().collect();
        let outages = replicate(trials.replications, |replication| {
            let mut lot = Rng::new(trials.seed, replication, "plugs");
            let mut outages = 0;
            for _ in 0..trials.customers {
                pillars_core::interrupt::tick();
                let mut up = 0;
                if lot.uniform() >= all {
                    for size in &sizes {
                        if lot.uniform() >= zone {
                            up += (0..*size).filter(|_| lot.uniform() >= own).count();
                        }
                    }
                }
                outages += usize::from(up < self.needs);
            }
            outages as f64 / trials.customers as f64
        });
        Estimate::of(&outages).with_bound(trials.customers as f64)
    }
}

/// The distribution of the sum of two independent counts.
fn sum_of(a: &[f64], b: &[f64]) -> Vec<f64> {
    let mut sum = vec![0.0; a.len() + b.len() - 1];
    for (i, x) in a.iter().enumerate() {
        for (j, y) in b.iter().enumerate() {
            sum[i + j] += x * y;
        }
    }
    sum
}
