//! Fits that test themselves, on logs of simulated systems whose parameters are known.

use pillars_core::sim::{Distribution, Rng};
use pillars_work::{Finding, FittedLog, Queue, RequestLog, Trust};

/// A first-come-first-served system. The mean service time is 1 unless a test changes it.
#[derive(Clone)]
struct System {
    servers: usize,
    /// The arrivals per unit of time.
    rate: f64,
    service: Distribution,
    patience: Option<Distribution>,
    /// The number of users and their think time.
    closed: Option<(usize, Distribution)>,
}

#[derive(Clone, Default)]
struct Log {
    arrivals: Vec<f64>,
    waits: Vec<f64>,
    /// NaN for an abandoned request.
    services: Vec<f64>,
}

fn open(servers: usize, load: f64) -> System {
    let (rate, service) = (load * servers as f64, Distribution::exponential(1.0));
    System { servers, rate, service, patience: None, closed: None }
}

fn closed(servers: usize, users: usize, think: Distribution) -> System {
    System { closed: Some((users, think)), ..open(servers, 1.0) }
}

fn impatient(servers: usize, load: f64, patience: Distribution) -> System {
    System { patience: Some(patience), ..open(servers, load) }
}

fn earliest(times: &[f64]) -> usize {
    (0..times.len()).min_by(|a, b| times[*a].total_cmp(&times[*b])).unwrap()
}

impl System {
    fn log(&self, seed: u64, requests: usize) -> Log {
        let mut chance = Rng::new(seed, 0, "system");
        let (mut log, mut now, mut free) = (Log::default(), 0.0, vec![0.0_f64; self.servers]);
        let users = self.closed.iter().flat_map(|(users, think)| vec![think.mean() + 1.0; *users]);
        let mut ready: Vec<f64> = users.map(|cycle| cycle * chance.uniform()).collect();
        for _ in 0..requests {
            let user = self.closed.as_ref().map(|(_, think)| (earliest(&ready), think));
            now = user.map_or(now + chance.exponential() / self.rate, |(user, _)| ready[user]);
            let server = earliest(&free);
            let (mut wait, mut service) =
                ((free[server] - now).max(0.0), self.service.sample(&mut chance));
            match self.patience.as_ref().map(|it| it.sample(&mut chance)).filter(|it| *it < wait) {
                Some(patience) => (wait, service) = (patience, f64::NAN),
                None => free[server] = now + wait + service,
            }
            if let Some((user, think)) = user {
                ready[user] = now + wait + service + think.sample(&mut chance);
            }
            log.arrivals.push(now);
            log.waits.push(wait);
            log.services.push(service);
        }
        log
    }
}

impl Log {
    fn start(&self) -> RequestLog {
        let abandoned: Vec<bool> = self.services.iter().map(|service| service.is_nan()).collect();
        RequestLog::new(&self.arrivals).abandoned(&abandoned)
    }

    fn responses(&self) -> Vec<f64> {
        self.waits
            .iter()
            .zip(&self.services)
            .map(|(wait, service)| wait + service.max(0.0))
            .collect()
    }

    fn with_waits(&self) -> RequestLog {
        self.start().waits(&self.waits).services(&self.services)
    }

    fn access_log(&self) -> RequestLog {
        self.start().responses(&self.responses())
    }

    /// The log with all times rounded down to a unit.
    fn rounded(&self, unit: f64) -> Self {
        let down = |time: f64| (time / unit).floor() * unit;
        let mut log = Self::default();
        for ((arrival, wait), service) in self.arrivals.iter().zip(&self.waits).zip(&self.services)
        {
            log.arrivals.push(down(*arrival));
            log.waits.push(down(arrival + wait) - down(*arrival));
            log.services.push(down(arrival + wait + service) - down(arrival + wait));
        }
        log
    }

    /// This log, and then another one.
    fn followed_by(mut self, other: &Self) -> Self {
        let end = self.arrivals[self.arrivals.len() - 1];
        self.arrivals.extend(other.arrivals.iter().map(|arrival| end + arrival));
        self.waits.extend(&other.waits);
        self.services.extend(&other.services);
        self
    }
}

fn times(values: &[f64], factor: f64) -> Vec<f64> {
    values.iter().map(|value| value * factor).collect()
}

fn is_near(value: f64, truth: f64, share: f64) -> bool {
    (value / truth - 1.0).abs() < share
}

macro_rules! assert_finds {
    ($fit:expr, $finding:pat) => {{
        let fit: &FittedLog = &$fit;
        assert!(fit.findings.iter().any(|finding| matches!(finding, $finding)), "{fit}");
    }};
}

/// Every verdict but `Validated` counts as a mark.
#[tier::full(library)]
fn at_most_one_in_ten_logs_that_follow_the_model_is_marked() {
    let variable = Distribution::lognormal(1.0, 1.5);
    let systems = [
        open(1, 0.5),
        open(1, 0.85),
        open(3, 0.7),
        open(8, 0.85),
        System { service: variable.clone(), ..open(5, 0.8) },
        System { service: Distribution::erlang(4, 1.0), ..open(2, 0.8) },
        impatient(6, 0.9, Distribution::exponential(2.0)),
        System { service: variable, ..impatient(4, 1.2, Distribution::uniform(0.0, 3.0)) },
        closed(2, 8, Distribution::exponential(3.0)),
        closed(3, 10, Distribution::deterministic(0.5)),
    ];
    type Form = (&'static str, fn(&Log, usize) -> RequestLog);
    let forms: [Form; 4] = [
        ("waits and servers", |log, servers| log.with_waits().servers(servers)),
        ("waits", |log, _| log.with_waits()),
        ("rounded waits", |log, _| log.rounded(0.01).with_waits()),
        ("responses", |log, _| log.access_log()),
    ];
    for (name, form) in forms {
        let (mut marked, mut all) = (0, 0);
        for (requests, seeds) in [(250, 6), (1500, 2)] {
            for (at, system) in systems.iter().enumerate() {
                for seed in 0..seeds {
                    let log = system.log(1000 * at as u64 + seed, requests);
                    let fit = form(&log, system.servers).fit();
                    marked += u32::from(fit.trust != Trust::Validated);
                    all += 1;
                }
            }
        }
        println!("{name}: {marked} of {all} are marked");
        assert!(10 * marked <= all, "{name}: {marked} of {all} are marked");
    }
}

#[test]
fn any_two_durations_give_the_same_fit() {
    let log = open(3, 0.8).log(1, 1000);
    let by_waits = log.with_waits().fit();
    for other in [log.access_log().waits(&log.waits), log.access_log().services(&log.services)] {
        let other = other.fit();
        assert_eq!((other.servers, other.trust), (3, by_waits.trust));
        assert!(is_near(other.service.mean, by_waits.service.mean, 1e-9));
    }
}

#[test]
fn an_access_log_gives_the_servers_and_the_service_times() {
    for servers in [1, 2, 5, 24] {
        for service in [Distribution::exponential(1.0), Distribution::deterministic(1.0)] {
            let log = System { service, ..open(servers, 0.85) }.log(2, 3000);
            let fit = log.rounded(0.001).access_log().fit();
            let mean = log.services.iter().sum::<f64>() / 3000.0;
            assert!(fit.servers == servers && is_near(fit.service.mean, mean, 0.01), "{fit}");
        }
    }
}

#[test]
fn a_log_without_a_queue_only_bounds_the_servers() {
    let log = open(100, 0.05).log(3, 2000);
    for fit in [log.access_log().fit(), log.with_waits().fit()] {
        assert_finds!(fit, Finding::ServersUnknown { at_least: 10..=20 });
        assert_eq!(fit.trust, Trust::NotValidated, "{fit}");
    }
    assert_eq!(log.access_log().servers(100).fit().trust, Trust::NotValidated);
    let fit = Queue::fit_log(&log.arrivals, &log.services, 100);
    assert!(fit.to_string().contains("not validated") && fit.held_out.measures().is_empty());
}

#[test]
fn the_unseen_waits_do_not_enter_the_prediction() {
    let mut log = impatient(3, 0.9, Distribution::exponential(3.0)).log(4, 2000);
    let before = log.with_waits().servers(3).fit();
    log.waits[1000..].iter_mut().for_each(|wait| *wait *= 3.0);
    let after = log.with_waits().servers(3).fit();
    let predicted = |fit: &FittedLog| fit.held_out.wait.unwrap().predicted;
    assert_eq!(predicted(&before), predicted(&after));
    assert_eq!((before.trust, after.trust), (Trust::Validated, Trust::NotTrusted));
}

#[test]
fn patience_is_estimated_from_censored_waits() {
    for patience in [Distribution::exponential(2.0), Distribution::deterministic(1.0)] {
        let fit = impatient(4, 1.2, patience.clone()).log(5, 4000).with_waits().fit();
        let median = fit.patience.as_ref().unwrap().quantile(0.5);
        assert!(is_near(median, patience.quantile(0.5), 0.15), "{median}");
        assert!(is_near(fit.held_out.abandoned.unwrap().ratio(), 1.0, 0.25), "{fit}");
        assert_finds!(fit, Finding::Abandonment { .. });
    }
}

#[test]
fn load_and_staffing_may_change() {
    let rising = open(4, 0.5).log(6, 2000).followed_by(&open(4, 0.85).log(7, 2000));
    let fit = rising.with_waits().fit();
    assert_eq!((fit.servers, fit.trust), (4, Trust::Validated), "{fit}");
    assert_finds!(fit, Finding::Trend { rises: true });

    let shifts = open(3, 0.8).log(8, 2000).followed_by(&open(7, 0.8).log(9, 3000));
    let fit = shifts.with_waits().fit();
    assert_eq!(fit.staffing.iter().map(|period| period.1).collect::<Vec<_>>(), [3, 7]);
    assert_eq!(fit.trust, Trust::Validated, "{fit}");
}

#[test]
fn work_that_the_log_does_not_show_becomes_a_pause() {
    let mut log = System { service: Distribution::uniform(0.5, 1.5), ..open(4, 0.8) }.log(10, 4000);
    log.services.iter_mut().for_each(|service| *service -= 0.3);
    let fit = log.with_waits().servers(4).fit();
    assert_finds!(fit, Finding::Pauses { pause: 0.27..0.33, .. });
    assert_eq!(fit.trust, Trust::Validated, "{fit}");
}

#[test]
fn closed_loops_are_recognised() {
    let (constant, random) = (Distribution::deterministic, Distribution::exponential);
    for (servers, users, think) in [
        (1, 1, constant(0.0)),
        (1, 1, random(2.0)),
        (4, 4, constant(0.01)),
        (4, 4, random(1.0)),
        (2, 12, constant(0.0)),
        (2, 12, random(4.0)),
        (3, 10, Distribution::uniform(1.0, 3.0)),
        (8, 30, constant(10.0)),
    ] {
        let log = closed(servers, users, think.clone()).log(11, 1500).rounded(0.001);
        let by_services = Queue::fit_log(&log.arrivals, &log.services, servers);
        for fit in [by_services, log.access_log().fit(), log.with_waits().fit()] {
            let found = fit.closed.unwrap_or_else(|| panic!("{users} users: {fit}"));
            assert!(found.users.abs_diff(users) <= users / 8, "{users} users: {fit}");
            assert!(
                (found.think - think.mean()).abs() < 0.05 + 0.2 * think.mean(),
                "{users} users: {fit}"
            );
            assert_ne!(fit.trust, Trust::NotTrusted, "{users} users: {fit}");
        }
    }
}

/// With n users who never think, one server has the response time n.
#[test]
fn a_closed_loop_grows_by_users_and_stays_stable() {
    let fit = closed(1, 5, Distribution::deterministic(0.0)).log(12, 2000).access_log().fit();
    assert!(fit.at(3.0, 1).response.covers(15.0), "{}", fit.at(3.0, 1));
}

#[test]
fn wrong_units_and_impossible_loads_are_named_and_nothing_is_predicted() {
    let log = open(3, 0.7).log(13, 500);
    let (arrivals, services) = (&log.arrivals, &log.services);
    let unix: Vec<f64> = arrivals.iter().map(|time| (1000.0 * (1.77e9 + time)).floor()).collect();
    let mixed = [
        Queue::fit_log(arrivals, &times(services, 1e3), 3),
        Queue::fit_log(arrivals, &times(services, 1e6), 3),
        Queue::fit_log(&unix, services, 3),
        log.start().responses(&times(&log.responses(), 1e3)).fit(),
        log.start().services(services).waits(&times(&log.waits, 1e3)).fit(),
        log.start().services(&times(services, 1e3)).waits(&times(&log.waits, 1e3)).servers(3).fit(),
        RequestLog::new(&times(arrivals, 1e3)).services(services).waits(&log.waits).fit(),
    ];
    mixed.iter().for_each(|fit| assert_finds!(fit, Finding::MixedUnits { .. }));
    let overloaded = open(3, 1.05).log(14, 5000);
    let impossible = Queue::fit_log(&overloaded.arrivals, &overloaded.services, 3);
    assert_finds!(impossible, Finding::ImpossibleLoad { .. });
    let inconsistent = log.access_log().services(services).waits(&times(&log.waits, 60.0)).fit();
    assert_finds!(inconsistent, Finding::Inconsistent { .. });
    for fit in mixed.iter().chain([&impossible, &inconsistent]) {
        assert!(fit.trust == Trust::NotTrusted && fit.held_out.measures().is_empty(), "{fit}");
        assert!(fit.at(1.0, 3).wait.value.is_nan() && fit.plan(1.0, 0.9, 1e9).servers.is_none());
        assert!(fit.predict(&log.with_waits()).measures().is_empty());
    }
}

#[test]
fn suspicious_columns_are_named() {
    let log = open(2, 0.5).log(15, 1000);
    let fit = |services: &[f64]| Queue::fit_log(&log.arrivals, services, 2);
    assert_finds!(fit(&log.responses()), Finding::ServicesIncludeWaits);
    assert_finds!(fit(&times(&log.services, 1e-3)), Finding::Idle { .. });
    assert_finds!(fit(&log.rounded(1.0).services), Finding::ZeroDurations { .. });
    let mut services = log.services.clone();
    services[7] = -1.0;
    assert_finds!(fit(&services), Finding::NegativeDurations { requests: 1 });
    assert_finds!(log.access_log().servers(1).fit(), Finding::MoreServers { at_least: 2 });
}

#[test]
#[should_panic(expected = "no served request has a service time or a response time above 0")]
fn a_log_needs_durations() {
    Queue::fit_log(&open(1, 0.5).log(16, 100).arrivals, &[0.0; 100], 1);
}

#[test]
fn servers_that_share_a_core_are_not_trusted() {
    let mut log = open(50, 0.02).log(17, 2000);
    for at in 0..2000 {
        let before = (at.max(50) - 50..at)
            .filter(|it| log.arrivals[*it] + log.services[*it] > log.arrivals[at]);
        log.services[at] *= 0.5 + 0.25 * before.count().min(4) as f64;
    }
    let fit = log.access_log().servers(50).fit();
    assert_finds!(fit, Finding::SharedResource { .. });
    assert_eq!(fit.plan(2.0, 0.9, 10.0).trust, Trust::NotTrusted);
}

#[test]
fn a_fit_predicts_a_higher_load_and_notices_another_system() {
    let fit = open(2, 0.4).log(18, 4000).access_log().fit();
    assert_eq!(fit.predict(&open(2, 0.8).log(19, 4000).access_log()).trust, Trust::Validated);
    assert_eq!(fit.predict(&open(1, 0.8).log(20, 4000).access_log()).trust, Trust::NotTrusted);
}

/// As nginx writes it: the second in which a request ended, and its duration.
#[test]
fn whole_seconds_validate_a_queue_only_if_crowding_shows() {
    let fit = |load: f64| {
        let service = Distribution::exponential(0.05);
        let log = System { service, ..open(1, 20.0 * load) }.log(21, 10_000);
        let responses = log.responses();
        let arrivals =
            log.arrivals.iter().zip(&responses).map(|(came, took)| (came + took).floor() - took);
        RequestLog::new(&arrivals.collect::<Vec<_>>()).responses(&responses).resolution(1.0).fit()
    };
    let (quiet, busy) = (fit(0.05), fit(0.6));
    assert_finds!(quiet, Finding::CoarseTimes { .. });
    assert_eq!(quiet.trust, Trust::NotValidated, "{quiet}");
    assert_eq!((busy.servers, busy.trust), (1, Trust::Validated), "{busy}");
    assert!(is_near(busy.service.mean, 0.05, 0.1), "{busy}");
}

#[test]
fn projections_and_plans_agree_with_erlang_c() {
    let fit = open(3, 0.6).log(22, 10_000).with_waits().fit();
    let wait = fit.at(2.0, 5).wait;
    assert!(wait.covers(Queue::mmc(3.6, 1.0, 5).theory().unwrap().wait), "{wait}");
    assert!(wait.high < 1.6 * wait.low, "{wait}");
    assert!(fit.at(2.0, 3).wait.value.is_infinite() && !fit.at(1.0, 3).extrapolates);
    // The 95th percentile of the response times is about 8 with 4 servers, and 3.5 with 5.
    let plan = fit.plan(2.0, 0.95, 4.5);
    assert_eq!((plan.servers, plan.trust, plan.extrapolates), (Some(5), Trust::Validated, true));
    assert_eq!(fit.plan(2.0, 0.95, 2.5).servers, None);
}
