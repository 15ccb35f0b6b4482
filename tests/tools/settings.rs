//! A scenario's skewed keys and mixed times, and the warnings about settings that have no effect.

use super::journal::journal;
use crate::precision::Precision as _;
use pillars_core::doubt::{Cause, with_doubts};
use pillars_core::sim::{Distribution, Estimate, Rng};
use pillars_core::{arrivals::Arrivals, latency::Latency};
use pillars_models::control::SheddingPolicy;
use pillars_models::state::placement::Popularity;
use pillars_models::stores::{Abd, Dynamo};
use pillars_models::tools::actor::{System, TransactionSpec};
use pillars_models::tools::cluster::{Scenario, Workload};

#[test]
fn keys_follow_zipfs_law() {
    for keys in [10, 1_000_000] {
        let scenario = Scenario::nodes(1).arrivals(Arrivals::poisson(10.0));
        let scenario = scenario.skewed_keys(Popularity::zipf(keys, 1.0));
        let run = System::of(1, |_| Dynamo::new(1, 1, 1)).outcome(&scenario, 0);
        let calls = &run.history.operations()[..run.traffic().attempts.len()];

        let weight =
            |ranks: std::ops::Range<usize>| ranks.map(|it| 1.0 / (it + 1) as f64).sum::<f64>();
        for ranks in [0..1, 1..2, 2..5, keys / 2..keys] {
            let count = calls.iter().filter(|it| ranks.contains(&(it.call.key as usize))).count();
            let expected = calls.len() as f64 * weight(ranks.clone()) / weight(0..keys);
            assert!((count as f64 - expected).abs() < 4.0 * expected.sqrt(), "{ranks:?}: {count}");
        }
    }
}

#[test]
fn a_transaction_draws_two_different_keys_by_their_popularity() {
    let random = &mut Rng::new(1, 0, "keys");
    let mut keys_of = |popularity: &Popularity| {
        TransactionSpec::next_skewed(0, 1.0, popularity, random).unwrap().reads
    };

    // Key 2 is missing if the draws are 0 and 1 (1/2 × 1/2), or 1 and 0 (1/4 × 2/3).
    let skewed = Popularity::of(&[2.0, 1.0, 1.0]);
    let missing = (0..20_000).map(|_| f64::from(!keys_of(&skewed).contains(&2)));
    assert!(Estimate::of(&missing.collect::<Vec<_>>()).precise_error(5.0 / 12.0) < 2.0);

    for only_one in [Popularity::uniform(1), Popularity::zipf(5, 100.0)] {
        assert_eq!(keys_of(&only_one), [0, 1].into());
    }
}

#[test]
fn a_cut_link_is_a_bridge_over_all_other_nodes() {
    let cut = Scenario::nodes(4).cut_link(3, 1, 100.0..900.0);
    let bridged = Scenario::nodes(4).bridge([&[0, 2, 3], &[0, 1, 2]], 100.0..900.0);

    let history =
        |scenario: &Scenario| format!("{:?}", System::of(4, Abd::new).outcome(scenario, 0).history);
    assert_eq!(history(&cut), history(&bridged));
    assert_ne!(history(&cut), history(&cut.healthy()));
}

fn mixed() -> Latency {
    let parts = [(0.75, 1.0), (0.25, 5.0)];
    Latency::mixture(&parts.map(|(weight, time)| (weight, Distribution::deterministic(time))))
}

#[test]
fn services_and_disks_take_mixtures() {
    let alone = || Scenario::nodes(1).reads(0.0).think(1.0).disk(Distribution::deterministic(0.0));
    for scenario in [
        alone().service(mixed()),
        alone().service_at(&[0], mixed()),
        alone().request_service(mixed()),
        alone().disk(mixed()),
    ] {
        let run = journal().outcome(&scenario.until(15_000.0), 0).traffic();
        let times: Vec<f64> = run.attempts.iter().filter_map(|it| it.latency()).collect();
        assert!(times.iter().all(|time| ((time - 3.0).abs() - 2.0).abs() < 1e-9));
        assert!(Estimate::of(&times).precise_error(2.0) < 2.0);
    }
}

#[test]
fn the_network_takes_a_mixture() {
    // A write of two nodes needs two round trips, one after the other.
    let scenario = Scenario::nodes(2).clients(1).reads(0.0).latency(mixed()).until(30_000.0);
    let run = System::of(2, Abd::new).outcome(&scenario, 0).traffic();
    let times: Vec<f64> = run.attempts.iter().filter_map(|it| it.latency()).collect();
    assert!(Estimate::of(&times).precise_error(8.0) < 2.0, "{}", Estimate::of(&times));
}

#[test]
fn a_setting_without_effect_is_named() {
    let (base, zipf) = (|| Scenario::nodes(1), || Popularity::zipf(10, 1.0));
    let warnings = |run: &dyn Fn()| {
        let doubts = with_doubts(run).1;
        assert!(doubts.iter().all(|it| it.cause == Cause::UnusedSetting));
        Vec::from_iter(doubts.iter().map(|it| format!("{it:?}")))
    };
    for (scenario, name) in [
        (base().retry_budget(0.1), "`retry_budget`"),
        (base().shedding(SheddingPolicy::newest()), "`shedding`"),
        (base().shedding_at(&[0], SheddingPolicy::newest()), "`shedding_at`"),
        (base().reads(1.0).group_commit(), "`group_commit`"),
        (base().skewed_keys(zipf()), "`skewed_keys`"),
    ] {
        let found = warnings(&|| drop(journal().outcome(&scenario, 0)));
        assert!(found.len() == 1 && found[0].contains(name), "{found:?}");
    }

    let of_store = |scenario: Scenario| {
        warnings(&|| drop(System::of(1, Abd::new).outcome(&scenario, 0))).len()
    };
    assert_eq!(of_store(base().skewed_keys(zipf()).keys(5)), 1);
    assert_eq!(of_store(base().group_commit()), 1);
    assert_eq!(of_store(base().skewed_keys(zipf()).keys(10)), 0);
    assert!(warnings(&|| drop(journal().outcome(&base().group_commit(), 0))).is_empty());
}
