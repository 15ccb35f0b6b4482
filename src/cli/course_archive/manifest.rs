//! The file that marks a course archive. It has the version of the format, the edition, and the SHA-256 hash of each other file.

use std::collections::BTreeMap;
use std::io::Read;

use anyhow::{Result, anyhow, ensure};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use super::contents::{Contents, DOWNLOAD_AGAIN, check_path};
use super::edition::Edition;

pub const NAME: &str = pillars_lecture::course::MANIFEST;
const VERSION: u64 = 1;
/// In bytes. This is enough for the most files with the longest paths.
const LARGEST: u64 = 4_000_000;

pub struct Manifest {
    hashes: BTreeMap<String, String>,
    edition: Edition,
}

impl Manifest {
    pub fn read(reader: impl Read) -> Result<Self> {
        let damaged = || anyhow!("its file {NAME} is damaged; {DOWNLOAD_AGAIN}");
        let mut text = vec![];
        reader.take(LARGEST).read_to_end(&mut text).map_err(|_| damaged())?;
        let mut fields: Value = serde_json::from_slice(&text).map_err(|_| damaged())?;

        let version = fields["version"].as_u64().filter(|it| *it > 0).ok_or_else(damaged)?;
        ensure!(
            version <= VERSION,
            "it is in format {version}, but this Pillars reads only format {VERSION}; install a newer Pillars"
        );

        let hashes: BTreeMap<String, String> =
            serde_json::from_value(fields["files"].take()).map_err(|_| damaged())?;
        if hashes.is_empty() {
            return Err(damaged());
        }
        hashes.keys().try_for_each(|path| check_path(path))?;
        Ok(Self { hashes, edition: Edition::from_json(&fields["edition"]) })
    }

    pub fn paths(&self) -> impl Iterator<Item = &str> {
        self.hashes.keys().map(String::as_str)
    }

    pub fn lists(&self, path: &str) -> bool {
        self.hashes.contains_key(path)
    }

    /// Checks the files, and gives them their edition. A student may have worked in the unpacked archive. If her answers
    /// passed for the lecturer's text, the next update would replace them.
    pub fn verify(&self, contents: &mut Contents) -> Result<()> {
        contents.edition = self.edition.clone();
        for (path, expected) in &self.hashes {
            let content = contents
                .get(path)
                .ok_or_else(|| anyhow!("its file {path:?} is missing; {DOWNLOAD_AGAIN}"))?;
            ensure!(
                hash(content) == *expected,
                "its file {path:?} has changed since the archive was made; keep that file if it has your work, and {DOWNLOAD_AGAIN}"
            );
        }
        Ok(())
    }
}

/// The content of the manifest for these files.
pub fn written(files: &BTreeMap<String, Vec<u8>>, edition: &Edition) -> String {
    let hashes = BTreeMap::from_iter(files.iter().map(|(path, content)| (path, hash(content))));
    format!("{:#}\n", json!({"version": VERSION, "edition": edition.to_json(), "files": hashes}))
}

pub fn hash(content: &[u8]) -> String {
    hex::encode(Sha256::digest(content))
}
