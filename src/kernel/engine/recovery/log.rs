//! The log of all that has happened to the session's values.

use crate::compiler::{Needed, Source};
use crate::kinds::Content;
use crate::session::STATICS;
use crate::statements::layout::Access;
use crate::variable::Id;
use pillars_ipc::Outcome;
use pillars_jupyter::CellNumber;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// The events of a session, in order, and the values that they concern.
#[derive(Debug, Default)]
pub struct Log {
    pub events: Vec<Event>,
    pub values: BTreeMap<Id, Value>,
    /// The hooks of the library's extensible types that some run has named.
    pub hooks: BTreeSet<&'static str>,
}

#[derive(Clone, Debug)]
pub enum Event {
    Run(Box<LoggedRun>),
    /// The kernel has dropped a value, before or after this cell.
    Drop {
        id: Id,
        cell: CellNumber,
        is_repeatable: bool,
    },
    /// The handlers of sliders and widgets have run. They are never repeated.
    Handlers,
    /// The folder or the environment has changed.
    Enter(pillars_ipc::Surroundings),
}

/// What a replay must know about a value.
#[derive(Clone, Copy, Debug, Default)]
pub struct Value {
    pub content: Content,
    pub is_mutable: bool,
    pub is_tied: bool,
    /// Whether it holds a lock.
    pub is_guard: bool,
    /// Whether dropping it may run the code of a cell or of an added crate.
    pub has_destructor: bool,
    /// Whether it is the handle of a thread, or an end of a channel.
    pub is_of_thread: bool,
}

/// Stands for all statics, as if they were one value of unknown content.
pub fn statics() -> Id {
    Id { name: STATICS.to_owned(), ..Id::default() }
}

/// A run of a cell, with all that is needed to repeat it.
#[derive(Clone, Debug)]
pub struct LoggedRun {
    /// The number of the run. A replay reuses it, so that values keep their keys and outputs their display IDs.
    pub number: u64,
    pub cell: CellNumber,
    /// The generated source, which is compiled again if the library file has been deleted.
    pub source: Source,
    /// The cell's shared library, and those that must be loaded first.
    pub library: PathBuf,
    pub needs: Vec<PathBuf>,
    /// Whether it may call a crate from `:dep`.
    pub uses_added_crate: bool,
    /// Whether it may call such a crate or a C library.
    pub calls_foreign_code: bool,
    /// The hash of the session's history up to this cell.
    pub origin: String,
    /// The user's answers to the cell's prompts.
    pub answers: Vec<String>,
    /// What its claims could not rely on.
    pub facts: String,
    pub access: Access,
    /// The earlier values that it may have changed, and the values that it has made.
    pub changed: BTreeSet<Id>,
    pub made: BTreeSet<Id>,
    pub outcome: Outcome,
    pub took: Duration,
    pub replay: Replay,
}

/// What a replay does with a run. An *effect* is to change a file, to use a socket or to start a program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Replay {
    /// It runs the cell, and gives up on it just before an effect.
    WithoutEffects,
    /// It runs the cell, which has `:repeat`.
    WithEffects,
    /// It skips the cell, which has `:once`, or was interrupted and so might end differently or never.
    Never,
    /// It skips the cell, which has had an effect.
    HadEffects,
    /// It skips the cell, which may call foreign code on a platform where effects cannot be watched.
    Unwatched,
}

impl Event {
    pub fn run(&self) -> Option<&LoggedRun> {
        if let Self::Run(run) = self { Some(run) } else { None }
    }
}

impl LoggedRun {
    fn loads(&self, library: &Path) -> bool {
        self.library == library || self.needs.iter().any(|need| need == library)
    }
}

impl Log {
    pub fn runs(&self) -> impl DoubleEndedIterator<Item = &LoggedRun> + Clone {
        self.events.iter().filter_map(Event::run)
    }

    pub fn value(&self, id: &Id) -> Value {
        self.values.get(id).copied().unwrap_or_default()
    }

    pub fn is_data(&self, id: &Id) -> bool {
        self.value(id).content == Content::Data
    }

    /// Records that these runs have had effects. Returns whether that rules out one more of them.
    pub fn note_effects(&mut self, numbers: &BTreeSet<u64>) -> bool {
        let mut is_news = false;
        for event in &mut self.events {
            if let Event::Run(run) = event
                && run.replay == Replay::WithoutEffects
                && numbers.contains(&run.number)
            {
                (run.replay, is_news) = (Replay::HadEffects, true);
            }
        }
        is_news
    }

    /// The runs that a replay needs for these values. It can do without one only if all that this has touched is plain data.
    pub fn needed_for(&self, mut wanted: BTreeSet<Id>) -> BTreeSet<u64> {
        let needed = self.runs().rev().filter(|run| {
            let is_needed = run.made.iter().chain(&run.changed).any(|id| wanted.contains(id))
                || !run.access.touched.iter().all(|id| self.is_data(id))
                || !run.access.retied.is_empty()
                || run.replay == Replay::WithEffects;
            if is_needed {
                wanted.extend(run.access.touched.iter().cloned());
            }
            is_needed
        });
        needed.map(|run| run.number).collect()
    }

    /// The runs that may have started a thread whose code is in `library`: those whose own library it is, and those that
    /// load it and have kept a handle or a channel. Failing that, it is the latest that loads it. One that has made
    /// variables may only have used a type from there, so it counts only if the thread `is_back` after a replay.
    pub fn starters(&self, library: &Path, is_back: bool) -> BTreeSet<u64> {
        let users = self.runs().filter(|run| run.loads(library));
        let is_likely = |run: &&LoggedRun| {
            run.library == library || run.made.iter().any(|id| self.value(id).is_of_thread)
        };
        let mut found: Vec<_> = users.clone().filter(is_likely).collect();
        if found.is_empty() {
            found.extend(users.rev().find(|run| is_back || run.made.is_empty()));
        }
        found.iter().map(|run| run.number).collect()
    }

    /// The runs that have made or changed these values, or what those runs used. The latest comes first.
    fn sources<'a>(&'a self, ids: &'a BTreeSet<Id>) -> impl Iterator<Item = &'a LoggedRun> {
        let mut ids: BTreeSet<&Id> = ids.iter().collect();
        self.runs().rev().filter(move |run| {
            let is_source = run.made.iter().chain(&run.changed).any(|id| ids.contains(id));
            if is_source {
                ids.extend(&run.access.used);
            }
            is_source
        })
    }

    /// Whether these values may hold code from `library`.
    pub fn may_hold_code(&self, ids: &BTreeSet<Id>, library: &Path) -> bool {
        self.sources(ids).any(|run| run.loads(library))
    }

    /// Whether a replay may bring back these values with foreign code in them, such as a closure that calls an added crate.
    /// Where effects cannot be watched, only a cell with `:repeat` can have put it there.
    pub fn may_hold_foreign_code(&self, ids: &BTreeSet<Id>) -> bool {
        let holders = ids.iter().filter(|id| !self.is_data(id)).cloned().collect();
        self.sources(&holders)
            .any(|run| run.calls_foreign_code && run.replay == Replay::WithEffects)
    }

    /// The quick builds whose code a program may run: its own, and those of the sources of its values.
    pub fn quick_builds<'a>(&'a self, program: &'a Source, access: &'a Access) -> Vec<&'a Needed> {
        let earlier = self.sources(&access.used).flat_map(|run| &run.source.needs);
        let mut seen = BTreeSet::new();
        let crates = program.needs.iter().chain(earlier);
        crates.filter(|needed| needed.optimised.is_some() && seen.insert(&needed.key)).collect()
    }
}
