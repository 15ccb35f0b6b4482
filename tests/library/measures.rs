//! The measures of a scenario count the clients' requests, whatever the numbers of keys and faults.

use crate::said::said;
use pillars::prelude::*;
use pillars::tools::doubt::{Cause, with_doubts};

fn fixed(time: f64) -> Distribution {
    Distribution::deterministic(time)
}

fn causes<T>(compute: impl FnOnce() -> T) -> Vec<Cause> {
    with_doubts(compute).1.iter().map(|doubt| doubt.cause).collect()
}

fn final_reads<O: Specification>(run: &Outcome<O>) -> usize {
    run.asked.iter().filter(|it| it.is_final).count()
}

#[test]
fn stale_reads_are_those_of_the_results_over_time() {
    for (keys, settling) in [(1, 500.0), (100, 500.0), (100, 0.0), (5_000, 500.0)] {
        let cut = Scenario::nodes(3)
            .arrivals(Arrivals::poisson(0.3))
            .keys(keys)
            .settling(settling)
            .isolate(0, 0.0..1000.0);
        let runs = cut.survey(LastWriterWins::new, 10);
        let reads = runs.over_time(100.0).calls("read").total();
        assert!(reads.stale > 0);
        assert_eq!(runs.stale_reads().mean, reads.stale as f64 / reads.requests as f64, "{keys}");
    }
}

#[test]
fn final_reads_alone_give_no_share_of_stale_reads() {
    let runs = Scenario::nodes(3).reads(0.0).survey(LastWriterWins::new, 2);
    assert!(!runs.judges_reads());
    assert_eq!(causes(|| runs.stale_reads()), [Cause::NothingAnswered]);
}

#[test]
fn the_number_of_keys_does_not_change_the_messages_of_a_request() {
    for keys in [1, 1_000, 100_000] {
        let writes = Scenario::nodes(3).arrivals(Arrivals::poisson(0.1)).reads(0.0).keys(keys);
        // ABD has two phases, each with a message to and from each other node.
        let alone = writes.survey(Abd::new, 2).messages().mean;
        let with_gossip = writes.survey(LastWriterWins::new, 2).messages().mean;
        assert_eq!(alone, writes.clone().keys(1).survey(Abd::new, 2).messages().mean);
        assert!((8.0..=12.0).contains(&alone) && (2.0..3.5).contains(&with_gossip), "{keys}");
    }
}

#[test]
fn with_many_keys_each_node_reads_those_that_were_written() {
    for keys in [100_000, u64::MAX] {
        let sparse = Scenario::nodes(3).clients(30).arrivals(Arrivals::poisson(0.3)).keys(keys);
        let runs = sparse.survey(|_| Dynamo::new(3, 2, 2), 2);
        assert_eq!((runs.converged().mean, runs.lost().mean), (1.0, 0.0));

        let run = &runs.runs()[0];
        let writes =
            run.history.operations().iter().filter(|it| it.call.call != RegisterCall::Read);
        let written: BTreeSet<u64> = writes.map(|it| it.call.key).chain([0]).collect();
        assert!(written.len() > 100);
        assert_eq!(final_reads(run), 3 * written.len());
    }

    let only_reads = Scenario::nodes(3).keys(100_000).reads(1.0);
    assert_eq!(only_reads.survey(Raft::new, 2).converged().mean, 1.0);
}

#[test]
fn with_many_keys_losses_and_differences_are_still_found() {
    let sparse = Scenario::nodes(3).keys(100_000);
    let wiped =
        (0..3).fold(sparse.clone(), |all, node| all.crash_and_lose_disk(node, 500.0..510.0));
    let lost = wiped.survey(LastWriterWins::new, 10).lost().mean;
    assert!((0.4..0.6).contains(&lost), "{lost}");

    let runs = sparse.loss(0.3).survey(|_| Dynamo::new(3, 1, 1).without_repair(), 5);
    assert_eq!(runs.converged().mean, 0.0);
}

#[test]
fn final_reads_do_not_use_up_the_limits_of_a_run() {
    // Each of the 10,000 final reads takes about 200 steps.
    let run = System::of(50, Abd::new).outcome(&Scenario::nodes(50).keys(200).until(20.0), 0);
    assert!(final_reads(&run) == 10_000 && run.steps > 1_000_000, "{}", run.steps);

    let dead = System::of(3, Raft::new).outcome(&Scenario::nodes(3).keys(3_000).loss(1.0), 0);
    assert!(final_reads(&dead) <= 3 * 50);
}

#[test]
fn a_fault_happens_however_many_come_before_it() {
    let mut scenario = Scenario::nodes(3);
    for number in 0..70_000 {
        let start = f64::from(number) * 0.001;
        scenario = scenario.slow_link(1, 2, 1.0, start..start + 0.0005);
    }
    let runs = scenario.crash(0, 200.0..900.0).crash(1, 200.0..900.0).survey(Abd::new, 2);
    let answered = |period| runs.over_time(100.0).during(period).total().fresh;
    assert!(answered(200.0..700.0) == 0 && answered(100.0..200.0) > 0);

    let reversed = said(|| drop(Scenario::nodes(3).crash(0, 500.0..200.0)));
    assert!(reversed.contains("the period must begin"), "{reversed}");
}

data! {
    /// A set on a line of nodes, which passes each element on at once, or else with its periodic gossip.
    struct Line { period: Option<u32>, merges: bool, elements: BTreeSet<i64> }
}

impl Line {
    fn tell_neighbours(&self, cx: &mut Context<Self>) {
        let me = cx.node();
        for other in (0..cx.nodes()).filter(|other| other.abs_diff(me) == 1) {
            cx.send(other, Some(self.elements.clone()));
        }
    }

    fn add(&mut self, news: BTreeSet<i64>, cx: &mut Context<Self>) {
        let is_new = !news.is_subset(&self.elements);
        self.elements.extend(news);
        if is_new && self.period.is_none() {
            self.tell_neighbours(cx);
        }
    }
}

impl Actor for Line {
    type Object = SetSpec;
    type Message = Option<BTreeSet<i64>>;

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if let Some(period) = self.period {
            cx.set_timer(None, f64::from(period));
        }
    }

    fn on_request(&mut self, id: Request, call: SetCall, cx: &mut Context<Self>) {
        let SetCall::Add(element) = call else {
            return cx.reply(id, SetReply::Elements(self.elements.clone()));
        };
        self.add([element].into(), cx);
        cx.reply(id, SetReply::Changed);
    }

    fn on_message(&mut self, _: usize, message: Self::Message, cx: &mut Context<Self>) {
        match message {
            Some(news) if self.merges => self.add(news, cx),
            Some(_) => {}
            None => {
                self.tell_neighbours(cx);
                self.on_start(cx);
            }
        }
    }
}

#[test]
fn converged_warns_if_the_nodes_only_need_more_time() {
    let converged = |period, merges, latency, settling| {
        let system = System::of(8, move |_| Line { period, merges, elements: BTreeSet::new() });
        let scenario = Scenario::nodes(8).latency(fixed(latency)).until(100.0).settling(settling);
        let runs = system.simulate(&scenario, Trials::runs(3));
        let (share, doubts) = with_doubts(|| runs.converged());
        assert_eq!(doubts, runs.doubts());
        assert_eq!(causes(|| runs.linearizable()), []);
        assert!(doubts.iter().all(|it| it.sentence.contains("`settling`")), "{doubts:?}");
        (share.mean, doubts.len())
    };

    // The news is still spreading, is on one slow link, or waits for a long timer.
    for (period, latency) in [(None, 100.0), (None, 1_000.0), (Some(200), 1.0), (Some(2_000), 1.0)]
    {
        assert_eq!(converged(period, true, latency, 500.0), (0.0, 1), "{period:?}, {latency}");
        assert_eq!(converged(period, true, latency, 20_000.0), (1.0, 0), "{period:?}, {latency}");
    }
    // Nodes that ignore the news will never agree, whether they are silent or keep gossiping.
    for period in [None, Some(50)] {
        assert_eq!(converged(period, false, 20.0, 500.0), (0.0, 0), "{period:?}");
    }
}

#[test]
fn converged_warns_for_the_librarys_stores_too() {
    let slow = Scenario::nodes(3).latency(fixed(900.0));
    assert_eq!(causes(|| slow.survey(PnCounter::new, 3).converged()), [Cause::StillChanging]);
    assert_eq!(causes(|| slow.settling(2_000.0).survey(PnCounter::new, 3).converged()), []);

    let lossy = Scenario::nodes(3).keys(10).loss(0.5);
    let runs = lossy.survey(|_| Dynamo::new(3, 1, 1).without_repair(), 3);
    assert_eq!((runs.converged().mean, causes(|| runs.converged())), (0.0, vec![]));
}

#[test]
fn a_partition_makes_a_counters_reads_stale_and_its_updates_late() {
    let cut = Scenario::nodes(3).arrivals(Arrivals::poisson(0.3)).isolate(0, 1_000.0..3_000.0);
    let runs = cut.until(4_000.0).survey(PnCounter::new, 4);
    let results = runs.over_time(100.0);
    assert!(results.calls("read").during(1_500.0..2_500.0).share("stale").mean > 0.9);
    assert_eq!(results.visibility(0.5), runs.visibility(0.5));

    // The majority's additions from the middle of the partition reach node 0 when it heals, a second later.
    let middle = results.nodes(&[1, 2]).during(1_950.0..2_050.0);
    let median = middle.table().column("visible_median")[0];
    assert!((950.0..1_150.0).contains(&median), "{median}");
    assert_eq!(middle.total().never_visible, 0);
    let lag = results.nodes(&[0]).during(2_900.0..3_000.0).total().lag.unwrap();
    assert!((1_950.0..2_150.0).contains(&lag), "{lag}");

    let figure = results.chart("").bundle();
    assert!(figure.text("text/plain").unwrap().contains("visible everywhere after (ms)"));
}
