//! Takes out of a text what tells its reader nothing: base64, and the numbers of threads.

use serde_json::Value;
use sha2::{Digest as _, Sha256};

/// A word of letters and digits must be at least this long to count as base64.
const LONG_WORD: usize = 60;

/// Sixteen hexadecimal digits that change when the text does.
pub fn checksum(text: &str) -> String {
    hex::encode(&Sha256::digest(text)[..8])
}

pub fn is_base64(sign: char) -> bool {
    sign.is_ascii_alphanumeric() || matches!(sign, '+' | '/' | '=')
}

/// Replaces each piece of base64 by its checksum.
pub fn without_base64(mut text: &str) -> String {
    let mut result = String::new();
    while let Some(start) = text.find(is_base64) {
        result += &text[..start];
        text = &text[start..];
        let (word, rest) = text.split_at(text.find(|it| !is_base64(it)).unwrap_or(text.len()));

        let kinds = [u8::is_ascii_lowercase, u8::is_ascii_uppercase];
        let is_mixed = || kinds.iter().all(|is_kind| word.as_bytes().iter().any(is_kind));
        if result.ends_with(";base64,") || word.len() >= LONG_WORD && is_mixed() {
            result += &format!("(encoded data, checksum {})", checksum(word));
        } else {
            result += word;
        }
        text = rest;
    }
    result + text
}

/// Rust reports a panic or a stack overflow as in "thread 'main' (26003) has overflowed its stack". The operating
/// system chooses that number anew in each run.
pub fn without_thread_numbers(mut text: &str) -> String {
    let mut result = String::new();
    while let Some((before, after)) = text.split_once("' (") {
        result += before;
        let rest = after.trim_start_matches(|it: char| it.is_ascii_digit());
        let is_report = [") panicked at", ") has overflowed"].iter().any(|it| rest.starts_with(it));
        result += if is_report { "'" } else { "' (" };
        text = if is_report { &rest[1..] } else { after };
    }
    result + text
}

/// Removes the numbers of threads from each text in an output.
pub fn remove_thread_numbers(value: &mut Value) {
    match value {
        Value::String(text) if text.contains('(') => *text = without_thread_numbers(text),
        Value::Array(items) => items.iter_mut().for_each(remove_thread_numbers),
        Value::Object(fields) => fields.values_mut().for_each(remove_thread_numbers),
        _ => {}
    }
}
