//! Turns a table with the standard columns of a log into a log of requests.

use super::rows::{is_missing, truth};
use super::{Table, Value};
use pillars_core::number::grouped;
use pillars_work::RequestLog;

/// The standard column with the times of the arrivals.
const ARRIVAL: &str = "arrival";

/// The columns in which HAProxy, ingress-nginx and AWS name the backend of a request.
const BACKENDS: [&str; 3] = ["backend", "proxy_upstream_name", "target_group_arn"];

/// The columns that name the machine within a backend.
const MACHINES: [&str; 3] = ["server", "upstream_addr", "target"];

/// The columns in which nginx and AWS have the seconds at the backend, with the wait there.
const AT_BACKEND: [&str; 3] =
    ["upstream_response_time", "target_processing_time", "backend_processing_time"];

const CALLER: &str = "Table::requests";

impl Table {
    /// Returns the requests in a table with the standard columns, for [`RequestLog::fit`].
    /// `Table::read_log` gives a table these columns; for another file, add them with
    /// [`Table::derive`] or [`Table::derive_times`]. Upper and lower case need not match.
    ///
    /// | column | meaning |
    /// |---|---|
    /// | `arrival` | when the request came, as [`Table::times`] reads it |
    /// | `response (s)`, `service (s)` | the seconds from its arrival to its end, and those of them in which it was served; at least one of the two |
    /// | `wait (s)` | the seconds before its service began; optional |
    /// | `abandoned`, `failed` | 1 if the client left before the response, or if the request failed; optional |
    /// | `request`, `backend` | what was asked, and of which backend; optional |
    ///
    /// Rows without an arrival are left out. Failed requests stay in, because they load the servers
    /// too. The numbers of both are printed. Of a proxy's log, the fit also learns which machine
    /// answered, how long that took, and which requests reached none.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let log = Table::new("").numbers("came", &[0.0, 1.5, 2.0]).numbers("ms", &[200.0, 900.0, 400.0]);
    /// let requests = log
    ///     .derive("arrival", |row| row.time("came"))
    ///     .derive("response (s)", |row| row.number("ms") / 1000.0)
    ///     .requests();
    /// ```
    ///
    /// # Panics
    /// If a column that is needed does not exist, or a column has values of another kind.
    #[track_caller]
    pub fn requests(&self) -> RequestLog {
        let (log, warnings) = self.requests_with_warnings();
        warnings.iter().for_each(|warning| println!("{warning}"));
        log
    }

    #[track_caller]
    fn requests_with_warnings(&self) -> (RequestLog, Vec<String>) {
        let has = |name| self.find(name).is_some();
        assert!(
            has(ARRIVAL) && (has("response (s)") || has("service (s)")),
            "{CALLER}: a log needs the columns `arrival` and `response (s)` or `service (s)`, but this table has {}; \
             add them, as in `.derive(\"arrival\", |row| row.time(\"came\"))` and \
             `.derive(\"response (s)\", |row| row.number(\"ms\") / 1000.0)`, or log the duration of each request",
            self.columns.iter().map(|(name, _)| name.as_str()).collect::<Vec<_>>().join(", ")
        );
        let arrivals = self.some_times(CALLER, ARRIVAL);
        let rows: Vec<usize> = (0..self.rows()).filter(|row| !arrivals[*row].is_nan()).collect();
        let kept = |values: Vec<f64>| rows.iter().map(|row| values[*row]).collect::<Vec<_>>();
        let count =
            |flags: &[f64], counts: fn(&f64) -> bool| flags.iter().filter(|it| counts(it)).count();
        let mut warnings = vec![];
        let mut warn = |rows: usize, text: &str| {
            warnings.extend((rows > 0).then(|| format!("{} {text}.", self.share(rows))));
        };
        warn(
            self.rows() - rows.len(),
            "have no `arrival` and are left out, so the load seems lower than it was",
        );

        let mut log = RequestLog::new(&kept(arrivals));
        if let Some(services) = self.standard("service (s)", &SECONDS) {
            log = log.services(&kept(services));
        }
        if let Some(waits) = self.standard("wait (s)", &SECONDS) {
            log = log.waits(&kept(waits));
        }
        if let Some(responses) = self.standard("response (s)", &SECONDS) {
            log = log.responses(&kept(responses));
        }
        if let Some(flags) = self.standard("abandoned", &FLAGS).map(kept) {
            warn(
                count(&flags, |flag| flag.is_nan()),
                "have no value in `abandoned`, and count as answered",
            );
            log = log.abandoned(&flags.iter().map(|flag| *flag == 1.0).collect::<Vec<_>>());
        }
        if let Some(flags) = self.standard("failed", &FLAGS).map(kept) {
            warn(
                count(&flags, |flag| *flag == 1.0),
                "are failed requests, which count like the others; `.filter(|row| !row.is_true(\"failed\"))` drops them",
            );
        }
        if let Some(seconds) = self.resolution {
            log = log.resolution(seconds);
        }
        if let Some((_, requests)) = self.labels(&["request"], &rows) {
            log = log.kinds(&requests);
        }
        if let Some((column, names)) = self.labels(&BACKENDS, &rows) {
            log = log.backends(column, &names);
        }
        (if self.is_log { self.with_proxy_fields(log.in_seconds(), &rows) } else { log }, warnings)
    }

    /// Adds what a proxy logs about the way of each request to a server.
    fn with_proxy_fields(&self, mut log: RequestLog, rows: &[usize]) -> RequestLog {
        let seconds = |name: &str| {
            let column = &self.columns[self.find(name)?].1;
            let known =
                |row: &usize| column.value(*row).number().filter(|it| it.is_finite() && *it >= 0.0);
            Some(rows.iter().map(known).collect::<Vec<_>>())
        };
        let machines = self.labels(&MACHINES, rows);
        if let Some((column, names)) = &machines {
            // After a retry, nginx lists all machines that it has tried.
            let last = names.iter().map(|name| name.rsplit(' ').next().unwrap_or_default());
            log = log.machines(column, &last.collect::<Vec<_>>());
        }
        let services = seconds("service (s)");
        let at_backend = AT_BACKEND.into_iter().find_map(seconds).filter(|_| services.is_none());
        let Some(responses) = seconds("response (s)") else { return log };
        if let Some(at_backend) = &at_backend {
            let rest = |(all, part): (&Option<f64>, &Option<f64>)| {
                all.zip(*part).map_or(f64::NAN, |(all, part)| all - part)
            };
            log = log.outside(&responses.iter().zip(at_backend).map(rest).collect::<Vec<_>>());
        }
        let flags = |name| seconds(name).unwrap_or_else(|| vec![None; rows.len()]);
        let [abandoned, failed] = ["abandoned", "failed"].map(flags);
        let is_unserved = |at: usize| {
            // HAProxy names its own answers `<NOSRV>`, `<CACHE>` or `<STATS>`.
            let is_own = |name: &str| matches!(name, "" | "-") || name.starts_with('<');
            let has_no_machine = machines.as_ref().is_some_and(|(_, names)| is_own(names[at]));
            let has_no_time = |all: &Vec<Option<f64>>| all[at].is_none();
            // Other proxies also lack these fields if a request was cut short at the backend.
            let is_complete = abandoned[at] != Some(1.0) && failed[at] != Some(1.0);
            responses[at].is_some()
                && match &services {
                    Some(services) => has_no_machine || has_no_time(services),
                    None => {
                        is_complete
                            && (has_no_machine || at_backend.as_ref().is_some_and(has_no_time))
                    }
                }
        };
        let unserved: Vec<bool> = (0..rows.len()).map(is_unserved).collect();
        // A server that passes nothing on is itself the pool.
        if unserved.contains(&false) { log.unserved(&unserved) } else { log }
    }

    /// The name and the texts of the first of these columns that has texts.
    fn labels<'a>(&self, names: &[&'a str], rows: &[usize]) -> Option<(&'a str, Vec<&str>)> {
        names.iter().find_map(|name| {
            let column = &self.columns[self.find(name)?].1;
            let text = |row: &usize| match column.value(*row) {
                Value::Text(text) => text,
                _ => "",
            };
            let texts: Vec<&str> = rows.iter().map(text).collect();
            texts.iter().any(|text| !text.is_empty()).then_some((*name, texts))
        })
    }

    /// The values of a standard column, if the table has it, with NaN for those that are missing.
    #[track_caller]
    fn standard(&self, name: &str, kind: &Kind) -> Option<Vec<f64>> {
        let column = self.columns[self.find(name)?].1.as_ref();
        let mut values = Vec::with_capacity(self.rows());
        for row in 0..self.rows() {
            let value = column.value(row);
            match (kind.read)(&value) {
                Some(number) => values.push(number),
                None if is_missing(&value) => values.push(f64::NAN),
                None => panic!(
                    "{CALLER}: `{name}` must contain {}, but row {} is `{value}`; convert the column with `derive`",
                    kind.expected,
                    grouped(row + 1)
                ),
            }
        }
        Some(values)
    }
}

/// What a standard column contains.
struct Kind {
    expected: &'static str,
    read: fn(&Value) -> Option<f64>,
}

const SECONDS: Kind = Kind {
    expected: "numbers of seconds",
    read: |value| value.number().filter(|seconds| seconds.is_finite()),
};
const FLAGS: Kind = Kind { expected: "0 or 1", read: |value| truth(value).map(f64::from) };

#[cfg(test)]
mod tests {
    use super::super::rows::tests::refusal;
    use super::*;

    const UNKNOWN: f64 = f64::NAN;

    #[test]
    fn the_standard_columns_become_a_log() {
        let mut table = Table::new("")
            .numbers("Arrival", &[1.0, UNKNOWN, 3.0, 4.0])
            .numbers("Response (s)", &[0.5, 0.6, UNKNOWN, 0.8])
            .numbers("wait (s)", &[0.0, 0.1, 0.2, 0.3])
            .numbers("service (s)", &[0.5, 0.5, UNKNOWN, 0.5])
            .texts("abandoned", &["no", "no", "yes", ""])
            .counts("failed", &[1, 1, 1, 0]);
        table.resolution = Some(1.0);
        let expected = RequestLog::new(&[1.0, 3.0, 4.0])
            .responses(&[0.5, UNKNOWN, 0.8])
            .waits(&[0.0, 0.2, 0.3])
            .services(&[0.5, UNKNOWN, 0.5])
            .abandoned(&[false, true, false])
            .resolution(1.0);
        let (log, warnings) = table.requests_with_warnings();
        assert_eq!(format!("{log:?}"), format!("{expected:?}"));
        let starts = [
            "1 of 4 rows have no `arrival`",
            "1 of 4 rows have no value",
            "2 of 4 rows are failed",
        ];
        assert_eq!(warnings.len(), starts.len());
        assert!(
            warnings.iter().zip(starts).all(|(text, start)| text.starts_with(start)),
            "{warnings:?}"
        );
        assert_eq!(table.filter(|row| row.has("arrival")).resolution, Some(1.0));
        assert_eq!(table.derive("Arrival", |_| 0.25).resolution, None);
    }

    /// The table of a log with 180 lines.
    fn read(name: &str, line: impl Fn(usize) -> String) -> Table {
        let path = std::env::temp_dir().join(format!("pillars-{}-{name}.log", std::process::id()));
        std::fs::write(&path, (0..180).map(|at| line(at) + "\n").collect::<String>()).unwrap();
        let table = Table::read_log(&path);
        std::fs::remove_file(path).unwrap();
        table.unwrap()
    }

    #[test]
    fn the_backends_and_the_own_answers_of_haproxy_reach_the_fit() {
        let log = read("haproxy", |at| {
            let (server, timers) = [
                ("app/a", "60/0/0/400/460"),
                ("shop/b", "0/0/0/300/300"),
                ("web/<NOSRV>", "0/-1/-1/-1/0"),
            ][at % 3];
            format!(
                "192.0.2.1:4000 [02/Mar/2026:09:{:02}:{:02}.125] web {server} {timers} 200 9 - - ---- 1/1/1/1/0 0/0 \"GET /{} HTTP/1.1\"",
                at / 60,
                at % 60,
                ["a", "b", "old"][at % 3]
            )
        });
        let said = log.requests().fit().to_string();
        for words in [
            "never reached a server, and are left out: `/old` (60)",
            "`app` (60), `shop` (60)",
            r#"row.text("backend") == "app""#,
        ] {
            assert!(said.contains(words), "{said}");
        }
        let said = log.filter(|row| row.text("backend") == "app").requests().fit().to_string();
        assert!(said.contains("requests a second") && said.contains("0.06 outside"), "{said}");
    }

    #[test]
    fn the_upstream_fields_of_nginx_reach_the_fit() {
        let log = read("nginx", |at| {
            let (address, took) =
                [("192.0.2.7:80", "0.400"), ("192.0.2.8:80", "0.400"), ("-", "-")][at % 3];
            format!(
                r#"{{"msec": {}.125, "remote_addr": "192.0.2.1", "request": "/", "status": 200, "request_time": 0.45, "upstream_addr": "{address}", "upstream_response_time": "{took}"}}"#,
                1_772_442_000 + at
            )
        });
        let said = log.requests().fit().to_string();
        for words in ["60 of the requests (33 %) never", "0.05 outside", "2 machines"] {
            assert!(said.contains(words), "{said}");
        }
    }

    #[test]
    fn what_is_lacking_or_wrong_is_named() {
        let arrivals = Table::new("").numbers("arrival", &[1.0]);
        let served = arrivals.clone().numbers("service (s)", &[1.0]);
        for (table, words) in [
            (Table::new("").numbers("came", &[1.0]), "but this table has came; add them"),
            (arrivals.clone().numbers("ms", &[1.0]), "`response (s)` or `service (s)`"),
            (arrivals.texts("response (s)", &["1 s"]), "row 1 is `1 s`"),
            (served.clone().numbers("wait (s)", &[f64::INFINITY]), "row 1 is `inf`"),
            (served.counts("abandoned", &[2]), "must contain 0 or 1"),
        ] {
            let message = refusal(|| table.requests());
            assert!(message.contains(words), "{message}");
        }
    }
}
