"""A Sphinx extension that adds what a reader can do in a page: boards, switches, and the notebook itself."""

import functools
import html
import json
import re
import shutil
from pathlib import Path
from typing import Any

from docutils import nodes
from sphinx.util.osutil import relative_uri

from book import boards, downloads, edits, sources
from book.contents import Page
from book.folds import is_anchor, is_cell, raw
from book.public import PublicFiles

RUN_INSTEAD = '<p class="book-note">To see what happens, <a href="#run-it">run the notebook</a>.</p>'


def setup(app: Any) -> dict[str, bool]:
    app.connect("doctree-resolved", add)
    return {"parallel_read_safe": True}


def add(app: Any, document: Any, name: str) -> None:
    book, public = app.config.book, app.config.public
    if name == "index" and (page := sources.shown_chapter(book, public)):
        for marker, shown in sources.SHOWN_CELLS.items():
            place = next(it for it in document.findall(nodes.raw) if marker in it.astext())
            cell = next(it for it in public.pages[page.source].cells if it.get("id") == shown)
            place.replace_self(raw(f"{board(app, page, cell, name)}{edits.shown(cell.outputs)}</div>"))
    elif (page := book.pages.get(name)) in book.notebooks:
        add_boards(app, page, document)
        add_switches(app, page, document)
        downloads.write(page, public, Path(app.outdir))


def add_boards(app: Any, page: Page, document: Any) -> None:
    cells, cell = {part.get("id"): part for part in app.config.public.pages[page.source].cells}, None
    for node in list(document.findall(lambda it: is_anchor(it) or is_cell(it))):
        if is_anchor(node):
            cell = cells.get(html.unescape(node.astext().split('"')[1]).removeprefix("cell-id="))
        elif cell and cell.metadata.pillars.get("plays"):
            outputs = node.children[-1]
            outputs.insert(0, raw(board(app, page, cell, page.name)))
            outputs.append(raw("</div>"))


def add_switches(app: Any, page: Page, document: Any) -> None:
    places, cell = {node.astext().strip(): node for node in document.findall(nodes.raw)}, ""
    for at, part in enumerate(app.config.public.pages[page.source].cells):
        cell = part.get("id", cell)
        if (place := places.get(sources.SWITCHES.format(at))) is not None:
            place.replace_self([raw(switch(app, page, cell, **it)) for it in part.metadata.pillars.switches])


def switch(app: Any, page: Page, cell: str, edit: Any, number: int, record: Any) -> str:
    if record is None:
        tell(f"{page.source}: the outputs of its edits are missing or out of date; `pillars accept` saves them")
        return RUN_INSTEAD
    title, parts = app.env.titles[page.name].astext(), app.config.public.pages[page.source].cells
    name = f"edits/{page.name.replace('/', '-')}-{cell}-{number}.html"
    write(app.outdir / name, edits.page(edit, record, parts, title, f"../{page.name}.html#cell-id={cell}"))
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
    module, own = module_or_reason(page.source, app.config.public), cell.metadata.pillars
    if isinstance(module, str) and own.plays == "view":
        return f'<p class="book-note">This is a recorded run, because {module}. It is live in a notebook.</p><div>'
    if isinstance(module, str):
        run = "".join(edits.shown(it.outputs) for record in own.recorded for it in record.cells)
        note = f"This board shows {'a recorded run' if run else 'its saved state'}, because {module}."
        return f'<p class="book-note">{note} It plays in a notebook.</p>{run}<div{" hidden" if run else ""}>'
    name = f"boards/{module.file.name}"
    (app.outdir / "boards").mkdir(exist_ok=True)
    shutil.copyfile(module.file, app.outdir / name)
    versions = [{"program": it["program"], "label": label(it.get("edit"))} for it in module.versions[cell.id]]
    setting = {"id": cell.id, "module": relative_uri(f"{shown_in}.html", name), "versions": versions}
    setting["isView"] = own.plays == "view"
    note = '<noscript><p class="book-note">This board shows its saved state, because scripts are off.</p></noscript>'
    return f'<div class="book-board" data-board="{html.escape(json.dumps(setting))}">{note}'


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
