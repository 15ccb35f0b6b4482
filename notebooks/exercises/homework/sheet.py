"""The latest class list as a table: which columns identify a student, and which column has a set's grades."""

import re
from dataclasses import asdict, dataclass, field
from typing import Self

from . import Refusal
from .course import Course
from .roster import HEADINGS, ClassList, Student, columns_of, is_canvas, slug

STORED = "class-list.json"
# Canvas and Blackboard end the heading of an assignment with its number, and import every such column.
ASSIGNMENT = re.compile(r".*(\(\d+\)|\|\d+)\s*")
# Canvas refuses a file that has no column Section.
CANVAS_KEYS = ("section", "integration-id", "root-account")
# The heading under which Moodle's grading worksheet has the grades, in the languages that `HEADINGS` knows.
WORKSHEET_GRADES = ("grade", "bewertung", "note", "calificacion", "valutazione")
NUMBER = r"\d+(?:[.,]\d+)?"


@dataclass
class Sheet:
    """The latest class list."""

    headings: list[str] = field(default_factory=lambda: ["First name", "Last name", "ID", "Email"])
    rows: list[tuple[str, list[str]]] = field(default_factory=list)  # each with its student's folder, if it has one
    delimiter: str = ","
    columns: dict[str, str] = field(default_factory=dict)  # the headings that the lecturer has chosen for sets

    @classmethod
    def of(cls, course: Course) -> Self:
        return cls(**course.load(STORED))

    def save(self, course: Course) -> None:
        course.save(STORED, asdict(self))

    def take(self, table: ClassList, folders: dict[Student, str]) -> None:
        """A list of only latecomers does not displace that of the class."""
        is_partial = {it for it, _ in self.rows if it}.isdisjoint(folders.values())
        if not table.headings or (self.rows and is_partial and table.headings != self.headings):
            return
        at_line = {line: folders[it] for line, it in table.students}
        rows = [(at_line.get(line, ""), row) for line, row in table.rows.items()]
        # Each assignment has its own worksheet, and Moodle numbers the participants anew in each.
        if not is_partial and {row[0] for _, row in rows}.isdisjoint(row[0] for _, row in self.rows):
            self.columns = {name: it for name, it in self.columns.items() if it != self.worksheet_column()}
        self.rows = self.rows + [it for it in rows if it[0]] if self.rows and is_partial else rows
        fresh = [it for it in table.headings if it not in self.headings]
        self.headings, self.delimiter = table.headings, table.delimiter

        # An assignment keeps its number when its title or its points change.
        numbered = {found[1]: it for it in fresh if (found := ASSIGNMENT.fullmatch(it))}
        for name, heading in self.columns.items():
            if heading not in self.headings and (found := ASSIGNMENT.fullmatch(heading)):
                self.columns[name] = numbered.get(found[1], heading)

    def fitting(self, title: str) -> list[str]:
        free = [it for at, it in enumerate(self.headings) if at not in columns_of(self.headings).values()]
        return [it for it in free if slug(it) == slug(title)] or [
            it for it in free if f"-{slug(title)}-" in f"-{slug(it)}-"
        ]

    def choose(self, name: str, title: str) -> None:
        if len(found := self.fitting(title)) != 1:
            raise Refusal(
                f"{len(found)} columns of the class list fit {title!r}: "
                f"name one of {found or self.headings}, or give `new` a newer list"
            )
        self.columns = {it: heading for it, heading in self.columns.items() if heading != found[0]} | {name: found[0]}

    def heading(self, name: str) -> str:
        found = self.candidates(name)
        return found[0] if len(found) == 1 else name

    def candidates(self, name: str) -> list[str]:
        """The columns that may have a set's grades."""
        if self.columns.get(name) in self.headings:
            return [self.columns[name]]
        found = [it for it in self.fitting(name) if it not in self.columns.values()]
        # Moodle can also export a grade as a percentage and as a letter, and with its feedback.
        return [it for it in found if it.endswith("(Real)")] or found

    def cells(self, name: str) -> dict[str, list[str]]:
        """What each student has in the columns of a set. It is empty if the list has no such column."""
        places = [self.headings.index(it) for it in self.candidates(name)]
        return {student: [row[at] for at in places] for student, row in self.rows if student and places}

    def worksheet_column(self) -> str:
        """The heading of the grades, if the list is Moodle's grading worksheet for one assignment."""
        words = [slug(it) for it in self.headings]
        for heading, word in zip(self.headings, words, strict=True):
            has_date = any(it.endswith(")") and slug(it).endswith(f"-{word}") for it in self.headings)
            if word in WORKSHEET_GRADES and (has_date or "identifier" in words or "maximum-grade" in words):
                return heading
        return ""

    def participants(self) -> dict[str, str]:
        """The students by their numbers in Moodle's grading worksheet, as in "Participant 4711"."""
        rows = self.rows if self.worksheet_column() else []
        return {found[1]: student for student, row in rows if student and (found := re.fullmatch(r"\D+(\d+)", row[0]))}

    def key_columns(self) -> list[int]:
        """The columns that an importer needs to find a student. It would import the old values of most others."""
        known = {word for it in HEADINGS.values() for word in it.split()}
        worksheet = slug(self.worksheet_column())
        is_blackboard = any(re.search(r"\|\d+\s*$", it) for it in self.headings)

        def is_key(at: int, heading: str) -> bool:
            word = slug(heading)
            if ASSIGNMENT.fullmatch(heading):
                return False
            return (
                word.replace("-", "") in known
                or (is_canvas(self.headings) and word in CANVAS_KEYS)
                # In every language, Blackboard begins with two names, the username and the ID.
                or (is_blackboard and at < 4)
                # Moodle needs the participant's number, and the time at which the grade was last modified.
                or (bool(worksheet) and (at == 0 or (heading.endswith(")") and word.endswith(f"-{worksheet}"))))
            )

        return [at for at, heading in enumerate(self.headings) if is_key(at, heading)]

    def scales(self, heading: str) -> set[str]:
        """What the list gives as the most points in a column."""
        found = set(re.findall(rf"\[Total Pts: ({NUMBER})", heading))
        for student, row in self.rows if heading in self.headings else []:
            if student and heading == self.worksheet_column():
                fields = dict(zip(map(slug, self.headings), row, strict=True))
                found.update(re.findall(NUMBER, fields.get("maximum-grade", "")))
            elif not student and slug(row[0]) == "points-possible":
                found.update(re.findall(NUMBER, row[self.headings.index(heading)]))
        return found

    def row_for(self, student: Student) -> list[str]:
        columns, row = columns_of(self.headings), [""] * len(self.headings)
        for kind, at in columns.items():
            row[at] = row[at] or (student.name if kind == "last" and "first" not in columns else getattr(student, kind))
        return row

    def number(self, points: float) -> str:
        """Semicolons separate the columns where numbers have a decimal comma."""
        return f"{points:g}".replace(".", "," if self.delimiter == ";" else ".")
