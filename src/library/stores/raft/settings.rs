//! The settings of a Raft replica: correct variants of the protocol.

use super::members::Nodes;
use super::node::Raft;
use pillars_core::checks::positive;
use pillars_protocol::encoded;
use pillars_protocol::tools::cluster::Setting;

/// The settings of a replica.
#[derive(Clone, Debug)]
pub(super) struct Settings {
    pub timeouts: (f64, f64),
    pub heartbeat: f64,
    pub pre_vote: bool,
    pub reads: Reads,
    pub snapshot_every: Option<u64>,
    pub batch: usize,
    pub has_disk: bool,
    pub begins_with_nothing: bool,
    pub first_leader: Option<usize>,
    pub voters: Option<Nodes>,
    /// Planned changes of the members, each with its time.
    pub plan: Vec<(f64, Nodes)>,
    pub broken: Broken,
}

/// How a leader answers reads.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Reads {
    /// Through the log, like other commands.
    Logged,
    /// From its store, after a round of heartbeats.
    Confirmed,
    /// From its store while it holds a lease. The number is the highest assumed ratio of the speeds
    /// of two clocks.
    Leased(f64),
    /// From its store, without any check: broken.
    Unchecked,
}

/// The deliberate mistakes.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Broken {
    pub quorum_short: usize,
    pub counts_earlier_terms: bool,
    pub forgets_votes: bool,
    pub ignores_logs: bool,
    pub applies_twice: bool,
    pub changes_at_once: bool,
    pub skips_syncs: bool,
}

encoded! {
    struct Settings {
        timeouts, heartbeat, pre_vote, reads, snapshot_every, batch, has_disk, begins_with_nothing,
        first_leader, voters, plan, broken
    }
}
encoded! { enum Reads { Logged, Confirmed, Leased(f64), Unchecked } }
encoded! {
    struct Broken {
        quorum_short, counts_earlier_terms, forgets_votes, ignores_logs, applies_twice,
        changes_at_once, skips_syncs
    }
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            timeouts: (150.0, 300.0),
            heartbeat: 50.0,
            pre_vote: false,
            reads: Reads::Logged,
            snapshot_every: None,
            batch: 100,
            has_disk: false,
            begins_with_nothing: true,
            first_leader: None,
            voters: None,
            plan: vec![],
            broken: Broken::default(),
        }
    }
}

impl Settings {
    /// Whether a node that hears from a leader refuses to vote.
    pub fn is_loyal(&self) -> bool {
        self.pre_vote || matches!(self.reads, Reads::Leased(_)) || !self.plan.is_empty()
    }

    /// The members that are planned for this time, if any are.
    pub fn planned(&self, now: f64) -> Option<Nodes> {
        let due = self.plan.iter().filter(|(at, _)| *at <= now);
        due.max_by(|a, b| a.0.total_cmp(&b.0)).map(|(_, nodes)| *nodes)
    }

    /// Checks that the settings fit together and fit the scenario.
    #[track_caller]
    pub fn check(&self, setting: Setting) {
        let Setting { nodes, .. } = setting;
        let (low, high) = self.timeouts;
        assert!(
            nodes <= Nodes::MOST,
            "Raft: there may be at most {} nodes, but there are {nodes}; use fewer in \
             Scenario::nodes",
            Nodes::MOST
        );
        assert!(
            self.heartbeat < low,
            "Raft: the lowest election timeout is {low} ms, but heartbeats come every {} ms, so \
             that followers would depose every leader; set longer Raft::timeouts or a shorter \
             Raft::heartbeat",
            self.heartbeat
        );
        setting.allows("Raft::timeouts", "longest election timeout", high);
        let named = self.plan.iter().map(|(_, nodes)| *nodes).chain(self.voters);
        if let Some(node) = named.flat_map(Nodes::iter).find(|node| *node >= nodes) {
            panic!(
                "Raft: there are {nodes} nodes, numbered from 0, so node {node} cannot be a member"
            );
        }
    }
}

/// Settings of correct variants of the protocol.
impl Raft {
    /// Sets the range of the election timeout, in milliseconds (default: 150 to 300). A node that
    /// hears from no leader for that long stands for election.
    ///
    /// Each timeout is uniformly distributed over the range. If both numbers are equal, it is
    /// constant, and votes are split more often.
    ///
    /// # Panics
    /// If `low` is not a positive number, or greater than `high`. The simulation panics if `low` is
    /// not greater than the time between heartbeats.
    #[track_caller]
    pub fn timeouts(mut self, low: f64, high: f64) -> Self {
        assert!(
            low > 0.0 && low <= high && high.is_finite(),
            "Raft::timeouts: the range must consist of two positive numbers, the lower one first, \
             in milliseconds, but it is from {low} to {high}; use 150 and 300, for example"
        );
        self.settings.timeouts = (low, high);
        self
    }

    /// Sets the time between the leader's heartbeats, in milliseconds (default: 50).
    ///
    /// # Panics
    /// If the time is not a positive number.
    #[track_caller]
    pub fn heartbeat(mut self, time: f64) -> Self {
        self.settings.heartbeat = positive("Raft::heartbeat", "time between heartbeats", time);
        self
    }

    /// Adds the pre-vote phase: before a node stands for election, it asks the others whether they
    /// would vote for it. Nodes that hear from a leader refuse, so a node that was isolated does
    /// not depose the leader when it returns (Ongaro 2014, section 9.6).
    pub fn pre_vote(mut self) -> Self {
        self.settings.pre_vote = true;
        self
    }

    /// Lets the leader answer reads from its store instead of through the log. It first confirms by
    /// a round of heartbeats that it is still the leader (Ongaro 2014, section 6.4).
    pub fn confirmed_reads(mut self) -> Self {
        self.settings.reads = Reads::Confirmed;
        self
    }

    /// Lets the leader answer reads from its store without asking anybody while it holds a lease.
    ///
    /// A lease begins when the leader sends a heartbeat that a majority answers, and lasts for the
    /// lowest election timeout divided by `drift_bound`. This is safe if no clock runs more than
    /// `drift_bound` times as fast as another one (Ongaro 2014, section 6.4.1). Without a valid
    /// lease the leader confirms its reads as with [`Raft::confirmed_reads`]. Nodes that hear from
    /// a leader do not vote.
    ///
    /// # Panics
    /// If the bound is not a number of at least 1.
    #[track_caller]
    pub fn leases(mut self, drift_bound: f64) -> Self {
        assert!(
            drift_bound >= 1.0 && drift_bound.is_finite(),
            "Raft::leases: the bound on the ratio of two clocks' speeds must be at least 1, but it \
             is {drift_bound}; use 1.01 for a difference of 1 %"
        );
        self.settings.reads = Reads::Leased(drift_bound);
        self
    }

    /// Compacts the log: after every `every` executed entries a node makes a snapshot, and deletes
    /// the entries up to the previous one. A node that is missing deleted entries receives the
    /// snapshot (Ongaro 2014, chapter 5).
    ///
    /// # Panics
    /// If `every` is 0.
    #[track_caller]
    pub fn snapshots(mut self, every: usize) -> Self {
        assert!(
            every >= 1,
            "Raft::snapshots: there must be at least 1 entry between snapshots, but the number is \
             0; use 100, for example"
        );
        self.settings.snapshot_every = Some(every as u64);
        self
    }

    /// Keeps the log, the term and the vote on the node's disk, and not in stable storage. A crash then loses
    /// what has not been synced, and each sync takes the time of `Scenario::disk`.
    ///
    /// The node writes in batches, as etcd does: all entries that arrive during one sync share the next. A leader
    /// writes a batch while its followers do, and a follower acknowledges a batch when its sync has ended.
    ///
    /// ```
    /// # use pillars_core::sim::Distribution;
    /// # use pillars_protocol::tools::{actor::System, cluster::Scenario};
    /// # use pillars_stores::raft::Raft;
    /// let busy = Scenario::nodes(3).clients(30).think(0.0).disk(Distribution::deterministic(10.0));
    /// let raft = System::of(3, |node| Raft::new(node).led_by(0).on_disk());
    /// // The run lasts for a second, in which a disk does 100 syncs.
    /// assert!(raft.outcome(&busy, 0).history.len() > 500);
    /// ```
    pub fn on_disk(mut self) -> Self {
        self.settings.has_disk = true;
        self
    }

    /// Sets the most entries that a message can carry (default: 100).
    ///
    /// # Panics
    /// If the number is 0.
    #[track_caller]
    pub fn batch(mut self, most: usize) -> Self {
        assert!(
            most >= 1,
            "Raft::batch: a message must be able to carry at least 1 entry, but the limit is 0"
        );
        self.settings.batch = most;
        self
    }

    /// Lets a new leader begin its term without an entry of its own. Entries from earlier terms are
    /// then not committed until a client sends a command, and reads that do not go through the log
    /// wait too.
    pub fn without_first_entry(mut self) -> Self {
        self.settings.begins_with_nothing = false;
        self
    }

    /// Makes this node the first leader: it stands for election as soon as it starts.
    pub fn led_by(mut self, node: usize) -> Self {
        self.settings.first_leader = Some(node);
        self
    }

    /// Sets the initial members. The other nodes do not vote until [`Raft::change_members`] adds
    /// them. By default all nodes are members.
    ///
    /// # Panics
    /// If there are no nodes, or one has a number above 63. The simulation panics if there is no
    /// node with this number.
    #[track_caller]
    pub fn members_at_first(mut self, nodes: &[usize]) -> Self {
        self.settings.voters = Some(named("Raft::members_at_first", nodes));
        self
    }

    /// Changes the members of the cluster to `nodes` at the time `at`, in milliseconds by the
    /// leader's clock.
    ///
    /// The leader uses joint consensus, in which both the old and the new members must agree
    /// (Ongaro 2014, section 4.3). Nodes that hear from a leader do not vote, so that removed nodes
    /// cannot disturb it.
    ///
    /// # Panics
    /// If the time is negative or not a number, there are no nodes, or one has a number above 63.
    /// The simulation panics if there is no node with this number.
    #[track_caller]
    pub fn change_members(mut self, at: f64, nodes: &[usize]) -> Self {
        assert!(
            at >= 0.0 && at.is_finite(),
            "Raft::change_members: the time must be a number of at least 0, in milliseconds, but \
             it is {at}"
        );
        self.settings.plan.push((at, named("Raft::change_members", nodes)));
        self
    }
}

#[track_caller]
fn named(place: &str, nodes: &[usize]) -> Nodes {
    assert!(!nodes.is_empty(), "{place}: there must be at least 1 member, as in &[0, 1, 2]");
    if let Some(node) = nodes.iter().find(|node| **node >= Nodes::MOST) {
        panic!("{place}: nodes are numbered from 0 to {}, but one is {node}", Nodes::MOST - 1);
    }
    Nodes::of(nodes)
}
