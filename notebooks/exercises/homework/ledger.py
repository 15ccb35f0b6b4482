"""What Pillars knows about the grades on the platform: what the class lists have shown, and what it has written.

Pillars cannot see the platform, and does not learn whether a table was imported. Once a grade has been written, the
platform may therefore have nothing yet, that grade, or anything that the lecturer has entered since.
"""

import csv
import re
from dataclasses import asdict, dataclass, field
from typing import Any, Self

from . import Refusal
from .course import Course

STORED = "uploaded.json"
VERSION = 2
# Blackboard shows the state of an attempt, and after it the grade of an earlier attempt, if there is one.
UNGRADED = re.compile(r"(?i)(?:needs (?:grading|marking)|in progress)\s*(?:\((.*)\))?")


def plain_grade(cell: str | float) -> str:
    """One spelling for 9, "9.00" and "9,00". It is empty for no grade, and keeps a text such as "EX"."""
    text = str(cell).strip()
    if state := UNGRADED.fullmatch(text):
        text = state[1] or ""
    if re.fullmatch(r"-?\d+([.,]\d+)?", text):
        # The platforms export two decimals.
        return f"{round(float(text.replace(',', '.')), 2):g}"
    return "" if text in ("-", "'-") else text


@dataclass
class Record:
    """One student's grade for one set."""

    listed: str = ""  # in the latest class list that had a cell for it
    ours: list[str] = field(default_factory=list)  # what the platform may have and we may replace, oldest first
    written: str = ""  # the latest grade that went into a table
    cleared: str = ""  # a changed grade that may be written, because a list has shown `written` since it changed

    def observe(self, listed: str) -> bool:
        """Returns whether the list shows that `written` has arrived, or that somebody has entered something else."""
        is_news, self.listed = listed not in ("", self.listed), listed
        if is_news:
            # Our later values may still be on their way.
            self.ours = self.ours[self.ours.index(listed) :] if listed in self.ours else []
        return is_news and (listed == self.written or self.is_protected)

    def write(self, grade: str) -> None:
        """The value in the list becomes ours too, since the lecturer has agreed to replace it."""
        agreed = [self.listed] if self.is_protected else []
        self.ours = [*(it for it in [*agreed, *self.ours] if it != grade), grade]
        self.written = grade

    @property
    def is_protected(self) -> bool:
        return bool(self.listed) and self.listed not in self.ours

    def has_arrived(self, grade: str) -> bool:
        """Whether the list has this grade, and no table can have changed it since."""
        return self.listed == grade and set(self.ours) <= {grade}


@dataclass
class Table:
    """The grades that one run has written for one set, without those that need no import any more."""

    name: str  # of the set
    most: float  # the set's points
    points: dict[str, float]  # by student
    time: str
    number: int
    file: str = ""  # empty until it is written


@dataclass
class Ledger:
    sets: dict[str, dict[str, Record]] = field(default_factory=dict)  # by set and student
    tables: list[Table] = field(default_factory=list)  # oldest first
    last_number: int = 0  # of a table; none is used twice
    lists: list[int] = field(default_factory=list)  # when the file of each class list was saved
    has_earlier_tables: bool = False  # whether a version that repeated grades has written the course's files

    @classmethod
    def of(cls, course: Course) -> Self:
        if not (course.folder / STORED).exists():
            return cls.from_grades(course) if (course.folder / "upload.csv").exists() else cls()
        stored = course.load(STORED)
        try:
            if "version" not in stored:
                return cls.from_first_version(stored)
            if stored["version"] != VERSION:
                raise Refusal(f"{course.folder / STORED} is from a newer version of Pillars: update Pillars")
            sets = {name: {who: Record(**it) for who, it in each.items()} for name, each in stored["sets"].items()}
            return cls(sets, [Table(**it) for it in stored["tables"]], stored["last_number"], stored["lists"])
        except (TypeError, AttributeError, KeyError) as error:
            raise Refusal(f"{course.folder / STORED} is damaged ({error}): restore it from your backup") from None

    @classmethod
    def from_first_version(cls, stored: dict[str, Any]) -> Self:
        """It had only `listed` and `ours`. Any of our values may have been imported, so none is written again."""
        ledger = cls(has_earlier_tables=True)
        for name, each in stored.items():
            for student, fields in each.items():
                record = ledger.sets.setdefault(name, {})[student] = Record(**fields)
                record.written = record.ours[-1] if record.ours else ""
        return ledger

    @classmethod
    def from_grades(cls, course: Course) -> Self:
        """For a course whose earlier program kept no ledger. Its tables of grades show what it has computed."""
        ledger = cls(has_earlier_tables=True)
        for table in sorted(course.folder.glob("grades*.csv")):
            for row in csv.DictReader(table.read_text("utf-8-sig", "replace").splitlines()):
                name, student, score = (row.get(it) or "" for it in ("assignment", "student_id", "score"))
                # A table has 0 for missing work too, so a 0 on the platform may be the lecturer's.
                if name and student and (grade := plain_grade(score)) not in ("", "0"):
                    ledger.record(name, student).write(grade)
        return ledger

    def save(self, course: Course) -> None:
        used = {
            name: {student: asdict(it) for student, it in each.items() if it != Record()}
            for name, each in self.sets.items()
        }
        sets, tables = {name: each for name, each in used.items() if each}, list(map(asdict, self.tables))
        rest = {"last_number": self.last_number, "lists": self.lists}
        course.save(STORED, {"version": VERSION, "sets": sets, "tables": tables, **rest})

    def record(self, name: str, student: str) -> Record:
        return self.sets.setdefault(name, {}).setdefault(student, Record())

    def is_in_table(self, name: str, student: str) -> bool:
        return any(it.name == name and student in it.points for it in self.tables)

    def withdraw(self, name: str, student: str) -> None:
        for table in (it for it in self.tables if it.name == name):
            table.points.pop(student, None)
