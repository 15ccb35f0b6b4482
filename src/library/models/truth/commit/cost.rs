//! The cost of a commit without failures: messages, delays and disk writes, counted on a run of the
//! protocol in which every message takes one unit of time.

use std::collections::BTreeSet;

/// The most resource managers.
const MOST: usize = 10;

/// The cost of committing one transaction if nothing fails.
///
/// The participants are called resource managers. The first one prepares and asks for the commit;
/// the others are then asked to prepare.
///
/// ```
/// # use pillars_truth::commit::CommitCost;
/// // 5 resource managers: Paxos commit that tolerates one failure needs more messages.
/// assert_eq!(CommitCost::two_phase(5).messages, 14);
/// assert_eq!(CommitCost::paxos(5, 1).messages, 20);
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CommitCost {
    /// The number of messages between machines. What a process sends to the same machine at the
    /// same time counts as one message.
    pub messages: usize,
    /// The length of the longest chain of messages until the last resource manager knows the
    /// outcome.
    pub delays: usize,
    /// The number of writes that must be on disk before a message is sent.
    pub writes: usize,
    /// The length of the longest chain of such writes.
    pub write_delays: usize,
}

/// Which actors take part, and who tells whom the outcome.
#[derive(Clone, Copy, Debug)]
struct Protocol {
    rms: usize,
    /// The number of acceptors that take part, which is one more than may fail. The first one is
    /// also the leader.
    acceptors: usize,
    tells_rms: bool,
    is_together: bool,
}

/// An actor: a resource manager or an acceptor, by its number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Actor {
    Rm(usize),
    Acceptor(usize),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Message {
    Begin,
    Prepare,
    /// The vote of one resource manager.
    Prepared,
    /// The vote of one acceptor on all resource managers.
    Accepted,
    Commit,
}

/// A message under way: sender, receiver, content, and the number of writes that preceded it.
type Sent = (Actor, Actor, Message, usize);

/// What an actor has received.
#[derive(Clone, Copy, Debug, Default)]
struct Inbox {
    prepared: usize,
    accepted: usize,
    /// The greatest number of writes in any chain that led to a received message, and in any chain
    /// that led to a vote.
    writes: usize,
    votes: usize,
    has_prepared: bool,
    knows: bool,
}

impl CommitCost {
    /// Returns the cost of two-phase commit with `rms` resource managers and a coordinator on a
    /// machine of its own. It is the same as Paxos commit with one acceptor.
    ///
    /// # Panics
    /// If there are no resource managers, or more than 10.
    #[track_caller]
    pub fn two_phase(rms: usize) -> Self {
        Self::of("CommitCost::two_phase", rms, 0, false, false)
    }

    /// Returns the cost of two-phase commit with the coordinator on the machine of the first of
    /// `rms` resource managers.
    ///
    /// # Panics
    /// If there are no resource managers, or more than 10.
    #[track_caller]
    pub fn two_phase_together(rms: usize) -> Self {
        Self::of("CommitCost::two_phase_together", rms, 0, false, true)
    }

    /// Returns the cost of Paxos commit with `rms` resource managers that tolerates the failure of
    /// `failures` acceptors.
    ///
    /// It has `2 failures + 1` acceptors, but uses only `failures + 1` as long as nothing fails.
    /// The leader is on the machine of the first acceptor.
    ///
    /// # Panics
    /// If there are no resource managers, or more than 10, or `failures` is not below their number.
    ///
    /// ```
    /// # use pillars_truth::commit::CommitCost;
    /// let cost = CommitCost::paxos(5, 1);
    /// assert_eq!((cost.messages, cost.delays), (20, 5));
    /// ```
    #[track_caller]
    pub fn paxos(rms: usize, failures: usize) -> Self {
        Self::of("CommitCost::paxos", rms, failures, false, false)
    }

    /// Returns the cost of Paxos commit with each acceptor on the machine of a resource manager.
    ///
    /// # Panics
    /// As [`CommitCost::paxos`].
    #[track_caller]
    pub fn paxos_together(rms: usize, failures: usize) -> Self {
        Self::of("CommitCost::paxos_together", rms, failures, false, true)
    }

    /// Returns the cost of Faster Paxos commit, in which the acceptors inform the resource managers
    /// directly instead of through the leader. This saves a message delay, but takes more messages.
    ///
    /// # Panics
    /// As [`CommitCost::paxos`].
    #[track_caller]
    pub fn faster_paxos(rms: usize, failures: usize) -> Self {
        Self::of("CommitCost::faster_paxos", rms, failures, true, false)
    }

    /// Returns the cost of Faster Paxos commit with each acceptor on the machine of a resource
    /// manager.
    ///
    /// # Panics
    /// As [`CommitCost::paxos`].
    #[track_caller]
    pub fn faster_paxos_together(rms: usize, failures: usize) -> Self {
        Self::of("CommitCost::faster_paxos_together", rms, failures, true, true)
    }

    #[track_caller]
    fn of(place: &str, rms: usize, failures: usize, tells_rms: bool, is_together: bool) -> Self {
        assert!(
            (1..=MOST).contains(&rms),
            "{place}: there must be from 1 to {MOST} resource managers, but there are {rms}"
        );
        assert!(
            failures < rms,
            "{place}: tolerating {failures} failures takes {} acceptors, but there are only {rms} \
             resource managers; tolerate fewer failures",
            failures + 1
        );
        Protocol { rms, acceptors: failures + 1, tells_rms, is_together }.run()
    }
}

impl Protocol {
    /// The machine on which an actor runs.
    fn machine(&self, actor: Actor) -> usize {
        match actor {
            Actor::Rm(rm) => rm,
            Actor::Acceptor(acceptor) if self.is_together => acceptor,
            Actor::Acceptor(acceptor) => self.rms + acceptor,
        }
    }

    fn at(&self, actor: Actor) -> usize {
        match actor {
            Actor::Rm(rm) => rm,
            Actor::Acceptor(acceptor) => self.rms + acceptor,
        }
    }

    /// Lets a resource manager prepare, which takes a write to disk, and inform the acceptors.
    /// Returns the number of writes.
    fn prepares(&self, rm: usize, inbox: &mut Inbox, sent: &mut Vec<Sent>) -> usize {
        if std::mem::replace(&mut inbox.has_prepared, true) {
            return 0;
        }
        let writes = inbox.writes + 1;
        let tells = |to| (Actor::Rm(rm), Actor::Acceptor(to), Message::Prepared, writes);
        sent.extend((0..self.acceptors).map(tells));
        1
    }

    /// Processes a message, and returns the number of writes that this takes.
    fn receives(
        &self,
        (_, to, message, writes): Sent,
        inbox: &mut Inbox,
        sent: &mut Vec<Sent>,
    ) -> usize {
        inbox.writes = inbox.writes.max(writes);
        let leader = Actor::Acceptor(0);
        match (to, message) {
            (_, Message::Begin) => {
                let asks = |rm| (leader, Actor::Rm(rm), Message::Prepare, writes);
                sent.extend((1..self.rms).map(asks));
                0
            }
            (Actor::Rm(rm), Message::Prepare) => self.prepares(rm, inbox, sent),
            (Actor::Acceptor(acceptor), Message::Prepared) => {
                inbox.prepared += 1;
                inbox.votes = inbox.votes.max(writes);
                if inbox.prepared < self.rms {
                    return 0;
                }
                let (from, writes) = (Actor::Acceptor(acceptor), inbox.votes + 1);
                inbox.writes = inbox.writes.max(writes);
                if self.tells_rms {
                    let tells = |rm| (from, Actor::Rm(rm), Message::Accepted, writes);
                    sent.extend((0..self.rms).map(tells));
                } else {
                    sent.push((from, leader, Message::Accepted, writes));
                }
                1
            }
            (_, Message::Accepted) => {
                inbox.accepted += 1;
                if inbox.accepted == self.acceptors {
                    inbox.knows = true;
                    if to == leader {
                        let tells = |rm| (leader, Actor::Rm(rm), Message::Commit, inbox.writes);
                        sent.extend((0..self.rms).map(tells));
                    }
                }
                0
            }
            (_, Message::Commit) => {
                inbox.knows = true;
                0
            }
            (Actor::Acceptor(_), Message::Prepare) | (Actor::Rm(_), Message::Prepared) => 0,
        }
    }

    fn run(&self) -> CommitCost {
        let mut cost = CommitCost { messages: 0, delays: 0, writes: 0, write_delays: 0 };
        let mut inboxes = vec![Inbox::default(); self.rms + self.acceptors];
        let first = Actor::Rm(0);
        let mut sent = vec![];
        cost.writes += self.prepares(0, &mut inboxes[0], &mut sent);
        sent.push((first, Actor::Acceptor(0), Message::Begin, inboxes[0].writes + 1));
        let mut round = 0;
        while !sent.is_empty() {
            // Messages within a machine take no time.
            let mut away = vec![];
            while let Some(it) = sent.pop() {
                if self.machine(it.0) == self.machine(it.1) {
                    let inbox = &mut inboxes[self.at(it.1)];
                    cost.writes += self.receives(it, inbox, &mut sent);
                } else {
                    away.push(it);
                }
            }
            let know = |inbox: &Inbox| inbox.knows;
            if cost.delays == 0 && inboxes[..self.rms].iter().all(know) {
                cost.delays = round;
                let writes = inboxes.iter().map(|inbox| inbox.writes).max();
                cost.write_delays = writes.unwrap_or(0);
            }
            let links = away.iter().map(|it| (it.0, self.machine(it.1)));
            cost.messages += links.collect::<BTreeSet<_>>().len();
            round += 1;
            for it in away {
                cost.writes += self.receives(it, &mut inboxes[self.at(it.1)], &mut sent);
            }
        }
        let know = |inbox: &Inbox| inbox.knows;
        if cost.delays == 0 && inboxes[..self.rms].iter().all(know) {
            cost.delays = round;
            cost.write_delays = inboxes.iter().map(|inbox| inbox.writes).max().unwrap_or(0);
        }
        cost
    }
}
