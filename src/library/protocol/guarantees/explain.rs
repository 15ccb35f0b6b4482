//! Finds the operations of a history that violate a consistency model, and says what is wrong with them.

use crate::cluster::Workload;
use pillars_history::consistency::{
    BadPattern, Causal, ConsistencyChecker, End, Event, EventKind, History, ReadValidity,
    Sequential, Specification, Verdict,
};

type HistoryOf<O> = History<<O as Specification>::Call, <O as Specification>::Reply>;

/// The most operations and replies that a description lists, and the most replies that are tried.
const LISTED: usize = 4;
const TRIED: usize = 24;

/// A violation of a consistency model. Operations are given by their index in the history.
pub(crate) struct Inconsistency {
    /// The operation whose end shows the violation, and the time of that end.
    pub operation: usize,
    pub at: f64,
    model: Model,
}

enum Model {
    /// The number of events that no order explains.
    Linearizable(usize),
    /// The next operation of each client, none of which fits.
    Sequential(Vec<usize>),
    Causal(BadPattern, Vec<usize>),
    /// The reason why no updates explain the reply.
    Eventual(String),
}

/// The checker has reached its limit.
pub(crate) struct Undecided;

pub(crate) fn not_linearizable<O: Workload>(
    checker: ConsistencyChecker,
    history: &HistoryOf<O>,
) -> Result<Option<Inconsistency>, Undecided> {
    match checker.check(&O::default(), history) {
        Verdict::Linearizable { .. } => Ok(None),
        Verdict::Violation(found) => {
            let model = Model::Linearizable(found.prefix);
            Ok(Some(Inconsistency { operation: found.unplaced, at: found.at, model }))
        }
        Verdict::Unknown { .. } => Err(Undecided),
    }
}

pub(crate) fn not_sequential<O: Workload>(
    checker: ConsistencyChecker,
    history: &HistoryOf<O>,
) -> Result<Option<Inconsistency>, Undecided> {
    match checker.sequential(&O::default(), history) {
        Sequential::Consistent { .. } => Ok(None),
        Sequential::Violation { stuck, .. } => {
            Ok(Some(among::<O>(history, stuck.clone(), Model::Sequential(stuck))))
        }
        Sequential::Unknown { .. } => Err(Undecided),
    }
}

pub(crate) fn not_causal<O: Workload>(
    history: &HistoryOf<O>,
) -> Result<Option<Inconsistency>, Undecided> {
    // If a value is written twice, a read of it does not tell its write.
    let Causal::Violation { pattern, operations } = O::causal(history).ok_or(Undecided)? else {
        return Ok(None);
    };
    Ok(Some(among::<O>(history, operations.clone(), Model::Causal(pattern, operations))))
}

pub(crate) fn not_valid<O: Workload>(
    history: &HistoryOf<O>,
) -> Result<Option<Inconsistency>, Undecided> {
    let (operation, why) = match history.read_validity(&O::default()) {
        ReadValidity::Valid | ReadValidity::PartlyChecked(_) => return Ok(None),
        ReadValidity::Invented { operation, why } => (operation, why),
        _ => return Err(Undecided),
    };

    // If the read shows an update that is refused only later, the violation is not certain when the read returns.
    let events = history.events();
    let end = events.iter().rposition(|it| it.operation == operation).unwrap_or(0);
    let so_far = history.prefix(end + 1).read_validity(&O::default());
    let last = if matches!(so_far, ReadValidity::Invented { .. }) { end } else { events.len() - 1 };
    Ok(Some(Inconsistency { operation, at: events[last].at, model: Model::Eventual(why) }))
}

/// A violation of a model without real time. Later operations might have explained it, so it is certain only at the end of
/// the history.
fn among<O: Workload>(
    history: &HistoryOf<O>,
    operations: Vec<usize>,
    model: Model,
) -> Inconsistency {
    let at = history.events().last().map_or(0.0, |event| event.at);
    Inconsistency { operation: operations.into_iter().max().unwrap_or(0), at, model }
}

impl Inconsistency {
    /// The violation in words. `client` names the client of an operation, and `time` formats a time, if times are to be
    /// mentioned.
    pub fn told<O: Workload>(
        &self,
        history: &HistoryOf<O>,
        client: &dyn Fn(usize) -> String,
        time: Option<&dyn Fn(f64) -> String>,
    ) -> String {
        let operations = history.operations();
        let at = |it: usize| match (time, operations[it].ended) {
            (Some(time), ended) if ended.is_finite() => format!(" at {} ms", time(ended)),
            _ => String::new(),
        };
        let list = |all: &[usize]| {
            let one =
                |it: &usize| format!("“{}” by {}{}", operations[*it].label(), client(*it), at(*it));
            listed(all.iter().map(one).collect(), "and")
        };
        let prefix = match &self.model {
            Model::Linearizable(prefix) => history.prefix(*prefix),
            Model::Sequential(stuck) => {
                return format!(
                    "no order of all operations keeps the order of each client: the longest leaves no place for {}",
                    list(stuck)
                );
            }
            Model::Causal(pattern, all) => return format!("{}: {}", words(*pattern), list(all)),
            Model::Eventual(why) => {
                let (read, who) = (&operations[self.operation], client(self.operation));
                let reply = read.reply().map(ToString::to_string).unwrap_or_default();
                let (call, when) = (&read.call, at(self.operation));
                return format!("{who} gets “{reply}” for “{call}”{when}, but {why}");
            }
        };
        let (last, wrong) = (self.operation, &operations[self.operation]);
        let (who, call, when) = (client(last), &wrong.call, at(last));
        let mut text = match wrong.reply() {
            Some(reply) => format!("{who} gets “{reply}” for “{call}”{when}"),
            None => format!("{who} hears{when} that “{call}” has failed, but it has not"),
        };
        let expected = expected::<O>(&prefix, last);
        if !expected.is_empty() {
            text += &format!(", where {} was expected", listed(expected, "or"));
        }
        let object = O::default();
        let mut conflict = ConsistencyChecker::new().conflict(&object, &prefix);
        conflict.retain(|it| *it != last);
        let initial = object.initial();
        let is_missed = |it: &usize| {
            let written = object.step(&initial, &operations[*it].call, None);
            let is_unseen = |state: &_| object.step(state, call, wrong.reply()).is_none();
            operations[*it].ended <= wrong.invoked
                && written.is_some_and(|state| state != initial && is_unseen(&state))
        };
        let missed = conflict.iter().copied().rfind(is_missed);
        let lost = missed.filter(|write| fits_without::<O>(&prefix, *write));
        // A repeated write to a register looks like the loss of a later one, which is the simpler cause.
        let is_suspect = |it: &usize| {
            let apply = |state: &_| object.step(state, &operations[*it].call, None);
            let once = apply(&initial);
            missed != lost || once != once.as_ref().and_then(apply)
        };
        let suspects = (0..prefix.operations().len()).rev().filter(is_suspect);
        if let Some(it) = suspects.take(TRIED).find(|it| fits_with_repetition::<O>(&prefix, *it)) {
            let named = |it: usize| format!("“{}” by {}", operations[it].call, client(it));
            text += &format!(". The reply would be right if {} had taken effect twice", named(it));
            text.extend(lost.map(|write| format!(", or if {} had been lost", named(write))));
        } else if let Some(write) = missed {
            conflict.retain(|it| *it != write);
            text += &format!(
                ". The reply misses “{}”, which was acknowledged to {}{}: that write was lost or \
                 undone, or the reply is stale",
                operations[write].call,
                client(write),
                at(write)
            );
            if !conflict.is_empty() {
                text += &format!(". The conflict also involves {}", list(&conflict));
            }
        } else if !conflict.is_empty() {
            text += &format!(". This contradicts {}", list(&conflict));
        }
        text
    }
}

/// Whether a history is linearizable without one of its operations.
fn fits_without<O: Workload>(history: &HistoryOf<O>, operation: usize) -> bool {
    let mut other = HistoryOf::<O>::new();
    for event in history.events().iter().filter(|it| it.operation != operation) {
        repeat::<O>(&mut other, history, event);
    }
    fits::<O>(&other)
}

/// Whether a history is linearizable if one of its operations may take effect a second time.
fn fits_with_repetition<O: Workload>(history: &HistoryOf<O>, operation: usize) -> bool {
    let (mut other, all) = (HistoryOf::<O>::new(), history.operations());
    let idle = all.iter().map(|it| it.process + 1).max().unwrap_or(0);
    for event in history.events() {
        if (event.operation, event.kind) == (operation, EventKind::Invoked) {
            other.invoke(idle, all[operation].call.clone(), event.at);
        }
        repeat::<O>(&mut other, history, event);
    }
    fits::<O>(&other)
}

fn fits<O: Workload>(history: &HistoryOf<O>) -> bool {
    ConsistencyChecker::new().limit(10_000).check(&O::default(), history).is_linearizable()
}

/// Appends an event of one history to another.
fn repeat<O: Workload>(other: &mut HistoryOf<O>, history: &HistoryOf<O>, event: &Event) {
    let it = &history.operations()[event.operation];
    match (event.kind, &it.end) {
        (EventKind::Invoked, _) => other.invoke(it.process, it.call.clone(), event.at),
        (_, Some(End::Returned(reply))) => other.returns(it.process, reply.clone(), event.at),
        (_, Some(End::Failed)) => other.fails(it.process, event.at),
        _ => other.times_out(it.process, event.at),
    };
}

/// The replies with which the last event of a history, the end of this operation, would have been linearizable.
fn expected<O: Workload>(history: &HistoryOf<O>, operation: usize) -> Vec<String> {
    let mut tried = vec![];
    for reply in O::plausible(history, &history.operations()[operation].call) {
        if tried.len() < TRIED && !tried.contains(&reply) {
            tried.push(reply);
        }
    }
    tried.retain(|reply| {
        let mut other = HistoryOf::<O>::new();
        for event in history.events() {
            if event.operation == operation && event.kind != EventKind::Invoked {
                other.returns(history.operations()[operation].process, reply.clone(), event.at);
            } else {
                repeat::<O>(&mut other, history, event);
            }
        }
        fits::<O>(&other)
    });
    tried.iter().map(|reply| format!("“{reply}”")).collect()
}

/// A list such as "a, b and c". A long list ends with the number of the other items.
pub(crate) fn listed(mut items: Vec<String>, conjunction: &str) -> String {
    if items.len() > LISTED + 1 {
        let others = items.drain(LISTED..).count();
        items.push(format!("{others} others"));
    }
    let last = items.pop().unwrap_or_default();
    if items.is_empty() { last } else { format!("{} {conjunction} {last}", items.join(", ")) }
}

const fn words(pattern: BadPattern) -> &'static str {
    match pattern {
        BadPattern::CausalCycle => "operations causally precede themselves",
        BadPattern::ThinAirRead => "a read returns a value that nobody wrote",
        BadPattern::InitialReadAfterWrite | BadPattern::InitialReadInOwnOrder => {
            "a read returns nil although a write causally precedes it"
        }
        BadPattern::OverwrittenRead => {
            "a read returns a value that a write in its causal past has replaced"
        }
        BadPattern::ConflictCycle | BadPattern::OwnOrderCycle => {
            "no order of the writes explains the reads"
        }
    }
}
