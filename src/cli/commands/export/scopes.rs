//! Decides where each definition stands. The top level has the last definition of each name.
//!
//! An *epoch* is a run of cells in which nothing is redefined. If its statements can reach a definition that a later cell
//! replaces, they get a block with that definition and with all that lies on the way to it. Each block contains the later
//! ones, so variables live on. A type or a static cannot be in two blocks and stay the same, so a notebook that needs this
//! is refused. What code can reach is judged by the names in it, which errs on the safe side.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use anyhow::{Result, bail};
use pillars_parse::{Item, Kind, Space, code};

use super::cells::Cell;

type Names = BTreeSet<String>;

/// A definition, or one member of an `impl` without a trait.
pub struct Definition {
    pub item: Item,
    /// For such a member, the text that opens its `impl`.
    pub header: Option<String>,
    /// For an `impl`, what identifies it, and the names of its members.
    key: String,
    pub members: Names,
    /// The names in its text.
    pub words: Names,
    /// The name of its cell.
    cell: String,
}

/// Definitions, in the order of one file.
pub type State = Vec<Rc<Definition>>;

/// Cells that share their definitions.
#[derive(Default)]
pub struct Epoch<'a> {
    pub cells: Vec<&'a Cell>,
    /// All definitions at its end.
    pub state: State,
    /// Those that its block has.
    pub own: State,
    /// Definitions of the top level that an outer block hides, and that it needs.
    pub hidden: State,
}

impl Definition {
    fn of(item: &Item, cell: &Cell) -> Vec<Rc<Self>> {
        let one = |text: &str, header, key: &str, members| {
            let mut item = item.clone();
            text.clone_into(&mut item.piece.text);
            let words =
                code::names(&format!("{} {text}", Option::as_deref(&header).unwrap_or_default()));
            Rc::new(Self {
                item,
                header,
                key: key.to_owned(),
                members,
                words,
                cell: cell.name.clone(),
            })
        };
        let text = item.piece.text.trim();
        match code::implementation(text) {
            None => vec![one(text, None, "", Names::new())],
            Some(all) if all.is_of_trait => {
                vec![one(text, None, &all.key, all.members.into_iter().map(|it| it.0).collect())]
            }
            Some(all) => {
                let members = all.members.into_iter();
                members
                    .map(|(name, text)| {
                        one(&text, Some(all.header.clone()), &all.key, [name].into())
                    })
                    .collect()
            }
        }
    }

    pub fn names(&self) -> impl Iterator<Item = &String> {
        self.item.names.iter().map(|(_, name)| name)
    }

    /// The names of the type and the trait of an `impl`.
    pub fn owners(&self) -> &[String] {
        match &self.item.kind {
            Kind::Implementation([owners, _]) => owners,
            _ => &[],
        }
    }

    fn label(&self) -> String {
        match (self.names().next(), self.owners(), self.members.first()) {
            (Some(name), ..) => format!("`{name}`"),
            (_, [owner, ..], Some(member)) => format!("`{owner}::{member}`"),
            _ => format!("`{}`", self.item.piece.text.lines().next().unwrap_or_default()),
        }
    }

    fn is_same(&self, other: &Self) -> bool {
        std::ptr::eq(self, other)
            || (&self.key, &self.words) == (&other.key, &other.words)
                && code::plain(&self.item.piece.text) == code::plain(&other.item.piece.text)
    }

    fn gives_way_to(&self, new: &Self) -> bool {
        let is_guess = |it: &Self| it.item.kind == Kind::MacroCall;
        let is_conditional = |it: &Self| it.item.piece.text.contains("#[cfg(");
        match self.key.is_empty() {
            _ if self.is_same(new) => true,
            _ if self.cell == new.cell && is_conditional(self) && is_conditional(new) => false,
            true => {
                !is_guess(self) && !is_guess(new) && !self.item.names.is_disjoint(&new.item.names)
            }
            false => self.key == new.key && (self.header.is_none() || self.members == new.members),
        }
    }

    /// Whether this `impl` changes what code without it does: it has a method that is called without being named, or one
    /// that takes the place of a trait's.
    fn overrides(&self, state: &State) -> bool {
        let is_of_trait = |name| {
            let mut traits = state.iter().filter(|it| {
                it.item.kind == Kind::Trait || it.header.is_none() && !it.key.is_empty()
            });
            traits
                .any(|it| it.members.contains(name) || it.key.is_empty() && it.words.contains(name))
        };
        self.members.iter().any(|name| {
            ["drop", "bundle", "evcxr_display"].contains(&name.as_str())
                || self.header.is_some()
                    && (["clone", "to_string"].contains(&name.as_str()) || is_of_trait(name))
        })
    }

    /// Whether two copies of it would be different things.
    fn has_identity(&self) -> bool {
        let is_type = self.item.names.iter().any(|(space, _)| *space == Space::Types);
        is_type && self.item.kind != Kind::Import || !self.key.is_empty() || self.has_static()
    }

    pub fn has_static(&self) -> bool {
        self.words.contains("static")
    }

    fn uses(&self, other: &Self) -> bool {
        other.names().any(|name| self.words.contains(name)) || other.implements(self)
    }

    /// Whether it is an `impl` that must stand beside this type or trait.
    fn implements(&self, owner: &Self) -> bool {
        owner.item.kind != Kind::Import && owner.names().any(|name| self.owners().contains(name))
    }
}

fn has(state: &State, definition: &Definition) -> bool {
    state.iter().any(|it| it.is_same(definition))
}

/// The definitions that code with these names can reach.
pub fn reached(state: &State, mut words: Names) -> State {
    let is_own = |name: &String| {
        state.iter().any(|it| it.item.kind != Kind::Import && it.names().any(|own| own == name))
    };
    let mut found = vec![false; state.len()];
    loop {
        let is_reached = |it: &Definition| {
            let is_named = it.members.iter().any(|name| words.contains(name));
            match (it.owners().first(), &it.header) {
                (Some(owner), Some(_)) => {
                    words.contains(owner) && (is_named || it.members.contains("evcxr_display"))
                }
                (Some(owner), None) if is_own(owner) => words.contains(owner),
                _ if !it.key.is_empty() => {
                    is_named || it.owners().iter().any(|name| words.contains(name))
                }
                _ => {
                    // A glob import and a trait are used without being named.
                    it.item.names.is_empty()
                        || it.names().any(|name| words.contains(name))
                        || it.item.kind == Kind::Trait
                            && words.iter().any(|name| has_method(it, name))
                }
            }
        };
        let new: Vec<usize> =
            (0..state.len()).filter(|at| !found[*at] && is_reached(&state[*at])).collect();
        if new.is_empty() {
            return state.iter().zip(found).filter(|it| it.1).map(|it| it.0.clone()).collect();
        }
        for at in new {
            found[at] = true;
            words.extend(state[at].words.iter().cloned());
        }
    }
}

fn has_method(of: &Definition, name: &str) -> bool {
    of.words.contains(name)
        && code::plain(&of.item.piece.text).windows(2).any(|it| it == ["fn", name])
}

/// Adds those of the candidates that `belongs` accepts beside a member, until there are no more.
fn grow(
    members: &mut State,
    candidates: &State,
    belongs: impl Fn(&Definition, &Definition) -> bool,
) {
    while let Some(new) = candidates
        .iter()
        .find(|new| !has(members, new) && members.iter().any(|it| belongs(it, new)))
    {
        members.push(new.clone());
    }
}

/// Splits the cells where a definition changes.
pub fn split(cells: &[Cell]) -> Vec<Epoch<'_>> {
    let (mut epochs, mut epoch) = (vec![], Epoch::default());
    for cell in cells {
        let mut state = if cell.clears { vec![] } else { epoch.state.clone() };
        // A file that is loaded again replaces all that it defined before.
        state.retain(|old| {
            old.item.file().is_none() || cell.items.iter().all(|new| new.file() != old.item.file())
        });
        let mut overrides = false;
        for new in cell.items.iter().flat_map(|item| Definition::of(item, cell)) {
            overrides |= !has(&state, &new) && new.overrides(&state);
            let at = state.iter().position(|old| old.gives_way_to(&new));
            state.retain(|old| !old.gives_way_to(&new));
            state.insert(at.unwrap_or(state.len()), new);
        }
        if cell.clears || overrides || epoch.state.iter().any(|old| !has(&state, old)) {
            epochs.push(std::mem::take(&mut epoch));
        }
        epoch.state = state;
        epoch.cells.push(cell);
    }
    epochs.push(epoch);
    epochs
}

/// The epochs of a notebook. The state of the last one is the top level.
pub fn epochs(cells: &[Cell]) -> Result<Vec<Epoch<'_>>> {
    let mut epochs = split(cells);
    let last = epochs.last().map(|epoch| epoch.state.clone()).unwrap_or_default();
    refuse_captures(cells)?;
    // For each variable, the names in the code that has made or changed its value.
    let mut variables: BTreeMap<String, Names> = BTreeMap::new();
    // What earlier blocks have, and the variables that may hold a value of such a type.
    let (mut outer, mut bound_to): (State, BTreeMap<String, Rc<Definition>>) = Default::default();
    // The statics that code has reached so far, each with whether it was a block's copy.
    let mut statics: Vec<(Rc<Definition>, bool)> = vec![];
    for epoch in &mut epochs {
        let (mut words, mut inherited) = (Names::new(), BTreeMap::new());
        let mut earlier: BTreeMap<String, Names> = variables.clone();
        for cell in &epoch.cells {
            if cell.clears {
                (variables, earlier, bound_to, statics) = Default::default();
            }
            let mut own = code::names(&cell.code);
            let used: Vec<String> = own
                .iter()
                .filter(|it| variables.contains_key(*it) && !cell.fresh.contains(*it))
                .cloned()
                .collect();
            if let Some((name, old)) = used.iter().find_map(|name| bound_to.get_key_value(name)) {
                bail!(cannot_share(&cell.name, name, old));
            }
            inherited.extend(
                used.iter().filter_map(|name| {
                    Some((name.clone(), (earlier.get(name)?.clone(), &cell.name)))
                }),
            );
            own.extend(used.iter().flat_map(|name| variables[name].clone()));
            bound_to.retain(|name, _| !cell.bound.contains(name));
            earlier.retain(|name, _| !cell.bound.contains(name));
            variables
                .extend(used.iter().chain(&cell.bound).map(|name| (name.clone(), own.clone())));
            words.extend(own);
        }
        let reach = reached(&epoch.state, words.clone());
        epoch.own = of_block(&epoch.state, &reach, &last);
        let identity = |words: &Names| {
            reached(&epoch.state, words.clone())
                .into_iter()
                .find(|it| it.has_identity() && has(&epoch.own, it))
        };
        for (name, (words, cell)) in &inherited {
            if let Some(copied) = identity(words) {
                bail!(cannot_share(cell, name, &copied));
            }
        }
        bound_to.extend(
            variables
                .iter()
                .filter(|it| !earlier.contains_key(it.0))
                .filter_map(|(name, words)| Some((name.clone(), identity(words)?))),
        );
        for each in reach.iter().filter(|it| it.has_static()) {
            let is_copy = has(&epoch.own, each);
            if statics.iter().any(|(old, was_copy)| old.is_same(each) && (is_copy || *was_copy)) {
                bail!(
                    "the static in {} from {} depends on a definition that is replaced later; keep only one version of that definition",
                    each.label(),
                    each.cell
                );
            }
            statics.push((each.clone(), is_copy));
        }
        let has_path = |words: &Names| words.contains("crate") || words.contains("super");
        if let Some(first) = epoch
            .own
            .first()
            .filter(|_| has_path(&words) || epoch.own.iter().any(|it| has_path(&it.words)))
        {
            bail!(
                "{} from {} is replaced later, and a path with `crate` or `super` could not name the earlier version; give the two versions different names",
                first.label(),
                first.cell
            );
        }
        words.extend(epoch.own.iter().flat_map(|it| it.words.clone()));
        let is_hidden = |it: &&Rc<Definition>| {
            let hides = |old: &Rc<Definition>| !old.item.names.is_disjoint(&it.item.names);
            it.names().any(|name| words.contains(name))
                && !has(&epoch.own, it)
                && outer.iter().any(hides)
        };
        epoch.hidden = epoch.state.iter().filter(is_hidden).cloned().collect();
        outer
            .retain(|old| epoch.hidden.iter().all(|it| old.item.names.is_disjoint(&it.item.names)));
        outer.extend(epoch.own.iter().cloned());
    }
    Ok(epochs)
}

/// The definitions for the block of an epoch whose statements can `reach` these, if `last` is the top level.
fn of_block(state: &State, reach: &State, last: &State) -> State {
    let later: Vec<_> = last.iter().filter(|it| !has(state, it) && it.overrides(state)).collect();
    let has_changed =
        |old: &&Rc<Definition>| !has(last, old) || later.iter().any(|it| it.implements(old));
    let mut own: State = reach.iter().filter(has_changed).cloned().collect();
    grow(&mut own, reach, |it, user| user.uses(it));
    // A copy of a type needs all its `impl`s, even those that do not run, and they need their own definitions.
    let types = own.clone();
    grow(&mut own, state, |it, new| {
        new.implements(it)
            || it.uses(new) && (!has(last, new) || types.iter().any(|it| new.uses(it)))
    });
    own
}

fn cannot_share(cell: &str, variable: &str, of: &Definition) -> String {
    format!(
        "{cell} uses `{variable}`, whose value may be from another version of {} than that cell sees; keep only the last version of each definition, or create `{variable}` again in that cell",
        of.label()
    )
}

/// Refuses a name that means one thing in a cell and is defined as another by a later cell: the definition would apply to
/// both.
fn refuse_captures(cells: &[Cell]) -> Result<()> {
    let (mut defined, mut variables, mut foreign) = (Names::new(), Names::new(), BTreeMap::new());
    for cell in cells {
        let items =
            cell.items.iter().filter(|it| ![Kind::Import, Kind::MacroCall].contains(&it.kind));
        for item in items {
            for name in item.names.iter().map(|it| &it.1).filter(|name| !defined.contains(*name)) {
                if let Some(earlier) = foreign.get(name) {
                    bail!(
                        "{} defines `{name}`, which means something else in {earlier}; choose another name",
                        cell.name
                    );
                }
            }
            if let Some(name) = item.values().find(|name| variables.contains(*name)) {
                bail!(
                    "{} defines `{name}`, which is a variable in an earlier cell; choose another name",
                    cell.name
                );
            }
        }
        defined.extend(cell.items.iter().flat_map(|item| item.names.iter().map(|it| it.1.clone())));
        variables.extend(cell.bound.iter().cloned());
        let texts = cell
            .items
            .iter()
            .filter(|it| it.kind == Kind::Function && !it.piece.text.contains("#[cfg(test)]"));
        for text in texts.map(|item| &item.piece.text).chain([&cell.code]) {
            // In `Iterator<Item = u8>`, the name is that of an associated type.
            let tokens = code::plain(text);
            let is_bound = |name: &String| {
                tokens
                    .windows(3)
                    .any(|it| ["<", ","].contains(&it[0]) && it[1] == name && it[2] == "=")
            };
            let free = code::mentions(text).free.into_iter().filter(|name| !is_bound(name));
            foreign.extend(free.filter(|it| !defined.contains(it)).map(|it| (it, &cell.name)));
        }
    }
    Ok(())
}
