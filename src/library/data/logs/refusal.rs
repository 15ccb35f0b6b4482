//! What to do with a file that is in none of the formats.

use super::formats::{FORMATS, has_keys, is_json};
use super::kind::{is_digits, moment, since_1970};
use super::recognise;
use crate::limits::FIELDS;

pub const HAPROXY: &str = "replace `log-format` in its configuration by `option httplog` or `option tcplog`, \
                           whose logs `Table::read_log` reads";

/// Apache's directives can describe the default formats of Envoy and of Istio.
pub const ENVOY: &str = "read its default format with `LogFile::new(path).log_format(r#\"[%{iso}t] \"%r\" %>s \
                         %{flags}i %I %O %{ms}T %{others}i\"#).read()`";

/// Why a file that begins with `sample` is refused. `named` is the format that the user has chosen.
pub fn reason(sample: &str, named: Option<&str>) -> String {
    let is_of_other_format =
        named.is_some() && recognise::best(&Vec::from_iter(&FORMATS), sample, false).is_some();
    program(sample).filter(|_| !is_of_other_format).unwrap_or_else(|| match named {
        Some(name) => {
            format!("is not in the format `{name}`: leave out `.format`, or give a `log_format`")
        }
        None => general(sample),
    })
}

/// The advice for a log of a known program in a format that is not read.
pub fn program(sample: &str) -> Option<String> {
    let lines = || sample.lines().take(500);
    let words: Vec<&str> = lines().next()?.split(' ').take(6).collect();
    let has_interval = words[0].parse().ok().and_then(since_1970).is_some();
    let as_json = |start: &str, duration: &str, per_second: &str| {
        format!(
            "read it with `Table::read_json_lines(path)?.derive(\"arrival\", |row| row.time(\"{start}\"))\
             .derive(\"response (s)\", |row| row.number(\"{duration}\") / {per_second})`"
        )
    };
    Some(if sample.starts_with('<') && sample.contains("<testResults") {
        "has JMeter's results as XML: run JMeter with -Jjmeter.save.saveservice.output_format=csv, or save them \
         as CSV from a listener"
            .to_owned()
    } else if has_interval && words.len() == 6 && words.iter().all(|word| is_digits(word)) {
        "is an aggregated log of pgbench, which has no single transactions: run pgbench with --log but without \
         --aggregate-interval, or read the sums with `Table::read_csv`"
            .to_owned()
    } else if lines().any(|line| line.starts_with("RUN\t")) && sample.contains("\nUSER\t") {
        "is a log of Gatling, whose lines have different fields: keep its requests with \
         `grep ^REQUEST simulation.log > requests.tsv`, and read those with \
         `CsvFile::new(\"requests.tsv\").without_header().read()`"
            .to_owned()
    } else if has_keys(sample, &["log", "stream", "time"]) {
        "has each line wrapped in Docker's JSON: unwrap them with `jq -j .log FILE > access.log`, and read that file"
            .to_owned()
    } else if has_keys(sample, &["StartUTC|DownstreamStatus|RouterName"]) {
        let advice = as_json("StartUTC", "Duration", "1e9");
        format!(
            "is an access log of Traefik in JSON: {advice}, or run Traefik with --accesslog.format=common"
        )
    } else if has_keys(sample, &["start_time", "response_flags|upstream_host|upstream_cluster"]) {
        format!("is an access log of Envoy in JSON: {}", as_json("start_time", "duration", "1e3"))
    } else if lines().any(is_of_envoy) {
        format!("is an access log of Envoy: {ENVOY}")
    } else if lines().any(is_of_haproxy) {
        format!("is a log of HAProxy without a request in a standard format: {HAPROXY}")
    } else {
        return None;
    })
}

/// Whether a line begins like `[2026-03-02T09:00:00.000Z] "GET`.
fn is_of_envoy(line: &str) -> bool {
    let time = line.strip_prefix('[').and_then(|rest| rest.split_once("Z] \""));
    time.is_some_and(|(time, _)| moment(time).is_some())
}

/// Whether a line has HAProxy's tag in syslog, the names of its timers, or its form of a time.
fn is_of_haproxy(line: &str) -> bool {
    let marks = ["haproxy[", "haproxy:", " haproxy ", "\"Ta\"", "\"Tw\"", " Ta=", " Tw="];
    let is_time = |word: &str| {
        word.len() == 24
            && word.as_bytes()[2] == b'/'
            && word.as_bytes()[20] == b'.'
            && moment(word).is_some()
    };
    marks.iter().any(|mark| line.contains(mark)) || line.split([' ', '[', ']', '"']).any(is_time)
}

fn general(sample: &str) -> String {
    if is_json(sample) {
        "is JSON, but not in a known format of logs: read it with `Table::read_json_lines`, or give nginx's \
         format with `LogFile::new(path).log_format(\"…\").read()`"
            .to_owned()
    } else if sample.lines().next().is_some_and(|line| line.split_whitespace().count() > FIELDS) {
        format!(
            "has more than {FIELDS} fields in its first line, which is the limit for a log: read a table with `Table::read_csv`"
        )
    } else {
        "is not in a known format of logs: give the format of nginx or Apache with \
         `LogFile::new(path).log_format(\"…\").read()`, or read a table with `Table::read_csv`"
            .to_owned()
    }
}
