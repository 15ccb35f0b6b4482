//! What is outside the notation is refused, with its line and with what to write instead.

use pillars_lecture::{Lecture, quarto};
use serde_json::json;

use super::support::*;

/// Each passage has its fault in its last line that is no fence.
const FOREIGN: [(&str, &str); 21] = [
    ("::: {.callout-note}", "> [!NOTE]"),
    ("## Little {#sec-little}", "is an attribute"),
    ("![A map](map.png){width=50%}", "<img"),
    ("See {ref}`little`.", "role of MyST"),
    ("{{< include _part.qmd >}}", "shortcode"),
    ("See @thm-little.", "cannot resolve"),
    ("As in [@little1961].", "footnote"),
    ("(little)=", "label of MyST"),
    ("% Ask about this", "<!--"),
    ("An aside.^[Here.]", "inline note"),
    ("It is `{rust} 1 + 1`.", "inline expression"),
    ("```{note}\n```", "directive"),
    ("> [!DANGER]", "no alert of GitHub's"),
    ("$$a \\label{b}$$", "numbers a formula"),
    ("Words.[^none]", "has no public text"),
    ("<p hidden>Words</p>", "page's source"),
    ("### Privat notes", "### Private notes"),
    ("```rust\n//| fig-width: 4\n```", "does not know the option"),
    ("```rust\n//| echo: fenced\n```", "true or false"),
    ("```rust\n//| tags: [exam]\n```", "means nothing to Pillars"),
    ("```rust\nrun();\n//| label: late\n```", "very top of the cell"),
];

#[test]
fn one_run_lists_every_place_with_its_own_line() {
    let (mut text, mut expected) = ("# Waiting".to_owned(), vec![]);
    for (passage, advice) in FOREIGN {
        text += &format!("\n\n## Part\n\n{passage}");
        expected.push((text.trim_suffix("\n```").lines().count(), advice));
    }

    let said = refusal(converted("a.md", &text));
    for (line, advice) in expected {
        let is_about_it =
            |it: &str| it.starts_with(&format!("a.md: line {line}: ")) && it.contains(advice);
        assert!(said.lines().any(is_about_it), "line {line} needs {advice:?}: {said}");
    }
}

#[test]
fn rust_that_would_not_run_is_refused_unless_it_is_a_listing() {
    for text in [
        "1. First\n\n   ```rust@\n   claim();\n   ```",
        "> ```rust@\n> claim();\n> ```",
        "Words.\n\n    ```rust@\n    claim();\n    ```",
        "<details>\n```rust@\nclaim();\n```\n</details>",
        "```{rust}\n1\n```\n\n```rust@\nclaim();\n```",
    ] {
        assert_has(refusal(converted("a.md", &text.replace('@', ""))), "would not run");
        converted("a.md", &text.replace('@', " .noeval")).unwrap();
    }
}

#[test]
fn no_refusal_sends_private_text_to_quarto_without_saying_so() {
    for (more, warns) in [("", false), ("### Private notes\n\nThe exam.", true)] {
        let said =
            refusal(converted("a.qmd", &format!("::: {{.callout-note}}\nMind.\n:::\n\n{more}")));
        assert_has(&said, "jupyter: pillars");
        assert_eq!(said.contains("does not know our marks"), warns);
    }
}

#[test]
fn a_notebook_is_refused_only_for_what_is_meant_to_hide_something() {
    let is_refused = |cell| Lecture::of(&notebook(&[cell])).public().is_err();
    for cell in [
        prose("a", "::: {.callout-note}\nSee @thm-little.\n:::\n```rust\nlisting();\n```"),
        code("a", "//| fig-width: 4\n// The solution is near.\nrun();", ""),
        with(code("a", "run();", ""), json!({"tags": ["week-3", "private-key"]})),
    ] {
        assert!(!is_refused(cell.clone()), "{cell}");
    }
    for cell in [
        prose("a", "::: {.content-hidden}\nThe exam.\n:::"),
        code("a", "// begin solution\n42\n// end solution", ""),
        code("a", "// SOLUTION\n42", ""),
        code("a", "// BEGIN SOLUTON\n42\n// END SOLUTON", ""),
        with(code("a", "42", ""), json!({"tags": ["hidden"]})),
        with(code("a", "42", ""), json!({"tag": ["private"]})),
    ] {
        assert!(is_refused(cell.clone()), "{cell}");
    }
}

#[test]
fn quarto_renders_its_own_notation_but_none_of_our_private_marks() {
    let folder = Folder::new();
    let check = |text: &str| {
        quarto::refuse_private_marks(&folder.write("a.qmd", format!("# A\n\n{text}\n")))
    };
    for text in [
        "::: {.content-hidden}\nSee @thm-little.\n:::",
        "```{rust}\n//| include: false\n//| fig-width: 4\nrun();\n```",
        "```{rust}\n//| tags: [remove-input]\n//| echo: fenced\nrun();\n```",
    ] {
        assert_eq!(check(text), Ok(()));
    }
    for text in [
        "### Private notes\n\nThe exam.",
        "::: {.callout-note}\n**Private note:** the exam.\n:::",
        "```{rust}\nrun(); // Private note: the exam\n```",
        "```{rust}\n// BEGIN SOLUTION\n42\n// END SOLUTION\n```",
        "```{rust}\n// begin solution\n42\n```",
        "```{rust}\n//| tags: [private]\n42\n```",
        "```{rust}\n#| tags:\n#|   - Solution\n42\n```",
        "```{rust}\n//| tags: [remove_cell]\n42\n```",
    ] {
        assert_has(refusal(check(text)), "Quarto does not know this mark");
    }

    // Quarto has put an included file into its own notebook.
    folder.write("a.quarto_ipynb", json_of(&[prose("a", "### Private notes")]));
    assert!(check("{{< include _notes.qmd >}}").is_err());
}
