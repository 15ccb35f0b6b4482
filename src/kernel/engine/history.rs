//! The statements that made the tied variables. Later programs contain them as code that never runs. From them the compiler
//! infers the types that cannot be written, and checks each borrow as it would in one function.
//!
//! ```text
//! [1] let mut loads = vec![0.5, 0.8];
//! [2] let first = &loads[0];
//! [3] loads.push(0.9);
//! ```
//!
//! Cell 2 needs to know only the type of `loads`. But no type tells cell 3 that `first` points into
//! the vector, which `push` may move. So the program of cell 3 also contains, in code that never
//! runs, the statement of cell 2, then its own, and then a use of `first`. The borrow checker
//! rejects that use. The engine concludes that cell 3 ends `first`, and compiles the cell again
//! without it. A later cell that names `first` gets an error.
//!
//! A variable stays at one address until a cell moves it. It is *plain* if it borrows nothing and
//! its type can be written. Any other variable is *tied*, and the statements that bind or use it
//! are its *history*. A value is dropped only when no history mentions it.

use crate::parse::words;
use crate::step::{Chunk, written};
use crate::variable::{Id, Variable};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// A statement that binds or uses a tied variable.
#[derive(Clone, Debug, Default)]
pub struct Record {
    /// The number of its run, and its position in that run.
    pub at: (u64, usize),
    pub chunks: Vec<Chunk>,
    /// The variables that it binds or uses.
    pub ids: BTreeSet<Id>,
    /// Those of them that are tied.
    pub tied: BTreeSet<Id>,
    /// Those of them that it only reads, so that it changes neither their types nor what they borrow.
    pub read: BTreeSet<Id>,
    pub awaits: bool,
    pub with_polars: bool,
}

/// Records that are connected by tied variables. A group lasts while one of these variables has a name in the session.
#[derive(Clone, Debug, Default)]
pub struct Group {
    pub records: Vec<Record>,
    pub ids: BTreeSet<Id>,
    pub tied: BTreeSet<Id>,
}

impl Group {
    /// The part of the group that decides the types of these variables, and what they borrow.
    pub fn origins(&self, mut tied: BTreeSet<Id>) -> Self {
        let shapes = |record: &Record, tied: &BTreeSet<Id>| {
            record.ids.iter().any(|id| tied.contains(id) && !record.read.contains(id))
        };
        let mut count = 0;
        while count < tied.len() {
            count = tied.len();
            for record in self.records.iter().rev() {
                if shapes(record, &tied) {
                    tied.extend(record.ids.iter().filter(|id| self.tied.contains(id)).cloned());
                }
            }
        }
        let records: Vec<Record> =
            self.records.iter().filter(|record| shapes(record, &tied)).cloned().collect();
        let ids = records.iter().flat_map(|record| &record.ids).chain(&tied).cloned().collect();
        Self { records, ids, tied }
    }
}

/// The groups, and the values that they keep alive.
#[derive(Clone, Debug, Default)]
pub struct History {
    pub groups: Vec<Arc<Group>>,
    /// Variables that have ended or are shadowed, but may still be borrowed.
    pub former: BTreeMap<Id, Variable>,
    /// The values that are to be dropped, in order.
    pub unused: Vec<Id>,
    /// The values that a crash has lost. They must never be dropped.
    pub lost: BTreeSet<Id>,
}

impl History {
    /// Adds a record, unless it repeats the previous one of its group.
    pub fn add(&mut self, record: Record) {
        let joins = |group: &mut Arc<Group>| !group.ids.is_disjoint(&record.tied);
        let mut all = Group::default();
        for group in self.groups.extract_if(.., joins) {
            let Group { records, ids, tied } = Arc::unwrap_or_clone(group);
            all.records.extend(records);
            all.ids.extend(ids);
            all.tied.extend(tied);
        }
        all.records.sort_by_key(|record| record.at);
        all.ids.extend(record.ids.iter().cloned());
        all.tied.extend(record.tied.iter().cloned());
        let is_same = |last: &Record| {
            (&last.ids, last.chunks.len()) == (&record.ids, record.chunks.len())
                && written(&last.chunks) == written(&record.chunks)
        };
        if !all.records.last().is_some_and(is_same) {
            all.records.push(record);
        }
        self.groups.push(Arc::new(all));
    }
}

/// The words in the statements of these groups.
pub fn words_of(groups: &[Arc<Group>]) -> Vec<String> {
    words(&written(groups.iter().flat_map(|it| &it.records).flat_map(|record| &record.chunks)))
}
