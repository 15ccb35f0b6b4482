"""A stamp records that a job has passed. Its name is a hash of the job's command, inputs and tools."""

import functools
import hashlib
import os
import shutil
import subprocess
import uuid
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path

from areas import is_input, matches
from job import ROOT, Job

USUAL_TOOLS = ("cc", "git", "node", "python3")
# The variables that can change what a test does.
SETTINGS = (
    "PILLARS_*",
    "CARGO_*",
    "RUST*",
    "PYTEST_*",
    "RAYON_*",
    "*SEED*",
    "UPDATE_*",
    "CHAPTER",
    "EVCXR",
    "LEVEL",
    "MODELS",
    "PROGRESS",
    "RUNS",
    "SESSION",
    "SOAK",
    "TIMES",
)

# The stamps that last only until a run has ended.
UNFINISHED = ROOT / "target/ci/unfinished"


def digest(*parts: object) -> str:
    return hashlib.sha256(repr(parts).encode()).hexdigest()[:24]


@functools.cache
def compiler() -> str:
    return subprocess.check_output(["rustc", "-vV"], cwd=ROOT, text=True)


@functools.cache
def hash_of_version(file: str, mode: int, _changed: int) -> str:
    return digest(hashlib.sha256(Path(file).read_bytes()).digest(), mode & 0o100)


def hash_of(file: str | None) -> str | None:
    if not file or not os.path.isfile(file):
        return None
    status = os.stat(file)
    return hash_of_version(file, status.st_mode, status.st_ctime_ns)


def files(is_wanted: Callable[[str], bool]) -> str:
    """A hash of the wanted files that git does not ignore, committed or not. Without git it never repeats."""
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    try:
        names = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True).stdout.split("\0")
    except (OSError, subprocess.CalledProcessError):
        return uuid.uuid4().hex
    hashes = [(name, hash_of(f"{ROOT}/{name}")) for name in sorted(names) if is_wanted(name)]
    return digest([it for it in hashes if it[1]])


def inputs(job: Job) -> str:
    return files(lambda name: is_input(name, job.reads))


def installed(tool: str) -> object:
    """A launcher, as Chromium's, can keep its text through an upgrade, but not its time."""
    file = shutil.which(tool)
    return file and (hash_of(file), os.path.getmtime(file))


@dataclass(frozen=True)
class Stamps:
    folder: Path
    table: Mapping[str, Job]

    def tools(self, job: Job) -> set[str]:
        return {*USUAL_TOOLS, *job.tools}.union(*(self.tools(self.table[it]) for it in job.needs))

    def file(self, job: Job) -> Path:
        tools = [installed(it) for it in sorted(self.tools(job))]
        settings = sorted(it for it in os.environ.items() if matches(it[0], SETTINGS))
        folder = UNFINISHED if job.is_always_run else ROOT / job.makes if job.makes else self.folder
        return folder / digest(job.name, job.command, inputs(job), compiler(), tools, settings, os.getuid())

    def add(self, job: Job) -> None:
        file = self.file(job)
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(job.name)
