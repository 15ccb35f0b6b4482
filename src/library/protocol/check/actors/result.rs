//! The result of a model check: what was covered, and what was found.

use crate::check::gaps::EVERY_PROPERTY;
use crate::guarantees::{Judgement, listed};
use crate::replay::Replay;
use pillars_core::number::grouped;
use std::fmt;

/// The most requests, faults, and crashes among the faults.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Allowance {
    pub requests: usize,
    pub faults: usize,
    pub crashes: usize,
}

/// The widest search for a lack of progress that was complete.
#[derive(Clone)]
pub(super) struct ProgressBounds {
    pub allowance: Allowance,
    pub is_pruned: bool,
    /// The bounds as a sentence without its full stop, and a further one if progress relies on chance.
    pub reach: String,
    pub chance: Option<&'static str>,
}

/// The most requests, crashes and timeouts in a run of a search.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Bounds {
    /// The requests of all clients together.
    pub requests: usize,
    /// The crashes of all nodes together.
    pub crashes: usize,
    /// The timers that fire, at all nodes together.
    pub timeouts: usize,
}

impl Bounds {
    /// Whether every run within `other` is within these bounds.
    pub fn include(self, other: Self) -> bool {
        self.requests >= other.requests
            && self.crashes >= other.crashes
            && self.timeouts >= other.timeouts
    }
}

/// Written as "2 requests, 1 crash and 0 timeouts".
impl fmt::Display for Bounds {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let count = |count: usize, one: &str, more: &str| {
            format!("{count} {}", if count == 1 { one } else { more })
        };
        let requests = count(self.requests, "request", "requests");
        let crashes = count(self.crashes, "crash", "crashes");
        write!(f, "{requests}, {crashes} and {}", count(self.timeouts, "timeout", "timeouts"))
    }
}

pub(super) fn counted(count: usize, what: &str) -> String {
    match count {
        0 => format!("no {what}"),
        1 => format!("1 {what}"),
        _ => format!("{} {what}{}", grouped(count), if what.ends_with("sh") { "es" } else { "s" }),
    }
}

/// Bounds in words: "up to 2 requests, 1 crash and no timeout". Those that are 0 come last.
pub(super) fn up_to(bounds: &[(usize, &str)]) -> String {
    let (some, none): (Vec<_>, Vec<_>) = bounds.iter().partition(|(count, _)| *count > 0);
    let words =
        some.iter().chain(&none).map(|(count, what): &&(usize, &str)| counted(*count, what));
    format!("{}{}", if some.is_empty() { "" } else { "up to " }, listed(words.collect(), "and"))
}

/// Why a search has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum SearchEnd {
    /// It has seen every state within its bounds.
    Complete,
    /// It has seen every state within its bounds up to the depth that was set.
    Depth,
    /// It has gone through its bounds, but from only one of the states in which the nodes have the same
    /// fields, or from fewer still. So it may have missed a run.
    Coarse,
    /// It has found a violated guarantee.
    Broken,
    /// It has reached its goal.
    Goal,
    /// It has reached its limit on states.
    States,
    /// It has reached its limit on memory.
    Memory,
    /// It has reached its limit on time.
    Time,
    /// The nodes answer each other with new messages without end.
    Flood,
}

/// What one search has covered.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Coverage {
    /// Its bounds.
    pub bounds: Bounds,
    /// The number of distinct states that it has checked.
    pub states: usize,
    /// The number of steps between them.
    pub transitions: usize,
    /// The number of states from which it has not continued, because they were pruned.
    pub pruned: usize,
    /// It has checked every state that this many steps can reach. A step includes its syncs, and the
    /// responses to it that change no node.
    pub depth: usize,
    /// Why it has ended.
    pub end: SearchEnd,
}

impl Coverage {
    /// Whether it has checked all that it was asked to.
    pub fn is_complete(&self) -> bool {
        matches!(self.end, SearchEnd::Complete | SearchEnd::Depth)
    }

    /// Whether no limit and no run has ended it.
    pub(super) fn is_through(&self) -> bool {
        self.is_complete() || self.end == SearchEnd::Coarse
    }

    /// How it has ended, in words.
    pub fn outcome(&self) -> String {
        let depth = self.depth;
        let stopped = |why: &str| format!("stopped {why}, complete to depth {depth}");
        let outcome = match self.end {
            SearchEnd::Complete => "complete".to_owned(),
            SearchEnd::Depth => format!("complete to depth {depth}"),
            SearchEnd::Coarse => "coarse, so not complete".to_owned(),
            SearchEnd::Broken => "found a broken promise".to_owned(),
            SearchEnd::Goal => "reached the goal".to_owned(),
            SearchEnd::States => stopped("at the limit on states"),
            SearchEnd::Memory => stopped("at the limit on memory"),
            SearchEnd::Time => stopped("at the limit on time"),
            SearchEnd::Flood => stopped("because the nodes flood the network with new messages"),
        };
        match self.pruned {
            0 => outcome,
            pruned => format!("{outcome}, with {} pruned", grouped(pruned)),
        }
    }
}

/// Written as "2 requests, 1 crash and 0 timeouts: 1,234 states, complete".
impl fmt::Display for Coverage {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        let states = if self.states == 1 { "state" } else { "states" };
        write!(f, "{}: {} {states}, {}", self.bounds, grouped(self.states), self.outcome())
    }
}

/// The result of `System::model_check` or of a `StateSearch`: the searches that were made, and the
/// run that was found, if one was.
///
/// A tick means that no guarantee is violated within the bounds that the verdict's first sentence names. After
/// a check without bounds, the second sentence says how many longer runs the fuzzer has sampled. A *fault*
/// is a crash, a message that is lost or repeated, or a timer that fires early. Safety is cheaper to check
/// than progress, so the list of searches may have wider bounds. That the nodes agree in the end, and that
/// they keep their updates, counts as progress.
///
/// With a single request, a guarantee such as agreement cannot fail. To search conflicts between requests
/// completely, set the bounds yourself, as in `.search().requests(2).timeouts(1)`.
///
/// A goal is neither good nor bad, so it has signs of its own: ⚑ if it is reached, and ⚐ if no run within the
/// bounds reaches it.
///
/// A tick says "safety only" if progress was not checked. That happens if the system guarantees no
/// progress, if the search was `safety_only()`, or if it had bounds of your own and could not check that
/// new calls get a response.
///
/// The search for a lack of progress is often too large to include crashes. The checker then tries one
/// crash at each of the first steps of a run, and [`assumptions`](ModelCheck::assumptions) counts these runs. It does not do so after
/// `prune`, or from a replay. The bounds of the first sentence have no crash in either case.
#[derive(Clone)]
pub struct ModelCheck {
    pub(super) searches: Vec<Coverage>,
    pub(super) found: Option<Replay>,
    pub(super) goal: Option<String>,
    pub(super) assumptions: String,
    pub(super) never: Vec<String>,
    /// What has become of each promise, if no run was found and the searches were finished.
    pub(super) properties: Judgement,
    /// The bounds within which progress was checked, if it was.
    pub(super) progress: Option<ProgressBounds>,
    /// The promises and the kinds of call for which the bounds of the first sentence do not hold.
    pub(super) uncovered: Vec<String>,
    pub(super) has_progress_with_crash: bool,
    /// Sentences that end the verdict.
    pub(super) remarks: Vec<String>,
    /// Further sentences on what was checked.
    pub(super) details: Vec<String>,
    pub(super) sampled: Option<Sampled>,
    pub(super) has_clients: bool,
    /// Whether a coarse search was asked for.
    pub(super) is_coarse: bool,
    pub(super) has_rising_bounds: bool,
}

impl ModelCheck {
    /// Whether no guarantee is violated within bounds that were searched completely, and the searches leave
    /// no [`doubt`](ModelCheck::doubt). With a goal: whether it was reached before any guarantee was violated.
    pub fn holds(&self) -> bool {
        self.judgement().holds()
    }

    /// What has become of each guarantee, or of the goal.
    pub fn judgement(&self) -> Judgement {
        let none = Judgement::default();
        if let Some(Sampled::Broken(property, _)) = &self.sampled {
            return none.broken(property);
        }
        match (self.found.as_ref().map(Replay::broken), &self.goal) {
            (Some(Some(broken)), _) => none.broken(broken.property),
            (Some(None), goal) => none.reached(goal.as_deref().unwrap_or_default()),
            (None, Some(goal)) if self.is_out_of_reach() => none.out_of_reach(goal),
            (None, Some(goal)) => none.unchecked(goal, "the goal is not reached"),
            (None, None) if self.is_finished() => self.properties.clone(),
            (None, None) => none.unchecked(EVERY_PROPERTY, "the search has not finished"),
        }
    }

    /// Whether there is a goal, and no run within the bounds reaches it or violates a guarantee. Every search
    /// must have been complete, and have left no [`doubt`](ModelCheck::doubt).
    pub fn is_out_of_reach(&self) -> bool {
        let is_complete = |it: &Coverage| it.end == SearchEnd::Complete;
        let has_found_nothing = self.found.is_none() && self.doubt().is_none();
        self.goal.is_some() && has_found_nothing && self.searches.iter().all(is_complete)
    }

    /// Whether safety is checked with crashes, and progress only without them.
    pub(super) fn lacks_crashes(&self) -> bool {
        let has_crashes = self.searches.iter().any(|it| it.is_complete() && it.bounds.crashes > 0);
        has_crashes && self.progress.is_some() && !self.has_progress_with_crash
    }

    /// Adds to the verdict which kinds of call are left out and why, if some are.
    pub(super) fn leaves_out(&mut self, why: Option<String>) {
        self.remarks.extend(why.map(|why| format!("Not checked: {why}.")));
    }

    pub(super) fn is_finished(&self) -> bool {
        // Bounds within which nothing happens prove nothing about a system that can do more.
        let is_done =
            |it: &Coverage| it.is_complete() || self.is_coarse && it.end == SearchEnd::Coarse;
        let counts = |it: &Coverage| is_done(it) && it.transitions > 0;
        let mut all = self.searches.iter();
        !self.is_flooded() && (all.clone().all(is_done) || all.any(counts))
    }

    /// What has happened in no run that was searched, as clauses such as "no timer Retry fired". It is
    /// empty if a run was found.
    pub fn never(&self) -> &[String] {
        &self.never
    }

    /// Why the searches prove nothing although they have found no violated guarantee, as a clause: nothing
    /// has happened, a kind of call has never succeeded, or a guarantee has never applied or is not checked.
    pub fn doubt(&self) -> Option<&str> {
        let is_broken = self.found.is_some() || matches!(self.sampled, Some(Sampled::Broken(..)));
        self.properties.doubt().filter(|_| !is_broken)
    }

    pub(super) fn is_flooded(&self) -> bool {
        self.searches.iter().any(|it| it.end == SearchEnd::Flood)
    }

    /// A short run that violates a guarantee, or `None` if none was found.
    pub fn counterexample(&self) -> Option<Replay> {
        self.found.clone().filter(|found| !found.holds())
    }

    /// A short run that reaches the goal, or `None` if none was found. Its `search` continues from
    /// there.
    pub fn example(&self) -> Option<Replay> {
        self.found.clone().filter(|found| found.holds())
    }

    /// Whether a search that included these bounds was complete.
    pub fn covers(&self, requests: usize, crashes: usize, timeouts: usize) -> bool {
        let bounds = Bounds { requests, crashes, timeouts };
        self.searches.iter().any(|it| it.end == SearchEnd::Complete && it.bounds.include(bounds))
    }

    /// The searches that were made, except for those which a later, complete one includes.
    pub fn searches(&self) -> &[Coverage] {
        &self.searches
    }

    /// What the searches have assumed and checked, in words.
    pub fn assumptions(&self) -> &str {
        &self.assumptions
    }

    /// The bounds within which a tick holds, as the end of a clause.
    pub(crate) fn scope(&self) -> String {
        let progress = self.progress.as_ref();
        let bounds = match progress.and_then(|it| self.common_bounds(it)) {
            None => self.complete_bounds(),
            Some(common)
                if !self.has_rising_bounds && progress.is_some_and(|it| self.falls_short(it)) =>
            {
                format!("for safety {}, and for progress with {common}", self.complete_bounds())
            }
            Some(common) => format!("in any run with {common}"),
        };
        match self.sampled {
            _ if self.goal.is_some() => String::new(),
            Some(Sampled::Runs(runs)) => format!("{bounds}, and in {} sampled runs", grouped(runs)),
            _ => bounds,
        }
    }

    /// The result in a few sentences.
    pub fn verdict(&self) -> String {
        [&[self.headline()], &self.remarks[..]].concat().join(" ")
    }
}

/// What the fuzzer adds to a model check.
pub(crate) struct Sample {
    pub sampled: Sampled,
    pub found: Option<Replay>,
    pub doubt: Option<String>,
}

#[derive(Clone)]
pub(crate) enum Sampled {
    /// So many runs have violated no guarantee.
    Runs(usize),
    /// A violated guarantee, and the contradiction in words.
    Broken(String, String),
}

/// Written as the verdict, the steps of the run that was found, and a line for each search.
impl fmt::Display for ModelCheck {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        f.write_str(&self.verdict())?;
        let steps = self.found.as_ref().map_or(&[][..], Replay::steps);
        (1..).zip(steps).try_for_each(|(number, line)| write!(f, "\n{number:3}. {line}"))?;
        self.searches.iter().try_for_each(|search| write!(f, "\n{search}"))?;
        write!(f, "\n{}", self.assumptions)?;
        match &self.never[..] {
            [] => Ok(()),
            never => write!(f, "\nIn all runs, {}.", never.join("; ")),
        }
    }
}

impl fmt::Debug for ModelCheck {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
