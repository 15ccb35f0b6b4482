//! The lines of code that a slide shows.

use std::ops::Range;

use crate::Result;

const LINES_AROUND_EDIT: usize = 5;

pub fn line_with(text: &str, lines: &[&str], start: usize) -> Result<usize> {
    match lines.iter().skip(start).position(|line| line.contains(text)) {
        Some(offset) => Ok(start + offset),
        None => refuse!("no line contains `{text}`; correct the text that the slide looks for"),
    }
}

/// The lines from the one with the first of the `bounds` to the one with the second, or else to the end of its block of
/// formatted code.
pub fn span(lines: &[&str], bounds: &[String]) -> Result<Range<usize>> {
    let start = line_with(&bounds[0], lines, 0)?;
    if let Some(last) = bounds.get(1) {
        return Ok(start..line_with(last, lines, start)? + 1);
    }

    let depth = |line: &str| line.len() - line.trim_start().len();
    let begins =
        |line: &str, words: &[&str]| words.iter().any(|word| line.trim_start().starts_with(word));
    let mut end = start;
    for (at, line) in
        lines.iter().enumerate().skip(start + 1).filter(|(_, line)| !line.trim().is_empty())
    {
        let goes_on = begins(lines[end], &["//", "#["])
            || begins(line, &["{", "}", ")", "]", "else", "where"]);
        if depth(line) < depth(lines[start]) || depth(line) == depth(lines[start]) && !goes_on {
            break;
        }
        end = at;
    }
    Ok(start..end + 1)
}

/// The lines without the indentation that they have in common.
pub fn dedented(lines: &[&str]) -> String {
    let depths = lines
        .iter()
        .filter(|line| !line.trim().is_empty())
        .map(|line| line.len() - line.trim_start_matches([' ', '\t']).len());
    let margin = depths.min().unwrap_or_default();
    Vec::from_iter(
        lines.iter().map(|line| if line.trim().is_empty() { "" } else { &line[margin..] }),
    )
    .join("\n")
}

/// The old lines and the new ones, each after its sign and a space: within the bounds, or else with some lines around them.
pub fn edited(before: &str, after: &str, bounds: &[String]) -> Result<Vec<String>> {
    let [old, new] = [before, after].map(|code| Vec::from_iter(code.lines()));
    let mut lines = difflib::differ::Differ::new().compare(&old, &new);
    // Of a deleted statement, a comment may be left.
    let has_code = |line: &str| !line.split("//").next().unwrap_or_default().trim().is_empty();
    lines.retain(|line| {
        line.starts_with([' ', '-']) || line.strip_prefix('+').is_some_and(has_code)
    });

    let is_changed = |line: &String| !line.starts_with(' ');
    let shown = match bounds {
        [] => {
            let (first, last) =
                (lines.iter().position(is_changed), lines.iter().rposition(is_changed));
            first.unwrap_or(0).saturating_sub(LINES_AROUND_EDIT)
                ..lines.len().min(last.unwrap_or(0) + LINES_AROUND_EDIT + 1)
        }
        _ => span(&Vec::from_iter(lines.iter().map(|line| &line[2..])), bounds)?,
    };
    let lines = Vec::from_iter(lines.drain(shown).skip_while(|line| line.trim().is_empty()));
    if !lines.iter().any(is_changed) {
        refuse!("the edit changes none of the lines that are shown; correct \"from\" and \"to\"");
    }
    Ok(lines)
}
