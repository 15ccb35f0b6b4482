"""For `pillars check`: prints as JSON what is wrong with the slides of the notebook that the argument names."""

import json
import sys
from pathlib import Path

from .reading import notebook_in
from .script import DECK, Beside, Script, deck_file


def script_of(file: Path) -> Script:
    notebook = notebook_in(file)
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
