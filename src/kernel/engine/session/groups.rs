//! Ends the groups of the history, and finds the values that nothing can borrow any more.

use super::{Ended, SessionState};
use crate::history::Group;
use crate::parse::has_word;
use crate::step::written;
use crate::variable::{Id, Variable};
use std::collections::BTreeSet;
use std::sync::Arc;

impl SessionState {
    /// The variable with this identity, if it has a value or had one after its cell.
    pub fn variable(&self, id: &Id) -> Option<&Variable> {
        self.current(id).or_else(|| self.history.former.get(id))
    }

    /// The variable with this identity, if it has a name.
    pub fn current(&self, id: &Id) -> Option<&Variable> {
        self.variables.get(&id.name).filter(|variable| variable.id == *id)
    }

    /// What a check needs of the history. The variables that it `reads` and their borrowers cannot come into conflict, so
    /// their origins suffice. Each of the `others` needs all groups that mention it.
    pub fn groups_for(&self, reads: &[&Variable], others: &[&Variable]) -> Vec<Arc<Group>> {
        let part = |group: &Arc<Group>| {
            if others.iter().any(|it| group.ids.contains(&it.id)) {
                return Some(group.clone());
            }
            let tied = reads.iter().map(|it| &it.id).filter(|id| group.tied.contains(id));
            let tied: BTreeSet<Id> = tied.cloned().collect();
            (!tied.is_empty()).then(|| Arc::new(group.origins(tied)))
        };
        self.history.groups.iter().filter_map(part).collect()
    }

    /// How many tied variables may borrow this one.
    pub fn borrowers(&self, id: &Id) -> usize {
        self.history.groups.iter().filter(|it| it.ids.contains(id)).map(|it| it.tied.len()).sum()
    }

    /// Ends the tied variables of a group. Unless `drops` is set, their values are leaked, because a destructor might read
    /// what is gone.
    pub fn end_group(&mut self, group: &Group, reason: &str, drops: bool) {
        for id in &group.tied {
            if let Some(made) = self.current(id).map(|variable| variable.cell) {
                let help = format!(
                    "`{}` from cell {made} has ended, because {reason}; run cell {made} again",
                    id.name
                );
                self.end(&id.name, Ended::Because(help));
            }
            if !drops {
                self.history.former.remove(id);
            }
        }
        self.collect();
    }

    /// Removes the variables whose values a crash has destroyed, and the tied variables that may borrow them.
    pub fn lose(&mut self, is_lost: &dyn Fn(&Id) -> bool) {
        let lost: Vec<Id> = self.values().filter(|id| is_lost(id)).cloned().collect();
        self.history.lost.extend(lost);
        self.history.unused.retain(|id| !is_lost(id));

        for group in self.history.groups.clone() {
            if group.ids.iter().any(|id| self.current(id).is_some() && is_lost(id)) {
                self.end_group(&group, "a crash lost a variable that it needs", false);
            }
        }
        for (name, Variable { cell, .. }) in self.variables.extract_if(.., |_, it| is_lost(&it.id))
        {
            let help = format!(
                "`{name}` was lost when the process that runs cells ended; run cell {cell} again"
            );
            self.ended.insert(name, Ended::Because(help));
        }
    }

    /// All values that the session may still use or drop.
    pub fn values(&self) -> impl Iterator<Item = &Id> {
        let named = self.variables.values().map(|it| &it.id);
        named.chain(self.history.former.keys()).chain(&self.history.unused)
    }

    /// Ends the groups whose statements or types contain all the words of one of these lists.
    pub fn end_groups_with(&mut self, lists: &[Vec<String>], reason: &dyn Fn(&str) -> String) {
        for group in self.history.groups.clone() {
            let mut text = written(group.records.iter().flat_map(|record| &record.chunks));
            let variables = group.ids.iter().filter_map(|id| self.variable(id));
            text.extend(variables.map(|variable| format!(" {}", variable.type_name)));
            if let Some(list) = lists.iter().find(|list| list.iter().all(|it| has_word(&text, it)))
            {
                self.end_group(&group, &reason(list.first().map_or("", |it| it)), true);
            }
        }
    }

    /// Forgets the groups that have ended, and lists the values that nothing can borrow any more: first the tied ones, and
    /// of each kind the youngest first.
    pub fn collect(&mut self) {
        let mut groups = std::mem::take(&mut self.history.groups);
        groups.retain(|group| group.tied.iter().any(|id| self.current(id).is_some()));
        let is_free = |id: &Id, _: &mut Variable| groups.iter().all(|it| !it.ids.contains(id));
        let mut free: Vec<(Id, Variable)> = self.history.former.extract_if(.., is_free).collect();
        free.sort_by_key(|(_, variable)| variable.is_tied());
        // The compiler alone could drop the rest of a value that is partly moved.
        let whole = free.iter().rev().filter(|(_, variable)| variable.holes.is_empty());
        let ids = whole.map(|(id, _)| id).filter(|id| !self.history.lost.contains(id));
        self.history.unused.extend(ids.cloned());
        self.history.groups = groups;
    }
}
