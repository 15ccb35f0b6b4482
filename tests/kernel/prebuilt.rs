//! The prebuilt libraries: a cell is compiled against the one that all cells import, linked, loaded and run; and the list of
//! names by which the engine knows a cell that uses polars is right.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;

use pillars_engine::kinds::{EXTENSIBLE, LIBRARY_DATA, LIBRARY_INSTANCES};
use pillars_prebuild::{Library, Polars};

/// Like a cell in its start: it names the library.
const CELL: &str = r#"
extern crate pillars;
use pillars::prelude::*;
fn main() {
    let queue = Queue::mmc(1.5, 1.0, 2);
    println!("{queue:?}");
    println!("{}", Table::new("").numbers("n", &[1.0, 2.0, 3.0]).rows());
}
"#;

fn library() -> Library {
    crate::common::use_home();
    Library::build(&mut |_| {}).unwrap()
}

#[tier::run]
fn a_cell_compiles_links_and_runs() {
    let library = library();
    library.verify().unwrap();
    assert_eq!(Library::locate().unwrap().dir(), library.dir());
    let dir = std::env::temp_dir().join(format!("pillars-prebuilt-{}", std::process::id()));
    fs::create_dir_all(&dir).unwrap();
    let (source, program) = (dir.join("cell.rs"), dir.join("cell"));
    fs::write(&source, CELL).unwrap();
    let mut rustc = Command::new(&library.toolchain().rustc);
    rustc.args(["--edition", "2024", "-Cdebuginfo=0"]).args(library.rustc_flags());
    let compiled = rustc.arg("-o").arg(&program).arg(&source).output().unwrap();
    assert!(compiled.status.success(), "{}", String::from_utf8_lossy(&compiled.stderr));
    // The flags alone must lead to the libraries, even if the environment offers another build.
    let other = dir.join("other");
    fs::create_dir(&other).unwrap();
    fs::write(other.join(library.file().file_name().unwrap()), "another build").unwrap();
    let ran = Command::new(&program).env("LD_LIBRARY_PATH", other).output().unwrap();
    fs::remove_dir_all(&dir).unwrap();
    assert!(ran.status.success(), "{}", String::from_utf8_lossy(&ran.stderr));
    assert!(String::from_utf8_lossy(&ran.stdout).ends_with("3\n"));
}

#[tier::run]
fn the_self_test_passes_this_compiler_and_refuses_one_that_shuffles_fields() {
    let (mut toolchain, dir) = (library().toolchain().clone(), tempfile::tempdir().unwrap());
    pillars_engine::self_test::run(&toolchain).unwrap();

    let flags = "-Zrandomize-layout -Zlayout-seed=1";
    let script = format!("#!/bin/sh\nRUSTC_BOOTSTRAP=1 exec {:?} {flags} \"$@\"", toolchain.rustc);
    toolchain.rustc = dir.path().join("rustc");
    fs::write(&toolchain.rustc, script).unwrap();
    pillars_unix::make_executable(&toolchain.rustc).unwrap();
    let refusal = pillars_engine::self_test::run(&toolchain).unwrap_err().evalue;
    assert!(refusal.contains("equal layouts") && refusal.contains("PILLARS_ANY_RUST"), "{refusal}");
}

/// Like a cell on macOS, a program has no stand-ins for the functions of the standard library.
#[tier::run]
fn with_the_scope_of_macos_checkers_print_nothing_and_a_replay_prints_under_the_step() {
    const PROGRAM: &str = r#"data! { struct Echo; }
        impl Actor for Echo {
            type Object = NoClients;
            type Message = u8;
            fn on_start(&mut self, cx: &mut Context<Self>) { cx.broadcast(7) }
            fn on_message(&mut self, _: usize, it: u8, _: &mut Context<Self>) {
                print!("got ");
                println!("{it}");
                eprintln!("{:?}", dbg!(it, 8));
            }
        }
        fn main() {
            let system = System::of(2, |_| Echo);
            system.fuzz(1);
            println!("{}", system.replay("node 0 crashes\nnode 1 receives from node 0: 7"));
        }"#;
    let (library, dir) = (library(), tempfile::tempdir().unwrap());
    let printed = |is_macos: &str| {
        let scope = include_str!("../../src/library/base/runtime/scope.rs");
        let scope =
            scope.replace("not(target_os = \"linux\")", is_macos).replace("crate::", "pillars::");
        fs::write(dir.path().join("scope.rs"), scope).unwrap();
        let header = "#![feature(prelude_import)] #[prelude_import] use ::scope::*;";
        fs::write(dir.path().join("cell.rs"), format!("{header}{PROGRAM}")).unwrap();
        for arguments in
            [["scope.rs", "--crate-type=rlib"], ["cell.rs", "--extern=scope=libscope.rlib"]]
        {
            let mut rustc = Command::new(&library.toolchain().rustc);
            rustc.arg("--edition=2024").args(arguments).args(library.rustc_flags());
            let compiled = rustc.env("RUSTC_BOOTSTRAP", "1").current_dir(&dir).output().unwrap();
            assert!(compiled.status.success(), "{}", String::from_utf8_lossy(&compiled.stderr));
        }
        let ran = Command::new(dir.path().join("cell")).output().unwrap();
        String::from_utf8([ran.stdout, ran.stderr].concat()).unwrap()
    };

    assert!(printed("false").starts_with("got "));
    let said = printed("true");
    let under_the_step: Vec<_> = said.lines().skip(3).map(str::trim).collect();
    assert_eq!(
        under_the_step,
        ["│ got 7", "│ [cell.rs:9:35] it = 7", "│ [cell.rs:9:35] 8 = 8", "│ (7, 8)"]
    );
}

/// An auto trait holds only if it holds for every part of a type, and never for a trait object. Those in which the
/// extensible types keep a cell's code are excused.
#[tier::run]
fn the_types_that_count_as_plain_data_hide_no_state() {
    const PROBE: &str = "#![feature(auto_traits, marker_trait_attr, negative_impls)]
        auto trait Data {}
        impl<T: ?Sized> !Data for std::cell::UnsafeCell<T> {}
        fn probe<T: Data>() {}";
    const STRICT: &str = "impl<T: ?Sized + Data> Data for std::sync::Arc<T> {}";
    const LENIENT: &str = "#[marker] trait Excused {}
        impl<T: ?Sized + Data> Excused for T {}
        impl<T: ?Sized + Excused> Data for std::sync::Arc<T> {}";
    let (library, dir) = (library(), tempfile::tempdir().unwrap());
    let errors = |types: &[&str], objects: &[&str]| {
        let excused: String =
            objects.iter().map(|it| format!("impl Excused for {it} {{}}")).collect();
        let rule = if objects.is_empty() { STRICT } else { LENIENT };
        let text =
            format!("{PROBE} {rule} {excused} fn main() {{ probe::<({},)>() }}", types.join(", "));
        fs::write(dir.path().join("probe.rs"), text).unwrap();
        let mut rustc = Command::new(&library.toolchain().rustc);
        rustc.args(["--edition=2024", "--emit=metadata", "-Awarnings", "probe.rs"]);
        rustc.args(library.rustc_flags()).env("RUSTC_BOOTSTRAP", "1").current_dir(&dir);
        String::from_utf8(rustc.output().unwrap().stderr).unwrap()
    };

    assert_eq!(errors(&[LIBRARY_DATA, LIBRARY_INSTANCES].concat(), &[]), "");
    for family in EXTENSIBLE {
        assert_eq!(errors(family.types, family.objects), "");
    }
    for hiding in ["pillars::real::Relay", "pillars::work::LoadBalancingPolicy"] {
        assert!(errors(&[hiding], &[]).contains("E0277"), "{hiding}");
    }
}

/// `src/library/pillars/warm.rs` has an instance for `String`, but none for `i8`.
#[tier::run]
fn a_cell_uses_the_librarys_instances_of_generics() {
    let library = library();
    let dir = tempfile::tempdir().unwrap();
    for (type_name, is_shared) in [("String", true), ("i8", false)] {
        let cell = format!("pub fn f() -> {type_name} {{ pillars::cell::take(\"\") }}");
        fs::write(dir.path().join("cell.rs"), cell).unwrap();
        let mut rustc = Command::new(&library.toolchain().rustc);
        rustc.args(["--edition=2024", "--crate-type=lib", "--emit=llvm-ir=-", "cell.rs"]);
        let compiled = rustc.args(library.rustc_flags()).current_dir(&dir).output().unwrap();
        assert!(compiled.status.success(), "{}", String::from_utf8_lossy(&compiled.stderr));
        let code = String::from_utf8(compiled.stdout).unwrap();
        let declares = |line: &str| line.starts_with("declare") && line.contains("9variables4take");
        assert_eq!(code.lines().any(declares), is_shared, "{type_name}");
    }
}

#[tier::run]
fn a_cell_compiles_neither_the_tools_nor_rayon_nor_a_sort() {
    let cell = "use pillars::prelude::*;
        data! { struct Votes { by_term: BTreeMap<u16, BTreeSet<i8>> } }
        pub fn f(system: System<RegisterSpec>, mut bytes: &[u8]) {
            system.simulate(&Scenario::nodes(3), Trials::runs(2));
            system.fuzz(1);
            system.search().run();
            sweep(\"x\", &[1.0]).measured(\"y\", |x| Estimate::of(&replicate(2, |_| x)));
            Rules::new(0_i8, |_, _| ()).check();
            <Votes as pillars::tools::data::Data>::read(&mut bytes);
        }";
    let (library, dir) = (library(), tempfile::tempdir().unwrap());
    fs::write(dir.path().join("cell.rs"), cell).unwrap();
    let mut rustc = Command::new(&library.toolchain().rustc);
    rustc.args(["--edition=2024", "--crate-type=lib", "--emit=llvm-ir=-", "cell.rs"]);
    let compiled = rustc.args(library.rustc_flags()).current_dir(&dir).output().unwrap();
    assert!(compiled.status.success(), "{}", String::from_utf8_lossy(&compiled.stderr));
    let code = String::from_utf8(compiled.stdout).unwrap();
    let defined =
        |word| code.lines().find(|line| line.starts_with("define") && line.contains(word));
    assert!(defined("5btree").is_some(), "symbols have the names of their modules");
    for word in ["rayon", "4sort", "8simulate", "4fuzz", "5tools11model_check"] {
        assert_eq!(defined(word), None);
    }
}

/// Under `cargo run` and `cargo test`, that variable names a folder with the latest build of the library.
#[cfg(target_os = "linux")]
#[tier::run]
fn the_runner_prefers_its_own_library_to_one_on_the_loaders_path() {
    let (library, other) = (library(), tempfile::tempdir().unwrap());
    for name in ["libpillars.so", "libpillars_base.so"] {
        fs::write(other.path().join(name), "another build").unwrap();
    }
    let ran = Command::new(library.runner()).env("LD_LIBRARY_PATH", other.path()).output().unwrap();
    let said = String::from_utf8(ran.stderr).unwrap();
    assert!(said.contains("the kernel starts it"), "{said}");
}

/// An administrator may have built the library with a toolchain that students cannot read.
#[cfg(target_os = "linux")]
#[tier::run]
fn the_runner_starts_without_the_toolchain_that_has_built_it() {
    let library = library();
    let dir = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).unwrap();
    let runner = dir.path().join("runner");
    for name in ["libpillars.so", "libpillars_base.so", "libpillars_start.so"] {
        std::os::unix::fs::symlink(library.dir().join(name), dir.path().join(name)).unwrap();
    }
    // The copy's search path names a folder that does not exist. Another process writes the copy, because a file that
    // this process has open for writing could not be executed.
    let mut copy = Command::new("sh");
    copy.args(["-c", r#"LC_ALL=C sed 's|/rustlib/|/nowhere/|g' "$0" > "$1" && chmod +x "$1""#]);
    assert!(copy.arg(library.runner()).arg(&runner).status().unwrap().success());
    let said = |runner: &mut Command| String::from_utf8(runner.output().unwrap().stderr).unwrap();
    assert!(said(Command::new(&runner).env_remove("LD_LIBRARY_PATH")).contains("libstd"));
    let mut as_a_kernel = Command::new(&runner);
    as_a_kernel.env_remove("LD_LIBRARY_PATH").envs(library.toolchain().environment());
    assert!(said(&mut as_a_kernel).contains("the kernel starts it"));
}

/// Where the list of names is kept. `UPDATE_NAMES=1` writes it anew, after an update of polars.
const NAMES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/src/library/polars/names.txt");

/// Words that rustc is asked about in one run: it compares each that it does not find with all others.
const WORDS: usize = 400;

#[tier::full(library)]
fn the_engine_knows_the_names_that_only_polars_has() {
    let library = library();
    let polars = Polars::build(&library, &mut |_| {}).unwrap();
    let of_polars = |path: &str, words: &BTreeSet<String>| {
        resolved(&library, &polars.file(), polars.dir(), path, words)
    };
    let kept: BTreeSet<String> =
        fs::read_to_string(NAMES).unwrap().lines().map(str::to_owned).collect();
    let is_update = std::env::var_os("UPDATE_NAMES").is_some();
    let asked = if is_update { words_of_polars() } else { kept.clone() };
    // Our prelude also has the names that are ambiguous in that of polars.
    let mut names = of_polars("pillars::polars::prelude", &asked);
    names.extend(of_polars("pillars::prelude", &asked));
    for other in ["std::prelude::rust_2024", "pillars::prelude"] {
        let taken = resolved(&library, &library.file(), library.dir(), other, &names);
        names.retain(|name| !taken.contains(name));
    }
    // Both preludes in one: a name that means two things could not be used.
    assert_eq!(of_polars("pillars::prelude", &names), names);
    names.insert("polars".to_owned());
    if is_update {
        let lines: Vec<&str> = names.iter().map(String::as_str).collect();
        fs::write(NAMES, lines.join("\n") + "\n").unwrap();
    } else {
        let wrong: Vec<_> = kept.difference(&names).collect();
        assert!(
            wrong.is_empty(),
            "UPDATE_NAMES=1 writes the list anew; not polars' alone: {wrong:?}"
        );
    }
}

/// Those of the `words` that the module `path` has. The library `file` is what the path begins with.
fn resolved(
    library: &Library,
    file: &Path,
    folder: &Path,
    path: &str,
    words: &BTreeSet<String>,
) -> BTreeSet<String> {
    let all: Vec<&String> = words.iter().collect();
    let dir = tempfile::tempdir().unwrap();
    let source = dir.path().join("names.rs");
    let mut found = BTreeSet::new();
    for some in all.chunks(WORDS) {
        let uses =
            some.iter().enumerate().map(|(at, name)| format!("use {path}::{name} as _n{at};\n"));
        fs::write(&source, uses.collect::<String>()).unwrap();
        let mut rustc = Command::new(&library.toolchain().rustc);
        rustc.args([
            "--edition=2024",
            "--crate-type=lib",
            "--emit=metadata",
            "--error-format=json",
        ]);
        rustc.args(["-Awarnings", "--out-dir"]).arg(dir.path());
        rustc.arg(format!("--extern=pillars={}", file.display()));
        for folder in [library.dir(), folder] {
            rustc.arg(format!("-Ldependency={}", folder.display()));
        }
        let said = String::from_utf8(rustc.arg(&source).output().unwrap().stderr).unwrap();
        let told =
            said.lines().map(|line| serde_json::from_str::<serde_json::Value>(line).unwrap());
        let errors = told.filter(|told| told["level"] == "error");
        let lines: BTreeSet<u64> = errors
            .flat_map(|error| error["spans"].as_array().cloned().unwrap_or_default())
            .filter(|span| span["is_primary"] == true)
            .filter_map(|span| span["line_start"].as_u64())
            .collect();
        let is_there = |(at, _): &(usize, &&String)| !lines.contains(&(*at as u64 + 1));
        found.extend(some.iter().enumerate().filter(is_there).map(|(_, name)| (*name).clone()));
    }
    found
}

/// All words in the sources of polars' crates.
fn words_of_polars() -> BTreeSet<String> {
    let metadata = Command::new(env!("CARGO"))
        .args(["metadata", "--format-version=1", "--locked"])
        .current_dir(env!("CARGO_MANIFEST_DIR"))
        .output()
        .unwrap();
    let metadata: serde_json::Value = serde_json::from_slice(&metadata.stdout).unwrap();
    let packages = metadata["packages"].as_array().unwrap().iter();
    let polars = packages.filter(|package| package["name"].as_str().unwrap().starts_with("polars"));
    let folders = polars
        .map(|package| Path::new(package["manifest_path"].as_str().unwrap()).with_file_name("src"));
    let mut words = BTreeSet::new();
    for entry in folders.flat_map(walkdir::WalkDir::new).flatten() {
        let text = fs::read_to_string(entry.path()).unwrap_or_default();
        let split = text.split(|c: char| !c.is_alphanumeric() && c != '_');
        let is_name = |word: &&str| word.starts_with(|c: char| c.is_alphabetic() || c == '_');
        words.extend(split.filter(is_name).filter(|word| *word != "_").map(str::to_owned));
    }
    // Where a keyword stands for a name, rustc reads no further.
    let keywords = "abstract as async await become box break const continue crate do dyn else enum extern false final fn \
                    for gen if impl in let loop macro match mod move mut override priv pub ref return self Self static \
                    struct super trait true try type typeof unsafe unsized use virtual where while yield";
    keywords.split_whitespace().for_each(|word| {
        words.remove(word);
    });
    words
}
