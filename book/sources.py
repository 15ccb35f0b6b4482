"""Writes what Sphinx reads: a copy of each page, and the first page with the table of contents."""

import copy
import html
import json
import re
import shutil
import sys
from itertools import groupby
from pathlib import Path
from typing import Any

import jinja2
import nbformat

from book import ROOT, BookError, first_page, questions
from book.contents import Book, Page
from book.public import PublicFiles

# The text of a lecturer's README, which templates/index.md.j2 includes.
INTRODUCTION = "introduction.txt"
# The board of the first page.
SHOWN = ROOT / "notebooks/06-cap.ipynb"
SHOWN_CELLS = {"book-first-view": "live-cap", "book-first-board": "board-stale"}

FOLDS = {
    "result": '<details class="pillars-fold book-result"><summary>The result</summary>',
    "answer": '<details class="pillars-fold book-answer"><summary>The answer <small>and the discussion</small></summary>',
}
CODE_OF_FORM = '<details class="book-code"><summary>The same in a notebook</summary>'
NEEDS_KERNEL = '<p class="book-note">This exercise is checked by a kernel: <a href="#run-it">run the notebook</a>.</p>'
# additions.py replaces this by the switches of the part with that index.
SWITCHES = '<div data-switches="{}"></div>'


def write(book: Book, public: PublicFiles, folder: Path) -> None:
    titles = {}
    for page in book.pages.values():
        file = folder / page.name
        file.parent.mkdir(parents=True, exist_ok=True)
        if page in book.guides:
            shutil.copy(page.source, f"{file}.md")
        else:
            notebook, titles[page.name] = prepared(page, public)
            Path(f"{file}.ipynb").write_text(json.dumps(notebook), "utf-8")
    templates = jinja2.Environment(loader=jinja2.FileSystemLoader(ROOT / "book/templates"), trim_blocks=True)
    templates.filters["literal"] = literal
    values = {"book": book, "titles": titles, "shown": shown_chapter(book, public), "commands": first_commands()}
    if book.course:
        # In a file of its own, a fence that the README leaves open cannot swallow the table of contents.
        # After the comment, a rule at its top is not mistaken for front matter.
        (folder / INTRODUCTION).write_text(f"<!-- README -->\n\n{first_page.introduction(book.course)}\n", "utf-8")
    for name in ["index", "terms", *["api"] * book.has_api]:
        (folder / f"{name}.md").write_text(templates.get_template(f"{name}.md.j2").render(values), "utf-8")


def first_commands() -> str:
    """The README's first command, which installs and starts Pillars."""
    found = re.search(r"\n\n    ([^#\n]+)", (ROOT / "README.md").read_text("utf-8"))
    return found[1].strip() if found else ""


def literal(text: str) -> str:
    """Markdown that shows exactly this text."""
    return re.sub(r"([!-/:-@\[-`{-~])", r"\\\1", text)


def prepared(page: Page, public: PublicFiles) -> tuple[Any, str]:
    """The notebook with an anchor for each cell, its folds and its forms, and its title in Markdown."""
    made = public.pages[page.source]
    for sentence in made.warnings:
        print(f"{page.source}: WARNING: {sentence}", file=sys.stderr)

    title = made.title or literal(page.source.stem)
    cells = [] if made.title else [text_cell(f"# {title}")]
    for fold, parts in groupby(enumerate(made.cells), lambda it: it[1].metadata.pillars.fold):
        shown = [cell for at, part in parts for cell in with_additions(page, at, part)]
        if fold and (inside := [at for at, cell in enumerate(shown) if "is_anchor" not in cell.metadata]):
            shown.insert(inside[0], text_cell(FOLDS[fold]))
            shown.append(text_cell("</details>"))
        cells += shown

    for number, cell in enumerate(cells):
        cell.id = str(number)
    metadata = {"language_info": made.language or {"name": "rust"}}
    notebook = {"cells": cells, "metadata": metadata, "nbformat": 4, "nbformat_minor": 5}
    if error := next(nbformat.validator.iter_validate(notebook), None):
        reason = str(error).partition("\n")[0][:100]
        raise BookError(f"{page.source} is not a valid notebook ({reason}): save it again in JupyterLab")
    return notebook, title


def with_additions(page: Page, at: int, part: Any) -> list[Any]:
    """The cells for one part: its anchor, the part itself, and what a reader can do there."""
    own, cell = part.metadata.pillars, copy.deepcopy(part)
    anchor = [text_cell(f'<div id="cell-id={html.escape(part.id)}"></div>', is_anchor=True)] if "id" in part else []
    if "notebook-only" in part.metadata.get("tags", []):
        return anchor

    for name, data in cell.pop("attachments", {}).items():
        for kind, content in data.items():
            cell.source = cell.source.replace(f"attachment:{name}", f"data:{kind};base64,{content}")
    if own.role == "answer" and not own.fold:
        cell.source = cell.source.replace("<details>", '<details class="pillars-fold book-answer">', 1)

    place = f"{page.source}, cell {part.get('id', at + 1)},"
    form = [text_cell(questions.form(own.questions, place))] if own.get("questions") else []
    switches = [text_cell(SWITCHES.format(at))] if own.switches else []
    if cell.cell_type != "code":
        return [*anchor, cell, *form, *switches]

    prepare_code(cell)
    if form:
        return [*anchor, *form, text_cell(CODE_OF_FORM), cell, text_cell("</details>"), *switches]
    return [*anchor, *[text_cell(NEEDS_KERNEL)] * (own.role == "exercise"), cell, *switches]


def text_cell(source: str, **metadata: bool) -> Any:
    return nbformat.NotebookNode(cell_type="markdown", metadata=metadata, source=source)


def prepare_code(cell: Any) -> None:
    """Jupyter's flags and MyST's tags both become tags of the book, so that nothing is folded twice."""
    tags, flags = set(cell.metadata.get("tags", [])), cell.metadata.get("jupyter", {})
    if flags.get("outputs_hidden") or tags & {"hide-output", "hide-cell"}:
        tags.add("result")
    if cell.metadata.pillars.fold == "result":
        tags.discard("result")
    if flags.get("source_hidden") or "hide-input" in tags or ("look" in tags and cell.outputs):
        tags.add("folded")
    if "remove-input" in tags:
        # MyST-NB skips a cell without code. It does not show this line either.
        cell.source = "// removed"
    cell.metadata = {"tags": sorted(tags - {"hide-input", "hide-output", "hide-cell"})}
    for data in (output.data for output in cell.outputs if "data" in output):
        if "text/vnd.mermaid" in data:
            data["text/markdown"] = f"```mermaid\n{data['text/vnd.mermaid']}\n```"


def shown_chapter(book: Book, public: PublicFiles) -> Page | None:
    page = next((page for page in book.notebooks if page.source == SHOWN), None) if book.guides else None
    if page and (missing := set(SHOWN_CELLS.values()) - {part.get("id") for part in public.pages[SHOWN].cells}):
        raise BookError(f"{SHOWN} lacks the cell {min(missing)} for the first page: name another in {__file__}")
    return page
