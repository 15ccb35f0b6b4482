//! Notices when a cell changes the current folder or an environment variable, so that the engine's commands can follow.

use pillars_ipc::Surroundings;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::path::PathBuf;

/// The folder and the environment at one moment.
#[derive(Clone, PartialEq)]
struct Snapshot {
    folder: PathBuf,
    variables: Vec<(OsString, OsString)>,
}

thread_local! {
    /// The snapshots at the start of the process, and after the latest change.
    static SEEN: RefCell<Option<(Snapshot, Snapshot)>> = const { RefCell::new(None) };
}

impl Snapshot {
    fn now() -> Self {
        let folder = std::env::current_dir().unwrap_or_default();
        Self { folder, variables: std::env::vars_os().collect() }
    }

    fn since(&self, first: &Self) -> Surroundings {
        let text = |text: &OsStr| text.to_string_lossy().into_owned();
        let gone = first.variables.iter().filter(|it| !self.variables.contains(it));
        let new = self.variables.iter().filter(|it| !first.variables.contains(it));
        let mut variables: BTreeMap<_, _> = gone.map(|(name, _)| (text(name), None)).collect();
        variables.extend(new.map(|(name, value)| (text(name), Some(text(value)))));
        let folder = if self.folder == first.folder { PathBuf::new() } else { self.folder.clone() };
        Surroundings { folder, variables }
    }
}

/// Records the surroundings with which the process starts.
pub(crate) fn watch() {
    let first = Snapshot::now();
    SEEN.set(Some((first.clone(), first)));
}

/// Makes the changes that a cell has made in an earlier process.
pub(crate) fn enter(changed: &Surroundings) {
    let first = SEEN.with_borrow(|seen| seen.as_ref().map(|(first, _)| first.folder.clone()));
    let _ = std::env::set_current_dir(first.unwrap_or_default().join(&changed.folder));
    for (name, value) in &changed.variables {
        // SAFETY: the cell has made the same calls at this point of the session.
        unsafe {
            match value {
                Some(value) => std::env::set_var(name, value),
                None => std::env::remove_var(name),
            }
        }
    }
}

/// The surroundings, if they have changed since the last call.
pub(crate) fn changed() -> Option<Surroundings> {
    let _paused = crate::allocator::paused(true);
    SEEN.with_borrow_mut(|seen| {
        let (first, latest) = seen.as_mut()?;
        let before = std::mem::replace(latest, Snapshot::now());
        (before != *latest).then(|| latest.since(first))
    })
}
