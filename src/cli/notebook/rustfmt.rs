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
            Ok(told) if told.status.success() => String::from_utf8_lossy(&told.stdout).into_owned(),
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

    /// Formats a cell. Its code becomes the body of a function for rustfmt, and its commands stay as they are. The error
    /// says why the cell cannot be formatted.
    pub fn cell(&self, source: &str) -> Result<String> {
        let text = source.replace("\r\n", "\n");
        let (commands, blanked) = take_commands(&text);
        let lines = || text.split_inclusive('\n');
        let changed =
            lines().zip(blanked.split_inclusive('\n')).enumerate().filter(|(_, (a, b))| a != b);
        let head = lines().take(changed.last().map_or(0, |(at, _)| at + 1)).map(str::len).sum();
        let (head, code) = text.split_at(head);
        if code::plain(code).is_empty() {
            return Ok(source.to_owned());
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
        let (indent, spaces) = &self.indent;
        // What rustfmt leaves alone must have the same indentation as the rest.
        let inner =
            each_line(&whole, |line| format!("{}{line}", if line == "\n" { "" } else { indent }));
        let formatted = self.file(&format!("{BEFORE}{inner}\n}}\n"), self.width + spaces)?;
        let body = formatted.split_once('{').and_then(|(_, it)| Some(it.rsplit_once('}')?.0));
        let body = each_line(body.context("rustfmt has printed nothing")?, |line| {
            line.strip_prefix(indent.as_str()).unwrap_or(line).to_owned()
        });
        if long_strings(&body) != long_strings(code) {
            return Err(anyhow!("rustfmt would change a string; put `#[rustfmt::skip]` before it"));
        }
        let gap = if !head.is_empty() && code.starts_with('\n') { "\n" } else { "" };
        let end = if code.ends_with('\n') { "\n" } else { "" };
        let new = format!("{head}{gap}{}{end}", body.trim());
        // Without its space, `! done` would be a shell command.
        Ok(if new == text || take_commands(&new).0 != commands { source.to_owned() } else { new })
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
