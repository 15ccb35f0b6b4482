//! The results of the checkers as conditions of claims and exercises. A condition that fails says what the checker has found.

use crate::check::ModelCheck;
use crate::fuzz::{FuzzReport, Fuzzed};
use crate::replay::Replay;
use pillars_core::holds::{Holds, clause};

impl Holds for ModelCheck {
    fn verdict(&self) -> (bool, String) {
        (self.holds(), clause(&Self::verdict(self)))
    }

    fn scope(&self) -> String {
        Self::scope(self)
    }
}

impl Holds for Replay {
    fn verdict(&self) -> (bool, String) {
        (self.holds(), clause(&Self::verdict(self)))
    }
}

impl Holds for FuzzReport {
    fn verdict(&self) -> (bool, String) {
        let first = self.mistakes.first();
        let found =
            first.map(|it| format!("a run breaks the promise “{}”: {}", it.property, it.what));
        let doubt = self.doubt.as_ref().map(|why| format!("the runs prove nothing, because {why}"));
        (self.holds(), clause(&found.or(doubt).unwrap_or_default()))
    }
}

impl Holds for Fuzzed {
    fn verdict(&self) -> (bool, String) {
        FuzzReport::verdict(self)
    }
}
