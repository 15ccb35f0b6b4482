//! Tables from the logs of servers, load balancers, load generators and tracers.

use super::{ReadTable, Table};
use pillars_data::{LogFile, ReadError};
use std::path::Path;

impl Table {
    /// Reads a log, which may be compressed with gzip, and recognises its format by its content. The
    /// line below the table says how it was read, and the options of [`LogFile`] replace each guess.
    /// Instead of a file, you can give a folder or a pattern such as `"logs/access.log*"`.
    ///
    /// The table begins with those standard columns that the format has: `arrival` (in UTC),
    /// `response (s)`, `wait (s)`, `service (s)`, `abandoned` and `failed` (0 or 1), `status` and
    /// `request`. The format's other fields follow under their own names, in their own units.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let file = std::env::temp_dir().join("access.log");
    /// let line = r#"192.0.2.1 - - [02/Mar/2026:09:00:00 +0100] "GET / HTTP/1.1" 200 512 "-" "curl" 0.250"#;
    /// std::fs::write(&file, line).unwrap();
    /// assert_eq!(Table::read_log(&file).unwrap().column("response (s)"), [0.25]);
    /// ```
    ///
    /// # Formats
    /// | format | a row for each | durations | `abandoned` if |
    /// |---|---|---|---|
    /// | nginx, as text or JSON; ingress-nginx | request | response, if `$request_time` is logged | the status is 499 |
    /// | Apache | request | response, if [`LogFile::log_format`] names `%D` or `%T` | `%X` is `X` |
    /// | Caddy's default log, in JSON | request | response | the status is 0 or 499 |
    /// | Traefik's common log format | request | response | the status is 499 |
    /// | HAProxy's HTTP and TCP logs | request or connection | response, wait, service | the client aborted or timed out; in a TCP log, before it reached a server |
    /// | AWS Application, Classic and Network Load Balancers | request or connection | response | the status is 460 (Application) |
    /// | JMeter's CSV | sample, without sub-samples and transactions | response | reading timed out |
    /// | k6's CSV and JSON | request | response, with the time to connect | the request timed out, or a call of gRPC passed its deadline |
    /// | `pgbench --log` | transaction | response; with `--rate` also wait and service | it was skipped |
    /// | Jaeger's and Zipkin's JSON | trace | response | |
    ///
    /// Two programs record series of measurements instead of requests:
    ///
    /// - Locust's history has a row for each moment (`time`), and its statistics have a row for each
    ///   kind of request (`request`). Both have the columns `rate (1/s)` and `response (s)`.
    /// - The result of a Prometheus query has a row for each sample, with `time`, `value` and the
    ///   labels, and with `rate (1/s)` for a counter. If the metric's name gives a unit, `value` is
    ///   called `value (s)` or `value (bytes)`.
    ///
    /// HAProxy's custom `log-format`, Traefik's JSON, Envoy's logs, Docker's JSON wrapper, JMeter's XML,
    /// Gatling's text logs and pgbench's aggregated logs are refused, and the error says what to do
    /// instead. OTLP is not read.
    ///
    /// # Fields that need care
    /// - If `$msec` was added to nginx's default format, it is recognised provided that it has the key
    ///   `msec=` or lies within the second of `$time_local`.
    /// - If Apache logs both `%s` and `%>s`, `status` is the final status, and the other is called
    ///   `original_status`.
    /// - Caddy's own messages are left out. Caddy also logs the status 0 if no handler has responded.
    ///   Its log does not state the `duration_format`, so whole numbers are taken as milliseconds or
    ///   nanoseconds by their size, and refused if both are plausible.
    /// - JMeter's results may have been saved by a spreadsheet, with separators between thousands. They
    ///   are refused if `1.237` can also be a fraction, or if the spreadsheet has rounded the times.
    /// - In k6's output, a call of gRPC has `failed` unless its status is 0.
    /// - If HAProxy's termination state shows that the server or the proxy broke off, as `sD` and `PH`
    ///   do, the request has `failed` whatever its status. A denied request (`PR`, `PT`) is judged by
    ///   its status. With `option logasap`, you get a warning that the times are too short.
    /// - For WebSockets and gRPC on an Application Load Balancer, the response time runs from
    ///   `request_creation_time` to `time`, with a warning.
    /// - The TCP and SSL listeners of a Classic Load Balancer time only the set-up, so their rows have
    ///   no response time, and you get a warning.
    /// - k6's `http_req_blocked`, which includes connecting and TLS, is added to `http_req_duration`.
    ///   It is also kept as `time_to_connect`, in ms.
    ///
    /// # Several files
    /// A folder with its subfolders, or a pattern, is read as one table in the order of arrival. The
    /// last column, `file`, says where each row comes from. In a pattern, `*` stands for any part of
    /// one name, and `**` for any number of folders. The lines below the table name the files that were
    /// read and those that were left out; a list of more than 12 is shortened.
    ///
    /// - Empty and hidden files, READMEs, `.md` files and links to folders are left out. So is a file
    ///   whose whole text is the beginning of another file, such as a compressed copy.
    /// - A file in no known format, such as `error.log`, is left out with a warning.
    /// - If two files have more than a tenth of their rows in common, both are read, with a warning.
    /// - A field that only some files have is missing in the other rows.
    /// - Logs of different formats are refused, because they may count the same requests. Choose
    ///   between them with a pattern or with [`LogFile::format`].
    /// - A damaged log is refused, and the error names the file.
    ///
    /// # Errors
    /// If a file cannot be read, is in no known format, or has many lines in another format; if a
    /// folder has no log, or logs of different formats.
    pub fn read_log(path: impl AsRef<Path>) -> Result<Self, ReadError> {
        LogFile::new(path).read()
    }
}

impl ReadTable for LogFile {
    fn read(&self) -> Result<Table, ReadError> {
        Ok(Table { is_log: true, ..Table::from_reading(self.reading()?) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What `read` makes of a file with this text.
    fn with_file<T>(name: &str, text: &str, read: impl Fn(&Path) -> T) -> T {
        let path = std::env::temp_dir().join(format!("pillars-{name}-{}", std::process::id()));
        std::fs::write(&path, text).unwrap();
        let result = read(&path);
        std::fs::remove_file(path).unwrap();
        result
    }

    #[test]
    fn the_advice_on_json_gives_the_standard_columns() {
        for (start, duration, more, per_second) in [
            ("StartUTC", "Duration", r#"250000000, "DownstreamStatus": 200"#, 1e9),
            ("start_time", "duration", r#"250, "response_flags": "-""#, 1e3),
        ] {
            let line =
                format!(r#"{{"{start}": "2026-03-02T09:00:00.500000000Z", "{duration}": {more}}}"#);
            let refusal =
                with_file(start, &line, |path| Table::read_log(path).err().unwrap().to_string());
            let advice = format!(
                "Table::read_json_lines(path)?.derive(\"arrival\", |row| row.time(\"{start}\"))\
                 .derive(\"response (s)\", |row| row.number(\"{duration}\") / {per_second:e})"
            );
            assert!(refusal.contains(&advice), "{refusal}");
            let table = with_file(start, &line, |path| Table::read_json_lines(path).unwrap())
                .derive("arrival", |row| row.time(start))
                .derive("response (s)", |row| row.number(duration) / per_second);
            assert_eq!(table.times("arrival"), [1_772_442_000.5]);
            assert_eq!(table.column("response (s)"), [0.25]);
        }
    }

    #[test]
    fn the_advice_on_websockets_drops_them() {
        let line = |kind| {
            format!(
                "{kind} 2026-03-02T09:00:02Z app/a/1 192.0.2.1:1 10.0.0.1:80 0 0.5 0 200 200 9 9 \"GET / HTTP/1.1\"\n"
            )
        };
        let lines = ["ws", "https", "wss"].map(line).concat();
        let log = with_file("sockets", &lines, |path| Table::read_log(path).unwrap());
        assert!(log.notes()[1].contains(r#".filter(|row| !row.text("type").starts_with("ws"))"#));
        assert_eq!(
            log.filter(|row| !row.text("type").starts_with("ws")).column("response (s)"),
            [0.5]
        );
    }
}
