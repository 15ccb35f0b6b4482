//! A confirmed slide fails the check when something that it shows has changed, and at no other time.

use std::fs;
use std::io::Write as _;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use flate2::write::ZlibEncoder;
use serde_json::json;

use super::support::*;

/// What `pillars slides --confirm` wrote for the slides of [`talk`] in 86bfbf12.
const EARLIER_CONFIRMATION: &str =
    "<!-- Confirmed by `pillars slides --confirm`:\nf4fb6c 86ec69 d5efc2 c21e39 1bd8f6\n-->\n";

type Change = fn(&mut Talk);

/// Each change, with the slides that it outdates. The earlier confirmation is as exact for the first five.
const CHANGES: [(Change, &str); 10] = [
    (|it| it.cells.insert(1, prose("new", "We have 50 nodes in room 101.")), ""),
    (|it| it.replace(0, "80 %", "<span data-tie=\"runs: #\">80</span> %"), ""),
    (|it| it.replace(0, "50 % more", "10 % more"), "quote"),
    (|it| it.replace(1, "run()", "run() + 1"), "whole lines"),
    (|it| it.cells[1]["outputs"][0] = printed("share: 0.9"), "whole output number"),
    (|it| it.replace(0, "## Rush", "## A rush of 50"), ""),
    (|it| it.replace(1, "prepare", "set_up"), "whole"),
    (
        |it| {
            it.cells[0]["metadata"]["pillars"]["questions"][0]["choices"] = json!(["less", "more"])
        },
        "choices",
    ),
    (|it| it.cells[1]["outputs"][0] = printed("share: 0.42"), "whole output"),
    (|it| it.cells[1]["outputs"][1]["text"] = json!("runs: 9"), "whole elsewhere"),
];

fn talk() -> Talk {
    let slides = [
        slide("whole", "cell: run", ""),
        slide("output", "cell: run\noutput: 1", ""),
        slide("lines", "cell: run\nfrom: run()", ""),
        slide("quote", "cell: rush\nquote: A rush", ""),
        slide("choices", "cell: rush\nchoices: yes", ""),
        slide("number", "cell: run", "{{share: #; round 1}}"),
        slide("elsewhere", "at: rush", "{{runs: #; in run}}"),
        slide("words", "cell: run", "50 % more doubles the wait."),
        "## exam\n\nOn 14 February 2027, in room 101.\n".into(),
    ];
    let mut talk = Talk::with(slides.concat());
    talk.cells[0]["metadata"]["pillars"] =
        json!({"questions": [{"choices": ["more", "less"], "answer": "more"}]});
    talk.replace(1, "run();", "prepare();\nrun();");
    let runs = json!({"output_type": "stream", "name": "stderr", "text": "runs: 80\n"});
    talk.cells[1]["outputs"].as_array_mut().unwrap().push(runs);
    talk
}

fn outdated(talk: &Talk) -> String {
    let title = |failure: &String| {
        assert_has(failure, "”, may be outdated");
        failure.split(['“', '”']).nth(1).unwrap().to_owned()
    };
    Vec::from_iter(talk.findings().failures.iter().map(title)).join(" ")
}

#[test]
fn a_change_outdates_the_slides_that_show_it_until_the_next_confirmation() {
    for (change, expected) in CHANGES {
        let mut talk = talk();
        talk.confirm();
        change(&mut talk);
        assert_eq!(outdated(&talk), expected);

        talk.confirm();
        assert_eq!(outdated(&talk), "");
    }
}

#[test]
fn an_earlier_confirmation_stays_valid() {
    for (change, expected) in &CHANGES[..5] {
        let mut talk = talk();
        talk.write(fs::read_to_string(&talk.deck).unwrap() + EARLIER_CONFIRMATION);
        assert_eq!(outdated(&talk), "");
        change(&mut talk);
        assert_eq!(outdated(&talk), *expected);

        assert_eq!(talk.confirm().matches("<!--").count(), 1);
        assert_eq!(outdated(&talk), "");
    }
}

#[test]
fn a_merge_conflict_in_the_confirmation_confirms_nothing() {
    let mut talk = Talk::with(slide("A", "cell: run", ""));
    let sound = talk.confirm();
    talk.write(sound.replace("-->", "<<<<<<< HEAD\n=======\n>>>>>>> theirs\n-->"));
    assert_eq!(outdated(&talk), "A");
    assert_eq!(talk.confirm(), sound);
}

#[test]
fn typed_numbers_without_a_source_get_one_warning() {
    let mut talk = talk();
    let deck = talk.confirm();
    assert!(
        matches!(&talk.findings().remarks[..], [only] if only.contains("says 14, 101, 2027, but"))
    );
    assert_eq!(talk.failures(), "");

    talk.write(deck.replace("## exam\n", &slide("exam", "given: 14, 101, 2027", "")));
    assert_eq!((talk.findings().remarks, talk.failures()), (vec![], String::new()));
}

#[test]
fn outputs_that_change_places_or_vanish_outdate_their_slides() {
    let mut talk = talk();
    talk.write(
        slide("first", "cell: run\noutput: 1", "") + &slide("second", "cell: run\noutput: 2", ""),
    );
    talk.confirm();
    talk.cells[1]["outputs"].as_array_mut().unwrap().reverse();
    assert_eq!(outdated(&talk), "first second");

    talk.write(slide("whole", "cell: run", ""));
    talk.confirm();
    talk.cells[1]["outputs"] = json!([]);
    assert_eq!(outdated(&talk), "whole");
}

#[test]
fn outputs_that_vary_are_not_watched() {
    let mut talk = talk();
    talk.cells[1]["metadata"]["tags"] = json!(["nbval-ignore-output"]);
    talk.confirm();
    talk.cells[1]["outputs"][0] = printed("share: 0.9");
    assert_eq!(outdated(&talk), "");
}

#[test]
fn a_picture_is_watched_but_not_its_player() {
    let (mut talk, settings) = (Talk::of_chapter("01-queueing"), "cell: watch-one\noutput: 1");
    talk.cells.retain(|cell| cell["id"] == "watch-one");
    talk.write(
        slide("initial", settings, "")
            + &slide("moved", &format!("{settings}\nset: load = 0.9"), ""),
    );
    talk.confirm();

    let page = talk.cells[0]["outputs"][0]["data"]["text/html"].as_str().unwrap().to_owned();
    for (old, new, expected) in [
        ("</script>", "// A new player.</script>", ""),
        ("pillars-queues-", "pillars-queues-0", ""),
        ("which appear when", "which you see when", ""),
        ("svg+xml;base64,", "svg+xml;base64,ICAg", "initial"),
        ("data-film=\"", "data-film=\"AAAA", "initial"),
    ] {
        assert_has(&page, old);
        talk.cells[0]["outputs"][0]["data"]["text/html"] = page.replace(old, new).into();
        assert_eq!(outdated(&talk), expected);
    }
}

#[test]
fn only_the_position_that_a_slide_sets_is_watched() {
    let with_slider = |figures: [&str; 2]| {
        let player = json!({"controls": [{"label": "load", "texts": ["low", "high"], "at": 0}], "figures": figures});
        let mut packer = ZlibEncoder::new(vec![], flate2::Compression::fast());
        packer.write_all(player.to_string().as_bytes()).unwrap();
        let packed = BASE64_STANDARD.encode(packer.finish().unwrap());
        let page = format!(
            "{}<script>play(document.currentScript.parentElement,\"{packed}\")</script>",
            figures[0]
        );
        json!([{"output_type": "display_data", "data": {"text/html": page}, "metadata": {}}])
    };
    let at = |load| slide(load, &format!("cell: run\noutput: 1\nset: load = {load}"), "");
    let mut talk = Talk::with(at("low") + &at("high"));

    talk.cells[1]["outputs"] = with_slider(["1 ms", "9 ms"]);
    talk.confirm();
    talk.cells[1]["outputs"] = with_slider(["1 ms", "4 ms"]);
    assert_eq!(outdated(&talk), "high");
}
