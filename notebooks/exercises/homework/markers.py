"""Lets a running course keep its own tasks and markers, while everything else comes from this version.

A course has a copy of this package, so that an update changes no task and no points in the middle of a term. The code
that collects files and writes tables must not age with that copy, because its bugs would go on losing grades.

`__main__.py` imports this file by itself, before it imports the course's own package.
"""

import sys
from importlib.machinery import ModuleSpec
from importlib.util import spec_from_file_location
from pathlib import Path

# With the folder `sets`, these modules draw the tasks and award the points. The others must work with their versions
# in any course.
MARKERS = ("execution", "grading", "limits", "marking", "notebook", "submission", "task")


class Finder:
    def find_spec(self, name: str, path: object = None, target: object = None) -> ModuleSpec | None:
        package, _, module = name.partition(".")
        installed = Path(__file__).with_name(f"{module}.py")
        if package == "homework" and module not in MARKERS and installed.is_file():
            return spec_from_file_location(name, installed)
        return None


def use_those_of(course: Path) -> None:
    sys.path[0] = str(course)
    # In the first courses, one module both graded and wrote the tables, so they run all of their own program.
    if (course / "homework/marking.py").is_file():
        sys.meta_path.insert(0, Finder())
