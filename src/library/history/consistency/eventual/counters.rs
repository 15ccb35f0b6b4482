//! A read of a counter returns the sum of some of the additions.

use super::sums::Sums;
use super::{Crashes, EventualChecks, ReadValidity, Retention, was_refused, wrong_kind};
use crate::consistency::{CounterCall, CounterReply, History, Operation};

type CounterHistory = History<CounterCall, CounterReply>;

pub(crate) const COUNTER: EventualChecks<CounterCall, CounterReply> =
    EventualChecks { validity, retention: Some(retention) };

const fn amount(operation: &Operation<CounterCall, CounterReply>) -> Option<i64> {
    if let CounterCall::Add(amount) = operation.call { Some(amount) } else { None }
}

/// Whether `base` and some of the amounts add up to a value, if that is known. A counter wraps around when it overflows,
/// so a value that is no sum proves nothing if the sums go beyond 64 bits.
fn explains(base: i128, sums: &Sums, value: i64) -> Option<bool> {
    let fits = <[i128; 2]>::from(sums.bounds()).iter().all(|it| i64::try_from(base + it).is_ok());
    sums.contains(i128::from(value) - base).filter(|is_sum| *is_sum || fits)
}

fn validity(history: &CounterHistory) -> ReadValidity {
    let mut sums = Sums::new(history.operations().iter().filter_map(amount));
    let mut verdict = ReadValidity::Valid;
    for (index, operation, reply) in history.calls_and_replies() {
        match (operation.call, reply) {
            (CounterCall::Add(amount), None) => sums.add(amount),
            (CounterCall::Read, Some(CounterReply::Value(value))) => {
                match explains(0, &sums, *value) {
                    Some(true) => {}
                    Some(false) => {
                        let why = why_no_sum(history, index, &sums, i128::from(*value));
                        return ReadValidity::Invented { operation: index, why };
                    }
                    None => verdict = ReadValidity::Unknown,
                }
            }
            (CounterCall::Read, None) | (CounterCall::Add(_), Some(CounterReply::Added)) => {}
            _ => return wrong_kind(index),
        }
    }
    verdict
}

fn why_no_sum(history: &CounterHistory, read: usize, sums: &Sums, value: i128) -> String {
    // If the value is a sum without one addition, then that addition was counted once too often.
    let suspects = || {
        let is_extra = |amount: i64| sums.contains(value - i128::from(amount)) == Some(true);
        history.called_before(read).filter(move |it| amount(it).is_some_and(is_extra))
    };
    if let Some(refused) = suspects().find(|it| it.has_failed()) {
        return was_refused(&refused.call);
    }

    let fact = match sums.bounds() {
        (0, 0) => "no client had asked to add anything".to_owned(),
        (0, most) if value > most => {
            format!("all the additions that had been called add up to only {most}")
        }
        _ => format!("no selection of the additions that had been called adds up to {value}"),
    };
    match suspects().next() {
        Some(it) => {
            format!("{fact}. The reply would be right if “{}” had taken effect twice", it.call)
        }
        None => fact,
    }
}

/// The values with which a counter may end: the sum of all acknowledged additions, and of any of the unanswered ones.
pub struct FinalSums {
    acknowledged: i128,
    unanswered: Sums,
    /// The sum of the acknowledged amounts without their signs.
    pub volume: i128,
}

impl FinalSums {
    /// An addition counts as unanswered if it was not acknowledged by the time `settled`.
    pub fn of(history: &CounterHistory, settled: f64) -> Self {
        let amounts = |is_acknowledged: bool| {
            let all = history.before_final_reads(settled);
            all.filter(move |it| it.is_acknowledged_by(settled) == is_acknowledged)
                .filter_map(amount)
        };
        let mut unanswered = Sums::new(amounts(false));
        amounts(false).for_each(|amount| unanswered.add(amount));
        let acknowledged = || amounts(true).map(i128::from);
        let volume = acknowledged().map(i128::abs).sum();
        Self { acknowledged: acknowledged().sum(), unanswered, volume }
    }

    /// The distance from a value to the nearest value with which the counter may end.
    pub fn distance(&self, value: i64) -> i128 {
        self.unanswered.distance(i128::from(value) - self.acknowledged)
    }
}

fn retention(history: &CounterHistory, settled: f64, _: Crashes) -> Retention {
    let FinalSums { acknowledged, unanswered, volume } = FinalSums::of(history, settled);
    if volume == 0 {
        return Retention::NoUpdates;
    }

    let mut verdict = Retention::Kept;
    for (read, _, reply) in history.final_replies(settled) {
        let CounterReply::Value(value) = reply else { continue };
        match explains(acknowledged, &unanswered, *value) {
            Some(true) => {}
            Some(false) => {
                let mut why =
                    format!("although the acknowledged additions add up to {acknowledged}");
                if unanswered.bounds() != (0, 0) {
                    why += ", and the unanswered additions cannot make up the difference";
                }
                return Retention::Lost(read, why);
            }
            None => verdict = Retention::Unknown,
        }
    }
    verdict
}
