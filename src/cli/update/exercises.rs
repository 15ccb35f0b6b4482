//! Finds the exercises of a notebook. Their ids may be lost, so their texts count too.

use std::ops::Range;

use super::fingerprint::{Fingerprint, Kind};

/// The number with which a task begins, as in `**3. Title.**` or `**P2. Title.**`. A heading may stand above it.
fn number(print: &Fingerprint) -> Option<&str> {
    let line =
        print.text().lines().find(|line| !line.trim().is_empty() && !line.starts_with('#'))?;
    let number = line.strip_prefix("**")?.split_once(". ")?.0;
    number.trim_start_matches('P').parse::<u32>().is_ok().then_some(number)
}

/// A problem is for pencil and paper, so no code belongs to it.
fn is_problem(print: &Fingerprint) -> bool {
    print.id.starts_with("problem-") || number(print).is_some_and(|it| it.starts_with('P'))
}

fn is_task(print: &Fingerprint) -> bool {
    let is_numbered = print.id.starts_with("exercise-") || number(print).is_some();
    print.kind == Kind::Markdown && (is_numbered || is_problem(print))
}

pub fn is_solution(print: &Fingerprint) -> bool {
    print.id.starts_with("worked-answer-")
        || print.text().starts_with("<details><summary>A worked solution")
}

/// The indexes of each exercise's cells: its task, and all up to the first Markdown cell after its answer and its worked
/// solution.
pub fn exercises(cells: &[Fingerprint]) -> Vec<Range<usize>> {
    let has_answer = |cells: &[Fingerprint]| cells.iter().any(|it| it.kind == Kind::Answer);
    let goes_on = |it: &Fingerprint| {
        !it.id.starts_with("earlier-") && (it.kind != Kind::Markdown || is_solution(it))
    };

    let (mut found, mut start) = (vec![], 0);
    let mut passages = cells.chunk_by(|_, next| goes_on(next)).peekable();
    while let Some(passage) = passages.next() {
        // Instructions or a hint may stand between a task and its answer.
        let task = &passage[0];
        let is_open = is_task(task) && !is_problem(task) && !has_answer(passage);
        let rest = passages.next_if(|next| is_open && !is_task(&next[0]) && has_answer(next));
        let end = start + passage.len() + rest.map_or(0, <[Fingerprint]>::len);

        if is_task(task) || task.kind == Kind::Markdown && has_answer(passage) {
            found.push(start..end);
        }
        start = end;
    }
    found
}

/// The first bold words of a task without their number, or else its last line that is a heading, or else all of it.
pub fn title(task: &str) -> &str {
    let heading = || task.lines().rfind(|line| line.starts_with("### "));
    let title = task.split("**").nth(1).or_else(heading).unwrap_or(task).trim();
    let is_number = |word: &str| word.ends_with('.') && word.contains(|c: char| c.is_ascii_digit());
    match title.split_once(' ') {
        Some((number, rest)) if is_number(number) => rest,
        // "Exercise 2." names a place and no subject.
        Some((_, number)) if number.trim_end_matches(['.', ':']).parse::<u32>().is_ok() => task,
        None if title.trim_end_matches(['.', ':']) == "Exercise" => task,
        _ => title,
    }
}
