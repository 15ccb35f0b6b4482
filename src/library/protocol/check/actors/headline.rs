//! The first sentences of a model check's verdict, which say within which bounds it holds.

use super::result::{
    Allowance, Bounds, Coverage, ModelCheck, ProgressBounds, Sampled, SearchEnd, up_to,
};
use crate::check::gaps::EVERY_PROPERTY;
use crate::guarantees::{Sign, listed};
use crate::replay::Replay;
use pillars_core::number::grouped;

/// The most bounds that a verdict names.
const NAMED: usize = 3;

impl ModelCheck {
    pub(super) fn headline(&self) -> String {
        if let Some(Sampled::Broken(property, what)) = &self.sampled {
            let replayed = self.found.as_ref().filter(|run| run.broken().is_some());
            let told = || {
                format!("A run breaks the promise “{property}”: {}.", what.trim_end_matches('.'))
            };
            let verdict = replayed.map_or_else(told, Replay::verdict);
            return format!(
                "{verdict} The fuzzer has found this run beyond the bounds of the complete searches."
            );
        }
        match (&self.found, &self.goal) {
            (Some(found), Some(goal)) if found.holds() => {
                format!("The goal “{goal}” is reached after {} steps.", found.steps().len())
            }
            (Some(found), _) => found.verdict(),
            (None, _) if self.is_flooded() => {
                "The search has stopped, because the nodes flood the network: they answer each other \
                 with new messages without end, and no node changes."
                    .to_owned()
            }
            (None, Some(goal)) if self.is_out_of_reach() => {
                format!("The goal “{goal}” is out of reach {}.", self.complete_bounds())
            }
            (None, Some(goal)) => {
                format!(
                    "No state that was searched reaches the goal “{goal}”, and none breaks a promise."
                )
            }
            (None, None) if self.is_finished() => self.finished(),
            (None, None) => {
                "The search has not finished. No promise is broken in the states that it \
                             has seen; lower the bounds, prune, or raise the limit."
                    .to_owned()
            }
        }
    }

    /// The verdict on searches that have finished, and have found no run.
    fn finished(&self) -> String {
        let unchecked = self.properties.promises().iter().find(|it| it.sign == Sign::Unchecked);
        let (bounds, conflicts) = (self.complete_bounds(), self.conflicts());
        let uncovered = (!self.uncovered.is_empty())
            .then(|| format!("this does not cover {}", listed(self.uncovered.clone(), "or")));

        match (unchecked, &self.progress) {
            (Some(it), _) if it.promise == EVERY_PROPERTY || self.never.contains(&it.why) => {
                format!("The search proves nothing, because {}.", it.why)
            }
            (Some(it), _) => format!(
                "The promise “{}” is not checked, because {}. No promise of safety is broken {bounds}{}.",
                it.promise,
                it.why,
                but(&[conflicts])
            ),
            (None, progress) if let Some(Sampled::Runs(runs)) = self.sampled => {
                let common = progress.as_ref().and_then(|it| self.common_bounds(it));
                let chance = progress.as_ref().and_then(|it| it.chance);
                format!(
                    "{}No promise is broken {}{}. Longer runs were only sampled, and none of these {} breaks a \
                     promise either.{}",
                    if progress.is_some() { "" } else { "Safety only. " },
                    common.map_or(bounds, |it| format!("in any run with {it}")),
                    but(&[uncovered]),
                    grouped(runs),
                    chance.map(|it| format!(" {it}")).unwrap_or_default()
                )
            }
            (None, None) => {
                format!(
                    "Safety only. No promise is broken {bounds}{}.",
                    but(&[conflicts, uncovered])
                )
            }
            (None, Some(progress)) => match self.common_bounds(progress) {
                Some(common) => format!(
                    "No promise is broken in any run with {common}{}. Safety is checked {bounds}{}. {}",
                    but(&[uncovered]),
                    but(&[conflicts]),
                    progress.sentences()
                ),
                None => format!(
                    "No promise is broken {bounds}{}. {}",
                    but(&[conflicts, uncovered]),
                    progress.sentences()
                ),
            },
        }
    }

    /// The complete search for safety that has most in common with that for progress, and the bounds that they share.
    fn common_search(&self, progress: &ProgressBounds) -> Option<(&Coverage, Bounds)> {
        let Allowance { requests, crashes, .. } = progress.allowance;
        let shared = |it: Bounds| Bounds {
            requests: it.requests.min(requests),
            crashes: it.crashes.min(crashes),
            timeouts: it.timeouts,
        };
        let all = self.complete_searches().into_iter().map(|it| (it, shared(it.bounds)));
        all.max_by_key(|(_, it)| (it.requests, it.crashes, it.timeouts))
    }

    /// Whether the search for progress has fewer requests or crashes than that for safety.
    pub(super) fn falls_short(&self, progress: &ProgressBounds) -> bool {
        self.common_search(progress).is_some_and(|(search, common)| common != search.bounds)
    }

    /// The bounds within which both safety and progress were searched completely, in words.
    pub(super) fn common_bounds(&self, progress: &ProgressBounds) -> Option<String> {
        let (search, Bounds { requests, crashes, timeouts }) = self.common_search(progress)?;
        let faults = progress.allowance.faults;
        let mut all = vec![(requests, "request"), (timeouts, "timeout")];
        // Crashes count as faults, so they need a bound of their own only if it is the lower one.
        match crashes {
            _ if crashes >= faults => all.push((faults, "fault")),
            0 => all.extend([(faults, "fault"), (0, "crash")]),
            _ => all.extend([(crashes, "crash"), (faults - crashes, "other fault")]),
        }
        Some(self.limited(&all, search, progress.is_pruned))
    }

    /// Whether another check has been complete within the bounds of this one's first sentence.
    pub(super) fn is_covered_by(&self, other: &Self) -> bool {
        let is_covered = |it: Bounds| other.covers(it.requests, it.crashes, it.timeouts);
        let Some(progress) = &self.progress else {
            return self.complete_searches().iter().take(NAMED).all(|it| is_covered(it.bounds));
        };
        self.common_search(progress).is_none_or(|(_, common)| {
            let has_progress = other.progress.as_ref().is_some_and(|it| {
                let Allowance { requests, faults, crashes } = it.allowance;
                requests >= common.requests
                    && crashes >= common.crashes
                    && faults >= progress.allowance.faults
            });
            is_covered(common) && has_progress
        })
    }

    /// A clause that warns if the bounds in the verdict leave out conflicts between requests. With a single request,
    /// a promise such as agreement cannot fail, however many states are searched.
    fn conflicts(&self) -> Option<String> {
        const SAMPLED: &str = "conflicts between requests were only sampled";
        if !self.has_clients {
            return None;
        }

        let has_conflicts = |it: &&Coverage| it.bounds.requests >= 2;
        let tried: Vec<&Coverage> = self.searches.iter().filter(has_conflicts).collect();
        let complete = self.complete_searches();
        let Some(at) = complete.iter().position(has_conflicts) else {
            return match tried.is_empty() {
                false => Some(SAMPLED.to_owned()),
                true if self.has_rising_bounds => {
                    Some("no search has reached conflicts between requests".to_owned())
                }
                // The reader has asked for a single request.
                true => None,
            };
        };
        if at >= NAMED {
            return Some(format!("{SAMPLED}, except with {}", self.in_words(complete[at])));
        }

        // Many conflicts begin only when a request is tried again.
        let timed: Vec<_> = tried.iter().filter(|it| it.bounds.timeouts > 0).collect();
        let is_sampled = !timed.is_empty() && !timed.iter().any(|it| it.is_complete());
        is_sampled.then(|| format!("{SAMPLED} in runs with timeouts"))
    }

    /// The widest bounds that were searched completely, as the end of a clause.
    pub(super) fn complete_bounds(&self) -> String {
        let widest = self.complete_searches().into_iter().take(NAMED);
        let named: Vec<String> = widest.map(|it| self.in_words(it)).collect();
        match named.is_empty() {
            true => "in a coarse search".to_owned(),
            false => format!("in any run with {}", named.join(", or with ")),
        }
    }

    /// The complete searches, from the widest bounds to the narrowest.
    fn complete_searches(&self) -> Vec<&Coverage> {
        let mut all: Vec<&Coverage> = self.searches.iter().filter(|it| it.is_complete()).collect();
        let volume = |it: Bounds| {
            [it.requests, it.crashes, it.timeouts].map(|it| it as f64 + 1.0).iter().product::<f64>()
        };
        all.sort_by(|a, b| volume(b.bounds).total_cmp(&volume(a.bounds)));
        all
    }

    /// The bounds of a complete search, with what else has limited it.
    fn in_words(&self, search: &Coverage) -> String {
        let Bounds { requests, crashes, timeouts } = search.bounds;
        let all = [(requests, "request"), (crashes, "crash"), (timeouts, "timeout")];
        self.limited(&all, search, false)
    }

    /// Some bounds in words, with what else has limited their search. The first is that on requests.
    fn limited(&self, bounds: &[(usize, &str)], search: &Coverage, is_pruned: bool) -> String {
        let bounds = up_to(&bounds[usize::from(!self.has_clients)..]);
        match search.end {
            SearchEnd::Depth => format!("{bounds} in up to {} steps", search.depth),
            _ if is_pruned || search.pruned > 0 => format!("{bounds} outside the pruned states"),
            _ => bounds,
        }
    }
}

impl ProgressBounds {
    fn sentences(&self) -> String {
        format!("{}.{}", self.reach, self.chance.map(|it| format!(" {it}")).unwrap_or_default())
    }
}

/// The end of a sentence that has these reservations, or nothing if it has none.
fn but(reservations: &[Option<String>]) -> String {
    let all: Vec<&str> = reservations.iter().flatten().map(String::as_str).collect();
    if all.is_empty() { String::new() } else { format!(", but {}", all.join(", and ")) }
}
