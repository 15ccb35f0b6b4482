//! `pillars check`, `accept` and `text` compare and show the results of animations and sliders, and not their players.

use crate::common::notebooks::{notebook_of, read_notebook};
use crate::common::{pillars, scratch, shown};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flate2::{Compression, read::ZlibDecoder, write::ZlibEncoder};
use serde_json::{Value, json};
use std::fs;
use std::io::{Read as _, Write as _};
use std::path::{Path, PathBuf};

const VIEW: &str = "LiveView::of_queue(\"one server\", &Queue::mm1(0.5, 1.0), 20.0, 1)";

/// The texts that precede a packed recorded run, and the packed figures of a slider.
const RUN: &str = "data-film=\"";
pub const POSITIONS: &str = "document.currentScript.parentElement,\"";

pub fn unpacked(packed: &str) -> String {
    let (bytes, mut text) = (STANDARD.decode(packed).unwrap(), String::new());
    ZlibDecoder::new(&bytes[..]).read_to_string(&mut text).unwrap();
    text
}

/// The HTML with a change to the first packed text that follows `marker`.
fn repacked(html: &str, marker: &str, change: impl Fn(&str) -> String) -> String {
    let Some((before, after)) = html.split_once(marker) else { return html.to_owned() };
    let (packed, after) = after.split_once('"').unwrap();
    let mut encoder = ZlibEncoder::new(vec![], Compression::fast());
    encoder.write_all(change(&unpacked(packed)).as_bytes()).unwrap();
    format!("{before}{marker}{}\"{after}", STANDARD.encode(encoder.finish().unwrap()))
}

/// The HTML as another release would write it: with other scripts, styles and names of elements, also behind a slider.
fn with_other_player(html: &str) -> String {
    let changed = |html: &str| {
        let mut html = html.replace("</script>", ";</script>").replace("</style>", " </style>");
        if let Some(start) = html.find("<pillars-live-") {
            let name = html[start + 1..].split(' ').next().unwrap();
            html = html.replace(name, "pillars-live-0123abcd");
        }
        html.replace("opacity:.8\">This figure", "opacity:.7\">That figure")
    };
    repacked(&changed(html), POSITIONS, changed)
}

fn with_other_run(html: &str) -> String {
    repacked(html, RUN, |run| run.replace("\"window\":5", "\"window\":6"))
}

/// The HTML with a change to the figure at the last position of its controls.
fn with_last_figure(html: &str, change: impl Fn(&str) -> String) -> String {
    repacked(html, POSITIONS, |text| {
        let mut content: Value = serde_json::from_str(text).unwrap();
        let last = content["figures"].as_array_mut().unwrap().last_mut().unwrap();
        *last = change(last.as_str().unwrap()).into();
        content.to_string()
    })
}

/// Changes the HTML of every output in a notebook, or in the file of its edits.
fn change_html(value: &mut Value, change: &dyn Fn(&str) -> String) {
    if let Some(html) = value.get_mut("text/html") {
        *html = change(&joined(html)).into();
    } else if let Some(items) = value.as_array_mut() {
        items.iter_mut().for_each(|it| change_html(it, change));
    } else if let Some(fields) = value.as_object_mut() {
        fields.values_mut().for_each(|it| change_html(it, change));
    }
}

/// A text that Jupyter may have stored as a list of lines.
pub fn joined(text: &Value) -> String {
    let lines = text.as_array().map_or(std::slice::from_ref(text), Vec::as_slice);
    lines.iter().filter_map(Value::as_str).collect()
}

/// Runs a command, and returns whether it passed and what it said. No report may contain base64.
fn command(arguments: &[&str], notebook: &Path) -> (bool, String) {
    let folder = notebook.parent().unwrap();
    let ran = pillars().args(arguments).arg(notebook).current_dir(folder).output().unwrap();
    let said = shown(&ran);
    let mut words = said.split(|it: char| !it.is_ascii_alphanumeric() && it != '+');
    assert!(words.all(|word| word.len() < 50), "{said}");
    (ran.status.success(), said)
}

fn passes(arguments: &[&str], notebook: &Path) -> String {
    let (passed, said) = command(arguments, notebook);
    assert!(passed, "{said}");
    said
}

/// An accepted notebook. Its copy in the folder `ran` counts as executed, so a check of it needs no further run.
struct Accepted {
    path: PathBuf,
    saved: Value,
}

impl Accepted {
    fn new(name: &str, cells: &[&str]) -> Self {
        let path = scratch(name).join("a.ipynb");
        fs::write(&path, notebook_of(cells)).unwrap();
        passes(&["accept"], &path);
        let accepted = Self { saved: read_notebook(&path), path };
        accepted.set_executed(accepted.saved.clone());
        accepted
    }

    fn set_executed(&self, mut copy: Value) {
        for cell in copy["cells"].as_array_mut().unwrap() {
            cell["metadata"]["execution"] = json!({ "iopub.status.idle": "2026-01-01T00:00:00Z" });
        }
        let folder = self.path.with_file_name("ran");
        fs::create_dir_all(&folder).unwrap();
        fs::write(folder.join("a.ipynb"), copy.to_string()).unwrap();
    }

    fn with_html(&self, change: &dyn Fn(&str) -> String) -> Value {
        let mut notebook = self.saved.clone();
        change_html(&mut notebook, change);
        notebook
    }

    fn check(&self, notebook: &Value) -> (bool, String) {
        fs::write(&self.path, notebook.to_string()).unwrap();
        command(&["check", "--executed", "ran", "--junit", "junit.xml"], &self.path)
    }

    #[track_caller]
    fn fails(&self, notebook: &Value, expected: &str) -> String {
        let (passed, said) = self.check(notebook);
        assert!(!passed && said.contains(expected), "{said}");
        said
    }

    fn text(&self, notebook: &Value) -> String {
        fs::write(&self.path, notebook.to_string()).unwrap();
        passes(&["text"], &self.path)
    }
}

#[tier::run]
fn another_player_passes_and_stays_until_it_is_renewed_but_another_run_fails() {
    let behind_slider = format!("explore(slider(\"n\", 1..=2, 1), |_| {VIEW});");
    let it = Accepted::new("results-player", &[VIEW, &behind_slider, "1 + 1"]);
    let (current, text) = (fs::read(&it.path).unwrap(), it.text(&it.saved));

    let mut older = it.with_html(&with_other_player);
    let (passed, said) = it.check(&older);
    assert!(passed && said.contains("in 2 cells, only the player has changed"), "{said}");
    assert_eq!(it.text(&older), text);

    // A changed run is found in an old player too.
    let other_run = it.with_html(&|html| with_other_run(&with_other_player(html)));
    it.fails(&other_run, "the recorded run has changed:\n    -window: 6\n    +window: 5");
    assert_ne!(it.text(&other_run), text);
    let hidden_run = it.with_html(&|html| with_last_figure(html, with_other_run));
    let said = it.fails(&hidden_run, "at n = 2, the recorded run has changed");
    assert!(!said.contains("n = 1") && !said.contains("played"), "{said}");
    assert_ne!(it.text(&hidden_run), text);
    it.fails(&it.with_html(&|html| html.replace(RUN, "data-film=\"AAAA")), "recorded runs");
    it.fails(&it.with_html(&|html| html.replace("width=\"640\"", "width=\"600\"")), "layout");

    // `accept` saves the cell whose result has changed, and only that cell.
    older["cells"][2]["outputs"][0]["data"]["text/plain"] = json!("3");
    older["cells"][0]["outputs"][0]["execution_count"] = json!(7);
    fs::write(&it.path, older.to_string()).unwrap();
    passes(&["accept"], &it.path);
    let mut after = read_notebook(&it.path);
    change_html(&mut after, &str::to_owned);
    assert!(after == it.with_html(&with_other_player));

    passes(&["accept", "--renew-players"], &it.path);
    assert!(fs::read(&it.path).unwrap() == current);
}

#[tier::run]
fn a_difference_behind_two_controls_is_told_with_its_position() {
    let cell = "explore((slider(\"n\", 1..=3, 1), choice(\"unit\", [\"s\", \"ms\"])), |(n, unit)| format!(\"wait < {} {unit}\", 11 * n));";
    let it = Accepted::new("results-controls", &[cell]);
    assert!(it.text(&it.saved).contains("> at n = 2, unit = ms: \"wait < 22 ms\"\n"));

    let changed = it.with_html(&|html| with_last_figure(html, |it| it.replace("33", "34")));
    let expected = "at n = 3, unit = ms, the text has changed";
    it.fails(&changed, &format!("{expected}:\n    -\"wait < 34 ms\"\n    +\"wait < 33 ms\"\n"));
    let junit = fs::read_to_string(it.path.with_file_name("junit.xml")).unwrap();
    assert!(junit.contains(&format!("<failure message=\"{expected}")), "{junit}");
    assert!(it.text(&changed).contains("> at n = 3, unit = ms: \"wait < 34 ms\"\n"));

    // A change that is visible at the first position does not hide the others.
    let packed = |old: &'static str, new: &'static str| {
        it.with_html(&|html| repacked(html, POSITIONS, |text| text.replace(old, new)))
    };
    let mut everywhere = packed("wait", "delay");
    everywhere["cells"][0]["outputs"][0]["data"]["text/plain"] = json!("delay");
    it.fails(&everywhere, "6 of 6 positions have changed; the others are n = 3, unit = s; n = 3,");

    it.fails(
        &packed("\"ms\"]", "\"µs\"]"),
        "-menu unit: s, µs; starts at s\n    +menu unit: s, ms;",
    );
    it.fails(
        &it.with_html(&|html| html.replace(POSITIONS, &format!("{POSITIONS}AAAA"))),
        "slider n",
    );
}

#[tier::run]
fn what_a_cell_writes_into_its_html_is_compared_without_showing_base64() {
    let it = Accepted::new("results-html", &["1 + 1"]);
    let showing = |mime: &str, content: &str| {
        let mut notebook = it.saved.clone();
        notebook["cells"][0]["outputs"][0]["data"] = json!({ "text/plain": "2", mime: content });
        notebook
    };
    let png = |shade: u8| {
        let mut bytes = vec![];
        let mut writer = png::Encoder::new(&mut bytes, 10, 10).write_header().unwrap();
        writer.write_image_data(&[shade; 100]).unwrap();
        drop(writer);
        STANDARD.encode(bytes)
    };
    let image = |kind: &str, data: &str| format!("<img src=\"data:image/{kind};base64,{data}\">");
    let in_drawing = |shade| {
        image("svg+xml", &STANDARD.encode(format!("<svg>{}</svg>", image("png", &png(shade)))))
    };
    let in_script = |shade| format!("<script>show(\"{}\")</script>", png(shade));
    let style = |colour: &str| format!("<style>p{{color:{colour}}}</style>");

    for (mime, [kept, now], expected) in [
        ("text/html", [0, 200].map(|it| image("png", &png(it))), "100 of 100 pixels"),
        ("text/html", [0, 200].map(in_drawing), "100 of 100 pixels"),
        ("text/html", [0, 200].map(|it| image("jpeg", &png(it))), "checksum"),
        ("text/html", [0, 200].map(in_script), "encoded data"),
        ("text/html", ["red", "blue"].map(style), "+<style>p{color:blue}"),
        ("text/markdown", [0, 200].map(|it| image("png", &png(it))), "encoded data"),
        ("image/jpeg", [0, 200].map(png), "image/jpeg: the content has changed"),
    ] {
        it.set_executed(showing(mime, &now));
        it.fails(&showing(mime, &kept), expected);
    }

    it.set_executed(showing("text/html", &image("png", &png(0))));
    assert!(it.check(&showing("text/html", &image("png", &png(1)))).0);
}

#[tier::run]
fn saved_edits_keep_their_player_and_notice_another_run() {
    let path = scratch("results-edits").join("a.ipynb");
    let mut notebook: Value = serde_json::from_str(&notebook_of(&[VIEW])).unwrap();
    let edit = json!({ "cell": "cell-0", "old": "0.5", "new": "0.9", "runs": ["cell-0"] });
    notebook["cells"][0]["metadata"] = json!({ "pillars": { "edits": [edit] } });
    fs::write(&path, notebook.to_string()).unwrap();
    passes(&["accept"], &path);

    let file = path.with_file_name("broken").join("a.json");
    let current = fs::read_to_string(&file).unwrap();
    let save_with = |change: &dyn Fn(&str) -> String| {
        let mut record: Value = serde_json::from_str(&current).unwrap();
        change_html(&mut record, change);
        fs::write(&file, record.to_string()).unwrap();
        record.to_string()
    };

    let older = save_with(&with_other_player);
    assert!(passes(&["check", "--edits"], &path).contains("only the player has changed"));
    passes(&["accept"], &path);
    assert!(fs::read_to_string(&file).unwrap() == older);
    passes(&["accept", "--renew-players"], &path);
    assert!(fs::read_to_string(&file).unwrap() == current);

    save_with(&with_other_run);
    let (passed, said) = command(&["check", "--edits"], &path);
    assert!(!passed && said.contains("the recorded run has changed"), "{said}");
    passes(&["accept"], &path);
    assert!(fs::read_to_string(&file).unwrap() == current);
}

#[tier::run]
fn the_number_of_a_thread_is_no_result() {
    let path = scratch("results-overflow").join("a.ipynb");
    let cell = "fn depth(n: u64) -> u64 { std::hint::black_box(depth(n + 1)) + 1 }\ndepth(0)";
    let mut notebook: Value = serde_json::from_str(&notebook_of(&[cell])).unwrap();
    notebook["cells"][0]["metadata"] = json!({ "tags": ["raises-exception"] });
    fs::write(&path, notebook.to_string()).unwrap();

    let expected = "thread 'main' has overflowed its stack";
    assert!(passes(&["accept"], &path).contains(expected));
    assert!(passes(&["text"], &path).contains(expected));
    passes(&["check"], &path);

    let saved = fs::read(&path).unwrap();
    passes(&["accept"], &path);
    assert!(fs::read(&path).unwrap() == saved);
}
