//! Shows the result of checking a replica: a table of the trials, and for each mistake a run to
//! step through.

use crate::chart::Stepper;
use crate::display::{Bundle, Rich, player};
use crate::interact::{Controls, choice};
use crate::runs::trials;
use crate::text::escape;
use pillars_models::tools::fuzz::{Mistake, ReplicaCheck};

/// The most steps and processes that a stepper has room for. The fuzzer has already selected the steps that matter.
const STEPS: usize = 150;
const PROCESSES: usize = 9;

impl Rich for ReplicaCheck {
    fn bundle(&self) -> Bundle {
        let table = trials(self);
        if self.mistakes.is_empty() {
            return table;
        }
        let told = |it: &Mistake| {
            let runs = if it.runs == 1 { "1 run".to_owned() } else { format!("{} runs", it.runs) };
            // The violation comes first, and then its causes.
            let (what, causes) = it.what.split_once(". ").unwrap_or((&it.what, ""));
            let (what, causes) = (sentence(what), sentence(causes));
            let told = format!("✗ {what} This violates “{}”, in {runs}. {causes}", it.property);
            told.trim_end().to_owned()
        };
        let told: Vec<String> = self.mistakes.iter().map(told).collect();
        let plain =
            format!("{}\n{}", table.text("text/plain").unwrap_or_default(), told.join("\n"));
        let list: String = told.iter().map(|line| format!("<p>{}</p>", escape(line))).collect();
        if self.mistakes.iter().any(|it| it.run.processes.len() > PROCESSES) {
            let table = table.text("text/html").unwrap_or_default();
            let note = format!("<p>Runs are drawn only for up to {PROCESSES} nodes.</p>");
            return Bundle::plain(plain).with("text/html", format!("{table}{list}{note}"));
        }
        let shown: Vec<Bundle> = self.mistakes.iter().map(|it| stepper(it).bundle()).collect();
        let properties: Vec<String> = self.mistakes.iter().map(|it| it.property.clone()).collect();
        let controls = match properties.len() {
            1 => vec![],
            _ => choice("mistake", properties).parts(),
        };
        let steps: Vec<Vec<String>> = shown.iter().map(|it| it.steps().to_vec()).collect();
        let still = shown[0].clone().with_steps(vec![]);
        let controls: Vec<_> = controls.iter().map(|control| control.for_player()).collect();
        let played = player::played(&controls, &steps, still);
        let [table, played] = [&table, &played].map(|it| it.text("text/html").unwrap_or_default());
        Bundle::plain(plain).with("text/html", format!("{table}{list}{played}"))
    }
}

/// Turns a text into a sentence with a capital letter and a full stop.
fn sentence(text: &str) -> String {
    let mut rest = text.chars();
    let first = rest.next().map(char::to_uppercase).into_iter().flatten();
    let stop = text.ends_with(|last| !".?".contains(last)).then_some('.');
    first.chain(rest).chain(stop).collect()
}

/// A stepper for the run that shows the mistake.
fn stepper(mistake: &Mistake) -> Stepper {
    Stepper::new(&mistake.property, "ms", &mistake.run).logs(&mistake.logs).last(STEPS)
}
