//! `recorded` reads what real programs wrote; the inputs of the other tests follow each format's documentation.

mod folders;
mod lines;
mod meanings;
mod recorded;
mod records;
mod settings;

use super::LogFile;
use crate::testing::{check, file};

#[track_caller]
fn reads(content: impl AsRef<[u8]>, parts: &[&str]) {
    reads_with(content, |log| log, parts);
}

#[track_caller]
fn reads_with(content: impl AsRef<[u8]>, options: impl Fn(LogFile) -> LogFile, parts: &[&str]) {
    let file = file(content);
    check(options(LogFile::new(&file)).reading(), parts);
}
