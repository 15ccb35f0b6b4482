//! The first step for every cell: from the text that the user wrote to its parts.

use crate::parse::directives::with_negations;
use crate::parse::files::with_whole_paths;
use crate::parse::include::with_included;
use crate::parse::places::with_line_and_file;
use crate::parse::returns::with_results;
use crate::parse::{Settings, Split, failures, old, split_with};
use crate::session::SessionState;
use pillars_jupyter::Cell;

/// Parses a cell. Also returns the cell with the text that was parsed, to which the parts refer.
pub fn read(cell: &Cell, session: &SessionState) -> (Split, Cell) {
    let Settings { folder, error_format, .. } = &session.settings;
    let folder = std::env::current_dir().unwrap_or_default().join(folder);
    let code = cell.code.replace("\r\n", "\n");
    let code = with_negations(&code, |name| session.variables.contains_key(name));
    let code = with_included(&code, &folder);
    let code = failures::with_format(&old::respelled(&code), error_format.as_deref());
    let code = with_whole_paths(&code, &folder);
    let code = with_line_and_file(&code, cell.number.count());
    let code = with_results(&code);
    let parts = split_with(&code, &|name| session.definitions.macro_writes_items(name));
    (parts, Cell { code, number: cell.number })
}
