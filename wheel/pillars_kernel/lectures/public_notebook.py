"""A notebook, its deck and its saved edits as students get them: without anything that the book would not publish."""

import hashlib
import json
import re
from collections import Counter
from itertools import takewhile
from pathlib import Path
from typing import Any

from .cells import HEADING, has_tag, stated
from .check import Node
from .confirmation import COMMENT
from .edits import hash_of_code, record_of, saved
from .front_matter import FRONT_MATTER, split_front_matter
from .markers import marker_in_code, marker_in_text
from .mistake import Mistake
from .private import Warn, public_cells, public_slide, public_text
from .script import DECK, Beside, text_in
from .text import NOTES, blocks_of, entries_in
from .unplayed import STATE
from .written import check_form

# `pillars update` gives the first tag to the second version of a cell. The others hide a cell from the book's download.
LEFT_OUT_TAGS = ("new-version", "remove-cell", "remove-input", "remove_cell", "remove_input")
SOLUTION_MARKER = re.compile(r"(?m)^\W*BEGIN (SOLUTION|HIDDEN TESTS|MARK SCHEME)")
CELL_ID = re.compile(r"[A-Za-z0-9_-]{1,64}")
# The first version of the notebook format 4 in which cells have ids.
MINOR_WITH_IDS = 5


class PublicNotebook:
    def __init__(self, file: Path, warn: Warn) -> None:
        self.file = file
        self.original = read_notebook(file)
        cells = [cell for cell in self.original.cells if not has_tag(cell, "new-version")]
        self.cells = [cell for cell in public_cells(cells, warn) if not has_tag(cell, *LEFT_OUT_TAGS)]

        # The ids of the cells that students do not get, and of those that they get only in part or not at all.
        sources = {cell.get("id"): cell.source for cell in self.cells}
        named = [cell for cell in self.original.cells if "id" in cell]
        self.removed = {cell.id for cell in named if cell.id not in sources}
        self.shortened = {cell.id for cell in named if sources.get(cell.id) != cell.source}

        self.metadata = {
            name: it for name, it in self.original.metadata.items() if name not in ("signature", "widgets")
        }
        self.cells = [self.cleaned(cell) for cell in self.cells]
        give_ids(self.cells)

    def has_solutions(self) -> bool:
        """Whether this is the source of an assignment. nbgrader adds checksums only to the version for students."""
        marks = (cell.metadata.get("nbgrader") for cell in self.original.cells)
        has_answer = any(isinstance(it, dict) and it.get("solution") and "checksum" not in it for it in marks)
        return has_answer or any(SOLUTION_MARKER.search(cell.source) for cell in self.original.cells)

    def cleaned(self, cell: Node) -> Node:
        metadata = {name: it for name, it in cell.metadata.items() if name not in ("execution", "trusted", STATE)}
        if stated(cell, "slides"):
            slides = [public_slide(keys) for keys in stated(cell, "slides") if self.is_public_slide(keys)]
            metadata["pillars"] = {**metadata["pillars"], "slides": slides}
        if stated(cell, "edits"):
            # A slide names an edit by its number, so the edits after a private one cannot move up.
            edits = list(takewhile(self.is_public_edit, stated(cell, "edits")))
            metadata["pillars"] = {**metadata["pillars"], "edits": edits}

        copy = Node({**cell, "metadata": metadata})
        if cell.cell_type == "code":
            outputs = [{**it, "execution_count": None} if "execution_count" in it else it for it in cell.outputs]
            copy.update(execution_count=None, outputs=outputs)
        return copy

    def is_public_slide(self, keys: Any, at: str | None = None) -> bool:
        try:
            check_form(keys)
        except Mistake:
            return False
        named = [at, keys.get("cell"), keys.get("edit", "").partition(" ")[0]]
        return self.removed.isdisjoint(named) and marker_in_text(keys["title"]) is None

    def is_public_edit(self, edit: Any) -> bool:
        if not isinstance(edit, dict):
            return False
        runs = edit.get("runs") if isinstance(edit.get("runs"), list) else []
        has_note = marker_in_code(str(edit.get("new"))) is not None
        return not has_note and self.shortened.isdisjoint(map(str, [edit.get("cell"), *(runs or [])]))

    def content(self) -> bytes:
        """The file, in the layout that Jupyter writes."""
        cells = [{**cell, "source": re.findall(r"[^\n]*\n|[^\n]+", cell.source)} for cell in self.cells]
        minor = max(self.original.get("nbformat_minor", 0), MINOR_WITH_IDS)
        notebook = {"cells": cells, "metadata": self.metadata, "nbformat": 4, "nbformat_minor": minor}
        return encoded(json.dumps(notebook, indent=1, sort_keys=True, ensure_ascii=False))

    def saved_edits(self) -> bytes | None:
        """The content of its file in `broken`, unless no public edit has outputs that fit the code."""
        records = saved(self.file, self.original)
        stated_edits = [edit for cell in self.cells for edit in stated(cell, "edits")]
        wanted = [record_of(edit, records) for edit in stated_edits]
        edits = [it for it in records if it in wanted and self.shortened.isdisjoint(run["id"] for run in it["cells"])]
        record = {"version": 1, "code": hash_of_code(self.cells), "edits": edits}
        return encoded(json.dumps(record, indent=2, ensure_ascii=False)) if edits else None

    def deck_file(self) -> Path | None:
        return Beside.of(self.file, self.original).deck

    def forget_deck(self) -> None:
        """Otherwise `pillars check` would miss the deck in the students' copy."""
        self.metadata.pop(DECK, None)

    def deck(self, file: Path) -> bytes:
        """The deck without its private notes, its comments, and the slides that an export leaves out."""
        text = text_in(file)
        _, slides = split_front_matter(text)
        entries = entries_in(slides, str(file))
        is_public = {it.line: not it.mistakes and self.is_public_slide(it.keys, it.at) for it in entries}

        kept = []
        is_slide_public, is_note = True, False
        for line, block in blocks_of(slides, str(file)):
            heading, notes = HEADING.fullmatch(block.strip()), NOTES.fullmatch(block.strip())
            if notes and not (is_note and block.lstrip().startswith("####")):
                is_note = bool(notes[1])
            elif line in is_public or (heading and heading[1] == "#" and marker_in_text(block) is None):
                is_slide_public, is_note = is_public.get(line, True), False
            if is_slide_public and not is_note:
                kept.append(block)

        front_matter, confirmation = FRONT_MATTER.match(text), COMMENT.search(text)
        parts = [
            public_front_matter(front_matter[1]) if front_matter else "",
            "\n".join(kept).strip(),
            confirmation[0].strip() if confirmation else "",
        ]
        return encoded("\n\n".join(filter(None, parts)))


def public_front_matter(settings: str) -> str:
    lines = [line for line in public_text(settings).splitlines() if line.strip() and not line.lstrip().startswith("#")]
    return "\n".join(["---", *lines, "---"]) if lines else ""


def encoded(text: str) -> bytes:
    # JSON can spell half of a surrogate pair, which UTF-8 cannot.
    return f"{text}\n".encode(errors="replace")


def read_notebook(file: Path) -> Node:
    """A notebook that cannot be read is an error. If it were left out, students would be told that it is obsolete."""
    try:
        fields = json.loads(file.read_bytes())
        cells = [Node({"metadata": {}, **cell}) for cell in fields["cells"]]
        notebook = Node({"metadata": {}, **fields, "cells": cells})
        is_valid = notebook.nbformat == 4 and isinstance(notebook.metadata, dict) and all(map(is_cell, cells))
    except (ValueError, KeyError, TypeError):
        is_valid = False
    if not is_valid:
        raise Mistake(f"{file} is not a valid notebook: save it again in JupyterLab, or list it in .pillarsignore")
    return notebook


def is_cell(cell: Node) -> bool:
    outputs = cell.outputs if cell.cell_type == "code" else []
    has_outputs = isinstance(outputs, list) and all(isinstance(output, dict) for output in outputs)
    has_tags = isinstance(cell.metadata, dict) and isinstance(cell.metadata.get("tags", []), list)
    return has_outputs and has_tags and isinstance(cell.source, str) and isinstance(cell.get("id", ""), str)


def give_ids(cells: list[Node]) -> None:
    """Gives each cell that has no id of its own one that follows from its text.

    A number would pass to another cell as soon as the lecturer inserted one, and the merge would confuse the two."""
    repeats = Counter(cell.source for cell in cells)
    taken, seen = {cell.get("id") for cell in cells}, set()
    previous = ""
    for cell in cells:
        if not CELL_ID.fullmatch(cell.get("id", "")) or cell.id in seen:
            # Cells with the same text, such as those for answers, are told apart by the cell above them.
            name = short_hash(cell.cell_type, cell.source, previous if repeats[cell.source] > 1 else "")
            while name in taken:
                name = short_hash(name)
            cell["id"] = name
        previous = cell.id
        taken.add(cell.id)
        seen.add(cell.id)


def short_hash(*texts: str) -> str:
    return hashlib.sha256(json.dumps(texts).encode()).hexdigest()[:12]
