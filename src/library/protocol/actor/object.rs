//! The object that a system offers, without its type.

use super::interface::Service;
use super::ledger::{Entry, Ledger};
use super::value::Value;
use crate::cluster::{Kinds, Request, is_read, retention};
use crate::guarantees::{Consistency, Undecided};
use pillars_core::sim::Rng;
use pillars_history::consistency::{History, Retention};
use std::marker::PhantomData;

pub(crate) trait Object: Send + Sync {
    fn has_clients(&self) -> bool;
    fn call_text(&self, call: &Value) -> String;
    fn reply_text(&self, reply: &Value) -> String;
    fn parse(&self, text: &str) -> Option<Value>;

    /// A few calls that the workload generates for the request with this number: changes first, then reads.
    fn calls(&self, number: usize) -> Vec<Value>;
    /// The varied calls for that request, which may refer to the `others`, and the reads.
    fn varied(&self, number: usize, others: [usize; 2]) -> Vec<Value>;
    fn kinds(&self) -> Kinds;
    /// Whether the reply to a read shows the updates that were acknowledged before the read began. `crashes`
    /// has the times at which nodes have crashed, if these are known.
    fn retention(&self, ledger: &Ledger, read: Request, crashes: Option<&[f64]>) -> Retention;

    /// Whether that reply misses such an update, if there is one and the check can tell.
    fn misses_update(
        &self,
        ledger: &Ledger,
        read: Request,
        crashes: Option<&[f64]>,
    ) -> Option<bool> {
        match self.retention(ledger, read, crashes) {
            Retention::Kept => Some(false),
            Retention::Lost(..) => Some(true),
            Retention::NoUpdates | Retention::Unknown => None,
        }
    }

    /// What a model cannot check for this object, as a clause.
    fn left_out(&self, consistency: Consistency) -> Option<String>;

    /// Whether a call is one of the reads by which nodes are compared.
    fn is_read(&self, call: &Value) -> bool;

    fn violation(&self, consistency: Consistency, ledger: &Ledger) -> Option<String>;

    /// Whether a history is consistent so far, if a short check can tell.
    fn admits(&self, consistency: Consistency, ledger: &Ledger) -> Result<bool, Undecided>;
}

pub(crate) struct Typed<O>(pub PhantomData<fn() -> O>);

impl<O: Service> Object for Typed<O> {
    fn has_clients(&self) -> bool {
        O::HAS_CLIENTS
    }

    fn call_text(&self, call: &Value) -> String {
        call.expect::<O::Call>().to_string()
    }

    fn reply_text(&self, reply: &Value) -> String {
        reply.expect::<O::Reply>().to_string()
    }

    fn parse(&self, text: &str) -> Option<Value> {
        let generated = || {
            let mut random = Rng::new(0, 0, "calls");
            // A call often contains the number of its request, or the next one.
            let digits = text.split(|it: char| !it.is_ascii_digit());
            let numbers = digits.filter_map(|it| it.parse::<usize>().ok());
            let numbers = numbers.flat_map(|it| [it, it.saturating_sub(1)]).chain(0..8);
            let tries = numbers.flat_map(|number| (0..2048_u64).map(move |draw| (number, draw)));
            let call =
                |(number, draw): (usize, u64)| O::next(number, 0.5, 1 + draw % 8, &mut random);
            let mut calls = O::read_all(8).into_iter().chain(tries.map(call));
            calls.find(|call| call.to_string() == text)
        };
        let varied = || {
            let pairs = (0..1_000_usize).flat_map(|number| {
                [0, 1, 2, 3, number].map(move |back| (number, number.saturating_sub(back)))
            });
            let mut calls = pairs.flat_map(|(number, other)| O::varied(number, other, 0));
            calls.find(|call| call.to_string() == text)
        };
        O::parse(text).or_else(generated).or_else(varied).map(Value::new)
    }

    fn calls(&self, number: usize) -> Vec<Value> {
        let (mut random, mut calls) = (Rng::new(0, 0, "calls"), vec![]);
        for (reads, most) in [(0.0, 3), (1.0, 5)] {
            for _ in 0..16 {
                let call = O::next(number, reads, 1, &mut random);
                if calls.len() < most && !calls.contains(&call) {
                    calls.push(call);
                }
            }
        }
        calls.into_iter().map(Value::new).collect()
    }

    fn varied(&self, number: usize, others: [usize; 2]) -> Vec<Value> {
        let changes = others.into_iter().flat_map(|other| O::varied(number, other, 0));
        let mut calls = vec![];
        for call in changes.chain([O::next(number, 1.0, 1, &mut Rng::new(0, 0, "calls"))]) {
            if !calls.contains(&call) {
                calls.push(call);
            }
        }
        calls.into_iter().map(Value::new).collect()
    }

    fn kinds(&self) -> Kinds {
        Kinds::of::<O>()
    }

    fn retention(&self, ledger: &Ledger, read: Request, crashes: Option<&[f64]>) -> Retention {
        let began = ledger
            .entries
            .iter()
            .position(|(_, it)| matches!(it, Entry::Invoked(request, ..) if *request == read));
        began.map_or(Retention::NoUpdates, |at| {
            retention::<O>(&history::<O>(ledger), at as f64, crashes)
        })
    }

    fn left_out(&self, consistency: Consistency) -> Option<String> {
        consistency.left_out::<O>().map(str::to_owned)
    }

    fn is_read(&self, call: &Value) -> bool {
        is_read::<O>(&call.expect())
    }

    fn violation(&self, consistency: Consistency, ledger: &Ledger) -> Option<String> {
        consistency.violation::<O>(&history::<O>(ledger))
    }

    fn admits(&self, consistency: Consistency, ledger: &Ledger) -> Result<bool, Undecided> {
        consistency.admits::<O>(&history::<O>(ledger))
    }
}

#[inline(never)]
pub(crate) fn history<O: Service>(ledger: &Ledger) -> History<O::Call, O::Reply> {
    let mut history = History::new();
    for (at, (client, entry)) in ledger.entries.iter().enumerate() {
        let at = at as f64;
        match entry {
            Entry::Invoked(_, _, call) => history.invoke(*client, call.expect(), at),
            Entry::Returned(reply) => history.returns(*client, reply.expect(), at),
            Entry::Failed => history.fails(*client, at),
            Entry::TimedOut => history.times_out(*client, at),
        };
    }
    history
}
