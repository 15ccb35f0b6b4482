//! What a field of a line may contain.

use crate::times;
use chrono::{Month, NaiveDate};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Anything.
    Text,
    /// Anything up to the closing quote.
    Quoted,
    /// A text without spaces, or a list of them as nginx writes it: `a, b : c`.
    Word,
    /// A user name, which may have spaces.
    User,
    Integer,
    /// A number, or a list of them, which stands for their sum.
    Duration,
    /// pgbench's latency, or the word that replaces it.
    Latency,
    /// A date with a time of day, or the time since 1970.
    Time,
}

/// The value of a field in a line.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Cell<'a> {
    Missing,
    Text(&'a str),
    Number(f64),
    /// Microseconds since 1970.
    Time(i64),
}

impl Kind {
    /// The most bytes at the start of `rest` that can belong to the field.
    pub fn reach(self, rest: &str) -> usize {
        match self {
            Self::Text => rest.len(),
            Self::Quoted => quoted(rest),
            Self::Word | Self::Duration | Self::Latency => word(rest),
            Self::Integer => {
                rest.bytes().take_while(|it| it.is_ascii_digit() || b"+-".contains(it)).count()
            }
            Self::User => rest.floor_char_boundary(256),
            Self::Time => rest.floor_char_boundary(48),
        }
    }

    /// The value of a text, or `None` if a field of this kind cannot contain it.
    pub fn parse(self, text: &str) -> Option<Cell<'_>> {
        let is_text = match self {
            Self::Integer | Self::Duration | Self::Time if text == "-" => {
                return Some(Cell::Missing);
            }
            // With `escape=json`, nginx writes nothing in place of `-`.
            Self::Integer | Self::Duration if text.is_empty() => return Some(Cell::Missing),
            Self::Integer if text == "-1" => return Some(Cell::Missing),
            Self::Integer => {
                let number: i64 = text.parse().ok()?;
                return (number.unsigned_abs() < 1 << 53).then_some(Cell::Number(number as f64));
            }
            Self::Duration => return duration(text),
            Self::Time => return moment(text).map(Cell::Time),
            Self::Text => true,
            Self::Quoted => text.bytes().rev().take_while(|byte| *byte == b'\\').count() % 2 == 0,
            Self::Word => !text.ends_with(',') && text != ":" && !text.ends_with(" :"),
            Self::User => text == "-" || !text.split(' ').any(|word| word == "-"),
            Self::Latency => {
                is_digits(text)
                    || ["skipped", "failed", "serialization", "deadlock", "other"].contains(&text)
            }
        };
        is_text.then_some(Cell::Text(text))
    }
}

pub fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// The length of the word or list of words at the start of a text.
pub fn word(text: &str) -> usize {
    let bytes = text.as_bytes();
    let continues = |at: usize| {
        let (before, after) = bytes.split_at(at);
        before.ends_with(b",") || before.ends_with(b" :") || after.starts_with(b" : ")
    };
    let ends = |at: &usize| bytes[*at] == b'\t' || bytes[*at] == b' ' && !continues(*at);
    (0..bytes.len()).find(ends).unwrap_or(bytes.len())
}

/// The length of a text up to a quote that ends a word and is not escaped.
pub fn quoted(text: &str) -> usize {
    let (bytes, mut at) = (text.as_bytes(), 0);
    while let Some(byte) = bytes.get(at) {
        if *byte == b'"' && bytes.get(at + 1).is_none_or(u8::is_ascii_whitespace) {
            return at;
        }
        at += if *byte == b'\\' { 2 } else { 1 };
    }
    bytes.len()
}

/// The sum of a list such as `0.1, 0.2 : -`. A `-` or `-1` is a duration that is not known.
pub fn duration(text: &str) -> Option<Cell<'static>> {
    let mut sum: Option<f64> = None;
    for (at, part) in text.split([',', ':']).enumerate() {
        // Without a space, the comma is a decimal one, or the colon that of a clock.
        let part = if at == 0 { part } else { part.strip_prefix(' ')? }.trim_end();
        if part != "-" && part != "-1" {
            let is_plain = part.bytes().all(|byte| byte.is_ascii_digit() || b".+".contains(&byte));
            let number: f64 = part.parse().ok().filter(|_| is_plain)?;
            sum = Some(sum.map_or(number, |sum| rounded(sum + number)));
        }
    }
    Some(sum.map_or(Cell::Missing, Cell::Number))
}

/// Removes the error of binary arithmetic from a number with at most nine decimals.
pub fn rounded(number: f64) -> f64 {
    (number * 1e9).round() / 1e9
}

/// Microseconds since 1970 of a date with a time of day, or of a number.
pub fn moment(text: &str) -> Option<i64> {
    if text.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.') {
        return since_1970(text.parse().ok()?);
    }

    let (micros, with_time) = with_month_name(text).or_else(|| times::parse_unambiguous(text))?;
    with_time.then_some(micros)
}

/// Reads `02/Mar/2026:09:00:00 +0100` and `02/Mar/2026:09:00:00.123` quickly, because each line has one.
fn with_month_name(text: &str) -> Option<times::Moment> {
    let (begin, rest) = text.as_bytes().split_first_chunk::<20>()?;
    let [d, e, b'/', _, _, _, b'/', c, x, y, z, b':', h, i, b':', o, p, b':', s, t] = *begin else {
        return None;
    };
    let number = |digits: &[u8]| {
        digits
            .iter()
            .try_fold(0, |sum, it| it.is_ascii_digit().then(|| 10 * sum + u32::from(it - b'0')))
    };
    let month = text.get(3..6)?.parse::<Month>().ok()?.number_from_month();
    let date =
        NaiveDate::from_ymd_opt(number(&[c, x, y, z])?.cast_signed(), month, number(&[d, e])?)?;
    let local = date.and_hms_opt(number(&[h, i])?, number(&[o, p])?, number(&[s, t])?)?;
    let shift = match rest {
        [b'.', millis @ ..] if millis.len() == 3 => 1000 * i64::from(number(millis)?),
        [b' ', sign @ (b'+' | b'-'), zone @ ..] if zone.len() == 4 => {
            let minutes = i64::from(60 * number(&zone[..2])? + number(&zone[2..])?);
            60_000_000 * if *sign == b'+' { -minutes } else { minutes }
        }
        _ => return None,
    };
    Some((local.and_utc().timestamp_micros() + shift, true))
}

/// Microseconds of a time from 1973 to 5138 in seconds, milli-, micro- or nanoseconds. In that
/// range, the size of a number shows its unit.
pub fn since_1970(number: f64) -> Option<i64> {
    let units = [(1e8, 1e6), (1e11, 1e3), (1e14, 1.0), (1e17, 1e-3)];
    let (_, micros) =
        units.into_iter().find(|(least, _)| (*least..least * 1e3).contains(&number))?;
    Some((number * micros).round() as i64)
}

/// Whether a time is a reading of the local clock: a time of day without a zone.
pub fn is_local(time: &str) -> bool {
    let clock = time.split_once(':').map(|(_, clock)| clock.trim_end_matches(']'));
    clock.is_some_and(|it| {
        !it.contains(['+', '-', 'Z', 'z']) && !it.contains("UTC") && !it.contains("GMT")
    })
}
