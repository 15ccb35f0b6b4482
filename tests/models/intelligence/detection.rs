//! Charts against published run lengths, a second exact method, and simulation.

use crate::precision::Precision as _;
use crate::said::each_says;
use pillars_intelligence::{AverageRunLength, ControlChart};

fn near(a: f64, b: f64, relative: f64) -> bool {
    (a - b).abs() <= relative * b.abs()
}

/// Montgomery, Introduction to Statistical Quality Control, 6th ed., table 9.3 (two-sided CUSUM,
/// k = 1/2) and table 9.11 (EWMA, adapted from Lucas and Saccucci, 1990), and Shewhart's three
/// standard deviations.
#[test]
fn run_lengths_are_those_of_the_tables() {
    let rounded = |value: f64, told: f64| {
        // To as many digits as the table has, and one unit in the last of them.
        let unit: f64 = if told >= 100.0 {
            1.0
        } else if told >= 6.0 {
            0.1
        } else {
            0.05
        };
        (value - told).abs() <= unit.max(0.003 * told)
    };
    let cusum = [
        (0.0, 168.0, 465.0),
        (0.25, 74.2, 139.0),
        (0.5, 26.6, 38.0),
        (0.75, 13.3, 17.0),
        (1.0, 8.38, 10.4),
        (1.5, 4.75, 5.75),
        (2.0, 3.34, 4.01),
        (2.5, 2.62, 3.11),
        (3.0, 2.19, 2.57),
        (4.0, 1.71, 2.01),
    ];
    for (shift, four, five) in cusum {
        for (limit, told) in [(4.0, four), (5.0, five)] {
            let exact = ControlChart::cusum(0.5, limit).run_length(shift).unwrap();
            assert!(rounded(exact, told), "CUSUM {limit} at {shift}: {exact} and {told}");
        }
    }
    let ewma: [(f64, f64, &[f64]); 5] = [
        (0.40, 3.054, &[500.0, 224.0, 71.2, 28.4, 14.3, 5.9, 3.5, 2.5, 2.0, 1.4]),
        (0.25, 2.998, &[500.0, 170.0, 48.2, 20.1, 11.1, 5.5, 3.6, 2.7, 2.3, 1.7]),
        (0.20, 2.962, &[500.0, 150.0, 41.8, 18.2, 10.5, 5.5, 3.7, 2.9, 2.4, 1.9]),
        (0.10, 2.814, &[500.0, 106.0, 31.3, 15.9, 10.3, 6.1, 4.4, 3.4, 2.9, 2.2]),
        (0.05, 2.615, &[500.0, 84.1, 28.8, 16.4, 11.4, 7.1, 5.2, 4.2, 3.5, 2.7]),
    ];
    let shifts = [0.0, 0.25, 0.5, 0.75, 1.0, 1.5, 2.0, 2.5, 3.0, 4.0];
    for (weight, limit, told) in ewma {
        for (shift, told) in shifts.into_iter().zip(told) {
            let exact = ControlChart::ewma(weight, limit).run_length(shift).unwrap();
            // The limits of the table are rounded: a per cent of 500.
            let close = rounded(exact, *told) || near(exact, *told, 0.01);
            assert!(close, "EWMA {weight} at {shift}: {exact} and {told}");
        }
    }
    let shewhart = ControlChart::shewhart(3.0);
    assert!(near(shewhart.run_length(0.0).unwrap(), 370.4, 1e-4));
    assert!(near(shewhart.run_length(1.0).unwrap(), 43.9, 1e-3));
    assert!(near(ControlChart::ewma(1.0, 3.0).run_length(1.0).unwrap(), 43.9, 1e-3));
}

#[test]
fn two_exact_methods_and_simulation_agree() {
    for chart in [
        ControlChart::cusum(0.5, 4.0),
        ControlChart::cusum(0.25, 8.0),
        ControlChart::ewma(0.1, 2.814),
        ControlChart::ewma(0.4, 3.054),
        ControlChart::shewhart(2.5),
    ] {
        for shift in [0.0, 0.5, 1.0, -2.0] {
            let exact = chart.run_length(shift).unwrap();
            let chain = chart.run_length_by_chain(shift, 201).unwrap();
            assert!(near(chain, exact, 2e-3), "{chart} at {shift}: {chain} and {exact}");
            let runs = AverageRunLength::of(&chart).shift(shift).simulate(3000, 11);
            let gap = runs.mean.precise_error(exact);
            assert!(gap < 2.5, "{chart} at {shift}: {} and {exact}", runs.mean);
            // About geometric: the median is ln 2 of the mean.
            if shift == 0.0 {
                assert!(near(runs.median, 0.693 * exact, 0.15), "{chart}: {}", runs.median);
            }
        }
        // Both sides alike, and quicker for larger shifts.
        let of = |shift| chart.run_length(shift).unwrap();
        assert!(near(of(1.3), of(-1.3), 1e-9));
        assert!(of(0.0) > of(0.5) && of(0.5) > of(1.0) && of(1.0) > of(2.0));
    }
    // Memory finds small shifts sooner, and large ones later.
    let length = |chart: ControlChart, shift| chart.run_length(shift).unwrap();
    assert!(
        length(ControlChart::cusum(0.5, 4.77), 1.0)
            < length(ControlChart::shewhart(3.0), 1.0) / 4.0
    );
    assert!(length(ControlChart::cusum(0.5, 4.77), 4.0) > length(ControlChart::shewhart(3.0), 4.0));
}

/// A long memory makes a narrow peak, which few points miss. For sums there is a closed form
/// (Siegmund, 1985); the number for the average is the limit of the chain's, as its states become many.
#[test]
fn a_long_memory_is_computed_as_exactly() {
    // With limit + 1.166 for the limit, since a sum ends beyond it.
    let siegmund = |drift: f64, limit: f64| {
        let b = 2.0 * drift * (limit + 1.166);
        ((-b).exp() + b - 1.0) / (2.0 * drift * drift)
    };
    for (chart, shift, told) in [
        (ControlChart::cusum(0.02, 60.0), 0.0, siegmund(-0.02, 60.0) / 2.0),
        (ControlChart::cusum(0.05, 80.0), 0.5, siegmund(0.45, 80.0)),
        (ControlChart::ewma(0.01, 3.5), 0.0, 23_487.0),
        // By the same equation with forty digits (mpmath).
        (ControlChart::cusum(1.0, 10.0), 0.0, 1.181_274_167e9),
        (ControlChart::cusum(1.0, 12.0), 0.0, 6.449_538_681e10),
    ] {
        let exact = chart.run_length(shift).unwrap();
        let chain = chart.run_length_by_chain(shift, 401).unwrap();
        assert!(near(exact, told, 1e-3), "{chart}: {exact} and {told}");
        assert!(near(chain, exact, 0.01), "{chart}: {chain} and {exact}");
    }
    // Longer than can be told, and more points than are solved in a blink.
    for chart in [ControlChart::ewma(0.2, 12.0), ControlChart::ewma(0.0001, 3.0)] {
        assert_eq!(chart.run_length(0.0), None, "{chart}");
    }
}

/// What remembers breaks the promise: it was made for independent values.
#[test]
fn autocorrelated_values_break_the_promised_run_length() {
    for chart in [ControlChart::cusum(0.5, 5.0), ControlChart::ewma(0.2, 2.962)] {
        let promised = chart.run_length(0.0).unwrap();
        let kept = AverageRunLength::of(&chart).simulate(2000, 3).mean;
        assert!(kept.precise_error(promised) < 2.5, "{chart}: {kept} and {promised}");
        let broken = AverageRunLength::of(&chart).autocorrelated(0.5).simulate(2000, 3).mean;
        assert!(broken.high() < promised / 4.0, "{chart}: {broken} and {promised}");
        let negative = AverageRunLength::of(&chart).autocorrelated(-0.3).simulate(300, 3).mean;
        assert!(negative.low() > promised, "{chart}: {negative} and {promised}");
        println!("{chart}: promised {promised:.0}, .5: {broken}, -.3: {negative}");
    }
}

/// A window that learns has its own promise: with many values that of the normal law, with few far
/// less; outliers blind the mean and not the median; a shift that stays is taken for usual.
#[test]
fn windows_learn_what_is_usual_for_better_and_worse() {
    let normal = ControlChart::shewhart(3.0).run_length(0.0).unwrap();
    let length =
        |window| AverageRunLength::of(&ControlChart::robust(window, 3.0)).simulate(600, 4).mean;
    let (few, many) = (length(11), length(401));
    println!("robust windows: 11 {few}, 401 {many}, promised {normal}");
    assert!(few.high() < normal / 3.0);
    assert!(near(many.mean, normal, 0.2), "{many} and {normal}");
    let found = |chart: ControlChart| {
        AverageRunLength::of(&chart)
            .outliers(0.1, 20.0)
            .shift(6.0)
            .lasts(1)
            .most(1)
            .simulate(500, 8)
            .silent
    };
    let (robust, moving) =
        (found(ControlChart::robust(50, 4.0)), found(ControlChart::moving(50, 4.0)));
    println!("missed with outliers: robust {robust}, moving {moving}");
    assert!(robust.high() < 0.2 && moving.low() > 0.8);
    // A shift of one deviation that stays: the window comes to hold nothing else.
    let shift = AverageRunLength::of(&ControlChart::robust(40, 4.5)).shift(2.0).simulate(300, 5);
    assert!(shift.mean.low() > 5.0 * ControlChart::cusum(0.5, 5.0).run_length(2.0).unwrap());
}

#[test]
fn a_detector_of_ones_own_is_as_good_as_the_built_in() {
    let mine = ControlChart::custom("mine", || {
        let mut up = 0.0f64;
        let mut down = 0.0f64;
        move |x: f64| {
            up = (up + x - 0.5).max(0.0);
            down = (down - x - 0.5).max(0.0);
            up > 4.0 || down > 4.0
        }
    });
    let runs = |chart: &ControlChart| AverageRunLength::of(chart).shift(0.5).simulate(200, 6).mean;
    assert_eq!(runs(&mine), runs(&ControlChart::cusum(0.5, 4.0)));
    assert!(mine.run_length(0.0).is_none() && mine.to_string() == "mine");
    let values = [0.0, 4.6, 0.0, -4.7, 0.2];
    assert_eq!(ControlChart::shewhart(3.0).alarms(&values), [false, true, false, true, false]);
    assert_eq!(ControlChart::cusum(0.5, 4.0).alarms(&values), [false, true, false, true, false]);
}

#[test]
fn any_number_of_threads_gives_the_same_bytes() {
    let all = || {
        let runs = AverageRunLength::of(&ControlChart::robust(20, 3.0)).shift(1.0).simulate(50, 1);
        format!("{runs:?}")
    };
    let with = |threads| {
        rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap().install(all)
    };
    assert_eq!(with(1), with(2));
}

#[test]
fn what_makes_no_sense_is_told_in_a_sentence() {
    type Case = (Box<dyn Fn()>, &'static str);
    let nan = f64::NAN;
    let cases: Vec<Case> = vec![
        (
            Box::new(|| _ = ControlChart::shewhart(0.0)),
            "ControlChart::shewhart: the limit must be a positive",
        ),
        (
            Box::new(|| _ = ControlChart::ewma(0.0, 3.0)),
            "the weight of the newest value must be from",
        ),
        (Box::new(move || _ = ControlChart::ewma(nan, 3.0)), "but it is NaN"),
        (
            Box::new(|| _ = ControlChart::cusum(-0.5, 3.0)),
            "the slack k must be a number of at least 0",
        ),
        (Box::new(|| _ = ControlChart::robust(0, 3.0)), "values in the window must be at least 4"),
        (
            Box::new(|| _ = ControlChart::shewhart(3.0).alarms(&[])),
            "the series must have at least 1 values",
        ),
        (
            Box::new(move || _ = ControlChart::shewhart(3.0).alarms(&[0.0, nan])),
            "must be a finite number, but number 1 is NaN",
        ),
        (
            Box::new(move || _ = ControlChart::cusum(0.5, 4.0).run_length(nan)),
            "the shift must be a finite",
        ),
        (
            Box::new(|| _ = ControlChart::cusum(0.5, 4.0).run_length_by_chain(0.0, 1)),
            "from 3 to 401 states, but there are 1",
        ),
        (
            Box::new(|| _ = AverageRunLength::of(&ControlChart::shewhart(3.0)).simulate(1, 1)),
            "at least 2 replications",
        ),
        (
            Box::new(|| _ = AverageRunLength::of(&ControlChart::shewhart(3.0)).autocorrelated(1.0)),
            "from -0.99 to 0.99, but it is 1",
        ),
    ];
    each_says(cases);
}
