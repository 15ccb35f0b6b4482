//! Audits the logs of all nodes of a run. Each role has a log of its own.

use super::{Audit, Indexes, Names};
use crate::cluster::logs::Logs;

#[derive(Clone, Debug)]
pub(crate) struct Auditor {
    /// The first node and the audit of each role.
    audits: Vec<(usize, Audit)>,
    /// The role of each node.
    roles: Vec<usize>,
    /// Whether the log of each node is hidden: the node is down, or its memory is ahead of its disk.
    is_hidden: Vec<bool>,
    /// The number of entries that may be read for each step.
    allowance: usize,
    /// The first violation: the node at which it showed, and its description.
    pub found: Option<(usize, String)>,
}

impl Auditor {
    pub fn new(sizes: &[usize], indexes: Indexes, allowance: usize) -> Self {
        let (mut audits, mut roles) = (vec![], vec![]);
        for (role, size) in sizes.iter().enumerate() {
            audits.push((roles.len(), Audit::new(*size, indexes)));
            roles.resize(roles.len() + size, role);
        }
        Self { audits, is_hidden: vec![false; roles.len()], roles, allowance, found: None }
    }

    pub(crate) fn of_role(&self, role: usize) -> &Audit {
        &self.audits[role].1
    }

    /// Takes note of a step, and returns whether a change of the node's log was seen.
    #[inline]
    pub fn steps(&mut self, node: usize, is_syncing: bool, nodes: &dyn Logs, now: f64) -> bool {
        let (first, audit) = &mut self.audits[self.roles[node]];
        let was_hidden = std::mem::replace(&mut self.is_hidden[node], is_syncing);
        let is_due = audit.steps(node - *first, self.allowance);
        let has_changed = (is_due || was_hidden) && self.read(node, nodes, now);
        if has_changed && self.of_role(self.roles[node]).betrayal().is_some() {
            self.catch_up(nodes, now);
        }
        has_changed
    }

    /// Takes note of a crash that is about to happen.
    pub fn crashes(&mut self, node: usize, nodes: &dyn Logs, now: f64) {
        self.read(node, nodes, now);
        self.is_hidden[node] = true;
        let (first, audit) = &mut self.audits[self.roles[node]];
        audit.crashes(node - *first);
    }

    /// Reads all logs that may have changed since they were last read.
    pub fn catch_up(&mut self, nodes: &dyn Logs, now: f64) {
        for node in 0..self.roles.len() {
            self.read(node, nodes, now);
        }
        for (first, audit) in &mut self.audits {
            if let Some((node, what)) = audit.proven_betrayal(Names::of(nodes, *first)) {
                self.found.get_or_insert((*first + node, what));
            }
        }
    }

    fn read(&mut self, node: usize, nodes: &dyn Logs, now: f64) -> bool {
        let (first, audit) = &mut self.audits[self.roles[node]];
        if self.is_hidden[node] || !audit.is_behind(node - *first) {
            return false;
        }
        let name = Names::of(nodes, *first);
        audit.reads(node - *first, nodes.log(node), now, name).unwrap_or_else(|what| {
            self.found.get_or_insert((node, what));
            false
        })
    }

    /// The time and the description of each loss of entries that has not been made up for.
    pub fn lasting_losses(&self, nodes: &dyn Logs) -> Vec<(f64, String)> {
        let of = |(first, audit): &(usize, Audit)| audit.lasting_losses(Names::of(nodes, *first));
        self.audits.iter().flat_map(of).collect()
    }
}
