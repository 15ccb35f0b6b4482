//! Locust's statistics, which have rates and means instead of requests.

use super::kind::rounded;
use super::log::{Log, Options, moments};
use crate::{ReadError, Times, Values, counted};
use std::collections::{HashMap, VecDeque};

/// Workers report every few seconds, so a shorter window would make the rates jump.
const WINDOW: i64 = 10_000_000;

/// Reads `…_stats_history.csv`. Its means are those since the start of the test; the differences of
/// their sums give the means of the last seconds.
pub fn history(options: &Options, sample: &str) -> Result<Log, ReadError> {
    let mut log =
        read(options, sample, true, "of single requests, which the rows `Aggregated` include")?;
    let times = log.remove("Timestamp").map(|values| moments(&values, None)).unwrap_or_default();
    let (rates, responses): (Vec<_>, Vec<_>) = {
        let (count, mean) =
            (log.numbers("Total Request Count"), log.numbers("Total Average Response Time"));
        let (method, name, current) =
            (log.texts("Type"), log.texts("Name"), log.numbers("Requests/s"));
        let mut windows: HashMap<_, VecDeque<(i64, f64, f64)>> = HashMap::new();
        let mut recent = |row: usize| {
            let (time, count) = (times[row]?, count(row)?);
            let sum = count * mean(row).unwrap_or(f64::NAN);
            let window = windows.entry((method(row), name(row))).or_default();
            // The counts fall if the statistics are reset.
            if window.back().is_some_and(|last| last.1 > count) {
                window.clear();
            }
            while window.len() > 1 && window[0].0 < time - WINDOW {
                window.pop_front();
            }
            window.push_back((time, count, sum));
            let (seconds, requests) = ((time - window[0].0) as f64 / 1e6, count - window[0].1);
            let response = rounded((sum - window[0].2) / requests / 1e3);
            (seconds > 0.0)
                .then_some((Some(requests / seconds), response.is_finite().then_some(response)))
        };
        let has_counts = log.get("Total Request Count").is_some();
        let pair =
            |row| if has_counts { recent(row).unwrap_or_default() } else { (current(row), None) };
        (0..times.len()).map(pair).unzip()
    };
    log.notes.push(
        "rate and response are means over the last 10 s, from the differences of the totals"
            .to_owned(),
    );
    log.prepend(vec![
        ("time", Values::Times(Times { micros: times, with_time: true })),
        ("rate (1/s)", Values::from_numbers(rates)),
        ("response (s)", Values::from_numbers(responses)),
    ]);
    Ok(log)
}

/// Reads `…_stats.csv`, which has the whole test in a row for each request.
pub fn totals(options: &Options, sample: &str) -> Result<Log, ReadError> {
    let mut log = read(options, sample, false, "`Aggregated`, the sum of the others")?;
    let mean = ["Average Response Time", "Average response time"]
        .into_iter()
        .find(|it| log.get(it).is_some());
    let means = (0..log.rows()).map(log.numbers(mean.unwrap_or_default()));
    let seconds = means.map(|ms| ms.filter(|ms| *ms > 0.0).map(|ms| rounded(ms / 1e3))).collect();
    let first = [
        ("rate (1/s)", log.remove("Requests/s")),
        ("response (s)", Some(Values::from_numbers(seconds))),
        ("request", log.remove("Name")),
    ];
    log.prepend(first.into_iter().filter_map(|(name, values)| Some((name, values?))).collect());
    Ok(log)
}

/// Reads either the rows of the sums or the others, unless there are none of that sort.
fn read(options: &Options, sample: &str, sums: bool, others: &str) -> Result<Log, ReadError> {
    let mut log = Log::from_csv(options, sample)?;
    let names = (0..log.rows()).map(log.texts("Name")).enumerate();
    let is_sum = |name: &str| name == "Aggregated" || name == "Total";
    let rows: Vec<usize> =
        names.filter(|(_, name)| is_sum(name) == sums).map(|(row, _)| row).collect();
    if !options.all_rows && !rows.is_empty() && rows.len() < log.rows() {
        let count = counted(log.keep(&rows), "row");
        log.notes.push(format!("left out {count} {others} (to keep them, write `.all_rows()`)"));
    }
    log.notes.push("Locust's own response times and percentiles are in ms".to_owned());
    Ok(log)
}
