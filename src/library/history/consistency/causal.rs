//! Causal consistency of registers, checked with the bad patterns of Bouajjani, Enea, Guerraoui and
//! Hamza (POPL 2017): if each value is written only once, a history violates a model exactly if it
//! contains one of the model's patterns.
//!
//! The causal order (co) follows from the order of operations in each process (po) and from the
//! order between each write and the reads of its value (rf). A compare-and-set counts as a read and
//! a write; the check does not test that nothing comes between the two.

use super::accesses::{Access, Accesses, AmbiguousRead, RegisterAccess, Source};
use super::calls::RegisterReply;
use super::graph::Graph;
use super::history::History;
use std::collections::BTreeMap;

/// The variants of causal consistency. `Memory` and `Convergence` are each stronger than
/// `Consistency`, but neither is stronger than the other.
///
/// ```
/// # use pillars_history::consistency::*;
/// let history = RandomHistory::new(3, 100).register(1);
/// let found = history.causal(CausalModel::Memory).unwrap();
/// assert!(found.is_consistent()); // every linearizable history is
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CausalModel {
    /// Causal consistency (CC): each reply can be explained by an order of the operations that
    /// causally precede it. It is the weakest model.
    Consistency,
    /// Causal memory (CM; Ahamad, Neiger, Burns, Kohli and Hutto, 1995): all replies that a process
    /// has received can be explained by one order. Choose it if each process must see a consistent
    /// sequence of states.
    Memory,
    /// Causal convergence (CCv; causal+ in Lloyd and others, 2011): all replies can be explained by
    /// one order of all writes. Processes that know the same writes agree, so choose it for
    /// replicas that must converge.
    Convergence,
}

/// The result of a check for causal consistency.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Causal {
    /// The history is causally consistent.
    Consistent,
    /// The history is not causally consistent.
    Violation {
        /// The pattern that proves it.
        pattern: BadPattern,
        /// The operations that form the pattern, by their index in the history. In a cycle each
        /// comes before the next, and the last before the first.
        operations: Vec<usize>,
    },
}

/// A pattern in a history that proves a violation of causal consistency. The source's name for it
/// is in brackets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BadPattern {
    /// Operations causally precede themselves (CyclicCO).
    CausalCycle,
    /// A read returns a value that nobody wrote (ThinAirRead).
    ThinAirRead,
    /// A read returns nil although a write causally precedes it (WriteCOInitRead).
    InitialReadAfterWrite,
    /// A read returns a value that was overwritten by a write which causally precedes the read
    /// (WriteCORead).
    OverwrittenRead,
    /// No order of the writes explains all reads (CyclicCF). A write comes before another if it
    /// causally precedes it, or if a read that knows of the first returns the second.
    ConflictCycle,
    /// A read returns nil although a write precedes it in the order in which its process sees
    /// writes (WriteHBInitRead).
    InitialReadInOwnOrder,
    /// The order in which one process sees writes has a cycle (CyclicHB).
    OwnOrderCycle,
}

impl Causal {
    /// Whether the history is causally consistent.
    pub const fn is_consistent(&self) -> bool {
        matches!(self, Self::Consistent)
    }
}

impl<Call: RegisterAccess> History<Call, RegisterReply> {
    /// Checks whether the history is causally consistent. Pending writes count if somebody read
    /// them. The time for `Consistency` and `Convergence` grows with the number of operations times
    /// the number of processes; `Memory` takes longer, and suits histories of a few thousand
    /// operations.
    ///
    /// # Errors
    /// If a value that was read had been written twice.
    pub fn causal(&self, model: CausalModel) -> Result<Causal, AmbiguousRead> {
        let accesses = Accesses::of(self)?;
        let found = Causality::of(&accesses).and_then(|causality| {
            causality.reads()?;
            match model {
                CausalModel::Consistency => Ok(()),
                CausalModel::Memory => causality.memory(),
                CausalModel::Convergence => causality.convergence(),
            }
        });
        Ok(match found {
            Ok(()) => Causal::Consistent,
            Err((pattern, found)) => {
                let operations = found.iter().map(|&it| accesses.all[it].operation).collect();
                Causal::Violation { pattern, operations }
            }
        })
    }
}

/// A bad pattern and the accesses that show it.
type Bad = (BadPattern, Vec<usize>);

struct Causality<'a> {
    accesses: &'a Accesses,
    /// Has an edge from each access to the next one in its session, and from each write to the reads of its value.
    graph: Graph,
    /// A vector clock for each access: how many accesses of each session causally precede it.
    past: Vec<u32>,
    /// For each key, the sessions that write it, each with the positions of these writes.
    writes: BTreeMap<u64, Vec<(usize, Vec<usize>)>>,
}

impl<'a> Causality<'a> {
    fn of(accesses: &'a Accesses) -> Result<Self, Bad> {
        let mut graph = Graph::new(accesses.all.len());
        for (session, after) in accesses.sessions.iter().zip(&accesses.after) {
            session.array_windows().for_each(|&[from, to]| graph.edge(from, to));
            if let (Some(after), Some(&first)) = (after, session.first()) {
                graph.edge(*after, first);
            }
        }
        let mut writes: BTreeMap<u64, Vec<(usize, Vec<usize>)>> = BTreeMap::new();
        for (it, access) in accesses.all.iter().enumerate() {
            if let Some(Source::Write(write)) = access.reads {
                graph.edge(write, it);
            }
        }
        for (number, session) in accesses.sessions.iter().enumerate() {
            for &it in session {
                let Access { key, writes: true, place, .. } = accesses.all[it] else { continue };
                let of_key = writes.entry(key).or_default();
                match of_key.last_mut() {
                    Some((last, places)) if *last == number => places.push(place),
                    _ => of_key.push((number, vec![place])),
                }
            }
        }
        let order = graph.sorted().map_err(|cycle| (BadPattern::CausalCycle, cycle))?;
        let width = accesses.sessions.len();
        let mut past = vec![0; width * accesses.all.len()];
        for it in order {
            pillars_core::interrupt::tick();
            let Access { session, place, .. } = accesses.all[it];
            for &next in graph.after(it) {
                for lane in 0..width {
                    let known = past[it * width + lane];
                    let more = if lane == session { place as u32 + 1 } else { known };
                    let there = &mut past[next * width + lane];
                    *there = (*there).max(more);
                }
            }
        }
        Ok(Self { accesses, graph, past, writes })
    }

    /// Whether one access comes causally before another.
    fn precedes(&self, one: usize, other: usize) -> bool {
        let Access { session, place, .. } = self.accesses.all[one];
        place < self.past(other, session)
    }

    /// The number of accesses of `session` that causally precede `access`.
    fn past(&self, access: usize, session: usize) -> usize {
        self.past[access * self.accesses.sessions.len() + session] as usize
    }

    /// All reads, each with the origin of its value.
    fn all_reads(&self) -> impl Iterator<Item = (usize, Source)> {
        let all = self.accesses.all.iter().enumerate();
        all.filter_map(|(it, access)| access.reads.map(|source| (it, source)))
    }

    /// For each session, its last write to the read's key that causally precedes the read.
    fn known_writes(&self, read: usize) -> impl Iterator<Item = usize> {
        let of_key = self.writes.get(&self.accesses.all[read].key);
        of_key.into_iter().flatten().filter_map(move |(session, places)| {
            let known = self.past(read, *session);
            let count = places.partition_point(|&place| place < known);
            Some(self.accesses.sessions[*session][places[count.checked_sub(1)?]])
        })
    }

    /// Looks for the patterns that all three models forbid. It is enough to test the last write of each session that
    /// precedes a read: if an earlier write of the session forms a pattern, the last one does too.
    fn reads(&self) -> Result<(), Bad> {
        for (read, source) in self.all_reads() {
            match source {
                Source::Nobody => return Err((BadPattern::ThinAirRead, vec![read])),
                Source::Initial => {
                    if let Some(write) = self.known_writes(read).next() {
                        return Err((BadPattern::InitialReadAfterWrite, vec![write, read]));
                    }
                }
                Source::Write(write) => {
                    let mut newer = self.known_writes(read);
                    if let Some(newer) = newer.find(|&it| it != write && self.precedes(write, it)) {
                        return Err((BadPattern::OverwrittenRead, vec![write, newer, read]));
                    }
                }
            }
        }
        Ok(())
    }

    fn convergence(&self) -> Result<(), Bad> {
        let mut graph = self.graph.clone();
        for (read, source) in self.all_reads() {
            let Source::Write(write) = source else { continue };
            for other in self.known_writes(read).filter(|&it| it != write) {
                graph.edge(other, write);
            }
        }
        match graph.sorted() {
            Ok(_) => Ok(()),
            Err(cycle) => Err((BadPattern::ConflictCycle, cycle)),
        }
    }

    /// Checks causal memory, by building the order in which each process sees writes. The order starts as the causal
    /// past of the process's last read. If a read of the process comes after two writes to its key, the write that it
    /// returned must be the later one. Such edges are added until no new one follows.
    fn memory(&self) -> Result<(), Bad> {
        for session in &self.accesses.sessions {
            let reads: Vec<usize> = session
                .iter()
                .copied()
                .filter(|&it| self.accesses.all[it].reads.is_some())
                .collect();
            let Some(&last) = reads.last() else { continue };
            let known = |it: usize| it == last || self.precedes(it, last);
            let mut graph = Graph::new(self.accesses.all.len());
            for it in (0..self.accesses.all.len()).filter(|&it| known(it)) {
                self.graph
                    .after(it)
                    .iter()
                    .filter(|&&to| known(to))
                    .for_each(|&to| graph.edge(it, to));
            }
            let mut backward = graph.reversed();
            let mut grows = true;
            while std::mem::take(&mut grows) {
                for &read in &reads {
                    pillars_core::interrupt::tick();
                    let key = self.accesses.all[read].key;
                    let is_write = |it: &usize| {
                        let access = &self.accesses.all[*it];
                        access.writes && access.key == key && *it != read
                    };
                    let before = backward.reachable(read);
                    let mut others = before.into_iter().filter(is_write);
                    let Some(Source::Write(write)) = self.accesses.all[read].reads else {
                        let Some(other) = others.next() else { continue };
                        return Err((BadPattern::InitialReadInOwnOrder, vec![other, read]));
                    };
                    for other in others.filter(|&it| it != write) {
                        if !graph.after(other).contains(&write) {
                            graph.edge(other, write);
                            backward.edge(write, other);
                            grows = true;
                        }
                    }
                }
            }
            graph.sorted().map_err(|cycle| (BadPattern::OwnOrderCycle, cycle))?;
        }
        Ok(())
    }
}
