"""Lets a running course use this version's code for collecting files and for upload.csv, and keep its own markers.

The first program that wrote upload.csv left cells blank, and importing them erased grades. While a course with that
program is graded, the modules below are imported from here. None of them awards points. The course's files stay as they
are, so no submission is run again.

`__main__.py` imports this file by itself, before it imports the course's own package.
"""

import hashlib
import sys
from importlib.machinery import ModuleSpec
from importlib.util import spec_from_file_location
from pathlib import Path

# The start of each faulty module's SHA-256. If a lecturer has edited one, we would silently undo the edit.
REPLACED = {
    "collect": "65eb906af387c66e",
    "report": "77b1e1b2f2609f4f",
    "senders": "7068dc55144d6f99",
    "upload": "e86b4bc50a6af0a7",
}
ADDED = ("ledger", "sheet")


class Finder:
    def find_spec(self, name: str, path: object = None, target: object = None) -> ModuleSpec | None:
        package, _, module = name.partition(".")
        if package == "homework" and module in (*REPLACED, *ADDED):
            return spec_from_file_location(name, Path(__file__).with_name(f"{module}.py"))
        return None


def digest(file: Path) -> str:
    """Git may have changed the ends of the lines."""
    return hashlib.sha256(file.read_bytes().replace(b"\r\n", b"\n")).hexdigest()[:16] if file.is_file() else ""


def apply(course: Path) -> None:
    if all(digest(course / "homework" / f"{module}.py") == it for module, it in REPLACED.items()):
        sys.meta_path.insert(0, Finder())
