//! The transcript of a run: each step with what it has changed, done and printed.

use super::page::verdict;
use super::told::{Told, ToldRun, heading};
use super::words::{folded, marked};
use crate::chart::figure;
use crate::chart::stepper::{MOST, PROJECTOR, Recorded as _, still_of};
use crate::display::{Bundle, Rich, motion};
use crate::fields::state;
use crate::text::{content, counted, cut};
use pillars_models::tools::actor::Replay;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// A longer run is abridged in a terminal: a *routine* step, which does what several earlier ones have done, is summarised.
const WHOLE: usize = 100;
const SEVERAL: usize = 3;
/// So many of the last steps are never abridged.
const LAST: usize = 20;
/// In a longer run still, a step that repeats an earlier one word for word and changes nothing is only counted.
const LISTED: usize = 400;
/// The most characters of a line in a terminal, and the most calls that are listed there.
const LINE: usize = 240;
const CALLS: usize = 30;
/// The most items of a list in a node that a terminal shows.
const ITEMS: usize = 8;
/// The most steps of the picture in a page of its own, and the most characters of a line there.
const PAGED: usize = 3_000;
const LONG_LINE: usize = 1_500;
const LIST: &str = "max-height:50vh;overflow:auto;padding:.2em .4em;font:12px/1.45 monospace;overflow-wrap:anywhere;\
                    border:1px solid rgba(128,128,128,0.45)";

/// Gives a run its transcript.
pub trait Transcribe {
    /// Shows each step with the fields that it has changed, what it has written and sent, and what it
    /// has printed. In a notebook, the animation of the run comes first, with all fields of the nodes.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// data! { struct Clock { ticks: u64 } }
    /// impl Actor for Clock {
    ///     type Object = NoClients;
    ///     type Message = ();
    ///     fn on_start(&mut self, cx: &mut Context<Self>) { cx.set_timer((), 10.0) }
    ///     fn on_message(&mut self, _: usize, _: (), _: &mut Context<Self>) { self.ticks += 1 }
    /// }
    /// let run = System::of(1, |_| Clock { ticks: 0 }).replay("node 0 times out: ()");
    /// assert!(run.transcript().to_string().contains("ticks: 0 → 1"));
    /// ```
    fn transcript(&self) -> Transcript;
}

impl Transcribe for Replay {
    fn transcript(&self) -> Transcript {
        Transcript(ToldRun::of(self))
    }
}

/// Each step of a run, with what it has changed, done and printed. `Replay::transcript` makes one.
#[derive(Clone)]
pub struct Transcript(ToldRun);

impl Transcript {
    /// The whole run as text. `Lab::repeat` takes its steps again. If the states of all steps have more
    /// than 20 MB together, the earliest steps lack their changes, and the text says so.
    pub fn text(&self) -> String {
        self.lines(false).chain([self.verdict()]).collect::<Vec<_>>().join("\n")
    }

    /// The whole run as a page of HTML to step through, which needs no other file.
    pub fn page(&self) -> String {
        motion::page("A run, step by step", &(verdict(&self.0.run) + &self.html_of(PAGED)))
    }

    fn verdict(&self) -> String {
        marked(self.0.run.sign(), &self.0.run.verdict())
    }

    /// The steps, the last states and the calls, as they fit a terminal.
    pub(crate) fn abridged(&self) -> String {
        self.lines(true).map(|line| cut(&line, LINE)).collect::<Vec<_>>().join("\n")
    }

    /// The picture and the steps, as HTML for a notebook.
    pub(crate) fn html(&self) -> String {
        self.html_of(MOST)
    }

    /// The picture has at most this many steps, and the list has all.
    fn html_of(&self, most: usize) -> String {
        let film = self.0.run.stepper().ending(most).film();
        let mut shown = film.json();
        shown["showsFields"] = true.into();
        let line = |text: &str, indent: usize| {
            let style = format!("padding-left:{}em;text-indent:-1em", indent + 1);
            format!("<div style=\"{style}\">{}</div>", content(&cut(text, LONG_LINE)))
        };
        let step = |step: &Told| {
            let details = step.changes.iter().chain(&step.effects).chain(&step.printed);
            let details: String = details.map(|it| line(it, 2)).collect();
            format!(
                "<div><b>{}. {}</b>{details}</div>",
                step.number,
                content(&cut(&step.line, LONG_LINE))
            )
        };
        let steps: String =
            self.0.steps.iter().filter(|it| !it.is_plain_start()).map(step).collect();
        let calls: String = self.0.calls().iter().map(|call| line(call, 0)).collect();
        format!(
            "{}{}<div class=\"pillars-transcript\" tabindex=\"0\" style=\"{LIST}\">{}{steps}</div>{}",
            PROJECTOR.element(&shown, &figure::page(&still_of(&film))),
            PROJECTOR.script(),
            self.omission().map(|it| line(&it, 0)).unwrap_or_default(),
            folded("The calls", &calls)
        )
    }

    fn omission(&self) -> Option<String> {
        let steps = counted(self.0.outlined, "step");
        (self.0.outlined > 0).then(|| {
            format!("The states are so large that the changes in the first {steps} are left out.")
        })
    }

    fn lines(&self, is_abridged: bool) -> impl Iterator<Item = String> {
        let mut lines = self.step_lines(is_abridged);
        lines.push("\nThe nodes after the last step:".to_owned());
        for (number, node) in self.0.run.nodes().iter().enumerate() {
            // Most clients of a crowd take no part.
            if !is_abridged || self.0.takes_part(number) {
                lines.push(format!("  {}", heading(node)));
                lines.extend(
                    state(node, if is_abridged { ITEMS } else { usize::MAX })
                        .iter()
                        .map(|line| format!("    {line}")),
                );
            }
        }
        let calls = self.0.calls();
        let left_out = if is_abridged { calls.len().saturating_sub(CALLS) } else { 0 };
        if !calls.is_empty() {
            let last = if left_out > 0 { format!("last {CALLS} ") } else { String::new() };
            lines.push(format!("\nThe {last}calls, in the order in which they began:"));
            lines.extend(calls[left_out..].iter().map(|call| format!("  {call}")));
        }
        lines.into_iter()
    }

    fn step_lines(&self, is_abridged: bool) -> Vec<String> {
        let count = self.0.run.steps().len();
        let is_long = is_abridged && count > WHOLE;
        let mut lines = vec![format!(
            "The run has {}. Under a step stand the fields that it changes, what it does (⇒), and what it prints (│).",
            counted(count, "step")
        )];
        lines.push("A message that no step receives is lost or late.".to_owned());
        lines.extend(self.omission());
        if is_long {
            lines.push("A step that is like several earlier ones has only names under it, after “like before”.".to_owned());
        }
        let (mut kinds, mut texts, mut idle) =
            (BTreeMap::<String, usize>::new(), BTreeSet::new(), 0);
        for step in self.0.steps.iter().filter(|it| !it.is_plain_start()) {
            let times =
                step.kind().map(|kind| *kinds.entry(kind).and_modify(|it| *it += 1).or_default());
            let is_routine = is_long && times >= Some(SEVERAL) && step.number + LAST <= count;
            let is_repeated = step.idle_text().is_some_and(|text| !texts.insert(text));
            if is_routine && is_repeated && count > LISTED {
                idle += 1;
                continue;
            }
            if idle > 0 {
                let steps = counted(std::mem::take(&mut idle), "step");
                lines.push(format!(
                    "       … {steps}, each equal to an earlier one that changes nothing"
                ));
            }
            lines.push(format!("{:5}. {}", step.number, step.line));
            let mut details = [&step.changes[..], &step.effects].concat();
            if is_routine && !details.is_empty() {
                details = vec![format!("like before: {}", step.summary())];
            }
            lines
                .extend(details.iter().chain(&step.printed).map(|line| format!("         {line}")));
        }
        lines
    }
}

/// The schedule in the text of a transcript. Each step stays on its line, so that a message can name that.
pub(crate) fn schedule_in(text: &str) -> String {
    text.lines().map(|line| numbered(line).map_or("", |it| it.1)).collect::<Vec<_>>().join("\n")
}

/// The number of steps that the text of a transcript says it has, and the number of its last step, if that is lower.
pub(crate) fn shortfall(text: &str) -> Option<(usize, usize)> {
    let stated = text.lines().find_map(|line| line.strip_prefix("The run has "))?;
    let stated: usize = stated.split(' ').next()?.replace(',', "").parse().ok()?;
    let last = text.lines().filter_map(numbered).map(|(number, _)| number).max().unwrap_or(0);
    (last < stated).then_some((stated, last))
}

/// The number and the step of a line that has one.
fn numbered(line: &str) -> Option<(usize, &str)> {
    let (number, step) = line.split_once(". ").filter(|(number, _)| number.len() <= 5)?;
    Some((number.trim_start().parse().ok()?, step))
}

/// Written with the verdict last, where a terminal leaves it in view. A long run is abridged.
impl fmt::Display for Transcript {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(f, "{}\n\n{}", self.abridged(), self.verdict())
    }
}

impl fmt::Debug for Transcript {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl Rich for Transcript {
    fn bundle(&self) -> Bundle {
        Bundle::plain(self.to_string()).with("text/html", verdict(&self.0.run) + &self.html())
    }
}
