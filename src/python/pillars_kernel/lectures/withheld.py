"""Which files are not published because of where they are. public_file.py judges a file by its content."""

import os
from pathlib import Path

from .ignore_file import IGNORE_FILE, folded, is_ignored

NOTEBOOKS = "notebooks"
# `pillars new` writes this file into the root of a course.
REQUIREMENTS = "pillars-requirements.txt"
SOLUTION_FOLDERS = ("exercises", "solution", "solutions", "solved")
HOMEWORK_FILES = ("nbgrader_config.py", "gradebook.db")
BACKUPS = ".pillars-updates"

# Why a file is withheld. Each reason follows the name of one file, or a list of files.
ON_PURPOSE = "drafts, hidden files and the files in .pillarsignore are withheld"
SOLUTIONS = "solutions and grades are withheld; to publish a version for students, put it into another folder"
OUTSIDE = "a symbolic link must lead to a file of the course; copy its target into the course"


def course_root(path: Path) -> Path | None:
    """The folder of the course that contains an absolute path."""
    folders = [path, *path.parents] if path.is_dir() else list(path.parents)
    candidates = [
        # The outermost course counts, because a backup or a draft may be a copy of a whole course.
        *(folder for folder in reversed(folders) if (folder / REQUIREMENTS).is_file()),
        *(folder.parent for folder in folders if folder.name == NOTEBOOKS),
        *(folder for folder in folders if (folder / IGNORE_FILE).is_file()),
    ]
    return next(iter(candidates), None)


def why_withheld(path: Path, root: Path) -> str | None:
    """Why a file or a folder is withheld from the course in the real folder `root`, or is a link to one that is.

    Raises `Mistake`, with a sentence for the lecturer, if `.pillarsignore` cannot be understood."""
    if reason := reason_for_place(path, root):
        return reason
    real = Path(os.path.realpath(path))
    if real == path:
        return None

    leaves_course = path.is_relative_to(root) and not real.is_relative_to(root) and course_root(path) is not None
    return OUTSIDE if leaves_course or not real.exists() else reason_for_place(real, root)


def reason_for_place(path: Path, root: Path) -> str | None:
    # Only the names on the way from the root count, because a whole course may lie in a folder named `drafts`.
    top = Path(os.path.commonpath([root, path]))
    if BACKUPS in path.parts or is_ignored(path, top):
        return ON_PURPOSE

    folders = [it for it in (path, *path.parents) if top in it.parents and it.is_dir()]
    return SOLUTIONS if any(map(has_solutions, folders)) else None


def has_solutions(folder: Path) -> bool:
    """Whether the folder is named after solutions, or is a course for homework."""
    return folded(folder.name) in SOLUTION_FOLDERS or any((folder / name).exists() for name in HOMEWORK_FILES)
