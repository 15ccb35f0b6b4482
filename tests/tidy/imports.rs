//! The import graph within a crate. A module counts together with its submodules.

use super::sources::{code, sources};
use std::collections::{BTreeMap, BTreeSet};

type Path = Vec<String>;

/// For each module, the siblings that it imports.
type Graph = BTreeMap<Path, BTreeSet<Path>>;

/// The only folder in the graph that is a module of a larger crate.
const UPDATE: &str = "src/cli/update";

/// The groups of modules that may import each other. No group may be added or grow.
const CYCLES: [&str; 9] = [
    // A trait, and the algorithm that its provided method runs. The library's own types repeat that method, so that
    // the algorithm is compiled for them with full optimisation.
    "src/library/history consistency: linearizable specification",
    "src/library/protocol check::models: model search",
    // The files of one model, which share its private fields.
    "src/library/models/state quorum: sets tree",
    "src/library/models/state quorum: strategy system",
    "src/library/models/state staleness: exact pbs scan simulate",
    "src/library/models/work : balance hedge",
    "src/library/stores paxos: learning single",
    "src/library/stores raft: clients disk node properties replication settings",
    "src/kernel/engine compiler: cache source",
];

#[test]
fn modules_import_each_other_in_no_new_cycle() {
    let mut found = BTreeSet::new();
    let models = pillars_prebuild::MODELS.map(|(_, folder)| format!("src/library/{folder}"));
    let others = [
        "src/kernel/engine",
        "src/library/base",
        "src/library/charts",
        "src/library/models/request",
        "src/library/pillars",
        UPDATE,
    ];
    for folder in models.iter().map(String::as_str).chain(others) {
        let graph = graph(folder);
        for module in graph.keys() {
            let cycle = reached(&graph, module).into_iter();
            let cycle = cycle.filter(|other| reached(&graph, other).contains(module));
            let names: Vec<&str> = cycle.map(|other| other.last().unwrap().as_str()).collect();
            if !names.is_empty() {
                let parent = module[..module.len() - 1].join("::");
                found.insert(format!("{folder} {parent}: {}", names.join(" ")));
            }
        }
    }
    assert_eq!(found, CYCLES.map(str::to_owned).into());
}

fn reached<'a>(graph: &'a Graph, from: &'a Path) -> BTreeSet<&'a Path> {
    let (mut reached, mut open) = (BTreeSet::new(), vec![from]);
    while let Some(module) = open.pop() {
        open.extend(graph.get(module).into_iter().flatten().filter(|next| reached.insert(*next)));
    }
    reached
}

fn graph(folder: &str) -> Graph {
    let mut modules: BTreeMap<Path, String> = BTreeMap::new();
    for (file, text) in sources(folder) {
        if !file.ends_with("tests.rs") {
            let name = file[folder.len() + 1..].trim_end_matches(".rs").trim_end_matches("/mod");
            // These folders are no modules.
            let name = name.trim_start_matches("runtime/");
            let module = if ["lib", "mod"].contains(&name) {
                vec![]
            } else {
                path(&name.replace('/', "::"))
            };
            let mut code = code(&text);
            if folder == UPDATE {
                // Here `crate::notebook` is another module than `super::notebook`, and lies outside the graph.
                code = code.replace("crate::", "cli::").replace("cli::update::", "crate::");
            }
            modules.insert(module, code);
        }
    }
    let named = |module: &Path| named(module, &modules);
    let named: BTreeMap<&Path, Vec<Path>> = modules.keys().map(|it| (it, named(it))).collect();
    let mut graph = Graph::new();
    for (&module, paths) in &named {
        for other in paths.iter().map(|path| home(path, &named)) {
            let shared = module.iter().zip(&other).take_while(|(a, b)| a == b).count();
            if shared < module.len().min(other.len()) {
                let siblings = graph.entry(module[..=shared].to_vec()).or_default();
                siblings.insert(other[..=shared].to_vec());
            }
        }
    }
    graph
}

/// The module that defines an item, which its parents may export again.
fn home(item: &Path, named: &BTreeMap<&Path, Vec<Path>>) -> Path {
    let is_module = |length: &usize| named.contains_key(&item[..*length].to_vec());
    let length = (0..=item.len()).rev().find(is_module).unwrap();
    let module = item[..length].to_vec();
    let is_it = |path: &&Path| {
        path.last() == item.get(length)
            && path.starts_with(&module)
            && path.len() > length + 1
            && *path != item
    };
    named[&module].iter().find(is_it).map_or(module, |path| home(path, named))
}

/// The items of the same crate that a module names, as paths from the crate's root.
fn named(module: &Path, modules: &BTreeMap<Path, String>) -> Vec<Path> {
    let code = &modules[module];
    let trees = code.split("use ").skip(1).filter_map(|rest| rest.split(';').next());
    // A macro's `$crate::` is the path by which other crates reach an item, and no import.
    let is_in_path = |c: char| c.is_alphanumeric() || "_:$".contains(c);
    let inline = code.split(|c| !is_in_path(c)).filter(|word| word.contains("::"));
    let from_root = |text: String| {
        let path = path(text.trim_end_matches(':'));
        let up = path.iter().take_while(|word| *word == "super").count();
        match path[0].as_str() {
            "crate" => Some(path[1..].to_vec()),
            "super" => Some([&module[..module.len() - up], &path[up..]].concat()),
            _ if modules.contains_key(&[module, &path[..1]].concat()) => {
                Some([&module[..], &path].concat())
            }
            _ => None,
        }
    };
    trees.flat_map(leaves).chain(inline.map(str::to_owned)).filter_map(from_root).collect()
}

/// The paths of a `use` tree.
fn leaves(tree: &str) -> Vec<String> {
    let (mut leaves, mut prefixes) = (vec![], vec![]);
    for part in tree.split_inclusive(['{', ',', '}']) {
        let name = part.trim_end_matches(['{', ',', '}']).split_whitespace().next().unwrap_or("");
        if part.ends_with('{') {
            prefixes.push(name);
        } else if !name.is_empty() {
            leaves.push(prefixes.concat() + name);
        }
        if part.ends_with('}') {
            prefixes.pop();
        }
    }
    leaves
}

fn path(text: &str) -> Path {
    text.split("::").map(str::to_owned).collect()
}
