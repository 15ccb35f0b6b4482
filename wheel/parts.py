"""Packs files into wheels that all install below `share/pillars`, within PyPI's limits."""

import pathlib
import platform
import re
import shutil
import subprocess
import sys
import tempfile
import zlib
from dataclasses import dataclass

# PyPI refuses a file of more than 100 MiB.
MOST_BYTES = 95_000_000

# The minor version of the oldest glibc that Rust supports.
OLDEST_GLIBC = 17


@dataclass
class Part:
    """A wheel on which `pillars-kernel` depends."""

    name: str
    version: str
    summary: str
    files: list[pathlib.Path]
    licences: list[pathlib.Path]

    def metadata(self) -> str:
        fields = ["Metadata-Version: 2.4", f"Name: {self.name}", f"Version: {self.version}"]
        fields += [f"Summary: A part of pillars-kernel: {self.summary}", "Description-Content-Type: text/markdown"]
        fields += [f"License-File: {file.name}" for file in self.licences]
        return (
            "\n".join(fields) + "\n\nInstall `pillars-kernel`, a Rust kernel for Jupyter, which needs this package.\n"
        )

    def requirement(self) -> str:
        return f"{self.name}=={self.version}; sys_platform == 'linux' and platform_machine == '{platform.machine()}'"


@dataclass
class Packer:
    """Writes wheels with the package `wheel` of this Python. A file's path below `home` is kept."""

    python: pathlib.Path
    home: pathlib.Path
    wheels: pathlib.Path

    def pack(self, part: Part, tag: str) -> None:
        with tempfile.TemporaryDirectory(dir=self.home) as folder:
            info = pathlib.Path(folder, f"{part.name.replace('-', '_')}-{part.version}.dist-info")
            (info / "licenses").mkdir(parents=True)
            for file in part.licences:
                shutil.copy(file, info / "licenses")
            (info / "METADATA").write_text(part.metadata())
            self.finish(info, part.files, tag)

    def complete(self, small: pathlib.Path, parts: list[Part], files: list[pathlib.Path], tag: str) -> None:
        """Packs the wheel `small` again, with these files and with dependencies on the parts."""
        with tempfile.TemporaryDirectory(dir=self.home) as folder:
            self.wheel("unpack", "--dest", folder, small)
            info = next(pathlib.Path(folder).glob("*/*.dist-info"))
            fields, description = (info / "METADATA").read_text().split("\n\n", 1)
            fields += "".join(f"\nRequires-Dist: {part.requirement()}" for part in parts)
            (info / "METADATA").write_text(f"{fields}\n\n{description}")
            self.finish(info, files, tag)

    def finish(self, info: pathlib.Path, files: list[pathlib.Path], tag: str) -> None:
        """Adds the files beside the dist-info folder `info`, and packs the folder above it."""
        for file in files:
            link = info.with_suffix(".data") / "data/share/pillars" / file.relative_to(self.home)
            link.parent.mkdir(parents=True, exist_ok=True)
            link.hardlink_to(file)
        (info / "WHEEL").write_text(f"Wheel-Version: 1.0\nGenerator: pillars\nRoot-Is-Purelib: false\nTag: {tag}\n")
        self.wheel("pack", "--dest-dir", self.wheels, info.parent)

    def wheel(self, *words: str | pathlib.Path) -> None:
        subprocess.run([self.python, "-I", "-m", "wheel", *words], check=True)


def files_in(path: pathlib.Path) -> list[pathlib.Path]:
    """The files below a folder, or the file itself."""
    return sorted(file for file in [path, *path.rglob("*")] if file.is_file())


def divide(files: list[pathlib.Path], count: int) -> list[list[pathlib.Path]]:
    """Shares of about equal compressed size: from the largest file down, each joins the smallest share."""
    sizes = {file: len(zlib.compress(file.read_bytes(), 1)) for file in files}
    shares: list[list[pathlib.Path]] = [[] for _ in range(count)]
    for file in sorted(files, key=sizes.__getitem__, reverse=True):
        min(shares, key=lambda share: sum(sizes[each] for each in share)).append(file)
    return shares


def tag_for(files: list[pathlib.Path]) -> str:
    """The wheel tag with the newest version of glibc that a program or a library among the files requires."""
    needed = subprocess.check_output(["readelf", "--version-info", *filter(is_elf, files)], text=True)
    minor = max([OLDEST_GLIBC, *map(int, re.findall(r"Name: GLIBC_2\.(\d+)", needed))])
    return f"py3-none-manylinux_2_{minor}_{platform.machine()}"


def is_elf(file: pathlib.Path) -> bool:
    with file.open("rb") as content:
        return content.read(4) == b"\x7fELF"


def check_sizes(folder: pathlib.Path) -> None:
    for file in files_in(folder):
        if file.stat().st_size > MOST_BYTES:
            sys.exit(f"{file} has more than {MOST_BYTES // 10**6} MB: divide its files among more wheels")
