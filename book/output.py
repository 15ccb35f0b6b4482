"""The output folder. A book lists its files there, so that the next build removes these and no others."""

import contextlib
import shutil
from pathlib import Path

from book import BookError

LIST = ".pillars-book"


def check(folder: Path) -> None:
    if file := next((path for path in (folder, *folder.parents) if path.is_file()), None):
        raise BookError(f"{file} is a file: name a folder with --output")
    if folder.is_dir() and any(folder.iterdir()) and not (folder / LIST).is_file():
        raise BookError(f"{folder} has files and is not a book: name a new or empty folder with --output")


def replace(folder: Path, site: Path) -> None:
    check(folder)
    folder = folder.resolve()
    folder.mkdir(parents=True, exist_ok=True)
    listed = (folder / LIST).read_text("utf-8").splitlines() if (folder / LIST).is_file() else []
    old = {file for file in (folder / name for name in listed) if file.resolve().is_relative_to(folder)}
    new = sorted(file.relative_to(site).as_posix() for file in site.rglob("*") if file.is_file())
    if taken := next((folder / name for name in new if (folder / name).exists() and folder / name not in old), None):
        raise BookError(f"the book would overwrite {taken}, which it did not write: move that file away")
    for file in filter(Path.is_file, old):
        file.unlink()
    for emptied in sorted({parent for file in old for parent in file.parents if folder in parent.parents})[::-1]:
        with contextlib.suppress(OSError):  # it has other files
            emptied.rmdir()
    (folder / LIST).write_text("".join(f"{name}\n" for name in new), "utf-8")
    shutil.copytree(site, folder, dirs_exist_ok=True)
