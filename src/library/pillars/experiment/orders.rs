//! Verdicts on histories as pictures: the order that explains a history, or what stands in its way.

use crate::chart::{Diagram, Mark, Timeline};
use crate::display::{Bundle, Rich};
use crate::runs::words::{banner, marked};
use crate::tools::consistency::Verdict;
use crate::tools::isolation::{Dependency, Edge, Event, Evidence, Report, Transactions};
use crate::tools::number::grouped;
use crate::tools::verdict::Sign;

/// The number of operations or transactions that are drawn of an order.
const PLACES: usize = 10;

/// The number of events that are drawn of a history of transactions.
const EVENTS: usize = 24;

/// Adds a lane in which each name takes one place, beginning after `before` others.
fn in_order(
    drawing: Timeline,
    lane: &str,
    before: usize,
    names: &[String],
    mark: Mark,
) -> Timeline {
    names.iter().zip(before..).fold(drawing.lane(lane), |drawing, (name, place)| {
        drawing.span(place as f64..place as f64 + 0.9, name, mark)
    })
}

fn first_of(all: usize, shown: usize) -> String {
    if all > shown {
        format!("These are the first {shown} of {}. ", grouped(all))
    } else {
        String::new()
    }
}

fn undecided(why: &str) -> Bundle {
    Bundle::plain(marked(Sign::Unchecked, why)).with("text/html", banner(Sign::Unchecked, why))
}

/// A verdict knows its operations only by their indices, so these are drawn, in their order.
impl Rich for Verdict {
    fn bundle(&self) -> Bundle {
        const MORE: &str = "The numbers are indices into the history's `operations()`; its `timeline` draws the operations themselves.";
        let names = |all: &[usize]| all.iter().map(|it| format!("#{it}")).collect::<Vec<_>>();
        let drawing = match self {
            _ if self.proves_nothing() => {
                return undecided("The history proves nothing, because no operation was answered.");
            }
            Self::Unknown { .. } => {
                return undecided("The checker reached its limit before it knew the answer.");
            }
            Self::Linearizable { order } => {
                let drawing = Timeline::new("Linearizable, in this order", "places");
                let first = names(&order[..order.len().min(PLACES)]);
                in_order(drawing, "order", 0, &first, Mark::Plain)
                    .caption(&(first_of(order.len(), PLACES) + MORE))
            }
            Self::Violation(it) => {
                let title = format!(
                    "Not linearizable: no order explains the first {} events",
                    grouped(it.prefix)
                );
                let before = it.order.len().saturating_sub(PLACES - 1);
                let last = names(&it.order[before..]);
                let drawing =
                    in_order(Timeline::new(&title, "places"), "order", before, &last, Mark::Plain);
                let unplaced = names(it.shortest.then_some(it.unplaced).as_slice());
                in_order(drawing, "no place", it.order.len(), &unplaced, Mark::Offending).caption(
                    &Vec::from_iter(it.note_on_jepsen().into_iter().chain([MORE])).join(" "),
                )
            }
        };
        drawing.bundle()
    }
}

impl Rich for Transactions {
    fn bundle(&self) -> Bundle {
        let step = |event: &Event| (format!("T{}", event.transaction()), event.to_string());
        let drawing =
            Timeline::of_steps("Transactions", self.events().iter().take(EVENTS).map(step));
        drawing.caption(first_of(self.events().len(), EVENTS).trim_end()).bundle()
    }
}

fn in_words(Edge { from, to, dependency, object }: &Edge) -> String {
    match dependency {
        Dependency::WriteWrite => format!("T{from} wrote {object} before T{to}"),
        Dependency::WriteRead => format!("T{from} wrote {object} for T{to}"),
        Dependency::ReadWrite => format!("T{from} missed T{to}'s {object}"),
    }
}

/// The serial order, or the cycle of the most serious anomaly that has one. The plain text is the whole report.
impl Rich for Report {
    fn bundle(&self) -> Bundle {
        let cycle =
            self.anomalies().into_iter().find_map(|anomaly| match self.evidence(anomaly)? {
                Evidence::Cycle(edges) if (2..=8).contains(&edges.len()) => Some((anomaly, edges)),
                _ => None,
            });
        let picture = match (self.serial_order(), cycle) {
            (Some([]), _) => {
                return undecided(
                    "The history proves nothing, because no transaction has committed.",
                );
            }
            (Some(order), _) => {
                let names: Vec<String> =
                    order.iter().take(PLACES).map(|it| format!("T{it}")).collect();
                in_order(
                    Timeline::new("Serializable, in this order", "places"),
                    "order",
                    0,
                    &names,
                    Mark::Plain,
                )
                .caption(first_of(order.len(), PLACES).trim_end())
                .bundle()
            }
            (None, Some((anomaly, edges))) => {
                let doubt = match self.assumptions(anomaly) {
                    [] => "",
                    _ => " in the assumed order of versions",
                };
                let title = format!("Not serializable{doubt}: {}", anomaly.meaning());
                Diagram::cycle(&title, &edges.iter().map(in_words).collect::<Vec<_>>()).bundle()
            }
            (None, None) => Bundle::default(),
        };
        picture.with("text/plain", self.to_string())
    }
}

#[cfg(test)]
mod tests {
    use crate::prelude::*;

    fn words(value: impl Rich) -> String {
        value.bundle().text("text/plain").unwrap().to_owned()
    }

    #[test]
    fn a_verdict_shows_its_order_and_what_has_no_place_in_it() {
        let mut history = RegisterHistory::new();
        let verdict =
            |it: &RegisterHistory| words(ConsistencyChecker::new().check(&RegisterSpec, it));
        assert!(verdict(&history).starts_with("? The history proves nothing"));
        history.invoke(0, RegisterCall::Write(1), 0.0).returns(0, RegisterReply::Written, 1.0);
        assert!(verdict(&history).contains("Linearizable, in this order"));
        history.invoke(1, RegisterCall::Read, 2.0).returns(1, RegisterReply::Value(None), 3.0);
        let told = verdict(&history);
        assert!(told.contains("Marked in no place: #1") && told.contains("order: #0"), "{told}");
    }

    #[test]
    fn transactions_and_their_report_are_pictures() {
        let skew = Transactions::parse("r1(x0) r2(y0) w1(y1) w2(x2) c1 c2").unwrap();
        assert!(words(&skew).contains("T2: r2(y0)"), "{}", words(&skew));
        let picture = skew.check().bundle();
        assert!(picture.text("text/html").unwrap().contains("T1 missed T2"));
        assert_eq!(words(skew.check()), skew.check().to_string());
        assert!(words(Transactions::new().check()).contains("proves nothing"));
        assert!(words(Transactions::new()).contains("0 lanes"));
    }
}
