//! Failure detectors against theory, published values and second methods.

use crate::columns::Named as _;
use crate::precision::Precision as _;
use crate::said::each_says;
use pillars_control::{Detector, Heartbeat, Link, PhiAccrualDetector, Swim, Timeout};
use pillars_core::sim::{Distribution, Trials};

fn near(a: f64, b: f64, relative: f64) -> bool {
    (a - b).abs() <= relative * b.abs()
}

#[test]
fn timeouts_are_as_fast_and_as_wrong_as_their_formulae_say() {
    let trials = Trials::new(20, 50_000).seed(3);
    let crashes = Trials::new(20, 1000).warmup(10).seed(4);
    for (delay, loss, timeout) in [
        (Distribution::deterministic(0.2), 0.1, 1.5),
        (Distribution::deterministic(0.2), 0.3, 3.5),
        (Distribution::exponential(0.1), 0.0, 1.1),
        (Distribution::exponential(0.1), 0.05, 1.4),
        (Distribution::uniform(0.1, 0.9), 0.02, 1.5),
        (Distribution::lognormal(0.15, 0.3), 0.1, 2.1),
        // Beats that overtake each other, often and seldom.
        (Distribution::exponential(0.8), 0.05, 2.5),
        (Distribution::lognormal(0.1, 1.0), 0.02, 1.9),
    ] {
        let link = Link::new(1.0, delay.clone()).loss(loss);
        let found = link.healthy(Timeout::new(timeout), trials);
        let rate = link.mistakes(timeout).unwrap();
        assert!(found.mistakes.precise_error(rate) < 2.0, "{link:?}, {timeout}: {found:?}, {rate}");
        let time = link.detection(Timeout::new(timeout), crashes);
        let theory = link.detects(timeout).unwrap();
        assert!(time.precise_error(theory) < 2.0, "{link:?}, {timeout}: {time} and {theory}");
        // Wrong as often as mistakes last.
        let wrong = found.mistakes.mean * found.duration.mean;
        assert!(near(1.0 - wrong, found.accuracy.mean, 1e-6), "{found:?}");
    }
    // By hand: two lost in a row make a mistake, which lasts until the next that comes.
    let link = Link::new(1.0, Distribution::deterministic(0.2)).loss(0.1);
    assert!(near(link.mistakes(2.5).unwrap(), 0.9 * 0.01, 1e-9));
    let found = link.healthy(Timeout::new(2.5), trials);
    assert!(found.duration.precise_error(3.0 + 0.1 / 0.9 - 2.5) < 2.0, "{found:?}");
    // 100 ms between beats: what comes just in time is no mistake, and in 300 ms three are lost.
    let fast = Link::new(0.1, Distribution::deterministic(0.05));
    assert_eq!(fast.healthy(Timeout::new(0.1), trials).mistakes.mean, 0.0);
    assert!(near(fast.loss(0.1).mistakes(0.3).unwrap(), 9.0 * 0.001, 1e-9));
    // Healthy in every way: never wrong.
    let perfect = Link::new(1.0, Distribution::deterministic(0.2));
    let found = perfect.healthy(Timeout::new(1.5), trials);
    assert_eq!((found.mistakes.mean, found.accuracy.mean), (0.0, 1.0));
}

#[test]
fn phi_is_wrong_as_often_as_it_says() {
    // A sum of two normal times is normal: delays that are very nearly so.
    let link = Link::new(1.0, Distribution::lognormal(0.5, 0.0016));
    for threshold in [1.0, 2.0, 3.0] {
        let found =
            link.healthy(PhiAccrualDetector::new(threshold, 1.0), Trials::new(10, 100_000).seed(8));
        let said = 10f64.powf(-threshold);
        assert!(near(found.mistakes.mean, said, 0.25), "{threshold}: {found:?}");
    }
    // And what it suspects is the time at which its level is the threshold.
    let mut phi = PhiAccrualDetector::new(4.0, 1.0);
    let mut suspects = 0.0;
    for number in 1..100 {
        let at = number as f64 + 0.05 * (number % 5) as f64;
        suspects = phi.hears(Heartbeat { number, at });
    }
    assert!((phi.level(suspects) - 4.0).abs() < 1e-6, "{}", phi.level(suspects));
    let mut phi = phi.exponential();
    let suspects = phi.hears(Heartbeat { number: 100, at: 100.0 });
    assert!((phi.level(suspects) - 4.0).abs() < 1e-9);
    // It learns the deviation: with calm beats it is faster than with wild ones.
    let time = |scv: f64| {
        let link = Link::new(1.0, Distribution::lognormal(0.3, scv));
        link.detection(PhiAccrualDetector::new(3.0, 1.0), Trials::new(4, 200).warmup(100)).mean
    };
    assert!(time(0.01) < time(0.5));
}

#[test]
fn a_pause_longer_than_the_patience_is_a_mistake() {
    // A beat a second without delay; each 100 seconds a pause of 2.2. The silence is longer by up to
    // a second, by when the latest beat was sent.
    let calm = Link::new(1.0, Distribution::deterministic(0.2));
    let trials = Trials::new(20, 50_000).seed(7);
    let pauses = calm.clone().pauses(100.0, 2.2);
    for (timeout, wrong) in [(2.1, 1.0), (2.5, 0.7), (3.0, 0.2), (3.3, 0.0)] {
        let found = pauses.healthy(Timeout::new(timeout), trials).mistakes.mean * 100.0;
        assert!((found - wrong).abs() < 0.02, "{timeout}: {found}, {wrong}");
    }
    // A cut of the same length loses what a pause sends late: the silence ends with the next beat.
    let cuts = calm.clone().cuts(100.0, 2.2);
    for (timeout, wrong) in [(2.5, 1.0), (3.1, 0.2), (4.1, 0.0)] {
        let found = cuts.healthy(Timeout::new(timeout), trials).mistakes.mean * 100.0;
        assert!((found - wrong).abs() < 0.02, "{timeout}: {found}, {wrong}");
    }
    // A crash is found as soon as without them: none is sent after it, also if a pause ends.
    let trials = trials.warmup(50);
    for link in [&pauses, &cuts] {
        let found = link.detection(Timeout::new(2.5), Trials::new(10, 1000).warmup(50));
        assert!(found.precise_error(calm.detects(2.5).unwrap()) < 2.2, "{link:?}: {found}");
    }
    let slow = calm.slow_spells(100.0, 9.0, Distribution::deterministic(1.9));
    // Once 1.7 later: wrong with a patience of 2.5, and not with 2.8.
    for (timeout, wrong) in [(2.5, 0.01), (2.8, 0.0)] {
        let found = slow.healthy(Timeout::new(timeout), trials).mistakes.mean;
        assert!((found - wrong).abs() < 1e-4, "{timeout}: {found}");
    }
}

#[test]
fn patience_follows_the_network() {
    let slow = Distribution::uniform(0.1, 0.9);
    let link = Link::new(1.0, Distribution::uniform(0.1, 0.12)).slow_spells(500.0, 100.0, slow);
    let seen = link.observe(PhiAccrualDetector::new(8.0, 1.0).window(50), 900, 3);
    let (at, patience) = (seen.column("at"), seen.column("patience"));
    let when = |time: f64| patience[at.iter().position(|at| *at > time).unwrap()];
    assert!(when(495.0) < 1.2 && when(590.0) > 2.0 && when(700.0) < 1.2);
    // As often as the silence is longer it is wrong.
    let silence = seen.column("silence");
    assert!(at.windows(2).zip(&silence[1..]).all(|(two, silence)| two[1] - two[0] == *silence));
    let fixed = link.observe(Timeout::new(1.5), 900, 3);
    assert!(fixed.column("patience").iter().all(|patience| (patience - 1.5).abs() < 1e-9));
    assert_eq!(fixed.column("silence"), silence);
    // What Akka accepts is added to it.
    let akka = |pause| PhiAccrualDetector::new(8.0, 1.0).acceptable_pause(pause);
    let [none, three] = [0.0, 3.0].map(|pause| akka(pause).hears(Heartbeat { number: 1, at: 1.0 }));
    assert!((three - none - 3.0).abs() < 1e-9);
}

#[test]
fn in_a_group_a_link_may_fail_and_nobody_dies() {
    // As many messages whatever the size, and more where they are lost.
    for (members, loss) in [(5, 0.0), (50, 0.0), (20, 0.2)] {
        let swim = Swim::new(members).loss(loss);
        let found = swim.false_alarms(100, 10, 18).messages;
        assert!(found.precise_error(swim.messages()) < 2.2, "{members}, {loss}: {found}");
    }
    assert_eq!(Swim::new(100).messages(), 2.0);
    // Without others who ask, both ends of the cut link find no answer; with one, both do.
    let cut = Swim::new(10).one_way_cut();
    let alone = cut.indirect(0).false_alarms(2000, 10, 19).unanswered;
    assert!(alone.precise_error(2.0 / 9.0 / 10.0) < 2.2, "{alone}");
    assert_eq!(cut.indirect(1).false_alarms(500, 4, 19).unanswered.mean, 0.0);
}

#[test]
fn speed_is_paid_for_by_false_alarms() {
    let link = Link::new(1.0, Distribution::exponential(0.1)).loss(0.05);
    let trials = Trials::new(4, 20_000).seed(6);
    let timeouts = [1.2, 1.6, 2.4, 3.6];
    let curve = link.curve(&timeouts, Timeout::new, trials);
    assert!(curve.column("detection").is_sorted());
    assert!(curve.column("mistakes").iter().rev().is_sorted());
    let levels =
        link.curve(&[1.0, 2.0, 4.0, 8.0], |level| PhiAccrualDetector::new(level, 1.0), trials);
    assert!(levels.column("detection").is_sorted());
    let own = link.curve(&timeouts, |x| move |beat: Heartbeat| beat.at + x, trials);
    assert_eq!(own.columns, curve.columns);
}

#[test]
fn swim_finds_crashes_as_fast_as_the_paper_says() {
    // Das, Gupta and Motivala: e / (e - 1) for many.
    let limit = std::f64::consts::E / (std::f64::consts::E - 1.0);
    assert!(near(Swim::new(500).first_detection(), limit, 2e-3));
    for members in [5, 20, 60] {
        let swim = Swim::new(members);
        let found = swim.crash(400, 11);
        let theory = swim.first_detection();
        assert!(
            found.suspected.error_within(0.1, theory) < 2.0,
            "{members}: {found:?} and {theory}"
        );
        // Suspicion costs its periods, news some more.
        assert!(found.declared.mean >= found.suspected.mean + 5.0 - 1.0, "{found:?}");
        assert!(found.known.mean >= found.declared.mean, "{found:?}");
        let known = found.known.mean - found.declared.mean;
        assert!(known < 3.0 * (members as f64).log2(), "{found:?}");
    }
    let at_once = Swim::new(20).suspicion(0).crash(200, 12);
    assert_eq!(at_once.suspected, at_once.declared);
    // In turn: no crash is found later than 2 n - 3 periods after it; on average as fast.
    let turns = Swim::new(20).in_turn().crash(200, 13);
    assert!(near(turns.suspected.mean, Swim::new(20).first_detection(), 0.2), "{turns:?}");
    // Of three, each of the two others asks for the dead one first or second in its round.
    let three = Swim::new(3).in_turn().crash(2000, 13).suspected;
    assert!(three.precise_error(1.25) < 2.0, "{three}");
}

#[test]
fn swim_is_wrong_as_often_as_probes_are_lost() {
    for (members, indirect, loss) in [(10, 0, 0.05), (20, 1, 0.2), (20, 3, 0.3), (8, 2, 0.1)] {
        let swim = Swim::new(members).indirect(indirect).loss(loss);
        let found = swim.false_alarms(400, 20, 14);
        let theory = swim.unanswered();
        assert!(found.unanswered.precise_error(theory) < 2.2, "{swim:?}: {found:?} and {theory}");
    }
    let lossy = Swim::new(20).loss(0.2);
    let none = lossy.suspicion(0).false_alarms(200, 10, 15);
    let some = lossy.suspicion(8).false_alarms(200, 10, 15);
    // Without suspicion nearly each unanswered probe is a death; with it hardly any.
    assert!(none.declared.mean > 0.9 * none.unanswered.mean, "{none:?}");
    assert!(some.declared.mean < 0.05 * none.declared.mean, "{some:?} and {none:?}");
    let healthy = Swim::new(20).false_alarms(100, 2, 16);
    assert_eq!((healthy.unanswered.mean, healthy.declared.mean), (0.0, 0.0));
}

#[test]
fn who_is_slow_is_told_so_by_local_health() {
    // Two of twelve are slow; nothing is lost, so that they alone find no answers.
    let swim = Swim::new(12).slow(2, 1.5).suspicion(8);
    let mut before = f64::INFINITY;
    for most in [0, 2, 8] {
        let swim = swim.local_health(most);
        let theory = swim.slow_unanswered();
        let found = swim.false_alarms(600, 20, 17).unanswered;
        let measured = found.mean * 12.0 / 2.0;
        assert!(near(measured, theory, 0.05), "{most}: {measured} and {theory}");
        assert!(measured < before);
        before = measured;
    }
    assert!(near(swim.slow_unanswered(), (-1.0f64 / 1.5).exp(), 1e-12));
}

#[test]
fn any_number_of_threads_gives_the_same_bytes() {
    let all = || -> Vec<String> {
        let link = Link::new(1.0, Distribution::exponential(0.1));
        vec![
            format!("{:?}", link.healthy(PhiAccrualDetector::new(2.0, 1.0), Trials::new(6, 500))),
            format!("{:?}", link.detection(Timeout::new(1.2), Trials::new(6, 50))),
            format!("{:?}", Swim::new(8).loss(0.1).crash(6, 1)),
            format!("{:?}", Swim::new(8).loss(0.1).false_alarms(20, 6, 1)),
        ]
    };
    let with = |threads| {
        rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap().install(all)
    };
    assert_eq!(with(1), with(2));
}

/// What is called, and what it is to say.
type Case = (Box<dyn Fn()>, &'static str);

#[test]
fn what_makes_no_sense_is_told_in_a_sentence() {
    let link = || Link::new(1.0, Distribution::exponential(0.1));
    let cases: Vec<Case> = vec![
        (Box::new(|| _ = Timeout::new(f64::NAN)), "the timeout must be a positive number"),
        (
            Box::new(|| _ = PhiAccrualDetector::new(0.0, 1.0)),
            "the threshold must be a positive number",
        ),
        (
            Box::new(|| _ = PhiAccrualDetector::new(8.0, 1.0).window(1)),
            "must be at least 2, but it is 1",
        ),
        (Box::new(|| _ = Link::new(0.0, Distribution::exponential(0.1))), "the period must be"),
        (Box::new(move || _ = link().loss(1.0)), "at least 0 and below 1, but it is 1"),
        (
            Box::new(move || _ = link().healthy(|_: Heartbeat| f64::NAN, Trials::new(2, 100))),
            "the detector returned NaN",
        ),
        (
            Box::new(move || _ = link().curve(&[], Timeout::new, Trials::new(2, 100))),
            "the number of parameters must be at least 1",
        ),
        (Box::new(|| _ = Swim::new(2)), "from 3 to 500 members, but there are 2"),
        (Box::new(|| _ = Swim::new(5).indirect(4)), "at most 3 others can probe one"),
        (Box::new(|| _ = Swim::new(5).slow(5, 1.0)), "fewer than all 5 members"),
        (Box::new(|| _ = PhiAccrualDetector::new(400.0, 1.0)), "the threshold must be at most 300"),
        (
            Box::new(|| _ = PhiAccrualDetector::new(8.0, 1.0).acceptable_pause(-1.0)),
            "the pause must be a number",
        ),
        (Box::new(move || _ = link().pauses(10.0, 5.0)), "spells last 5 s every 10 s"),
        (Box::new(move || _ = link().cuts(0.0, 5.0)), "the time between two must be a positive"),
    ];
    each_says(cases);
}
