//! The metadata that stands in the line with which a cell begins.
//!
//! Jupytext writes it as `tags=["a"]`, as a JSON object, as `tags=c("a"), echo=FALSE` for R Markdown, and as
//! `#id .cell tags="[\"a\"]"` for Pandoc.

use serde_json::Value;

use crate::cell::{Cell, CellType};
use crate::document::tame;
use crate::notation::options::{self, Setting};
use crate::private::tags::suggests_hiding;
use crate::{Concern, Fault, Result, yaml};

/// What words without a value mean.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Bare {
    /// The title of a cell, or the name of a chunk.
    Title,
    Nothing,
}

/// Gives a cell the metadata that is written at this line.
pub fn apply(cell: &mut Cell, written: &str, bare: Bare, line: usize, faults: &mut Vec<Fault>) {
    let mut refuse = |sentence: String| {
        let concern = if cell.is_code() { Concern::Code } else { Concern::Prose };
        faults.push(Fault::at_line(concern, line, sentence).hiding_if(suggests_hiding(written)));
    };
    let (words, fields) = match parsed(written.trim()) {
        Ok(found) => found,
        Err(why) => return refuse(format!("cannot read the cell's metadata: {why}")),
    };

    let title = words.join(" ");
    if !title.is_empty()
        && (bare == Bare::Nothing || suggests_hiding(&title) || title.contains([':', '[', '{']))
    {
        refuse(format!(
            "`{}` means nothing here; write tags as tags=[\"private\"], and .noeval for a listing",
            tame(&title)
        ));
    } else if !title.is_empty() {
        cell.metadata["title"] = title.into();
    }

    for (key, value) in fields {
        // Such a cell is code only in the forms that it names.
        if key == "active" && !yaml::scalar(&value).contains("ipynb") {
            cell.cell_type = CellType::Raw;
        }
        let setting =
            Setting { key: &key, written: &yaml::scalar(&value), value: Some(value), line };
        faults.extend(options::apply_in_text(cell, setting));
    }
}

type Field = (String, Value);

/// The words without a value, and the fields.
fn parsed(written: &str) -> Result<(Vec<&str>, Vec<Field>)> {
    let (mut words, mut fields) = (vec![], vec![]);
    let mut rest = written.trim_start_matches([' ', ',']);
    while !rest.is_empty() {
        let key = regex!(r"^([\w.-]+)\s*=\s*").captures(rest);
        let start = key.as_ref().map_or(0, |key| key[0].len());
        let (item, after) = rest[start..].split_at(item_length(&rest[start..]));
        match key {
            Some(key) => fields.push((key[1].to_owned(), value_of(item)?)),
            None if item.starts_with('{') => match serde_json::from_str(item) {
                Ok(Value::Object(object)) => fields.extend(object),
                _ => refuse!("it is not valid JSON; write it like {{\"tags\": [\"private\"]}}"),
            },
            None => words.push(item),
        }
        rest = after.trim_start_matches([' ', '\t', ',']);
    }
    Ok((words, fields))
}

/// The length up to the first space or comma outside brackets and strings.
fn item_length(text: &str) -> usize {
    let (mut depth, mut quote, mut is_escaped) = (0, None, false);
    for (at, sign) in text.char_indices() {
        match (quote, sign) {
            _ if std::mem::take(&mut is_escaped) => {}
            (Some(_), '\\') => is_escaped = true,
            (Some(opening), _) => quote = quote.filter(|_| sign != opening),
            // An apostrophe within a word of a title begins no string.
            (None, '"' | '\'') if at == 0 || depth > 0 => quote = Some(sign),
            (None, '(' | '[' | '{') => depth += 1,
            (None, ')' | ']' | '}') => depth -= 1,
            (None, ' ' | '\t' | ',') if depth <= 0 => return at,
            _ => {}
        }
    }
    text.len()
}

/// The literals of Python and of R that jupytext writes are YAML too, apart from R's vectors.
fn value_of(item: &str) -> Result<Value> {
    let as_list = item.strip_circumfix("c(", ")").map(|items| format!("[{items}]"));
    let value =
        serde_json::from_str(item).or_else(|_| yaml::parse(as_list.as_deref().unwrap_or(item)))?;

    // Pandoc's attributes are strings, with JSON in them.
    let inner = value
        .as_str()
        .filter(|text| text.starts_with(['[', '{']))
        .and_then(|text| serde_json::from_str(text).ok());
    Ok(inner.unwrap_or(value))
}
