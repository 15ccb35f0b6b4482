//! Runs the sequences of cells.txt in an engine, and reads what evcxr has shown for them.

use pillars_jupyter::{Cell, CellError, CellIo, CellNumber, Interpreter, Media};
use std::collections::BTreeMap;
use std::sync::Mutex;

const CELLS: &str = include_str!("cells.txt");

/// What evcxr showed: it takes a second a cell, and is asked about the first sequence alone.
pub const KEPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/kernel/differential/evcxr.json");

pub const ASK: &str =
    "`EVCXR=1 cargo test --features evcxr --test evcxr` asks evcxr about all cells";

/// Text and outcome of cells, by sequence and number.
pub type Outcomes = BTreeMap<(String, usize), (String, String)>;

pub fn kept() -> Outcomes {
    let text = std::fs::read_to_string(KEPT).unwrap();
    let all: BTreeMap<String, Vec<(String, String)>> = serde_json::from_str(&text).unwrap();
    let numbered = |(name, cells): (String, Vec<_>)| {
        (1..).zip(cells).map(move |(cell, outcome)| ((name.clone(), cell), outcome))
    };
    all.into_iter().flat_map(numbered).collect()
}

/// Runs the sequences whose place is wanted.
pub fn run(
    label: &str,
    engine: &mut dyn Interpreter,
    is_wanted: impl Fn(usize, &str) -> bool,
) -> Outcomes {
    engine.warm_up();
    eprintln!("{label} is warm");
    let mut outcomes = BTreeMap::new();
    let mut number = CellNumber::default();
    for (at, sequence) in CELLS.split("## ").skip(1).enumerate() {
        let (name, cells) = sequence.split_once('\n').unwrap();
        if !is_wanted(at, name) {
            continue;
        }
        number = number.next_stored();
        let clear = Cell { code: ":clear".to_owned(), number };
        engine.execute(&clear, &Outcome::default()).unwrap();
        for (at, code) in cells.split("\n---\n").enumerate() {
            number = number.next_stored();
            let code = code.trim_end_matches('\n');
            let outcome = Outcome::default();
            if std::env::var_os("PROGRESS").is_some() {
                eprintln!("{label} {name} {} {code}", at + 1);
            }
            let ended = engine.execute(&Cell { code: code.to_owned(), number }, &outcome);
            let outcome = (code.to_owned(), outcome.with(ended.err()));
            outcomes.insert((name.to_owned(), at + 1), outcome);
        }
    }
    outcomes
}

/// What a cell did, as text that both engines should agree on.
#[derive(Default)]
struct Outcome(Mutex<String>);

impl Outcome {
    fn note(&self, kind: &str, text: &str) {
        let mut noted = self.0.lock().unwrap();
        // Streams come in pieces of any size.
        let marked = format!("[{kind}] ");
        if kind != "out" || !noted.contains(&marked) {
            noted.push_str(&marked);
        }
        noted.push_str(text);
    }

    /// With the error's kind; of a compile error also rustc's code, of others the text.
    fn with(self, error: Option<CellError>) -> String {
        let mut noted = self.0.into_inner().unwrap();
        let Some(CellError { ename, evalue, .. }) = error else { return noted };
        let code = evalue.split('[').nth(1).and_then(|rest| rest.split(']').next());
        let told = match ename {
            "CompileError" => code.filter(|code| code.starts_with('E')).unwrap_or_default(),
            "Panic" | "Error" => &evalue,
            _ => "",
        };
        noted.push_str(&format!("[{ename}] {told}"));
        noted
    }
}

impl CellIo for Outcome {
    fn stdout(&self, text: &str) {
        self.note("out", text);
    }

    fn stderr(&self, _: &str) {}

    fn update(&self, media: Media, _: &str) {
        self.note("update", &media.data.keys().cloned().collect::<Vec<_>>().join(" "));
    }

    fn display(&self, media: Media, _: Option<&str>) {
        self.note("display", &media.data.keys().cloned().collect::<Vec<_>>().join(" "));
    }

    fn result(&self, media: Media) {
        self.note("value", media.data["text/plain"].as_str().unwrap_or_default());
    }

    fn page(&self, _: Media) {}

    fn clear(&self, _: bool) {}

    fn input(&self, _: &str, _: bool) -> Result<String, CellError> {
        Err(CellError::new("InputNotAllowed", "nobody is there"))
    }
}
