//! Finds the cells in a Rust file, as jupytext writes it in its formats *percent* and *light*.

use pillars_parse::tokens;

use super::front_matter::Header;
use super::metadata::{self, Bare};
use super::{as_command, cell_of};
use crate::cell::{Cell, CellType};
use crate::{Concern, Fault};

#[derive(Default)]
struct Part<'a> {
    /// What follows the mark with which it begins, if it has one, and the line of that mark.
    mark: Option<(&'a str, usize)>,
    lines: Vec<(usize, &'a str)>,
}

pub fn cells(text: &str, header: &Header, faults: &mut Vec<Fault>) -> Vec<Cell> {
    let is_light = header.jupytext_format.as_deref() == Some("light");
    let parts = parts(text, is_light);
    // Without a mark it is a plain Rust file.
    if parts.len() == 1 && !is_light {
        return vec![];
    }

    let written = parts
        .into_iter()
        .filter(|part| part.mark.is_some() || part.lines.iter().any(|it| !it.1.trim().is_empty()));
    let cells = written.map(|part| cell(part, is_light, faults));
    cells.filter(|cell| cell.is_code() || !cell.source.trim().is_empty()).collect()
}

fn parts(text: &str, is_light: bool) -> Vec<Part<'_>> {
    let (mut parts, mut part) = (vec![], Part::default());
    for (number, (line, is_in_string)) in (1..).zip(tokens::lines(text)) {
        let line = line.trim_end_matches('\n');
        let comment = line.trim_start().strip_prefix("//").filter(|_| !is_in_string).map(str::trim);
        let mark = comment.and_then(|it| it.strip_prefix(if is_light { "+" } else { "%%" }));

        // In the light format, a blank line ends a cell without a mark, unless the code goes on indented.
        let follows_blank = part.lines.last().is_some_and(|(_, above)| above.trim().is_empty());
        let begins_plain = part.mark.is_none()
            && follows_blank
            && !is_in_string
            && line.starts_with(|c: char| !c.is_whitespace() && c != '}');
        if let Some(mark) = mark.filter(|it| it.is_empty() || it.starts_with([' ', '%', '['])) {
            parts.push(std::mem::replace(
                &mut part,
                Part { mark: Some((mark.trim_start_matches('%'), number)), lines: vec![] },
            ));
        } else if is_light && part.mark.is_some() && comment == Some("-") {
            parts.push(std::mem::take(&mut part));
        } else {
            parts.extend((is_light && begins_plain).then(|| std::mem::take(&mut part)));
            part.lines.push((number, line));
        }
    }
    parts.push(part);
    parts
}

fn cell(Part { mark, mut lines }: Part, is_light: bool, faults: &mut Vec<Fault>) -> Cell {
    let is_comment = |line: &str| line.trim().is_empty() || line.starts_with("//");
    let is_prose = is_light
        && mark.is_none()
        && lines.iter().all(|(_, line)| is_comment(line) && as_command(line).is_none());
    let (written, first) = mark.unwrap_or_default();
    let kinds = regex!(r"(?:^|\s)\[(markdown|md|raw)\]");
    let cell_type = match kinds.captures(written) {
        Some(kind) if &kind[1] == "raw" => CellType::Raw,
        None if !is_prose => CellType::Code,
        _ => CellType::Markdown,
    };

    let mut described = Cell::new(cell_type, "");
    metadata::apply(&mut described, &kinds.replace(written, ""), Bare::Title, first, faults);

    // Jupytext turns text into comments, and also commands such as `:dep`.
    if described.is_code() {
        lines
            .iter_mut()
            .take_while(|(_, line)| is_comment(line))
            .for_each(|(_, line)| *line = as_command(line).unwrap_or(line));
    } else {
        if let Some((number, _)) = lines.iter().find(|(_, line)| !is_comment(line)) {
            let sentence = "this code would not run, because it stands in a cell of prose; put a line `// %%` before it";
            faults.push(Fault::at_line(Concern::Code, *number, sentence));
        }
        lines.iter_mut().for_each(|(_, line)| {
            *line = line.strip_prefix("//").map_or(line, |it| it.trim_prefix(" "))
        });
    }
    let Cell { source, lines, .. } = cell_of(cell_type, lines);
    Cell { source, lines, ..described }
}
