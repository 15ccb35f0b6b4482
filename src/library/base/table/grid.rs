//! Renders a table as plain text and as HTML. The HTML survives the front ends' sanitisers, and is readable in light
//! and dark themes.

use super::{Table, Value};
use crate::text::content;
use pillars_core::number::{common_places, grouped, significant, thousands};

/// A style that shrinks tables on a phone, so that their last columns stay on the screen. Text keeps its distance
/// from numbers to its left.
const NARROW: &str = "<style>@media(max-width:520px){.pillars-table{font-size:80%!important}\
                      .pillars-table :is(td,th){padding:.15em .35em!important}\
                      .pillars-table [style*=right]+[style*=left]{padding-left:1em!important}}</style>";

/// A hint above a table that is still too wide for a phone, and the number of characters from which it is given. Such a
/// table scrolls anyway, so its row headers get room for several words on a line.
const SCROLLS: &str = "<style>@media(max-width:520px){.pillars-scrolls::before{content:\"↔ scroll to see the whole \
                       table\";font-size:80%;opacity:.7}.pillars-scrolls+table [scope=row]{min-width:8em}}</style>\
                       <div class=\"pillars-scrolls\"></div>";
const PHONE: usize = 36;

/// The formatted cells of a table, up to its row limit.
pub(super) struct Grid {
    caption: String,
    columns: Vec<Shown>,
    rows: usize,
    /// The lines below the table.
    notes: Vec<String>,
}

struct Shown {
    name: String,
    numeric: bool,
    cells: Vec<String>,
}

impl Grid {
    /// Formats the rows that the table shows.
    pub(super) fn of(table: &Table) -> Self {
        let all = table.rows();
        let rows = all.min(table.limit);
        let mut before = None;
        let columns = table.columns.iter().map(|(name, column)| {
            let values: Vec<Value> = (0..rows).map(|row| column.value(row)).collect();
            // A `±` column uses the same number of decimal places as the mean to its left.
            let places = before.filter(|_| name.starts_with('±'));
            let places = places.or_else(|| common_places(&floats(&values), table.digits));
            before = places;
            let numeric = column.is_numeric();
            let mut cells = cells(&values, numeric, places, table.digits);
            if name.starts_with('±') {
                keep_bounds(&mut cells, &values);
            }
            Shown { name: name.clone(), numeric, cells }
        });
        let left_out = (all > rows)
            .then(|| format!("… {} of {} rows left out", grouped(all - rows), grouped(all)));
        Self {
            caption: table.caption.clone(),
            columns: columns.collect(),
            rows,
            notes: left_out.into_iter().chain(table.notes.iter().cloned()).collect(),
        }
    }

    pub(super) fn html(&self) -> String {
        let least: usize = self.columns.iter().map(|column| column.least_width() + 1).sum();
        let hint = if least > PHONE { SCROLLS } else { "" };
        let mut html = format!(
            "{NARROW}{hint}<table class=\"pillars-table\" style=\"border-collapse:collapse\">\n"
        );
        if !self.caption.is_empty() {
            html += &format!(
                "<caption style=\"caption-side:top;text-align:left;font-weight:bold;\
                 padding:0 0 .4em\">{}</caption>\n",
                content(&self.caption)
            );
        }
        html += "<thead><tr style=\"border-bottom:1px solid #888\">";
        for column in &self.columns {
            html += &format!(
                "<th scope=\"col\" style=\"{}\">{}</th>",
                column.style(),
                content(&column.name)
            );
        }
        html += "</tr></thead>\n<tbody>\n";
        for row in 0..self.rows {
            html += "<tr>";
            for (i, column) in self.columns.iter().enumerate() {
                let cell = &column.cells[row];
                let is_unbroken = !column.numeric && is_quantity(cell);
                let breaks = if is_unbroken { ";white-space:nowrap" } else { "" };
                let (text, style) = (content(cell), column.style().to_owned() + breaks);
                html += &match (i, column.numeric) {
                    // If the first column contains text, its cells are the row headers.
                    (0, false) => format!(
                        "<th scope=\"row\" style=\"{style};font-weight:normal\">{text}</th>"
                    ),
                    _ => format!("<td style=\"{style}\">{text}</td>"),
                };
            }
            html += "</tr>\n";
        }
        html += "</tbody>\n";
        if !self.notes.is_empty() {
            let note = self.notes.iter().map(|note| content(note)).collect::<Vec<_>>().join("<br>");
            html += &format!(
                "<tfoot><tr><td colspan=\"{}\" style=\"text-align:left;font-style:italic\">\
                 {note}</td></tr></tfoot>\n",
                self.columns.len()
            );
        }
        html + "</table>"
    }

    pub(super) fn plain(&self) -> String {
        let mut lines = Vec::new();
        if !self.caption.is_empty() {
            lines.push(self.caption.clone());
        }
        let widths: Vec<usize> = self.columns.iter().map(Shown::width).collect();
        let line = |text: &dyn Fn(&Shown) -> String| {
            let cells = self.columns.iter().zip(&widths).map(|(column, width)| {
                let text = text(column);
                let gap = " ".repeat(width - text.chars().count());
                if column.numeric { gap + &text } else { text + &gap }
            });
            cells.collect::<Vec<_>>().join("  ").trim_end().to_owned()
        };
        lines.push(line(&|column| column.name.clone()));
        lines.push(widths.iter().map(|&width| "─".repeat(width)).collect::<Vec<_>>().join("  "));
        for row in 0..self.rows {
            lines.push(line(&|column| one_line(&column.cells[row])));
        }
        lines.extend(self.notes.iter().cloned());
        lines.join("\n")
    }
}

impl Shown {
    /// The number of characters below which a browser cannot narrow the column.
    fn least_width(&self) -> usize {
        let longest_word = |text: &str| text.split(' ').map(|word| word.chars().count()).max();
        let cells = self.cells.iter().filter_map(|cell| match is_quantity(cell) {
            true => Some(cell.chars().count()),
            false => longest_word(cell),
        });
        cells.chain(longest_word(&self.name)).max().unwrap_or(0)
    }

    fn style(&self) -> &'static str {
        match self.numeric {
            true => "text-align:right;padding:.15em .8em;font-variant-numeric:tabular-nums",
            false => "text-align:left;padding:.15em .8em",
        }
    }

    fn width(&self) -> usize {
        let cells = self.cells.iter().map(|cell| one_line(cell).chars().count());
        cells.chain([self.name.chars().count()]).max().unwrap_or(0)
    }
}

/// Whether a cell is a quantity such as "50 %", "3.1 ± 0.2" or a date, which stays on one line.
fn is_quantity(cell: &str) -> bool {
    let starts_with_digit = cell.starts_with(|sign: char| sign.is_ascii_digit());
    starts_with_digit
        && matches!(cell.split(' ').collect::<Vec<_>>()[..], [_] | [_, _] | [_, "±", _])
}

fn floats(values: &[Value]) -> Vec<f64> {
    values.iter().filter_map(float).collect()
}

fn float(value: &Value) -> Option<f64> {
    match value {
        // An empty sum is -0. Adding 0 turns it into 0.
        Value::Float(number) => Some(number + 0.0),
        _ => None,
    }
}

/// Formats the values of a column. If `places` is given, all numbers get that many decimal places, so that their points
/// line up. Otherwise they get `digits` significant digits.
fn cells(values: &[Value], is_numeric: bool, places: Option<usize>, digits: usize) -> Vec<String> {
    let cell = |value: &Value| match (float(value), places) {
        (Some(number), Some(places)) if number.is_finite() => format!("{number:.places$}"),
        (Some(number), _) => significant(number, digits),
        (None, _) => value.to_string(),
    };
    let texts = values.iter().map(cell);
    // If any number has more than four integer digits, the whole column gets thousands separators.
    let is_long = |value: &Value| value.number().is_some_and(|number| number.abs() >= 1e4);
    match is_numeric && values.iter().any(is_long) {
        true => texts.map(|text| thousands(&text)).collect(),
        false => texts.collect(),
    }
}

fn one_line(text: &str) -> String {
    text.replace(['\n', '\r', '\t'], " ")
}

/// Writes out the half widths that the places of their means have rounded to 0.
fn keep_bounds(cells: &mut [String], values: &[Value]) {
    for (cell, value) in cells.iter_mut().zip(values) {
        if let Some(bound) = float(value).filter(|bound| *bound > 1e-9 && cell.parse() == Ok(0.0)) {
            *cell = significant(bound, 2);
        }
    }
}
