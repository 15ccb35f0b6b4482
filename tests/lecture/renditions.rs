//! Each form means the same on the page, on the slides, in the handout and in the book.

use pillars_lecture::Lecture;
use pillars_lecture::rendition::{self, Solutions, handout};
use serde_json::json;

use super::support::*;

#[test]
fn the_first_deck_has_all_that_was_typed() {
    let slides = slides_in(slides_of(&chapter("short/queues")));
    for (title, shown) in [
        ("Why a busy server is slow", "A shop's server needs"),
        ("A model of the server: The answer", "\"**C.** It more than doubles"),
        ("The wait grows steeply with the load: After the change", "<img"),
        ("A rush hour", "<pillars-live-"),
        ("A rush hour", "**Figure 2.**"),
        ("An exercise", "The shop promises"),
        ("Where to go from here: Sources", "J. D. C. Little"),
    ] {
        let is_it =
            |slide: &Slide| slide.title == title && json!(slide.cells).to_string().contains(shown);
        assert!(slides.iter().any(is_it), "{title}");
    }
}

#[test]
fn a_handout_answers_its_predictions_on_the_last_pages_or_not_at_all() {
    let printed = |solutions| whole(&handout(&chapter("short/queues"), solutions).unwrap());
    let (with_answers, without) = (printed(Solutions::End), printed(Solutions::Omit));
    let (lecture, last_pages) = with_answers.split_once("## Answers to the predictions").unwrap();
    for answer in ["wait at 90 a second", "The traffic has grown by only"] {
        assert_has(last_pages, answer);
        assert_lacks(lecture, answer);
        assert_lacks(&without, answer);
    }
    assert_has(without, "<pillars-live-");
}

#[test]
fn a_price_is_no_formula() {
    for marked in [
        "The book costs @40 and the notes @5.",
        "It costs @5 for $n$ nodes, or @0.10 a $2 k$ bytes.",
        "From @5-@10, and @1,000.",
        "$2 x$, $ 2 x $, $$4 + 5$$, $x$2, `$1 $2` and \\$3 have no prices.",
        "```sh\necho $1 $2\n```",
    ] {
        let expected = marked.replace('@', "<span>&#36;</span>");
        for text in [&marked.replace('@', "$"), &expected] {
            assert_eq!(sources(&page(&[prose("a", text)]).cells), [&expected]);
        }
    }
}

#[test]
fn footnotes_are_numbered_across_cells_in_the_order_of_their_citations() {
    let cells = [
        prose("c0", "Old.[^b] Older.[^a] `[^a]` [^none]"),
        prose("c1", "[^a]: Second.\n[^b]: First."),
    ];
    assert_eq!(
        sources(&page(&cells).cells),
        [
            "Old.<sup>[1](#cell-id=c1)</sup> Older.<sup>[2](#cell-id=c1)</sup> `[^a]` [^none]",
            "<sup>2</sup> Second.\n\n<sup>1</sup> First.",
        ]
    );
}

#[test]
fn no_rendition_has_a_form_that_its_renderer_would_show_as_it_was_typed() {
    let text = "---\ntitle: Rings\nauthor: Ada\n---\n## Rules\n\n> [!WARNING]\n> Mind the gap.\n\n- [x] Done\n- [ ] Open\n\n\
                ```math\na + b\n```\n\n- See [the paper][lcr].[^when]\n\n## Sources\n\n[lcr]: https://example.org\n\n[^when]: In 1979.";
    let notebook = notebook(&converted("a.md", text).unwrap());
    let public = Lecture::of(&notebook).public().unwrap();
    for made in [
        whole(&rendition::page(&public)),
        whole(&slides_of(&notebook)),
        whole(&handout(&notebook, Solutions::End).unwrap()),
        rendition::book_page(&public)["cells"].to_string(),
    ] {
        for words in
            ["Ada", "Warning", "Mind the gap", "Done", "$$", "https://example.org", "In 1979"]
        {
            assert_has(&made, words);
        }
        for typed in ["[!WARNING]", "[x]", "```math", "[^when]", "title:"] {
            assert_lacks(&made, typed);
        }
    }
}

#[test]
fn the_book_is_told_what_to_fold_and_where_to_ask() {
    let text = "# A\n\n**Predict.** More?\n\n- [x] Yes, $n$\n- [ ] No\n\n```rust\nrun();\n```\n\nIt grows.\n\n## B";
    let public = Lecture::of(&notebook(&converted("a.md", text).unwrap())).public().unwrap();
    let page = rendition::book_page(&public);
    let own = Vec::from_iter(
        page["cells"].as_array().unwrap().iter().map(|it| &it["metadata"]["pillars"]),
    );

    let parts = own.iter().map(|it| json!([it["role"], it["fold"]]));
    let expected = json!([
        ["heading", null],
        ["prediction", null],
        ["result", "result"],
        ["answer", null],
        ["heading", null]
    ]);
    assert_eq!(json!(Vec::from_iter(parts)), expected);
    assert_eq!(own[1]["questions"][0]["shown"], json!(["Yes, $n$", "No"]));
}
