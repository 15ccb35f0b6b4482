//! The pipe on which the engine sends requests, and answers to the questions of a cell.

use pillars_ipc::Answer;
use std::fs::File;
use std::io::{BufRead, BufReader};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The pipe with requests, and with answers to the questions of a cell. The engine sends answers
/// only while a cell waits for one.
static REQUESTS: Mutex<Option<BufReader<File>>> = Mutex::new(None);

pub(crate) fn open(pipe: File) {
    *lock() = Some(BufReader::new(pipe));
}

fn lock() -> MutexGuard<'static, Option<BufReader<File>>> {
    REQUESTS.lock().unwrap_or_else(PoisonError::into_inner)
}

pub(crate) fn next_line() -> Option<String> {
    lock().as_mut()?.lines().next()?.ok()
}

/// The engine's answer to a question of a cell.
pub(crate) fn answer() -> Answer {
    let told = next_line().and_then(|line| serde_json::from_str(&line).ok());
    Answer::from_json(&told.unwrap_or_default())
}
