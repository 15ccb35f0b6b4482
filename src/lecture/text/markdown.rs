//! Finds the cells in Markdown: its blocks of Rust, and the prose between them.

use std::ops::Range;

use super::front_matter::Header;
use super::metadata::{self, Bare};
use super::{as_command, cell_of};
use crate::cell::{Cell, CellType};
use crate::markdown::{Fence, Zones, blanked, fences, lines};
use crate::notation::options;
use crate::{Concern, Fault};

const LISTING: &str = "or add .noeval to its first line if it is only a listing";

/// A place at which a cell may begin or end.
enum Border {
    Fence(Fence),
    /// Jupytext's `<!-- #region -->` or Pandoc's `::: {.cell}`, with the metadata of the cell.
    Open(CellType, String),
    Close,
    /// MyST's `+++`, with the metadata of the prose after it.
    Break(String),
}

/// How a block of Rust is written.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Form {
    Plain,
    /// `{rust}` in Quarto and R Markdown.
    Braced,
    /// `{code-cell}` or `{raw-cell}` in MyST.
    Directive(CellType),
}

pub fn cells(text: &str, ending: &str, header: &Header, faults: &mut Vec<Fault>) -> Vec<Cell> {
    let zones = Zones::of(text);
    let borders = borders(text, &zones);
    let is_braced = |(_, border): &(_, Border)| matches!(border, Border::Fence(it) if form_of(it).is_some_and(|it| it.0 != Form::Plain));
    let mut reader = Reader {
        text,
        line_starts: lines(text).map(|(start, _)| start).collect(),
        prose: zones.outside_code(text),
        is_from_jupytext: header.jupytext_format.is_some(),
        needs_braces: ["qmd", "rmd"].contains(&ending)
            || header.jupytext_format.as_deref() == Some("myst")
            || borders.iter().any(is_braced),
        cells: vec![],
        start: 0,
        metadata: (String::new(), 0),
        region: None,
        faults,
    };
    for (place, border) in borders {
        reader.cross(place, border);
    }
    if let Some((_, line)) = reader.region {
        reader.faults.push(Fault::at_line(
            Concern::Privacy,
            line,
            "this cell has no end; close it with <!-- #endregion -->",
        ));
    }
    reader.end_prose(text.len()..text.len(), CellType::Markdown);
    reader.cells
}

fn borders(text: &str, zones: &Zones) -> Vec<(Range<usize>, Border)> {
    let blocks = fences(&blanked(text, &zones.comments, ' ')).into_iter();
    let mut borders =
        Vec::from_iter(blocks.map(|fence| (fence.range.clone(), Border::Fence(fence))));

    for comment in &zones.comments {
        let marker = regex!(r"(?i)^<!--\s*#\s*(end)?(region|markdown|md|raw)\b(.*)-->$")
            .captures(&text[comment.clone()]);
        let Some(marker) = marker else { continue };
        let cell_type =
            if marker[2].eq_ignore_ascii_case("raw") { CellType::Raw } else { CellType::Markdown };
        let border = if marker.get(1).is_some() {
            Border::Close
        } else {
            Border::Open(cell_type, marker[3].into())
        };
        borders.push((comment.clone(), border));
    }

    let mut pandoc_fence = None;
    for (start, line) in
        lines(&zones.outside_code(text)).filter(|(_, line)| line.starts_with([':', '+']))
    {
        let place = start..start + line.len();
        let line = text[place.clone()].trim_end();
        if let Some(metadata) = line.strip_prefix("+++") {
            borders.push((place, Border::Break(metadata.into())));
        } else if let Some(cell) =
            regex!(r"^(:::+) \{(?:#\S+ )?\.cell \.(markdown|code|raw)\b(.*)\}$").captures(line)
        {
            let cell_type = [CellType::Code, CellType::Raw]
                .into_iter()
                .find(|it| it.name() == &cell[2])
                .unwrap_or_default();
            pandoc_fence = Some(cell[1].to_owned());
            borders.push((place, Border::Open(cell_type, cell[3].into())));
        } else if pandoc_fence.take_if(|fence| fence == line).is_some() {
            borders.push((place, Border::Close));
        }
    }
    borders.sort_by_key(|(place, _)| place.start);
    borders
}

/// The form of a block that is written like a cell, and its metadata.
fn form_of(fence: &Fence) -> Option<(Form, &str)> {
    let found =
        regex!(r"^(?:\{(code-cell|raw-cell)\}\s*(?:rust\b)?(.*)|\{rust\b(.*)\}|[Rr]ust(\s.*|))$")
            .captures(&fence.info)?;
    let form = match (found.get(1).map(|it| it.as_str()), found.get(3)) {
        (Some("raw-cell"), _) => Form::Directive(CellType::Raw),
        (Some(_), _) => Form::Directive(CellType::Code),
        (None, Some(_)) => Form::Braced,
        (None, None) => Form::Plain,
    };
    Some((form, found.iter().skip(2).flatten().next()?.as_str()))
}

struct Reader<'a> {
    text: &'a str,
    line_starts: Vec<usize>,
    /// The text without its code and its comments.
    prose: String,
    /// Jupytext writes a listing in a Markdown cell as it is. A person must say that it is one.
    is_from_jupytext: bool,
    needs_braces: bool,
    cells: Vec<Cell>,
    /// Where the present prose begins, and its metadata with the line of that.
    start: usize,
    metadata: (String, usize),
    /// The type and the first line of the cell that an explicit border has opened.
    region: Option<(CellType, usize)>,
    faults: &'a mut Vec<Fault>,
}

impl Reader<'_> {
    fn line(&self, offset: usize) -> usize {
        self.line_starts.partition_point(|start| *start <= offset)
    }

    fn cross(&mut self, place: Range<usize>, border: Border) {
        let line = self.line(place.start);
        match (border, self.region) {
            (Border::Fence(fence), _) => self.read_fence(&fence),
            (Border::Open(cell_type, metadata), None) => {
                self.end_prose(place, CellType::Markdown);
                (self.region, self.metadata) = (Some((cell_type, line)), (metadata, line));
            }
            (Border::Break(metadata), None) => {
                self.end_prose(place, CellType::Markdown);
                self.metadata = (metadata, line);
            }
            (Border::Close, Some((cell_type, _))) => {
                self.end_prose(
                    place,
                    if cell_type == CellType::Code { CellType::Markdown } else { cell_type },
                );
                self.region = None;
            }
            (Border::Close, None) => {
                let sentence = "this ends a region that has no beginning; begin it like <!-- #region tags=[\"private\"] -->";
                self.faults.push(Fault::at_line(Concern::Privacy, line, sentence));
            }
            (_, Some((_, first))) => {
                let sentence = format!(
                    "a cell cannot begin inside the one from line {first}; end that with <!-- #endregion -->"
                );
                self.faults.push(Fault::at_line(Concern::Privacy, line, sentence));
            }
        }
    }

    /// Makes a cell of the prose before this border, if there is any.
    fn end_prose(&mut self, border: Range<usize>, cell_type: CellType) {
        let prose = &self.text[self.start..border.start.max(self.start)];
        let mut cell = cell_of(cell_type, (self.line(self.start)..).zip(prose.lines()));
        let (written, line) = std::mem::take(&mut self.metadata);
        metadata::apply(&mut cell, &written, Bare::Title, line, self.faults);

        if !cell.source.trim().is_empty() {
            self.cells.push(cell);
        } else if !cell.metadata["tags"].is_null() && !self.is_from_jupytext {
            let sentence = "these tags apply to no text; give a cell of code its own, with `//| tags: [private]`";
            self.faults.push(Fault::at_line(Concern::Privacy, line, sentence));
        }
        self.start = border.end;
    }

    fn read_fence(&mut self, fence: &Fence) {
        let line = self.line(fence.range.start);
        if !fence.is_closed {
            let sentence = format!(
                "this block has no end; close it with {}, or use a longer fence if it quotes another block",
                fence.markup
            );
            self.faults.push(Fault::at_line(Concern::Code, line, sentence));
        }

        // Pandoc has the metadata in a block around the code.
        if let Some((cell_type, _)) =
            self.region.filter(|(it, _)| *it == CellType::Code || fence.info == "{=ipynb}")
        {
            let (written, _) = std::mem::take(&mut self.metadata);
            return self.add_cell(fence, Form::Directive(cell_type), &written);
        }

        let is_rust = ["rust", "rs", "code-cell"].contains(&fence.language().as_str());
        let form = form_of(fence);
        if fence.info.split([' ', ',', '{', '}']).any(|word| word == ".noeval")
            || !is_rust && form.is_none()
        {
            return;
        }
        match (self.why_not_run(fence, form.map(|it| it.0)), form) {
            (None, Some((form, written))) => self.add_cell(fence, form, written),
            (Some(why), _)
                if !self.is_from_jupytext
                    || self.region.is_none() && form.is_some_and(|it| it.0 != Form::Plain) =>
            {
                self.faults.push(Fault::at_line(
                    Concern::Code,
                    line,
                    format!("this block of Rust would not run, because {why}, {LISTING}"),
                ));
            }
            _ => {}
        }
    }

    fn why_not_run(&self, fence: &Fence, form: Option<Form>) -> Option<&'static str> {
        let before = &self.prose[self.start..fence.range.start.max(self.start)];
        Some(match form {
            None => "its first line is not one of ours; write ```rust",
            _ if fence.is_nested => {
                "it stands in a list, a quotation or a footnote; move it out without its indentation"
            }
            _ if self.region.is_some() => "it stands inside a region of prose; move it out",
            _ if before.matches("<details").count() > before.matches("</details").count() => {
                "it stands inside a fold; move it out"
            }
            Some(Form::Plain) if self.needs_braces => {
                "Quarto and MyST take it for an illustration; begin it like a cell, with ```{rust} or ```{code-cell}"
            }
            Some(Form::Plain) if fence.markup.starts_with('~') => {
                "its fence has tildes; write ```rust"
            }
            _ => return None,
        })
    }

    fn add_cell(&mut self, fence: &Fence, form: Form, written: &str) {
        let line = self.line(fence.range.start);
        self.end_prose(fence.range.clone(), CellType::Markdown);

        let mut lines = Vec::from_iter((line + 1..).zip(fence.code.lines()));
        let mut settings = vec![];
        match form {
            Form::Directive(_) if self.region.is_none() => {
                settings = take_options_of_myst(&mut lines)
            }
            Form::Braced if self.is_from_jupytext => {
                let leading = lines.iter_mut().take_while(|(_, line)| line.starts_with("//"));
                leading.for_each(|(_, line)| *line = as_command(line).unwrap_or(line));
            }
            _ => {}
        }

        let mut cell = cell_of(
            if let Form::Directive(cell_type) = form { cell_type } else { CellType::Code },
            lines,
        );
        if cell.lines.is_empty() {
            cell.lines.push(line);
        }
        metadata::apply(
            &mut cell,
            written,
            if form == Form::Braced { Bare::Title } else { Bare::Nothing },
            line,
            self.faults,
        );
        self.faults.extend(options::apply_of_myst(&mut cell, &settings));
        self.cells.push(cell);
    }
}

/// Removes the options from the top of a MyST cell: YAML between two `---`, or lines such as `:tags: [a]`.
fn take_options_of_myst<'a>(lines: &mut Vec<(usize, &'a str)>) -> Vec<(usize, &'a str)> {
    let is_rule = |(_, line): &(usize, &str)| line.trim_end() == "---";
    if lines.first().is_some_and(is_rule)
        && let Some(length) = lines[1..].iter().position(is_rule)
    {
        return lines.drain(..length + 2).filter(|line| !is_rule(line)).collect();
    }
    let length = lines.iter().take_while(|(_, line)| regex!(r"^:[\w-]+:").is_match(line)).count();
    lines.drain(..length).map(|(number, line)| (number, &line[1..])).collect()
}
