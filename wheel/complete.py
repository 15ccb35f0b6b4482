"""Builds a release for Linux into `target/wheels`: wheels that need neither Rust nor a C compiler, and the sdist.

`pillars-kernel` has the program, the sources and the chapters. It depends on the other wheels, its *parts*: the Rust
toolchain, the libraries for cells, and the chapters' compiled cells. PyPI accepts no file with all of them.
"""

import os
import pathlib
import shutil
import subprocess
import sys

import glibc
import licences
import parts
import solvers
import toolchain

ROOT = pathlib.Path(__file__).resolve().parents[1]
WHEELS = ROOT / "target/wheels"
TOOLS = ROOT / "target/release-tools"

# The program's data folder while it builds. The wheels install some of its folders as `share/pillars`.
HOME = ROOT / "target/complete"

# Each wheel is a project on PyPI, so their number must not depend on the build.
POLARS_WHEELS = 3


def main() -> None:
    if sys.platform != "linux":
        sys.exit("a release can be built only on Linux: on other systems, cells are linked by the system's C compiler")
    rust = toolchain.Toolchain.of(ROOT)
    run(sys.executable, "-m", "venv", TOOLS)
    run(TOOLS / "bin/pip", "install", "--quiet", "--requirement", ROOT / "wheel/requirements.txt")
    for folder in (HOME, WHEELS, solvers.FOLDER):
        shutil.rmtree(folder, ignore_errors=True)
    os.environ.update(glibc.environment(ROOT / f"target/glibc-{glibc.VERSION}"))
    compile_libraries_and_chapters()
    rust.copy(HOME)
    (HOME / "licences/crates.txt").write_text(licences.of_crates(ROOT))
    run(TOOLS / "bin/python", "-m", "build", "--sdist", "--outdir", WHEELS)
    run(TOOLS / "bin/python", "-m", "build", "--wheel", "--outdir", HOME / "small")
    pack(next((HOME / "small").glob("*.whl")), rust)
    solvers.pack(TOOLS / "bin/python", solvers.FOLDER)
    for file in sorted(WHEELS.iterdir()):
        print(f"{file.stat().st_size / 1e6:5.1f} MB  {file}")
    parts.check_sizes(WHEELS)


def compile_libraries_and_chapters() -> None:
    run("cargo", "build", "--release", "--locked", "--bin", "pillars")
    program = ROOT / "target/release/pillars"
    run(program, "install", "--wait", "--prefix", HOME / "jupyter")
    # Not the exercises, whose solutions would be among the compiled cells.
    run(program, "run", *sorted((ROOT / "notebooks").glob("*.ipynb")), ROOT / "notebooks/short")
    os.environ["PILLARS_PROGRAM"] = str(program)
    run(TOOLS / "bin/python", "-m", "book.boards", ROOT / "target/shipped-boards")
    # The index for completion is valid only for the files from which it was made.
    (HOME / "cells/names").unlink(missing_ok=True)


def pack(small: pathlib.Path, rust: toolchain.Toolchain) -> None:
    """Packs the parts, and then the small wheel again with a dependency on each."""
    packer = parts.Packer(TOOLS / "bin/python", HOME, WHEELS)
    version = small.name.split("-")[1]
    terms = [ROOT / "LICENSE", HOME / "licences/crates.txt"]
    library = parts.files_in(HOME / "library") + parts.files_in(HOME / "converter")
    own = [
        parts.Part("pillars-library", version, "the library for cells", library, terms),
        parts.Part("pillars-cells", version, "the chapters' compiled cells", parts.files_in(HOME / "cells"), terms),
    ]
    for number, files in enumerate(parts.divide(parts.files_in(HOME / "polars"), POLARS_WHEELS), 1):
        own.append(parts.Part(f"pillars-polars-{number}", version, "a share of the polars library", files, terms))
    # One tag for all of them, so that an installer never chooses a wheel whose dependencies it cannot install.
    tag = parts.tag_for([ROOT / "target/release/pillars", *(file for part in own for file in part.files)])
    for part in own:
        packer.pack(part, tag)
    bundled = rust.parts(HOME)
    for part in bundled:
        packer.pack(part, parts.tag_for(parts.files_in(HOME / toolchain.FOLDER)))
    packer.complete(small, own + bundled, parts.files_in(HOME / "licences"), tag)


def run(*words: str | pathlib.Path) -> None:
    # Polars at full speed, whatever is set for tests.
    env = os.environ | {"PILLARS_HOME": str(HOME), "PILLARS_SOURCE": str(ROOT), "PILLARS_QUICK": "0"}
    subprocess.run(words, cwd=ROOT, env=env, check=True)


if __name__ == "__main__":
    main()
