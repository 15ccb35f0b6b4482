#!/usr/bin/env python3
"""Checks the notebooks of this course, and publishes them as a book with slides in the folder `site`."""

import argparse
import contextlib
import fcntl
import glob
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

NOTEBOOKS = Path("notebooks")
REQUIREMENTS = Path("pillars-requirements.txt")
SITE = Path("site")

# What is installed and compiled. The folder can be deleted at any time.
CACHE = Path(__file__).resolve().with_name(".pillars")
ENVIRONMENT = CACHE / "environment"
EXECUTED = CACHE / "executed"
PYTHON = ENVIRONMENT / "bin/python"
PILLARS = ENVIRONMENT / "bin/pillars"
# A link to the program that has made this course.
MAKER = CACHE / "program"
# The exit status of `pillars book` for an option that it does not know.
UNKNOWN_OPTION = 2


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--accept", action="store_true", help="first save the outputs that the notebooks give now")
    asked = parser.parse_args()

    os.chdir(CACHE.parent)
    notebooks = find_notebooks()

    pillars, python = already_installed() or install()
    # Wheels bring the library for cells. After an installation from git, this compiles it once.
    run(pillars, "install", "--no-polars", "--prefix", CACHE, failure="the kernel is not ready: see above")
    # The pinned kernel comes before any other on this machine.
    os.environ["JUPYTER_PATH"] = str(CACHE / "share/jupyter")

    announce_update(pillars)
    notebooks = without_drafts(notebooks, pillars)
    if asked.accept:
        run(pillars, "accept", *notebooks, failure="a notebook has failed: fix the error above")
    check(notebooks, pillars, python)
    print("== Making the book and the slides", flush=True)
    options = [f"--title={title()}", f"--output={SITE}", "--slides", "--no-guides"]
    run(pillars, "book", *options, *notebooks, failure="there is no new book: fix the error above")


def find_notebooks() -> list[Path]:
    """The notebooks in the order of the book, without hidden ones such as JupyterLab's checkpoints."""
    found = [file for file in NOTEBOOKS.rglob("*.ipynb") if not any(part.startswith(".") for part in file.parts)]
    if not found:
        sys.exit(f"publish: there is no notebook: put one into the folder {NOTEBOOKS}")
    return sorted(found)


def announce_update(pillars: Path) -> None:
    """Prints one line if there is an update. The installed Pillars may be newer than the pinned one, so both are asked."""
    for program in dict.fromkeys([MAKER.resolve(), pillars] if MAKER.is_file() else [pillars]):
        asked = output_of(program, "update", ".", "--check")
        # An earlier Pillars fails, because it lacks this command.
        if asked.returncode == 0 and (line := (asked.stdout + asked.stderr).strip()):
            print(line, flush=True)
            return


def without_drafts(notebooks: list[Path], pillars: Path) -> list[Path]:
    """Drafts are not even executed, so an unfinished lecture cannot fail the check."""
    listed = output_of(pillars, "book", "--list", *notebooks)
    if listed.returncode != UNKNOWN_OPTION:
        print(listed.stderr, end="", file=sys.stderr)
        if listed.returncode != 0:
            sys.exit("publish: there is no new book: fix the error above")
        return [*map(Path, listed.stdout.splitlines())]

    # The course pins an earlier Pillars, which would publish everything that it is given.
    if any([*Path().glob(".pillarsignore"), *NOTEBOOKS.rglob(".pillarsignore")]):
        sys.exit(
            f"publish: the Pillars in {REQUIREMENTS} cannot read .pillarsignore: pin a newer one, see PUBLISHING.md"
        )
    drafts = [file for file in notebooks if "drafts" in map(str.lower, file.parent.parts)]
    for draft in drafts:
        print(f"{draft} is left out: it is in a folder `drafts`", file=sys.stderr)
    if drafts == notebooks:
        sys.exit("publish: every notebook is left out: move one out of `drafts`")
    return [file for file in notebooks if file not in drafts]


def title() -> str:
    """The first heading of the README."""
    readme = Path("README.md")
    content = readme.read_bytes() if readme.is_file() else b""
    encoding = "utf-16" if content[:2] in (b"\xff\xfe", b"\xfe\xff") else "utf-8-sig"
    lines = content.decode(encoding, errors="replace").splitlines()
    return next((line[2:] for line in lines if line.startswith("# ")), CACHE.parent.name)


def already_installed() -> tuple[Path, Path] | None:
    """The program that has made this course and its Python, if it is still the pinned version."""
    if not MAKER.is_file():
        return None
    asked = subprocess.run([MAKER.resolve(), "pinned", REQUIREMENTS], stdout=subprocess.PIPE, text=True, check=False)
    if asked.returncode == 1:  # it has said why its tools cannot be installed
        sys.exit(1)
    return (MAKER.resolve(), Path(asked.stdout.strip())) if asked.returncode == 0 else None


def install() -> tuple[Path, Path]:
    """Installs exactly the pinned packages, unless the cache has them."""
    os.environ["PILLARS_HOME"] = str(CACHE / "home")
    wanted = f"{ENVIRONMENT}\n{sys.version}\n{REQUIREMENTS.read_text('utf-8')}"
    stamp = ENVIRONMENT / "installed"
    if not (PYTHON.exists() and stamp.is_file() and stamp.read_text("utf-8") == wanted):
        print(f"== Installing {REQUIREMENTS}", flush=True)
        check_prerequisites()
        make_environment()
        stamp.write_text(wanted, "utf-8")
    return PILLARS, PYTHON


def check_prerequisites() -> None:
    if sys.version_info < (3, 11):
        sys.exit("publish: the book needs Python 3.11 or newer: start this script with a newer Python")
    for line in map(str.strip, REQUIREMENTS.read_text("utf-8").splitlines()):
        if line.startswith("./wheels/") and not Path(line).is_file():
            sys.exit(f"publish: {line} is missing: put the wheels that {REQUIREMENTS} names into the folder `wheels`")
        if line.startswith("git+") and not shutil.which("cargo"):
            sys.exit("publish: an installation from git needs Rust: install it from https://rustup.rs")


def make_environment() -> None:
    """Uses uv if that is on PATH, because it is several times faster than pip."""
    shutil.rmtree(ENVIRONMENT, ignore_errors=True)
    no_venv = "Python made no environment: install its module venv"
    pip: list[str | Path]
    if shutil.which("uv"):
        run(sys.executable, "-m", "venv", "--without-pip", ENVIRONMENT, failure=no_venv)
        pip, options = ["uv", "pip"], [f"--python={PYTHON}"]
    else:
        run(sys.executable, "-m", "venv", ENVIRONMENT, failure=no_venv)
        pip, options = [PYTHON, "-m", "pip", "--disable-pip-version-check"], []
    # Without --no-deps, a missing wheel would be replaced by whatever has its name on the package index.
    exactly = ["--quiet", "--no-compile", "--no-deps", f"--requirement={REQUIREMENTS}"]
    run(*pip, "install", *options, *exactly, failure=f"{REQUIREMENTS} could not be installed: see above")
    run(*pip, "check", *options, failure=f"a package is missing: add the one named above to {REQUIREMENTS}")


def check(notebooks: list[Path], pillars: Path, python: Path) -> None:
    print("== Executing the notebooks", flush=True)
    shutil.rmtree(EXECUTED, ignore_errors=True)
    with ThreadPoolExecutor(min(os.cpu_count() or 1, 4)) as pool:
        list(pool.map(lambda notebook: execute(notebook, python), notebooks))

    # Given the folder, `pillars check` would find the drafts. Given files, it looks for their copies in one folder.
    has_passed = True
    for folder in sorted({notebook.parent for notebook in notebooks}):
        files = [notebook for notebook in notebooks if notebook.parent == folder]
        has_passed &= succeeds(pillars, "check", *files, "--executed", EXECUTED / folder.relative_to(NOTEBOOKS))
    if not has_passed:
        cure = "fix the cells and slides named above; to keep changed outputs, add --accept"
        sys.exit(f"publish: the check has failed: {cure}")


def execute(notebook: Path, python: Path) -> None:
    """Writes an executed copy. A cell that fails is saved with its error, which `pillars check` then reports."""
    folder = EXECUTED / notebook.parent.relative_to(NOTEBOOKS)
    options = ["--execute", "--allow-errors", "--ExecutePreprocessor.kernel_name=pillars", "--log-level=ERROR"]
    options += ["--to=notebook", f"--output-dir={folder}"]
    pattern = glob.escape(str(notebook))  # nbconvert reads a name as a pattern

    # Any user of the machine could subscribe to a TCP port, and read the cells and outputs.
    with socket_folder() as sockets:
        options += ["--KernelManager.transport=ipc", f"--KernelManager.ip={sockets}/kernel"]
        run(python, "-m", "nbconvert", *options, pattern, failure=f"nbconvert could not execute {notebook}: see above")


@contextlib.contextmanager
def socket_folder() -> Iterator[str]:
    """A private folder whose path is short enough for sockets. A kernel removes it if nobody holds its lock."""
    usual = tempfile.gettempdir()
    parent = usual if len(os.fsencode(usual)) <= 60 else "/tmp"
    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(tempfile.TemporaryDirectory(prefix="pillars-ipc-", dir=parent))
        lock = os.open(folder, os.O_RDONLY)
        stack.callback(os.close, lock)
        with contextlib.suppress(OSError):
            fcntl.flock(lock, fcntl.LOCK_EX)
        yield folder


def run(*command: str | Path, failure: str) -> None:
    if not succeeds(*command):
        sys.exit(f"publish: {failure}")


def succeeds(*command: str | Path) -> bool:
    return subprocess.run(command, stdin=subprocess.DEVNULL, check=False).returncode == 0


def output_of(*command: str | Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)


if __name__ == "__main__":
    try:
        main()
    except OSError as error:
        sys.exit(f"publish: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
