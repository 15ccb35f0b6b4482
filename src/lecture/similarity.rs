//! How alike two texts are.

use std::collections::BTreeSet;

/// A hash that is the same in all versions of this program (FNV-1a).
pub fn hash(text: &str) -> u64 {
    text.bytes().fold(0xcbf2_9ce4_8422_2325, |hash, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)
    })
}

/// Whether a word is `wanted` with at most a slip of the pen: if this share of their letters agree in order.
pub(crate) fn resembles(word: &str, wanted: &str, share: f32) -> bool {
    // Most words are told apart by their letters alone, which is much quicker.
    let common = word.chars().filter(|letter| wanted.contains(*letter)).count();
    2.0 * common as f32 >= share * (word.len() + wanted.len()) as f32
        && similar::TextDiff::from_chars(word, wanted).ratio() >= share
}

/// The hashes of the different words of a text.
pub type Words = BTreeSet<u64>;

fn split(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric() && c != '_').filter(|word| !word.is_empty())
}

pub fn words(text: &str) -> Words {
    split(&text.to_lowercase()).map(hash).collect()
}

/// Words of up to three letters are in every text.
pub fn long_words(text: &str) -> Words {
    split(&text.to_lowercase()).filter(|word| word.len() > 3).map(hash).collect()
}

/// Whether a cell can be recognised by its text alone. A starter such as `// your answer` fits any exercise.
pub fn is_telling(text: &str) -> bool {
    long_words(text).len() >= 6
}

/// The Dice coefficient, from 0 for no common word to 1 for the same words.
pub fn dice(one: &Words, other: &Words) -> f64 {
    2.0 * one.intersection(other).count() as f64 / (one.len() + other.len()).max(1) as f64
}

/// The words of each paragraph, up to the first fold, in which a task has its hint.
pub fn paragraphs(text: &str) -> Vec<Words> {
    let open = text.split("<details").next().unwrap_or_default();
    open.split("\n\n").map(words).filter(|words| !words.is_empty()).collect()
}

/// What has become of the last paragraph of a cell. A task is often the end of a longer cell, and how similar that cell
/// stays as a whole says little about the task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LastParagraph {
    Replaced,
    /// It is all that one of the two versions has.
    CutOff,
    /// It is still there, or neither version has a second paragraph.
    Other,
}

impl LastParagraph {
    pub fn between(old: &str, new: &str) -> Self {
        let (old, new) = (paragraphs(old), paragraphs(new));
        let Some(last) = old.last().filter(|_| old.len().max(new.len()) > 1) else {
            return Self::Other;
        };
        match new.iter().any(|paragraph| dice(last, paragraph) >= 0.5) {
            false => Self::Replaced,
            true if old.len().min(new.len()) == 1 => Self::CutOff,
            true => Self::Other,
        }
    }
}

/// A sample of a whole file's pairs of words: those with the smallest hashes. Two lectures of a course have many words in
/// common, but few pairs.
pub struct Sketch {
    pairs: Words,
    /// The sample has every pair up to this hash.
    limit: u64,
}

impl Sketch {
    const SIZE: usize = 256;

    pub fn of<'a>(texts: impl Iterator<Item = &'a str>) -> Self {
        let mut sketch = Self { pairs: Words::new(), limit: u64::MAX };
        for text in texts {
            let mut previous = 0_u64;
            for word in split(text).map(hash) {
                let pair = (previous.rotate_left(23) ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15);
                previous = word;
                if pair <= sketch.limit
                    && sketch.pairs.insert(pair)
                    && sketch.pairs.len() > Self::SIZE
                {
                    sketch.limit = sketch.pairs.pop_last().unwrap_or_default().saturating_sub(1);
                }
            }
        }
        sketch
    }

    pub fn similarity(&self, other: &Self) -> f64 {
        let size = |it: &Self| it.pairs.range(..=self.limit.min(other.limit)).count();
        2.0 * self.pairs.intersection(&other.pairs).count() as f64
            / (size(self) + size(other)).max(1) as f64
    }
}
