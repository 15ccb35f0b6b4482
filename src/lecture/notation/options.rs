//! The options of a cell. At the top of its code they are written as in Quarto, `//| label: fig-wait`, and are YAML.
//!
//! A text may have only the options that we know. In a notebook, any other stays in the code as a comment, unless it seems to
//! be meant to withhold something.

use serde_json::Value;

use crate::cell::{Cell, VIEW};
use crate::document::tame;
use crate::private::slips::{is_hiding_option, unknown_tag};
use crate::private::tags;
use crate::{Concern, Fault, Refusal, Result, rust, yaml};

/// The options that are switches, each with the value that has an effect, and the tag that it stands for.
const SWITCHES: [(&str, bool, &str); 5] = [
    ("echo", false, "remove-input"),
    ("output", false, "remove-output"),
    ("include", false, "remove-cell"),
    ("eval", false, "skip-execution"),
    ("error", true, "raises-exception"),
];
const OTHERS: [&str; 4] = ["label", "fig-cap", "code-fold", "tags"];

/// The metadata that Jupyter's tools keep in a cell, beside those of its [`VIEW`].
const METADATA: [&str; 9] = [
    "slideshow",
    "nbgrader",
    "pillars",
    "course",
    "deletable",
    "name",
    "title",
    "raw_mimetype",
    "format",
];
/// What jupytext and other editors note about the layout of the file.
const LAYOUT: [&str; 7] = [
    "id",
    "active",
    "lines_to_next_cell",
    "lines_to_end_of_cell_marker",
    "region_name",
    "execution_count",
    "ExecuteTime",
];

/// This leaves room for the prefixes of the ids that are made from a label.
const LONGEST_LABEL: usize = 56;

pub struct Setting<'a> {
    pub key: &'a str,
    pub written: &'a str,
    /// The value, if it has been parsed already.
    pub value: Option<Value>,
    pub line: usize,
}

/// The lines with options at the top of the code, each without its `//|`.
fn head(code: &str) -> Vec<&str> {
    let option = |line| Some(regex!(r"^\s*(?://|#) ?\|(.*)").captures(line)?.get(1)?.as_str());
    let lines =
        Vec::from_iter(code.lines().skip_while(|line| line.trim().is_empty()).map_while(option));

    // A table in a comment begins with the same signs.
    let Some(first) = lines.first().filter(|first| {
        !code.trim_start().starts_with("// |") || regex!(r"^\s*[\w-]+\s*:").is_match(first)
    }) else {
        return vec![];
    };
    let indentation = &first[..first.len() - first.trim_start().len()];
    lines.iter().map(|line| line.trim_prefix(indentation)).collect()
}

fn is_ours(key: &str) -> bool {
    OTHERS.contains(&key) || SWITCHES.iter().any(|it| it.0 == key)
}

pub(super) fn are_typed(cell: &Cell) -> bool {
    cell.is_code()
        && cell.source.contains('|')
        && yaml::entries(head(&cell.source)).iter().any(|entry| is_ours(&entry.key))
}

/// Removes the options from the code, and gives the cell the id and the metadata that they ask for.
pub fn apply(cell: &mut Cell, is_text: bool) -> Vec<Fault> {
    let (code, mut faults) = (cell.source.clone(), vec![]);
    let (head, blank) =
        (head(&code), code.lines().take_while(|line| line.trim().is_empty()).count());
    let entries = yaml::entries(head.iter().copied());

    let mut is_kept = vec![true; code.lines().count()];
    for (at, entry) in entries.iter().enumerate() {
        let start = blank + entry.line;
        if is_text {
            let line = cell.line(start).unwrap_or_default();
            faults.extend(apply_in_text(
                cell,
                Setting { key: &entry.key, written: &entry.written, value: None, line },
            ));
        } else if !is_ours(&entry.key) {
            continue;
        } else if let Err(why) = apply_ours(cell, &entry.key, &entry.written, None) {
            // Quarto knows more values, such as `output: asis`, and these withhold nothing.
            if !regex!(r"^\s*(asis|fenced|show)\s*$").is_match(&entry.written) {
                let offset =
                    crate::markdown::lines(&code).nth(start).map_or(0, |(offset, _)| offset);
                let is_hiding = ["echo", "output", "include", "tags"].contains(&&*entry.key);
                faults.push(Fault::at(Concern::Code, cell, offset, why.0).hiding_if(is_hiding));
            }
        }
        is_kept[start..blank + entries.get(at + 1).map_or(head.len(), |next| next.line)]
            .fill(false);
    }

    if is_kept.contains(&false) {
        let lines = code
            .lines()
            .enumerate()
            .filter(|(at, _)| is_kept[*at])
            .skip_while(|(_, line)| line.is_empty());
        let (numbers, lines): (Vec<Option<usize>>, Vec<&str>) =
            lines.map(|(at, line)| (cell.line(at), line)).unzip();
        cell.source = lines.join("\n");
        if !lines.is_empty() {
            cell.lines = numbers.into_iter().flatten().collect();
        }
    }
    if is_text && ["claim(", "claims("].iter().any(|call| cell.source.starts_with(call)) {
        cell.add_tag("claims");
        cell.fold_code();
    }
    faults
}

/// The options of a cell in MyST, which has other names for two of them.
pub fn apply_of_myst(cell: &mut Cell, lines: &[(usize, &str)]) -> Vec<Fault> {
    let apply = |entry: yaml::Entry| {
        let key = match entry.key.as_str() {
            "name" => "label",
            "caption" => "fig-cap",
            key => key,
        };
        apply_in_text(
            cell,
            Setting { key, written: &entry.written, value: None, line: lines[entry.line].0 },
        )
    };
    yaml::entries(lines.iter().map(|(_, line)| *line)).into_iter().flat_map(apply).collect()
}

pub fn apply_in_text(
    cell: &mut Cell,
    Setting { key, written, value, line }: Setting,
) -> Vec<Fault> {
    let known_tags = cell.tags().count();
    let applied = match key {
        _ if is_ours(key) => apply_ours(cell, key, written, value),
        // This is how jupytext writes the tag for R Markdown.
        "results" if written == "hide" => apply_ours(cell, "output", "false", None),
        _ if LAYOUT.contains(&key) => Ok(()),
        _ if METADATA.contains(&key) || VIEW.contains(&key) => value
            .map_or_else(|| yaml::parse(written), Ok)
            .and_then(|it| set_metadata(cell, key, it)),
        "" => Err(Refusal("this line is no option; write it like `//| label: NAME`".into())),
        _ => {
            let ours = Vec::from_iter(OTHERS.into_iter().chain(SWITCHES.map(|it| it.0))).join(", ");
            Err(Refusal(format!(
                "Pillars does not know the option `{}`; remove it, or write one of {ours}",
                tame(key)
            )))
        }
    };

    let is_hiding =
        is_hiding_option(key, written) || key.is_empty() && tags::suggests_hiding(written);
    let concern = if is_ours(key) || key.is_empty() { Concern::Code } else { Concern::Quarto };
    let fault = applied.err().map(|why| Fault::at_line(concern, line, why.0).hiding_if(is_hiding));
    // Tags that seem to withhold something are refused with the other slips.
    let unknown = cell
        .tags()
        .skip(known_tags)
        .filter(|tag| !tags::is_known(tag) && !tags::suggests_hiding(tag));
    unknown.map(|tag| Fault::at_line(Concern::Prose, line, unknown_tag(tag))).chain(fault).collect()
}

fn set_metadata(cell: &mut Cell, key: &str, value: Value) -> Result<()> {
    const OWN: [&str; 9] = [
        "questions",
        "edits",
        "slides",
        "stages",
        "figure",
        "solves",
        "continues",
        "role",
        "labelled",
    ];
    let has_fields = ["pillars", "jupyter", "slideshow", "nbgrader"].contains(&key);
    match &value {
        Value::Object(fields) if has_fields => {
            if let Some(name) =
                fields.keys().find(|name| key == "pillars" && !OWN.contains(&name.as_str()))
            {
                refuse!(
                    "Pillars does not know `{}` in its metadata; write questions, edits or slides",
                    tame(name)
                );
            }
            fields.iter().for_each(|(name, field)| cell.set(key, name, field.clone()));
        }
        _ if has_fields => refuse!("`{key}` must have fields, as in {key}={{\"name\": \"value\"}}"),
        _ => cell.metadata[key] = value,
    }
    Ok(())
}

fn apply_ours(cell: &mut Cell, key: &str, written: &str, value: Option<Value>) -> Result<()> {
    let named = |why| Refusal(format!("the option `{key}`: {why}"));
    let value = match value {
        Some(value) => value,
        None if key == "fig-cap" => yaml::words(written).map_err(named)?.into(),
        None => yaml::parse(written).map_err(named)?,
    };
    if value.is_null() || value == "" {
        refuse!("the option `{key}` has no value: write one after the colon");
    }
    let switch = || match yaml::scalar(&value).to_lowercase().parse::<bool>() {
        Ok(is_on) => Ok(is_on),
        Err(_) => refuse!(
            "the option `{key}` cannot be `{}`; write true or false",
            tame(&yaml::scalar(&value))
        ),
    };

    match (key, SWITCHES.iter().find(|it| it.0 == key)) {
        ("label", _) => cell.id = checked_label(yaml::scalar(&value))?,
        ("fig-cap", _) => cell.set_own("caption", yaml::scalar(&value)),
        ("tags", _) => {
            let listed = value.as_array().map_or(std::slice::from_ref(&value), Vec::as_slice);
            let all = Vec::from_iter(listed.iter().map(yaml::scalar)).join(",");
            all.split(',')
                .map(str::trim)
                .filter(|tag| !tag.is_empty())
                .for_each(|tag| cell.add_tag(tag));
        }
        (_, Some((_, has_effect, tag))) if switch()? == *has_effect => cell.add_tag(tag),
        ("code-fold", _) if switch()? => cell.fold_code(),
        _ => {}
    }
    Ok(())
}

fn checked_label(label: String) -> Result<String> {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "-_".contains(c);
    if label.len() > LONGEST_LABEL || !label.chars().all(is_allowed) {
        refuse!(
            "{label:?} cannot be a label: use up to {LONGEST_LABEL} letters from a to z, digits and hyphens"
        );
    }
    Ok(label)
}

/// The comments that look like options, and are still in the code after [`apply`].
pub fn misplaced(cell: &Cell, is_text: bool) -> Vec<Fault> {
    if !cell.is_code() || !cell.source.contains(['|', ':', '=']) || tags::withhold(cell) {
        return vec![];
    }
    let bare = crate::markdown::blanked(&cell.source, &rust::Tokens::of(&cell.source).strings, '"');
    let mut faults = vec![];
    for (start, line) in crate::markdown::lines(&bare)
        .filter(|(_, line)| line.contains("//") || line.contains('#') || line.contains("/*"))
    {
        let Some(found) =
            regex!(r#"(?://+|#|/\*)[!#]? *(\|*)[\s'"“‘]*([\w-]+)[\s'"”’]*(?:#[^:=]*)?[:=]"#)
                .captures(line)
        else {
            continue;
        };
        let (key, has_bar) = (&found[2], !found[1].is_empty());
        let value = &cell.source[start + found.get(0).map_or(0, |it| it.end())..start + line.len()];

        // Without the bar, a comment such as "output: none" may be an ordinary remark.
        let is_plain_slip = || {
            ["echo", "include", "tags", "tag"].contains(&&*key.to_lowercase())
                && value.split_whitespace().count() <= 3
        };
        let is_hiding = (has_bar || is_plain_slip()) && is_hiding_option(key, value);
        if is_hiding || is_text && has_bar && is_ours(key) {
            let sentence = format!(
                "`{key}` is not read as an option here; write options at the very top of the cell, like `//| tags: [private]` or `//| echo: false`"
            );
            faults.push(Fault::at(Concern::Code, cell, start, sentence).hiding_if(is_hiding));
        }
    }
    faults
}
