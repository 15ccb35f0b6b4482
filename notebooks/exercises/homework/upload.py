"""Decides which grades go to the learning platform.

An import overwrites whatever the lecturer has entered there. So each grade goes into one table, once, and that table
is kept until a class list shows that it is no longer needed. A student gets a second row for a set only on request.
"""

from collections.abc import Collection
from dataclasses import dataclass

from . import Refusal, tables
from .course import Course
from .ledger import Ledger, plain_grade
from .report import Report
from .roster import ClassList, Student
from .sets import SETS
from .sheet import Sheet

Points = dict[tuple[str, str], float]  # by set and student
NEWER_LIST = "export the gradebook again and give it to `new`"


@dataclass(frozen=True)
class Requests:
    """The grades that the lecturer wants in a table although they may replace something."""

    overwrite: Collection[str] = ()  # as SET=STUDENT
    repeat: Collection[str] = ()  # sets

    def check(self, course: Course, names: list[str]) -> None:
        ledger = Ledger.of(course)
        for choice in self.overwrite:
            name, _, student = choice.partition("=")
            record = ledger.record(name, student)
            if name not in names or not (record.listed or record.written):
                cure = "copy SET=STUDENT from the list at the end of `grade`"
                raise Refusal(f"--overwrite {choice!r} names no grade of {', '.join(names)}: {cure}")
        for name in (it for it in self.repeat if it not in names):
            raise Refusal(f"--repeat {name!r} names no set of this run: choose from {', '.join(names)}")


def take_list(course: Course, table: ClassList, folders: dict[Student, str], points: Points, saved: int) -> None:
    """Makes a list the latest one. `points` has the present grades, and `saved` the time of the list's file."""
    sheet = Sheet.of(course)
    ledger = open_ledger(course, sheet)
    sheet.take(table, folders)
    observe(ledger, sheet)

    # A list that still shows our grade clears the way for a change that has been made already. It says nothing about
    # a later change, before which the lecturer may have entered something. Nor does a file that we have seen before.
    present = set(folders.values()) if sheet.headings == table.headings and saved not in ledger.lists else set()
    ledger.lists = sorted({*ledger.lists, saved})
    for name, each in ledger.sets.items():
        for student in present & sheet.cells(name).keys() & each.keys():
            record, now = each[student], plain_grade(points.get((name, student), ""))
            record.cleared = now if record.listed == record.written != now else ""

    ledger.save(course)
    sheet.save(course)
    tables.publish(course, ledger, sheet)


def write_upload(course: Course, most: dict[str, float], points: Points, report: Report, asked: Requests) -> None:
    """`most` has the sets of this run, with their most points."""
    sheet = Sheet.of(course)
    choose_worksheet(sheet, list(most), report)
    ledger = open_ledger(course, sheet)
    listed, last_number = {student for student, _ in sheet.rows if student}, ledger.last_number

    for name, highest in most.items():
        computed = {student: it for (of, student), it in points.items() if of == name}
        if grades := grades_to_write(ledger, name, computed, report, asked):
            tables.add(course, ledger, name, highest, grades)
        for student in (it for it in grades if listed and it not in listed):
            report.note(name, student, "is not in the class list: check the row that was added to the table")
        heading = sheet.heading(name)
        for scale in (it for it in sheet.scales(heading) if float(it.replace(",", ".")) != highest):
            report.note(name, "", f"the column {heading!r} is out of {scale}: set it to {highest:g} on the platform")

    # The ledger comes first: a grade that it lacked would be written a second time.
    ledger.save(course)
    sheet.save(course)
    tables.publish(course, ledger, sheet)
    tables.explain(course, ledger, sheet, last_number)


def grades_to_write(
    ledger: Ledger, name: str, computed: dict[str, float], report: Report, asked: Requests
) -> dict[str, float]:
    """Chooses the rows of a set's new table, and lists each other grade that the platform may lack."""
    grades, lost = {}, []
    for student in dict.fromkeys([*computed, *ledger.sets.get(name, {})]):
        record, grade = ledger.record(name, student), plain_grade(computed.get(student, ""))
        is_cleared, record.cleared = record.cleared == grade, ""
        overwrite = f"{name}={student}"

        if grade and overwrite in asked.overwrite:
            grades[student] = computed[student]
        elif grade and record.has_arrived(grade):
            continue
        elif record.is_protected:
            kept = f"the class list has {record.listed!r}, which Pillars did not write, so no table replaces it"
            report.note(
                name, student, kept + (f"; to replace it by {grade}, add --overwrite {overwrite}" * bool(grade))
            )
        elif not grade:
            continue
        elif not record.written or is_cleared or name in asked.repeat:
            grades[student] = computed[student]
        elif grade != record.written:
            change = f"changed from {record.written} to {grade}, which could overwrite an entry on the platform"
            report.note(name, student, f"{change}: {NEWER_LIST}, or add --overwrite {overwrite}")
        elif record.listed != grade and not ledger.is_in_table(name, student):
            lost.append(student)

    if lost:
        gone = f"the grades of {', '.join(lost)} were written before, but are in no table and not in the class list"
        report.note(name, "", f"{gone}: {NEWER_LIST}, and if they are still missing, add --repeat {name}")
    for student, points in grades.items():
        ledger.record(name, student).write(plain_grade(points))
        ledger.withdraw(name, student)
    return grades


def open_ledger(course: Course, sheet: Sheet) -> Ledger:
    ledger = Ledger.of(course)
    if ledger.has_earlier_tables:
        ledger.save(course)
        tables.retire_earlier(course)
    tables.forget_missing(course, ledger)
    observe(ledger, sheet)
    return ledger


def observe(ledger: Ledger, sheet: Sheet) -> None:
    """A later list may lack a student or a column, so the ledger remembers what this one shows."""
    for name in dict.fromkeys([*SETS, *ledger.sets, *sheet.columns]):
        for student, cells in sheet.cells(name).items():
            if ledger.record(name, student).observe(next(filter(None, map(plain_grade, cells)), "")):
                ledger.withdraw(name, student)


def choose_worksheet(sheet: Sheet, names: list[str], report: Report) -> None:
    """Moodle's worksheet belongs to one assignment, and does not say to which."""
    if not (column := sheet.worksheet_column()):
        return
    if len(names) == 1 and column not in sheet.columns.values():
        sheet.columns[names[0]] = column
    for name in (it for it in names if sheet.heading(it) != column):
        cure = f"give `new` the worksheet of {name}, or add --column '{name}={column}' if you have done so"
        report.note(name, "", f"Moodle imports only the column {column!r} of a worksheet: {cure}")
