//! Variables that keep code which has been replaced. A `System` or a trait object points to the functions with which it was
//! made, whereas other values follow a new definition. The kernel notices this without knowing the cells' ids or their order.

use super::making::{Making, Played};
use super::warning::{Warning, some_names};
use crate::definitions::Definitions;
use crate::session::SessionState;
use std::collections::BTreeSet;

/// The warning about a run that uses such a variable. `before` has the variables, and `now` the run's definitions.
pub(super) fn warning(
    played: &Played,
    before: &SessionState,
    now: &Definitions,
) -> Option<Warning> {
    let clause = |name: &String| {
        let (replaced, cell) =
            (replaced(played.inputs.get(name)?, now)?, before.variables.get(name)?.cell);
        Some(format!(
            "stale: `{name}` still runs the old version of {replaced}; to use the new one, make `{name}` again as in cell {cell}"
        ))
    };
    played.named.difference(&played.overwritten).find_map(clause).map(Warning::from)
}

impl SessionState {
    /// The replaced definitions whose code a variable keeps, in words.
    pub fn old_code_of(&self, name: &String) -> Option<String> {
        replaced(self.notebook.values.get(name)?, &self.definitions)
    }
}

fn replaced(value: &Making, definitions: &Definitions) -> Option<String> {
    value.code.first_key_value()?;
    let current = BTreeSet::from_iter(definitions.units().map(|unit| unit.digest));
    let units = value.code.values().flat_map(|reach| reach.units.values());
    let old = units.filter(|unit| !unit.is_import && !current.contains(&unit.digest));
    let names = BTreeSet::from_iter(old.map(|unit| unit.name.clone()));
    (!names.is_empty()).then(|| some_names(&names))
}
