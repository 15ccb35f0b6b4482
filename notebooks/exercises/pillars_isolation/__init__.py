"""Keeps a course from other users of the machine, and keeps everything but its own work from a submission.

Each course has a copy of this package, which its nbgrader_config.py imports. Every `pillars homework` command renews
that copy, so do not edit it. To hide or show further paths, list them in the course's hidden.txt or visible.txt.

    kernels.py   starts kernels on private sockets, and those of submissions behind walls
    lab.py       gives private sockets to the kernels beside the Formgrader
    view.py      decides which paths a submission sees
    walls.py     mounts that view in a namespace, and starts the kernel there
    renewal.py   makes a course private, and brings this package into it
"""

from pathlib import Path

from nbgrader.preprocessors import execute

from .kernels import PrivateKernel, WalledKernel
from .renewal import make_private


def isolate(course: Path) -> type[WalledKernel]:
    """Returns the kernel manager for the submissions of a course."""
    make_private(course)
    # `nbgrader validate` and `generate_solution` run the lecturer's solutions, and have no setting for their manager.
    execute.AsyncKernelManager = PrivateKernel
    return type("CourseKernel", (WalledKernel,), {"course": course})
