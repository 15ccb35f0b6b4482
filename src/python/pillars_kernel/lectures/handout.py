"""What a notebook has on paper: no folded code, nothing that needs a kernel, and the solutions at the end."""

import re
from itertools import pairwise
from typing import Any

from nbconvert.preprocessors import Preprocessor
from traitlets import Unicode

from .cells import (
    HEADING,
    changed,
    folds_in,
    has_tag,
    headings,
    is_board,
    is_folded,
    paragraphs,
    replace_cells,
    results,
)
from .code_blocks import fences_in
from .places import Incomplete
from .private import public_cells
from .slide import text_cell
from .ties import with_numbers

# The bold words with which a problem begins. The number of a figure is not the label of a problem.
LABEL = re.compile(r"\*\*(?!Figure \d)(.+?)\*\*")
ON_SCREEN = re.compile(r'<span class="on-screen">.*?</span>', re.DOTALL)
# This replaces the tag `solution`, which would make the cell private.
RELEASED = "released-solution"


class Handout(Preprocessor):
    solutions = Unicode(
        "end", help="`end` prints the folded solutions, `all` also the cells with the tag `solution`, and `omit` none."
    ).tag(config=True)

    def preprocess(self, notebook: Any, resources: dict[str, Any]) -> tuple[Any, dict[str, Any]]:
        if self.solutions not in ("end", "all", "omit"):
            raise Incomplete(f"--Handout.solutions cannot be `{self.solutions}`: write `end`, `all` or `omit`")
        if self.solutions == "all":
            for cell in (cell for cell in notebook.cells if has_tag(cell, "solution")):
                cell.metadata.tags = [RELEASED if tag == "solution" else tag for tag in cell.metadata.tags]

        appendix = Appendix(has_answers=self.solutions != "omit")
        public = public_cells(with_numbers(notebook.cells, self.log.warning), self.log.warning)
        if self.solutions == "omit":
            public = without_results(public)
        cells = [rest for cell in for_paper(public) for rest in appendix.take_from(cell)]
        if appendix.hints:
            cells += [text_cell("## Hints"), *appendix.hints]
        if appendix.solutions and self.solutions != "omit":
            cells += [text_cell('<div class="pillars-new-page"></div>\n\n## Solutions'), *appendix.solutions]
        replace_cells(notebook, cells)
        return notebook, resources


def without_results(cells: list[Any]) -> list[Any]:
    """Replaces the result of each prediction by a line. The caption of its figure would give the answer away too."""
    kept = []
    for before, cell in pairwise([text_cell(""), *cells]):
        if has_tag(cell, "result"):
            kept.append(text_cell("*Run this experiment in the notebook to check your prediction.*"))
        elif has_tag(before, "result") and cell.source.startswith("**Figure "):
            number = cell.source[: cell.source.find("**", 2) + 2]
            kept.append(changed(cell, source="\n\n".join([f"{number} *Not printed.*", *paragraphs(cell.source)[1:]])))
        else:
            kept.append(cell)
    return kept


def for_paper(cells: list[Any]) -> list[Any]:
    kept, is_for_notebook = [], False
    for cell in cells:
        needs_screen = any(map(is_board, cell.get("outputs", []))) and not has_tag(cell, "exercise")
        if cell.cell_type == "markdown":
            cell.source = ON_SCREEN.sub("", cell.source)
            # The code below a heading that is only for the notebook, such as an answer sheet, goes with it.
            is_for_notebook = has_tag(cell, "notebook-only") and bool(headings(cell))
        elif cell.cell_type == "code":
            cell.outputs = [] if has_tag(cell, "exercise") else results(cell)
            if not cell.source or ((is_folded(cell) or has_tag(cell, "claims")) and not has_tag(cell, RELEASED)):
                cell.source, cell.metadata["transient"] = "", {"remove_source": True}
        if is_for_notebook or has_tag(cell, "notebook-only"):
            continue
        if cell.source or cell.get("outputs"):
            kept.append(cell)
        if needs_screen:
            kept.append(text_cell("*This experiment is interactive: try it in the notebook.*"))
    return kept


class Appendix:
    """Collects hints and solutions, each under the label of its problem or else the heading above it."""

    def __init__(self, has_answers: bool) -> None:
        self.has_answers = has_answers
        self.hints: list[Any] = []
        self.solutions: list[Any] = []
        self.label = "Introduction"

    def take_from(self, cell: Any) -> list[Any]:
        """Returns what stays of the cell."""
        # A solution in a fold is unfolded below, as every other fold is.
        if has_tag(cell, RELEASED) and not cell.source.startswith("<details"):
            self.solutions += [text_cell(f"### {self.label}"), cell]
            return []
        if cell.cell_type != "markdown":
            return [cell]
        for text in paragraphs(cell.source):
            if name := HEADING.match(text) or LABEL.match(text):
                self.label = name.groups()[-1].rstrip(".")
            for fold in [] if 0 in fences_in(text.splitlines()) else folds_in(text):
                cell.source = cell.source.replace(fold[0], self.take_fold(fold[1] or "", fold[2].strip(), cell), 1)
        return [cell] if cell.source.strip() else []

    def take_fold(self, summary: str, content: str, cell: Any) -> str:
        # The text goes on from the answer to a prediction.
        if self.has_answers and "<b>The answer</b>" in summary:
            return "**The answer.**" + (" " if content[:1].isalnum() else "\n\n") + content
        is_hint = re.search(r"(?i)\bhints?\b", summary) and not re.search("(?i)solution|answer", summary)
        (self.hints if is_hint else self.solutions).append(text_cell(f"### {self.label}\n\n{content}", cell))
        return summary if summary.endswith("?") else ""
