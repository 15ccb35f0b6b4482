//! Histories of operations as drawings, with the operations that violate consistency marked.

use crate::chart::{Mark, Timeline};
use crate::display::{Bundle, Rich};
use crate::tools::cluster::{ScenarioResults, Workload};
use crate::tools::consistency::{ConsistencyChecker, History, Lanes, Specification, Verdict};
use crate::tools::number::grouped;
use std::fmt::Display;

/// The number of operations that a history shows at the end of a cell.
const SHOWN: usize = 200;

/// Adds `timeline` to histories.
pub trait HistoryTimeline<Call, Reply> {
    /// Draws the history with a lane for each client, and checks whether it is linearizable. If it
    /// is not, only the part around the operations that contradict one another is drawn, and these
    /// are marked. The history's notes, such as a partition and its end, are vertical lines. `unit` is
    /// the unit of time for the axis, such as `"ms"`.
    fn timeline<S>(&self, specification: &S, unit: &str) -> Timeline
    where
        S: Specification<Call = Call, Reply = Reply>;
}

impl<Call, Reply> HistoryTimeline<Call, Reply> for History<Call, Reply>
where
    Call: Clone + Display,
    Reply: Clone + Display,
{
    fn timeline<S>(&self, specification: &S, unit: &str) -> Timeline
    where
        S: Specification<Call = Call, Reply = Reply>,
    {
        let checker = ConsistencyChecker::new();
        let verdict = checker.check(specification, self);
        let conflict = checker.conflict(specification, self);
        let lanes = self.lanes(&verdict);
        let title = match (&verdict, conflict.len()) {
            _ if verdict.proves_nothing() => {
                "No operation was answered, so this proves nothing".to_owned()
            }
            (Verdict::Linearizable { .. }, _) => "A linearizable history".to_owned(),
            (Verdict::Unknown { .. }, _) => "A history that was not judged".to_owned(),
            (Verdict::Violation(_), 1) => {
                "Not linearizable: one operation that no order can explain".to_owned()
            }
            (Verdict::Violation(_), count) => {
                format!("Not linearizable: {count} operations that contradict one another")
            }
        };
        let operations = self.operations();
        let times = conflict.iter().map(|it| (operations[*it].invoked, operations[*it].ended));
        let window = times.reduce(|a, b| (a.0.min(b.0), a.1.max(b.1)));
        let (from, to) = window.map_or((lanes.from, lanes.to), |(from, to)| {
            let margin = 0.1 * (to - from);
            (from - margin, to + margin)
        });
        let (key, note) = match &verdict {
            Verdict::Violation(violation) => (violation.key, violation.note_on_jepsen()),
            _ => (None, None),
        };
        let concerns =
            |it: usize| key.is_none() || specification.partition(&operations[it].call) == key;
        drawn(Timeline::new(&title, unit), &Lanes { from, to, ..lanes }, &conflict, &concerns, note)
    }
}

/// A history that ends a cell is drawn without a verdict, which needs a specification.
impl<Call: Clone + Display, Reply: Clone + Display> Rich for History<Call, Reply> {
    fn bundle(&self) -> Bundle {
        let cut = self.events().iter().position(|event| event.operation == SHOWN);
        let title = match cut {
            Some(_) => format!("The first {SHOWN} of {} operations", grouped(self.len())),
            None => "A history".to_owned(),
        };
        let lanes = self.prefix(cut.unwrap_or(usize::MAX)).lanes_marking(&[]);
        drawn(Timeline::new(&title, ""), &lanes, &[], &|_| true, None).bundle()
    }
}

/// Adds the operations from `lanes.from` to `lanes.to` that are in `conflict`, or are otherwise of interest. The
/// `note` ends the caption.
fn drawn(
    mut drawing: Timeline,
    lanes: &Lanes,
    conflict: &[usize],
    is_of_interest: &dyn Fn(usize) -> bool,
    note: Option<&str>,
) -> Timeline {
    let Lanes { from, to, .. } = *lanes;
    for lane in &lanes.lanes {
        drawing = drawing.lane(&format!("client {}", lane.process));
        for span in lane.spans.iter().filter(|span| span.to >= from && span.from <= to) {
            let is_marked = conflict.contains(&span.operation);
            let mark = match span {
                _ if is_marked => Mark::Offending,
                _ if span.pending => Mark::Pending,
                _ if span.failed => Mark::Faint,
                _ => Mark::Plain,
            };
            if is_marked || is_of_interest(span.operation) {
                drawing = drawing.span(span.from.max(from)..span.to.min(to), &span.label, mark);
            }
        }
    }
    let explained = [
        (Mark::Offending, "No order of the operations explains those with a thick orange frame."),
        (
            Mark::Pending,
            "A dashed frame means that the client timed out and does not know the result.",
        ),
        (Mark::Faint, "A grey operation has failed, and had no effect."),
    ];
    let parts = explained.into_iter().filter(|(mark, _)| drawing.has(*mark));
    let caption: Vec<&str> = parts.map(|(_, text)| text).chain(note).collect();
    drawing.caption(&caption.join(" ")).moments(lanes.notes.clone())
}

/// Adds `timeline` to the results of `System::simulate`.
pub trait SurveyTimeline {
    /// Draws the history of the first run that is not linearizable. The operations that contradict
    /// one another are marked, and the times with a fault are shaded.
    ///
    /// # Panics
    /// If all runs are linearizable.
    fn timeline(&self) -> Timeline;
}

impl<O: Workload> SurveyTimeline for ScenarioResults<O> {
    #[track_caller]
    fn timeline(&self) -> Timeline {
        let Some((run, _)) = self.counterexample() else {
            if let Some((run, broken)) = self.broken() {
                panic!(
                    "ScenarioResults::timeline: every history is linearizable, but run {run} ended early because it \
                     violated the property `{}`; draw it with Scenario::trace(.., {run})",
                    broken.property
                )
            }
            panic!(
                "ScenarioResults::timeline: all {} runs are linearizable, so there is no violation to draw; run more \
                 of them, or add faults",
                self.runs().len()
            )
        };
        let drawing = run.history.timeline(&O::default(), "ms");
        let whiles = if self.has_faults() { self.troubled() } else { vec![] };
        whiles.into_iter().fold(drawing, |all, during| all.band(during, "something is wrong"))
    }
}

#[cfg(test)]
mod tests {
    use crate::prelude::*;

    fn words(figure: impl Rich) -> String {
        figure.bundle().text("text/plain").unwrap().to_owned()
    }

    fn partitioned() -> RegisterHistory {
        let mut history = RegisterHistory::new();
        history.invoke(0, RegisterCall::Read, 0.0).fails(0, 1.0).note(2.0, "cut");
        history.invoke(0, RegisterCall::Write(1), 10.0).returns(0, RegisterReply::Written, 11.0);
        history.note(11.5, "healed").note(50.0, "cut again");
        history.invoke(1, RegisterCall::Read, 12.0).returns(1, RegisterReply::Value(None), 13.0);
        history
    }

    #[test]
    fn a_timeline_shows_the_notes_on_its_axis_and_the_last_one_before_it() {
        let violation = words(partitioned().timeline(&RegisterSpec, "ms"));
        assert!(violation.contains("earlier: cut. At 11.5, healed. Marked"), "{violation}");
        let whole = words(partitioned());
        assert!(whole.contains("from 0 to 13. At 2, cut. At 11.5, healed. client 0"), "{whole}");
    }

    #[test]
    fn a_history_without_answers_is_not_called_linearizable() {
        let drawing = words(partitioned().prefix(3).timeline(&RegisterSpec, "ms"));
        assert!(drawing.contains("proves nothing"), "{drawing}");
    }

    #[test]
    fn a_history_of_any_length_can_end_a_cell() {
        let mut history = RegisterHistory::new();
        assert!(words(&history).contains("0 lanes"));
        for client in 0..30_000 {
            history.invoke(client, RegisterCall::Read, client as f64);
        }
        assert!(words(&history).contains("The first 200 of 30,000 operations"));
    }
}
