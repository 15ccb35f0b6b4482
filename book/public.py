"""The public version of the book's notebooks and files, which the program writes into a folder.

The book reads them only from there. src/lecture/rendition/book.rs describes a page."""

import os
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from nbformat import from_dict
from pillars_kernel.lectures.program import ask


@dataclass(frozen=True, eq=False)
class PublicFiles:
    # Below this folder, each public file has the whole path of its original.
    folder: Path
    # These two are looked up by the path of the original.
    pages: dict[Path, Any]
    reasons: dict[Path, str]
    # The originals of the pictures and decks that the exporter of slides may read.
    sources: list[str]
    # What the lecturer should know about her course's archive.
    remarks: list[str]

    @staticmethod
    def write(notebooks: list[Path], folder: Path, **archive: Path) -> "PublicFiles":
        site = ask(form="site", paths=notebooks, folder=folder, **archive)
        for warning in site["warnings"]:
            print(warning, file=sys.stderr)
        pages = {Path(file): from_dict(page) for file, page in site["pages"].items()}
        reasons = {Path(file): reason for file, reason in site["reasons"].items()}
        return PublicFiles(folder, pages, reasons, site["sources"], site["remarks"])

    def version_of(self, original: Path) -> Path:
        return self.folder / original.relative_to(original.anchor)

    def has(self, original: Path) -> bool:
        return self.version_of(original).is_file()

    def why_withheld(self, original: Path) -> str:
        return self.reasons.get(original, "only the files of the course are published")


def joined(folder: Path, name: str) -> Path:
    """Follows `..` as a browser does, whatever the links on the way."""
    return Path(os.path.normpath(folder / name))


def loaded_files(cells: list[Any], folder: Path) -> list[Path]:
    """The files that the `:load` lines of these cells name."""
    return sorted({joined(folder, name) for cell in cells for name in cell.metadata.pillars.get("loads", [])})
