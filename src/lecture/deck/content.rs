//! What a written slide shows. It names its content, so that it follows the notebook.

use serde_json::{Map, Value, json};

use super::figures::{drawing_of, film_in, page_at, text_of};
use super::settings::{Settings, Step};
use super::{code, steps};
use crate::cell::{Cell, named};
use crate::edits::{Record, record_of};
use crate::markdown::paragraphs::paragraphs;
use crate::markdown::{Zones, replaced};
use crate::numbers::Placeholder;
use crate::outputs::{is_blank, is_stale_mark, page, printed, results};
use crate::{Result, python};

pub struct TakenNumber<'a> {
    pub placeholder: String,
    pub number: String,
    /// The cell that prints it.
    pub cell: &'a Cell,
}

pub struct Content<'a> {
    /// The cell from which it is taken.
    pub source: &'a Cell,
    pub title: String,
    pub code: String,
    pub outputs: Vec<Value>,
    pub quotes: Vec<String>,
    pub text: Option<String>,
    /// The cell whose questions it lists.
    pub questions: Option<&'a Cell>,
    pub is_whole_cell: bool,
    /// What only the browser can do: see `View` in view.js.
    pub view: Map<String, Value>,
    /// The slide is shown with these, and the browser says what its figure lacks.
    pub mistakes: Vec<String>,

    // The rest is for the confirmation. A description gives only the ends of a curve, so the drawing is needed too.
    pub description: String,
    pub drawing: String,
    /// The lines of the edit, with their signs.
    pub edit: String,
    pub numbers: Vec<TakenNumber<'a>>,
}

impl<'a> Content<'a> {
    /// The slide stands at the cell `carrier`, and is written in a deck file or else in that cell's metadata.
    pub fn of(
        settings: &Settings,
        carrier: &'a Cell,
        cells: &'a [Cell],
        records: &[Record],
        is_in_file: bool,
    ) -> Result<Self> {
        let source = settings.cell.as_ref().map_or(Ok(carrier), |id| named(cells, id, "cell"))?;
        let edit = settings.edit.as_ref().map(|name| edit_named(name, cells)).transpose()?;
        let mut content = Self::empty(source);
        content.show_code(settings, edit, cells, is_in_file)?;

        let outputs_of = |cell: &Cell| -> Result<Vec<Value>> {
            let outputs =
                edit.map_or(Ok(&cell.outputs[..]), |edit| outputs_after(edit, cell, records))?;
            Ok(outputs.iter().filter(|output| !is_stale_mark(output)).cloned().collect())
        };
        if let Some(number) = settings.output {
            let Some(output) =
                outputs_of(source)?.into_iter().zip(1..).find(|(_, at)| *at == number)
            else {
                refuse!("there is no output {number}; run the notebook, or correct \"output\"");
            };
            content.outputs.push(output.0);
        }

        let has_words = settings.text.is_some() || !settings.quotes.is_empty() || settings.choices;
        content.is_whole_cell = !has_words
            && content.code.is_empty()
            && content.outputs.is_empty()
            && (settings.cell.is_some() || !is_in_file);
        if is_in_file && content.is_whole_cell && is_blank(source) {
            refuse!(
                "its cell has neither open code nor a result; run the notebook, or correct \"cell\""
            );
        }
        let described = content.show_view(settings)?;

        let mut filled = |text: &str| -> Result<String> {
            let mut numbers = vec![];
            for placeholder in Placeholder::all(text) {
                let cell = placeholder.source().map_or(Ok(source), |id| named(cells, id, "in"))?;
                let is_at_position =
                    placeholder.source().is_none() && is_in_file && !settings.positions.is_empty();
                let number = placeholder.number(&if is_at_position {
                    described.clone()
                } else {
                    printed(&outputs_of(cell)?)
                })?;
                content.numbers.push(TakenNumber {
                    placeholder: placeholder.text.into(),
                    number: number.clone(),
                    cell,
                });
                numbers.push((placeholder.range, number));
            }
            // A line does not end between a number and its per cent sign.
            Ok(regex!(r"(\d) %").replace_all(&replaced(text, numbers), "$1\u{a0}%").into_owned())
        };
        let title = filled(&settings.title)?;
        if is_in_file {
            refuse_unfilled(&format!(
                "{}\n{}",
                settings.title,
                settings.text.as_deref().unwrap_or_default()
            ))?;
        }
        let quotes = settings
            .quotes
            .iter()
            .map(|beginning| quoted(beginning, source))
            .collect::<Result<_>>()?;
        let text = settings.text.as_deref().map(filled).transpose()?;

        let questions =
            [carrier, source].into_iter().find(|cell| settings.choices && has_choices(cell));
        if settings.choices && questions.is_none() {
            refuse!("the cell has no question with choices; remove \"choices\"");
        }
        Ok(Self { title, quotes, text, questions, ..content })
    }

    fn empty(source: &'a Cell) -> Self {
        let [title, code, description, drawing, edit] = Default::default();
        let (outputs, quotes, mistakes, numbers, view) = Default::default();
        Self {
            source,
            title,
            code,
            outputs,
            quotes,
            text: None,
            questions: None,
            is_whole_cell: false,
            view,
            mistakes,
            description,
            drawing,
            edit,
            numbers,
        }
    }

    fn show_code(
        &mut self,
        settings: &Settings,
        edit: Option<&Value>,
        cells: &[Cell],
        is_in_file: bool,
    ) -> Result<()> {
        let (bounds, mut marks) = (&settings.lines[..], vec![]);
        if let Some(edit) = edit.filter(|_| !bounds.is_empty() || settings.output.is_none()) {
            let [id, old, new] =
                ["cell", "old", "new"].map(|name| edit[name].as_str().unwrap_or_default());
            let before = &named(cells, id, "edit")?.source;
            if before.matches(old).count() != 1 {
                refuse!("the cell \"{id}\" does not have `{old}` once; correct the edit");
            }
            let lines = code::edited(before, &before.replace(old, new), bounds)?;
            let with_sign =
                |sign| Vec::from_iter((0..lines.len()).filter(|at| lines[*at].starts_with(sign)));
            self.view.insert("deleted".into(), with_sign('-').into());
            marks = with_sign('+');
            self.code = code::dedented(&Vec::from_iter(lines.iter().map(|line| &line[2..])));
            self.edit = lines.join("\n");
        } else if !bounds.is_empty() {
            let lines = Vec::from_iter(self.source.source.lines());
            self.code = code::dedented(&lines[code::span(&lines, bounds)?]);
        }

        for mark in settings.marks.iter().filter(|_| !self.code.is_empty() || is_in_file) {
            marks.push(code::line_with(mark, &Vec::from_iter(self.code.lines()), 0)?);
        }
        if !marks.is_empty() || !self.edit.is_empty() {
            self.view.insert("marks".into(), marks.into());
        }
        Ok(())
    }

    /// Finds the positions of the controls and the step, and returns the text of the outputs at those positions.
    fn show_view(&mut self, settings: &Settings) -> Result<String> {
        if !settings.positions.is_empty() {
            self.view.insert("set".into(), settings.positions.iter().cloned().collect());
        }
        self.view.extend(settings.crop.map(|crop| ("crop".into(), json!(crop))));
        if let Some(Step::Number(number)) = settings.step {
            self.view.insert("step".into(), number.into());
        }

        let outputs =
            if self.is_whole_cell { results(&self.source.outputs) } else { self.outputs.clone() };
        let mut described = printed(&outputs);
        match self.find_view(settings, &outputs, &mut described) {
            // Without the number of its step, the browser could not show the slide at all.
            Err(mistake) if matches!(settings.step, Some(Step::Rule(_))) => return Err(mistake),
            Err(mistake) => self.mistakes.push(mistake.0),
            Ok(()) => {}
        }
        self.description.insert_str(0, &described);
        Ok(described)
    }

    fn find_view(
        &mut self,
        settings: &Settings,
        outputs: &[Value],
        described: &mut String,
    ) -> Result<()> {
        let page = page_at(&String::from_iter(outputs.iter().map(page)), &settings.positions)?;
        let drawings = [drawing_of(&page)].into_iter().chain(outputs.iter().map(without_page));
        self.drawing = Vec::from_iter(drawings).join(" ");

        let is_animation = page.contains("data-film=");
        if !settings.positions.is_empty() {
            *described = text_of(&page);
            // At these positions an animation has no description, so its film stands for it.
            if is_animation {
                self.description = python::dumps(&film_in(&page)?);
            }
        }
        if settings.crop.is_some() && is_animation {
            refuse!("an animation cannot be cropped; remove \"crop\"");
        }
        if let Some(wanted) = &settings.step {
            let step = steps::chosen(&film_in(&page)?, wanted)?;
            self.view.insert("step".into(), step.number.into());
            self.description += &step.sentence;
        }
        Ok(())
    }
}

/// The pictures, formulas and diagrams of an output that has no HTML.
fn without_page(output: &Value) -> String {
    let data = output["data"]
        .as_object()
        .filter(|data| !data.contains_key("text/html"))
        .into_iter()
        .flatten();
    let mut shown = Vec::from_iter(
        data.filter(|(kind, _)| kind.starts_with("image/") || kind.starts_with("text/")),
    );
    shown.sort_by_key(|(kind, _)| *kind);
    let text = |value: &Value| match value {
        Value::Array(lines) => lines.iter().filter_map(Value::as_str).collect(),
        _ => value.as_str().unwrap_or_default().to_owned(),
    };
    Vec::from_iter(shown.into_iter().map(|(_, value)| text(value))).join(" ")
}

/// The first edit of the cell with this id, or the one whose number follows the id.
fn edit_named<'a>(name: &str, cells: &'a [Cell]) -> Result<&'a Value> {
    let (proposer, number) = name.split_once(' ').unwrap_or((name, "1"));
    let mut edits = (1..).zip(named(cells, proposer, "edit")?.stated("edits"));
    match edits.find(|(at, _)| number.trim().parse() == Ok(*at)) {
        Some((_, edit)) => Ok(edit),
        None => refuse!("the cell \"{proposer}\" states no such edit; correct \"edit\""),
    }
}

fn outputs_after<'a>(edit: &Value, cell: &Cell, records: &'a [Record]) -> Result<&'a [Value]> {
    let Some(runs) = record_of(edit, records).and_then(|record| record["cells"].as_array()) else {
        refuse!("no outputs of its edit are saved for this code; run `pillars accept`");
    };
    match runs.iter().find(|run| run["id"] == cell.id).and_then(|run| run["outputs"].as_array()) {
        Some(outputs) => Ok(outputs),
        None => {
            let ids = Vec::from_iter(runs.iter().filter_map(|run| run["id"].as_str())).join(", ");
            refuse!("its edit runs only {ids}; name one of these under \"cell\"")
        }
    }
}

pub fn has_choices(cell: &Cell) -> bool {
    !choice_lists(cell, str::to_owned).is_empty()
}

/// A lettered list for each of the cell's questions. `as_html` writes one choice.
pub fn choice_lists(cell: &Cell, as_html: impl Fn(&str) -> String) -> Vec<String> {
    let questions = cell.stated("questions");
    let list = |question: &Value| {
        let choices = question["choices"].as_array().filter(|choices| !choices.is_empty())?;
        let items = String::from_iter(
            choices.iter().map(|it| format!("<li>{}</li>", as_html(&crate::yaml::scalar(it)))),
        );
        let name = question["name"].as_str().filter(|_| questions.len() > 1).unwrap_or_default();
        Some(format!("{name}\n\n<ol class=\"choices\">{items}</ol>"))
    };
    questions.iter().filter_map(list).collect()
}

fn quoted(beginning: &str, cell: &Cell) -> Result<String> {
    let unfolded =
        regex!(r"<details[^>]*>\s*<summary.*?</summary>|</details>").replace_all(&cell.source, "");
    match paragraphs(&unfolded).into_iter().find(|paragraph| paragraph.starts_with(beginning)) {
        Some(paragraph) => Ok(paragraph.to_owned()),
        None => refuse!("no paragraph begins with `{beginning}`; correct \"quote\""),
    }
}

/// Fails for braces that were meant to be a number from the run.
fn refuse_unfilled(text: &str) -> Result<()> {
    if !text.contains('{') {
        return Ok(());
    }
    let placeholders = Placeholder::all(text);
    let rest = replaced(
        text,
        placeholders.iter().map(|it| (it.range.clone(), "0".repeat(it.range.len()))).collect(),
    );
    let zones = Zones::of(&rest);
    if let Some(unfilled) =
        regex!(r"\{\{[^}\n]*\}*|\{[^{}\n]* #[^{}\n]*\}+").find(&zones.prose_of(&rest))
    {
        refuse!(
            "{} needs one # between double braces; write it like {{{{mean wait: #}}}}",
            &text[unfilled.range()]
        );
    }

    // Without braces of its own, TeX takes only the first digit as the argument.
    for Placeholder { range, text: typed, .. } in placeholders {
        let formula = zones.formulas.iter().find(|formula| formula.contains(&range.start));
        if formula.is_some_and(|it| {
            regex!(r"(?:[_^]|frac(?:\{+[^{}]*\}+)?|\\sqrt)$").is_match(&rest[it.start..range.start])
        }) {
            refuse!("{typed} is an argument in a formula; put a third pair of braces around it");
        }
    }
    Ok(())
}
