"""Replaces the tables, reports and archives that the commands have written, and never a file of the lecturer's."""

import hashlib
import itertools
import os
from pathlib import Path
from tempfile import NamedTemporaryFile

from .course import Course

# The hash of each such file, by its path in the course.
STORED = "made.json"


def put(course: Course, path: Path, content: bytes) -> None:
    """Writes all of a file or nothing. It has data of the whole class, so only its owner may read it.

    A file that the lecturer has edited stays in place for as long as our own version is unchanged.
    """
    digest = hashlib.sha256(content).hexdigest()
    if path.is_file() and course.load(STORED).get(key(course, path)) == digest:
        return
    if not (path.is_file() and path.read_bytes() == content):
        path.parent.mkdir(exist_ok=True)
        with NamedTemporaryFile(dir=path.parent, prefix=f".{path.name}.", delete=False) as unfinished:
            unfinished.write(content)
        remove(course, path)
        Path(unfinished.name).rename(path)
    course.save(STORED, course.load(STORED) | {key(course, path): digest})


def rename(course: Course, path: Path, target: Path) -> None:
    remove(course, target)
    made = course.load(STORED)
    path.rename(target)
    made[key(course, target)] = made.pop(key(course, path), "")
    course.save(STORED, made)


def remove(course: Course, path: Path) -> None:
    """A file that somebody else has written or edited only gets another name."""
    if not os.path.lexists(path):
        return
    made = course.load(STORED)
    digest = made.pop(key(course, path), "")
    if path.is_file() and not path.is_symlink() and hashlib.sha256(path.read_bytes()).hexdigest() == digest:
        path.unlink()
    else:
        print(f"{path} may have work of yours, so it is kept as {set_aside(path).name}.")
    course.save(STORED, made)


def set_aside(path: Path) -> Path:
    names = (path.with_name(f"old-{number}-{path.name}") for number in itertools.count(1))
    return path.rename(next(it for it in names if not os.path.lexists(it)))


def key(course: Course, path: Path) -> str:
    return str(path.relative_to(course.folder))
