//! What a cell or a paragraph is for. These are the only rules that recognise our forms by their English words.

use std::ops::Range;

use crate::cell::Cell;
use crate::markdown::paragraphs::{self, Fold, heading};

/// The summary of the fold that has the whole explanation of a prediction.
pub(crate) const EXPLAINED_ANSWER: &str = "<b>The answer</b> and its explanation";

/// How the paragraph below a lecture's title begins that names its author and its date.
pub(crate) const BYLINE: &str = "<p class=\"byline";

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Role {
    #[default]
    Prose,
    Heading,
    Byline,
    /// A question that the reader answers before she sees the experiment.
    Prediction,
    /// The code and the outputs of that experiment.
    Result,
    /// The fold with the answer to a prediction.
    Answer,
    /// A "Break it".
    Edit,
    /// The text of an exercise or a problem, and the cell in which the reader answers it.
    Task,
    Exercise,
    Hint,
    /// Any other fold.
    Solution,
    Caption,
    Footnote,
    /// A theorem, a definition or another statement with a label.
    Statement,
    Claims,
    Code,
}

impl Role {
    /// The name under which the role is stored in a cell's metadata.
    pub fn name(self) -> String {
        format!("{self:?}").to_lowercase()
    }

    /// Whether a paragraph asks the reader to do something.
    pub(crate) fn is_invitation(self) -> bool {
        matches!(self, Self::Prediction | Self::Edit | Self::Task)
    }

    pub(crate) fn of_paragraph(text: &str) -> Self {
        let is_underlined =
            text.ends_with(['=', '-']) && regex!(r"\A[^\n|`$<]+\n {0,3}(=+|-+)\z").is_match(text);
        if heading(text).is_some() || is_underlined {
            return Self::Heading;
        }
        if let Some(fold) = Fold::whole(text) {
            return Self::of_fold(fold.summary);
        }
        if text.starts_with(BYLINE) {
            return Self::Byline;
        }
        if text.starts_with(['<', '['])
            && regex!(r"^(<sup>\d+</sup> |\[\^[^\]\s]+\]:)").is_match(text)
        {
            return Self::Footnote;
        }

        let Some(lead) = text.strip_prefix("**").or(text.strip_prefix("__")) else {
            return Self::Prose;
        };
        let leads = [
            (regex!(r"^(?i)predict(ions?)?([^a-z]|$)"), Self::Prediction),
            (regex!(r"^(?i)break it([^a-z]|$)"), Self::Edit),
            (regex!(r"^(Exercise([^a-z]|$)|P?\d+\. )"), Self::Task),
            (regex!(r"^Figure \d"), Self::Caption),
            (
                regex!("^(Theorem|Lemma|Definition|Rule|Safety|Liveness|System model)"),
                Self::Statement,
            ),
        ];
        leads
            .into_iter()
            .find(|(pattern, _)| pattern.is_match(lead))
            .map_or(Self::Prose, |(_, role)| role)
    }

    pub(crate) fn of_fold(summary: &str) -> Self {
        let is_hint = regex!(r"(?i)\bhints?\b").is_match(summary)
            && !regex!("(?i)solution|answer").is_match(summary);
        match summary.contains("<b>The answer</b>") {
            true => Self::Answer,
            false if is_hint => Self::Hint,
            false => Self::Solution,
        }
    }

    /// A cell of prose has the role of its first invitation or heading, and otherwise that of its first paragraph.
    pub(crate) fn of_cell(cell: &Cell) -> Self {
        if cell.is_code() {
            let tagged =
                [("exercise", Self::Exercise), ("result", Self::Result), ("claims", Self::Claims)];
            return tagged
                .into_iter()
                .find(|(tag, _)| cell.has_tag(tag))
                .map_or(Self::Code, |(_, role)| role);
        }
        let roles = Vec::from_iter(
            paragraphs::paragraphs(cell.markdown()).into_iter().map(Self::of_paragraph),
        );
        let invitation = roles.iter().find(|role| role.is_invitation());
        invitation
            .or(roles.iter().find(|role| **role == Self::Heading))
            .or(roles.first())
            .copied()
            .unwrap_or_default()
    }
}

/// Whether a task is one of a chapter's numbered exercises or problems, which a deck leaves out.
pub(crate) fn is_numbered(task: &str) -> bool {
    !task[2..].starts_with("Exercise")
}

/// The bold words with which a paragraph begins.
pub(crate) fn label(paragraph: &str) -> Option<&str> {
    Some(regex!(r"^\*\*(.+?)\*\*").captures(paragraph)?.get(1)?.as_str())
}

/// A paragraph of a Markdown cell, or the whole of another cell.
pub(crate) struct Passage<'a> {
    pub cell: &'a Cell,
    pub range: Range<usize>,
    pub role: Role,
}

impl<'a> Passage<'a> {
    pub fn all(cells: &'a [Cell]) -> Vec<Self> {
        let mut passages = vec![];
        for cell in cells {
            let places = paragraphs::places(cell.markdown());
            if places.is_empty() {
                passages.push(Self { cell, range: 0..cell.source.len(), role: cell.role });
            }
            let passage = |range: Range<usize>| Self {
                cell,
                role: Role::of_paragraph(&cell.source[range.clone()]),
                range,
            };
            passages.extend(places.into_iter().map(passage));
        }
        passages
    }

    pub fn text(&self) -> &'a str {
        &self.cell.source[self.range.clone()]
    }
}

/// The parts of a prediction, by the indexes of their passages.
pub(crate) struct Prediction {
    /// From the first cell of code up to the answer. Without an answer, it ends with the caption or before the next prose.
    pub result: Range<usize>,
    pub answer: Option<usize>,
    /// The text from the answer up to the next heading, prediction or task discusses the result.
    pub end: usize,
}

impl Prediction {
    pub fn all(passages: &[Passage]) -> Vec<Self> {
        let questions = (0..passages.len()).filter(|at| passages[*at].role == Role::Prediction);
        questions.map(|question| Self::below(passages, question)).collect()
    }

    fn below(passages: &[Passage], question: usize) -> Self {
        let first = |range: Range<usize>, is_it: &dyn Fn(&Passage) -> bool| {
            range.into_iter().find(|at| is_it(&passages[*at]))
        };
        let ends_topic = |it: &Passage| {
            matches!(it.role, Role::Heading | Role::Prediction | Role::Task | Role::Exercise)
        };
        let end = first(question + 1..passages.len(), &ends_topic).unwrap_or(passages.len());

        let answer = first(question..end, &|it| it.role == Role::Answer);
        let last = answer.unwrap_or(end);
        let start = first(question..last, &|it| it.cell.is_code()).unwrap_or(last);
        let is_prose = |it: &Passage| !it.cell.is_code() && it.role != Role::Caption;
        Self { result: start..answer.or(first(start..end, &is_prose)).unwrap_or(end), answer, end }
    }
}
