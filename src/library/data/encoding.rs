//! Chooses the encoding of a file: UTF-8, UTF-16, or Windows-1252, which older Windows programs use.

use encoding_rs::{Decoder, UTF_16BE, UTF_16LE, WINDOWS_1252};
use std::borrow::Cow;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Encoding {
    Utf8,
    Utf16Little,
    Utf16Big,
    Windows1252,
}

impl Encoding {
    pub const ALL: [Self; 4] = [Self::Utf8, Self::Utf16Little, Self::Utf16Big, Self::Windows1252];

    pub fn name(self) -> &'static str {
        match self {
            Self::Utf8 => "UTF-8",
            Self::Utf16Little => "UTF-16LE",
            Self::Utf16Big => "UTF-16BE",
            Self::Windows1252 => "Windows-1252",
        }
    }

    /// The encoding that the first bytes of a file suggest, and the length of its byte order mark.
    pub fn of(bytes: &[u8]) -> (Self, usize) {
        match (encoding_rs::Encoding::for_bom(bytes), bytes) {
            (Some((marked, mark)), _) if marked == UTF_16LE => (Self::Utf16Little, mark),
            (Some((marked, mark)), _) if marked == UTF_16BE => (Self::Utf16Big, mark),
            (Some((_, mark)), _) => (Self::Utf8, mark),
            // UTF-16 without a byte order mark: every other byte of an ASCII header is 0.
            (None, [1..=255, 0, _, 0, ..]) => (Self::Utf16Little, 0),
            (None, [0, 1..=255, 0, _, ..]) => (Self::Utf16Big, 0),
            (None, _) => (Self::Utf8, 0),
        }
    }

    /// A decoder for UTF-16, which must be decoded before it can be cut into lines.
    pub fn utf16_decoder(self) -> Option<Decoder> {
        match self {
            Self::Utf16Little => Some(UTF_16LE.new_decoder_without_bom_handling()),
            Self::Utf16Big => Some(UTF_16BE.new_decoder_without_bom_handling()),
            Self::Utf8 | Self::Windows1252 => None,
        }
    }

    /// Decodes whole lines. Unless the encoding `is_given`, invalid UTF-8 changes it to Windows-1252.
    pub fn decoded(&mut self, bytes: Vec<u8>, is_given: bool) -> String {
        if is_given && *self == Self::Windows1252 {
            return of_windows(&bytes).into_owned();
        }
        let bytes = match String::from_utf8(bytes) {
            Ok(text) => return text,
            Err(error) => error.into_bytes(),
        };
        if is_given {
            return String::from_utf8_lossy(&bytes).into_owned();
        }
        // If valid non-ASCII characters outnumber invalid bytes, the text is UTF-8 that was truncated or concatenated
        // with another file. Only the invalid bytes are then decoded as Windows-1252.
        let is_letter = |letter: &char| !letter.is_ascii();
        let chunks = || bytes.utf8_chunks();
        let letters: usize =
            chunks().map(|chunk| chunk.valid().chars().filter(is_letter).count()).sum();
        let others: usize = chunks().map(|chunk| chunk.invalid().len()).sum();
        if letters <= others {
            *self = Self::Windows1252;
            return of_windows(&bytes).into_owned();
        }
        chunks().map(|chunk| chunk.valid().to_owned() + &of_windows(chunk.invalid())).collect()
    }
}

fn of_windows(bytes: &[u8]) -> Cow<'_, str> {
    WINDOWS_1252.decode_without_bom_handling(bytes).0
}
