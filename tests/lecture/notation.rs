//! Our own forms in a text, and the metadata of cells in the forms of jupytext.

use std::path::Path;

use pillars_lecture::document::{Document, has_tag};
use pillars_lecture::notation::{self, solutions};
use pillars_lecture::{Result, text};
use serde_json::{Value, json};

use super::support::*;

fn cells_after(text: &str, earlier: &[Value]) -> Result<Vec<Value>> {
    let saved = text::convert(Path::new("a.md"), text, earlier)?.strictly()?.bytes();
    Ok(Document::parse(Path::new("a.ipynb"), str::from_utf8(&saved).unwrap())?.cells().to_vec())
}

fn cells(text: &str) -> Vec<Value> {
    converted("a.md", text).unwrap()
}

fn converted_again(cells: &[Value]) -> Vec<Value> {
    notation::converted(&notebook(cells)).unwrap().cells().to_vec()
}

const LECTURE: &str = r#"# A queue

@fig-wait shows it, unlike `@fig-none` and ada@fig-tree.org.

```rust
//| label: model
let load = 0.5;
```

**Predict before you run.** And the wait?
- [ ] It falls
- [x] It grows
  steeply

```rust
//| label: fig-wait
//| fig-cap: "The wait: measured."
wait(load)
```

It grows.

### More

**Break it.** Raise the load, and see @fig-wait.

```diff
-let load = 0.5;
+let load = 0.9;
```

```rust
//| label: answer
let mine = 0;
/// BEGIN SOLUTION
let mine = 42;
/// END SOLUTION
exercise("The answer.", mine == 6 * 7);
```
"#;

#[test]
fn each_notation_becomes_what_the_tools_read() {
    let cells = cells(LECTURE);
    let cell = |name| named(&cells, name);
    assert_eq!(
        source(cell("a-queue")),
        "# A queue\n\n[Figure 1](#cell-id=fig-wait) shows it, unlike `@fig-none` and ada@fig-tree.org."
    );
    assert_eq!(source(cell("figure-fig-wait")), "**Figure 1.** The wait: measured.");

    let question = cell("predict-before-you");
    assert_eq!(source(question), "**Predict before you run.** And the wait?");
    assert_eq!(
        question["metadata"]["pillars"]["questions"],
        json!([{"answer": "It grows steeply", "choices": ["It falls", "It grows steeply"]}])
    );
    assert_eq!(source(cell("fig-wait")), "wait(load)");
    assert!(has_tag(cell("fig-wait"), "result"));
    assert!(
        source(cell("after-fig-wait"))
            .ends_with("</summary>\n\nIt grows.\n\n</details>\n\n### More")
    );

    let edit = &cell("break-it-raise")["metadata"]["pillars"]["edits"][0];
    assert_eq!(
        json!([edit["cell"], edit["old"], edit["new"], edit["runs"]]),
        json!(["model", "let load = 0.5;", "let load = 0.9;", ["fig-wait"]])
    );

    assert!(has_tag(cell("answer"), "exercise") && !source(cell("answer")).contains("42"));
    assert!(has_tag(cell("worked-answer"), "solution"));
    assert!(solutions(&cells)[0].code.starts_with("let mine = 0;\nlet mine = 42;\nexercise("));
}

#[test]
fn a_second_conversion_changes_nothing_but_the_numbers_of_figures() {
    let mut cells = cells(LECTURE);
    assert_eq!(converted_again(&cells), cells);

    let code = "//| label: fig-first\n//| fig-cap: First.\n1";
    cells.insert(
        0,
        json!({"cell_type": "code", "id": "x", "metadata": {}, "source": code, "outputs": []}),
    );
    let cells = converted_again(&cells);
    assert_eq!(ids(&cells)[..2], ["fig-first", "figure-fig-first"]);
    assert!(source(named(&cells, "a-queue")).contains("[Figure 2](#cell-id=fig-wait)"));
    assert!(source(named(&cells, "figure-fig-wait")).starts_with("**Figure 2.** The"));
}

#[test]
fn cells_keep_their_ids_when_they_are_edited_and_moved() {
    let (one, two) = (
        "```rust\nlet a = one + two + three;\n```\n",
        "```rust\nlet a = seven(days, hours, minutes);\n```\n",
    );
    let before = cells(&format!("## Old words stay here\n{one}{two}"));
    assert_eq!(ids(&before), ["old-words-stay", "let-a-one", "let-a-seven"]);

    let edited = one.replace("let a", "let b");
    let text = format!("{two}## New words stay here\n{edited}```rust\nlet a = [x, y, z];\n```");
    let after = cells_after(&text, &before).unwrap();
    assert_eq!(ids(&after), ["let-a-seven", "old-words-stay", "let-a-one", "let-a-x"]);

    let long = LECTURE.replace(
        "let mine = 42;",
        "let mine = a + b + c + d + e + f + g + h + i + j + k + l + m + n + o + p + q;",
    );
    let unlabelled = long.replace("//| label: answer\n", "");
    let first = cells(&unlabelled);
    assert_eq!(cells_after(&unlabelled, &first).unwrap(), first);

    let other = cells_after("```rust\nlet a = one.b().c().d().e().f().g();\n```", &before).unwrap();
    assert_eq!(ids(&other), ["let-a-one-2"]);
}

#[test]
fn myst_and_quarto_give_the_same_cells() {
    let myst = "# T\n```{code-cell} rust\n:label: a\n:caption: B.\n:tags: [private]\n1\n```";
    let quarto =
        "---\ntitle: T\n---\n```{rust}\n#| label: a\n#| fig-cap: B.\n#| tags: private\n1\n```";
    assert_eq!(cells(myst), cells(quarto));
    assert!(has_tag(named(&cells(myst), "figure-a"), "private"));
}

#[test]
fn the_source_of_an_assignment_keeps_its_markers() {
    let hidden = "```rust\n// BEGIN HIDDEN TESTS\n1\n// END HIDDEN TESTS\n```";
    let unchecked = "```rust\n// BEGIN SOLUTION\n1\n// END SOLUTION\n```";
    let cells = cells(&format!("{LECTURE}{hidden}"));
    assert!(source(named(&cells, "answer")).contains("BEGIN SOLUTION"));
    assert_eq!(converted_again(&cells), cells);
    assert_has(refusal(converted("a.md", unchecked)), "nothing checks this solution");
}

#[test]
fn a_header_does_not_shift_the_lines() {
    for header in ["---\ntitle: T\n---\n", "---\n# b\n---\n", "\n\n\n"] {
        let text = format!("{header}Words.\n\n```rust\n//| label: a b\n1\n```\n");
        let error = format!("{:#}", cells_after(&text, &[]).unwrap_err());
        assert!(error.starts_with("a.md: line 7: "), "{error}");
    }
}

#[test]
fn each_mistake_gets_a_sentence() {
    for (old, new, said) in [
        ("- [x]", "- [ ]", "line 11: the prediction has 0 of its 2 choices ticked"),
        ("  steeply\n", "\n## Next\n", "has no result"),
        ("label: model", "label: answer", "two cells have the label `answer`"),
        ("label: model", "label: my model", "line 6: \"my model\" cannot be a label"),
        ("label: model", "tags:", "has no value"),
        (
            "see @fig-wait",
            "see @fig-weight",
            "line 25: @fig-weight is none of the figures [fig-wait]",
        ),
        ("-let load = 0.5;", "-let load = 5;", "line 27: no code above the diff has"),
        ("-let load = 0.5;\n", "", "only adds lines"),
        ("/// END SOLUTION\n", "", "line 35: the exercise's solution has no end"),
        ("/// BEGIN SOLUTION", "// begin solution", "write // BEGIN SOLUTION"),
    ] {
        let error = format!("{:#}", cells_after(&LECTURE.replace(old, new), &[]).unwrap_err());
        assert!(error.starts_with("a.md: ") && error.contains(said), "{error}");
    }
}

#[test]
fn each_form_of_jupytext_gives_the_same_cells() {
    let code = |name, text: &str| {
        let cells = converted(name, text).unwrap();
        let code = cells.iter().filter(|cell| cell["cell_type"] == "code");
        Vec::from_iter(code.map(|cell| json!([cell["source"], cell["metadata"]["tags"]])))
    };
    let expected = [json!([":dep a\nlet s = \"\n// %%\";", null]), json!(["s", ["look", "x-b"]])];
    let rust = "// %% [markdown]\n// # Title\n\n// %%\n// :dep a\nlet s = \"\n// %%\";\n\n\
                // %% active=\"md\"\n// no\n\n// %% Title tags=[\"look\", \"x-b\"]\ns\n";
    assert_eq!(code("a.rs", rust), expected);

    let first = ":dep a\nlet s = \"\n// %%\";\n```\n";
    let plain = format!(
        "# Title\n```rust\n{first}````text\n```rust\nno\n```\n````\n<!-- #region -->\n```rust .noeval\nno\n```\n\
         <!-- #endregion -->\n```rust .noeval\nno\n```\n```rust tags=[\"look\", \"x-b\"]\ns\n```"
    );
    assert_eq!(code("a.md", &plain), expected);
    for options in [":tags: [look, x-b]\n", "---\nid: x\ntags:\n  - look\n  - x-b\n---"] {
        let myst = format!(
            "```{{code-cell}} rust\n{first}```rust .noeval\nno\n```\n```{{code-cell}}\n{options}\ns\n```\n"
        );
        assert_eq!(code("a.md", &myst), expected);
    }
}

#[test]
fn a_lecture_for_another_kernel_is_refused() {
    let text = "// ---\n// jupyter:\n//   kernelspec:\n//     name: 'python3'\n// ---\n// %%\n1";
    assert_has(refusal(converted("a.rs", text)), "python3");
}

#[test]
fn a_lecture_needs_no_code_and_a_comment_is_not_run() {
    let cells = cells("# Rings\n\nWords.\n\n<!--\n```rust\nrun();\n```\n-->\n\nMore.");
    assert!(cells.iter().all(|cell| cell["cell_type"] == "markdown"));
    assert_eq!(
        Vec::from_iter(sources(&page(&cells).cells).concat().split_whitespace()),
        ["#", "Rings", "Words.", "More."]
    );
}
