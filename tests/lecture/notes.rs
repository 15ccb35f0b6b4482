//! A private note reaches no export, wherever it stands and however it is headed. Ordinary text is left alone.

use pillars_lecture::Lecture;
use pillars_lecture::deck::authoring;
use pillars_lecture::rendition::{self, Notes, Solutions};
use serde_json::{Value, json};

use super::support::*;

const MARKERS: [&str; 36] = [
    "# Private notes",
    "### Private notes",
    "###### Private notes",
    "### Privat notes",
    "### Prviate ntoes",
    "### Private nots",
    "### Pivate Note",
    "### Privatenotes",
    "### PRIVATE NOTE",
    "### private-notes",
    "### Private",
    "### 2.1 🔒 Private&nbsp;notes ###",
    "### Speaker notes (private)",
    "### My private notes",
    "### Hedging: private notes",
    "### Private exam notes",
    "### Exam notes (private)",
    "### Private notes week 3",
    "###Private notes",
    "Private notes week 3\n---",
    "Private notes\n=============",
    "private note\n---",
    "**Private notes**",
    "__Private__ __notes__:",
    "**Private.**",
    "Private notes for Monday",
    "> ### Private notes",
    "> [!NOTE] Private note:",
    "- **Private note:**",
    "1. Private notes",
    "    * Private notes",
    "<h3 class=\"red\">Private notes</h3>",
    "<H4>\nPrivate notes\n</H4>",
    "<p><strong>Privat note</strong></p>",
    "<details>\n<summary>Private notes</summary>",
    "```{admonition} Private notes\nAsk.\n```",
];

fn public_parts(cells: &[Value]) -> Vec<Value> {
    let parts = Lecture::of(&notebook(cells)).parts;
    parts.iter().filter(|part| part.is_public()).map(|part| part.to_json()).collect()
}

#[test]
fn a_note_is_hidden_wherever_it_stands() {
    for marker in MARKERS.into_iter().chain(["<!-- private note -->"]) {
        for (kind, end) in [("markdown", "\n"), ("markdown", "\r\n"), ("raw", "\n")] {
            let cell = |text: &str| json!({"cell_type": kind, "metadata": {}, "source": text.replace('\n', end)});
            let note = format!("{marker}\n\nThe exam.");
            assert_eq!(public_parts(&[cell(&note)]), [] as [Value; 0], "{marker}");

            let cells = [format!("Open.\n{note}"), format!("Open.\n\n{note}"), "Last".into()];
            let public = public_parts(&cells.map(|text| cell(&text)));
            assert_eq!(sources(&public), ["Open.", "Open.", "Last"], "{marker}");
        }
    }
}

#[test]
fn a_note_in_a_deck_is_hidden_or_fails_the_check() {
    for marker in MARKERS {
        let talk = Talk::with(slide("A", "cell: run", &format!("Open.\n\n{marker}\n\nThe exam.")));
        assert_lacks(whole(&talk.rendition()), "exam");
        assert!(talk.titles() == ["A"] || !talk.failures().is_empty(), "{marker}");
    }
}

#[test]
fn ordinary_text_is_public() {
    for text in [
        "## Private keys",
        "## Private nodes",
        "## Private networks",
        "## Private-key encryption",
        "## Notes on private keys",
        "## Privacy notes",
        "## Public and private",
        "## Private votes",
        "## Predicate\n\n**Privacy:** none",
        "## Notes\n\nNote: **private** keys sign.",
        "- **Public:** anybody\n- **Private:** the owner\n\n| Private | Public |",
        "Private notes are left out. Ada kept *private notes* and\nprivate notes, in turn, kept her busy.",
        "Write `### Private notes`, as [Private notes](lectures.md#private-notes) explains.",
        "```markdown\n### Private notes\n```",
        "~~~\n```\n### Private notes\n~~~",
        "> ```\n> Private note: none\n> ```",
    ] {
        let text = format!("{text}\n\nOpen.");
        assert_eq!(sources(&page(&[prose("a", &text)]).cells), [text]);
    }
}

#[test]
fn what_stands_before_a_note_stays_whole() {
    for (text, public) in [
        ("Open. **Private note:** the exam.", "Open."),
        ("Open (private note: the exam).", "Open"),
        ("See `this` <b>Private note</b>: the exam.", "See `this`"),
        ("<p>Open.</p><h3>Private notes</h3>The exam.", "<p>Open.</p>"),
        ("```\ncode\n```\n### Private notes\nThe exam.", "```\ncode\n```"),
        ("```\nnever closed\n### Private notes\nThe exam.", "```\nnever closed"),
        (
            "<details>Open.\n\n### Private notes\nThe exam.</details>",
            "<details>Open.\n\n</details>",
        ),
        ("Open. <!-- later\nPrivate notes: the exam -->", "Open."),
    ] {
        assert_eq!(source(&public_parts(&[prose("a", text)])[0]).trim_end(), public);
    }
}

#[test]
fn a_note_in_code_takes_the_outputs_of_its_own_code_with_it() {
    let ordinary = "// private\nlet private_notes: &str = \"// Private notes\";";
    for (typed, public, outputs) in [
        ("run();\n// ### Privat notes\n\n// The exam.", "run();", 1),
        ("run(); // Private note: the exam.", "run();", 1),
        ("run();\n/*\n * Private notes\n * The exam.\n */", "run();", 1),
        ("run();\n// Private notes\nexam();", "run();", 0),
        ("run();\n### Private notes\nThe exam.", "run();", 0),
        (ordinary, ordinary, 1),
    ] {
        let cell = &public_parts(&[code("a", typed, "4")])[0];
        assert_eq!((source(cell), cell["outputs"].as_array().unwrap().len()), (public, outputs));
    }
}

#[test]
fn a_heading_alone_hides_the_cells_up_to_the_next_heading_of_its_level() {
    let cells = [
        prose("a", "## Private notes"),
        prose("b", "The exam."),
        prose("c", "### Its second task"),
        code("d", "exam();", ""),
        prose("e", "## Next"),
        code("f", "run();", ""),
    ];
    assert_eq!(sources(&page(&cells).cells), ["## Next", "run();"]);
}

#[test]
fn a_picture_in_a_note_is_private() {
    let mut cell =
        prose("a", "![](attachment:a%20b.png)\n### Private notes\n![](attachment:exam.png)");
    cell["attachments"] = json!({"a b.png": {"image/png": ""}, "exam.png": {"image/png": ""}});
    assert_eq!(page(&[cell]).cells[0]["attachments"], json!({"a b.png": {"image/png": ""}}));
}

#[test]
fn only_a_doubtful_note_is_warned_about() {
    let warnings = page(&[
        prose("usual", "Open.\n### Private notes\nA"),
        prose("misspelt", "Open.\n### Privat notes\nA"),
        prose("long", "Open.\n### Private notes\nA\n## B"),
    ])
    .warnings;
    let cells = Vec::from_iter(warnings.iter().map(|it| it.split('"').nth(1).unwrap()));
    assert_eq!(cells, ["misspelt", "long"]);
    assert_has(&warnings[0], "line 2");
}

#[test]
fn slides_and_handouts_have_the_public_part_of_a_cell() {
    for mut talk in [Talk::new(), Talk::with(slide("A", "cell: rush", ""))] {
        talk.replace(0, "a second.", "a second.\n\n### Private notes\nThe exam.");
        let handout = rendition::handout(&talk.notebook(), Solutions::All).unwrap();
        for public in [whole(&talk.rendition()), whole(&handout)] {
            assert_has(&public, "A rush");
            assert_lacks(&public, "exam");
        }

        assert_has(whole(&talk.private()), "exam");
        for (private, public) in slides_in(talk.private()).iter().zip(slides_in(talk.rendition())) {
            assert_eq!((&private.title, &private.cells), (&public.title, &public.cells));
        }
        assert_eq!(talk.failures(), "");
    }
}

#[test]
fn moving_slides_to_a_file_loses_no_note() {
    let mut talk = Talk::new();
    talk.replace(0, "a second.", "a second.\n\n### Private notes\nThe exam.");
    let written = json!({"title": "A", "text": "Open.\n### Private notes\nThe quiz."});
    talk.cells[0]["metadata"] =
        json!({"slideshow": {"slide_type": "slide"}, "pillars": {"slides": [written]}});
    assert_lacks(whole(&talk.rendition()), "quiz");

    assert_has(talk.author(authoring::write_text).unwrap(), "The quiz.");
    assert_has(source(&talk.cells[0]), "The exam.");
    assert_lacks(whole(&talk.rendition()) + &json_of(&talk.cells), "quiz");
}

#[test]
fn private_notes_are_only_in_the_notes_of_the_private_deck() {
    let mut talk =
        Talk::with(slide("A", "cell: run", "### Notes\nOpen.\n## Private note:\nThe exam."));
    let private = |cell| with(cell, json!({"tags": ["private"]}));
    talk.cells.extend([private(prose("a", "The exam")), private(code("b", "exam();", ""))]);

    assert_has(whole(&talk.rendition()), "Open.");
    assert_lacks(whole(&talk.rendition()), "exam");
    assert_eq!(whole(&talk.private()).matches("exam").count(), 3);
    slides_in(talk.private()).iter().for_each(|slide| assert_lacks(json!(slide.cells), "exam"));
}

#[test]
fn a_site_has_the_notes_of_a_deck_only_if_the_deck_asks_for_that() {
    for (front_matter, is_published) in [("", false), ("---\nnotes: public\n---\n", true)] {
        let talk =
            Talk::with(format!("{front_matter}{}", slide("A", "cell: run", "### Notes\nAloud.")));
        let public = Lecture::of(&talk.notebook()).public().unwrap();
        let site = rendition::slides(&public, Notes::Published, None);
        assert_eq!(whole(&site).contains("Aloud."), is_published);
    }
}

#[test]
fn a_misspelt_marker_in_a_deck_fails_and_publishes_nothing() {
    for marker in [
        "### Privat notes",
        "## Private ntoes",
        "### Notes (private)",
        "### Private speaker notes",
        "### Private notes for Monday",
        "**Private notes**",
        "Private: the exam",
    ] {
        let talk = Talk::with(slide("A", "cell: run", &format!("### Notes\n{marker}\nThe exam.")));
        assert_lacks(whole(&talk.rendition()), "exam");
        assert_has(talk.failures(), "write `### Private notes`");
    }
}

#[test]
fn a_subheading_or_a_line_break_in_a_deck_reveals_nothing() {
    for text in ["### Private notes\n#### Note\nThe exam.", "Words <!-- on\nthe exam -->"] {
        let talk = Talk::with(slide("A", "cell: run", text));
        assert_lacks(whole(&talk.rendition()), "exam");
        assert_eq!(talk.titles(), ["A"]);
    }
}

#[test]
fn an_output_that_private_code_may_have_changed_needs_the_evidence_of_accept() {
    let mut talk = Talk::new();
    talk.cells = vec![
        code("starter", "let answer = 0;", ""),
        with(code("key", "let answer = 42;", ""), json!({"tags": ["private"]})),
        code("shown", "answer", "0"),
    ];
    let lecture = |talk: &Talk| Lecture::of(&talk.notebook());
    assert_has(refusal(lecture(&talk).public()), "run `pillars accept");

    talk.metadata[pillars_lecture::private::VERIFIED] = lecture(&talk).evidence().unwrap();
    assert!(lecture(&talk).public().is_ok());

    // The lecturer runs all cells in JupyterLab, and saves.
    talk.cells[2]["outputs"][0] = printed("42");
    assert_has(refusal(lecture(&talk).public()), "private code in the cell \"key\"");
}
