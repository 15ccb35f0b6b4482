"""Decides which paths a submission sees.

The places where a lecturer's files collect are hidden whole, and then the parts that the kernel needs are shown again.
The rule for the longest path decides, so a download in a shown folder is hidden, and a compiler in the home folder is
not. All other paths are read-only.
"""

import json
import os
import pwd
import re
import shutil
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path

from jupyter_core.paths import jupyter_runtime_dir

from .needs import VARIABLES
from .walls import HIDDEN, SCRATCH, SHOWN

Variables = Mapping[str, str]

# The folders of Pillars that have compiled libraries. Beside them are the history, the outputs and the compiled cells.
LIBRARIES = ("library", "polars", "converter")
# The kernel recognises its library by these. The rest of a checkout has solutions, also in its history and its builds.
SOURCES = ("src", "Cargo.toml", "Cargo.lock")
# What a compiler or an interpreter needs of the folder in which it is installed.
INSTALLATION = ("bin", "lib*", "include", "*-linux-*", "pyvenv.cfg")
MOST_LINKS = 40


@dataclass
class View:
    paths: dict[str, str] = field(default_factory=dict)  # what becomes of each; none leads through a link
    links: dict[str, str] = field(default_factory=dict)  # the links that lead to shown paths, with their targets
    variables: dict[str, str] = field(default_factory=dict)  # additions to the kernel's environment
    inherited: list[str] = field(default_factory=lambda: list(VARIABLES))  # what it keeps of the grader's
    has_network: bool = False

    def hide(self, *paths: Path) -> None:
        for path in (Path(os.path.realpath(it)) for it in paths):
            # In some containers, the home folder is the root.
            if path != path.parent:
                self.paths.update(dict.fromkeys(map(str, [path, *aliases(path)]), HIDDEN))

    def show(self, *paths: Path, access: str = SHOWN) -> None:
        for path in filter(os.path.exists, paths):
            self.paths.setdefault(os.path.realpath(path), access)
            self.links.update(links_to(path))

    def show_programs(self, variables: Variables, *names: str) -> None:
        self.show(*(Path(it).absolute() for name in names if (it := shutil.which(name, path=variables.get("PATH")))))

    def show_installation(self, program: Path) -> None:
        self.show(program)
        for prefix in {program.parent.parent, program.resolve().parent.parent} - {Path.home(), Path.home() / ".local"}:
            self.show(*(it for pattern in INSTALLATION for it in prefix.glob(pattern)))


def view_of(course: Path, program: Path, variables: Variables, is_pillars: bool) -> View:
    view, home = View(), Path(variables.get("HOME") or Path.home())
    view.hide(home, Path("/tmp"), Path("/var/tmp"), Path("/run/user"), Path(jupyter_runtime_dir()))
    view.hide(Path(variables.get("TMPDIR") or "/tmp"))
    with suppress(KeyError):
        view.hide(Path(pwd.getpwuid(os.getuid()).pw_dir))
    # A lecturer may keep a part of the course on another disk.
    view.hide(course, *(it for it in course.iterdir() if it.is_symlink()), *listed(course / "hidden.txt"))

    add_data(view, program, variables, home)
    add_cargo(view, Path(variables.get("CARGO_HOME") or home / ".cargo"))
    if is_pillars:
        add_kernel(view, program, variables)
    else:
        view.show_installation(program)
    view.show_programs(variables, "setpriv", "unshare", "sh")
    view.show(*listed(course / "visible.txt"))
    return view


def add_data(view: View, program: Path, variables: Variables, home: Path) -> None:
    """The kernel gets an empty data folder that has only the libraries. src/kernel/prebuild/places.rs has the rules."""
    usual = Path(variables.get("XDG_DATA_HOME") or home / ".local/share", "pillars")
    data, installed = Path(variables.get("PILLARS_HOME") or usual), program.resolve().parent.parent / "share/pillars"
    caches = Path(variables.get("XDG_CACHE_HOME") or home / ".cache", "pillars")
    with suppress(OSError):
        data.mkdir(parents=True, exist_ok=True)
    view.hide(data, data / "cells", usual, caches, installed / "homework")

    shared = [Path(it) for it in variables.get("PILLARS_SHARED", "").split(os.pathsep) if os.path.isabs(it)]
    view.show(*(folder / it for folder in [data, installed, *shared] for it in LIBRARIES))
    view.show(installed / "rust", *(folder / "cells" for folder in [installed, *shared]))
    view.show(data / "deps", access=SCRATCH)


def add_cargo(view: View, cargo: Path) -> None:
    """`:dep` needs the crates. The folder also has tokens, and the clone from which Pillars may have been installed."""
    view.hide(cargo)
    view.links.update(links_to(cargo))
    view.show(cargo / "config.toml", cargo / "config")
    view.show(cargo / "registry", access=SCRATCH)


def add_kernel(view: View, program: Path, variables: Variables) -> None:
    view.show(program)
    view.hide(*(it for it in program.resolve().parents if (it / "src/library/pillars").is_dir()))
    root, rustc = sources_and_compiler(program, tuple(variables.items()))
    if root:
        view.hide(root)
        view.show(*(root / it for it in SOURCES))
        view.variables["PILLARS_SOURCE"] = str(root)
    if rustc:
        # The kernel then needs neither rustup nor another manager of versions.
        view.show_installation(rustc)
        view.variables["RUSTC"] = str(rustc)

    view.show_programs(variables, "cargo", "ar", "as", "ld", variables.get("RUSTC_WRAPPER", ""))
    if linker := shutil.which("cc", path=variables.get("PATH")):
        view.show_installation(Path(linker).absolute())


@cache
def sources_and_compiler(program: Path, variables: tuple[tuple[str, str], ...]) -> tuple[Path | None, Path | None]:
    """If one of them is not found, the kernel says why when it starts."""
    # Only the program knows which it uses. They are the first two lines of its report.
    with subprocess.Popen([program, "doctor"], env=dict(variables), stdout=subprocess.PIPE) as doctor:
        lines = [doctor.stdout.readline() if doctor.stdout else b"" for _ in range(2)]
        doctor.kill()
    found = (re.fullmatch(rb"ok +(?:sources|rustc) +(/.+)\n", line) for line in lines)
    root, rustc = (Path(os.fsdecode(it[1])) if it else None for it in found)

    has_own_compiler = (program.resolve().parent.parent / "share/pillars/rust").is_dir()
    return root, None if has_own_compiler else rustc


def listed(file: Path) -> list[Path]:
    """One path on each line. A path that a line would change, such as one that ends in a space, is a JSON string."""
    lines = [it.strip() for it in os.fsdecode(file.read_bytes()).split("\n")] if file.exists() else []
    return [file.parent / os.path.expanduser(json.loads(it) if it[0] == '"' else it) for it in lines if it]


def links_to(path: Path, allowed: int = MOST_LINKS) -> Iterator[tuple[str, str]]:
    """The symbolic links that a lookup of the path follows, with their targets."""
    for step in (it for it in [*path.parents, path] if allowed and os.path.islink(it)):
        folder, target = Path(os.path.realpath(step.parent)), os.readlink(step)
        yield str(folder / step.name), target
        yield from links_to(folder / target, allowed - 1)


def aliases(path: Path) -> Iterator[Path]:
    """The other paths of a file whose file system is mounted twice, as WSL's is at /mnt/wslg/distro."""
    table = mounts()
    above = [it for it in table if path.is_relative_to(it[2])]
    if above:
        device, root, point = max(reversed(above), key=lambda it: len(it[2].parts))
        inner = root / path.relative_to(point)
        for other in (
            at / inner.relative_to(top) for of, top, at in table if of == device and inner.is_relative_to(top)
        ):
            with suppress(OSError):
                if other != other.parent and other.samefile(path):
                    yield other


def mounts() -> list[tuple[bytes, Path, Path]]:
    """Each mount's device, its root on that device, and its mount point."""

    def path_of(text: bytes) -> Path:
        return Path(os.fsdecode(re.sub(rb"\\([0-7]{3})", lambda it: bytes([int(it[1], 8)]), text)))

    rows = [it.split(b" ") for it in Path("/proc/self/mountinfo").read_bytes().split(b"\n") if it]
    return [(it[2], path_of(it[3]), path_of(it[4])) for it in rows]
