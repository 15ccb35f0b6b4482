//! Judges simulated runs by the promise of eventual consistency.

use crate::cluster::{Broken, Outcome, Workload};
use crate::guarantees::{Consistency, Undecided, not_valid};
use pillars_core::doubt::{Cause, Doubt};

/// Marks each run in which a read invents a value as broken, if the model is eventual consistency.
pub(crate) fn mark_inventions<O: Workload>(model: Consistency, runs: &mut [Outcome<O>]) {
    if model != Consistency::Eventual {
        return;
    }

    let mut undecided = 0;
    for run in runs.iter_mut().filter(|run| run.broken.is_none()) {
        match not_valid::<O>(&run.history) {
            Ok(None) => {}
            Ok(Some(found)) => {
                let client = |it: usize| format!("client {}", run.history.operations()[it].process);
                let history = run.history_with(&|it| it == found.operation);
                let (property, what) =
                    (model.safety_name(), found.told::<O>(&history, &client, None));
                run.broken = Some(Broken { property, what, at: found.at, step: run.steps });
            }
            Err(Undecided) => undecided += 1,
        }
    }

    if undecided > 0 {
        let sentence = format!(
            "In {undecided} of the {} runs the additions have too many different sums to check whether a read \
             invents a value; use smaller amounts.",
            runs.len()
        );
        Doubt::new(Cause::Imprecise, sentence).raise();
    }
}
