"""The parts of a cell, as slides and handouts need them."""

import re
from typing import Any

from nbformat import NotebookNode

from .code_blocks import fences_in
from .mistake import Mistake
from .unplayed import unplayed

HEADING = re.compile(r"(#{1,6}) +(.*)")
FOLD = re.compile(r"<details[^>]*>\s*(?:<summary[^>]*>(.*?)</summary>)?(.*)</details>", re.DOTALL)


def paragraphs(text: str) -> list[str]:
    """Splits Markdown at blank lines and around headings. Fenced code, formulas and folds stay whole."""
    found: list[list[str]] = [[]]
    lines, folds, is_formula = text.splitlines(), 0, False
    code = {at for block in fences_in(lines).values() for at in block.lines}
    for at, line in enumerate(lines):
        is_inside = at in code or folds > 0 or is_formula
        if not is_inside and (not line.strip() or HEADING.match(line)):
            found += [[line], []]
            continue
        if not is_inside and line.startswith("<details"):
            found.append([])
        found[-1].append(line)
        if at not in code:
            prose = re.sub("`[^`]*`", "", line)
            folds += prose.count("<details") - prose.count("</details>")
            is_formula ^= prose.count("$$") % 2 == 1
            if folds == 0 and prose.rstrip().endswith("</details>"):
                found.append([])
    return [paragraph for lines in found if (paragraph := "\n".join(lines).rstrip())]


def folds_in(text: str) -> list[re.Match[str]]:
    """The outermost folds, each with its summary, if it has one, and its content."""
    found, starts = [], []
    for tag in re.finditer("<details|</details>", text):
        if tag[0] == "<details":
            starts.append(tag.start())
        elif starts and (fold := FOLD.fullmatch(text, starts.pop(), tag.end())) and not starts:
            found.append(fold)
    return found


def headings(cell: Any) -> list[tuple[int, str]]:
    """The level and the text of each heading."""
    found = map(HEADING.match, paragraphs(cell.source) if cell.cell_type == "markdown" else [])
    return [(len(heading[1]), heading[2]) for heading in found if heading]


def cell_named(name: str, cells: list[Any], key: str) -> Any:
    if found := [cell for cell in cells if cell.get("id") == name]:
        return found[0]
    raise Mistake(f'no cell has the id "{name}"; correct "{key}"')


def changed(cell: Any, **fields: Any) -> Any:
    """A copy of the cell with other values for these fields."""
    return NotebookNode({**cell, **fields})


def has_tag(cell: Any, *tags: str) -> bool:
    return any(tag in cell.metadata.get("tags", []) for tag in tags)


def is_folded(cell: Any) -> bool:
    return bool(cell.metadata.get("jupyter", {}).get("source_hidden")) or has_tag(cell, "hide-input", "hide-cell")


def stated(cell: Any, what: str) -> list[Any]:
    """The `slides`, the `edits` or the `questions` in a cell's metadata."""
    own = cell.metadata.get("pillars", {})
    found = own.get(what, []) if isinstance(own, dict) else []
    return found if isinstance(found, list) else [found]


def plain(output: Any) -> str:
    return str(output.get("data", {}).get("text/plain", output.get("text", "")))


def printed_by(cell: Any) -> str:
    return "\n".join(map(plain, unplayed(cell).get("outputs", [])))


def is_board(output: Any) -> bool:
    """Whether this stands for a board or a live view."""
    is_record = 'class="pillars-play-record"' in output.get("data", {}).get("text/html", "")
    return is_record or plain(output).startswith("(run this cell to ")


def is_stale_mark(output: Any) -> bool:
    """Whether this is the line that `pillars update` puts before outputs that may no longer be right."""
    own = output.get("metadata", {}).get("pillars")
    return isinstance(own, dict) and bool(own.get("stale"))


def results(cell: Any) -> list[Any]:
    """The outputs without claims that hold, which repeat the text, and without boards, which need a kernel.

    A live view is represented by its recorded run."""

    def is_result(output: Any) -> bool:
        page = output.get("data", {}).get("text/html", "")
        is_claim = 'class="pillars-claim"' in page
        return "<pillars-live-" in page or not (is_board(output) or is_claim or is_stale_mark(output))

    return [output for output in cell.get("outputs", []) if is_result(output)]


def replace_cells(notebook: Any, cells: list[Any]) -> None:
    """New cells have random ids, with which no two exports would be equal."""
    known = {cell.get("id") for cell in notebook.cells}
    for number, cell in enumerate(cells):
        if "id" not in cell or cell.id not in known:
            cell.id = f"pillars-part-{number}"
    notebook.cells = cells
    notebook.nbformat_minor = max(notebook.nbformat_minor, 5)  # the first with ids


def slide_type(cell: Any) -> str:
    """The cell's type, or "" for none. JupyterLab leaves an empty or null type behind when one is taken back."""
    slideshow = cell.metadata.get("slideshow")
    kind = slideshow.get("slide_type") if isinstance(slideshow, dict) else ""
    return str(kind) if kind in ("slide", "subslide", "fragment", "notes", "skip") else ""


def sections(cells: list[Any]) -> list[list[Any]]:
    found: list[list[Any]] = [[]]
    for cell in cells:
        if any(level <= 2 for level, _ in headings(cell)):
            found.append([])
        found[-1].append(cell)
    return found
