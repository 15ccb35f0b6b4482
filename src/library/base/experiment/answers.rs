//! Answer sheets for problems that are solved with pencil and paper.

use super::exercise;

/// Marks the numerical answers to a set of problems, without giving any away. An answer is right if it
/// is within 1 % of the exact value. An answer in another unit, or a percentage in place of a
/// fraction, does not count, but the sheet says what to check.
///
/// ```
/// # use pillars::prelude::*;
/// // In a collapsed cell:
/// let key = vec![("P1", Queue::mm1(0.8, 1.0).theory().unwrap().wait), ("P2", 2.0 / 3.0)];
/// // In the reader's cell:
/// let mut sheet = AnswerSheet::new(key);
/// sheet.answer("P1", 4);
/// sheet.answer("P2", 0.667);
/// sheet.check();
/// ```
#[derive(Clone)]
pub struct AnswerSheet {
    parts: Vec<Part>,
}

#[derive(Clone)]
struct Part {
    name: String,
    exact: f64,
    /// NaN until the reader has answered.
    given: f64,
}

/// The ratios between common units: the metric prefixes, and the units of time from a millisecond to a day.
const UNIT_RATIOS: [f64; 9] = [1e3, 1e6, 1e9, 24.0, 60.0, 1440.0, 3600.0, 60_000.0, 86_400.0];

/// The largest number that may be a fraction. It is above 1 because an offered load can exceed 100 %.
const LARGEST_FRACTION: f64 = 2.0;

impl Part {
    fn is_right(&self) -> bool {
        self.is_right_times(1.0)
    }

    /// Whether the given answer is `factor` times a right answer.
    fn is_right_times(&self, factor: f64) -> bool {
        (self.given / factor - self.exact).abs() <= 0.01 * self.exact.abs()
    }

    /// What to say about a wrong answer. The sheet does not know the units, so it can only suggest
    /// a cause. It names neither the right value nor the factor that leads to it.
    fn finding(&self) -> String {
        let is_fraction = |value: f64| value.abs() <= LARGEST_FRACTION;
        let is_ratio =
            |ratio: &f64| self.is_right_times(*ratio) || self.is_right_times(1.0 / ratio);
        let advice = if self.is_right_times(100.0) && is_fraction(self.exact) {
            "; if you meant a percentage, write it as a fraction instead"
        } else if self.is_right_times(0.01) && is_fraction(self.given) {
            "; if you meant a fraction, write it as a percentage instead"
        } else if UNIT_RATIOS.iter().any(is_ratio) {
            "; it may be right in another unit, so check which unit the problem asks for"
        } else {
            ""
        };
        format!("{} is not the answer{advice}", self.given)
    }
}

impl AnswerSheet {
    /// An empty sheet for these parts, each with its name and its exact answer.
    ///
    /// # Panics
    /// If there is no part, or an exact answer is not finite.
    #[track_caller]
    pub fn new(key: Vec<(&str, f64)>) -> Self {
        assert!(!key.is_empty(), "AnswerSheet::new: the key is empty; give at least one answer");
        let mut parts = vec![];
        for (name, exact) in key {
            assert!(
                exact.is_finite(),
                "AnswerSheet::new: the answer to {name} is {exact}; give a finite number"
            );
            parts.push(Part { name: name.to_owned(), exact, given: f64::NAN });
        }
        Self { parts }
    }

    /// Enters an answer, with or without a decimal point. NaN leaves the part unanswered.
    ///
    /// # Panics
    /// If the sheet has no part of this name.
    #[track_caller]
    pub fn answer(&mut self, part: &str, value: impl Into<f64>) {
        self.enter(part, value.into());
    }

    #[track_caller]
    fn enter(&mut self, name: &str, value: f64) {
        let Some(part) = self.parts.iter_mut().find(|part| part.name == name) else {
            let names: Vec<&str> = self.parts.iter().map(|part| part.name.as_str()).collect();
            panic!(
                "AnswerSheet::answer: there is no part {name}; choose from {}",
                names.join(", ")
            );
        };
        part.given = value;
    }

    /// Marks each answer that was given, and then the whole sheet, as [`exercise`] does.
    pub fn check(&self) {
        for part in self.parts.iter().filter(|part| !part.given.is_nan()) {
            exercise(&format!("{}.", part.name), (part.is_right(), part.finding()));
        }
        let (solved, all) = (self.solved(), self.parts.len());
        exercise("Answer every part to within 1 %.", (solved == all, format!("{solved} of {all}")));
    }

    fn solved(&self) -> usize {
        self.parts.iter().filter(|part| part.is_right()).count()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_answer_within_a_hundredth_counts() {
        let mut sheet = AnswerSheet::new(vec![("a", -200.0), ("b", 0.0)]);
        assert_eq!(sheet.solved(), 0);
        for (value, solved) in [(-199.0, 1), (-197.0, 0), (200.0, 0), (f64::INFINITY, 0)] {
            sheet.answer("a", value);
            assert_eq!(sheet.solved(), solved, "{value}");
        }
        sheet.answer("b", 0);
        assert_eq!(sheet.solved(), 1);
    }

    #[test]
    fn a_wrong_unit_or_a_percentage_is_recognised_but_does_not_count() {
        for (exact, given, advice) in [
            (0.75, 75.0, "if you meant a percentage"),
            (1.2, 120.0, "if you meant a percentage"),
            (13.53, 0.135, "if you meant a fraction"),
            (42.86, 0.0429, "another unit"),
            (0.0429, 42.9, "another unit"),
            (-2.5, -150.0, "another unit"),
            (52.6, 0.876, "another unit"),
            (0.75, 80.0, ""),
            (0.75, -75.0, ""),
            (300.0, 3.0, ""),
            (0.0, 100.0, ""),
            (0.75, 0.0, ""),
            (0.75, f64::INFINITY, ""),
        ] {
            let part = Part { name: "a".to_owned(), exact, given };
            let finding = part.finding();
            let added = finding.strip_prefix(&format!("{given} is not the answer")).unwrap();
            assert!(!part.is_right() && added.contains(advice), "{finding}");
            assert_eq!(added.is_empty(), advice.is_empty(), "{finding}");
            assert!(!added.contains(|it: char| it.is_ascii_digit()), "{finding}");
        }
    }

    #[test]
    #[should_panic(expected = "there is no part c; choose from a, b")]
    fn a_mistyped_part_is_refused() {
        AnswerSheet::new(vec![("a", 1.0), ("b", 2.0)]).answer("c", 1);
    }
}
