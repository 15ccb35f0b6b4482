//! The part of a sweep that one run measures, and the points that it reuses.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail};
use clap::Args;

/// The folder in which sweeps save their measurements, and the part that this run measures.
#[derive(Args, Clone, Default)]
pub struct Share {
    /// Save the measurements of sweeps in DIR, and load those that are already there
    #[arg(long, value_name = "DIR")]
    parts: Option<PathBuf>,
    /// Measure only part I of the points, counted from 0; cells that need other parts are skipped
    #[arg(long, value_name = "I", requires = "of", requires = "parts")]
    index: Option<usize>,
    /// The number of parts into which the points are divided
    #[arg(long, value_name = "N", requires = "index")]
    of: Option<NonZeroUsize>,
}

impl Share {
    /// Whether this run measures only a part.
    pub fn is_part(&self) -> bool {
        self.index.is_some()
    }

    /// Environment variables for the library, in the process that runs cells.
    pub fn variables(&self) -> Result<Vec<(&'static str, OsString)>> {
        let Some(folder) = &self.parts else { return Ok(vec![]) };
        let folder = std::path::absolute(folder).context("cannot find the folder of --parts")?;
        let mut variables = vec![("PILLARS_PARTS", folder.into_os_string())];
        if let (Some(index), Some(of)) = (self.index, self.of) {
            if index >= of.get() {
                bail!(
                    "there is no part {index} with --of {of}: choose an --index from 0 to {}",
                    of.get() - 1
                );
            }
            variables.push(("PILLARS_PART", format!("{index}/{of}").into()));
        }
        Ok(variables)
    }
}

/// A sentence for each folder from which sweeps have reused points, and for each input that has outdated some. Each of the
/// `notes` is `REUSED MISSING FOLDER/SERIES` or `changed PATH`, and a zero byte.
pub fn reuse(notes: &str) -> Vec<String> {
    let mut seen = BTreeSet::new();
    let mut folders: BTreeMap<&Path, (usize, usize)> = BTreeMap::new();
    for (reused, missing, series) in notes.split('\0').filter_map(note) {
        // A cell that runs again after a crash finds the points of this very run.
        if seen.insert(series) {
            let sums = folders.entry(series.parent().unwrap_or(series)).or_default();
            *sums = (sums.0 + reused, sums.1 + reused + missing);
        }
    }
    folders.retain(|_, (reused, _)| *reused > 0);
    let sentence = |(folder, (reused, all)): (&Path, (usize, usize))| {
        format!(
            "reused {reused} of {all} {} from {}",
            if all == 1 { "point" } else { "points" },
            folder.display()
        )
    };
    let changed =
        BTreeSet::from_iter(notes.split('\0').filter_map(|it| it.strip_prefix("changed ")));
    let outdated = changed.into_iter().map(|path| {
        let path = if path.is_empty() { "." } else { path };
        format!("saved points were measured again, because `{path}` has changed")
    });
    folders.into_iter().map(sentence).chain(outdated).collect()
}

fn note(text: &str) -> Option<(usize, usize, &Path)> {
    let (reused, rest) = text.split_once(' ')?;
    let (missing, series) = rest.split_once(' ')?;
    Some((reused.parse().ok()?, missing.parse().ok()?, Path::new(series)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_are_counted_from_zero() {
        let share = |index| Share { parts: Some("/parts".into()), index, of: NonZeroUsize::new(8) };
        let variables = share(Some(7)).variables().unwrap();
        assert_eq!(variables[0], ("PILLARS_PARTS", "/parts".into()));
        assert_eq!(variables[1], ("PILLARS_PART", "7/8".into()));
        assert_eq!(share(None).variables().unwrap().len(), 1);
        let refused = share(Some(8)).variables().unwrap_err().to_string();
        assert!(refused.ends_with("from 0 to 7"), "{refused}");
        assert_eq!(Share::default().variables().unwrap(), []);
    }

    #[test]
    fn points_count_as_reused_if_an_earlier_run_has_measured_them() {
        let told = |notes: &[&str]| {
            reuse(&notes.iter().flat_map(|note| [*note, "\0"]).collect::<String>())
        };
        assert!(told(&[]).is_empty());
        assert!(told(&["0 5 /parts/a", "5 0 /parts/a"]).is_empty());
        assert_eq!(
            told(&["3 2 /my parts/a", "0 4 /my parts/b", "5 0 /my parts/a", "1 0 /other/a"]),
            ["reused 3 of 9 points from /my parts", "reused 1 of 1 point from /other"]
        );
    }
}
