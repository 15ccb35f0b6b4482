//! The YAML of front matter and of cell options. Each entry is parsed by itself, so that a fault has its own line.

use serde_json::{Value, json};
use yaml_rust2::{Yaml, YamlLoader};

use crate::Result;
use crate::markdown::on_one_line;

pub struct Entry {
    /// The index of its first line.
    pub line: usize,
    /// Empty if the line is no entry.
    pub key: String,
    /// What follows the colon, with the lines that continue it.
    pub written: String,
}

pub fn entries<'a>(lines: impl IntoIterator<Item = &'a str>) -> Vec<Entry> {
    let mut found: Vec<Entry> = vec![];
    for (index, line) in lines.into_iter().enumerate() {
        let entry = regex!(r#"^["']?([\w.-]+)["']? *:(.*)"#).captures(line);
        let goes_on = line.is_empty() || line.starts_with([' ', '\t', '-', ']', '}']);
        match (entry, found.last_mut()) {
            (Some(entry), _) if !goes_on => {
                found.push(Entry {
                    line: index,
                    key: entry[1].into(),
                    written: entry[2].replace('\t', " "),
                });
            }
            (_, Some(last)) if goes_on => {
                last.written += &format!("\n{}", line.replace('\t', "  "))
            }
            _ if line.trim().is_empty() || line.trim_start().starts_with('#') => {}
            _ => found.push(Entry { line: index, key: String::new(), written: line.into() }),
        }
    }
    found
}

/// A value of YAML, which includes those of JSON.
pub fn parse(written: &str) -> Result<Value> {
    match YamlLoader::load_from_str(&format!("value: {written}")) {
        Ok(documents) => Ok(documents.first().map_or(Value::Null, |it| as_json(&it["value"]))),
        Err(error) => refuse!(
            "its value is not valid YAML ({}); correct it, or put it in single quotes",
            error.info()
        ),
    }
}

fn as_json(yaml: &Yaml) -> Value {
    match yaml {
        Yaml::Boolean(value) => json!(value),
        Yaml::Integer(number) => json!(number),
        Yaml::Real(_) => json!(yaml.as_f64()),
        Yaml::String(text) => json!(text),
        Yaml::Array(items) => items.iter().map(as_json).collect(),
        Yaml::Hash(fields) => {
            fields.iter().map(|(key, value)| (scalar(&as_json(key)), as_json(value))).collect()
        }
        _ => Value::Null,
    }
}

pub fn scalar(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

/// A title, a caption or a list of names. Quotes, blocks and lists are read as YAML. Any other value is plain text, because
/// YAML would refuse `Week 3: Quorums`, and cut `Lecture #3` short.
pub fn words(written: &str) -> Result<String> {
    let text = written.trim();
    let is_list = text.starts_with('[')
        || written.trim_start_matches(' ').starts_with('\n') && text.starts_with("- ");
    let is_quoted = text.starts_with(['"', '\'']);
    let has_lone_backslash = || regex!(r#"\\[^\\"u\n]"#).is_match(&text.replace("\\\\", ""));
    if text.starts_with('"') && text.ends_with('"') && has_lone_backslash() {
        refuse!("between double quotes, a backslash begins an escape; use single quotes, or none");
    }

    match parse(written) {
        Ok(Value::Array(items))
            if is_list && items.iter().all(|it| !it.is_object() && !it.is_array()) =>
        {
            Ok(on_one_line(&Vec::from_iter(items.iter().map(scalar)).join(", ")))
        }
        Ok(Value::String(words)) if is_quoted || text.starts_with(['|', '>']) => {
            Ok(on_one_line(&words))
        }
        Ok(Value::Array(_) | Value::Object(_)) if text.contains('\n') => {
            refuse!("its value has parts; write only words")
        }
        _ if regex!(r"(^|\s)#\s").is_match(&regex!(r"\{\{[^}]*\}\}").replace_all(text, "")) => {
            refuse!(
                "the words after # may be a comment; remove them, or put the value in single quotes"
            )
        }
        _ => Ok(on_one_line(text)),
    }
}

/// The lines between two `---` at the top of a file.
pub struct FrontMatter<'a> {
    pub lines: Vec<&'a str>,
    /// The indexes of its first line and of the first line after it.
    pub start: usize,
    pub end: usize,
}

impl<'a> FrontMatter<'a> {
    /// A rule at the top of a file is no front matter, because no entry follows it.
    pub fn of(lines: &[&'a str]) -> Option<Self> {
        let start = lines.iter().position(|line| !line.trim().is_empty())? + 1;
        let is_fence = |line: &&str| ["---", "..."].contains(&line.trim_end());
        let length = lines[start..]
            .iter()
            .position(is_fence)
            .filter(|_| lines[start - 1].trim() == "---")?;
        let inside = &lines[start..start + length];

        let has_entry = entries(inside.iter().copied()).first().is_none_or(|it| !it.key.is_empty());
        let has_heading = inside.iter().any(|line| line.starts_with("## "))
            || length > 1 && inside[0].is_empty() && inside[1].starts_with("# ");
        (has_entry && !has_heading).then(|| Self {
            lines: inside.to_vec(),
            start,
            end: start + length + 1,
        })
    }

    pub fn entries(&self) -> Vec<Entry> {
        entries(self.lines.iter().copied())
    }
}
