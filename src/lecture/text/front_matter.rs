//! The front matter of a text: its title and byline, and what jupytext records of the notebook.

use serde_json::{Value, json};

use crate::cell::Cell;
use crate::document::{DECK, tame};
use crate::markdown::paragraphs::heading;
use crate::markdown::{literal, without_comments};
use crate::private::slips::{HOW_TO_DRAFT, is_hiding_option};
use crate::role::BYLINE;
use crate::yaml::{self, Entry, FrontMatter};
use crate::{Concern, Fault, Result};

/// The lines of the byline, in their order.
const BYLINE_KEYS: [&str; 5] = ["subtitle", "course", "author", "lecturer", "date"];

/// The metadata of a notebook, which jupytext writes below `jupyter`, or for MyST at the top.
const OF_NOTEBOOK: [&str; 5] = ["jupytext", "kernelspec", "language_info", "pillars", DECK];

#[derive(Default)]
pub struct Header {
    /// The number of its lines.
    pub length: usize,
    /// The kernel and the deck.
    pub metadata: Value,
    /// The format, such as `myst`, if jupytext has written the file.
    pub jupytext_format: Option<String>,
    title: Option<String>,
    byline: [String; BYLINE_KEYS.len()],
}

impl Header {
    /// In a Rust file, the front matter is a comment.
    pub fn of(text: &str, is_rust: bool, faults: &mut Vec<Fault>) -> Self {
        let mut lines = Vec::from_iter(text.lines());
        if is_rust {
            lines = lines
                .into_iter()
                .map_while(|line| Some(line.strip_prefix("//")?.trim_prefix(" ")))
                .collect();
        }

        let mut header = Self { metadata: json!({}), ..Self::default() };
        let Some(front) = FrontMatter::of(&lines) else { return header };
        header.length = front.end;
        for entry in front.entries() {
            if let Err(why) = header.add(&entry) {
                let concern = if BYLINE_KEYS.contains(&&*entry.key) || entry.key == "title" {
                    Concern::Prose
                } else {
                    Concern::Quarto
                };
                let fault = Fault::at_line(concern, front.start + entry.line + 1, why.0);
                faults.push(fault.hiding_if(is_hiding_option(&entry.key, &entry.written)));
            }
        }
        header
    }

    fn add(&mut self, Entry { key, written, .. }: &Entry) -> Result<()> {
        let named = |why| crate::Refusal(format!("`{key}` in the front matter: {why}"));
        match key.as_str() {
            "title" => {
                self.title = Some(yaml::words(written).map_err(named)?).filter(|it| !it.is_empty())
            }
            "jupyter" => match yaml::parse(written).map_err(named)? {
                Value::String(name) => self.metadata["kernelspec"] = json!({ "name": name }),
                fields => fields
                    .as_object()
                    .into_iter()
                    .flatten()
                    .for_each(|(name, value)| self.add_metadata(name, value)),
            },
            _ if OF_NOTEBOOK.contains(&&**key) => {
                self.add_metadata(key, &yaml::parse(written).map_err(named)?)
            }
            "draft" if yaml::parse(written) == Ok(json!(false)) => {}
            "draft" => refuse!("Pillars does not read `draft`; {HOW_TO_DRAFT}"),
            "execute" => refuse!(
                "Pillars reads no options under `execute`; give each cell its own, such as `//| echo: false`"
            ),
            "" => refuse!(
                "this line of the front matter is no setting; write it like `title: Queues`"
            ),
            _ => match BYLINE_KEYS.iter().position(|it| it == key) {
                Some(at) => self.byline[at] = yaml::words(written).map_err(named)?,
                None => refuse!(
                    "Pillars does not read `{}`; the front matter may have title, {}",
                    tame(key),
                    BYLINE_KEYS.join(", ")
                ),
            },
        }
        Ok(())
    }

    fn add_metadata(&mut self, name: &str, value: &Value) {
        match name {
            "kernelspec" | DECK => self.metadata[name] = value.clone(),
            "jupytext" => {
                self.jupytext_format =
                    value["text_representation"]["format_name"].as_str().map(str::to_owned)
            }
            _ => {}
        }
    }

    /// A notebook has its title in its first cell.
    pub fn add_title(&self, cells: &mut Vec<Cell>) {
        let byline = Vec::from_iter(
            self.byline.iter().filter(|line| !line.is_empty()).map(|line| literal(line)),
        );
        let byline =
            (!byline.is_empty()).then(|| format!("{BYLINE}\">{}</p>", byline.join("<br>")));
        if self.title.is_none() && byline.is_none() {
            return;
        }
        if !cells.first().is_some_and(|first| first.is_markdown() && first.metadata == json!({})) {
            cells.insert(0, Cell::prose(""));
        }

        let first = &mut cells[0];
        let own = heading(without_comments(&first.source).trim_start())
            .filter(|(level, _)| *level == 1)
            .map(|it| it.1.to_owned());
        let title = self
            .title
            .as_ref()
            .filter(|title| own.as_ref() != Some(title))
            .map(|title| format!("# {title}"));

        // The byline follows the title, which may be the text's own first heading.
        let mut lines = Vec::from_iter(
            first.source.lines().map(str::to_owned).zip(first.lines.iter().copied()),
        );
        let own_place = lines
            .iter()
            .position(|(line, _)| line.starts_with("# "))
            .filter(|_| title.is_none() && own.is_some());
        let at = own_place.map_or(0, |at| at + 1);
        let added = own_place.map(|_| String::new()).filter(|_| byline.is_some()).into_iter();
        let added =
            added.chain(title.into_iter().chain(byline).flat_map(|line| [line, String::new()]));
        lines.splice(at..at, added.map(|line| (line, 1)));

        let (source, numbers): (Vec<String>, Vec<usize>) = lines.into_iter().unzip();
        (first.source, first.lines) =
            (source.join("\n").trim_end_matches('\n').to_owned(), numbers);
    }
}
