//! The clone in which this program was compiled.

use std::fs;
use std::path::{Path, PathBuf};

use pillars_prebuild::source_root;

use super::git::git;

/// What an installation is built from. A lecturer's changes to the chapters do not make another Pillars.
const CODE: [&str; 6] = ["src", "wheel", "book", "Cargo.toml", "Cargo.lock", "rust-toolchain.toml"];

pub struct Checkout {
    root: PathBuf,
    pub commit: String,
}

impl Checkout {
    pub fn find() -> Option<Self> {
        // Installed sources may lie inside a repository that is not ours.
        let root = source_root().ok().filter(|root| root.join(".git").exists())?;
        let commit = git(&root, &["rev-parse", "HEAD"]).ok()?.trim().to_owned();
        Some(Self { root, commit })
    }

    /// Where the commit can be fetched: from the clone's origin if that has it, or else from its folder.
    pub fn address(&self) -> String {
        let ask = |words: &[&str]| git(&self.root, words).ok().filter(|it| !it.is_empty());
        ask(&["for-each-ref", "--contains=HEAD", "refs/remotes/origin"])
            .and_then(|_| ask(&["config", "remote.origin.url"]))
            .filter(|url| url.contains(':'))
            .map_or_else(|| self.root.display().to_string(), |url| without_login(url.trim()))
    }

    /// Whether its code differs from the commit.
    pub fn is_changed(&self) -> bool {
        let status = [&["--no-optional-locks", "status", "--porcelain", "--"][..], &CODE].concat();
        !git(&self.root, &status).is_ok_and(|changes| changes.is_empty())
    }
}

/// The user's name in a web address may be a token, which the course would publish.
fn without_login(url: &str) -> String {
    match url.split_once("://") {
        Some((scheme @ ("http" | "https"), rest)) => {
            let (host, path) = rest.split_once('/').unwrap_or((rest, ""));
            format!("{scheme}://{}/{path}", host.rsplit('@').next().unwrap_or(host))
        }
        _ => url.to_owned(),
    }
}

/// Whether the program is newer than its sources, which cargo lists in a file beside it.
pub fn is_compiled(program: &Path) -> bool {
    let time = |file: &Path| fs::metadata(file).and_then(|it| it.modified()).ok();
    let rule = fs::read_to_string(program.with_extension("d")).unwrap_or_default();
    rule.replace("\\ ", "\0").split_once(": ").is_some_and(|(_, sources)| {
        let mut times = sources.split_whitespace().map(|it| time(it.replace('\0', " ").as_ref()));
        times.all(|changed| changed.is_some() && changed <= time(program))
    })
}
