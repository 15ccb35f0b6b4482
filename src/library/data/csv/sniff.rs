//! Chooses the dialect by one rule: each candidate reads the same sample, and the one that leaves the fewest lines
//! unexplained wins. If two explain it equally well, the file is refused.

use super::dialect::{Dialect, Field};
use super::layout::{Layout, Row};
use super::row::{filled, has_fields, has_hash, has_words_and_values, numeric_words};
use crate::typed::is_value;

/// The separators that are tried, apart from spaces and none.
const VISIBLE: [u8; 4] = *b"\t;|,";

/// The parts of a dialect that the user has named.
#[derive(Clone, Copy, Debug, Default)]
pub struct Given {
    pub separator: Option<Option<u8>>,
    pub quote: Option<Option<u8>>,
    pub backslash: Option<bool>,
}

/// Why no dialect is chosen.
pub enum Undecided {
    Empty,
    /// No separator turns the lines into a table.
    Nothing,
    Between(u8, u8),
    /// The sample has nothing but lines that begin with `#`.
    Comments,
}

/// How well a dialect explains the sample. Less is better.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Score {
    /// Titles, rows of another width, and rows in which a text still looks like several fields.
    unexplained_lines: usize,
    has_no_values: bool,
    /// The bytes in cells that are neither numbers nor dates.
    text_bytes: usize,
}

pub fn sniff(text: &str, given: Given, may_have_titles: bool) -> Result<Layout<'_>, Undecided> {
    let layouts = candidates(text, given).filter_map(|it| Layout::of(text, it, may_have_titles));
    let is_given = given.separator.is_some();
    let mut scored: Vec<(Score, Layout)> = layouts
        .filter(|layout| is_given || layout.is_declared() || is_plausible(layout))
        // Only a header can show that a date and a time share a column.
        .filter(|it| !it.dialect.joins_times || it.has_header == Some(true) && is_even(it))
        .map(|layout| (score(&layout), layout))
        .collect();
    if scored.iter().any(|(_, layout)| layout.is_declared()) {
        scored.retain(|(_, layout)| layout.is_declared());
    }
    // Spaces include tabs, and would also split the texts between them.
    if scored.iter().any(|(_, layout)| layout.dialect.separator == Some(b'\t') && is_even(layout)) {
        scored.retain(|(_, layout)| layout.dialect.separator != Some(b' '));
    }
    // The sort is stable, so the usual dialect wins a tie with one that differs only in its quotes.
    scored.sort_by_key(|(score, _)| *score);
    let mut ranked = scored.into_iter();
    let none = if text.trim().is_empty() { Undecided::Empty } else { Undecided::Nothing };
    let (best, layout) = ranked.next().ok_or(none)?;
    let visible = |layout: &Layout| layout.dialect.separator.filter(|it| VISIBLE.contains(it));
    let rival = ranked
        .filter(|(score, _)| Score { text_bytes: best.text_bytes, ..*score } == best)
        .find_map(|(_, other)| visible(&other).filter(|it| Some(*it) != visible(&layout)));
    match (visible(&layout), rival) {
        _ if may_have_titles && layout.ends_in_comments() => Err(Undecided::Comments),
        _ if !is_given && is_free_text(&layout) => Err(Undecided::Nothing),
        (Some(one), Some(other)) => Err(Undecided::Between(one, other)),
        _ => Ok(layout),
    }
}

/// The dialects whose characters occur in the text, the more usual ones first.
fn candidates(text: &str, given: Given) -> impl Iterator<Item = Dialect> {
    let occurs = |sign: &u8| text.as_bytes().contains(sign);
    let visible = VISIBLE.into_iter().filter(occurs).map(Some);
    let separators: Vec<Option<u8>> = match given.separator {
        Some(separator) => vec![separator],
        None => visible.chain(Some(b' ').filter(occurs).map(Some)).chain([None]).collect(),
    };
    let opens = |at: usize| at == 0 || !text.as_bytes()[at - 1].is_ascii_alphanumeric();
    let has_single_quotes = memchr::memchr_iter(b'\'', text.as_bytes()).any(opens);
    let quotes: Vec<Option<u8>> = match given.quote {
        Some(quote) => vec![quote],
        None => std::iter::once(b'"').chain(has_single_quotes.then_some(b'\'')).map(Some).collect(),
    };
    let escapes = move |quote: &Option<u8>| match given.backslash {
        Some(backslash) => vec![backslash],
        None if quote.is_some_and(|it| text.contains(&format!("\\{}", char::from(it)))) => {
            vec![false, true]
        }
        None => vec![false],
    };
    let quoting: Vec<(Option<u8>, bool)> =
        quotes.iter().flat_map(|quote| escapes(quote).into_iter().map(|it| (*quote, it))).collect();
    let joining = (separators.contains(&Some(b' ')) && occurs(&b':')).then_some((Some(b' '), true));
    let splitting = separators.into_iter().map(|separator| (separator, false)).chain(joining);
    splitting.flat_map(move |(separator, joins_times)| {
        let dialect =
            move |(quote, backslash)| Dialect { separator, quote, backslash, joins_times };
        quoting.clone().into_iter().map(dialect)
    })
}

/// The rows of the table, without comments and banners.
fn table<'a>(layout: &'a Layout) -> impl Iterator<Item = &'a Row<'a>> + Clone {
    let below = layout.rows[layout.first + 1..].iter();
    let first = [&layout.rows[layout.first]].into_iter();
    let banner = layout.banner();
    let is_banner = move |row: &[Field]| {
        banner.is_some_and(|it| it.iter().map(Field::cell).eq(row.iter().map(Field::cell)))
    };
    first.chain(
        below.filter(move |row| !layout.shape.is_comment(&row.fields) && !is_banner(&row.fields)),
    )
}

/// A separator must split the rows, and the name of a single column must have none. Spaces also occur in every text, so
/// their table must be even, and a single word above it is rather the name of one column.
fn is_plausible(layout: &Layout) -> bool {
    let splits = layout.shape.typed.len() > 1 || layout.width() > 1;
    match layout.dialect.separator {
        None if layout.has_header == Some(true) => {
            let name = &layout.rows[layout.first].fields[0];
            !(has_fields(name) && name.text.contains(['\t', ';', '|', ',']))
        }
        None => true,
        Some(b' ') => {
            let is_name = |above: &Row| {
                !has_hash(&above.fields)
                    && above.end == layout.rows[layout.first].begin
                    && (above.fields.len() == 1 || layout.has_header != Some(true))
            };
            splits && is_even(layout) && !layout.rows[..layout.first].first().is_some_and(is_name)
        }
        Some(_) => splits || layout.rows.iter().all(|row| row.fields.is_empty()),
    }
}

/// Whether the table has a column of values, and all its rows are equally wide, except perhaps a footer.
fn is_even(layout: &Layout) -> bool {
    let but_last = table(layout).take((table(layout).count() - 1).max(2));
    layout.shape.is_typed() && but_last.clone().all(|row| row.fields.len() == layout.width())
}

fn score(layout: &Layout) -> Score {
    let width = layout.width();
    let is_whole_text = layout.dialect.separator.is_none() && !layout.shape.is_typed();
    let is_explained = |row: &&Row| {
        let fields = &row.fields;
        fields.len() >= width.max(1)
            && filled(fields) <= width
            && !fields.iter().any(|it| has_fields(it) || is_whole_text && has_words_and_values(it))
    };
    let lines = |row: &Row| (row.end.1 - row.begin.1).max(1);
    let titles = layout.rows[..layout.first].iter().filter(|row| !has_hash(&row.fields));
    let cells = table(layout).flat_map(|row| &row.fields).map(Field::cell);
    Score {
        unexplained_lines: titles
            .chain(table(layout).filter(|row| !is_explained(row)))
            .map(lines)
            .sum(),
        has_no_values: !layout.shape.is_typed(),
        text_bytes: match layout.shape.is_typed() {
            true => cells.filter(|cell| !is_value(cell)).map(str::len).sum(),
            false => 0,
        },
    }
}

/// Whether the first row, like most others, is a line of text that the dialect has not taken apart.
fn is_free_text(layout: &Layout) -> bool {
    let most = |is_it: &dyn Fn(&[Field]) -> bool| {
        2 * table(layout).filter(|row| is_it(&row.fields)).count() > table(layout).count().max(2)
    };
    let first = &layout.rows[layout.first].fields;
    if layout.shape.is_typed() {
        // In `09:00:00,123 INFO started` the comma belongs to the time.
        let cuts_time = |row: &[Field]| match row {
            [time, rest, ..] => {
                time.text.contains(':')
                    && matches!(rest.text.as_bytes(), [b'0'..=b'9', _, _, b' ', ..])
            }
            _ => false,
        };
        return layout.dialect.separator == Some(b',') && cuts_time(first) && most(&cuts_time);
    }
    let is_loose = |row: &[Field]| row.iter().any(|it| has_fields(it) || has_words_and_values(it));
    let has_names = matches!(&first[..], [names] if !names.is_quoted && names.text.contains(' '));
    is_loose(first) && most(&is_loose)
        || has_names && most(&|row| row.iter().any(|it| numeric_words(it) > 1))
}
