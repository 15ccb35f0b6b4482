//! Histories: what transactions did, as a sequence of reads and writes of versions, commits and
//! aborts.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// A version of an object, identified by the transaction that wrote it. Transaction 0 stands for
/// the initial state: it wrote the first version of every object.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Version {
    /// The number of the transaction that wrote the version.
    pub writer: usize,
    /// Which of that transaction's writes to the object it is, counted from 1.
    pub number: usize,
}

impl Version {
    /// The version that every object has before the history begins.
    pub const INITIAL: Self = Self { writer: 0, number: 1 };

    /// The next version by the same writer.
    #[doc(hidden)]
    pub const fn next(self) -> Self {
        Self { writer: self.writer, number: self.number + 1 }
    }
}

/// One event of a history. The first field is always the number of the transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    /// A transaction read this version of an object.
    Read(usize, String, Version),
    /// A transaction wrote this version of an object.
    Write(usize, String, Version),
    /// A transaction committed.
    Commit(usize),
    /// A transaction aborted.
    Abort(usize),
}

impl Event {
    /// Returns the number of the transaction that the event belongs to.
    pub const fn transaction(&self) -> usize {
        match self {
            Self::Read(it, ..) | Self::Write(it, ..) | Self::Commit(it) | Self::Abort(it) => *it,
        }
    }
}

/// A history of concurrent transactions, whose anomalies [`Transactions::check`] finds.
///
/// Every write creates a new version of an object, and every read names the version that it
/// returned. Transactions are numbered from 1. A transaction that has not ended counts as aborted;
/// if the response to its commit was lost, end it with [`Transactions::times_out`].
///
/// ```
/// # use pillars_history::isolation::*;
/// // Both transactions read the initial x and then write it: a lost update.
/// let history = Transactions::parse("r1(x0) r2(x0) w1(x1) w2(x2) c1 c2").unwrap();
/// assert!(history.check().has(Anomaly::LostUpdate));
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Transactions {
    events: Vec<Event>,
    /// For objects whose versions are not in the order in which their writers committed: the
    /// writers in version order.
    orders: BTreeMap<String, Vec<usize>>,
    /// The commits of unknown outcome: the number of events before each, and its transaction.
    timeouts: Vec<(usize, usize)>,
    ended: BTreeSet<usize>,
    /// For each transaction, the number of its writes to each object.
    writes: BTreeMap<usize, BTreeMap<String, usize>>,
}

impl Transactions {
    /// Creates an empty history. [`Transactions::parse`] reads one from text.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a read: the transaction reads the newest version of the object that `writer` has
    /// written so far. Writer 0 stands for the initial version.
    ///
    /// # Panics
    /// If the writer has not written the object, or the reading transaction has ended or has number
    /// 0.
    #[track_caller]
    pub fn read(&mut self, transaction: usize, object: &str, writer: usize) -> &mut Self {
        let number = self.writes_of(writer, object);
        assert!(
            number >= 1,
            "Transactions::read: transaction {transaction} cannot read {object} from transaction \
             {writer}, which has not written it yet; add that write first"
        );
        self.read_version(transaction, object, Version { writer, number })
    }

    /// Adds a read of a particular version, for histories in which a transaction writes an object
    /// more than once.
    ///
    /// # Panics
    /// If that version has not been written, or the transaction has ended or has number 0.
    #[track_caller]
    pub fn read_version(
        &mut self,
        transaction: usize,
        object: &str,
        version: Version,
    ) -> &mut Self {
        assert!(
            (1..=self.writes_of(version.writer, object)).contains(&version.number),
            "Transactions::read_version: there is no write {} of {object} by transaction {} to \
             read; it has written {object} {} times, and its writes are numbered from 1",
            version.number,
            version.writer,
            self.writes_of(version.writer, object)
        );
        self.add(Event::Read(transaction, object.to_owned(), version))
    }

    /// Adds a write, which creates a new version of the object.
    ///
    /// # Panics
    /// If the transaction has ended or has number 0.
    #[track_caller]
    pub fn write(&mut self, transaction: usize, object: &str) -> &mut Self {
        let number = self.writes_of(transaction, object) + 1;
        let version = Version { writer: transaction, number };
        self.add(Event::Write(transaction, object.to_owned(), version))
    }

    /// Adds the commit of a transaction.
    ///
    /// # Panics
    /// If the transaction has ended or has number 0.
    ///
    /// ```
    /// # use pillars_history::isolation::*;
    /// let mut history = Transactions::new();
    /// history.write(1, "x").commit(1).read(2, "x", 1).commit(2);
    /// assert_eq!(history.committed(), [1, 2]);
    /// assert!(history.check().is_serializable());
    /// ```
    #[track_caller]
    pub fn commit(&mut self, transaction: usize) -> &mut Self {
        self.add(Event::Commit(transaction))
    }

    /// Adds the abort of a transaction.
    ///
    /// # Panics
    /// If the transaction has ended or has number 0.
    #[track_caller]
    pub fn abort(&mut self, transaction: usize) -> &mut Self {
        self.add(Event::Abort(transaction))
    }

    /// Adds a commit whose outcome is unknown, because its response did not arrive. The transaction
    /// counts as committed if a committed one has read what it wrote, and otherwise as aborted.
    ///
    /// ```
    /// # use pillars_history::isolation::*;
    /// let mut history = Transactions::new();
    /// history.write(1, "x").times_out(1).read(2, "x", 1).commit(2);
    /// assert_eq!(history.check().serial_order(), Some(&[1, 2][..]));
    /// ```
    ///
    /// # Panics
    /// If the transaction has ended or has number 0.
    #[track_caller]
    pub fn times_out(&mut self, transaction: usize) -> &mut Self {
        self.admit(&Event::Commit(transaction));
        self.ended.insert(transaction);
        self.timeouts.push((self.events.len(), transaction));
        self
    }

    /// Sets the order of an object's versions by the transactions that wrote them.
    ///
    /// Without it, a version follows those that its writer had read, and otherwise the versions are
    /// in the order of the commits. The responses to two commits can overtake each other, so a commit
    /// is moved forward to the first read that shows it. Where the order remains in doubt, the
    /// report of an anomaly [says so](super::Report::assumptions).
    ///
    /// Transactions that have not written the object are ignored. Committed writers that `writers`
    /// does not name come last.
    ///
    /// # Panics
    /// If a transaction is named twice.
    #[track_caller]
    pub fn order(&mut self, object: &str, writers: &[usize]) -> &mut Self {
        let distinct: BTreeSet<usize> = writers.iter().copied().collect();
        assert!(
            distinct.len() == writers.len(),
            "Transactions::order: each writer of {object} may be named only once, but one is named \
             twice in {writers:?}"
        );
        self.orders.insert(object.to_owned(), writers.to_vec());
        self
    }

    #[track_caller]
    fn add(&mut self, event: Event) -> &mut Self {
        self.admit(&event);
        self.push(event);
        self
    }

    #[track_caller]
    fn admit(&self, event: &Event) {
        let transaction = event.transaction();
        assert!(
            transaction >= 1,
            "Transactions: transaction 0 stands for the initial state, so it cannot do anything; \
             number transactions from 1"
        );
        assert!(
            !self.has_ended(transaction),
            "Transactions: transaction {transaction} has already committed or aborted, so {event} \
             is not possible; give the new event another transaction number"
        );
    }

    fn push(&mut self, event: Event) {
        match &event {
            Event::Read(..) => {}
            Event::Write(writer, object, _) => {
                *self.writes.entry(*writer).or_default().entry(object.clone()).or_default() += 1;
            }
            Event::Commit(it) | Event::Abort(it) => drop(self.ended.insert(*it)),
        }
        self.events.push(event);
    }

    pub(super) fn has_ended(&self, transaction: usize) -> bool {
        self.ended.contains(&transaction)
    }

    pub(super) fn writes_of(&self, writer: usize, object: &str) -> usize {
        if writer == 0 {
            return 1;
        }
        self.writes.get(&writer).and_then(|writes| writes.get(object)).copied().unwrap_or(0)
    }

    /// Creates a history from events that are known to be valid.
    #[doc(hidden)]
    pub fn recorded(events: Vec<Event>, orders: BTreeMap<String, Vec<usize>>) -> Self {
        let mut history = Self { orders, ..Self::new() };
        for event in events {
            history.push(event);
        }
        history
    }

    /// Returns the events, in order. A commit of unknown outcome is not among them.
    pub fn events(&self) -> &[Event] {
        &self.events
    }

    /// Returns the numbers of the committed transactions, in the order of their commits. They
    /// include those that [timed out](Transactions::times_out) but are known to have committed.
    pub fn committed(&self) -> Vec<usize> {
        let commits = self.events.iter().enumerate().filter_map(|(at, event)| match event {
            Event::Commit(transaction) => Some((at, *transaction)),
            _ => None,
        });
        let answered: Vec<(usize, usize)> = commits.collect();
        let seen = self.seen_by(answered.iter().map(|(_, it)| *it).collect());
        let mut all: Vec<_> = self
            .timeouts
            .iter()
            .copied()
            .filter(|(_, it)| seen.contains(it))
            .chain(answered)
            .collect();
        all.sort_by_key(|(at, _)| *at);
        all.into_iter().map(|(_, it)| it).collect()
    }

    /// The transactions of unknown outcome from which these have read, directly or through others.
    fn seen_by(&self, mut readers: Vec<usize>) -> BTreeSet<usize> {
        let unknown: BTreeSet<usize> = self.timeouts.iter().map(|(_, it)| *it).collect();
        let mut sources: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        for event in &self.events {
            if let Event::Read(reader, _, version) = event
                && unknown.contains(&version.writer)
            {
                sources.entry(*reader).or_default().push(version.writer);
            }
        }
        let mut seen = BTreeSet::new();
        while let Some(reader) = readers.pop() {
            readers
                .extend(sources.get(&reader).into_iter().flatten().filter(|it| seen.insert(**it)));
        }
        seen
    }

    /// Returns the number of transactions, including those that did not commit.
    pub fn count(&self) -> usize {
        let all = self.events.iter().map(Event::transaction).chain(self.ended.iter().copied());
        all.collect::<BTreeSet<_>>().len()
    }

    /// The writers of an object as [`Transactions::order`] has named them.
    pub(super) fn given_order(&self, object: &str) -> &[usize] {
        self.orders.get(object).map_or(&[], Vec::as_slice)
    }
}

/// The name of an object as it stands before a version: `x`, but `k1@`, since `k10` is version 10 of `k`.
pub(super) fn before_version(object: &str) -> String {
    let is_ambiguous = object.contains(|it: char| it.is_ascii_digit() || it == '@');
    format!("{object}{}", if is_ambiguous { "@" } else { "" })
}

impl fmt::Display for Version {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        match self.number {
            1 => write!(f, "{}", self.writer),
            number => write!(f, "{}.{number}", self.writer),
        }
    }
}

impl fmt::Display for Event {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Self::Read(it, object, version) => {
                write!(f, "r{it}({}{version})", before_version(object))
            }
            Self::Write(it, object, version) => {
                write!(f, "w{it}({}{version})", before_version(object))
            }
            Self::Commit(it) => write!(f, "c{it}"),
            Self::Abort(it) => write!(f, "a{it}"),
        }
    }
}

/// Writes the history in Adya's notation, which [`Transactions::parse`] reads.
impl fmt::Display for Transactions {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let timeouts = self.timeouts.iter().map(|(at, it)| (*at, format!("c{it}?")));
        let mut events: Vec<(usize, String)> =
            timeouts.chain(self.events.iter().map(ToString::to_string).enumerate()).collect();
        events.sort_by_key(|(at, _)| *at);
        let events = events.into_iter().map(|(_, text)| text);
        let orders =
            self.orders.iter().filter(|(_, order)| order.len() > 1).map(|(object, order)| {
                let object = before_version(object);
                let versions: Vec<String> =
                    order.iter().map(|it| format!("{object}{it}")).collect();
                format!("[{}]", versions.join("<<"))
            });
        write!(f, "{}", events.chain(orders).collect::<Vec<_>>().join(" "))
    }
}
