//! Reads a course archive in its packed form, as a zip file.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{Cursor, Read as _};
use std::path::Path;

use anyhow::{Result, anyhow, bail, ensure};
use zip::ZipArchive;
use zip::result::ZipError;

use super::contents::{ASK_AGAIN, Contents, DOWNLOAD_AGAIN, check_path};
use super::manifest::{self, Manifest};

type Archive<'a> = ZipArchive<Cursor<&'a [u8]>>;

/// A file or a folder in the zip file.
struct Entry {
    index: usize,
    name: String,
    is_link: bool,
}

pub fn read(file: &Path, contents: &mut Contents) -> Result<()> {
    let mut bytes = vec![];
    let limit = contents.limits.packed;
    File::open(file)?.take(limit + 1).read_to_end(&mut bytes)?;
    ensure!(
        bytes.len() as u64 <= limit,
        "it is larger than {} MB, which is the limit; ask your lecturer to hand out large data separately",
        limit / 1_000_000
    );
    ensure!(
        bytes.starts_with(b"PK"),
        "it is not a zip file; name a course's folder, or the course.zip from its site"
    );

    let mut archive = ZipArchive::new(Cursor::new(bytes.as_slice())).map_err(unreadable)?;
    let entries = entries(&mut archive)?;
    let marker = manifest_among(&entries)?;
    let manifest = Manifest::read(archive.by_index(marker.index).map_err(unreadable)?)?;

    // The manifest comes first, because a newer format may have other rules.
    let files = entries.iter().filter(|it| it.index != marker.index && !it.name.ends_with('/'));
    contents.check_count(files.clone().count())?;
    entries.iter().try_for_each(check)?;
    if let Some(name) = repeated_name(&bytes, archive.central_directory_start()) {
        bail!("it has two files named {name:?}, which collide; {ASK_AGAIN}");
    }

    let top_folder = marker.name.strip_suffix(manifest::NAME).unwrap_or_default();
    for entry in files {
        let name = &entry.name;
        let Some(path) = name.strip_prefix(top_folder) else {
            bail!("its file {name:?} is outside the course's folder; {ASK_AGAIN}");
        };
        contents.add(path, archive.by_index(entry.index).map_err(unreadable)?)?;
        ensure!(manifest.lists(path), "its file {name:?} was added later; {ASK_AGAIN}");
    }
    manifest.verify(contents)
}

fn unreadable(error: ZipError) -> anyhow::Error {
    match error {
        ZipError::UnsupportedArchive(_) | ZipError::CompressionMethodNotSupported(_) => anyhow!(
            "it is encrypted or compressed in an unusual way; unpack it yourself, and name the folder"
        ),
        _ => anyhow!("it is damaged or incomplete; {DOWNLOAD_AGAIN}"),
    }
}

/// The entries, without those that macOS and Windows add when a folder is zipped again.
fn entries(archive: &mut Archive) -> Result<Vec<Entry>> {
    let is_litter = |name: &str| {
        name.starts_with("._")
            || ["__MACOSX", ".DS_Store", "Thumbs.db", "desktop.ini"].contains(&name)
    };
    let mut entries = vec![];
    for index in 0..archive.len() {
        let entry = archive.by_index_raw(index).map_err(unreadable)?;
        // Some programs write UTF-8 without setting the flag that says so.
        let name = str::from_utf8(entry.name_raw()).map(Into::into).or_else(|_| entry.name());
        let name = name.map_err(unreadable)?;
        let name = name.trim_prefix("./");
        if !name.is_empty() && !name.split('/').any(is_litter) {
            entries.push(Entry { index, name: name.to_owned(), is_link: entry.is_symlink() });
        }
    }
    Ok(entries)
}

/// The manifest is at the top, unless the unpacked archive was zipped again with its folder.
fn manifest_among(entries: &[Entry]) -> Result<&Entry> {
    let manifests =
        entries.iter().filter(|it| it.name.rsplit(['/', '\\']).next() == Some(manifest::NAME));
    manifests.min_by_key(|it| it.name.len()).ok_or_else(|| {
        anyhow!(
            "it is not a course archive, since it has no {}; download course.zip from the course's site, and not the zip file of its repository",
            manifest::NAME
        )
    })
}

fn check(entry: &Entry) -> Result<()> {
    check_path(entry.name.trim_suffix('/'))?;
    ensure!(!entry.is_link, "its file {:?} is a link; {ASK_AGAIN}", entry.name);
    Ok(())
}

/// The crate shows only one of several entries with the same name, so we read the names in the central directory
/// ourselves. Each header there has a fixed part, which is followed by the name, an extra field and a comment.
fn repeated_name(bytes: &[u8], directory_start: u64) -> Option<String> {
    const FIXED_PART: usize = 46;
    let mut rest = bytes.get(usize::try_from(directory_start).ok()?..)?;
    let mut names = BTreeSet::new();
    while rest.starts_with(b"PK\x01\x02") {
        let (header, tail) = rest.split_at_checked(FIXED_PART)?;
        let [name_length, extra_length, comment_length] =
            [28, 30, 32].map(|at| usize::from(u16::from_le_bytes([header[at], header[at + 1]])));
        let name = tail.get(..name_length)?;
        if !names.insert(name) {
            return Some(String::from_utf8_lossy(name).into_owned());
        }
        rest = tail.get(name_length + extra_length + comment_length..)?;
    }
    None
}
