"""What a reader downloads to run a page: its notebook, in an archive if it needs other files."""

import zipfile
from pathlib import Path
from typing import Any

import nbformat
from pillars_kernel.lectures.cells import stated
from pillars_kernel.lectures.edits import with_public_edits
from pillars_kernel.lectures.private import public_slide
from pillars_kernel.lectures.script import DECK
from pillars_kernel.lectures.ties import updated
from pillars_kernel.lectures.unplayed import STATE

from book import sources
from book.contents import Page, is_left_out, loaded_files


def for_download(notebook: Any) -> Any:
    """The notebook without its outputs, the author's moves and answers, and the cells whose code the page leaves out."""
    hidden = {"remove-cell", "remove-input", "remove_cell", "remove_input"}
    for cell in notebook.cells:
        if cell.cell_type == "markdown":
            cell.source = updated(cell.source, notebook.cells).source
    public = with_public_edits(notebook.cells)
    notebook.cells = [cell for cell in public if not hidden & set(cell.metadata.get("tags", []))]
    notebook.metadata.pop(DECK, None)
    for cell in notebook.cells:
        cell.metadata.pop(STATE, None)
        if cell.cell_type == "code":
            cell.update(outputs=[], execution_count=None)
        for slide in (it for it in stated(cell, "slides") if isinstance(it, dict)):
            slide.update(public_slide(slide))
    return notebook


def companions(page: Page) -> list[Path]:
    """A lecturer's notebook may load a solution, so of its files only those in the folder `shared` are published."""
    folder, cells = page.source.parent.resolve(), for_download(sources.read(page.source)).cells
    code = "\n".join(cell.source for cell in cells if cell.cell_type == "code")
    files = [file for file in loaded_files(code, folder) if file.is_relative_to(folder / "shared")]
    if page.label:
        files += [file for file in sorted(folder.glob("data/*/*")) if f"data/{file.parent.name}" in code]
    return [file for file in files if not is_left_out(file)]


def write(page: Page, site: Path) -> None:
    text, file = nbformat.writes(for_download(sources.read(page.source))), site / f"{page.name}.ipynb"
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text, "utf-8")

    if others := companions(page):
        with zipfile.ZipFile(file.with_suffix(".zip"), "w", zipfile.ZIP_DEFLATED, strict_timestamps=False) as archive:
            archive.write(file, page.source.name)
            for other in others:
                archive.write(other, other.relative_to(page.source.parent.resolve()))
