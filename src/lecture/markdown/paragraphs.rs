//! Cuts Markdown between its lines, into the paragraphs that slides quote and that handouts move.

use std::collections::BTreeMap;
use std::ops::Range;

use super::{fences, lines};

/// A fenced block, by the indexes of its lines.
pub struct Listing {
    pub end: usize,
    pub markup: String,
    pub is_closed: bool,
}

/// The fenced blocks by their first lines, however far they are indented. Such a block may end outside the item of a list in
/// which it began, so the parser gets nothing but the fences.
pub fn listings(lines: &[&str]) -> BTreeMap<usize, Listing> {
    let only_fence = |line: &&str| {
        let line = line.trim_start();
        format!("{}\n", if line.starts_with("```") || line.starts_with("~~~") { line } else { "" })
    };
    let text: String = lines.iter().map(only_fence).collect();
    let line_ends = Vec::from_iter(text.match_indices('\n').map(|(at, _)| at));
    let index = |offset: usize| line_ends.partition_point(|end| *end < offset);

    let listing = |fence: super::Fence| {
        let end = index(fence.range.end - 1) + 1;
        (
            index(fence.range.start),
            Listing { end, markup: fence.markup, is_closed: fence.is_closed },
        )
    };
    fences(&text).into_iter().map(listing).collect()
}

/// The level and the words of the heading in the first line.
pub fn heading(text: &str) -> Option<(usize, &str)> {
    let line = text.lines().next()?;
    let rest = line.trim_start_matches('#');
    let level = line.len() - rest.len();
    ((1..=6).contains(&level) && rest.starts_with(' '))
        .then(|| (level, rest.trim_start_matches(' ')))
}

pub fn headings(text: &str) -> Vec<(usize, &str)> {
    if text.contains("# ") {
        paragraphs(text).into_iter().filter_map(heading).collect()
    } else {
        vec![]
    }
}

pub fn paragraphs(text: &str) -> Vec<&str> {
    places(text).into_iter().map(|place| &text[place]).collect()
}

/// Splits at blank lines and around headings. Fenced code, formulas and folds stay whole.
pub fn places(text: &str) -> Vec<Range<usize>> {
    let (starts, lines): (Vec<usize>, Vec<&str>) = lines(text).unzip();
    let listings = listings(&lines);
    let mut borders = vec![0];
    let (mut code_end, mut folds, mut is_formula) = (0, 0, false);

    for (index, line) in lines.iter().enumerate() {
        let (start, next) = (starts[index], starts.get(index + 1).copied().unwrap_or(text.len()));
        code_end = listings.get(&index).map_or(code_end, |listing| listing.end);
        if index < code_end {
            continue;
        }

        let is_inside = folds > 0 || is_formula;
        if !is_inside && (line.trim().is_empty() || heading(line).is_some()) {
            borders.extend([start, next]);
            continue;
        }
        if !is_inside && line.starts_with("<details") {
            borders.push(start);
        }

        let prose: String = if line.contains(['<', '$']) {
            regex!("`[^`]*`").replace_all(line, "").into()
        } else {
            continue;
        };
        folds += prose.matches("<details").count() as isize
            - prose.matches("</details>").count() as isize;
        is_formula ^= prose.matches("$$").count() % 2 == 1;
        if folds == 0 && prose.trim_end().ends_with("</details>") {
            borders.push(next);
        }
    }

    borders.push(text.len());
    let trimmed = borders
        .array_windows()
        .map(|&[start, end]| start..start + text[start..end].trim_end().len());
    trimmed.filter(|place| !place.is_empty()).collect()
}

/// A `<details>` element.
pub struct Fold<'a> {
    pub range: Range<usize>,
    pub summary: &'a str,
    pub content: &'a str,
}

impl<'a> Fold<'a> {
    /// The fold that is the whole of a paragraph.
    pub fn whole(paragraph: &'a str) -> Option<Self> {
        let inside = paragraph
            .strip_prefix("<details")?
            .split_once('>')?
            .1
            .strip_suffix("</details>")?
            .trim_start();
        let summarised =
            || inside.strip_prefix("<summary")?.split_once('>')?.1.split_once("</summary>");
        let (summary, content) = summarised().unwrap_or(("", inside));
        Some(Self { range: 0..paragraph.len(), summary, content })
    }

    /// The outermost folds of a paragraph.
    pub fn all(paragraph: &'a str) -> Vec<Self> {
        if !paragraph.contains("<details") {
            return vec![];
        }
        let prose = super::Zones::of(paragraph).outside_code(paragraph);
        let (mut found, mut starts) = (vec![], vec![]);
        for tag in regex!("<details|</details>").find_iter(&prose) {
            if tag.as_str() == "<details" {
                starts.push(tag.start());
            } else if let Some(start) = starts.pop().filter(|_| starts.is_empty()) {
                let range = start..tag.end();
                found.extend(
                    Self::whole(&paragraph[range.clone()]).map(|fold| Self { range, ..fold }),
                );
            }
        }
        found
    }
}
