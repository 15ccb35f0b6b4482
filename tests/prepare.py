"""Installs what the tests need into target/tmp: the kernel, the library for cells, and Jupyter's clients.

With PILLARS_TEST_UNPINNED, Jupyter's own packages have their latest versions."""

import argparse
import fcntl
import os
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
REQUIREMENTS = ROOT / "tests/requirements.txt"
PROGRAM, SCRATCH = ROOT / "target/debug/pillars", ROOT / "target/tmp"

# The tests in Rust need only these, which spares a newcomer the browser, the grader and pandoc.
FOR_CARGO = ["jupyter_kernel_test", "nbconvert", "psutil", "pytest-timeout", "pytest-xdist"]
JUPYTER = [
    "jupyter_client",
    "jupyter_server",
    "jupyterlab",
    "jupyterlab-widgets",
    "nbclient",
    "nbconvert",
    "nbformat",
    "notebook",
]


def install_clients(folder, is_for_cargo):
    """Makes the Python environment, unless it has the required versions."""
    unpinned = JUPYTER if os.environ.get("PILLARS_TEST_UNPINNED") else []
    stamp, complete = folder / "requirements.txt", folder / "complete"
    wanted = REQUIREMENTS.read_text() + "\n".join(unpinned)
    install = [folder / "bin/python", "-m", "pip", "install", "--quiet", "--no-compile"]

    if not stamp.is_file() or stamp.read_text() != wanted:
        subprocess.run([sys.executable, "-m", "venv", "--clear", folder], check=True)
        subprocess.run([*install, "--constraint", REQUIREMENTS, *FOR_CARGO], check=True)
        stamp.write_text(wanted)

    if not is_for_cargo and not complete.exists():
        subprocess.run([*install, "--no-deps", "--requirement", REQUIREMENTS], check=True)
        if unpinned:
            subprocess.run([*install, "--upgrade", *unpinned], check=True)
        complete.touch()


def borrow_library(home):
    """Copies the library that the user's own kernel has used last. Its name is a hash of its sources, so if those have
    changed since, the copy is merely not used."""
    usual = "~/Library/Application Support" if sys.platform == "darwin" else "~/.local/share"
    libraries = Path(os.environ.get("XDG_DATA_HOME") or usual, "pillars/library").expanduser()
    latest = max(libraries.glob("[0-9a-f]*"), key=os.path.getmtime, default=None)
    if latest and not (home / "library" / latest.name).exists():
        partial = shutil.copytree(latest, home / "library/.borrowed", dirs_exist_ok=True)
        partial.rename(home / "library" / latest.name)


def install_kernel(program, scratch):
    """The tests have a data folder of their own, which PILLARS_HOME names."""
    borrow_library(Path(os.environ["PILLARS_HOME"]))
    subprocess.run([program, "install", "--no-library", "--prefix", scratch / "prefix"], check=True)
    subprocess.run([program, "background", "--library"], check=True)


def build_and_install_kernel():
    subprocess.run(["cargo", "build", "--locked"], cwd=ROOT, check=True)
    install_kernel(PROGRAM, SCRATCH)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--for-cargo", nargs=2, type=Path, help=argparse.SUPPRESS)
    given = parser.parse_args().for_cargo
    program, scratch = given or (PROGRAM, SCRATCH)
    if not given:
        os.environ.update(PILLARS_HOME=str(SCRATCH / "pillars-home"), PILLARS_QUICK="1")

    # Nextest starts a process for each test, and they take turns here.
    scratch.mkdir(parents=True, exist_ok=True)
    with (scratch / "prepare.lock").open("w") as lock, ThreadPoolExecutor() as pool:
        fcntl.flock(lock, fcntl.LOCK_EX)
        clients = pool.submit(install_clients, scratch / "clients", is_for_cargo=bool(given))
        if given:
            install_kernel(program, scratch)
        else:
            build_and_install_kernel()
        clients.result()


if __name__ == "__main__":
    main()
