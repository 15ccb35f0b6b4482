//! What has results over time: simulated runs, and recorded histories.

use super::OverTime;
use crate::tools::cluster::{Outcome, ScenarioResults, Visibility, Workload, observed};
use crate::tools::consistency::{
    CounterCall, CounterReply, CounterSpec, History, KeyValueCall, KeyValueSpec, QueueCall,
    QueueReply, QueueSpec, RegisterCall, RegisterReply, RegisterSpec, SetCall, SetReply, SetSpec,
};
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
        OverTime::of(self.runs().iter().map(Outcome::traffic).collect(), 0.0, step)
            .with_visibility(self.runs().iter().map(Outcome::visibility).collect())
    }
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
