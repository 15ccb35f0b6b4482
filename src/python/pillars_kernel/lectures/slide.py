"""A slide, and the cells by which nbconvert shows it."""

import json
from copy import deepcopy
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import quote

from nbformat.v4 import new_markdown_cell

from .cells import is_folded, plain, results


@dataclass
class Slide:
    title: str
    cells: list[Any] = field(default_factory=list)
    notes: list[Any] = field(default_factory=list)
    # In the overview, the slide is the first of a column.
    opens_column: bool = False
    # What only the browser can do: see `View` in view.js.
    view: dict[str, Any] = field(default_factory=dict)
    # The attributes of reveal.js, such as a background.
    data: dict[str, Any] = field(default_factory=dict)
    # Where it stands in the deck file, if it does.
    line: int = 0

    def as_cells(self) -> list[Any]:
        title = typed(text_cell(f"## {self.title}" if self.title else ""), "slide" if self.opens_column else "subslide")
        title.metadata.slideshow["data"] = {**self.data, "view": quote(json.dumps(self.view))}
        return [title, *self.cells, *(typed(note, "notes") for note in self.notes)]


def typed(cell: Any, kind: str) -> Any:
    cell.metadata.slideshow = {"slide_type": kind}
    return cell


def whole(cell: Any) -> Any:
    """A copy of the cell without its slide type, its claims and its folded code."""
    copy = deepcopy(cell)
    copy.pop("id", None)
    if cell.cell_type == "code":
        copy.source, copy.outputs = "" if is_folded(cell) else cell.source, results(copy)
    return typed(copy, "-")


def as_note(cell: Any) -> Any:
    """The speaker gets the text of outputs, so that the file has no figure that the room does not see."""
    if cell.cell_type != "code":
        return text_cell(cell.source, cell)
    texts = ["" if is_folded(cell) else cell.source, *map(plain, cell.outputs)]
    return text_cell("\n\n".join(f"`````\n{text}\n`````" for text in texts if text))


def text_cell(text: str, origin: Any = None) -> Any:
    """A new Markdown cell, with the pictures that were pasted into the cell `origin`."""
    cell = new_markdown_cell(text)
    if origin and "attachment:" in text:
        cell.attachments = origin.get("attachments", {})
    return cell
