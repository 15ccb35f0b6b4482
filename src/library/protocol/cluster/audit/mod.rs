//! Watches the logs of a group of replicas during a run: an entry that has been committed is never replaced or deleted.
//!
//! Reading a log takes time in proportion to its length, so a long log is read only after some of its node's steps. Every
//! violation that is seen is real; a traced run reads the log after each step, and so describes the violation exactly.

mod auditor;

pub(crate) use auditor::Auditor;

use super::logs::{LogEntry, Logs};

/// The property that the audit checks.
pub(crate) const REPLACED: &str = "committed entries are never replaced";

/// How the indexes of log entries are known.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Indexes {
    /// The replicas say how many entries they have compacted.
    Exact,
    /// The replicas may discard entries without saying so. The audit ends when a log becomes shorter than its committed
    /// part.
    UntilCompaction,
}

/// The longest log that is audited.
const LONGEST: usize = 1_000_000;

/// A node's log when it was last read.
#[derive(Clone, Debug, Default)]
struct Log {
    compacted: usize,
    entries: Vec<LogEntry>,
    /// The number of entries that the node has known to be committed since it last started.
    committed: usize,
    /// The number of steps that the node has taken since.
    unread: usize,
    has_crashed: bool,
}

impl Log {
    fn len(&self) -> usize {
        self.compacted + self.entries.len()
    }

    /// The term of the entry at this place, which counts from 0.
    fn term(&self, place: usize) -> Option<u64> {
        Some(self.entries.get(place.checked_sub(self.compacted)?)?.term)
    }

    fn has(&self, place: usize, term: u64) -> bool {
        place < self.compacted || self.term(place) == Some(term)
    }

    /// The last term and the length, by which logs are compared in an election.
    fn tip(&self) -> Tip {
        (self.entries.last().map_or(0, |entry| entry.term), self.len())
    }
}

/// The term of a log's last entry, and the log's length.
pub(crate) type Tip = (u64, usize);

/// The first sight of a committed entry.
#[derive(Clone, Copy, Debug)]
struct Commit {
    term: u64,
    node: usize,
    time: f64,
    /// The number of logs that had the entry then, as far as they were known, and whether all were.
    copies: usize,
    are_all_known: bool,
}

/// Entries that a node has dropped without getting others in their place.
#[derive(Clone, Debug)]
struct Loss {
    node: usize,
    time: f64,
    place: usize,
    terms: Vec<u64>,
    is_crash: bool,
}

/// Names the nodes of the group, and moments.
#[derive(Clone, Copy)]
pub(crate) struct Names<'a> {
    logs: &'a dyn Logs,
    first: usize,
}

impl<'a> Names<'a> {
    /// The names for a group whose first node has the number `first`.
    pub fn of(logs: &'a dyn Logs, first: usize) -> Self {
        Self { logs, first }
    }

    fn node(self, member: usize) -> String {
        self.logs.name(self.first + member)
    }

    fn moment(self, time: f64) -> String {
        self.logs.moment(time)
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Audit {
    indexes: Indexes,
    logs: Vec<Log>,
    committed: Vec<Option<Commit>>,
    /// For each term, the first node that had one of its entries, and the time.
    authors: Vec<(u64, usize, f64)>,
    losses: Vec<Loss>,
    is_over: bool,
}

impl Audit {
    pub fn new(nodes: usize, indexes: Indexes) -> Self {
        let logs = vec![Log::default(); nodes];
        Self { indexes, logs, committed: vec![], authors: vec![], losses: vec![], is_over: false }
    }

    /// Counts a step of a node, and returns whether its log is due to be read. On average, each step may cost the reading
    /// of `allowance` entries.
    #[inline]
    pub fn steps(&mut self, node: usize, allowance: usize) -> bool {
        let log = &mut self.logs[node];
        log.unread += 1;
        !self.is_over && log.unread.saturating_mul(allowance) >= log.entries.len()
    }

    /// Whether a node has taken steps since its log was read.
    pub fn is_behind(&self, node: usize) -> bool {
        !self.is_over && self.logs[node].unread > 0
    }

    pub fn crashes(&mut self, node: usize) {
        self.logs[node].has_crashed = true;
    }

    pub fn tip(&self, node: usize) -> Tip {
        self.logs[node].tip()
    }

    /// A node that lacks the last committed entry, although its log is as up to date as those of a majority.
    pub fn stale_node(&self) -> Option<usize> {
        let (place, commit) = (self.committed.len().checked_sub(1)?, (*self.committed.last()?)?);
        let can_win = |log: &Log| {
            2 * self.logs.iter().filter(|it| it.tip() <= log.tip()).count() > self.logs.len()
        };
        let usurps = |log: &Log| !log.has(place, commit.term) && can_win(log);
        self.logs.iter().position(usurps).filter(|_| !self.is_over)
    }

    /// Takes note of a node's log, and returns whether it has changed. The error describes a violation, and ends the audit.
    pub fn reads(
        &mut self,
        node: usize,
        (compacted, entries): (usize, Vec<LogEntry>),
        time: f64,
        name: Names,
    ) -> Result<bool, String> {
        let old = &mut self.logs[node];
        old.unread = 0;
        let is_crash = std::mem::take(&mut old.has_crashed);
        if !is_crash && compacted == old.compacted && entries == old.entries {
            return Ok(false);
        }
        let is_shifted = self.indexes == Indexes::UntilCompaction && entries.len() < old.committed;
        if is_shifted || compacted > LONGEST {
            self.is_over = true;
            return Ok(false);
        }
        // A replica that derives the number of compacted entries from its first entry cannot tell it for an empty log.
        if entries.is_empty() && compacted == 0 && old.committed > 0 && !is_crash {
            return Ok(false);
        }
        let known = if is_crash { 0 } else { old.committed };
        let marked = entries.iter().rposition(|entry| entry.is_committed);
        let committed = known.max(marked.map_or(0, |last| compacted + last + 1));
        let new = Log { compacted, entries, committed, unread: 0, has_crashed: false };
        let old = std::mem::replace(old, new);
        let new = &self.logs[node];
        let (term, _) = new.tip();
        if !new.entries.is_empty() && !self.authors.iter().rev().any(|it| it.0 == term) {
            self.authors.push((term, node, time));
        }
        let start = old.compacted.max(new.compacted);
        let differs = (start..old.len()).find(|place| old.term(*place) != new.term(*place));
        let differs = differs.or((new.len() < old.len()).then_some(new.len()));
        let first = differs.unwrap_or(usize::MAX).min(new.len());
        let checked = match differs {
            Some(_) if first < known => Err(self.deleted(node, &old, first, name)),
            _ => self.commits(node, first.min(known), time, name),
        };
        if differs.is_some() && first == self.logs[node].len() {
            let terms = (first..old.len()).map(|place| old.term(place).unwrap_or(0)).collect();
            self.losses.push(Loss { node, time, place: first, terms, is_crash });
        }
        self.is_over = checked.is_err();
        checked.map(|()| true)
    }

    /// Compares the committed entries of a node, from a place on, with those that were seen before.
    fn commits(&mut self, node: usize, from: usize, time: f64, name: Names) -> Result<(), String> {
        let log = &self.logs[node];
        for (place, entry) in (log.compacted..)
            .zip(&log.entries)
            .take(log.committed.saturating_sub(log.compacted))
            .skip(from.saturating_sub(log.compacted))
        {
            if !entry.is_committed {
                continue;
            }
            if self.committed.len() <= place {
                self.committed.resize(place + 1, None);
            }
            let term = entry.term;
            let first = *self.committed[place].get_or_insert_with(|| {
                let are_all_known = self.logs.iter().all(|it| it.unread == 0);
                let copies = self.logs.iter().filter(|it| it.has(place, term)).count();
                Commit { term, node, time, copies, are_all_known }
            });
            if first.term != term {
                return Err(self.replaced(node, place, first, term, name));
            }
        }
        Ok(())
    }

    /// Describes how a node has lost an entry that it knew to be committed.
    fn deleted(&self, node: usize, old: &Log, place: usize, name: Names) -> String {
        let (new, who, index) = (&self.logs[node], name.node(node), place + 1);
        let (Some(before), Some(after)) = (old.term(place), new.term(place)) else {
            let lost = entries(index, old.committed);
            return format!(
                "{who} has deleted its committed {lost}: its log ended at index {}, and now ends at \
                 index {place}",
                old.len()
            );
        };
        let mut text = format!(
            "{who} has replaced its committed entry at index {index}, of term {before}, with an entry \
             of term {after}"
        );
        if let Some(first) = self.committed.get(place).copied().flatten() {
            text += &self.causes(place, first, after, name);
        }
        text
    }

    /// Describes how a node has committed an entry of `term` in the place of another.
    fn replaced(&self, node: usize, place: usize, first: Commit, term: u64, name: Names) -> String {
        let (index, before, causes) =
            (place + 1, first.term, self.causes(place, first, term, name));
        let who = match first.node == node {
            true => format!("{} has", name.node(node)),
            false => format!("{} and {} have", name.node(first.node), name.node(node)),
        };
        format!(
            "{who} committed different entries at index {index}, of terms {before} and {term}{causes}"
        )
    }

    /// Says by whom and when an entry was committed. In a traced run, the only logs that are not known are those of nodes
    /// that wait for their disks.
    fn commitment(&self, commit: Commit, name: Names) -> String {
        let (Commit { node, time, copies, are_all_known, .. }, all) = (commit, self.logs.len());
        let only = if 2 * copies <= all { "only " } else { "" };
        let disks = if are_all_known { "" } else { ", not counting writes that waited for a sync" };
        format!(
            "committed by {} at {}, when {only}{copies} of the {all} logs had it{disks}",
            name.node(node),
            name.moment(time)
        )
    }

    /// The history of a committed entry that has been replaced with one of `term`, as further sentences.
    fn causes(&self, place: usize, first: Commit, term: u64, name: Names) -> String {
        let mut text =
            format!(". The entry of term {} was {}", first.term, self.commitment(first, name));
        let is_lost = |loss: &&Loss| {
            place.checked_sub(loss.place).and_then(|at| loss.terms.get(at)) == Some(&first.term)
        };
        for loss in self.losses.iter().filter(is_lost).take(3) {
            text += &format!("; {}", loss.told("it", name));
        }
        if let Some((_, author, since)) = self.authors.iter().find(|it| it.0 == term) {
            text += &match term > first.term {
                true => format!(
                    "; {} led term {term} without it, and wrote to its log at {}",
                    name.node(*author),
                    name.moment(*since)
                ),
                false => format!(
                    "; the other entry is left over from {}, which led term {term}",
                    name.node(*author)
                ),
            };
        }
        text
    }

    /// An entry that a node has deleted of its own accord, although the leader of the latest term has committed it. No
    /// later leader can have asked for that, because each has all committed entries.
    pub fn betrayal(&self) -> Option<(usize, usize)> {
        if self.losses.is_empty() || self.is_over || self.indexes != Indexes::Exact {
            return None;
        }
        let latest = self.authors.iter().map(|it| it.0).max()?;
        let mut recent = self.losses.iter().enumerate().rev().take(8);
        recent.find_map(|(number, loss)| {
            let place = loss.place + loss.terms.iter().position(|term| *term == latest)?;
            let commit = (*self.committed.get(place)?)?;
            (!loss.is_crash && commit.term == latest).then_some((number, place))
        })
    }

    /// The node and the description of a [`betrayal`](Self::betrayal), if all logs are known. It ends the audit.
    pub fn proven_betrayal(&mut self, name: Names) -> Option<(usize, String)> {
        let (loss, place) =
            self.betrayal().filter(|_| self.logs.iter().all(|it| it.unread == 0))?;
        let (loss, commit) = (&self.losses[loss], self.committed[place]?);
        let lost = format!("its {}", entries(loss.place + 1, loss.place + loss.terms.len()));
        let what = format!(
            "{}, and got nothing in exchange. But entry {}, of term {}, was {}",
            loss.told(&lost, name),
            place + 1,
            commit.term,
            self.commitment(commit, name)
        );
        self.is_over = true;
        Some((loss.node, what))
    }

    /// The time and the description of each loss of entries that the node has not made up for by now.
    pub fn lasting_losses(&self, name: Names) -> Vec<(f64, String)> {
        let lasts = |loss: &&Loss| {
            let len = self.logs[loss.node].len();
            len < loss.place + loss.terms.len() && len < self.committed.len()
        };
        let told = |loss: &Loss| {
            let lost = entries(loss.place + 1, loss.place + loss.terms.len());
            let (len, all) = (self.logs[loss.node].len(), self.committed.len());
            let text = loss.told(&format!("its {lost}"), name);
            (loss.time, format!("{text}, and still has only {len} of the {all} committed entries"))
        };
        self.losses.iter().filter(lasts).filter(|_| !self.is_over).map(told).collect()
    }
}

impl Loss {
    fn told(&self, what: &str, name: Names) -> String {
        let (who, time) = (name.node(self.node), name.moment(self.time));
        match self.is_crash {
            true => format!("{who} restarted without {what} at {time}"),
            false => format!("{who} deleted {what} at {time}"),
        }
    }
}

fn entries(first: usize, last: usize) -> String {
    if first == last { format!("entry {first}") } else { format!("entries {first} to {last}") }
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Numbered;

    impl Logs for Numbered {
        fn log(&self, _: usize) -> (usize, Vec<LogEntry>) {
            (0, vec![])
        }
    }

    /// Shows an audit of three nodes a log with these terms, of which the first are committed.
    fn reads(
        audit: &mut Audit,
        node: usize,
        terms: &[u64],
        committed: usize,
    ) -> Result<bool, String> {
        let entry =
            |(at, term): (usize, &u64)| LogEntry { term: *term, is_committed: at < committed };
        let log = (0, terms.iter().enumerate().map(entry).collect());
        audit.reads(node, log, 5.0, Names::of(&Numbered, 0))
    }

    #[test]
    fn a_replaced_entry_is_reported_with_its_history() {
        let audit = &mut Audit::new(3, Indexes::Exact);
        reads(audit, 1, &[1, 1], 0).unwrap();
        reads(audit, 0, &[1, 1], 2).unwrap();
        assert_eq!(audit.stale_node(), None);
        audit.crashes(1);
        reads(audit, 1, &[1], 0).unwrap();
        assert_eq!(audit.stale_node(), Some(1));
        assert_eq!(
            reads(audit, 1, &[1, 3], 2).unwrap_err(),
            "node 0 and node 1 have committed different entries at index 2, of terms 1 and 3. The \
             entry of term 1 was committed by node 0 at 5.0 ms, when 2 of the 3 logs had it; node 1 \
             restarted without it at 5.0 ms; node 1 led term 3 without it, and wrote to its log at \
             5.0 ms"
        );
    }

    #[test]
    fn only_uncommitted_entries_may_be_deleted() {
        let audit = &mut Audit::new(3, Indexes::Exact);
        reads(audit, 2, &[1, 1, 1], 2).unwrap();
        assert_eq!(reads(audit, 2, &[1, 1], 2), Ok(true));
        assert!(reads(audit, 2, &[1], 1).unwrap_err().contains("deleted its committed entry 2"));
    }

    #[test]
    fn undeclared_compaction_ends_the_audit() {
        let audit = &mut Audit::new(3, Indexes::UntilCompaction);
        reads(audit, 2, &[1, 1, 2], 3).unwrap();
        assert_eq!(reads(audit, 2, &[2], 1), Ok(false));
        assert!(!audit.steps(0, 1));
    }
}
