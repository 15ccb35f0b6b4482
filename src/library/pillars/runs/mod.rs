//! How a notebook shows a system of actors and what is done with it: a replay, a model check, and
//! the result of the fuzzer. Each output stays small however long the run is.

mod page;
mod told;
pub(crate) mod transcript;
pub(crate) mod words;

use crate::display::{Bundle, Rich};
use crate::table::Table;
use crate::text::{counted, cut};
use page::Page;
use pillars_models::tools::actor::{Coverage, Fuzzed, ModelCheck, Replay, System};
use pillars_models::tools::fuzz::{Mistake, ReplicaCheck};
use std::ops::Range;
use words::{VERDICT, banner, marked};

pub(crate) use page::verdict;

/// The output below a board, which a saved notebook keeps. The board's style hides it.
pub(crate) fn record(run: &Replay) -> Bundle {
    let mut page = Page::default();
    page.judged(run);
    page.run(run);
    page.finish("pillars-play-record")
}

impl Rich for Replay {
    fn bundle(&self) -> Bundle {
        let mut page = Page::default();
        page.judged(self);
        page.run(self);
        page.finish("")
    }
}

impl Rich for ModelCheck {
    fn bundle(&self) -> Bundle {
        let (mut page, searches) = (Page::default(), self.searches());
        let is_settled = self.holds() || self.counterexample().is_some();
        page.verdict(is_settled.then(|| self.holds()), &self.verdict());
        let explained = self.counterexample().filter(|run| run.meaning().is_some());
        let head = std::mem::take(&mut page.html);
        let column = |of: fn(&Coverage) -> usize| searches.iter().map(of).collect::<Vec<_>>();
        let outcomes: Vec<String> = searches.iter().map(Coverage::outcome).collect();
        let table = Table::new("The searches and their bounds")
            .counts("requests", &column(|it| it.bounds.requests))
            .counts("crashes", &column(|it| it.bounds.crashes))
            .counts("timeouts", &column(|it| it.bounds.timeouts))
            .counts("states", &column(|it| it.states))
            .texts("outcome", &outcomes.iter().map(String::as_str).collect::<Vec<_>>());
        page.add(&table.limit(searches.len()).bundle());
        page.note(self.assumptions());
        page.never(self.never());
        page.before_all(|page| {
            page.html += &explained.map_or(head, |run| verdict(&run));
            self.counterexample().or_else(|| self.example()).iter().for_each(|run| page.run(run));
        });
        page.finish("")
    }
}

impl Rich for Fuzzed {
    fn bundle(&self) -> Bundle {
        let mut page = Page::summary(self, self.walks());
        if self.mistakes.is_empty() && !self.checks_progress() {
            page.note("Progress is not checked, because the system promises none.");
        }
        page.before_all(|page| {
            for (at, (mistake, run)) in self.mistakes.iter().zip(self.counterexamples()).enumerate()
            {
                page.mistake(mistake, run, at > 0);
            }
        });
        page.finish("")
    }
}

/// The table of the trials, and for each mistake that a replica has made, its words and its run.
pub(crate) fn replica_check(check: &ReplicaCheck, words: &[String]) -> Bundle {
    let trials = trials(check);
    if words.is_empty() {
        return trials;
    }
    let mut page = Page::default();
    page.add(&trials);
    page.before_all(|page| {
        for (at, (mistake, words)) in check.mistakes.iter().zip(words).enumerate() {
            page.verdict(Some(false), words);
            page.folded_if(at > 0, |page| page.simulated(mistake));
        }
    });
    page.finish("")
}

/// The table of the trials, and what keeps them from proving more.
fn trials(check: &ReplicaCheck) -> Bundle {
    match (&check.never[..], check.undecided) {
        ([], 0) => table(check, (0, 0)).bundle(),
        _ => Page::summary(check, (0, 0)).finish(""),
    }
}

impl Page {
    /// `walks` is the number of walks, and of those with a mistake.
    fn summary(check: &ReplicaCheck, walks: (usize, usize)) -> Self {
        let mut page = Self::default();
        if let Some(doubt) = check.doubt.as_ref().filter(|_| check.mistakes.is_empty()) {
            page.verdict(None, &format!("The runs prove nothing, because {doubt}."));
        }
        page.add(&table(check, walks).bundle());
        if check.mistakes.is_empty() {
            page.never(&check.never);
        }
        if check.undecided > 0 {
            let runs = counted(check.undecided, "run");
            page.note(&format!(
                "In {runs} too many calls overlap to decide whether the answers are consistent."
            ));
        }
        page
    }

    fn mistake(&mut self, mistake: &Mistake, run: &Replay, is_folded: bool) {
        let (what, runs) = (mistake.what.trim_end_matches('.'), counted(mistake.runs, "run"));
        let stop = if what.ends_with('?') { "" } else { "." };
        let broken = format!("The promise “{}” is broken in {runs}:", mistake.property);
        let words = format!("{broken} {what}{stop}");
        self.plain.push(marked(Some(false), &words));
        self.html += &banner(
            Some(false),
            &run.meaning().map_or(words, |it| format!("{broken} it says, “{it}”")),
        );
        self.folded_if(is_folded, |page| {
            let Some(broken) = run.broken() else { return page.simulated(mistake) };
            // The words of a mistake may refer to times, and those of its replay to steps.
            if !mistake.what.contains(&broken.what) {
                page.note(&cut(&run.verdict(), VERDICT));
            }
            page.run(run);
        });
    }
}

/// The number of runs of each trial, and of those with a mistake.
fn table(check: &ReplicaCheck, (walks, wrong): (usize, usize)) -> Table {
    let mut rows: Vec<_> =
        check.tried.iter().map(|it| (it.trial.name(), it.runs, it.wrong)).collect();
    rows.extend((walks > 0).then_some(("walks from rare states", walks, wrong)));
    let title = match check.mistakes.len() {
        0 => "No mistake was found".to_owned(),
        1 => "A mistake was found".to_owned(),
        more => format!("{more} mistakes were found"),
    };
    Table::new(&title)
        .texts("what goes wrong", &rows.iter().map(|it| it.0).collect::<Vec<_>>())
        .counts("runs", &rows.iter().map(|it| it.1).collect::<Vec<_>>())
        .counts("runs with a mistake", &rows.iter().map(|it| it.2).collect::<Vec<_>>())
}

impl<O> Rich for System<O> {
    fn bundle(&self) -> Bundle {
        system(self.roles(), &self.invariants())
    }
}

fn system(roles: &[(String, Range<usize>)], invariants: &[&str]) -> Bundle {
    let numbers = |(_, nodes): &(String, Range<usize>)| match nodes.len() {
        1 => nodes.start.to_string(),
        _ => format!("{} to {}", nodes.start, nodes.end - 1),
    };
    let numbers: Vec<String> = roles.iter().map(numbers).collect();
    let sizes: Vec<usize> = roles.iter().map(|(_, nodes)| nodes.len()).collect();
    let table = Table::new(&format!("A system of {}", counted(sizes.iter().sum(), "node")))
        .texts("role", &roles.iter().map(|(role, _)| role.as_str()).collect::<Vec<_>>())
        .counts("nodes", &sizes)
        .texts("their numbers", &numbers.iter().map(String::as_str).collect::<Vec<_>>());
    let mut page = Page::default();
    page.add(&table.bundle());
    if !invariants.is_empty() {
        page.note(&format!("Invariants: “{}”.", invariants.join("”, “")));
    }
    page.finish("")
}

#[cfg(test)]
mod picture_tests;
#[cfg(test)]
pub(crate) mod tests;
