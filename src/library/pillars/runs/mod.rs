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
use pillars_models::tools::actor::{Coverage, Fuzzed, ModelCheck, Replay, SearchEnd, System};
use pillars_models::tools::fuzz::{FuzzReport, Mistake};
use pillars_models::tools::number::grouped;
use pillars_models::tools::verdict::Sign;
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
        page.verdict(self.judgement().sign(), &self.verdict());
        let explained = self.counterexample().filter(|run| run.meaning().is_some());
        let head = std::mem::take(&mut page.html);
        // Searches that prove nothing and have found nothing are folded, unless there are no others.
        let tells = |it: &&Coverage| {
            it.is_complete() || matches!(it.end, SearchEnd::Broken | SearchEnd::Goal)
        };
        let (shown, others): (Vec<_>, Vec<_>) = searches.iter().partition(tells);
        let (shown, others) = if shown.is_empty() { (others, shown) } else { (shown, others) };
        page.add(&searches_in("The searches and their bounds", &shown));
        if !others.is_empty() {
            let title = "Searches that were not complete";
            page.fold(title, &searches_in(title, &others));
        }
        page.note(self.assumptions());
        page.never(self.never());
        page.before_all(|page| {
            page.html += &explained.map_or(head, |run| verdict(&run));
            self.counterexample().or_else(|| self.example()).iter().for_each(|run| page.run(run));
        });
        page.finish("")
    }
}

fn searches_in(title: &str, searches: &[&Coverage]) -> Bundle {
    let column = |of: fn(&Coverage) -> usize| searches.iter().map(|it| of(it)).collect::<Vec<_>>();
    let outcomes: Vec<String> = searches.iter().map(|it| it.outcome()).collect();
    let table = Table::new(title)
        .counts("requests", &column(|it| it.bounds.requests))
        .counts("crashes", &column(|it| it.bounds.crashes))
        .counts("timeouts", &column(|it| it.bounds.timeouts))
        .counts("states", &column(|it| it.states))
        .texts("outcome", &outcomes.iter().map(String::as_str).collect::<Vec<_>>());
    table.limit(searches.len()).bundle()
}

impl Rich for Fuzzed {
    fn bundle(&self) -> Bundle {
        let mut page = Page::summary(self, self.walks(), self.checks_progress(), self.left_out());
        page.before_all(|page| {
            for (at, (mistake, run)) in self.mistakes.iter().zip(self.counterexamples()).enumerate()
            {
                page.mistake(mistake, run, at > 0);
            }
        });
        page.finish("")
    }
}

impl Page {
    /// `walks` is the number of walks, and of those with a mistake.
    fn summary(
        check: &FuzzReport,
        walks: (usize, usize),
        checks_progress: bool,
        left_out: Option<&str>,
    ) -> Self {
        let (mut page, judgement) = (Self::default(), check.judgement());
        let mut rows: Vec<Row> =
            check.tried.iter().map(|it| (it.trial.name(), it.runs, it.wrong)).collect();
        rows.push(("walks, from rare states and with crashes", walks.0, walks.1));
        rows.retain(|(_, runs, _)| *runs > 0);
        let runs = grouped(rows.iter().map(|(_, runs, _)| runs).sum());
        if let Some(doubt) = judgement.doubt() {
            page.verdict(Sign::Unchecked, &format!("The runs prove nothing, because {doubt}."));
        } else if judgement.holds() {
            let start = if checks_progress { "No" } else { "Safety only. No" };
            let left_out = left_out.map(|why| format!(" Not checked: {why}.")).unwrap_or_default();
            page.verdict(
                Sign::Held,
                &format!("{start} promise is broken in {runs} runs.{left_out}"),
            );
        }
        let (wrong, right): (Vec<Row>, Vec<Row>) =
            rows.iter().partition(|(_, _, wrong)| *wrong > 0);
        let title = match check.mistakes.len() {
            0 => "No mistake was found".to_owned(),
            1 => "A mistake was found".to_owned(),
            more => format!("{more} mistakes were found"),
        };
        if !wrong.is_empty() {
            page.add(&table(&title, &wrong));
        }
        if !right.is_empty() {
            const RIGHT: &str = "Trials without a mistake";
            page.fold(RIGHT, &table(if wrong.is_empty() { &title } else { RIGHT }, &right));
        }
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
        self.plain.push(marked(Sign::Broken, &words));
        self.html += &banner(
            Sign::Broken,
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

/// The faults of a trial, the number of its runs, and of those with a mistake.
type Row = (&'static str, usize, usize);

fn table(title: &str, rows: &[Row]) -> Bundle {
    Table::new(title)
        .texts("what goes wrong", &rows.iter().map(|it| it.0).collect::<Vec<_>>())
        .counts("runs", &rows.iter().map(|it| it.1).collect::<Vec<_>>())
        .counts("runs with a mistake", &rows.iter().map(|it| it.2).collect::<Vec<_>>())
        .bundle()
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
