"""Keeps submissions from the solvers outside the course: the checkout or the installed package that runs this command.

Their paths go to the course's `hidden.txt`, where nbgrader_config.py finds them, however nbgrader is started.
`__main__.py` imports this file by itself, since the course's own program may be too old to have it.
"""

import json
import os
import sys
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


def record(course: Path) -> None:
    """Adds to the list. An earlier installation may still be there, and the lecturer may have added lines."""
    paths = of_uv()
    if IS_INSTALLED:
        paths += of_installation(EXERCISES.parents[3])
    elif EXERCISES.match("notebooks/exercises"):
        paths += of_checkout(EXERCISES.parents[1])

    file = course / LIST
    known = file.read_bytes().splitlines() if file.exists() else []
    if new := [bytes(path) for path in dict.fromkeys(paths) if bytes(path) not in known]:
        file.write_bytes(b"\n".join([*known, *new, b""]))


def check_hidden(course: Path) -> None:
    """The configuration of an earlier course hides only a checkout."""
    config = course / "nbgrader_config.py"
    if IS_INSTALLED and os.environ.get("PILLARS_NO_WALLS") != "1" and LIST.encode() not in config.read_bytes():
        sys.exit(
            f"pillars: {config} is too old to hide the installed solvers from submissions: "
            f"replace it by {EXERCISES / config.name}, and copy your own settings to the new file"
        )
