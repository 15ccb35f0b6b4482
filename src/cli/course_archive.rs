//! Reads what a lecturer hands to her students: from her course's folder, from its archive, or from the unpacked archive.
//!
//! [`writing`] makes the archive from the public version of the course. A student's archive comes from the web,
//! so nothing in it is believed before it has been checked.

mod contents;
mod edition;
mod manifest;
mod packed;
#[cfg(test)]
mod tests;
mod unpacked;
mod writing;

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use anyhow::{Result, anyhow, bail};
use pillars_lecture::course::{MANIFEST, NOTEBOOKS, PublicCourse};

use contents::{Contents, Limits};
pub use edition::{Edition, ID};
pub use writing::archive;

/// These also hold when the archive is written, so that the lecturer is the first to learn that her course is too large.
const LIMITS: Limits = Limits { files: 5_000, packed: 100_000_000, unpacked: 250_000_000 };

#[derive(Debug, PartialEq)]
pub struct Course {
    /// The files for the students' copy, by their relative paths with `/`. No path is hidden, leads out of the copy or
    /// collides with another.
    pub files: BTreeMap<String, Vec<u8>>,
    pub edition: Edition,
}

pub fn read(source: &Path) -> Result<Course> {
    read_within(source, LIMITS)
        .map_err(|error| anyhow!("cannot use {}: {error:#}", source.display()))
}

fn read_within(source: &Path, limits: Limits) -> Result<Course> {
    let Ok(kind) = fs::metadata(source) else {
        bail!(
            "it does not exist or cannot be read; name a course's folder, or the course.zip from its site"
        );
    };
    let mut contents = Contents::new(limits);
    if kind.is_file() {
        packed::read(source, &mut contents)?;
    } else if !kind.is_dir() {
        bail!("it is neither a file nor a folder; save the archive as a file first");
    } else if let Some(folder) = unpacked::find(source) {
        unpacked::read(&folder, &mut contents)?;
    } else {
        return read_course(source, limits);
    }
    Ok(Course { edition: contents.edition.clone(), files: contents.into_files() })
}

/// Reads the lecturer's own folder or its folder `notebooks`, and says which of her files are left out.
fn read_course(folder: &Path, limits: Limits) -> Result<Course> {
    let folder = fs::canonicalize(folder)?;
    let candidates = [folder.join(NOTEBOOKS), folder];
    let notebooks = candidates.iter().find(|it| it.is_dir() && it.ends_with(NOTEBOOKS));
    let Some(root) = notebooks.and_then(|it| it.parent()) else {
        bail!(
            "there is no folder `{NOTEBOOKS}` and no {MANIFEST} in that folder: name a course's folder, or the course.zip from its site"
        );
    };

    let public = PublicCourse::whole(root)?;
    public.warnings().into_iter().chain(public.remarks()?).for_each(|remark| told!("{remark}"));
    writing::for_students(&public, limits)
}
