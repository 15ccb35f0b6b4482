//! The chapters as they are kept: each ran as it stands, and each topic of the course is in one.
//! The index of docs/topics.md and of the last chapter says where: a cell names the topics that it runs in its
//! metadata, `"course": [6, 8]`. `UPDATE_INDEX=1 cargo test --test notebooks chapters::` writes the index anew.

use serde_json::Value;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The topics by their numbers, from 1.
const TOPICS: [&str; 66] = [
    "M/M/c queues",
    "load-balancing algorithms",
    "MapReduce, stragglers, backup tasks",
    "moving computation to data",
    "serverless, service mesh",
    "CAP",
    "consistent hashing",
    "quorum systems",
    "sharding, replication, consistency models",
    "two regions, last writer wins",
    "FLP",
    "Paxos",
    "Raft",
    "transactions, sagas",
    "clock synchronization",
    "Byzantine fault tolerance",
    "Spanner's commit wait",
    "reconcile loops",
    "scheduling containers",
    "circuit breakers, health checks, discovery, deployment",
    "chaos engineering",
    "scaling, self-healing, anomaly detection",
    "adaptive streaming",
    "one request through all pillars",
    "back-of-the-envelope estimates: users and requests",
    "availability, nines",
    "payments",
    "back-of-the-envelope estimates: recommendations",
    "how the pillars couple",
    "history of distributed systems",
    "systems and their pillars",
    "Little's law",
    "tail latency, hedged requests",
    "retry storms, backoff and jitter",
    "power of two choices",
    "Amdahl's law, scalability",
    "caches: LRU, LFU, TinyLFU",
    "Merkle trees, anti-entropy",
    "CRDTs",
    "linearizability, sequential and causal consistency",
    "state machine replication, replicated logs",
    "leader election",
    "fencing tokens, leases",
    "Lamport clocks, vector clocks",
    "two-phase commit",
    "isolation levels",
    "rate limiting, token buckets",
    "load shedding, backpressure",
    "failure detectors, heartbeats",
    "gossip, SWIM",
    "canary releases",
    "A/B tests, bandits",
    "capacity planning from a log",
    "closed systems, operational laws, mean value analysis",
    "monotonic clocks",
    "system models, two generals",
    "remote procedure calls",
    "distributed hash tables",
    "primary-backup and chain replication",
    "GFS",
    "erasure coding",
    "broadcast: reliable, causal, total order",
    "transactions across shards",
    "logs, change data capture",
    "cache invalidation",
    "coordination services, ZooKeeper",
];

const BEGIN: &str = "<!-- index -->";
const END: &str = "<!-- end of the index -->";

fn root() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR"))
}

fn notebook(path: &Path) -> Value {
    serde_json::from_str(&std::fs::read_to_string(path).unwrap()).unwrap()
}

/// The chapters' files by name, in their order.
fn chapters() -> Vec<PathBuf> {
    let entries = std::fs::read_dir(root().join("notebooks")).unwrap();
    let mut found: Vec<_> = entries.map(|entry| entry.unwrap().path()).collect();
    found.retain(|path| path.extension().is_some_and(|extension| extension == "ipynb"));
    found.sort();
    assert!(!found.is_empty(), "no chapters");
    found
}

fn source(cell: &Value) -> String {
    cell["source"].as_array().unwrap().iter().map(|line| line.as_str().unwrap()).collect()
}

/// A section of a chapter: the chapter's file name without its extension, the heading, and the id of the heading's cell.
#[derive(Clone, PartialEq)]
struct Section {
    chapter: String,
    heading: String,
    id: String,
}

/// The sections in which each topic is, in the order of the course.
fn places() -> BTreeMap<usize, Vec<Section>> {
    let mut places: BTreeMap<usize, Vec<Section>> = BTreeMap::new();
    for path in chapters() {
        let chapter = path.file_stem().unwrap().to_str().unwrap();
        let mut section = None;
        for cell in notebook(&path)["cells"].as_array().unwrap() {
            let id = cell["id"].as_str().unwrap();
            if let Some(heading) = source(cell).lines().next().and_then(|it| it.strip_prefix("## "))
            {
                let [chapter, heading, id] = [chapter, heading, id].map(str::to_owned);
                section = Some(Section { chapter, heading, id });
            }
            for topic in cell["metadata"]["course"].as_array().into_iter().flatten() {
                let topic = topic.as_u64().unwrap_or_default() as usize;
                assert!(
                    (1..=TOPICS.len()).contains(&topic),
                    "{chapter}, cell {id}: a topic must be from 1 to {}",
                    TOPICS.len()
                );
                let sections = places.entry(topic).or_default();
                sections.push(section.clone().expect("a topic above the first section"));
                sections.dedup();
            }
        }
    }
    places
}

/// The index as a table in alphabetical order, with links to the chapters in a folder.
fn index(folder: &str) -> String {
    let link = |Section { chapter, heading, id }: &Section| {
        let number = chapter.split('-').next().unwrap();
        let number = number.strip_prefix('0').unwrap_or(number);
        format!("{number}: [{heading}]({folder}{chapter}.ipynb#cell-id={id})")
    };
    let mut lines = vec!["| topic | chapter and section |".to_owned(), "|---|---|".to_owned()];
    let mut places: Vec<_> = places().into_iter().collect();
    places.sort_by_key(|(topic, _)| TOPICS[topic - 1].to_lowercase());
    for (topic, sections) in &places {
        let links: Vec<String> = sections.iter().map(link).collect();
        lines.push(format!("| {} | {} |", TOPICS[topic - 1], links.join("<br>")));
    }
    lines.join("\n")
}

/// A text with another index between its marks.
fn with_index(text: &str, folder: &str) -> String {
    let (before, rest) = text.split_once(BEGIN).expect("no mark where the index begins");
    let (_, after) = rest.split_once(END).expect("no mark where the index ends");
    format!("{before}{BEGIN}\n{}\n{END}{after}", index(folder))
}

#[test]
fn every_topic_is_in_some_chapter() {
    let places = places();
    let missing: Vec<_> = (1..=TOPICS.len()).filter(|n| !places.contains_key(n)).collect();
    assert!(missing.is_empty(), "topics without a cell: {missing:?}");
}

#[test]
fn the_index_says_where() {
    let update = std::env::var_os("UPDATE_INDEX").is_some();
    let page = root().join("docs/topics.md");
    let text = std::fs::read_to_string(&page).unwrap();
    let wanted = with_index(&text, "../notebooks/");
    if update {
        std::fs::write(&page, wanted).unwrap();
    } else {
        assert!(text == wanted, "docs/topics.md is out of date: UPDATE_INDEX=1 writes it anew");
    }

    let path = root().join("notebooks/13-all-together.ipynb");
    let mut chapter = notebook(&path);
    let cells = chapter["cells"].as_array_mut().unwrap();
    let cell = cells.iter_mut().find(|cell| cell["id"] == "index").expect("no cell `index`");
    let text = source(cell);
    let wanted = with_index(&text, "");
    if update {
        let lines: Vec<Value> = wanted.split_inclusive('\n').map(Value::from).collect();
        cell["source"] = Value::from(lines);
        let mut bytes = Vec::new();
        let one = serde_json::ser::PrettyFormatter::with_indent(b" ");
        let mut writer = serde_json::Serializer::with_formatter(&mut bytes, one);
        serde::Serialize::serialize(&chapter, &mut writer).unwrap();
        bytes.push(b'\n');
        std::fs::write(&path, bytes).unwrap();
    } else {
        assert!(
            text == wanted,
            "the index of chapter 13 is out of date: UPDATE_INDEX=1 writes it anew"
        );
    }
}

/// A chapter is what its last run wrote, with the course's seed, and a claim is the library's: a
/// figure tried with another seed, or a claim that only prints, must not be given to a class.
#[test]
fn every_chapter_is_kept_as_it_ran() {
    for path in chapters() {
        let name = path.file_stem().unwrap().to_str().unwrap().to_owned();
        let mut seeds = Vec::new();
        for (place, cell) in notebook(&path)["cells"].as_array().unwrap().iter().enumerate() {
            if cell["cell_type"] != "code" {
                continue;
            }
            let id = cell["id"].as_str().unwrap();
            let source = source(cell);
            seeds.extend(source.lines().filter(|l| l.starts_with("const SEED")).map(str::to_owned));
            assert!(!source.contains("fn claim("), "{name}, cell {id} has a claim of its own");
            assert!(cell["execution_count"].is_u64(), "{name}, cell {id} ({place}) did not run");
            for output in cell["outputs"].as_array().unwrap() {
                assert_ne!(output["output_type"], "error", "{name}, cell {id} failed");
                assert_ne!(output["name"], "stderr", "{name}, cell {id} printed to stderr");
            }
        }
        let odd = seeds.iter().find(|line| *line != "const SEED: u64 = 1917;");
        assert_eq!(odd, None, "{name} was run with another seed");
    }
}

#[test]
fn every_chapter_has_a_slider() {
    for path in chapters() {
        let chapter = notebook(&path);
        let mut cells = chapter["cells"].as_array().unwrap().iter();
        assert!(cells.any(|cell| source(cell).contains("slider(")), "{}", path.display());
    }
}

/// Between a question and its folded answer, a cell shows nothing until the reader runs or opens it. The exception is a
/// figure in which the reader looks for the answer with its controls.
#[test]
fn the_result_of_a_prediction_is_hidden() {
    for path in chapters() {
        let name = path.file_stem().unwrap().to_str().unwrap();
        let (mut is_asked, mut hidden) = (false, 0);
        for cell in notebook(&path)["cells"].as_array().unwrap() {
            let (id, text, metadata) = (&cell["id"], source(cell), &cell["metadata"]);
            if cell["cell_type"] == "markdown" {
                is_asked &= !text.starts_with("<details><summary><b>The answer");
                assert!(!is_asked || !text.starts_with('#'), "{name}: no answer above {id}");
                is_asked |= text.contains("**Predict before you run.**");
            } else if metadata["tags"].as_array().unwrap().contains(&"result".into()) {
                let flags = &metadata["jupyter"];
                let flags =
                    [&metadata["collapsed"], &flags["outputs_hidden"], &flags["source_hidden"]];
                assert!(is_asked && flags == [true; 3], "{name}, cell {id} is not collapsed");
                // JupyterLab still shows the first line of the code, and of the output's HTML.
                assert!(text.starts_with("// Predict, then run this."), "{name}, cell {id}");
                let html = &cell["outputs"][0]["data"]["text/html"];
                assert_eq!(html[0], "<!-- click to show -->\n", "{name}, cell {id}");
                hidden += 1;
            } else if crate::has_tag(cell, &["claims"]) {
                assert!(
                    text.starts_with("// Checks"),
                    "{name}: the first line of {id} shows a claim"
                );
            } else if is_asked && cell["outputs"] != serde_json::json!([]) {
                assert!(text.contains("explore("), "{name}, cell {id} shows the result");
            }
        }
        assert!(hidden > 0 && !is_asked, "{name} has no prediction, or one without an answer");
    }
}

/// `pillars lint` requires this of chapters and assignments. It also holds for the project, which lint does not check.
#[test]
fn a_collapsed_cell_has_the_tags_that_book_tools_read() {
    for folder in ["notebooks/store", "notebooks/labs"] {
        let ran = crate::common::bare_pillars().arg("lint").arg(root().join(folder)).output();
        let said = crate::common::shown(&ran.unwrap());
        assert!(!said.contains("is collapsed") && !said.contains("pillars: "), "{said}");
    }
}

/// Where an exercise starts from a whole number, a reader answers `850` as readily as `850.0`. A starter such as
/// `let load = 300.0;` would accept only the second: it must be `let load = 300;`, followed by a conversion.
#[test]
fn no_starter_is_a_whole_number_with_a_decimal_point() {
    for path in chapters() {
        for cell in notebook(&path)["cells"].as_array().unwrap() {
            for line in source(cell).lines().filter(|line| line.starts_with("let ")) {
                let starter = line.split_once("; // your").and_then(|it| it.0.split_once(" = "));
                let whole = starter.and_then(|(_, value)| value.strip_suffix(".0"));
                let is_number = |it: &str| it.replace('_', "").parse::<i64>().is_ok();
                assert!(!whole.is_some_and(is_number), "{}: {line}", path.display());
            }
        }
    }
}
