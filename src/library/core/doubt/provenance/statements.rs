//! Follows warnings from statement to statement.

use super::sharing::{Group, Groups, OUTSIDE, STATICS};
use super::{Scope, Thread, is_watched, join_all};
use crate::doubt::Doubt;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

#[derive(Clone, Default)]
pub struct Variable {
    pub doubts: Vec<Doubt>,
    /// The state that it may reach. For plain data, these are the variables that may have borrowed it mutably.
    group: Option<Group>,
    is_mut: bool,
    is_plain: bool,
}

pub struct Frame {
    scope: Scope,
    pub variables: BTreeMap<String, Variable>,
    /// What the statement around it rests on, and so all its own do.
    context: Vec<Doubt>,
    running: Statement,
    /// What the value of the block rests on, and what its other statements do.
    value: Statement,
}

#[derive(Default)]
struct Statement {
    words: Vec<&'static str>,
    /// The warnings that it has raised, or read from variables.
    doubts: Vec<Doubt>,
    /// Those of the statements in its blocks. They have set their variables themselves, but a function may return them.
    inner: Vec<Doubt>,
    /// The state that it may read and write.
    group: Option<Group>,
    /// Whether some of that state existed before, and so may keep a borrow.
    has_older_state: bool,
    /// The state that it reads only inside `with_doubts`.
    accepted: Option<Group>,
}

#[derive(Default)]
pub struct Provenance {
    /// The thread that runs the cells, and the frames of each thread that has some.
    pub main: Option<usize>,
    pub stacks: BTreeMap<usize, Vec<Frame>>,
    /// The variables of earlier cells.
    pub session: BTreeMap<String, Variable>,
    pub groups: Groups,
    pub facts: BTreeMap<&'static str, BTreeSet<&'static str>>,
    pub stale: Option<Doubt>,
    /// The groups of the statements whose code may still run.
    later: BTreeSet<Group>,
}

impl Frame {
    /// A frame inside a statement with these warnings and this group.
    pub fn within(scope: Scope, context: Vec<Doubt>, group: Option<Group>) -> Self {
        let running = Statement { doubts: context.clone(), group, ..Statement::default() };
        Self { scope, variables: BTreeMap::new(), context, running, value: Statement::default() }
    }
}

impl Statement {
    fn has(&self, word: &str) -> bool {
        self.words.contains(&word)
    }

    fn names(&self, sign: char) -> impl Iterator<Item = &'static str> {
        self.words.iter().filter_map(move |it| it.strip_prefix(sign))
    }
}

impl Provenance {
    pub fn begin_statement(&mut self, thread: Thread, announced: &'static str) {
        self.end_statement(thread, true);
        let Some(frame) = self.stacks.get(&thread.id).and_then(|it| it.last()) else { return };
        let words = self.with_facts(announced);
        let mut it = Statement { words, doubts: frame.context.clone(), ..Statement::default() };

        let changed = self.changed(thread, &it);
        for word in &it.words {
            let is_accepted = word.starts_with('?');
            let name = word.trim_start_matches('?');
            let Some(variable) = self.variable(thread, name).cloned() else { continue };
            if !is_accepted {
                join_all(&variable.doubts, &mut it.doubts);
            }
            let Some(group) = variable.group else { continue };
            match (is_accepted, variable.is_plain && !changed.contains(&name)) {
                (true, _) => it.accepted = Some(self.groups.merge(it.accepted, group)),
                // Nothing can be written through a variable of plain data that is only read.
                (false, true) => join_all(&self.groups.doubts(group), &mut it.doubts),
                (false, false) => it.group = Some(self.groups.merge(it.group, group)),
            }
        }

        let is_outside = it.has("#outside") || it.has("#files") && !is_watched();
        for (is_used, group) in [(it.has("#statics"), STATICS), (is_outside, OUTSIDE)] {
            if is_used {
                it.group = Some(self.groups.merge(it.group, group));
            }
        }
        it.has_older_state = it.group.is_some();
        if it.group.is_none() && it.has("#shares") {
            it.group = Some(self.groups.fresh());
        }
        self.later.extend(it.group.filter(|_| it.has("#later")));

        // Another thread may read the shared state before this statement ends.
        let doubts = it.doubts.clone();
        if let Some(running) = self.running(thread) {
            *running = it;
        }
        self.rest_on(thread, &doubts);
    }

    /// Passes the warnings of the running statement to the variables that it sets, and to its block.
    pub fn end_statement(&mut self, thread: Thread, is_complete: bool) {
        if !self.stacks.contains_key(&thread.id) {
            return;
        }
        let doubts = self.inputs(thread);
        self.rest_on(thread, &doubts);
        let ended = self.running(thread).map(std::mem::take).unwrap_or_default();
        let changed = self.changed(thread, &ended);
        let is_of_cell = self.stacks[&thread.id].len() == 1 && self.main == Some(thread.id);
        let bound: Vec<(&str, Variable)> = (ended.names('+'))
            .map(|word| {
                let (name, is_mut) = (word.trim_start_matches('&'), word.starts_with('&'));
                let is_plain = is_of_cell && self.is_fact(name, "#plain");
                (name, Variable { doubts: doubts.clone(), group: None, is_mut, is_plain })
            })
            .collect();

        // Whatever is not plain data may keep the statement's state, or a borrow of a variable that it has changed.
        let mut keepers = bound.iter().filter(|(_, it)| !it.is_plain).count();
        keepers += changed.iter().filter(|it| self.is_keeper(thread, it)).count();
        let is_replaced = |name: &str| ended.names('=').any(|it| it == name);
        let is_lent = |state: &mut Self, name: &str| {
            ended.has_older_state || keepers > usize::from(state.is_keeper(thread, name))
        };
        let mut group = ended.group;
        if let Some(accepted) = ended.accepted.filter(|_| keepers > 0 || ended.has_older_state) {
            group = Some(self.groups.merge(group, accepted));
        }
        if group.is_none() && changed.iter().any(|it| !is_replaced(it) && is_lent(self, it)) {
            group = Some(self.groups.fresh());
        }

        for name in &changed {
            let joins = self.is_keeper(thread, name) || is_lent(self, name);
            let Some(variable) = self.variable(thread, name) else { continue };
            if is_complete && is_replaced(name) {
                (variable.doubts, variable.group) = (vec![], group.filter(|_| !variable.is_plain));
            } else if joins {
                variable.group = group.or(variable.group);
            }
            join_all(&doubts, &mut variable.doubts);
        }
        for name in ended.names('~') {
            if let Some(variable) = self.variable(thread, name) {
                let group = variable.group.filter(|_| !variable.is_plain);
                join_all(doubts.iter().filter(|_| variable.is_mut), &mut variable.doubts);
                group.into_iter().for_each(|group| self.groups.distrust(group, &doubts));
            }
        }

        let Some(frame) = self.stacks.get_mut(&thread.id).and_then(|it| it.last_mut()) else {
            return;
        };
        for (name, variable) in bound {
            let group = group.filter(|_| !variable.is_plain);
            frame.variables.insert(name.to_owned(), Variable { group, ..variable });
        }
        join_all(doubts.iter().chain(&ended.inner), &mut frame.value.inner);
        if ended.has("#jumps") || ended.has("#value") {
            join_all(&doubts, &mut frame.value.doubts);
            frame.value.group = group.map(|it| self.groups.merge(frame.value.group, it));
        }
    }

    /// Begins a frame, and returns how many are below it.
    pub fn enter(&mut self, thread: Thread, scope: Scope, given: &str) -> usize {
        let mut frame = match scope {
            Scope::Accepting => Frame::within(scope, vec![], None),
            _ => Frame::within(scope, self.inputs(thread), self.group_of(thread)),
        };

        // What the statement passes to the block may borrow the variables that it changes.
        let around = self.running(thread).map(std::mem::take).unwrap_or_default();
        let lent = if given.is_empty() { vec![] } else { self.changed(thread, &around) };
        let mut group = frame.running.group;
        for name in &lent {
            let group = *group.get_or_insert_with(|| self.groups.fresh());
            self.variable(thread, name).into_iter().for_each(|it| it.group = Some(group));
        }
        if let Some(running) = self.running(thread) {
            *running = Statement { group: around.group.or(group), ..around };
        }

        for word in given.split_whitespace().map(|it| it.trim_start_matches('+')) {
            let variable = Variable { group, is_mut: word.starts_with('&'), ..Variable::default() };
            frame.variables.insert(word.trim_start_matches('&').to_owned(), variable);
        }
        self.push(thread, frame)
    }

    pub fn push(&mut self, thread: Thread, frame: Frame) -> usize {
        let frames = self.stacks.entry(thread.id).or_default();
        frames.push(frame);
        frames.len() - 1
    }

    /// Ends frames until this many are left.
    pub fn leave_until(&mut self, thread: Thread, depth: usize, is_complete: bool) {
        while self.stacks.get(&thread.id).is_some_and(|it| it.len() > depth) {
            self.end_statement(thread, is_complete);
            let frames = self.stacks.entry(thread.id).or_default();
            let Some(Frame { scope, value, .. }) = frames.pop() else { return };
            if frames.is_empty() {
                self.stacks.remove(&thread.id);
            }

            // The caller has a group if the function's signature lets state escape.
            let escapes = scope == Scope::Block || self.group_of(thread).is_some();
            match scope {
                Scope::Block => self.rest_on(thread, &value.doubts),
                Scope::Function => self.rest_on(thread, &value.inner),
                Scope::Cell | Scope::Gathering | Scope::Accepting => continue,
            }
            if let Some(running) = self.running(thread) {
                join_all(&value.inner, &mut running.inner);
            }
            value.group.filter(|_| escapes).into_iter().for_each(|it| self.touch(thread, it));
        }
    }

    /// Makes the statement for which a thread works rest on these warnings.
    pub fn rest_on(&mut self, thread: Thread, doubts: &[Doubt]) {
        if doubts.is_empty() {
            return;
        }
        if let Some(running) = self.statement_of(thread) {
            join_all(doubts, &mut running.doubts);
        }
        if self.is_in(thread, Scope::Accepting) {
            return;
        }
        let later = Vec::from_iter(self.later.iter().copied().filter(|_| self.is_stray(thread)));
        for group in later.into_iter().chain(self.group_of(thread)) {
            self.groups.distrust(group, doubts);
        }
    }

    /// All that the running statement of a thread rests on.
    pub fn inputs(&mut self, thread: Thread) -> Vec<Doubt> {
        let mut all = self.statement_of(thread).map(|it| it.doubts.clone()).unwrap_or_default();
        let is_unknown = self.main != Some(thread.id) && self.is_stray(thread);
        let later = Vec::from_iter(self.later.iter().copied().filter(|_| is_unknown));
        for group in later.into_iter().chain(self.group_of(thread)) {
            join_all(&self.groups.doubts(group), &mut all);
        }
        all
    }

    pub fn read(&mut self, thread: Thread, path: &Path) {
        if let Some(group) = self.group_of(thread) {
            self.groups.note_read(group, path);
        }
        self.rest_on(thread, &self.groups.of_file(path));
    }

    pub fn write(&mut self, thread: Thread, path: &Path) {
        let group = self.groups.file(path);
        self.touch(thread, group);
    }

    pub fn group_of(&mut self, thread: Thread) -> Option<Group> {
        self.statement_of(thread).map_or(thread.starter, |it| it.group)
    }

    pub fn is_in(&self, thread: Thread, scope: Scope) -> bool {
        let frames = self.employer(thread).and_then(|id| self.stacks.get(&id));
        frames.is_some_and(|it| it.iter().any(|frame| frame.scope == scope))
    }

    /// Lets the statement for which a thread works read and write a further group.
    fn touch(&mut self, thread: Thread, group: Group) {
        let own = self.group_of(thread);
        let merged = self.groups.merge(own, group);
        if let Some(running) = self.statement_of(thread) {
            running.group = Some(merged);
        }
        let doubts = self.inputs(thread);
        self.rest_on(thread, &doubts);
    }

    fn running(&mut self, thread: Thread) -> Option<&mut Statement> {
        Some(&mut self.stacks.get_mut(&thread.id)?.last_mut()?.running)
    }

    /// The thread whose frames count for this one. One without frames whose starter is not known helps the cell.
    fn employer(&self, thread: Thread) -> Option<usize> {
        match self.stacks.contains_key(&thread.id) {
            true => Some(thread.id),
            false => self.main.filter(|_| thread.starter.is_none()),
        }
    }

    fn statement_of(&mut self, thread: Thread) -> Option<&mut Statement> {
        self.running(Thread { id: self.employer(thread)?, ..thread })
    }

    /// Whether the running code may belong to any earlier statement, as that of a widget's handler does.
    fn is_stray(&self, thread: Thread) -> bool {
        match self.stacks.get(&thread.id).and_then(|it| it.first()) {
            Some(frame) => frame.scope == Scope::Cell && frame.running.words.is_empty(),
            None => thread.starter.is_none(),
        }
    }

    /// A function sees no variables beyond its own.
    fn variable(&mut self, thread: Thread, name: &str) -> Option<&mut Variable> {
        let is_owner =
            |it: &&mut Frame| it.scope == Scope::Function || it.variables.contains_key(name);
        let owner = self.stacks.get_mut(&thread.id).and_then(|it| it.iter_mut().rfind(is_owner));
        owner.map_or(&mut self.session, |it| &mut it.variables).get_mut(name)
    }

    fn is_keeper(&mut self, thread: Thread, name: &str) -> bool {
        self.variable(thread, name).is_some_and(|it| !it.is_plain)
    }

    /// The variables that a statement may change directly.
    fn changed(&mut self, thread: Thread, statement: &Statement) -> Vec<&'static str> {
        let borrowed = statement.names('&').filter_map(|word| match word.split_once('.') {
            Some((name, method)) => self.is_fact(method, "#method").then_some(name),
            None => Some(word),
        });
        let mut names = BTreeSet::from_iter(borrowed.chain(statement.names('=')));
        names.retain(|name| self.variable(thread, name).is_some_and(|it| it.is_mut));
        names.into_iter().collect()
    }

    fn is_fact(&self, name: &str, word: &str) -> bool {
        self.facts.get(name).is_some_and(|it| it.contains(word))
    }

    /// The words of an announcement, with those that its names imply. It always has at least one.
    fn with_facts(&self, announced: &'static str) -> Vec<&'static str> {
        let words = announced.split_whitespace().chain(["*"]);
        let implied = words.clone().filter_map(|it| self.facts.get(it.trim_start_matches('?')));
        words.chain(implied.flatten().copied()).collect()
    }
}
