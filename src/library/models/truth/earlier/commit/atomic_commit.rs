//! Two-phase commit (Gray, 1978) and three-phase commit (Skeen, 1981) message by message, with the
//! termination protocol by which participants continue without their coordinator (Skeen 1981,
//! section 6; Bernstein, Hadzilacos and Goodman 1987, sections 7.4 and 7.5).

use super::node::{CommitMessage, CommitNode, Stage, Told};
use pillars_tools::model_check::{
    Condition, Envelope, GlobalOf, Protocol, Sends, network_explored_here,
};

/// Two-phase or three-phase commit as a protocol for a `Network`, in which a `ModelChecker` can try
/// every order of messages and failures.
///
/// Node 0 is the coordinator, the others are participants, which vote yes unless
/// [`AtomicCommit::refuses`] says otherwise. Failures are detected perfectly: a participant learns
/// that a node is unreachable only if this is true, and only after it has received all of that
/// node's messages. If all nodes before it are unreachable, a participant takes over, asks the
/// nodes that it can reach how far they have got, and decides if it can.
///
/// ```
/// # use pillars_tools::model_check::ModelChecker;
/// # use pillars_truth::commit::AtomicCommit;
/// use pillars_tools::model_check::Network as Messages;
/// // If the coordinator crashes, two-phase commit can leave participants in doubt.
/// let in_doubt = |protocol| {
///     let network = Messages::of(protocol).crashes(1);
///     !ModelChecker::of(&network).at_end("all decide", AtomicCommit::nobody_in_doubt).run().holds()
/// };
/// assert!(in_doubt(AtomicCommit::two(2)) && !in_doubt(AtomicCommit::three(2)));
/// ```
///
/// An earlier model, succeeded by the protocol that chapter 7e writes.
#[derive(Clone, Copy, Debug)]
pub struct AtomicCommit {
    participants: usize,
    is_three: bool,
    refuses: Option<usize>,
    guesses: bool,
}

type Node = CommitNode;
type Outgoing = Sends<CommitMessage>;

impl AtomicCommit {
    /// Creates two-phase commit with this number of participants.
    ///
    /// # Panics
    /// If there are no participants, or more than 6.
    #[track_caller]
    pub fn two(participants: usize) -> Self {
        Self::new("AtomicCommit::two", participants, false)
    }

    /// Creates three-phase commit with this number of participants.
    ///
    /// # Panics
    /// If there are no participants, or more than 6.
    #[track_caller]
    pub fn three(participants: usize) -> Self {
        Self::new("AtomicCommit::three", participants, true)
    }

    #[track_caller]
    fn new(place: &str, participants: usize, is_three: bool) -> Self {
        assert!(
            (1..=6).contains(&participants),
            "{place}: there must be from 1 to 6 participants, but there are {participants}; with \
             more, a search would take too long"
        );
        Self { participants, is_three, refuses: None, guesses: false }
    }

    /// Lets a participant vote no. Participants are numbered from 1.
    ///
    /// # Panics
    /// If there is no participant with this number.
    #[track_caller]
    pub fn refuses(self, participant: usize) -> Self {
        assert!(
            (1..=self.participants).contains(&participant),
            "AtomicCommit::refuses: participants are numbered from 1 to {}, so there is no participant \
             {participant}",
            self.participants
        );
        Self { refuses: Some(participant), ..self }
    }

    /// Breaks two-phase commit: a participant that has taken over aborts if it finds no node that
    /// has decided, instead of waiting.
    pub fn guesses(self) -> Self {
        Self { guesses: true, ..self }
    }

    /// Returns whether the outcome is atomic in this state: no node has committed while another one
    /// has aborted, crashed nodes included.
    pub fn is_atomic(state: &GlobalOf<Self>) -> bool {
        let some = |stage: Stage| state.nodes.iter().any(|node| node.stage == stage);
        !(some(Stage::Committed) && some(Stage::Aborted))
    }

    /// Returns whether every node that has not crashed has committed or aborted. Use it as a
    /// condition for `ModelChecker::at_end`.
    pub fn nobody_in_doubt(state: &GlobalOf<Self>) -> bool {
        let mut nodes = state.nodes.iter().zip(&state.down);
        nodes.all(|(node, down)| *down || node.stage.is_decided())
    }

    fn others(&self, node: &Node, me: usize) -> impl Iterator<Item = usize> {
        let gone = node.gone;
        (0..=self.participants).filter(move |it| *it != me && gone & 1 << it == 0)
    }

    fn decides(&self, node: &mut Node, me: usize, commits: bool, sends: &mut Outgoing) {
        node.stage = if commits { Stage::Committed } else { Stage::Aborted };
        (node.awaits, node.is_second) = (0, false);
        if node.leader == me {
            let message = if commits { CommitMessage::Commit } else { CommitMessage::Abort };
            sends.to_each(self.others(node, me), message);
        } else {
            // A participant that has taken over may be waiting for this.
            sends.send(node.leader, CommitMessage::Tell(node.stage));
        }
        node.told = Told::default();
    }

    /// Continues the protocol when the leader has received everything that it waited for.
    fn goes_on(&self, node: &mut Node, me: usize, sends: &mut Outgoing) {
        if node.leader != me || node.awaits != 0 || node.stage.is_decided() {
            return;
        }
        if me == 0 {
            match node.stage {
                Stage::Prepared if self.is_three => self.pre_commits(node, me, sends),
                _ => self.decides(node, me, true, sends),
            }
            return;
        }
        let all_in_doubt = node.stage == Stage::Prepared && !node.told.pre_committed;
        if node.told.committed || node.told.aborted {
            self.decides(node, me, node.told.committed, sends);
        } else if node.is_second {
            self.decides(node, me, true, sends);
        } else if !all_in_doubt {
            self.pre_commits(node, me, sends);
        } else if self.is_three || self.guesses {
            self.decides(node, me, false, sends);
        }
    }

    fn pre_commits(&self, node: &mut Node, me: usize, sends: &mut Outgoing) {
        (node.stage, node.is_second) = (Stage::PreCommitted, true);
        let to: Vec<usize> = self.others(node, me).filter(|it| *it > me).collect();
        node.awaits = to.iter().fold(0, |bits, it| bits | 1 << it);
        sends.to_each(to, CommitMessage::PreCommit);
        self.goes_on(node, me, sends);
    }

    fn takes_over(&self, node: &mut Node, me: usize, sends: &mut Outgoing) {
        node.leader = me;
        if node.stage == Stage::Working {
            return self.decides(node, me, false, sends);
        }
        let to: Vec<usize> = self.others(node, me).filter(|it| *it > me).collect();
        node.awaits = to.iter().fold(0, |bits, it| bits | 1 << it);
        sends.to_each(to, CommitMessage::Ask);
        self.goes_on(node, me, sends);
    }
}

impl Protocol for AtomicCommit {
    type Node = CommitNode;
    type Message = CommitMessage;
    type Seen = ();

    network_explored_here!();

    fn nodes(&self) -> usize {
        self.participants + 1
    }

    fn start(&self, node: usize, sends: &mut Outgoing) -> Node {
        let (mut stage, mut awaits) = (Stage::Working, 0);
        if node == 0 {
            stage = Stage::Prepared;
            sends.to_each(1..=self.participants, CommitMessage::Prepare);
            awaits = (1..=self.participants).fold(0, |bits, it| bits | 1 << it);
        }
        Node { stage, gone: 0, leader: 0, awaits, is_second: false, told: Told::default() }
    }

    fn receive(
        &self,
        me: usize,
        state: &Node,
        envelope: &Envelope<CommitMessage>,
        sends: &mut Outgoing,
    ) -> Option<Node> {
        let mut node = state.clone();
        let (from, bit) = (envelope.from, 1u8 << envelope.from);
        let is_leading = node.leader == me && node.awaits & bit != 0;
        let is_open = !node.stage.is_decided();
        match envelope.message {
            // The request waits until there is a decision.
            CommitMessage::Help if is_open => return None,
            CommitMessage::Help => {
                let commits = node.stage == Stage::Committed;
                sends
                    .send(from, if commits { CommitMessage::Commit } else { CommitMessage::Abort });
            }
            CommitMessage::Prepare if node.stage == Stage::Working && node.leader == from => {
                if self.refuses == Some(me) {
                    node.stage = Stage::Aborted;
                    sends.send(from, CommitMessage::No);
                } else {
                    node.stage = Stage::Prepared;
                    sends.send(from, CommitMessage::Yes);
                }
            }
            CommitMessage::Yes if is_leading && is_open => {
                node.awaits &= !bit;
                self.goes_on(&mut node, me, sends);
            }
            CommitMessage::No if is_leading && is_open => {
                self.decides(&mut node, me, false, sends);
            }
            CommitMessage::PreCommit if node.leader == from && is_open => {
                node.stage = Stage::PreCommitted;
                sends.send(from, CommitMessage::Acknowledge);
            }
            CommitMessage::Acknowledge if is_leading && node.is_second => {
                node.awaits &= !bit;
                self.goes_on(&mut node, me, sends);
            }
            CommitMessage::Commit if is_open => {
                node.leader = if node.leader == me { me } else { node.leader.max(from) };
                self.is_told(&mut node, me, from, true, sends);
            }
            CommitMessage::Abort if is_open => {
                node.leader = if node.leader == me { me } else { node.leader.max(from) };
                self.is_told(&mut node, me, from, false, sends);
            }
            CommitMessage::Ask if from > node.leader || node.leader == 0 => {
                node.leader = from;
                if node.stage == Stage::Working {
                    node.stage = Stage::Aborted;
                }
                sends.send(from, CommitMessage::Tell(node.stage));
            }
            CommitMessage::Tell(stage) if node.leader == me && is_open => {
                match stage {
                    Stage::Committed => node.told.committed = true,
                    Stage::Aborted => node.told.aborted = true,
                    Stage::PreCommitted => node.told.pre_committed = true,
                    Stage::Working | Stage::Prepared => {}
                }
                // A decision settles the matter, even if other answers are missing.
                node.awaits = if stage.is_decided() { 0 } else { node.awaits & !bit };
                self.goes_on(&mut node, me, sends);
            }
            _ => {}
        }
        Some(node)
    }

    fn lost(&self, me: usize, state: &Node, other: usize, sends: &mut Outgoing) -> Option<Node> {
        let bit = 1u8 << other;
        if state.gone & bit != 0 || state.stage.is_decided() {
            return None;
        }
        let mut node = state.clone();
        node.gone |= bit;
        if node.leader == me {
            let is_unheard = node.awaits & bit != 0;
            node.awaits &= !bit;
            if me == 0 && node.stage == Stage::Prepared && is_unheard {
                // The missing vote will never arrive.
                self.decides(&mut node, me, false, sends);
            } else if is_unheard {
                self.goes_on(&mut node, me, sends);
            }
        } else if let Some(next) = (0..=me).find(|it| node.gone & 1 << it == 0)
            && other < next
        {
            // All nodes before the next in line are unreachable.
            if next == me {
                self.takes_over(&mut node, me, sends);
            } else {
                sends.send(next, CommitMessage::Help);
            }
        }
        Some(node)
    }

    fn conditions(&self) -> Vec<Condition<'_, GlobalOf<Self>>> {
        vec![Condition::always("atomic", Self::is_atomic)]
    }

    fn name(&self, node: usize) -> String {
        if node == 0 { "coordinator".to_owned() } else { format!("participant {node}") }
    }

    fn label(&self, node: &Node) -> String {
        match node.stage {
            Stage::Working => "working",
            Stage::Prepared => "in doubt",
            Stage::PreCommitted => "pre-committed",
            Stage::Committed => "committed",
            Stage::Aborted => "aborted",
        }
        .to_owned()
    }

    fn message_label(&self, message: &CommitMessage) -> String {
        match message {
            CommitMessage::Tell(stage) => format!("{stage:?}").to_lowercase(),
            CommitMessage::PreCommit => "pre-commit".to_owned(),
            other => format!("{other:?}").to_lowercase(),
        }
    }
}

impl AtomicCommit {
    /// A node learns the decision from another one.
    fn is_told(
        &self,
        node: &mut Node,
        me: usize,
        from: usize,
        commits: bool,
        sends: &mut Outgoing,
    ) {
        if node.leader == from {
            node.stage = if commits { Stage::Committed } else { Stage::Aborted };
            (node.awaits, node.is_second, node.told) = (0, false, Told::default());
        } else {
            self.decides(node, me, commits, sends);
        }
    }
}
