//! The sections of a notebook or a deck. Each heading opens one, and so does each exercise.

use std::collections::BTreeSet;
use std::ops::Range;

use super::exercises::exercises;
use super::fingerprint::{Fingerprint, Kind};
use super::markdown::headings;

/// An exercise ranks below all headings.
const EXERCISE: usize = 7;

struct Section<'a> {
    cells: Range<usize>,
    level: usize,
    title: Option<&'a str>,
    parent: Option<usize>,
}

pub struct Sections<'a> {
    all: Vec<Section<'a>>,
    /// For each cell, the index of its innermost section.
    innermost: Vec<Option<usize>>,
}

impl<'a> Sections<'a> {
    pub fn of(cells: &'a [Fingerprint]) -> Self {
        let tasks = BTreeSet::from_iter(exercises(cells).into_iter().map(|it| it.start));
        let (mut all, mut innermost, mut open) = (Vec::<Section<'_>>::new(), vec![], None::<usize>);
        for (at, print) in cells.iter().enumerate() {
            let text = if print.kind == Kind::Markdown { print.text() } else { "" };
            let headings = headings(text).into_iter().map(|it| (it.level, Some(it.title)));
            for (level, title) in headings.chain(tasks.contains(&at).then_some((EXERCISE, None))) {
                while let Some(ended) = open.filter(|&it| all[it].level >= level) {
                    all[ended].cells.end = at.max(all[ended].cells.start + 1);
                    open = all[ended].parent;
                }
                all.push(Section { cells: at..cells.len(), level, title, parent: open });
                open = Some(all.len() - 1);
            }
            innermost.push(open);
        }
        Self { all, innermost }
    }

    fn around(&self, cell: usize) -> impl Iterator<Item = &Section<'a>> {
        std::iter::successors(self.innermost[cell], |&it| self.all[it].parent)
            .map(|it| &self.all[it])
    }

    /// The cells of each section that has this cell, from the innermost to the outermost.
    pub fn enclosing(&self, cell: usize) -> impl Iterator<Item = Range<usize>> {
        self.around(cell).map(|section| section.cells.clone())
    }

    /// The nearest heading above a cell, if there is one.
    pub fn title(&self, cell: usize) -> &'a str {
        self.around(cell).find_map(|section| section.title).unwrap_or_default()
    }
}
