//! The order of each object's versions. Clients do not see it, so it is inferred from their reads
//! and from the answers to their commits, which may have overtaken each other.

use super::anomaly::{Dependency, Edge};
use super::history::{Event, Transactions, before_version};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// Two versions whose order a history leaves open, in the order that the checker has assumed.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub struct AssumedOrder {
    /// The object that both transactions wrote.
    pub object: String,
    /// The transaction whose version is taken to be the earlier one.
    pub earlier: usize,
    /// The transaction whose version is taken to be the later one.
    pub later: usize,
}

/// Written as `[x1<<x2]`.
impl fmt::Display for AssumedOrder {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let object = before_version(&self.object);
        write!(f, "[{object}{}<<{object}{}]", self.earlier, self.later)
    }
}

/// The versions of one object after the initial one.
pub(super) struct Order {
    /// The committed transactions that wrote them, in order.
    pub writers: Vec<usize>,
    places: BTreeMap<usize, usize>,
    /// The writers whose version is only assumed to follow the one before it.
    doubtful: BTreeSet<usize>,
}

impl Order {
    /// The place of the version that follows a writer's, or `None` if that writer has not committed.
    pub fn after(&self, writer: usize) -> Option<usize> {
        if writer == 0 { Some(0) } else { self.places.get(&writer).map(|at| at + 1) }
    }

    /// The assumption on which an edge of this object rests, if any.
    pub fn assumed_by(&self, edge: &Edge) -> Option<AssumedOrder> {
        let is_assumed =
            edge.dependency != Dependency::WriteRead && self.doubtful.contains(&edge.to);
        is_assumed.then(|| AssumedOrder {
            object: edge.object.clone(),
            earlier: self.writers[self.places[&edge.to] - 1],
            later: edge.to,
        })
    }
}

pub(super) type Orders<'a> = BTreeMap<&'a str, Order>;

/// For each writer of an object, the transactions whose versions it had read before it wrote.
type Sources = BTreeMap<usize, Vec<usize>>;

/// The events between which a transaction has committed, by their positions in the history.
#[derive(Clone, Copy)]
struct Window {
    /// Its last read or write.
    after: usize,
    /// The answer to its commit, or the first later read of its writes if that comes sooner.
    before: usize,
}

fn windows(events: &[Event]) -> BTreeMap<usize, Window> {
    let mut windows: BTreeMap<usize, Window> = BTreeMap::new();
    for (at, event) in events.iter().enumerate() {
        let shown = match event {
            Event::Read(_, _, version) => Some(version.writer),
            Event::Commit(it) => Some(*it),
            Event::Write(..) | Event::Abort(_) => None,
        };
        if let Some(window) = shown.and_then(|it| windows.get_mut(&it)) {
            window.before = window.before.min(at);
        }
        // A further step shows that the reads so far came before the commit.
        if let Event::Read(it, ..) | Event::Write(it, ..) = event {
            windows.insert(*it, Window { after: at, before: usize::MAX });
        }
    }
    windows
}

fn sources(events: &[Event]) -> BTreeMap<&str, Sources> {
    let mut read: BTreeMap<(usize, &str), Vec<usize>> = BTreeMap::new();
    let mut sources: BTreeMap<&str, Sources> = BTreeMap::new();
    for event in events {
        match event {
            Event::Read(reader, object, version) => {
                read.entry((*reader, object)).or_default().push(version.writer);
            }
            Event::Write(writer, object, _) => {
                let own = sources.entry(object).or_default().entry(*writer).or_default();
                own.extend(read.remove(&(*writer, object)).into_iter().flatten());
            }
            Event::Commit(_) | Event::Abort(_) => {}
        }
    }
    sources
}

/// Moves each writer forward as far as needed to precede those that had read its version.
fn sources_first(writers: &[usize], sources: &Sources) -> Vec<usize> {
    let mut unplaced: BTreeSet<usize> = writers.iter().copied().collect();
    let mut order = vec![];
    let mut stack: Vec<(usize, bool)> = writers.iter().rev().map(|it| (*it, false)).collect();
    while let Some((writer, is_ready)) = stack.pop() {
        if is_ready {
            order.push(writer);
        } else if unplaced.remove(&writer) {
            stack.push((writer, true));
            stack.extend(sources[&writer].iter().rev().map(|it| (*it, false)));
        }
    }
    order
}

impl Transactions {
    pub(super) fn version_orders(&self) -> Orders<'_> {
        let windows = windows(self.events());
        let committed: BTreeSet<usize> = self.committed().into_iter().collect();
        let mut orders = Orders::new();
        for (object, sources) in sources(self.events()) {
            let has_version = |it: &usize| sources.contains_key(it) && committed.contains(it);
            let mut writers: Vec<usize> =
                self.given_order(object).iter().copied().filter(has_version).collect();
            let named: BTreeSet<usize> = writers.iter().copied().collect();
            let mut others: Vec<usize> = sources
                .keys()
                .copied()
                .filter(|it| has_version(it) && !named.contains(it))
                .collect();
            others.sort_by_key(|it| windows[it].before);
            let others = sources_first(&others, &sources);
            let is_known = |pair: &[usize]| {
                sources[&pair[1]].contains(&pair[0])
                    || windows[&pair[0]].before < windows[&pair[1]].after
            };
            let doubtful =
                others.windows(2).filter(|pair| !is_known(pair)).map(|pair| pair[1]).collect();
            writers.extend(others);
            let places = writers.iter().enumerate().map(|(at, it)| (*it, at)).collect();
            orders.insert(object, Order { writers, places, doubtful });
        }
        orders
    }
}
