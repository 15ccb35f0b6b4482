//! What a written slide says. In a cell's metadata it is JSON, and in a deck file a block of settings.

use serde_json::{Value, json};

use crate::Result;
use crate::private::{notes, parts, slips, solutions};

/// The settings of a deck file, in the order in which they are written.
const NAMES: [&str; 13] = [
    "at", "cell", "edit", "from", "to", "mark", "quote", "output", "set", "step", "crop",
    "choices", "given",
];

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// A negative number counts from the end.
    Number(i64),
    /// Such as `first "times out"`.
    Rule(String),
}

#[derive(Clone, Debug, Default)]
pub struct Settings {
    pub title: String,
    pub text: Option<String>,
    pub cell: Option<String>,
    pub edit: Option<String>,
    pub quotes: Vec<String>,
    /// Texts in the first and in the last line of the code that is shown.
    pub lines: Vec<String>,
    pub marks: Vec<String>,
    pub output: Option<i64>,
    pub step: Option<Step>,
    /// The label of a control, with its position.
    pub positions: Vec<(String, String)>,
    pub crop: Option<[i64; 2]>,
    pub choices: bool,
    pub given: String,
}

impl Settings {
    /// The settings without any private note in the text.
    pub fn public(keys: &Value) -> Result<Self> {
        let mut settings = Self::from_json(keys)?;
        settings.text = settings.text.as_deref().map(parts::public_text);

        let text = settings.text.as_deref().unwrap_or_default();
        if notes::in_prose(&settings.title).is_some() {
            refuse!("its title looks like a private note; write that below `### Private notes`");
        } else if solutions::in_file(text) {
            refuse!(
                "it has the markers of a solution; move the solution below `### Private notes`"
            );
        } else if let Some((_, slip)) = slips::in_prose(text, false).first() {
            refuse!("{slip}");
        }
        Ok(settings)
    }

    pub fn from_json(keys: &Value) -> Result<Self> {
        let Some(fields) = keys.as_object().filter(|fields| fields.contains_key("title")) else {
            refuse!("it has no title; write it as {{\"title\": \"A statement\"}}");
        };
        let examples = json!({
            "title": "A statement", "text": "A rule", "cell": "an-id", "quote": ["**Theorem.**"], "lines": ["fn vote"],
            "mark": ["cx.sync()"], "output": 1, "step": 3, "set": {"load": "0.9"}, "crop": [0, 50], "choices": true,
            "edit": "an-id", "given": "12, 2027",
        });

        let mut settings = Self::default();
        for (key, value) in fields {
            let Some(example) = examples.get(key) else {
                let known = Vec::from_iter(
                    examples.as_object().into_iter().flatten().map(|(key, _)| key.as_str()),
                );
                refuse!("\"{key}\" means nothing here; use {}", known.join(", "));
            };
            if settings.read(key, value).is_none() {
                refuse!(
                    "\"{key}\" has the wrong form; write it like {}",
                    crate::python::dumps(example)
                );
            }
        }
        if settings.crop.is_some_and(|[top, bottom]| top < 0 || top >= bottom || bottom > 100) {
            refuse!("\"crop\" needs two rising percentages; write it like [0, 50]");
        }
        Ok(settings)
    }

    fn read(&mut self, key: &str, value: &Value) -> Option<()> {
        let text = |value: &Value| value.as_str().map(str::to_owned);
        let texts = || value.as_array()?.iter().map(text).collect::<Option<_>>();
        match key {
            "title" => self.title = text(value)?,
            "text" => self.text = Some(text(value)?),
            "cell" => self.cell = Some(text(value)?),
            "edit" => self.edit = Some(text(value)?),
            "given" => self.given = text(value)?,
            "quote" => self.quotes = texts()?,
            "lines" => self.lines = texts()?,
            "mark" => self.marks = texts()?,
            "output" => self.output = Some(value.as_i64()?),
            "step" => {
                self.step =
                    Some(value.as_i64().map(Step::Number).or_else(|| text(value).map(Step::Rule))?)
            }
            "set" => {
                self.positions = value
                    .as_object()?
                    .iter()
                    .map(|(label, it)| Some((label.clone(), text(it)?)))
                    .collect::<Option<_>>()?
            }
            "crop" => self.crop = Some(serde_json::from_value(value.clone()).ok()?),
            _ => self.choices = value.as_bool()?,
        }
        Some(())
    }

    /// The Markdown for this slide, which stands at the cell `carrier`.
    pub fn as_text(&self, carrier: &str) -> String {
        let cell = self.cell.as_deref().unwrap_or(carrier);
        let values = |name: &str| -> Vec<String> {
            match name {
                "at" => Vec::from_iter((cell != carrier).then(|| carrier.to_owned())),
                "cell" => vec![cell.to_owned()],
                "edit" => Vec::from_iter(self.edit.clone()),
                "from" => Vec::from_iter(self.lines.first().cloned()),
                "to" => Vec::from_iter(self.lines.get(1).cloned()),
                "mark" => self.marks.clone(),
                "quote" => self.quotes.clone(),
                "output" => Vec::from_iter(self.output.map(|it| it.to_string())),
                "set" => self
                    .positions
                    .iter()
                    .map(|(label, position)| format!("{label} = {position}"))
                    .collect(),
                "step" => Vec::from_iter(self.step.clone().map(|step| match step {
                    Step::Number(-1) => "end".to_owned(),
                    Step::Number(number) => number.to_string(),
                    Step::Rule(rule) => rule,
                })),
                "crop" => {
                    Vec::from_iter(self.crop.map(|[top, bottom]| format!("{top} to {bottom}")))
                }
                "choices" => Vec::from_iter(self.choices.then(|| "yes".to_owned())),
                _ => Vec::from_iter(Some(self.given.clone()).filter(|it| !it.is_empty())),
            }
        };

        let line = |name: &str, text: String| match text == text.trim_matches([' ', '`']) {
            true => format!("{name}: {text}\n"),
            false => format!("{name}: `{text}`\n"),
        };
        let block = String::from_iter(
            NAMES
                .into_iter()
                .flat_map(|name| values(name).into_iter().map(move |it| line(name, it))),
        );
        format!(
            "## {}\n\n```slide\n{block}```\n\n{}",
            self.title,
            self.text.as_deref().unwrap_or_default()
        )
        .trim_end()
        .to_owned()
    }
}

/// Adds a line of a block of settings to `keys`, in the form that it has in a cell's metadata.
pub fn add_line(keys: &mut Value, line: &str) -> Result<()> {
    let (name, value) = line.split_once(':').unwrap_or((line, ""));
    let (name, value) = (name.trim().to_lowercase(), value.trim());
    if !NAMES.contains(&name.as_str()) || value.is_empty() {
        refuse!(
            "`{line}` is not a setting; write one of {}, a colon and a value",
            NAMES.join(", ")
        );
    }
    // Backticks keep the spaces at the ends of a text.
    let value = value.strip_circumfix('`', '`').filter(|it| !it.is_empty()).unwrap_or(value);

    let appended = |list: &Value| {
        Value::from_iter(list.as_array().into_iter().flatten().cloned().chain([json!(value)]))
    };
    match name.as_str() {
        "mark" | "quote" => keys[&name] = appended(&keys[&name]),
        "set" => {
            let (label, position) =
                value.split_once(" = ").or(value.split_once('=')).unwrap_or((value, ""));
            keys["set"][label.trim()] = position.trim().into();
        }
        "from" | "to"
            if keys["lines"].as_array().map_or(0, Vec::len) != usize::from(name == "to") =>
        {
            refuse!(
                "a slide shows one piece of code; write \"from\" once, and any \"to\" after it"
            );
        }
        "from" | "to" => keys["lines"] = appended(&keys["lines"]),
        _ if keys.get(&name).is_some() => refuse!("\"{name}\" is set twice; remove one"),
        _ => keys[&name] = value_of(&name, value),
    }
    Ok(())
}

fn value_of(name: &str, text: &str) -> Value {
    match (name, text.parse::<i64>(), text.to_lowercase().as_str()) {
        ("output" | "step", Ok(number), _) => json!(number),
        ("step", ..) if text == "end" => json!(-1),
        ("crop", ..) => text
            .split(|c: char| !c.is_ascii_digit())
            .filter_map(|it| it.parse::<i64>().ok())
            .collect(),
        ("choices", _, "yes" | "true") => json!(true),
        ("choices", _, "no" | "false") => json!(false),
        _ => json!(text),
    }
}
