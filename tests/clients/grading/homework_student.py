"""A student who has only the notebook that was handed out."""

import re
from pathlib import Path

from nbformat import NotebookNode

ANSWERS = Path(__file__).with_name("homework_answers.txt").read_text("utf-8")


def cell(notebook: NotebookNode, name: str) -> NotebookNode:
    return next(it for it in notebook.cells if it.metadata.get("nbgrader", {}).get("grade_id") == name)


def program(notebook: NotebookNode, name: str) -> None:
    """Fills in the answers of a set that is solved by programs."""
    text = "\n".join(it.source for it in notebook.cells if it.cell_type == "markdown").replace("**", "")
    for section in ANSWERS.split("\n%% ")[1:]:
        of, part, code = section.split(maxsplit=2)
        if of == name:
            cell(notebook, part).source = re.sub("«(.*?)»", lambda it: re.findall(it[1], text)[0], code)
