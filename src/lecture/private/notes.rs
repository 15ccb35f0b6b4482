//! Finds the words with which a private note begins, in whatever way they are set and even if they are misspelt.
//!
//! A line is first reduced to its *shape*, with one symbol for each word and sign. "**Privat notes:** ask" has the shape
//! `**PN:**w`. The patterns then need to know neither spellings nor HTML.
//!
//! | symbol | stands for |
//! |---|---|
//! | `P`, `p` | "Private" and "private" |
//! | `N` | "note" or "notes" |
//! | `O` | a word that says whose the notes are |
//! | `R` | a preposition |
//! | `w` | any other word |
//! | `#`, `*`, `\|` | what begins or ends a heading, an emphasis, and an item of a list or a table |

use std::ops::Range;
use std::sync::LazyLock;

use regex_lite::Regex;

use super::without_passages_in_comments;
use crate::markdown::{fences, heading_levels, lines};
use crate::rust;
use crate::similarity::resembles;

/// The level of a note that does not begin with a heading. Every heading is above it.
pub const NO_HEADING: usize = 7;

const OWNERS: [&str; 10] = [
    "my",
    "our",
    "own",
    "speaker",
    "lecturer",
    "instructor",
    "teacher",
    "teaching",
    "lecture",
    "presenter",
];
const PREPOSITIONS: [&str; 5] = ["about", "for", "from", "on", "to"];
/// These resemble "private" or "notes", but are words in their own right.
const OTHER_WORDS: [&str; 10] =
    ["pirate", "primate", "node", "nodes", "vote", "votes", "not", "none", "notice", "notices"];

/// In this order, each is replaced by its sign. Code and links only quote a marker.
static MARKUP: LazyLock<Vec<(Regex, char)>> = LazyLock::new(|| {
    let patterns = [
        (r"``.+?``|`[^`]+`|<code>.*?</code>|\[[^\]]*\]\([^)]*\)|https?://\S+", 'w'),
        (
            r"</?(?:h\d|summary)\b[^>]*>|<!--|-->|[`~:]\{\w+\}|\[!(?:note|tip|warning|important|caution)\]",
            '#',
        ),
        (r"</?(?:b|strong|i|em|u|mark)\b[^>]*>|_", '*'),
        (r"</?(?:li|td|th)\b[^>]*>|^[>\s]*(?:[-+*]|\d+[.)])\s", '|'),
        (r"</?(?:br|p|div)\b[^>]*>", '.'),
        ("</?[a-z][^>]*>|&#?\\w+;|[\u{200b}\u{feff}]", ' '),
        (r"\s-+\s|[–—]", ':'),
    ];
    patterns
        .into_iter()
        .map(|(pattern, sign)| (compiled(&format!("(?i){pattern}")), sign))
        .collect()
});

/// The shapes of a line with a marker. In each, the first group begins where the note does.
static MARKERS: LazyLock<Vec<Regex>> = LazyLock::new(|| {
    const SIGNS: &str = "[^A-Za-z]*";
    // "Private notes" or "Notes (private)" before `next`, or "Notes, private" at the end of the line.
    let label = |next: &str| {
        format!(r"O{{0,2}}(?:(?:[Pp][-*]*O?N|N\**[(\[][Pp][)\]]){next}|N[:,]?[Pp][*#:]*$)")
    };
    let patterns = [
        // A line that begins with the label, unless a sentence goes on: "Private notes are left out."
        format!("^({SIGNS}{})", label("(?:[^PpNOw]|$)")),
        // A line that is as short as a heading: "Private notes week 3", "Private exam notes", "Exam notes (private)".
        format!(r"^({SIGNS}(?:PNw{{1,2}}[^A-Za-z.]*$|(?:PwN|w{{1,2}}N\([Pp]\))(?::|\*|{SIGNS}$)))"),
        // An emphasised line that begins with the label, or a heading that begins or ends with it.
        format!(r"^({SIGNS}\*{})", label("")),
        format!("(#{SIGNS}{})", label("")),
        format!(r"^({SIGNS}#.*[:(\[]{})", label(&format!("{SIGNS}$"))),
        // Within a line, a label before a colon, or an emphasised one between two sentences.
        format!("(?:^|[^A-Za-z])({})", label(r"\**:")),
        r"(P[-*]*O?N\**:)".to_owned(),
        format!(r"[.!?|](\*+{})", label(r"\.?\*")),
    ];
    patterns.iter().map(|pattern| compiled(pattern)).collect()
});

fn compiled(pattern: &str) -> Regex {
    Regex::new(pattern).expect("the pattern is valid")
}

/// Where the first private note begins in Markdown, outside its fenced code.
pub fn in_prose(text: &str) -> Option<usize> {
    if !says_private(text) {
        return None;
    }
    let text = &without_passages_in_comments(text);
    prose_lines(text).into_iter().find_map(|(start, line)| {
        // A sentence may be wrapped just before the words "private notes".
        let above = text[..start].trim_suffix("\n").trim_suffix("\r").trim_end_matches(' ');
        let goes_on = above.ends_with(|c: char| c.is_alphanumeric() || c == ',')
            && regex!("^[a-z][^:]*[.,]").is_match(line);
        let before = if goes_on { "w " } else { "" };
        Some(start + in_line(&format!("{before}{line}"), false)?.saturating_sub(before.len()))
    })
}

/// Where the first private note begins in Rust: in a comment, or at a heading in a cell of the wrong type.
pub fn in_code(code: &str) -> Option<usize> {
    if !says_private(code) {
        return None;
    }
    first_among(code, rust::remarks(code))
}

pub fn first_among(code: &str, remarks: Vec<Range<usize>>) -> Option<usize> {
    let has_marker = |remark: &Range<usize>| {
        code[remark.clone()].lines().any(|line| in_line(line, true).is_some())
    };
    remarks.into_iter().find(has_marker).map(|remark| remark.start)
}

/// The lines outside fenced code, with their places.
pub fn prose_lines(text: &str) -> Vec<(usize, &str)> {
    // A fence that is never closed is a slip. After it, nobody can tell what is code, so no fence hides a marker.
    let closed = fences(text).into_iter().take_while(|fence| fence.is_closed);
    // The book shows a block such as ```{note} as prose.
    let is_directive = |info: &str| info.starts_with('{') && !info.starts_with("{code");
    let code =
        Vec::from_iter(closed.filter(|fence| !is_directive(&fence.info)).map(|fence| fence.range));

    let is_code = |(start, line): &(usize, &str)| {
        code.iter().any(|it| it.start <= start + line.len() && *start < it.end)
    };
    lines(text).filter(|line| !line.1.is_empty() && !is_code(line)).collect()
}

/// Where the marker begins. In code, "private" alone is an ordinary comment.
pub fn in_line(line: &str, is_code: bool) -> Option<usize> {
    if !says_private(line) {
        return None;
    }

    // The line keeps its length, so that a place in it is a place in the original.
    let (mut line, mut markup) = (line.to_owned(), vec![]);
    for (pattern, sign) in MARKUP.iter() {
        for place in Vec::from_iter(pattern.find_iter(&line).map(|found| found.range())) {
            line.replace_range(place.clone(), &format!("{sign:^width$}", width = place.len()));
            markup.push(place);
        }
    }
    let (ends, shape) = shape_of(&line);

    // Lists and tables are exempt, because they often contrast "Private" with "Public".
    if !is_code
        && regex!(r"^[^A-Za-z|]*(?:P[^A-Za-z]*$|p[*#)\]]*$|[Pp]\**:|P[.!]\*)").is_match(&shape)
    {
        return Some(0);
    }
    let start =
        MARKERS.iter().filter_map(|marker| Some(marker.captures(&shape)?.get(1)?.start())).min()?;

    // The note takes the signs before its label with it. No tag or link is cut in two.
    let before = shape[..start].trim_end_matches(['#', '*', '(', '[', '|']);
    let place = if before.contains(char::is_alphabetic) { ends[before.len() - 1] } else { 0 };
    markup
        .iter()
        .filter(|it| it.start < place && place < it.end)
        .map(|it| it.end)
        .max()
        .or(Some(place))
}

/// The symbols of a line, and where the word or the sign of each one ends.
fn shape_of(line: &str) -> (Vec<usize>, String) {
    let (mut ends, mut shape, mut rest) = (vec![], String::new(), line.trim_start());
    while let Some(sign) = rest.chars().next() {
        let after_word = rest.trim_start_matches(char::is_alphabetic);
        if after_word.len() < rest.len() {
            shape.push_str(symbols(&rest[..rest.len() - after_word.len()]));
            rest = after_word.trim_prefix("'s").trim_prefix("’s");
        } else {
            shape.push(if sign.is_ascii() { sign } else { '~' });
            rest = &rest[sign.len_utf8()..];
        }
        ends.resize(shape.len(), line.len() - rest.len());
        rest = rest.trim_start();
    }
    (ends, shape)
}

fn symbols(word: &str) -> &'static str {
    let (plain, is_lower) = (word.to_lowercase(), word.starts_with(char::is_lowercase));
    match plain.as_str() {
        word if OTHER_WORDS.contains(&word) => "w",
        word if OWNERS.contains(&word.trim_suffix("s")) => "O",
        word if resembles(word, "privatenotes", 0.85) => {
            if is_lower {
                "pN"
            } else {
                "PN"
            }
        }
        // A longer word, such as "predicate", is no slip of the pen.
        word if word == "priv" || word.len() <= 8 && resembles(word, "private", 0.75) => {
            if is_lower { "p" } else { "P" }
        }
        word if resembles(word, "note", 0.75) || resembles(word, "notes", 0.75) => "N",
        word if PREPOSITIONS.contains(&word) => "R",
        _ => "w",
    }
}

/// Every marker has this word. Few texts do, so most need no closer look.
fn says_private(text: &str) -> bool {
    let may_be_it = |word: &str| {
        let letters =
            word.bytes().filter(|letter| b"private".contains(&letter.to_ascii_lowercase())).count();
        letters >= 4 && word.len() <= 16 && (letters >= 7 || word.len() <= letters + 2)
    };
    text.split(|c: char| !c.is_alphabetic())
        .any(|word| may_be_it(word) && symbols(word).starts_with(['P', 'p']))
}

/// Whether a note has no words but those of its marker.
pub fn is_only_label(note: &str) -> bool {
    !shape_of(&regex!(r"</?[a-zA-Z][^>]*>|&\w+;").replace_all(note, " ")).1.contains('w')
}

/// Whether a note begins in one of the ways that the manual shows.
pub fn is_usual(note: &str) -> bool {
    regex!(r"^(?i)(?://+|/\*+)?[#*\s]*private notes?[* ]*([:.]|\r?\n|$)").is_match(note)
}

/// The level of the heading with which a note begins.
pub fn level(text: &str, start: usize) -> usize {
    let line_start = text[..start].rfind('\n').map_or(0, |at| at + 1);
    let line = text[line_start..].lines().next().unwrap_or_default();
    let parsed = heading_levels(text)
        .into_iter()
        .find(|(at, _)| (line_start..=line_start + line.len()).contains(at));
    let typed = || {
        let found = regex!(r"(?i)^[>\s]*(#{1,6})|<h([1-6])").captures(line)?;
        found.get(1).map(|signs| signs.len()).or_else(|| found.get(2)?.as_str().parse().ok())
    };
    parsed.map(|(_, level)| level).or_else(typed).unwrap_or(NO_HEADING)
}
