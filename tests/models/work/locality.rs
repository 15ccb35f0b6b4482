//! Reading from afar, against closed forms, bounds and a definition.

use crate::precision::Precision as _;
use crate::said::each_says;
use pillars_core::sim::{Rng, Trials};
use pillars_work::{Racks, fair_shares, great_circle};

fn near(a: f64, b: f64, relative: f64) -> bool {
    (a - b).abs() <= relative * b.abs()
}

/// Max-min fair shares by their definition: nothing is overfull, and each flow uses something that
/// is full and on which nobody has more than it.
#[test]
fn fair_shares_are_max_min_fair() {
    // By hand: the first link is full with two flows of 5; the third flow has what is left.
    let flows = [vec![(0, 1.0)], vec![(0, 1.0), (1, 1.0)], vec![(1, 1.0)]];
    assert_eq!(fair_shares(&[10.0, 20.0], &flows), [5.0, 5.0, 15.0]);
    // Who takes two of a thing for each unit is stopped with the others.
    assert_eq!(fair_shares(&[9.0], &[vec![(0, 2.0)], vec![(0, 1.0)]]), [3.0, 3.0]);
    let mut stream = Rng::new(5, 0, "flows");
    for case in 0..200 {
        let capacities: Vec<f64> = (0..8).map(|_| 0.1 + stream.uniform()).collect();
        let mut flow = |_| -> Vec<(usize, f64)> {
            (0..1 + stream.below(4)).map(|_| (stream.below(8), 0.1 + stream.uniform())).collect()
        };
        let flows: Vec<_> = (0..1 + case % 20).map(&mut flow).collect();
        let shares = fair_shares(&capacities, &flows);
        let uses = |flow: &[(usize, f64)], r| flow.iter().any(|(other, _)| *other == r);
        let load = |r: usize| {
            let each = flows.iter().zip(&shares).flat_map(|(flow, share)| {
                flow.iter().filter(move |use_| use_.0 == r).map(move |use_| use_.1 * share)
            });
            each.sum::<f64>()
        };
        let full: Vec<bool> = (0..8).map(|r| load(r) >= capacities[r] * (1.0 - 1e-9)).collect();
        assert!((0..8).all(|r| load(r) <= capacities[r] * (1.0 + 1e-9)), "case {case}");
        for (flow, share) in flows.iter().zip(&shares) {
            let held_up = flow.iter().any(|(r, _)| {
                let others = flows.iter().zip(&shares).filter(|(other, _)| uses(other, *r));
                full[*r] && others.into_iter().all(|(_, other)| *other <= share * (1.0 + 1e-9))
            });
            assert!(held_up, "case {case}: a flow of {share} could have more");
        }
    }
}

/// The least of disks, cards and racks, by hand, and what holds the machines up.
#[test]
fn the_bound_is_the_least_of_three() {
    let racks = |times| Racks::new(20, 20).disk(100.0).card(125.0).oversubscribed(times);
    let outside = 380.0 / 399.0;
    let cases = [
        (1.0, 0.0, 100.0, "disks"),
        (10.0, 0.0, 12.5 / outside, "racks"),
        (10.0, 0.5, 25.0 / outside, "racks"),
        (10.0, 1.0, 100.0, "disks"),
    ];
    for (times, local, rate, what) in cases {
        assert!(near(racks(times).rate(local), rate, 1e-12), "{times} {local}");
        assert_eq!(racks(times).bottleneck(local), what);
    }
    let slow = Racks::new(1, 10).disk(4.0).card(1.0);
    assert_eq!((slow.rate(0.0), slow.bottleneck(0.0), slow.local_needed()), (1.0, "cards", 0.75));
    // At the share that is needed both hold up, and below it not the disks.
    let needed = racks(10.0).local_needed();
    assert!(near(racks(10.0).rate(needed), 100.0, 1e-9) && racks(10.0).rate(needed - 0.01) < 99.0);
    assert_eq!(racks(1.0).local_needed(), 0.0);
    // What stays in the rack is not held up by its way out.
    let inside = racks(10.0).in_rack(1.0);
    assert_eq!((inside.rate(0.0), racks(10.0).in_rack(0.0).rate(0.0)), (100.0, 12.5));
}

/// On a wide network a disk that no reader chose is idle, and the others are busy: of n machines with
/// k readers each they read 1 - (1 - 1/(n - 1))^(k (n - 1)), about 1 - 1/e^k, of what disks have.
#[test]
fn hot_spots_cost_what_the_formula_says_and_more_readers_cure_them() {
    let trials = Trials::new(20, 5).seed(1917);
    for readers in [1, 2, 4] {
        let wide = Racks::new(200, 1).card(1e6).readers(readers);
        let rate = wide.simulate(0.0, trials).rate;
        let busy = 1.0 - (1.0f64 - 1.0 / 199.0).powi(199 * readers as i32);
        println!("{readers}: {rate}, formula {busy}");
        assert!(rate.precise_error(busy) < 2.5, "{rate} and {busy}");
    }
}

/// No simulation is above the bound, and with some readers each it is near.
#[test]
fn fair_shares_stay_below_the_bound_and_come_near_it() {
    let trials = Trials::new(10, 2).seed(3);
    for times in [1.0, 3.0, 10.0, 20.0] {
        for local in [0.0, 0.5, 0.9, 1.0] {
            let racks = Racks::new(20, 20).disk(100.0).card(125.0).oversubscribed(times).readers(8);
            let (reads, bound) = (racks.simulate(local, trials), racks.rate(local));
            let part = reads.rate.mean / bound;
            println!("{times} {local}: {} of {bound:.1}, slowest {}", reads.rate, reads.slowest);
            assert!(part < 1.0 + 1e-9 && part > 0.8, "{times} {local}: {part}");
            assert!(reads.slowest.mean <= reads.rate.mean * (1.0 + 1e-9));
        }
    }
}

/// A quarter of the earth, half of it, and degrees of latitude.
#[test]
fn places_are_as_far_apart_as_on_a_globe() {
    let around = std::f64::consts::TAU * 6_371.0;
    assert!(near(great_circle((90.0, 0.0), (0.0, 77.0)), around / 4.0, 1e-12));
    assert!(near(great_circle((10.0, 20.0), (-10.0, -160.0)), around / 2.0, 1e-7));
    assert!(near(great_circle((0.0, 179.5), (0.0, -179.5)), around / 360.0, 1e-9));
    assert_eq!(great_circle((51.5, -0.1), (51.5, -0.1)), 0.0);
}

#[test]
fn any_number_of_threads_gives_the_same_bytes() {
    let racks = Racks::new(5, 10).oversubscribed(4.0).readers(3);
    let all = || format!("{:?}", racks.simulate(0.3, Trials::new(6, 3).seed(1)));
    let with = |threads| {
        rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap().install(all)
    };
    assert_eq!(with(1), with(3));
}

#[test]
fn what_makes_no_sense_is_told_in_a_sentence() {
    type Case = (Box<dyn Fn()>, &'static str);
    let cases: Vec<Case> = vec![
        (Box::new(|| _ = Racks::new(1, 1)), "at least 2 machines, but there are 1 racks of 1"),
        (Box::new(|| _ = Racks::new(2, 2).disk(0.0)), "Racks::disk: the rate of a machine's disks"),
        (Box::new(|| _ = Racks::new(2, 2).card(f64::NAN)), "but it is NaN"),
        (
            Box::new(|| _ = Racks::new(2, 2).oversubscribed(0.5)),
            "at least 1 (full bisection), but it is 0.5",
        ),
        (
            Box::new(|| _ = Racks::new(2, 2).readers(0)),
            "from 1 to 1000 readers, but you asked for 0",
        ),
        (Box::new(|| _ = Racks::new(2, 1).in_rack(0.5)), "must be from 0 to 0, but it is 0.5"),
        (Box::new(|| _ = Racks::new(2, 2).rate(95.0)), "between 0 and 1, but it is 95"),
        (Box::new(|| _ = great_circle((91.0, 0.0), (0.0, 0.0))), "but one is (91, 0)"),
        (Box::new(|| _ = fair_shares(&[1.0], &[vec![]])), "flow 0 uses no resource"),
        (
            Box::new(|| _ = fair_shares(&[1.0], &[vec![(1, 1.0)]])),
            "but there are 1 resources, numbered from 0",
        ),
        (Box::new(|| _ = fair_shares(&[0.0], &[vec![(0, 1.0)]])), "the capacity of each resource"),
    ];
    each_says(cases);
}
