//! The text of a file, block by block: unpacked, decoded, and cut between lines.

use crate::encoding::Encoding;
use crate::{foreign, limits};
use encoding_rs::Decoder;
use flate2::read::MultiGzDecoder;
use rayon::prelude::*;
use std::fs::File;
use std::io::{self, Chain, Cursor, ErrorKind, Read, Take};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};

/// The number of bytes that are read at a time.
const BLOCK: u64 = 1 << 20;

/// The first bytes of a gzip file.
const GZIP: [u8; 2] = [0x1f, 0x8b];

/// A file whose first bytes have been examined, and which counts the bytes that are read.
type Counted = Take<Chain<Cursor<Vec<u8>>, File>>;

enum Bytes {
    Plain(Counted),
    Gzip(Box<MultiGzDecoder<Counted>>),
}

/// An open file. Each error is the rest of a sentence that begins with the file's name.
pub struct Source {
    bytes: Bytes,
    unpacked: u64,
    is_at_end: bool,
    encoding: Encoding,
    /// Whether the user has named the encoding.
    is_given: bool,
    utf16: Option<Decoder>,
    /// Text that has been read, and is in no block yet.
    rest: Vec<u8>,
    lines: usize,
    /// The limit on the bytes in a line.
    longest: usize,
}

impl Source {
    /// Opens a file and detects its encoding.
    pub fn open(path: &Path) -> Result<Self, String> {
        Self::open_as(path, None)
    }

    /// Opens a file, in the given encoding if there is one.
    pub fn open_as(path: &Path, given: Option<Encoding>) -> Result<Self, String> {
        let failed = |error: io::Error| format!("cannot be read: {error}; check the path");
        let mut file = File::open(path).map_err(failed)?;
        let mut magic = vec![];
        (&mut file).take(2).read_to_end(&mut magic).map_err(failed)?;
        let is_gzip = magic == GZIP;
        let counted = Cursor::new(magic).chain(file).take(u64::MAX);
        let mut source = Self {
            bytes: match is_gzip {
                true => Bytes::Gzip(Box::new(MultiGzDecoder::new(counted))),
                false => Bytes::Plain(counted),
            },
            unpacked: 0,
            is_at_end: false,
            encoding: Encoding::Utf8,
            is_given: given.is_some(),
            utf16: None,
            rest: vec![],
            lines: 0,
            longest: limits::LINE,
        };
        source.fill()?;
        if let Some(advice) = foreign::binary(&source.rest) {
            return Err(advice.to_owned());
        }
        let (found, mark) = Encoding::of(&source.rest);
        source.encoding = given.unwrap_or(found);
        source.rest.drain(..mark);
        source.utf16 = source.encoding.utf16_decoder();
        source.transcode(0);
        // Programs often write JSON as a single line.
        let mut signs = source.rest.iter().filter(|byte| !byte.is_ascii_whitespace());
        if matches!(
            [signs.next(), signs.next()],
            [Some(b'{'), Some(b'"')] | [Some(b'['), Some(b'{')]
        ) {
            source.longest = limits::OBJECT;
        }
        Ok(source)
    }

    /// The next lines, about a megabyte of them. Only the last block may lack a line break at its end.
    pub fn block(&mut self) -> Result<Option<String>, String> {
        let mut searched = 0;
        let end = loop {
            // A carriage return at the end may be the first half of a line break.
            let known = self.rest.strip_suffix(b"\r").unwrap_or(&self.rest);
            let first = memchr::memchr2(b'\n', b'\r', &known[searched..]);
            if first.map_or(known.len(), |at| searched + at) > self.longest {
                return Err(format!(
                    "line {} is longer than {} MiB, which is the limit; check that this is a text file with line breaks",
                    self.lines + 1,
                    self.longest >> 20
                ));
            }
            if self.is_at_end {
                // DOS ended files with Ctrl-Z, and a partly written file may end in zeros.
                let last = self.rest.iter().rposition(|byte| ![0, 0x1a].contains(byte));
                self.rest.truncate(last.map_or(0, |at| at + 1));
                break self.rest.len();
            }
            if first.is_some() && known.len() as u64 >= BLOCK / 2 {
                break memchr::memrchr2(b'\n', b'\r', known).map_or(0, |at| at + 1);
            }
            if first.is_none() {
                searched = known.len();
            }
            self.fill()?;
        };
        if end == 0 {
            return Ok(None);
        }
        let rest = self.rest.split_off(end);
        let bytes = std::mem::replace(&mut self.rest, rest);
        self.lines += line_breaks(&bytes);
        let text = self.encoding.decoded(bytes, self.is_given);
        Ok(Some(text))
    }

    /// The same, but a line that ends in a lone `\r` ends in `\n` instead.
    pub fn lines(&mut self) -> Result<Option<String>, String> {
        let Some(mut text) = self.block()? else { return Ok(None) };
        for at in Vec::from_iter(lone_returns(text.as_bytes())) {
            text.replace_range(at..=at, "\n");
        }
        Ok(Some(text))
    }

    /// How the text read so far was stored, such as `UTF-8 in gzip`.
    pub fn storage(&self) -> String {
        let packing = if matches!(self.bytes, Bytes::Gzip(_)) { " in gzip" } else { "" };
        format!("{}{packing}", self.encoding.name())
    }

    fn fill(&mut self) -> Result<(), String> {
        let from = self.rest.len();
        self.rest.reserve(BLOCK as usize);
        let read = match &mut self.bytes {
            Bytes::Plain(file) => (file.take(BLOCK).read_to_end(&mut self.rest))
                .map_err(|error| format!("cannot be read: {error}; check the path"))?,
            Bytes::Gzip(gzip) => {
                let read = gzip.take(BLOCK).read_to_end(&mut self.rest).map_err(damaged)?;
                self.unpacked += read as u64;
                if let Some(limit) = exceeded(u64::MAX - gzip.get_ref().limit(), self.unpacked) {
                    return Err(format!(
                        "unpacks to more than {limit}, which is the limit: unpack it with gunzip first"
                    ));
                }
                read
            }
        };
        self.is_at_end = (read as u64) < BLOCK;
        self.transcode(from);
        Ok(())
    }

    /// Rewrites UTF-16 as UTF-8, from the byte `from` on. The decoder keeps an incomplete character for the next call.
    fn transcode(&mut self, from: usize) {
        let Some(decoder) = &mut self.utf16 else { return };
        let utf16 = self.rest.split_off(from);
        self.rest.resize(from + decoder.max_utf8_buffer_length(utf16.len()).unwrap_or(0), 0);
        let (_, _, written, _) = decoder.decode_to_utf8(&utf16, &mut self.rest[from..], false);
        self.rest.truncate(from + written);
    }
}

fn damaged(error: io::Error) -> String {
    match error.kind() {
        ErrorKind::UnexpectedEof => "is a gzip file that is cut off: copy it again".to_owned(),
        _ => format!("is a damaged gzip file ({error}): copy it again"),
    }
}

/// The limit that so many unpacked bytes exceed, in words.
fn exceeded(packed: u64, unpacked: u64) -> Option<String> {
    if unpacked > limits::UNPACKED {
        return Some(format!("{} GiB", limits::UNPACKED >> 30));
    }
    (unpacked > limits::SMALL.max(limits::EXPANSION.saturating_mul(packed)))
        .then(|| format!("{} times its size", limits::EXPANSION))
}

/// Checks that the packed texts among these files stay within the limits together. They are unpacked
/// without being kept, because the size that a gzip file states may be wrong.
pub fn within_limits(files: &[PathBuf]) -> Result<(), String> {
    let is_gzip = |path: &&PathBuf| {
        let mut magic = [0; 2];
        File::open(path).and_then(|mut file| file.read_exact(&mut magic)).is_ok() && magic == GZIP
    };
    let files: Vec<&PathBuf> = files.par_iter().filter(is_gzip).collect();
    let packed = files.iter().filter_map(|path| path.metadata().ok()).map(|it| it.len()).sum();
    let total = AtomicU64::new(0);
    let count = |path: &&PathBuf| {
        // Whoever reads a damaged file reports it.
        let mut source = Source::open(path).ok()?;
        let mut counted = 0;
        loop {
            let more = source.unpacked - std::mem::replace(&mut counted, source.unpacked);
            let limit = exceeded(packed, total.fetch_add(more, Ordering::Relaxed) + more);
            if limit.is_some() || source.is_at_end {
                return limit;
            }
            source.rest.clear();
            source.fill().ok()?;
        }
    };
    files.par_iter().find_map_any(count).map_or(Ok(()), |limit| {
        Err(format!(
            "unpacks to more than {limit} in all, which is the limit: choose fewer files with a pattern, or unpack them with gunzip first"
        ))
    })
}

/// The number of line breaks: `\n`, `\r\n` or `\r`.
pub fn line_breaks(text: &[u8]) -> usize {
    memchr::memchr_iter(b'\n', text).count() + lone_returns(text).count()
}

/// The position of each `\r` that no `\n` follows.
fn lone_returns(text: &[u8]) -> impl Iterator<Item = usize> {
    memchr::memchr_iter(b'\r', text).filter(|at| text.get(at + 1) != Some(&b'\n'))
}
