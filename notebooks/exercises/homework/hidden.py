"""Lists what submissions must not read outside the course: the files that were given to a command, and the solvers.

The paths go to the course's `hidden.txt`, where the isolation finds them, however nbgrader is started.
`__main__.py` imports this file by itself, since the course's own program may be too old to have it.
"""

import json
import os
from pathlib import Path
from urllib.parse import unquote, urlsplit

EXERCISES = Path(__file__).resolve().parents[1]
# wheel/solvers.py installs them as share/pillars/homework/VERSION.
IS_INSTALLED = EXERCISES.parent.match("share/pillars/homework")
LIST = "hidden.txt"


def of_checkout(root: Path) -> list[Path]:
    parts = ["notebooks/exercises", "notebooks/store/solved", "tests", ".git", "target/lecturers"]
    return [root / part for part in parts]


def of_installation(prefix: Path) -> list[Path]:
    """The installed files, and the wheel from which they came."""
    records = prefix.glob("lib*/python*/*-packages/pillars_homework-*.dist-info/direct_url.json")
    urls = [urlsplit(json.loads(record.read_bytes())["url"]) for record in records]
    return [EXERCISES.parent, *(Path(unquote(url.path)) for url in urls if url.scheme == "file")]


def of_uv() -> list[Path]:
    """Uv keeps the wheels that it has unpacked, and the repositories that it has cloned."""
    usual = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "uv")
    cache = Path(os.environ.get("UV_CACHE_DIR") or usual).absolute()
    return [*cache.glob("archive-*/*/pillars_homework-*.data"), *cache.glob("git-*")]


def of_arguments(course: Path, words: list[str]) -> list[Path]:
    """What nbgrader, which runs in the course, may take for paths. `export --to` names a file that does not exist."""
    values = [it.partition("=")[2] if it.startswith("-") else it for it in words]
    return [course / os.path.expanduser(it) for it in values if "/" in it]


def line_of(path: Path) -> bytes:
    text = str(path)
    return (text if text.isprintable() and text == text.strip() else json.dumps(text)).encode()


def record(course: Path, given: list[Path]) -> None:
    """Adds to the list. An earlier download or installation may still be there, and the lecturer may have added lines."""
    paths = of_uv()
    if IS_INSTALLED:
        paths += of_installation(EXERCISES.parents[3])
    elif EXERCISES.match("notebooks/exercises"):
        paths += of_checkout(EXERCISES.parents[1])

    for path in (Path(os.path.realpath(it)) for it in given):
        # A folder around the course is refused as a download, and every program needs devices such as /dev/stdout.
        is_special = os.path.exists(path) and not (path.is_file() or path.is_dir())
        if not (is_special or path.is_relative_to(course) or course.is_relative_to(path)):
            paths.append(path)

    file = course / LIST
    known = file.read_bytes() if file.exists() else b""
    if new := [it for it in dict.fromkeys(map(line_of, paths)) if it not in known.splitlines()]:
        with file.open("ab") as end:
            end.write(b"\n" * (known[-1:] not in (b"", b"\n")) + b"".join(it + b"\n" for it in new))
