//! The test of two proportions against published values and simulation.

use crate::precision::Precision as _;
use crate::said::each_says;
use pillars_control::operations::ProportionTest;
use pillars_core::sim::Trials;

#[test]
fn one_look_has_the_power_of_the_formula() {
    let trials = Trials::new(20, 700).seed(3);
    for (old, canary, n0, n1) in
        [(0.05, 0.05, 2000, 2000), (0.05, 0.07, 2000, 2000), (0.1, 0.13, 9000, 1000)]
    {
        let test = ProportionTest::new(old, canary, n0, n1);
        let run = test.simulate(trials);
        println!("{run} {}", test.power());
        // The normal approximation of binomial counts is right to about one per cent.
        assert!(
            (run.mean - test.power()).abs() < 0.012 + run.bounded(0.1, 0.0).half_width,
            "{run} {}",
            test.power()
        );
    }
    // The textbooks' number for 10 % against 15 %, power 80 %: 686 in each arm.
    let needed = ProportionTest::new(0.10, 0.15, 1, 1).needed(0.8);
    assert_eq!(needed, 686);
    let power = ProportionTest::new(0.10, 0.15, needed, needed).power();
    assert!((power - 0.8).abs() < 0.002, "{power}");
}

#[test]
fn what_makes_no_sense_is_told_in_a_sentence() {
    type Case = (Box<dyn Fn()>, &'static str);
    let cases: Vec<Case> = vec![
        (Box::new(|| _ = ProportionTest::new(0.0, 0.1, 1, 1)), "above 0 and below 1, but it is 0"),
        (
            Box::new(|| _ = ProportionTest::new(0.1, 0.1, 1, 1).needed(0.8)),
            "the two failure rates must differ",
        ),
        (Box::new(|| _ = ProportionTest::new(0.1, 0.1, 0, 1)), "must be at least 1, but it is 0"),
    ];
    each_says(cases);
}
