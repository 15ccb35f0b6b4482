//! The result of a search, as a reader sees and uses it.

use super::finding::{Finding, Outage};
use super::subject::Subject;
use crate::display::{Bundle, Rich, display, player};
use crate::experiment::{Holds, OverTime};
use crate::interact::{LiveView, Play};
use crate::runs::words::{banner, marked, note};
use crate::text::with_collapsed_hint;
use crate::tools::cluster::Scenario;
use crate::tools::verdict::Sign;
use std::fmt;
use std::sync::Arc;

/// The result of [`find_outage`](super::FindOutage::find_outage). A cell shows its verdict. If there is an
/// outage, it says what keeps it going, and draws it. `play` opens the outage as a live view.
///
/// | sign | meaning | the claim that holds |
/// |---|---|---|
/// | ✗ | after some fault, the system does not recover within the time for which it was watched | `claim("…", search.found())` |
/// | ✓ | after each fault that was tried, the system is as good as before, or its backlog is shrinking. The verdict says if a recovery is slow | `claim("…", &search)` |
/// | ? | the scenario is [unhealthy](OutageSearch::is_unhealthy) without any fault, the system answers again but stays worse than before, or the runs could not be judged | neither |
///
/// A tick is evidence, and not a proof. The search tries one fault at a time, at one moment, and with few seeds.
#[derive(Clone)]
#[non_exhaustive]
pub struct OutageSearch {
    subject: Arc<dyn Subject>,
    finding: Finding,
    /// What a warm-up has done, if the search has tried one of its own.
    warm_up: Option<String>,
}

impl OutageSearch {
    pub(super) fn of(subject: Arc<dyn Subject>, finding: Finding, warm_up: Option<String>) -> Self {
        Self { subject, finding, warm_up }
    }

    /// Whether the search has tried all its faults, and has found no lasting outage. This is false if it could
    /// not judge the system.
    pub const fn holds(&self) -> bool {
        matches!(self.finding, Finding::Recovers(_))
    }

    /// The condition for a `claim` that there is an outage: whether one was found, and the verdict. To claim
    /// that there is none, pass the search itself.
    pub fn found(&self) -> (bool, String) {
        (self.outage().is_some(), Holds::verdict(self).1)
    }

    /// Whether the scenario is unhealthy without any fault: it loses more than 5 % of its requests, its backlog
    /// keeps growing, or it tips over by itself.
    pub const fn is_unhealthy(&self) -> bool {
        matches!(self.finding, Finding::Unhealthy { .. })
    }

    /// The result in one sentence. `{}` also writes the details.
    pub fn verdict(&self) -> String {
        match &self.finding {
            Finding::Outage(outage) => outage.verdict(&*self.subject),
            Finding::Recovers(tried) => tried.verdict(&*self.subject),
            Finding::Unhealthy { sentence, .. } | Finding::Undecided(sentence) => sentence.clone(),
        }
    }

    /// The fault that causes the outage, such as "nodes 0 and 1 pause for 100 ms", if one was found.
    pub fn fault(&self) -> Option<String> {
        self.outage().map(|it| it.confirmed.fault.clause(&*self.subject))
    }

    /// The duration in milliseconds at which the fault causes the outage half as often as a long fault does. It
    /// comes from eight runs for each duration, so other seeds may change it by a fifth. It is `None` without an
    /// outage, or if even a very short fault causes the outage.
    pub fn threshold(&self) -> Option<f64> {
        self.outage()?.threshold
    }

    /// The scenario with the fault, for example to try a remedy on it. Its `until` is long enough to show the outage.
    ///
    /// # Panics
    /// If no outage was found.
    #[track_caller]
    pub fn scenario(&self) -> Scenario {
        self.expect("scenario").scenario.clone()
    }

    /// The requests, the queues and the [load](OverTime::load_table) of up to four runs that stay down in the
    /// same way, for tables and charts of your own. They cover the time that the verdict names.
    ///
    /// # Panics
    /// If no outage was found.
    #[track_caller]
    pub fn results(&self) -> OverTime {
        self.expect("results").diagnosis.results.clone()
    }

    /// A live view of a run that stays down, in which you can try to end the outage by lowering the load.
    ///
    /// # Panics
    /// If no outage was found, or if there are more than 12 nodes.
    #[track_caller]
    pub fn live_view(&self) -> LiveView {
        let Outage { diagnosis, confirmed, .. } = self.expect("live_view");
        let name = format!("After {}", confirmed.fault.clause(&*self.subject));
        self.subject.live_view(&name, &diagnosis.first_run)
    }

    fn outage(&self) -> Option<&Outage> {
        if let Finding::Outage(outage) = &self.finding { Some(outage) } else { None }
    }

    #[track_caller]
    fn expect(&self, method: &str) -> &Outage {
        let Some(outage) = self.outage() else {
            panic!(
                "OutageSearch::{method}: there is no outage to show ({})",
                Holds::verdict(self).1
            );
        };
        outage
    }

    const fn sign(&self) -> Sign {
        match self.finding {
            Finding::Outage(_) => Sign::Broken,
            Finding::Recovers(_) => Sign::Held,
            Finding::Unhealthy { .. } | Finding::Undecided(_) => Sign::Unchecked,
        }
    }

    fn details(&self) -> Vec<String> {
        let mut details = match &self.finding {
            Finding::Outage(outage) => outage.details(),
            Finding::Recovers(tried) => tried.details(&*self.subject),
            Finding::Unhealthy { .. } | Finding::Undecided(_) => vec![],
        };
        details.extend(self.warm_up.clone());
        details
    }
}

/// Holds if the search has tried all its faults, and has found no lasting outage.
impl Holds for OutageSearch {
    fn verdict(&self) -> (bool, String) {
        // The sentence becomes a part of another one. It always begins with an ASCII letter.
        let sentence = Self::verdict(self);
        let (first, rest) = sentence.trim_end_matches('.').split_at(1);
        (self.holds(), first.to_lowercase() + rest)
    }
}

impl Play for OutageSearch {
    fn play(&self) {
        if self.outage().is_some() {
            self.live_view().play();
        } else {
            display(Bundle::plain(format!("There is no outage to play. {}", Self::verdict(self))));
        }
    }
}

impl Rich for OutageSearch {
    fn bundle(&self) -> Bundle {
        let mut html = banner(self.sign(), &Self::verdict(self));
        html.extend(self.details().iter().map(|it| note(it)));

        let figure = self.outage().map(|it| it.diagnosis.figure().bundle()).unwrap_or_default();
        if !figure.is_empty() {
            html += &player::page(&figure);
        }
        if self.outage().is_some() && self.subject.nodes() <= LiveView::MOST_NODES {
            html += &note(
                "To watch this outage in a live view and intervene, call .play() on the result.",
            );
        }
        figure.with("text/plain", self.to_string()).with("text/html", with_collapsed_hint(&html))
    }
}

/// Written as its sign and its verdict, with the details on further lines.
impl fmt::Display for OutageSearch {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        f.write_str(&marked(self.sign(), &Self::verdict(self)))?;
        self.details().iter().try_for_each(|line| write!(f, "\n{line}"))
    }
}

/// Written as with `{}`.
impl fmt::Debug for OutageSearch {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
