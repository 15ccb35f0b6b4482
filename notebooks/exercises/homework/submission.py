"""Reads a notebook that was handed in, and finds work in it that stands where the markers do not look."""

import json
import re
from collections.abc import Iterator
from copy import deepcopy
from itertools import pairwise
from typing import Any

from nbformat import NotebookNode, ValidationError, from_dict

from . import Refusal
from .notebook import UNANSWERED, defined_in, name_of, notebook_of, role_of, variables_of

OWNER = re.compile(r"This notebook was made for `([^`\n]{1,100})`")
ELSEWHERE = "This cell was left empty. The answer may be in a cell that the student has added."
# Six words in a row, which Rust has only in comments and strings.
SENTENCE = re.compile(r"\b(?:[^\W\d_]+ ){5}[^\W\d_]")
# Far more than the configuration lets nbgrader run.
MOST_CELLS, LONGEST_CELL = 2000, 500_000


def cell_of(stored: dict[str, Any]) -> NotebookNode:
    """Only what grading needs. nbgrader restores a cell's role from its name."""
    kind = stored["cell_type"] if stored["cell_type"] in ("code", "markdown") else "raw"
    source = "".join(stored["source"]).replace("\r\n", "\n").encode("utf-8", "replace").decode()
    cell: dict[str, Any] = {"cell_type": kind, "id": str(stored.get("id", "")), "source": source, "metadata": {}}
    role = (stored.get("metadata") or {}).get("nbgrader")
    if isinstance(role, dict) and "grade_id" in role:
        cell["metadata"] = {"nbgrader": {"grade_id": str(role["grade_id"])}}
    if kind == "code":
        cell.update(outputs=[], execution_count=None)
    elif stored.get("attachments"):
        cell["attachments"] = stored["attachments"]
    return from_dict(cell)


def cells_in(data: bytes) -> list[NotebookNode]:
    try:
        try:
            stored = json.loads(data)
        except UnicodeError:
            stored = json.loads(data.decode("cp1252"))
        cells = [cell_of(it) for it in stored["cells"][: MOST_CELLS + 1]]
    except (ValueError, LookupError, TypeError, AttributeError, RecursionError):
        raise Refusal("it is not the JSON of a notebook: ask for the file that Jupyter has saved") from None
    if not cells:
        raise Refusal("the notebook is empty: ask for the one that was handed out")
    if len(cells) > MOST_CELLS or any(len(it.source) > LONGEST_CELL for it in cells):
        raise Refusal("it has too many cells, or one that is too long: ask for a shorter notebook")
    return cells


def owner_of(cells: list[NotebookNode]) -> str:
    return next((found[1] for it in cells if (found := OWNER.search(it.source))), "")


def is_version_of(cells: list[NotebookNode], handout: NotebookNode) -> bool:
    """Whether a notebook has the title of a handout, or most of its answer cells."""
    answers = {it.id for it in handout.cells if role_of(it).get("solution")}
    has_title = any(first_line(it) == first_line(handout.cells[0]) for it in cells)
    return has_title or 2 * len(answers & {name_of(it) or it.id for it in cells}) > len(answers)


def first_line(cell: NotebookNode) -> str:
    return str(cell.source.strip().partition("\n")[0])


def name_again(cells: list[NotebookNode], handout: NotebookNode) -> None:
    """Some editors drop a cell's metadata. It is then known by its ID, or by its unchanged text."""
    present = set(map(name_of, cells))
    for own in (it for it in handout.cells if name_of(it) and it.id not in present):
        unnamed = [it for it in cells if not name_of(it)]
        same = [it for it in unnamed if it.id == own.id] or [it for it in unnamed if it.source == own.source]
        if same:
            same[0].metadata.nbgrader = {"grade_id": own.id}


def is_blank(cell: NotebookNode) -> bool:
    return not cell.source.replace(UNANSWERED, "").strip()


def is_prose(cell: NotebookNode) -> bool:
    """Also sentences in a code cell, which is the kind that Jupyter adds."""
    if SENTENCE.search(cell.source):
        return True
    is_code = cell.cell_type == "code" and re.search(r"(?m)[;{}] *$|\w!?\(", re.sub("//.*", "", cell.source))
    return not is_blank(cell) and not is_code and (cell.cell_type != "code" or len(cell.source.split()) > 3)


def typed_into(cell: NotebookNode, question: NotebookNode, is_written: bool) -> str:
    """What a student has appended to a question or, if it asks for a written answer, has put anywhere in it."""
    if cell.source.startswith(question.source):
        return str(cell.source.removeprefix(question.source))
    # Another student's version of the question differs in a few numbers.
    new_words = set(cell.source.split()) - set(question.source.split())
    return str(cell.source) if is_written and len(new_words) > 3 else ""


def added_prose(cells: list[NotebookNode], handout: NotebookNode) -> Iterator[str]:
    """Changes an empty written answer if there is other prose, so that nbgrader has it read."""
    own, given = {it.id: it for it in handout.cells}, {it.source for it in handout.cells}
    added = [it for it in cells if name_of(it) not in own and it.source not in given and is_prose(it)]
    # Grading restores the questions, and with them would go an answer that was typed into one.
    asking = {it.id for it, below in pairwise(handout.cells) if below.source == UNANSWERED}
    for cell in list(cells):
        question = own.get(name_of(cell))
        is_question = question is not None and question.cell_type == "markdown" and role_of(question).get("locked")
        if question and is_question and (typed := typed_into(cell, question, question.id in asking)).strip():
            added.append(cell_of({"cell_type": "markdown", "source": typed}))
            cells.insert(cells.index(cell) + 1, added[-1])

    for written in (it for it in handout.cells if it.source == UNANSWERED):
        answers = [it for it in cells if name_of(it) == written.id]
        if added and all(map(is_blank, answers)):
            if not answers:
                answers = [deepcopy(written)]
                cells += answers
            answers[-1].source = ELSEWHERE
            beginning = added[-1].source.strip()[:60]
            yield f"{written.id} is empty, but there is added prose ({beginning!r}): read it in the Formgrader"


def is_left_open(variable: str, cell: NotebookNode, starter: NotebookNode) -> bool:
    _, found, rest = cell.source.rpartition(f"let {variable} =")
    return bool(found) and f"{found}{rest.partition(';')[0]};" in starter.source


def has_unread_value(cells: list[NotebookNode], starter: NotebookNode, variable: str) -> bool:
    """What is read is the last definition above the cell with the points."""
    names, points = list(map(name_of, cells)), f"{starter.id}-points"
    defining = [
        at for at, it in enumerate(cells) if names[at] in ("", starter.id, points) and variable in defined_in(it)
    ]
    filled = [at for at in defining if not is_left_open(variable, cells[at], starter)]
    if points not in names:
        return len([at for at in filled if at >= names.index(starter.id)]) > 1
    end = names.index(points)
    is_answered = any(at in filled for at in [at for at in defining if at < end][-1:])
    return any(at >= end and names[at] for at in filled) or bool(filled and not is_answered)


def has_unread_code(cells: list[NotebookNode], starter: NotebookNode, handout: NotebookNode) -> bool:
    """What is read is the last copy of the answer's cell. Some editors let a student change a read-only cell."""
    *copies, read = (it.source for it in cells if name_of(it) == starter.id)
    given = {read, *(it.source for it in handout.cells)}
    added = [it for it in cells if it.source not in given and it.cell_type == "code" and "impl " in it.source]
    return bool(set(copies) - {starter.source, read} or (added and "fn " not in read))


def misplaced_code(cells: list[NotebookNode], handout: NotebookNode) -> Iterator[str]:
    for starter in (it for it in handout.cells if it.cell_type == "code" and role_of(it).get("solution")):
        variables = variables_of(starter.source)
        if starter.id not in map(name_of, cells):
            yield f"{starter.id}: the answer's cell was deleted: check in the feedback what was read"
        elif any(has_unread_value(cells, starter, it) for it in variables) or (
            not variables and has_unread_code(cells, starter, handout)
        ):
            yield f"{starter.id}: another cell may have an answer that was not read: check it in the Formgrader"


def prepared(cells: list[NotebookNode], handout: NotebookNode) -> tuple[NotebookNode, list[str]]:
    """The notebook for nbgrader, and what the lecturer should know about it."""
    cells, owner = deepcopy(cells), owner_of(cells)
    name_again(cells, handout)
    remarks = [*added_prose(cells, handout), *misplaced_code(cells, handout)]
    if owner and owner != owner_of(handout.cells):
        notice = f"**The notebook that was handed in was made for `{owner}`.** It is marked against the data below."
        cells.insert(0, cell_of({"cell_type": "markdown", "source": notice}))

    taken = set()
    for at, cell in enumerate(cells):
        if cell.id in taken or not re.fullmatch(r"[\w-]{1,64}", cell.id, re.ASCII):
            cell.id = f"unnamed-{at}"
        taken.add(cell.id)
    try:
        return notebook_of(cells), remarks
    except ValidationError:
        raise Refusal("a picture in the notebook is damaged: ask for the file that Jupyter has saved") from None
