//! Two replicas that compare their Merkle trees.

use super::super::draw::{COLOURS, INK, OUTLINE, TEXT};
use super::super::placing::Area;
use super::sketch::light;
use super::{Diagram, MARGIN, TOP, WIDTH, listed};
use pillars_state::placement::{Compared, MerkleTree};
use plotters::style::WHITE;
use std::collections::BTreeMap;

/// The distance between two levels.
const LEVEL: i32 = 130;
/// The largest number of leaves.
const MOST: usize = 32;

impl Diagram {
    /// Draws how two replicas find the keys in which they differ, by comparing the hashes of a
    /// Merkle tree level by level. `a` and `b` are the keys of each replica
    /// with their values.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let a: BTreeMap<u64, u64> = (0..40).map(|key| (key, 1)).collect();
    /// let mut b = a.clone();
    /// b.insert(7, 2);
    /// display(Diagram::merkle("One key differs", &MerkleTree::new(2, 3), &a, &b));
    /// ```
    ///
    /// # Panics
    /// If the tree has more than 32 leaves.
    #[track_caller]
    pub fn merkle(
        title: &str,
        tree: &MerkleTree,
        a: &BTreeMap<u64, u64>,
        b: &BTreeMap<u64, u64>,
    ) -> Self {
        let leaves = tree.leaves();
        assert!(
            leaves <= MOST,
            "Diagram::merkle: at most {MOST} leaves can be told apart, but this tree has {leaves}; draw a smaller \
             one, such as MerkleTree::new(2, 3)"
        );
        let levels = tree.walk(a, b);
        let repair = tree.compare(a, b);
        let buckets: Vec<usize> = repair.differing.iter().map(|key| tree.bucket_of(*key)).collect();
        let sent = levels.iter().flatten().filter(|it| **it != Compared::Skipped).count();
        let keys: Vec<String> = repair.differing.iter().map(|key| format!("key {key}")).collect();
        let words = format!(
            "A Merkle tree with {leaves} leaves. Of {} hashes {sent} are compared. Differences: {}.",
            levels.iter().map(Vec::len).sum::<usize>(),
            listed(&keys)
        );
        let mut drawn = Self::new(
            title,
            TOP + LEVEL * levels.len() as i32 + 30,
            words,
            "Orange: the hashes differ, so the replicas compare the children. Green: they are equal, so everything \
             below is the same. Empty: not compared. The numbers under the leaves are the keys that differ, counted from 0.",
        );
        let across = |level: &[Compared], node: usize| {
            let part = (node as f64 + 0.5) / level.len() as f64;
            MARGIN + (part * f64::from(WIDTH - 2 * MARGIN)).round() as i32
        };
        let middle = |depth: usize| TOP + 40 + LEVEL * depth as i32;
        let sketch = &mut drawn.sketch;
        for (depth, pair) in levels.windows(2).enumerate() {
            let fan_out = pair[1].len() / pair[0].len();
            for (node, compared) in pair[1].iter().enumerate() {
                let from = (across(&pair[0], node / fan_out), middle(depth));
                let to = (across(&pair[1], node), middle(depth + 1));
                let colour = if *compared == Compared::Skipped { OUTLINE } else { INK };
                sketch.line(vec![from, to], colour, 3);
            }
        }
        for (depth, level) in levels.iter().enumerate() {
            let width = ((WIDTH - 2 * MARGIN) / level.len() as i32 - 8).min(130);
            for (node, compared) in level.iter().enumerate() {
                let at = (across(level, node), middle(depth));
                let (fill, border, sign) = match compared {
                    Compared::Differs => (light(COLOURS[1]), COLOURS[1], "≠"),
                    Compared::Equal => (light(COLOURS[2]), COLOURS[2], "="),
                    Compared::Skipped => (WHITE, OUTLINE, ""),
                };
                sketch.block(Area::around(at, (width, 56)), fill, border, 3);
                sketch.text(at, sign, TEXT * 1.2, width);
                if depth + 1 == levels.len() {
                    let here = repair.differing.iter().zip(&buckets).filter(|(_, of)| **of == node);
                    let keys: Vec<String> = here.map(|(key, _)| key.to_string()).collect();
                    sketch.text((at.0, at.1 + 50), &keys.join(", "), TEXT * 0.85, width);
                }
            }
        }
        drawn
    }
}
