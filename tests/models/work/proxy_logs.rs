//! Fits to the logs of proxies, which hold more than one pool sees: health checks, other backends,
//! time on the network, and several runs. All times are rounded to milliseconds.

use pillars_core::sim::{Distribution, Rng};
use pillars_work::{Finding, FittedLog, RequestLog, Trust};

/// The mean service time.
const SERVICE: f64 = 0.1;

#[derive(Clone, Copy, Default)]
pub struct Row {
    arrival: f64,
    /// The time before the queue, the time in it, the service, and the time after it.
    parts: [f64; 4],
    path: &'static str,
    /// The backend or the machine.
    place: &'static str,
}

#[derive(Clone)]
pub struct Log(Vec<Row>);

pub fn shapes() -> [Distribution; 3] {
    [
        Distribution::exponential(SERVICE),
        Distribution::lognormal(SERVICE, 1.5),
        Distribution::erlang(4, SERVICE),
    ]
}

pub fn pool(servers: usize, load: f64, service: &Distribution, requests: usize, seed: u64) -> Log {
    let (mut chance, mut now, mut free) = (Rng::new(seed, 0, "pool"), 0.0, vec![0.0_f64; servers]);
    let row = |_| {
        now += chance.exponential() * SERVICE / (load * servers as f64);
        let first = free.iter_mut().min_by(|a, b| a.total_cmp(b)).unwrap();
        let (wait, service) = ((*first - now).max(0.0), service.sample(&mut chance));
        *first = now + wait + service;
        Row { arrival: now, parts: [0.0, wait, service, 0.0], path: "/api", place: "app" }
    };
    Log((0..requests).map(row).collect())
}

/// A pool for many quick requests and a few slow ones.
fn mixed(servers: usize, load: f64, service: &Distribution, seed: u64) -> Log {
    let (mut chance, mut free) = (Rng::new(seed, 0, "kinds"), vec![0.0_f64; servers]);
    pool(servers, load, service, 1500, seed).with(|row| {
        let (path, factor) = if chance.uniform() < 0.8 { ("/item", 0.4) } else { ("/search", 3.4) };
        let first = free.iter_mut().min_by(|a, b| a.total_cmp(b)).unwrap();
        row.parts = [0.0, (*first - row.arrival).max(0.0), factor * row.parts[2], 0.0];
        *first = row.arrival + row.parts[1] + row.parts[2];
        row.path = path;
    })
}

/// Service times that vary by a tenth.
fn even() -> Distribution {
    Distribution::erlang(100, SERVICE)
}

fn usual(seed: u64) -> Log {
    pool(4, 0.75, &shapes()[0], 1500, seed)
}

/// Requests that all run at once, and share `cores` equally.
pub fn sharing(cores: f64, load: f64, service: &Distribution, requests: usize, seed: u64) -> Log {
    let mut log = pool(1, load * cores, service, requests, seed);
    let (mut now, mut next, mut running) = (0.0, 0, Vec::<(usize, f64)>::new());
    while next < requests || !running.is_empty() {
        let speed = (cores / running.len() as f64).min(1.0);
        let end = running.iter().map(|it| it.1 / speed).fold(f64::INFINITY, f64::min);
        let step = end.min(log.0.get(next).map_or(f64::INFINITY, |row| row.arrival - now));
        now += step;
        running.iter_mut().for_each(|it| it.1 -= step * speed);
        for (at, _) in running.extract_if(.., |it| it.1 < 1e-12) {
            log.0[at].parts = [0.0, 0.0, now - log.0[at].arrival, 0.0];
        }
        if step < end {
            running.push((next, log.0[next].parts[2]));
            next += 1;
        }
    }
    log
}

impl Log {
    fn with(mut self, change: impl FnMut(&mut Row)) -> Self {
        self.0.iter_mut().for_each(change);
        self
    }

    pub fn at(self, place: &'static str) -> Self {
        self.with(|row| row.place = place)
    }

    pub fn and(mut self, other: Self) -> Self {
        self.0.extend(other.0);
        self
    }

    fn only(&self, keeps: impl Fn(&Row) -> bool) -> Self {
        Self(self.0.iter().copied().filter(keeps).collect())
    }

    /// Adds requests that bypass the pool, so that they are this share of all.
    pub fn bypassed(self, share: f64, path: &'static str, took: f64, seed: u64) -> Self {
        let end = self.0.iter().map(|row| row.arrival).fold(0.0, f64::max);
        let mut chance = Rng::new(seed, 0, path);
        let count = (self.0.len() as f64 * share / (1.0 - share)).round() as usize;
        let row = |_| {
            let parts = [0.0, 0.0, took * (0.5 + chance.uniform()), 0.0];
            Row { arrival: end * chance.uniform(), parts, path, place: "app" }
        };
        self.and(Self((0..count).map(row).collect()))
    }

    /// Adds time before the queue.
    fn slow_headers(self, time: &Distribution, seed: u64) -> Self {
        let mut chance = Rng::new(seed, 0, "headers");
        self.with(|row| {
            row.parts[0] = time.sample(&mut chance);
            row.arrival -= row.parts[0];
        })
    }

    /// The logged time between two of the five moments of each request.
    fn between(&self, from: usize, to: usize) -> Vec<f64> {
        let millis = |row: &Row, moment| {
            (1e3 * (row.arrival + row.parts[..moment].iter().sum::<f64>())).floor()
        };
        self.0.iter().map(|row| (millis(row, to) - millis(row, from)) / 1e3).collect()
    }

    fn texts(&self, of: fn(&Row) -> &'static str) -> Vec<&'static str> {
        self.0.iter().map(of).collect()
    }

    /// As nginx logs it.
    pub fn responses(&self) -> RequestLog {
        let arrivals: Vec<f64> =
            self.0.iter().map(|row| (1e3 * row.arrival).floor() / 1e3).collect();
        RequestLog::new(&arrivals)
            .responses(&self.between(0, 4))
            .kinds(&self.texts(|row| row.path))
            .in_seconds()
    }

    /// As HAProxy logs it by default.
    pub fn passed_on(&self) -> RequestLog {
        self.responses().waits(&vec![0.0; self.0.len()]).services(&self.between(1, 3))
    }

    /// As HAProxy logs it if it holds the queue.
    pub fn queued(&self) -> RequestLog {
        self.responses().waits(&self.between(1, 2)).services(&self.between(2, 3))
    }

    fn forms(&self) -> [RequestLog; 3] {
        [self.responses(), self.passed_on(), self.queued()]
    }

    pub fn places(&self) -> Vec<&'static str> {
        self.texts(|row| row.place)
    }
}

macro_rules! finds {
    ($fit:expr, $finding:pat) => {
        $fit.findings.iter().any(|finding| matches!(finding, $finding))
    };
}

/// Verdicts are statistical, so a few of many fits may miss.
#[track_caller]
fn mostly(fits: impl IntoIterator<Item = (bool, FittedLog)>) {
    let fits: Vec<_> = fits.into_iter().collect();
    let missed: Vec<String> = fits.iter().filter(|it| !it.0).map(|it| it.1.to_string()).collect();
    assert!(8 * missed.len() <= fits.len(), "of {}:\n{}", fits.len(), missed.join("\n\n"));
}

fn validates(log: &RequestLog, servers: usize) -> (bool, FittedLog) {
    let fit = log.fit();
    (fit.servers == servers && fit.trust == Trust::Validated, fit)
}

/// Pools of several sizes, loads and service times, each with its number of servers and its seed.
fn pools() -> impl Iterator<Item = (Log, usize, u64)> {
    let sizes = [(1, 0.6), (2, 0.7), (4, 0.75), (8, 0.85)].into_iter();
    let all = sizes.flat_map(|size| shapes().map(|shape| (size, shape))).zip(0..);
    all.map(|(((servers, load), shape), seed)| {
        (pool(servers, load, &shape, 1500, seed), servers, seed)
    })
}

#[test]
fn a_queue_behind_the_proxy_is_inferred_from_the_response_times() {
    mostly(pools().map(|(log, servers, _)| validates(&log.passed_on(), servers)));
    let log = usual(1);
    let rare: Vec<f64> = (0..1500).map(|at| if at % 100 == 0 { 0.002 } else { 0.0 }).collect();
    for log in [log.passed_on().servers(4), log.passed_on().waits(&rare)] {
        let (is_right, fit) = validates(&log, 4);
        assert!(is_right && finds!(fit, Finding::QueueBehindProxy), "{fit}");
    }
}

#[test]
fn a_large_pool_with_even_service_times_is_not_underestimated() {
    mostly((0..8).map(|seed| validates(&pool(12, 0.85, &shapes()[2], 1500, seed).passed_on(), 12)));
}

#[test]
fn a_wrong_number_of_servers_is_corrected_and_not_blamed_on_sharing() {
    for log in [usual(2).passed_on(), usual(2).responses()] {
        let [few, many] = [2, 8].map(|given| log.clone().servers(given).fit());
        assert!(finds!(few, Finding::MoreServers { at_least: 4 }), "{few}");
        assert!(finds!(many, Finding::FewerServers { found: 4 }), "{many}");
        assert!(many.trust == Trust::NotTrusted && !many.to_string().contains("share"), "{many}");
        assert!(validates(&log.servers(4), 4).0);
    }
}

#[tier::full(library)]
fn requests_that_bypass_the_pool_change_neither_its_size_nor_its_rate() {
    let kinds = [
        (0.005, "/health", 0.0),
        (0.1, "/api", 0.001),
        (0.45, "/a.css", 0.005),
        (0.45, "/api", 0.004),
    ];
    mostly(pools().flat_map(|(log, servers, seed)| {
        let rate = 1500.0 / log.0[1499].arrival;
        kinds.into_iter().zip(seed as usize..).map(move |((share, path, took), turn)| {
            let forms = log.clone().bypassed(share, path, took, seed).forms();
            let (is_right, fit) = validates(&forms[turn % 3], servers);
            (is_right && (fit.arrival_rate.mean / rate - 1.0).abs() < 0.1, fit)
        })
    }));
}

#[test]
fn requests_that_bypass_the_pool_are_counted_and_named() {
    let log = usual(3).bypassed(0.02, "GET /health HTTP/1.1", 0.0, 3).bypassed(
        0.25,
        "/logo.png",
        0.004,
        3,
    );
    for form in log.forms().into_iter().chain([log.passed_on().servers(4)]) {
        let (is_right, fit) = validates(&form, 4);
        assert!(is_right && fit.summary().contains("`*.png` (510), `/health` (31)"), "{fit}");
    }
    let unserved: Vec<bool> = log.0.iter().map(|row| row.path != "/api").collect();
    let (is_right, fit) = validates(&log.queued().unserved(&unserved), 4);
    assert!(is_right && finds!(fit, Finding::Unserved { requests: 541, .. }), "{fit}");
}

/// Each log needs another filter, or has none until its second half is changed.
#[test]
fn no_duration_of_the_second_half_enters_the_prediction() {
    let headers = Distribution::exponential(0.03);
    let files = usual(4).bypassed(0.3, "/a.js", 0.003, 4);
    let logs = [
        usual(1),
        usual(2).bypassed(0.2, "/api", 0.002, 2),
        usual(3).bypassed(0.2, "/health", 0.002, 3).slow_headers(&headers, 3),
        files.with(|row| row.place = if row.path == "/api" { "app" } else { "files" }),
        usual(5).and(usual(6).with(|row| row.arrival += 600.0)),
    ];
    let changes: [fn(&mut Row, f64); 3] = [
        |row, _| row.parts = row.parts.map(|part| 3.0 * part),
        |row, by| row.parts = if by < 0.4 { [0.0, 0.0, 0.001, 0.0] } else { row.parts },
        |row, by| row.parts = [0.0, 0.0, 2.0 * by * SERVICE, by],
    ];
    let mut refusals = 0;
    for (log, turn) in logs.into_iter().zip(0..) {
        let mut arrivals: Vec<f64> = log.0.iter().map(|row| row.arrival).collect();
        arrivals.sort_by(f64::total_cmp);
        let middle = arrivals[arrivals.len() / 2] + 0.001;
        for (change, form) in changes.into_iter().zip(turn..) {
            let predicted = |log: &Log| {
                let form = log.forms()[form % 3].clone().backends("backend", &log.places());
                let fit = form.servers(4).fit();
                fit.held_out.response.map(|it| it.predicted).ok_or(fit.held_out.reason)
            };
            let mut chance = Rng::new(7, 0, "changes");
            let changed = log.clone().with(|row| {
                if row.arrival > middle {
                    change(row, chance.uniform());
                }
            });
            let (before, after) = (predicted(&log).unwrap(), predicted(&changed));
            // A log that cannot be right, or is that of several systems, gets no prediction at all.
            let is_void = |it: &String| it.contains("impossible") || it.contains("the log mixes");
            let is_refused = after.as_ref().is_err_and(is_void);
            refusals += usize::from(is_refused);
            assert!(after == Ok(before) || is_refused, "{turn}, {form}: {before} and {after:?}");
        }
    }
    assert!(refusals <= 4, "{refusals}");
}

#[test]
fn another_log_is_predicted_with_the_filter_of_the_fit() {
    let fit = usual(1).bypassed(0.2, "/health", 0.002, 1).responses().fit();
    let other = usual(2).bypassed(0.3, "/health", 0.002, 2);
    let quicker = other.clone().with(|row| row.parts[1] *= f64::from(row.parts[2] > 0.05));
    let [before, after] = [other, quicker].map(|log| fit.predict(&log.responses()));
    assert_eq!((before.trust, before.requests), (Trust::Validated, 1500), "{before}");
    assert_eq!(before.response.unwrap().predicted, after.response.unwrap().predicted);
}

#[test]
fn a_fit_that_leaves_out_most_requests_is_not_validated() {
    for (path, seed) in [("/a.css", 1), ("/api", 2)] {
        let log = usual(seed).bypassed(0.8, path, 0.003, seed);
        let unserved: Vec<bool> = log.0.iter().map(|row| row.path != "/api").collect();
        for form in [log.responses(), log.queued().unserved(&unserved)] {
            let fit = form.fit();
            assert!(fit.trust != Trust::Validated, "{fit}");
            assert!(path == "/api" || fit.held_out.reason.contains("left out 80 %"), "{fit}");
        }
    }
}

#[test]
fn a_quick_kind_that_waits_its_turn_stays_in() {
    let log = usual(3).with(|row| row.path = if row.parts[2] < 0.01 { "/ping" } else { "/api" });
    for form in log.forms() {
        let (is_right, fit) = validates(&form, 4);
        assert!(is_right && !finds!(fit, Finding::Bypass { .. }), "{fit}");
    }
    // Without a queue, nothing shows whether quick requests use the pool.
    let fit =
        pool(100, 0.05, &shapes()[0], 1500, 3).bypassed(0.3, "/ping", 0.001, 3).responses().fit();
    assert!(!finds!(fit, Finding::Bypass { .. }), "{fit}");
}

/// The slow kind alone seems to queue for fewer servers, which the quick kind then seems to overtake.
#[tier::full(library)]
fn a_quick_kind_that_shares_a_large_pool_with_a_slow_one_stays_in() {
    for seed in 0..100 {
        let (servers, load) = [(8, 0.7), (16, 0.85)][seed as usize % 2];
        let fit = mixed(servers, load, &even(), seed).responses().fit();
        assert!(!fit.summary().contains("`/item`"), "seed {seed}: {fit}");
    }
}

#[test]
fn requests_that_reach_the_pool_in_the_same_millisecond_add_no_server() {
    mostly(pools().map(|(log, servers, seed)| {
        let log = log.slow_headers(&Distribution::exponential(0.03), seed).with(|row| {
            row.arrival = 1_772_442_000.0 + row.arrival / 10.0;
            row.parts = row.parts.map(|part| part / 10.0);
        });
        validates(&log.passed_on(), servers)
    }));
}

#[tier::full(library)]
fn health_checks_do_not_misplace_the_time_outside_the_pool() {
    let outside = Distribution::exponential(0.03);
    mostly((0..12).flat_map(|seed| {
        let (log, mut chance) = (pool(8, 0.7, &even(), 1500, seed), Rng::new(seed, 0, "downloads"));
        let before = log.clone().slow_headers(&outside, seed);
        let after = log.with(|row| row.parts[3] = outside.sample(&mut chance));
        [before, after]
            .map(|log| validates(&log.bypassed(0.08, "/health", 0.001, seed).passed_on(), 8))
    }));
}

#[test]
fn nothing_is_left_out_of_a_clean_log() {
    for (log, ..) in pools() {
        let [responses, queued] = [log.responses().fit(), log.queued().fit()];
        for fit in [responses, queued] {
            assert_eq!(fit.arrival_rate.n, 1499, "{fit}");
            assert!(
                !finds!(
                    fit,
                    Finding::Runs { .. } | Finding::QueueBehindProxy | Finding::TimeOutside { .. }
                ),
                "{fit}"
            );
        }
    }
}

/// nginx rounds the end and the duration of a request, so their difference can swap two arrivals.
#[tier::full(library)]
fn swapped_arrivals_are_not_taken_for_health_checks() {
    for seed in 0..80 {
        let rows = pool(2 + 2 * (seed as usize % 2), 0.8, &shapes()[0], 1500, seed).0;
        let rounded = |time: f64| (1e3 * time).round() / 1e3;
        let took = |row: &Row| row.parts.iter().sum::<f64>();
        let responses: Vec<f64> = rows.iter().map(|row| rounded(took(row))).collect();
        let arrivals: Vec<f64> =
            rows.iter().map(|row| rounded(row.arrival + took(row)) - rounded(took(row))).collect();
        let fit = RequestLog::new(&arrivals).responses(&responses).resolution(0.001).fit();
        assert!(!finds!(fit, Finding::Bypass { .. }), "seed {seed}: {fit}");
    }
}

#[test]
fn servers_that_share_cores_are_still_found() {
    mostly((0..8).map(|seed| {
        let log = sharing([1.0, 2.0][seed as usize % 2], 0.7, &shapes()[0], 1500, seed);
        let fit = log.forms()[seed as usize % 3].fit();
        (fit.trust == Trust::NotTrusted && finds!(fit, Finding::SharedResource { .. }), fit)
    }));
}

#[test]
fn several_backends_are_named_and_the_advice_chooses_one() {
    let log = usual(4).and(pool(2, 0.7, &shapes()[2], 700, 5).at("shop"));
    for form in log.forms() {
        let fit = form.backends("backend", &log.places()).fit();
        let said = fit.to_string();
        assert!(
            said.contains("`app` (1,500), `shop` (700)") && said.contains(r#"== "app""#),
            "{said}"
        );
        assert!(fit.trust == Trust::NotTrusted && fit.plan(2.0, 0.9, 9.0).servers.is_none());
        assert!(!said.contains("share"), "{said}");
    }
    let app = log.only(|row| row.place == "app");
    assert!(validates(&app.passed_on().backends("backend", &app.places()), 4).0);

    let log = app
        .bypassed(0.4, "/a.js", 0.003, 4)
        .with(|row| row.place = if row.path == "/api" { "app" } else { "files" });
    let (is_right, fit) = validates(&log.passed_on().backends("backend", &log.places()), 4);
    assert!(is_right && fit.summary().contains("`files` (1,000)"), "{fit}");
}

#[test]
fn machines_are_one_pool_only_if_they_share_a_queue() {
    let log = usual(6).at("a").and(usual(7).at("b"));
    for form in log.forms() {
        let fit = form.machines("server", &log.places()).fit();
        assert!(finds!(fit, Finding::SeparateQueues { count: 2 }), "{fit}");
        assert!(fit.trust == Trust::NotTrusted && fit.held_out.reason.contains(r#"== "a""#));
    }
    assert!(validates(&log.only(|row| row.place == "a").passed_on(), 4).0);

    // Each request goes to the machine with the worker that is free first.
    let mut free = [0.0_f64; 4];
    let log = usual(6).with(|row| {
        let worker = (0..4).min_by(|a, b| free[*a].total_cmp(&free[*b])).unwrap();
        free[worker] = row.arrival + row.parts[1] + row.parts[2];
        row.place = ["a", "b"][worker / 2];
    });
    let (is_right, fit) = validates(&log.queued().machines("server", &log.places()), 4);
    assert!(is_right && finds!(fit, Finding::SeveralMachines { count: 2 }), "{fit}");
}

#[test]
fn one_machine_behind_a_balancer_that_prefers_idle_ones_is_planned_as_an_open_loop() {
    let (mut free, mut ends) = ([[0.0_f64; 2]; 2], [vec![], vec![]]);
    let log = pool(4, 0.7, &shapes()[0], 3000, 22).with(|row| {
        ends.iter_mut().for_each(|ends| ends.retain(|end| *end > row.arrival));
        let machine = usize::from(ends[1].len() < ends[0].len());
        let worker = free[machine].iter_mut().min_by(|a, b| a.total_cmp(b)).unwrap();
        row.parts[1] = (*worker - row.arrival).max(0.0);
        *worker = row.arrival + row.parts[1] + row.parts[2];
        ends[machine].push(*worker);
        row.place = ["a", "b"][machine];
    });
    let fit = log.passed_on().machines("server", &log.places()).fit();
    assert!(fit.held_out.reason.contains("open_loop()"), "{fit}");
    let fit = log.only(|row| row.place == "a").passed_on().open_loop().fit();
    assert!(fit.servers == 2 && fit.closed.is_none(), "{fit}");
    assert!(matches!(fit.plan(2.0, 0.95, 0.8).servers, Some(4..=5)), "{fit}");
}

#[test]
fn gaps_split_a_log_into_runs() {
    let later = |log: Log, seconds: f64| log.with(|row| row.arrival += seconds);
    let log = usual(8).and(later(usual(9), 80.0)).and(later(usual(10), 864_000.0));
    for form in log.forms() {
        let (is_right, fit) = validates(&form, 4);
        assert!(is_right && finds!(fit, Finding::Runs { count: 3, .. }), "{fit}");
        assert!(
            (0.7..0.8).contains(&fit.utilisation())
                && (28.0..32.0).contains(&fit.arrival_rate.mean),
            "{fit}"
        );
    }
    // A monitor goes on between the runs.
    let log = usual(8).and(later(usual(9), 600.0)).bypassed(0.1, "/health", 0.0, 8);
    let (is_right, fit) = validates(&log.passed_on(), 4);
    assert!(is_right && finds!(fit, Finding::Runs { count: 2, .. }), "{fit}");

    let log = usual(8).and(later(pool(8, 0.8, &shapes()[0], 1000, 9), 600.0));
    let fit = log.responses().fit();
    assert!(finds!(fit, Finding::RunsDiffer { least: 4, .. }), "{fit}");
    let range = fit.held_out.reason.split(['(', ')']).find_map(|it| it.split_once("..=")).unwrap();
    let [from, to] = [range.0, range.1].map(|it| it.parse::<f64>().unwrap());
    assert!(validates(&log.only(|row| (from..=to).contains(&row.arrival)).responses(), 4).0);
}

#[test]
fn time_outside_the_pool_is_part_of_every_prediction() {
    let mut chance = Rng::new(11, 0, "downloads");
    let (constant, random) = (Distribution::deterministic(0.2), Distribution::exponential(0.2));
    let logs = [
        usual(11).slow_headers(&constant, 11),
        usual(11).slow_headers(&random, 11),
        usual(11).with(|row| row.parts[3] = random.sample(&mut chance)),
    ];
    for log in logs {
        let mut floor: Vec<f64> =
            log.0.iter().map(|it| it.parts[0] + it.parts[2] + it.parts[3]).collect();
        floor.sort_by(f64::total_cmp);
        let outside: Vec<f64> = log.0.iter().map(|row| row.parts[0] + row.parts[3]).collect();
        for form in [log.queued(), log.passed_on(), log.responses().outside(&outside)] {
            let (is_right, fit) = validates(&form, 4);
            assert!(is_right && finds!(fit, Finding::TimeOutside { mean: 0.18..0.22 }), "{fit}");
            let plan = fit.plan(2.0, 0.95, 0.9 * floor[1425]);
            assert!(plan.servers.is_none() && plan.to_string().contains("outside"), "{plan}");
            assert!((fit.at(2.0, 99).tail.value / floor[1425] - 1.0).abs() < 0.1);
        }
    }
}

#[tier::full(library)]
fn all_causes_together_leave_the_plan_as_it_is() {
    mostly((12..20).map(|seed| {
        let runs = usual(seed).and(usual(seed + 100).with(|row| row.arrival += 300.0));
        let clean = usual(seed).and(usual(seed + 100).with(|row| row.arrival += 50.0));
        let headers = Distribution::exponential(0.02);
        let log = runs.bypassed(0.1, "/health", 0.002, seed).slow_headers(&headers, seed);
        let (is_right, fit) = validates(&log.passed_on(), 4);
        let [planned, needed] =
            [&fit, &clean.slow_headers(&headers, seed).queued().servers(4).fit()]
                .map(|fit| fit.plan(2.0, 0.95, 0.4).servers.unwrap());
        (is_right && planned.abs_diff(needed) <= 1, fit)
    }));
}

#[test]
fn an_idle_system_gets_one_sentence() {
    let quiet = pool(4, 0.0001, &shapes()[1], 500, 20);
    // Once, a browser asks for many things at the same time.
    let burst = pool(100, 9.0, &shapes()[0], 40, 21).with(|row| row.parts[1] = 0.0);
    for log in [quiet.clone(), quiet.and(burst)] {
        for form in log.forms().into_iter().chain([log.passed_on().servers(4)]) {
            let fit = form.fit();
            let said = fit.to_string();
            assert!(fit.is_idle() && fit.trust == Trust::NotValidated, "{said}");
            assert!(
                said.lines().count() == 1 && !said.contains(". ") && !said.contains(" ms"),
                "{said}"
            );
            let plan = fit.plan(2.0, 0.95, 1.0).to_string();
            assert!(plan.contains("service times alone") && !plan.contains("at least"), "{plan}");
        }
    }
}
