//! Tests of tables, in their own file to keep that module short.

use super::*;

fn html(value: &dyn Rich) -> String {
    value.bundle().text("text/html").unwrap().to_owned()
}

#[test]
fn groups_of_numbers_are_those_of_their_texts() {
    let mut random = crate::tools::sim::Rng::new(1, 0, "groups");
    let odd = [f64::NAN, -f64::NAN, 0.0, -0.0, -3.5, 123_456_789.25, 123_456_789.5];
    let key = |_| odd.get(random.below(20)).copied().unwrap_or_else(|| random.below(300) as f64);
    let keys: Vec<f64> = (0..5000).map(key).collect();
    let values: Vec<f64> = (0..5000).map(|_| random.uniform()).collect();
    let mut expected = std::collections::BTreeMap::<String, Vec<f64>>::new();
    for (key, value) in keys.iter().zip(&values) {
        expected.entry(key.to_string()).or_default().push(*value);
    }

    let by = Table::new("").numbers("key", &keys).numbers("ms", &values).by("key", "ms");
    assert_eq!(by.rows(), expected.len());
    let (means, medians) = (by.column("mean"), by.column("median"));
    for (row, (key, group)) in expected.iter_mut().enumerate() {
        assert_eq!(by.named("", "key").value(row), Value::Text(key));
        assert_eq!(means[row], group.iter().sum::<f64>() / group.len() as f64);
        group.sort_by(f64::total_cmp);
        let middle = (group[(group.len() - 1) / 2] + group[group.len() / 2]) / 2.0;
        assert!((medians[row] - middle).abs() < 1e-15);
    }
}

#[test]
fn a_table_in_both_forms() {
    let table =
        Table::new("waits").texts("queue", &["M/M/1", "M/M/4"]).numbers("Wq", &[4.0, 0.746]);
    assert_eq!(
        table.bundle().text("text/plain"),
        Some("waits\nqueue     Wq\n─────  ─────\nM/M/1  4.000\nM/M/4  0.746")
    );
    let html = html(&table);
    for part in [
        "<caption",
        "<th scope=\"col\" style=\"text-align:right",
        "font-weight:normal\">M/M/1</th>",
        ">0.746</td>",
    ] {
        assert!(html.contains(part), "{part} in {html}");
    }
    assert!(!html.contains("color:"), "themes decide: {html}");
}

#[test]
fn a_quantity_stays_on_one_line_but_its_header_and_other_text_may_wrap() {
    let cells = ["50 %", "3.1 ± 0.2", "3 failures in a row"];
    let html = html(&Table::new("").texts("2 cases", &cells));
    let unbroken = html.split("white-space:nowrap").skip(1);
    let unbroken: Vec<_> = unbroken.filter_map(|rest| rest.split(['>', '<']).nth(1)).collect();
    assert_eq!(unbroken, cells[..2]);
}

#[test]
fn only_a_table_that_is_too_wide_for_a_phone_has_a_scroll_hint() {
    let has_hint = |columns: usize| {
        let add = |table: Table, column| table.numbers(&format!("latency {column}"), &[1.0]);
        html(&(0..columns).fold(Table::new(""), add)).contains("scroll to see")
    };
    assert_eq!([3, 8].map(has_hint), [false, true]);
}

#[test]
fn long_tables_say_what_they_leave_out() {
    let values: Vec<f64> = (0..1000).map(f64::from).collect();
    let table = Table::new("").numbers("n", &values);
    let html = html(&table);
    assert_eq!(html.matches("<tr>").count(), 21, "20 rows and the note");
    assert!(html.contains("… 980 of 1,000 rows left out"));
    assert!(table.bundle().text("text/plain").unwrap().ends_with("… 980 of 1,000 rows left out"));
    assert!(!self::html(&table.limit(1000)).contains("left out"));
}

#[test]
fn thousands_are_marked_in_a_column_that_has_long_numbers() {
    let table = Table::new("").counts("sent", &[1206405, 1000]).numbers("s", &[1234.5, 1.0]);
    let html = html(&table);
    for shown in [">1,206,405<", ">1,000<", ">1234.5<"] {
        assert!(html.contains(shown), "{shown} in {html}");
    }
}

#[test]
fn a_number_is_shown_as_zero_if_it_is() {
    let table = Table::new("").numbers("none", &[-0.0, 1.0]).numbers("rare", &[0.0, 2e-13]);
    assert_eq!(
        table.bundle().text("text/plain"),
        Some("none       rare\n────  ─────────\n   0          0\n   1  2.000e-13")
    );
}

#[test]
fn an_empty_table_is_still_a_table() {
    assert!(html(&Table::new("nothing")).contains("<caption"));
    assert_eq!(Table::new("").numbers("n", &[]).rows(), 0);
}

#[test]
fn a_column_of_numbers_is_handed_back() {
    let table = Table::new("").counts("n", &[1, 2]).numbers("x", &[0.5, 1.5]);
    assert_eq!((table.column("n"), table.column("x")), (vec![1.0, 2.0], vec![0.5, 1.5]));
}

#[test]
#[should_panic(expected = "there is no column `y`; the columns are n, x")]
fn a_missing_column() {
    Table::new("").counts("n", &[1, 2]).numbers("x", &[0.5, 1.5]).column("y");
}

#[test]
#[should_panic(expected = "`s` contains str, not numbers")]
fn a_column_of_texts_is_not_numbers() {
    Table::new("").texts("s", &["1"]).column("s");
}

#[test]
#[should_panic(expected = "the column `b` has 1 rows, but the columns before it have 2")]
fn columns_are_equally_long() {
    let _ = Table::new("").numbers("a", &[1.0, 2.0]).numbers("b", &[1.0]);
}

#[test]
#[should_panic(expected = "two columns called `a`")]
fn columns_have_names_of_their_own() {
    let _ = Table::new("").numbers("a", &[1.0]).numbers("a", &[2.0]);
}

#[test]
fn a_column_is_summed_up() {
    let log = Table::new("")
        .texts("server", &["a", "b", "a", "b"])
        .numbers("time", &[0.0, 30.0, 70.0, 80.0])
        .numbers("took", &[1.0, 2.0, 3.0, 6.0]);
    let by = log.by("server", "took");
    assert_eq!((by.column("count"), by.column("mean")), (vec![2.0, 2.0], vec![2.0, 4.0]));
    let over = log.over_time("time", 60.0, "took");
    assert_eq!((over.column("time"), over.column("median")), (vec![0.0, 60.0], vec![1.5, 4.5]));
    assert_eq!([0.0, 0.5, 1.0].map(|part| log.quantile("took", part)), [1.0, 2.5, 6.0]);
}

#[test]
fn times_may_be_logged_as_numbers() {
    for unit in [1.0, 1e3, 1e6, 1e9] {
        let log = Table::new("").numbers("time", &[1_772_359_200.0 * unit, 1_772_359_260.0 * unit]);
        assert_eq!(log.times("time"), [1_772_359_200.0, 1_772_359_260.0], "{unit}");
    }
}
