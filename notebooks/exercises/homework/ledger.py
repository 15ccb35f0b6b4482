"""Tells our own grades on the platform from those that somebody else has entered there.

Pillars cannot see the platform, and does not learn whether a file was imported. It knows what the class lists have
shown, and what it has written itself.
"""

import csv
import re
from dataclasses import asdict, dataclass, field
from typing import Self

from . import Refusal
from .course import Course

STORED = "uploaded.json"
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
    ours: list[str] = field(default_factory=list)  # the values that the platform may have, and that we may replace

    def observe(self, listed: str) -> None:
        """A new value in the list shows which of our values has arrived, or that somebody has replaced them all."""
        if listed and listed != self.listed:
            self.ours = [it for it in self.ours if it == listed]
        self.listed = listed

    def claim(self, grade: str) -> None:
        if grade not in self.ours:
            self.ours.append(grade)

    @property
    def is_protected(self) -> bool:
        return bool(self.listed) and self.listed not in self.ours

    def has_arrived(self, grade: str) -> bool:
        """Whether the list has this grade, and no upload can have changed it since."""
        return self.listed == grade and set(self.ours) <= {grade}


@dataclass
class Ledger:
    sets: dict[str, dict[str, Record]] = field(default_factory=dict)  # by set and student

    @classmethod
    def of(cls, course: Course) -> Self:
        try:
            stored = course.load(STORED).items()
            return cls({name: {student: Record(**it) for student, it in each.items()} for name, each in stored})
        except (TypeError, AttributeError) as error:
            raise Refusal(f"{course.folder / STORED} is damaged ({error}): restore it from your backup") from None

    @classmethod
    def from_tables(cls, course: Course) -> Self:
        """For a course whose earlier program kept no ledger. Its tables of grades show what it has computed."""
        ledger = cls()
        for table in sorted(course.folder.glob("grades*.csv")):
            for row in csv.DictReader(table.read_text("utf-8-sig", "replace").splitlines()):
                name, student, score = (row.get(it) or "" for it in ("assignment", "student_id", "score"))
                # A table has 0 for missing work too, so a 0 on the platform may be the lecturer's.
                if name and student and (grade := plain_grade(score)) not in ("", "0"):
                    ledger.record(name, student).claim(grade)
        return ledger

    def save(self, course: Course) -> None:
        used = {
            name: {student: asdict(it) for student, it in each.items() if it != Record()}
            for name, each in self.sets.items()
        }
        course.save(STORED, {name: each for name, each in used.items() if each})

    def record(self, name: str, student: str) -> Record:
        return self.sets.setdefault(name, {}).setdefault(student, Record())
