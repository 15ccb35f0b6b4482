//! The data for a drawing of a history: one lane for each process.

use super::history::{End, History};
use super::verdict::Verdict;
use std::collections::BTreeMap;
use std::fmt::Display;

/// The data for a drawing of a history. Times are in the unit of the history.
#[derive(Clone, Debug, PartialEq)]
pub struct Lanes {
    /// One lane for each process, ordered by their numbers.
    pub lanes: Vec<Lane>,
    /// The time of the first event.
    pub from: f64,
    /// The time of the last event.
    pub to: f64,
    /// The time at which the history becomes impossible to explain, if it does.
    pub violated: Option<f64>,
    /// Other events, with their times.
    pub notes: Vec<(f64, String)>,
}

/// A process, with its operations.
#[derive(Clone, Debug, PartialEq)]
pub struct Lane {
    /// The number of the process.
    pub process: usize,
    /// The operations of the process, in order. They do not overlap.
    pub spans: Vec<Span>,
}

/// An operation in the drawing.
#[derive(Clone, Debug, PartialEq)]
pub struct Span {
    /// The index of the operation in the history.
    pub operation: usize,
    /// The time at which it started.
    pub from: f64,
    /// The time at which it ended or its process stopped waiting. If neither happened, it is the
    /// time of the last event.
    pub to: f64,
    /// Whether it is pending: it may take effect at any time after `from`, even after `to`.
    pub pending: bool,
    /// Whether it is known to have had no effect.
    pub failed: bool,
    /// The text of the operation, such as "read → 3".
    pub label: String,
    /// How the drawing marks the operation.
    pub mark: Mark,
    /// The position of the operation in the order that explains the replies, from 1, if it is in
    /// that order.
    pub place: Option<usize>,
}

/// How a drawing marks an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mark {
    /// The operation is part of the check and not suspicious.
    Plain,
    /// The operation is evidence of the violation.
    Offending,
    /// The operation was not part of the check: it started after the violation, or concerns another
    /// object.
    Outside,
}

impl<Call: Display, Reply: Display> History<Call, Reply> {
    /// The data for a drawing of the history with the result of a check.
    pub fn lanes(&self, verdict: &Verdict) -> Lanes {
        let mut lanes = self.lanes_marking(&[]);
        let mut places = BTreeMap::new();
        let order = match verdict {
            Verdict::Linearizable { order } => order.as_slice(),
            Verdict::Violation(violation) => &violation.order,
            Verdict::Unknown { .. } => &[],
        };
        places.extend(order.iter().zip(1..).map(|(&it, place)| (it, place)));
        for span in lanes.lanes.iter_mut().flat_map(|lane| &mut lane.spans) {
            span.place = places.get(&span.operation).copied();
            if let Verdict::Violation(violation) = verdict {
                if violation.shortest && violation.unplaced == span.operation {
                    span.mark = Mark::Offending;
                } else if violation.operations.binary_search(&span.operation).is_err() {
                    span.mark = Mark::Outside;
                }
            }
        }
        if let Verdict::Violation(violation) = verdict {
            lanes.violated = Some(violation.at);
        }
        lanes
    }

    /// The data for a drawing of the history in which these operations are marked, such as the
    /// evidence of another check.
    pub fn lanes_marking(&self, offending: &[usize]) -> Lanes {
        let from = self.events().first().map_or(0.0, |event| event.at);
        let to = self.events().last().map_or(0.0, |event| event.at);
        let mut lanes: BTreeMap<usize, Vec<Span>> = BTreeMap::new();
        for (it, operation) in self.operations().iter().enumerate() {
            let is_offending = offending.contains(&it);
            lanes.entry(operation.process).or_default().push(Span {
                operation: it,
                from: operation.invoked,
                to: operation.ended.min(to),
                pending: operation.is_pending(),
                failed: matches!(operation.end, Some(End::Failed)),
                label: operation.label(),
                mark: if is_offending { Mark::Offending } else { Mark::Plain },
                place: None,
            });
        }
        let lanes = lanes.into_iter().map(|(process, spans)| Lane { process, spans }).collect();
        Lanes { lanes, from, to, violated: None, notes: self.notes().to_vec() }
    }
}

impl Lanes {
    /// Marks these operations too, such as those that `ConsistencyChecker::conflict` finds.
    pub fn marking(mut self, offending: &[usize]) -> Self {
        for span in self.lanes.iter_mut().flat_map(|lane| &mut lane.spans) {
            if offending.contains(&span.operation) {
                span.mark = Mark::Offending;
            }
        }
        self
    }
}

#[cfg(test)]
mod tests {
    use super::super::calls::{RegisterCall::*, RegisterReply::*};
    use super::super::linearizable::ConsistencyChecker;
    use super::super::objects::RegisterSpec;
    use super::super::verdict::Violation;
    use super::*;

    #[test]
    fn a_stale_read_is_marked() {
        let mut history = History::new();
        history.invoke(1, Write(1), 0.0).returns(1, Written, 1.0);
        history.invoke(0, Write(2), 1.5).times_out(0, 2.0);
        history.invoke(1, Read, 2.0).returns(1, Value(None), 3.0);
        history.invoke(0, Read, 4.0).note(4.5, "healed");
        let verdict = ConsistencyChecker::new().check(&RegisterSpec, &history);
        let lanes = history.lanes(&verdict);
        assert_eq!((lanes.from, lanes.to, lanes.violated), (0.0, 4.0, Some(3.0)));
        assert_eq!(lanes.notes, [(4.5, "healed".to_owned())]);
        let spans: Vec<_> = lanes
            .lanes
            .iter()
            .flat_map(|lane| &lane.spans)
            .map(|it| (it.operation, it.from, it.to, it.label.as_str(), it.mark, it.place))
            .collect();
        let expected = [
            (1, 1.5, 2.0, "write 2 ?", Mark::Plain, None),
            (3, 4.0, 4.0, "read ?", Mark::Outside, None),
            (0, 0.0, 1.0, "write 1", Mark::Plain, Some(1)),
            (2, 2.0, 3.0, "read → nil", Mark::Offending, None),
        ];
        assert_eq!(spans, expected);
        let both = history.lanes_marking(&[0]).marking(&[2]);
        let marked = both.lanes.iter().flat_map(|lane| &lane.spans);
        assert_eq!(marked.filter(|it| it.mark == Mark::Offending).count(), 2);
        // If the violating prefix is not known to be the shortest, no operation is marked as offending.
        let Verdict::Violation(first) = verdict else { unreachable!("it was marked") };
        let unsure = Verdict::Violation(Violation { shortest: false, ..first });
        let lanes = history.lanes(&unsure).lanes;
        assert!(lanes.iter().flat_map(|lane| &lane.spans).all(|it| it.mark != Mark::Offending));
        assert_eq!(
            unsure.explain(&history),
            "Not linearizable. No order explains the replies up to event 6, at 3; the limit was \
             reached before it was known which is the first without a place"
        );
    }
}
