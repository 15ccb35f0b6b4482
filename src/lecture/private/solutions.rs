//! nbgrader's markers, between which a solution or a hidden test stands.

use super::without_passages_in_comments;
use crate::cell::Cell;
use crate::similarity::resembles;

pub const BEGIN: &str = "BEGIN SOLUTION";
pub const END: &str = "END SOLUTION";
const OF_GRADING: [&str; 2] = ["BEGIN HIDDEN TESTS", "BEGIN MARK SCHEME"];

pub const HOW_TO_MARK: &str =
    "write // BEGIN SOLUTION and // END SOLUTION on lines of their own, around the solution";

/// A marker follows the signs with which its line begins, as in `/// BEGIN SOLUTION`.
pub fn is_marker(line: &str, marker: &str) -> bool {
    line.trim_start_matches(|c: char| !c.is_alphanumeric()).starts_with(marker)
}

fn has_marker(text: &str, marker: &str) -> bool {
    text.contains(marker) && text.lines().any(|line| is_marker(line, marker))
}

fn cell_has(cell: &Cell, marker: &str) -> bool {
    cell.source.contains(marker)
        && has_marker(
            &if cell.is_code() {
                cell.source.clone()
            } else {
                without_passages_in_comments(&cell.source)
            },
            marker,
        )
}

pub fn has_solution(cell: &Cell) -> bool {
    cell_has(cell, BEGIN)
}

/// Whether a cell belongs to an assignment that nbgrader grades.
pub fn is_graded(cell: &Cell) -> bool {
    !cell.metadata["nbgrader"].is_null() || OF_GRADING.iter().any(|marker| cell_has(cell, marker))
}

pub fn in_file(text: &str) -> bool {
    OF_GRADING.iter().chain([&BEGIN]).any(|marker| has_marker(text, marker))
}

/// Whether a cell has answers that nothing has separated from it. nbgrader adds checksums only to the version for students.
pub fn are_in(cell: &Cell) -> bool {
    let marks = &cell.metadata["nbgrader"];
    marks["solution"] == true && marks["checksum"].is_null()
        || OF_GRADING.iter().chain([&BEGIN]).any(|marker| cell_has(cell, marker))
}

/// Whether a line seems to begin or end something that is to be withheld, as "Begin solution" and "END_SOLN" do.
pub fn resembles_marker(line: &str, is_strict: bool) -> bool {
    let line = line.to_lowercase().replace("beginsol", "begin sol").replace("endsol", "end sol");
    let mut words =
        line.split(|c: char| !c.is_alphanumeric()).filter(|it| !["", "of", "the"].contains(it));
    let (Some(first), Some(second)) = (words.next(), words.next()) else { return false };
    let third = words.next();

    let is_border = |word: &str| {
        ["start", "end", "stop", "starts", "ends"].contains(&word) || resembles(word, "begin", 0.8)
    };
    let is_subject = |word: &str| {
        let is_hidden = word == "hidden" && third.is_none_or(|it| it.starts_with("test"))
            || word == "mark" && third == Some("scheme");
        // In a notebook, "begin answer" often shows students where to write.
        let is_bare = ["sol", "soln", "private", "secret"].contains(&word)
            || is_strict && word.trim_suffix("s") == "answer";
        is_solution(word) || is_hidden || is_bare && third.is_none_or(|it| it.starts_with("note"))
    };
    is_border(first) && is_subject(second) || is_subject(first) && is_border(second)
}

pub fn is_solution(word: &str) -> bool {
    word.starts_with('s') && resembles(word, "solution", 0.8)
}
