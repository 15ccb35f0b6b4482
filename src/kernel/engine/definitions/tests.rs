//! Tests with a mock compiler: which crates a change recompiles, and which version of its type a variable gets.

use super::Definitions;
use crate::compiler::cache::{Entry, Key};
use crate::compiler::diagnostic::{Diagnostic, diagnostic};
use crate::compiler::{Compile, Failure, Source};
use crate::parse::split_with;
use crate::variable::{Variable, Variables};
use serde_json::json;
use sha2::{Digest, Sha256};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

/// A mock compiler. It rejects a line with `wants_good` unless the source or an imported crate contains `Good`.
#[derive(Default)]
struct Accepting {
    compiled: RefCell<BTreeMap<String, String>>,
    builds: RefCell<BTreeSet<String>>,
}

impl Compile for Accepting {
    fn compile(&self, source: &Source) -> Result<(Key, Entry), Failure> {
        let said = self.diagnose(source)?;
        if !said.is_empty() {
            return Err(Failure::Rejected(said));
        }
        self.compiled.borrow_mut().insert(source.name.clone(), source.text.clone());
        let needs: Vec<&Key> = source.needs.iter().map(|needed| &needed.key).collect();
        let key = hex::encode(Sha256::digest(format!("{} {} {needs:?}", source.name, source.text)));
        self.builds.borrow_mut().insert(key.clone());
        Ok((Key::named(&key), Entry::default()))
    }

    fn diagnose(&self, source: &Source) -> Result<Vec<Diagnostic>, Failure> {
        let compiled = self.compiled.borrow();
        let imported = source.imports.iter().filter_map(|import| compiled.get(&import.name));
        let is_good = imported.chain([&source.text]).any(|text| text.contains("Good"));
        let is_wrong = |(_, line): &(usize, &str)| line.contains("wants_good");
        let wrong = source.text.lines().enumerate().find(is_wrong).filter(|_| !is_good);
        let told = wrong.map(|(at, _)| {
            let file = format!("{}.rs", source.name);
            let span = json!({ "file_name": file, "line_start": at + 1, "column_start": 1, "is_primary": true });
            diagnostic!({ "level": "error", "spans": [span] })
        });
        Ok(told.into_iter().collect())
    }
}

struct Session {
    definitions: Definitions,
    compiler: Accepting,
    cell: u32,
}

impl Session {
    fn new() -> Self {
        Self { definitions: Definitions::default(), compiler: Accepting::default(), cell: 0 }
    }

    /// Runs a cell. Returns the number of newly compiled crates, and the messages for the user.
    fn run(&mut self, code: &str) -> (usize, String) {
        self.cell += 1;
        let before = self.compiler.builds.borrow().len();
        let parts = split_with(code, &|name| self.definitions.macro_writes_items(name));
        let (definitions, notes) = self
            .definitions
            .with(&parts, self.cell.into(), &Default::default(), &self.compiler)
            .expect("the cell compiles");
        self.definitions = definitions;
        (self.compiler.builds.borrow().len() - before, notes.concat())
    }
}

#[test]
fn only_what_names_a_change_is_compiled_again() {
    let cells: &[&[(&str, usize)]] = &[
        &[
            ("struct P { x: i32 }", 1),
            ("fn f(p: &P) {}", 1),
            ("struct P { x: i32 }", 0),
            ("fn g() {}", 1),
        ],
        // An import that a definition does not name applies only to later definitions, even if either cell runs again.
        &[
            ("fn f() { std::io::stdout().flush(); }", 1),
            ("use std::io::Write;", 0),
            ("use std::fmt::*;", 0),
            ("fn f() { std::io::stdout().flush(); }", 0),
            ("fn g() { std::io::stdout().flush(); }", 1),
            ("use std::io::Write;", 0),
            ("use std::collections::HashMap;", 0),
        ],
        &[
            ("fn f() {}", 1),
            ("fn g() { f() }", 1),
            ("fn h() {}", 1),
            ("fn f() { 1; }", 2),
            ("fn f() {}", 0),
        ],
        // A method is called without its trait's name.
        &[
            ("trait T { fn t(&self) {} }", 1),
            ("fn f(x: i32) { x.t() }", 1),
            ("fn g() {}", 1),
            ("trait T { fn t(&self) { 1; } }", 2),
        ],
        // An `impl` joins the crate of its type, and types that need each other share a crate.
        &[
            ("struct A;", 1),
            ("struct B { a: A }", 1),
            ("impl A { fn b(self) -> B { B { a: self } } }", 1),
            ("fn f(b: B) {}", 1),
        ],
        &[
            ("mod m { pub fn f() {} }", 1),
            ("use m::f;", 0),
            ("fn g() { f() }", 1),
            ("mod m { pub fn f() { 1; } }", 2),
        ],
        &[
            ("macro_rules! m { () => { f() } }", 1),
            ("fn f() {}", 1),
            ("fn g() { m!() }", 1),
            ("fn f() { 1; }", 2),
        ],
        &[
            ("trait T { fn t(&self) {} }", 1),
            ("macro_rules! m { ($x:expr) => { $x.t() } }", 1),
            ("fn f(x: i32) { m!(x) }", 1),
            ("trait T { fn t(&self) { 1; } }", 2),
        ],
        // A static is not recompiled when other definitions in its cell change.
        &[("static N: i32 = 1; fn f() {}", 2), ("static N: i32 = 1; fn f() { 1; }", 1)],
    ];
    for cells in cells {
        let mut session = Session::new();
        for (code, count) in *cells {
            assert_eq!(session.run(code).0, *count, "{code} in {cells:?}");
        }
    }
}

#[test]
fn a_changed_constant_leaves_the_users_of_its_neighbours_alone() {
    let mut session = Session::new();
    session
        .run("const SEED: u64 = 1; // any\nconst LOAD: f64 = 35.0; const RATE: f64 = LOAD / 2.0;");
    session.run("struct Node; fn load() -> f64 { LOAD }");
    session.run("struct Run; fn seed() -> u64 { SEED }");
    let edit = |seed, load| {
        format!("const SEED: u64 = {seed}; const LOAD: f64 = {load}; const RATE: f64 = LOAD / 2.0;")
    };
    assert_eq!(session.run(&edit(2, "35.0")).0, 2);
    assert_eq!(session.run(&edit(3, "40.0")).0, 3);
}

#[test]
fn a_changed_constant_leaves_the_actors_alone_that_do_not_use_it() {
    let mut session = Session::new();
    session.run("const SEED: u64 = 1;");
    session.run("data! { struct Node; } fn seed() -> u64 { SEED } fn run() -> (Node, u64) { (Node, seed()) }");
    let actors = |session: &Session| {
        let home = session.definitions.homes["Node"].first().unwrap();
        session.definitions.crates[home].text.clone()
    };
    let before = actors(&session);
    assert_eq!(session.run("const SEED: u64 = 2;").0, 2);
    assert_eq!(actors(&session), before);
}

#[test]
fn a_loop_beside_a_protocol_is_optimised_at_once_unless_the_protocol_uses_it() {
    let mut session = Session::new();
    session.run(
        "data! { struct Node { peers: Vec<usize> } }
         fn peers(n: usize) -> Vec<usize> { (0..n).collect() }
         fn node(n: usize) -> Node { Node { peers: peers(n) } }
         fn square(x: u64) -> u64 { x * x }
         fn sum(n: u64) -> u64 { (0..n).map(square).sum() }",
    );
    let is_quick = |name: &str| {
        let home = session.definitions.homes[name].first().unwrap();
        session.definitions.crates[home].may_start_quick()
    };
    let can_be_quick = cfg!(target_os = "linux");
    assert_eq!(
        ["peers", "node", "square", "sum"].map(is_quick),
        [can_be_quick, can_be_quick, false, false]
    );
}

#[test]
fn a_chain_of_functions_is_compiled_in_few_runs() {
    let mut session = Session::new();
    session.run("fn f0() {}");
    for n in 1..60 {
        assert!(session.run(&format!("fn f{n}() {{ f{}() }}", n - 1)).0 <= 2);
    }
    assert!(session.definitions.current.len() < 20);
    assert_eq!(session.run("fn f0() { 1; }").0, 2);
}

#[test]
fn a_variable_has_the_newest_version_of_its_type_that_has_its_layout() {
    for (first, then, is_old) in [
        ("struct P { x: i32 }", "struct P { x: i64 }", true),
        ("struct P { x: i32 }", "impl P { fn x(&self) -> i32 { self.x } }", false),
        ("struct P { x: i32 }", "#[derive(Debug)] struct P {\n    x: i32,\n}", false),
        ("const N: usize = 1; struct P { x: [u8; N] }", "const N: usize = 2;", true),
        ("struct Q; struct P { x: Vec<Q> }", "struct Q { y: i32 }", true),
        ("struct Q; struct P { x: Vec<Q> }", "fn f(p: P) {}", false),
        ("struct P { x: Map<i32> }", "use std::collections::BTreeSet as Map;", true),
        (
            "trait T { fn t(&self); } struct P { x: Box<dyn T> }",
            "trait T { fn s(&self); fn t(&self); }",
            true,
        ),
        (
            "struct Q; impl Q { const N: usize = 1; } struct P { x: [u8; Q::N] }",
            "impl Q { const N: usize = 2; }",
            true,
        ),
        ("struct Q; struct P { x: i32 }", "struct Q { y: i32 }", false),
    ] {
        let mut session = Session::new();
        session.run(first);
        let type_name = session.definitions.qualified("Vec<P>");
        let variable = Variable { type_name: type_name.clone(), ..Variable::default() };
        let variables = Variables::from([("p".to_owned(), variable)]);
        session.run(then);
        let (newest, older) = session.definitions.newest(&variables);
        assert_eq!(older.get("p").map(String::as_str), is_old.then_some("P"), "{first}; {then}");
        let now = session.definitions.qualified("Vec<P>");
        assert_eq!(newest["p"].type_name, if is_old { type_name } else { now }, "{first}; {then}");
    }
}

#[test]
fn what_does_not_fit_is_told_once_and_comes_back() {
    let mut session = Session::new();
    session.run("struct P { x: Good }\nfn f(p: &P) -> i32 {\n wants_good }");
    let (_, told) = session.run("struct P { x: i32 }");
    assert_eq!(
        told,
        "`f` from cell 1 does not compile with the new definitions and cannot be used; correct that cell and run it again\n"
    );
    assert!(session.definitions.waiting("f").is_some());
    assert_eq!(session.run("fn other() {}").1, "");
    assert_eq!(session.run("struct P { x: Good }").1, "");
    assert!(session.definitions.waiting("f").is_none());
}

#[test]
fn a_function_goes_on_with_what_it_had() {
    let mut session = Session::new();
    session
        .run("enum Command { Good }\nfn handle(text: &str) -> i32 {\n wants_good(Command::Get) }");
    let (_, told) = session.run("enum Command { Put }");
    assert!(told.contains("still uses the old ones"), "{told}");
    assert!(session.definitions.waiting("handle").is_none());
}
