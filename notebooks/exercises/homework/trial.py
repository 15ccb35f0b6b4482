"""Tries a set before it is assigned, by marking the reference solution of each student's instance."""

from collections.abc import Iterable
from tempfile import TemporaryDirectory

import jinja2
from nbclient import NotebookClient
from nbformat import NotebookNode
from nbformat.v4 import new_code_cell
from pillars_isolation.kernels import PrivateKernel

from . import Refusal
from .execution import output_of
from .notebook import name_of, notebook_of, render, role_of, variables_of
from .sets.paxos import Paxos
from .task import Answers, Kernel, Output, Task


class NeedsKernel(Exception):
    """The set runs code to mark an answer."""


def no_kernel(_: list[str]) -> list[Output]:
    raise NeedsKernel


def own_kernel(sources: list[str]) -> list[Output]:
    """The code is the lecturer's, so it needs no walls."""
    notebook = notebook_of(map(new_code_cell, sources))
    with TemporaryDirectory() as folder:
        NotebookClient(notebook, kernel_manager_class=PrivateKernel, allow_errors=True).execute(cwd=folder)
    return [output_of(cell) for cell in notebook.cells]


def instances(kind: type[Task], seed: str, students: Iterable[str]) -> dict[str, Task]:
    """Marking in a kernel is too slow for a whole class, so it is tried for the first student only. Our own set
    has that test already, and can thus be assigned before the kernel is ready."""
    return {
        student: checked(kind, seed, student, own_kernel if at == 0 and kind is not Paxos else no_kernel)
        for at, student in enumerate(students)
    }


def checked(kind: type[Task], seed: str, student: str, kernel: Kernel = no_kernel) -> Task:
    """A student's instance of a set. Raises `Refusal` unless its reference solution earns exactly the stated points."""
    task = kind.of(seed, student)
    solution = task.solution()
    handout, solved = cells_of(task, None), cells_of(task, solution)
    parts = [name.removesuffix("-points") for name in handout if name.endswith("-points")]

    # As in grading, the marker sees only the variables of its own part.
    answers = {part: Answers({it: solution[it] for it in variables_of(handout[part].source)}) for part in parts}
    for part in parts:
        answers[part]["code"] = solved[part].source
        if not hasattr(task, f"mark_{part}"):
            raise Refusal(f"{task.name}: nothing marks the answer `{part}`: add the method `mark_{part}` to its class")
    try:
        task.examine(answers, kernel)
    except NeedsKernel:
        return task

    for part in parts:
        marks, stated = task.marks(part, answers[part]), role_of(handout[f"{part}-points"])["points"]
        if (earned := round(sum(mark.points for mark in marks), 6)) != stated:
            reasons = "".join(f" ({mark.reason})" for mark in marks if not mark.points)
            raise Refusal(
                f"{task.name}: the reference solution earns {earned:g} of the {stated} points of `{part}`{reasons}: "
                f"correct `solution`, `mark_{part}` or the points in sets/{task.name}.md"
            )
    return task


def cells_of(task: Task, solution: Answers | None) -> dict[str, NotebookNode]:
    text = f"sets/{task.name}.md"
    try:
        return {name_of(cell): cell for cell in render(task, "", solution).cells}
    except jinja2.TemplateNotFound as error:
        raise Refusal(f"{task.name}: there is no file sets/{error.name}: write it, or correct the name") from None
    except (jinja2.TemplateError, ValueError) as error:
        raise Refusal(f"{text} cannot be filled in ({error}): correct that file") from None
    except KeyError as name:
        raise Refusal(f"{task.name}: {text} asks for {name}: add it to the result of `solution`") from None
