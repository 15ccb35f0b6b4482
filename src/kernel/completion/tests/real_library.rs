//! Questions that readers ask about the real library.

use super::*;

#[test]
fn help_answers_for_every_kind_of_item() {
    let cases: &[(&str, &[&str])] = &[
        ("Replica", &["type Message", "Required methods", "fn call(", "fn timer(", "fn restart("]),
        ("Outbox", &["fn send(", "fn set_timer("]),
        ("CircuitState", &["Variants", "HalfOpen"]),
        ("Replica::restart", &["// Replica::restart\nfn restart(", "after a crash"]),
        ("?Replica::restart", &["self.start(out)"]),
        ("Raft::restart", &["// Replica::restart"]),
        ("Protocol", &["use pillars::tools::model_check::Protocol;", "fn receive("]),
        ("Protocol::Node", &["use pillars::tools::model_check::Protocol;", "type Node"]),
        ("ReplicaCheck", &["pub struct ReplicaCheck"]),
        ("fuzz", &["pub fn fuzz", "pillars::tools::fuzz"]),
        ("fuzz::Finding", &["use pillars::tools::fuzz::Finding;"]),
        (
            "model check",
            &[
                "Best matches:\n  pillars::tools::actor::ModelCheck",
                "\n  pillars::tools::model_check",
                "System::model_check",
                "ModelChecker",
            ],
        ),
        ("pillars::tools::model_check", &["pub mod model_check", "Traits:", "Protocol"]),
        ("tools::fuzz", &["pub mod fuzz", "check_replica", "Nemesis"]),
        (
            "pillars::truth::time::marzullo",
            &["use pillars::truth::time::marzullo;", "pub fn marzullo"],
        ),
        ("RegisterHistory", &["pub type RegisterHistory", "fn invoke("]),
        ("MARK", &["use pillars::display::MARK;", "pub const MARK"]),
        ("Trial::ALL", &["pub const ALL"]),
        ("data!", &["macro_rules! data"]),
        ("json!", &["Creates a JSON value"]),
        ("plotters", &["The plotting library"]),
        ("Estimate::mean", &["pub mean: f64"]),
        ("Discipline::Srpt", &["Shortest remaining"]),
        ("Table::write_parquet", &["fn write_parquet("]),
        ("Queue.simulate", &["// Queue::simulate"]),
        ("srpt", &["// Discipline::Srpt"]),
        ("jackson", &["Network::theory"]),
        (
            "Verdict",
            &[
                "linearizability",
                "Other items with this name:\n  pillars::tools::model_check::Verdict",
            ],
        ),
        ("Event", &["tools::consistency::Event", "tools::isolation::Event"]),
        ("Actor", &["fn on_start(", "fn on_message("]),
        ("Context", &["fn set_timer(", "fn sync("]),
        ("System::play", &["you choose what happens next"]),
        ("Breaker", &["pub struct CircuitBreakerConfig"]),
        ("Stream::new", &["// Rng::new"]),
        ("Outbox::after", &["// Outbox::set_timer"]),
        ("pillars::sim", &["use pillars::tools::sim;", "Rng"]),
        ("derive", &["#[derive(Clone", "The library also has: Table::derive"]),
        ("qqqq", &["there is no description"]),
    ];
    for (name, parts) in cases {
        let text = help(real(), name);
        assert!(parts.iter().all(|part| text.contains(part)), "{name}: {text}");
    }
}

#[test]
fn the_terms_of_an_experiment_lead_to_items_that_exist() {
    for (term, item) in [
        ("throughput", "OverTime::throughput"),
        ("election", "Elections"),
        ("CDF", "Chart::distribution"),
        ("batching", "Scenario::group_commit"),
        ("group commit", "Scenario::group_commit"),
        ("find_outage", "FindOutage::find_outage"),
        ("failover time", "OverTime::longest_outage"),
    ] {
        let text = help(real(), term);
        assert!(text.lines().next().unwrap().contains(&format!("`?{item}`")), "{term}: {text}");
        assert!(!real().in_library(item, "").is_empty(), "{item}");
    }
}

#[test]
fn the_help_for_a_short_form_names_the_general_one() {
    for (short, general) in [
        ("Scenario::survey", "System::of(3, Raft::new).simulate("),
        ("ScenarioResults::availability", "share(\"answered\")"),
        ("ScenarioResults::latency", "latency_quantile(p)"),
    ] {
        let text = help(real(), short);
        assert!(text.contains(general), "{short}: {text}");
    }
}

#[test]
fn help_has_no_needless_import() {
    for name in ["Actor", "Queue::observe"] {
        let text = help(real(), name);
        assert!(!text.contains("use pillars"), "{name}: {text}");
    }
}

#[test]
fn completion_follows_the_scope_the_path_and_the_type() {
    // The code, what must be offered, and what must not.
    for (code, wanted, unwanted) in [
        ("", "Queue fuzz HashMap data!", "Protocol ReplicaCheck Breaker hunt tools _"),
        ("use pillars::tools::model_check::*;\n", "Protocol Queue", "ReplicaCheck"),
        ("pillars::", "tools work prelude", "sim operations cell runner warm scope ask"),
        ("pillars::tools::", "fuzz model_check", "deadline"),
        ("pillars::tools::model_check::", "Protocol Network", "network Search"),
        ("pillars::sim::", "Rng", "Stream"),
        ("Sends::", "send", "simulate"),
        ("Replica::", "restart Message", "send"),
        ("Breaker::", "custom", "own"),
        ("Network::", "open", "lossy"),
        ("model_check::Network::", "lossy", "open"),
        ("my_queue.", "simulate capacity observe", "room mm1"),
        ("my_queues.", "simulate", "lossy"),
        ("my_network.", "lossy", "simulate"),
        ("my_defined.", "lossy", "simulate"),
        ("my_results.", "counterexample converged throughput during", "simulate"),
        ("my_estimates.", "wait table", "simulate"),
        ("my_out.", "set_timer", "after outside"),
        ("my_file.", "separator", "new"),
        ("f().", "simulate", "sum gap_in_bars"),
    ] {
        let found = offered(real(), code);
        let has = |name: &str| found.iter().any(|it| it == name);
        assert!(wanted.split(' ').all(has) && !unwanted.split(' ').any(has), "{code}: {found:?}");
    }
}
