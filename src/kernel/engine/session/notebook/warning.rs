//! The line with which a cell begins if it uses something stale.

use super::Notebook;
use pillars_jupyter::{CellId, Media};
use std::collections::BTreeSet;

/// The most names and the most cells that a message lists.
const NAMES: usize = 3;
const CELLS: usize = 5;

/// The fragment of a link to a cell, and that of a link which runs the cells that one needs. The extension follows both.
const TO_CELL: &str = "#cell-id=";
const TO_RUN: &str = "#run-needed-by=";

/// A text, parts of which may be links.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Warning(Vec<(String, Option<String>)>);

impl From<&str> for Warning {
    fn from(text: &str) -> Self {
        Self(vec![(text.to_owned(), None)])
    }
}

impl From<String> for Warning {
    fn from(text: String) -> Self {
        Self(vec![(text, None)])
    }
}

impl Warning {
    /// This text, followed by another.
    pub(super) fn and(mut self, more: impl Into<Self>) -> Self {
        self.0.extend(more.into().0);
        self
    }

    /// A link that runs a cell and those that it needs.
    pub(super) fn running(label: &str, id: &CellId) -> Self {
        Self(vec![(label.to_owned(), Some(format!("{TO_RUN}{id}")))])
    }

    pub fn plain(&self) -> String {
        self.0.iter().map(|(text, _)| text.as_str()).collect()
    }

    /// An output with the links, in the colours of standard error.
    pub fn media(&self) -> Media {
        Media::plain(self.plain())
            .with("text/html", format!("<pre class=\"pillars-stale\">{}</pre>", self.html()))
    }

    fn html(&self) -> String {
        let escaped =
            |text: &str| text.replace('&', "&amp;").replace('<', "&lt;").replace('"', "&quot;");
        let part = |(text, link): &(String, Option<String>)| match link {
            Some(link) => format!("<a href=\"{}\">{}</a>", escaped(link), escaped(text)),
            None => escaped(text),
        };
        self.0.iter().map(part).collect()
    }
}

/// What a cell shows in place of its errors, if it lacks the names of cells above it.
#[derive(Clone, Debug)]
pub struct Prerequisites {
    pub sentence: String,
    pub(super) of: CellId,
}

impl Prerequisites {
    /// The sentence, and a link that the extension makes a button.
    pub fn media(&self) -> Media {
        let line = Warning::from(format!("{} ", self.sentence))
            .and(Warning::running("Run what this cell needs", &self.of));
        Media::plain(&self.sentence)
            .with("text/html", format!("<p class=\"pillars-needs\">{}</p>", line.html()))
    }
}

/// `` `a`, `b`, `c` and 7 more ``.
pub fn some_names(names: &BTreeSet<String>) -> String {
    let listed = crate::language::quoted(names.iter().take(NAMES));
    match names.len().saturating_sub(NAMES) {
        0 => listed,
        more => format!("{listed} and {more} more"),
    }
}

impl Notebook {
    /// `cell 3`, or `cells 3, 7, “let x = 1;”`, with links.
    pub(super) fn cells(&self, places: &[usize]) -> Warning {
        let mut listed = Warning::from(if places.len() == 1 { "cell " } else { "cells " });
        for (nth, place) in places.iter().take(CELLS).map(|at| &self.places[*at]).enumerate() {
            let number = self.runs.get(&place.id).map(|run| run.number.to_string());
            let label = number.unwrap_or_else(|| format!("“{}”", place.text.beginning));
            listed = listed.and(if nth == 0 { "" } else { ", " });
            listed.0.push((label, Some(format!("{TO_CELL}{}", place.id))));
        }
        match places.len().saturating_sub(CELLS) {
            0 => listed,
            more => listed.and(format!(" and {more} more")),
        }
    }
}
