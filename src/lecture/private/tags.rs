//! The tags that withhold a cell or a part of it, and those that only look as if they did.

use crate::align::NEW_VERSION;
use crate::cell::{Cell, usual_spelling};
use crate::similarity::resembles;

pub const SOLUTION: &str = "solution";
/// The tag of an exercise whose solution students may read.
pub const RELEASED: &str = "show-solution";

const WHOLE_CELL: [&str; 4] = [SOLUTION, "solutions", "remove-cell", NEW_VERSION];
pub const OUTPUTS: [&str; 3] = ["remove-output", "remove-stdout", "remove-stderr"];

/// The other tags that a text may have: those of our chapters, and those of Jupyter's tools.
const KNOWN: &str = "algorithm claims earlier-exercise example exercise experiment full-width hide-cell hide-code hide-input \
    hide-output injected-parameters look margin model nbval-ignore-output nbval-raises-exception nbval-skip notebook-only \
    parameters raises-exception result scroll-input scroll-output show-code show-output show-solution skip-execution";

/// A tag that begins with this is the lecturer's own, and means nothing to Pillars.
pub const OWN_PREFIX: &str = "x-";

/// Whether the tags of a cell withhold all of it.
pub fn withhold(cell: &Cell) -> bool {
    let is_removed_text = !cell.is_code() && cell.has_tag("remove-input");
    is_removed_text || cell.has_any_tag(&WHOLE_CELL) || cell.tags().any(says_private)
}

fn words(tag: &str) -> Vec<String> {
    tag.split(|c: char| !c.is_alphanumeric())
        .filter(|it| !it.is_empty())
        .map(str::to_lowercase)
        .collect()
}

/// Whether a tag means "private" or "private notes", even with a slip of the pen.
pub fn says_private(tag: &str) -> bool {
    let mut words = words(tag);
    words.truncate(3);
    let is_notes = |word: &String| {
        !["node", "nodes", "votes", "not"].contains(&&**word) && resembles(word, "notes", 0.75)
    };
    words.iter().any(|word| resembles(word, "private", 0.8))
        && (words.len() == 1 || words.iter().any(is_notes))
}

pub fn has_effect(tag: &str) -> bool {
    let tag = usual_spelling(tag);
    WHOLE_CELL.contains(&&*tag)
        || OUTPUTS.contains(&&*tag)
        || tag == "remove-input"
        || says_private(&tag)
}

pub fn is_known(tag: &str) -> bool {
    has_effect(tag)
        || tag.starts_with(OWN_PREFIX)
        || KNOWN.split(' ').any(|known| known == usual_spelling(tag))
}

/// Whether these words suggest that something is to be withheld.
pub fn suggests_hiding(text: &str) -> bool {
    const ALONE: [&str; 9] = [
        "hide",
        "hidden",
        "secret",
        "confidential",
        "instructor",
        "teacher",
        "lecturer",
        "exclude",
        "soln",
    ];
    let words = words(text);
    let joined = words.concat();

    let is_private = |word: &String| resembles(word, "private", 0.8) && !joined.contains("key");

    words.iter().any(|word| super::solutions::is_solution(word) || is_private(word))
        || ALONE.contains(&joined.trim_suffix("only").trim_suffix("cell").trim_suffix("s"))
        || joined.get(..6).is_some_and(|start| resembles(start, "remove", 0.8))
}
