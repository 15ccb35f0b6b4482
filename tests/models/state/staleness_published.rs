//! What Bailis et al. (VLDB 2012) printed, computed again: which numbers replicate, which do not,
//! and why. `cargo test --test models --
//! --nocapture the_table` prints each time beside the exact one and what a scan finds.

use super::pbs_table::Published;
use crate::precision::Precision as _;
use pillars_core::sim::{Distribution, Estimate, Trials};
use pillars_state::staleness::{Configuration, Pbs, Wars};

fn near(a: f64, b: f64, relative: f64) -> bool {
    (a - b).abs() <= relative * b.abs()
}

fn rates(write: f64, others: f64) -> Wars {
    Wars::writes(Distribution::with_rate(write), Distribution::with_rate(others))
}

#[tier::full(library)]
fn the_table_of_the_authors() {
    for row in Published::table() {
        let Published { fit, reads, writes, t, step, .. } = row;
        let name = format!("{fit} R={reads} W={writes}");
        let pbs = row.pbs();
        let Configuration { read_latency, write_latency, consistent, t: exact, .. } =
            pbs.configuration(0.0, 0.999);
        // Printed to two digits at worst, from a million trials.
        assert!(near(row.read_latency, read_latency, 0.013), "{name}: {read_latency}");
        let allowed = match (fit, writes) {
            ("YMMR", 1) => 0.036, // their program has another shape: see below
            ("WAN", 1) => 0.026,
            _ => 0.013,
        };
        assert!(near(row.write_latency, write_latency, allowed), "{name}: {write_latency}");
        if let Some(at_once) = row.at_once {
            let allowed = if fit == "YMMR" { 0.0065 } else { 0.004 };
            assert!((consistent - at_once).abs() <= allowed, "{name}: {consistent}");
        }
        // What replicates is what their scan finds, not the time itself.
        assert_eq!(t == 0.0, exact == 0.0, "{name}: {exact}");
        if t > 0.0 {
            assert!(exact > 1.02 * t, "{name}: {exact}");
            let scan = pbs.first_passage(0.999, step, 50_000);
            assert!(scan.bias() < 0.0 && near(t, scan.mean, 0.14), "{name}: {}", scan.mean);
            let above: f64 = scan
                .times
                .iter()
                .zip(&scan.chances)
                .filter(|(at, _)| **at >= t - step / 2.0)
                .map(|(_, chance)| chance)
                .sum();
            // Ten times are compared: one in 200 on either side is not yet odd.
            assert!((0.005..0.995).contains(&above), "{name}: {above}");
            println!(
                "{name}: printed {t}, exact {exact:.3}, scan {:.2} [{:.2}, {:.2}], above {above:.4}",
                scan.mean, scan.low, scan.high
            );
        }
    }
}

#[test]
fn the_shape_of_the_program_and_not_of_the_table_gives_what_was_printed_of_yammer() {
    let [table, program] = [Wars::ymmr(), Wars::ymmr_program()]
        .map(|wars| Pbs::new(3, 1, 1).latencies(wars).configuration(0.0, 0.999));
    assert!((table.consistent - 0.8872).abs() < 1e-4 && (program.consistent - 0.8930).abs() < 1e-4);
    // Printed with W = 1: 10.83, 10.73 and 10.79 ms.
    assert!(
        near(program.write_latency, 10.783, 0.005) && !near(table.write_latency, 10.783, 0.025)
    );
    // In the tail the exponential part is all there is.
    assert!(near(table.t, program.t, 1e-3));
}

#[test]
fn other_numbers_of_the_paper() {
    // More replicas, LNKD-DISK, R = W = 1: 57.5 % at once with 2 replicas, 21.1 % with 10.
    let disk = |n: usize| Pbs::new(n, 1, 1).latencies(Wars::lnkd_disk());
    assert!((disk(2).consistent(0.0) - 0.575).abs() < 0.002);
    assert!((disk(10).consistent(0.0) - 0.211).abs() < 0.002);
    // 92.5 % after 10 ms with 3.
    assert!((disk(3).consistent(10.0) - 0.925).abs() < 0.002);
    // More than 99.999 % after 5 ms on solid-state disks.
    assert!(Pbs::new(3, 1, 1).latencies(Wars::lnkd_ssd()).consistent(5.0) > 0.99999);
    // Exponential writes beside messages of mean 1: 94 % at once and 99.9 % after 1 ms with mean
    // 1/4, 41 % and 99.9 % after 65 ms with mean 10; each read from a plot.
    let of = |rate: f64| Pbs::new(3, 1, 1).latencies(rates(rate, 1.0));
    assert!(
        (of(4.0).consistent(0.0) - 0.94).abs() < 0.004 && near(of(4.0).t_for(0.999), 1.0, 0.02)
    );
    assert!(
        (of(0.1).consistent(0.0) - 0.41).abs() < 0.011 && near(of(0.1).t_for(0.999), 65.0, 0.03)
    );
    // Of ten million reads with R = 2 on solid-state disks none is said to have been stale; of
    // the fit one in 1,700 is.
    let pbs = Pbs::new(3, 2, 1).latencies(Wars::lnkd_ssd());
    let run = pbs.simulate(Trials::new(20, 50_000));
    let stale = 1.0 - pbs.consistent(0.0);
    assert!(near(stale, 5.83e-4, 0.005) && run.consistent(0.0).precise_error(1.0 - stale) < 2.0);
}

#[tier::full(library)]
fn a_scan_ends_as_its_law_says() {
    const SCANS: usize = 300;
    let pbs = Pbs::new(3, 1, 1).latencies(rates(0.1, 1.0));
    for (p, step, trials) in [(0.9, 0.5, 400), (0.9, 0.1, 400), (0.99, 1.0, 1000)] {
        let law = pbs.first_passage(p, step, trials);
        let found: Vec<f64> =
            (0..SCANS as u64).map(|seed| pbs.scan(p, step, trials, seed)).collect();
        let mean = Estimate::of(&found);
        assert!(mean.precise_error(law.mean) < 2.0, "{p} {step}: {mean} for {}", law.mean);
        let inside = found.iter().filter(|t| (law.low..=law.high).contains(*t)).count();
        // 285 at least on average; 1 in 10,000 is below 270.
        assert!(inside >= 270, "{p} {step}: {inside} inside");
        assert!(law.bias() < 0.0, "{law:?}");
        let sum: f64 = law.chances.iter().sum();
        assert!((sum - 1.0).abs() < 1e-8);
    }
    // The finer the steps, the earlier the end; the more trials, the later.
    let mean = |step, trials| pbs.first_passage(0.99, step, trials).mean;
    assert!(mean(0.1, 1000) < mean(1.0, 1000) && mean(1.0, 1000) < mean(1.0, 100_000));
}

#[test]
fn versions_by_formula() {
    // By trying all quorums.
    for n in 1..=6_usize {
        for (r, w) in (1..=n).flat_map(|r| (1..=n).map(move |w| (r, w))) {
            let sets =
                |size: usize| (0..1_u32 << n).filter(move |set| set.count_ones() as usize == size);
            let pairs = sets(r).flat_map(|a| sets(w).map(move |b| a & b));
            let (missed, all) =
                pairs.fold((0, 0), |(missed, all), both| (missed + u32::from(both == 0), all + 1));
            let misses = f64::from(missed) / f64::from(all);
            assert!((Pbs::new(n, r, w).misses() - misses).abs() < 1e-12, "{n} {r} {w}");
        }
    }
    // The examples of the paper: fresh within k versions.
    let fresh = |r, w, k| 1.0 - Pbs::new(3, r, w).k_staleness(k);
    let cases =
        [(1, 1, 2, 5.0 / 9.0), (1, 1, 3, 19.0 / 27.0), (1, 2, 1, 2.0 / 3.0), (2, 1, 2, 8.0 / 9.0)];
    for (r, w, k, p) in cases {
        assert!((fresh(r, w, k) - p).abs() < 1e-12, "{r} {w} {k}");
    }
    assert!(fresh(1, 1, 5) > 0.868 && fresh(1, 1, 10) > 0.98 && fresh(2, 1, 5) > 0.995);
    let pbs = Pbs::new(3, 1, 1);
    assert_eq!((pbs.versions_for(0.98), pbs.versions_for(0.0)), (10, 1));
    assert_eq!(Pbs::new(5, 1, 1).versions_for(0.2), 1);
    assert_eq!(pbs.non_monotonic(0.0), pbs.k_staleness(1));
    assert!((pbs.non_monotonic(4.0) - pbs.k_staleness(5)).abs() < 1e-12);
}
