"""How a homework's cells run: within a limit of processor time, and in pieces if an answer does not compile."""

import re
from typing import Any

from nbformat import NotebookNode
from nbformat.v4 import new_code_cell

from .limits import TIMEOUT, ProcessorLimit, errors_of
from .task import Output

MOST_PIECES = 20


def output_of(cell: NotebookNode) -> Output:
    errors, text = errors_of(cell), "".join(it.get("text", "") for it in cell.get("outputs", []))
    if TIMEOUT in errors:
        return Output(text, f"it did not end in time ({errors[TIMEOUT] or 'timeout by the clock'})")
    return Output(text, next((f"{name}: {value}"[:1000] for name, value in errors.items()), ""))


def pieces(source: str) -> list[str]:
    """Cuts code before each line that defines or prints a value, outside all braces."""
    found = [""]
    for line in source.splitlines(keepends=True):
        code = re.sub("//.*", "", found[-1]).strip()
        is_closed = code.count("{") <= code.count("}") and code.count("/*") <= code.count("*/")
        if code and is_closed and line.lstrip().startswith(("let ", "::std::println!")):
            found.append("")
        found[-1] += line
    return found


class FairExecution(ProcessorLimit):
    def preprocess_cell(self, cell: NotebookNode, resources: Any, index: int) -> tuple[NotebookNode, Any]:
        super().preprocess_cell(cell, resources, index)

        # Nothing of such a cell has run, and one slip should not cost the answers beside it.
        role, parts = cell.metadata.get("nbgrader", {}), pieces(cell.source)
        is_graded = role.get("solution") or role.get("grade")
        if is_graded and "CompileError" in errors_of(cell) and 1 < len(parts) <= MOST_PIECES:
            for piece in map(new_code_cell, parts):
                super().preprocess_cell(piece, resources, index)
                cell.outputs += [it for it in piece.outputs if it.output_type == "stream" or it.get("ename") == TIMEOUT]
            self.nb.cells[index] = cell
        return cell, resources
