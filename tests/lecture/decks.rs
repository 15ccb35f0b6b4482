//! Which slides a notebook gets from its metadata or from a deck file, and the sentence for each mistake in them.

use std::fs;

use pillars_lecture::Lecture;
use pillars_lecture::deck::{self, authoring};
use serde_json::{Value, json};

use super::support::*;

const CODE: &str = "impl Voter {
    // Once a term.
    fn vote(
        &mut self,
    ) {
        self.voted = true;

        cx.sync();
    }
    fn other() {}
}";

fn lecture(written: Value) -> Vec<Value> {
    let text = prose("text", "## Votes\n\nThere are 5 nodes.\n\n**Rule.** Vote once.");
    let voter = code("voter", CODE, "load  wait\n0.5   1.001\n0.9   1,009.5\n");
    vec![text, with(voter, json!({"pillars": {"slides": [written]}}))]
}

fn last_slide(cells: &[Value]) -> Slide {
    slides_in(slides_of(&notebook(cells))).pop().unwrap()
}

#[test]
fn automatic_slides_have_titles_of_their_own_and_a_line_of_code_stays_with_its_figure() {
    let mut talk = Talk::new();
    let chart = json!({"image/png": "", "text/plain": "Chart: Waits at 2*c. Across: load."});
    talk.cells = vec![prose("a", "## The wait\n\n**Theorem.** It grows."), code("b", "draw()", "")];
    talk.cells[1]["outputs"] =
        json!([{"output_type": "display_data", "data": chart, "metadata": {}}]);

    assert_eq!(talk.titles(), ["The wait: Theorem", r"Waits at 2\*c"]);
    assert_eq!(sources(&talk.slides()[0].cells), ["**Theorem.** It grows."]);
    assert_eq!(sources(&talk.slides()[1].cells), ["draw()", ""]);
}

#[test]
fn a_notebook_without_anything_to_show_has_its_title() {
    let skipped = with(prose("a", "Secret"), json!({"slideshow": {"slide_type": "skip"}}));
    for cells in [vec![], vec![skipped]] {
        assert_eq!(sources(&slides_of(&notebook(&cells)).cells), ["", "# name"]);
    }
}

#[test]
fn numbers_code_and_rules_are_taken_from_their_cells() {
    let mut cells = lecture(json!({"title": "The wait is {{1.001 * #}}", "text": "Or {{0.5 #}}."}));
    assert_eq!(last_slide(&cells).title, "The wait is 1,009.5");
    assert_eq!(sources(&last_slide(&cells).cells), ["Or 1.001."]);
    cells[1]["outputs"][0] = printed("0.5 1.001 0.9 -2e-3.");
    assert_eq!(last_slide(&cells).title, "The wait is -2e-3");

    let handler = Vec::from_iter(CODE.lines().skip(1).take(8).map(|it| it.trim_prefix("    ")));
    let slide = last_slide(&lecture(json!({"title": "A", "lines": ["// Once"]})));
    assert_eq!(sources(&slide.cells), [handler.join("\n")]);
    let slide = last_slide(&lecture(json!({"title": "A", "cell": "text", "quote": ["**Rule"]})));
    assert_eq!(sources(&slide.cells), ["**Rule.** Vote once."]);
}

#[test]
fn a_slide_in_the_metadata_that_has_drifted_or_is_misspelt_gets_one_sentence() {
    let warnings = |written| slides_of(&notebook(&lecture(written))).warnings;
    assert!(warnings(json!({"title": "5 nodes vote"})).is_empty());
    for (written, words) in [
        (json!({"title": "7 nodes vote"}), "says 7, but its section of the notebook does not"),
        (json!({"title": "The wait is 1.001"}), "says 1.001"),
        (json!({"title": "{{median #}}"}), "fits 0 places"),
        (json!({"title": "{{#}}"}), "fits 4 places"),
        (json!({"title": "{{9 #}}"}), "fits 0 places"),
        (json!({"title": "A", "lines": ["fn gone"]}), "no line contains `fn gone`"),
        (json!({"title": "A", "lines": "fn vote"}), "has the wrong form"),
        (json!({"title": "A", "output": 2}), "no output 2"),
        (json!({"title": "A", "cell": "gone"}), "no cell has the id"),
        (json!({"title": "A", "quote": ["Gone"]}), "no paragraph begins"),
        (json!({"title": "A", "choices": true}), "no question"),
        (json!({"title": "A", "txt": ""}), "\"txt\" means nothing"),
        (json!("A"), "it has no title"),
    ] {
        let [warning] = &warnings(written)[..] else { panic!("{words}") };
        assert!(warning.starts_with("slide 1 of the cell \"voter\" "), "{warning}");
        assert_has(warning, words);
    }
}

#[test]
fn slides_come_in_the_order_of_the_file() {
    let pause = "## Pause\n```\n## Code\n```\n<!--\n## Gone\n-->\n";
    let talk = Talk::with(slide("B", "cell: run", pause) + &slide("A", "cell: rush", ""));
    assert_eq!(talk.titles(), ["B", "Pause", "A"]);
}

#[test]
fn a_fence_or_a_tag_swallows_no_slide() {
    for text in ["<!--\n```rust\n-->", "- Item\n    ```\n## Code\n```", "<div>\nWords\n</div>"] {
        let talk = Talk::with(slide("A", "cell: run", text) + &slide("B", "cell: rush", ""));
        assert_eq!(talk.titles(), ["A", "B"]);
        assert_eq!(talk.failures(), "");
    }
}

#[test]
fn a_file_from_windows_reads_like_any_other() {
    let text = slide("Größe {{share: #}}", "Cell:run ", "").replace('\n', "\r\n");
    for content in [format!("\u{feff}{text}").into_bytes(), utf_16(&text)] {
        assert_eq!(Talk::with(content).titles(), ["Größe 0.4125"]);
    }
}

#[test]
fn a_number_is_scaled_and_rounded() {
    let title = "{{share: #; in run; percent; round 1}}, {{share: # ; in run; round 2 }}";
    assert_eq!(Talk::with(slide(title, "cell: rush", "")).titles(), ["41.3, 0.41"]);
}

#[test]
fn a_mistake_in_a_file_gets_one_sentence_with_its_line() {
    let with = |settings| slide("A", settings, "");
    let bare = |text: &str| format!("## A\n```slide\n```\n{text}\n");
    for (text, words) in [
        (with("cell: gone"), "no cell has the id \"gone\""),
        (with("cel: run"), "`cel: run` is not a setting"),
        (with("cell: run\ncell: rush"), "set twice"),
        (with("cell: run\noutput: first"), "wrong form"),
        (with("cell: run\nto: run"), "write \"from\" once"),
        (with("cell: run\noutput: 1\nstep: end"), "not an animation"),
        (with("cell: run\noutput: 1\nset: load = 1"), "no position load = 1"),
        (with("edit: rush"), "states no such edit"),
        (slide("{{mean: #}}", "cell: run", ""), "fits 0 places"),
        (slide("{{share:}}", "cell: run", ""), "needs one #"),
        (format!("Words\n{}", bare("")), "line 1: this text is on no slide"),
        ("## A\n```slide\n## B".into(), "line 2: end this block"),
        (bare("```rust\nrun();") + &bare(""), "line 4: end this block"),
        (bare("<!-- later") + &bare("<!-- done -->"), "line 4: end this block"),
        (bare("##B"), "put a space"),
        (bare("## B\n```slid\ncell: run\n```"), "begin their block with ```slide"),
        (slide("A", "cell: run", "### B\n```slide\nat: rush\n```"), "two blocks"),
        (slide("{share: #}", "cell: run", ""), "double braces"),
        (slide(r"$\frac{{share: #}}{n}$", "cell: run", ""), "third pair"),
    ] {
        let mut talk = Talk::with(&text);
        let [sentence] = &talk.findings().failures[..] else { panic!("{text}") };
        for words in [words, "line", talk.deck.to_str().unwrap()] {
            assert_has(sentence, words);
        }
        assert!(talk.author(authoring::confirm).is_err());
    }
}

#[test]
fn text_that_only_resembles_a_directive_is_shown() {
    for text in [
        "Private keys sign.\nPrivate nodes vote, and the key stays\nprivate.\n#### Privacy",
        "```yaml\n---\nfrom: a\nprivate: true\n```",
        "````markdown\n```rust\n## Code\n```\n````",
        r"$\frac{{a}}{b^{\#}}$, `{:#?}` and `<!--`",
        "```rust\nprintln!(\"{{{:#?}}}\", set);\n```",
    ] {
        let talk = Talk::with(slide("A", "cell: run", text));
        assert_eq!(sources(&talk.slides()[0].cells), [text]);
        assert_eq!(talk.failures(), "");
    }
}

#[test]
fn rules_between_slides_change_nothing() {
    let slides = ["# Part\n", &slide("A", "cell: run", ""), "## B\nWords.\n", "## C\n"];
    let [plain, ruled] = ["", "---\n"].map(|rule| Talk::with(slides.join(rule)).slides());
    assert_eq!((plain.len(), &plain), (3, &ruled));
}

#[test]
fn a_heading_on_a_slide_stays_below_its_title() {
    let slides = Talk::with(slide("A", "cell: rush", "## B\n### Proof")).slides();
    let first_lines = slides.iter().map(|slide| source(&slide.cells[0]).lines().next().unwrap());
    assert_eq!(Vec::from_iter(first_lines), ["#### Rush", "#### Proof"]);
}

#[test]
fn a_cell_with_nothing_to_show_fails() {
    let mut talk = Talk::with(slide("A", "cell: run", ""));
    talk.cells[1] = with(code("run", "run();", ""), json!({"tags": ["hide-input"]}));
    assert_has(talk.failures(), "neither open code nor a result");
}

#[test]
fn a_renamed_notebook_keeps_its_own_deck() {
    for command in [authoring::write_text, authoring::confirm] {
        for mut talk in [Talk::with(slide("A", "cell: run", "")), Talk::of_chapter("06-cap")] {
            let text = talk.author(command).unwrap();
            let renamed = talk.file.with_file_name("renamed.ipynb");
            fs::rename(&talk.file, &renamed).unwrap();
            let failures = || deck::check(&Lecture::open(&renamed).unwrap()).failures.join("\n");
            assert_eq!(failures(), "");

            talk.write(slide("Lost", "cell: gone", "") + &text);
            assert_has(failures(), "gone");
        }
    }
}

#[test]
fn slides_move_from_the_metadata_into_a_file() {
    let written = json!({"title": "{{0.5 #}}", "lines": ["fn vote", "    }"], "mark": ["sync"], "text": "```mermaid\na\n```"});
    let mut talk = Talk::new();
    talk.cells = [lecture(written), vec![prose("more", "It joins the slide.")]].concat();
    let shown = |talk: &Talk| {
        Vec::from_iter(
            talk.slides().into_iter().map(|it| (sources(&it.cells).join("\n"), it.title)),
        )
    };
    let before = shown(&talk);

    talk.author(authoring::write_text).unwrap();
    assert_eq!((&talk.cells[1]["metadata"], shown(&talk)), (&json!({}), before));
    fs::remove_file(&talk.deck).unwrap();
    assert_has(talk.failures(), "is missing");
}

#[test]
fn a_notebook_without_slides_gets_a_draft() {
    let mut talk = Talk::new();
    talk.author(authoring::write_text).unwrap();
    assert_eq!((talk.titles(), talk.failures()), (vec!["Rush".into()], String::new()));
}

#[test]
fn the_slides_of_another_program_are_left_alone() {
    let mut talk = Talk::with("---\nmarp: true\n---\n## 99 problems");
    assert_eq!((talk.slides(), talk.failures()), (Talk::new().slides(), String::new()));
    assert_has(refusal(talk.author(authoring::write_text)), "move it away");
}
