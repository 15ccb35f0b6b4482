//! What a lecturer keeps to herself: how she marks it, where it ends, and what follows from it.
//!
//! `parts` withholds what is marked. `slips` refuses what seems to be meant as a mark, but is none.

pub(crate) mod notes;
pub(crate) mod parts;
pub(crate) mod slips;
pub(crate) mod solutions;
pub(crate) mod tags;
mod versions;

pub use versions::{VERIFIED, Version};

use crate::markdown::{Zones, blanked};

/// The text in which marks are looked for. A passage that is commented out has no effect, whatever marks it has, but a short
/// comment may be a mark itself.
fn without_passages_in_comments(text: &str) -> String {
    if !text.contains("<!--") {
        return text.to_owned();
    }
    let is_passage =
        |comment: &str| comment.ends_with("-->") && regex!(r"\n\s*(\n|```|~~~)").is_match(comment);
    blanked(
        text,
        Zones::of(text).comments.iter().filter(|it| is_passage(&text[(*it).clone()])),
        ' ',
    )
}
