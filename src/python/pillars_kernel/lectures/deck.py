"""Deals the cells of a notebook out to slides, by their slide types."""

import re
from typing import Any

from nbformat import from_dict
from nbformat.v4 import new_code_cell

from .automatic import with_types
from .byline import as_text, byline
from .cells import headings, is_folded, is_stale_mark, sections, slide_type, stated
from .course import Course
from .private import is_private, separated
from .script import Beside, Script, Written
from .slide import Slide, as_note, text_cell, typed, whole
from .ties import with_numbers
from .titles import label_of, title_of


class Deck:
    def __init__(
        self,
        cells: list[Any],
        name: str,
        beside: Beside | None = None,
        has_secrets: bool = False,
        course: Course | None = None,
    ) -> None:
        """With `has_secrets`, the speaker gets the private notes too."""
        self.warnings: list[str] = []
        cells = separated(with_numbers(cells, self.warnings.append), self.warnings.append)
        self.script = Script(cells, beside or Beside())
        self.warnings += [*self.script.mistakes, *self.script.outdated, *self.script.remarks]
        if any(is_stale_mark(output) for cell in self.script.cells for output in cell.get("outputs", [])):
            self.warnings.append("an update has marked some outputs as stale: run `pillars accept`, and export again")
        self.has_file = self.script.beside.deck is not None
        self.has_secrets = has_secrets
        self.slides: list[Slide] = []
        self.heading = name
        # The notes that open a section wait for its first slide.
        self.waiting: list[Any] = []
        # Code that the room does not see follows the present slide, if the address asks for `?code`.
        self.code: list[Slide] = []

        kept = [cell for cell in self.script.cells if slide_type(cell) != "skip"]
        self.is_automatic = not self.has_file and not any(begins_slide(cell) for cell in kept)
        # Otherwise notes were written as such: they belong to the slide before them, and their headings open no section.
        self.has_prose_as_notes = self.is_automatic or self.has_file or any(stated(cell, "slides") for cell in kept)
        # A lecturer's slide in the first cell is the title slide.
        if self.is_automatic or not kept or self.role_of(kept[0]) in ("notes", "written"):
            titles = (text for cell in kept for level, text in headings(cell) if level == 1)
            title = as_text(self.script.front_matter.get("title", "")) or next(titles, name)
            self.begin(Slide("", [text_cell(f"# {title}")]))
        if has_secrets:
            cells = [typed(cell, "notes") if is_private(cell) else cell for cell in cells]
        for section in sections(cells if has_secrets else self.script.cells):
            self.add_section(section)
        self.slides[-1].notes += self.waiting
        self.slides += self.code

        in_order = iter(sorted((slide for slide in self.slides if slide.line), key=lambda slide: slide.line))
        self.slides = [next(in_order) if slide.line else slide for slide in self.slides]
        self.add_byline(course)

    def add_byline(self, course: Course | None) -> None:
        """A deck that a lecturer has begun with anything but a title has no title slide."""
        cells = self.slides[0].cells
        if cells and any(level == 1 for level, _ in headings(cells[0])):
            said = "\n".join(cell.source for cell in cells)
            if lines := byline(course, self.script.front_matter, said):
                cells.append(typed(text_cell(lines), "-"))

    def add_section(self, section: list[Any]) -> None:
        first, before = len(self.slides) + len(self.code), None
        for cell in with_types(section, self.script.cells, self.script.records) if self.is_automatic else section:
            kind = self.role_of(cell)
            if kind == "skip":
                continue
            if kind == "notes":
                self.add_note(cell)
            elif kind == "written":
                self.add_written(cell, before)
            else:
                self.add_whole(cell)
            if is_private(cell):
                continue
            if kind != "notes" or self.has_prose_as_notes:
                self.heading = [self.heading, *(text for _, text in headings(cell))][-1]
            is_shown = kind not in ("notes", "written") and not is_folded(cell)
            if cell.cell_type == "code" and cell.source and not is_shown:
                self.code.append(Slide(self.heading, [new_code_cell(cell.source)], view={"isOptional": True}))
            before = cell
        if self.is_automatic:
            for at, slide in enumerate(slide for slide in self.slides[first:] if not slide.view):
                slide.opens_column = at == 0
                retitle(slide)

    def begin(self, slide: Slide) -> None:
        slide.notes[:0] = self.waiting
        self.slides += [*self.code, slide]
        self.waiting, self.code = [], []

    def add_note(self, cell: Any) -> None:
        waits = self.waiting or not self.slides or (self.has_prose_as_notes and cell.source.startswith("##"))
        (self.waiting if waits else self.slides[-1].notes).append(as_note(cell))

    def add_whole(self, cell: Any) -> None:
        kind = slide_type(cell)
        if begins_slide(cell) or not self.slides:
            data = cell.metadata.slideshow.get("data", {}) if kind else {}
            self.begin(Slide(self.heading, opens_column=kind == "slide", data=data))
        self.slides[-1].cells.append(typed(whole(cell), "fragment" if kind == "fragment" else "-"))

    def add_written(self, cell: Any, before: Any) -> None:
        for written in self.written_at(cell):
            entry, content = written.entry, written.content
            slide = Slide(content.title, cells_of(written), [], entry.opens_column, content.view, line=entry.line)
            if entry.line and slide.cells and slide.cells[0].cell_type == "markdown":
                # In deck.js, a higher heading would replace the title.
                slide.cells[0].source = re.sub(r"\A\s*#{1,3} ", "#### ", slide.cells[0].source)
            # The text above a code cell introduces it.
            prose = cell if cell.cell_type == "markdown" else None if self.waiting else before
            if prose and prose.cell_type == "markdown":
                slide.notes.append(as_note(prose))
            self.begin(slide)
            slide.notes[:0] = map(text_cell, filter(None, [entry.private_notes * self.has_secrets, entry.notes]))

    def written_at(self, cell: Any) -> list[Written]:
        return [written for written in self.script.slides if written.carrier is cell]

    def role_of(self, cell: Any) -> str:
        """The cell's slide type, or `written` if written slides stand for it."""
        kind = slide_type(cell)
        if kind in ("skip", "notes"):
            return kind
        if stated(cell, "slides") or self.written_at(cell):
            return "written"
        # A deck file says what is shown, so a cell joins a slide only if it asks to.
        is_left_over = self.has_file and not kind and cell.metadata.get("slideshow") != {"slide_type": "-"}
        return "notes" if is_left_over else kind


def cells_of(written: Written) -> list[Any]:
    content = written.content
    if content.is_whole_cell:
        return [whole(content.source)]
    code = [new_code_cell(content.code)] if content.code else []
    outputs = [new_code_cell(outputs=from_dict(content.outputs))] if content.outputs else []
    return [*code, *outputs, *(text_cell(text, content.source) for text in content.texts)]


def retitle(slide: Slide) -> None:
    """Tells the automatic slides of a section apart."""
    titles = (title_of(output) for cell in slide.cells for output in cell.get("outputs", []))
    first, label = slide.cells[0], label_of(slide.cells[0])
    slide.title = next(filter(None, titles), slide.title)
    if label.lower() not in slide.title.lower():
        slide.title += f": {label}"
        # A paragraph that has only the label would repeat the title.
        first.source = re.sub(rf"\A\*\*{re.escape(label)}\*\*(\n\n|\Z)", "", first.source)


def begins_slide(cell: Any) -> bool:
    kind = slide_type(cell)
    return kind in ("slide", "subslide") or (kind != "notes" and bool(stated(cell, "slides")))
