"""The outputs that `pillars accept` has saved for a notebook's edits."""

import hashlib
import json
from pathlib import Path
from typing import Any

from .cells import stated
from .private import changed, public_cells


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


def with_public_edits(cells: list[Any]) -> list[Any]:
    """The public cells, without the edits that quote private code or name a private cell."""
    public = public_cells(cells)
    sources = {cell.get("id"): cell.source for cell in public}
    shortened = {cell.get("id") for cell in cells if sources.get(cell.get("id")) != cell.source}

    def is_public(edit: Any) -> bool:
        if not isinstance(edit, dict):
            return True
        name, runs = edit.get("cell"), edit.get("runs") or []
        is_quoted = name not in shortened or str(edit.get("old")) in sources.get(name, "")
        return is_quoted and all(it in sources or it not in shortened for it in runs)

    def cleaned(cell: Any) -> Any:
        edits = stated(cell, "edits")
        if all(map(is_public, edits)):
            return cell
        own = {**cell.metadata["pillars"], "edits": [*filter(is_public, edits)]}
        return changed(cell, metadata=changed(cell.metadata, pillars=own))

    return [cleaned(cell) for cell in public]
