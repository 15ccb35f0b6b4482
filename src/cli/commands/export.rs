//! `pillars export`: writes a notebook as a cargo project that prints the same.

mod boards;
mod cells;
mod drops;
mod manifest;
mod moves;
mod program;
mod scopes;
#[cfg(test)]
#[allow(
    dead_code,
    unused_imports,
    unused_macros,
    reason = "it is compiled here only to be checked"
)]
mod support;
mod types;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use anyhow::{Context as _, Result, anyhow, bail};
use clap::Args;
use pillars_prebuild::{Toolchain, source_root};

use crate::files::hint;
use crate::notebook::rustfmt::Rustfmt;
use crate::notebook::storage;
use manifest::Manifest;
use program::{Library, Program};

/// The width of the program's lines: rustfmt's default.
const WIDTH: usize = 100;

/// The end of `--help`.
const DETAILS: &str = "\
What the project contains:
  - Definitions and tests, including those from `:load`, become the top level of
    src/main.rs, with the last definition of each name. If a definition runs
    before it is replaced, a block of `main` gets a copy of it.
  - Statements, including `?` and `.await`, become the body of `main`. So do
    `:env` and shell commands.
  - The last expression of a cell becomes `support::show!(..)`, which prints the
    text that the cell shows.
  - Each `:dep` becomes a line of Cargo.toml. If a cell uses a name of the
    library, such as `claim`, the project depends on the sources of the
    installed library.
  - Cells with the tag `skip-execution` or `raises-exception` are left out, and
    so are other commands, such as `:vars`.

When the export is refused:
  The export is refused if the program might print something different from the
  notebook:
  - A variable or a `static` would outlive a change to its type or its methods.
  - A cell redefines a name that meant something else before.
  - A cell other than the last contains a `return`.
  - `:fmt` or `:types` changes how results are shown.

  A notebook also drops some values earlier than `main` does. This makes no
  difference for numbers, strings or vectors of them, but it can matter in the
  cases below. The export is then refused with a message that names the
  variable. To fix this, write `drop(name);` where the value should be dropped.
  - A cell may need a lock or a `RefCell` whose guard, `Ref` or `RefMut` is held
    by a variable of an earlier cell, and no cell uses that variable again.
  - A cell binds a name again before its value was moved, and the value owns a
    guard, an end of a channel, a buffered writer, a socket, a pipe, a process,
    a temporary file, or a value with a `Drop` that you wrote.
  - A cell does the same to a value that owns an `Rc`, an `Arc` or a `Weak`, in
    a notebook that depends on reference counts, for example through
    `strong_count`, `try_unwrap` or `upgrade`.
  - A cell does the same to a value that owns a `File`, in a notebook that takes
    locks or runs commands.
  - A cell has `:clear` while a variable owns a socket, a pipe, running nodes,
    or such a `File`.

  The types come from rustc. A closure, a trait object or a value from a `:dep`
  crate is judged by the code that created it, so a `Drop` inside such a crate
  may go unnoticed.";

/// Turn a notebook into a cargo project that prints the same output
///
/// For example, `pillars export queue.ipynb` writes the folder `queue`. No cell is run, and nothing is overwritten.
/// A project without dependencies is checked with rustc at once.
#[derive(Args)]
#[command(after_long_help = DETAILS)]
pub struct Export {
    /// The notebook
    notebook: PathBuf,
    /// A new or empty folder for the project; default: the notebook's path without its extension
    dir: Option<PathBuf>,
    /// Print the program of the boards with these ids instead, for the book
    #[arg(long, hide = true, value_delimiter = ',', conflicts_with = "dir")]
    boards: Vec<String>,
}

impl Export {
    pub fn run(self) -> Result<ExitCode> {
        let document = storage::open(&self.notebook)?;
        if !self.boards.is_empty() {
            let notebook = std::path::absolute(&self.notebook)?;
            std::env::set_current_dir(notebook.parent().unwrap_or(&notebook))?;
            println!("{}", boards::program(&document, &self.boards)?);
            return Ok(ExitCode::SUCCESS);
        }
        let (name, given) =
            (self.notebook.display(), self.dir.unwrap_or(self.notebook.with_extension("")));
        let is_free = fs::read_dir(&given).map_or(!given.exists(), |mut all| all.next().is_none());
        if !is_free {
            bail!(
                "{} exists and is not overwritten; name a new folder: `pillars export {} DIR`",
                given.display(),
                crate::shell::for_shell(&self.notebook)
            );
        }
        let (dir, root) = (std::path::absolute(&given)?, source_root()?);
        let notebook = std::path::absolute(&self.notebook)?;
        let toolchain = Toolchain::find(&root);
        // As in the kernel, paths start at the notebook's folder.
        std::env::set_current_dir(notebook.parent().unwrap_or(&notebook))?;
        let cannot = || format!("cannot export {name}");
        let cells = cells::read(&document).with_context(cannot)?;
        let epochs = scopes::epochs(&cells).with_context(cannot)?;
        let mut manifest = Manifest::new(&dir, &cells).with_context(cannot)?;
        let types = || toolchain.as_ref().map(|it| types::of(&cells, &epochs, &manifest, it));
        drops::refuse_early(&cells, &epochs, || types().unwrap_or_default())
            .with_context(cannot)?;
        cells.iter().flat_map(|cell| &cell.notes).for_each(|note| told!("{name}: {note}"));

        let failed =
            |error| anyhow!("cannot write to {}: {error}{}", given.display(), hint(&error));
        fs::create_dir_all(dir.join("src")).map_err(failed)?;
        let dir = fs::canonicalize(&dir)?;
        let home = manifest::relative(&dir, &std::env::current_dir()?);
        let Program { main, library, has_support } =
            Program::new(&cells, &epochs, &manifest, &home);
        let formatted =
            Rustfmt::new(&Rustfmt::program(), &dir).and_then(|it| it.file(&main, WIDTH));
        let write = |file: &str, text: &str| fs::write(dir.join(file), text).map_err(failed);
        write("src/main.rs", &formatted.unwrap_or(main))?;
        write(".gitignore", "/target\n")?;
        if has_support {
            write("src/support.rs", &support(library))?;
        }
        if library != Library::None {
            // Cargo then takes the versions of crates with which the library is tested.
            fs::copy(root.join("Cargo.lock"), dir.join("Cargo.lock")).map_err(failed)?;
        }
        // Rustc alone can check a program without dependencies, and does so at once.
        let is_alone = library == Library::None && manifest.dependencies.is_empty();
        let mut error = None;
        if let Some(toolchain) = toolchain.ok().filter(|_| is_alone) {
            error = first_error(&toolchain, &dir, manifest.edition);
            if error.is_some() && first_error(&toolchain, &dir, "2021").is_none() {
                (manifest.edition, error) = ("2021", None);
            }
        }
        write("Cargo.toml", &manifest.text(&dir, &root, library))?;
        if let Some(error) = error {
            bail!(
                "{} is written, but does not compile ({error}); correct it there, or make sure that all cells of {name} fit its last definitions",
                given.display()
            );
        }
        told!("wrote {}; `cargo run` in that folder runs it", given.display());
        Ok(ExitCode::SUCCESS)
    }
}

/// The text of the module that does for the program what the kernel does for cells.
fn support(library: Library) -> String {
    let own = include_str!("export/support.rs");
    let (common, _) = own.split_once("\n/// Shows values without the library").unwrap_or_default();
    if library != Library::None {
        return format!("{common}\npub(crate) use ::pillars::cell::show as showing;\n");
    }
    let layout = include_str!("../../library/base/layout.rs");
    let (layout, _) = layout.split_once("\n#[cfg(test)]").unwrap_or_default();
    let (own, _) = own.split_once("#[path").unwrap_or_default();
    let indent = |line: &str| format!("{}{line}\n", if line.is_empty() { "" } else { "    " });
    format!("{own}mod layout {{\n{}}}\n", layout.lines().map(indent).collect::<String>())
}

/// The compiler's first error in the project, if it finds one.
fn first_error(toolchain: &Toolchain, dir: &Path, edition: &str) -> Option<String> {
    let mut rustc = Command::new(&toolchain.rustc);
    rustc.args(["src/main.rs", "--emit=metadata=-", "--error-format=short", "--edition", edition]);
    rustc.env("CARGO_MANIFEST_DIR", dir).env("CARGO_PKG_NAME", "").env("CARGO_PKG_VERSION", "");
    let told = rustc.current_dir(dir).output().ok()?.stderr;
    String::from_utf8_lossy(&told).lines().find(|line| line.contains(": error")).map(str::to_owned)
}
