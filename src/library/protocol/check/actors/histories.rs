//! The distinct histories of the clients in a search. Each is checked once.

use super::reactions::Reactions;
use super::tables::{Memo, Slices, Span};
use crate::actor::{Design, Ledger};
use crate::guarantees::Successes;
use crate::replay::Action;
use std::collections::BTreeSet;

pub(super) struct Known {
    pub ledger: Ledger,
    pub requests: u32,
    pub answered: u32,
    pub is_consistent: bool,
    next: Option<Span>,
}

pub(super) struct Histories<'a> {
    design: &'a Design,
    keys: Slices<u8>,
    pub all: Vec<Known>,
    /// Possible requests: the stimulus of each, and the history after it.
    pub requests: Vec<(u32, u32)>,
    after_reaction: Memo<u32>,
    bytes: usize,
    /// Whether the histories are checked for consistency.
    pub is_judged: bool,
}

impl<'a> Histories<'a> {
    pub fn new(design: &'a Design) -> Self {
        let (keys, after_reaction) = (Slices::default(), Memo::default());
        Self {
            design,
            keys,
            all: vec![],
            requests: vec![],
            after_reaction,
            bytes: 0,
            is_judged: true,
        }
    }

    pub fn memory(&self) -> usize {
        self.bytes + self.keys.memory() + self.after_reaction.memory()
    }

    /// The work of checking the histories, as the number of states that would take as long.
    pub fn effort(&self) -> usize {
        self.bytes / 40
    }

    /// The number of a history. Only a response can make it inconsistent, so it is checked only if `is_answered`.
    pub fn number(&mut self, ledger: Ledger, is_answered: bool) -> u32 {
        let mut key = vec![];
        ledger.encode(&mut key);
        let (number, is_new) = self.keys.number(&key);
        if is_new {
            self.bytes += 512 + 64 * ledger.entries.len();
            self.all.push(Known {
                requests: ledger.requests().count() as u32,
                answered: ledger.answered as u32,
                is_consistent: !(is_answered && self.is_judged)
                    || self.design.inconsistency(&ledger).is_none(),
                next: None,
                ledger,
            });
        }
        number
    }

    /// Which kinds of call have got a reply in some history.
    pub fn successes(&self) -> Successes {
        let (mut successes, mut texts) = (Successes::default(), BTreeSet::new());
        for (call, fate) in self.all.iter().flat_map(|it| it.ledger.calls()) {
            if texts.insert((call.fingerprint(), fate)) {
                successes.add(&self.design.object.call_text(call), fate);
            }
        }
        successes
    }

    /// The requests that can follow a history.
    pub fn next(&mut self, history: u32, reactions: &mut Reactions) -> Span {
        if let Some(next) = self.all[history as usize].next {
            return next;
        }
        let (before, serving) =
            (self.all[history as usize].ledger.clone(), self.design.roles.serving());
        let mut next = vec![];
        for node in 0..serving {
            let (client, request) = before.next_at(node, serving);
            for call in self.design.calls(client, request) {
                let mut ledger = before.clone();
                ledger.invoke(client, request, node, call.clone());
                let stimulus = reactions.stimulus(node, Action::Request { client, request, call });
                next.push((stimulus, self.number(ledger, false)));
            }
        }
        *self.all[history as usize].next.insert(Span::of(&mut self.requests, next))
    }

    /// The history after the responses of a reaction.
    #[inline]
    pub fn after(&mut self, history: u32, reaction: u32, reactions: &Reactions) -> u32 {
        let answers = &reactions.all[reaction as usize].answers;
        if answers.is_empty() {
            return history;
        }
        self.after_reaction.get(history, reaction).unwrap_or_else(|| {
            let mut ledger = self.all[history as usize].ledger.clone();
            for (request, reply) in answers {
                ledger.answer(*request, reply.clone());
            }
            let next = self.number(ledger, true);
            self.after_reaction.insert(history, reaction, next)
        })
    }
}
