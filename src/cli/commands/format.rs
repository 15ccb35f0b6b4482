//! `pillars fmt`: formats the code cells of notebooks with rustfmt.

use std::fs;
use std::io::{Write as _, stdout};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::{Context as _, Result, anyhow, bail};
use clap::Args;
use pillars_jupyter::non_finite;
use pillars_lecture::document::{Document, cell_name};
use pillars_lecture::pair;
use serde::de::IgnoredAny;
use serde_json::{Deserializer, json};
use similar::TextDiff;

use crate::commands::check::documents;
use crate::files::{hint, write_whole};
use crate::notebook::rustfmt::Rustfmt;
use crate::notebook::storage;

/// Format the code cells of notebooks with rustfmt
///
/// Only code is changed: commands, string literals, outputs and all other bytes of the files stay as they are. A
/// rustfmt.toml in a notebook's folder or above it applies. Without that file, lines have at most 88 characters,
/// which is what `pillars lint` allows.
///
/// A cell that cannot be formatted, for example because of a syntax error, is reported and left alone, and does not
/// affect the exit status. To use a different rustfmt from the toolchain's, name it in the environment variable
/// RUSTFMT.
#[derive(Args)]
pub struct Format {
    /// Notebooks or folders; a folder means all notebooks in it and its subfolders
    #[arg(required = true, value_name = "NOTEBOOK|DIR")]
    paths: Vec<PathBuf>,
    /// Change nothing, but show what would change; the exit status is 1 if anything would
    #[arg(long)]
    check: bool,
}

impl Format {
    pub fn run(self) -> Result<ExitCode> {
        storage::refuse_texts(
            &self.paths,
            "is text, and `pillars fmt` formats only .ipynb files: use your editor",
        )?;
        let mut notebooks = documents(&self.paths)?;
        // The code of such a notebook is edited in its text.
        notebooks.retain(|_, notebook| pair::text_of(notebook).is_none());
        let (paths, program) = (notebooks.into_keys(), Rustfmt::program());
        let mut is_formatted = true;
        for path in paths {
            is_formatted &= self.notebook(&path, &program)?;
        }
        Ok(if self.check && !is_formatted { ExitCode::FAILURE } else { ExitCode::SUCCESS })
    }

    /// Formats or checks one notebook. Returns whether it was formatted already.
    fn notebook(&self, path: &Path, program: &Path) -> Result<bool> {
        let (name, whole) = (path.display(), fs::canonicalize(path)?);
        let rustfmt = Rustfmt::new(program, whole.parent().unwrap_or(&whole))?;
        let old = fs::read_to_string(path)?;
        let document = Document::parse(path, &old)?;
        let places = sources(&non_finite::blanked(&old))
            .with_context(|| format!("cannot find the cells of {name}"))?;
        let cells = document.cells().iter().enumerate().zip(places);
        let (sources, cells): (Vec<&str>, Vec<_>) = cells
            .filter(|((_, cell), _)| cell["cell_type"] == "code")
            .filter_map(|((at, cell), place)| {
                Some((cell["source"].as_str()?, (cell_name(at, cell), place)))
            })
            .unzip();

        let mut changes = vec![];
        let formatted = rustfmt.cells(&sources);
        for ((source, (cell, place)), formatted) in sources.into_iter().zip(cells).zip(formatted) {
            match formatted {
                Ok(new) if new == source => {}
                Ok(new) if self.check => {
                    let (old, formatted) = (format!("{source}\n"), format!("{new}\n"));
                    let diff = TextDiff::from_lines(&old, &formatted).unified_diff().to_string();
                    let _ = write!(stdout(), "{name}: {cell} is not formatted:\n{diff}");
                    changes.push((place, new));
                }
                Ok(new) => changes.push((place, new)),
                Err(why) => told!("{name}: {cell} is left as it is: {why}"),
            }
        }
        if self.check || changes.is_empty() {
            return Ok(changes.is_empty());
        }
        let mut text = old.clone();
        for (place, source) in changes.iter().rev() {
            text.replace_range(place.clone(), &written_like(&old[place.clone()], source));
        }
        if fs::read_to_string(path)? != old {
            bail!("{name} was changed meanwhile, and is not overwritten; run the command again");
        }
        write_whole(path, text.as_bytes())
            .map_err(|error| anyhow!("cannot write {name}: {error}{}", hint(&error)))?;
        told!(
            "{name}: formatted {} cell{}",
            changes.len(),
            if changes.len() == 1 { "" } else { "s" }
        );
        Ok(false)
    }
}

/// The range of each cell's source in the text of a notebook.
fn sources(text: &str) -> Option<Vec<Range<usize>>> {
    let field = |object: usize, name: &str| {
        let parts = parts(text, object);
        let is_it = |key: &Range<usize>| {
            serde_json::from_str::<String>(&text[key.clone()]).is_ok_and(|it| it == name)
        };
        parts.as_chunks().0.iter().rfind(|[key, _]| is_it(key)).map(|[_, value]| value.clone())
    };
    let cells = field(text.find('{')?, "cells")?;
    parts(text, cells.start).iter().map(|cell| field(cell.start, "source")).collect()
}

/// The ranges of the elements of a JSON array, or of the keys and values of an object, that begins at `start`.
fn parts(text: &str, start: usize) -> Vec<Range<usize>> {
    let (mut parts, mut end) = (vec![], start + 1);
    loop {
        let rest = text[end..].trim_start_matches([' ', '\t', '\r', '\n', ',', ':']);
        let mut values = Deserializer::from_str(rest).into_iter::<IgnoredAny>();
        let Some(Ok(_)) = values.next() else { return parts };
        let start = text.len() - rest.len();
        end = start + values.byte_offset();
        parts.push(start..end);
    }
}

/// A source as JSON, in the form of the `old` one: a string, or a list of lines with the same spacing.
fn written_like(old: &str, source: &str) -> String {
    let Some(inner) = old.strip_circumfix('[', ']') else {
        return json!(source).to_string();
    };
    let before = &inner[..inner.len() - inner.trim_start().len()];
    let lines: Vec<String> = source.split_inclusive('\n').map(|it| json!(it).to_string()).collect();
    format!("[{before}{}{}]", lines.join(&format!(",{before}")), &inner[inner.trim_end().len()..])
}
