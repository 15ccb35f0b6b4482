//! State that several variables can reach: cells, channels, mutable borrows, statics and files.
//!
//! Variables that may have such state in common are in one *group*, and a warning that reaches one of them reaches all.
//! Groups are only ever merged, so they form a disjoint-set forest.

use super::join_all;
use crate::doubt::Doubt;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// The index of a node of the forest.
pub type Group = usize;

/// The group of all statics and environment variables.
pub const STATICS: Group = 0;

/// The group of other programs, of sockets, and of the files whose names are not known.
pub const OUTSIDE: Group = 1;

#[derive(Default)]
struct Node {
    parent: Option<Group>,
    doubts: Vec<Doubt>,
    /// The files that its members may still be reading. Reading a file puts no warning into it.
    reads: BTreeSet<PathBuf>,
}

pub struct Groups {
    nodes: Vec<Node>,
    /// The files and folders that have been written.
    files: BTreeMap<PathBuf, Group>,
}

impl Default for Groups {
    fn default() -> Self {
        Self { nodes: vec![Node::default(), Node::default()], files: BTreeMap::new() }
    }
}

impl Groups {
    pub fn fresh(&mut self) -> Group {
        self.nodes.push(Node::default());
        self.nodes.len() - 1
    }

    /// The older root becomes the parent, so the trees of long-lived variables stay flat.
    pub fn merge(&mut self, one: Option<Group>, other: Group) -> Group {
        let (one, other) = (self.root(one.unwrap_or(other)), self.root(other));
        let (root, child) = (one.min(other), one.max(other));
        if root != child {
            let child = std::mem::replace(
                &mut self.nodes[child],
                Node { parent: Some(root), ..Node::default() },
            );
            join_all(&child.doubts, &mut self.nodes[root].doubts);
            self.nodes[root].reads.extend(child.reads);
        }
        root
    }

    pub fn distrust(&mut self, group: Group, doubts: &[Doubt]) {
        let root = self.root(group);
        join_all(doubts, &mut self.nodes[root].doubts);
    }

    /// The warnings of a group, and of the files that it reads.
    pub fn doubts(&self, group: Group) -> Vec<Doubt> {
        let root = self.root(group);
        let mut all = self.nodes[root].doubts.clone();
        for path in &self.nodes[root].reads {
            join_all(&self.of_file(path), &mut all);
        }
        // Another program can read any file.
        if root == self.root(OUTSIDE) {
            join_all(&self.written(), &mut all);
        }
        all
    }

    pub fn note_read(&mut self, group: Group, path: &Path) {
        let root = self.root(group);
        self.nodes[root].reads.insert(path.to_owned());
    }

    /// The group of a file that is being written.
    pub fn file(&mut self, path: &Path) -> Group {
        let group = self.files.get(path).copied().unwrap_or_else(|| self.fresh());
        self.files.insert(path.to_owned(), group);
        group
    }

    /// The warnings of a file. A folder around it may have been renamed, and another program can write any file.
    pub fn of_file(&self, path: &Path) -> Vec<Doubt> {
        let folders = path.ancestors().filter_map(|it| self.files.get(it));
        let inside = self.files.range(path.to_owned()..).take_while(|it| it.0.starts_with(path));
        self.of_all(folders.chain(inside.map(|it| it.1)))
    }

    /// The warnings that may have left the process.
    pub fn written(&self) -> Vec<Doubt> {
        self.of_all(self.files.values())
    }

    fn of_all<'a>(&self, files: impl Iterator<Item = &'a Group>) -> Vec<Doubt> {
        let mut all = vec![];
        for group in files.chain(&[OUTSIDE]) {
            join_all(&self.nodes[self.root(*group)].doubts, &mut all);
        }
        all
    }

    fn root(&self, mut group: Group) -> Group {
        while let Some(parent) = self.nodes[group].parent {
            group = parent;
        }
        group
    }
}
