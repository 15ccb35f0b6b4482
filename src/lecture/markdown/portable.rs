//! Rewrites the forms of GitHub's Markdown that Jupyter, nbconvert or Sphinx lack, so that each of them shows the same.
//!
//! These are footnotes, alerts, task lists, two ways to write a formula, prices, and links whose definitions are in
//! another cell. Rewriting the result again changes nothing.

use std::collections::BTreeMap;
use std::ops::Range;

use pulldown_cmark::{BrokenLink, Event, LinkType, Options, Parser, Tag};

use super::{Zones, escaped, fences, lines, on_one_line, parser, replaced};
use crate::cell::Cell;

/// No Markdown parser begins a formula at this sign.
pub const ENTITY: &str = "&#36;";
/// In a browser, MathJax pairs no signs that are in different elements.
const DOLLAR: &str = "<span>&#36;</span>";

pub const ALERTS: [&str; 5] = ["Note", "Tip", "Important", "Warning", "Caution"];

type Replacements = Vec<(Range<usize>, String)>;

/// What the cells of a lecture define for each other.
#[derive(Default)]
pub struct Definitions {
    /// By the name of each footnote, its number and the id of the cell that has its text.
    footnotes: BTreeMap<String, (usize, String)>,
    /// By the label of each link, its address and its title.
    links: BTreeMap<String, (String, String)>,
}

impl Definitions {
    /// As on GitHub, footnotes are numbered in the order in which they are first cited.
    pub fn of<'a>(cells: impl IntoIterator<Item = &'a Cell>) -> Self {
        let (mut definitions, mut homes, mut cited) = (Self::default(), BTreeMap::new(), vec![]);
        let mut defined = vec![];
        for cell in cells.into_iter().filter(|cell| cell.markdown().contains('[')) {
            for mark in footnotes(&cell.source) {
                if mark.is_definition {
                    homes.entry(mark.name.clone()).or_insert(&cell.id);
                }
                if mark.is_definition { &mut defined } else { &mut cited }.push(mark.name);
            }
            for (label, link) in parser(&cell.source).reference_definitions().iter() {
                let target =
                    (link.dest.to_string(), link.title.as_deref().unwrap_or_default().to_owned());
                definitions.links.entry(on_one_line(label).to_lowercase()).or_insert(target);
            }
        }

        for name in cited.into_iter().chain(defined) {
            if let Some(home) = homes.remove(&name) {
                definitions.footnotes.insert(name, (definitions.footnotes.len() + 1, home.clone()));
            }
        }
        definitions
    }

    pub fn rewrite(&self, cell: &mut Cell) {
        if cell.is_markdown() {
            let text = replaced(&cell.source, github_forms(&cell.source));
            let text = replaced(&text, self.numbered_footnotes(&text));
            cell.source = with_prices(&replaced(&text, self.inline_links(&text)), DOLLAR);
        }
    }

    /// The text of a footnote stays in its place, as a paragraph that begins with its number.
    fn numbered_footnotes(&self, text: &str) -> Replacements {
        let mut replacements = vec![];
        for Footnote { range, name, is_definition } in footnotes(text) {
            let Some((number, home)) = self.footnotes.get(&name) else { continue };
            if !is_definition {
                let mark = if home.is_empty() {
                    number.to_string()
                } else {
                    format!("[{number}](#cell-id={home})")
                };
                replacements.push((range, format!("<sup>{mark}</sup>")));
                continue;
            }

            // Its further paragraphs are indented, and would now be code.
            let below = lines(&text[range.end..]).skip(1).map(|(at, line)| (range.end + at, line));
            let own =
                below.take_while(|(_, line)| line.trim().is_empty() || line.starts_with("    "));
            replacements.extend(
                own.filter(|it| it.1.starts_with("    "))
                    .map(|(at, _)| (at..at + 4, String::new())),
            );

            let begins_paragraph = range.start == 0 || text[..range.start].ends_with("\n\n");
            replacements.push((
                range,
                format!("{}<sup>{number}</sup>", if begins_paragraph { "" } else { "\n" }),
            ));
        }
        replacements
    }

    /// Each cell is rendered by itself, so it must have the addresses of all its links.
    fn inline_links(&self, text: &str) -> Replacements {
        if self.links.is_empty() {
            return vec![];
        }
        let resolve = |link: BrokenLink| {
            let (address, title) = self.links.get(&on_one_line(&link.reference).to_lowercase())?;
            Some((address.clone().into(), title.clone().into()))
        };
        let events =
            Parser::new_with_broken_link_callback(text, Options::ENABLE_TABLES, Some(resolve));
        let formulas = Zones::of(text).formulas;

        let mut replacements = vec![];
        for (event, range) in events.into_offset_iter() {
            let Event::Start(
                Tag::Link { link_type, dest_url, title, .. }
                | Tag::Image { link_type, dest_url, title, .. },
            ) = event
            else {
                continue;
            };
            let label = match link_type {
                _ if formulas.iter().any(|it| it.contains(&range.start)) => continue,
                LinkType::ReferenceUnknown => {
                    text[..range.end].rfind('[').unwrap_or(range.end)..range.end
                }
                LinkType::CollapsedUnknown if text[range.clone()].ends_with("[]") => {
                    range.end - 2..range.end
                }
                LinkType::CollapsedUnknown => range.end..range.end + 2,
                LinkType::ShortcutUnknown => range.end..range.end,
                _ => continue,
            };
            let address = dest_url.replace(' ', "%20").replace('(', "%28").replace(')', "%29");
            let title =
                if title.is_empty() { String::new() } else { format!(" \"{}\"", escaped(&title)) };
            replacements.push((label, format!("({address}{title})")));
        }
        replacements
    }
}

/// A citation such as `[^little]`, or the beginning of its definition.
pub struct Footnote {
    pub range: Range<usize>,
    pub name: String,
    pub is_definition: bool,
}

pub fn footnotes(text: &str) -> Vec<Footnote> {
    if !text.contains("[^") {
        return vec![];
    }
    let prose = Zones::of(text).prose_of(text);
    let marks = regex!(r"(?m)\\.|^ {0,3}\[\^([^\]\s]+)\]:|\[\^([^\]\s]+)\]").captures_iter(&prose);
    let footnote = |mark: regex_lite::Captures| {
        let name = text[mark.get(1).or(mark.get(2))?.range()].to_lowercase();
        Some(Footnote { range: mark.get(0)?.range(), name, is_definition: mark.get(1).is_some() })
    };
    marks.filter_map(footnote).collect()
}

/// Alerts, task lists, and formulas that are written as code.
fn github_forms(text: &str) -> Replacements {
    let mut replacements = vec![];
    if text.contains("[!") {
        let prose = Zones::of(text).prose_of(text);
        for alert in regex!(r"(?m)^( {0,3}> ?)\[!(\w+)\][ \t\r]*$").captures_iter(&prose) {
            let Some(name) = ALERTS.iter().find(|it| it.eq_ignore_ascii_case(&alert[2])) else {
                continue;
            };
            replacements.extend(alert.get(0).map(|it| {
                (it.range(), format!("{0}**{name}**\n{1}", &alert[1], alert[1].trim_end()))
            }));
        }
    }

    if ["[ ]", "[x]", "[X]", "$`"].iter().any(|sign| text.contains(sign)) {
        for (event, range) in parser(text).into_offset_iter() {
            let is_formula =
                || text[..range.start].ends_with('$') && text[range.end..].starts_with('$');
            match event {
                Event::TaskListMarker(is_ticked) => {
                    replacements.push((range, if is_ticked { "☑" } else { "☐" }.into()))
                }
                Event::Code(formula) if is_formula() => {
                    replacements.push((range, formula.into_string()))
                }
                _ => {}
            }
        }
    }

    for fence in fences(text).into_iter().filter(|fence| fence.info == "math" && fence.is_closed) {
        let (Range { start, end }, length) = (fence.range, fence.markup.len());
        let closing = text[..end].trim_end().len() - length;
        replacements.extend([
            (start..fence.inside.start, "$$\n".into()),
            (closing..closing + length, "$$".into()),
        ]);
    }
    replacements
}

/// Replaces each dollar sign that stands before a number and begins no formula.
pub fn with_prices(text: &str, dollar: &str) -> String {
    if !text.contains('$') {
        return text.to_owned();
    }
    let prose = Zones::of(text).prose_of(text);
    let prices = regex!(r"\\.|\$\d").find_iter(&prose).filter(|it| it.as_str().starts_with('$'));
    replaced(text, prices.map(|it| (it.start()..it.start() + 1, dollar.to_owned())).collect())
}

/// One line of a lecturer's Markdown in which HTML stays text, as for the choices of a prediction.
pub fn without_html(line: &str) -> String {
    let prose = Zones::of(line);
    let kept = super::blanked(
        line,
        prose.code.iter().filter(|it| line[it.start..].starts_with('`')).chain(&prose.formulas),
        ' ',
    );
    let signs = kept.match_indices('<').map(|(at, _)| (at..at + 1, "&lt;".to_owned()));
    with_prices(&on_one_line(&replaced(line, signs.collect())), DOLLAR)
}

/// The same line as HTML. Its formulas are left to MathJax.
pub fn as_html(line: &str) -> String {
    let line = without_html(line);
    let formulas =
        Zones::of(&line).formulas.into_iter().map(|it| (it.clone(), super::literal(&line[it])));
    // With a word in front, a choice such as "1. Never" or "> 5" begins no list and no quotation.
    let paragraph = format!("x {}", replaced(&line, formulas.collect()));

    let mut html = String::new();
    pulldown_cmark::html::push_html(
        &mut html,
        Parser::new_ext(&paragraph, Options::ENABLE_STRIKETHROUGH),
    );
    html.trim_end().trim_prefix("<p>x").trim_suffix("</p>").trim().to_owned()
}
