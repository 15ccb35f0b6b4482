"""The outputs that `pillars accept` has saved for a notebook's edits."""

import hashlib
import json
from pathlib import Path
from typing import Any


def hash_of_code(cells: list[Any]) -> str:
    """As in src/cli/notebook/broken.rs."""
    return hashlib.sha256("\0".join(cell.source for cell in cells if cell.cell_type == "code").encode()).hexdigest()


def edits_file(notebook: Path) -> Path:
    return notebook.parent / "broken" / f"{notebook.stem}.json"


def saved(file: Path, notebook: Any) -> list[Any]:
    """A record for each edit of the notebook in this file, unless its code has changed since."""
    try:
        record = json.loads(edits_file(file).read_text("utf-8"))
        return list(record["edits"]) if record["code"] == hash_of_code(notebook.cells) else []
    except (OSError, ValueError, KeyError, TypeError):
        return []


def record_of(edit: Any, records: list[Any]) -> Any:
    return next((it for it in records if all(it[key] == edit.get(key) for key in ("cell", "old", "new"))), None)
