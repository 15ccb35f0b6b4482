//! What the outputs on the page were made from. That need not be what this kernel has run last.
//!
//! The extension saves a *stamp* with each output, and hands it to the next kernel. A stamp has the output's fingerprint. A
//! new kernel may compute another one until it has compiled the cells, since it does not know which of them change a value.
//! So a stamp also has a digest of all code down to its cell, as that was when the output was last found current.

use super::expected::Expected;
use super::{Notebook, Place, Text};
use crate::definitions::units::Digest;
use pillars_jupyter::{CellId, Stamps};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The version of the format of stamps.
const VERSION: &str = "1";

/// The last word of the stamp of a run that had effects.
const EFFECTS: &str = " effects";

/// The origins of the outputs that no run has replaced since the page told of them.
#[derive(Clone, Debug, Default)]
pub struct Outputs {
    origins: Arc<BTreeMap<CellId, Origin>>,
    /// The outline at that time.
    outline: Arc<Vec<Place>>,
    /// The cells whose latest runs had effects, in any session.
    pub with_effects: BTreeSet<CellId>,
}

#[derive(Clone, Copy, Debug)]
enum Origin {
    /// A run of that outline from top to bottom: its fingerprint has shown that, or it has no stamp.
    Outline,
    Stamp(Stamp),
}

/// The default is current in no notebook.
#[derive(Clone, Copy, Debug, Default)]
struct Stamp {
    fingerprint: Digest,
    code: Digest,
}

impl Stamp {
    fn read(text: &str) -> Option<Self> {
        let mut words = text.strip_prefix(VERSION)?.strip_prefix(' ')?.split(' ');
        let mut digest = || Digest::from_str_radix(words.next()?, 16).ok();
        Some(Self { fingerprint: digest()?, code: digest()? })
    }

    fn is_current(self, Expected { played, code, .. }: &Expected) -> bool {
        self.code == *code || [false, true].map(|it| played.shown(it)).contains(&self.fingerprint)
    }
}

impl Outputs {
    /// Records that a cell runs.
    pub fn replace(&mut self, id: &CellId) {
        if self.origins.contains_key(id) {
            Arc::make_mut(&mut self.origins).remove(id);
        }
    }
}

impl Notebook {
    /// Takes the stamps of the outputs of the present outline. The cells that have no entry show their latest runs.
    pub fn set_stamps(&mut self, stamps: &Stamps) {
        let mut origins = BTreeMap::new();
        for (Place { id, .. }, expected) in self.places.iter().zip(self.expected(&self.places)) {
            let Some(text) = stamps.get(id) else { continue };
            let stamp = Stamp::read(text).unwrap_or_default();
            let is_of_outline =
                text.is_empty() || stamp.fingerprint == expected.played.shown(false);
            origins.insert(
                id.clone(),
                if is_of_outline { Origin::Outline } else { Origin::Stamp(stamp) },
            );
            self.outputs.with_effects.extend(text.ends_with(EFFECTS).then(|| id.clone()));
        }
        self.outputs.origins = Arc::new(origins);
        self.outputs.outline = Arc::new(self.places.clone());
    }

    /// The stamps that the outputs are to be saved with.
    pub fn stamps(&self) -> Stamps {
        let expected = self.expected(&self.places);
        let each = self.places.iter().zip(self.made_from()).zip(&expected);
        let written = each.map(|((Place { id, .. }, stamp), expected)| {
            let code = if stamp.is_current(expected) { expected.code } else { stamp.code };
            let effects = if self.outputs.with_effects.contains(id) { EFFECTS } else { "" };
            (id.clone(), format!("{VERSION} {:x} {code:x}{effects}", stamp.fingerprint))
        });
        written.collect()
    }

    /// The cells whose outputs differ from those of a run from top to bottom, as far as their stamps tell.
    pub fn outdated_cells(&self) -> Vec<CellId> {
        let places = if self.has_outline() { &self.places[..] } else { &[] };
        let outdated = self.outdated(&self.expected(places));
        outdated.into_iter().map(|at| self.places[at].id.clone()).collect()
    }

    pub(super) fn outdated(&self, expected: &[Expected]) -> BTreeSet<usize> {
        let stamps = self.made_from();
        let is_blank =
            |at: usize| stamps[at].fingerprint == 0 && self.places[at].text.beginning.is_empty();
        let differs = |at: usize| !stamps[at].is_current(&expected[at]) && !is_blank(at);

        // A cell must also run again if the type of one of its variables is in doubt.
        let doubts = self.in_doubt(&self.places);
        let is_in_doubt = |at: usize| {
            expected[at]
                .played
                .made
                .values()
                .any(|it| !it.is_change && doubts.contains_key(&it.key()))
        };
        (0..expected.len()).filter(|at| differs(*at) || is_in_doubt(*at)).collect()
    }

    /// Whether a cell had this text when the page told of its outputs.
    pub(super) fn was_opened_with(&self, id: &CellId, text: &Text) -> bool {
        self.outputs.outline.iter().any(|it| it.id == *id && it.text.tokens == text.tokens)
    }

    /// What the output of each cell was made from.
    fn made_from(&self) -> Vec<Stamp> {
        let Outputs { origins, outline, .. } = &self.outputs;
        let last = outline.iter().rposition(|place| origins.contains_key(&place.id));
        let then = self.expected_in(outline, last.map_or(0, |at| at + 1));
        let then: BTreeMap<_, _> = outline.iter().map(|it| &it.id).zip(then).collect();

        let stamp = |Place { id, .. }: &Place| match (origins.get(id), self.runs.get(id)) {
            (Some(Origin::Stamp(stamp)), _) => *stamp,
            (Some(Origin::Outline), _) => {
                Stamp { fingerprint: then[id].played.shown(false), code: then[id].code }
            }
            (None, Some(run)) if !run.is_cut_short => {
                Stamp { fingerprint: run.played.shown(run.is_refused()), code: 0 }
            }
            (None, _) => Stamp::default(),
        };
        self.places.iter().map(stamp).collect()
    }
}
