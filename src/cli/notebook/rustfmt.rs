//! Formats code with rustfmt: whole files, and the code of cells.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::{Context as _, Result, anyhow, bail};
use pillars_parse::directives::take_commands;
use pillars_parse::{BEFORE, code, nesting, parse, tokens};
use pillars_prebuild::{Toolchain, source_root};

/// The characters of a line that fit beside JupyterLab's sidebar.
pub const WIDTH: usize = 88;

/// Rustfmt with the settings for one folder.
pub struct Rustfmt {
    program: PathBuf,
    folder: PathBuf,
    /// The indentation of one level, and its width.
    indent: (String, usize),
    /// The width of a cell's lines.
    width: usize,
}

impl Rustfmt {
    /// The program that `RUSTFMT` names, or else that of the cells' toolchain, or else that on the `PATH`.
    pub fn program() -> PathBuf {
        let own = || {
            let toolchain = source_root().and_then(|root| Toolchain::find(&root)).ok()?;
            Some(toolchain.rustc.with_file_name("rustfmt")).filter(|it| it.is_file())
        };
        std::env::var_os("RUSTFMT").map(PathBuf::from).or_else(own).unwrap_or("rustfmt".into())
    }

    /// Asks the program for its settings in `folder`.
    pub fn new(program: &Path, folder: &Path) -> Result<Self> {
        let run =
            |arguments: &[&str]| Command::new(program).args(arguments).current_dir(folder).output();
        let told = match run(&["--print-config", "current", "cell.rs"]) {
            Ok(told) if told.status.success() => String::from_utf8_lossy_owned(told.stdout),
            Ok(told) if run(&["--version"]).is_ok_and(|it| it.status.success()) => bail!(
                "rustfmt cannot read the rustfmt.toml for {}: {}; correct that file",
                folder.display(),
                String::from_utf8_lossy(&told.stderr)
                    .split_whitespace()
                    .collect::<Vec<_>>()
                    .join(" ")
            ),
            _ => bail!("rustfmt is not installed: run `rustup component add rustfmt`"),
        };
        let setting =
            |name: &str| told.lines().find_map(|it| it.strip_prefix(name)?.strip_prefix(" = "));
        let number = |name: &str| setting(name).and_then(|value| value.parse::<usize>().ok());
        let spaces = number("tab_spaces").unwrap_or(4);
        let indent =
            if setting("hard_tabs") == Some("true") { "\t".into() } else { " ".repeat(spaces) };
        let has_settings = |folder: &Path| {
            ["rustfmt.toml", ".rustfmt.toml"].iter().any(|it| folder.join(it).is_file())
        };
        // Without settings of the user's, the lines are as wide as `pillars lint` allows.
        let width = number("max_width")
            .filter(|width| *width != 100 || folder.ancestors().any(has_settings));
        let (program, folder) = (program.to_owned(), folder.to_owned());
        Ok(Self { program, folder, indent: (indent, spaces), width: width.unwrap_or(WIDTH) })
    }

    /// Formats the text of a Rust file. The error is rustfmt's first line.
    pub fn file(&self, text: &str, width: usize) -> Result<String> {
        // Until 2024, `gen` was an ordinary name.
        self.in_edition(text, width, "2024")
            .or_else(|error| self.in_edition(text, width, "2021").or(Err(error)))
    }

    fn in_edition(&self, text: &str, width: usize, edition: &str) -> Result<String> {
        let mut child = Command::new(&self.program)
            .args(["--edition", edition, "--color=never", "--config"])
            .arg(format!("max_width={width},newline_style=Unix"))
            .current_dir(&self.folder)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()?;
        // Rustfmt reads all its input before it writes. If it ends early, its status says so.
        let _ = child.stdin.take().map(|mut input| input.write_all(text.as_bytes()));
        let ended = child.wait_with_output()?;
        if !ended.status.success() {
            let told = String::from_utf8_lossy(&ended.stderr);
            let first = told.lines().find(|line| line.starts_with("error"));
            bail!("rustfmt has failed ({})", first.map_or(ended.status.to_string(), str::to_owned));
        }
        Ok(String::from_utf8(ended.stdout)?)
    }

    /// Formats cells. Their commands stay as they are. An error says why that cell cannot be formatted.
    pub fn cells(&self, sources: &[&str]) -> Vec<Result<String>> {
        let (indent, spaces) = &self.indent;
        let cells = Vec::from_iter(sources.iter().map(|source| Wrapped::of(source, indent)));
        let functions = Vec::from_iter(cells.iter().flatten().flatten().map(|it| &*it.function));

        // Starting rustfmt takes longer than formatting a cell, so all cells go into one file. If that fails, each is
        // formatted alone, to find those that are at fault.
        let width = self.width + spaces;
        let together = self.in_edition(&functions.join(BETWEEN), width, "2024").unwrap_or_default();
        let parts = Vec::from_iter(together.split_terminator(BETWEEN));
        let mut parts = (parts.len() == functions.len()).then_some(parts).into_iter().flatten();

        let formatted = |(cell, source): (Result<Option<Wrapped>>, &&str)| {
            let Some(cell) = cell? else { return Ok((*source).to_owned()) };
            let function = match parts.next() {
                Some(part) => part.to_owned(),
                None => self.file(&cell.function, width)?,
            };
            Ok(cell.unwrapped(&function, indent)?.unwrap_or_else(|| (*source).to_owned()))
        };
        cells.into_iter().zip(sources).map(formatted).collect()
    }
}

/// The line between the functions of two cells.
const BETWEEN: &str = "fn __next_cell();\n";

/// A cell whose code has become the body of a function, which rustfmt can read.
struct Wrapped {
    /// The lines up to the cell's last command, and the code below them.
    head: String,
    code: String,
    function: String,
}

impl Wrapped {
    /// Returns `None` if the cell has no code.
    fn of(source: &str, indent: &str) -> Result<Option<Self>> {
        let text = source.replace("\r\n", "\n");
        let (_, blanked) = take_commands(&text);
        let lines = || text.split_inclusive('\n');
        let changed =
            lines().zip(blanked.split_inclusive('\n')).enumerate().filter(|(_, (a, b))| a != b);
        let head = lines().take(changed.last().map_or(0, |(at, _)| at + 1)).map(str::len).sum();
        let (head, code) = text.split_at(head);
        if code::plain(code).is_empty() {
            return Ok(None);
        }
        if let Some(deep) = nesting::in_cell(code) {
            bail!("{deep}");
        }
        let (function, parsed) = parse(code);
        if !parsed.errors().is_empty() || parsed.syntax_node().children().count() > 1 {
            bail!("it has a syntax error; run the cell to see it");
        }

        // The parser has added any `;` that the kernel lets a cell leave out.
        let whole = &function[BEFORE.len()..function.len() - 1];
        let whole = whole.strip_suffix(';').map_or(whole.to_owned(), tokens::with_semicolon);
        // What rustfmt leaves alone must have the same indentation as the rest.
        let inner =
            each_line(&whole, |line| format!("{}{line}", if line == "\n" { "" } else { indent }));
        let function = format!("{BEFORE}{inner}\n}}\n");
        Ok(Some(Self { head: head.to_owned(), code: code.to_owned(), function }))
    }

    /// The cell with the body of the formatted function as its code, or `None` if the cell should stay as it is.
    fn unwrapped(&self, function: &str, indent: &str) -> Result<Option<String>> {
        let Self { head, code, .. } = self;
        let body = function.split_once('{').and_then(|(_, it)| Some(it.rsplit_once('}')?.0));
        let body = each_line(body.context("rustfmt has printed nothing")?, |line| {
            line.trim_prefix(indent).to_owned()
        });
        if long_strings(&body) != long_strings(code) {
            return Err(anyhow!("rustfmt would change a string; put `#[rustfmt::skip]` before it"));
        }

        let gap = if !head.is_empty() && code.starts_with('\n') { "\n" } else { "" };
        let end = if code.ends_with('\n') { "\n" } else { "" };
        let (old, new) = (format!("{head}{code}"), format!("{head}{gap}{}{end}", body.trim()));
        // Without its space, `! done` would be a shell command.
        Ok((new != old && take_commands(&new).0 == take_commands(&old).0).then_some(new))
    }
}

/// Changes the lines that do not begin inside a string literal.
fn each_line(text: &str, change: impl Fn(&str) -> String) -> String {
    let lines = tokens::lines(text).into_iter();
    lines
        .map(|(line, is_in_string)| if is_in_string { line.to_owned() } else { change(line) })
        .collect()
}

/// The string literals that have several lines, without the indentation that a `\` at the end of a line skips.
fn long_strings(code: &str) -> Vec<String> {
    let strings = tokens::strings(code).into_iter().map(|range| &code[range]);
    let value = |string: &str| match string.starts_with('"') {
        true => string.split("\\\n").map(|part| part.trim_start_matches([' ', '\t'])).collect(),
        false => string.to_owned(),
    };
    strings.filter(|string| string.contains('\n')).map(value).collect()
}
