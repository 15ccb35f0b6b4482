//! Reads the fields of one file, by the format that the user gives or by its content.

use super::formats::{FORMATS, Format, WEB};
use super::log::{Log, Options};
use super::meaning::Meaning;
use super::pattern::Pattern;
use super::{directive, lines, recognise, refusal, requests};
use crate::ReadError;
use crate::source::Source;
use std::path::Path;

/// A file's fields, and what is known about them.
#[derive(Default)]
pub struct Found {
    pub log: Log,
    /// The name for `LogFile::format`, unless a `log_format` is given.
    pub name: &'static str,
    pub title: &'static str,
    pub meaning: Option<&'static Meaning>,
    /// Whether nginx and Apache both write such a log.
    pub is_guess: bool,
    /// The unit to which the arrivals are rounded, in seconds.
    pub resolution: Option<f64>,
}

impl Found {
    fn new(log: Log, format: &Format) -> Self {
        let Format { name, title, meaning, .. } = *format;
        Self { log, name, title, meaning, ..Self::default() }
    }

    /// Puts the standard columns before the fields.
    pub fn derived(mut self, options: &Options) -> Result<Self, ReadError> {
        if let Some(meaning) = self.meaning {
            self.resolution = requests::derive(&mut self.log, meaning, options, self.is_guess)
                .map_err(|reason| options.error(&reason))?;
        }
        Ok(self)
    }
}

/// Why a file gives no rows. Each reason is the rest of a sentence that begins with the file's name.
pub enum Unread {
    Empty(String),
    /// The file is in none of the formats, and may be no log at all.
    Unknown(String),
    /// The file cannot be opened or unpacked, so its format is not known.
    Closed(String),
    /// The file is a log, but cannot be read to its end.
    Faulty(ReadError),
}

impl Unread {
    pub fn error(self, options: &Options) -> ReadError {
        match self {
            Self::Empty(reason) | Self::Unknown(reason) | Self::Closed(reason) => {
                options.error(&reason)
            }
            Self::Faulty(error) => error,
        }
    }
}

pub enum Reader {
    /// The pattern of a `log_format`, its meaning and its title.
    Given(Pattern, &'static Meaning, &'static str),
    /// The formats that a file may have.
    Among(Vec<&'static Format>),
}

impl Reader {
    pub fn new(options: &Options) -> Result<Self, String> {
        if let Some(format) = &options.log_format {
            let (text, meaning, title) = directive::pattern(format)?;
            return Ok(Self::Given(Pattern::new(&text, "", meaning), meaning, title));
        }
        let Some(name) = &options.format else { return Ok(Self::Among(FORMATS.iter().collect())) };
        let named: Vec<&Format> = FORMATS.iter().filter(|format| format.name == name).collect();
        if named.is_empty() {
            let mut names: Vec<&str> = FORMATS.iter().map(|format| format.name).collect();
            names.sort_unstable();
            names.dedup();
            return Err(format!("there is no format `{name}`: choose one of {}", names.join(", ")));
        }
        Ok(Self::Among(named))
    }

    /// Reads the file at `options.path`.
    pub fn read(&self, options: &Options) -> Result<Found, Unread> {
        let found = match self {
            Self::Given(pattern, meaning, title) => {
                let log = by_pattern(pattern, options)?;
                Found { log, title, meaning: Some(meaning), ..Found::default() }
            }
            Self::Among(formats) => by_content(formats, options)?,
        };
        if found.log.rows() == 0 {
            return Err(Unread::Empty(format!("looks like {}, but has no rows", found.title)));
        }
        Ok(found)
    }
}

/// Whether the reader of logs knows the format of a file, or has advice on it that does not lead to another reader.
pub fn is_log(path: &Path) -> bool {
    let Ok(Some(block)) = Source::open(path).and_then(|mut source| source.lines()) else {
        return false;
    };
    let sample = block.trim_start();
    FORMATS.iter().any(|format| format.layout.reader(sample).is_some())
        || recognise::best(&Vec::from_iter(&FORMATS), sample, false).is_some()
        || refusal::program(sample).is_some_and(|advice| !advice.contains("read_csv"))
}

fn by_pattern(pattern: &Pattern, options: &Options) -> Result<Log, Unread> {
    let source = Source::open(&options.path).map_err(Unread::Closed)?;
    let (log, misfits) =
        lines::read(source, pattern, |_| true).map_err(|it| Unread::Faulty(options.error(&it)))?;
    if log.rows() == 0 && misfits.count > 0 {
        return Err(Unread::Unknown(format!(
            "no line fits the `log_format`: compare it with line {}, field by field",
            misfits.first
        )));
    }
    Ok(log)
}

fn by_content(formats: &[&'static Format], options: &Options) -> Result<Found, Unread> {
    let block = Source::open(&options.path).and_then(|mut source| source.lines());
    let block = block.map_err(Unread::Closed)?.unwrap_or_default();
    let sample = block.trim_start();
    if sample.is_empty() {
        return Err(Unread::Empty("is empty".to_owned()));
    }
    for format in formats {
        if let Some(read) = format.layout.reader(sample) {
            return Ok(Found::new(read(options, sample).map_err(Unread::Faulty)?, format));
        }
    }
    let is_named = options.format.is_some();
    let choice = recognise::best(formats, sample, is_named)
        .ok_or_else(|| Unread::Unknown(refusal::reason(sample, options.format.as_deref())))?;
    let Format { name, title, .. } = choice.format;
    let faulty = |reason: String| Unread::Faulty(options.error(&reason));
    let (mut log, misfits) = Source::open(&options.path)
        .and_then(|source| lines::read(source, &choice.pattern, choice.lines.is_request))
        .map_err(faulty)?;
    if !is_named && (misfits.count > (log.rows() / 10).max(2) || misfits.count > log.rows()) {
        return Err(faulty(format!(
            "looks like {title}, but {} of {} lines do not fit, first line {}: write \
             `LogFile::new(path).format(\"{name}\").read()` to leave them out, or give their `log_format`",
            misfits.count,
            misfits.count + log.rows(),
            misfits.first
        )));
    }
    if !choice.additions.is_empty() {
        let additions = choice.additions.trim_start();
        log.notes.push(format!("the further fields are taken as `{additions}`"));
    }
    // Only nginx has `$msec`.
    let is_guess = !is_named && *title == WEB && log.get("msec").is_none();
    Ok(Found { is_guess, ..Found::new(log, choice.format) })
}
