"""Chooses the slides of a notebook that has none: its figures, rules, questions and short code."""

import html
import re
from collections.abc import Iterator
from typing import Any

from nbformat import from_dict
from nbformat.v4 import new_code_cell

from .cells import FOLD, HEADING, has_tag, headings, is_folded, paragraphs, results, slide_type, stated
from .edits import record_of
from .private import continues
from .slide import text_cell, typed
from .written import choices

MOST_LINES = 40
MOST_LINES_ABOVE_FIGURE = 3
PLUMBING = ("parameters", "model", "experiment", "look", "claims")
# A list, a table, a quotation, fenced code, a labelled rule, a prediction or an exercise; or a picture or a formula.
SHOWN = re.compile(
    r"\A\s*([-*+] |\d+\. |\||>|```|\*\*(Theorem|Lemma|Definition|Rule|Safety|Liveness|System model|Predict|Exercise))"
    r"|!\[|<img|<svg|<table|\$\$|\\begin\{"
)
SHOWN_EDIT = re.compile(r"(?s)\*\*Break it.*\n```diff")
FOOTNOTE = re.compile(r"<sup>\d+</sup> |\[\^[^\]\s]+\]:")


def has_typed_prediction(cells: list[Any]) -> bool:
    return any(continues(cell) and choices(cell) for cell in cells)


def with_types(section: list[Any], cells: list[Any], records: list[Any]) -> list[Any]:
    """Takes the cells below one heading apart, and gives each part a type. A cell that has a type keeps it.

    `cells` are those of the whole notebook, and `records` the outputs of its edits."""
    parts: list[Any] = []
    answer = ""
    for cell in section:
        answer = right_choice(cell) or answer
        if slide_type(cell):
            parts.append(cell)
        else:
            parts += code_parts(cell) if cell.cell_type == "code" else text_parts(cell, answer, records)

    # The audience cannot make a prediction without knowing the system, which the first paragraph introduces.
    is_opening = any(level == 1 for cell in section for level, _ in headings(cell))
    introduces = has_typed_prediction(cells if is_opening else section)
    # A section of prose alone is represented by its first paragraph too.
    if introduces or not is_opening and all(slide_type(part) != "subslide" for part in parts):
        for part in [part for part in parts if has_tag(part, "prose")][:1]:
            typed(part, "subslide")
    return parts


def right_choice(cell: Any) -> str:
    """The answer to a typed prediction, with its letter."""
    match stated(cell, "questions") if continues(cell) else []:
        case [{"choices": [*offered], "answer": answer}] if answer in offered:
            return f"**{chr(ord('A') + offered.index(answer))}.** {html.escape(str(answer))}"
    return ""


def code_parts(cell: Any) -> Iterator[Any]:
    is_lesson = has_tag(cell, "algorithm", "example") or not has_tag(cell, "exercise", *PLUMBING)
    is_shown = is_lesson and not is_folded(cell) and 0 < len(cell.source.splitlines()) <= MOST_LINES
    yield typed(new_code_cell(cell.source, metadata=dict(cell.metadata)), "subslide" if is_shown else "notes")
    # The outputs of an exercise only say that it is not solved yet.
    for at, output in enumerate([] if has_tag(cell, "exercise") else results(cell)):
        has_room = at == 0 and len(cell.source.splitlines()) <= MOST_LINES_ABOVE_FIGURE
        stays_with_code = is_shown and (has_room or output.get("data", {}).keys() <= {"text/plain"})
        yield typed(new_code_cell(outputs=[output]), "-" if stays_with_code else "subslide")


def text_parts(cell: Any, answer: str, records: list[Any]) -> Iterator[Any]:
    if stated(cell, "figure"):
        yield typed(text_cell(cell.source, cell), "-")
        return
    texts = sentences_joined(paragraphs(cell.source))
    sources = [text for text in texts if FOOTNOTE.match(text)]
    is_problem = any(fold and not answers_prediction(fold) for fold in map(FOLD.fullmatch, texts))
    for text in (text for text in texts if text not in sources):
        part = typed(text_cell(text, cell), "notes")
        if (fold := FOLD.fullmatch(text)) and answers_prediction(fold):
            said = ["**The answer**", *filter(None, [answer]), *paragraphs(fold[2])[:1]]
            yield typed(text_cell("\n\n".join(said), cell), "subslide")
        elif SHOWN_EDIT.match(text) or not is_problem and SHOWN.search(text):
            typed(part, "subslide")
        elif not is_problem and not HEADING.match(text):
            part.metadata.tags = ["prose"]
        yield part
        if text.startswith("**Predict") and not is_problem:
            yield from map(text_cell, choices(cell))
        if SHOWN_EDIT.match(text):
            yield from effects(cell, records)
    if sources:
        yield typed(text_cell("\n\n".join(["**Sources**", *sources])), "subslide")


def effects(cell: Any, records: list[Any]) -> Iterator[Any]:
    """A slide for each figure that the cell's edits give, or else for what they print."""
    for record in filter(None, (record_of(edit, records) for edit in stated(cell, "edits"))):
        outputs = [output for run in record["cells"] for output in results(from_dict(run))]
        for output in [it for it in outputs if "data" in it] or outputs:
            yield typed(text_cell("**After the change**"), "subslide")
            yield typed(new_code_cell(outputs=[output]), "-")


def answers_prediction(fold: re.Match[str]) -> bool:
    return "The answer" in (fold[1] or "")


def sentences_joined(texts: list[str]) -> list[str]:
    """Joins a formula or a list with the sentence that runs into it, and with the rest of that sentence."""
    joined: list[str] = []
    for text in texts:
        before = joined[-1] if joined and not HEADING.match(joined[-1]) else "."
        runs_into = re.search(r"[\w:,]\Z", before) and SHOWN.search(text) and not text.startswith("<details")
        if (
            runs_into
            or SHOWN_EDIT.match(f"{before}\n\n{text}")
            and text.startswith("```")
            or (before.endswith("$$") and text[0].islower())
        ):
            joined[-1] += f"\n\n{text}"
        else:
            joined.append(text)
    return joined
