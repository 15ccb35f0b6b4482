//! Tests of `sweep`, in their own file to keep that module short.

use super::*;
use crate::display::Rich;

fn bar(mean: f64) -> Estimate {
    Estimate { mean, half_width: 0.5, n: 10 }
}

#[test]
fn the_largest_gap_is_counted_in_error_bars() {
    let squares = sweep("x", &[1.0, 2.0]).measured("about", |x| bar(x * x + x * 0.2));
    assert!(
        (squares.clone().exact("square", |x| x * x).largest_error_in_half_widths() - 0.8).abs()
            < 1e-12
    );
    let pairs = squares
        .measured("near", |x| bar(x + 0.1))
        .exact("square", |x| x * x)
        .exact("identity", |x| x);
    assert!((pairs.largest_error_in_half_widths() - 0.8).abs() < 1e-12);
    assert!((pairs.largest_gap_between("near", "identity") - 0.2).abs() < 1e-12);
}

#[test]
#[should_panic(expected = "not `square` and `about`")]
fn only_measured_series_have_bars() {
    let squares = sweep("x", &[1.0]).measured("about", bar).exact("square", |x| x * x);
    squares.largest_gap_between("square", "about");
}

#[test]
fn values_are_found_by_series_and_place() {
    let squares = sweep("x", &[0.1 + 0.2, 2.0]).measured("about", bar).exact("square", |x| x * x);
    assert_eq!((squares.at("square", 2.0), squares.at("about", 2.0)), (4.0, 2.0));
    assert!((squares.at("square", 0.3) - 0.09).abs() < 1e-12);
    assert_eq!(squares.estimate("about", 2.0).half_width, 0.5);
    assert_eq!(squares.xs().len(), 2);
    // The lookup also works for tiny values, such as nanoseconds given in seconds.
    let seconds = sweep("delay (s)", &[0.0, 1e-9, 2e-9]).exact("twice", |x| 2.0 * x);
    assert_eq!([1e-9, 2e-9].map(|x| seconds.at("twice", x)), [2e-9, 4e-9]);
}

#[test]
fn a_curve_is_refined_as_its_axis_will_be() {
    assert_eq!(refined(&[6.0, 0.0]), [0.0, 1.0, 2.0, 3.0, 4.0, 5.0, 6.0]);
    let by_ratio = refined(&[1.0, 64.0]);
    let expected = [1.0, 2.0, 4.0, 8.0, 16.0, 32.0, 64.0];
    assert!(by_ratio.iter().zip(expected).all(|(a, b)| (a / b - 1.0).abs() < 1e-12));
    assert_eq!((by_ratio.len(), by_ratio[6]), (7, 64.0));
}

#[test]
fn a_table_has_a_column_for_the_bars() {
    let table = sweep("x", &[1.0, 2.0]).measured("about", bar).exact("square", |x| x * x).table();
    let text = table.bundle();
    let header = text.text("text/plain").and_then(|text| text.lines().next()).unwrap();
    assert_eq!(
        header.split_whitespace().collect::<Vec<_>>(),
        ["x", "about", "±", "about", "square"]
    );
}

#[test]
fn a_chart_is_titled_by_what_it_shows() {
    let chart =
        sweep("load ρ (of one server)", &[1.0, 2.0]).exact("y", |x| x).chart("mean wait (ms)");
    let text = chart.bundle();
    assert!(text.text("text/plain").unwrap().starts_with("Chart: Mean wait against load ρ."));
    assert_eq!(["ρ against n", "a wait"].map(capitalised), ["ρ against n", "A wait"]);
}

#[test]
#[should_panic(expected = "no series called `cube`; the series are `square`")]
fn a_missing_series() {
    sweep("x", &[1.0]).exact("square", |x| x * x).at("cube", 1.0);
}

#[test]
#[should_panic(expected = "3 is not one of the values of x; they are 1, 2")]
fn a_missing_place() {
    sweep("x", &[1.0, 2.0]).exact("square", |x| x * x).at("square", 3.0);
}

#[test]
fn a_formula_without_a_value_leaves_a_gap_and_agrees_with_nothing() {
    let wait = |load| crate::work::Queue::mm1(load, 1.0).theory().unwrap().wait;
    let loads =
        sweep("load", &[0.5, 1.1]).measured("simulated", |_| bar(1.0)).exact("theory", wait);
    assert!(
        loads
            .chart("wait")
            .bundle()
            .text("text/plain")
            .unwrap()
            .ends_with("“theory” has no finite value at 1.1.")
    );
    assert_eq!(loads.largest_error_in_half_widths(), f64::INFINITY);
}

#[test]
#[should_panic(expected = "`about` must be a number everywhere, but at x = 0 it is NaN ± 0.5")]
fn nothing_measured() {
    let _ = sweep("x", &[1.0, 0.0]).measured("about", |x| bar(x / x));
}

#[test]
fn a_line_goes_from_left_to_right() {
    let doubles = sweep("x", &[1.0, 3.0, 2.0]).exact("twice", |x| 2.0 * x);
    assert_eq!(doubles.values("twice"), [2.0, 6.0, 4.0]);
    let in_order = sweep("x", &[1.0, 2.0, 3.0]).exact("twice", |x| 2.0 * x);
    let page = |sweep: &Sweep| sweep.chart("y").bundle().text("text/html").map(str::to_owned);
    assert_eq!(page(&doubles), page(&in_order));
}

#[test]
#[should_panic(expected = "there are 1 measured and 0 exact series to compare")]
fn nothing_to_compare_with() {
    sweep("x", &[1.0]).measured("about", bar).largest_error_in_half_widths();
}

#[test]
fn a_curve_is_smooth_in_the_chart_and_exact_at_the_values() {
    let squares = sweep("x", &[2.0, 1.0]).measured("about", bar).curve("square", |x| x * x);
    assert_eq!(squares.values("square"), [4.0, 1.0]);
    assert!((squares.largest_error_in_half_widths() - 4.0).abs() < 1e-12);
    let fine = refined(&[2.0, 1.0, 2.0]);
    assert_eq!((fine.len(), fine[0], fine[3], fine[6]), (7, 1.0, 1.5, 2.0));
    let words = squares.chart("y").bundle();
    assert!(words.text("text/plain").unwrap().contains("“square” rises from 1 at 1 to 4 at 2"));
}

#[test]
fn values_are_a_range_or_a_list_behind_any_pointer() {
    let shared = std::sync::Arc::new(vec![1.0, 2.0, 3.0]);
    let count: usize = 4;
    let sweeps =
        [sweep("x", 1..=3), sweep("x", 1..count), sweep("x", &shared), sweep("x", &shared[..])];
    for swept in sweeps {
        assert_eq!(swept.exact("x", |x| x).values("x"), [1.0, 2.0, 3.0]);
    }
}

#[test]
#[should_panic(expected = "has more than a million values")]
fn an_endless_range_is_refused() {
    sweep("x", 0..u64::MAX);
}
