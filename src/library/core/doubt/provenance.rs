//! Which warnings a value rests on, so that a claim fails on its own simulation's warning and on no other.
//!
//! A number cannot carry a warning, so the kernel announces each statement of a cell, with the variables that it reads
//! and sets (`src/kernel/parse/provenance.rs`). A statement rests on the warnings of the variables that it reads and
//! on those that it raises, and passes them to the variables that it sets. Blocks that contain a claim announce their
//! statements too. In a program without the kernel, a claim rests on all that its thread has raised since the last one.

use super::Doubt;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// What a frame stands for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Scope {
    /// The top level of a cell.
    Cell,
    /// A block or a closure, which sees the variables around it.
    Block,
    /// The body of a function, which does not.
    Function,
    /// A call that takes the warnings raised in it, and reports them in its own way.
    Gathering,
    /// A call of `with_doubts`, in which claims accept their warnings.
    Accepting,
}

struct Frame {
    scope: Scope,
    variables: BTreeMap<String, Vec<Doubt>>,
    running: Statement,
}

#[derive(Default)]
struct Statement {
    /// The warnings that it has read or raised itself. The patterns of its blocks are bound to values with these.
    inputs: Vec<Doubt>,
    /// Those of the statements in its blocks.
    inner: Vec<Doubt>,
    binds: &'static str,
    changes: &'static str,
}

#[derive(Default)]
struct Provenance {
    frames: Vec<Frame>,
    /// The variables of earlier cells.
    session: BTreeMap<String, Vec<Doubt>>,
    /// What was raised outside any frame, in a program without the kernel.
    loose: Vec<Doubt>,
}

thread_local! {
    static PROVENANCE: RefCell<Provenance> = RefCell::default();
}

/// In the kernel, the warnings that other threads have raised for the statement that the cell is running.
fn from_other_threads() -> MutexGuard<'static, Option<Vec<Doubt>>> {
    static RAISED: Mutex<Option<Vec<Doubt>>> = Mutex::new(None);
    RAISED.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Begins a statement, and ends the one before it. Each argument has names that are separated by spaces.
pub fn statement(reads: &'static str, binds: &'static str, changes: &'static str) {
    PROVENANCE.with_borrow_mut(|state| {
        state.end_statement();
        let mut inputs = vec![];
        for name in reads.split_whitespace() {
            join_all(state.variables_with(name).get(name).into_iter().flatten(), &mut inputs);
        }
        if let Some(frame) = state.frames.last_mut() {
            frame.running = Statement { inputs, inner: vec![], binds, changes };
        }
    });
}

/// Ends its frame when it is dropped.
#[must_use]
pub struct Entered(usize);

/// Begins a frame. Its parameters and patterns bind the names `given` to values from the running statement.
pub fn enter(scope: Scope, given: &'static str) -> Entered {
    PROVENANCE.with_borrow_mut(|state| {
        state.take_from_other_threads();
        let inputs = state.frames.last().map(|it| it.running.inputs.clone()).unwrap_or_default();
        let variables =
            given.split_whitespace().map(|name| (name.to_owned(), inputs.clone())).collect();
        // A frame without statements of its own continues the one around it.
        let inputs = if scope == Scope::Gathering { inputs } else { vec![] };
        state.frames.push(Frame {
            scope,
            variables,
            running: Statement { inputs, ..Statement::default() },
        });
        Entered(state.frames.len() - 1)
    })
}

impl Drop for Entered {
    fn drop(&mut self) {
        PROVENANCE.with_borrow_mut(|state| {
            while state.frames.len() > self.0 {
                state.leave();
            }
        });
    }
}

/// Makes the running statement rest on a warning.
pub fn rest_on(doubt: &Doubt) {
    PROVENANCE.with_borrow_mut(|state| state.rest_on(doubt));
}

/// Whether a call of `with_doubts` is under way on this thread.
pub fn is_accepting() -> bool {
    PROVENANCE.with_borrow(|state| state.frames.iter().any(|frame| frame.scope == Scope::Accepting))
}

/// The warnings on which a claim in the running statement rests.
pub fn of_claim() -> Vec<Doubt> {
    if is_accepting() {
        return vec![];
    }
    PROVENANCE.with_borrow_mut(|state| {
        state.take_from_other_threads();
        match state.frames.last() {
            Some(frame) => frame.running.all(),
            None => {
                from_other_threads().clone().unwrap_or_else(|| std::mem::take(&mut state.loose))
            }
        }
    })
}

/// Lets the claims of this thread pass in spite of warnings, in a program that was exported from a notebook.
pub fn accept_all() {
    std::mem::forget(enter(Scope::Accepting, ""));
}

/// Begins the frame of a cell.
pub fn begin_cell() {
    *from_other_threads() = Some(vec![]);
    let frame =
        Frame { scope: Scope::Cell, variables: BTreeMap::new(), running: Statement::default() };
    PROVENANCE.with_borrow_mut(|state| state.frames = vec![frame]);
}

/// Ends it. The cell has `stored` some of the variables that exist now. If it has failed, the others are as before.
pub fn end_cell(stored: &BTreeSet<String>, existing: &BTreeSet<String>) {
    PROVENANCE.with_borrow_mut(|state| {
        state.frames.truncate(1);
        state.end_statement();
        let own = state.frames.pop().into_iter().flat_map(|frame| frame.variables);
        state.session.extend(own.filter(|(name, _)| stored.contains(name)));
        state.session.retain(|name, doubts| existing.contains(name) && !doubts.is_empty());
    });
}

impl Provenance {
    fn rest_on(&mut self, doubt: &Doubt) {
        match self.frames.last_mut() {
            Some(frame) => doubt.join(&mut frame.running.inputs),
            None => doubt.join(from_other_threads().as_mut().unwrap_or(&mut self.loose)),
        };
    }

    fn take_from_other_threads(&mut self) {
        if self.frames.first().is_some_and(|frame| frame.scope == Scope::Cell) {
            let raised = from_other_threads().replace(vec![]);
            raised.iter().flatten().for_each(|doubt| self.rest_on(doubt));
        }
    }

    /// Passes the warnings of the running statement to the variables that it sets, and to the statement around it.
    fn end_statement(&mut self) {
        self.take_from_other_threads();
        let Some(frame) = self.frames.last_mut() else { return };
        let (scope, ended) = (frame.scope, std::mem::take(&mut frame.running));
        let doubts = ended.all();

        for name in ended.changes.split_whitespace() {
            self.variables_with(name).insert(name.to_owned(), doubts.clone());
        }
        let Some((frame, around)) = self.frames.split_last_mut() else { return };
        frame
            .variables
            .extend(ended.binds.split_whitespace().map(|it| (it.to_owned(), doubts.clone())));

        match (scope, around.last_mut()) {
            (Scope::Cell | Scope::Gathering | Scope::Accepting, _) => {}
            (Scope::Block, Some(outer)) => join_all(&doubts, &mut outer.running.inner),
            _ => doubts.iter().for_each(|doubt| match around.last_mut() {
                Some(outer) => _ = doubt.join(&mut outer.running.inputs),
                None => _ = from_other_threads().as_mut().map(|all| doubt.join(all)),
            }),
        }
    }

    fn leave(&mut self) {
        self.end_statement();
        self.frames.pop();
    }

    /// The variables of the innermost frame that has this name. A function sees none beyond its own.
    fn variables_with(&mut self, name: &str) -> &mut BTreeMap<String, Vec<Doubt>> {
        let is_owner =
            |it: &&mut Frame| it.scope == Scope::Function || it.variables.contains_key(name);
        self.frames.iter_mut().rfind(is_owner).map_or(&mut self.session, |it| &mut it.variables)
    }
}

impl Statement {
    fn all(&self) -> Vec<Doubt> {
        let mut all = self.inputs.clone();
        join_all(&self.inner, &mut all);
        all
    }
}

fn join_all<'a>(doubts: impl IntoIterator<Item = &'a Doubt>, all: &mut Vec<Doubt>) {
    for doubt in doubts {
        doubt.join(all);
    }
}
