//! The three versions of a file, in which the same cell has the same id. The rest of the merge can then go by ids.

use std::collections::{BTreeMap, BTreeSet};

use pillars_lecture::align::{Alignment, Evidence, align, has_generated_id, prose_above};
use pillars_lecture::similarity::{LastParagraph, is_telling};
use serde_json::{Value, json};

use super::cell::{free_id, id, source};
use super::fingerprint::{Fingerprint, Kind};

pub struct Sides<'a> {
    pub base: Vec<Fingerprint>,
    pub ours: Vec<Value>,
    pub theirs: &'a [Value],
    /// The fingerprints of `theirs`.
    pub offered: Vec<Fingerprint>,
    /// The text of a cell with the user's work, if it is not certain below which task it belongs.
    pub uncertain: Option<String>,
}

impl<'a> Sides<'a> {
    /// A cell gets the id that it has in `theirs`, whose ids must be unique. `known` has pairs of indexes in `base` and
    /// `theirs` that are the same cell.
    pub fn new(
        mut base: Vec<Fingerprint>,
        mut ours: Vec<Value>,
        theirs: &'a [Value],
        known: &[(usize, usize)],
    ) -> Self {
        let (mine, offered) = (Fingerprint::of_cells(&ours), Fingerprint::of_cells(theirs));
        let (old, mut new) = (Fingerprint::features(&base), Fingerprint::features(&offered));
        // In a student's copy, a generated id stays with its cell. The lecturer's text may have given it to another one.
        new.iter_mut()
            .zip(theirs)
            .for_each(|(features, cell)| features.is_id_generated = has_generated_id(cell));
        let (to_ours, to_theirs) =
            (align(&old, &Fingerprint::features(&mine), &[]), align(&old, &new, known));

        let certainty = Certainty::new(&base, &offered, &to_theirs);
        let mut edited = ours.iter().zip(&to_ours.predecessors).filter_map(|(cell, old)| {
            old.filter(|&old| !base[old].has_text_of(cell)).map(|old| (source(cell), old))
        });
        let uncertain =
            edited.find(|(text, old)| !text.trim().is_empty() && !certainty.holds_for(*old));
        let uncertain = uncertain.map(|(text, _)| text.to_owned());

        let mut taken: BTreeSet<String> = offered.iter().map(|print| print.id.clone()).collect();
        let mut renamed = BTreeMap::new();
        for (print, successor) in base.iter_mut().zip(&to_theirs.successors) {
            let id = successor
                .map_or_else(|| free_id(&print.id, &mut taken), |(at, _)| offered[at].id.clone());
            renamed.insert(std::mem::replace(&mut print.id, id.clone()), id);
        }

        let shared = added_on_both_sides((&mine, &to_ours), (&offered, &to_theirs));
        for (at, cell) in ours.iter_mut().enumerate() {
            let known =
                to_ours.predecessors[at].map(|old| &base[old]).or_else(|| shared.get(&at).copied());
            let own =
                if id(cell).is_empty() { format!("own-{}", at + 1) } else { id(cell).to_owned() };
            cell["id"] =
                json!(known.map_or_else(|| free_id(&own, &mut taken), |print| print.id.clone()));
            if let Some(of) = cell.pointer_mut("/metadata/pillars/new_version/of")
                && let Some(id) = renamed.get(of.as_str().unwrap_or_default())
            {
                *of = json!(id);
            }
        }
        Self { base, ours, theirs, offered, uncertain }
    }
}

/// The cells of the newer version that ours has although the base lacks them, by their indexes in ours.
fn added_on_both_sides<'a>(
    (mine, to_ours): (&[Fingerprint], &Alignment),
    (offered, to_theirs): (&'a [Fingerprint], &Alignment),
) -> BTreeMap<usize, &'a Fingerprint> {
    let added = |cells: &[Fingerprint], alignment: &Alignment| -> (Vec<usize>, Vec<Fingerprint>) {
        let all = cells.iter().enumerate().filter(|(at, _)| alignment.predecessors[*at].is_none());
        all.map(|(at, print)| (at, print.clone())).unzip()
    };
    let ((our_places, ours), (their_places, theirs)) =
        (added(mine, to_ours), added(offered, to_theirs));

    // Cells that are scattered over a notebook are no neighbours, so without a common base their places say nothing.
    let has_no_base = to_ours.successors.is_empty();
    let successors = align(&Fingerprint::features(&theirs), &Fingerprint::features(&ours), &[])
        .successors
        .into_iter()
        .enumerate();
    let pairs = successors.filter_map(|(new, successor)| {
        let (own, evidence) = successor?;
        let is_same =
            has_no_base || evidence == Evidence::Id || theirs[new].texts == ours[own].texts;
        is_same.then(|| (our_places[own], &offered[their_places[new]]))
    });
    pairs.collect()
}

fn is_recognised(successor: Option<(usize, Evidence)>) -> bool {
    successor.is_some_and(|(_, evidence)| evidence != Evidence::Place)
}

/// Tells whether the user's work in a cell of the base would stay with its task.
struct Certainty<'a> {
    base: &'a [Fingerprint],
    offered: &'a [Fingerprint],
    alignment: &'a Alignment,
    old_tasks: Vec<Option<usize>>,
    new_tasks: Vec<Option<usize>>,
    /// How often each of the two versions has a text.
    counts: BTreeMap<&'a String, usize>,
    counts_offered: BTreeMap<&'a String, usize>,
    /// The texts that the newer version has in a cell without a predecessor.
    elsewhere: BTreeSet<&'a String>,
}

impl<'a> Certainty<'a> {
    fn new(base: &'a [Fingerprint], offered: &'a [Fingerprint], alignment: &'a Alignment) -> Self {
        let [counts, counts_offered] = [base, offered].map(|cells| {
            let mut counts = BTreeMap::new();
            cells.iter().for_each(|print| *counts.entry(&print.texts[0]).or_default() += 1);
            counts
        });
        let added = offered.iter().zip(&alignment.predecessors).filter(|(_, old)| old.is_none());
        let elsewhere = added.map(|(print, _)| &print.texts[0]).collect();
        let [old_tasks, new_tasks] =
            [base, offered].map(|cells| prose_above(cells.iter().map(|it| it.kind)));
        Self { base, offered, alignment, old_tasks, new_tasks, counts, counts_offered, elsewhere }
    }

    fn holds_for(&self, old: usize) -> bool {
        let (print, successors) = (&self.base[old], &self.alignment.successors);
        let is_unique = self.counts[&print.texts[0]] == 1;
        // An answer with the tag `exercise` is set aside if its task is another. A long text is its own context.
        let is_long = is_unique && is_telling(print.text());
        let needs_no_task =
            is_long && (print.kind == Kind::Markdown || is_recognised(successors[old]));
        if matches!(print.kind, Kind::Answer | Kind::Note) || needs_no_task {
            return true;
        }

        let Some(task) = self.old_tasks[old] else { return true };
        // Prose that is similar as a whole may end with another task.
        let task = successors[task].map(|(new, evidence)| {
            let is_replaced = evidence == Evidence::Text
                && print.kind.is_code()
                && LastParagraph::between(self.base[task].text(), self.offered[new].text())
                    == LastParagraph::Replaced;
            (new, if is_replaced { Evidence::Place } else { evidence })
        });
        match successors[old] {
            Some((_, Evidence::Id)) => true,
            // The cell stays with its task, unless we have only guessed what has become of that.
            None => !matches!(task, Some((_, Evidence::Place))),
            // A short text that only this cell has is enough, unless other prose has taken the place of its task.
            Some((new, Evidence::Text))
                if is_unique && self.counts_offered[&self.offered[new].texts[0]] == 1 =>
            {
                let is_other_old_prose =
                    |it| self.is_old(it) && task.is_none_or(|task| task.0 != it);
                is_recognised(task) || self.new_tasks[new].is_none_or(is_other_old_prose)
            }
            Some((_, Evidence::Place)) if is_unique && self.elsewhere.contains(&print.texts[0]) => {
                false
            }
            Some((new, _)) => {
                is_recognised(task) && task.is_some_and(|(task, _)| self.is_below(new, task))
            }
        }
    }

    fn is_old(&self, new: usize) -> bool {
        self.alignment.predecessors[new]
            .is_some_and(|old| is_recognised(self.alignment.successors[old]))
    }

    /// Whether a new cell follows this task. A hint may stand between a task and its code.
    fn is_below(&self, new: usize, task: usize) -> bool {
        let Some(nearest) = self.new_tasks[new].filter(|nearest| task <= *nearest) else {
            return false;
        };
        let is_hint = |at: usize| self.offered[at].kind == Kind::Markdown;
        nearest == task || self.offered[new].kind.is_code() && (task..nearest).all(is_hint)
    }
}
