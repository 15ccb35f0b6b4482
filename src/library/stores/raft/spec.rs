//! A specification of Raft that is small enough for an exhaustive search: a few nodes, terms and
//! entries, in every possible order (Ongaro 2014, section 3 and appendix B).
//!
//! When a node takes an entry from a leader or a request from a candidate, it reads the sender's
//! current state, so a message under way is a step that has not happened yet. An answer that a
//! leader could receive is received immediately. Every run of this model is therefore a run of the
//! protocol, but without outdated messages; the simulated cluster covers those.

use pillars_protocol::tools::model_check::{Condition, Happening, Model, explored_here};

/// The most nodes, terms, and entries of a log.
const MOST: usize = 5;
const TERMS: usize = 6;
const ENTRIES: usize = 4;

/// A typical bug in implementations of Raft. Each one breaks a property, but only in some runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RaftFlaw {
    /// A leader considers an entry committed as soon as a majority has it, even if it is from an
    /// earlier term (figure 3.7).
    CountsEarlierTerms,
    /// One node fewer than a majority is enough.
    ShortQuorum,
    /// A node forgets its term and its vote in a crash (section 3.8).
    ForgetsVotes,
    /// A node votes for the first candidate of a term, even if that candidate's log is behind its
    /// own (section 3.6.1).
    VotesForAnyLog,
}

impl RaftFlaw {
    /// All bugs.
    pub const ALL: [Self; 4] =
        [Self::CountsEarlierTerms, Self::ShortQuorum, Self::ForgetsVotes, Self::VotesForAnyLog];
}

/// The specification of Raft, as a model for a `ModelChecker` through all possible runs.
///
/// ```
/// # use pillars_protocol::tools::model_check::ModelChecker;
/// # use pillars_stores::raft::*;
/// let spec = RaftSpec::new(3, 2, 1); // nodes, terms, entries
/// assert!(ModelChecker::of(&spec).run().holds());
/// let broken = ModelChecker::of(&spec.flaw(RaftFlaw::ForgetsVotes)).run().holds();
/// assert!(!broken);
/// ```
#[derive(Clone, Debug)]
pub struct RaftSpec {
    nodes: usize,
    terms: u8,
    entries: u8,
    flaw: Option<RaftFlaw>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Role {
    #[default]
    Follower,
    /// A candidate, with the nodes that have voted for it as a bit set.
    Candidate(u8),
    Leader,
}

/// A node: its term, whether it has voted in it, its role, and the terms of its entries.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Node {
    term: u8,
    voted: bool,
    role: Role,
    log: [u8; ENTRIES],
    len: u8,
}

/// A state of [`RaftSpec`]: the nodes, and what is remembered of the past to check the properties.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct RaftState {
    nodes: [Node; MOST],
    /// For each term, the nodes that have led in it, as a bit set.
    led: [u8; TERMS + 1],
    /// For each place in the log, the term of the entry that was first committed there and the term
    /// in which this happened, or 0.
    committed: [(u8, u8); ENTRIES],
    /// Whether two different entries were committed in the same place.
    differs: bool,
}

/// A step of [`RaftSpec`]. Nodes are numbered from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RaftAction {
    /// The election timeout of this node expires: it becomes a candidate in the next term.
    Stands(usize),
    /// A node votes: voter, candidate.
    Votes(usize, usize),
    /// This candidate has enough votes and becomes the leader.
    Leads(usize),
    /// This leader receives an entry from a client.
    Writes(usize),
    /// A node copies the first entry that it is missing, and deletes entries that conflict with it:
    /// node, leader.
    Copies(usize, usize),
    /// A node learns of a later term: node, leader or candidate.
    Learns(usize, usize),
    /// A leader commits the beginning of its log: leader, number of entries.
    Commits(usize, usize),
    /// This node crashes and restarts with what is on its disk.
    Restarts(usize),
}

impl Node {
    fn entries(&self) -> &[u8] {
        &self.log[..usize::from(self.len)]
    }

    /// The term of the last entry and the length, by which logs are compared in an election
    /// (section 3.6.1).
    fn last(&self) -> (u8, u8) {
        (self.entries().last().copied().unwrap_or(0), self.len)
    }

    /// On learning of a later term, a node becomes a follower that has not voted yet.
    fn learns(&mut self, term: u8) {
        if self.term < term {
            (self.term, self.voted, self.role) = (term, false, Role::Follower);
        }
    }

    fn push(&mut self, term: u8) {
        self.log[usize::from(self.len)] = term;
        self.len += 1;
    }

    fn cut(&mut self, len: usize) {
        self.log[len..].fill(0);
        self.len = len as u8;
    }

    /// The length of the common prefix of the two logs.
    fn agrees(&self, other: &Self) -> usize {
        let both = self.entries().iter().zip(other.entries());
        both.take_while(|(ours, theirs)| ours == theirs).count()
    }
}

impl RaftState {
    /// Returns whether there is a leader.
    pub fn has_leader(&self) -> bool {
        self.nodes.iter().any(|node| node.role == Role::Leader)
    }

    /// Returns the number of entries that have been committed.
    pub fn committed(&self) -> usize {
        self.committed.iter().filter(|(entry, _)| *entry > 0).count()
    }

    /// Returns whether at most one node has led in each term: election safety (section 3.4).
    pub fn has_one_leader_a_term(&self) -> bool {
        self.led.iter().all(|nodes| nodes.count_ones() <= 1)
    }

    /// Returns whether logs that have the same entry in one place are equal up to there: log
    /// matching (section 3.5).
    pub fn has_matching_logs(&self) -> bool {
        self.nodes.iter().enumerate().all(|(number, node)| {
            self.nodes[..number].iter().all(|other| {
                let agree = node.agrees(other);
                let beyond = node.entries().iter().zip(other.entries()).skip(agree);
                beyond.into_iter().all(|(ours, theirs)| ours != theirs)
            })
        })
    }

    /// Returns whether every leader has all entries that were committed in earlier terms: leader
    /// completeness (section 3.6.3).
    pub fn has_complete_leaders(&self) -> bool {
        let leaders = self.nodes.iter().filter(|node| node.role == Role::Leader);
        leaders.into_iter().all(|leader| {
            let earlier = self.committed.iter().enumerate();
            let mut earlier = earlier.filter(|(_, (entry, by))| *entry > 0 && *by < leader.term);
            earlier.all(|(place, (entry, _))| leader.entries().get(place) == Some(entry))
        })
    }
}

impl RaftSpec {
    /// Creates the specification with `nodes` nodes, terms from 1 to `terms`, and logs of up to
    /// `entries` entries.
    ///
    /// # Panics
    /// If one of the numbers is 0, or there are more than 5 nodes, 6 terms or 4 entries.
    #[track_caller]
    pub fn new(nodes: usize, terms: usize, entries: usize) -> Self {
        assert!(
            (1..=MOST).contains(&nodes)
                && (1..=TERMS).contains(&terms)
                && (1..=ENTRIES).contains(&entries),
            "RaftSpec::new: there must be from 1 to {MOST} nodes, from 1 to {TERMS} terms and from \
             1 to {ENTRIES} entries, but there are {nodes} nodes, {terms} terms and {entries} \
             entries; with more, a search would take too long"
        );
        Self { nodes, terms: terms as u8, entries: entries as u8, flaw: None }
    }

    /// Adds a bug to the specification.
    pub fn flaw(self, flaw: RaftFlaw) -> Self {
        Self { flaw: Some(flaw), ..self }
    }

    fn quorum(&self) -> usize {
        let short = usize::from(self.flaw == Some(RaftFlaw::ShortQuorum));
        (self.nodes / 2 + 1 - short).max(1)
    }

    fn others(&self, node: usize) -> impl Iterator<Item = usize> + use<> {
        (0..self.nodes).filter(move |other| *other != node)
    }

    fn steps_of(&self, state: &RaftState, at: usize, steps: &mut Vec<(RaftAction, RaftState)>) {
        let node = &state.nodes[at];
        let mut step = |action, change: &dyn Fn(&mut RaftState)| {
            let mut next = *state;
            change(&mut next);
            steps.push((action, next));
        };
        if node.role != Role::Leader && node.term < self.terms {
            step(RaftAction::Stands(at), &|next| {
                let node = &mut next.nodes[at];
                node.term += 1;
                (node.voted, node.role) = (true, Role::Candidate(1 << at));
            });
        }
        if let Role::Candidate(votes) = node.role
            && votes.count_ones() as usize >= self.quorum()
        {
            step(RaftAction::Leads(at), &|next| {
                next.nodes[at].role = Role::Leader;
                next.led[usize::from(node.term)] |= 1 << at;
            });
        }
        if node.role == Role::Leader && node.len < self.entries {
            step(RaftAction::Writes(at), &|next| next.nodes[at].push(node.term));
        }
        for count in self.committable(state, at) {
            step(RaftAction::Commits(at, count), &|next| {
                for place in 0..count {
                    let (entry, ours) = (&mut next.committed[place], node.log[place]);
                    match entry.0 {
                        0 => *entry = (ours, node.term),
                        first => next.differs |= first != ours,
                    }
                }
            });
        }
        let forgets = self.flaw == Some(RaftFlaw::ForgetsVotes) && node.term > 0;
        if node.role != Role::Follower || forgets {
            step(RaftAction::Restarts(at), &|next| {
                let node = &mut next.nodes[at];
                node.role = Role::Follower;
                if forgets {
                    (node.term, node.voted) = (0, false);
                }
            });
        }
        for from in self.others(at).filter(|from| state.nodes[*from].role != Role::Follower) {
            let other = state.nodes[from];
            if node.term > other.term {
                continue;
            }
            let mut heard = *node;
            heard.learns(other.term);
            if heard.term > node.term {
                step(RaftAction::Learns(at, from), &|next| next.nodes[at] = heard);
            }
            if other.role == Role::Leader {
                let agree = node.agrees(&other);
                if agree < other.entries().len() && node.role != Role::Leader {
                    let mut copy = heard;
                    copy.role = Role::Follower;
                    copy.cut(agree);
                    copy.push(other.log[agree]);
                    step(RaftAction::Copies(at, from), &|next| next.nodes[at] = copy);
                }
                continue;
            }
            let is_behind = other.last() < node.last();
            if !heard.voted && (!is_behind || self.flaw == Some(RaftFlaw::VotesForAnyLog)) {
                heard.voted = true;
                step(RaftAction::Votes(at, from), &|next| {
                    next.nodes[at] = heard;
                    if let Role::Candidate(votes) = &mut next.nodes[from].role {
                        *votes |= 1 << at;
                    }
                });
            }
        }
    }

    /// The numbers of entries that this leader can newly commit.
    fn committable(&self, state: &RaftState, at: usize) -> impl Iterator<Item = usize> {
        let node = state.nodes[at];
        let longest = if node.role == Role::Leader { usize::from(node.len) } else { 0 };
        (1..=longest).filter(move |count| {
            let is_news = |place: usize| {
                let (entry, _) = state.committed[place];
                entry == 0 || entry != node.log[place] && !state.differs
            };
            let is_old = node.log[count - 1] < node.term;
            let has = |other: &usize| {
                let other = &state.nodes[*other];
                other.term == node.term && other.agrees(&node) >= *count
            };
            (0..*count).any(is_news)
                && (!is_old || self.flaw == Some(RaftFlaw::CountsEarlierTerms))
                && (0..self.nodes).filter(has).count() >= self.quorum()
        })
    }
}

impl Model for RaftSpec {
    type State = RaftState;
    type Action = RaftAction;

    explored_here!();

    fn initial(&self) -> Vec<RaftState> {
        vec![RaftState {
            nodes: [Node::default(); MOST],
            led: [0; TERMS + 1],
            committed: [(0, 0); ENTRIES],
            differs: false,
        }]
    }

    fn steps(&self, state: &RaftState, steps: &mut Vec<(RaftAction, RaftState)>) {
        (0..self.nodes).for_each(|node| self.steps_of(state, node, steps));
    }

    fn conditions(&self) -> Vec<Condition<'_, RaftState>> {
        vec![
            Condition::always("election safety", RaftState::has_one_leader_a_term),
            Condition::always("log matching", RaftState::has_matching_logs),
            Condition::always("leader completeness", RaftState::has_complete_leaders),
            Condition::always("state-machine safety", |state: &RaftState| !state.differs),
        ]
    }

    fn processes(&self) -> Vec<String> {
        (0..self.nodes).map(|node| format!("node {node}")).collect()
    }

    fn happening(&self, before: &RaftState, action: &RaftAction, after: &RaftState) -> Happening {
        let term = |node: usize| after.nodes[node].term;
        let ask = |node: usize| format!("vote for {node} in {}?", term(node));
        let vote = |node: usize| format!("vote in {}", term(node));
        let of = |process: usize| Happening { process, ..Happening::default() };
        match *action {
            RaftAction::Stands(node) => {
                let sent = self.others(node).map(|other| (other, ask(node))).collect();
                Happening { label: format!("stands in {}", term(node)), sent, ..of(node) }
            }
            RaftAction::Votes(node, whom) => Happening {
                received: Some((whom, ask(whom))),
                sent: vec![(whom, vote(whom))],
                ..of(node)
            },
            RaftAction::Leads(node) => {
                let Role::Candidate(votes) = before.nodes[node].role else { return of(node) };
                let from = self.others(node).filter(|other| votes & 1 << other != 0);
                Happening {
                    label: format!("leads in {}", term(node)),
                    also: from.map(|other| (other, vote(node))).collect(),
                    ..of(node)
                }
            }
            RaftAction::Writes(node) => {
                let place = after.nodes[node].len;
                Happening { label: format!("entry {place} of {}", term(node)), ..of(node) }
            }
            RaftAction::Copies(node, from) => {
                let (place, entry) = (after.nodes[node].len, after.nodes[node].last().0);
                let just_sent = Some((from, format!("entry {place} of {entry}")));
                Happening { just_sent, ..of(node) }
            }
            RaftAction::Learns(node, from) => {
                Happening { just_sent: Some((from, format!("term {}", term(from)))), ..of(node) }
            }
            RaftAction::Commits(node, count) => {
                let label = format!("entry {count} committed");
                Happening { label, is_marked: true, ..of(node) }
            }
            RaftAction::Restarts(node) => {
                Happening { label: "back from a crash".to_owned(), ..of(node) }
            }
        }
    }
}
