//! What has results over time: simulated runs, and recorded histories.

use super::{OverTime, check_intervals};
use crate::tools::cluster::{Measured, Outcome, ScenarioResults, Visibility, Workload, observed};
use crate::tools::consistency::{
    CounterCall, CounterReply, CounterSpec, History, KeyValueCall, KeyValueSpec, QueueCall,
    QueueReply, QueueSpec, RegisterCall, RegisterReply, RegisterSpec, SetCall, SetReply, SetSpec,
};
use pillars_core::checks::positive;
use pillars_core::traffic::Traffic;

/// Adds `over_time` to simulated runs, and to histories such as the recordings of a real store.
pub trait Timed {
    /// Sorts the requests into intervals of `step` milliseconds. All runs are pooled, and the final reads
    /// of a simulation are left out. A history gives only what clients can observe, and so has no queues.
    ///
    /// # Panics
    /// If `step` is not positive, or makes more than 5,000 intervals.
    #[track_caller]
    fn over_time(&self, step: f64) -> OverTime;
}

impl<O: Workload> Timed for ScenarioResults<O> {
    fn over_time(&self, step: f64) -> OverTime {
        OverTime::simulated(self, traffic_of(self), step)
            .with_visibility(self.runs().iter().map(Outcome::visibility).collect())
    }
}

/// The same selection, in intervals of another length.
impl Timed for OverTime {
    fn over_time(&self, step: f64) -> OverTime {
        positive("over_time", "length of an interval", step);
        check_intervals(self.during.end - self.during.start, step);
        Self { step, ..self.clone() }
    }
}

#[inline(never)]
fn traffic_of<O: Workload>(results: &ScenarioResults<O>) -> Vec<Traffic> {
    results.runs().iter().map(Outcome::traffic).collect()
}

impl OverTime {
    /// All requests of some results, for a measure that has no use for intervals or for visibility.
    #[inline(never)]
    pub(super) fn whole<O: Workload>(results: &ScenarioResults<O>) -> Self {
        let runs = traffic_of(results);
        let step = usual_step(runs[0].until);
        Self::simulated(results, runs, step)
    }

    /// The same with visibility, for a selection, which the reader may also draw.
    #[inline(never)]
    pub(super) fn selectable<O: Workload>(results: &ScenarioResults<O>) -> Self {
        Self::whole(results)
            .with_visibility(results.runs().iter().map(Outcome::visibility).collect())
    }

    /// The requests that were sent during a fault, or all requests if the scenario has no faults.
    #[track_caller]
    pub(super) fn during_faults<O: Workload>(results: &ScenarioResults<O>) -> Self {
        let periods = results.troubled();
        let all = Self::whole(results).during(periods[0].start..periods[periods.len() - 1].end);
        Self { periods: Some(periods), ..all }
    }

    #[track_caller]
    fn simulated(measured: &Measured, runs: Vec<Traffic>, step: f64) -> Self {
        Self {
            seed: Some(measured.seed()),
            serial_sync_time: measured.serial_sync_time(),
            ..Self::of(runs, 0.0, step)
        }
    }
}

/// A round length that divides a run into 10 to 100 intervals.
fn usual_step(until: f64) -> f64 {
    10_f64.powi((until / 100.0).log10().ceil() as i32)
}

impl<O: Workload> Timed for Outcome<O> {
    fn over_time(&self, step: f64) -> OverTime {
        OverTime::of(vec![self.traffic()], 0.0, step)
            .with_visibility(self.visibility().map(|it| vec![it]))
    }
}

#[track_caller]
fn recorded(runs: Vec<Traffic>, step: f64) -> OverTime {
    let first = runs
        .iter()
        .filter_map(|run| Some(run.attempts.first()?.sent))
        .fold(f64::INFINITY, f64::min);
    OverTime::of(runs, (first / step).floor() * step, step)
}

macro_rules! timed_histories {
    ($($object:ty: $call:ty, $reply:ty;)*) => {$(
        impl Timed for [History<$call, $reply>] {
            fn over_time(&self, step: f64) -> OverTime {
                recorded(self.iter().map(observed::<$object>).collect(), step)
                    .with_visibility(self.iter().map(Visibility::observed::<$object>).collect())
            }
        }
    )*};
}

timed_histories! {
    RegisterSpec: RegisterCall, RegisterReply;
    KeyValueSpec: KeyValueCall, RegisterReply;
    CounterSpec: CounterCall, CounterReply;
    SetSpec: SetCall, SetReply;
    QueueSpec: QueueCall, QueueReply;
}

impl<Call, Reply> Timed for History<Call, Reply>
where
    [Self]: Timed,
{
    fn over_time(&self, step: f64) -> OverTime {
        std::slice::from_ref(self).over_time(step)
    }
}
