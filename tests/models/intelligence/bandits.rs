//! Learners against exact regrets, proven bounds, and a change.

use crate::precision::Precision as _;
use crate::said::each_says;
use pillars_core::sim::{Distribution, Trials};
use pillars_intelligence::{Bandit, BanditPolicy, Crowded};

fn learners() -> Vec<BanditPolicy> {
    vec![
        BanditPolicy::uniform(),
        BanditPolicy::greedy(),
        BanditPolicy::epsilon_greedy(0.1),
        BanditPolicy::epsilon_decaying(5.0),
        BanditPolicy::ucb1(),
        BanditPolicy::kl_ucb(),
        BanditPolicy::thompson(),
    ]
}

/// Every outcome with its probability, against simulation: for each rule, with any chances.
#[test]
fn simulated_regrets_are_the_exact_ones() {
    for chances in [[0.9, 0.6], [0.3, 0.5], [1.0, 0.0]] {
        let replicas = Bandit::new(&chances);
        for learner in learners() {
            let exact = replicas.exact_regret(&learner, 40).unwrap();
            let survey = replicas.simulate(&learner, 40, Trials::runs(4000).seed(3));
            let gap = survey.regret.error_within(0.1, exact);
            println!("{chances:?} {learner}: {exact:.4}, {}", survey.regret);
            assert!(gap < 2.5 || (survey.regret.mean - exact).abs() < 1e-9, "{learner}: {gap}");
        }
    }
    let even = Bandit::new(&[0.5, 0.9]).exact_regret(&BanditPolicy::uniform(), 10).unwrap();
    assert!((even - 2.0).abs() < 1e-12);
}

/// Lai and Robbins' bound is a slope: that of a good learner comes near it, and nobody's falls below.
/// UCB1 keeps its promise, with much to spare; who never tries again, or always, has no such slope.
#[test]
fn regrets_grow_as_the_bounds_say() {
    let replicas = Bandit::new(&[0.9, 0.8, 0.6]);
    // By hand: 0.1 / KL(0.8, 0.9) + 0.3 / KL(0.6, 0.9).
    let least = replicas.lai_robbins();
    assert!((least - (0.1 / 0.044_403_0 + 0.3 / 0.311_238_7)).abs() < 1e-3, "{least}");
    let n = 20_000;
    // The regret that each factor e of requests adds, in the last two doublings, with its error bar.
    let slope = |learner: BanditPolicy| {
        let found = replicas.simulate(&learner, n, Trials::runs(100).seed(7));
        let at = found.times.len() - 5;
        let (before, factors) = (found.regrets[at], (found.times[at + 4] / found.times[at]).ln());
        let bar = found.regret.half_width.hypot(before.half_width);
        println!("{learner}: {}, {} to the best", found.regret, found.best);
        ((found.regret.mean - before.mean) / factors, bar / factors, found)
    };
    for learner in [BanditPolicy::thompson(), BanditPolicy::kl_ucb()] {
        let (grows, bar, _) = slope(learner);
        assert!(bar < least, "{grows} ± {bar} is too noisy");
        assert!((grows - least).abs() < 0.3 * least + bar, "{grows} ± {bar} and {least}");
    }
    let (grows, _, found) = slope(BanditPolicy::ucb1());
    assert!(grows > 5.0 * least, "{grows} and {least}");
    for (time, regret) in found.times.iter().zip(&found.regrets) {
        assert!(regret.mean < replicas.ucb1_bound(*time), "{regret} after {time}");
    }
    for learner in [BanditPolicy::greedy(), BanditPolicy::epsilon_greedy(0.1)] {
        let (grows, bar, _) = slope(learner);
        assert!(grows - bar > 20.0 * least, "{grows} ± {bar}");
    }
}

/// The slow replica was the good one until then: who remembers all is late, who forgets is not, and
/// pays for it while nothing changes.
#[tier::full(library)]
fn a_change_is_noticed_by_who_forgets() {
    let exponential = |means: [f64; 2]| means.map(Distribution::exponential);
    let well = Bandit::within(0.2, &exponential([0.05, 0.1]));
    assert!((well.chances()[0] - (1.0 - (-4f64).exp())).abs() < 1e-12);
    let slow = well.clone().then(4000, &Bandit::within(0.2, &exponential([0.4, 0.1])));
    let regret = |of: &Bandit, learner: &BanditPolicy| {
        of.simulate(learner, 8000, Trials::runs(60).seed(5)).regret
    };
    for learner in [BanditPolicy::thompson(), BanditPolicy::kl_ucb()] {
        let (calm, hit) = (regret(&well, &learner), regret(&slow, &learner));
        for forgets in [learner.clone().fading(0.998), learner.clone().latest(500)] {
            let (its_calm, its_hit) = (regret(&well, &forgets), regret(&slow, &forgets));
            println!("{learner} {calm} {hit}, {forgets} {its_calm} {its_hit}");
            assert!(its_hit.high() < hit.low() / 2.0 && its_calm.low() > calm.high());
        }
    }
    let oracle = regret(&slow, &BanditPolicy::oracle());
    assert_eq!((oracle.mean, oracle.half_width), (0.0, 0.0));
}

/// Two changes are where they were said to be; who is always the same loses by arithmetic.
#[test]
fn changes_come_when_they_were_said_to() {
    let (one, other) = (Bandit::new(&[1.0, 0.0]), Bandit::new(&[0.0, 1.0]));
    let there_and_back = one.clone().then(10, &other.clone().then(20, &one));
    let first =
        BanditPolicy::custom("the first", |seen| if seen.all == seen.requests { 1.0 } else { 0.0 });
    // An odd number of runs: with halves the mean is the same whenever it changes.
    let found = there_and_back.simulate(&first, 100, Trials::runs(21));
    // By lot it begins with one of them, and stays; in this part of the runs with the wrong one.
    let other = found.regrets[0].mean;
    for (time, regret) in found.times.iter().zip(&found.regrets) {
        let changed = (time - 10.0).clamp(0.0, 20.0);
        let told = other * (time - changed) + (1.0 - other) * changed;
        assert!((regret.mean - told).abs() < 1e-9, "{regret} after {time}, told {told}");
    }
    assert!((found.best.mean - (1.0 - found.regret.mean / 100.0)).abs() < 1e-9);
    let test =
        Bandit::new(&[1.0, 0.0]).simulate(&BanditPolicy::ab_test(100), 1000, Trials::runs(5));
    assert_eq!((test.regret.mean, test.best.mean), (50.0, 0.95));
    assert_eq!(test.times.last(), Some(&1000.0));
    assert_eq!(test.columns().columns.len(), 5);
}

#[test]
fn a_rule_of_ones_own_is_as_good_as_the_built_in() {
    let replicas = Bandit::new(&[0.7, 0.6, 0.5]);
    let mine = BanditPolicy::custom("mine", |seen| {
        let bonus = (2.0 * seen.all.max(1.0).ln() / seen.requests).sqrt();
        if seen.requests == 0.0 { f64::INFINITY } else { seen.part() + bonus }
    });
    let uniform = BanditPolicy::custom("by lot", |seen| seen.luck);
    let best =
        |learner: &BanditPolicy| replicas.simulate(learner, 2000, Trials::runs(100).seed(2)).best;
    let (mine, built_in) = (best(&mine), best(&BanditPolicy::ucb1()));
    assert!(
        (mine.mean - built_in.mean).abs()
            < mine.precise_half_width().hypot(built_in.precise_half_width()) * 1.5
    );
    assert!(best(&uniform).precise_error(1.0 / 3.0) < 2.5);
    assert!(replicas.exact_regret(&BanditPolicy::ucb1(), 10).is_none());
    assert!(Bandit::new(&[0.5, 0.4]).exact_regret(&uniform, 10).is_none());
}

/// Queues M/M/1 by closed form; and what a bandit does to replicas that slow down when chosen.
#[test]
fn who_runs_after_the_best_makes_it_the_worst() {
    let trials = Trials::new(30, 20_000).seed(3);
    for (load, rates) in [(6.0, [10.0, 8.0]), (12.0, [10.0, 8.0]), (8.0, [12.0, 5.0])] {
        let replicas = Crowded::new(load, &rates, 0.5);
        let by_lot = replicas.by(&BanditPolicy::uniform(), trials);
        let exact = replicas.split(&[0.5, 0.5]);
        assert!(by_lot.precise_error(exact) < 2.5, "{by_lot} and {exact}");
    }
    let replicas = Crowded::new(12.0, &[10.0, 8.0], 0.5);
    let equal = replicas.equilibrium();
    assert!((equal[0] - 7.0 / 12.0).abs() < 1e-12 && (equal[1] - 5.0 / 12.0).abs() < 1e-12);
    assert!((replicas.split(&equal) - (1.0 - (-1.5f64).exp())).abs() < 1e-12);
    assert_eq!(Crowded::new(2.0, &[10.0, 1.0], 0.5).equilibrium(), [1.0, 0.0]);
    let by = |learner: BanditPolicy| replicas.by(&learner, trials);
    let (greedy, ucb1) = (by(BanditPolicy::greedy()), by(BanditPolicy::ucb1()));
    let (lot, line) = (by(BanditPolicy::uniform()), replicas.shortest_line(trials));
    println!("greedy {greedy}, UCB1 {ucb1}, by lot {lot}, shortest line {line}");
    assert!(greedy.high() < lot.low() / 2.0 && ucb1.high() < lot.low() / 2.0);
    assert!(line.low() > replicas.split(&equal) + 0.1);
    // The control: with hardly any load a choice changes nothing, and learning pays.
    let idle = Crowded::new(0.5, &[10.0, 4.0], 0.3);
    assert!(
        idle.by(&BanditPolicy::thompson(), trials).low()
            > idle.by(&BanditPolicy::uniform(), trials).high()
    );
}

#[test]
fn any_number_of_threads_gives_the_same_bytes() {
    let all = || {
        let replicas = Bandit::new(&[0.9, 0.8]).then(100, &Bandit::new(&[0.1, 0.8]));
        let crowd = Crowded::new(5.0, &[5.0, 4.0], 1.0);
        let of = |learner: BanditPolicy| {
            let crowded = crowd.by(&learner, Trials::new(6, 200));
            format!("{:?} {crowded:?}", replicas.simulate(&learner, 300, Trials::runs(10)))
        };
        learners().into_iter().map(of).collect::<Vec<_>>()
    };
    let with = |threads| {
        rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap().install(all)
    };
    assert_eq!(with(1), with(2));
}

#[test]
fn what_makes_no_sense_is_told_in_a_sentence() {
    type Case = (Box<dyn Fn()>, &'static str);
    let two = || Bandit::new(&[0.9, 0.8]);
    let crowd = || Crowded::new(5.0, &[5.0, 4.0], 1.0);
    let cases: Vec<Case> = vec![
        (Box::new(|| _ = Bandit::new(&[0.9])), "the number of replicas must be at least 2"),
        (Box::new(|| _ = Bandit::new(&[0.9, 1.1])), "between 0 and 1, but it is 1.1"),
        (Box::new(|| _ = Bandit::new(&[0.9, f64::NAN])), "but it is NaN"),
        (
            Box::new(|| _ = Bandit::within(0.0, &[Distribution::exponential(1.0)])),
            "Bandit::within: the deadline must be a positive",
        ),
        (Box::new(move || _ = two().then(0, &two())), "must come after request 0, but this one"),
        (
            Box::new(move || _ = two().then(5, &Bandit::new(&[0.1; 3]))),
            "as many replicas after a change as before, but there are 3 and 2",
        ),
        (
            Box::new(move || _ = two().simulate(&BanditPolicy::ucb1(), 0, Trials::runs(5))),
            "Bandit::simulate: the number of requests must be at least 1",
        ),
        (
            Box::new(move || _ = two().simulate(&BanditPolicy::ucb1(), 9, Trials::runs(1))),
            "at least 2 replications",
        ),
        (
            Box::new(move || _ = two().exact_regret(&BanditPolicy::ucb1(), 1000)),
            "for 1 to 100 requests, but there are 1000; use Bandit::simulate for more",
        ),
        (
            Box::new(|| _ = BanditPolicy::epsilon_greedy(2.0)),
            "chance to take any must be between 0 and 1",
        ),
        (Box::new(|| _ = BanditPolicy::ab_test(0)), "requests of the test must be at least 1"),
        (
            Box::new(|| _ = BanditPolicy::ucb1().fading(1.0)),
            "BanditPolicy::fading: the weight must be",
        ),
        (
            Box::new(|| _ = BanditPolicy::ab_test(9).latest(5)),
            "an A/B test learns only from its own requests",
        ),
        (
            Box::new(move || {
                let mine = BanditPolicy::custom("mine", |seen| seen.answered / seen.requests);
                _ = two().simulate(&mine, 9, Trials::runs(2));
            }),
            "BanditPolicy::custom: the score must be a number",
        ),
        (
            Box::new(|| _ = Crowded::new(9.0, &[5.0, 4.0], 1.0)),
            "must be below what all replicas answer together, but it is 9 of 9",
        ),
        (Box::new(move || _ = crowd().split(&[0.5, 0.4])), "they must add up to 1, but they are"),
    ];
    each_says(cases);
}
