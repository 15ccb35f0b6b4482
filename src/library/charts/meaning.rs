//! What the colours mean in boards, live views and charts of outcomes. `stepper/screen/colours.js` has the same colours.

use super::pen::COLOURS;
use plotters::style::RGBColor;

/// The colours that mean nothing, and only tell roles, terms and kinds of message apart: brown, violet and teal.
pub const NEUTRAL: [RGBColor; 3] =
    [RGBColor(150, 108, 74), RGBColor(123, 104, 217), RGBColor(74, 140, 150)];

pub fn neutral(number: usize) -> RGBColor {
    NEUTRAL[number % NEUTRAL.len()]
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Meaning {
    /// A write, the new value, or a copy that is up to date.
    Write,
    Read,
    Stale,
    Right,
    Wrong,
    /// A node that is down, or a request without a response.
    Down,
}

impl Meaning {
    pub const fn colour(self) -> RGBColor {
        match self {
            Self::Write => COLOURS[0],
            Self::Wrong => COLOURS[1],
            Self::Right => COLOURS[2],
            Self::Read => COLOURS[3],
            Self::Stale => COLOURS[4],
            Self::Down => RGBColor(128, 128, 136),
        }
    }

    /// Whether a name such as "a read quorum" or "store 1" belongs to a read or to a write.
    pub fn of_name(name: &str) -> Option<Self> {
        let name = name.to_lowercase();
        let mut words = name.split(|it: char| !it.is_alphabetic());
        match words.find(|word| !["", "a", "the"].contains(word))? {
            "write" | "written" | "store" | "stored" | "put" => Some(Self::Write),
            "read" | "query" | "found" | "get" => Some(Self::Read),
            _ => None,
        }
    }

    /// The meaning of an outcome such as "works, can be stale". Only whole phrases count, because a
    /// single word could be negated.
    pub fn of_outcome(text: &str) -> Option<Self> {
        match text.rsplit(", ").next()? {
            _ if text.starts_with('✓') => Some(Self::Right),
            _ if text.starts_with('✗') => Some(Self::Wrong),
            "works" | "fresh" | "never stale" => Some(Self::Right),
            "stale" | "can be stale" | "behind" => Some(Self::Stale),
            "stops" | "down" | "refused" | "unanswered" => Some(Self::Down),
            "reads only" => Some(Self::Read),
            "writes only" | "up to date" => Some(Self::Write),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_meaning_comes_from_whole_words_and_phrases() {
        let names = ["a read quorum", "Write", "readers", "majority"].map(Meaning::of_name);
        assert_eq!(names, [Some(Meaning::Read), Some(Meaning::Write), None, None]);

        let outcomes = ["works, can be stale", "not stale", "stops"].map(Meaning::of_outcome);
        assert_eq!(outcomes, [Some(Meaning::Stale), None, Some(Meaning::Down)]);
    }
}
