//! Alerts against their closed forms.

use crate::precision::Precision as _;
use crate::said::each_says;
use pillars_control::operations::ThresholdAlert;
use pillars_core::sim::{Estimate, Trials};

fn close(what: &str, measured: Estimate, exact: f64) {
    println!("{what}: {measured} and {exact:.6}");
    let is_same = (measured.mean - exact).abs() < 1e-9;
    assert!(is_same || measured.error_within(0.15, exact) < 2.0, "{what}: {measured} and {exact}");
}

#[test]
fn precision_falls_with_the_base_rate() {
    let trials = Trials::new(20, 20_000).seed(7);
    for (window, threshold, base) in [(1, 1.0, 0.1), (5, 1.0, 0.1), (5, 1.5, 0.01), (10, 0.8, 0.01)]
    {
        let alert = ThresholdAlert::new(0.0, 2.0, 1.5, base).window(window).threshold(threshold);
        let run = alert.simulate(trials);
        close("recall", run.recall, alert.recall());
        close("false alarms", run.false_alarms, alert.false_alarms());
        close("precision", run.precision, alert.precision());
    }
    // By hand: of 99 % and 1 %, one in a thousand: nine out of a hundred alerts mean something.
    let precision = ThresholdAlert::bayes(0.99, 0.01, 0.001);
    assert!((precision - 0.00099 / (0.00099 + 0.00999)).abs() < 1e-12 && precision < 0.1);
    assert_eq!(ThresholdAlert::bayes(0.0, 0.0, 0.5), 0.0);
    // The same detector by a reader.
    let alert = ThresholdAlert::new(0.0, 2.0, 1.5, 0.1).window(5);
    let own = alert.clone().custom(|window| window.iter().sum::<f64>() / 5.0 > 1.0);
    assert_eq!(own.simulate(trials), alert.simulate(trials));
}

#[test]
fn any_number_of_threads_gives_the_same_bytes() {
    let all =
        || format!("{:?}", ThresholdAlert::new(0.0, 1.0, 1.0, 0.5).simulate(Trials::new(6, 100)));
    let with = |threads| {
        rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap().install(all)
    };
    assert_eq!(with(1), with(3));
}

#[test]
fn what_makes_no_sense_is_told_in_a_sentence() {
    type Case = (Box<dyn Fn()>, &'static str);
    let cases: Vec<Case> = vec![
        (
            Box::new(|| drop(ThresholdAlert::new(1.0, 1.0, 1.0, 0.1))),
            "must be above that in health",
        ),
        (
            Box::new(|| drop(ThresholdAlert::new(0.0, 1.0, 1.0, 0.1).window(0))),
            "samples must be at least 1",
        ),
        (Box::new(|| drop(ThresholdAlert::new(0.0, 1.0, 1.0, 0.0))), "above 0 and below 1"),
        (Box::new(|| _ = ThresholdAlert::bayes(0.5, f64::NAN, 0.1)), "but it is NaN"),
    ];
    each_says(cases);
}
