//! Logs whose programs had unusual settings, or which an editor or a spreadsheet has saved again.

use super::reads;
use crate::testing::{check, file, told};
use crate::{CsvFile, LogFile};

#[test]
fn every_sample_reads_alike_with_any_line_end() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/logs/tests/samples");
    let paths = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let (copy, mut readable) = (file(""), 0);
    for path in paths {
        let text = std::fs::read_to_string(&path).unwrap().replace("\r\n", "\n");
        let read = |end: &str| {
            std::fs::write(&copy, text.replace('\n', end)).unwrap();
            told(LogFile::new(&copy).reading())
        };
        assert_eq!([read("\r"), read("\r\n")], [read("\n"), read("\n")], "{path:?}");
        readable += usize::from(read("\n").starts_with("Read as"));
    }
    assert!(readable >= 12, "{readable}");
}

#[test]
fn line_ends_may_be_mixed() {
    let line = |at: usize| format!("0 {at} 1200 0 1772442000 1234{}", ["\r", "\n", "\r\n"][at % 3]);
    reads((0..60_000).map(line).collect::<String>(), &["60000 rows", "0 warnings"]);
}

/// JMeter's results with these values of `timeStamp`, `elapsed` and `success`.
fn jmeter(separator: &str, rows: &[[&str; 3]]) -> String {
    let line = |row: &[&str; 3]| row.join(separator) + "\n";
    [["timeStamp", "elapsed", "success"]].iter().chain(rows).map(line).collect()
}

#[test]
fn jmeter_with_separators_between_thousands() {
    let log = |separator, [one, other]: [&str; 2]| {
        jmeter(separator, &[["1772442000000", one, "true"], ["1772442009000", other, "true"]])
    };
    for (separator, elapsed, seconds) in [
        (";", ["1.237", "1.274"], "1.237 1.274"),
        (";", ["1.000", "250"], "1.0 0.25"),
        (";", ["1,237", "1,274"], "1.237 1.274"),
        (";", ["1.237,0", "250,0"], "1.237 0.25"),
        (";", ["1 237", "1 274"], "1.237 1.274"),
        (";", ["1'237", "250"], "1.237 0.25"),
        ("\t", ["12.500", "250"], "12.5 0.25"),
        (",", ["1.237", "250"], "1.237 0.25"),
        (",", ["\"1,237\"", "\"1,274\""], "1.237 1.274"),
        (",", ["1237.0", "250.0"], "1.237 0.25"),
        (",", ["1.237", "0.860"], "0.001237 0.00086"),
    ] {
        reads(log(separator, elapsed), &[&format!("response (s): {seconds}\n"), "0 warnings"]);
    }
    reads(log(",", ["1.237", "1.274"]), &["refused", "`elapsed`, `1.237` can mean"]);
    reads(log(";", ["250.000", "12.000"]), &["refused", "`250.000` can mean"]);

    let headless =
        "1772442000000;1.237;a;200;OK;t;text;true\n1772442009000;250;a;200;OK;t;text;true\n";
    reads(headless, &["response (s): 1.237 0.25\n"]);
}

#[test]
fn jmeter_with_other_changes_by_a_spreadsheet() {
    let rows = [["1.772.442.000.000", "5", "WAHR"], ["1.772.442.000.700", "5", "FALSCH"]];
    let arrivals = "arrival: 2026-03-02 09:00:00 2026-03-02 09:00:00.7\n";
    reads(jmeter(";", &rows), &[arrivals, "failed: 0 1\n"]);
    reads(
        jmeter(";", &[["1772442000000", "5", "0"], ["1772442000700", "5", "1"]]),
        &["failed: 1 0\n"],
    );
    reads(jmeter(";", &[["1772442000000", "5", "EPÄTOSI"]]), &["refused", "`EPÄTOSI`"]);
    for (separator, rounded) in [(";", "1,77244E+12"), (",", "1.77244E+12")] {
        reads(jmeter(separator, &[[rounded, "5", "true"]; 2]), &["refused", "has rounded"]);
    }
}

#[test]
fn k6_with_decimal_commas() {
    let log = "metric_name;timestamp;metric_value\n\
               http_req_duration;1772442010;12,5\nhttp_req_duration;1772442011;1.237\n";
    reads(log, &["response (s): 0.0125 1.237\n"]);
}

#[test]
fn a_call_of_grpc_fails_with_any_status_but_0() {
    let points = [("grpc", 0), ("grpc", 14), ("grpc", 4), ("grpc", 5), ("http", 200)];
    let csv =
        points.map(|(kind, status)| format!("{kind}_req_duration,1772442010,12.5,{status}\n"));
    let json = points.map(|(kind, status)| {
        format!(
            "{{\"metric\":\"{kind}_req_duration\",\"type\":\"Point\",\"data\":{{\"time\":\"2026-03-02T09:00:10Z\",\
             \"value\":12.5,\"tags\":{{\"status\":\"{status}\"}}}}}}\n"
        )
    });
    for log in
        ["metric_name,timestamp,metric_value,status\n".to_owned() + &csv.concat(), json.concat()]
    {
        reads(log, &["abandoned: 0 0 1 0 0\nfailed: 0 1 1 1 0\nstatus: 0 14 4 5 200\n"]);
    }
}

#[test]
fn pgbench_with_detailed_failures() {
    let latencies = ["900", "other", "other", "deadlock", "serialization"];
    for end in ["", " 1500", " 1500 0"] {
        let log = latencies.map(|latency| format!("0 1 {latency} 0 1772442000 5000{end}\n"));
        reads(log.concat(), &["5 rows", "failed: 0 1 1 1 1\n"]);
    }
}

#[test]
fn caddy_with_each_format_of_durations() {
    let log = |durations: [&str; 3]| {
        let line = |duration| {
            format!(
                "{{\"ts\":1772442100.5,\"logger\":\"http.log.access\",\"duration\":{duration},\"status\":200,\
                 \"resp_headers\":{{}}}}\n"
            )
        };
        durations.map(line).concat()
    };
    for durations in [
        ["0.02", "62.5", "2"],
        ["20", "62500", "2000"],
        ["20000000", "62500000000", "2000000000"],
        ["\"20ms\"", "\"1m2.5s\"", "\"2s\""],
    ] {
        let arrival = "arrival: 2026-03-02 09:01:40.48 2026-03-02 09:00:38 ";
        reads(log(durations), &[arrival, "response (s): 0.02 62.5 2.0\n", "0 warnings"]);
    }
    reads(log(["\"350µs\"", "\"0s\"", "\"soon\""]), &["response (s): 0.00035 0.0 _\n"]);
    reads(log(["30000", "41000", "52000"]), &["refused", "milliseconds or nanoseconds"]);
}

#[test]
fn the_two_readers_do_not_send_the_user_to_each_other() {
    let request = "REQUEST\t\thome\t1772442000100\t1772442000350\tOK\t \n";
    let user = "USER\tshop\tSTART\t1772442000000\n";
    let gatling = format!(
        "RUN\tShop\tshop\t1772442000000\t \t3.9.5\n{user}{request}{user}{}",
        request.repeat(3)
    );
    reads(&gatling, &["refused", "Gatling", "grep ^REQUEST", "!read_csv"]);
    let requests = file(request.repeat(3));
    check(
        CsvFile::new(requests.path()).without_header().reading(),
        &["1772442000350 1772442000350"],
    );

    let unknown = file("a,b\n1,2\n3,4\n5,6,7\n8,9\n");
    check(LogFile::new(unknown.path()).reading(), &["refused", "read_csv"]);
    check(CsvFile::new(unknown.path()).reading(), &["refused", "!read_log"]);
}
