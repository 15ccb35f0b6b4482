"""Writes the archive from which `pillars update --from` makes the students' copy of a course.

It is a zip file with the files that course_files.py chooses, and a manifest with the version of the format and the
SHA-256 hash of each file. Run as a program, this module prints the files of a course for src/cli/course_archive.rs."""

import base64
import hashlib
import io
import json
import os
import stat
import sys
import zipfile
from pathlib import Path

from .course_files import MANIFEST, Selection
from .mistake import Mistake

VERSION = 1
# As in src/cli/course_archive.rs. The sizes are in bytes.
MOST_FILES = 5_000
LARGEST_PACKED = 100_000_000
LARGEST_UNPACKED = 250_000_000
SHRINK = "list large data in .pillarsignore, and hand it out separately"
# With a fixed time and a fixed system, the same files give the same archive.
EARLIEST_TIME = (1980, 1, 1, 0, 0, 0)
UNIX = 3


def write_archive(course: Path, target: Path, notebooks: list[Path] | None = None) -> None:
    """Writes the archive, of only these `notebooks` if any are given, and says on standard error what is left out.

    Raises `Mistake`, with a sentence for the lecturer, if the course cannot be handed out as it is."""
    selection = selection_of(course, notebooks)
    content = packed(selection.files)
    if len(content) > LARGEST_PACKED:
        raise Mistake(f"the course's archive would be larger than {LARGEST_PACKED // 10**6} MB: {SHRINK}")

    target.parent.mkdir(parents=True, exist_ok=True)
    unfinished = target.with_name(f".{target.name}.{os.getpid()}")
    try:
        unfinished.write_bytes(content)
        unfinished.replace(target)
    finally:
        unfinished.unlink(missing_ok=True)

    for remark in selection.remarks:
        print(f"{target.name}: {remark}", file=sys.stderr)


def selection_of(course: Path, notebooks: list[Path] | None = None) -> Selection:
    try:
        selection = Selection(course, notebooks)
    except OSError as error:
        cure = "make it readable, or list it in .pillarsignore"
        raise Mistake(f"cannot read {error.filename} ({error.strerror}): {cure}") from None

    if len(selection.files) > MOST_FILES:
        raise Mistake(f"the course has more than {MOST_FILES} files for students: {SHRINK}")
    if sum(map(len, selection.files.values())) > LARGEST_UNPACKED:
        raise Mistake(f"the course has more than {LARGEST_UNPACKED // 10**6} MB for students: {SHRINK}")
    return selection


def packed(files: dict[str, bytes]) -> bytes:
    hashes = {name: hashlib.sha256(files[name]).hexdigest() for name in sorted(files)}
    manifest = json.dumps({"version": VERSION, "files": hashes}, indent=1, ensure_ascii=False) + "\n"

    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w") as archive:
        for name, content in [(MANIFEST, manifest.encode()), *sorted(files.items())]:
            entry = zipfile.ZipInfo(name, EARLIEST_TIME)
            entry.create_system, entry.external_attr = UNIX, (stat.S_IFREG | 0o644) << 16
            archive.writestr(entry, content, zipfile.ZIP_DEFLATED)
    return buffer.getvalue()


def main() -> None:
    try:
        selection = selection_of(Path(sys.argv[1]))
    except Mistake as mistake:
        sys.exit(str(mistake))
    files = {name: base64.b64encode(content).decode() for name, content in selection.files.items()}
    print(json.dumps({"files": files, "remarks": selection.remarks}))


if __name__ == "__main__":
    main()
