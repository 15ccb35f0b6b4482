//! The output of k6, which has a row for each of a request's many metrics.

use super::kind::{moment, rounded};
use super::log::{Log, Options, moments};
use crate::json::{Cut, Rows, each_value};
use crate::{ReadError, Values};

/// The metrics that k6 writes once for each request.
const REQUESTS: [&str; 2] = ["http_req_duration", "grpc_req_duration"];
const DROPPED: &str = "dropped_iterations";

/// The metrics of the time before a request is sent, which `http_req_duration` omits. The first
/// includes the others.
const SET_UP: [&str; 3] = ["http_req_blocked", "http_req_connecting", "http_req_tls_handshaking"];

/// What the points of all metrics say about the requests.
#[derive(Default)]
struct Points {
    requests: usize,
    /// The time and the row of each HTTP request.
    http: Vec<(i64, usize)>,
    /// The times and values of each metric in `SET_UP`.
    set_up: [Vec<(i64, f64)>; 3],
    dropped: f64,
}

impl Points {
    /// Takes a point, and says whether it stands for a request.
    fn add(
        &mut self,
        metric: &str,
        time: impl Fn() -> Option<i64>,
        value: impl Fn() -> Option<f64>,
    ) -> bool {
        if let Some(at) = SET_UP.iter().position(|it| *it == metric) {
            self.set_up[at].extend(time().map(|time| (time, value().unwrap_or(0.0))));
        } else if metric == DROPPED {
            self.dropped += value().unwrap_or(0.0);
        } else if metric == REQUESTS[0] {
            self.http.extend(time().map(|time| (time, self.requests)));
        }
        let is_request = REQUESTS.contains(&metric);
        self.requests += usize::from(is_request);
        is_request
    }

    /// The milliseconds for which each request waited for its connection, if the file has them. The
    /// points of a request have one time, and requests with the same time have one order in all metrics.
    fn times_to_connect(&mut self) -> Option<Vec<Option<f64>>> {
        self.set_up.iter().find(|points| !points.is_empty())?;
        self.http.sort_unstable();
        let mut parts = vec![[0.0; 3]; self.requests];
        for (at, points) in self.set_up.iter_mut().enumerate() {
            points.sort_by_key(|(time, _)| *time);
            let mut points = points.iter().peekable();
            for (time, row) in &self.http {
                while points.next_if(|point| point.0 < *time).is_some() {}
                parts[*row][at] = points.next_if(|point| point.0 == *time).map_or(0.0, |it| it.1);
            }
        }
        let whole = |[blocked, tcp, tls]: [f64; 3]| Some(rounded(blocked.max(tcp + tls)));
        Some(parts.into_iter().map(whole).collect())
    }
}

pub fn csv(options: &Options, sample: &str) -> Result<Log, ReadError> {
    requests(Log::from_csv(options, sample)?, options)
}

pub fn json(options: &Options, _sample: &str) -> Result<Log, ReadError> {
    let (mut rows, mut points) = (Rows::default(), Points::default());
    let cut = each_value(&options.path, &mut |point, line| {
        let (metric, data) = (point.get("metric").text(), point.get("data"));
        let time = || moment(&data.get("time").text());
        let value = || data.get("value").text().parse().ok();
        if point.get("type").text() == "Point" && points.add(&metric, time, value) {
            rows.add(data, line)?;
        }
        Ok(())
    })?;
    let mut log = Log {
        columns: rows.finish().0,
        warnings: cut.map(Cut::warning).into_iter().collect(),
        ..Log::default()
    };
    for (name, _) in &mut log.columns {
        *name = match name.as_str() {
            "time" => "timestamp",
            "value" => "metric_value",
            other => other.strip_prefix("tags.").unwrap_or(other),
        }
        .to_owned();
    }
    // Tags are strings.
    for name in ["status", "error_code"] {
        let numbers =
            (0..log.rows()).map(log.numbers(name)).map(|it| it.map(|it| it as i64)).collect();
        let is_status = name == "status" && log.get(name).is_none();
        if !is_status {
            log.remove(name);
            log.columns.push((name.to_owned(), Values::from_integers(numbers)));
        }
    }
    finished(log, points, options)
}

fn requests(mut log: Log, options: &Options) -> Result<Log, ReadError> {
    let mut points = Points::default();
    let rows: Vec<usize> = {
        let (metric, value) = (log.texts("metric_name"), log.numbers("metric_value"));
        let times = log.get("timestamp").map(|all| moments(all, None)).unwrap_or_default();
        let is_request =
            |row: &usize| points.add(&metric(*row), || *times.get(*row)?, || value(*row));
        (0..log.rows()).filter(is_request).collect()
    };
    log.keep(&rows);
    finished(log, points, options)
}

fn finished(mut log: Log, mut points: Points, options: &Options) -> Result<Log, ReadError> {
    if log.rows() == 0 {
        return Err(options.error(
            "has no point of http_req_duration: read k6's other metrics with `Table::read_csv` or \
             `Table::read_json_lines`",
        ));
    }
    // A request that could not be sent has the duration 0.
    let durations = (0..log.rows())
        .map(log.numbers("metric_value"))
        .map(|it| it.filter(|ms| *ms > 0.0))
        .collect();
    log.remove("metric_value");
    log.columns.push(("metric_value".to_owned(), Values::from_numbers(durations)));
    log.notes.push("a row for each point of http_req_duration or grpc_req_duration".to_owned());
    if let Some(times) = points.times_to_connect() {
        log.columns.push(("time_to_connect".to_owned(), Values::from_numbers(times)));
        log.notes.push(
            "time_to_connect is http_req_blocked, which includes connecting and TLS".to_owned(),
        );
    }
    let dropped = points.dropped;
    if dropped > 0.0 {
        log.warnings.push(format!(
            "k6 had no free user for {dropped} of its iterations, so the load was lower than the one asked for."
        ));
    }
    Ok(log)
}
