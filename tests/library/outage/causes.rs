//! The finder names the planted cause of an outage, and none that is absent.

use super::systems::{monarchy, one_queue, scribe, server};
use super::{decides_nothing, finds, passes, retries, says};
use pillars::prelude::*;

data! {
    enum Note { Forward(Request), Done(Request), Snapshot, Tick }

    /// What a front end does about a request that has waited for 50 ms.
    #[derive(Copy)]
    enum Remedy { Repeat, SendSnapshot, FailOver }

    /// Passes requests to its backends. `open` has the time at which each request was last sent, and how often.
    struct Front { remedy: Remedy, backends: Vec<usize>, open: BTreeMap<Request, (f64, u32)> }
    struct Backend;

    /// A look-aside cache. It keeps only what the database has returned in time.
    #[derive(Default)]
    struct Cache { fresh_until: BTreeMap<u64, f64>, asked: BTreeMap<Request, (u64, f64)> }
}

impl Actor for Front {
    type Object = KeyValueSpec;
    type Message = Note;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Note::Tick, 10.0);
    }

    fn on_request(&mut self, id: Request, _: KeyValueCall, cx: &mut Context<Self>) {
        self.open.insert(id, (cx.now(), 1));
        cx.send(self.backends[id.number() % self.backends.len()], Note::Forward(id));
    }

    fn on_message(&mut self, _: usize, note: Note, cx: &mut Context<Self>) {
        if let Note::Done(id) = note {
            self.open.remove(&id);
            return cx.reply(id, RegisterReply::Value(None));
        }
        cx.set_timer(Note::Tick, 10.0);
        let now = cx.now();
        self.open.retain(|_, (sent, count)| now - *sent < 100.0 && *count < 4);
        let mut late = self.open.iter_mut().filter(|(_, (sent, _))| now - *sent > 50.0);
        match self.remedy {
            Remedy::Repeat => late.for_each(|(id, (sent, count))| {
                (*sent, *count) = (now, *count + 1);
                cx.send(1, Note::Forward(*id));
            }),
            Remedy::SendSnapshot if late.next().is_some() => cx.send(1, Note::Snapshot),
            Remedy::FailOver if late.count() > 10 => self.backends = vec![2],
            _ => {}
        }
    }
}

impl Actor for Backend {
    type Object = KeyValueSpec;
    type Message = Note;

    fn on_message(&mut self, from: usize, note: Note, cx: &mut Context<Self>) {
        if let Note::Forward(id) = note {
            cx.send(from, Note::Done(id));
        }
    }

    fn service_factor(&self, note: &Note) -> f64 {
        if let Note::Snapshot = note { 10.0 } else { 1.0 }
    }
}

impl Actor for Cache {
    type Object = KeyValueSpec;
    type Message = Note;

    fn on_request(&mut self, id: Request, call: KeyValueCall, cx: &mut Context<Self>) {
        if self.fresh_until.get(&call.key).is_some_and(|until| *until > cx.now()) {
            return cx.reply(id, RegisterReply::Value(None));
        }
        self.asked.insert(id, (call.key, cx.now()));
        cx.send(1, Note::Forward(id));
    }

    fn on_message(&mut self, _: usize, note: Note, cx: &mut Context<Self>) {
        let Note::Done(id) = note else { return };
        if let Some((key, _)) = self.asked.remove(&id).filter(|(_, at)| cx.now() - at < 100.0) {
            self.fresh_until.insert(key, cx.now() + 5400.0);
        }
        cx.reply(id, RegisterReply::Value(None));
    }
}

fn fronted(remedy: Remedy, backends: usize) -> System<KeyValueSpec> {
    let front =
        move |_| Front { remedy, backends: (1..=backends).collect(), open: BTreeMap::new() };
    System::new().role("front", 1, front).role("backend", backends, |_| Backend)
}

fn cached() -> System<KeyValueSpec> {
    System::new().role("cache", 1, |_| Cache::default()).role("database", 1, |_| Backend)
}

/// Only the backends need time: `service` milliseconds for each request.
fn behind_a_front(backends: usize, rate: f64, service: f64) -> Scenario {
    Scenario::nodes(1 + backends)
        .arrivals(Arrivals::poisson(rate))
        .reads(1.0)
        .timeout(100.0)
        .latency(Distribution::deterministic(0.5))
        .service_at(&Vec::from_iter(1..=backends), Distribution::exponential(service))
}

fn paused<O: pillars::tools::actor::Service>(
    system: &System<O>,
    scenario: &Scenario,
    seed: u64,
) -> OutageSearch {
    system.outage_finder(scenario).kinds(&["pause"]).watch(6000.0).run(seed)
}

/// Each cause has words of its own. The result must have those of the planted causes, and no others.
#[track_caller]
fn blames(search: &OutageSearch, planted: &[&str]) {
    finds(search, "does not recover");
    let causes = [
        "by the clients' retries",
        "retries are a cause",
        "first attempts",
        "“Forward”",
        "“Snapshot”",
        "repeat an earlier one",
        "times as long",
        "moved over from",
        "Failover",
        "cold restart",
        "The disk",
    ];
    let text = search.to_string();
    let named = Vec::from_iter(causes.into_iter().filter(|words| text.contains(words)));
    assert_eq!(named, planted, "{search}");
}

#[test]
fn a_storm_of_retries() {
    for seed in 1..=3 {
        let search = paused(&server(), &one_queue(0.5, 30.0).retries(retries(3)), seed);
        blames(&search, &["by the clients' retries", "retries are a cause"]);
        says(&search, "Node 0 is saturated by the clients' retries: it receives 1,500 a second");
    }
}

#[test]
fn a_protocol_that_repeats_itself() {
    for seed in 1..=3 {
        let search = paused(&fronted(Remedy::Repeat, 1), &behind_a_front(1, 0.5, 1.0), seed);
        blames(&search, &["“Forward”", "repeat an earlier one"]);
        says(&search, "Node 1 (backend) is saturated by “Forward” messages");
    }
}

#[test]
fn retries_that_only_accompany_an_outage_are_cleared() {
    let scenario = behind_a_front(1, 0.5, 1.0).retries(retries(1));
    let search = paused(&fronted(Remedy::Repeat, 1), &scenario, 1);
    blames(&search, &["“Forward”", "repeat an earlier one"]);
    says(&search, "The outage occurs even without any retries");
}

#[test]
fn a_follower_that_never_catches_up() {
    for seed in 1..=3 {
        // There are five times as many requests as snapshots, but a snapshot takes ten times as long.
        let search = paused(&fronted(Remedy::SendSnapshot, 1), &behind_a_front(1, 0.5, 1.0), seed);
        blames(&search, &["“Snapshot”"]);
        says(&search, "it receives 100 a second, and received none before the fault");
    }
}

#[tier::full(library)]
fn a_cold_cache_is_warmed_up_first_and_is_the_cause_after_a_crash() {
    let scenario = behind_a_front(1, 1.0, 3.0).keys(300);
    for seed in 1..=2 {
        let search = cached().outage_finder(&scenario).kinds(&["crash"]).run(seed);
        blames(&search, &["“Forward”", "cold restart"]);
        says(&search, "After node 0 (cache) crashes");
        says(&search, "Node 1 (database) is saturated");
        says(&search, "each run begins with a warm-up");
    }

    let own = cached().outage_finder(&scenario.clone().warm_up(8000.0)).kinds(&["crash"]).run(1);
    assert!(own.found().0 && own.scenario().troubled().unwrap().start > 8000.0, "{own}");
    let hasty = cached().outage_finder(&scenario.clone().warm_up(10.0)).kinds(&["crash"]).run(1);
    decides_nothing(&hasty, "Even without a fault");
    passes(&cached().outage_finder(&scenario.keys(5)).kinds(&["crash"]).run(1));
}

#[test]
fn a_cascade_after_the_failover_of_a_front_end() {
    for seed in 1..=3 {
        let search = paused(&fronted(Remedy::FailOver, 2), &behind_a_front(2, 1.2, 1.0), seed);
        blames(&search, &["“Forward”", "moved over from"]);
        says(&search, "Node 2 (backend) is saturated");
        says(&search, "from node 1 (backend), which receives none");
    }
}

#[test]
fn a_cascade_after_the_failover_of_the_clients() {
    let scenario = Scenario::nodes(3)
        .arrivals(Arrivals::poisson(1.8))
        .reads(1.0)
        .service(Distribution::exponential(1.0))
        .timeout(40.0)
        .retries(retries(3))
        .failover();
    let servers = System::of(3, |_| super::systems::Server).at_most_down(1);
    let search = servers.outage_finder(&scenario).kinds(&["crash"]).watch(6000.0).run(1);
    blames(&search, &["by the clients' retries", "retries are a cause", "Failover"]);
    says(&search, "2 other nodes are saturated too");
}

#[test]
fn a_saturated_disk() {
    let arriving = Scenario::nodes(1).arrivals(Arrivals::poisson(0.5)).reads(1.0).timeout(30.0);
    let search = paused(&scribe(), &arriving.retries(retries(3)), 1);
    blames(&search, &["retries are a cause", "The disk"]);
}

#[test]
fn where_no_node_is_saturated_the_finder_names_the_work_that_has_stopped() {
    let search = monarchy(5, 3).find_outage(&Scenario::nodes(5).reads(1.0), 1);
    blames(&search, &["“Forward”", "cold restart"]);
    says(&search, "No node is saturated, but some work has dried up");
}

#[test]
fn the_chart_and_the_live_view_cover_the_time_of_the_verdict() {
    let search = paused(&server(), &one_queue(0.5, 30.0).retries(retries(3)), 1);
    says(&search, "within 6 s");
    let end = search.scenario().troubled().unwrap().end + 6000.0;
    assert_eq!(search.results().total().during.end, end);
    assert_eq!(search.live_view().results(100.0)[0].total().during.end, end);
    assert!(search.bundle().text("text/html").unwrap().contains(".play()"));
}
