//! Derives the standard columns of a request log from a format's fields.

use super::kind::rounded;
use super::log::{Log, Options, moments, number};
use super::meaning::{Edge, Meaning, Sum, Test};
use crate::times::{self, Order};
use crate::{Times, Values, counted};
use std::collections::HashMap;

type Durations = Vec<Option<f64>>;

const SECOND: i64 = 1_000_000;

/// The names of the standard columns, in their order.
pub const STANDARD: [&str; 8] = [
    "arrival",
    "response (s)",
    "wait (s)",
    "service (s)",
    "abandoned",
    "failed",
    "status",
    "request",
];

/// Puts the standard columns first, in place of the fields that they repeat. Returns the unit to
/// which the times are rounded, in seconds. `is_guess` says that nginx and Apache both write such
/// a log.
pub fn derive(
    log: &mut Log,
    meaning: &Meaning,
    options: &Options,
    is_guess: bool,
) -> Result<Option<f64>, String> {
    let response = responses(log, meaning);
    let mut wait = durations(log, meaning.wait, "wait");
    // Timers that are rounded separately can make a wait longer than the whole.
    for (wait, response) in wait.iter_mut().flatten().zip(response.iter().flatten()) {
        *wait = wait.map(|wait| response.map_or(wait, |response| wait.min(response)));
    }
    let mut service = durations(log, meaning.service, "service");
    if let (Some(service), Some(served)) = (&mut service, log.get(meaning.served)) {
        (0..service.len())
            .filter(|row| number(served, *row).is_none())
            .for_each(|row| service[row] = None);
    }
    let (abandoned, failed) = (flags(log, meaning.abandoned), flags(log, meaning.failed));
    // Only nginx marks abandoned requests.
    let may_be_apache = is_guess && response.is_none();
    let abandoned = abandoned.filter(|flags| !may_be_apache || flags.contains(&1));
    let (field, mut edge, mut times) = logged_times(log, meaning)?;
    let resolution = resolution(&times);
    let offset = zone(log, meaning, options)?;
    // A request that was given up has ended with its wait.
    let took = |row: usize| {
        let known = |all: &Option<Durations>| all.as_ref()?[row];
        known(&response).or(known(&wait)).map(|seconds| (seconds * 1e6).round() as i64)
    };
    if let Some(given) = options.edge {
        edge = given;
    } else if response.is_some() && (is_guess || log.get(meaning.thread).is_some()) {
        edge = evident_edge(log, meaning, &times, &took, resolution).unwrap_or(edge);
    }
    let can_differ = options.edge.is_none() && (is_guess || !meaning.thread.is_empty());
    log.notes.push(match edge {
        _ if may_be_apache && options.edge.is_none() => {
            format!("arrival is {field}, which Apache takes at the start of a request and nginx at its end")
        }
        Edge::Start if can_differ => format!("{field} is taken as the arrival (otherwise write `.logs_end()`)"),
        Edge::End if can_differ => format!("{field} is taken as the end (otherwise write `.logs_start()`)"),
        Edge::Start => format!("{field} is the arrival"),
        Edge::End => format!("{field} is the end"),
    });
    for (row, time) in times.iter_mut().enumerate() {
        let before = if edge == Edge::End { took(row).unwrap_or(0) } else { 0 };
        *time = time.map(|time| time - before - offset);
    }
    warn(log, &times, response.as_deref(), edge);

    let status = log.remove(meaning.status);
    let request = meaning.request.iter().find_map(|name| log.remove(name));
    let repeated = meaning.response.iter().map(|(sum, _)| *sum).find(|sum| log.get(sum).is_some());
    for name in [field, meaning.micros].into_iter().chain(repeated) {
        // A text among durations says why one is missing.
        if name == field || !matches!(log.get(name), Some(Values::Texts(_))) {
            log.remove(name);
        }
    }
    let standard = STANDARD.into_iter().zip([
        Some(Values::Times(Times { micros: times, with_time: true })),
        response.map(Values::from_numbers),
        wait.map(Values::from_numbers),
        service.map(Values::from_numbers),
        abandoned.map(Values::Integers),
        failed.map(Values::Integers),
        status,
        request,
    ]);
    log.prepend(standard.filter_map(|(name, values)| Some((name, values?))).collect());
    Ok((resolution > 1).then_some(resolution as f64 / 1e6))
}

/// The response times, with those of the exceptional rows replaced.
fn responses(log: &mut Log, meaning: &Meaning) -> Option<Durations> {
    let mut response = durations(log, meaning.response, "response")?;
    for exception in meaning.exceptions {
        let flags = flags(log, &[exception.rows]).unwrap_or_default();
        let rows: Vec<usize> = (0..flags.len()).filter(|row| flags[*row] == 1).collect();
        if rows.is_empty() {
            continue;
        }
        let own = summed(log, exception.response);
        for row in &rows {
            response[*row] = own.as_ref().and_then(|(_, own)| own[*row]);
        }
        let all = counted(log.rows(), "row");
        log.warnings.push(format!("{} of {all} {}.", rows.len(), exception.warning));
    }
    Some(response)
}

/// A duration in seconds, with a note on where it comes from.
fn durations(log: &mut Log, sums: &[Sum], what: &str) -> Option<Durations> {
    let ((name, unit), all) = summed(log, sums)?;
    let unit = match unit {
        1.0 => "s",
        1e-3 => "ms",
        1e-6 => "µs",
        _ => "ns",
    };
    log.notes.push(format!("{what} is {name} ({unit})"));
    Some(all)
}

/// The first of these sums whose fields the log has, and the duration of each row in seconds.
fn summed(log: &Log, sums: &[Sum]) -> Option<(Sum, Durations)> {
    let terms = |(sum, unit): &Sum| {
        let signs = std::iter::once("+").chain(sum.split(' ').skip(1).step_by(2));
        let term = |(name, sign)| Some((log.get(name)?, if sign == "+" { 1.0 } else { -1.0 }));
        Some((
            *sum,
            *unit,
            sum.split(' ').step_by(2).zip(signs).map(term).collect::<Option<Vec<_>>>()?,
        ))
    };
    let sums: Vec<_> = sums.iter().filter_map(terms).collect();
    let (name, unit, _) = *sums.first()?;
    let seconds = |row| {
        sums.iter().find_map(|(_, unit, terms)| {
            let term = |(values, sign): &(&Values, f64)| {
                Some(sign * number(values, row).filter(|it| *it >= 0.0)?)
            };
            let sum: f64 = terms.iter().map(term).sum::<Option<f64>>()?;
            // Terms that were rounded separately may leave a difference of -1.
            (sum >= -1.0 && sum * unit < 1e9).then(|| rounded(sum.max(0.0) * unit))
        })
    };
    Some(((name, unit), (0..log.rows()).map(seconds).collect()))
}

/// 1 in the rows that pass one of the tests, if the log has a field for one.
fn flags(log: &Log, tests: &[Test]) -> Option<Vec<i64>> {
    let mut flags = None;
    for test in tests {
        let (Test::Between(name, ..) | Test::Begins(name, _) | Test::Lacks(name)) = test;
        let Some(values) = log.get(name) else { continue };
        let flags = flags.get_or_insert_with(|| vec![0; log.rows()]).iter_mut().enumerate();
        match (test, values) {
            (Test::Between(_, least, most), _) => flags.for_each(|(row, flag)| {
                *flag |=
                    i64::from(number(values, row).is_some_and(|it| (least..=most).contains(&&it)));
            }),
            (Test::Begins(_, begins), Values::Texts(texts)) => {
                let begins: Vec<&str> = begins.split('|').collect();
                flags.for_each(|(row, flag)| {
                    *flag |= i64::from(begins.iter().any(|it| texts.get(row).starts_with(it)))
                });
            }
            (Test::Begins(..), _) => {}
            (Test::Lacks(_), _) => {
                flags.for_each(|(row, flag)| *flag |= i64::from(number(values, row).is_none()));
            }
        }
    }
    flags
}

/// The first field with times, unless many rows lack it, or it has whole seconds and a later one has
/// fractions. The other fields fill its gaps.
fn logged_times(
    log: &Log,
    meaning: &Meaning,
) -> Result<(&'static str, Edge, Vec<Option<i64>>), String> {
    let read = |(name, edge): &(&'static str, Edge)| {
        Some((*name, *edge, moments(log.get(name)?, meaning.time_unit)))
    };
    let mut found: Vec<_> = (meaning.times.iter().filter_map(read))
        .filter(|(.., times)| times.iter().any(Option::is_some))
        .collect();
    found.sort_by_cached_key(|(.., times)| {
        let gaps = times.iter().filter(|time| time.is_none()).count();
        (10 * gaps > times.len(), resolution(times) == SECOND)
    });
    let mut found = found.into_iter();
    let Some((name, edge, mut times)) = found.next() else {
        let name = meaning.times.iter().map(|(name, _)| *name).find(|name| log.get(name).is_some());
        return Err(name.map_or_else(
            || "has no field with the time of a request: add one such as $time_local or %t to the format".to_owned(),
            |name| format!(
                "`{}` in the field `{name}` is not a time with a year: log the time since 1970, or in ISO 8601",
                log.texts(name)(0).chars().take(40).collect::<String>()
            ),
        ));
    };
    for (.., others) in found.filter(|(_, other, _)| *other == edge) {
        times.iter_mut().zip(others).for_each(|(time, other)| *time = time.or(other));
    }
    let micros = log.numbers(meaning.micros);
    for (row, time) in times.iter_mut().enumerate() {
        *time = time.map(|time| time + micros(row).unwrap_or(0.0) as i64);
    }
    Ok((name, edge, times))
}

/// The unit to which all times are rounded, in microseconds.
fn resolution(times: &[Option<i64>]) -> i64 {
    let divides = |unit: &i64| times.iter().flatten().all(|time| time % unit == 0);
    [SECOND, 1000].into_iter().find(divides).unwrap_or(1)
}

/// By how many microseconds the logged times are ahead of UTC.
fn zone(log: &mut Log, meaning: &Meaning, options: &Options) -> Result<i64, String> {
    let is_local = log.is_local && !meaning.is_utc;
    let Some(zone) = &options.zone else {
        let note =
            "the times have no zone and are taken as UTC (otherwise write `.zone(\"+01:00\")`)";
        log.notes.extend(is_local.then(|| note.to_owned()));
        return Ok(0);
    };
    let (midnight, _) = times::parse(&format!("1970-01-01 00:00:00 {zone}"), Order::Day)
        .ok_or_else(|| {
            format!("`{zone}` is not an offset from UTC: write it as in `.zone(\"+01:00\")`")
        })?;
    log.notes.push(match is_local {
        true => format!("the times are in the zone {zone}"),
        false => format!("the times have their own zone, so {zone} is not used"),
    });
    Ok(if is_local { -midnight } else { 0 })
}

/// Whether the times are starts or ends, if one reading contradicts the log far less often than the
/// other. The requests of a thread cannot overlap; without threads, lines are written as requests end.
fn evident_edge(
    log: &Log,
    meaning: &Meaning,
    times: &[Option<i64>],
    took: &dyn Fn(usize) -> Option<i64>,
    resolution: i64,
) -> Option<Edge> {
    let (thread, has_threads) = (log.texts(meaning.thread), log.get(meaning.thread).is_some());
    let mut latest = HashMap::new();
    let (mut against_start, mut against_end) = (0, 0);
    for (row, time) in times.iter().enumerate().take(100_000) {
        if log.joints.binary_search(&row).is_ok() {
            latest.clear();
        }
        let (Some(time), Some(took)) = (*time, took(row)) else { continue };
        let Some((time_before, took_before)) = latest.insert(thread(row), (time, took)) else {
            continue;
        };
        let (gap, own) = (time - time_before, if has_threads { took } else { 0 });
        against_start += usize::from(gap + took - own + resolution < took_before);
        against_end += usize::from(gap + if has_threads { resolution } else { 0 } < own);
    }
    let is_far_more = |many: usize, few: usize| many >= 3 + 10 * few;
    let start = is_far_more(against_end, against_start).then_some(Edge::Start);
    start.or(is_far_more(against_start, against_end).then_some(Edge::End))
}

/// Warns of times and durations that are missing, or rounded away.
fn warn(log: &mut Log, arrivals: &[Option<i64>], response: Option<&[Option<f64>]>, edge: Edge) {
    let rows = counted(arrivals.len(), "request");
    let untimed = arrivals.iter().filter(|time| time.is_none()).count();
    if untimed > 0 {
        log.warnings.push(format!("The arrival is missing in {untimed} of {rows}."));
    }
    let Some(response) = response else {
        return log.warnings.push(
            "The log has no response times of a known unit. If a field has them, such as Apache's %D (µs) or \
             %T (s), paste the server's format into `LogFile::new(path).log_format(\"…\").read()`; otherwise \
             add $request_time or %D to that format."
                .to_owned(),
        );
    };
    let count = |value| response.iter().filter(|it| **it == value).count();
    let (unknown, zeros) = (count(None), count(Some(0.0)));
    if unknown > 0 {
        let arrival = if edge == Edge::End { "; their arrival may be too late" } else { "" };
        log.warnings.push(format!("The response time is missing in {unknown} of {rows}{arrival}."));
    }
    if 2 * zeros > response.len() {
        log.warnings.push(format!(
            "The response time is 0 in {zeros} of {rows}: the log's unit is too coarse for them."
        ));
    }
}
