//! Questions that readers ask about the real library.

use super::*;

#[test]
fn help_answers_for_every_kind_of_item() {
    let cases: &[(&str, &[&str])] = &[
        ("Actor", &["type Message", "Required methods", "fn on_request(", "fn on_restart("]),
        ("Context", &["fn send(", "fn set_timer("]),
        ("CircuitState", &["Variants", "HalfOpen"]),
        ("Actor::on_restart", &["// Actor::on_restart\nfn on_restart(", "after a crash"]),
        ("?Actor::on_restart", &["self.on_start(cx)"]),
        ("Raft::on_restart", &["// Actor::on_restart"]),
        ("Decides", &["use pillars::stores::paxos::Decides;", "fn decided("]),
        ("Decides::decided", &["use pillars::stores::paxos::Decides;", "fn decided("]),
        ("Model::State", &["// Model::State", "type State"]),
        ("FuzzReport", &["use pillars::tools::fuzz::FuzzReport;", "pub struct FuzzReport"]),
        ("replicate", &["pub fn replicate", "pub mod replicate"]),
        ("fuzz", &["use pillars::tools::fuzz;", "pub mod fuzz"]),
        ("fuzz::Tried", &["use pillars::tools::fuzz::Tried;"]),
        (
            "model check",
            &[
                "Best matches:\n  pillars::tools::actor::ModelCheck",
                "\n  pillars::tools::model_check",
                "System::model_check",
                "ModelChecker",
            ],
        ),
        ("pillars::tools::model_check", &["pub mod model_check", "Traits:", "Model"]),
        ("tools::fuzz", &["pub mod fuzz", "FuzzReport", "Nemesis"]),
        (
            "pillars::truth::time::marzullo",
            &["use pillars::truth::time::marzullo;", "pub fn marzullo"],
        ),
        ("RegisterHistory", &["pub type RegisterHistory", "fn invoke("]),
        ("MARK", &["use pillars::display::MARK;", "pub const MARK"]),
        ("GOSSIP", &["use pillars::stores::GOSSIP;", "pub const GOSSIP"]),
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
        ("Chart", &["pub struct Chart", "fn line(", "Rich"]),
        ("Panels::new", &["// Panels::new"]),
        ("Diagram", &["pub struct Diagram", "fn ring<"]),
        ("Square", &["use pillars::chart::Square;"]),
        ("pillars::chart::Timeline::lane", &["// Timeline::lane"]),
        // Hidden names, and a second path to a module.
        ("pillars::tools::data::encoded!", &["macro_rules! encoded"]),
        ("pillars::tools::checks::positive", &["pub fn positive"]),
        ("Scenario::slow_links_of", &["// Scenario::slow_links_of"]),
        ("pillars::truth::raft", &["use pillars::stores::raft;", "Raft"]),
        ("derive", &["#[derive(Clone", "The library also has: Table::derive"]),
        ("qqqq", &["there is no description"]),
    ];
    let wrong = cases.iter().filter_map(|(name, parts)| {
        let text = help(real(), name);
        let missing = parts.iter().find(|part| !text.contains(**part))?;
        Some(format!("`?{name}` lacks {missing:?}:\n{text}\n\n"))
    });
    let wrong: String = wrong.collect();
    assert!(wrong.is_empty(), "{wrong}");
}

#[test]
fn the_terms_of_an_experiment_lead_to_items_that_exist() {
    for (term, item) in [
        ("throughput", "OverTime::throughput"),
        ("election", "OverTime::longest_outage"),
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
        (
            "",
            "Queue replicate Diagram HashMap data!",
            "Condition FuzzReport Probe marzullo tools _",
        ),
        ("use pillars::tools::model_check::*;\n", "Condition Queue", "FuzzReport explored"),
        (
            "pillars::",
            "tools stores chart work prelude",
            "sim operations cell runner warm scope ask",
        ),
        ("pillars::tools::", "fuzz model_check", "deadline checks"),
        ("pillars::tools::model_check::", "Model Finding", "rule_search Search"),
        ("pillars::tools::checks::", "positive", "Display"),
        ("pillars::chart::", "Chart Panels Diagram Timeline Square", "Axis diagram MOST_PANELS"),
        ("Decides::", "decided", "simulate"),
        ("Actor::", "on_restart Message", "send"),
        ("CircuitBreakerConfig::", "custom", "own"),
        ("Verdict::", "Linearizable", "Holds"),
        ("model_check::Verdict::", "Holds", "Linearizable"),
        ("my_queue.", "simulate capacity observe", "room mm1"),
        ("my_queues.", "simulate", "demand"),
        ("my_verdict.", "is_linearizable", "demand"),
        ("my_finding.", "demand", "is_linearizable"),
        ("my_defined.", "demand", "is_linearizable"),
        ("my_results.", "counterexample converged throughput during", "simulate"),
        ("my_estimates.", "wait table", "simulate"),
        ("my_context.", "set_timer", "io new"),
        ("my_chart.", "line log_y", "formula with_gaps"),
        ("Diagram::", "ring merkle", "listed"),
        ("my_file.", "separator", "new"),
        ("f().", "simulate", "sum gap_in_bars"),
    ] {
        let found = offered(real(), code);
        let has = |name: &str| found.iter().any(|it| it == name);
        assert!(wanted.split(' ').all(has) && !unwanted.split(' ').any(has), "{code}: {found:?}");
    }
}
