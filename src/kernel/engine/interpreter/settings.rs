//! What a cell sets for later cells: attributes of the program, an allocator, environment variables, and formats.

use super::Rust;
use super::shell::failed;
use crate::parse::{Split, allocator, failures, split};
use crate::recovery::log::Replay;
use pillars_ipc::Surroundings;
use pillars_jupyter::{Cell, CellError, CellIo};

/// The module of the library that has the formats of results.
const STYLE: &str = "::pillars::style";

const ONLY_DEBUG: &str =
    "results are shown with `Debug`, as in `:fmt {:#?}`; use `println!` for other formats";

impl Rust {
    /// Puts a cell's attributes into effect, and returns the cell with all attributes that hold for it.
    pub(super) fn with_attributes(
        &mut self,
        parts: &Split,
        cell: &Cell,
        io: &dyn CellIo,
    ) -> Result<Split, CellError> {
        let refused = |reason: String| CellError::new("CompileError", reason);
        let mut parts = parts.clone();
        let messages = self.session.settings.attributes.apply(&mut parts).map_err(refused)?;
        messages.iter().for_each(|message| io.stdout(message));
        if let Some(first) = allocator::installing(&mut parts).map_err(refused)? {
            self.run_code(&first, cell, Replay::WithoutEffects, io)?;
        }
        Ok(parts)
    }

    /// The folder and the environment variables that cells have set.
    pub(super) fn surroundings(&self) -> Surroundings {
        self.started.as_ref().map(|it| it.child.surroundings().clone()).unwrap_or_default()
    }

    /// Runs code that changes a setting of the process. Like a change to a static, it is repeated after a crash.
    fn set(&mut self, code: String, io: &dyn CellIo) -> Result<(), CellError> {
        let parts = Split { has_statics: true, ..split(&code) };
        self.run_code(&parts, &Cell { code, number: self.cell_number }, Replay::WithoutEffects, io)
    }

    pub(super) fn set_env(&mut self, rest: &str, io: &dyn CellIo) -> Result<(), CellError> {
        let Some((key, value)) = rest.split_once('=').filter(|(key, _)| !key.trim().is_empty())
        else {
            return Err(failed("`:env` needs a name and a value, as in `:env LEVEL=3`"));
        };
        self.set(
            format!("unsafe {{ std::env::set_var({:?}, {:?}) }};", key.trim(), value.trim()),
            io,
        )
    }

    pub(super) fn set_format(&mut self, format: &str, io: &dyn CellIo) -> Result<(), CellError> {
        let function = match format {
            "" | "{:?}" => "None".to_owned(),
            _ if format.contains("?}") => format!("Some(|it| format!({format:?}, it))"),
            _ => {
                io.stdout(&format!("`:fmt {format}` has no effect here: {ONLY_DEBUG}\n"));
                return Ok(());
            }
        };
        self.set(format!("{STYLE}::set_format({function});"), io).map_err(no_format)
    }

    pub(super) fn set_error_format(
        &mut self,
        format: &str,
        io: &dyn CellIo,
    ) -> Result<(), CellError> {
        let format = if format.is_empty() { failures::USUAL } else { format };
        // A wrong format is reported now, and not at each later `?`.
        self.set(format!("let _ = format!({format:?}, \"\");"), io).map_err(no_format)?;
        self.session.settings.error_format = Some(format.to_owned());
        Ok(())
    }

    pub(super) fn toggle_types(&mut self, _: &str, io: &dyn CellIo) -> Result<(), CellError> {
        self.set(format!("{STYLE}::toggle_types();"), io)
    }
}

/// Replaces the compiler's error about a format, which would quote generated code.
fn no_format(error: CellError) -> CellError {
    let reason = "this is not a format for one value; write one such as `{:#?}`";
    if error.ename == "CompileError" { failed(reason) } else { error }
}
