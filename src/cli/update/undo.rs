//! Takes an update back. What the user has written since then stays.

use anyhow::Result;

use super::backup::{Backup, State};
use super::notebook::{self, is_notebook};
use super::offer::origin;
use super::record::{self, Entry};
use super::report::Finding;
use super::stale::Surroundings;

/// Returns a sentence for each file that is not exactly as it was before the update.
pub fn undo(backup: &Backup<'_>, state: State) -> Result<Vec<String>> {
    let folder = backup.folder;
    let mut written: Vec<(String, Entry)> = backup.written(state)?.into_iter().collect();
    // The record comes first: if the undo is interrupted, it must not say that the files are merged.
    written.sort_by_key(|(path, _)| path != record::FILE);

    let mut remarks = vec![];
    for (path, entry) in written {
        let old_path = backup.path(&format!("old/{path}"));
        let (old, now) = (folder.read(&old_path)?, folder.read(&path)?);
        let Some(now) = now.filter(|now| Some(now) != old.as_ref()) else { continue };

        let is_untouched = origin(&now) == entry.origin || path == record::FILE;
        let aside = backup.path(&format!("undone/{path}"));
        match old {
            Some(old) if is_untouched => backup.replace(&path, &old)?,
            None if is_untouched => {
                folder.rename(&path, &aside)?;
                // This removes only empty folders. An update reads from its folders which kind of copy this is.
                let mut parents = std::path::Path::new(&path).ancestors().skip(1);
                parents.all(|it| it != "" && std::fs::remove_dir(folder.root().join(it)).is_ok());
            }
            // Whether an interrupted update had reached this file or not, the next merge does it no harm.
            _ if matches!(state, State::Begun) => {}
            None => remarks.push(format!("{path} stays, because you have changed it since the update added it")),
            Some(old) => match merged_back(&path, &entry, &now, &old) {
                Some((merged, findings)) => {
                    if !folder.has(&aside) {
                        folder.write(&aside, &now)?;
                    }
                    backup.replace(&path, &merged)?;
                    remarks.push(format!("{path} keeps the changes that you have made since the update"));
remarks.extend(findings.iter().map(|finding| format!("  {}", finding.sentence())));
                }
                None => remarks.push(format!(
                    "{path} stays, because you have changed it since the update; the earlier file is {old_path}"
                )),
            },
        }
    }
    backup.pass(state, State::Undone)?;
    Ok(remarks)
}

/// Going back is a merge too, in which the notebook from before the update is the other side.
fn merged_back(
    path: &str,
    written: &Entry,
    now: &[u8],
    old: &[u8],
) -> Option<(Vec<u8>, Vec<Finding>)> {
    let parse = |bytes| notebook::parse(path, bytes).ok().filter(|_| is_notebook(path));
    let (now, mut old) = (parse(now)?, parse(old)?);
    super::cells::restore_ids(&written.base, old.cells_mut(), &[]);
    let (merged, findings) = notebook::merge(&written.base, &now, &old, &Surroundings::default());
    Some((merged.bytes().ok()?, findings))
}
