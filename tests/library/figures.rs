//! A saved figure has no caption, and must be understood without one.

use pillars::prelude::*;
use pillars::tools::doubt::{Cause, Doubt, with_doubts};
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};

const KEY: &str = "unreliable: no steady state";

/// The SVG file that `save` writes.
fn saved(save: impl Fn(&Path) -> Result<(), String>) -> String {
    static COUNT: AtomicUsize = AtomicUsize::new(0);
    let number = COUNT.fetch_add(1, Ordering::Relaxed);
    let path =
        std::env::temp_dir().join(format!("pillars-figure-{}-{number}.svg", std::process::id()));
    save(&path).unwrap();
    let svg = std::fs::read_to_string(&path).unwrap();
    std::fs::remove_file(path).unwrap();
    svg
}

fn svg(chart: &Chart) -> String {
    saved(|path| chart.save(path))
}

/// Whether a picture has exactly this text.
fn has(svg: &str, text: &str) -> bool {
    svg.lines().any(|line| line == text)
}

fn words(figure: &impl Rich) -> String {
    figure.bundle().text("text/plain").unwrap().to_owned()
}

fn about(mean: f64) -> Estimate {
    Estimate { mean, half_width: 0.1, n: 10 }
}

fn overloaded() -> Doubt {
    Doubt::new(Cause::NoSteadyState, "The queue grows.")
}

/// A sweep of two series, in which only the last value of the second is in doubt.
fn swept(last: f64) -> Chart {
    let second = |x: f64| {
        if x < 4.0 {
            return about(x + 1.0);
        }
        overloaded().raise();
        about(last)
    };
    let measure = || sweep("x", 1..=4).measured("first", about).measured("second", second);
    with_doubts(measure).0.chart("wait")
}

#[test]
fn only_the_doubted_value_of_a_sweep_is_hollow_and_has_a_key() {
    let chart = swept(6.0);
    assert!(words(&chart).contains("Unreliable values are drawn hollow: “second” at 4."));
    assert!(has(&svg(&chart), KEY) && !has(&svg(&chart), "off the scale"));

    // The marks of the second series are squares, and a hollow one has a white square inside.
    let squares = |chart: &Chart| svg(chart).matches("<rect").count();
    assert_eq!(squares(&chart), squares(&chart.clone().unreliable(&[false; 4])) + 1);
}

#[test]
fn flags_that_are_all_false_change_nothing() {
    let plain = Chart::new("").dots("a", &[1.0, 2.0], &[about(1.0), about(900.0)]);
    let flagged = plain.clone().unreliable(&[false; 2]);
    assert_eq!((svg(&flagged), words(&flagged)), (svg(&plain), words(&plain)));
}

#[test]
fn the_key_is_never_left_out() {
    let panels = Panels::new("", [swept(6.0), swept(500.0)]);
    assert!(has(&saved(|path| panels.save(path)), KEY));
    assert!(has(&svg(&swept(500.0).size(200, 150)), "unreliable"));

    let crowded = (0..100).fold(swept(6.0), |chart, _| chart.line("more", &[1.0], &[1.0]));
    assert!(has(&svg(&crowded), KEY));

    // A single series that the title names has no legend otherwise.
    let bars = Chart::new("wait").bars("wait", &["a", "b"], &[1.0, 2.0]).unreliable(&[false, true]);
    assert!(has(&svg(&bars), "unreliable") && words(&bars).contains("hollow: “wait” at b."));
}

#[test]
fn a_doubted_outlier_stands_at_the_edge_with_its_value() {
    for (outlier, text) in [(496.0, "496"), (-496.0, "-496")] {
        let picture = svg(&swept(outlier));
        assert!(has(&picture, text) && has(&picture, "off the scale"));
        assert!(!has(&picture, "400") && !has(&picture, "-400"));
        assert!(words(&swept(outlier)).contains("off the scale: “second” at 4."));
    }

    let trusted = swept(496.0).unreliable(&[false; 4]);
    let beside = Panels::new("", [swept(496.0), trusted.clone()]);
    let mut to_scale = vec![saved(|path| beside.save(path))];
    to_scale
        .extend([trusted, swept(496.0).log_y(), swept(496.0).y_limits(0.0, 600.0)].iter().map(svg));
    for picture in to_scale {
        assert!(has(&picture, "100") && !has(&picture, "off the scale"));
    }
}

#[test]
fn flags_skip_the_gaps_of_a_line() {
    let line = Chart::new("").line("a", &[1.0, 2.0, 3.0, 4.0], &[f64::NAN, 1.0, f64::NAN, 2.0]);
    assert!(words(&line.unreliable(&[true, false, false, true])).contains("hollow: “a” at 4."));
}

#[test]
#[should_panic(expected = "`a` has 2 values, but the number of flags is 1")]
fn each_value_needs_a_flag() {
    let _ = Chart::new("").line("a", &[1.0, 2.0], &[1.0, 2.0]).unreliable(&[true]);
}

#[test]
fn a_doubted_square_is_hollow_and_its_doubt_still_reaches_the_reader() {
    let square = |x: i32, _| {
        if x == 2 {
            overloaded().raise();
        }
        x
    };
    let (map, doubts) = with_doubts(|| HeatMap::new("", 1..=2, ["a"], square).x("x"));
    assert!(saved(|path| map.save(path)).contains(KEY));
    assert!(words(&map).ends_with("They are at x = 2 and a."));
    assert_eq!(doubts, [overloaded()]);
}

#[test]
fn dots_are_joined_from_left_to_right() {
    let dots = |xs: [f64; 3]| Chart::new("a").dots("a", &xs, &xs.map(about));
    let lines = |chart: Chart| {
        let has_three_points =
            |tag: &&str| tag.contains("polyline") && tag.matches(',').count() == 3;
        Vec::from_iter(svg(&chart).lines().filter(has_three_points).map(str::to_owned))
    };
    assert!(lines(dots([1.0, 2.0, 3.0])).is_empty());
    let joined = lines(dots([1.0, 2.0, 3.0]).join_dots());
    assert_eq!((joined.len(), &joined), (1, &lines(dots([3.0, 1.0, 2.0]).join_dots())));
}

#[test]
fn an_isolated_point_of_a_line_is_drawn_within_the_limits() {
    let line = Chart::new("").line("a", &[1.0, 2.0, 3.0], &[1.0, f64::NAN, 2.0]);
    let circles = |to: f64| svg(&line.clone().x_limits(0.0, to)).matches("<circle").count();
    assert_eq!([0.5, 2.0, 4.0].map(circles), [0, 1, 2]);
}

#[test]
fn narrow_periods_have_labels() {
    let chart =
        Chart::new("").line("a", &[0.0, 100.0], &[0.0, 1.0]).period(20.0..60.0, "partition");
    let chart = chart.period(0.0..0.001, "pause").period(61.0..61.5, "crash");
    let chart = chart.period(62.0..62.5, "slow disk").period(99.0..100.0, "restart");
    let chart = chart.period(200.0..201.0, "later");
    for picture in [svg(&chart), svg(&chart.size(340, 300))] {
        for label in ["partition", "← pause", "crash", "slow disk", "restart →"] {
            assert!(picture.contains(label), "{label}");
        }
        assert!(!picture.contains("later"));
    }
}

fn quiet(until: f64) -> Scenario {
    Scenario::nodes(3).arrivals(Arrivals::poisson(60.0 / until)).until(until)
}

#[test]
fn a_long_run_counts_in_seconds_or_minutes() {
    for (until, label, tick) in [
        (3000.0, "time (ms)", "2500"),
        (180_000.0, "time (s)", "150"),
        (3_600_000.0, "time (min)", "50"),
    ] {
        let chart = quiet(until).survey(Abd::new, 2).over_time(until / 5.0).outcome_chart("");
        assert!(has(&svg(&chart), label) && has(&svg(&chart), tick), "{label}");
        assert!(words(&chart).contains("Across: time (ms)."));
        assert!(until != 180_000.0 || has(&svg(&chart.x("milliseconds")), "150000"));
    }
}

#[test]
fn the_legend_names_an_outcome_only_if_some_panel_has_it() {
    let outcomes =
        |scenario: Scenario| scenario.survey(Abd::new, 2).over_time(200.0).outcome_chart("");
    let (healthy, crashed) =
        (outcomes(quiet(1000.0)), outcomes(quiet(1000.0).crash(0, 0.0..900.0)));
    assert!(has(&svg(&healthy), "fresh") && !has(&svg(&healthy), "refused"));
    assert!(words(&healthy).contains("Area “refused”: 0"));

    let both = Panels::new("", [healthy, crashed]);
    let picture = saved(|path| both.save(path));
    assert!(has(&picture, "refused") && !has(&picture, "stale"));
}

#[test]
fn a_plot_that_has_only_gaps_says_why() {
    let results = quiet(1000.0).crash(0, 0.0..900.0).survey(Abd::new, 2).over_time(200.0);
    let says_why = |node| {
        svg(&results.nodes(&[node]).during(0.0..800.0).latency_chart("")).contains("is infinite")
    };
    assert_eq!([0, 1].map(says_why), [true, false]);
}

data! { #[derive(Default)] struct Journal { total: i64 } }

impl Actor for Journal {
    type Object = CounterSpec;
    type Message = ();

    fn on_request(&mut self, id: Request, call: CounterCall, cx: &mut Context<Self>) {
        let CounterCall::Add(amount) = call else {
            return cx.reply(id, CounterReply::Value(self.total));
        };
        self.total += amount;
        cx.write(amount);
        cx.sync();
        cx.reply(id, CounterReply::Added);
    }

    fn on_message(&mut self, _from: usize, _message: (), _cx: &mut Context<Self>) {}
}

#[test]
fn the_queue_chart_shows_the_disk_if_a_node_syncs() {
    let busy = Scenario::nodes(1).reads(0.0).arrivals(Arrivals::poisson(1.5)).until(600.0);
    let served = busy.clone().service(Distribution::exponential(0.1));
    let told = |scenario: &Scenario| {
        let runs = System::of(1, |_| Journal::default()).simulate(scenario, Trials::runs(2));
        words(&runs.over_time(200.0).chart(""))
    };
    for (scenario, has_queue) in [(&busy, false), (&served, true)] {
        let told = told(scenario);
        assert!(told.contains("Line “disk queue” rises"), "{told}");
        assert_eq!(told.contains("Line “queue”"), has_queue);
    }
    assert!(!told(&served.reads(1.0)).contains("disk queue"));
}
