//! An output about runs that is built part by part, as plain text and as HTML.

use super::words::{banner, folded, marked, note};
use crate::chart::figure;
use crate::chart::stepper::{Film, PROJECTOR, Recorded as _, Step, Stepper, still_of};
use crate::display::{Bundle, player};
use crate::text::{content, counted, cut, with_collapsed_hint};
use pillars_models::tools::actor::Replay;
use pillars_models::tools::fuzz::Mistake;
use pillars_models::tools::verdict::Sign;

/// The most steps that are listed as plain text and as HTML.
const LISTED: usize = 100;
const SHOWN: usize = 40;
/// The most characters of a step.
const LINE: usize = 160;
const LIST: &str = "margin:.2em 0 .4em;padding-left:3.5em;font-size:90%;line-height:1.4";

#[derive(Default)]
pub(super) struct Page {
    pub plain: Vec<String>,
    pub html: String,
    /// The first still, which has an image for print.
    printed: Option<Bundle>,
}

/// The verdict on a run, as HTML. The picture shows the states, so the meaning of an invariant replaces their list.
pub(crate) fn verdict(run: &Replay) -> String {
    let words = match run.broken().zip(run.meaning()).filter(|_| run.goal().is_none()) {
        Some((broken, meaning)) => {
            format!(
                "Step {} breaks the promise “{}”, which says: {meaning}",
                broken.step, broken.property
            )
        }
        None => run.verdict(),
    };
    banner(run.sign(), &words)
}

impl Page {
    pub fn verdict(&mut self, sign: Sign, text: &str) {
        self.plain.push(marked(sign, text));
        self.html += &banner(sign, text);
    }

    /// Adds the verdict on a run.
    pub fn judged(&mut self, run: &Replay) {
        self.plain.push(marked(run.sign(), &run.verdict()));
        self.html += &verdict(run);
    }

    pub fn note(&mut self, text: &str) {
        self.plain.push(text.to_owned());
        self.html += &note(text);
    }

    /// Adds what has happened in no run.
    pub fn never(&mut self, clauses: &[String]) {
        if !clauses.is_empty() {
            self.note(&format!("In all runs, {}.", clauses.join("; ")));
        }
    }

    pub fn add(&mut self, part: &Bundle) {
        self.plain.extend(part.text("text/plain").map(str::to_owned));
        self.html += &player::page(part);
    }

    /// Adds a part whose HTML is folded under a summary.
    pub fn fold(&mut self, summary: &str, part: &Bundle) {
        self.plain.extend(part.text("text/plain").map(str::to_owned));
        self.html += &folded(summary, &player::page(part));
    }

    /// Adds parts that come first on a screen. In plain text they come last, where a terminal leaves them in view.
    pub fn before_all(&mut self, add: impl FnOnce(&mut Self)) {
        let rest = std::mem::take(&mut self.html);
        add(self);
        self.html += &rest;
    }

    /// Adds the parts of a run, in a fold if one has been shown already.
    pub fn folded_if(&mut self, is_folded: bool, add: impl FnOnce(&mut Self)) {
        let start = self.html.len();
        add(self);
        if is_folded && self.html.len() > start {
            let run = self.html.split_off(start);
            self.html += &folded("The run", &run);
        }
    }

    /// Adds the picture of a run at its end, the causes of its failure, and its steps.
    pub fn run(&mut self, run: &Replay) {
        let film = run.stepper().at_end().film();
        let picture = self.picture(&film);
        self.html += &(picture + &causes(&film));
        self.steps(run);
    }

    /// Adds the simulated run that shows a bug, if there is one.
    pub fn simulated(&mut self, mistake: &Mistake) {
        if mistake.run.processes.is_empty() {
            return;
        }
        let film = Stepper::new("", "ms", &mistake.run).logs(&mistake.logs).at_end().film();
        let picture = self.picture(&film);
        self.html += &picture;
    }

    fn picture(&mut self, film: &Film) -> String {
        let still = still_of(film);
        self.printed.get_or_insert_with(|| figure::bundle(&still));
        PROJECTOR.element(&film.json(), &figure::page(&still))
    }

    /// Lists the last steps. The list is folded, unless the handlers have printed something.
    fn steps(&mut self, run: &Replay) {
        let (steps, cycle) = (run.steps(), run.cycle().unwrap_or_default());
        let printed = |text: &str| -> Vec<String> {
            text.lines().map(|line| format!("│ {}", cut(line, LINE))).collect()
        };
        // A step, and then what else it has done and printed.
        let lines = |at: usize| {
            let sign = if cycle.contains(&at) { "↻ " } else { "" };
            let remarks = run.remarks()[at].iter().map(|it| cut(it, LINE)).collect();
            [vec![format!("{sign}{}", cut(&steps[at], LINE))], remarks, printed(&run.printed()[at])]
                .concat()
        };
        let left_out = |count: usize| {
            (count > 0).then(|| {
                format!("Left out: the first {}; .schedule() has all.", counted(count, "step"))
            })
        };
        let first = steps.len().saturating_sub(LISTED);
        self.plain.extend(left_out(first));
        printed(&run.printed_at_start()).iter().for_each(|line| self.note(line));
        let numbered = |at: usize| format!("{:3}. {}", at + 1, lines(at).join("\n     "));
        self.plain.extend((first..steps.len()).map(numbered));

        let has_printed = run.printed()[first..].iter().any(|it| !it.is_empty());
        let first = if has_printed { first } else { steps.len().saturating_sub(SHOWN) };
        let item =
            |at| format!("<li>{}</li>", content(&lines(at).join("\n")).replace('\n', "<br>"));
        let items: String = (first..steps.len()).map(item).collect();
        let remark = left_out(first).map(|it| note(&it)).unwrap_or_default();
        let list = format!("{remark}<ol start=\"{}\" style=\"{LIST}\">{items}</ol>", first + 1);
        if !steps.is_empty() {
            self.html += &if has_printed { list } else { folded("The schedule", &list) };
        }
    }

    /// `class` names a further class of the HTML.
    pub fn finish(self, class: &str) -> Bundle {
        let script = if self.printed.is_some() { PROJECTOR.script() } else { "" };
        let html = match class {
            "" => self.html,
            _ => format!("<div class=\"{class}\">{}</div>", self.html),
        };
        let html = with_collapsed_hint(&format!("<div class=\"pillars-run\">{html}{script}</div>"));
        let printed = self.printed.unwrap_or_else(|| Bundle::plain(""));
        printed.with("text/plain", self.plain.join("\n")).with("text/html", html)
    }
}

/// The sentences of the steps that lead to a failure. If they are many, the turning points come first.
fn causes(film: &Film) -> String {
    let list = |steps: &[&Step]| {
        let item = |step: &&Step| {
            format!("<li value=\"{}\">{}</li>", step.clock, content(&step.told.sentence))
        };
        format!("<ol style=\"{LIST}\">{}</ol>", String::from_iter(steps.iter().map(item)))
    };
    let all = Vec::from_iter(film.steps.iter().filter(|it| it.is_cause));
    let summary = Vec::from_iter(film.steps.iter().filter(|it| it.is_turning_point));

    let (heading, rest) = match all.len() {
        0 => return String::new(),
        count if count == summary.len() => ("The steps that lead to the failure", String::new()),
        count => (
            "The turning points of the run",
            folded(&format!("All {count} steps that lead to the failure"), &list(&all)),
        ),
    };
    format!("<div class=\"pillars-causes\"><b>{heading}</b>{}{rest}</div>", list(&summary))
}
