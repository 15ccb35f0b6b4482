//! Variants of Raft with a typical mistake, to test checkers and searches.

use super::node::Raft;
use super::settings::Reads;

/// Deliberately broken variants of the protocol.
impl Raft {
    /// Breaks the protocol: a leader considers an entry committed as soon as a majority has it,
    /// even if it is from an earlier term. A later leader may still overwrite it (Ongaro 2014,
    /// figure 3.7).
    pub fn counting_earlier_terms(mut self) -> Self {
        self.settings.broken.counts_earlier_terms = true;
        self
    }

    /// Breaks the protocol: one node fewer than a majority is enough to elect a leader and to
    /// commit an entry.
    pub fn with_short_quorums(mut self) -> Self {
        self.settings.broken.quorum_short = 1;
        self
    }

    /// Breaks the protocol: a node forgets its term and its vote in a crash, so it can vote twice
    /// in the same term. It does not forget its log.
    pub fn forgetting_votes(mut self) -> Self {
        self.settings.broken.forgets_votes = true;
        self
    }

    /// Breaks the protocol: a node votes for the first candidate of a term, even if that
    /// candidate's log is behind its own and lacks committed entries (Ongaro 2014, section 3.6.1).
    pub fn voting_for_any_log(mut self) -> Self {
        self.settings.broken.ignores_logs = true;
        self
    }

    /// Breaks the protocol: a leader answers reads from its store without checking whether it still
    /// leads (found in etcd and Consul by Kingsbury, 2014).
    pub fn reading_unchecked(mut self) -> Self {
        self.settings.reads = Reads::Unchecked;
        self
    }

    /// Breaks the protocol: a command that is sent twice is executed twice (Ongaro 2014, figure
    /// 6.2).
    pub fn applying_twice(mut self) -> Self {
        self.settings.broken.applies_twice = true;
        self
    }

    /// Breaks [`Raft::on_disk`]: a node writes, but never syncs. A crash can then lose its vote, and entries that it has
    /// acknowledged.
    pub fn without_sync(mut self) -> Self {
        self.settings.broken.skips_syncs = true;
        self
    }

    /// Breaks [`Raft::change_members`]: the change happens in a single step, so that a majority of
    /// the old members and a majority of the new ones may have no node in common (Ongaro 2014,
    /// figure 4.2).
    pub fn changing_at_once(mut self) -> Self {
        self.settings.broken.changes_at_once = true;
        self
    }
}
