"""The two steps that homework adds to `nbgrader autograde`.

A submission only prints its answers. They are marked here, outside its kernel, against the instance that the course has
stored for the folder in which it was handed in.
"""

import re
from pathlib import Path
from tempfile import TemporaryDirectory
from textwrap import shorten
from typing import Any

from nbformat import NotebookNode
from nbformat.v4 import new_code_cell, new_output
from nbgrader.preprocessors import NbGraderPreprocessor
from traitlets import Type, Unicode

from .course import Course
from .execution import FairExecution, output_of
from .limits import TIMEOUT, errors_of
from .notebook import defined_in, known, name_of, notebook_of, render, variables_of
from .task import Answers, Mark, Output, Task

Resources = dict[str, Any]
# A real tag is matched too, and kept whole: cutting inside one could undo its cleaning.
STYLE_SHEET = re.compile(r"""(<(?:[^>"']|"[^"]*"|'[^']*')*>)|&lt;style&gt;(?:(?!&lt;)[^<])*&lt;/style&gt;""")
DECIMAL_COMMA = re.compile(r"=\s*-?\d[\d.]*,\s?\d")


class HomeworkStep(NbGraderPreprocessor):
    """Leaves other assignments as they are."""

    course = Unicode(help="The folder of the course.").tag(config=True)

    def preprocess(self, notebook: NotebookNode, resources: Resources) -> tuple[NotebookNode, Resources]:
        course, names = Course(Path(self.course)), resources["nbgrader"]
        if names["assignment"] in course.assigned():
            self.apply(course.task(names["student"], names["assignment"]), notebook, resources)
        return notebook, resources

    def apply(self, task: Task, notebook: NotebookNode, resources: Resources) -> None:
        raise NotImplementedError


def place_of_points(cells: list[NotebookNode], starter: NotebookNode) -> int:
    """Right below the answer, before a later cell uses its names again. At the end if the answer is elsewhere."""
    at = [name_of(it) for it in cells].index(starter.id)
    code = re.sub("//.*", "", cells[at].source)
    is_filled = cells[at].source != starter.source and "TODO" not in code
    return at + 1 if is_filled and defined_in(cells[at]) >= defined_in(starter) else len(cells)


class RestoreInstance(HomeworkStep):
    """Puts the student's own text and data into the read-only cells, and puts deleted cells back."""

    def apply(self, task: Task, notebook: NotebookNode, resources: Resources) -> None:
        handout = {it.id: it for it in render(task, resources["nbgrader"]["student"]).cells if name_of(it)}
        cells, place = notebook.cells, -1
        # nbgrader has put a deleted cell with points at the end, with a comment above the outline's code.
        deleted = {name_of(it) for it in cells if name_of(it).endswith("-points") and it.source.startswith("//")}

        for own in handout.values():
            if own.id.endswith("-points"):
                variables = variables_of(handout[own.id.removesuffix("-points")].source)
                own.source = "\n".join(f'::std::println!("{it} = {{{it}:?}}");' for it in variables) or own.source
            if own.cell_type == "code" and own.metadata.nbgrader.locked:
                own.source += "\n// This cell may take 60 seconds."  # however many endless loops came before it
            names = [name_of(cell) for cell in cells]
            if own.id not in names:
                place += 1
                cells.insert(place, own)
                continue
            found = names.index(own.id)
            if own.metadata.nbgrader.locked:
                cells[found].source = own.source
            if not own.metadata.nbgrader.grade:
                place = found

        for points in [it for it in cells if name_of(it).endswith("-points")]:
            starter = handout[name_of(points).removesuffix("-points")]
            above = [it for it in cells[: cells.index(points)] if not it.metadata.get("nbgrader", {}).get("locked")]
            is_below = any(name_of(it) == starter.id or defined_in(it) & defined_in(starter) for it in above)
            if name_of(points) in deleted or not is_below:
                cells.remove(points)
                cells.insert(place_of_points(cells, starter), points)

        # `MarkAnswers` runs the cells, in place of nbgrader's own step.
        for cell in cells:
            cell.metadata["tags"] = ["skip-execution"]


def accident(cell: NotebookNode) -> list[Mark]:
    """Says why an answer's cell has failed, if it has."""
    error = output_of(cell).error
    if "CompileError" in errors_of(cell) and DECIMAL_COMMA.search(re.sub("//.*", "", cell.source)):
        error = f"a number has a decimal comma; write a point, as in 2.5. {error}"
    return [Mark(0, f"The cell with the answer has failed: {error}", needs_look=True)] if error else []


def tidy_up(task: Task, notebook: NotebookNode) -> None:
    """Leaves out what would bury the answers in the feedback."""
    folded = {it.id for it in render(task, "").cells if it.metadata.get("jupyter", {}).get("source_hidden")}
    for cell in notebook.cells:
        if name_of(cell) in folded:
            cell.source = "// The handout has this collapsed cell in full."
        for data in (it.data for it in cell.get("outputs", []) if "text/html" in it.get("data", {})):
            # The executor has turned the tags that it forbids into text; in an earlier course, also style sheets.
            data["text/html"] = STYLE_SHEET.sub(r"\1", data["text/html"])
            if re.search(r"&lt;/\w+&gt;", data["text/html"]):
                del data["text/html"]
                data.setdefault("text/plain", "Run the notebook to see this output.")


class MarkAnswers(HomeworkStep):
    """Runs a submission. Writes the reasons for each part's points below its values, and their sum as the result that
    nbgrader reads. What the lecturer should look at goes to the notebook's metadata."""

    executor = Type(help="The step that runs a notebook in isolation.").tag(config=True)

    def run(self, notebook: NotebookNode, resources: Resources) -> None:
        type("ExecuteHomework", (FairExecution, self.executor), {})(parent=self).preprocess(notebook, resources)

    def apply(self, task: Task, notebook: NotebookNode, resources: Resources) -> None:
        def kernel(sources: list[str]) -> list[Output]:
            judge = notebook_of(known(new_code_cell(source), f"judge-{at}") for at, source in enumerate(sources))
            # Away from the files that the submission has written.
            with TemporaryDirectory(dir=self.course, prefix=".judge-") as folder:
                self.run(judge, {**resources, "metadata": {"path": folder}})
            return [output_of(cell) for cell in judge.cells]

        for cell in notebook.cells:
            cell.metadata.pop("tags", None)
        self.run(notebook, resources)

        cells = {name_of(cell): cell for cell in notebook.cells}
        parts = {name.removesuffix("-points"): cell for name, cell in cells.items() if name.endswith("-points")}
        answers = {part: Answers.printed(output_of(cell).text) for part, cell in parts.items()}
        for part in parts:
            answers[part]["code"] = cells[part].source
        task.examine(answers, kernel)

        remarks = [
            f"cell {number}: {output_of(cell).error}"
            for number, cell in enumerate(notebook.cells, 1)
            if TIMEOUT in errors_of(cell) and name_of(cell) not in parts
        ]
        for part, cell in parts.items():
            marks = accident(cells[part]) + task.marks(part, answers[part])
            remarks += [f"{part}: {it.reason}" for it in marks if it.needs_look][:1]
            reasons = "".join(f"+{mark.points:g}  {mark.reason}\n" for mark in marks)
            points = {"text/plain": f"{sum(mark.points for mark in marks):g}"}
            values = [shorten(line, 100) for line in output_of(cell).text.splitlines()[:10]]
            cell.outputs = [
                new_output("stream", text="\n".join([*values, reasons])),
                new_output("execute_result", points),
            ]
        notebook.metadata.homework_remarks = remarks
        tidy_up(task, notebook)
