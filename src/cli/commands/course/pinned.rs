//! Lets a course's script use the program that made the course, as long as that is the pinned one.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::{Context as _, Result};
use clap::Args;

use super::REQUIREMENTS;
use super::clone::{Checkout, is_compiled};
use super::pin::Pin;
use crate::setup::{python, tools};

/// The exit status after which publish.py installs the pinned version.
const ANOTHER: u8 = 3;

/// For publish.py: if this program is the pinned one, print the path of a Python with the book's tools
#[derive(Args)]
pub struct Pinned {
    requirements: PathBuf,
}

impl Pinned {
    pub fn run(self) -> Result<ExitCode> {
        let pinned = fs::read_to_string(&self.requirements)
            .with_context(|| format!("cannot read {}", self.requirements.display()))?;
        let program = python::program()?;
        if let Some(reason) = difference(&pinned, &program) {
            told!("{} is not used, because {reason}", program.display());
            return Ok(ExitCode::from(ANOTHER));
        }
        println!("{}", tools::for_publishing(tools::BOOK)?.get_program().display());
        Ok(ExitCode::SUCCESS)
    }
}

fn difference(pinned: &str, program: &Path) -> Option<&'static str> {
    let ours = Pin::of_this_program().and_then(Result::ok).map(|pin| pin.requirements());
    if ours.as_deref().map(versions) != Some(versions(pinned)) {
        Some("the course pins other versions")
    } else if Checkout::find()?.is_changed() {
        Some("the code in its clone has changes that are not committed")
    } else if !is_compiled(program) {
        Some("it may be older than its sources: run `cargo build` in its clone")
    } else {
        None
    }
}

/// What to tell a lecturer whose chapters are now from this program, if her course still runs with another one.
pub fn advice_on_pin(course: &Path) -> Option<String> {
    let pinned = fs::read_to_string(course.join(REQUIREMENTS)).ok()?;
    let ours = Pin::of_this_program()?.ok()?.requirements();
    (versions(&ours) != versions(&pinned)).then(|| {
        format!(
            "{REQUIREMENTS} pins another version of Pillars: to publish with this one, delete that file and the link `wheels`, and run `pillars new .` in the course"
        )
    })
}

/// The lines that say what is installed. A commit is the same from every address.
fn versions(requirements: &str) -> Vec<&str> {
    let lines = requirements.lines().map(str::trim);
    lines
        .filter(|line| !line.is_empty() && !line.starts_with('#'))
        .map(|line| line.strip_prefix("git+").and_then(|it| it.rsplit('@').next()).unwrap_or(line))
        .collect()
}

/// Leaves a link to this program in the course's cache, which is not committed.
pub fn offer(course: &Path) -> Result<()> {
    let (program, link) = (python::program()?, course.join(".pillars/program"));
    fs::create_dir_all(course.join(".pillars"))
        .with_context(|| format!("cannot write in {}", course.display()))?;
    // Where a file system has no links, the script installs Pillars.
    let _ = fs::remove_file(&link);
    let _ = pillars_unix::link(&program, &link);
    Ok(())
}
