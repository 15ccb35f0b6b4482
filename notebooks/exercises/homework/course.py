"""The files of a course: its seed, its students, and the instance that each has been given."""

import hashlib
import itertools
import json
import os
import secrets
import shutil
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Any

import nbformat
from nbformat import NotebookNode
from pillars_isolation.renewal import make_private, renew

from . import Refusal
from .identity import People, returning
from .notebook import render
from .roster import Student, slug
from .sets import SETS
from .task import Task

SHORTEST_SEED = 20
# The files that the commands write as their own. A folder must have none of them when it becomes a course.
RESERVED = ["class-list.json", "decisions.json", "identities.json", "made.json", "needs-a-look.txt", "upload.csv"]
RESERVED += ["uploaded.json"]


def write(path: Path, text: str, mode: int = 0o666) -> None:
    """Writes all of a file or nothing."""
    path.parent.mkdir(parents=True, exist_ok=True)
    unfinished = path.with_name(f".{path.name}.{os.getpid()}")
    unfinished.touch(mode)
    unfinished.write_text(text, "utf-8")
    unfinished.replace(path)


def publish(fresh: Path, table: Path) -> None:
    """Replaces a table. An earlier one that differs gets a number."""
    if table.exists() and table.read_bytes() != fresh.read_bytes():
        names = (table.with_stem(f"{table.stem}-{number}") for number in itertools.count(1))
        print(f"The earlier table is now {table.rename(next(it for it in names if not os.path.lexists(it)))}.")
    fresh.replace(table)


@dataclass(frozen=True)
class Course:
    folder: Path

    def create(self) -> None:
        """Adds what is missing, and replaces nothing."""
        original, config = Path(__file__).resolve().parents[1], self.folder / "nbgrader_config.py"
        if self.folder.is_relative_to(original.parent) or original.is_relative_to(self.folder):
            raise Refusal(f"{self.folder} overlaps the folder of the chapters: choose a new one, such as ~/course")
        if config.exists() and "homework.grading" not in config.read_text("utf-8"):
            raise Refusal(
                f"{config} cannot grade homework: rename it, repeat this command, and copy your changes to the new one"
            )
        if (self.folder / "homework").exists() and not (self.folder / "homework/commands.py").is_file():
            raise Refusal(f"{self.folder / 'homework'} is in the way of the homework's program: rename it")
        for path in [] if self.students() else filter(os.path.lexists, (self.folder / it for it in RESERVED)):
            raise Refusal(f"{path} is in the way, because a course has a file of its own with this name: rename it")

        self.folder.mkdir(0o700, parents=True, exist_ok=True)
        make_private(self.folder)
        if not os.path.lexists(config):
            write(config, (original / config.name).read_text("utf-8"))
        renew(self.folder)
        for part in ("homework", "source"):
            if not os.path.lexists(self.folder / part):
                unfinished = self.folder / f".{part}.{os.getpid()}"
                shutil.copytree(original / part, unfinished, ignore=shutil.ignore_patterns(".*", "__pycache__"))
                unfinished.rename(self.folder / part)
        if not any(os.path.lexists(self.folder / it) for it in ("seed.txt", "students.json")):
            write(self.folder / "seed.txt", secrets.token_hex(32) + "\n", 0o600)
        (self.folder / "submitted").mkdir(exist_ok=True)
        self.seed()

    def seed(self) -> str:
        path = self.folder / "seed.txt"
        if path.is_symlink():
            raise Refusal(f"{path} is a link, and a submission could read its target: move the file itself here")
        if not path.is_file():
            raise Refusal(f"{path} is missing: restore it from your backup")
        seed = path.read_text("utf-8-sig", "replace").strip()
        if len(seed) < SHORTEST_SEED:
            raise Refusal(f"the seed in {path} could be guessed: write at least {SHORTEST_SEED} random characters")
        return seed

    def students(self) -> dict[str, Student]:
        """By the names of their folders, which are their IDs in nbgrader."""
        path = self.folder / "students.json"
        try:
            stored = json.loads(path.read_bytes()) if path.exists() else {}
            return {name: Student(**fields) for name, fields in stored.items()}
        except (ValueError, TypeError, AttributeError) as error:
            raise Refusal(f"{path} is damaged ({error}): restore it from your backup") from None

    def load(self, file: str) -> dict[str, Any]:
        """One of the course's JSON files. One that is missing is empty."""
        path = self.folder / file
        try:
            return dict(json.loads(path.read_bytes())) if path.exists() else {}
        except (ValueError, TypeError) as error:
            raise Refusal(f"{path} is damaged ({error}): restore it from your backup") from None

    def save(self, file: str, content: dict[str, Any]) -> None:
        write(self.folder / file, json.dumps(content, indent=1, ensure_ascii=False) + "\n")

    def people(self) -> People:
        stored = self.load("identities.json")
        return {name: [Student(**it) for it in stored.get(name, [])] or [who] for name, who in self.students().items()}

    def enrol(self, listed: list[Student], answers: dict[str, str] | None = None) -> dict[Student, str]:
        """Adds students, and returns their folders. Those who are known keep their folders and their tasks."""
        students, people = self.students(), self.people()
        folders = returning(people, listed, answers or {})
        for student in sorted(listed, key=lambda it: it.key):
            name = slug(student.id or student.name or student.email) or "student"
            while name in students:
                name += "-" + hashlib.sha256(student.key.encode()).hexdigest()[:8]
            name = folders.setdefault(student, name)
            people[name] = [*(it for it in people.get(name, []) if it != student), student]

            # The key determines the tasks, so students.json takes only changes that keep it.
            is_taken = any(it.key == student.key for it in students.values())
            first = students.get(name, replace(student, id=name) if is_taken else student)
            versions = [student, replace(student, id=first.id), replace(student, id=first.id, email=first.email), first]
            students[name] = next(it for it in versions if it.key == first.key)

        # The programs of earlier courses read this file too, and know only these fields.
        fields = ("last", "first", "id", "email")
        self.save("identities.json", {name: [asdict(it) for it in forms] for name, forms in people.items()})
        self.save("students.json", {name: {it: getattr(who, it) for it in fields} for name, who in students.items()})
        return folders

    def notebook(self, stage: str, student: str, name: str) -> Path:
        return self.folder / stage / student / name / f"{name}.ipynb"

    def handout(self, student: str, name: str) -> NotebookNode:
        """As it was handed out, which may have been before an upgrade. It is made anew if it is gone."""
        try:
            return nbformat.read(self.notebook("handouts", student, name), 4)
        except (OSError, ValueError):
            return render(self.task(student, name), student)

    def instance(self, student: str, name: str) -> Path:
        return self.folder / "instances" / name / f"{student}.json"

    def assigned(self) -> list[str]:
        return [name for name in SETS if (self.folder / "instances" / name).is_dir()]

    def store(self, student: str, task: Task) -> None:
        write(self.instance(student, task.name), json.dumps(vars(task)))

    def task(self, student: str, name: str) -> Task:
        path = self.instance(student, name)
        if not path.is_file():
            raise Refusal(
                f"{name} was not assigned to {student!r}: run `pillars homework assign`, or check the folder's name"
            )
        try:
            return SETS[name](**json.loads(path.read_bytes()))
        except (ValueError, TypeError) as error:
            raise Refusal(f"{path} is damaged ({error}): delete it, and assign {name} again") from None
