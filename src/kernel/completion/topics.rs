//! Help for subjects of the course, which no single item of the library answers.

use crate::help::Page;
use pillars_jupyter::Media;

/// A subject, with a paragraph and an example that runs in a cell.
struct Topic {
    /// The queries that lead to it, in lower case and in the singular.
    terms: &'static [&'static str],
    text: &'static str,
    example: &'static str,
}

const TOPICS: [Topic; 6] = [
    Topic {
        terms: &[
            "cap",
            "cap theorem",
            "pacelc",
            "partition",
            "network partition",
            "asymmetric partition",
            "split brain",
            "experiment",
        ],
        text: "The guide “Protocols and experiments” (docs/experiments.md, and in the book) shows how to put a store \
               under load and partition it. In the store below, both sides go on serving requests, which is a split \
               brain. `Abd::new` makes the other choice of the CAP theorem. See also `?Scenario`, `?OverTime` \
               and `?LiveView`.",
        example: "\
let busy = Scenario::nodes(3).arrivals(Arrivals::poisson(0.3));
let cut = busy.partition(&[&[0], &[1, 2]], 300.0..700.0);
System::of(3, LastWriterWins::new).simulate(&cut, Trials::runs(10)).over_time(50.0)",
    },
    Topic {
        terms: &["throughput", "goodput"],
        text: "For a store in a `Scenario`, `throughput()` of the results is the number of requests that are served \
               in a second; see `?OverTime::throughput`. In this benchmark, 30 clients send their requests without a \
               pause. The results of a `Queue` have a field of the same name.",
        example: "\
let benchmark = Scenario::nodes(3).clients(30).think(0.0).service(Distribution::exponential(0.5));
let results = System::of(3, Abd::new).simulate(&benchmark, Trials::runs(5));
results.during(200.0..1000.0).throughput()",
    },
    Topic {
        terms: &["election", "leader election", "election timeout", "failover time", "downtime", "longest outage"],
        text: "The failover time is the time for which a store serves nobody after its leader has crashed. In a \
               `Scenario`, `longest_outage()` of the results measures it as clients see it; see \
               `?OverTime::longest_outage`.",
        example: "\
let crash = Scenario::nodes(3).arrivals(Arrivals::poisson(0.3)).crash(0, 1000.0..3000.0).until(3000.0);
let raft = System::of(3, |node| Raft::new(node).led_by(0));
raft.simulate(&crash, Trials::runs(10)).longest_outage()",
    },
    Topic {
        terms: &["cdf", "ccdf", "latency distribution", "tail latency"],
        text: "For a store in a `Scenario`, `latency_cdf(title)` of the results draws the cumulative distribution \
               function (CDF) of the latency. `latency_tail(title)` draws its tail on a logarithmic axis, and \
               `latencies()` gives the values. For the CDF of any other values, see `?Chart::distribution`.",
        example: "\
let busy = Scenario::nodes(3).arrivals(Arrivals::poisson(0.3));
let results = System::of(3, Abd::new).simulate(&busy, Trials::runs(10));
[results.latency_cdf(\"All answers\"), results.latency_tail(\"The slowest answers\")]",
    },
    Topic {
        terms: &["batching", "group commit"],
        text: "By default a disk does one sync at a time, so an actor that syncs each write handles at most one write \
               in the time of a sync. With group commit, one sync covers all the writes that have waited for it; see \
               `?Scenario::group_commit`. To batch messages, let your actor collect calls in a field, and send them \
               together when a timer fires or the previous batch is acknowledged. `?Actor::service_factor` tells how \
               to make a larger message cost more.",
        example: "let merging = Scenario::nodes(1).disk(Distribution::deterministic(10.0)).group_commit();",
    },
    Topic {
        terms: &["find outage", "outage finder", "metastable", "metastable failure"],
        text: "`system.find_outage(&scenario, seed)` searches for a short fault after which a system does not recover, \
               which is called a metastable failure. `?FindOutage::find_outage` explains the method, `?OutageFinder` its \
               limits, and `?OutageSearch` its result.",
        example: "\
let busy = Scenario::nodes(3).arrivals(Arrivals::poisson(0.2)).service(Distribution::exponential(0.5));
let retrying = busy.timeout(50.0).retries(Backoff::constant(1.0, 3));
System::of(3, Abd::new).find_outage(&retrying, 1)",
    },
];

/// Puts a paragraph and an example before what else was found, if the query is one of the topics.
pub fn with_guide(query: &str, found: Option<Media>) -> Option<Media> {
    let query = query.to_lowercase().replace(['-', '_'], " ");
    let Some(topic) = TOPICS.iter().find(|it| it.terms.contains(&query.trim_end_matches('s')))
    else {
        return found;
    };
    let mut page = Page::default();
    page.text(topic.text);
    page.code(topic.example);
    found.inspect(|media| page.append(media));
    Some(page.media())
}
