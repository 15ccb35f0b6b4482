//! Dates and times as people, servers and spreadsheets write them. This file finds the fields in a text, and leaves the
//! calendar to chrono.

use crate::Told;
use chrono::{DateTime, Datelike as _, FixedOffset, NaiveDate, NaiveTime, Timelike as _, Utc};

/// The component that comes first in a date such as `03/02/01`. If the year comes first, the month comes second.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Order {
    Day,
    Month,
    Year,
}

impl Order {
    pub const ALL: [Self; 3] = [Self::Day, Self::Month, Self::Year];
}

/// A column of dates, with or without a time of day.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Times {
    /// Microseconds since 1970, in UTC if the file gives a time zone; `None` if the value is
    /// missing.
    pub micros: Vec<Option<i64>>,
    /// Whether at least one value has a time of day.
    pub with_time: bool,
}

/// The names of months and weekdays, with spellings of other languages that begin alike. Each may be abbreviated.
const MONTHS: [&str; 12] = [
    "january januari janvier janeiro",
    "february februari febrero febbraio",
    "march mars marzo março",
    "april aprile",
    "may mayo",
    "june juni junio junho",
    "july juli julio julho",
    "august augusti augustus",
    "september septembre septiembre",
    "october octobre octubre",
    "november novembre noviembre novembro",
    "december decembre",
];
const WEEKDAYS: &str = "monday montag tuesday wednesday thursday friday saturday sunday";

/// The length of the longest date.
const LONGEST: usize = 100;

/// Microseconds since 1970, and whether the text contains a time of day.
pub type Moment = (i64, bool);

/// Reads a date or time, or returns `None` if the text is not one.
pub fn parse(text: &str, order: Order) -> Option<Moment> {
    plain(text.as_bytes()).or_else(|| compact(text)).or_else(|| any(text, order))
}

/// Reads a date or time that means the same whether the day or the month comes first.
pub fn parse_unambiguous(text: &str) -> Option<Moment> {
    let moment = parse(text, Order::Day)?;
    (has_year_first(text) || parse(text, Order::Month) == Some(moment)).then_some(moment)
}

/// Whether a text is a date in any order.
pub fn is_date(text: &str) -> bool {
    (6..=LONGEST).contains(&text.len())
        && text.contains(|sign: char| sign.is_ascii_digit())
        && Order::ALL.iter().any(|order| parse(text, *order).is_some())
}

/// Whether a date could also be a version: it has points, no time, and a one-digit day or month, and does not end in a
/// four-digit year.
pub fn is_like_version(date: &str) -> bool {
    let lengths = || date.split('.').map(str::len).collect::<Vec<_>>();
    date.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.')
        && matches!(lengths()[..], [1, _, 1 | 2] | [_, 1, 1 | 2] | [4, _, 1])
}

fn has_year_first(text: &str) -> bool {
    text.as_bytes().get(..4).is_some_and(|year| year.iter().all(u8::is_ascii_digit))
}

/// Reads `2026-12-22 10:31:05`, the notation that large files usually have.
fn plain(text: &[u8]) -> Option<Moment> {
    let [years @ .., b'-', m, n, b'-', d, e, b' ' | b'T', h, i, b':', o, p, b':', s, t] = text
    else {
        return None;
    };
    let pair = |tens: &u8, ones: &u8| {
        let is_number = tens.is_ascii_digit() && ones.is_ascii_digit();
        is_number.then(|| u32::from(tens - b'0') * 10 + u32::from(ones - b'0'))
    };
    let [c, x, y, z] = years else { return None };
    let date = day_of(100 * pair(c, x)? + pair(y, z)?, 4, pair(m, n)?, pair(d, e)?)?;
    let time = date.and_hms_opt(pair(h, i)?, pair(o, p)?, pair(s, t)?)?;
    Some((time.and_utc().timestamp_micros(), true))
}

/// Reads the basic format of ISO 8601: `20261222T103105Z`.
fn compact(text: &str) -> Option<Moment> {
    let (date, clock) = (text.get(..8)?, text.get(8..)?.strip_prefix('T')?);
    let digits = clock.get(..6)?;
    date.bytes().chain(digits.bytes()).all(|byte| byte.is_ascii_digit()).then_some(())?;
    let date =
        day_of(date[..4].parse().ok()?, 4, date[4..6].parse().ok()?, date[6..].parse().ok()?)?;
    let clock = format!("{}:{}:{}", &clock[..2], &clock[2..4], &clock[4..]);
    Some((time(date, &clock)?, true))
}

/// Reads a date or time in any other notation.
fn any(text: &str, order: Order) -> Option<Moment> {
    let text = text.trim_start_matches('[').trim_end_matches(']');
    let mut rest = text;
    if let Some((word, behind)) = word(rest)
        && abbreviates(word, WEEKDAYS)
    {
        rest = behind.trim_start_matches([',', '.', ' ']);
    }
    let in_order = with_year_at_day(rest);
    let (date, rest) = date(in_order.as_deref().unwrap_or(rest), order)?;
    if rest.trim().is_empty() {
        return Some((date.and_time(NaiveTime::MIN).and_utc().timestamp_micros(), false));
    }
    let rest = rest.strip_prefix(['T', 't', ':', ',', ' '])?.trim_start();
    Some((time(date, rest)?, true))
}

/// Rewrites the notation of C and Unix, `Dec 22 10:31:05 UTC 2026`, so that the year follows the day.
fn with_year_at_day(text: &str) -> Option<String> {
    text.starts_with(char::is_alphabetic).then_some(())?;
    let mut words: Vec<&str> = text.split_whitespace().collect();
    let has_time = words.len() > 3 && words[2].contains(':');
    let is_year = |word: &&str| word.len() == 4 && word.bytes().all(|byte| byte.is_ascii_digit());
    let year = words.iter().skip(3).position(is_year).filter(|_| has_time)?;
    let year = words.remove(year + 3);
    words.insert(2, year);
    Some(words.join(" "))
}

/// A date, and the text after it.
fn date(text: &str, order: Order) -> Option<(NaiveDate, &str)> {
    if let Some((name, rest)) = word(text) {
        // `Dec 22, 2026`
        let month = month(name)?;
        let (day, _, rest) = number(rest.trim_start_matches(['.', ' ', '-']))?;
        let (year, digits, rest) = number(rest.trim_start_matches([',', ' ', '-']))?;
        // `Dec 22 10:31:05` has no year.
        let is_hour = digits < 4 && rest.starts_with(':');
        return Some((day_of(year, digits, month, day).filter(|_| !is_hour)?, rest));
    }
    let (first, digits, rest) = number(text)?;
    let sign = rest.chars().next().filter(|sign| "-/. ".contains(*sign))?;
    let rest = rest[1..].trim_start();
    if let Some((name, rest)) = word(rest) {
        // `22/Dec/2026`
        let (year, digits, rest) = number(rest.trim_start_matches([sign, '.', ' ']))?;
        return Some((day_of(year, digits, month(name)?, first)?, rest));
    }
    let (second, middle_digits, rest) = number(rest)?;
    let (third, last_digits, rest) = number(rest.strip_prefix(sign)?.trim_start())?;
    let day = match (digits, sign, order) {
        (4, ..) => day_of(first, digits, second, third),
        _ if sign == ' ' => None,
        // A date can begin with a two-digit year only if the month and the day have two digits too.
        (2, '-' | '/', Order::Year) if (middle_digits, last_digits) == (2, 2) => {
            day_of(first, digits, second, third)
        }
        (_, '.', _) | (.., Order::Day) => day_of(third, last_digits, second, first),
        (.., Order::Month) => day_of(third, last_digits, first, second),
        (.., Order::Year) => None,
    };
    Some((day?, rest))
}

/// Microseconds since 1970 of a time such as `10:31:05.123+01:00` or `10:31 PM` on a date.
fn time(date: NaiveDate, text: &str) -> Option<i64> {
    let (mut hour, _, rest) = number(text)?;
    let (minute, _, mut rest) = number(rest.strip_prefix(':')?)?;
    let (mut second, mut fraction) = (0, 0);
    if let Some(behind) = rest.strip_prefix(':') {
        (second, _, rest) = number(behind)?;
        if let Some(behind) = rest.strip_prefix(['.', ',']) {
            let digits = behind.bytes().take_while(u8::is_ascii_digit).count();
            let micros = behind[..digits].bytes().chain([b'0'; 6]).take(6);
            fraction = micros.fold(0, |sum, digit| 10 * sum + u32::from(digit - b'0'));
            rest = &behind[digits..];
        }
    }
    let rest = rest.trim();
    let (half, zone) = match rest.get(..2).map(str::to_ascii_lowercase).as_deref() {
        Some("am") => (Some(0), rest[2..].trim()),
        Some("pm") => (Some(12), rest[2..].trim()),
        _ => (None, rest),
    };
    if let Some(half) = half {
        hour = (1..=12).contains(&hour).then_some(hour % 12 + half)?;
    }
    // A leap second (second 60) counts as the first second of the next minute.
    if second == 60 {
        (second, fraction) = (59, 1_000_000 + fraction);
    }
    let local = date.and_hms_micro_opt(hour, minute, second, fraction)?;
    Some(local.checked_sub_offset(offset(zone)?)?.and_utc().timestamp_micros())
}

/// The offset of a time zone from UTC.
fn offset(zone: &str) -> Option<FixedOffset> {
    if ["", "Z", "z", "UTC", "GMT"].contains(&zone) {
        return FixedOffset::east_opt(0);
    }
    // The zone's name may follow the offset: `+0100 CET`, `GMT+0100 (Central European Standard Time)`.
    let zone = zone.strip_prefix("GMT").unwrap_or(zone);
    let (zone, name) = zone.split_once(' ').unwrap_or((zone, ""));
    if !name.starts_with('(') && !name.bytes().all(|byte| byte.is_ascii_uppercase()) {
        return None;
    }
    let sign = if zone.starts_with('-') { -1 } else { 1 };
    let (hours, digits, rest) = number(zone.strip_prefix(['+', '-'])?)?;
    let (hours, minutes) = match (digits, rest.strip_prefix(':')) {
        (4, None) if rest.is_empty() => (hours / 100, hours % 100),
        (2, Some(rest)) => (hours, number(rest).filter(|(.., rest)| rest.is_empty())?.0),
        (2, None) if rest.is_empty() => (hours, 0),
        _ => return None,
    };
    (hours < 15 && minutes < 60).then_some(())?;
    FixedOffset::east_opt(sign * (3600 * hours + 60 * minutes).cast_signed())
}

/// A number of up to four digits, how many digits it has, and the text after it.
fn number(text: &str) -> Option<(u32, usize, &str)> {
    let digits = text.bytes().take_while(u8::is_ascii_digit).count();
    (1..=4).contains(&digits).then_some(())?;
    Some((text[..digits].parse().ok()?, digits, &text[digits..]))
}

fn word(text: &str) -> Option<(&str, &str)> {
    let end = text.find(|c: char| !c.is_alphabetic()).unwrap_or(text.len());
    (end > 1).then(|| text.split_at(end))
}

/// Whether a word is one of the names, or at least three letters of its beginning.
fn abbreviates(word: &str, names: &str) -> bool {
    let begins =
        |name: &str| name.get(..word.len()).is_some_and(|it| it.eq_ignore_ascii_case(word));
    word.len() > 2 && names.split(' ').any(begins)
}

fn month(name: &str) -> Option<u32> {
    let at = MONTHS.iter().position(|names| abbreviates(name, names))?;
    u32::try_from(at + 1).ok()
}

/// The date, if there is one. Years with two digits are from 1969 to 2068, as in other programs.
fn day_of(year: u32, digits: usize, month: u32, day: u32) -> Option<NaiveDate> {
    let year = match digits {
        4 => year,
        2 if year < 69 => 2000 + year,
        2 => 1900 + year,
        _ => return None,
    };
    NaiveDate::from_ymd_opt(year.cast_signed(), month, day)
}

/// Writes a date or time in the style of ISO 8601, without a fraction of a second if it is 0.
pub fn written(micros: i64, with_time: bool) -> String {
    let time = date_time(micros).naive_utc();
    let date = format!("{:04}-{:02}-{:02}", time.year(), time.month(), time.day());
    if !with_time {
        return date;
    }
    let fraction = match time.nanosecond() {
        0 => String::new(),
        nanos => format!(".{nanos:09}").trim_end_matches('0').to_owned(),
    };
    format!("{date} {:02}:{:02}:{:02}{fraction}", time.hour(), time.minute(), time.second())
}

/// The time that is so many microseconds after 1970. The calendar ends about 262,000 years from now, in both directions.
pub fn date_time(micros: i64) -> DateTime<Utc> {
    let end = if micros < 0 { DateTime::<Utc>::MIN_UTC } else { DateTime::<Utc>::MAX_UTC };
    DateTime::from_timestamp_micros(micros).unwrap_or(end)
}

/// What the cells of a column reveal about the order of day, month and year.
pub fn orders<'a>(cells: impl Iterator<Item = &'a str>) -> Told<Order> {
    // Skip dates that begin with a four-digit year. They are the most common, and valid in every order.
    let mut cells = cells.peekable();
    let is_empty = cells.peek().is_none();
    let unclear: Vec<&str> = cells.filter(|cell| !has_year_first(cell)).collect();
    let mut possible = Order::ALL.to_vec();
    for cell in &unclear {
        possible.retain(|order| parse(cell, *order).is_some());
        if possible.is_empty() {
            return Told::Nothing;
        }
    }
    let differs = |cell: &str| {
        possible[1..].iter().any(|order| parse(cell, *order) != parse(cell, possible[0]))
    };
    match (unclear.iter().find(|cell| differs(cell)), possible.len()) {
        _ if is_empty => Told::Nothing,
        (Some(cell), _) => Told::Either((*cell).to_owned()),
        (None, 1) => Told::Only(possible[0]),
        _ => Told::Any,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn moments_are_read_however_they_are_written() {
        for (text, expected) in [
            ("2026-12-22", "2026-12-22"),
            ("2026-12-22T10:31:05Z", "2026-12-22 10:31:05"),
            ("2026-12-22 10:31:05.1234567", "2026-12-22 10:31:05.123456"),
            ("2026-12-22 10:31:05,5", "2026-12-22 10:31:05.5"),
            ("2026-12-22T00:31:05+01:00", "2026-12-21 23:31:05"),
            ("20261222T103105.5+0100", "2026-12-22 09:31:05.5"),
            ("2026/12/22 10:31", "2026-12-22 10:31:00"),
            ("22.12.2026", "2026-12-22"),
            ("22.12.26 10:31", "2026-12-22 10:31:00"),
            ("22/12/2026", "2026-12-22"),
            ("[22/Dec/2026:10:31:05 -0230]", "2026-12-22 13:01:05"),
            ("Tue, 22 Dec 2026 10:31:05 GMT", "2026-12-22 10:31:05"),
            ("December 22, 2026", "2026-12-22"),
            ("Tue Dec 22 10:31:05 2026", "2026-12-22 10:31:05"),
            ("Tue Dec  1 10:31:05 PM UTC 2026", "2026-12-01 22:31:05"),
            ("Tue Dec 22 10:31:05 2026 +0100", "2026-12-22 09:31:05"),
            (
                "Tue Dec 22 2026 10:31:05 GMT+0100 (Central European Standard Time)",
                "2026-12-22 09:31:05",
            ),
            ("2026-12-22 10:31:05.5 +0000 UTC", "2026-12-22 10:31:05.5"),
            ("22-Dec-26", "2026-12-22"),
            ("1/2/2024 12:05 AM", "2024-02-01 00:05:00"),
            ("2016-12-31 23:59:60.5", "2017-01-01 00:00:00.5"),
            ("2017-01-01T00:59:60+01:00", "2017-01-01 00:00:00"),
            ("0000-01-01", "0000-01-01"),
            ("29.02.2000", "2000-02-29"),
            ("1969-12-31 23:59:59", "1969-12-31 23:59:59"),
        ] {
            let (micros, with_time) = parse(text, Order::Day).unwrap_or_else(|| panic!("{text}"));
            assert_eq!(written(micros, with_time), expected, "{text}");
        }
        let other = parse("1/2/2024", Order::Month).unwrap();
        assert_eq!(written(other.0, other.1), "2024-01-02");
        for text in [
            "",
            "12",
            "2026-13-01",
            "2026-02-29",
            "22 12 2026",
            "10:31",
            "1.2.3",
            "192.168.1.1",
            "mon",
            "2026-12-22 25:00",
            "2026-12-22 10:31 CET",
            "2026-12-22 10:31 +0100 a request",
            "Dec 22 10:31:05",
            "version 2-3-4",
            "1/2",
            "market-1-22",
            "20261222",
        ] {
            assert_eq!(parse(text, Order::Day), None, "{text}");
        }
    }

    #[test]
    fn a_column_tells_its_order_if_one_date_does() {
        for (cells, expected) in [
            (vec!["1/2/2024", "13/2/2024"], Told::Only(Order::Day)),
            (vec!["1/2/2024", "2/13/2024"], Told::Only(Order::Month)),
            (vec!["2024-02-01", "1/2/2024"], Told::Either("1/2/2024".to_owned())),
            (vec!["2024-02-01", "1.2.2024", "2/2/2024"], Told::Any),
            (vec!["13/1/2024", "1/13/2024"], Told::Nothing),
            (vec!["17/06/09", "17/06/30"], Told::Either("17/06/09".to_owned())),
            (vec!["17/06/99"], Told::Only(Order::Day)),
            (vec!["99/06/17"], Told::Only(Order::Year)),
            (vec!["17/6/09"], Told::Only(Order::Day)),
        ] {
            assert_eq!(orders(cells.iter().copied()), expected, "{cells:?}");
        }
    }
}
