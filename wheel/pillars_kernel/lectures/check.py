"""For `pillars check`: prints as JSON what is wrong with the slides of the notebook that the argument names."""

import json
import sys
from pathlib import Path
from typing import Any

from .script import DECK, Beside, Script, deck_file


class Node(dict[str, Any]):
    """A part of a notebook as nbformat gives it, which need not be installed: with attributes, and whole texts."""

    def __init__(self, fields: dict[str, Any]) -> None:
        super().__init__(fields)
        for name in ("source", "text/plain", "text/html", *(["text"] if "output_type" in fields else [])):
            if isinstance(fields.get(name), list):
                self[name] = "".join(map(str, fields[name]))

    def __getattr__(self, name: str) -> Any:
        return self[name]


def script_of(file: Path) -> Script:
    notebook = json.loads(file.read_text("utf-8-sig"), object_hook=Node)
    script = Script(notebook.cells, Beside.of(file, notebook))
    if script.mistakes and script.beside.deck not in (None, deck_file(file)):
        script.remarks.append(
            "this copy has the deck of its original: `pillars slides --text NOTEBOOK` gives it one to edit, "
            f'and without "{DECK}" in its metadata it has none'
        )
    return script


if __name__ == "__main__":
    script = script_of(Path(sys.argv[1]))
    print(json.dumps([script.mistakes + script.outdated, script.remarks]))
