//! Tests of the assistant: here with a library of two types, and in the submodules with larger ones.

mod every_item;
mod real_library;
mod resolution;
mod stores;

use super::*;

/// Reads a crate `pillars` that consists of these files.
pub fn library_of(files: &[(&str, &str)]) -> Library {
    let root = tempfile::tempdir().unwrap();
    for (name, text) in [("Cargo.toml", "[lib]\nname = \"pillars\"")].iter().chain(files) {
        let file = root.path().join("src/library/pillars").join(name);
        std::fs::create_dir_all(file.parent().unwrap()).unwrap();
        std::fs::write(file, text).unwrap();
    }
    Library::read(root.path())
}

/// An assistant with the real library, and with a few variables whose types are paths as the compiler writes them.
fn real() -> &'static RustAssistant {
    static REAL: OnceLock<RustAssistant> = OnceLock::new();
    REAL.get_or_init(|| {
        let variables = [
            ("my_queue", "pillars::work::Queue"),
            ("my_queues", "pillars::prelude::Network"),
            ("my_verdict", "pillars::prelude::Verdict"),
            ("my_finding", "pillars::tools::model_check::Finding<S, A>"),
            ("my_defined", "pillars_protocol::check::models::explored::Finding<S, A>"),
            ("my_results", "pillars::prelude::ScenarioResults<O>"),
            ("my_estimates", "&pillars::work::Estimates"),
            ("my_context", "&mut pillars::tools::actor::Context<'_, A>"),
            ("my_chart", "pillars_charts::Chart"),
            ("my_file", "pillars_data::csv::options::CsvFile"),
        ];
        let variables = variables.map(|(name, of)| (name.to_owned(), of.to_owned())).into();
        let library = OnceLock::from(Library::read(&pillars_prebuild::source_root().unwrap()));
        RustAssistant { library, ..with(Session { variables, ..Session::default() }, vec![]) }
    })
}

/// The answer to `?name`, as plain text.
fn help(assistant: &RustAssistant, name: &str) -> String {
    assistant.page(name).data["text/plain"].as_str().unwrap().to_owned()
}

/// The completions at the end of `code`.
fn offered(assistant: &RustAssistant, code: &str) -> Vec<String> {
    assistant.complete(code, code.chars().count()).items.into_iter().map(|it| it.text).collect()
}

fn assistant() -> RustAssistant {
    let variables = [("länge", "f64"), ("queue", "pillars::prelude::Queue")];
    let variables = variables.map(|(name, of)| (name.to_owned(), of.to_owned())).into();
    let items = [("double".to_owned(), "fn double(x: i32) -> i32 { 2 * x }".to_owned())].into();
    let prelude =
        "/// A queue.\npub struct Queue;\nimpl Queue {\n/// Runs.\npub fn simulate(&self) {}\n}
         /// Checks.\npub struct Other;\nimpl Other {\n/// Other.\npub fn simplify(&self) {}\n}";
    let library = library_of(&[("lib.rs", "pub mod prelude;"), ("prelude.rs", prelude)]);
    let timing =
        Completion { text: ":timing".to_owned(), kind: "command", signature: String::new() };
    let library = OnceLock::from(library);
    let session = Session { variables, items, ..Session::default() };
    RustAssistant { library, ..with(session, vec![timing]) }
}

fn with(session: Session, commands: Vec<Completion>) -> RustAssistant {
    RustAssistant::new(commands, None, Arc::new(Mutex::new(session)))
}

#[test]
fn what_could_stand_at_the_cursor_is_found_in_code_points() {
    let cases: [(&str, &[&str], usize); 11] = [
        (":ti", &[":timing"], 0),
        ("//# :ti", &[":timing"], 4),
        ("dou", &["double"], 0),
        ("é + län", &["länge"], 4),
        ("queue.sim", &["simulate"], 6),
        ("f().sim", &["simplify", "simulate"], 4),
        ("Queue::", &["simulate"], 7),
        ("Que", &["Queue"], 0),
        ("let alphabet = 3; let b = alph", &["alphabet"], 26),
        ("zzz", &[], 0),
        ("0..län", &["länge"], 3),
    ];
    for (code, expected, start) in cases {
        let found = assistant().complete(code, code.chars().count());
        let texts: Vec<_> = found.items.iter().map(|item| item.text.as_str()).collect();
        assert_eq!(texts, expected, "{code}");
        assert_eq!(found.start, start, "{code}");
    }
}

#[test]
fn names_are_described_wherever_the_cursor_stands_in_them() {
    for cursor in [0, 3, 6] {
        let media = assistant().inspect("double(2)", cursor, Detail::Description).unwrap();
        assert!(media.data["text/plain"].as_str().unwrap().starts_with("fn double"));
    }
    let media = assistant().inspect("queue.simulate()", 9, Detail::Description).unwrap();
    assert!(media.data["text/markdown"].as_str().unwrap().contains("Runs."));
    let at_end = |code: &str| assistant().inspect(code, code.chars().count(), Detail::Description);
    for call in [
        "double(",
        "double(0.5, ",
        "// ρ (\nlet é = double((1 + ",
        "double(\"a (",
        "double(f(1), 2",
        "double(\n    1.5,\n    // a comment (\n    ",
        "double(\")\", ')', r#\"(\"#, [1, ",
        "double(\"queue",
        "double::<fn() -> Vec<u8>> (1",
        "double(|x| { if (unknown(a(b(x",
        "Queue::simulate(double(",
    ] {
        assert_eq!(at_end(call).unwrap().data, at_end("double").unwrap().data, "{call}");
    }
    for (call, begin) in [
        ("double(queue", "queue: "),
        ("double(queue.simulate(1, ", "fn simulate"),
        ("double(Queue::<Vec<u8>>::simulate(true", "fn simulate"),
        ("double(vec![1, ", "vec!["),
        ("println!(\"{} (\", 1", "println!("),
        ("/// Halves.\nfn half(x: f64) -> f64 { x / 2.0 }\nhalf(1.0 + ", "fn half(x: f64) -> f64"),
    ] {
        let text = at_end(call).unwrap().data["text/plain"].as_str().unwrap().to_owned();
        assert!(text.contains(begin), "{call}: {text}");
    }
    assert!(at_end("double(2) + ").is_none());
    assert!(assistant().inspect("nowhere", 3, Detail::Description).is_none());
    // A parameter must not be described as the library's method of the same name.
    assert!(
        assistant()
            .inspect("fn f(simulate: f64) -> f64 { simulate }", 8, Detail::Description)
            .is_none()
    );
}

#[test]
fn a_readers_definition_is_shown_with_its_documentation() {
    let add = "/// Adds.\n#[inline]\nfn add(\n    a: i32,\n    b: i32,\n) -> i32 {\n    a + b\n}";
    let point = "/// A point.\n#[derive(Debug)] struct Point {\n    /// Across.\n    x: f64,\n}";
    let items = [("add", add), ("Point", point), ("N", "const N: [u8; 2] = [1, 2];")];
    let items = items.map(|(name, text)| (name.to_owned(), text.to_owned())).into();
    let assistant = with(Session { items, ..Session::default() }, vec![]);
    for (name, expected) in [
        ("add", "fn add(a: i32, b: i32) -> i32\n\nAdds."),
        ("Point", "struct Point {\n    /// Across.\n    x: f64,\n}\n\nA point."),
        ("N", "const N: [u8; 2] = [1, 2];"),
    ] {
        assert_eq!(assistant.page(name).data["text/plain"], expected);
    }
    assert!(assistant.page("?add").data["text/plain"].as_str().unwrap().contains("a + b\n}"));
    for (typed, expected) in [("ad", "fn add(a: i32, b: i32) -> i32"), ("Poi", "struct Point")] {
        assert_eq!(assistant.complete(typed, 3).items[0].signature, expected);
    }
}

#[test]
fn code_that_is_nested_too_deeply_gets_an_answer() {
    for part in ["(", "-", "use a::{"] {
        let code = format!("{}queue.len().s", part.repeat(20_000));
        assert!(assistant().is_complete(&code) == Completeness::Invalid, "{part}");
        assert_eq!(offered(&assistant(), &code), ["simplify", "simulate"], "{part}");
        assert!(assistant().inspect(&code, code.len(), Detail::Description).is_none());
    }
}

#[test]
fn a_cell_is_whole_unfinished_or_wrong() {
    let cases = [
        ("1 + 1", Completeness::Complete),
        ("fn f() {\n    1", Completeness::Incomplete { indent: 4 }),
        (":dep rand", Completeness::Complete),
        ("let = 3;", Completeness::Invalid),
        ("}", Completeness::Invalid),
    ];
    for (code, expected) in cases {
        assert_eq!(assistant().is_complete(code), expected, "{code}");
    }
}
