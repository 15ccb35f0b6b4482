//! Tests of the counts, the ranges and the descriptions of histograms.

use super::tests::refusal;
use super::*;
use pillars_core::sim::Rng;

fn counts(chart: &Chart, series: usize) -> Vec<usize> {
    chart.series[series].points.iter().map(|bar| bar.y as usize).collect()
}

fn edges(chart: &Chart, series: usize) -> &[f64] {
    &chart.series[series].sample.as_ref().unwrap().edges
}

fn words(chart: &Chart) -> String {
    figure::Picture::words(chart)
}

/// A decimal number in units of 10⁻¹², without any rounding.
fn exact(text: &str) -> i128 {
    let (digits, exponent) = text.split_once('e').unwrap_or((text, "0"));
    let places = digits.split_once('.').map_or(0, |(_, behind)| behind.len()) as i32;
    let shift = u32::try_from(12 + exponent.parse::<i32>().unwrap() - places).unwrap();
    digits.replace('.', "").parse::<i128>().unwrap() * 10_i128.pow(shift)
}

/// The numbers in a text.
fn numbers(text: &str) -> Vec<i128> {
    let words = text.split(' ').map(|word| word.replace([',', ';'], ""));
    let words = words.map(|word| word.trim_end_matches('.').to_owned());
    words.filter(|word| word.parse::<f64>().is_ok()).map(|word| exact(&word)).collect()
}

/// Checks one histogram, and what the chart says about it, against whole numbers.
fn check_exactly(chart: &Chart, series: usize, texts: &[String]) {
    let values: Vec<i128> = texts.iter().map(|text| exact(text)).collect();
    let edges: Vec<i128> =
        edges(chart, series).iter().map(|edge| exact(&edge.to_string())).collect();
    let end = edges[edges.len() - 1];
    let is_closed = values.iter().all(|value| *value <= end);
    let between = |from: i128, to: i128| {
        let holds =
            |value: &&i128| (from..to).contains(value) || is_closed && to == end && **value == end;
        values.iter().filter(holds).count()
    };
    let expected: Vec<usize> = edges.windows(2).map(|pair| between(pair[0], pair[1])).collect();
    let told = words(chart);
    assert_eq!(counts(chart, series), expected, "{told}");

    let told = told.split("Histogram “").nth(series + 1).unwrap();
    let whole = |count: usize| exact(&count.to_string());
    let (held, most) = (between(edges[0], end), *expected.iter().max().unwrap());
    assert!(chart.x.limits.is_some() || held == values.len(), "{told}");
    if held == 0 {
        return assert_eq!(numbers(told), [whole(values.len())], "{told}");
    }
    let [count, from, to, ref middle @ .., tallest, left, right] = numbers(told)[..] else {
        panic!("{told}")
    };
    assert_eq!([count, whole(between(from, to))], [whole(held); 2], "{told}");
    assert_eq!([tallest, whole(between(left, right))], [whole(most); 2], "{told}");
    let ties = expected.iter().filter(|count| **count == most).count();
    let rest =
        [(values.len() - held, 0), (ties, 1)].into_iter().filter(|(count, usual)| count != usual);
    assert_eq!(middle, rest.map(|(count, _)| whole(count)).collect::<Vec<_>>(), "{told}");
}

#[test]
fn counts_and_descriptions_are_those_of_exact_arithmetic() {
    for seed in 0..600 {
        let mut rng = Rng::new(seed, 0, "histograms");
        let (exponent, is_log) = (rng.below(7) as i64 - 4, rng.below(4) == 0);
        let offsets = if is_log { [1, 1, 90, 5000] } else { [0, -25, 997, 1_700_000_000] };
        let (offset, spread) = (offsets[rng.below(4)], [1, 7, 40, 300, 900][rng.below(5)]);
        let text = |steps: usize| format!("{}e{exponent}", offset + steps as i64);
        let number = |text: &String| text.parse::<f64>().unwrap();
        let mut chart = if is_log { Chart::new("").log_x() } else { Chart::new("") };
        let mut samples = vec![];
        for _ in 0..=rng.below(2) {
            let texts: Vec<String> =
                (0..=rng.below(200)).map(|_| text(rng.below(spread))).collect();
            chart = chart.histogram("a", &texts.iter().map(number).collect::<Vec<_>>());
            samples.push(texts);
        }
        if rng.below(3) == 0 {
            let low = rng.below(spread);
            chart = chart.x_limits(number(&text(low)), number(&text(low + 1 + rng.below(spread))));
        }
        if !is_log && rng.below(3) == 0 {
            chart = chart.bin_width(number(&format!("{}e{exponent}", 1 + rng.below(25))));
        }
        for (series, texts) in samples.iter().enumerate() {
            check_exactly(&chart, series, texts);
            assert_eq!(edges(&chart, series), edges(&chart, 0));
        }
    }
}

#[test]
fn rounded_values_that_are_equally_frequent_have_equal_bars() {
    // As a file has them, as products, and as the differences of two times.
    let forms: [fn(f64) -> f64; 3] =
        [|ms| ms / 1000.0, |ms| ms * 0.001, |ms| (7.0 + ms / 1000.0) - 7.0];
    for form in forms {
        let values: Vec<f64> = (0..100_000).map(|at| form(f64::from(at % 40))).collect();
        assert_eq!(counts(&Chart::new("").histogram("a", &values), 0), [2500; 40]);
    }
}

#[test]
fn the_bars_hold_all_values_however_odd() {
    let odd: [&[f64]; 8] = [
        &[],
        &[3.0],
        &[0.0; 5],
        &[0.0, 1e-9],
        &[1e16, 1e16 + 2.0],
        &[-1e300, 1e300],
        &[1e-300, 1.0, 1e300],
        &[0.3, 0.1 + 0.2],
    ];
    for values in odd {
        let chart = Chart::new("").histogram("a", values);
        assert_eq!(counts(&chart, 0).iter().sum::<usize>(), values.len(), "{values:?}");
        let positive = values.iter().filter(|value| **value > 0.0).count();
        assert_eq!(counts(&chart.clone().log_x(), 0).iter().sum::<usize>(), positive, "{values:?}");
        assert!(edges(&chart, 0).len() <= 64 && edges(&chart, 0).is_sorted_by(|a, b| a < b));
        assert!(!figure::svg(&chart).contains("NaN"));
    }
    let chart = Chart::new("").histogram("a", &[0.0, 10.0, 100.0]).log_x();
    assert_eq!(chart.series[0].name, "a (without 1 of 0 or less)");
}

#[test]
fn limits_decide_the_ranges_whenever_they_are_set() {
    let values: Vec<f64> =
        (0..1000).map(|at| (f64::from(at) / 400.0).powi(2)).chain([30_000.0]).collect();
    let before = Chart::new("").x_limits(0.0, 7.0).histogram("waits", &values);
    let after = Chart::new("").histogram("waits", &values).x_limits(0.0, 7.0);
    assert_eq!(counts(&before, 0), [400, 166, 127, 107, 95, 85, 20]);
    assert_eq!(figure::svg(&before), figure::svg(&after));
    let told = "of 1,000 values from 0 to 7, and 1 value outside its ranges; the tallest bar has 400, from 0 to 1.";
    assert!(words(&after).ends_with(told), "{}", words(&after));
    assert_eq!(
        figure::Picture::caption(&after).unwrap(),
        "1 value lies outside the ranges of “waits”."
    );
}

#[test]
fn the_last_range_includes_its_end_only_if_the_values_end_there() {
    let counted = |values: &[f64]| {
        counts(&Chart::new("").histogram("a", values).bin_edges(&[0.0, 50.0, 100.0]), 0)
    };
    assert_eq!(
        (counted(&[0.0, 50.0, 100.0]), counted(&[0.0, 50.0, 100.0, 150.0])),
        (vec![1, 2], vec![1, 1])
    );
}

#[test]
fn a_logarithmic_axis_of_counts_or_shares_needs_no_zero() {
    let values = [1.0, 1.1, 1.2, 1.3, 1.4, 9.0];
    let chart = Chart::new("waits").log_y().histogram("waits", &values);
    let filled = counts(&chart, 0).iter().filter(|count| **count > 0).count();
    assert!(filled < counts(&chart, 0).len() && chart.bundle().has("image/png"));
    assert_eq!(figure::svg(&chart).matches("opacity=\"0.6\"").count(), filled);
    let shares = Chart::new("").distribution("waits", &values).log_y();
    assert!(
        shares.bundle().text("text/plain").unwrap().contains("rises from 0.167 at 1 to 1 at 9")
    );
}

#[test]
fn impossible_ranges_are_refused_in_a_sentence() {
    let chart = || Chart::new("").histogram("a", &[1.0, 5000.0]);
    for (said, expected) in [
        (refusal(|| chart().bin_width(0.0)), "must be a finite number above 0, but it is 0"),
        (refusal(|| chart().bin_width(1.0)), "too narrow for values from 1 to 5000"),
        (refusal(|| chart().bin_width(100.0).log_x()), "have no common width"),
        (refusal(|| chart().bin_edges(&[1.0])), "2 to 1,001 edges, but there are 1"),
        (refusal(|| chart().bin_edges(&[2.0, 2.0])), "2 is not below the next edge, 2"),
        (refusal(|| chart().bin_edges(&[0.0, f64::INFINITY])), "but one is inf"),
        (refusal(|| chart().bin_edges(&[0.0, 1.0]).log_x()), "the first edge is 0"),
    ] {
        assert!(said.contains(expected), "{said}");
    }
    assert_eq!(edges(&chart().bin_width(1.0).x_limits(0.0, 3.0), 0), [0.0, 1.0, 2.0, 3.0]);
}
