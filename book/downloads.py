"""What a reader downloads to run a page: its notebook, in an archive if it needs other files."""

import zipfile
from pathlib import Path
from typing import Any

import nbformat
from pillars_kernel.lectures.private import tags_of
from pillars_kernel.lectures.script import DECK

from book import sources
from book.contents import Page
from book.public import PublicFiles, loaded_files


def for_download(page: Page, public: PublicFiles) -> Any:
    """The public notebook without its outputs. Nothing is left of a cell whose code is removed."""
    notebook = sources.read(page, public)
    notebook.cells = [cell for cell in notebook.cells if "remove-input" not in tags_of(cell)]
    notebook.metadata.pop(DECK, None)
    for cell in (cell for cell in notebook.cells if cell.cell_type == "code"):
        cell.outputs = []
    return notebook


def companions(page: Page, public: PublicFiles) -> list[Path]:
    """The shared files that the notebook loads, and for one of our chapters its data."""
    folder = public.version_of(page.source).parent
    code = "\n".join(cell.source for cell in for_download(page, public).cells if cell.cell_type == "code")
    files = [file for file in loaded_files(code, folder) if file.is_relative_to(folder / "shared") and file.is_file()]
    if page.label:
        files += [file for file in sorted(folder.glob("data/*/*")) if f"data/{file.parent.name}" in code]
    return files


def write(page: Page, public: PublicFiles, site: Path) -> None:
    file = site / f"{page.name}.ipynb"
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(nbformat.writes(for_download(page, public)), "utf-8")

    if others := companions(page, public):
        with zipfile.ZipFile(file.with_suffix(".zip"), "w", zipfile.ZIP_DEFLATED, strict_timestamps=False) as archive:
            archive.write(file, page.source.name)
            for other in others:
                archive.write(other, other.relative_to(public.version_of(page.source).parent))
