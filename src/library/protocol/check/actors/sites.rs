//! A *site* is the state of a node together with the messages that it can receive. A state of the system has one site for
//! each node.
//!
//! If the network [keeps](Network::keeps) messages, one that was sent can be received for ever, so an inbox only grows. A reaction that
//! changes no state and only sends messages, such as the answer to a query, then never disables another step. It is
//! *eager*: the search takes it as soon as it is possible, instead of interleaving it with everything else.

use super::network::Network;
use super::reactions::Reactions;
use super::tables::{Memo, Slices, Span};
use crate::actor::{Design, Node};
use crate::replay::Action;
use std::ops::Range;

/// A reaction that is possible at a site.
#[derive(Clone, Copy)]
pub(super) struct Move {
    pub stimulus: u32,
    pub reaction: u32,
    pub kind: Kind,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Kind {
    /// A message arrives, or a sync ends.
    Receive,
    /// A message arrives, and a copy of it stays in flight.
    Repeat,
    Lose,
    /// A message is lost on a reliable link. That is possible only while its sender is down.
    CutOff,
    Timer,
    /// A timer overtakes a message or an earlier timer.
    EarlyTimer,
    /// A request, a crash or a restart.
    Outside,
}

impl Move {
    pub fn is_timeout(self) -> bool {
        matches!(self.kind, Kind::Timer | Kind::EarlyTimer)
    }
}

pub(super) struct Sites<'a> {
    pub reactions: Reactions<'a>,
    network: Network,
    /// For each site, the state of its node followed by its inbox. That is sorted, on FIFO links only by sender.
    keys: Slices<u32>,
    moves_of: Vec<Option<Span>>,
    pub moves: Vec<Move>,
    /// The lists of messages that the following tables refer to.
    pub sent: Vec<u32>,
    /// For a site and a reaction, and for a site and a new message: the next site, and the messages that it sends.
    after_reaction: Memo<(u32, Span)>,
    after_message: Memo<(u32, Span)>,
    without_disks: Memo<(u32, Span)>,
    eager_sends: Memo<Span>,
    after_time: Memo<u32>,
}

impl<'a> Sites<'a> {
    pub fn new(design: &'a Design, network: Network) -> Self {
        Self {
            reactions: Reactions::new(design, network),
            network,
            keys: Slices::default(),
            moves_of: vec![],
            moves: vec![],
            sent: vec![],
            after_reaction: Memo::default(),
            after_message: Memo::default(),
            without_disks: Memo::default(),
            eager_sends: Memo::default(),
            after_time: Memo::default(),
        }
    }

    pub fn memory(&self) -> usize {
        let memos = [&self.after_reaction, &self.after_message, &self.without_disks];
        let lists =
            size_of_val(&self.moves[..]) + size_of_val(&self.sent[..]) + self.eager_sends.memory();
        self.reactions.memory()
            + self.keys.memory()
            + lists
            + memos.map(Memo::memory).iter().sum::<usize>()
    }

    /// The number of the site with this state and this sorted inbox.
    pub fn site(&mut self, key: &[u32]) -> u32 {
        let (number, is_new) = self.keys.number(key);
        if is_new {
            self.moves_of.push(None);
        }
        number
    }

    #[inline]
    pub fn local(&self, site: u32) -> u32 {
        self.keys.get(site)[0]
    }

    #[inline]
    pub fn memory_of(&self, site: u32) -> u32 {
        self.reactions.locals[self.local(site) as usize].memory
    }

    pub fn node(&self, site: u32) -> &Node {
        &self.reactions.locals[self.local(site) as usize].node
    }

    pub fn inbox(&self, site: u32) -> &[u32] {
        &self.keys.get(site)[1..]
    }

    pub fn sender(&self, message: u32) -> usize {
        match self.reactions.stimuli[message as usize].action {
            Action::Receive { from, .. } => from,
            _ => unreachable!("an inbox has only messages"),
        }
    }

    /// Whether no message can arrive at a site, and no sync can end.
    pub fn is_quiet(&self, site: u32) -> bool {
        self.inbox(site).is_empty() && !self.node(site).is_syncing || !self.node(site).is_up
    }

    /// The stimuli of the messages that can arrive at a site, of its timers, and of the end of its sync.
    pub fn tasks(&self, site: u32) -> impl Iterator<Item = u32> {
        let inbox = if self.node(site).is_up { self.inbox(site) } else { &[] };
        let local = &self.reactions.locals[self.local(site) as usize];
        inbox.iter().chain(&local.timers).chain(&local.sync).copied()
    }

    /// Whether nothing is left to happen at these sites.
    pub fn rest(&self, sites: &[u32]) -> bool {
        sites.iter().all(|site| self.tasks(*site).next().is_none())
    }

    /// Whether a move repeats a message only to send others that the network could repeat just as well. Taking it would fill
    /// the inboxes without end.
    pub fn adds_only_copies(&self, sites: &[u32], node: usize, it: Move) -> bool {
        let is_copy = |message: &u32| {
            let mut inbox =
                self.inbox(sites[self.reactions.stimuli[*message as usize].node]).iter();
            match self.network.is_ordered {
                true => inbox.rfind(|it| self.sender(**it) == node) == Some(message),
                false => inbox.any(|it| it == message),
            }
        };
        it.kind == Kind::Repeat
            && self.is_silent(self.local(sites[node]), it.reaction as usize)
            && self.reactions.all[it.reaction as usize].sends.iter().all(is_copy)
    }

    /// The site after time has passed.
    pub fn after_time(&mut self, site: u32) -> u32 {
        self.after_time.get(site, 0).unwrap_or_else(|| {
            let mut key = self.keys.get(site).to_vec();
            key[0] = self.reactions.after_time(key[0]);
            let next = self.site(&key);
            self.after_time.insert(site, 0, next)
        })
    }

    /// The site without its messages if its node is down. They do not wait while a timer runs out.
    pub fn without_lost(&mut self, site: u32) -> u32 {
        if self.node(site).is_up { site } else { self.site(&[self.local(site)]) }
    }

    /// Whether a reaction leaves its node as it was, and tells no client anything.
    pub fn is_silent(&self, local: u32, reaction: usize) -> bool {
        let reaction = &self.reactions.all[reaction];
        let memory = |local: u32| self.reactions.locals[local as usize].memory;
        let stays = reaction.passes.iter().all(|it| memory(*it) == memory(local));
        reaction.local == local && stays && reaction.answers.is_empty() && !reaction.fails
    }

    /// The reactions of a state to a message that are eager.
    pub fn eager(&mut self, local: u32, message: u32) -> impl Iterator<Item = usize> {
        let all =
            if self.network.keeps { self.reactions.of(local, message) } else { Span::default() };
        let this = &*self;
        all.indices()
            .filter(move |it| this.is_silent(local, *it) && this.reactions.all[*it].crashes == 0)
    }

    /// The moves of a site, except for requests.
    #[inline]
    pub fn moves(&mut self, site: u32, node: usize) -> Span {
        self.moves_of[site as usize].unwrap_or_else(|| self.find_moves(site, node))
    }

    fn find_moves(&mut self, site: u32, node: usize) -> Span {
        let (local, Network { is_exact, keeps, .. }) = (self.local(site), self.network);
        let mut moves = vec![];
        for (stimulus, cause, kind) in self.causes(site, node) {
            for reaction in self.reactions.of(local, cause).indices() {
                let it = &self.reactions.all[reaction];
                let is_eager = keeps && kind == Kind::Receive && it.crashes == 0;
                // Taking a message out of an exact inbox is a change.
                let matters = is_exact || kind == Kind::Timer;
                if matters
                    || !(self.is_silent(local, reaction) && (is_eager || it.sends.is_empty()))
                {
                    moves.push(Move { stimulus, reaction: reaction as u32, kind });
                }
            }
        }
        let span = Span::of(&mut self.moves, moves);
        self.moves_of[site as usize] = Some(span);
        span
    }

    /// What can happen at a site: the stimulus that it uses up, the one that the node reacts to, and the kind of move.
    fn causes(&mut self, site: u32, node: usize) -> Vec<(u32, u32, Kind)> {
        let (network, local, is_up) = (self.network, self.local(site), self.node(site).is_up);
        let (mut causes, inbox) = (vec![], self.inbox(site).to_vec());
        let is_same = |one: &u32, other: &u32| match network.is_ordered {
            true => self.sender(*one) == self.sender(*other),
            false => one == other,
        };
        let ends: Vec<_> = inbox.chunk_by(is_same).map(|it| (it[0], it[it.len() - 1])).collect();
        for (first, last) in ends {
            causes.extend(is_up.then_some((first, first, Kind::Receive)));
            if !network.is_exact {
                continue;
            }
            causes.extend((is_up && network.repeats).then_some((first, first, Kind::Repeat)));
            let (lost, kind) = match network.loses || !is_up {
                true => (first, Kind::Lose),
                false if network.crashes => (last, Kind::CutOff),
                false => continue,
            };
            if let Action::Receive { from, message } =
                self.reactions.stimuli[lost as usize].action.clone()
            {
                causes.push((
                    lost,
                    self.reactions.stimulus(node, Action::Lose { from, message }),
                    kind,
                ));
            }
        }
        let state = &self.reactions.locals[local as usize];
        causes.extend(state.sync.map(|it| (it, it, Kind::Receive)));
        for (it, timer) in state.timers.iter().zip(&state.node.timers) {
            let is_early = network.has_rounds && !timer.has_waited;
            causes.push((*it, *it, if is_early { Kind::EarlyTimer } else { Kind::Timer }));
        }
        let fault = match is_up {
            true => self.reactions.may_crash(local).then_some(Action::Crash { loses: 0 }),
            false => network.restarts.then_some(Action::Restart { lost_disk: false }),
        };
        let fault = fault.map(|action| self.reactions.stimulus(node, action));
        causes.extend(fault.map(|it| (it, it, Kind::Outside)));
        causes
    }

    /// Whether a node will never receive a message again.
    fn is_gone(&self, local: u32) -> bool {
        !self.network.restarts && !self.reactions.locals[local as usize].node.is_up
    }

    /// The site after a move, and the messages that it sends, in its eager reactions too.
    #[inline]
    pub fn after(&mut self, site: u32, it: Move) -> (u32, Span) {
        let is_repeated = it.kind == Kind::Repeat;
        let variant = 2 * it.reaction + u32::from(is_repeated);
        self.after_reaction.get(site, variant).unwrap_or_else(|| {
            let mut key = self.keys.get(site).to_vec();
            let (mut inbox, is_it) = (key[1..].iter(), |message: &u32| *message == it.stimulus);
            let used = if it.kind == Kind::CutOff {
                inbox.rposition(is_it)
            } else {
                inbox.position(is_it)
            };
            if let Some(at) = used.filter(|_| !self.network.keeps && !is_repeated) {
                key.remove(1 + at);
            }
            let reaction = &self.reactions.all[it.reaction as usize];
            key[0] = reaction.local;
            key.truncate(if self.is_gone(key[0]) { 1 } else { key.len() });
            let sends = reaction.sends.clone();
            let next = self.changed(&key, 1..key.len(), Some(self.local(site)), sends);
            self.after_reaction.insert(site, variant, next)
        })
    }

    /// The site with one more message in its inbox, and the messages of its eager reactions to it.
    #[inline]
    pub fn with_message(&mut self, site: u32, message: u32) -> (u32, Span) {
        self.after_message.get(site, message).unwrap_or_else(|| {
            let mut key = self.keys.get(site).to_vec();
            let place = match self.network.is_ordered {
                true => {
                    Err(key[1..].partition_point(|it| self.sender(*it) <= self.sender(message)))
                }
                false => key[1..].binary_search(&message),
            };
            let next = match place {
                _ if self.is_gone(key[0]) => (site, Span::default()),
                Ok(_) if self.network.keeps => (site, Span::default()),
                Ok(at) | Err(at) => {
                    key.insert(1 + at, message);
                    self.changed(&key, 1 + at..2 + at, None, vec![])
                }
            };
            self.after_message.insert(site, message, next)
        })
    }

    /// The site of a node that will not crash any more, and the messages of the reactions that have become eager.
    pub fn without_disk(&mut self, site: u32) -> (u32, Span) {
        self.without_disks.get(site, 0).unwrap_or_else(|| {
            let mut key = self.keys.get(site).to_vec();
            key[0] = self.reactions.without_disk(key[0]);
            let next = self.changed(&key, 1..key.len(), Some(self.local(site)), vec![]);
            self.without_disks.insert(site, 0, next)
        })
    }

    /// The site with this key, and the messages `sends` together with those of its eager reactions to the part `new` of the
    /// key. Messages that the node has already sent in the state `before` are left out.
    fn changed(
        &mut self,
        key: &[u32],
        new: Range<usize>,
        before: Option<u32>,
        mut sends: Vec<u32>,
    ) -> (u32, Span) {
        let is_up = |local: &u32| self.reactions.locals[*local as usize].node.is_up;
        let (local, before) = (key[0], before.filter(is_up));
        for message in if is_up(&local) { &key[new] } else { &[] } {
            let eager = self.eager_sends(local, *message);
            if eager.indices().is_empty() {
                continue;
            }
            let old = before.map_or_else(Span::default, |it| self.eager_sends(it, *message));
            let old = &self.sent[old.indices()];
            sends.extend(self.sent[eager.indices()].iter().filter(|it| !old.contains(it)));
        }
        if self.network.keeps {
            sends.sort_unstable();
            sends.dedup();
        }
        (self.site(key), Span::of(&mut self.sent, sends))
    }

    /// The messages of the eager reactions of a state to a message.
    #[inline]
    fn eager_sends(&mut self, local: u32, message: u32) -> Span {
        if !self.network.keeps {
            return Span::default();
        }
        self.eager_sends.get(local, message).unwrap_or_else(|| {
            let eager: Vec<usize> = self.eager(local, message).collect();
            let sends = eager.iter().flat_map(|it| &self.reactions.all[*it].sends);
            self.eager_sends.insert(local, message, Span::of(&mut self.sent, sends.copied()))
        })
    }
}
