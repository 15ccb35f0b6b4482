//! What git does for a new course.

use std::path::Path;
use std::process::{Command, Stdio};

use anyhow::{Context as _, Result, bail};

use crate::setup::python;

/// Makes `folder` a repository, unless it is in one, and lets git show notebooks as text.
pub fn prepare(folder: &Path) {
    if let Err(error) = try_to_prepare(folder) {
        told!(
            "the course is no repository yet ({error:#}): run `git init` in it, and see PUBLISHING.md for readable diffs"
        );
    }
}

fn try_to_prepare(folder: &Path) -> Result<()> {
    const SETTING: &str = "diff.pillars.textconv";
    if git(folder, &["rev-parse", "--git-dir"]).is_err() {
        git(folder, &["init", "--quiet"])?;
    }
    if git(folder, &["config", SETTING]).is_err() {
        git(folder, &["config", SETTING, &format!("{} text", program()?)])?;
    }
    Ok(())
}

/// This program as a word for the shell. Its name outlives an upgrade, but its environment may not be activated.
fn program() -> Result<String> {
    let own = python::program()?;
    let path = std::env::var_os("PATH").unwrap_or_default();
    let mut found = std::env::split_paths(&path).map(|folder| folder.join("pillars"));
    let linked = found.find(|program| program.canonicalize().is_ok_and(|it| it == own));
    let program = std::path::absolute(linked.unwrap_or(own))?;
    Ok(format!("'{}'", program.to_string_lossy().replace('\'', r"'\''")))
}

/// The commit that a branch or a tag of the repository at `url` names now.
pub fn commit(url: &str, revision: &str) -> Result<String> {
    if revision.len() == 40 && revision.chars().all(|digit| digit.is_ascii_hexdigit()) {
        return Ok(revision.to_owned());
    }
    // The second pattern gives the commit of an annotated tag.
    let patterns = [revision, &format!("{revision}^{{}}")];
    let listed = git(Path::new("."), &["ls-remote", "--", url, patterns[0], patterns[1]])
        .with_context(|| format!("cannot read the repository {url}; check the URL"))?;
    let tag = format!("refs/tags/{revision}");
    let names = [revision.to_owned(), format!("{tag}^{{}}"), tag, format!("refs/heads/{revision}")];
    let references: Vec<_> = listed.lines().filter_map(|line| line.split_once('\t')).collect();
    let found = names.iter().find_map(|name| references.iter().find(|(_, other)| other == name));
    match found {
        Some((commit, _)) => Ok((*commit).to_owned()),
        None => {
            bail!("{url} has no {revision}: name a branch, a tag, or all 40 digits of a commit")
        }
    }
}

/// What git prints.
pub fn git(folder: &Path, arguments: &[&str]) -> Result<String> {
    let mut git = Command::new("git");
    git.args(arguments).current_dir(folder).env("GIT_TERMINAL_PROMPT", "0").stdin(Stdio::null());
    let ran = git.output().context("git is not installed")?;
    if !ran.status.success() {
        bail!("{}", String::from_utf8_lossy(&ran.stderr).lines().next().unwrap_or("git failed"));
    }
    Ok(String::from_utf8_lossy_owned(ran.stdout))
}
