//! Finds which cells of two versions are the same, for `pillars accept` and for `pillars update`.
//!
//! Ids are only hints. Editors drop them, jupytext makes new ones, nbstripout numbers them by position, and an id that we
//! generate for a text may be generated again for another cell. So we go from the strongest evidence to the weakest: ids that
//! stay with their cells, equal texts, similar texts, and finally the place among the cells that are matched already.
//! Prose comes before code, because a starter is known by its task.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;
use similar::{Algorithm, DiffOp, capture_diff_slices};

use crate::document::has_tag;
use crate::similarity::{Words, dice, is_telling, paragraphs, words};

/// The share of their words by which two cells are similar: if they stand in the same place, and anywhere. In the latter
/// case, every other cell must be less similar by the margin.
const SIMILAR: f64 = 0.5;
const SIMILAR_ANYWHERE: f64 = 0.6;
const MARGIN: f64 = 0.15;
/// A word leads to the cells that have it, unless there are more than these.
const RARE: usize = 4;
/// The most pairs that are compared in one gap.
const LARGEST_GAP: usize = 10_000;

/// The tag of a cell that shows the new version of a cell which both sides have changed.
pub const NEW_VERSION: &str = "new-version";
/// The tag of every cell that an update has set aside.
pub const EARLIER: &str = "earlier-exercise";

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Kind {
    Markdown,
    /// A code cell with the tag `exercise`.
    Answer,
    Other,
    /// A cell that an update has written or set aside.
    Note,
}

impl Kind {
    pub fn of(cell: &Value) -> Self {
        match cell["cell_type"].as_str() {
            _ if has_tag(cell, EARLIER) || has_tag(cell, NEW_VERSION) => Self::Note,
            Some("markdown") => Self::Markdown,
            Some("code") if has_tag(cell, "exercise") => Self::Answer,
            _ => Self::Other,
        }
    }

    pub const fn is_code(self) -> bool {
        matches!(self, Self::Answer | Self::Other)
    }
}

/// What a cell is recognised by.
#[derive(Clone, Copy)]
pub struct Features<'a> {
    pub id: &'a str,
    /// Whether the id was made from the cell's first words, so that another cell may have had it before.
    pub is_id_generated: bool,
    pub kind: Kind,
    /// The hash of its text, and those of any other forms in which that text was handed out.
    pub hashes: &'a [String],
    /// Empty if only the hashes are known.
    pub text: &'a str,
}

/// Whether a cell comes from a text in which it has no label.
pub fn has_generated_id(cell: &Value) -> bool {
    let own = &cell["metadata"]["pillars"];
    (own["role"].is_string() || own["continues"] == true) && own["labelled"] != true
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Evidence {
    Id,
    Text,
    /// The cell stands where the other one stood.
    Place,
}

pub struct Alignment {
    /// For each old cell, the index of the new one.
    pub successors: Vec<Option<(usize, Evidence)>>,
    /// For each new cell, the index of the old one.
    pub predecessors: Vec<Option<usize>>,
}

/// Aligns two versions, of which these pairs of indexes are `known` to be the same cells.
pub fn align<'a>(
    old: &'a [Features<'a>],
    new: &'a [Features<'a>],
    known: &[(usize, usize)],
) -> Alignment {
    let mut aligner = Aligner::new(old, new);
    known.iter().for_each(|&pair| aligner.join(pair, Evidence::Id));
    let twins = aligner.twins();
    aligner.by_ids(&twins);

    let is_prose = |cell: &Features| !cell.kind.is_code();
    aligner.by_twins(&twins, |_, (_, at)| is_prose(&new[at]));
    aligner.by_last_paragraphs();
    aligner.by_similar_text(|cell| cell.kind == Kind::Markdown && words(cell.text).len() > 3);
    aligner.by_place(Pass::SimilarCodeBelow, Direction::Down);

    // A short cell may be the starter of a task that only one side has.
    let [old_prose, prose] = [old, new].map(|cells| prose_above(cells.iter().map(|it| it.kind)));
    aligner.by_twins(&twins, |Aligner { found, .. }, (before, at)| {
        let has_known_place = prose[at].is_none_or(|it| found.predecessors[it].is_some())
            && old_prose[before].is_none_or(|it| found.successors[it].is_some());
        is_telling(new[at].text) || new[at].kind != Kind::Answer && has_known_place
    });
    aligner.by_similar_text(|cell| cell.kind.is_code() && is_telling(cell.text));

    for (pass, direction) in [
        (Pass::CodeBelow, Direction::Down),
        (Pass::Prose, Direction::Down),
        (Pass::Prose, Direction::Up),
        (Pass::CodeBelow, Direction::Down),
        (Pass::Code, Direction::Down),
        (Pass::Code, Direction::Up),
    ] {
        aligner.by_place(pass, direction);
    }
    aligner.by_twins(&twins, |aligner, (_, at)| aligner.may_have_other_id(at));
    aligner.found
}

/// For each cell, the index of the nearest Markdown cell above it.
pub fn prose_above(kinds: impl Iterator<Item = Kind>) -> Vec<Option<usize>> {
    let mut latest = None;
    let above = |(at, kind)| match kind {
        Kind::Markdown => latest.replace(at),
        _ => latest,
    };
    kinds.enumerate().map(above).collect()
}

/// What an id such as `answer-2` or `17` has before its number.
fn stem(id: &str) -> Option<&str> {
    let stem = id.trim_end_matches(|c: char| c.is_ascii_digit());
    let is_numbered = (1..=5).contains(&(id.len() - stem.len()));
    (is_numbered && (stem.is_empty() || stem.ends_with(['-', '_']))).then_some(stem)
}

/// Whether an id says no more than the cell's position or text. An archive gives a hash of 12 digits to a cell without one.
pub fn is_made_up(id: &str) -> bool {
    let is_hash = id.len() == 12 && id.bytes().all(|it| it.is_ascii_hexdigit());
    id.is_empty() || is_hash || matches!(stem(id), Some("" | "cell-"))
}

/// Which cells of a gap are paired.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Pass {
    /// The code directly below a matched cell, if it is similar.
    SimilarCodeBelow,
    CodeBelow,
    Prose,
    Code,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Direction {
    Down,
    Up,
}

/// The unmatched cells that follow a matched pair, on both sides.
struct Gap {
    old: Vec<usize>,
    new: Vec<usize>,
    /// Whether it also ends at a matched pair.
    is_closed: bool,
}

struct Side<'a> {
    cells: &'a [Features<'a>],
    hashes: Vec<&'a str>,
    words: Vec<OnceCell<Words>>,
}

impl<'a> Side<'a> {
    fn new(cells: &'a [Features<'a>], hash: impl Fn(&'a Features<'a>) -> &'a String) -> Self {
        let hashes = cells.iter().map(|cell| hash(cell).as_str()).collect();
        Self { cells, hashes, words: vec![OnceCell::new(); cells.len()] }
    }

    fn words(&self, at: usize) -> &Words {
        self.words[at].get_or_init(|| words(self.cells[at].text))
    }
}

struct Aligner<'a> {
    old: Side<'a>,
    new: Side<'a>,
    found: Alignment,
    /// Whether ids such as `exercise-2` have passed to other cells.
    is_renumbered: bool,
    /// Whether most cells have kept their ids, so that a cell with a new id is a new cell.
    keeps_ids: bool,
}

/// The pairs of indexes whose key occurs exactly once on each side.
fn unique_pairs<'a>(
    old: impl Iterator<Item = &'a str>,
    new: impl Iterator<Item = &'a str>,
) -> Vec<(usize, usize)> {
    let mut places: BTreeMap<&str, [Vec<usize>; 2]> = BTreeMap::new();
    old.enumerate().for_each(|(at, key)| places.entry(key).or_default()[0].push(at));
    new.enumerate().for_each(|(at, key)| places.entry(key).or_default()[1].push(at));
    let unique = places.into_values().filter(|sides| sides.iter().all(|it| it.len() == 1));
    unique.map(|[old, new]| (old[0], new[0])).collect()
}

impl<'a> Aligner<'a> {
    fn new(old: &'a [Features<'a>], new: &'a [Features<'a>]) -> Self {
        let present: BTreeSet<&String> = new.iter().map(|cell| &cell.hashes[0]).collect();
        let hash = |cell: &'a Features<'a>| {
            cell.hashes.iter().find(|it| present.contains(it)).unwrap_or(&cell.hashes[0])
        };
        Self {
            old: Side::new(old, hash),
            new: Side::new(new, |cell| &cell.hashes[0]),
            found: Alignment {
                successors: vec![None; old.len()],
                predecessors: vec![None; new.len()],
            },
            is_renumbered: false,
            keeps_ids: false,
        }
    }

    fn join(&mut self, (old, new): (usize, usize), evidence: Evidence) {
        if self.found.successors[old].is_none() && self.found.predecessors[new].is_none() {
            self.found.successors[old] = Some((new, evidence));
            self.found.predecessors[new] = Some(old);
        }
    }

    /// The pairs of cells whose text no other cell has. A task that was set aside is no twin of the live one.
    fn twins(&self) -> Vec<(usize, usize)> {
        let keys = |side: &Side<'a>| -> Vec<String> {
            let key =
                |(cell, hash): (&Features, &&str)| format!("{hash} {}", cell.kind == Kind::Note);
            side.cells.iter().zip(&side.hashes).map(key).collect()
        };
        let (old, new) = (keys(&self.old), keys(&self.new));
        let mut twins =
            unique_pairs(old.iter().map(String::as_str), new.iter().map(String::as_str));
        twins.retain(|(_, new)| !self.new.cells[*new].text.trim().is_empty());
        twins
    }

    fn is_weak(&self, cell: &Features) -> bool {
        cell.is_id_generated || is_made_up(cell.id) || self.is_renumbered && stem(cell.id).is_some()
    }

    fn may_have_other_id(&self, new: usize) -> bool {
        !self.keeps_ids || self.is_weak(&self.new.cells[new])
    }

    fn by_ids(&mut self, twins: &[(usize, usize)]) {
        let (old, new) = (self.old.cells, self.new.cells);
        self.is_renumbered = twins.iter().map(|&(a, b)| (&old[a], &new[b])).any(|(old, new)| {
            let has_other_number = old.id != new.id && stem(old.id) == stem(new.id);
            old.kind == Kind::Markdown && has_other_number && stem(old.id).is_some()
        });

        let mut pairs = unique_pairs(old.iter().map(|it| it.id), new.iter().map(|it| it.id));
        pairs.retain(|&(_, at)| !self.is_weak(&new[at]));
        let has_other_id =
            |&&(a, b): &&(usize, usize)| old[a].id != new[b].id || self.is_weak(&new[b]);
        self.keeps_ids = pairs.len() > twins.iter().filter(has_other_id).count();
        // Among many lost ids, the one that is left may be a repeated one, which the first cell always keeps.
        pairs.retain(|&(a, b)| {
            self.keeps_ids || old[a].kind != Kind::Markdown || self.similarity(a, b) >= SIMILAR
        });
        pairs.into_iter().for_each(|pair| self.join(pair, Evidence::Id));
    }

    fn by_twins(
        &mut self,
        twins: &[(usize, usize)],
        is_wanted: impl Fn(&Self, (usize, usize)) -> bool,
    ) {
        for &(old, new) in twins {
            if self.found.predecessors[new].is_none() && is_wanted(self, (old, new)) {
                self.join((old, new), Evidence::Text);
            }
        }
    }

    fn similarity(&self, old: usize, new: usize) -> f64 {
        match self.old.hashes[old] == self.new.hashes[new] {
            true => 1.0,
            false => dice(self.old.words(old), self.new.words(new)),
        }
    }

    /// Joins the prose above code by the paragraph with which it ends. That is where a task stands, and it may have passed to
    /// another cell: a new exercise in a text cuts the prose around it in two.
    fn by_last_paragraphs(&mut self) {
        let [old, new] = [&self.old, &self.new].map(|side| {
            let pairs = side.cells.array_windows().enumerate();
            let prose = pairs
                .filter(|(_, [cell, next])| cell.kind == Kind::Markdown && next.kind.is_code());
            Vec::from_iter(prose.map(|(at, [cell, _])| (at, paragraphs(cell.text))))
        });
        let unmatched =
            Vec::from_iter(old.iter().filter(|(at, _)| self.found.successors[*at].is_none()));
        if unmatched.len() * old.len().max(new.len()) > LARGEST_GAP {
            return;
        }

        let mut pairs = vec![];
        for (before, old_paragraphs) in unmatched {
            // A sentence with which several tasks end says nothing about any of them.
            let is_own = |last| old.iter().filter(|(_, it)| it.last() == Some(last)).count() == 1;
            let Some(task) = old_paragraphs.last().filter(|it| it.len() > 3 && is_own(*it)) else {
                continue;
            };

            // A hint may have been added below the task, so any paragraph counts.
            let mut found = Vec::from_iter(new.iter().flat_map(|(at, paragraphs)| {
                let is_divided = old_paragraphs.len().max(paragraphs.len()) > 1;
                let from_end = paragraphs.iter().rev().enumerate();
                from_end.map(move |(distance, it)| (dice(task, it), distance, *at, is_divided))
            }));
            found.sort_by(|a, b| b.0.total_cmp(&a.0));
            if let Some(&(similarity, distance, at, true)) = found.first()
                && similarity >= SIMILAR_ANYWHERE
                && self.may_have_other_id(at)
                && found.get(1).is_none_or(|second| second.0 < similarity)
            {
                pairs.push((similarity, distance, (*before, at)));
            }
        }

        // If two cells have become one, the code below it belongs to the later of them.
        pairs.sort_by(|a, b| b.0.total_cmp(&a.0).then(a.1.cmp(&b.1)));
        pairs.into_iter().for_each(|(.., pair)| self.join(pair, Evidence::Text));
    }

    /// Joins cells that were edited, wherever they are now. Only cells that share a rare word are compared.
    fn by_similar_text(&mut self, is_wanted: impl Fn(&Features) -> bool) {
        let (old, new) = (&self.old, &self.new);
        let mut holders: BTreeMap<u64, Vec<usize>> = BTreeMap::new();
        let unmatched = (0..old.cells.len()).filter(|&at| self.found.successors[at].is_none());
        for at in unmatched.filter(|&at| is_wanted(&old.cells[at])) {
            old.words(at).iter().for_each(|word| holders.entry(*word).or_default().push(at));
        }

        let mut pairs = vec![];
        let unmatched = (0..new.cells.len()).filter(|&at| self.found.predecessors[at].is_none());
        for at in unmatched.filter(|&at| self.may_have_other_id(at) && is_wanted(&new.cells[at])) {
            let rare =
                new.words(at).iter().filter_map(|it| holders.get(it)).filter(|it| it.len() <= RARE);
            let candidates = BTreeSet::from_iter(rare.flatten().copied());
            pairs.extend(candidates.into_iter().map(|old| (self.similarity(old, at), old, at)));
        }

        // The two best similarities of each cell.
        pairs.retain(|pair| pair.0 > SIMILAR_ANYWHERE - MARGIN);
        pairs.sort_by(|a, b| b.0.total_cmp(&a.0));
        let mut ranks: BTreeMap<(bool, usize), Vec<f64>> = BTreeMap::new();
        for &(similarity, old, new) in &pairs {
            [(false, old), (true, new)]
                .into_iter()
                .for_each(|it| ranks.entry(it).or_default().push(similarity));
        }
        for (similarity, old, new) in pairs {
            let leads =
                |cell| ranks[&cell].get(1).is_none_or(|second| *second <= similarity - MARGIN);
            if similarity >= SIMILAR_ANYWHERE && leads((false, old)) && leads((true, new)) {
                self.join((old, new), Evidence::Text);
            }
        }
    }

    fn by_place(&mut self, pass: Pass, direction: Direction) {
        for mut gap in self.gaps(direction) {
            for (run, side) in [(&mut gap.old, &self.old), (&mut gap.new, &self.new)] {
                let is_prose = |at: &usize| side.cells[*at].kind == Kind::Markdown;
                if matches!(pass, Pass::SimilarCodeBelow | Pass::CodeBelow) {
                    run.truncate(run.iter().position(is_prose).unwrap_or(run.len()));
                }
                run.retain(|at| {
                    if pass == Pass::Prose { is_prose(at) } else { side.cells[*at].kind.is_code() }
                });
            }
            let is_large = gap.old.len() * gap.new.len() > LARGEST_GAP;
            for (old, new) in
                if is_large { self.equal_pairs(&gap) } else { self.best_pairs(&gap, pass) }
            {
                let is_similar = self.similarity(old, new) >= SIMILAR;
                self.join((old, new), if is_similar { Evidence::Text } else { Evidence::Place });
            }
        }
    }

    /// The gap after each matched pair and after the start, or before each pair and before the end.
    fn gaps(&self, direction: Direction) -> Vec<Gap> {
        let Alignment { successors, predecessors } = &self.found;
        // Returns the unmatched cells after a cell, and the matched one at which they end.
        let run = |from: Option<usize>, count: usize, is_matched: &dyn Fn(usize) -> bool| {
            let next = |at: Option<usize>| match direction {
                Direction::Down => Some(at.map_or(0, |at| at + 1)).filter(|next| *next < count),
                Direction::Up => at.unwrap_or(count).checked_sub(1),
            };
            let following = std::iter::successors(next(from), |at| next(Some(*at)));
            let run = Vec::from_iter(following.take_while(|at| !is_matched(*at)));
            let end = next(run.last().copied().or(from));
            (run, end)
        };

        let pairs = predecessors.iter().enumerate().filter(|(_, old)| old.is_some());
        let starts = [(None, None)].into_iter().chain(pairs.map(|(new, old)| (*old, Some(new))));
        let gaps = starts.map(|(old, new)| {
            let (old, old_end) = run(old, successors.len(), &|at| successors[at].is_some());
            let (new, new_end) = run(new, predecessors.len(), &|at| predecessors[at].is_some());
            Gap { old, new, is_closed: old_end == new_end.and_then(|at| predecessors[at]) }
        });
        gaps.filter(|gap| !gap.old.is_empty() && !gap.new.is_empty()).collect()
    }

    /// What speaks for a pair of cells in a gap, or `None` if they must not be paired.
    fn score(&self, (old, new): (usize, usize), gap: &Gap, pass: Pass) -> Option<f64> {
        let (before, after) = (&self.old.cells[old], &self.new.cells[new]);
        let similarity = self.similarity(old, new);
        let (is_similar, may_guess) = (similarity >= SIMILAR, self.may_have_other_id(new));
        let are_answers = before.kind == Kind::Answer && after.kind == Kind::Answer;
        let is_allowed = match pass {
            Pass::SimilarCodeBelow => is_similar,
            Pass::CodeBelow => is_similar || may_guess && before.kind == after.kind,
            Pass::Prose | Pass::Code => may_guess && (is_similar || gap.is_closed),
        };
        let hints = 0.5 * f64::from(are_answers) + 0.15 * f64::from(before.id == after.id);
        is_allowed.then_some(0.2 + 2.0 * similarity + hints)
    }

    /// The pairs with the highest total score that keep their order. Of equal ones, those nearest to the start win.
    fn best_pairs(&self, gap: &Gap, pass: Pass) -> Vec<(usize, usize)> {
        let (rows, columns) = (gap.old.len(), gap.new.len());
        // The best total for the cells from these on, and whether it pairs these two.
        let mut best = vec![vec![(0.0_f64, false); columns + 1]; rows + 1];
        for row in (0..rows).rev() {
            for column in (0..columns).rev() {
                let without = best[row + 1][column].0.max(best[row][column + 1].0);
                let score = self.score((gap.old[row], gap.new[column]), gap, pass);
                let with =
                    score.map(|it| it + best[row + 1][column + 1].0).filter(|it| *it >= without);
                best[row][column] = with.map_or((without, false), |total| (total, true));
            }
        }

        let (mut pairs, mut row, mut column) = (vec![], 0, 0);
        while row < rows && column < columns {
            if best[row][column].1 {
                pairs.push((gap.old[row], gap.new[column]));
                (row, column) = (row + 1, column + 1);
            } else if best[row + 1][column].0 > best[row][column + 1].0 {
                row += 1;
            } else {
                column += 1;
            }
        }
        pairs
    }

    /// In a large gap, only the cells with equal texts are paired. They divide it for the next pass.
    fn equal_pairs(&self, gap: &Gap) -> Vec<(usize, usize)> {
        let old = Vec::from_iter(gap.old.iter().map(|&at| self.old.hashes[at]));
        let new = Vec::from_iter(gap.new.iter().map(|&at| self.new.hashes[at]));
        let changes = capture_diff_slices(Algorithm::Myers, &old, &new).into_iter();
        let equal = changes.filter(|change| matches!(change, DiffOp::Equal { .. }));
        let pairs = equal.flat_map(|change| change.old_range().zip(change.new_range()));
        pairs.map(|(old, new)| (gap.old[old], gap.new[new])).collect()
    }
}
