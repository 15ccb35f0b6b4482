//! Runs without faults in which one client makes an update, and a client of another node reads it and then updates the
//! object too. The second update must supersede the first. Random runs seldom show this for a set, because a read does
//! not tell which addition it has seen once an element has been added twice.

use super::calm::request;
use crate::actor::{Design, Value};
use crate::cluster::{KEPT, Request};
use crate::replay::{Action, Replay, Starved, Step, World};
use std::sync::Arc;

/// The most calls that are tried for each of the two updates, and the most steps that follow a call.
const CALLS: usize = 6;
const STEPS: usize = 400;

/// Tries each pair of updates, and returns a run that loses one of them.
pub(crate) fn try_superseding(design: &Arc<Design>) -> Option<Replay> {
    design.fuzzer.keeps_updates.then_some(())?;
    let mut start = World::start(design, &[], false);
    start.settle(STEPS, |_| false);

    let found = offered(&start, 0).1.into_iter().find_map(|first| {
        let mut world = World::after(design, &start.steps, false);
        call(&mut world, 0, first);
        world.settle(STEPS, |_| false);
        supersede(world, design.roles.serving() - 1)
    });
    found.map(|steps| Replay::of(design, &steps)).filter(|run| run.broken().is_some())
}

/// Lets the client of a node read, and tries each update that it can make next. Returns a run that loses an update.
fn supersede(mut world: World, node: usize) -> Option<Vec<Step>> {
    let design = world.design;
    let read = offered(&world, node).0.into_iter().next()?;
    let asked = call(&mut world, node, read.clone());
    let has_arrived = design.object.misses_update(&world.ledger, asked, Some(&[])) == Some(false);
    has_arrived.then_some(())?;

    // A store with timestamps must be able to tell which update is the later one.
    world.take(&Step::new(0, Action::Wait(1.0)));
    offered(&world, node).1.into_iter().find_map(|second| {
        let mut world = World::after(design, &world.steps, false);
        call(&mut world, node, second);
        let requests = vec![request(&world, node, read.clone())];
        Starved { design, property: KEPT, loses: false, requests }.shortest(&world.steps, 0, &|| ())
    })
}

/// The reads, and the other calls, that the next request at a node may make.
fn offered(world: &World, node: usize) -> (Vec<Value>, Vec<Value>) {
    let design = world.design;
    let number = world.ledger.next_at(node, design.roles.serving()).1.number();
    let calls = design
        .menu
        .as_ref()
        .map_or_else(|| design.object.varied(number, [0, 0]), |menu| menu(number));
    let (reads, mut others): (Vec<_>, Vec<_>) =
        calls.into_iter().partition(|it| design.object.is_read(it));
    others.truncate(CALLS);
    (reads, others)
}

/// Makes a call at a node, and waits for its response.
fn call(world: &mut World, node: usize, call: Value) -> Request {
    let asked = world.ledger.next_at(node, world.design.roles.serving()).1;
    world.take(&request(world, node, call));
    world.settle(STEPS, |it| it.ledger.waiting() == 0);
    asked
}
