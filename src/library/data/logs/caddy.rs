//! The log of Caddy, in which the server's own messages stand between the requests.

use super::kind::rounded;
use super::log::{Log, Options};
use crate::{ReadError, Values, counted};

/// The units of Go's durations, in seconds.
const UNITS: [(&str, f64); 7] = [
    ("h", 3600.0),
    ("m", 60.0),
    ("s", 1.0),
    ("ms", 1e-3),
    ("µs", 1e-6),
    ("us", 1e-6),
    ("ns", 1e-9),
];

pub fn read(options: &Options, sample: &str) -> Result<Log, ReadError> {
    let mut log = Log::from_json(options, sample)?;
    // An error is logged a second time, with a duration and a status, by `http.log.error`.
    let requests: Vec<usize> = {
        let logger = log.texts("logger");
        (0..log.rows()).filter(|row| logger(*row).starts_with("http.log.access")).collect()
    };
    let others = log.keep(&requests);
    if others > 0 {
        log.notes.push(format!("left out {} of Caddy itself", counted(others, "message")));
        let names: Vec<String> = log.columns.iter().map(|(name, _)| name.clone()).collect();
        for name in names {
            let (text, number) = (log.texts(&name), log.numbers(&name));
            let is_empty = (0..log.rows()).all(|row| number(row).is_none() && text(row).is_empty());
            drop((text, number));
            if is_empty {
                log.remove(&name);
            }
        }
    }
    name_unit(&mut log).map_err(|reason| options.error(&reason))?;
    Ok(log)
}

/// Converts or renames the field `duration` according to Caddy's `duration_format`, which the log does not state. Only
/// seconds have fractions, whereas milliseconds and nanoseconds are whole numbers.
fn name_unit(log: &mut Log) -> Result<(), String> {
    let mut known = Vec::from_iter((0..log.rows()).filter_map(log.numbers("duration")));
    let Some((name, values)) = log.columns.iter_mut().find(|(name, _)| name == "duration") else {
        return Ok(());
    };
    if let Values::Texts(texts) = values {
        let seconds = |row| texts.get(row).parse().ok().or_else(|| seconds_of(texts.get(row)));
        *values = Values::from_numbers((0..texts.len()).map(seconds).collect());
        return Ok(());
    }
    if known.is_empty() || known.iter().any(|duration| duration.fract() != 0.0) {
        return Ok(());
    }

    // No request takes less than a microsecond. A median below 10 µs is implausible, and so is one above 100 s.
    let middle = known.len() / 2;
    let median = *known.select_nth_unstable_by(middle, f64::total_cmp).1;
    let unit = match median {
        _ if known.iter().any(|duration| (1.0..1e3).contains(duration)) => "ms",
        ..1e4 => "ms",
        1e5.. => "ns",
        _ => {
            return Err(format!(
                "has durations such as {median}, which can be milliseconds or nanoseconds: leave out Caddy's \
                 `duration_format`, or read the log with `Table::read_json_lines`"
            ));
        }
    };
    *name = format!("duration_{unit}");
    Ok(())
}

/// The seconds in a duration such as `1m2.5s` or `350µs`.
fn seconds_of(text: &str) -> Option<f64> {
    let is_digit = |sign: char| sign.is_ascii_digit() || sign == '.';
    let (mut rest, mut sum) = (text, None);
    while !rest.is_empty() {
        let (number, after) = rest.split_at(rest.find(|sign| !is_digit(sign))?);
        let (unit, next) = after.split_at(after.find(is_digit).unwrap_or(after.len()));
        let (_, seconds) = UNITS.iter().find(|(name, _)| *name == unit)?;
        sum = Some(sum.unwrap_or(0.0) + number.parse::<f64>().ok()? * seconds);
        rest = next;
    }
    sum.map(rounded)
}
