//! Derives ordering constraints that every sequentially consistent order must satisfy, from reads of values that only
//! one operation writes. Such a write comes before the reads of its value, and no other write to the register comes in
//! between (saturation: Zennou, Bouajjani, Enea and Erradi, *Gradual consistency checking*, 2019). If the constraints
//! contradict each other, no order exists. Otherwise a search must decide.

use super::hint::{Finds, RegisterHint};
use std::collections::BTreeMap;

/// The operations of a history: completed ones by process, and pending ones.
pub(super) struct Programs<'a> {
    /// The hint for each operation, the completed operations first.
    pub hints: &'a [RegisterHint],
    /// The register of each operation.
    pub objects: &'a [u32],
    /// For each process, its completed operations in order. Such a sequence is called a lane.
    pub lanes: &'a [Vec<u32>],
    /// For each pending operation, its process and the number of that process's completed operations before it.
    pub after: &'a [(usize, u32)],
    /// The value of each register before the first write. A read of it need not follow a write of the same value.
    pub initial: Option<i64>,
}

/// For each operation, the operations that must come before it. Constraints that follow from the order within its
/// process are left out.
pub(super) struct Must {
    before: Vec<Vec<u32>>,
}

impl Must {
    /// Derives the constraints, or returns `None` if they contradict each other.
    pub(super) fn of(programs: &Programs<'_>) -> Option<Self> {
        let mut known = Known::of(programs)?;
        while known.saturates()? {
            pillars_core::interrupt::tick();
        }
        Some(Self { before: known.before() })
    }

    /// No constraints, for `count` operations.
    pub(super) fn nothing(count: usize) -> Self {
        Self { before: vec![vec![]; count] }
    }

    /// Whether all operations that must come before this one have been placed.
    pub(super) fn allows(&self, operation: u32, is_placed: &[bool]) -> bool {
        self.before[operation as usize].iter().all(|&it| is_placed[it as usize])
    }
}

/// The writes to one register, grouped by lane and in the order of each lane.
type Writes = Vec<(usize, Vec<u32>)>;

struct Known {
    /// One lane for each process, and a lane of its own for each pending operation that must have taken effect.
    lanes: Vec<Vec<u32>>,
    /// The lane of each operation and its position there, or `None` for a pending operation that no read depends on.
    place: Vec<Option<(usize, u32)>>,
    /// A vector clock for each operation: how many operations of each lane must come before it.
    past: Vec<u32>,
    /// For each operation, its direct successors in the graph of constraints.
    next: Vec<Vec<u32>>,
    /// The reads, each with the write whose value it returned.
    reads: Vec<(u32, u32)>,
    /// The writes to each register.
    writes: Vec<Writes>,
    objects: Vec<u32>,
}

impl Known {
    fn of(programs: &Programs<'_>) -> Option<Self> {
        let &Programs { hints, objects, lanes, after, initial } = programs;
        let completed = hints.len() - after.len();
        let needs = |it: usize| match hints[it].finds {
            Finds::Only(value) => Some(value),
            Finds::Anything | Finds::NotThis(_) => None,
        };
        // For each register and value, the operation that writes the value, or `None` if several operations do.
        let mut leaver: BTreeMap<(u32, i64), Option<u32>> = BTreeMap::new();
        for (it, hint) in (0..).zip(hints) {
            if let Some(value) = hint.leaves.filter(|value| Some(*value) != initial) {
                let one = leaver.entry((objects[it as usize], value));
                one.and_modify(|one| *one = None).or_insert(Some(it));
            }
        }
        let source = |it: usize| leaver.get(&(objects[it], needs(it)??)).copied().flatten();
        let mut lanes = lanes.to_vec();
        let mut place = vec![None; hints.len()];
        for (number, lane) in lanes.iter().enumerate() {
            for (at, it) in (0..).zip(lane) {
                place[*it as usize] = Some((number, at));
            }
        }
        let mut reads = vec![];
        let mut open: Vec<usize> = (0..completed).collect();
        while let Some(it) = open.pop() {
            let Some(write) = source(it) else { continue };
            reads.push((it as u32, write));
            if place[write as usize].is_none() {
                place[write as usize] = Some((lanes.len(), 0));
                lanes.push(vec![write]);
                open.push(write as usize);
            }
        }
        let mut writes = vec![Writes::new(); objects.iter().max().map_or(0, |&it| it as usize + 1)];
        for (number, lane) in lanes.iter().enumerate() {
            for &it in lane.iter().filter(|&&it| hints[it as usize].leaves.is_some()) {
                let of = &mut writes[objects[it as usize] as usize];
                match of.last_mut() {
                    Some((last, all)) if *last == number => all.push(it),
                    _ => of.push((number, vec![it])),
                }
            }
        }
        let mut known = Self {
            past: vec![0; hints.len() * lanes.len()],
            next: vec![vec![]; hints.len()],
            lanes,
            place,
            reads,
            writes,
            objects: objects.to_vec(),
        };
        for lane in known.lanes.clone() {
            lane.array_windows().try_for_each(|&[from, to]| known.add(from, to).map(drop))?;
        }
        for (number, &(lane, before)) in after.iter().enumerate() {
            let it = completed + number;
            if known.place[it].is_some() && before > 0 {
                known.add(known.lanes[lane][before as usize - 1], it as u32)?;
            }
        }
        for (read, write) in known.reads.clone() {
            known.add(write, read)?;
        }
        // No operation writes nil, so a read of nil comes before all writes to its register.
        for (it, &object) in objects.iter().enumerate() {
            if known.place[it].is_none() || needs(it) != Some(None) {
                continue;
            }
            for (_, all) in known.writes[object as usize].clone() {
                if let Some(first) = all.into_iter().find(|&write| write as usize != it) {
                    known.add(it as u32, first)?;
                }
            }
        }
        Some(known)
    }

    fn past(&self, of: u32, lane: usize) -> u32 {
        self.past[of as usize * self.lanes.len() + lane]
    }

    /// Whether the known constraints put `one` before `other`.
    fn precedes(&self, one: u32, other: u32) -> bool {
        self.place[one as usize].is_some_and(|(lane, at)| self.past(other, lane) > at)
    }

    /// Adds the constraint that `one` comes before `other`. Returns whether the constraint is new, or `None` if it
    /// closes a cycle.
    fn add(&mut self, one: u32, other: u32) -> Option<bool> {
        if self.precedes(one, other) {
            return Some(false);
        }
        self.next[one as usize].push(other);
        let mut raised = vec![one];
        while let Some(it) = raised.pop() {
            let (lane, at) = self.place[it as usize]?;
            for number in 0..self.next[it as usize].len() {
                let later = self.next[it as usize][number];
                let mut is_new = false;
                for of in 0..self.lanes.len() {
                    let own = if of == lane { at + 1 } else { 0 };
                    let count = self.past(it, of).max(own);
                    let there = &mut self.past[later as usize * self.lanes.len() + of];
                    if count > *there {
                        (*there, is_new) = (count, true);
                    }
                }
                if self.precedes(later, later) {
                    return None;
                }
                if is_new {
                    raised.push(later);
                }
            }
        }
        Some(true)
    }

    /// Derives constraints from each read once. Returns whether any of them is new, or `None` on a contradiction.
    fn saturates(&mut self) -> Option<bool> {
        let mut is_new = false;
        for number in 0..self.reads.len() {
            let (read, write) = self.reads[number];
            let object = self.objects[write as usize] as usize;
            for of_lane in 0..self.writes[object].len() {
                let (lane, all) = &self.writes[object][of_lane];
                let seen = self.past(read, *lane);
                // Any other write that precedes the read must also precede the write that the read returned.
                let is_seen = |it: &u32| self.place[*it as usize].is_some_and(|(_, at)| at < seen);
                let last = all[..all.partition_point(is_seen)].last().copied();
                // Any write that follows the returned write must also follow the read.
                let first = all.partition_point(|it| !self.precedes(write, *it));
                let first = all[first..].iter().copied().find(|&it| it != read);
                if let Some(last) = last.filter(|&it| it != write) {
                    is_new |= self.add(last, write)?;
                }
                if let Some(first) = first {
                    is_new |= self.add(read, first)?;
                }
            }
        }
        Some(is_new)
    }

    /// For each operation, the last operation of each other lane that must come before it. A constraint is left out if
    /// it already applies to the previous operation in the same lane.
    fn before(&self) -> Vec<Vec<u32>> {
        let of = |it: usize| {
            let Some((lane, at)) = self.place[it] else { return vec![] };
            let previous = at.checked_sub(1).map(|at| self.lanes[lane][at as usize]);
            let last = |other: usize| {
                let count = self.past(it as u32, other);
                let known = previous.map_or(0, |it| self.past(it, other));
                (other != lane && count > known).then(|| self.lanes[other][count as usize - 1])
            };
            (0..self.lanes.len()).filter_map(last).collect()
        };
        (0..self.place.len()).map(of).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write(value: i64) -> RegisterHint {
        RegisterHint { finds: Finds::Anything, leaves: Some(value) }
    }

    fn read(value: Option<i64>) -> RegisterHint {
        RegisterHint { finds: Finds::Only(value), leaves: None }
    }

    fn before(hints: &[RegisterHint], lanes: &[Vec<u32>]) -> Option<Vec<Vec<u32>>> {
        let objects = vec![0; hints.len()];
        let programs = Programs { hints, objects: &objects, lanes, after: &[], initial: None };
        Must::of(&programs).map(|must| must.before)
    }

    #[test]
    fn what_follows_from_reads() {
        // One process writes 1 and then reads 2, which another process writes. So the write of 1 precedes that of 2.
        let hints = [write(1), read(Some(2)), write(2)];
        assert_eq!(before(&hints, &[vec![0, 1], vec![2]]), Some(vec![vec![], vec![2], vec![0]]));
        // If the second process also reads 1 after its own write, no order exists.
        let hints = [write(1), read(Some(2)), write(2), read(Some(1))];
        assert_eq!(before(&hints, &[vec![0, 1], vec![2, 3]]), None);
        // A read of nil precedes all writes, so it cannot follow a write of its own process.
        let hints = [write(1), read(None)];
        assert_eq!(before(&hints, &[vec![0], vec![1]]), Some(vec![vec![1], vec![]]));
        assert_eq!(before(&hints, &[vec![0, 1]]), None);
        // A value that is written twice gives no constraints.
        let hints = [write(1), write(1), read(Some(1))];
        assert_eq!(
            before(&hints, &[vec![0], vec![1], vec![2]]),
            Some(vec![vec![], vec![], vec![]])
        );
    }
}
