//! Numbers in the prose that are tied to the run: how they are found, stored and exported.

use pillars_lecture::cell::Cell;
use pillars_lecture::rendition::{Solutions, handout};
use pillars_lecture::ties::{Prose, Run, Tie};
use serde_json::{Value, json};

use super::support::*;

const TYPED: &str = "{{slow pages: #}}";

fn tie(number: &str, words: &str) -> String {
    format!("<span data-tie=\"{words}\">{number}</span>")
}

fn stored(number: &str) -> String {
    tie(number, "slow pages: #; in tail")
}

fn cells() -> Vec<Value> {
    vec![code("tail", "a()", "slow pages: 87 %\n"), code("rest", "b()", "fast pages: 13 %\n")]
}

fn updated(text: &str, cells: &[Value]) -> Prose {
    Run::of(&Cell::all(cells)).updated(text, Tie::as_stored)
}

#[test]
fn a_tie_is_stored_and_follows_the_run() {
    for text in [
        "@ % are slow, or top-@, or 10-@.",
        "## Why @ % are slow",
        "| pages | share |\n|---|---|\n| slow | **@** % |",
        "<details><summary>@ %</summary>\n\nIt is @ %.\n\n</details>",
        "<table>\n    <tr><td>@</td></tr>\n</table>",
        "- One\n    - @\n\n    Still the item: @.",
        "> A line that is\r\n> wrapped: @\r\n",
        "<span class=\"on-screen\">See the @ %.</span> [All @ %](other.ipynb)",
        r"With $n = 100$, `slow` is @ % of $m$, for \$5 and @ or \$6.",
        "It costs $5.\n\n@ % pay $6. A stray `.\n\n@ and `code`.",
        "```rust\nrun();\n```\n@\n~~~\ncode\n~~~",
        "If a < b, then @ % > c.",
    ] {
        let expected = text.replace('@', &stored("87"));
        for tie in [TYPED, "{{slow\npages: #; in tail}}", &stored("63"), &stored(""), &stored("87")]
        {
            let prose = updated(&text.replace('@', tie), &cells());
            assert_eq!((&prose.source, prose.mistakes), (&expected, vec![]));
            let changes = if tie == stored("87") { 0 } else { text.matches('@').count() };
            assert_eq!(prose.changes.len(), changes);
        }
        let plain = Run::of(&Cell::all(&cells())).updated(&expected, Tie::as_number);
        assert_eq!(plain.source, text.replace('@', "87"));
    }
}

#[test]
fn braces_that_are_no_tie_stay() {
    for text in [
        "Write `@`, or `` `@` ``, or <code>@</code>.",
        "```markdown\n@\n\n@\n```",
        "````\n```\n@\n```\n@\n````",
        "1. Write:\n   ~~~\n   @\n   ~~~",
        "> ```\n> @\n> ```",
        "Write:\n\n    first\n    @",
        "\t@",
        "<!-- @ -->\n<pre>\n\n@</pre>",
        r"$\frac{{a}}{b}$, $\newcommand{\v}[1]{{\bf #1}}$ and $$x^{{\#S}} \color{{#ff0000}}$$",
        "{{ name }}, {{#each pages}} and {{{:#?}}}",
    ] {
        for text in [text.replace('@', TYPED), text.replace('@', &stored("63"))] {
            let prose = updated(&text, &cells());
            assert_eq!((prose.source, prose.changes, prose.mistakes), (text, vec![], vec![]));
        }
    }
}

#[test]
fn a_tie_without_a_number_gets_one_sentence_and_stays() {
    for (text, words) in [
        (tie("63", "slow pages: #; in gone"), "no cell has the id \"gone\""),
        (tie("63", "late pages: #; in tail"), "fits 0 places"),
        ("{{late pages: #}}".into(), "fits 0 places"),
        ("{{pages: #}}".into(), "the cells tail, rest; name one"),
        (tie("63", "slow pages"), "needs one #"),
        (stored("about 63"), "is damaged"),
        (stored("<b>63</b>"), "is damaged"),
        (stored("63").replace("</span>", ""), "is damaged"),
        (format!("$p = {TYPED}$"), "cannot stand in a formula"),
        (format!("$$\np = {}\n$$", stored("63")), "cannot stand in a formula"),
        (r"\begin{align} p &= \frac{@}{100} \end{align}".replace('@', TYPED), "in a formula"),
        (format!("![{TYPED} are slow](pages.png)"), "a picture's description"),
    ] {
        let prose = updated(&text, &cells());
        assert_has(prose.mistakes.join("\n"), words);
        assert_eq!((prose.mistakes.len(), prose.source, prose.changes), (1, text, vec![]));
    }
}

#[test]
fn the_words_of_a_tie_have_no_sign_that_markdown_reads() {
    let words = r#"a | "b" <i> & 'c' `d` $e$ _f_ \ 1 2"#;
    let printing = |number| [code("tail", "a()", &format!("{words} {number}"))];
    let text = updated(&format!("{{{{{} #}}}}", words.replace("1 2", "* *")), &printing(87)).source;

    let attribute = text.strip_circumfix("<span data-tie=\"", "\">87</span>").unwrap();
    assert!(!attribute.contains(['|', '"', '<', '>', '`', '$', '\\']), "{attribute}");
    assert_eq!(updated(&text, &printing(63)).source, text.replace(">87<", ">63<"));
}

#[test]
fn a_cell_without_an_id_can_be_a_source() {
    let cell = code("", "a()", "slow pages: 87 %");
    assert_eq!(updated(TYPED, &[cell]).source, tie("87", "slow pages: #"));
}

#[test]
fn rounding_gives_neither_never_nor_always() {
    for (printed, options, expected) in [
        ("0.99996", "percent; round 1", "99.996"),
        ("0.996", "percent; round 0", "99.6"),
        ("1.0004", "percent; round 1", "100.04"),
        ("0.99996", "round 2", "0.99996"),
        ("99.996", "round 1", "99.996"),
        ("1e-7", "round 2", "0.0000001"),
        ("-0.00049", "round 2", "-0.0005"),
        ("0.00004", "percent; round 0", "0.004"),
        ("3.2e-300", "round 2", "3e-300"),
        ("30", "round -2", "30"),
        ("1", "percent; round 1", "100.0"),
        ("0", "round 2", "0.00"),
        ("0.9994", "percent; round 1", "99.9"),
        ("0.0096", "percent; round 0", "1"),
        ("100.2", "round 0", "100"),
        ("1249.6", "round -2", "1,200"),
    ] {
        let typed = format!("{{{{share: #; {options}}}}}");
        let slides = json!({"pillars": {"slides": [{"title": typed}]}});
        let cells = [with(code("tail", "a()", &format!("share: {printed}")), slides)];

        let prose = updated(&typed, &cells);
        assert_has(&prose.source, &format!(">{expected}<"));
        assert!(updated(&prose.source, &cells).mistakes.is_empty());
        assert_eq!(slides_in(slides_of(&notebook(&cells))).pop().unwrap().title, expected);
    }
}

#[test]
fn slides_and_handouts_have_the_number_of_the_saved_run() {
    for tie in [TYPED, &stored("63")] {
        let text = "**Rule.** @ % are slow.<span class=\"on-screen\"> Click @ times.</span>";
        let slides = json!({"pillars": {"slides": [{"title": "A", "quote": ["**Rule.** 87 %"]}]}});
        let cell = with(prose("text", &text.replace('@', tie)), slides);
        let notebook = notebook(&[cells(), vec![cell]].concat());

        assert!(slides_of(&notebook).warnings.is_empty());
        let slide = slides_in(slides_of(&notebook)).pop().unwrap();
        assert_eq!(sources(&slide.cells), [text.replace('@', "87")]);
        let printed = handout(&notebook, Solutions::End).unwrap().cells;
        assert_eq!(sources(&printed).pop(), Some("**Rule.** 87 % are slow."));
    }
}

#[test]
fn an_export_warns_of_a_lost_source_and_keeps_the_number() {
    let made = slides_of(&notebook(&[prose("text", &format!("## Tails\n\n- {} %", stored("63")))]));
    std::assert_matches!(&made.warnings[..], [only] if only.starts_with("the cell \"text\""));
    assert_eq!(sources(&slides_in(made).pop().unwrap().cells), ["- 63 %"]);
}
