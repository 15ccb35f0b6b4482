"""Makes a course private, and gives it this version's isolation. Its tasks, markers and settings stay as they are."""

import itertools
import os
import shutil
import stat
import sys
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory

PACKAGE = Path(__file__).resolve().parent
CONFIG = "nbgrader_config.py"
# Every earlier configuration looks this name up when it starts a kernel. The lecturer's own lines stay in force.
ADDITION = """

# `pillars homework` has added these lines. They replace the class WalledKernel above, and the walls that it builds.
sys.path.append(str(COURSE))
try:
    from pillars_isolation import isolate
except ImportError as error:
    sys.exit(f"Nothing is graded ({error}): run `pillars homework upgrade {COURSE}` to restore the isolation.")
WalledKernel = isolate(COURSE)
"""


def make_private(course: Path) -> None:
    mode = course.stat().st_mode
    if mode & stat.S_ISVTX:
        sys.exit(f"pillars: all users share {course}, so it cannot be private: choose a folder such as ~/course")
    if mode & 0o077:
        with suppress(OSError):
            course.chmod(0o700)
    if course.stat().st_mode & 0o077:
        sys.exit(
            f"pillars: other users can read {course}, and you cannot change that: "
            "move the course to a folder that you own, on a file system with Unix permissions"
        )


def is_ours(course: Path) -> bool:
    """Whether the course's configuration comes from some version of Pillars."""
    return b"WalledKernel" in (course / CONFIG).read_bytes()


def renew(course: Path) -> None:
    make_private(course)
    if not is_ours(course):
        return

    config, is_replaced = course / CONFIG, copy_package(course)
    if is_earlier := PACKAGE.name.encode() not in config.read_bytes():
        with config.open("a", encoding="utf-8") as file:
            file.write(ADDITION)
    if is_earlier or is_replaced:
        print(
            f"The isolation of submissions in {course} is renewed; tasks, markers and settings are unchanged. "
            "If an assignment reads files in your home folder, list them in the course's visible.txt. "
            "If it needs the network or an environment variable, say so in the course's needs.txt.",
            flush=True,
        )


def copy_package(course: Path) -> bool:
    """Returns whether the course had another version, which is kept among its backups."""
    copy = course / PACKAGE.name
    if modules(copy) == modules(PACKAGE):
        return False
    with TemporaryDirectory(dir=course, prefix=".isolation-") as unfinished:
        fresh = shutil.copytree(PACKAGE, Path(unfinished, "new"), ignore=shutil.ignore_patterns(".*", "__pycache__"))
        if is_replaced := os.path.lexists(copy):
            (course / "backups").mkdir(exist_ok=True)
            names = (course / "backups" / f"isolation-{number}" for number in itertools.count(1))
            copy.rename(next(it for it in names if not os.path.lexists(it)))
        fresh.rename(copy)
    return is_replaced


def modules(package: Path) -> dict[str, bytes]:
    return {it.name: it.read_bytes() for it in package.glob("[!.]*.py")}
