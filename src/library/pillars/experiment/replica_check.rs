//! Shows the result of checking a replica: a table of the trials, and for each mistake a run to
//! step through.

use crate::display::{Bundle, Rich};
use crate::runs::replica_check;
use pillars_models::tools::fuzz::{Mistake, ReplicaCheck};

impl Rich for ReplicaCheck {
    fn bundle(&self) -> Bundle {
        let told = |it: &Mistake| {
            let runs = if it.runs == 1 { "1 run".to_owned() } else { format!("{} runs", it.runs) };
            // The violation comes first, and then its causes.
            let (what, causes) = it.what.split_once(". ").unwrap_or((&it.what, ""));
            let (what, causes) = (sentence(what), sentence(causes));
            let told = format!("{what} This violates “{}”, in {runs}. {causes}", it.property);
            told.trim_end().to_owned()
        };
        replica_check(self, &self.mistakes.iter().map(told).collect::<Vec<_>>())
    }
}

/// Turns a text into a sentence with a capital letter and a full stop.
fn sentence(text: &str) -> String {
    let mut rest = text.chars();
    let first = rest.next().map(char::to_uppercase).into_iter().flatten();
    let stop = text.ends_with(|last| !".?".contains(last)).then_some('.');
    first.chain(rest).chain(stop).collect()
}
