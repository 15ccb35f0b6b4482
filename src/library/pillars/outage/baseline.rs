//! What is normal without a fault, and whether that is healthy.

use super::windows::{Count, Group, Window};
use super::words::{percent, time};
use pillars_core::sim::Estimate;
use std::collections::BTreeMap;

/// The largest share of the requests that may fail in a healthy scenario.
const HEALTHY: f64 = 0.05;

/// A window is abnormal if it is worse than the worst one without a fault by this factor, and by a small margin: a share
/// of the requests, or a number of jobs.
const FACTOR: f64 = 1.5;
const MARGIN: f64 = 0.02;
const JOBS: f64 = 1.0;

/// A change within the margin counts too if it lasts, and if it is worse by this factor.
const STRIKING: f64 = 3.0;

/// A throughput that is lower than any without a fault by this factor is no outage, but no full recovery either.
const DEGRADED: f64 = 1.05;

/// The share of failures from which a window or a group is down, whatever the baseline does.
const DOWN: f64 = 0.5;

/// Fewer failures than these may be chance.
const LEAST_FAILURES: usize = 3;

/// If a group gets so many answers in an average window, and some in each, a window without any is no chance.
const BUSY: usize = 8;

/// A run without a fault has tipped over if its backlog stays this many times as large as is typical.
const BACKED_UP: f64 = 20.0;

/// The limits of a normal window.
#[derive(Clone, Debug)]
pub struct Norm {
    failing: f64,
    /// The lower limit for failures that last. They may be those of a few keys, or of one backend.
    lasting_failures: f64,
    queue: f64,
    age: f64,
    /// The lowest throughput without a fault, the factor by which it may fall, and the limit on the clients that wait.
    throughput: f64,
    fall: f64,
    waiting: f64,
    /// The groups whose requests are usually answered, each with whether it is busy.
    groups: Vec<(Group, bool)>,
    /// The highest share of stale responses in each group.
    staleness: BTreeMap<Group, f64>,
}

impl Norm {
    /// The limits for windows as long as these, which are from runs without a fault. Clients can call the first `serving`
    /// nodes.
    pub fn of(windows: &[&Window], serving: usize) -> Self {
        let worst =
            |measure: fn(&Window) -> f64| windows.iter().map(|it| measure(it)).fold(0.0, f64::max);
        let limit = |measure| FACTOR * worst(measure);

        let mut groups = BTreeMap::<Group, Count>::new();
        for (group, count) in windows.iter().flat_map(|it| &it.groups) {
            let sum = groups.entry(group.clone()).or_default();
            *sum = sum.plus(*count);
        }
        // If some node has no client, a new leader may be farther from the clients, which costs each request a round trip.
        let has_clients = |node| groups.get(&Group::Node(node)).is_some_and(|it| it.requests > 0);
        let fall = if (0..serving).all(has_clients) { FACTOR } else { STRIKING };

        let worst_staleness = |group: &Group| {
            (
                group.clone(),
                windows.iter().map(|it| it.count(group).staleness()).fold(0.0, f64::max),
            )
        };
        let staleness = groups.keys().map(worst_staleness).collect();

        groups.retain(|_, count| count.failing() <= 2.0 * HEALTHY);
        let classified = |(group, count): (Group, Count)| {
            let is_busy = count.answered() >= BUSY * windows.len()
                && windows.iter().all(|it| it.count(&group).answered() > 1);
            (group, is_busy)
        };

        Self {
            failing: (limit(|it| it.all.failing()) + MARGIN).min(DOWN),
            lasting_failures: STRIKING * worst(|it| it.all.failing()),
            queue: limit(|it| it.queue) + JOBS,
            age: limit(|it| it.age.unwrap_or(0.0)),
            throughput: windows
                .iter()
                .filter_map(|it| it.throughput)
                .reduce(f64::min)
                .unwrap_or(0.0),
            fall,
            waiting: STRIKING * worst(Window::waiting) + JOBS,
            groups: groups.into_iter().map(classified).collect(),
            staleness,
        }
    }

    /// Whether too many requests fail, in all or in one group. One node of a hundred hardly changes the total.
    pub fn fails(&self, window: &Window) -> bool {
        let is_down = |(group, is_busy): &(Group, bool)| {
            // A client that waits for a dead node causes very few failures, so the lack of answers counts too.
            exceeds(window.count(group), DOWN) || *is_busy && window.count(group).answered() == 0
        };
        exceeds(window.all, self.failing) || self.groups.iter().any(is_down)
    }

    /// Whether far more requests fail than usual, although they may be few. One such window may be chance.
    pub fn fails_unusually(&self, window: &Window) -> bool {
        exceeds(window.all, self.lasting_failures)
    }

    /// Whether far more responses are stale than usual, in some group. One such window may be chance.
    pub fn is_stale(&self, window: &Window) -> bool {
        self.staleness.iter().any(|(group, usual)| {
            let (count, limit) =
                (window.count(group), (FACTOR * usual + MARGIN).min(STRIKING * usual));
            count.stale >= LEAST_FAILURES && count.staleness() > limit.min(usual.midpoint(1.0))
        })
    }

    /// Whether the throughput is lower than any without a fault.
    pub fn is_degraded(&self, window: &Window) -> bool {
        window.throughput.is_some_and(|it| it < self.throughput / DEGRADED)
    }

    /// Whether the throughput is far too low, or is too low because many clients are held up.
    pub fn is_slow(&self, window: &Window) -> bool {
        let fall = if window.waiting() > self.waiting { 1.0 + MARGIN } else { self.fall };
        window.throughput.is_some_and(|it| it < self.throughput / fall)
    }

    pub fn has_long_queue(&self, window: &Window) -> bool {
        window.queue > self.queue
    }

    pub fn has_late_replies(&self, window: &Window) -> bool {
        window.age.is_some_and(|age| age > self.age)
    }

    pub fn has_backlog(&self, window: &Window) -> bool {
        self.has_long_queue(window) || self.has_late_replies(window)
    }

    pub fn is_abnormal(&self, window: &Window) -> bool {
        self.fails(window)
            || self.fails_unusually(window)
            || self.is_stale(window)
            || self.is_degraded(window)
            || self.is_slow(window)
            || self.has_backlog(window)
    }
}

fn exceeds(count: Count, limit: f64) -> bool {
    count.failed >= LEAST_FAILURES && count.failing() > limit
}

/// Says in a sentence why these runs without a fault are unhealthy, if they are. Each run has four windows, and has lasted
/// for the time `length`.
pub fn sickness(runs: &[Vec<Window>], length: f64) -> Option<String> {
    let failing = Count::total(runs.iter().flatten()).failing();
    let tipped = runs.iter().filter(|run| run[3].all.failing() > DOWN).count();
    let is_sound = |window: &Window| window.all.failing() <= HEALTHY;

    if tipped > 0 && runs.iter().any(|run| is_sound(&run[0])) && !recovers_by_itself(runs) {
        return Some(tips_over(tipped, runs.len(), length));
    }
    if failing > HEALTHY {
        return Some(format!(
            "Even without a fault, {} of the requests fail, and a healthy scenario may lose only {}; lower the \
             load, or raise the timeout.",
            percent(failing),
            percent(HEALTHY)
        ));
    }
    if keeps_growing(runs) {
        let sentence = "Even without a fault, the backlog keeps growing, so the system is overloaded; lower the load.";
        return Some(sentence.to_owned());
    }

    // If such runs counted as normal, so would the same state after a fault.
    let collapsed = runs.iter().filter(|run| has_slowed(run) || is_backed_up(run, runs)).count();
    (collapsed > 0).then(|| tips_over(collapsed, runs.len(), length))
}

/// Whether some runs end in an outage, and each of them has been in it from the start.
pub fn starts_down(runs: &[Vec<Window>]) -> bool {
    let is_down = |window: Option<&Window>| window.is_some_and(|it| it.all.failing() > DOWN);
    let mut down = runs.iter().filter(|run| is_down(run.last())).peekable();
    down.peek().is_some() && down.all(|run| is_down(run.first()))
}

/// Whether the throughput of a run has fallen far, and by five standard deviations.
fn has_slowed(run: &[Window]) -> bool {
    let [first, last] = [&run[0], &run[3]].map(|it| it.all.answered() as f64);
    run[3].throughput.is_some()
        && first > FACTOR * last
        && first - last > 5.0 * (first + last).sqrt()
}

/// Whether a run has, from its second window on, many times the backlog with which a typical run begins.
fn is_backed_up(run: &[Window], runs: &[Vec<Window>]) -> bool {
    let measures: [fn(&Window) -> f64; 2] = [|it| it.queue + JOBS, |it| it.age.unwrap_or(0.0)];
    measures.into_iter().any(|measure| {
        let mut firsts: Vec<f64> = runs.iter().map(|run| measure(&run[0])).collect();
        firsts.sort_by(f64::total_cmp);
        let typical = firsts[firsts.len() / 2];
        typical > 0.0 && run[1..].iter().all(|it| measure(it) > BACKED_UP * typical)
    })
}

pub fn tips_over(tipped: usize, runs: usize, length: f64) -> String {
    format!(
        "Even without a fault, the system tips over: {tipped} of {runs} runs are down after {}; lower the load or \
         the retries, or raise the timeout.",
        time(length)
    )
}

/// Whether some run was down, and came back. Its failures then come in waves, and the system has not tipped over.
fn recovers_by_itself(runs: &[Vec<Window>]) -> bool {
    let is_down = |window: &Window| window.all.failing() > DOWN;
    runs.iter().any(|run| run.array_windows().any(|[one, next]| is_down(one) && !is_down(next)))
}

/// Whether the backlog grows throughout the runs. A slight overload takes long to make requests fail.
fn keeps_growing(runs: &[Vec<Window>]) -> bool {
    let measures: [fn(&Window) -> f64; 2] = [|it| it.queue, |it| it.age.unwrap_or(0.0)];
    measures.into_iter().any(|measure| {
        let sum = |at: usize| runs.iter().map(|run| measure(&run[at])).sum::<f64>();
        let growth: Vec<f64> = runs.iter().map(|run| measure(&run[3]) - measure(&run[1])).collect();
        (1..4).all(|at| sum(at) > sum(at - 1))
            && sum(3) > FACTOR * sum(1)
            && Estimate::of(&growth).low() > 0.0
    })
}
