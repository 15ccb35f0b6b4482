"""What a written slide shows. It names its content, so that it follows the notebook."""

import difflib
import html
import json
import re
import textwrap
from dataclasses import dataclass, field
from itertools import dropwhile
from typing import Any

from .cells import cell_named, is_folded, is_stale_mark, paragraphs, plain, results, stated
from .edits import record_of
from .figures import drawing_of, film_in, page_at, text_of
from .mistake import Mistake
from .quantities import filled, number_for, options_of, refuse_unfilled
from .steps import chosen

# Each key, with an example that gives its type.
KEYS: dict[str, Any] = {
    "title": "A statement",
    "text": "A rule",
    "cell": "an-id",
    "quote": ["**Theorem.**"],
    "lines": ["fn vote"],
    "mark": ["cx.sync()"],
    "output": 1,
    "step": 3,
    "set": {"load": "0.9"},
    "crop": [0, 50],
    "choices": True,
    "edit": "an-id",
    "given": "12, 2027",
}
LINES_AROUND_EDIT = 5


@dataclass
class TakenNumber:
    placeholder: str
    number: str
    # The cell that prints it.
    cell: Any


@dataclass
class Content:
    # The cell from which it is taken.
    source: Any
    title: str = ""
    code: str = ""
    outputs: list[Any] = field(default_factory=list)
    texts: list[str] = field(default_factory=list)
    is_whole_cell: bool = False
    # What only the browser can do: see `View` in view.js.
    view: dict[str, Any] = field(default_factory=dict)

    # The rest is for watched.py. A description gives only the ends of a curve, so the drawing is needed too.
    description: str = ""
    drawing: str = ""
    # The lines of the edit, with their signs.
    edit: str = ""
    quotes: list[str] = field(default_factory=list)
    choices: list[str] = field(default_factory=list)
    numbers: list[TakenNumber] = field(default_factory=list)
    # The slide is shown with these, and the browser says what its figure lacks.
    mistakes: list[str] = field(default_factory=list)


def check_form(entry: Any) -> None:
    if not isinstance(entry, dict) or "title" not in entry:
        raise Mistake('it has no title; write it as {"title": "A statement"}')
    for key, value in entry.items():
        if key not in KEYS:
            raise Mistake(f'"{key}" means nothing here; use {", ".join(KEYS)}')
        parts = value.values() if isinstance(value, dict) else value if isinstance(value, list) else []
        kind = (int, str) if key == "step" else type(KEYS[key])
        if not isinstance(value, kind) or not all(isinstance(part, int if key == "crop" else str) for part in parts):
            raise Mistake(f'"{key}" has the wrong form; write it like {json.dumps(KEYS[key])}')
    if len(crop := entry.get("crop", KEYS["crop"])) != 2 or not 0 <= crop[0] < crop[1] <= 100:
        raise Mistake('"crop" needs two rising percentages; write it like [0, 50]')


def written(entry: Any, carrier: Any, cells: list[Any], records: list[Any], is_in_file: bool) -> Content:
    check_form(entry)
    source = cell_named(entry["cell"], cells, "cell") if "cell" in entry else carrier
    content = Content(source, view={key: entry[key] for key in ("step", "set", "crop") if key in entry})
    edit = edit_named(entry["edit"], cells) if "edit" in entry else None

    bounds = entry.get("lines", [])[:2]
    if edit and (bounds or "output" not in entry):
        show_edit(content, edit, cell_named(edit["cell"], cells, "edit").source, bounds)
    elif bounds:
        lines = source.source.splitlines()
        content.code = textwrap.dedent("\n".join(lines[span(lines, *bounds)]))
    if content.code or is_in_file:
        for mark in entry.get("mark", []):
            content.view.setdefault("marks", []).append(line_with(mark, content.code.splitlines()))

    def outputs_of(cell: Any) -> list[Any]:
        outputs = outputs_after(edit, cell, records) if edit else cell.get("outputs", [])
        return [output for output in outputs if not is_stale_mark(output)]

    if "output" in entry:
        if not 1 <= entry["output"] <= len(outputs_of(source)):
            raise Mistake(f'there is no output {entry["output"]}; run the notebook, or correct "output"')
        content.outputs = [outputs_of(source)[entry["output"] - 1]]
    has_parts = content.code or content.outputs or "text" in entry or entry.get("quote") or entry.get("choices")
    content.is_whole_cell = not has_parts and ("cell" in entry or not is_in_file)
    is_blank = source.cell_type == "code" and (is_folded(source) or not source.source.strip()) and not results(source)
    if is_in_file and content.is_whole_cell and is_blank:
        raise Mistake('its cell has neither open code nor a result; run the notebook, or correct "cell"')
    described = show_view(content, results(source) if content.is_whole_cell else content.outputs)

    def number(placeholder: re.Match[str]) -> str:
        name = options_of(placeholder).get("in")
        cell = cell_named(name, cells, "in") if name else source
        is_at_position = not name and is_in_file and "set" in entry
        found = number_for(placeholder, described if is_at_position else "\n".join(map(plain, outputs_of(cell))))
        content.numbers.append(TakenNumber(placeholder[0], found, cell))
        return found

    content.title = filled(entry["title"], number)
    if is_in_file:
        refuse_unfilled(f"{entry['title']}\n{entry.get('text', '')}")
    content.quotes = [quoted(beginning, source) for beginning in entry.get("quote", [])]
    own_text = [filled(entry["text"], number)] if "text" in entry else []
    if entry.get("choices"):
        content.choices = choices(carrier) or choices(source)
        if not content.choices:
            raise Mistake('the cell has no question with choices; remove "choices"')
    content.texts = [*content.quotes, *own_text, *content.choices]
    return content


def show_view(content: Content, outputs: list[Any]) -> str:
    """Finds the positions of the controls and the step, and returns the text of the outputs at those positions."""
    positions, step = content.view.get("set", {}), content.view.get("step")
    described, run, sentence = "\n".join(map(plain, outputs)), "", ""
    pages = "".join(output.get("data", {}).get("text/html", "") for output in outputs)
    try:
        page = page_at(pages, positions)
        content.drawing = " ".join([drawing_of(page), *map(without_page, outputs)]).strip()
        if positions:
            described = text_of(page)
            # At these positions an animation has no description, so its film stands for it.
            run = json.dumps(film_in(page)) if "data-film=" in page else ""
        if "crop" in content.view and "data-film=" in page:
            raise Mistake('an animation cannot be cropped; remove "crop"')
        if step is not None:
            found = chosen(film_in(page), step)
            content.view["step"], sentence = found.number, found.sentence
    except Mistake as mistake:
        if isinstance(step, str):
            raise
        content.mistakes.append(str(mistake))

    content.description = described + run + sentence
    return described


def without_page(output: Any) -> str:
    """The pictures, formulas and diagrams of an output that has no HTML."""
    data = output.get("data", {})
    kinds = [] if "text/html" in data else sorted(kind for kind in data if kind.startswith(("image/", "text/")))
    return " ".join("".join(data[kind]) for kind in kinds)


def edit_named(name: str, cells: list[Any]) -> Any:
    """The first edit of the cell with this id, or the one whose number follows the id."""
    proposer, _, number = name.partition(" ")
    edits = {str(at): edit for at, edit in enumerate(stated(cell_named(proposer, cells, "edit"), "edits"), 1)}
    edit = edits.get(number.strip() or "1")
    if not isinstance(edit, dict) or not all(isinstance(edit.get(key), str) for key in ("cell", "old", "new")):
        raise Mistake(f'the cell "{proposer}" states no such edit; correct "edit"')
    return edit


def outputs_after(edit: Any, cell: Any, records: list[Any]) -> list[Any]:
    if not (record := record_of(edit, records)):
        raise Mistake("no outputs of its edit are saved for this code; run `pillars accept`")
    runs = {run["id"]: run["outputs"] for run in record["cells"]}
    if cell.get("id") not in runs:
        raise Mistake(f'its edit runs only {", ".join(runs)}; name one of these under "cell"')
    return list(runs[cell.id])


def show_edit(content: Content, edit: Any, code: str, bounds: list[str]) -> None:
    """Shows the old lines and the new ones: within the bounds, or else with some lines around them."""
    if code.count(edit["old"]) != 1:
        raise Mistake(f'the cell "{edit["cell"]}" does not have `{edit["old"]}` once; correct the edit')
    compared = difflib.ndiff(code.splitlines(), code.replace(edit["old"], edit["new"]).splitlines())
    # Of a deleted statement, a comment may be left.
    lines = [line for line in compared if line[0] in " -" or (line[0] == "+" and line[1:].partition("//")[0].strip())]

    changed = [at for at, line in enumerate(lines) if line[0] != " "] or [0]
    around = slice(max(0, changed[0] - LINES_AROUND_EDIT), changed[-1] + LINES_AROUND_EDIT + 1)
    lines = list(dropwhile(str.isspace, lines[span([line[2:] for line in lines], *bounds) if bounds else around]))
    if all(line[0] == " " for line in lines):
        raise Mistake('the edit changes none of the lines that are shown; correct "from" and "to"')

    content.code = textwrap.dedent("\n".join(line[2:] for line in lines))
    content.view["deleted"] = [at for at, line in enumerate(lines) if line[0] == "-"]
    content.view["marks"] = [at for at, line in enumerate(lines) if line[0] == "+"]
    content.edit = "\n".join(lines)


def choices(cell: Any) -> list[str]:
    """A lettered list for each of the cell's questions."""
    lists, questions = [], stated(cell, "questions")
    for question in questions:
        if isinstance(question, dict) and question.get("choices"):
            items = "".join(f"<li>{html.escape(str(choice))}</li>" for choice in question["choices"])
            name = question.get("name", "") if len(questions) > 1 else ""
            lists.append(f'{name}\n\n<ol class="choices">{items}</ol>')
    return lists


def line_with(text: str, lines: list[str], start: int = 0) -> int:
    for at in range(start, len(lines)):
        if text in lines[at]:
            return at
    raise Mistake(f"no line contains `{text}`; correct the text that the slide looks for")


def span(lines: list[str], first: str, last: str | None = None) -> slice:
    """The lines from the one with `first` to the one with `last`, or else to the end of its block of formatted code."""

    def depth(line: str) -> int:
        return len(line) - len(line.lstrip())

    start = end = line_with(first, lines)
    if last is not None:
        end = line_with(last, lines, start)
    else:
        for at, line in enumerate(lines[start + 1 :], start + 1):
            if not line.strip():
                continue
            is_announced = lines[end].lstrip().startswith(("//", "#["))
            goes_on = is_announced or line.lstrip().startswith((*"{})]", "else", "where"))
            if depth(line) < depth(lines[start]) or (depth(line) == depth(lines[start]) and not goes_on):
                break
            end = at
    return slice(start, end + 1)


def quoted(beginning: str, cell: Any) -> str:
    unfolded = re.sub(r"<details[^>]*>\s*<summary.*?</summary>|</details>", "", cell.source)
    for paragraph in paragraphs(unfolded):
        if paragraph.startswith(beginning):
            return paragraph
    raise Mistake(f'no paragraph begins with `{beginning}`; correct "quote"')
