"""Says which course an archive has, and which edition of it, for src/cli/course_archive/edition.rs.

A workflow can keep no counter, and its clone may have only one commit. So both facts come from what is committed: the id
from a file that `pillars new` writes, and the edition from the latest commit."""

import subprocess
from pathlib import Path

from .course import read_course
from .public_course import PublicCourse
from .reading import decoded
from .withheld import NOTEBOOKS

ID = ".pillars-course-id"
# A copy compares these with the commits that it has seen, in case two have the same time or a wrong one.
COMMITS = 100


def edition_of(course: PublicCourse) -> dict[str, object]:
    edition: dict[str, object] = {}
    if (course.root / ID).is_file() and (name := decoded((course.root / ID).read_bytes(), "replace").strip()):
        edition["course"] = name

    if (course.root / "README.md").is_file():
        edition["title"] = read_course(course.root).title
    elif course.root / NOTEBOOKS / "README.md" in course.files:
        edition["title"] = read_course(course.root / NOTEBOOKS).title

    if commits := latest_commits(course.root):
        edition |= {"time": int(commits[0][0]), "commits": [commit[:12] for _, commit in commits]}
    return edition


def latest_commits(folder: Path) -> list[list[str]]:
    """The time and the hash of each, unless the folder is not in git."""
    command = ["git", "rev-list", "--timestamp", "--topo-order", f"--max-count={COMMITS}", "HEAD", "--"]
    try:
        listed = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False).stdout
    except FileNotFoundError:
        return []
    return [line.split() for line in listed.splitlines()]
