//! The search for a fair loop in which a promise of progress is never kept.
//!
//! A *task* is something that must happen if it stays possible, such as the arrival of a message. A loop is *fair* if it
//! serves each task that is possible in all of its states: weak fairness. A strongly connected component has such a loop
//! exactly if the loop through all of its edges is one.

use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Edge {
    pub to: u32,
    /// The step, by a number that only the graph interprets.
    pub step: u32,
    /// Whether chance has a say in taking this edge.
    pub is_random: bool,
}

/// States that are numbered from 0, and the steps between them that may repeat. A state at which a search was cut has no
/// edges, so no loop passes through it.
pub(crate) trait Graph {
    fn states(&self) -> usize;
    fn edges(&self, state: u32) -> &[Edge];
    fn tasks(&self, state: u32) -> Vec<u32>;
    fn serves(&self, edge: Edge, task: u32) -> bool;
}

/// The edges of all states, which are added in the order of their numbers.
#[derive(Default)]
pub(crate) struct Edges {
    all: Vec<Edge>,
    ranges: Vec<Range<u32>>,
}

impl Edges {
    pub fn push(&mut self, of_next_state: impl IntoIterator<Item = Edge>) {
        let start = self.all.len() as u32;
        self.all.extend(of_next_state);
        self.ranges.push(start..self.all.len() as u32);
    }

    /// Gives one more edge to a state whose edges have been pushed.
    pub fn add(&mut self, state: u32, edge: Edge) {
        let (range, start) = (&mut self.ranges[state as usize], self.all.len() as u32);
        self.all.extend_from_within(range.start as usize..range.end as usize);
        self.all.push(edge);
        *range = start..self.all.len() as u32;
    }

    pub fn of(&self, state: u32) -> &[Edge] {
        let range = self.ranges.get(state as usize);
        range.map_or(&[], |it| &self.all[it.start as usize..it.end as usize])
    }

    pub fn memory(&self) -> usize {
        size_of_val(&self.all[..]) + size_of_val(&self.ranges[..])
    }
}

const NONE: u32 = u32::MAX;

/// A promise of progress, as the states in which it is owed.
pub(crate) struct Debt<'a> {
    pub is_owed: Box<dyn Fn(u32) -> bool + 'a>,
    /// Whether a loop breaks it by passing through one such state. Otherwise the loop must stay in them.
    pub is_for_good: bool,
}

impl Debt<'_> {
    fn admits(&self, state: u32) -> bool {
        self.is_for_good || (self.is_owed)(state)
    }
}

/// A fair loop that breaks a promise.
pub(crate) struct Loop {
    pub first: u32,
    pub edges: Vec<Edge>,
    /// The states of its component.
    pub component: Vec<u32>,
    /// Whether it needs the help of chance, and some edge leads out of its component.
    pub needs_luck: bool,
}

/// For each component in which a promise can be broken for ever, a loop that does so. If `takes_chances`, it may have
/// random edges.
pub(crate) fn fair_loops<'a>(
    graph: &'a dyn Graph,
    debt: &'a Debt,
    takes_chances: bool,
) -> impl Iterator<Item = Loop> + 'a {
    let follows = move |edge: &Edge| debt.admits(edge.to) && (takes_chances || !edge.is_random);
    let (of, mut members) = components(graph, &|state| debt.admits(state), &follows);
    members.sort_unstable_by_key(|states| states[0]);
    members.into_iter().filter_map(move |component| {
        let first = *component.iter().find(|it| (debt.is_owed)(**it))?;
        let inside = |edge: &Edge| follows(edge) && of[edge.to as usize] == of[first as usize];
        let edges = tour(graph, first, &inside)?;
        let needs_luck =
            takes_chances && !component.iter().flat_map(|it| graph.edges(*it)).all(inside);
        Some(Loop { first, edges, component, needs_luck })
    })
}

/// The components with a loop that no edge leaves, among some states.
pub(crate) fn closed(graph: &dyn Graph, includes: &dyn Fn(u32) -> bool) -> Vec<Vec<u32>> {
    let (of, mut members) = components(graph, includes, &|edge| includes(edge.to));
    members.retain(|states| {
        let mut edges = states.iter().flat_map(|it| graph.edges(*it));
        edges.all(|edge| of[edge.to as usize] == of[states[0] as usize])
    });
    members
}

/// The states of each component that could break a promise, and the tasks that keep its loops from being fair.
pub(crate) fn neglected(graph: &dyn Graph, debt: &Debt) -> Vec<(Vec<u32>, Vec<u32>)> {
    let (of, members) = components(graph, &|it| debt.admits(it), &|edge| debt.admits(edge.to));
    let with_tasks = |states: Vec<u32>| {
        let mut tasks = graph.tasks(states[0]);
        for state in &states {
            let (possible, edges) = (graph.tasks(*state), graph.edges(*state).iter());
            let inside = edges.filter(|edge| of[edge.to as usize] == of[*state as usize]);
            let is_served = |task: u32| inside.clone().any(|edge| graph.serves(*edge, task));
            tasks.retain(|task| possible.contains(task) && !is_served(*task));
        }
        (states, tasks)
    };
    members.into_iter().map(with_tasks).collect()
}

/// A fair loop from a state, along edges that stay inside its component.
fn tour(graph: &dyn Graph, first: u32, inside: &dyn Fn(&Edge) -> bool) -> Option<Vec<Edge>> {
    let (mut tour, mut tasks) = (Vec::<Edge>::new(), graph.tasks(first));
    let settles =
        |edge: Edge, task: u32| graph.serves(edge, task) || !graph.tasks(edge.to).contains(&task);
    while let Some(&task) = tasks.first() {
        let at = tour.last().map_or(first, |edge| edge.to);
        let path = shortest(graph, at, inside, &|edge| settles(edge, task))?;
        tasks.retain(|task| !path.iter().any(|edge| settles(*edge, *task)));
        tour.extend(path);
    }
    match tour.last().map(|edge| edge.to) {
        Some(at) if at == first => {}
        at => tour.extend(shortest(graph, at.unwrap_or(first), inside, &|edge| edge.to == first)?),
    }
    Some(tour)
}

/// The shortest path from a state that ends with a wanted edge.
fn shortest(
    graph: &dyn Graph,
    from: u32,
    inside: &dyn Fn(&Edge) -> bool,
    is_wanted: &dyn Fn(Edge) -> bool,
) -> Option<Vec<Edge>> {
    let (mut parents, mut open) = (BTreeMap::<u32, (u32, Edge)>::new(), VecDeque::from([from]));
    while let Some(mut at) = open.pop_front() {
        pillars_core::interrupt::tick();
        for edge in graph.edges(at).iter().copied().filter(inside) {
            if is_wanted(edge) {
                let mut path = vec![edge];
                while let Some((parent, edge)) = parents.get(&at) {
                    path.push(*edge);
                    at = *parent;
                }
                path.reverse();
                return Some(path);
            }
            if edge.to != from && !parents.contains_key(&edge.to) {
                parents.insert(edge.to, (at, edge));
                open.push_back(edge.to);
            }
        }
    }
    None
}

/// The number of each state's strongly connected component, and the sorted states of those components that have a loop
/// (Tarjan, 1972).
fn components(
    graph: &dyn Graph,
    includes: &dyn Fn(u32) -> bool,
    follows: &dyn Fn(&Edge) -> bool,
) -> (Vec<u32>, Vec<Vec<u32>>) {
    let [mut order, mut low, mut of] = [(); 3].map(|()| vec![NONE; graph.states()]);
    let (mut unplaced, mut looping, mut visited) = (vec![], vec![], 0);
    for root in (0..graph.states() as u32).filter(|it| includes(*it)) {
        // Each state on the path, with the number of its edges that have been tried.
        let mut path = if order[root as usize] == NONE { vec![(root, 0)] } else { vec![] };
        while let Some((state, tried)) = path.last_mut() {
            let (state, at) = (*state, *state as usize);
            if order[at] == NONE {
                pillars_core::interrupt::tick();
                (order[at], low[at], visited) = (visited, visited, visited + 1);
                unplaced.push(state);
            }
            if let Some(edge) = graph.edges(state).get(*tried) {
                *tried += 1;
                let to = edge.to as usize;
                if follows(edge) && order[to] == NONE {
                    path.push((edge.to, 0));
                } else if follows(edge) && of[to] == NONE {
                    low[at] = low[at].min(order[to]);
                }
                continue;
            }
            path.pop();
            if let Some((parent, _)) = path.last() {
                low[*parent as usize] = low[*parent as usize].min(low[at]);
            }
            if low[at] == order[at] {
                let start = unplaced.iter().rposition(|it| *it == state).unwrap_or(0);
                let mut states = unplaced.split_off(start);
                states.iter().for_each(|it| of[*it as usize] = state);
                let stays = |edge: &Edge| edge.to == state && follows(edge);
                if states.len() > 1 || graph.edges(state).iter().any(stays) {
                    states.sort_unstable();
                    looping.push(states);
                }
            }
        }
    }
    (of, looping)
}
