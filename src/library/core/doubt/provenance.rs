//! Which warnings a value may rest on. A claim passes only if it is certainly independent of all of them.
//!
//! A number cannot carry a warning, so each statement of a cell announces what it may do. A statement rests on the warnings
//! of all that it may read and on those that it raises, and passes them to all that it may set. Blocks that contain a claim
//! announce their statements too. `src/kernel/parse/provenance.rs` writes the announcements, which consist of these words:
//!
//! | word | the statement |
//! |---|---|
//! | `x`, `?x` | reads `x`; with `?`, only inside `with_doubts` |
//! | `+x`, `+&x` | binds `x`; with `&`, as `mut` |
//! | `&x`, `&x.m` | may change or borrow `x`, if that is `mut`; with `.m`, only if the user has a method `m` |
//! | `=x` | replaces all of `x` |
//! | `~x` | decides whether one of its blocks changes `x` |
//! | `#value`, `#jumps` | gives its block's value; may leave its block early |
//! | `#shares` | may make state that several variables can reach |
//! | `#statics`, `#files`, `#outside` | may use a static; a file; another program or a socket |
//! | `#later` | may start a thread or leave a handler behind |
//!
//! What only the definitions and the types can tell comes with each cell, as the *facts* that [`learn`] describes.
//! In a program without announcements, a claim rests on all that its thread has raised.

mod sharing;
mod statements;

use super::{Cause, Doubt};
use sharing::{Group, OUTSIDE, STATICS};
use statements::{Frame, Provenance};
use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{LazyLock, Mutex, OnceLock, PoisonError};

/// What a frame stands for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Scope {
    /// The top level of a cell.
    Cell,
    /// A block that runs as a part of its statement, and sees the variables around it.
    Block,
    /// The body of a function or a closure, which gets all else from its caller.
    Function,
    /// A call that takes the warnings raised in it, and reports them in its own way.
    Gathering,
    /// A call of `with_doubts`, in which claims accept their warnings.
    Accepting,
}

/// The calling thread: a number of its own, and the group of the statement that has started it, if that is known.
#[derive(Clone, Copy)]
struct Thread {
    id: usize,
    starter: Option<Group>,
}

thread_local! {
    static THREAD: Cell<Option<Thread>> = const { Cell::new(None) };

    /// What this thread has raised, in a program without announcements.
    static LOOSE: RefCell<Vec<Doubt>> = const { RefCell::new(vec![]) };
}

/// Tells what [`for_new_thread`] has returned when the calling thread was started.
static LABEL: OnceLock<fn() -> Option<Group>> = OnceLock::new();

fn with_state<T>(work: impl FnOnce(&mut Provenance, Thread) -> T) -> T {
    static STATE: LazyLock<Mutex<Provenance>> = LazyLock::new(Mutex::default);
    static THREADS: AtomicUsize = AtomicUsize::new(0);

    let thread = THREAD.get().unwrap_or_else(|| Thread {
        id: THREADS.fetch_add(1, Relaxed),
        starter: LABEL.get().and_then(|label| label()),
    });
    THREAD.set(Some(thread));
    work(&mut STATE.lock().unwrap_or_else(PoisonError::into_inner), thread)
}

/// Begins a statement, and ends the one before it.
pub fn statement(words: &'static str) {
    with_state(|state, thread| state.begin_statement(thread, words));
}

/// Ends its frame when it is dropped.
#[must_use]
pub struct Entered(usize);

/// Begins a frame, in which the variables that the words `given` bind come from the running statement.
pub fn enter(scope: Scope, given: &'static str) -> Entered {
    Entered(with_state(|state, thread| state.enter(thread, scope, given)))
}

/// What a statement hands to the threads that work for it.
pub(crate) struct Caller {
    scope: Scope,
    doubts: Vec<Doubt>,
    group: Option<Group>,
}

/// The running statement as such a caller.
pub(crate) fn caller() -> Caller {
    with_state(|state, thread| {
        let mut doubts = state.inputs(thread);
        LOOSE.with_borrow(|loose| join_all(loose, &mut doubts));
        let is_accepting = state.is_in(thread, Scope::Accepting);
        let scope = if is_accepting { Scope::Accepting } else { Scope::Gathering };
        Caller { scope, doubts, group: state.group_of(thread) }
    })
}

/// Begins a frame in which this thread works for a caller, which raises the warnings itself.
pub(crate) fn help(caller: &Caller) -> Entered {
    let frame = Frame::within(caller.scope, caller.doubts.clone(), caller.group);
    Entered(with_state(|state, thread| state.push(thread, frame)))
}

impl Drop for Entered {
    fn drop(&mut self) {
        with_state(|state, thread| state.leave_until(thread, self.0, !std::thread::panicking()));
    }
}

/// Makes the running statement rest on a warning.
pub fn rest_on(doubt: &Doubt) {
    let is_followed = with_state(|state, thread| {
        state.rest_on(thread, std::slice::from_ref(doubt));
        state.main.is_some() || state.stacks.contains_key(&thread.id)
    });
    if !is_followed {
        LOOSE.with_borrow_mut(|all| doubt.join(all));
    }
}

/// Whether a call of `with_doubts` is under way for this thread.
pub fn is_accepting() -> bool {
    with_state(|state, thread| state.is_in(thread, Scope::Accepting))
}

/// The warnings on which a claim in the running statement may rest.
pub fn of_claim() -> Vec<Doubt> {
    with_state(|state, thread| {
        let mut all = Vec::from_iter(state.stale.clone());
        if !state.is_in(thread, Scope::Accepting) {
            join_all(&state.inputs(thread), &mut all);
            LOOSE.with_borrow(|loose| join_all(loose, &mut all));
        }
        all
    })
}

/// Whether one of those warnings is in a static or a file, where running a cell again does not remove it.
pub fn is_from_outside_variables() -> bool {
    with_state(|state, thread| {
        let lasting = [state.groups.doubts(STATICS), state.groups.written()].concat();
        state.inputs(thread).iter().any(|doubt| lasting.contains(doubt))
    })
}

/// Takes the facts for the next cell, a line for each:
///
/// | line | means |
/// |---|---|
/// | `name words` | a statement with this name has these words too; the name `*` stands for every statement |
/// | `name #plain` | the variable that the cell binds is plain data, so it shares nothing |
/// | `name #method` | the user has a method of this name |
/// | `!stale sentence` | the cell uses something stale |
/// | `!old name sentence` | the variable keeps code that has been replaced |
/// | `!written sentence` | a result with this warning has been written, perhaps before a crash |
pub fn learn(facts: &str) {
    // Statements refer to these words as they do to their own, which is faster than copying them.
    let facts: &'static str = facts.to_owned().leak();
    with_state(|state, _| {
        (state.facts, state.stale) = Default::default();
        for (name, rest) in facts.lines().filter_map(|line| line.split_once(' ')) {
            let stale = |sentence| Doubt::new(Cause::Stale, sentence);
            match name {
                "!stale" => state.stale = Some(stale(rest)),
                "!old" => {
                    let (name, sentence) = rest.split_once(' ').unwrap_or_default();
                    stale(sentence).join(&mut state.session.entry(name.into()).or_default().doubts);
                }
                "!written" if state.groups.written().iter().any(|it| it.sentence == rest) => {}
                "!written" => state.groups.distrust(OUTSIDE, &[Doubt::new(Cause::Imprecise, rest)]),
                _ => state.facts.entry(name).or_default().extend(rest.split(' ')),
            }
        }
    });
}

/// Forgets that the last cell was stale, before the handler of a widget runs.
pub fn renew() {
    with_state(|state, _| state.stale = None);
}

/// The sentences of the warnings that may have got into a file or another program.
pub fn written() -> Vec<String> {
    with_state(|state, _| state.groups.written().into_iter().map(|it| it.sentence).collect())
}

/// Says that [`note_read`] and [`note_write`] will be called for all files, and how a thread finds its label.
pub fn watch(label: fn() -> Option<Group>) {
    LABEL.get_or_init(|| label);
}

fn is_watched() -> bool {
    LABEL.get().is_some()
}

/// Takes note that this thread opens a file or a folder for reading.
pub fn note_read(path: &Path) {
    with_state(|state, thread| state.read(thread, path));
}

/// Takes note that this thread creates, overwrites or removes a file.
pub fn note_write(path: &Path) {
    with_state(|state, thread| state.write(thread, path));
}

/// The label of a thread that this one is about to start.
pub fn for_new_thread() -> Option<Group> {
    with_state(|state, thread| state.group_of(thread))
}

/// Makes this thread independent of the statement that has started it, as a test is.
pub fn detach() {
    with_state(|state, thread| {
        THREAD.set(Some(Thread { starter: Some(state.groups.fresh()), ..thread }));
    });
}

/// Begins the frame of a cell, or of a program that was exported from a notebook.
pub fn begin_cell() {
    with_state(|state, thread| {
        state.main = Some(thread.id);
        state.stacks.insert(thread.id, vec![Frame::within(Scope::Cell, vec![], None)]);
    });
}

/// Ends it. The cell has `stored` some of the variables that exist now. If it has failed, the others are as before.
pub fn end_cell(stored: &BTreeSet<String>, existing: &BTreeSet<String>, is_complete: bool) {
    with_state(|state, thread| {
        state.leave_until(thread, 1, false);
        state.end_statement(thread, is_complete);
        let frames = state.stacks.remove(&thread.id).unwrap_or_default();
        let own = frames.into_iter().flat_map(|frame| frame.variables);
        state.session.extend(own.filter(|(name, _)| stored.contains(name)));
        state.session.retain(|name, _| existing.contains(name));
    });
}

fn join_all<'a>(doubts: impl IntoIterator<Item = &'a Doubt>, all: &mut Vec<Doubt>) {
    for doubt in doubts {
        doubt.join(all);
    }
}
