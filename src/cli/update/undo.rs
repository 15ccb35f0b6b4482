//! Takes an update back. What the user has written since then stays.

use std::collections::BTreeSet;
use std::path::Path;

use anyhow::Result;

use super::backup::{Backup, State, Written};
use super::bases::stamp_in;
use super::cell::give_ids;
use super::cells::Purpose;
use super::finding::Finding;
use super::notebook::{self, is_notebook};
use super::offer::origin;
use super::record;
use super::stale::Surroundings;

/// Returns a sentence for each file that is not exactly as it was before the update.
pub fn undo(backup: &Backup<'_>, state: State) -> Result<Vec<String>> {
    // The record comes first: if the undo is interrupted, it must not say that the files are merged.
    let (record, others): (Vec<_>, Vec<_>) =
        backup.written(state)?.into_iter().partition(|it| it.0 == record::FILE);
    let mut remarks = vec![];
    for files in [record, others] {
        let mut undo = Undo {
            backup,
            state,
            leaving: BTreeSet::new(),
            returning: vec![],
            remarks: &mut remarks,
        };
        files.iter().try_for_each(|(path, written)| undo.consider(path, written))?;
        undo.carry_out()?;
    }
    backup.pass(state, State::Undone)?;
    Ok(remarks)
}

/// An update may have moved one file into the place of another, so all files are considered before any is written.
struct Undo<'a> {
    backup: &'a Backup<'a>,
    state: State,
    /// The paths whose present files go, and the files that come back, each with its earlier path.
    leaving: BTreeSet<String>,
    returning: Vec<(String, Vec<u8>)>,
    remarks: &'a mut Vec<String>,
}

impl Undo<'_> {
    fn consider(&mut self, path: &str, written: &Written) -> Result<()> {
        let (folder, backup) = (self.backup.folder, self.backup);
        let saved = |path: &str| backup.path(&format!("old/{path}"));
        let from = written.from.as_deref().unwrap_or(path);
        let old = if written.from.is_some() { folder.read(&saved(from))? } else { None };

        let now = folder.read(path)?;
        if now == folder.read(&saved(path))? {
            // The update has not reached this path, but it may have overwritten the file that was to move here.
            let is_lost = from != path && (now.is_some() || self.state == State::Begun);
            self.returning.extend(old.filter(|_| is_lost).map(|old| (from.to_owned(), old)));
            return Ok(());
        }
        let Some(now) = now else { return Ok(()) };

        let back = match old {
            old if origin(&now) == written.origin || path == record::FILE => old,
            // The next merge goes by the file's stamp, whether an interrupted update had reached it or not.
            _ if self.state == State::Begun => return Ok(()),
            None => {
                self.remarks.push(format!(
                    "{path} stays, because you have changed it since the update added it"
                ));
                return Ok(());
            }
            // The update has only moved it.
            Some(old) if origin(&old) == written.origin => Some(now),
            Some(old) => {
                let Some((merged, findings)) = merged_back(path, written, &now, &old) else {
                    self.remarks.push(format!(
                        "{path} stays, because you have changed it since the update; the earlier file is {}",
                        saved(from)
                    ));
                    return Ok(());
                };
                let aside = backup.path(&format!("undone/{path}"));
                if !folder.has(&aside) {
                    folder.write(&aside, &now)?;
                }
                self.remarks
                    .push(format!("{from} keeps the changes that you have made since the update"));
                self.remarks.extend(
                    findings.iter().filter_map(Finding::sentence).map(|it| format!("  {it}")),
                );
                Some(merged)
            }
        };
        self.leaving.insert(path.to_owned());
        self.returning.extend(back.map(|bytes| (from.to_owned(), bytes)));
        Ok(())
    }

    fn carry_out(mut self) -> Result<()> {
        let (folder, backup) = (self.backup.folder, self.backup);
        for (path, bytes) in self.returning {
            if self.leaving.remove(&path) || !folder.has(&path) {
                backup.replace(&path, &bytes)?;
            } else if folder.read(&path)?.as_ref() != Some(&bytes) {
                let other = folder.unused(&path, "old");
                backup.replace(&other, &bytes)?;
                self.remarks
                    .push(format!("the earlier {path} is now {other}, because its name is taken"));
            }
        }
        for path in self.leaving {
            folder.rename(&path, &backup.path(&format!("undone/{path}")))?;
            // This removes only empty folders. An update reads from its folders which kind of copy this is.
            let mut parents = Path::new(&path).ancestors().skip(1);
            parents.all(|it| !it.is_empty() && std::fs::remove_dir(folder.root().join(it)).is_ok());
        }
        Ok(())
    }
}

/// Going back is a merge too, in which the notebook from before the update is the other side.
fn merged_back(
    path: &str,
    written: &Written,
    now: &[u8],
    old: &[u8],
) -> Option<(Vec<u8>, Vec<Finding>)> {
    // A notebook that was saved over does not have the update any more.
    let (stamp, written_stamp) = (stamp_in(now), written.stamp.as_deref());
    let is_saved_over = stamp != written_stamp && (stamp.is_some() || stamp_in(old).is_none());
    let parse =
        |bytes| notebook::parse(path, bytes).ok().filter(|_| is_notebook(path) && !is_saved_over);
    let (now, mut old) = (parse(now)?, parse(old)?);
    give_ids(old.cells_mut());

    // Code that was set aside is in a raw cell, and so has another hash.
    let mut as_raw = old.cells().to_vec();
    as_raw.iter_mut().for_each(|cell| cell["cell_type"] = "raw".into());
    let base = written
        .version
        .clone()
        .with_texts_from([now.cells(), old.cells()])
        .with_texts_from([&as_raw, &[]]);
    let (merged, findings) =
        notebook::merge(&base, &now, &old, &Surroundings::default(), Purpose::Undo).ok()?;
    Some((merged.bytes(), findings))
}
