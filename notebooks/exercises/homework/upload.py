"""Writes the files that the learning platform imports.

An importer takes a blank cell for "erase this grade", and any other cell for the new value. So a file has only grades
that we have computed, beside the columns that identify their students.
"""

import csv
import io
import itertools
import re
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from . import Refusal
from .course import Course
from .export import as_text
from .ledger import STORED, Ledger, plain_grade
from .report import Report, printable
from .roster import ClassList, Student, is_canvas
from .sets import SETS
from .sheet import Sheet

UPLOAD = "upload.csv"
Grades = dict[str, dict[str, float]]  # by set and student


def uploads(course: Course) -> list[Path]:
    """The files of the latest run."""
    names = [UPLOAD, *(f"upload-{it.name}.csv" for it in sorted(course.folder.glob("instances/*")))]
    return [course.folder / it for it in names if (course.folder / it).exists()]


def retire(table: Path) -> None:
    names = (table.with_name(f"upload-{number}.csv") for number in itertools.count(1))
    kept = table.rename(next(it for it in names if not it.exists()))
    print(f"The earlier {table.name} is now {kept}. It is out of date, so do not import it.")


def observe(ledger: Ledger, sheet: Sheet) -> None:
    """A later list may lack a student or a column, so the ledger remembers what this one shows."""
    for name in dict.fromkeys([*SETS, *sheet.columns]):
        for student, cells in sheet.cells(name).items():
            ledger.record(name, student).observe(next(filter(None, map(plain_grade, cells)), ""))


def open_ledger(course: Course, sheet: Sheet) -> Ledger:
    if (course.folder / STORED).exists() or not uploads(course):
        ledger = Ledger.of(course)
    else:
        # A program that kept no ledger has written upload.csv, with blank cells.
        ledger = Ledger.from_tables(course)
        ledger.save(course)
        retire(course.folder / UPLOAD)
    observe(ledger, sheet)
    return ledger


def take_list(course: Course, table: ClassList, folders: dict[Student, str]) -> None:
    """Makes a list the latest one. It may show an excusal that the files of an earlier run would overwrite."""
    before, sheet = Sheet.of(course), Sheet.of(course)
    ledger = open_ledger(course, before)
    sheet.take(table, folders)
    observe(ledger, sheet)

    is_changed = (sheet.headings, list(map(list, sheet.rows))) != (before.headings, list(map(list, before.rows)))
    if is_changed and (outdated := uploads(course)):
        for it in outdated:
            retire(it)
        print(f"Repeat `grade` to get an {UPLOAD} that is checked against this list.")
    ledger.save(course)
    sheet.save(course)


@contextmanager
def renewing_upload(course: Course, overwrites: list[str]) -> Iterator[None]:
    """Surrounds a run of `grade`: applies --overwrite, and warns if the run leaves an earlier file in place."""
    ledger = open_ledger(course, Sheet.of(course))
    for choice in overwrites:
        name, _, student = choice.partition("=")
        if not (record := ledger.record(name, student)).listed:
            raise Refusal(
                f"--overwrite {choice!r} names no grade: copy SET=STUDENT from the list at the end of `grade`"
            )
        record.claim(record.listed)
    ledger.save(course)

    earlier = {it: it.stat().st_mtime_ns for it in uploads(course)}
    try:
        yield
    finally:
        if earlier and earlier == {it: it.stat().st_mtime_ns for it in uploads(course)}:
            print(f"{course.folder / UPLOAD} is from an earlier run: repeat `grade` before you import it.")


def choose_worksheet(sheet: Sheet, names: list[str], report: Report) -> None:
    """Moodle's worksheet belongs to one assignment, and does not say to which."""
    if not (column := sheet.worksheet_column()):
        return
    if len(names) == 1 and column not in sheet.columns.values():
        sheet.columns[names[0]] = column
    for name in (it for it in names if sheet.heading(it) != column):
        cure = f"give `new` the worksheet of {name}, or add --column '{name}={column}' if you have done so"
        report.note(name, "", f"Moodle imports only the column {column!r} of a worksheet: {cure}")


def grades_to_write(ledger: Ledger, name: str, computed: dict[str, float], report: Report) -> dict[str, float]:
    """Leaves out what the platform has already, and lists what somebody else has entered there."""
    grades = {}
    for student in dict.fromkeys([*computed, *ledger.sets.get(name, {})]):
        record, points = ledger.record(name, student), computed.get(student)
        if points is not None and record.has_arrived(plain_grade(points)):
            continue
        if record.is_protected:
            kept = f"the class list has {record.listed!r}, which Pillars did not write, so {UPLOAD} leaves it alone"
            cure = "" if points is None else f"; to replace it by {points:g}, add --overwrite {name}={student}"
            report.note(name, student, kept + cure)
        elif points is not None:
            record.claim(plain_grade(points))
            grades[student] = points
    return grades


def divide(grades: Grades) -> dict[str, Grades]:
    """Tables without gaps, by their files' names: one for the students with a grade in every set, and one for the rest
    of each set."""
    filled = {name: each for name, each in grades.items() if each}
    common = {student for each in filled.values() for student in each if all(student in it for it in filled.values())}
    tables = {}
    if common or not filled:
        tables[UPLOAD] = {name: {it: each[it] for it in common} for name, each in (filled or grades).items()}
    for name, each in filled.items():
        if rest := {student: it for student, it in each.items() if student not in common}:
            tables[f"upload-{name}.csv" if tables else UPLOAD] = {name: rest}
    return tables


def harmless(cell: str) -> object:
    """Moodle writes a lone hyphen for no value. Neither that nor a number is a formula."""
    return cell if re.fullmatch(r"-[\d.,]*", cell) else as_text(cell)


def table_text(sheet: Sheet, rows: dict[str, list[str]], grades: Grades, most: dict[str, float]) -> str:
    """`rows` has each student's row in the form of the class list."""
    headings = {name: sheet.heading(name) for name in grades}
    keys = sheet.key_columns()
    lines = [[*(sheet.headings[at] for at in keys), *headings.values()]]

    # Canvas imports this row too, so it has the points only of an assignment that Canvas is to create.
    scales = ["" if heading in sheet.headings else sheet.number(most[name]) for name, heading in headings.items()]
    if is_canvas(sheet.headings) and any(scales):
        lines.append(["Points Possible", *[""] * (len(keys) - 1), *scales])

    for student, row in rows.items():
        if all(student in it for it in grades.values()):
            lines.append([*(row[at] for at in keys), *(sheet.number(it[student]) for it in grades.values())])
    text = io.StringIO()
    csv.writer(text, delimiter=sheet.delimiter).writerows(map(harmless, it) for it in lines)
    return text.getvalue()


def publish_uploads(course: Course, texts: dict[str, str]) -> None:
    contents = {name: it.encode("utf-8-sig") for name, it in texts.items()}
    for table in uploads(course):
        if table.read_bytes() != contents.get(table.name):
            retire(table)
    for name, content in contents.items():
        fresh = course.folder / f".{name}"
        fresh.write_bytes(content)
        fresh.replace(course.folder / name)


def explain(course: Course, sheet: Sheet, tables: dict[str, Grades]) -> None:
    if not any(tables[UPLOAD].values()):
        print(f"There is nothing to import: {course.folder / UPLOAD} has no grades.")
        return
    for file, grades in tables.items():
        headings = printable(", ".join(repr(sheet.heading(it)) for it in grades))
        start = "The file for the platform is" if file == UPLOAD else "Also import"
        print(f"{start} {course.folder / file}, with the grades under {headings}.")

    print(
        "Pillars knows the platform's grades only from the class list. If you have excused a student or entered a "
        "grade since that export, export the list again, give it to `new`, and repeat `grade` before you import."
    )
    if sheet.worksheet_column():
        print(
            "Moodle skips a row of a worksheet if its grade has changed since the download, also by an earlier import."
        )
    for name in dict.fromkeys(name for grades in tables.values() for name in grades):
        if sheet.heading(name) not in sheet.headings:
            print(f"{name} gets a new column. If the platform has one for it already, add --column '{name}=HEADING'.")


def write_upload(course: Course, most: dict[str, float], points: dict[tuple[str, str], float], report: Report) -> None:
    """`most` has the sets of this run, with their most points."""
    sheet = Sheet.of(course)
    choose_worksheet(sheet, list(most), report)
    ledger = open_ledger(course, sheet)

    grades = {}
    for name, highest in most.items():
        computed = {student: it for (of, student), it in points.items() if of == name}
        grades[name], heading = grades_to_write(ledger, name, computed, report), sheet.heading(name)
        for scale in (it for it in sheet.scales(heading) if float(it.replace(",", ".")) != highest):
            report.note(name, "", f"the column {heading!r} is out of {scale}: set it to {highest:g} on the platform")

    listed = {student: row for student, row in sheet.rows if student}
    rows = dict(listed)
    for student, forms in course.people().items():
        if student not in listed and any(student in it for it in grades.values()):
            rows[student] = sheet.row_for(forms[-1])
            if listed:
                report.note("", student, f"is not in the class list: check the row that was added to {UPLOAD}")

    # The ledger comes first: a grade that it lacked would later pass for somebody else's.
    tables = divide(grades)
    ledger.save(course)
    sheet.save(course)
    publish_uploads(course, {file: table_text(sheet, rows, it, most) for file, it in tables.items()})
    explain(course, sheet, tables)
