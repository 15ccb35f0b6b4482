//! The shortest cycle of each kind in a serialization graph.
//!
//! A cycle is a first edge and a way back, which a breadth-first search finds. Two things keep the
//! searches short: strongly connected components tell where no way back can lead, and only a way
//! that beats the best cycle so far is of interest.

use super::anomaly::Anomaly;
use super::anomaly::Dependency::{self, ReadWrite, WriteRead, WriteWrite};
use super::graph::{Directed, Graph, Step, components};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// A transaction, and the state of a small machine that restricts the way to it.
type Place = (usize, usize);

/// The way has just taken a read-write edge.
const AFTER_READ_WRITE: usize = 1;
/// The way has a read-write edge besides the first edge of the cycle.
const SECOND_READ_WRITE: usize = 2;

pub(super) fn shortest_cycles(graph: &Graph) -> impl Iterator<Item = (Anomaly, Vec<Directed>)> {
    let is_flow = |why| why != ReadWrite;
    let cycles = [
        (Anomaly::G0, closed_by(graph, WriteWrite, |why| why == WriteWrite)),
        (Anomaly::G1c, closed_by(graph, WriteRead, is_flow)),
        (Anomaly::GSingle, closed_by(graph, ReadWrite, is_flow)),
        (Anomaly::GNonadjacent, nonadjacent(graph)),
        (Anomaly::G2Item, adjacent(graph)),
    ];
    cycles.into_iter().filter_map(|(anomaly, cycle)| Some((anomaly, cycle?)))
}

/// The shortest cycle that begins with an edge of the kind `first`, and goes on with allowed ones.
fn closed_by(
    graph: &Graph,
    first: Dependency,
    allows: fn(Dependency) -> bool,
) -> Option<Vec<Directed>> {
    let component = components_of(graph, allows);
    let beginnings = graph.steps().filter(|(_, step)| step.why == first).map(|edge| [edge]);
    shortest(beginnings, 2, |[(from, step)], most| {
        let next = |_, step: Step| {
            (allows(step.why) && component[step.to] >= component[from]).then_some(0)
        };
        way(graph, (step.to, 0), (from, 0), most, next)
    })
}

/// The shortest cycle with two adjacent read-write edges.
fn adjacent(graph: &Graph) -> Option<Vec<Directed>> {
    let component = components_of(graph, |_| true);
    let fits =
        |(from, step): &Directed| step.why == ReadWrite && component[*from] == component[step.to];
    let beginnings = graph.steps().filter(fits).flat_map(|first| {
        let seconds = graph.after[first.1.to].iter().map(move |step| (first.1.to, *step));
        seconds.filter(fits).map(move |second| [first, second])
    });
    shortest(beginnings, 2, |[(from, _), (middle, second)], most| {
        let next = |_, step: Step| {
            (step.to != middle && component[step.to] == component[from]).then_some(0)
        };
        way(graph, (second.to, 0), (from, 0), most, next)
    })
}

/// The shortest cycle with several read-write edges, no two of them adjacent.
fn nonadjacent(graph: &Graph) -> Option<Vec<Directed>> {
    // In this graph each transaction has two nodes. Read-write edges lead to the second, and none leaves it.
    let end = |step: Step| 2 * step.to + usize::from(step.why == ReadWrite);
    let mut after = vec![vec![]; 2 * graph.after.len()];
    for (from, step) in graph.steps() {
        after[2 * from].push(end(step));
        after[2 * from + 1].extend((step.why != ReadWrite).then_some(end(step)));
    }
    let component = components(&after);
    let fits = |(from, step): &Directed| {
        step.why == ReadWrite && component[2 * from] == component[end(*step)]
    };
    shortest(graph.steps().filter(fits).map(|edge| [edge]), 4, |[(from, first)], most| {
        let next = |state: usize, step: Step| match step.why {
            _ if component[end(step)] != component[2 * from] => None,
            ReadWrite if state & AFTER_READ_WRITE != 0 => None,
            ReadWrite => Some(AFTER_READ_WRITE | SECOND_READ_WRITE),
            _ => Some(state & SECOND_READ_WRITE),
        };
        let back = way(graph, (first.to, AFTER_READ_WRITE), (from, SECOND_READ_WRITE), most, next)?;
        let visited: BTreeSet<usize> = back.iter().map(|edge| edge.0).collect();
        (visited.len() == back.len()).then_some(back)
    })
}

fn components_of(graph: &Graph, allows: fn(Dependency) -> bool) -> Vec<usize> {
    let ends = |steps: &Vec<Step>| {
        steps.iter().filter(|step| allows(step.why)).map(|step| step.to).collect()
    };
    components(&graph.after.iter().map(ends).collect::<Vec<_>>())
}

/// The first of the shortest cycles with these beginnings. `back` finds the rest of a cycle, with at
/// most the given number of edges. No cycle has fewer than `least`.
fn shortest<const N: usize>(
    beginnings: impl Iterator<Item = [Directed; N]>,
    least: usize,
    back: impl Fn([Directed; N], usize) -> Option<Vec<Directed>>,
) -> Option<Vec<Directed>> {
    let mut best: Option<Vec<Directed>> = None;
    for beginning in beginnings {
        pillars_core::interrupt::tick();
        let to_beat = best.as_ref().map_or(usize::MAX, Vec::len);
        if to_beat == least {
            break;
        }
        if let Some(rest) = back(beginning, to_beat - 1 - N) {
            best = Some(beginning.into_iter().chain(rest).collect());
        }
    }
    best
}

/// The shortest way of at most `most` edges, which meets its last transaction only at its end.
/// `next` returns the state after an edge, or `None` if the edge is not allowed.
fn way(
    graph: &Graph,
    from: Place,
    to: Place,
    most: usize,
    next: impl Fn(usize, Step) -> Option<usize>,
) -> Option<Vec<Directed>> {
    let mut came: BTreeMap<Place, Option<(Place, Step)>> = BTreeMap::from([(from, None)]);
    let mut queue = VecDeque::from([(from, 0)]);
    while let Some((place, length)) = queue.pop_front() {
        if place == to {
            let backwards = std::iter::successors(came[&to], |(before, _)| came[before]);
            let mut way: Vec<Directed> = backwards.map(|(before, step)| (before.0, step)).collect();
            way.reverse();
            return Some(way);
        }
        if place.0 == to.0 || length == most {
            continue;
        }
        for step in &graph.after[place.0] {
            let Some(state) = next(place.1, *step) else { continue };
            came.entry((step.to, state)).or_insert_with(|| {
                queue.push_back(((step.to, state), length + 1));
                Some((place, *step))
            });
        }
    }
    None
}
