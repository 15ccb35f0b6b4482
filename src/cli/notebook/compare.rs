//! Compares the outputs that are saved in a notebook with those that it gives now.
//!
//! Text, tables and vector graphics must match exactly. Bitmap images may differ so little that nobody sees it, because
//! another version of a font library draws letters slightly differently. Of an animation, a board or a live view, the
//! recorded run, the still and the text are compared, at every position of its controls. The code that shows them, the
//! *player*, is not a result.

mod bitmaps;
mod figures;
mod lines;
mod markup;
mod masking;
mod played;

use pillars_jupyter::non_finite;
use pillars_lecture::document::{cell_name, has_tag};
use pillars_prebuild::Environment;
use serde_json::Value;

use self::lines::changed;
use self::markup::{Page, SLIDER_CALL};
use self::masking::{remove_thread_numbers, without_base64, without_thread_numbers};
use crate::notebook::outputs::{join, plain};

/// The outputs of cells with one of these tags are not compared; the first is nbval's own.
const IGNORED: [&str; 2] = ["nbval-ignore-output", "skip-execution"];

/// The MIME type under which JupyterLab saves a slider. Its content has a random id, so it is not compared.
const SLIDER: &str = "application/vnd.jupyter.widget-view+json";

/// What follows the line of [`other_players`] if the players stay as they are.
pub const RENEW_PLAYERS: &str = "; `pillars accept --renew-players` saves the current one";

/// A cell whose outputs have changed.
#[derive(Debug, PartialEq, Eq)]
pub struct Difference {
    /// The cell's number and id.
    pub cell: String,
    /// The changed lines: `-` before those that were saved, `+` before the new ones.
    pub what: String,
}

/// Whether the outputs of a cell are left out of comparisons.
pub fn is_ignored(cell: &Value) -> bool {
    IGNORED.iter().any(|tag| has_tag(cell, tag))
}

/// The cells whose outputs have changed. Both slices hold the same cells, before and after a run.
pub fn differences(kept: &[Value], now: &[Value]) -> Vec<Difference> {
    let cells = kept.iter().zip(now).enumerate();
    let compared = cells.filter(|(_, (cell, _))| cell["cell_type"] == "code" && !is_ignored(cell));
    compared
        .filter_map(|(index, (kept, now))| {
            let what = non_finite::restored(in_cell(kept, now)?);
            Some(Difference { cell: cell_name(index, kept), what })
        })
        .collect()
}

fn in_cell(kept: &Value, now: &Value) -> Option<String> {
    let (mut before, mut after) = (outputs(kept), outputs(now));
    if asks(kept) {
        // JupyterLab saves help texts as if they were outputs of the cell.
        let is_help = |output: &Value| output["output_type"] == "display_data";
        while before.len() > after.len() && before.last().is_some_and(is_help) {
            before.pop();
        }
    }

    // An output that was played with in an earlier release gets a message, because a diff would only show the moves.
    let mut report = vec![];
    for at in 0..before.len().min(after.len()) {
        if let Some(message) = played::message(after[..at].last(), &before[at], &after[at]) {
            report.push(message);
            before[at].clone_from(&after[at]);
        }
    }
    report.extend(difference(&before, &after));

    // The figures behind controls are compared even if more has changed, because the reader cannot see them at a glance.
    for outputs in [&mut before, &mut after] {
        outputs.retain(|output| html(output).contains(SLIDER_CALL));
    }
    for at in 0..before.len().max(after.len()) {
        let [kept, now] = [&before, &after].map(|outputs| outputs.get(at).map_or("", html));
        if kept != now {
            report.extend(figures::behind_controls(&Page::read(kept), &Page::read(now)));
        }
    }
    (!report.is_empty()).then(|| report.join("\n"))
}

/// Whether a cell shows the same results after a run as before it.
pub fn has_same_results(kept: &Value, now: &Value) -> bool {
    in_cell(kept, now).is_none()
}

/// Whether a cell has other scripts or style sheets of the library after a run than before it.
pub fn has_other_player(kept: &Value, now: &Value) -> bool {
    let (kept, now) = (outputs(kept), outputs(now));
    let player = |outputs: &[Value]| -> Vec<String> {
        outputs.iter().flat_map(|output| Page::read(html(output)).player).collect()
    };
    kept.iter().map(html).ne(now.iter().map(html)) && player(&kept) != player(&now)
}

/// One line about the cells that differ only in their player, if there are any.
pub fn other_players(kept: &[Value], now: &[Value]) -> Option<String> {
    let cells = kept.iter().zip(now);
    let count = cells
        .filter(|(kept, now)| has_other_player(kept, now) && has_same_results(kept, now))
        .count();
    let cells = if count == 1 { "cell" } else { "cells" };
    (count > 0).then(|| format!("in {count} {cells}, only the player has changed"))
}

/// Puts the saved outputs back into each cell that differs only in the number of a thread or, unless `renew_players` is
/// set, in its player. Saving such a cell would change the file although no result has changed.
pub fn keep_unchanged(kept: &[Value], now: &mut [Value], renew_players: bool) {
    let names_thread = |cell: &Value| {
        let text = cell["outputs"].to_string();
        without_thread_numbers(&text) != text
    };
    for (kept, now) in kept.iter().zip(now).filter(|(kept, now)| kept["outputs"] != now["outputs"])
    {
        let may_stay = if has_other_player(kept, now) { !renew_players } else { names_thread(now) };
        if !(may_stay && has_same_results(kept, now)) {
            continue;
        }

        // The cell has a new number if cells were added above it, and its result carries that number too.
        let mut outputs = kept["outputs"].clone();
        let counts = outputs.as_array_mut().into_iter().flatten();
        for count in counts.filter_map(|output| output.get_mut("execution_count")) {
            count.clone_from(&now["execution_count"]);
        }
        now["outputs"] = outputs;
    }
}

fn html(output: &Value) -> &str {
    output["data"]["text/html"].as_str().unwrap_or_default()
}

/// Whether a cell asks for help, as by `?Queue`.
fn asks(cell: &Value) -> bool {
    let source = cell["source"].as_str().unwrap_or_default();
    source.lines().any(|line| line.trim_start().starts_with('?'))
}

/// Which versions have changed, in words.
pub fn environments(kept: Option<&Environment>, now: Option<&Environment>) -> Option<String> {
    let now = now?;
    let Some(kept) = kept else {
        return Some(
            "the notebook does not record the versions of its compiler and library".to_owned(),
        );
    };
    let parts = [
        ("rustc", &kept.rustc, &now.rustc),
        ("the library", &kept.library, &now.library),
        ("the hash of the library's crate versions", &kept.crates, &now.crates),
    ];
    let others = parts.iter().filter(|(_, kept, now)| kept != now);
    let others: Vec<_> = others
        .map(|(what, kept, now)| format!("{what} has changed from {kept} to {now}"))
        .collect();
    (!others.is_empty()).then(|| others.join(", "))
}

/// Whether an output was a progress bar or a notice, which the kernel has erased.
fn is_erased(output: &Value) -> bool {
    output["output_type"] == "display_data"
        && output["data"] == serde_json::json!({ "text/html": "", "text/plain": "" })
}

/// The outputs of a cell, as they were before anybody played with them. Neighbouring texts of a stream are joined,
/// because papermill saves one for each message.
fn outputs(cell: &Value) -> Vec<Value> {
    let mut joined: Vec<Value> = Vec::new();
    for output in cell["outputs"].as_array().into_iter().flatten().filter(|it| !is_erased(it)) {
        let text = output["text"].as_str().unwrap_or_default();
        let is_stream = output["output_type"] == "stream";
        if !(is_stream && join(&mut joined, &output["name"], text)) {
            joined.push(played::unplayed(output));
        }
    }
    joined.iter_mut().for_each(remove_thread_numbers);
    joined
}

/// The text of a stream, or the whole message of the compiler, of which [`readable`] gives only the first line.
fn whole(output: &Value) -> String {
    if output["ename"] != "CompileError" {
        return output["text"].as_str().unwrap_or_default().to_owned();
    }
    let lines = output["traceback"].as_array().into_iter().flatten().filter_map(Value::as_str);
    // The compiler writes long types to files with random names.
    let lines = lines.filter(|line| !line.contains(".long-type-"));
    lines.map(|line| plain(line) + "\n").collect()
}

fn difference(kept: &[Value], now: &[Value]) -> Option<String> {
    let text = |outputs: &[Value]| outputs.iter().map(readable).collect::<String>();
    if let Some(lines) = changed(&text(kept), &text(now)) {
        return Some(lines);
    }
    // The readable text is the same, so the difference is in the number of outputs or in their other forms.
    if kept.len() != now.len() {
        return Some(format!(
            "the number of outputs has changed from {} to {}",
            kept.len(),
            now.len()
        ));
    }
    kept.iter().zip(now).enumerate().find_map(|(at, (kept, now))| {
        let place = format!("output {}", at + 1);
        // Only streams have the field `name`.
        let mut parts = ["output_type", "name"].into_iter();
        if let Some(part) = parts.find(|part| kept[*part] != now[*part]) {
            return Some(format!("{place} has changed from {} to {}", kept[part], now[part]));
        }
        if let Some(what) = changed(&whole(kept), &whole(now)) {
            return Some(format!("{place}: {what}"));
        }
        let (kept, now) = (&kept["data"], &now["data"]);
        let mimes = |data: &Value| -> Vec<String> {
            let mimes = data.as_object().into_iter().flat_map(|data| data.keys().cloned());
            mimes.filter(|mime| mime != SLIDER).collect()
        };
        let (mut were, mut are) = (mimes(kept), mimes(now));
        were.sort();
        are.sort();
        if were != are {
            return Some(format!(
                "{place} has changed from {} to {}",
                were.join(", "),
                are.join(", ")
            ));
        }
        // A difference in the HTML can be told in words, and one in the bitmap only as a count of pixels.
        were.sort_by_key(|mime| mime == "image/png");
        were.iter().find_map(|mime| {
            let what = in_form(mime, &kept[mime], &now[mime])?;
            Some(format!("{place}, {mime}: {what}"))
        })
    })
}

/// The outputs of a cell as a person reads them, at every position of their controls.
pub fn shown(cell: &Value) -> String {
    let text = |output: &Value| {
        let has_player = html(output).contains("<script");
        let hidden = has_player.then(|| figures::hidden_results(&Page::read(html(output))));
        without_base64(&readable(output)) + &hidden.unwrap_or_default()
    };
    outputs(cell).iter().map(text).collect()
}

/// An output as a person reads it.
fn readable(output: &Value) -> String {
    let text = match output["output_type"].as_str() {
        Some("stream") => output["text"].as_str().map(str::to_owned),
        Some("error") => {
            let part = |name: &str| output[name].as_str().unwrap_or_default();
            Some(format!("{}: {}", part("ename"), part("evalue")))
        }
        _ => output["data"]["text/plain"].as_str().map(str::to_owned),
    };
    let text = text.unwrap_or_default();
    if text.is_empty() || text.ends_with('\n') { text } else { text + "\n" }
}

fn in_form(mime: &str, kept: &Value, now: &Value) -> Option<String> {
    if kept == now {
        return None;
    }
    let (Some(kept), Some(now)) = (kept.as_str(), now.as_str()) else {
        return changed(&format!("{kept:#}\n"), &format!("{now:#}\n"));
    };
    match mime {
        "image/png" => bitmaps::pixels(kept, now),
        "text/html" | "image/svg+xml" => {
            figures::difference(&Page::read(kept).figure, &Page::read(now).figure)
        }
        // Jupyter stores these in base64.
        _ if mime.starts_with("image/") || mime == "application/pdf" => {
            Some("the content has changed".to_owned())
        }
        _ => changed(kept, now),
    }
}

/// A difference, set off from the line that names its cell.
pub fn indented(text: &str) -> String {
    text.lines().map(|line| format!("    {line}")).collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use super::bitmaps::SHADE;
    use super::*;
    use base64::Engine as _;
    use base64::engine::general_purpose::STANDARD;
    use serde_json::json;

    fn picture(shade: u8, changed: usize) -> String {
        let mut samples = vec![shade; 50 * 50];
        samples[..changed].fill(255 - shade);
        encoded(&samples, |encoder| encoder.set_color(png::ColorType::Grayscale))
    }

    /// A picture in a single colour, which is the first entry of its palette.
    fn painted(colour: [u8; 3]) -> String {
        encoded(&[0; 50 * 50], |encoder| {
            encoder.set_color(png::ColorType::Indexed);
            encoder.set_palette(colour.to_vec());
        })
    }

    /// Only the header of a huge picture.
    fn huge() -> String {
        let mut bytes = Vec::new();
        drop(png::Encoder::new(&mut bytes, 60_000, 60_000).write_header().unwrap());
        STANDARD.encode(bytes)
    }

    fn encoded(samples: &[u8], set: impl Fn(&mut png::Encoder<&mut Vec<u8>>)) -> String {
        let mut bytes = Vec::new();
        let mut encoder = png::Encoder::new(&mut bytes, 50, 50);
        set(&mut encoder);
        encoder.write_header().unwrap().write_image_data(samples).unwrap();
        STANDARD.encode(bytes)
    }

    fn cell(tags: &[&str], outputs: Value) -> Value {
        json!({"cell_type": "code", "id": "c", "metadata": {"tags": tags}, "outputs": outputs})
    }

    #[test]
    fn what_is_another_is_told_and_what_nobody_sees_is_not() {
        let shown = |mime: &str, value: &str| json!([{"output_type": "display_data", "data": {"text/plain": "x", mime: value}}]);
        let stream =
            |name: &str, text: &str| json!([{"output_type": "stream", "name": name, "text": text}]);
        let printed = |text: &str| stream("stdout", text);
        let drawn = |svg: &str| {
            let data = STANDARD.encode(svg);
            shown("text/html", &format!("<img src=\"data:image/svg+xml;base64,{data}\">"))
        };
        let png = |shade, changed| shown("image/png", &picture(shade, changed));
        let of_palette = |colour| shown("image/png", &painted(colour));
        let refused = |line: &str| json!([{"output_type": "error", "ename": "CompileError", "traceback": [line]}]);
        let table = [
            (printed("a\nb\n"), printed("a\nb\n"), ""),
            (printed("a\nb\n"), printed("a\nc\n"), " a\n-b\n+c"),
            (printed("a\n"), json!([]), "-a"),
            (printed("a\n"), stream("stderr", "a\n"), "from \"stdout\" to \"stderr\""),
            (printed("a\n"), printed("a"), "-a\n+a"),
            (json!([printed("a\n")[0], printed("b\n")[0]]), printed("a\nb\n"), ""),
            (refused("an i32"), refused("a u8"), "-an i32\n+a u8"),
            (refused("an i32"), refused("\x1b[1man i32\x1b[0m"), ""),
            (refused("see x.long-type-1.txt"), refused("see x.long-type-2.txt"), ""),
            (drawn("<g><a/><b/></g>"), drawn("<g><a/><b/></g>"), ""),
            (drawn("<g><a/><b/></g>"), drawn("<g><a/><c/></g>"), "-<b/>\n+<c/>"),
            (drawn("<g><circle r=\"1\"/></g>"), drawn("<g><circle r=\"2\"/></g>"), "not its words"),
            (png(100, 0), png(100 + SHADE, 0), ""),
            (png(100, 0), png(101 + SHADE, 0), "2500 of 2500 pixels"),
            (png(0, 0), png(0, 2), ""),
            (png(0, 0), shown("image/png", &huge()), "claims 60000 x 60000 pixels"),
            (png(0, 0), png(0, 3), "3 of 2500 pixels"),
            (png(100, 0), of_palette([100; 3]), ""),
            (of_palette([200, 0, 0]), of_palette([0, 0, 200]), "2500 of 2500 pixels"),
            (shown("text/html", "x"), shown("text/latex", "x"), "from text/html, text/plain to"),
            (shown(SLIDER, "1"), shown("text/plain", "x"), ""),
        ];
        for (kept, now, expected) in table {
            let found = differences(&[cell(&[], kept.clone())], &[cell(&[], now.clone())]);
            let what = found.first().map_or("", |difference| &difference.what);
            assert_eq!(expected.is_empty(), found.is_empty(), "{kept} and {now}: {what}");
            assert!(what.contains(expected), "{kept} and {now}: {what}");
            let ignored = ["nbval-ignore-output"];
            assert!(differences(&[cell(&ignored, kept)], &[cell(&ignored, now)]).is_empty());
        }
    }

    #[test]
    fn help_that_was_kept_is_no_output() {
        let help = json!({"output_type": "display_data", "data": {"text/plain": "A queue."}});
        let cell = |source: &str, outputs: &[&Value]| json!({"cell_type": "code", "source": source, "outputs": outputs});
        for (source, same) in [("?Queue", true), ("Queue", false)] {
            let found = differences(&[cell(source, &[&help])], &[cell(source, &[])]);
            assert_eq!(found.is_empty(), same, "{source}");
        }
    }
}
