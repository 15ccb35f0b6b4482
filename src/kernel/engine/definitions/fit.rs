//! Adds the definitions of a cell to a session, and handles older definitions that do not compile with them.

use super::definition::{Definition, last_of_each};
use super::scopes::Scopes;
use super::text::{is_module_of_functions, parse, signature};
use super::units::Replacing;
use super::{Crate, Definitions, Pinned, Refused};
use crate::compiler::diagnostic::{Diagnostic, Level};
use crate::compiler::{Compile, Failure};
use crate::language::{gone, quoted};
use crate::parse::{Kind, Split, words};
use pillars_jupyter::CellNumber;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// A definition that does not compile, or one method of it.
type Blamed = (Arc<Definition>, Option<String>);

impl Definitions {
    /// Adds the definitions of a cell and compiles all crates that change. Also returns the compiler's warnings, and
    /// messages about older definitions that do not compile any more.
    ///
    /// # Errors
    /// The cell's definitions do not compile.
    pub fn with(
        &self,
        split: &Split,
        cell: CellNumber,
        replacing: &Replacing,
        compiler: &dyn Compile,
    ) -> Result<(Self, Vec<String>), Refused> {
        if split.items.is_empty() && replacing.leftovers.is_empty() {
            return Ok((self.clone(), vec![]));
        }
        let mut next = self.clone();
        let mut new: Vec<Definition> =
            split.items.iter().map(|item| Definition::new(item.clone(), cell)).collect();
        let twice = last_of_each(&mut new);
        self.examine(&mut new, compiler);
        for each in new.iter_mut().filter(|_| replacing.resets_statics) {
            each.fresh = self.state_of(each);
        }
        let new: Vec<Arc<Definition>> = new.into_iter().map(Arc::new).collect();
        next.stay_beside_types(&new);
        next.add(&new);
        let mut removed = next.remove_units(&replacing.leftovers);
        next.add(&replacing.restored.0);
        removed.retain(|name| {
            split.bindings.iter().all(|variable| variable.name != *name)
                && replacing.restored.units().all(|unit| unit.name != *name)
        });
        let known = next.retry(&[&new[..], &replacing.restored.0].concat());
        let mut misfits = Misfits::default();
        let mut warnings = vec![];
        loop {
            let mut found = next.split_into_crates(self);
            let chosen = next.to_join(&found, &self.fresh(&found));
            if next.join_functions(&found, &chosen, cell) {
                found = next.split_into_crates(self);
            }
            let fresh: Vec<String> = self.fresh(&found).iter().map(|it| it.name.clone()).collect();
            let built = |it: &Crate| Some((it.name.clone(), self.current.get(&it.name)?.clone()));
            next.current = found.iter().filter_map(built).collect();
            next.crates.clone_from(&self.crates);
            next.crates.extend(found.into_iter().map(|each| (each.name.clone(), Arc::new(each))));
            warnings.clear();
            if fresh.len() > 2 {
                let one = |at: usize, compiler: &dyn Compile| {
                    next.needs(&[fresh[at].clone()].into(), false, compiler)
                        .map(drop)
                        .map_err(|it| it.failure)
                };
                compiler
                    .in_parallel(fresh.len(), &one)
                    .map_err(|failure| Refused { failure, lines: Default::default() })?;
            }
            let refused = fresh.iter().find_map(|name| {
                let compiled = &next.crates[name];
                match next.needs(&[name.clone()].into(), false, compiler) {
                    Ok(needs) => {
                        let all = needs.needed.last().map_or(&[][..], |made| &made.warnings);
                        warnings.extend(compiled.lines().in_cell(cell, all));
                        next.current.extend(needs.last.map(|built| (name.clone(), built)));
                        None
                    }
                    Err(refused) => Some((compiled.clone(), refused)),
                }
            });
            let Some((of, refused)) = refused else { break };
            let blamed = match &refused.failure {
                Failure::Rejected(reports) => match blamed(reports, &of, &new) {
                    blamed if blamed.is_empty() => next.conflicting(reports, &new),
                    blamed => blamed,
                },
                Failure::Broken(_) => return Err(refused),
            };
            if blamed.is_empty() {
                return Err(refused);
            }
            let before = self.scopes();
            for (definition, member) in blamed {
                if new.iter().any(|new| new.replaces(&definition, member.as_ref())) {
                    next.remove(&definition, member, None, &before);
                    continue;
                }
                let older = known.get(&definition.item.piece.text);
                let (name, goes_on) = next.remove(&definition, member, older, &before);
                match (older, goes_on) {
                    (Some(_), _) => false,
                    (None, true) => misfits.pinned.insert((name, definition.cell)),
                    (None, false) => misfits.gone.insert((name, definition.cell)),
                };
            }
        }
        next.note_statics();
        warnings.extend(twice.into_iter().chain(gone(&removed)));
        warnings.extend(misfits.messages());
        Ok((next, warnings))
    }

    /// The crates that must be compiled, because they or their dependencies differ from the current ones.
    fn fresh<'a>(&self, found: &'a [Crate]) -> Vec<&'a Crate> {
        let mut names = BTreeSet::new();
        let is_fresh = |each: &&'a Crate| {
            let is_current = self.current.contains_key(&each.name)
                && self.crates[&each.name].version == each.version
                && each.needs.iter().all(|name| !names.contains(name));
            !is_current && names.insert(&each.name)
        };
        found.iter().filter(is_fresh).collect()
    }

    /// The help message for an unknown name whose definition has been set aside.
    pub fn waiting(&self, name: &str) -> Option<String> {
        let has = |each: &&Arc<Definition>| {
            each.names().iter().any(|own| *own == name) || each.has_member(name)
        };
        let found = self.waiting.iter().find(has)?;
        let (called, cell) = (found.display_name(), found.cell);
        Some(format!(
            "`{called}` from cell {cell} does not compile with the new definitions: correct that cell and run it again"
        ))
    }

    /// Adds the new definitions. One that replaces an older definition takes its position in the program.
    pub(super) fn add(&mut self, new: &[Arc<Definition>]) {
        // A file that is loaded again replaces all that it defined before.
        let files: BTreeSet<_> = new.iter().filter_map(|each| each.file()).collect();
        let stays = |old: &Arc<Definition>| {
            if old.file().is_some_and(|file| files.contains(file)) {
                return None;
            }
            let left = new.iter().try_fold(old.clone(), |old, new| old.beside(new))?;
            let is_lost = new.iter().any(|new| old.gives_way_to(new) || old.is_lost_by(new));
            (!is_lost).then_some(left)
        };
        self.pinned.retain(|each| stays(&each.function).is_some());
        self.waiting = self.waiting.iter().filter_map(stays).collect();
        let mut places: BTreeMap<usize, Vec<Arc<Definition>>> = BTreeMap::new();
        let mut last = vec![];
        for each in new {
            let place = self.list.iter().position(|old| {
                // A type may have several inherent `impl`s, which their members tell apart.
                let is_same = !old.head.is_empty()
                    && old.head == each.head
                    && (each.is_of_trait() || each.members().iter().any(|it| old.has_member(it)));
                old.gives_way_to(each) || is_same && stays(old).is_none()
            });
            match place {
                Some(at) => places.entry(at).or_default().push(each.clone()),
                None => last.push(each.clone()),
            }
        }
        let mut list = Vec::with_capacity(self.list.len() + new.len());
        for (at, old) in self.list.iter().enumerate() {
            list.extend(places.remove(&at).unwrap_or_default());
            list.extend(stays(old));
        }
        list.extend(last);
        self.list = list;
    }

    /// Older `impl`s for a redefined type that conflict with a blanket implementation (E0119). For example, an old
    /// `impl ToString` conflicts with a new `impl Display`.
    fn conflicting(&self, reports: &[Diagnostic], new: &[Arc<Definition>]) -> Vec<Blamed> {
        let notes = reports.iter().filter(|it| it.code() == "E0119").flat_map(|it| &it.children);
        let named: Vec<String> = notes.flat_map(Diagnostic::remarks).flat_map(words).collect();
        let rules_out = |each: &&Arc<Definition>| {
            let head = words(&each.head);
            let is_for = |it: &Arc<Definition>| it.names().iter().any(|name| head.contains(name));
            each.is_of_trait()
                && named.contains(&head[1])
                && new.iter().any(is_for)
                && new.iter().all(|it| !Arc::ptr_eq(it, each))
        };
        self.list.iter().filter(rules_out).map(|each| (each.clone(), None)).collect()
    }

    /// Puts definitions that did not compile back into the program, if they name something that has now changed. Returns the
    /// text of each one, with the older definitions that it was using.
    fn retry(&mut self, new: &[Arc<Definition>]) -> BTreeMap<String, Vec<Arc<Definition>>> {
        let names: BTreeSet<&String> = new.iter().flat_map(|each| each.names()).collect();
        let heads = new.iter().flat_map(|each| match &each.item.kind {
            Kind::Implementation(head) => head[0].iter().collect(),
            _ => vec![],
        });
        let names: BTreeSet<&String> = names.into_iter().chain(heads).collect();
        let named = |each: &Definition| {
            each.words.iter().chain(&each.calls).any(|word| names.contains(word))
        };
        let mut known = BTreeMap::new();
        let (again, pinned): (Vec<_>, Vec<_>) = self
            .pinned
            .drain(..)
            .partition(|each| named(&each.function) || each.with.iter().any(|older| named(older)));
        self.pinned = pinned;
        for Pinned { function, with } in again {
            known.insert(function.item.piece.text.clone(), with);
            self.list.push(function);
        }
        let (again, waiting): (Vec<_>, Vec<_>) =
            self.waiting.drain(..).partition(|each| named(each));
        self.waiting = waiting;
        for each in again {
            known.insert(each.item.piece.text.clone(), vec![]);
            self.list.push(each);
        }
        known
    }

    /// Removes a definition, or one method of it, that does not compile. A function instead keeps the definitions that it
    /// used `before`, if other code can still call it. Returns the name for the message, and whether the function stays.
    fn remove(
        &mut self,
        definition: &Arc<Definition>,
        member: Option<String>,
        older: Option<&Vec<Arc<Definition>>>,
        before: &Scopes,
    ) -> (String, bool) {
        let is_it = |each: &Arc<Definition>| Arc::ptr_eq(each, definition);
        if let Some(name) = member {
            let left = definition.without(std::slice::from_ref(&name));
            if let Some(at) = self.list.iter().position(is_it) {
                self.list.splice(at..=at, left);
            }
            self.waiting.extend(definition.only(&name));
            return (name, false);
        }
        let is_in = |each: &Pinned| is_it(&each.function) || each.with.iter().any(is_it);
        if let Some(at) = self.pinned.iter().position(is_in) {
            // The function does not compile with the older definitions either.
            let function = self.pinned.remove(at).function;
            self.waiting.push(function.clone());
            return (function.display_name(), false);
        }
        self.list.retain(|each| !is_it(each));
        let can_go_on = match definition.item.kind {
            Kind::Module => is_module_of_functions(&definition.item.piece.text),
            _ => definition.item.kind == Kind::Function,
        };
        let older = older.cloned().unwrap_or_else(|| self.replaced_below(definition, before));
        let names: BTreeSet<&String> = older.iter().flat_map(|each| each.names()).collect();
        let seen = words(&signature(&parse(&definition.item.piece.text)));
        // If the signature names an older type, other code cannot call the function.
        let goes_on =
            can_go_on && !older.is_empty() && !seen.iter().any(|word| names.contains(word));
        match goes_on {
            true => self.pinned.push(Pinned { function: definition.clone(), with: older }),
            false => self.waiting.push(definition.clone()),
        }
        (definition.display_name(), goes_on)
    }

    /// The earlier dependencies of this definition that have since been replaced, or that depend on a replaced definition.
    fn replaced_below(
        &self,
        definition: &Arc<Definition>,
        before: &Scopes,
    ) -> Vec<Arc<Definition>> {
        let is_it = |at: &usize| Arc::ptr_eq(&before.places[*at].definition, definition);
        let Some(from) = (0..before.places.len()).find(is_it) else { return vec![] };
        let is_there = |at: &usize| {
            let old = &before.places[*at].definition;
            self.list.iter().any(|each| Arc::ptr_eq(each, old))
        };
        let mut reached = BTreeMap::new();
        let mut open = vec![from];
        while let Some(at) = open.pop() {
            if reached.contains_key(&at) {
                continue;
            }
            let mut needs = before.needs(at).definitions;
            // A type's `impl`s count as its dependencies, because code can use them without naming them.
            needs.extend((0..before.places.len()).filter(|other| before.owns(at, *other)));
            open.extend(&needs);
            reached.insert(at, needs);
        }
        let mut replaced: BTreeSet<usize> =
            reached.keys().copied().filter(|at| !is_there(at)).collect();
        loop {
            let count = replaced.len();
            let needs_one = |(_, needs): &(&usize, &BTreeSet<usize>)| !needs.is_disjoint(&replaced);
            let more: Vec<usize> = reached.iter().filter(needs_one).map(|(at, _)| *at).collect();
            replaced.extend(more);
            if replaced.len() == count {
                break;
            }
        }
        replaced.remove(&from);
        replaced.into_iter().map(|at| before.places[at].definition.clone()).collect()
    }
}

impl Definition {
    /// The name by which messages refer to this definition.
    pub(super) fn display_name(&self) -> String {
        self.names().into_iter().next().cloned().unwrap_or_else(|| match self.head.is_empty() {
            true => self.item.piece.text.trim().to_owned(),
            false => self.head.clone(),
        })
    }

    /// Whether it replaces the methods of an older `impl` with another header, as `impl<T> Stack<T>` replaces `impl Stack`.
    fn replaces(&self, old: &Self, member: Option<&String>) -> bool {
        let (Kind::Implementation([own, _]), Kind::Implementation([other, _])) =
            (&self.item.kind, &old.item.kind)
        else {
            return false;
        };
        let has_all = || old.members().iter().all(|name| self.has_member(name));
        own.first() == other.first()
            && !old.is_of_trait()
            && member.map_or_else(has_all, |name| self.has_member(name))
    }

    /// Whether it imports a name that the new version of an enum or a module does not have.
    fn is_lost_by(&self, new: &Self) -> bool {
        let path = self.item.piece.text.trim_start_matches("use ").trim_start_matches("self::");
        let from = |name: &&String| path.starts_with(&format!("{name}::"));
        self.item.kind == Kind::Import
            && new.is_container()
            && new.names().iter().any(from)
            && !["::*", "!"].iter().any(|all| new.item.piece.text.contains(all))
            && !self
                .names()
                .into_iter()
                .all(|name| new.inner.contains(name) || path.contains(" as "))
    }
}

/// The older definitions that have errors. Empty if one of the `new` ones has an error.
fn blamed(reports: &[Diagnostic], of: &Crate, new: &[Arc<Definition>]) -> Vec<Blamed> {
    let mut found: Vec<Blamed> = vec![];
    for report in reports.iter().filter(|report| report.level == Level::Error) {
        let parts = places(report, &of.name).into_iter().filter_map(|(line, column)| {
            let (range, definition) = of.parts.iter().find(|(range, _)| range.contains(&line))?;
            let text = &definition.item.piece.text;
            let is_own = !definition.head.is_empty() && !definition.is_of_trait();
            let member = definition.member_at(text, line - range.start, column);
            Some((definition.clone(), member.filter(|_| is_own)))
        });
        let parts: Vec<Blamed> = parts.collect();
        match parts.iter().find(|(definition, _)| !new.iter().any(|it| Arc::ptr_eq(it, definition)))
        {
            Some(part) => found.push(part.clone()),
            None if parts.is_empty() => {}
            None => return vec![],
        }
    }
    found.sort_by_key(|(definition, member)| (Arc::as_ptr(definition).addr(), member.clone()));
    found.dedup_by(|(one, name), (other, of)| Arc::ptr_eq(one, other) && name == of);
    // Each attempt removes at most one method of an `impl`.
    found.dedup_by(|(one, _), (other, _)| Arc::ptr_eq(one, other));
    found
}

/// The lines and columns in the crate `name` at which an error points.
fn places(report: &Diagnostic, name: &str) -> Vec<(usize, usize)> {
    // If two definitions conflict, either may be removed, so all spans count. An ambiguous call has both in its notes.
    let is_twice = ["E0034", "E0119", "E0592"].contains(&report.code());
    let others = report.spans.iter().filter(|span| !span.is_primary);
    let others = others.chain(report.children.iter().flat_map(|note| &note.spans));
    let spans = report.primary().into_iter().chain(others.filter(|_| is_twice));
    let own =
        spans.map(|it| it.call_site()).filter(|it| it.file_name.ends_with(&format!("{name}.rs")));
    own.map(|span| (span.line_start, span.column_start)).collect()
}

/// Names and cells of definitions that do not compile any more, for a message to the user.
#[derive(Default)]
struct Misfits {
    /// Functions that keep using older definitions.
    pinned: BTreeSet<(String, CellNumber)>,
    /// Definitions that are set aside.
    gone: BTreeSet<(String, CellNumber)>,
}

impl Misfits {
    /// The messages: one for functions that keep working, one for the rest.
    fn messages(mut self) -> Vec<String> {
        // An old `main` needs no message: its own cell has run it, and nothing calls it again.
        for all in [&mut self.pinned, &mut self.gone] {
            all.retain(|(name, _)| name != "main");
        }
        let message = |all: BTreeSet<(String, CellNumber)>, fates: [&str; 2]| {
            let cells: BTreeSet<CellNumber> = all.iter().map(|(_, cell)| *cell).collect();
            let cells: Vec<String> = cells.iter().map(CellNumber::to_string).collect();
            let names: BTreeSet<String> = all.into_iter().map(|(name, _)| name).collect();
            let (verb, fate) = if names.len() == 1 { ("does", fates[0]) } else { ("do", fates[1]) };
            let (from, again) = match cells.len() {
                1 => ("cell", "correct that cell and run it again"),
                _ => ("cells", "correct these cells and run them again"),
            };
            (!names.is_empty()).then(|| {
                format!(
                    "{} from {from} {} {verb} not compile with the new definitions and {fate}; {again}\n",
                    quoted(&names),
                    cells.join(" and ")
                )
            })
        };
        let pinned = message(self.pinned, ["still uses the old ones", "still use the old ones"]);
        let gone = message(self.gone, ["cannot be used"; 2]);
        pinned.into_iter().chain(gone).collect()
    }
}
