//! Ticks of a time axis, at round fractions of a second, or at whole minutes, hours, days, months or years.

use chrono::{Datelike as _, Month, Timelike as _};
use pillars_data::{date_time, written_time};

const MINUTE: f64 = 60.0;
const HOUR: f64 = 60.0 * MINUTE;
const DAY: f64 = 24.0 * HOUR;

/// The steps shorter than a month, in seconds.
const STEPS: [f64; 20] = [
    1.0,
    2.0,
    5.0,
    10.0,
    15.0,
    30.0,
    MINUTE,
    2.0 * MINUTE,
    5.0 * MINUTE,
    10.0 * MINUTE,
    15.0 * MINUTE,
    30.0 * MINUTE,
    HOUR,
    2.0 * HOUR,
    6.0 * HOUR,
    12.0 * HOUR,
    DAY,
    2.0 * DAY,
    7.0 * DAY,
    14.0 * DAY,
];

/// The largest number of ticks; their texts stand side by side.
const MOST: f64 = 7.0;

/// A time in seconds since 1970, with its date.
pub fn moment(seconds: f64) -> String {
    written_time((seconds * 1e6).round() as i64, true)
}

/// Ticks between two times, in seconds since 1970, with their texts.
pub fn ticks(low: f64, high: f64) -> (Vec<f64>, Vec<String>) {
    let least = (high - low) / MOST;
    let mut fractions = (0..6).flat_map(|power| [1, 2, 5].map(|factor| factor * 10_i64.pow(power)));
    if let Some(step) = fractions.find(|micros| *micros as f64 >= least * 1e6) {
        return within_seconds(low, high, step);
    }
    let ticks: Vec<f64> = match STEPS.iter().find(|step| **step >= least) {
        Some(step) => {
            let first = (low / step).ceil() as i64;
            (first..).map(|at| at as f64 * step).take_while(|tick| *tick <= high).collect()
        }
        None => months(low, high, least),
    };
    let with_seconds = ticks.iter().any(|tick| tick % MINUTE != 0.0);
    let with_time = ticks.iter().any(|tick| tick % DAY != 0.0);
    let texts = ticks.iter().map(|tick| text(*tick, with_time, with_seconds)).collect();
    (ticks, texts)
}

/// Ticks that are `step` microseconds apart, with the same number of decimal places each.
fn within_seconds(low: f64, high: f64, step: i64) -> (Vec<f64>, Vec<String>) {
    let steps = |time: f64| time * 1e6 / step as f64;
    let tick = |nth: i64| {
        let micros = nth * step;
        let (whole, fraction) = (micros.div_euclid(1_000_000), micros.rem_euclid(1_000_000));
        let second = date_time(whole.saturating_mul(1_000_000)).time();
        let places = &format!("{fraction:06}")[..6 - step.ilog10() as usize];
        (micros as f64 / 1e6, format!("{second}.{places}"))
    };
    (steps(low).ceil() as i64..=steps(high).floor() as i64).map(tick).unzip()
}

/// The first days of months or years, at least `least` seconds apart.
fn months(low: f64, high: f64, least: f64) -> Vec<f64> {
    let every = [1, 2, 3, 6, 12, 24, 60, 120, 600, 1200]
        .into_iter()
        .find(|months| f64::from(*months) * 30.0 * DAY >= least)
        .unwrap_or(6000);
    let days = (low / DAY).ceil() as i64..=(high / DAY).floor() as i64;
    let is_first = |day: &f64| {
        let date = date_time((day * 1e6) as i64);
        date.day() == 1 && (12 * date.year() + date.month0().cast_signed()) % every == 0
    };
    days.map(|day| day as f64 * DAY).filter(is_first).collect()
}

fn text(seconds: f64, with_time: bool, with_seconds: bool) -> String {
    let time = date_time((seconds * 1e6) as i64);
    if with_time && seconds % DAY != 0.0 {
        let second = if with_seconds { format!(":{:02}", time.second()) } else { String::new() };
        return format!("{:02}:{:02}{second}", time.hour(), time.minute());
    }
    let (year, month, day) = (time.year(), time.month(), time.day());
    let name = Month::try_from(month as u8).map_or("", |month| &month.name()[..3]);
    match (with_time, month, day) {
        (false, 1, 1) => year.to_string(),
        (false, _, 1) => format!("{name} {year}"),
        _ => format!("{day} {name}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ticks_are_at_whole_units() {
        let from = 1_772_359_200.0; // 2026-03-01 10:00
        for (length, expected) in [
            (
                0.0026,
                vec![
                    "10:00:00.0000",
                    "10:00:00.0005",
                    "10:00:00.0010",
                    "10:00:00.0015",
                    "10:00:00.0020",
                    "10:00:00.0025",
                ],
            ),
            (0.45, vec!["10:00:00.0", "10:00:00.1", "10:00:00.2", "10:00:00.3", "10:00:00.4"]),
            (1.6, vec!["10:00:00.0", "10:00:00.5", "10:00:01.0", "10:00:01.5"]),
            (20.0, vec!["10:00:00", "10:00:05", "10:00:10", "10:00:15", "10:00:20"]),
            (HOUR, vec!["10:00", "10:10", "10:20", "10:30", "10:40", "10:50", "11:00"]),
            (DAY, vec!["12:00", "18:00", "2 Mar", "06:00"]),
            (7.0 * DAY, vec!["2 Mar", "3 Mar", "4 Mar", "5 Mar", "6 Mar", "7 Mar", "8 Mar"]),
            (300.0 * DAY, vec!["May 2026", "Jul 2026", "Sep 2026", "Nov 2026"]),
            (1500.0 * DAY, vec!["2027", "2028", "2029", "2030"]),
        ] {
            assert_eq!(ticks(from, from + length).1, expected);
        }
    }
}
