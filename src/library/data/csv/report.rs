//! What the reader tells the user: how it has read a file, or why it has not.

use super::body::{Body, Lines, Misfit, Rules};
use super::dialect::{Dialect, Fault};
use super::footer::is_total;
use super::layout::COMMENTS;
use super::options::CsvFile;
use super::sniff::Undecided;
use crate::cells::is_missing;
use crate::counted;
use crate::notation::{Ambiguous, Notation};
use crate::numbers::Mark;
use crate::times::Order;
use crate::typed::is_value;
use crate::{Columns, Reading, Values, limits};

/// The guesses, the lines that were skipped, and the warnings.
pub struct Report {
    guesses: Vec<String>,
    skipped: Vec<String>,
    remarks: Vec<String>,
    warnings: Vec<String>,
}

impl Report {
    pub fn new(dialect: Dialect, lines_above: usize, has_header: bool) -> Self {
        let mut guesses = vec![match dialect.separator {
            Some(separator) => format!("{} between fields", plural(separator)),
            None => "one column".to_owned(),
        }];
        guesses.extend(match dialect.quote {
            Some(b'"') => None,
            Some(quote) => Some(format!("{} as quote", char::from(quote))),
            None => Some("no quotes".to_owned()),
        });
        guesses.extend(dialect.backslash.then(|| "backslash escapes".to_owned()));
        guesses.push(match has_header {
            true => format!("names in line {}", lines_above + 1),
            false => "no header".to_owned(),
        });
        let titles =
            (lines_above > 0).then(|| format!("{} above the table", counted(lines_above, "line")));
        Self { guesses, skipped: titles.into_iter().collect(), remarks: vec![], warnings: vec![] }
    }

    pub fn add_units(&mut self, line: usize, text: &str) {
        self.skipped.push(format!("the units `{}` in line {line}", excerpt(text)));
    }

    pub fn add_second_header(&mut self, file: &CsvFile, line: usize, text: &str) {
        self.warnings.push(format!(
            "Line {line}, `{}`, has only texts where the other rows have values, so these columns are text. If it has \
             units or names, delete it, or make it the header with {}.",
            excerpt(text),
            with(file, &format!("skip_lines({})", line - 1))
        ));
    }

    pub fn add_footer(&mut self, line: usize, label: &str) {
        let shown = excerpt(label);
        match is_total(label) || label.starts_with('(') {
            true => self.skipped.push(format!("`{shown}` in line {line}")),
            false => self.warnings.push(format!(
                "Left out line {line}: `{shown}` seems to be a remark below the table. The option `all_rows` of `CsvFile` keeps it."
            )),
        }
    }

    pub fn add_cut(&mut self, line: usize) {
        self.warnings.push(format!(
            "Left out line {line}: it lacks fields and a line break, so it seems to be cut off. The option `all_rows` of `CsvFile` keeps it."
        ));
    }

    pub fn add_rows(&mut self, body: &Body) {
        for (lines, what) in [
            (body.comments, "comment"),
            (body.headers, "repeated header"),
            (body.banners, "repeated title"),
        ] {
            self.skipped.extend((lines.count > 0).then(|| located(lines, what)));
        }
        if body.short.count > 0 {
            let rows = located(body.short, "row");
            self.warnings.push(format!(
                "The last fields are absent from {rows}; they count as missing values."
            ));
        }
    }

    pub fn add_columns(&mut self, columns: &Columns, notations: &[Notation], body: &Body) {
        let typed = || columns.iter().map(|(_, values)| values).zip(notations);
        let mut values =
            typed().filter(|(values, _)| !matches!(values, Values::Texts(_) | Values::Times(_)));
        if values.any(|(_, notation)| notation.mark == Some(Mark::Comma)) {
            self.guesses.push("decimal commas".to_owned());
        }
        let mut dates = typed().filter(|(values, _)| matches!(values, Values::Times(_)));
        self.guesses.extend(dates.find_map(|(_, notation)| match notation.order? {
            Order::Day => Some("day before month".to_owned()),
            Order::Month => Some("month before day".to_owned()),
            Order::Year => Some("year first".to_owned()),
        }));
        // A few texts turn a whole column of numbers or dates into text.
        let mixed = columns.iter().find_map(|(name, values)| {
            let Values::Texts(texts) = values else { return None };
            let present = || texts.iter().enumerate().filter(|(_, cell)| !is_missing(cell));
            let (all, valid) =
                (present().take(100), present().take(100).filter(|it| is_value(it.1)));
            (2 * valid.count() > all.count()).then_some(())?;
            let (row, cell) = present().find(|(_, cell)| !is_value(cell))?;
            Some(format!(
                "`{name}` is text because of `{}` in line {}",
                excerpt(cell),
                body.line(row)
            ))
        });
        self.remarks.extend(mixed);
    }

    pub fn finish(mut self, storage: &str, columns: Columns) -> Reading {
        if !self.skipped.is_empty() {
            self.remarks.insert(0, format!("skipped {}", self.skipped.join(", ")));
        }
        self.remarks.insert(0, format!("Read as {storage}: {}", self.guesses.join(", ")));
        let how = self.remarks.join("; ") + ".";
        Reading { columns, how, warnings: self.warnings, resolution: None }
    }
}

fn located(lines: Lines, what: &str) -> String {
    let from = if lines.count == 1 { "" } else { "the first in " };
    format!("{} ({from}line {})", counted(lines.count, what), lines.first)
}

fn plural(separator: u8) -> String {
    match separator {
        b',' => "commas".to_owned(),
        b';' => "semicolons".to_owned(),
        b'\t' => "tabs".to_owned(),
        b' ' => "spaces".to_owned(),
        other => format!("`{}`", char::from(other).escape_debug()),
    }
}

/// The beginning of a text, on one line.
fn excerpt(text: &str) -> String {
    let line = text.trim().lines().next().unwrap_or_default();
    let end = line.floor_char_boundary(60);
    format!("{}{}", &line[..end], if end < line.len() { "…" } else { "" })
}

/// The code that reads the file with one more option.
fn with(file: &CsvFile, option: &str) -> String {
    format!("`CsvFile::new({:?}).{option}.read()?`", file.path.display().to_string())
}

/// The first alternative of some advice, if the file is a log. The reader of logs would send any other file back here.
fn as_log(file: &CsvFile) -> &'static str {
    if crate::logs::is_log(&file.path) { "read this log with `Table::read_log`, or " } else { "" }
}

pub fn undecided(file: &CsvFile, undecided: Undecided) -> String {
    match undecided {
        Undecided::Empty => "is empty".to_owned(),
        Undecided::Nothing => format!(
            "no separator splits its lines into a table: {}name the separator, as in {}, or keep the lines whole \
             with `one_column().without_header()`",
            as_log(file),
            with(file, "separator(' ')")
        ),
        Undecided::Comments => format!(
            "its first {COMMENTS} lines begin with `#`: give the number of lines above the table, as in {}",
            with(file, "skip_lines(0)")
        ),
        Undecided::Between(one, other) => format!(
            "{} and {} both split its lines into a table: write {}, or `separator({:?})`",
            plural(one),
            plural(other),
            with(file, &format!("separator({:?})", char::from(one))),
            char::from(other)
        ),
    }
}

pub fn unclear_header(file: &CsvFile, line: usize, text: &str) -> String {
    format!(
        "line {line}, `{}`, can be a header or data: write {}, or `without_header`",
        excerpt(text),
        with(file, "with_header()")
    )
}

pub fn unaligned(file: &CsvFile, line: usize) -> String {
    format!(
        "line {line} has fewer fields than the others, and spaces do not show which one is missing: write `-` in its \
         place, or {} if it is the last",
        with(file, "separator(' ')")
    )
}

pub fn ambiguous(file: &CsvFile, name: &str, line: usize, value: &Ambiguous) -> String {
    format!(
        "`{}` in the column `{name}` (line {line}) can mean {}: write {}, or `{}`",
        value.cell,
        value.meanings,
        with(file, &format!("{}()", value.options[0])),
        value.options[1..].join("`, or `")
    )
}

pub fn misfit(file: &CsvFile, line: usize, misfit: &Misfit, rules: &Rules) -> String {
    let unquoted = with(file, "without_quotes()");
    match misfit {
        Misfit::Fault(Fault::Unclosed | Fault::Misplaced) => format!(
            "the text in quotes that starts in line {line} has no end: add the closing quote and double each quote \
             within it, or write {unquoted}"
        ),
        Misfit::Fault(Fault::Backslash) => format!(
            "line {line} has a backslash before a quote: write {}, or double each quote within a text",
            with(file, "backslash_escapes()")
        ),
        Misfit::Fault(Fault::TooManyFields) => format!(
            "line {line} has more than {} fields, which is the limit; save the table with rows and columns exchanged",
            limits::COLUMNS
        ),
        Misfit::Fields(fields) => format!(
            "line {line} has {fields} fields, but the table has {}; {}put a text that contains {} in quotes and double \
             each quote within it, or set `separator` or `skip_lines` of `CsvFile`, or keep the lines whole with \
             `one_column().without_header()`",
            counted(rules.width, "column"),
            as_log(file),
            plural(rules.dialect.separator.unwrap_or(b','))
        ),
        Misfit::Redeclared => format!(
            "line {line} declares other fields than the header, so a second table begins there: split the file \
             above that line, or read the second table with {}",
            with(file, &format!("skip_lines({})", line - 1))
        ),
        Misfit::Swallows => format!(
            "the quote in line {line} can join several lines or be part of the text: write {unquoted}, or `quote('\"')`"
        ),
        Misfit::TooLong => format!(
            "the text in quotes that starts in line {line} has no end within {} MiB, which is the limit: add the \
             closing quote, or write {unquoted}",
            limits::LINE >> 20
        ),
        Misfit::TooSparse => format!(
            "the rows up to line {line} lack nearly all of the {} fields, which is beyond the limit for absent fields: \
             write a separator for each field, or check the header",
            rules.width
        ),
    }
}
