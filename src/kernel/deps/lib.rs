//! The crates that a notebook adds with `:dep`. Cargo compiles them into one dynamic library for each set of commands.
//!
//! A later set is linked against the libraries of the earlier sets, so that a crate that both use is loaded once and
//! keeps the values of its statics. Each set's files are copied to a separate folder. A notebook that asks for the same
//! set again finds it there and does not run cargo.
//!
//! These crates share nothing with the library for cells: cargo compiles them under other names, so that
//! both can be loaded.

pub mod aliases;
mod cargo;
mod compile;
pub mod link;
mod native;
mod refusal;
mod set;
mod sources;
mod spec;
mod workspace;
mod write;

pub use cargo::Patience;
pub use set::{Import, SET_PREFIX, Set};
pub use spec::parse;
pub use workspace::local_dependency;

use pillars_jupyter::{CellIo, Media};
use pillars_prebuild::Library;
use spec::Specs;
use std::collections::BTreeMap;
use std::path::Path;

/// The crates that a session has added.
#[derive(Clone, Debug, Default)]
pub struct Deps {
    specs: Specs,
    /// The sets in the order in which they were added. Each contains all crates of the earlier sets,
    /// possibly in newer versions.
    sets: Vec<Set>,
}

impl Deps {
    /// Adds the crates of several `:dep` commands and compiles them together. `commands` holds the text
    /// after each `:dep`, whose paths start at `folder`.
    ///
    /// # Errors
    /// A message that says what is wrong with a command, or why cargo failed.
    pub fn with(
        &self,
        commands: &[&str],
        folder: &Path,
        library: &Library,
        patience: &Patience,
        io: &dyn CellIo,
    ) -> Result<Self, String> {
        let (mut specs, mut added) = (self.specs.clone(), vec![]);
        for command in commands {
            let (name, spec) = spec::parse(command, folder)?;
            specs.insert(name.clone(), spec);
            added.push(name);
        }
        if let Some(last) = self.sets.last().filter(|last| specs == self.specs && last.is_current())
        {
            io.display(Media::plain(last.told(&added, None)), None);
            return Ok(self.clone());
        }
        let set = compile::compile(&specs, &added, &self.sets, library, patience, io)?;
        let mut sets = self.sets.clone();
        sets.retain(|each| each.name != set.name);
        sets.push(set);
        Ok(Self { specs, sets })
    }

    /// The compiled sets, in the order in which they are loaded.
    pub fn sets(&self) -> &[Set] {
        &self.sets
    }

    /// The versions of the crates that were added, by name.
    pub fn versions(&self) -> BTreeMap<String, String> {
        let all = self.sets().iter().flat_map(|set| &set.versions);
        all.map(|(name, version)| (name.replace('-', "_"), version.clone())).collect()
    }

    /// The crates that cells can name, and the [`aliases`] of all crates.
    pub fn imports(&self) -> &[Import] {
        self.sets.last().map_or(&[], |set| &set.imports)
    }

    /// A hash of the sources of the user's local crates; empty if there are none.
    pub fn sources(&self) -> String {
        self.sets.last().map_or_else(String::new, Set::sources)
    }

    /// A sentence for each of the user's own crates that has been changed since it was compiled.
    pub fn outdated(&self) -> String {
        let all = self.sets.last().into_iter().flat_map(|set| &set.stamps);
        let changed = all.filter(|(_, files)| files.iter().any(sources::Stamp::is_outdated));
        let sentence = |(name, _): (&String, _)| {
            format!(
                "the crate `{name}` has changed since it was compiled; to use the new version, run the line `:dep {name} = ..` again\n"
            )
        };
        changed.map(sentence).collect()
    }

    /// The added crates as the lines of a manifest's `[dependencies]`.
    pub fn manifest(&self) -> String {
        spec::lines(&self.specs)
    }

    /// Tokio's runtime, if tokio was added with a feature that provides one.
    pub fn runtime(&self) -> Option<Runtime> {
        let spec = self.specs.get("tokio")?;
        let has = |feature: &str| spec.contains(&format!("\"{feature}\""));
        let is_old = self.versions().get("tokio")?.starts_with("0.2.");
        let make = match has("full") || has("rt-multi-thread") {
            true => "Runtime::new()",
            false if has("rt") => "Builder::new_current_thread().enable_all().build()",
            false => return None,
        };
        Some(Runtime { make, is_old })
    }
}

/// How the generated code creates and calls tokio's runtime.
#[derive(Clone, Copy, Debug)]
pub struct Runtime {
    /// The expression that creates the runtime.
    pub make: &'static str,
    /// Whether this is tokio 0.2. In that version `Runtime::block_on` needs `&mut self`, so futures run through a
    /// handle, and `enter` returns no guard.
    pub is_old: bool,
}
