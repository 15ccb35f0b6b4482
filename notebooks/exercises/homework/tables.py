"""Writes the files that the learning platform imports.

An importer takes a blank cell for "erase this grade", and any other cell for the new value. So a table has the grades
of one set, beside the columns that identify their students, and no row for anybody else.
"""

import csv
import io
import itertools
import os
import re
import time

from . import made
from .course import Course
from .export import as_text
from .ledger import Ledger, Table
from .report import printable
from .roster import is_canvas
from .sheet import Sheet

UPLOAD = "upload.csv"
OUTDATED_ROWS = (
    "Moodle skips a row of a worksheet if its grade is newer than the download. If Moodle is not in English, it may "
    'take every row for outdated: then tick "Allow updating records that have been modified more recently in Moodle '
    'than in the spreadsheet".'
)


def add(course: Course, ledger: Ledger, name: str, most: float, points: dict[str, float]) -> None:
    numbers = itertools.count(ledger.last_number + 1)
    ledger.last_number = next(it for it in numbers if not os.path.lexists(course.folder / numbered(it)))
    ledger.tables.append(Table(name, most, points, time.strftime("%Y-%m-%d %H:%M"), ledger.last_number))


def forget_missing(course: Course, ledger: Ledger) -> None:
    """The lecturer may have put a table away after its import, so it must not come back."""
    ledger.tables = [it for it in ledger.tables if not it.file or (course.folder / it.file).is_file()]


def retire_earlier(course: Course) -> None:
    names = [UPLOAD, *(f"upload-{it.name}.csv" for it in sorted(course.folder.glob("instances/*")))]
    for path in filter(os.path.lexists, (course.folder / it for it in names)):
        kept = made.set_aside(path)
        print(
            f"{path} is from an earlier version and may repeat old grades, so do not import it. It is now {kept.name}."
        )


def publish(course: Course, ledger: Ledger, sheet: Sheet) -> None:
    """Brings the files up to date with the ledger. Those of the latest run with new grades have no number."""
    for table in [it for it in ledger.tables if not it.points]:
        if table.file:
            made.remove(course, course.folder / table.file)
            print(f"{table.file} is removed, because none of its grades is left to import.")
        ledger.tables.remove(table)

    fresh = [it for it in ledger.tables if not it.file]
    for table in ledger.tables:
        if fresh and table.file not in ("", numbered(table.number)):
            made.rename(course, course.folder / table.file, course.folder / numbered(table.number))
            print(f"The earlier {table.file} is now {numbered(table.number)}.")
            table.file = numbered(table.number)
            ledger.save(course)

        # A list without the set's column, such as another week's worksheet, has the wrong rows for this table.
        if not table.file or sheet.candidates(table.name):
            names = UPLOAD, f"upload-{table.name}.csv", numbered(table.number)
            used = {it.file for it in ledger.tables}
            table.file = table.file or next(it for it in names if it not in used)
            made.put(course, course.folder / table.file, text_of(course, table, sheet).encode("utf-8-sig"))
    ledger.save(course)


def explain(course: Course, ledger: Ledger, sheet: Sheet, last_number: int) -> None:
    """The tables after `last_number` are those of this run."""
    fresh = [it for it in ledger.tables if it.number > last_number]
    if not fresh:
        print("There are no new grades for the platform, so no new table was written.")
    if not ledger.tables:
        return

    print("Import each of these tables once, in this order. Skip those that you have imported already.")
    for table in ledger.tables:
        age, heading = "new" if table in fresh else f"from {table.time}", printable(repr(sheet.heading(table.name)))
        grades = f"{len(table.points)} grade{'s' * (len(table.points) > 1)} of {table.name}"
        print(f"  {course.folder / table.file} ({age}): {grades}" + f", under {heading}" * (table in fresh))

    if fresh:
        print(
            "If you have excused or graded one of the new rows' students on the platform since you exported the class "
            "list, export it again and give it to `new` before you import. That removes such rows."
        )
    if sheet.worksheet_column():
        print(OUTDATED_ROWS)
    for name in (it.name for it in fresh if sheet.heading(it.name) not in sheet.headings):
        print(f"{name} gets a new column. If the platform has one for it already, add --column '{name}=HEADING'.")


def text_of(course: Course, table: Table, sheet: Sheet) -> str:
    heading, keys = sheet.heading(table.name), sheet.key_columns()
    lines = [[*(sheet.headings[at] for at in keys), heading]]

    # Canvas imports this row too, so it is there only for an assignment that Canvas is to create.
    if is_canvas(sheet.headings) and heading not in sheet.headings:
        lines.append(["Points Possible", *[""] * (len(keys) - 1), sheet.number(table.most)])

    rows = {student: row for student, row in sheet.rows if student}
    rows |= {student: sheet.row_for(forms[-1]) for student, forms in course.people().items() if student not in rows}
    for student in (it for it in rows if it in table.points):
        lines.append([*(rows[student][at] for at in keys), sheet.number(table.points[student])])

    text = io.StringIO()
    csv.writer(text, delimiter=sheet.delimiter).writerows(map(harmless, it) for it in lines)
    return text.getvalue()


def harmless(cell: str) -> object:
    """Moodle writes a lone hyphen for no value. Neither that nor a number is a formula."""
    return cell if re.fullmatch(r"-[\d.,]*", cell) else as_text(cell)


def numbered(number: int) -> str:
    return f"upload-{number}.csv"
