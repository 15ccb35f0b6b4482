//! The commands for daily work on notebooks: `fmt`, `export`, `lint`, and `run` with jupytext's files.

mod common;

use std::fs;
use std::path::Path;
use std::process::{Command, Output};

use common::notebooks::{notebook_of, read_notebook};
use common::{bare_pillars, scratch, shown};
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

#[test]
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

#[test]
fn an_exported_project_prints_what_its_notebook_prints() {
    let dir = scratch("export");
    fs::write(dir.join("more.rs"), "fn loaded() -> HashSet<u8> { [7].into() }").unwrap();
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
        "fn main() { println!(\"a whole program\") }",
    ];
    fs::write(dir.join("a.ipynb"), notebook_of(&cells)).unwrap();
    expect(&dir, &["run", "--in-place", "a.ipynb"], 0, "");
    expect(&dir, &["export", "a.ipynb"], 0, "wrote a");
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["run", "--quiet", "--offline", "--target-dir", "target"]);
    let ran = cargo.current_dir(dir.join("a")).output().unwrap();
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

#[test]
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
    }
}

#[test]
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

#[test]
fn jupytexts_files_run_also_beyond_an_error() {
    let dir = scratch("jupytext");
    fs::write(dir.join("a.md"), "# A\n```rust\nNone::<u8>.unwrap()\n```\n```rust\n6 * 7\n```")
        .unwrap();
    fs::write(dir.join("b.rs"), "// %%\n// :vars\nassert!(true);").unwrap();
    fs::write(dir.join("c.rs"), "fn main() {}").unwrap();
    expect(&dir, &["run", "a.md"], 1, "cell 2 failed");
    expect(&dir, &["run", "a.md", "--allow-errors", "--output-dir", "out"], 0, "cell 2 failed");
    assert_eq!(printed(&dir.join("out/a.ipynb")), "42\n");
    expect(&dir, &["check", "b.rs"], 0, "has no outputs to compare");
    for command in [
        &["run", "c.rs"][..],
        &["run", "--in-place", "b.rs"],
        &["accept", "a.md"],
        &["fmt", "a.md"],
    ] {
        expect(&dir, command, 1, "jupytext --to ipynb");
    }
}

#[test]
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

#[test]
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
