"""The public ones among a notebook's edits, and the outputs that `pillars accept` has saved for them."""

import hashlib
import json
from itertools import takewhile
from pathlib import Path
from typing import Any

from .cells import changed, stated
from .markers import marker_in_code


def hash_of_code(cells: list[Any]) -> str:
    """As in src/cli/notebook/broken.rs."""
    return hashlib.sha256("\0".join(cell.source for cell in cells if cell.cell_type == "code").encode()).hexdigest()


def edits_file(notebook: Path) -> Path:
    return notebook.parent / "broken" / f"{notebook.stem}.json"


def saved(file: Path, notebook: Any) -> list[Any]:
    """A record for each edit of the notebook in this file, unless its code has changed since."""
    try:
        record = json.loads(edits_file(file).read_bytes())
        return list(record["edits"]) if record["code"] == hash_of_code(notebook.cells) else []
    except (OSError, ValueError, KeyError, TypeError):
        return []


def record_of(edit: Any, records: list[Any]) -> Any:
    return next((it for it in records if all(it[key] == edit.get(key) for key in ("cell", "old", "new"))), None)


def with_public_edits(cells: list[Any], texts: dict[str, str], without_outputs: set[str]) -> list[Any]:
    """The cells without the edits that quote private code. The other edits no longer run a cell with private outputs.

    `texts` has the public text of each cell that is not public as a whole."""

    def is_public(edit: Any) -> bool:
        if not isinstance(edit, dict) or marker_in_code(str(edit.get("new"))) is not None:
            return False
        name = str(edit.get("cell"))
        return name not in texts or str(edit.get("old")) in texts[name]

    def with_public_runs(edit: Any) -> Any:
        if not isinstance(edit.get("runs"), list):
            return edit
        return changed(edit, runs=[name for name in edit["runs"] if str(name) not in without_outputs])

    def cleaned(cell: Any) -> Any:
        # A slide names an edit by its number, so the edits after a private one cannot move up.
        edits = [*map(with_public_runs, takewhile(is_public, stated(cell, "edits")))]
        if edits == stated(cell, "edits"):
            return cell
        return changed(cell, metadata=changed(cell.metadata, pillars=changed(cell.metadata["pillars"], edits=edits)))

    return [cleaned(cell) for cell in cells]


def public_records(records: list[Any], public: list[Any]) -> list[Any]:
    """The records of the edits that these public cells state, with only the outputs of the cells that they run."""
    kept = []
    for edit in (edit for cell in public for edit in stated(cell, "edits")):
        if (record := record_of(edit, records)) and edit.get("runs"):
            kept.append({**record, "cells": [run for run in record["cells"] if run["id"] in edit["runs"]]})
    return kept
