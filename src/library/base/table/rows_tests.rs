//! Tests of filters and derived columns.

use super::*;
use std::panic::{AssertUnwindSafe, catch_unwind};

fn log() -> Table {
    Table::new("")
        .texts("label", &["home", "cart", "home", ""])
        .with("ms", Arc::new(vec![Some(80i64), Some(120), None, Some(300)]))
        .with("error", Arc::new(vec![None, Some(1050i64), None, None]))
        .texts("ok", &["true", "FALSE", "true", "true"])
}

/// The message with which something panics.
pub(in crate::table) fn refusal<T: std::fmt::Debug>(action: impl FnOnce() -> T) -> String {
    *catch_unwind(AssertUnwindSafe(action)).unwrap_err().downcast::<String>().unwrap()
}

#[test]
fn a_filter_counts_what_it_drops() {
    let home = log().filter(|row| row.text("LABEL") == "home" && row.is_true("ok"));
    assert_eq!(home.rows(), 2);
    assert_eq!(home.notes, ["A filter by `label` and `ok` dropped 2 of 4 rows."]);
    assert!(log().filter(|_| true).notes.is_empty());
    assert!(home.filter(|row| row.has("ms")).by("label", "ms").notes.is_empty());
}

#[test]
fn a_missing_value_satisfies_neither_a_condition_nor_its_opposite() {
    for (wanted, kept) in [(true, vec![120.0, 300.0]), (false, vec![80.0])] {
        let table = log().filter(|row| (row.number("ms") > 100.0) == wanted);
        assert_eq!(table.column("ms"), kept);
        assert!(
            table.notes[1].contains("1 of 4 rows that have no value in `ms`"),
            "{:?}",
            table.notes
        );
    }
    let asked = log().filter(|row| !row.has("ms") || row.number("ms") > 100.0);
    assert_eq!((asked.rows(), asked.notes.len()), (3, 1));
}

#[test]
fn what_is_derived_from_a_missing_value_is_missing() {
    let table = log()
        .derive("least", |row| row.number("ms").max(100.0))
        .derive("slow", |row| row.number("ms") > 100.0)
        .derive("size", |row| if row.number("ms") > 100.0 { "L" } else { "S" })
        .derive("path", |row| format!("/{}", row.text("label")))
        .derive("same", |row| row.text("label"))
        .derive("letters", |row| row.text("label").len())
        .derive("code", |row| row.has("error").then_some(1));
    let expected = [
        ("least", ["100", "120", "", "300"]),
        ("slow", ["0", "1", "", "1"]),
        ("size", ["S", "L", "", "L"]),
        ("path", ["/home", "/cart", "/home", "/"]),
        ("same", ["home", "cart", "home", ""]),
        ("letters", ["4", "4", "4", "0"]),
        ("code", ["", "1", "", ""]),
    ];
    for (name, values) in expected {
        assert_eq!(table.text_column(name), values, "{name}");
    }
    assert_eq!(
        table.notes[0],
        "`least` was derived without a value in 1 of 4 rows, for lack of `ms`."
    );
    assert!(refusal(|| table.column("least")).contains("`.complete_in(&[\"least\"])`"));
}

#[test]
fn a_derived_column_replaces_one_of_its_name() {
    let table = log().derive("ms", |row| row.number("ms") / 1000.0).complete_in(&["ms"]);
    assert_eq!((table.columns.len(), table.column("ms")), (4, vec![0.08, 0.12, 0.3]));
}

#[test]
fn incomplete_rows_are_counted_with_their_columns() {
    let table = log().complete_in(&["ms", "ok", "label"]);
    assert_eq!(table.column("ms"), [80.0, 120.0]);
    assert_eq!(table.notes, ["Dropped 2 of 4 rows that have no value in `ms` or `label`."]);
    let table = log().complete();
    assert_eq!(table.column("ms"), [120.0]);
    assert!(
        table.notes[0].starts_with("Dropped 3 of 4 rows that have no value in `ms` or `error`;")
    );
    assert_eq!(table.complete().notes.len(), 1);
}

#[test]
fn columns_are_chosen_in_the_order_given() {
    let table = log().select(&["OK", "label"]);
    assert_eq!(table.columns.iter().map(|(name, _)| name).collect::<Vec<_>>(), ["ok", "label"]);
}

#[test]
fn a_wrong_name_or_type_is_named() {
    let refuses = |condition: fn(&Row) -> bool, words: &str| {
        let message = refusal(|| log().filter(condition));
        assert!(message.contains(words), "{message}");
    };
    refuses(|row| row.has("s"), "row.has: there is no column `s`; the columns are label, ms");
    refuses(
        |row| row.number("label") > 0.0,
        "not numbers: row 1 is `home`; use `row.text(\"label\")`",
    );
    refuses(|row| row.text("ms") == "80", "not texts: row 1 is `80`; use `row.number(\"ms\")`");
    refuses(|row| row.is_true("ms"), "not truth values: row 1 is `80`");
}
