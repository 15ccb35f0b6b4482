//! Runs without faults, in which one random call follows another. They reach the mistakes that need
//! more requests than a complete search can afford, and show which calls a protocol refuses.

use super::result::Bounds;
use crate::actor::{Design, Value};
use crate::cluster::KEPT;
use crate::guarantees::{Consistency, Successes};
use crate::replay::{Action, Ending, Replay, Starved, Step, World};
use pillars_core::sim::Rng;
use std::sync::Arc;

/// The number of runs, the calls of each, and the most steps that follow a call.
const RUNS: u64 = 40;
const CALLS: usize = 12;
const STEPS: usize = 40;

/// The number of steps that may be replayed to shrink a run.
const EFFORT: usize = 30_000;

/// Returns what has become of the calls, or a run within the bounds that breaks a promise.
pub(super) fn try_calls(
    design: &Arc<Design>,
    bounds: Option<Bounds>,
    has_progress: bool,
) -> Result<Successes, Box<Replay>> {
    let (mut successes, serving) = (Successes::default(), design.roles.serving());
    for number in 0..RUNS {
        let random = &mut Rng::new(0, number, "calm");
        let (mut world, mut node) = (World::start(design, &[], false), 0);
        world.settle(STEPS, |_| false);
        for _ in 0..CALLS {
            node = if random.below(3) == 0 { random.below(serving) } else { node };
            let Some(call) =
                design.any_call(world.ledger.next_at(node, serving).1.number(), random)
            else {
                break;
            };
            world.take(&request(&world, node, call));
            world.settle(STEPS, |it| it.ledger.waiting() == 0 && it.is_quiet());
        }
        world
            .ledger
            .calls()
            .for_each(|(call, fate)| successes.add(&design.object.call_text(call), fate));

        let found = match world.breach {
            Some(_) => Some(Replay::of(design, &world.steps).shrunk(EFFORT, &|| ())),
            None if has_progress => {
                wrong_in_the_end(world, node).map(|steps| Replay::of(design, &steps))
            }
            None => None,
        };
        match found.filter(|run| run.broken().is_some()) {
            Some(run) if bounds.is_none_or(|bounds| bounds.include(needs(&run))) => {
                return Err(Box::new(run));
            }
            _ => {}
        }
    }
    Ok(successes)
}

pub(super) fn request(world: &World, node: usize, call: Value) -> Step {
    let (client, request) = world.ledger.next_at(node, world.design.roles.serving());
    Step::new(node, Action::Request { client, request, call })
}

/// A short run after which this node has lost an update, or disagrees with the next, against its promise.
fn wrong_in_the_end(mut world: World, node: usize) -> Option<Vec<Step>> {
    let (design, serving) = (world.design, world.design.roles.serving());
    let must_agree = design.fuzzer.consistency == Consistency::Eventual && serving > 1;
    if !(must_agree || design.fuzzer.keeps_updates)
        || world.settle(5 * STEPS, |_| false) == Ending::Late
    {
        return None;
    }

    let read = design.object.calls(0).into_iter().find(|call| design.object.is_read(call))?;
    let breaks = |property, nodes: &[usize]| {
        let requests = nodes.iter().map(|node| request(&world, *node, read.clone())).collect();
        Starved { design, property, loses: false, requests }.shortest(&world.steps, 0, &|| ())
    };
    breaks(Consistency::Eventual.name(), &[node, (node + 1) % serving])
        .or_else(|| breaks(KEPT, &[node]))
}

/// The least bounds that include a run. Its probes and fair timers do not count if it lacks progress.
fn needs(run: &Replay) -> Bounds {
    let mut bounds = Bounds::default();
    for step in run.healed() {
        match step.action {
            Action::Request { .. } => bounds.requests += 1,
            Action::Timer(_) if !run.is_endless() => bounds.timeouts += 1,
            Action::Stabilize => break,
            _ => {}
        }
    }
    bounds
}
