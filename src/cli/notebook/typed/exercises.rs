//! Separates an exercise from its solution. The starter is the cell without the lines from `// BEGIN SOLUTION` to
//! `// END SOLUTION`. The whole cell moves into a fold below the starter, whose tag `solution` keeps it private.

use anyhow::{Context as _, Result, bail, ensure};
use pulldown_cmark::{Event, Parser, Tag, TagEnd};
use serde_json::{Value, json};

use super::{add_tag, id, is_code, part_of, place, put_below, source};
use crate::notebook::document::has_tag;

/// The tag of an exercise whose solution students may read.
const RELEASED: &str = "show-solution";

/// What follows the signs with which a line begins, as `BEGIN SOLUTION` does in nbgrader's `/// BEGIN SOLUTION`.
fn is_marker(line: &str, marker: &str) -> bool {
    line.trim_start_matches(|c: char| !c.is_alphanumeric()).starts_with(marker)
}

fn has_marker(cell: &Value, marker: &str) -> bool {
    source(cell).lines().any(|line| is_marker(line, marker))
}

/// The source of an assignment keeps its markers, by which it is withheld as a whole.
pub fn is_assignment(cells: &[Value]) -> bool {
    cells.iter().any(|cell| {
        !cell["metadata"]["nbgrader"].is_null()
            || has_marker(cell, "BEGIN HIDDEN TESTS")
            || has_marker(cell, "BEGIN MARK SCHEME")
            || has_marker(cell, "BEGIN SOLUTION") && !is_typed(cell)
    })
}

pub fn is_typed(cell: &Value) -> bool {
    is_code(cell) && has_marker(cell, "BEGIN SOLUTION") && source(cell).contains("exercise(")
}

pub fn is_solution(cell: &Value) -> bool {
    cell["metadata"]["pillars"]["solves"].is_string()
}

pub fn separate(cells: &mut Vec<Value>) -> Result<()> {
    if is_assignment(cells) {
        return Ok(());
    }
    for at in (0..cells.len()).rev() {
        let cell = &mut cells[at];
        if !is_code(cell) || !source(cell).contains("exercise(") {
            continue;
        }
        if is_typed(cell) || source(cell).lines().any(|line| line.starts_with("exercise(")) {
            add_tag(cell, "exercise");
        }
        let name = id(cell).to_owned();
        let (starter, solved) = versions(source(cell)).with_context(|| place(cell))?;
        if !is_typed(cell) {
            continue;
        }

        let fence = "`".repeat((3..).find(|it| !solved.contains(&"`".repeat(*it))).unwrap_or(3));
        let fold = format!(
            "<details><summary>A worked solution</summary>\n\n{fence}rust\n{solved}\n{fence}\n\n</details>"
        );
        let mut worked = part_of(cell, &fold);
        worked["id"] = json!(format!("worked-{name}"));
        worked["metadata"]["pillars"]["solves"] = json!(name);
        worked["metadata"]["slideshow"] = json!({"slide_type": "skip"});
        if !has_tag(cell, RELEASED) {
            add_tag(&mut worked, "solution");
        }

        // The saved outputs may be those of the solution.
        (cell["source"], cell["outputs"]) = (json!(starter), json!([]));
        put_below(cells, at, worked);
    }
    Ok(())
}

/// The code of a cell without any solution in it.
pub fn starter(cell: &Value) -> String {
    versions(source(cell)).map_or_else(|_| source(cell).to_owned(), |(starter, _)| starter)
}

/// The code without the solution, and the code with it.
fn versions(code: &str) -> Result<(String, String)> {
    let (mut starter, mut solved, mut is_inside) = (vec![], vec![], false);
    for line in code.lines() {
        let (begins, ends) = (is_marker(line, "BEGIN SOLUTION"), is_marker(line, "END SOLUTION"));
        if begins || ends {
            ensure!(
                is_inside == ends,
                "the exercise's markers are not in pairs; check each {}",
                line.trim()
            );
            is_inside = begins;
            continue;
        }
        // A marker that is not recognised would hand the solution out.
        let words = line.to_uppercase().replace(['_', '-'], " ");
        if words.contains("BEGIN SOL") || words.contains("END SOL") {
            bail!(
                "{:?} is no marker; write // BEGIN SOLUTION and // END SOLUTION on lines of their own",
                line.trim()
            );
        }
        solved.push(line);
        starter.extend((!is_inside).then_some(line));
    }
    ensure!(!is_inside, "the exercise's solution has no end; add the line // END SOLUTION");
    Ok((starter.join("\n"), solved.join("\n")))
}

/// The index of each exercise that has a solution, with the solved code.
pub fn solutions(cells: &[Value]) -> Vec<(usize, String)> {
    let solution = |cell: &Value| {
        let solves = &cell["metadata"]["pillars"]["solves"];
        let events = Parser::new(source(cell));
        let code = events.skip_while(|it| !matches!(it, Event::Start(Tag::CodeBlock(_))));
        let code = code.take_while(|it| *it != Event::End(TagEnd::CodeBlock));
        let text = |it| if let Event::Text(text) = it { text.into_string() } else { String::new() };
        Some((cells.iter().position(|it| it["id"] == *solves)?, code.map(text).collect()))
    };
    cells.iter().filter(|cell| is_solution(cell)).filter_map(solution).collect()
}
