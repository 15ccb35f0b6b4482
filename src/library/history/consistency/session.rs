//! The four session guarantees of Terry, Demers, Petersen, Spreitzer, Theimer and Welch (1994), as
//! far as the clients of registers can observe them.

use super::accesses::{Access, Accesses, AmbiguousRead, RegisterAccess, Source};
use super::calls::RegisterReply;
use super::history::History;
use pillars_core::sorting::SharedSort as _;
use std::collections::BTreeMap;

/// The reads that violate each of the four session guarantees. Each process is a session.
///
/// A read violates a guarantee if it returns an older version than one that the guarantee requires
/// it to see. A version counts as older than another if its write had ended, or somebody had read
/// it, before the other write started. Clients know no more about the order of versions.
///
/// ```
/// # use pillars_history::consistency::*;
/// let mut history = RegisterHistory::new();
/// history.invoke(0, RegisterCall::Write(1), 0.0).returns(0, RegisterReply::Written, 1.0);
/// history.invoke(0, RegisterCall::Read, 2.0).returns(0, RegisterReply::Value(None), 3.0);
/// assert_eq!(history.session_guarantees().unwrap().read_your_writes.len(), 1);
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SessionReport {
    /// Reads that do not see an earlier write of their own process.
    pub read_your_writes: Vec<StaleRead>,
    /// Reads that return an older version than an earlier read of their own process.
    pub monotonic_reads: Vec<StaleRead>,
    /// Reads that see a write, but not an earlier write of the same writer, or that see two writes
    /// of one process in the wrong order. With a single register this happens only where reads are
    /// not monotonic either, because clients cannot tell whether the reads or the writes were out
    /// of order.
    pub monotonic_writes: Vec<StaleRead>,
    /// Reads that see a write, but not what its writer had read before it (and so on), or that see
    /// the two in the wrong order.
    pub writes_follow_reads: Vec<StaleRead>,
}

/// A read that returned an older version than it should have. Operations are given by their index
/// in the history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StaleRead {
    /// The read.
    pub read: usize,
    /// The write whose value it returned, or `None` if it returned nil.
    pub returned: Option<usize>,
    /// The newer write that it should have seen.
    pub missed: usize,
    /// The earlier operation of the same process that requires this.
    pub because: usize,
}

impl SessionReport {
    /// Whether all four guarantees hold.
    pub const fn all_hold(&self) -> bool {
        self.read_your_writes.is_empty()
            && self.monotonic_reads.is_empty()
            && self.monotonic_writes.is_empty()
            && self.writes_follow_reads.is_empty()
    }
}

impl<Call: RegisterAccess> History<Call, RegisterReply> {
    /// Finds the reads that violate a session guarantee. No read has to see a pending write. A read
    /// of a value that nobody wrote violates no session guarantee; see `BadPattern::ThinAirRead`.
    ///
    /// # Errors
    /// If a value that was read had been written twice.
    pub fn session_guarantees(&self) -> Result<SessionReport, AmbiguousRead> {
        let accesses = Accesses::of(self)?;
        let versions = Versions::of(&accesses);
        let mut report = SessionReport::default();
        for session in 0..accesses.sessions.len() {
            pillars_core::interrupt::tick();
            Reader::new(&accesses, &versions).follow(session, &mut report);
        }
        let sorted = [
            &mut report.read_your_writes,
            &mut report.monotonic_reads,
            &mut report.monotonic_writes,
            &mut report.writes_follow_reads,
        ];
        sorted.into_iter().for_each(|stale| stale.order_by_key(|it| it.read));
        Ok(report)
    }
}

/// The facts that the history reveals about each written version.
struct Versions {
    /// For each write, the event by which it had certainly taken effect: its own end, or the end of a read of its
    /// value.
    there: Vec<usize>,
    /// For each write, the sessions that read its value, each with the position of its first such read.
    readers: Vec<Vec<(usize, usize)>>,
}

impl Versions {
    fn of(accesses: &Accesses) -> Self {
        let mut there: Vec<usize> = accesses.all.iter().map(|access| access.ends).collect();
        let mut readers = vec![vec![]; there.len()];
        for session in &accesses.sessions {
            for &it in session {
                let Access { session, place, ends, reads, .. } = accesses.all[it];
                let Some(Source::Write(write)) = reads else { continue };
                there[write] = there[write].min(ends);
                let known: &mut Vec<(usize, usize)> = &mut readers[write];
                if known.last().is_none_or(|(last, _)| *last != session) {
                    known.push((session, place));
                }
            }
        }
        Self { there, readers }
    }
}

/// For each key, the newest write that a session must see, and the access that requires this.
type Known = BTreeMap<u64, (usize, usize)>;

/// Follows one session, and tracks the writes that each guarantee requires it to see.
struct Reader<'a> {
    accesses: &'a Accesses,
    versions: &'a Versions,
    own: Known,
    read: Known,
    /// The dependencies of the writes that the session has read: the earlier writes of their writers, and the writes
    /// that these writers had read.
    written_before: Known,
    read_before: Known,
    /// For each session, how many of its accesses have been merged into `written_before` and into `read_before`.
    writes_taken: BTreeMap<usize, usize>,
    reads_taken: BTreeMap<usize, usize>,
    /// For each writing session and key, the latest of its writes that this session has read. The value is the write's
    /// rank in its session, the write, and the read.
    last_read: BTreeMap<(usize, u64), (usize, usize, usize)>,
}

impl<'a> Reader<'a> {
    const fn new(accesses: &'a Accesses, versions: &'a Versions) -> Self {
        Self {
            accesses,
            versions,
            own: Known::new(),
            read: Known::new(),
            written_before: Known::new(),
            read_before: Known::new(),
            writes_taken: BTreeMap::new(),
            reads_taken: BTreeMap::new(),
            last_read: BTreeMap::new(),
        }
    }

    fn follow(mut self, session: usize, report: &mut SessionReport) {
        for &it in &self.accesses.sessions[session] {
            let access = &self.accesses.all[it];
            match access.reads {
                Some(Source::Write(write)) => {
                    self.check(it, Some(write), report);
                    self.learn(it, write);
                }
                Some(Source::Initial) => self.check(it, None, report),
                Some(Source::Nobody) | None => {}
            }
            if access.writes {
                raise(self.accesses, &mut self.own, it, it);
            }
        }
    }

    fn check(&self, read: usize, returned: Option<usize>, report: &mut SessionReport) {
        let key = self.accesses.all[read].key;
        let stale = |known: &Known| {
            let &(missed, because) = known.get(&key)?;
            let begins = self.accesses.all[missed].begins;
            let is_older = |write| write != missed && self.versions.there[write] < begins;
            returned.is_none_or(is_older).then_some((missed, because))
        };
        let after = |session: usize, rank: usize| {
            let &(last, write, because) = self.last_read.get(&(session, key))?;
            (rank < last).then_some((write, because))
        };
        let turned = || {
            let Access { session, place, .. } = self.accesses.all[returned?];
            after(session, 2 * place + 1)
        };
        let turned_read = || {
            let mut readers = self.versions.readers[returned?].iter();
            readers.find_map(|&(session, place)| after(session, 2 * place))
        };
        let operation = |access: usize| self.accesses.all[access].operation;
        let report_to = |list: &mut Vec<StaleRead>, found: Option<(usize, usize)>| {
            list.extend(found.map(|(missed, because)| StaleRead {
                read: operation(read),
                returned: returned.map(operation),
                missed: operation(missed),
                because: operation(because),
            }));
        };
        report_to(&mut report.read_your_writes, stale(&self.own));
        report_to(&mut report.monotonic_reads, stale(&self.read));
        report_to(&mut report.monotonic_writes, stale(&self.written_before).or_else(turned));
        report_to(&mut report.writes_follow_reads, stale(&self.read_before).or_else(turned_read));
    }

    /// Records that `read` returned the value of `write`, so the session must see that write and its dependencies.
    fn learn(&mut self, read: usize, write: usize) {
        let accesses = self.accesses;
        let key = accesses.all[write].key;
        raise(accesses, &mut self.read, write, read);
        for (session, place, until) in before(accesses, write) {
            // Ranks order the events of a session. At position p, a read has rank 2p and a write has rank 2p + 1. A
            // pending write that follows position p has rank 2p + 2.
            let rank = place + until;
            let last = self.last_read.entry((session, key)).or_insert((rank, write, read));
            if last.0 < rank {
                *last = (rank, write, read);
            }
            for &it in more(accesses, &mut self.writes_taken, session, place) {
                if accesses.all[it].writes {
                    raise(accesses, &mut self.written_before, it, read);
                }
            }
        }
        let mut to_see = vec![write];
        while let Some(write) = to_see.pop() {
            // The range includes the write itself, because a compare-and-set reads before it writes.
            for (session, _, until) in before(accesses, write) {
                for &it in more(accesses, &mut self.reads_taken, session, until) {
                    if let Some(Source::Write(earlier)) = accesses.all[it].reads {
                        raise(accesses, &mut self.read_before, earlier, read);
                        to_see.push(earlier);
                    }
                }
            }
        }
    }
}

/// The prefixes of sessions that precede a write. Each item is a session, the length of its prefix without the write,
/// and the length with the write. A pending write gives two items: its own session, and the session of its process.
fn before(accesses: &Accesses, write: usize) -> impl Iterator<Item = (usize, usize, usize)> {
    let Access { session, place, .. } = accesses.all[write];
    let after = accesses.after[session].map(|after| {
        let Access { session, place, .. } = accesses.all[after];
        (session, place + 1, place + 1)
    });
    [(session, place, place + 1)].into_iter().chain(after)
}

/// The accesses of a session before the position `until` that have not been merged yet. Marks them as merged.
fn more<'a>(
    accesses: &'a Accesses,
    taken: &mut BTreeMap<usize, usize>,
    session: usize,
    until: usize,
) -> &'a [usize] {
    let taken = taken.entry(session).or_default();
    let until = until.max(*taken);
    &accesses.sessions[session][std::mem::replace(taken, until)..until]
}

/// Records that a write must be seen from now on, unless a newer write to its key is already required.
fn raise(accesses: &Accesses, known: &mut Known, write: usize, because: usize) {
    let Access { key, begins, .. } = accesses.all[write];
    let newest = known.entry(key).or_insert((write, because));
    if accesses.all[newest.0].begins < begins {
        *newest = (write, because);
    }
}
