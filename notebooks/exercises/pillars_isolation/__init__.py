"""Keeps a course from other users of the machine, and keeps everything but its own work from a submission.

Each course has a copy of this package, which its nbgrader_config.py imports. Every `pillars homework` command renews
that copy, so do not edit it. To hide or show further paths, list them in the course's hidden.txt or visible.txt.

    kernels.py   starts kernels on private sockets, and those of submissions behind walls
    lab.py       gives private sockets to the kernels beside the Formgrader
    needs.py     decides which environment variables a submission gets, and whether it has the network
    view.py      decides which paths a submission sees
    walls.py     mounts that view in a namespace, and starts the kernel there
    renewal.py   makes a course private, and brings this package into it
"""

from pathlib import Path
from typing import Any

from nbformat import NotebookNode
from nbgrader.preprocessors import execute

from .kernels import PrivateKernel, WalledKernel
from .needs import refuse_if_offline
from .renewal import make_private

RUN_CELL = execute.Execute.preprocess_cell


def run_cell(self: execute.Execute, cell: NotebookNode, *given: Any, **options: Any) -> Any:
    result = RUN_CELL(self, cell, *given, **options)
    if assignment := getattr(self.km, "offline", None):
        refuse_if_offline(cell, assignment)
    return result


def isolate(course: Path) -> type[WalledKernel]:
    """Returns the kernel manager for the submissions of a course."""
    make_private(course)
    # `nbgrader validate` and `generate_solution` run the lecturer's solutions, and have no setting for their manager.
    execute.AsyncKernelManager = PrivateKernel
    # The configuration of a running course is the lecturer's, so the check is added to nbgrader's own step.
    execute.Execute.preprocess_cell = run_cell
    return type("CourseKernel", (WalledKernel,), {"course": course})
