//! Which Pillars a course installs: the very wheels, or the very commit.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, anyhow, bail};
use clap::Args;
use percent_encoding::{AsciiSet, CONTROLS, percent_decode_str, utf8_percent_encode};
use serde_json::Value;

use super::clone::Checkout;
use super::git;
use crate::setup::python;

const VERSION: &str = env!("CARGO_PKG_VERSION");

/// nbconvert, the tools of the book, and all that they need.
const TOOLS: &str = include_str!("../../../../book/requirements.txt");

/// What the path of a folder cannot contain as it is in a URL for pip.
const RESERVED: &AsciiSet = &CONTROLS.add(b' ').add(b'#').add(b'%').add(b'?').add(b'@').add(b';');

/// Where Pillars comes from.
#[derive(Args)]
#[group(multiple = false)]
pub struct Origin {
    /// Install Pillars from the wheels in DIR; default: from where this program was installed or cloned
    #[arg(long, value_name = "DIR")]
    wheels: Option<PathBuf>,
    /// Install Pillars from this git repository, which needs Rust; URL@TAG chooses a tag or a branch
    #[arg(long, value_name = "URL")]
    git: Option<String>,
}

pub enum Pin {
    Wheels { folder: PathBuf, names: Vec<String> },
    Commit { url: String, commit: String },
}

impl Origin {
    pub fn is_given(&self) -> bool {
        self.wheels.is_some() || self.git.is_some()
    }

    pub fn pin(&self) -> Result<Pin> {
        match (&self.wheels, &self.git) {
            (Some(folder), _) => Pin::of_wheels(folder),
            (_, Some(address)) => Pin::of_repository(address),
            _ => Pin::of_this_program().unwrap_or_else(|| {
                bail!(
                    "the course must install Pillars, and this program does not know where it came from: add --wheels DIR or --git URL"
                )
            }),
        }
    }
}

impl Pin {
    /// The text of a requirements file.
    pub fn requirements(&self) -> String {
        let pillars: Vec<String> = match self {
            Self::Wheels { names, .. } => names.iter().map(|it| format!("./wheels/{it}")).collect(),
            // Without the package's name, after which pip 23 refuses a URL that has no host.
            Self::Commit { url, commit } => vec![format!("git+{url}@{commit}")],
        };
        let mut lab = python::REQUIREMENTS.lines();
        let widgets = lab.find(|line| line.starts_with("jupyterlab-widgets==")).unwrap_or_default();
        format!(
            "# publish.py installs exactly these packages. Written by Pillars {VERSION}.\n{}\n\n{widgets}\n{TOOLS}",
            pillars.join("\n")
        )
    }

    pub fn of_this_program() -> Option<Result<Self>> {
        let Some(clone) = Checkout::find() else { return Self::of_installation() };
        Some(
            repository(&clone.address()).map(|(url, _)| Self::Commit { url, commit: clone.commit }),
        )
    }

    /// Installers record from which file or repository they took a package.
    fn of_installation() -> Option<Result<Self>> {
        let info = format!("site-packages/pillars_kernel-{VERSION}.dist-info/direct_url.json");
        let mut pythons = fs::read_dir(python::around()?.join("lib")).ok()?.flatten();
        let text = pythons.find_map(|python| fs::read(python.path().join(&info)).ok())?;
        let record: Value = serde_json::from_slice(&text).ok()?;
        let url = record["url"].as_str()?.to_owned();
        if let Some(commit) = record["vcs_info"]["commit_id"].as_str() {
            return Some(Ok(Self::Commit { url, commit: commit.to_owned() }));
        }
        let file =
            PathBuf::from(&*percent_decode_str(url.strip_prefix("file://")?).decode_utf8_lossy());
        let is_wheel = file.is_file() && file.extension()? == "whl";
        is_wheel.then(|| Self::of_wheels(&file.with_file_name("")))
    }

    fn of_wheels(folder: &Path) -> Result<Self> {
        let place = folder.display();
        let entries = fs::read_dir(folder).map_err(|error| {
            anyhow!("cannot read {place}: {error}; give --wheels the folder with the wheels")
        })?;
        let mut names: Vec<String> = entries
            .filter_map(|entry| entry.ok()?.file_name().into_string().ok())
            .filter(|name| name.starts_with("pillars_") && name.ends_with(".whl"))
            .collect();
        names.sort();
        if let Some(solvers) = names.iter().find(|name| name.starts_with("pillars_homework-")) {
            bail!(
                "{place} has {solvers}, whose solvers the course would publish with its wheels: delete that file, which is not needed once it is installed"
            );
        }
        if !names.iter().any(|name| name.starts_with(&format!("pillars_kernel-{VERSION}-"))) {
            bail!(
                "{place} has no wheel of pillars-kernel {VERSION}: name its folder with --wheels"
            );
        }
        let is_twice = |pair: &&[String]| pair[0].split('-').next() == pair[1].split('-').next();
        if let Some([one, other]) = names.windows(2).find(is_twice) {
            bail!("{place} has both {one} and {other}: keep only the wheels of {VERSION} in it");
        }
        Ok(Self::Wheels { folder: folder.canonicalize()?, names })
    }

    fn of_repository(address: &str) -> Result<Self> {
        let (url, revision) = repository(address)?;
        let commit = git::commit(&url, revision.unwrap_or("HEAD"))?;
        Ok(Self::Commit { url, commit })
    }
}

/// The URL and the revision in an address as git or pip take it: a folder, `git@HOST:PATH`, or a URL.
fn repository(address: &str) -> Result<(String, Option<&str>)> {
    let address = address.trim_prefix("git+");
    let (start, path) = match address.split_once(':') {
        Some((scheme, rest)) if rest.starts_with("//") => {
            let (host, path) = rest[2..].split_once('/').unwrap_or((&rest[2..], ""));
            if host.rsplit_once('@').is_some_and(|(user, _)| user.contains(':')) {
                bail!("the URL has a password, which the course would publish: leave it out");
            }
            (Some(format!("{scheme}://{host}")), path)
        }
        Some((host, path)) if !host.contains('/') => (Some(format!("ssh://{host}")), path),
        _ => (None, address),
    };
    let (path, revision) = match path.rsplit_once('@') {
        Some((path, revision)) if !Path::new(address).exists() => (path, Some(revision)),
        _ => (path, None),
    };
    let url = match start {
        Some(start) => format!("{start}/{}", path.replace(' ', "%20")),
        None => {
            let folder = std::path::absolute(path).context("give --git the URL of a repository")?;
            format!("file://{}", utf8_percent_encode(&folder.to_string_lossy(), RESERVED))
        }
    };
    Ok((url, revision))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_are_read_as_git_and_pip_write_them() {
        for (address, url, revision) in [
            ("https://example.org/a/b.git", "https://example.org/a/b.git", None),
            ("git+https://example.org/b@v1", "https://example.org/b", Some("v1")),
            ("git@example.org:a/b.git", "ssh://git@example.org/a/b.git", None),
            ("ssh://git@example.org/b@term/2", "ssh://git@example.org/b", Some("term/2")),
            ("/my clones/b@main", "file:///my%20clones/b", Some("main")),
        ] {
            let found = repository(address).unwrap();
            assert_eq!((found.0.as_str(), found.1), (url, revision));
        }
        assert!(repository("https://ada:secret@example.org/b").is_err());
    }
}
