//! The commands for daily work on notebooks: `fmt`, `export`, `lint`, and `run` with jupytext's files.

use std::fs;
use std::path::Path;
use std::process::{Command, Output};

use crate::common::notebooks::{notebook_of, read_notebook};
use crate::common::{bare_pillars, scratch, shown};
use serde_json::Value;

/// Runs the program in `dir`, and expects this exit status and these words.
fn expect(dir: &Path, arguments: &[&str], status: i32, words: &str) -> Output {
    let ran = bare_pillars().args(arguments).current_dir(dir).output().unwrap();
    assert!(ran.status.code() == Some(status) && shown(&ran).contains(words), "{}", shown(&ran));
    ran
}

/// What the cells of a notebook have printed, with the text of their results.
fn printed(notebook: &Path) -> String {
    let text = |lines: &Value| -> String {
        lines.as_array().into_iter().flatten().filter_map(Value::as_str).collect()
    };
    let notebook = read_notebook(notebook);
    let cells = notebook["cells"].as_array().unwrap().iter();
    let outputs = cells.flat_map(|cell| cell["outputs"].as_array().into_iter().flatten());
    let each = |output: &Value| match output["output_type"].as_str() {
        Some("execute_result") => text(&output["data"]["text/plain"]) + "\n",
        _ => text(&output["text"]),
    };
    outputs.map(each).collect()
}

#[tier::run]
fn fmt_changes_only_the_layout_of_code() {
    let dir = scratch("fmt");
    fs::write(dir.join("rustfmt.toml"), "tab_spaces = 2").unwrap();
    let (before, after): (Vec<&str>, Vec<&str>) = [
        (
            ":dep  a\n!ls  -l\n\nfn f( )->u8{1}// one\nf( )",
            ":dep  a\n!ls  -l\n\nfn f() -> u8 {\n  1\n} // one\nf()",
        ),
        (
            "if a{let s=\"x\n    y\n\";\nr#\"\n  z\"#}",
            "if a {\n  let s = \"x\n    y\n\";\n  r#\"\n  z\"#\n}",
        ),
        ("let x=f( ).await? // no end", "let x = f().await?; // no end"),
        ("#[rustfmt::skip]\nlet m = [\n  1,  0];", "#[rustfmt::skip]\nlet m = [\n  1,  0];"),
        ("let  = (", "let  = ("),
        ("! done", "! done"),
        ("rng.gen( )", "rng.gen()"),
    ]
    .into_iter()
    .unzip();
    // Jupyter would write these bytes in another way.
    let file = |cells: &[&str]| {
        notebook_of(cells).replace("\"metadata\":{}", "\"metadata\" : {\"é\\u00e9\":1.50}")
    };
    fs::write(dir.join("a.ipynb"), file(&before)).unwrap();
    expect(&dir, &["fmt", "--check", "."], 1, "+rng.gen()");
    assert_eq!(fs::read_to_string(dir.join("a.ipynb")).unwrap(), file(&before));
    expect(&dir, &["fmt", "."], 0, "cell 5 (id cell-4) is left as it is: it has a syntax error");
    assert_eq!(fs::read_to_string(dir.join("a.ipynb")).unwrap(), file(&after));
    expect(&dir, &["fmt", "--check", "a.ipynb"], 0, "");

    let lines = |source| notebook_of(&["@"]).replace("\"@\"", source);
    fs::write(dir.join("a.ipynb"), lines("[\n  \"a( );b\"\n ]")).unwrap();
    expect(&dir, &["fmt", "a.ipynb"], 0, "formatted 1 cell");
    let expected = lines("[\n  \"a();\\n\",\n  \"b\"\n ]");
    assert_eq!(fs::read_to_string(dir.join("a.ipynb")).unwrap(), expected);

    let ran =
        bare_pillars().arg("fmt").arg(&dir).env("RUSTFMT", dir.join("none")).output().unwrap();
    assert!(!ran.status.success() && shown(&ran).contains("rustup component add rustfmt"));
}

#[tier::run]
fn an_exported_project_prints_what_its_notebook_prints() {
    let dir = scratch("export");
    fs::write(dir.join("more.rs"), "fn loaded() -> HashSet<u8> { [7].into() }").unwrap();
    let tools = ["fn tool() -> u8 { 1 }", "fn tool() -> u8 { 2 }\nprintln!(\"{}\", tool());"];
    fs::write(dir.join("tools.ipynb"), notebook_of(&tools)).unwrap();
    fs::write(dir.join("number.txt"), "12").unwrap();
    fs::create_dir_all(dir.join("shop/src")).unwrap();
    let manifest = "[package]\nname = \"shop\"\nedition = \"2024\"\n[workspace]";
    fs::write(dir.join("shop/Cargo.toml"), manifest).unwrap();
    fs::write(dir.join("shop/src/lib.rs"), "pub fn price() -> u8 { 9 }").unwrap();
    let cells = [
        "fn rate() -> u32 { 2 }\nfn cost(n: u32) -> u32 { n * rate() }\nlet first = cost(10);\nfirst",
        "#[derive(Debug)] struct P { a: u8 }\nimpl P { fn get(&self) -> u8 { self.a } }\nlet p = P { a: 1 };\n(p.get(), &p)",
        "fn rate() -> u32 { 3 }\n#[derive(Debug)] struct P { a: u8, b: u8 }\nlet p = P { a: 4, b: 5 };\nprintln!(\"{} {}\", cost(1), p.get())",
        ":load more.rs\nmod m { pub fn count() -> usize { HashMap::<u8, u8>::new().len() } }\n(loaded(), m::count())",
        "let n: u8 = std::fs::read_to_string(\"number.txt\")?.parse()?;\nasync { n + 1 }.await // the last line",
        "struct Loud;\nimpl Drop for Loud { fn drop(&mut self) { println!(\"dropped\") } }\nlet loud = Loud;\ndrop(p)",
        "(0..50).map(|a| P { a, b: 0 }).collect::<Vec<_>>()",
        ":dep shop = { path = \"shop\" }\nshop::price()",
        ":load tools.ipynb\nassert_eq!(tool(), 2);",
        "fn main() { println!(\"a whole program\") }",
    ];
    let ran = run_and_export(&dir, &cells);
    assert_eq!(
        String::from_utf8_lossy(&ran.stdout),
        printed(&dir.join("a.ipynb")),
        "{}",
        shown(&ran)
    );
    assert!(
        ran.stdout.starts_with(b"20\n(1, P { a: 1 })\n3 4\n") && ran.stderr.is_empty(),
        "{}",
        shown(&ran)
    );
    expect(&dir, &["export", "a.ipynb"], 1, "a exists and is not overwritten");
}

#[tier::run]
fn an_exported_project_has_the_notebooks_dependencies() {
    let dir = scratch("export-dependencies");
    fs::create_dir(dir.join("shop")).unwrap();
    fs::write(dir.join("shop/Cargo.toml"), "").unwrap();
    let cells = [":dep shop = { path = \"shop\" }\n:dep rand = \"0.9\"", "claim(\"x\", true)"];
    for (count, has_library) in [(1, false), (2, true)] {
        fs::write(dir.join("a.ipynb"), notebook_of(&cells[..count])).unwrap();
        expect(&dir, &["export", "a.ipynb", &format!("out/{count}")], 0, "");
        let manifest = fs::read_to_string(dir.join(format!("out/{count}/Cargo.toml"))).unwrap();
        assert!(
            manifest.contains("rand = \"0.9\"\nshop = { path = \"../../shop\" }"),
            "{manifest}"
        );
        assert_eq!(manifest.contains("pillars-course"), has_library, "{manifest}");
        assert_eq!(manifest.contains("features = [\"notebook\"]"), has_library, "{manifest}");
    }
}

#[tier::run]
fn export_refuses_what_would_print_something_else() {
    let dir = scratch("export-refused");
    let method = |n| format!("impl P {{ fn get(&self) -> u8 {{ {n} }} }}");
    let counter = "fn step() -> u8 { 1 }\nfn next() -> u8 { static mut N: u8 = 0; unsafe { N += step(); N } }";
    for (cells, words) in [
        (
            &["struct P; let p = P;", &method(1), "p.get()", &method(2), "p.get()"][..],
            "cell 5 (id cell-4) uses `p`",
        ),
        (&[counter, "next()", "fn step() -> u8 { 2 }", "next()"], "the static in `next`"),
        (&["fn f() -> u8 { 1 }", "crate::f()", "fn f() -> u8 { 2 }"], "a path with `crate`"),
        (&["max(1, 2)", "fn max(a: u8, _: u8) -> u8 { a }"], "means something else in cell 1"),
        (&["return Ok(());", "1"], "has a `return`"),
        (&["let = 1;"], "has a syntax error"),
        (&[&"(".repeat(50_000)], "nested too deeply"),
    ] {
        fs::write(dir.join("a.ipynb"), notebook_of(cells)).unwrap();
        expect(&dir, &["export", "a.ipynb"], 1, words);
        assert!(!dir.join("a").exists());
    }
}

/// Cells for notebooks that drop values.
const SHARING: &str = "use std::{cell::*, io::*, rc::*, sync::{*, mpsc::*}};";
const BANK: &str = "struct Bank { sum: Mutex<u8> }\nimpl Bank { fn open(&self) -> MutexGuard<'_, u8> { self.sum.lock().unwrap() } }\nlet bank = Bank { sum: Mutex::new(1) };";
const LOUD: &str =
    "struct Loud;\nimpl Drop for Loud { fn drop(&mut self) { println!(\"dropped\") } }";
const WRITER: &str =
    "let mut w = BufWriter::new(std::fs::File::create(\"w.txt\")?);\nwrite!(w, \"abc\")?;";

/// Expects that `export` refuses each notebook with its words.
fn refuses(dir: &Path, cases: &[(&[&str], &str)]) {
    for (cells, words) in cases {
        fs::write(dir.join("a.ipynb"), notebook_of(&[&[SHARING], *cells].concat())).unwrap();
        let ran = expect(dir, &["export", "a.ipynb"], 1, words);
        assert_eq!(String::from_utf8_lossy(&ran.stderr).lines().count(), 1, "{}", shown(&ran));
        assert_eq!(fs::read_dir(dir).unwrap().count(), 1, "only the notebook is there");
    }
}

#[tier::run]
fn export_refuses_a_guard_that_a_notebook_releases() {
    let (mutex, guard) = ("let m = Arc::new(Mutex::new(1));", "let g = m.lock().unwrap();");
    let words = "the guard `g`";
    let cases: &[(&[&str], &str)] = &[
        (
            &[mutex, guard, "*m.lock().unwrap()"],
            "cell 4 (id cell-3) may need what the guard `g` from cell 3 (id cell-2) holds, which a notebook then releases and a program does not; write `drop(g);` after the guard's last use",
        ),
        (&[mutex, guard, guard], words),
        (&[mutex, "let other = Arc::clone(&m);", guard, "*other.lock().unwrap()"], words),
        (&[mutex, "let get = || *m.lock().unwrap();", guard, "get()"], words),
        (&[BANK, "let g = bank.open();", "*bank.sum.lock().unwrap()"], words),
        (&[BANK, "let g = bank.sum.lock().unwrap();", "*bank.open()"], words),
        (&["let c = RefCell::new(1);", "let g = c.borrow();", "*c.borrow_mut() += 1;"], words),
        (&["let l = RwLock::new(1);", "let g = l.write().unwrap();", "*l.read().unwrap()"], words),
        (
            &[
                "static M: Mutex<u8> = Mutex::new(1);\nfn get() -> u8 { *M.lock().unwrap() }",
                "let g = Some(M.lock().unwrap());",
                "get()",
            ],
            words,
        ),
        (
            &[
                ":dep parking_lot = \"0.12\"\nlet m = parking_lot::Mutex::new(1);",
                "let g = m.lock();",
                "*m.lock()",
            ],
            words,
        ),
    ];
    refuses(&scratch("export-guards"), cases);
}

#[tier::run]
fn export_refuses_a_rebound_value_whose_drop_shows() {
    let channel = "let (tx, rx) = channel::<u8>();";
    let listener = "let l = std::net::TcpListener::bind(\"127.0.0.1:0\")?;";
    let file = "let f = std::fs::File::create(\"f\")?;\nf.lock()?;";
    let boxed = "let w: Box<dyn Write> = Box::new(w);";
    let cases: &[(&[&str], &str)] = &[
        (
            &[WRITER, "let w = 0;"],
            "cell 3 (id cell-2) binds `w` again, which drops the `BufWriter` from cell 2 (id cell-1) in a notebook but not in a program; write `drop(w);` before that, or choose another name",
        ),
        (&[&format!("{WRITER}\nlet w = 0;")], "the `BufWriter`"),
        (&[WRITER, boxed, "let w = 0;"], "cell 4 (id cell-3) binds `w` again"),
        (&[WRITER, "if false { drop(w) }", "let w = 0;"], "the `BufWriter`"),
        (&[listener, ":clear"], "removes `l`, which closes the `TcpListener`"),
        (&["let a = Rc::new(1); let b = a.clone();", "let b = 0;", "Rc::strong_count(&a)"], "`Rc`"),
        (&["let a = Arc::new(1); let b = a.clone();", "let b = 0;", "Arc::into_inner(a)"], "`Arc`"),
        (&[channel, "let tx = 0;", "rx.recv()"], "the `Sender`"),
        (&[channel, "let rx = 0;", "tx.send(1)"], "the `Receiver`"),
        (&[channel, "let tx = tx.clone();"], "the `Sender`"),
        (&[channel, "let send = move || tx.send(1);", "let send = 0;"], "the `Sender`"),
        (&[channel, "let mut v = vec![];", "v.push(tx);", "let v = 0;"], "the `Sender`"),
        (&[channel, "struct N { tx: Sender<u8> }\nlet n = N { tx };", "let n = 0;"], "`Sender`"),
        (&[listener, listener], "the `TcpListener`"),
        (&[file, file], "the `File`"),
        (&["let c = RefCell::new(1);", "let r = c.borrow_mut();", "let r = 0;"], "the `RefMut`"),
        (&[BANK, "let g = bank.open();", "let g = *g;"], "the `MutexGuard`"),
        (&[LOUD, "let all = vec![Loud];", "let all = all.len();"], "your `Drop`"),
        (&["claim(\"x\", true);", "let all = vec![channel::<Table>()];", "let all = 0;"], "`all`"),
    ];
    refuses(&scratch("export-rebound"), cases);
}

#[tier::run]
fn export_keeps_shadowing_and_guards_that_change_nothing() {
    let dir = scratch("export-shadowing");
    let cells = [
        SHARING,
        "let n = 1; let s = String::from(\"a\"); let v = vec![n]; let f = move || n;",
        "let n = n + f(); let s = s.len(); let v = v.clone(); let f = || 2;\n(n, s, &v)",
        "let a = Arc::new(Mutex::new(1)); let b = Mutex::new(2);\nlet n = *a.lock().unwrap();",
        "let n = *a.lock().unwrap() + 1;\nlet g = a.lock().unwrap();",
        "a.try_lock().is_err()",
        "drop(g);\nlet g = a.lock().unwrap();",
        "*b.lock().unwrap()",
        "let c = Rc::new(RefCell::new(1)); let d = c.clone();\nlet first = c.borrow();",
        "let d = *c.borrow();\nd",
        WRITER,
        "let r = &w;\nlet r = 0;\ndrop(w);\nlet w = std::fs::read_to_string(\"w.txt\")?;\n&w",
        "let (tx, rx) = channel();\nstd::thread::spawn(move || tx.send(7));\nlet got: Vec<u8> = rx.into_iter().collect();",
        "let (tx, rx) = (got.len(), 0);\nlet got = tx;\ngot",
        "enum Role { Sender, Receiver }\nstruct Child;\nlet role = (Role::Sender, Child);",
        LOUD,
        "let role = Loud;\nlet role = vec![role];\ndrop(role);\nlet role = 0;",
    ];
    let ran = run_and_export(&dir, &cells);
    let expected = "(2, 1, [1])\ntrue\n2\n1\n\"abc\"\n1\ndropped\n";
    assert_eq!(printed(&dir.join("a.ipynb")), expected);
    assert_eq!(String::from_utf8_lossy(&ran.stdout), expected, "{}", shown(&ran));
}

#[tier::run]
fn a_run_replaces_only_the_files_of_earlier_runs() {
    let dir = scratch("own-files");
    let write = |name: &str, text: &str| fs::write(dir.join(name), text).unwrap();
    let run = ["run", "a.ipynb", "--output-dir", "out"];
    for code in ["1", "2"] {
        write("a.ipynb", &notebook_of(&[code]));
        expect(&dir, &run, 0, "ran in");
    }
    assert_eq!(printed(&dir.join("out/a.ipynb")), "2\n");

    for own in [notebook_of(&["my_answer()"]), "not a notebook".to_owned()] {
        write("out/a.ipynb", &own);
        expect(&dir, &run, 1, "out/a.ipynb is not replaced");
        assert_eq!(fs::read_to_string(dir.join("out/a.ipynb")).unwrap(), own);
    }

    let mut notebook = read_notebook(&dir.join("a.ipynb"));
    notebook["nbformat_minor"] = 5.into();
    notebook["cells"][0]["id"] = "two".into();
    let edit = serde_json::json!({ "cell": "two", "old": "2", "new": "3", "runs": ["two"] });
    notebook["cells"][0]["metadata"]["pillars"]["edits"] = vec![edit].into();
    write("a.ipynb", &notebook.to_string());
    fs::create_dir(dir.join("broken")).unwrap();
    write("broken/a.json", "[1, 2]");
    expect(&dir, &["accept", "a.ipynb"], 1, "broken/a.json is not replaced");
    assert_eq!(fs::read_to_string(dir.join("broken/a.json")).unwrap(), "[1, 2]");
}

#[tier::run]
fn jupytexts_files_run_also_beyond_an_error() {
    let dir = scratch("jupytext");
    fs::write(dir.join("a.md"), "# A\n```rust\nNone::<u8>.unwrap()\n```\n```rust\n6 * 7\n```")
        .unwrap();
    fs::write(dir.join("b.rs"), "// %%\n// :vars\nassert!(true);").unwrap();
    fs::write(dir.join("c.rs"), "fn main() {}").unwrap();
    expect(&dir, &["run", "a.md"], 1, "(id none-u-unwrap, from line 3 of the text) failed");
    expect(
        &dir,
        &["run", "a.md", "--allow-errors", "--output-dir", "out"],
        0,
        "(id none-u-unwrap, from line 3 of the text) failed",
    );
    assert_eq!(printed(&dir.join("out/a.ipynb")), "42\n");
    expect(&dir, &["check", "b.rs"], 0, "has no outputs to compare");
    for command in [&["run", "c.rs"][..], &["run", "--in-place", "b.rs"], &["fmt", "a.md"]] {
        expect(&dir, command, 1, "jupytext --to ipynb");
    }
}

#[tier::run]
fn nan_and_infinity_are_read_and_written_back() {
    let dir = scratch("non-finite");
    let numbers = "\"metadata\":{\"x\":[NaN,Infinity,-Infinity,\"NaN\"]}";
    let file = |cells: &[&str]| notebook_of(cells).replace("\"metadata\":{}", numbers);
    let read = || fs::read_to_string(dir.join("a.ipynb")).unwrap();
    fs::write(dir.join("b.ipynb"), file(&["fn one() -> u8 { 1 }"])).unwrap();
    fs::write(dir.join("a.ipynb"), file(&[":load b.ipynb\nassert!(one( ) == 1);"])).unwrap();
    expect(&dir, &["fmt", "a.ipynb"], 0, "formatted 1 cell");
    assert_eq!(read(), file(&[":load b.ipynb\nassert!(one() == 1);"]));
    expect(&dir, &["run", "--in-place", "a.ipynb"], 0, "");
    assert!(read().replace([' ', '\n'], "").contains(numbers), "{}", read());
    for command in ["check", "accept", "lint", "text", "export"] {
        expect(&dir, &[command, "a.ipynb"], 0, "");
    }
    let shows = notebook_of(&["display(Json(\"[1]\"));"]);
    fs::write(dir.join("a.ipynb"), shows).unwrap();
    expect(&dir, &["accept", "a.ipynb"], 0, "");
    let mut saved = read_notebook(&dir.join("a.ipynb"));
    saved["cells"][0]["outputs"][0]["data"]["application/json"] = "@".into();
    fs::write(dir.join("a.ipynb"), saved.to_string().replace("\"@\"", "[NaN]")).unwrap();
    expect(&dir, &["check", "a.ipynb"], 1, "-  NaN\n");
}

#[tier::run]
fn a_notebook_may_begin_with_a_byte_order_mark() {
    let dir = scratch("byte-order-mark");
    let marked = |cell: &str| format!("\u{feff}{}", notebook_of(&[cell]));
    fs::write(dir.join("b.ipynb"), marked("fn six() -> u8 { 6 }")).unwrap();
    fs::write(dir.join("a.ipynb"), marked(":load b.ipynb\nsix( ) * 7")).unwrap();
    expect(&dir, &["fmt", "a.ipynb"], 0, "formatted 1 cell");
    assert_eq!(
        fs::read_to_string(dir.join("a.ipynb")).unwrap(),
        marked(":load b.ipynb\nsix() * 7")
    );
    expect(&dir, &["run", "--in-place", "a.ipynb"], 0, "");
    let ran = read_notebook(&dir.join("a.ipynb"));
    assert_eq!(ran["cells"][0]["outputs"][0]["data"]["text/plain"][0], "42");
}

#[tier::run]
fn lint_asks_for_the_tags_of_collapsed_cells_and_adds_them() {
    let dir = scratch("tags");
    let chapter = Path::new(env!("CARGO_MANIFEST_DIR")).join("notebooks/00-pillars.ipynb");
    let mut notebook = read_notebook(&chapter);
    for cell in notebook["cells"].as_array_mut().unwrap() {
        if let Some(Value::Array(tags)) = cell["metadata"].get_mut("tags") {
            tags.retain(|tag| !tag.as_str().unwrap().starts_with("hide-"));
        }
    }
    fs::write(dir.join("a.ipynb"), notebook.to_string()).unwrap();
    expect(
        &dir,
        &["lint", "a.ipynb"],
        1,
        "add `hide-input`, `hide-code`, `hide-output` to its tags",
    );
    expect(&dir, &["lint", "--fix", "a.ipynb"], 0, "added tags to");
    assert!(fs::read(dir.join("a.ipynb")).unwrap() == fs::read(chapter).unwrap());
}

/// Runs these cells as `a.ipynb`, exports that notebook, and runs its program.
fn run_and_export(dir: &std::path::Path, cells: &[&str]) -> std::process::Output {
    fs::write(dir.join("a.ipynb"), notebook_of(cells)).unwrap();
    expect(dir, &["run", "--in-place", "a.ipynb"], 0, "");
    expect(dir, &["export", "a.ipynb"], 0, "wrote a");
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["run", "--quiet", "--offline", "--target-dir", "target"]);
    cargo.current_dir(dir.join("a")).output().unwrap()
}
