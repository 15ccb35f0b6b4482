//! The compiler's input: a source text and the crates that it depends on.

use super::cache::Key;
use crate::parse::files::LINK;
use pillars_deps::Set;
use std::path::PathBuf;
use std::sync::Arc;

pub use pillars_deps::Import;

/// The prefix of the name of a crate of definitions. Twelve hexadecimal digits follow it.
pub const CRATE_PREFIX: &str = "cell_";

/// Starts the last line of a source whose types must differ from those of an equal source. A hash follows it.
pub const IDENTITY: &str = "\n// identity ";

/// The crate that replaces the library for cells when that library makes type inference ambiguous; see `plain.rs`.
pub const PLAIN_LIBRARY: &str = "pillars_plain";

/// The optimisation level at which statements and protocols are compiled first.
pub const QUICK: u8 = 0;

/// The optimisation level for code that runs long.
pub const FAST: u8 = 3;

/// A source, and what it is compiled with.
#[derive(Clone, Debug)]
pub struct Source {
    /// The crate's name.
    pub name: String,
    /// The source code.
    pub text: String,
    /// Whether this is a crate of definitions, which other crates import, rather than a cell's statements.
    pub is_definitions: bool,
    /// Whether to read the types of new variables from the MIR.
    pub wants_types: bool,
    /// The optimisation level, from 0 to 3.
    pub level: u8,
    /// The direct dependencies.
    pub imports: Vec<Import>,
    /// All direct and indirect dependencies, in load order.
    pub needs: Vec<Needed>,
}

impl Source {
    /// Whether this is a *quick build*: a crate of definitions without optimisation.
    pub fn is_quick_build(&self) -> bool {
        self.is_definitions && self.level == QUICK
    }

    /// The user's attributes of the whole program, which stand before the header.
    pub fn attributes(&self) -> &str {
        self.text.split_once("#![allow(warnings)]\n").map_or("", |(attributes, _)| attributes)
    }
}

/// A compiled crate of definitions.
#[derive(Clone, Debug)]
pub struct Needed {
    /// The crate's name.
    pub name: String,
    /// The crate's cache key.
    pub key: Key,
    /// The folder of its metadata.
    pub folder: PathBuf,
    /// The library to load.
    pub library: PathBuf,
    /// The compiler's warnings.
    pub warnings: Vec<Warning>,
    /// If this is a quick build, the source of the optimised build that can replace it.
    pub optimised: Option<Arc<Source>>,
}

/// A warning: the line of the source, from 1, and a sentence.
pub type Warning = (usize, String);

impl From<&Set> for Needed {
    fn from(set: &Set) -> Self {
        let Set { name, folder, library, .. } = set.clone();
        Self { key: Key::named(&name), name, folder, library, warnings: vec![], optimised: None }
    }
}

/// The start of each generated crate. It makes the library's names the crate's prelude, so that names which the user
/// defines, imports or adds shadow them. This needs the unstable feature `prelude_import`, which the standard library uses
/// too. No other unstable feature is allowed.
pub const HEADER: &str = "#![allow(warnings)]\n#![feature(prelude_import)]\n#[prelude_import] use ::pillars::scope::*;\n";

/// The header for error messages. It uses no unstable feature, because rustc would then suggest unstable ones too.
pub const DIAGNOSTICS_HEADER: &str =
    "#![allow(warnings)]\n#![deny(ambiguous_glob_imports)]\nuse ::pillars::prelude::*;\n";

/// The crate name under which a source imports the library for cells, with or without polars.
pub const LIBRARY: &str = "pillars";

/// Macros and attributes that make rustc or the linker read files or environment variables.
const READERS: [&str; 6] = ["include!", "include_str!", "include_bytes!", "env!", "#[path", LINK];

/// Whether rustc reads files or its environment for this text.
pub fn uses_files_or_env(text: &str) -> bool {
    READERS.iter().any(|reader| text.contains(reader))
}
