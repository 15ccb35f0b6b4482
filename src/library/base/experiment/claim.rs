//! Claims: statements about results that are checked whenever the notebook runs. Exercises are
//! claims that the reader has to make true.

use super::ticks::{GREEN, GREY, Held, badge, leave_group, tick};
use crate::display::{Bundle, Rich, display};
use crate::text::content;
use pillars_core::doubt::{Cause, provenance};
use pillars_core::holds::Holds;
use pillars_core::number::short;
use pillars_ipc::{ALL_CLAIMS, CLAIM};

/// A value and the range in which it is expected; made by [`about`] and [`between`].
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Check {
    found: f64,
    least: f64,
    most: f64,
}

impl Holds for Check {
    fn verdict(&self) -> (bool, String) {
        let Self { found, least, most } = *self;
        let limit = found.max(least).min(most);
        // Use enough digits to show on which side of the limit the value lies.
        let is_apart = |digits: &usize| short(found, *digits) != short(limit, *digits);
        let digits = (4..=12).find(is_apart).unwrap_or(4);
        let middle = (least + most) / 2.0;
        let expected = if most == f64::INFINITY {
            format!("at least {}", short(least, digits))
        } else if least == f64::NEG_INFINITY {
            format!("at most {}", short(most, digits))
        } else if most - least <= 1e-6 * middle.abs().max(1.0) {
            short(middle, digits)
        } else {
            format!("{} to {}", short(least, digits), short(most, digits))
        };
        let found = short(found, digits);
        ((least..=most).contains(&self.found), format!("found {found}, expected {expected}"))
    }
}

/// Checks that `found` is approximately `expected`: that the two differ by at most `by`, which has
/// the same unit. NaN never passes.
///
/// ```
/// # use pillars::prelude::*;
/// let wait = Queue::mm1(0.9, 1.0).theory().unwrap().wait;
/// claim("At 90 % load a request waits nine service times.", about(wait, 9.0, 0.01));
/// ```
pub fn about(found: f64, expected: f64, by: f64) -> Check {
    // Widen the tolerance for rounding errors, so that `about(0.3, 0.2, 0.1)` passes.
    let by = by.abs() * (1.0 + 1e-9) + expected.abs() * 1e-12;
    Check { found, least: expected - by, most: expected + by }
}

/// Checks that `found` is from `least` to `most`, both included. NaN never passes.
///
/// ```
/// # use pillars::prelude::*;
/// let wait = Queue::mm1(0.8, 1.0).simulate(Trials::new(10, 50_000)).wait.mean;
/// claim("At 80 % load a request waits about four service times.", between(wait, 3.5, 4.5));
/// ```
pub fn between(found: f64, least: f64, most: f64) -> Check {
    Check { found, least, most }
}

/// Checks a statement about a result. If `condition` holds, the cell shows `sentence` with a tick;
/// if not, the cell ends with an error. In JupyterLab and Notebook 7 it shows that error and goes on,
/// so that a reader who has changed a number still gets all results. A cell may make several claims,
/// and each is shown as soon as it is checked; `claims` puts them into one line.
///
/// The condition is a `bool`, or a comparison by [`about`] or [`between`], whose error message
/// contains the value found.
///
/// A claim also fails unless it is certainly independent of each result with a warning, and of stale values. The
/// kernel follows such a result into all that its statement may have changed, shared or written, so a separate
/// simulation's warning fails nothing. In a program without the kernel, every warning that the thread has raised
/// counts. To accept a result in spite of its warning, compute it inside `with_doubts`.
///
/// ```
/// # use pillars::prelude::*;
/// let wait = |load| Queue::mm1(load, 1.0).theory().unwrap().wait;
/// claim("Half the load more than halves the wait.", wait(0.4) < wait(0.8) / 2.0);
/// ```
///
/// # Panics
/// If the condition does not hold, or may rest on a warning. The cell fails even if the panic is caught, or ends only
/// a thread.
#[track_caller]
pub fn claim(sentence: &str, condition: impl Holds) {
    state(sentence, false, &condition);
}

/// Checks a calculation with given numbers, as [`claim`] checks a result. It catches a slip of the
/// pen, but no experiment can refute it, so it is shown with `=` instead of a tick.
///
/// ```
/// # use pillars::prelude::*;
/// arithmetic("Four nines allow 53 minutes a year.", about(0.0001 * 525_600.0, 53.0, 0.5));
/// ```
///
/// # Panics
/// If the condition does not hold.
#[track_caller]
pub fn arithmetic(sentence: &str, condition: impl Holds) {
    state(sentence, true, &condition);
}

/// The part of [`claim`] that does not depend on the type of the condition, so that cells need not
/// compile it.
#[track_caller]
fn state(sentence: &str, is_arithmetic: bool, condition: &dyn Holds) {
    let (holds, found) = unless_in_doubt(condition.verdict(), true);
    if std::env::var_os(ALL_CLAIMS).is_some() {
        // The cell goes on, so that one failed claim hides no other.
        let claim = serde_json::json!({ "sentence": sentence, "holds": holds, "found": found });
        display(Bundle::plain(format!("{holds}: {sentence}")).with(CLAIM, claim.to_string()));
        return;
    }

    if holds {
        return tick(Held { sentence: scoped(sentence, condition), is_arithmetic });
    }
    let found = if found.is_empty() { found } else { format!(" ({found})") };
    let message = format!("claim failed: {sentence}{found}");
    let is_deferred = cfg_select! {
        unix => crate::fault::is_deferred(&message),
        _ => false,
    };
    if !is_deferred {
        #[cfg(unix)]
        crate::fault::note_failure(pillars_ipc::Fault::PANIC, &message);
        panic!("{message}");
    }
    leave_group();
}

/// A sentence, followed by the limits within which its condition was checked.
fn scoped(sentence: &str, condition: &dyn Holds) -> String {
    match condition.scope() {
        scope if scope.is_empty() => sentence.to_owned(),
        scope => format!("{sentence} (Checked {scope}.)"),
    }
}

/// Turns a verdict into a failure if it may rest on a warning, whose sentence has the remedy.
fn unless_in_doubt((holds, found): (bool, String), may_accept: bool) -> (bool, String) {
    let doubts = provenance::of_claim();
    if doubts.is_empty() {
        return (holds, found);
    }
    let warnings: Vec<_> = doubts.iter().map(|it| format!("“{}”", it.sentence)).collect();
    let mut told = if holds || found.is_empty() { String::new() } else { format!("{found}, and ") };
    told += &format!("the result has the warning {}", warnings.join(" and "));

    if provenance::is_from_outside_variables() {
        told += "; a static or a file keeps its warnings until you restart the kernel";
    }
    if may_accept && doubts.iter().any(|it| it.cause != Cause::Stale) {
        told += "; to accept such a result on purpose, compute it inside `with_doubts`";
    }
    (false, told)
}

/// Shows whether the reader has solved an exercise. If `condition` does not hold, the cell shows
/// "not yet" with the goal and the value found so far. This is not an error, so the rest of the
/// notebook still runs. As for a [`claim`], a result with a warning does not count. When nbgrader or
/// `pillars homework` runs the notebook, an unsolved exercise is an error, so its cell earns no points.
///
/// ```
/// # use pillars::prelude::*;
/// let load = 0.8; // your answer
/// let wait = Queue::mm1(load, 1.0).theory().unwrap().wait;
/// exercise("A request waits four service times.", about(wait, 4.0, 0.05));
/// ```
#[track_caller]
pub fn exercise(goal: &str, condition: impl Holds) {
    judge(goal, &condition);
}

#[track_caller]
fn judge(goal: &str, condition: &dyn Holds) {
    let (is_solved, found) = unless_in_doubt(condition.verdict(), false);
    if is_solved {
        display(Marked {
            sign: "✓",
            word: "solved",
            colour: GREEN,
            text: &scoped(goal, condition),
        });
        return;
    }
    let text = if found.is_empty() { goal.to_owned() } else { format!("{goal} So far: {found}.") };
    display(Marked { sign: "○", word: "not yet", colour: GREY, text: &text });
    #[cfg(unix)]
    if crate::fault::is_graded() {
        let message = format!("the exercise is not solved: {text}");
        crate::fault::note_failure(pillars_ipc::Fault::ERROR, &message);
    }
}

struct Marked<'a> {
    sign: &'a str,
    word: &'a str,
    colour: &'a str,
    text: &'a str,
}

impl Rich for Marked<'_> {
    fn bundle(&self) -> Bundle {
        let Self { sign, word, colour, text } = self;
        let badge = badge(colour, &format!("{sign} {word}"));
        let html = format!("<p style=\"margin:.2em 0\">{badge} {}</p>", content(text));
        Bundle::plain(format!("{sign} {text}")).with("text/html", html)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[should_panic(expected = "claim failed: No read is stale. (3 are)")]
    fn a_condition_may_say_what_it_has_found() {
        claim("No read is stale.", (false, "3 are"));
    }

    #[test]
    #[should_panic(expected = "claim failed: waiting doubles")]
    fn a_claim_that_fails_ends_the_cell() {
        claim("waiting doubles", false);
    }

    #[test]
    #[should_panic(expected = "claim failed: It is 44. (found 51.2, expected 40 to 48)")]
    fn a_claim_about_a_value_tells_the_one_that_was_found() {
        claim("It is 44.", between(51.2, 40.0, 48.0));
    }

    #[test]
    #[should_panic(
        expected = "claim failed: It is short. (the result has the warning “At a load of 1.02"
    )]
    fn without_the_kernel_a_claim_rests_on_the_warnings_of_its_thread() {
        use crate::prelude::*;
        let wait = || Queue::mm1(1.02, 1.0).simulate(Trials::new(10, 2_000)).wait.mean;
        std::thread::spawn(wait).join().unwrap();
        claim("It is accepted.", with_doubts(wait).0 < 100.0);
        claim("It is short.", wait() < 100.0);
    }

    #[test]
    fn a_range_may_be_open_at_one_end() {
        assert_eq!(between(7.0, 15.0, f64::INFINITY).verdict().1, "found 7, expected at least 15");
        assert_eq!(between(7.0, f64::NEG_INFINITY, 5.0).verdict().1, "found 7, expected at most 5");
    }

    #[test]
    fn a_value_is_about_another_within_a_tolerance() {
        for (found, holds) in [(0.1, true), (0.3, true), (0.31, false), (f64::NAN, false)] {
            assert_eq!(about(found, 0.2, 0.1).verdict().0, holds, "{found}");
        }
        assert!(about(12.0, 12.0, 0.0).verdict().0);
        assert_eq!(about(0.5, 1.0, 0.0).verdict().1, "found 0.5, expected 1");
        let (holds, told) = [about(1.0, 1.0, 0.0), about(2.0, 3.0, 0.5)].verdict();
        assert_eq!((holds, &*told), (false, "found 2, expected 2.5 to 3.5"));
    }
}
