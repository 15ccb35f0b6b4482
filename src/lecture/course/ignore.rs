//! The file `.pillarsignore`. It has the syntax of `.gitignore`, without exceptions with `!`. Unlike git, we ignore the case
//! of letters, so that a slip publishes nothing.

use std::path::Path;

use unicode_normalization::UnicodeNormalization as _;

use crate::Result;
use crate::files::text_in;

pub const FILE: &str = ".pillarsignore";

/// The same text for all names that a file system on macOS or Windows may take for one.
pub fn folded(name: &str) -> String {
    if name.is_ascii() {
        name.to_ascii_lowercase()
    } else {
        String::from_iter(name.nfc()).to_uppercase().to_lowercase()
    }
}

pub struct Pattern {
    /// For each name in the path, the globs of which one must match. `**` has none.
    names: Vec<Vec<glob::Pattern>>,
    is_for_folders: bool,
}

impl Pattern {
    pub fn all_in(file: &Path) -> Result<Vec<Self>> {
        if file.symlink_metadata().is_err() {
            return Ok(vec![]);
        }
        let (text, name, mut patterns) = (text_in(file)?, file.display(), vec![]);
        for (number, line) in (1..)
            .zip(text.lines().map(str::trim))
            .filter(|(_, it)| !it.is_empty() && !it.starts_with('#'))
        {
            // A pattern that silently matched nothing would publish the file that it was meant to withhold.
            if line.starts_with('!') {
                refuse!(
                    "{name}, line {number}: exceptions with `!` are not supported; list only what to withhold"
                );
            }
            let pattern = folded(&regex!(r"^\./+|/+").replace_all(line, "/"));
            if line.contains('\\') || line.contains(" #") || pattern == "/" {
                refuse!(
                    "{name}, line {number}: write only a pattern on this line, with `/` between its folders"
                );
            }
            patterns.push(Self::new(&pattern));
        }
        Ok(patterns)
    }

    fn new(pattern: &str) -> Self {
        let globs = |name: &str| {
            let glob = regex!(r"\*+").replace_all(name, "*");
            // A name with brackets is also matched as it is written, such as `grades [2026-05].csv`.
            let forms = [glob.replace("[^", "[!"), glob.replace('[', "[[]")];
            Vec::from_iter(
                forms
                    .iter()
                    .filter(|_| name != "**")
                    .filter_map(|form| glob::Pattern::new(form).ok()),
            )
        };
        // A pattern without a folder matches at any depth.
        let path = pattern.trim_suffix("/");
        let anchored = if path.contains('/') {
            path.trim_prefix("/").to_owned()
        } else {
            format!("**/{path}")
        };
        Self {
            names: anchored.split('/').map(globs).collect(),
            is_for_folders: pattern.ends_with('/'),
        }
    }

    /// Whether it matches the path with these folded names, or one of the folders that lead to it.
    pub fn matches(&self, names: &[String], is_folder: bool) -> bool {
        let longest = if is_folder || !self.is_for_folders {
            names.len()
        } else {
            names.len().saturating_sub(1)
        };
        (1..=longest).any(|length| matches_whole(&self.names, &names[..length]))
    }
}

fn matches_whole(pattern: &[Vec<glob::Pattern>], names: &[String]) -> bool {
    match (pattern, names) {
        ([], _) | (_, []) => pattern.is_empty() && names.is_empty(),
        ([any, rest @ ..], _) if any.is_empty() => {
            (0..=names.len()).any(|skipped| matches_whole(rest, &names[skipped..]))
        }
        ([globs, rest @ ..], [name, below @ ..]) => {
            globs.iter().any(|glob| glob.matches(name)) && matches_whole(rest, below)
        }
    }
}
