//! The fuzzer's part in a model check without bounds. A complete search is always shallow, so the fuzzer goes on from there.

use super::result::{ModelCheck, Sample, Sampled};
use super::stages::{RISING, Stages};
use crate::check::gaps::EVERY_PROPERTY;

impl Stages {
    /// Fuzzes the system, unless the reader has restricted the search in some way.
    pub(super) fn sample(&self, check: &mut ModelCheck) {
        let is_restricted = self.is_safety_only || self.states.is_some_and(|it| it < RISING.0);
        let Some(fuzz) = self.fuzz.filter(|_| self.is_open() && !is_restricted) else { return };
        if check.found.is_none() {
            check.add(fuzz(&self.design));
        }
    }
}

impl ModelCheck {
    fn add(&mut self, Sample { sampled, found, doubt }: Sample) {
        if matches!(sampled, Sampled::Broken(..)) {
            (self.found, self.never, self.remarks) = (found, vec![], vec![]);
        } else if let Some(doubt) = doubt {
            let why = format!("in the fuzzer's runs {doubt}");
            self.properties = self.properties.clone().unchecked(EVERY_PROPERTY, &why);
        }
        self.sampled = Some(sampled);
    }
}
