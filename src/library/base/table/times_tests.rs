//! Tests of times in columns of numbers and texts.

use super::super::rows::tests::refusal;
use super::*;
use pillars_data::written_time;

/// 2 March 2026, 09:00 UTC.
const NINE: f64 = 1_772_442_000.0;
const MIDNIGHT: f64 = NINE - 9.0 * 3600.0;

fn integers(values: &[i64]) -> Table {
    Table::new("").with("at", Arc::new(values.to_vec()))
}

fn texts(values: &[&str]) -> Table {
    Table::new("").texts("at", values)
}

#[track_caller]
fn refuses(table: &Table, words: &[&str]) {
    let message = refusal(|| table.times("at"));
    assert!(words.iter().all(|word| message.contains(word)), "{message}");
}

#[test]
fn integers_that_spell_dates() {
    for (values, expected) in [
        ([20_260_302, 20_260_303], [MIDNIGHT, MIDNIGHT + DAY]),
        ([13_032_026, 2_032_026], [MIDNIGHT + 11.0 * DAY, MIDNIGHT]),
        ([202_603_020_900, 202_603_020_901], [NINE, NINE + 60.0]),
        ([260_302_090_000, 260_302_090_100], [NINE, NINE + 60.0]),
        ([20_260_302_085_959, 20_260_302_090_100], [NINE - 1.0, NINE + 60.0]),
        ([20_260_302_090_000_000, 20_260_302_090_000_125], [NINE, NINE + 0.125]),
    ] {
        assert_eq!(integers(&values).times("at"), expected, "{values:?}");
    }
    let floats = Table::new("").numbers("at", &[20_260_302_090_000.0, 20_260_302_090_001.5]);
    assert_eq!(floats.times("at"), [NINE, NINE + 1.5]);
}

#[test]
fn counts_stay_counts() {
    for values in [[0, 30], [900, 1000], [100_000, 120_000], [915_148_800, 1_772_442_000]] {
        assert_eq!(integers(&values).times("at"), values.map(|value| value as f64));
    }
    assert_eq!(integers(&[0, 1_772_442_000_500]).times("at"), [0.0, NINE + 0.5]);
    assert!(integers(&[]).times("at").is_empty());
}

#[test]
fn two_plausible_readings_are_refused_until_a_format_decides() {
    refuses(&integers(&[260_302, 260_303]), &["`260302`", "\"%y%m%d\"", "\"s\""]);
    refuses(&integers(&[2_026_030_209]), &["`2026030209`", "\"%Y%m%d%H\"", "\"s\""]);
    refuses(&integers(&[201_203_020_900]), &["\"%Y%m%d%H%M\"", "\"%y%m%d%H%M%S\""]);
    refuses(&integers(&[11_122_026]), &["\"%d%m%Y\"", "\"%m%d%Y\""]);
    let clock: Vec<i64> =
        (0..20).map(|step| 81_000 + step * 17 / 60 * 100 + step * 17 % 60).collect();
    refuses(&integers(&clock), &["`81000`", "\"%H%M%S\""]);
    assert_eq!(integers(&clock).times_as("at", "%H%M%S")[4], 29_468.0);
    assert_eq!(integers(&[260_302]).times_as("at", "%y%m%d"), [MIDNIGHT]);
    assert_eq!(integers(&[101]).times_as("at", "%y%m%d"), [946_684_800.0]);
    assert_eq!(integers(&[260_302]).times_as("at", "ms"), [260.302]);
}

#[test]
fn mixed_units_and_wrong_dates_are_refused() {
    refuses(&integers(&[1_772_442_000, 1_772_442_001_000]), &["mix units", "row 1", "row 2"]);
    refuses(&integers(&[1_772_442_000_000_000, 1_772_442_001_000]), &["mix units"]);
    refuses(&integers(&[20_260_302, 20_260_230]), &["row 2 is `20260230`"]);
    refuses(&integers(&[202_603_020_900, 0]), &["row 2 is `0`"]);
    refuses(&integers(&[20_261_302_090_000]), &["no plausible time", "20261302090000"]);
    let gaps = Table::new("").with("at", Arc::new(vec![Some(20_260_302i64), None]));
    refuses(&gaps, &["1 of 2 rows", "complete_in(&[\"at\"])"]);
    assert_eq!(gaps.filter(|row| row.time("at") == MIDNIGHT).rows(), 1);
}

#[test]
fn texts_with_times() {
    for (text, expected) in [
        ("8:10:05", 29_405.0),
        ("08:10", 29_400.0),
        ("8:10:05,25", 29_405.25),
        ("12:00:05 AM", 5.0),
        ("12:00:05.5pm", 43_205.5),
        ("100:00:01", 360_001.0),
        ("20260302T090000Z", NINE),
        ("20260302-100000+0100", NINE),
        ("20260302 09:00:00", NINE),
        ("2026-03-02T03:30:00-05:30", NINE),
        ("20260302090000500000", NINE + 0.5),
    ] {
        assert_eq!(texts(&[text]).times("at"), [expected], "{text}");
    }
    for text in ["45:10", "12:34.5", "8:61:00", "13:00 PM", "2026-02-29", "1.2.10", "260302", "é"]
    {
        refuses(&texts(&[text]), &["not dates or times", text]);
    }
    refuses(&texts(&["8:10:05", "soon"]), &["row 2 is `soon`"]);
}

#[test]
fn several_days_are_not_folded_into_one() {
    let ways_out = ["derive_times", ".times_as(\"at\", \"%T\")"];
    refuses(&texts(&["23:59:30", "0:00:33"]), &ways_out);
    refuses(&texts(&["0:00:33", "0:00:01", "23:59:30"]), &ways_out);
    assert_eq!(texts(&["8:00:05", "8:00:01"]).times("at"), [28_805.0, 28_801.0]);
    let calls = texts(&["8:10:05", "8:11:08"]);
    for name in ["date", "opened"] {
        assert_eq!(calls.clone().counts(name, &[260_302; 2]).times("at"), [29_405.0, 29_468.0]);
        let days = calls.clone().counts(name, &[260_302, 260_303]);
        refuses(&days, &["has several dates", name]);
        let joined = days.derive_times("arrival", &[(name, "%y%m%d"), ("at", "%T")]);
        assert_eq!(joined.times("arrival"), [MIDNIGHT + 29_405.0, MIDNIGHT + DAY + 29_468.0]);
        assert_eq!(joined.text_column("arrival")[0], "2026-03-02 08:10:05");
        let twice = refusal(|| joined.derive_times("x", &[(name, "%y%m%d"), ("arrival", "%T")]));
        assert!(twice.contains("both contain dates"), "{twice}");
    }
}

#[test]
fn the_times_of_syslog_need_a_year() {
    let log = texts(&["Mar  2 09:00:00"]);
    refuses(&log, &["has no year", "\"%Y %b %d %T\""]);
    let log = log.derive("at", |row| format!("2026 {}", row.text("at")));
    assert_eq!(log.times_as("at", "%Y %b %d %T"), [NINE]);
}

#[test]
fn a_wrong_format_is_named() {
    for (format, words) in [
        ("yymmdd", "is not a format"),
        ("%y%Q", "is not a format"),
        ("%m%d", "only part of a date"),
        ("%Y%m%d", "row 1 is `260302`"),
    ] {
        let message = refusal(|| texts(&["260302"]).times_as("at", format));
        assert!(message.contains(words), "{message}");
    }
}

#[test]
fn spelled_dates_agree_with_the_calendar() {
    let seconds: Vec<i64> = (0..4000).map(|step| step * 1_000_003).collect();
    let spell =
        |at: &i64| written_time(at * 1_000_000, true).replace(['-', ' ', ':'], "").parse().unwrap();
    let spelled: Vec<i64> = seconds.iter().map(spell).collect();
    assert!(
        integers(&spelled).times("at").iter().zip(seconds).all(|(read, at)| *read == at as f64)
    );
}

#[test]
fn the_name_of_a_column_may_give_its_unit() {
    let times = |name: &str, values: &[f64]| Table::new("").numbers(name, values).times(name);
    for (names, value) in [
        (
            &["elapsed_ms", "elapsedMs", "Elapsed [ms]", "ms_since_start", "t (msec)", "ms"][..],
            90e3,
        ),
        (&["took_us", "took (µs)", "durationMicros"], 90e6),
        (&["latency_ns", "NANOS"], 90e9),
        (&["wait (min)", "wait_minutes"], 1.5),
        (&["uptime_h", "hours"], 0.025),
        (&["elapsed_s", "seconds_min", "items", "us_east", "terms", "d"], 90.0),
    ] {
        for name in names {
            assert_eq!(times(name, &[0.0, value]), [0.0, 90.0], "{name}");
        }
    }

    // By their size alone, these would be a date and seconds since 1970.
    assert_eq!(times("elapsed_ms", &[260_302.0]), [260.302]);
    assert_eq!(times("elapsed_ns", &[1.5e9]), [1.5]);
    assert_eq!(times("timestamp_ms", &[NINE * 1e3]), [NINE]);
    assert_eq!(times("timestamp_s", &[NINE * 1e3]), [NINE]);
    assert_eq!(times("msec", &[NINE + 0.25]), [NINE + 0.25]);
    for (name, value) in [("timestamp_ms", NINE), ("latency_min", 2.0)] {
        assert!(refusal(|| times(name, &[value])).contains("two ways"), "{name}");
    }
}

#[test]
fn the_intervals_of_a_summary_are_not_converted_twice() {
    let table = Table::new("").numbers("at_ms", &[500.0, 12_000.0]).numbers("size", &[1.0, 2.0]);
    let summary = table.over_time("at_ms", 10.0, "size");
    assert_eq!([summary.column("at_ms"), summary.times("at_ms")], [[0.0, 10.0]; 2]);
}
