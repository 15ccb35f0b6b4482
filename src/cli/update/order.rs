//! The order of the merged cells. It is that of the newer version, except for the cells that the user has placed.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use similar::{Algorithm, DiffOp, capture_diff_slices};

use super::cell::id;
use super::fingerprint::{Fingerprint, Kind, by_id};
use super::sections::Sections;
use super::sides::Sides;

type Ids<'a> = BTreeSet<&'a str>;

pub struct Order<'a> {
    ours: Vec<&'a str>,
    theirs: Vec<&'a str>,
    in_base: Ids<'a>,
    in_ours: Ids<'a>,
    /// For an answer, the user's own prose directly above it.
    introductions: BTreeMap<&'a str, Vec<&'a str>>,
    pub moved_by_us: Ids<'a>,
    pub moved_by_them: Ids<'a>,
    /// The sections of the newer version.
    sections: &'a Sections<'a>,
    /// For each index in the newer version, the number of earlier cells that ours has.
    present_before: Vec<usize>,
}

/// The fewest cells that must have been moved to get from one order to the other.
fn moved<'a>(before: &[Fingerprint], now: &[&'a str]) -> Ids<'a> {
    let (old, new) =
        (Ids::from_iter(before.iter().map(|it| &*it.id)), Ids::from_iter(now.iter().copied()));
    let before = Vec::from_iter(before.iter().map(|it| &*it.id).filter(|id| new.contains(id)));
    let now = Vec::from_iter(now.iter().copied().filter(|id| old.contains(id)));
    let changes = capture_diff_slices(Algorithm::Hunt, &before, &now);
    let changes = changes.iter().filter(|change| !matches!(change, DiffOp::Equal { .. }));
    changes.flat_map(|change| now[change.new_range()].iter().copied()).collect()
}

/// Prose that the user has put directly above her answer may be its task, if she has split a cell. So nothing new may come
/// between the two.
fn introductions<'a>(sides: &'a Sides<'a>) -> BTreeMap<&'a str, Vec<&'a str>> {
    let (old, new) = (by_id(&sides.base), by_id(&sides.offered));
    let (mut found, mut prose) = (BTreeMap::new(), vec![]);
    for cell in &sides.ours {
        let (print, is_offered) = (old.get(id(cell)), new.contains_key(id(cell)));
        if print.is_none() && !is_offered && Kind::of(cell) == Kind::Markdown {
            prose.push(id(cell));
            continue;
        }

        let above = std::mem::take(&mut prose);
        if is_offered && print.is_some_and(|it| it.kind.is_code() && !it.has_text_of(cell)) {
            found.insert(id(cell), above);
        }
    }
    found
}

impl<'a> Order<'a> {
    pub fn new(sides: &'a Sides<'a>, sections: &'a Sections<'a>) -> Self {
        let (ours, theirs) = (
            Vec::from_iter(sides.ours.iter().map(id)),
            Vec::from_iter(sides.theirs.iter().map(id)),
        );
        let in_ours = Ids::from_iter(ours.iter().copied());
        let mut present_before = vec![0];
        for (at, id) in theirs.iter().enumerate() {
            present_before.push(present_before[at] + usize::from(in_ours.contains(id)));
        }
        Self {
            introductions: introductions(sides),
            moved_by_us: moved(&sides.base, &ours),
            moved_by_them: moved(&sides.base, &theirs),
            in_base: sides.base.iter().map(|print| &*print.id).collect(),
            ours,
            theirs,
            in_ours,
            sections,
            present_before,
        }
    }

    /// The innermost section around a new cell that the base has too.
    fn home(&self, new: usize) -> Option<Range<usize>> {
        self.sections
            .enclosing(new)
            .find(|section| self.in_base.contains(self.theirs[section.start]))
    }

    /// Whether the user has deleted the whole section of the new cell with this index.
    pub fn has_lost_its_section(&self, new: usize) -> bool {
        self.home(new)
            .is_some_and(|it| self.present_before[it.start] == self.present_before[it.end])
    }

    /// The ids of the cells that are kept, in their order.
    pub fn arranged(&self, is_kept: impl Fn(&str) -> bool) -> Vec<&'a str> {
        let in_theirs = Ids::from_iter(self.theirs.iter().copied());
        let common =
            Vec::from_iter(self.theirs.iter().copied().filter(|id| self.in_ours.contains(id)));

        // Cells that only one side has follow a common cell, and a cell that the user has moved follows an unmoved one.
        // `None` is the start of the notebook.
        let (mut followers, mut moved) =
            (BTreeMap::<_, Vec<&str>>::new(), BTreeMap::<_, Vec<&str>>::new());
        let (mut previous, mut unmoved, mut next_in_ours) = (None, None, BTreeMap::new());
        let introducing = Ids::from_iter(self.introductions.values().flatten().copied());
        for &id in self.ours.iter().filter(|id| !introducing.contains(*id)) {
            if !in_theirs.contains(id) {
                followers.entry(previous).or_default().push(id);
                continue;
            }
            next_in_ours.insert(previous.replace(id), id);
            match self.moved_by_us.contains(id) {
                true => moved.entry(unmoved).or_default().push(id),
                false => unmoved = Some(id),
            }
        }

        // A new cell goes along with a moved one if their section was moved, or if both its neighbours were.
        let (mut previous, mut unmoved) = (None, None);
        for (at, &id) in self.theirs.iter().enumerate() {
            if self.in_ours.contains(id) {
                previous = Some(id);
                unmoved = if self.moved_by_us.contains(id) { unmoved } else { previous };
                continue;
            }
            let is_in_moved_section =
                self.home(at).is_some_and(|it| self.moved_by_us.contains(self.theirs[it.start]));
            let next = common.get(self.present_before[at]);
            let is_enclosed = next.is_some() && next == next_in_ours.get(&previous);
            followers
                .entry(if is_in_moved_section || is_enclosed { previous } else { unmoved })
                .or_default()
                .push(id);
        }

        let mut order = vec![];
        let unmoved = common.into_iter().filter(|id| !self.moved_by_us.contains(id));
        for anchor in [None].into_iter().chain(unmoved.map(Some)) {
            for id in
                [anchor].into_iter().chain(moved.remove(&anchor).into_iter().flatten().map(Some))
            {
                order.extend(id.and_then(|id| self.introductions.get(id)).into_iter().flatten());
                order.extend(id.into_iter().chain(followers.remove(&id).unwrap_or_default()));
            }
        }
        order.retain(|id| is_kept(id));
        order
    }
}
