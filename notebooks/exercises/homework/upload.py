"""Writes the grades as columns of the lecturer's own class list, for the learning platform."""

import csv
import re
from dataclasses import asdict, dataclass, field
from typing import Self

from . import Refusal
from .course import Course, publish
from .export import as_text
from .report import Report
from .roster import ClassList, Student, columns_of, is_canvas, slug

STORED = "class-list.json"
# Canvas and Blackboard end the heading of an assignment with its number, and import every such column.
ASSIGNMENT = re.compile(r".*(\(\d+\)|\|\d+)\s*")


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
        if self.columns.get(name) in self.headings:
            return self.columns[name]
        found = [it for it in self.fitting(name) if it not in self.columns.values()]
        return found[0] if len(found) == 1 else name

    def row_for(self, student: Student) -> list[str]:
        columns, row = columns_of(self.headings), [""] * len(self.headings)
        for kind, at in columns.items():
            row[at] = row[at] or (student.name if kind == "last" and "first" not in columns else getattr(student, kind))
        return row

    def number(self, points: float | None) -> str:
        """Semicolons separate the columns where numbers have a decimal comma."""
        return "" if points is None else f"{points:g}".replace(".", "," if self.delimiter == ";" else ".")


def harmless(cell: str) -> object:
    """Moodle writes a lone hyphen for no grade. Neither that nor a number is a formula."""
    return cell if re.fullmatch(r"-[\d.,]*", cell) else as_text(cell)


def write_upload(course: Course, most: dict[str, float], points: dict[tuple[str, str], float], report: Report) -> None:
    """`most` has the sets that get a column. A student without points in one has a blank there."""
    sheet = Sheet.of(course)
    listed, rows = {it for it, _ in sheet.rows}, list(sheet.rows)
    for student, forms in course.people().items():
        if student not in listed and (not listed or any((name, student) in points for name in most)):
            rows.append((student, sheet.row_for(forms[-1])))
            if listed:
                report.note("", student, "is not in the class list: check the row that was added to upload.csv")

    chosen = {name: sheet.heading(name) for name in most}
    headings = sheet.headings + [it for it in chosen.values() if it not in sheet.headings]
    rows = [(student, row + [""] * (len(headings) - len(row))) for student, row in rows]
    for name, heading in chosen.items():
        at, scales = headings.index(heading), set(re.findall(r"\[Total Pts: (\d+(?:[.,]\d+)?)", heading))
        for student, row in rows:
            if student:
                row[at] = sheet.number(points.get((name, student)))
                if heading == "Grade":  # of Moodle's grading worksheet
                    fields = dict(zip(map(slug, headings), row, strict=True))
                    scales.update(re.findall(r"\d+(?:[.,]\d+)?", fields.get("maximum-grade", "")))
            elif is_canvas(headings) and slug(row[0]) == "points-possible":
                row[at] = row[at] or sheet.number(most[name])
                scales.update(re.findall(r"\d+(?:[.,]\d+)?", row[at]))
        for scale in (it for it in scales if float(it.replace(",", ".")) != most[name]):
            report.note(name, "", f"the column {heading!r} is out of {scale}: set it to {most[name]:g} on the platform")

    # The other assignments' grades are as old as the list, and would overwrite newer ones.
    stale = [it for it in headings if ASSIGNMENT.fullmatch(it) and it not in chosen.values()]
    fresh, table = course.folder / ".upload.csv", course.folder / "upload.csv"
    with fresh.open("w", encoding="utf-8-sig", newline="") as file:
        writer = csv.writer(file, delimiter=sheet.delimiter)
        for row in [headings, *(row for _, row in rows)]:
            writer.writerow(harmless(cell) for heading, cell in zip(headings, row, strict=True) if heading not in stale)
    publish(fresh, table)
    print(f"The file for the platform is {table}, with the grades under {', '.join(map(repr, chosen.values()))}.")
    if stale:
        print(f"It leaves out other assignments, such as {stale[0]!r}. To fill one, add --column SET=HEADING.")
