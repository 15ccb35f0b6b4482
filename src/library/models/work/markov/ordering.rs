//! The order in which states are eliminated: by approximate minimum degree (Amestoy, Davis and Duff,
//! 1996).
//!
//! Eliminating a state links all its neighbours with each other. They are kept as one *clique* and not
//! as pairs, and the state with the fewest neighbours goes next.

use super::rows::Row;
use pillars_core::interrupt::tick;
use std::mem::take;
use std::ops::Range;

/// The limits on the linked pairs of states, and on the multiplications that the elimination takes.
const MOST_LINKS: usize = 20_000_000;
pub const MOST_STEPS: u64 = 20_000_000_000;

/// The order of elimination, and the links that it leaves. These name a state by its place in the order.
pub struct Plan {
    pub order: Vec<usize>,
    /// For each state, its neighbours when it is eliminated. Most follow each other, and loops over ranges are fast.
    pub later: Vec<Vec<Range<u32>>>,
    /// For each state, those of which it is such a neighbour, in ascending order.
    pub earlier: Vec<Vec<u32>>,
}

impl Plan {
    /// The plan, unless its elimination would take more multiplications than these, or too much memory.
    pub fn within(rows: &[Row], most_steps: u64) -> Option<Self> {
        let mut graph = Graph::new(rows);
        let (mut order, mut cliques) = (vec![], vec![]);
        let (mut links, mut steps) = (0, 0);
        while let Some(state) = graph.next() {
            tick();
            // Each state of a group is linked with those that follow it, and with the group's neighbours.
            let (group, neighbours) = graph.eliminate(state);
            for (place, state) in group.iter().enumerate() {
                let clique = [&group[place + 1..], neighbours].concat();
                links += clique.len();
                steps += (clique.len() as u64).pow(2);
                if links > MOST_LINKS || steps > most_steps {
                    return None;
                }
                order.push(*state as usize);
                cliques.push(clique);
            }
        }

        let mut places = vec![0; rows.len()];
        for (place, state) in order.iter().enumerate() {
            places[*state] = place;
        }
        let mut earlier = vec![vec![]; rows.len()];
        for (place, clique) in cliques.into_iter().enumerate() {
            for member in clique {
                earlier[places[member as usize]].push(place as u32);
            }
        }
        let mut later: Vec<Vec<Range<u32>>> = vec![vec![]; rows.len()];
        for (place, neighbours) in (0..).zip(&earlier) {
            for gone in neighbours {
                match later[*gone as usize].last_mut() {
                    Some(range) if range.end == place => range.end += 1,
                    _ => later[*gone as usize].push(place..place + 1),
                }
            }
        }
        Some(Self { order, later, earlier })
    }
}

struct Graph {
    /// For each state, the neighbours with which it shares no clique.
    neighbours: Vec<Vec<u32>>,
    /// For each state, the eliminated states whose cliques it belongs to.
    member_of: Vec<Vec<u32>>,
    /// For each eliminated state, its clique.
    clique: Vec<Vec<u32>>,
    is_eliminated: Vec<bool>,
    /// Whether a state's clique has become part of a later one.
    is_absorbed: Vec<bool>,
    /// An upper bound on the number of neighbours. States that are linked with very many have none: they go last,
    /// because updating them would take most of the time.
    degree: Vec<Option<usize>>,
    /// The states by their degree, with outdated entries, and the least degree that one may have.
    by_degree: Vec<Vec<u32>>,
    least: usize,
    /// The states without a degree that are left.
    hubs: Vec<u32>,
    /// For a state, the last clique that it has joined. For a clique, the last one with which it was compared.
    seen_by: Vec<usize>,
    /// For a clique, the number of its members outside the one with which it was last compared.
    outside: Vec<usize>,
}

impl Graph {
    fn new(rows: &[Row]) -> Self {
        let count = rows.len();
        let mut neighbours = vec![vec![]; count];
        for (from, row) in rows.iter().enumerate() {
            for (to, _) in row.iter().filter(|(to, _)| *to != from) {
                neighbours[from].push(*to as u32);
                neighbours[*to].push(from as u32);
            }
        }
        let (mut degree, mut by_degree, mut hubs) = (vec![], vec![vec![]; count], vec![]);
        for (state, list) in neighbours.iter_mut().enumerate() {
            list.sort_unstable();
            list.dedup();
            let is_hub = list.len() > 10 * count.isqrt();
            degree.push((!is_hub).then_some(list.len()));
            (if is_hub { &mut hubs } else { &mut by_degree[list.len()] }).push(state as u32);
        }
        Self {
            neighbours,
            member_of: vec![vec![]; count],
            clique: vec![vec![]; count],
            is_eliminated: vec![false; count],
            is_absorbed: vec![false; count],
            degree,
            by_degree,
            least: 0,
            hubs,
            seen_by: vec![usize::MAX; count],
            outside: vec![0; count],
        }
    }

    /// The state to eliminate next.
    fn next(&mut self) -> Option<usize> {
        while let Some(candidates) = self.by_degree.get_mut(self.least) {
            let Some(state) = candidates.pop().map(|state| state as usize) else {
                self.least += 1;
                continue;
            };
            if !self.is_eliminated[state] && self.degree[state] == Some(self.least) {
                return Some(state);
            }
        }
        self.hubs.pop().map(|state| state as usize)
    }

    /// Eliminates a state, and with it those whose neighbours are all in its clique. Returns that group, and the rest of the
    /// clique.
    fn eliminate(&mut self, state: usize) -> (Vec<u32>, &[u32]) {
        if self.degree[state].is_none() {
            return (vec![state as u32], &self.hubs);
        }
        let (members, mut clique): (Vec<u32>, Vec<u32>) =
            self.gather(state).into_iter().partition(|it| self.degree[*it as usize].is_some());
        for member in &members {
            self.compare_cliques(*member as usize, state);
        }
        let (mut group, mut staying) = (vec![state as u32], vec![]);
        for member in members {
            match self.neighbours_beyond(member as usize, state) {
                0 => group.push(member),
                beyond => staying.push((member, beyond)),
            }
        }

        for gone in &group {
            self.is_eliminated[*gone as usize] = true;
        }
        clique.extend(staying.iter().map(|(member, _)| member));
        for (member, beyond) in staying {
            let degree = (beyond + clique.len() - 1).min(self.degree.len() - 1);
            self.member_of[member as usize].push(state as u32);
            self.degree[member as usize] = Some(degree);
            self.by_degree[degree].push(member);
            self.least = self.least.min(degree);
        }
        self.clique[state] = clique;
        (group, &self.clique[state])
    }

    /// All neighbours of a state. Their clique absorbs those to which the state belongs.
    fn gather(&mut self, state: usize) -> Vec<u32> {
        let mut clique = take(&mut self.neighbours[state]);
        for absorbed in take(&mut self.member_of[state]) {
            self.is_absorbed[absorbed as usize] = true;
            clique.append(&mut self.clique[absorbed as usize]);
        }
        self.seen_by[state] = state;
        clique.retain(|it| std::mem::replace(&mut self.seen_by[*it as usize], state) != state);
        clique
    }

    /// Counts a member of the new clique out of the other cliques to which it belongs.
    fn compare_cliques(&mut self, member: usize, new: usize) {
        self.member_of[member].retain(|other| !self.is_absorbed[*other as usize]);
        for other in self.member_of[member].iter().map(|other| *other as usize) {
            if std::mem::replace(&mut self.seen_by[other], new) != new {
                self.outside[other] = self.clique[other].len();
            }
            self.outside[other] -= 1;
        }
    }

    /// Drops the links of a member that the new clique has too, and bounds the number of its other neighbours.
    fn neighbours_beyond(&mut self, member: usize, new: usize) -> usize {
        self.neighbours[member].retain(|other| self.seen_by[*other as usize] != new);
        self.member_of[member].retain(|other| self.outside[*other as usize] > 0);
        let in_cliques = self.member_of[member].iter().map(|other| self.outside[*other as usize]);
        self.neighbours[member].len() + in_cliques.sum::<usize>()
    }
}
