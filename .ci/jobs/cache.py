"""What the checks keep outside the checkout. `python3 cache.py PROFILE` saves the third-party crates of a profile."""

import functools
import os
import shutil
import subprocess
import sys
import time
from pathlib import Path

from areas import matches
from job import ROOT
from stamps import compiler, digest, files

TARGET = ROOT / "target"
HOME = TARGET / "tmp/pillars-home"
LIFETIME = 14 * 24 * 3600

# The kernel's own keys do not cover the code that calls the compiler and the linker.
BEHIND_CELLS = ("Cargo.*", "src/library/*", "src/shared/*", "src/kernel/prebuild/*", "src/kernel/engine/compiler*")


@functools.cache
def folder() -> Path:
    usual = Path(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"), "pillars-ci")
    for place in (Path(os.environ.get("PILLARS_CI_CACHE") or usual).absolute(), TARGET / "ci-cache"):
        try:
            place.mkdir(parents=True, exist_ok=True)
        except OSError:
            continue
        if os.access(place, os.W_OK):
            return place
    sys.exit("neither the cache nor target/ can be written: set PILLARS_CI_CACHE to a folder that can")


def python() -> Path:
    requirements = (ROOT / "tests/requirements.txt").read_text(), os.environ.get("PILLARS_TEST_UNPINNED")
    return folder() / f"python-{digest(sys.executable, sys.version, requirements)}"


def crates(profile: str) -> Path:
    manifests = files(lambda name: matches(name, ("Cargo.*", "src/*/Cargo.toml")))
    return folder() / f"crates-{profile}-{digest(compiler())}-{manifests}.tar"


def cells() -> Path:
    """The archive of the libraries and the compiled cells."""
    return folder() / f"cells-{digest(compiler())}-{files(lambda name: matches(name, BEHIND_CELLS))}.tar"


def versions(archive: Path) -> list[Path]:
    return sorted(folder().glob(archive.name.rpartition("-")[0] + "-*.tar"), key=os.path.getmtime)


def restore() -> None:
    # Crates for other manifests serve too, because cargo compiles what it lacks.
    for profile in ("debug", "lint", "quick"):
        for archive in versions(crates(profile))[-1:]:
            unpack(archive, TARGET / profile)

    archive, origin = cells(), HOME / "origin"
    unpack(archive, HOME)
    if origin.exists() and origin.read_text() != archive.name:
        remove(HOME / "cells")
    HOME.mkdir(parents=True, exist_ok=True)
    origin.write_text(archive.name)

    python().mkdir(exist_ok=True)
    python().touch()
    for pattern in ("cells-*", "crates-*", "python-*", "stamps/*"):
        for entry in folder().glob(pattern):
            if entry.stat().st_mtime < time.time() - LIFETIME:
                remove(entry)


def remove(path: Path) -> None:
    if path.is_dir():
        shutil.rmtree(path)
    else:
        path.unlink(missing_ok=True)


def unpack(archive: Path, place: Path) -> None:
    """Makes the folder whole or not at all. One that exists stays as it is."""
    if not archive.exists():
        return
    archive.touch()
    if place.exists():
        return

    partial = place.with_suffix(".partial")
    remove(partial)
    partial.mkdir(parents=True)
    if subprocess.call(["tar", "-xf", archive, "-C", partial]) == 0:
        partial.rename(place)
    else:
        print(f"{archive} is damaged, so its contents are compiled again")
        remove(archive)


def pack(archive: Path, place: Path, entries: list[Path]) -> None:
    partial, names = archive.with_suffix(f".{os.getpid()}"), "\n".join(str(it.relative_to(place)) for it in entries)
    command = ["tar", "--format=pax", "-cf", str(partial), "-T", "-"]
    if subprocess.run(command, cwd=place, input=names, text=True, check=False).returncode != 0:
        print(f"{archive} could not be saved")
        remove(partial)
        return
    for old in versions(archive):
        remove(old)
    partial.rename(archive)


def save_crates(profile: str) -> None:
    # Cargo has a folder for each package, and those of the workspace have `pillars` in their names.
    entries = [it for it in (TARGET / profile).glob("build/*") if "pillars" not in it.name]
    if not crates(profile).exists():
        pack(crates(profile), TARGET / profile, entries)


def save_cells() -> None:
    entries = [HOME / name for name in ("base", "library", "converter", "polars", "cells") if (HOME / name).exists()]
    if entries and (HOME / "origin").read_text() == cells().name:
        pack(cells(), HOME, entries)


if __name__ == "__main__":
    save_crates(sys.argv[1])
