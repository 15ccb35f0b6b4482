//! Tries progress after one crash, where the search for a lack of progress is too large for that. The
//! crash comes at each of the first steps of a run without other faults.

use crate::actor::Design;
use crate::replay::{Action, Ending, PATIENCE, Replay, Starved, Step, World};
use pillars_core::sim::Rng;
use std::sync::Arc;

/// The steps of the run before its request and after it, and those in which the nodes settle after the crash.
const STEPS: usize = 30;
const SETTLING: usize = 150;

/// Returns the number of runs that were tried, or one that lacks progress.
pub(super) fn try_each(design: &Arc<Design>, has_request: bool) -> Result<usize, Box<Replay>> {
    let random = &mut Rng::new(0, 0, "crashing");
    let mut calm = World::start(design, &[], false);
    calm.settle(STEPS, |_| false);
    let (client, request) = calm.ledger.next_at(0, design.roles.serving());
    if let Some(call) = design.calls(client, request).into_iter().next().filter(|_| has_request) {
        calm.take(&Step::new(0, Action::Request { client, request, call }));
        calm.settle(STEPS, |_| false);
    }

    let mut tried = 0;
    for (at, last) in calm.steps.iter().enumerate() {
        let before = &calm.steps[..design.roles.nodes().max(at + 1)];
        for crash in crashes(&World::after(design, before, false), last.node) {
            let mut world = World::after(design, before, false);
            if !crash.iter().all(|step| world.take(step)) {
                continue;
            }
            tried += 1;
            if let Some(steps) = starved(world, random) {
                let run = Replay::of(design, &steps);
                if run.broken().is_some() {
                    return Err(Box::new(run));
                }
            }
        }
    }
    Ok(tried)
}

/// The ways in which a node can crash: none, one or all of its messages arrive, and it restarts or stays down.
fn crashes(world: &World, node: usize) -> Vec<Vec<Step>> {
    let losses: Vec<Step> = world
        .deliverable()
        .filter(|it| it.from == node && it.to != node)
        .map(Step::losing)
        .collect();
    let (crash, restart) = (
        [Step::new(node, Action::Crash { loses: usize::MAX })],
        [Step::new(node, Action::Restart { lost_disk: false })],
    );
    let arriving = (0..losses.len().min(2)).chain([losses.len()]);
    arriving
        .flat_map(|count| [&[][..], &restart].map(|then| [&crash, &losses[count..], then].concat()))
        .collect()
}

/// Lets the nodes settle, and makes a new call. Returns the steps of a short run if progress is lacking.
fn starved(mut world: World, random: &mut Rng) -> Option<Vec<Step>> {
    let (design, crashed) = (world.design, world.steps.len());
    world.settle(SETTLING, |_| false);
    let mut ending = world.settle(PATIENCE, World::is_paid);

    let (serving, mut requests) = (design.roles.serving(), vec![]);
    if world.is_paid() && design.must_answer() {
        let node = (random.below(serving)..serving)
            .chain(0..serving)
            .find(|node| world.nodes[*node].is_up)?;
        let (client, request) = world.ledger.next_at(node, serving);
        let call = design.any_call(request.number(), random)?;
        requests.push(Step::new(node, Action::Request { client, request, call }));
        world.take(&Step::new(0, Action::Stabilize));
        world.take(&requests[0]);
        ending = world.settle(PATIENCE, World::is_paid);
    }

    // A refusal counts as an answer here, as it does in the search.
    let ending = if ending == Ending::Rest { ending } else { Ending::Late };
    let (_, (property, _)) = world.unpaid(ending, world.number).filter(|_| !world.is_paid())?;
    Starved { design, property, loses: false, requests }.shortest(
        &world.steps[..crashed],
        0,
        &|| (),
    )
}
