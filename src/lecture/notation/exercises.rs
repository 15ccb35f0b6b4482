//! Separates an exercise from its solution. The starter is the cell without the lines from `// BEGIN SOLUTION` to
//! `// END SOLUTION`. The whole cell moves into a fold below the starter, whose tag `solution` keeps it private.

use serde_json::{Value, json};

use super::{part_of, put_below};
use crate::cell::Cell;
use crate::markdown::{fences, lines};
use crate::private::solutions::{BEGIN, END, has_solution, is_marker};
use crate::private::tags::{RELEASED, SOLUTION};
use crate::{Concern, Fault, rust};

pub fn separate(cells: &mut Vec<Cell>, faults: &mut Vec<Fault>) {
    for at in (0..cells.len()).rev() {
        let is_typed = cells[at].is_code() && has_solution(&cells[at]);
        if is_typed
            || cells[at].is_code()
                && cells[at].source.lines().any(|line| line.starts_with("exercise("))
        {
            cells[at].add_tag("exercise");
        }
        if !is_typed {
            continue;
        }
        if verdict_for(cells, at).is_none() {
            let begin = cells[at].source.find(BEGIN).unwrap_or_default();
            let sentence = "nothing checks this solution; call exercise(..) in this cell or the next, or give a cell that is only a solution the tag `solution`";
            faults.push(Fault::at(Concern::Prose, &cells[at], begin, sentence));
        }

        let cell = &mut cells[at];
        let solved = take_solution(cell, faults);
        let fence = "`".repeat((3..).find(|it| !solved.contains(&"`".repeat(*it))).unwrap_or(3));
        let fold = format!(
            "<details><summary>A worked solution</summary>\n\n{fence}rust\n{solved}\n{fence}\n\n</details>"
        );

        let mut worked = part_of(cell, &fold);
        worked.metadata["slideshow"] = json!({"slide_type": "skip"});
        if !cell.has_tag(RELEASED) {
            worked.add_tag(SOLUTION);
        }
        put_below(cells, at, worked, "solves", "worked-");
    }
}

/// The cell that judges the answer in the one at `at`: that cell itself, or the next cell of code.
fn verdict_for(cells: &[Cell], at: usize) -> Option<usize> {
    (at..cells.len())
        .filter(|it| cells[*it].is_code())
        .take(2)
        .find(|it| rust::calls_exercise(&cells[*it].source))
}

/// Leaves the starter in the cell, and returns the code with the solution.
fn take_solution(cell: &mut Cell, faults: &mut Vec<Fault>) -> String {
    let (mut starter, mut numbers, mut solved, mut begun) = (vec![], vec![], vec![], None);
    for (index, (start, line)) in lines(&cell.source).enumerate() {
        let (begins, ends) = (is_marker(line, BEGIN), is_marker(line, END));
        if (begins || ends) && begun.is_some() != ends {
            faults.push(Fault::at(
                Concern::Privacy,
                cell,
                start,
                "the exercise's markers are not in pairs; check this one and the one before it",
            ));
        }
        if begins || ends {
            begun = begins.then_some(start);
            continue;
        }
        solved.push(line);
        if begun.is_none() {
            starter.push(line);
            numbers.extend(cell.line(index));
        }
    }
    faults.extend(begun.map(|start| {
        Fault::at(
            Concern::Privacy,
            cell,
            start,
            "the exercise's solution has no end; add the line // END SOLUTION",
        )
    }));

    let (starter, solved) = (starter.join("\n"), solved.join("\n"));
    // The saved outputs may be those of the solution.
    (cell.source, cell.outputs) = (starter, vec![]);
    if !numbers.is_empty() {
        cell.lines = numbers;
    }
    solved
}

/// An exercise that has a solution. Cells are given by their indexes.
pub struct Solution {
    pub starter: usize,
    pub verdict: usize,
    /// The code of the starter with the solution in it.
    pub code: String,
}

pub fn solutions(cells: &[Value]) -> Vec<Solution> {
    if cells.iter().all(|cell| cell["metadata"]["pillars"]["solves"].is_null()) {
        return vec![];
    }
    let cells = Cell::all(cells);
    let solution = |worked: &Cell| {
        let starter = cells.iter().position(|cell| *worked.own("solves") == cell.id)?;
        let code = fences(&worked.source).into_iter().next()?.code;
        Some(Solution { starter, verdict: verdict_for(&cells, starter).unwrap_or(starter), code })
    };
    cells.iter().filter_map(solution).collect()
}
