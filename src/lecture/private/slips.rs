//! Finds what seems to be meant to hide something, but would not. A lecture with such a slip is not published.
//!
//! A text is read strictly. A notebook may be older than our notation, so there only a clear intention counts.

use serde_json::Value;

use super::solutions::{self, BEGIN, END, HOW_TO_MARK, is_marker, resembles_marker};
use super::{notes, tags, without_passages_in_comments};
use crate::cell::{Cell, CellType};
use crate::document::tame;
use crate::markdown::{Zones, fences, lines};
use crate::similarity::resembles;
use crate::yaml::{self, FrontMatter};
use crate::{Concern, Fault, rust};

const HOW_TO_HIDE: &str =
    "put it below the heading `### Private notes`, or give its cell the tag `private`";
pub const HOW_TO_DRAFT: &str =
    "to keep the lecture back, move it into a folder `drafts`, or list it in .pillarsignore";

/// The byte at which a slip stands, and the sentence about it.
pub type Slip = (usize, String);

/// The slips in the public part of a cell.
pub fn in_cell(cell: &Cell, is_strict: bool) -> Vec<Fault> {
    let mut slips = Vec::from_iter(in_metadata(cell).into_iter().map(|sentence| (0, sentence)));
    match cell.cell_type {
        CellType::Code => slips.extend(in_code(&cell.source, is_strict)),
        // The markers of a released solution have been read already.
        _ if cell.own("solves").is_string() => {}
        _ => slips.extend(in_prose(&cell.source, is_strict)),
    }
    slips
        .into_iter()
        .map(|(at, sentence)| Fault::at(Concern::Privacy, cell, at, sentence))
        .collect()
}

/// In a notebook, a misspelt marker hides its note. A text must say exactly what it means.
pub fn of_marker(cell: &Cell) -> Option<Fault> {
    let (start, usual) = match cell.is_code() {
        true => (notes::in_code(&cell.source)?, "// Private note:"),
        false => (notes::in_prose(&cell.source)?, "### Private notes"),
    };
    // The sentence does not quote the line, because the log of a workflow may be public.
    let sentence = format!(
        "this looks like the beginning of a private note; write `{usual}`, or use other words"
    );
    (!notes::is_usual(&cell.source[start..]))
        .then(|| Fault::at(Concern::Privacy, cell, start, sentence))
}

fn in_metadata(cell: &Cell) -> Vec<String> {
    let unknown = cell.tags().filter(|tag| !tags::is_known(tag) && tags::suggests_hiding(tag));
    let mut sentences = Vec::from_iter(unknown.map(unknown_tag));

    for (key, value) in cell.metadata.as_object().into_iter().flatten() {
        let is_list_of_tags =
            key == "tags" && value.as_array().is_some_and(|tags| tags.iter().all(Value::is_string));
        // Extensions of the classic notebook fold cells with these.
        let only_folds = ["hidden", "hide_input", "hide_output", "solution", "solution2"]
            .iter()
            .any(|it| key.trim_suffix("_first") == *it);
        if !is_list_of_tags && !only_folds && is_hiding_option(key, &yaml::scalar(value)) {
            let key = tame(key);
            sentences.push(format!("`{key}` in the cell's metadata withholds nothing; give the cell the tag `private`, `remove-input` or `remove-output`"));
        }
    }
    sentences
}

pub fn unknown_tag(tag: &str) -> String {
    let (tag, own) = (tame(tag), tags::OWN_PREFIX);
    format!(
        "the tag `{tag}` means nothing to Pillars; to withhold something, write private, solution, remove-cell, remove-input or remove-output, and begin a tag of your own with {own}"
    )
}

/// Whether an option of a cell or of a whole lecture seems to withhold something.
pub fn is_hiding_option(key: &str, value: &str) -> bool {
    // Quotation marks around the key, or a comment behind it, change nothing.
    let key = regex!(r"[\w-]+").find(key).map_or("", |word| word.as_str());
    let (key, value) = (key.to_lowercase(), value.to_lowercase());
    let says = |pattern: &regex_lite::Regex| pattern.is_match(&value);
    let says_no = says(regex!(r"^\W*(f|fa\w*|flase|n|no|off|0|hide|none|null)\b"));

    if resembles(&key, "tags", 0.75) {
        value.split(',').any(tags::suggests_hiding)
    } else if key == "execute" || key == "format" || key == "knitr" {
        says(regex!(r"\b(echo|include|output)\W+(false|no)\b"))
    } else if ["echo", "include", "output", "results", "visible", "publish", "published"]
        .iter()
        .any(|it| resembles(&key, it, 0.75))
    {
        says_no
    } else {
        (key.trim_suffix("s") == "draft" || tags::suggests_hiding(&key)) && !says_no
    }
}

pub fn in_code(code: &str, is_strict: bool) -> Vec<Slip> {
    let starts = |marker| {
        Vec::from_iter(lines(code).filter(|(_, line)| is_marker(line, marker)).map(|it| it.0))
    };
    let (begins, ends) = (starts(BEGIN), starts(END));
    let is_in_solution = |at: usize| {
        begins.iter().filter(|it| **it <= at).count() > ends.iter().filter(|it| **it < at).count()
    };

    let mut slips = vec![];
    for remark in rust::remarks(code) {
        let line_start = code[..remark.start].rfind('\n').map_or(0, |at| at + 1);
        let follows_code = !code[line_start..remark.start].trim().is_empty();
        let is_slip = |line: &str| {
            resembles_marker(line, is_strict) || labels_a_secret(line, is_strict || follows_code)
        };
        if !is_in_solution(line_start) && code[remark.clone()].lines().any(is_slip) {
            slips.push((remark.start, format!("this comment looks like the marker of a solution, but withholds nothing; {HOW_TO_MARK}, or use other words")));
        }
    }
    slips
}

/// Whether a comment is a label such as otter's `// SOLUTION`. Unless it is in capitals, it may be an ordinary remark.
fn labels_a_secret(comment: &str, in_any_case: bool) -> bool {
    let Some(found) = regex!(r"^\W*([A-Za-z]+)(\W*)(.*)").captures(comment) else { return false };
    let (word, is_capitals) = (found[1].to_lowercase(), !found[1].contains(char::is_lowercase));
    let stands_alone = found[3].is_empty() || found[2].contains([':', '#', '/', '(', '-']);

    match word.as_str() {
        word if solutions::is_solution(word) => is_capitals || in_any_case && stands_alone,
        "private" | "hidden" | "secret" => {
            is_capitals && (stands_alone || found[3].starts_with("TEST"))
                || in_any_case && word == "private" && found[2].contains(':')
        }
        _ => false,
    }
}

pub fn in_prose(text: &str, is_strict: bool) -> Vec<Slip> {
    let text = &without_passages_in_comments(text);
    let zones = Zones::of(text);
    let prose = zones.outside_code(text);
    let mut slips = in_front_matter(text);

    for comment in &zones.comments {
        let words = &text[comment.clone()];
        let has_tags = regex!(r"(?i)^<!--.{0,20}\btags?\W*[:=](.*)")
            .captures(words)
            .is_some_and(|it| tags::suggests_hiding(&it[1]));
        let is_label = words.split_whitespace().count() <= 3 && tags::suggests_hiding(words);
        if words.starts_with("<!--") && !words.ends_with("-->") {
            slips.push((comment.start, "this comment is never closed; end it with -->".into()));
        } else if has_tags || is_label || resembles_marker(words, is_strict) {
            slips.push((comment.start, format!("a comment hides only what is inside it; to withhold the text that follows, {HOW_TO_HIDE}")));
        }
    }

    let has_comment = !zones.comments.is_empty();
    for (at, line) in lines(&prose) {
        let hiding_block =
            regex!(r"(?i)^[>\s]*:::.*(content-|hidden|private|secret|solution|\bnotes\b|\bonly\b)");
        if line.contains(":::") && hiding_block.is_match(line)
            || line.contains("]{") && regex!(r"\]\{[^}]*(content-|hidden|private)").is_match(line)
        {
            slips.push((at, format!("Pillars would publish what Quarto's `:::` blocks and attributes such as .content-hidden hide; {HOW_TO_HIDE}")));
        } else if (is_strict || has_comment)
            && (line.trim() == "-->" || has_comment && line.trim_end().ends_with(" -->"))
        {
            slips.push((at, "this ends no comment, because a comment ends at the first --> in it; remove the inner one".into()));
        } else if line.len() < 80
            && line.split_whitespace().count() <= 5
            && resembles_marker(line, is_strict)
        {
            slips.push((at, format!("only a cell of code can have the markers of a solution; for a solution in prose, {HOW_TO_HIDE}")));
        }
    }

    for fence in
        fences(text).into_iter().filter(|fence| !["markdown", "md"].contains(&&*fence.language()))
    {
        let code = &text[fence.inside.clone()];
        slips.extend(
            in_code(code, is_strict)
                .into_iter()
                .map(|(at, sentence)| (fence.inside.start + at, sentence)),
        );
        let has_options = is_strict
            && regex!(r"(?im)^\W*\|\s*([\w-]+)\s*[:=](.*)|^:([\w-]+):(.*)")
                .captures_iter(&fence.code)
                .any(|it| {
                    let [key, value] = [it.get(1).or(it.get(3)), it.get(2).or(it.get(4))]
                        .map(|part| part.map_or("", |it| it.as_str()));
                    is_hiding_option(key, value)
                });
        if has_options || tags::suggests_hiding(&fence.info) || fence.info.starts_with("{only}") {
            slips.push((
                fence.range.start,
                format!("a listing is published whatever its options say; {HOW_TO_HIDE}"),
            ));
        } else if is_strict && solutions::in_file(code) {
            slips.push((fence.range.start, format!("only a cell that runs can have the markers of a solution; for a listing, {HOW_TO_HIDE}")));
        }
    }
    slips
}

/// Quarto and MyST read the first cell of a notebook as front matter.
fn in_front_matter(text: &str) -> Vec<Slip> {
    let (starts, lines): (Vec<usize>, Vec<&str>) = lines(text).unzip();
    let Some(front) = FrontMatter::of(&lines) else { return vec![] };
    let hiding = front.entries().into_iter().filter(|it| is_hiding_option(&it.key, &it.written));
    let slip = |it: yaml::Entry| {
        (
            starts[front.start + it.line],
            format!(
                "Pillars does not read `{}`; give single cells a tag such as `remove-input`, and {HOW_TO_DRAFT}",
                it.key
            ),
        )
    };
    hiding.map(slip).collect()
}
