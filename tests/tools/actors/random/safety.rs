//! The views that invariants get, in the search for safety and in a naive one.

use super::machines::{DELAYS, View, assumptions, system, view};
use super::naive::Naive;
use pillars_models::tools::actor::*;
use pillars_models::tools::fuzz::FaultKind;
use pillars_models::tools::sim::Rng;
use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::{Arc, Mutex};

struct Case {
    table: u64,
    excluded: Vec<FaultKind>,
    crashes: usize,
    timeouts: usize,
}

impl Case {
    fn draw(table: u64) -> Self {
        let random = &mut Rng::new(table, 0, "case");
        let excluded = assumptions(random);
        Self { table, excluded, crashes: random.below(3), timeouts: random.below(3) }
    }

    fn bounded(&self, system: &System<NoClients>) -> StateSearch {
        system.search().crashes(self.crashes).timeouts(self.timeouts).limit(2_000)
    }

    fn searched(&self, is_coarse: bool) -> (BTreeSet<View>, SearchEnd) {
        let views = Arc::new(Mutex::new(BTreeSet::new()));
        let all = views.clone();
        let system = system(self.table, false, &self.excluded).invariant("true", move |nodes| {
            all.lock().unwrap().insert(view(nodes));
            true
        });
        let search = self.bounded(&system);
        let checked = if is_coarse { search.coarse().run() } else { search.run() };
        let views = views.lock().unwrap().clone();
        (views, checked.searches()[0].end)
    }

    fn naive(&self, excluded: &[FaultKind], limit: usize) -> (BTreeSet<View>, bool) {
        let (crashes, timeouts) = (self.crashes, Some(self.timeouts));
        let naive =
            Naive { excluded, crashes, timeouts, owes: &|_, _| false, owes_at_start: false, limit };
        let (states, is_complete) = naive.states(&system(self.table, false, excluded));
        (states.iter().map(|it| view(&it.run.states())).collect(), is_complete)
    }
}

fn compare(tables: Range<u64>, limit: usize) {
    let mut compared = 0;
    for case in tables.clone().map(Case::draw) {
        let (table, mut excluded) = (case.table, case.excluded.clone());
        let (seen, end) = case.searched(false);
        // Where timers wait, they wait for copies too, whereas a replay may repeat a message at any time.
        let has_timely_copies =
            excluded.contains(&DELAYS[0]) && !excluded.contains(&FaultKind::Duplication);
        excluded.extend(has_timely_copies.then_some(FaultKind::Duplication));
        let (naive, is_complete) = case.naive(&excluded, limit);
        if end == SearchEnd::Complete {
            assert!(seen.is_superset(&naive), "table {table}, {excluded:?}: {seen:?}, {naive:?}");
            if is_complete && !has_timely_copies {
                assert_eq!(seen, naive, "table {table}, {excluded:?}");
                compared += 1;
            }
        }
    }
    assert!(3 * compared > tables.count(), "only {compared} searches are complete");
}

#[test]
fn the_search_sees_the_views_that_a_naive_one_does() {
    compare(0..150, 200);
}

#[tier::full(library)]
fn the_search_sees_the_views_that_a_naive_one_does_in_many_systems() {
    compare(150..1_000, 800);
}

#[test]
fn each_view_that_the_search_sees_has_a_run_within_the_bounds() {
    for case in (0..150).map(Case::draw) {
        for seen in case.searched(false).0 {
            let system = system(case.table, false, &case.excluded)
                .invariant("another view", move |nodes| view(nodes) != seen);
            let run = case.bounded(&system).run().counterexample().unwrap();
            let (schedule, table) = (run.schedule(), case.table);
            let again = system.replay(&schedule);
            assert!(
                again.broken().is_some() && view(&again.states()) == seen,
                "table {table}: {run}"
            );
            assert!(!again.verdict().contains("overtaken"), "table {table}: {run}");
            assert!(schedule.matches("crashes").count() <= case.crashes, "table {table}: {run}");
            assert!(schedule.matches("times out").count() <= case.timeouts, "table {table}: {run}");
        }
    }
}

#[test]
fn a_coarse_search_sees_a_part_and_is_complete_only_if_it_has_seen_all() {
    let (mut complete, mut smaller) = (0, 0);
    for case in (0..150).map(Case::draw) {
        let ((all, SearchEnd::Complete), (part, end)) = (case.searched(false), case.searched(true))
        else {
            continue;
        };
        assert!(part.is_subset(&all), "table {}", case.table);
        assert!(end != SearchEnd::Complete || part == all, "table {}", case.table);
        complete += usize::from(end == SearchEnd::Complete);
        smaller += usize::from(part != all);
    }
    assert!(complete >= 5 && smaller >= 5, "{complete}, {smaller}");
}
