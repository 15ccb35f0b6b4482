//! `:test` runs the session's `#[test]` functions. It compiles the definitions once more as tests see them, and runs
//! them in a process of their own, where all statics start afresh.

use super::{Rust, not_started};
use crate::language::quoted;
use crate::library::memory;
use crate::loading::make_room_for;
use crate::parse::testing::{Tested, tested};
use crate::parse::{Item, Split, split};
use crate::process::Child;
use crate::session::SessionState;
use crate::statements::Program;
use pillars_jupyter::{Cell, CellError, CellIo, CellNumber};
use std::collections::{BTreeMap, BTreeSet};

/// The command.
pub const TEST: &str = ":test";

/// The definitions of each cell that are marked with `#[test]` or `#[cfg(test)]`.
#[derive(Default)]
pub struct Tests(BTreeMap<CellNumber, Vec<Item>>);

impl Tests {
    /// Adds the tests of a cell, and removes what its definitions replace and the tests of the `replaced` runs. Returns a
    /// notice if tests are lost that way.
    pub fn add(
        &mut self,
        parts: &Split,
        cell: CellNumber,
        replaced: &[CellNumber],
    ) -> Option<String> {
        let names = |items: &[Item]| -> Vec<String> {
            items.iter().filter_map(|item| tested(item, "")).flat_map(|it| it.names).collect()
        };
        let (mut lost, kept) = (vec![], names(&parts.tests));
        for old in replaced.iter().filter_map(|run| self.0.remove(run)) {
            // A test function is also a definition, whose end has its own notice.
            lost.extend(
                names(&old).into_iter().filter(|name| name.contains("::") && !kept.contains(name)),
            );
        }
        for new in parts.items.iter().chain(&parts.tests) {
            for items in self.0.values_mut() {
                let before = items.clone();
                // A file that is loaded again replaces all that it defined before.
                items.retain(|old| old.file().is_none() || old.file() != new.file());
                make_room_for(items, new);
                let gone: Vec<Item> = before.into_iter().filter(|it| !items.contains(it)).collect();
                lost.extend(names(&gone).into_iter().filter(|name| !kept.contains(name)));
            }
        }
        if !parts.tests.is_empty() {
            self.0.entry(cell).or_default().extend(parts.tests.clone());
        }
        (!lost.is_empty())
            .then(|| format!("replaced, so `:test` no longer runs {}\n", quoted(&lost)))
    }
}

impl Rust {
    /// Runs the tests for each `:test` among a cell's commands.
    pub(super) fn run_tests(&mut self, parts: &Split, io: &dyn CellIo) -> Result<(), CellError> {
        let commands = parts.commands.iter().map(|command| super::commands::parts(command));
        commands.filter(|(name, _)| *name == TEST).try_for_each(|(_, rest)| self.test(rest, io))
    }

    fn test(&mut self, arguments: &str, io: &dyn CellIo) -> Result<(), CellError> {
        let own = self.tests.0.iter().flat_map(|(cell, all)| all.iter().map(|item| (*cell, item)));
        let items: Vec<_> = self.session.definitions.items().chain(own).collect();
        let cells: BTreeSet<CellNumber> = items.iter().map(|(cell, _)| *cell).collect();
        for cell in cells.into_iter().filter(|it| self.session.notebook.is_of_deleted_cell(*it)) {
            io.stderr(&format!(
                "stale: the tests include the code of cell {cell}, which has been deleted\n"
            ));
        }
        let all: Vec<Tested> = items
            .into_iter()
            .filter_map(|(cell, item)| tested(item, &format!("cell {cell}")))
            .collect();
        for hiding in all.iter().filter(|each| each.hides_tests) {
            let place = &hiding.item.piece.origins[0];
            io.stderr(&format!("{place}: tests inside a macro or a function do not run\n"));
        }
        if all.iter().all(|each| each.names.is_empty()) && arguments.is_empty() {
            io.stdout("no tests yet; write `#[test]` above a function\n");
            return Ok(());
        }
        let listing: String = all.iter().map(|each| each.listing.as_str()).collect();
        let code = format!(
            "::pillars::harness::run({{ let mut all = ::std::vec::Vec::new(); {{ let all = &mut all; {listing} }} all }}, {arguments:?});"
        );
        let mut parts = split(&code);
        for Tested { item, .. } in all {
            parts.in_items.extend(split(&item.piece.text).in_items);
            parts.items.push(item);
        }
        let cell = Cell { code, number: self.cell_number };
        let parts = self.with_attributes(&parts, &cell, io)?;
        // Tests see no variables.
        let (definitions, settings) =
            (self.session.definitions.clone(), self.session.settings.clone());
        let alone = SessionState { definitions, settings, ..SessionState::default() };
        let session = std::mem::replace(&mut self.session, alone);
        let prepared = self.compile(&parts, &cell, io);
        self.session = session;
        let prepared = prepared?;
        let Some(program) = prepared.plan.program else { return Ok(()) };
        let definitions =
            std::mem::replace(&mut self.session.definitions, prepared.session.definitions);
        let ended = self.run_apart(&program, io);
        self.session.definitions = definitions;
        ended
    }

    /// Runs a program in a new process, in the folder and the environment that cells have set.
    fn run_apart(&mut self, program: &Program, io: &dyn CellIo) -> Result<(), CellError> {
        let Some(started) = &mut self.started else { return Err(not_started()) };
        let (runner, surroundings) =
            (started.compiler.library().runner(), started.child.surroundings());
        self.stopper.starting();
        let apart = Child::start(&runner, memory::limit(), self.toolchain.as_ref(), surroundings);
        self.stopper.code_ends();
        let own = started.use_child(apart.map_err(|reason| CellError::new("NotReady", reason))?);
        let ran = self.run_program(program, io);
        self.started.as_mut().map(|started| started.use_child(own));
        match ran? {
            Ok(ended) => ended.fault().map_or(Ok(()), |fault| Err(self.fault_error(fault, &[]))),
            Err(death) => Err(self.crash_error(&death, "the variables are unchanged")),
        }
    }
}
