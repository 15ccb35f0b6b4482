"""A Sphinx extension that adds what a reader can do in a page: boards, switches, questions, and the notebook itself."""

import functools
import html
import json
import re
import shutil
from pathlib import Path
from typing import Any

from docutils import nodes
from pillars_kernel.lectures.cells import stated
from pillars_kernel.lectures.edits import record_of, saved
from sphinx.util.osutil import relative_uri

from book import boards, downloads, edits, questions, sources
from book.contents import Page
from book.folds import is_anchor, is_cell, lead, raw, wrap
from book.public import PublicFiles

NEEDS_KERNEL = '<p class="book-note">This exercise is checked by a kernel: <a href="#run-it">run the notebook</a>.</p>'
RUN_INSTEAD = '<p class="book-note">To see what happens, <a href="#run-it">run the notebook</a>.</p>'


def setup(app: Any) -> dict[str, bool]:
    app.connect("doctree-resolved", add)
    return {"parallel_read_safe": True}


def add(app: Any, document: Any, name: str) -> None:
    book, public = app.config.book, app.config.public
    if name == "index" and (page := sources.shown_chapter(book, public)):
        for marker, shown in sources.SHOWN_CELLS.items():
            place = next(it for it in document.findall(nodes.raw) if marker in it.astext())
            cell = next(it for it in sources.read(page, public).cells if it.id == shown)
            record = edits.shown([it for it in cell.outputs if not boards.is_placeholder(it)])
            place.replace_self(raw(f"{board(app, page, cell, name)}{record}</div>"))
    elif (page := book.pages.get(name)) in book.notebooks:
        notebook = sources.read(page, public)
        cells = {cell.id: cell for cell in notebook.cells}
        for anchor, blocks in blocks_of_cells(document):
            add_to_cell(app, page, notebook, cells[html.unescape(anchor.astext().split('"')[1])[8:]], blocks)
        downloads.write(page, public, Path(app.outdir))


def blocks_of_cells(document: Any) -> list[tuple[Any, list[Any]]]:
    """Each anchor, with the paragraphs and the code that follow it."""
    found: list[tuple[Any, list[Any]]] = []
    for node in document.findall(nodes.Element):
        if is_anchor(node):
            found.append((node, []))
        elif found and isinstance(node.parent, nodes.section) and not isinstance(node, nodes.raw | nodes.section):
            found[-1][1].append(node)
    return [it for it in found if it[1]]


def add_to_cell(app: Any, page: Page, notebook: Any, cell: Any, blocks: list[Any]) -> None:
    marked = [block for block in blocks if lead(block).startswith("Break it")]
    for number, edit in enumerate(it for it in stated(cell, "edits") if it.get("runs") and not it.get("record")):
        insert_after([*marked, *blocks[-1:] * (number + 1)][number], switch(app, page, notebook, edit, cell.id, number))
    asked = stated(cell, "questions")
    form = questions.form(asked, f"{page.source}, cell {cell.id},") if asked else ""
    if cell.cell_type != "code":
        if form:
            insert_after(next((it for it in blocks if lead(it).startswith("Predict")), blocks[-1]), form)
        return
    code = next(filter(is_cell, blocks), None)
    if code is not None and any(map(boards.is_placeholder, cell.outputs)):
        outputs = code.children[-1]
        outputs.insert(0, raw(board(app, page, cell, page.name)))
        outputs.append(raw("</div>"))
    if code is not None and (form or "exercise" in cell.metadata.get("tags", [])):
        code.parent.insert(code.parent.index(code), raw(form or NEEDS_KERNEL))
        if form:
            wrap(code, code, "book-code", "The same in a notebook")


def insert_after(block: Any, markup: str) -> None:
    block.parent.insert(block.parent.index(block) + 1, raw(markup))


def switch(app: Any, page: Page, notebook: Any, edit: Any, cell: str, number: int) -> str:
    title, records = app.env.titles[page.name].astext(), saved(app.config.public.version_of(page.source), notebook)
    text = edits.page(edit, notebook, records, title, f"../{page.name}.html#cell-id={cell}")
    if text is None:
        tell(f"{page.source}: the outputs of its edits are missing or out of date; `pillars accept` saves them")
        return RUN_INSTEAD
    name = f"edits/{page.name.replace('/', '-')}-{cell}-{number}.html"
    write(app.outdir / name, text)
    return f'<p class="book-break"><a href="{relative_uri(f"{page.name}.html", name)}">Break it here</a></p>'


@functools.cache
def module_or_reason(notebook: Path, public: PublicFiles) -> boards.Module | str:
    try:
        return boards.module_of(notebook, public) or "it is not saved"
    except boards.NoModule as why:
        tell(f"{notebook}: its boards cannot be played, because {why}")
        return str(why)


def board(app: Any, page: Page, cell: Any, shown_in: str) -> str:
    """The start of the element around the saved run of a board or a live view."""
    module = module_or_reason(page.source, app.config.public)
    if isinstance(module, str) and boards.is_live_view(cell):
        return f'<p class="book-note">This is a recorded run, because {module}. It is live in a notebook.</p><div>'
    if isinstance(module, str):
        run = recorded_run(page, app.config.public, cell.id)
        note = f"This board shows {'a recorded run' if run else 'its saved state'}, because {module}."
        return f'<p class="book-note">{note} It plays in a notebook.</p>{run}<div{" hidden" if run else ""}>'
    name = f"boards/{module.file.name}"
    (app.outdir / "boards").mkdir(exist_ok=True)
    shutil.copyfile(module.file, app.outdir / name)
    versions = [{"program": it["program"], "label": label(it.get("edit"))} for it in module.versions[cell.id]]
    setting = {"id": cell.id, "module": relative_uri(f"{shown_in}.html", name), "versions": versions}
    setting["isView"] = boards.is_live_view(cell)
    note = '<noscript><p class="book-note">This board shows its saved state, because scripts are off.</p></noscript>'
    return f'<div class="book-board" data-board="{html.escape(json.dumps(setting))}">{note}'


def recorded_run(page: Page, public: PublicFiles, cell: str) -> str:
    """The outputs of the edit that replaces this board by a run, if there is one."""
    notebook = sources.read(page, public)
    proposed = [edit for it in notebook.cells if it.id == cell for edit in stated(it, "edits") if edit.get("record")]
    records = [record_of(it, saved(public.version_of(page.source), notebook)) for it in proposed]
    return "".join(edits.shown(it["outputs"]) for record in records if record for it in record["cells"])


def label(edit: Any) -> str:
    if edit is None:
        return "as in the chapter"
    old, new = (" ".join(re.sub("//.*", "", edit[it]).split()) for it in ("old", "new"))
    return str(edit.get("label") or (f"with {new}" if new else f"without {old}"))


def write(file: Path, text: str) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text, "utf-8")


@functools.cache
def tell(line: str) -> None:
    """Prints a line once."""
    print(line, flush=True)
