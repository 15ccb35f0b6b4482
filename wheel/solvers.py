"""Packs the homework's solvers and the assignments as a wheel for lecturers, into `target/lecturers` or a given folder.

It is kept apart from the release, which students get. No package depends on it and it depends on none, so no installer
looks for it, or for another package of Pillars, on an index. This script needs the Python package `wheel`.
"""

import importlib.util
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import parts

ROOT = Path(__file__).resolve().parents[1]
FOLDER = ROOT / "target/lecturers"
EXERCISES = ROOT / "notebooks/exercises"


class Solvers(parts.Part):
    def metadata(self) -> str:
        fields = ["Metadata-Version: 2.4", f"Name: {self.name}", f"Version: {self.version}", f"Summary: {self.summary}"]
        # PyPI refuses a package with this classifier.
        return "\n".join([*fields, "License-File: LICENSE", "Classifier: Private :: Do Not Upload", ""])


def pack(python: Path, folder: Path) -> None:
    version = re.findall(r'(?m)^version = "(.*)"', (ROOT / "Cargo.toml").read_text("utf-8"))[0]
    # Only what git knows, since somebody may have graded in that folder.
    names = subprocess.check_output(["git", "ls-files", "-z"], cwd=EXERCISES, text=True).split("\0")[:-1]
    folder.mkdir(parents=True, exist_ok=True)

    with tempfile.TemporaryDirectory() as home:
        # The program looks only in the folder of its own version, so it never takes old markers for new ones.
        files = [Path(home, "homework", version, name) for name in names]
        for name, file in zip(names, files, strict=True):
            file.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(EXERCISES / name, file)
        part = Solvers("pillars-homework", version, "The solvers of Pillars, for lecturers", files, [ROOT / "LICENSE"])
        parts.Packer(python, Path(home), folder).pack(part, "py3-none-any")


if __name__ == "__main__":
    if not importlib.util.find_spec("wheel"):
        sys.exit("this Python cannot pack wheels: run `pip install wheel` first")
    pack(Path(sys.executable), Path(sys.argv[1]) if sys.argv[1:] else FOLDER)
