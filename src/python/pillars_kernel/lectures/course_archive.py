"""Writes the archive from which `pillars update --from` makes the students' copy of a course.

It is a zip file with the public files of the folder `notebooks`, and a manifest with the version of the format, the
edition and the SHA-256 hash of each file. Run as a program, this module prints the files of a course for
src/cli/course_archive.rs."""

import base64
import hashlib
import io
import json
import stat
import sys
import zipfile
from pathlib import Path, PurePosixPath

from .edition import edition_of
from .ignore_file import folded
from .mistake import Mistake
from .own_files import replace
from .public_course import MANIFEST, PublicCourse
from .withheld import NOTEBOOKS

VERSION = 1
# As in src/cli/course_archive.rs. The sizes are in bytes.
MOST_FILES = 5_000
LARGEST_PACKED = 100_000_000
LARGEST_UNPACKED = 250_000_000
SHRINK = "list large data in .pillarsignore, and hand it out separately"
# With a fixed time and a fixed system, the same commit gives the same archive.
EARLIEST_TIME = (1980, 1, 1, 0, 0, 0)
UNIX = 3


def write_archive(course: PublicCourse | Path, target: Path) -> None:
    """Raises `Mistake`, with a sentence for the lecturer, if the course cannot be handed out as it is."""
    course = course_in(course) if isinstance(course, Path) else course
    content = packed(files_for_students(course), edition_of(course))
    if len(content) > LARGEST_PACKED:
        raise Mistake(f"the course's archive would be larger than {LARGEST_PACKED // 10**6} MB: {SHRINK}")
    replace(target, content)


def course_in(folder: Path) -> PublicCourse:
    """The whole course, given its folder or its folder `notebooks`."""
    for notebooks in (folder.resolve() / NOTEBOOKS, folder.resolve()):
        if notebooks.is_dir() and notebooks.name == NOTEBOOKS:
            return PublicCourse.whole(notebooks.parent)
    cure = "name a course's folder, or the course.zip from its site"
    raise Mistake(f"there is no folder `{NOTEBOOKS}` and no {MANIFEST} in that folder: {cure}")


def files_for_students(course: PublicCourse) -> dict[str, bytes]:
    folder = course.root / NOTEBOOKS
    files = {it.relative_to(folder).as_posix(): course.files[it] for it in course.files if it.is_relative_to(folder)}
    if not course.notebooks:
        raise Mistake(f"{folder} has no notebook for students: add one that is neither a draft nor a solution")
    if len(files) > MOST_FILES:
        raise Mistake(f"the course has more than {MOST_FILES} files for students: {SHRINK}")
    if sum(map(len, files.values())) > LARGEST_UNPACKED:
        raise Mistake(f"the course has more than {LARGEST_UNPACKED // 10**6} MB for students: {SHRINK}")
    check_collisions(files)
    return files


def check_collisions(files: dict[str, bytes]) -> None:
    spellings: dict[str, str] = {}
    for name in sorted(files):
        for path in map(str, [PurePosixPath(name), *PurePosixPath(name).parents]):
            if (other := spellings.setdefault(folded(path), path)) != path:
                raise Mistake(f"{other} and {path} are the same name on macOS and Windows: rename one of them")


def packed(files: dict[str, bytes], edition: dict[str, object]) -> bytes:
    hashes = {name: hashlib.sha256(files[name]).hexdigest() for name in sorted(files)}
    manifest = (
        json.dumps({"version": VERSION, "edition": edition, "files": hashes}, indent=1, ensure_ascii=False) + "\n"
    )

    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w") as archive:
        for name, content in [(MANIFEST, manifest.encode()), *sorted(files.items())]:
            entry = zipfile.ZipInfo(name, EARLIEST_TIME)
            entry.create_system, entry.external_attr = UNIX, (stat.S_IFREG | 0o644) << 16
            archive.writestr(entry, content, zipfile.ZIP_DEFLATED)
    return buffer.getvalue()


def main() -> None:
    try:
        course = course_in(Path(sys.argv[1]))
        files = {name: base64.b64encode(content).decode() for name, content in files_for_students(course).items()}
        remarks = [*course.warnings, *course.remarks()]
        print(json.dumps({"files": files, "edition": edition_of(course), "remarks": remarks}))
    except Mistake as mistake:
        sys.exit(str(mistake))
    except OSError as error:
        sys.exit(f"cannot read {error.filename} ({error.strerror}): make it readable, or list it in .pillarsignore")


if __name__ == "__main__":
    main()
