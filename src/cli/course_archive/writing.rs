//! Makes a course's archive: a zip file with the public files of its folder `notebooks`, and a manifest.

use std::collections::BTreeMap;
use std::io::{Cursor, Write as _};
use std::path::Path;

use anyhow::{Result, ensure};
use pillars_lecture::course::{NOTEBOOKS, PublicCourse, folded};
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, DateTime, ZipWriter};

use super::contents::Limits;
use super::{Course, Edition, LIMITS, manifest};

const SHRINK: &str = "list large data in .pillarsignore, and hand it out separately";

pub fn archive(public: &PublicCourse) -> Result<Vec<u8>> {
    archive_within(public, LIMITS)
}

pub(super) fn archive_within(public: &PublicCourse, limits: Limits) -> Result<Vec<u8>> {
    let Course { files, edition } = for_students(public, limits)?;
    let manifest = (manifest::NAME.to_owned(), manifest::written(&files, &edition).into_bytes());

    // With a fixed time and fixed permissions, the same commit gives the same archive.
    let options = SimpleFileOptions::default().compression_method(CompressionMethod::Deflated);
    let options = options.last_modified_time(DateTime::default()).unix_permissions(0o644);
    let mut zip = ZipWriter::new(Cursor::new(vec![]));
    for (name, content) in [manifest].into_iter().chain(files) {
        zip.start_file(name, options)?;
        zip.write_all(&content)?;
    }

    let packed = zip.finish()?.into_inner();
    ensure!(
        packed.len() as u64 <= limits.packed,
        "the course's archive would be larger than {} MB: {SHRINK}",
        limits.packed / 1_000_000
    );
    Ok(packed)
}

pub(super) fn for_students(public: &PublicCourse, limits: Limits) -> Result<Course> {
    let folder = public.root().join(NOTEBOOKS);
    let inside = public.files.iter().filter_map(|(file, content)| {
        Some((file.strip_prefix(&folder).ok()?.to_str()?.to_owned(), content.clone()))
    });
    let files = BTreeMap::from_iter(inside);

    let size: u64 = files.values().map(|content| content.len() as u64).sum();
    ensure!(
        !public.lectures.is_empty(),
        "{} has no notebook for students: add one that is neither a draft nor a solution",
        folder.display()
    );
    ensure!(
        files.len() <= limits.files,
        "the course has more than {} files for students: {SHRINK}",
        limits.files
    );
    ensure!(
        size <= limits.unpacked,
        "the course has more than {} MB for students: {SHRINK}",
        limits.unpacked / 1_000_000
    );

    let mut spellings = BTreeMap::new();
    for path in files.keys().flat_map(|name| Path::new(name).ancestors()).filter_map(Path::to_str) {
        let other = *spellings.entry(folded(path)).or_insert(path);
        ensure!(
            other == path,
            "{other} and {path} are the same name on macOS and Windows: rename one of them"
        );
    }
    Ok(Course { files, edition: Edition::of(public)? })
}
