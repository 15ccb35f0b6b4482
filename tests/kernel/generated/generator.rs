//! Draws the cells of a session from patterns, such as those in `statements.txt`.
//!
//! The generator knows the kind of each variable, so most statements have the right types. It knows nothing of
//! borrowing: the compiler or the engine decides which statements are valid.

use std::collections::BTreeMap;

/// The sections of `statements.txt` in proportion to their use. A statement also gets the variables that it lacks, so
/// few statements are needed that only make an owner.
const SECTIONS: [&str; 10] =
    ["own", "derive", "derive", "derive", "store", "store", "change", "change", "show", "show"];

/// A cell, as its statements. Each statement is one line.
pub type Statements = Vec<String>;

/// A name in a pattern, such as `$-text2`.
struct Hole {
    written: &'static str,
    /// The kind and its digit. Equal labels in a pattern stand for the same variable.
    label: &'static str,
    kind: &'static str,
    is_new: bool,
    is_moved: bool,
}

#[derive(Clone, Copy)]
struct Variable {
    kind: &'static str,
    is_moved: bool,
}

#[derive(Clone)]
struct Statement {
    text: String,
    /// The variables that the statement binds or changes, as they are afterwards.
    effects: Vec<(String, Variable)>,
}

pub struct Generator {
    patterns: &'static str,
    state: u64,
    /// Whether cells may also redefine items, and fail at any point.
    is_arbitrary: bool,
    numbers: u32,
    scope: BTreeMap<String, Variable>,
    scope_before_cell: BTreeMap<String, Variable>,
    /// Statements that have been drawn, but are not in a cell yet.
    waiting: Vec<Statement>,
    cells: Vec<Vec<Statement>>,
}

impl Generator {
    pub fn new(patterns: &'static str, seed: u64, is_arbitrary: bool) -> Self {
        let (scope, scope_before_cell) = Default::default();
        let (waiting, cells) = Default::default();
        Self {
            patterns,
            state: seed,
            is_arbitrary,
            numbers: 0,
            scope,
            scope_before_cell,
            waiting,
            cells,
        }
    }

    /// A number below `bound`.
    pub fn below(&mut self, bound: usize) -> usize {
        crate::seeds::below(&mut self.state, bound)
    }

    /// The next cell: one to three new statements, or an earlier cell again.
    pub fn cell(&mut self) -> Statements {
        self.scope_before_cell = self.scope.clone();
        let mut cell = Vec::new();
        if self.waiting.is_empty() && self.cells.len() > 2 && self.below(6) == 0 {
            let at = self.below(self.cells.len());
            cell = self.cells[at].clone();
            self.scope.extend(cell.iter().flat_map(|statement| statement.effects.clone()));
        } else {
            for _ in 0..=self.below(3) {
                if self.waiting.is_empty() {
                    let is_upset = self.is_arbitrary && self.below(8) == 0;
                    let section = if is_upset { "upset" } else { self.pick(&SECTIONS) };
                    self.draw(section);
                }
                let statement = self.waiting.remove(0);
                self.scope.extend(statement.effects.clone());
                cell.push(statement);
            }
        }
        self.cells.push(cell.clone());
        cell.into_iter().map(|statement| statement.text).collect()
    }

    /// A cell that changes or drops one of the variables, which others may still borrow.
    pub fn change(&mut self) -> Statements {
        self.scope_before_cell = self.scope.clone();
        self.waiting.clear();
        let mut possible = patterns(self.patterns, "change");
        possible.retain(|pattern| self.lacks(pattern) == 0);
        let pattern = self.pick(&if possible.is_empty() {
            patterns(self.patterns, "change")
        } else {
            possible
        });
        self.fill(pattern);
        self.waiting.drain(..).map(|statement| statement.text).collect()
    }

    /// Statements that store a reference to a `text` somewhere, and then change or drop that `text`. Chance alone
    /// seldom leads there.
    pub fn store_and_change(&mut self) -> Statements {
        self.waiting.clear();
        let (mut stores, mut changes) =
            (patterns(self.patterns, "store"), patterns(self.patterns, "change"));
        stores.retain(|pattern| holes(pattern).any(|hole| hole.kind == "text"));
        changes.retain(|pattern| holes(pattern).all(|hole| hole.label == "text"));
        let (store, change) = (self.pick(&stores), self.pick(&changes));
        let owner = self.fill(store).into_iter().filter(|(_, it)| it.kind == "text").collect();
        let scope = std::mem::replace(&mut self.scope, owner);
        let effects = self.fill(change);
        self.scope = scope;
        self.scope.extend(effects);
        self.waiting.drain(..).map(|statement| statement.text).collect()
    }

    /// Forgets the variables of the latest cell, which has failed.
    pub fn undo(&mut self) {
        self.scope = self.scope_before_cell.clone();
        self.waiting.clear();
    }

    /// A statement for each variable that shows its value, whether or not it has been moved. The order is random.
    pub fn show_all(&mut self) -> Statements {
        let mut all = Vec::new();
        for (name, variable) in self.scope.clone() {
            let at = self.below(all.len() + 1);
            all.insert(at, show(self.patterns, &name, variable.kind));
        }
        all
    }

    /// Adds a statement to those that wait, after any statements that make its variables.
    fn draw(&mut self, section: &str) {
        let scope = self.scope.clone();
        let usable: Vec<_> = scope.iter().filter(|(_, it)| !it.is_moved).collect();
        if section == "show" && !usable.is_empty() {
            let (name, variable) = self.pick(&usable);
            let text = show(self.patterns, name, variable.kind);
            return self.waiting.push(Statement { text, effects: Vec::new() });
        }
        // Statements about the variables that exist are preferred, because they conflict with each other.
        let all = patterns(self.patterns, if section == "show" { "own" } else { section });
        // Not so for stores: the variables that they lack are the aliases through which a reference can travel.
        let candidates = if section == "store" { 1 } else { 1 + self.below(6) };
        let drawn: Vec<_> = (0..candidates).map(|_| self.pick(&all)).collect();
        self.fill(drawn.into_iter().min_by_key(|pattern| self.lacks(pattern)).unwrap());
        // The effects take place when the statements go into cells.
        self.scope = scope;
    }

    /// How many of a pattern's variables would have to be made first.
    fn lacks(&self, pattern: &'static str) -> usize {
        let has = |kind| self.scope.values().any(|it| it.kind == kind && !it.is_moved);
        holes(pattern).filter(|hole| !hole.is_new && !has(hole.kind)).count()
    }

    /// Makes a statement from a pattern. Returns the variables that it binds or changes.
    fn fill(&mut self, pattern: &'static str) -> Vec<(String, Variable)> {
        let (code, mut new_kind) = match pattern.split_once(" // ") {
            Some((code, kind)) => (code, Some(kind)),
            None => (pattern, None),
        };
        let mut names: BTreeMap<(bool, &str), String> = BTreeMap::new();
        let (mut text, mut effects) = (code.to_owned(), Vec::new());
        // New variables come last, so that they may shadow a variable that the statement uses.
        let (new, old): (Vec<_>, Vec<_>) = holes(code).partition(|hole| hole.is_new);
        for Hole { written, label, kind, is_new, is_moved } in old.into_iter().chain(new) {
            let taken = names.iter().filter(|((new, _), _)| *new == is_new);
            let taken: Vec<String> = taken.map(|(_, name)| name.clone()).collect();
            let name = names.entry((is_new, label)).or_insert_with(|| match is_new {
                true => self.new_name(&taken),
                false => self.variable(kind, &taken),
            });
            text = text.replacen(written, name, 1);
            let kind = new_kind.take().unwrap_or(kind);
            effects.push((name.clone(), Variable { kind, is_moved }));
        }
        while text.contains("$N") {
            self.numbers += 1;
            text = text.replacen("$N", &self.numbers.to_string(), 1);
        }
        self.scope.extend(effects.clone());
        self.waiting.push(Statement { text, effects: effects.clone() });
        effects
    }

    /// A variable of this kind that is not among `taken`. It is made if there is none.
    fn variable(&mut self, kind: &str, taken: &[String]) -> String {
        let may_be_moved = self.is_arbitrary && self.below(8) == 0;
        let fits = |it: &Variable| it.kind == kind && (may_be_moved || !it.is_moved);
        let found = self.scope.iter().filter(|(name, it)| fits(it) && !taken.contains(name));
        let found: Vec<String> = found.map(|(name, _)| name.clone()).collect();
        if !found.is_empty() {
            return self.pick(&found);
        }
        // A pattern that needs the kind itself would only put the problem off.
        let makes = |pattern: &&'static str| {
            let has = |is_new| holes(pattern).any(|it| it.kind == kind && it.is_new == is_new);
            (has(true) || pattern.ends_with(&format!("// {kind}"))) && !has(false)
        };
        let makers = |section| {
            patterns(self.patterns, section).into_iter().filter(makes).collect::<Vec<_>>()
        };
        let makers = ["own", "derive"].map(makers).into_iter().find(|all| !all.is_empty());
        let pattern = self.pick(&makers.unwrap_or_else(|| panic!("no pattern makes a `{kind}`")));
        self.fill(pattern).into_iter().rfind(|(_, it)| it.kind == kind).unwrap().0
    }

    /// A name that is not among `taken`. It may shadow a variable.
    fn new_name(&mut self, taken: &[String]) -> String {
        let shadows = self.below(7) == 0;
        let old: Vec<_> = self.scope.keys().filter(|it| !taken.contains(it)).cloned().collect();
        if shadows && !old.is_empty() {
            return self.pick(&old);
        }
        let mut names = (1..).map(|number| format!("v{number}"));
        names.find(|name| !self.scope.contains_key(name) && !taken.contains(name)).unwrap()
    }

    fn pick<T: Clone>(&mut self, all: &[T]) -> T {
        all[self.below(all.len())].clone()
    }
}

fn patterns(all: &'static str, section: &str) -> Vec<&'static str> {
    let lines = all.lines().skip_while(|line| line.strip_prefix("## ") != Some(section));
    lines.skip(1).take_while(|line| !line.is_empty()).collect()
}

fn holes(pattern: &'static str) -> impl Iterator<Item = Hole> {
    pattern.match_indices('$').filter_map(|(at, _)| {
        let rest = &pattern[at + 1..];
        let (is_new, is_moved) = (rest.starts_with('+'), rest.starts_with('-'));
        let start = usize::from(is_new || is_moved);
        let length = rest[start..].find(|it: char| !it.is_alphanumeric())?;
        let label = &rest[start..start + length];
        let (written, kind) = (&pattern[at..=at + start + length], label.trim_end_matches('2'));
        (label != "N").then_some(Hole { written, label, kind, is_new, is_moved })
    })
}

/// The statement that prints a variable: the one for its kind, or else the first.
fn show(all: &'static str, name: &str, kind: &str) -> String {
    let all = patterns(all, "show");
    let own = all.iter().find(|pattern| holes(pattern).any(|hole| hole.kind == kind));
    let pattern = *own.unwrap_or(&all[0]);
    holes(pattern).fold(pattern.to_owned(), |text, hole| text.replacen(hole.written, name, 1))
}
