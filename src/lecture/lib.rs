//! Understands a lecture. No other code decides what a cell means, or who may see it.
//!
//! ```text
//! text --(text, notation)--> Document --> Lecture --(Lecture::public)--> Public --> rendition, deck, course
//! ```
//!
//! | module | job |
//! |---|---|
//! | [`document`], [`cell`] | a notebook as Jupyter stores it, and its typed cells |
//! | [`text`] | reads Markdown and Rust files into cells, and refuses other notations |
//! | [`notation`] | turns typed options, choices, diffs and solutions into cells and metadata |
//! | [`pair`], [`align`] | keeps a text and its notebook in step, and recognises a cell after an edit |
//! | [`role`], [`private`] | what a cell is for, and who may see it |
//! | [`Lecture`], [`Public`] | the whole lecture, and the only form in which it is published |
//! | [`ties`], [`edits`], [`deck`] | what depends on the saved outputs |
//! | [`rendition`] | the cells of a page, of slides and of a handout, which Python only renders |
//! | [`quarto`] | keeps private text from a lecture that Quarto renders |
//! | [`course`] | which files of a folder are public |
//!
//! The crate reads files, but it writes none and runs no code.

/// A regular expression that is compiled once.
macro_rules! regex {
    ($pattern:expr) => {{
        static COMPILED: std::sync::LazyLock<regex_lite::Regex> = std::sync::LazyLock::new(|| {
            regex_lite::Regex::new(AsRef::<str>::as_ref(&$pattern)).expect("the pattern is valid")
        });
        &*COMPILED
    }};
}

/// Returns a [`Refusal`] with this sentence.
macro_rules! refuse {
    ($($sentence:tt)*) => {
        return Err($crate::Refusal(format!($($sentence)*)))
    };
}

pub mod align;
pub mod cell;
pub mod course;
pub mod deck;
pub mod document;
pub mod edits;
mod files;
mod lecture;
mod markdown;
pub mod notation;
mod numbers;
mod outputs;
pub mod pair;
pub mod private;
mod public;
mod python;
pub mod quarto;
mod references;
mod refusal;
pub mod rendition;
pub mod role;
mod rust;
pub mod similarity;
pub mod text;
pub mod ties;
mod yaml;

pub use lecture::Lecture;
pub use public::Public;
pub use refusal::{Concern, Fault, Refusal, Result};
