//! Renders a compiler error with the source lines of cells. Only spans inside cells are shown, because generated code and
//! the library's sources mean nothing to the user.

use crate::compiler::CRATE_PREFIX;
use crate::compiler::diagnostic::{self, Diagnostic};
use crate::lines::{Lines, Place};
use annotate_snippets::{AnnotationKind, Group, Level, Patch, Renderer, Snippet};
use pillars_jupyter::{Cell, Underline};
use std::collections::BTreeMap;
use std::ops::Range;

/// A place in a cell that an error points at.
struct Span<'a> {
    /// Its first line, which tells the cell or the file.
    place: Place,
    /// Zero-based lines and columns of its first and last character.
    start: (usize, usize),
    end: (usize, usize),
    /// The source lines that the span covers, as they were compiled.
    text: BTreeMap<usize, &'a str>,
    label: Option<&'a str>,
    is_primary: bool,
    replacement: Option<&'a str>,
}

/// The compiler names `Some` and the like by their path in the prelude of cells.
const PRELUDE: &str = "pillars::scope::";

/// The error without that path, in its message as well as in its labels, notes and suggestions.
fn without_prelude(report: &Diagnostic) -> Diagnostic {
    let json = serde_json::to_string(report).unwrap_or_default().replace(PRELUDE, "");
    serde_json::from_str(&json).unwrap_or_else(|_| report.clone())
}

/// The error in one line: its message, its code and its place.
pub fn headline(report: &Diagnostic, lines: &Lines) -> String {
    let mut headline = report.message.lines().next().unwrap_or_default().replace(PRELUDE, "");
    headline.extend(report.code.as_ref().map(|it| format!(" [{}]", it.code)));
    let spans = spans(report, lines);
    let first = spans.iter().find(|span| span.is_primary).or(spans.first());
    headline.extend(first.map(|Span { place, start: (_, column), .. }| match place {
        Place::Cell(..) => format!(" ({place})"),
        Place::Loaded(_) => format!(" ({}:{}:{})", place.name(), place.line(), column + 1),
    }));
    headline
}

/// The error as text, as rustc would write it for the cell.
pub fn rendered(report: &Diagnostic, lines: &Lines, cell: &Cell) -> String {
    let report = &without_prelude(report);
    let mut title = Level::ERROR.primary_title(&report.message);
    if let Some(code) = &report.code {
        title = title.id(&code.code);
    }
    let spans = spans(report, lines);
    let mut main = annotated(Group::with_title(title), &spans, cell);
    let mut groups = vec![];
    for child in report.children.iter().filter(|child| report.prints(child)) {
        let (text, is_help) = (child.message.as_str(), child.level == diagnostic::Level::Help);
        let is_of_generated = ["pillars::cell", "evcxr"].iter().any(|it| text.contains(it));
        if is_of_generated || is_help && super::advice::overrules(report, text) {
            continue;
        }
        let level = if is_help { Level::HELP } else { Level::NOTE };
        let own = self::spans(child, lines);
        match own.iter().any(|span| span.replacement.is_some()) {
            _ if child.spans.is_empty() => main = main.element(level.message(text)),
            true => groups.push(proposed(text, &own, cell)),
            false if !own.is_empty() => {
                groups.push(annotated(Group::with_title(level.secondary_title(text)), &own, cell));
            }
            false => groups.extend(imports(child, text)),
        }
    }
    groups.insert(0, main);
    let text = Renderer::plain().render(&groups);
    text.trim_end().lines().map(|line| with_words(line) + "\n").collect()
}

/// The place of an error in the cell, if it has one there, with the compiler's words.
pub fn underline(report: &Diagnostic, lines: &Lines, cell: &Cell) -> Option<Underline> {
    let report = &without_prelude(report);
    let span = spans(report, lines).into_iter().find(|it| {
        it.is_primary && matches!(it.place, Place::Cell(number, _) if number == cell.number)
    })?;
    let Range { start, end } = Source::new(&[&span], cell).range(&span);
    let [from, to] = [start, end].map(|offset| {
        let before = &cell.code[..offset];
        (
            before.matches('\n').count(),
            before.rsplit('\n').next().unwrap_or_default().encode_utf16().count(),
        )
    });

    let label =
        span.label.filter(|it| !it.starts_with("not found") && !report.message.contains(it));
    let message = label.map_or(report.message.clone(), |it| format!("{}: {it}", report.message));
    let helps = report
        .children
        .iter()
        .filter(|it| it.level == diagnostic::Level::Help && report.prints(it))
        .filter(|it| !super::advice::overrules(report, &it.message));
    let help = helps.take(1).map(|help| {
        match help.suggestions().map(str::trim).find(|it| !it.is_empty()) {
            Some(code) => format!("{}: `{code}`", help.message),
            None => help.message.clone(),
        }
    });
    Some(Underline { from, to, message, help: help.collect() })
}

/// Rewrites `--> cell 3:2:7` as `--> cell 3, line 2`.
fn with_words(line: &str) -> String {
    let place = ["--> cell ", "::: cell "].iter().find_map(|sign| line.split_once(sign));
    let numbers = place.and_then(|(_, place)| place.split_once(':'));
    match numbers.and_then(|(_, rest)| Some((rest, rest.split(':').next()?))) {
        Some((rest, number)) if line.trim_start().starts_with(['-', ':']) => {
            format!("{}, line {number}", &line[..line.len() - rest.len() - 1])
        }
        _ => line.to_owned(),
    }
}

/// The places in cells that an error or a note points at.
fn spans<'a>(report: &'a Diagnostic, lines: &Lines) -> Vec<Span<'a>> {
    let found = report.spans.iter().filter_map(|span| {
        let place = Some(span.call_site()).filter(|place| lines.is_of(&place.file_name))?;
        let (first, last) = (place.line_start, place.line_end);
        let compiled = |line: usize| Some(place.text.get(line - first)?.text.as_str());
        // The last expression stands between generated lines, which a span may include.
        let own = (first..=last).filter_map(|line| Some((line, lines.place(line)?)));
        let mut own: Vec<(usize, Place)> = own.collect();
        let (begin, start) = own.first()?.clone();
        // A span may include the lines of a module's file.
        own.retain(|(_, other)| other.name() == start.name());
        let (until, end) = own.last()?.clone();
        let blanks =
            |line: usize| compiled(line).map_or(0, |text| text.len() - text.trim_start().len());
        let length = |line: usize| compiled(line).map_or(0, |text| text.trim_end().chars().count());
        let start_column = if begin == first { place.column_start - 1 } else { blanks(begin) };
        let end_column = if until == last { place.column_end - 1 } else { length(until) };
        let text = own.iter().filter_map(|(line, of)| Some((of.line() - 1, compiled(*line)?)));
        Some(Span {
            start: (start.line() - 1, start_column),
            place: start,
            end: (end.line() - 1, end_column),
            text: text.collect(),
            label: span.label.as_deref(),
            is_primary: span.is_primary,
            replacement: span.suggested_replacement.as_deref(),
        })
    });
    found.collect()
}

/// Adds the spans to the group, with one snippet for each cell or file.
fn annotated<'a>(mut group: Group<'a>, spans: &[Span<'a>], cell: &Cell) -> Group<'a> {
    let mut names: Vec<String> =
        spans.iter().filter(|it| it.is_primary).map(|it| it.place.name()).collect();
    names.extend(spans.iter().map(|span| span.place.name()));
    let mut done = vec![];
    for name in names {
        if done.contains(&name) {
            continue;
        }
        done.push(name.clone());
        let own: Vec<&Span> = spans.iter().filter(|span| span.place.name() == name).collect();
        let source = Source::new(&own, cell);
        let mut snippet =
            Snippet::source(source.text.clone()).line_start(source.first + 1).path(name);
        for span in &own {
            let kind =
                if span.is_primary { AnnotationKind::Primary } else { AnnotationKind::Context };
            snippet = snippet.annotation(kind.span(source.range(span)).label(span.label));
        }
        group = group.element(snippet);
    }
    group
}

/// Renders a change that the compiler suggests. Several replacements at the same position are alternatives.
fn proposed<'a>(text: &'a str, spans: &[Span<'a>], cell: &Cell) -> Group<'a> {
    let mut group = Group::with_title(Level::HELP.secondary_title(text));
    let is_choice = spans.len() > 1 && spans.iter().all(|span| span.start == spans[0].start);
    let changes: Vec<Vec<&Span>> = match is_choice {
        true => spans.iter().map(|span| vec![span]).collect(),
        false => vec![spans.iter().collect()],
    };
    let in_one_text = |one: &&Span, next: &&Span| one.place.name() == next.place.name();
    for change in changes.iter().flat_map(|change| change.chunk_by(in_one_text)) {
        let source = Source::new(change, cell);
        let mut snippet = Snippet::source(source.text.clone()).line_start(source.first + 1);
        if let Place::Loaded(origin) = &change[0].place {
            snippet = snippet.path(origin.of.name.clone());
        }
        for span in change {
            let replacement = span.replacement.unwrap_or_default();
            snippet = snippet.patch(Patch::new(source.range(span), replacement));
        }
        group = group.element(snippet);
    }
    group
}

/// Renders suggested imports as text only, because their spans are in generated code. Imports from the session's own crates
/// are omitted, because they refer to older definitions.
fn imports<'a>(child: &Diagnostic, text: &'a str) -> Option<Group<'a>> {
    let imports: Vec<String> = child
        .suggestions()
        .map(str::trim)
        .filter(|import| import.starts_with("use ") && !import.contains(CRATE_PREFIX))
        .map(|import| format!("`{import}`"))
        .collect();
    let title = format!("{text}: {}", imports.join(" or "));
    (!imports.is_empty()).then(|| Group::with_title(Level::HELP.secondary_title(title)))
}

/// Lines of a cell, with the byte offset of each.
struct Source {
    text: String,
    /// The zero-based number of the first line.
    first: usize,
    starts: Vec<usize>,
}

impl Source {
    /// The whole text of a loaded file or of the running cell or, for another cell, the lines that the spans contain.
    fn new(spans: &[&Span], cell: &Cell) -> Self {
        let (first, text) = match &spans[0].place {
            Place::Loaded(origin) => (0, origin.of.text.clone()),
            Place::Cell(number, _) if *number == cell.number => (0, cell.code.clone()),
            Place::Cell(..) => {
                let known: BTreeMap<usize, &str> =
                    spans.iter().flat_map(|span| span.text.clone()).collect();
                let first = known.keys().next().copied().unwrap_or_default();
                let last = known.keys().next_back().copied().unwrap_or_default();
                let line = |line| known.get(&line).copied().unwrap_or_default();
                (first, (first..=last).map(line).collect::<Vec<_>>().join("\n"))
            }
        };
        let starts = text.match_indices('\n').map(|(at, _)| at + 1);
        Self { first, starts: [0].into_iter().chain(starts).collect(), text }
    }

    fn line(&self, line: usize) -> &str {
        let start = self.starts.get(line - self.first).copied().unwrap_or(self.text.len());
        self.text[start..].lines().next().unwrap_or_default()
    }

    fn offset(&self, (line, column): (usize, usize)) -> usize {
        let start = self.starts.get(line - self.first).copied().unwrap_or(self.text.len());
        let text = self.line(line);
        start + text.char_indices().nth(column).map_or(text.len(), |(at, _)| at)
    }

    /// The byte range of a span. Imports are compiled one name per line, so their columns differ and the text is searched.
    fn range(&self, span: &Span) -> Range<usize> {
        let range = self.offset(span.start)..self.offset(span.end).max(self.offset(span.start));
        let compiled = span.text.get(&span.start.0).copied().unwrap_or_default();
        let own = self.line(span.start.0);
        if compiled.trim() == own.trim()
            || own.contains(compiled.trim())
            || span.start.0 != span.end.0
        {
            return range;
        }
        let width = span.end.1 - span.start.1;
        let word: String = compiled.chars().skip(span.start.1).take(width).collect();
        // In a multi-line import, the path before the braces may be on an earlier line.
        let before = &self.text[..self.offset((span.start.0, 0)) + own.len()];
        // Fall back to the path's last segment, because the user may have written `collections::{HashMap, HashSet}`.
        let last = word.rsplit("::").next().unwrap_or_default();
        let found =
            [&*word, last].into_iter().find_map(|word| Some((before.rfind(word)?, word.len())));
        found.map_or(range, |(at, length)| at..at + length)
    }
}
