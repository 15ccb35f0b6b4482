//! Which crates and files may use which dependencies.

use super::sources::{MODELS, code, root, sources, uses};
use std::collections::BTreeSet;

const UNIX: &[&str] = &[
    "src/shared/unix/lib.rs",
    "src/shared/unix/copies.rs",
    "src/shared/unix/effects.rs",
    "src/shared/unix/interpose.rs",
    "src/shared/unix/libraries.rs",
    "src/shared/unix/processes.rs",
    "src/shared/unix/redirect.rs",
    "src/shared/unix/servers.rs",
    "src/shared/unix/threads.rs",
];

#[test]
fn each_dependency_is_used_only_where_it_belongs() {
    // Folder, what is named there, the only files that may name it.
    let rules: [(&str, &str, &[&str]); 12] = [
        // What rules Windows out is in one folder.
        ("src", "libc", UNIX),
        ("src", "std::os::unix", UNIX),
        ("src", "tokio::signal::unix", UNIX),
        ("src", "zeromq", &["src/kernel/jupyter/client.rs", "src/kernel/jupyter/sockets.rs"]),
        ("src", "evcxr", &["src/kernel/evcxr/evcxr.rs"]),
        ("src/kernel/jupyter", "pillars_engine", &[]),
        ("src/kernel/jupyter", "ra_ap_syntax", &[]),
        ("src/kernel/engine", "tokio", &[]),
        ("src/library/base", "pillars_jupyter", &[]),
        ("src/library/base", "pillars_engine", &[]),
        ("src/library/pillars", "pillars_jupyter", &[]),
        ("src/library/pillars", "pillars_engine", &[]),
    ];
    let of_models = |folder| ["pillars_unix", "serde_json"].map(|name| (folder, name, &[][..]));
    for (folder, name, allowed) in rules.into_iter().chain(MODELS.into_iter().flat_map(of_models)) {
        for (file, text) in sources(folder) {
            assert!(!uses(&text, name) || allowed.contains(&&*file), "{file} names {name}");
        }
    }
}

#[test]
fn no_crate_depends_on_one_it_must_not_know() {
    let forbidden = [
        ("Cargo.toml", ["pillars-course", "evcxr", "polars"]),
        ("src/kernel/jupyter/Cargo.toml", ["pillars-engine", "pillars-course", "evcxr"]),
        ("src/kernel/engine/Cargo.toml", ["pillars-course", "zeromq", "polars"]),
        ("src/kernel/completion/Cargo.toml", ["pillars-engine", "pillars-course", "zeromq"]),
        ("src/library/models/Cargo.toml", ["pillars-course", "plotters", "polars"]),
        // The queues and the charts do not wait for the tools for protocols.
        ("src/library/base/Cargo.toml", ["pillars-history", "pillars-models", "pillars-protocol"]),
        (
            "src/library/charts/Cargo.toml",
            ["pillars-history", "pillars-models", "pillars-protocol"],
        ),
        (
            "src/library/models/state/Cargo.toml",
            ["pillars-history", "pillars-protocol", "pillars-stores"],
        ),
        (
            "src/library/models/work/Cargo.toml",
            ["pillars-history", "pillars-protocol", "pillars-stores"],
        ),
        ("src/library/pillars/Cargo.toml", ["pillars-engine", "pillars-jupyter", "polars"]),
        ("src/library/polars/Cargo.toml", ["pillars-engine", "pillars-jupyter", "zeromq"]),
    ];
    for (manifest, names) in forbidden {
        let text = std::fs::read_to_string(root().join(manifest)).unwrap();
        let table: toml::Table = text.parse().unwrap();
        let targets = table.get("target").and_then(toml::Value::as_table).into_iter().flatten();
        let lists = targets.filter_map(|(_, it)| it.get("dependencies"));
        let lists = Vec::from_iter(lists.chain(table.get("dependencies")));
        for name in names {
            let depends = lists.iter().any(|list| list.get(name).is_some());
            assert!(!depends, "{manifest} depends on {name}");
        }
    }
}

/// Lints and tests build the library with polars with its default feature, and the engine builds it without. If one
/// dependency had other features in these two builds, polars would be compiled twice.
#[tier::run]
fn polars_is_compiled_once() {
    let crates = |arguments: &[&str]| {
        let mut cargo = std::process::Command::new(env!("CARGO"));
        cargo.args(["tree", "--locked", "--package=pillars-polars", "--edges=normal,build"]);
        cargo.args(["--prefix=none", "--format={p} {f}"]).args(arguments);
        let listed = cargo.current_dir(root()).output().unwrap();
        assert!(listed.status.success(), "{}", String::from_utf8_lossy(&listed.stderr));
        let text = String::from_utf8(listed.stdout).unwrap();
        let lines = text.lines().filter(|line| !line.starts_with("pillars-polars"));
        lines.map(|line| line.trim_end_matches(" (*)").to_owned()).collect::<BTreeSet<_>>()
    };
    let (with, without) = (crates(&[]), crates(&["--no-default-features"]));
    let other: Vec<_> = without.difference(&with).collect();
    assert!(other.is_empty(), "name these crates in src/library/polars/Cargo.toml: {other:?}");
}

/// With either feature, a program that depends on the library would lose functions of the C library, and its random hash keys.
#[test]
fn a_plain_dependency_replaces_nothing_of_the_c_library() {
    let mut cargo = std::process::Command::new(env!("CARGO"));
    cargo.args(["tree", "--locked", "--package=pillars-course", "--edges=normal", "--format={f}"]);
    let listed = cargo.current_dir(root()).output().unwrap();
    assert!(listed.status.success(), "{}", String::from_utf8_lossy(&listed.stderr));
    let features = String::from_utf8(listed.stdout).unwrap();
    assert!(!features.contains("notebook") && !features.contains("stand-ins"), "{features}");
}

/// The settings with which the kernel builds the two parts of the library for cells.
const FOR_CELLS: &str = "rustc --lib --config=src/kernel/prebuild/library.toml --features=notebook,pillars-unix/stand-ins";
const ALL_TESTS: &str = "test --workspace --exclude=pillars-polars --exclude=pillars-evcxr";
const WHOLE: &str = "--package=pillars-course --no-default-features";

/// How cargo compiles all that a crate depends on, if it is run with these arguments.
fn units_below(package: &str, arguments: &str) -> BTreeSet<String> {
    let mut cargo = std::process::Command::new(env!("CARGO"));
    cargo.args(arguments.split(' ')).args(["--locked", "--unit-graph", "-Zunstable-options"]);
    let listed = cargo.env("RUSTC_BOOTSTRAP", "1").current_dir(root()).output().unwrap();
    assert!(listed.status.success(), "{}", String::from_utf8_lossy(&listed.stderr));
    let graph: serde_json::Value = serde_json::from_slice(&listed.stdout).unwrap();
    let units = graph["units"].as_array().unwrap();
    let needed = |unit: &serde_json::Value| {
        let needed = unit["dependencies"].as_array().unwrap().iter();
        Vec::from_iter(needed.map(|it| &units[it["index"].as_u64().unwrap() as usize]))
    };

    let is_it = |it: &&serde_json::Value| {
        it["pkg_id"].as_str().unwrap().contains(&format!("#{package}@")) && it["mode"] == "build"
    };
    let (mut open, mut found) = (needed(units.iter().find(is_it).unwrap()), BTreeSet::new());
    while let Some(unit) = open.pop() {
        let mut profile = unit["profile"].clone();
        profile["name"].take();
        if found.insert(format!(
            "{} {} {} {} {profile}",
            unit["pkg_id"], unit["target"]["name"], unit["mode"], unit["features"]
        )) {
            open.extend(needed(unit));
        }
    }
    found
}

/// One feature or setting that differs anywhere below the models makes cargo optimise them a second time.
#[tier::run]
fn the_models_are_compiled_once_for_cells_and_tests() {
    let for_cells = units_below("pillars-models", &format!("{FOR_CELLS} {WHOLE}"));
    for command in ["test", ALL_TESTS] {
        let for_tests = units_below("pillars-models", command);
        let others: Vec<_> = for_cells.symmetric_difference(&for_tests).collect();
        assert!(
            others.is_empty(),
            "align these in Cargo.toml or src/library/core/Cargo.toml: {others:#?}"
        );
    }
}

#[tier::run]
fn the_program_is_compiled_once_for_all_commands() {
    let for_users = units_below("pillars-cli", "build");
    for command in ["build --package=pillars-cli", "test", ALL_TESTS] {
        let again = units_below("pillars-cli", command);
        let others = Vec::from_iter(again.difference(&for_users));
        assert!(others.is_empty(), "`cargo {command}` compiles these again: {others:#?}");
    }
}

/// Otherwise a process would have two copies of a crate, each with its own statics.
#[test]
fn the_base_and_the_whole_library_share_their_crates() {
    let base = units_below("pillars-base", &format!("{FOR_CELLS} --package=pillars-base"));
    let whole = units_below("pillars-course", &format!("{FOR_CELLS} {WHOLE}"));
    let others: Vec<_> = base.difference(&whole).collect();
    assert!(others.is_empty(), "align these in src/library/pillars/Cargo.toml: {others:#?}");
}

#[test]
fn the_library_draws_and_prints_in_one_place_and_is_reproducible() {
    let for_cells = ["src/library/base", "src/library/pillars"];
    for (file, text) in
        MODELS.into_iter().chain(["src/library/charts"]).chain(for_cells).flat_map(sources)
    {
        let is_in =
            |place: &str| for_cells.iter().any(|it| file.starts_with(&format!("{it}/{place}")));
        // warm.rs names what readers name.
        let is_prelude = is_in("prelude") || is_in("lib.rs") || is_in("warm.rs");
        // Everybody waits for this library, and few cells use polars, which has one of its own.
        assert!(!uses(&text, "polars"), "{file} names polars");
        if uses(&text, "plotters") {
            let draws =
                is_in("chart/") || is_in("display.rs") || file.starts_with("src/library/charts/");
            assert!(draws || is_prelude, "{file} names plotters");
        }
        if code(&text).contains("stdout()") {
            assert!(is_in("display.rs"), "{file} writes to the display channel");
        }
        let random = ["rand::rng", "rand::random", "make_rng", "ThreadRng", "SysRng"];
        for banned in ["HashMap", "HashSet", "SystemTime", "Instant::now"].into_iter().chain(random)
        {
            // Limits in time, which nobody has who does not ask for them.
            let is_clock = banned == "Instant::now" && file == "src/library/core/deadline.rs";
            // Real processes go by real time, and so does a cell that sleeps.
            let is_real = is_in("processes/")
                || (is_in("real/") || is_in("runtime/waits/")) && banned == "Instant::now";
            // Readers write programs of their own, as books have them.
            let is_readers = is_in("prelude") && banned.starts_with("Hash");
            assert!(
                !code(&text).contains(banned) || is_clock || is_real || is_readers,
                "{file} uses {banned}, which is not reproducible"
            );
        }
    }
}
