"""Reads a class list, as a spreadsheet or a learning platform saves it, or as somebody types it."""

import codecs
import csv
import io
import re
import unicodedata
from dataclasses import dataclass, field, replace
from pathlib import Path

from . import Refusal

# The headings of each column, without accents, spaces and punctuation. The first that is present counts.
HEADINGS = {
    "id": "studentid studentnumber studentno idnumber matriculationnumber matrikelnummer id username login userid "
    "numerodidentification numerodeid codiceidentificativo",
    "email": "email emailaddress emailadresse mail adressedecourriel courriel direcciondecorreo indirizzoemail",
    "first": "firstname givenname forename first vorname prenom nombre nome",
    "last": "lastname surname familyname last nachname fullname studentname name names student students nom "
    "nomdefamille nomcomplet vollstandigername apellidos apellido cognome",
    "login": "username sisloginid loginid login benutzername anmeldename nomdutilisateur",
    "number": "sisuserid idnummer",
}
# What Canvas calls the account behind its student view.
TEST_STUDENT = ("student-test", "test-student")
Row = tuple[int, list[str]]


@dataclass(frozen=True)
class Student:
    """A name that is not divided into two columns is all in `last`."""

    last: str = ""
    first: str = ""
    id: str = ""
    email: str = ""
    login: str = ""
    number: str = ""  # a second ID

    @property
    def name(self) -> str:
        return f"{self.first} {self.last}".strip()

    @property
    def key(self) -> str:
        """What tells this student from all others, and determines the tasks."""
        return (self.id or self.email or self.name).casefold().replace("’", "'")


@dataclass
class ClassList:
    """The students of a list, and what it takes to write the list again. A list of plain names has no headings."""

    students: list[tuple[int, Student]]  # with their lines
    headings: list[str] = field(default_factory=list)
    rows: dict[int, list[str]] = field(default_factory=dict)  # by line; also those that are no students
    delimiter: str = ","


def slug(text: str) -> str:
    """Letters without accents, digits and hyphens: harmless in a path, a command and a page."""
    plain = "".join(it for it in unicodedata.normalize("NFKD", text).casefold() if not "\u0300" <= it <= "\u036f")
    return "-".join(re.findall(r"[^\W_]+", unicodedata.normalize("NFC", plain)[:50]))


def tidy(text: str) -> str:
    return " ".join(unicodedata.normalize("NFC", re.sub("[\ufeff\u200b\x1a]", "", text)).split())


def decoded(path: Path, encoding: str | None) -> str:
    if not path.is_file():
        raise Refusal(f"there is no file {path}: name the class list after the folder of the course")
    data = path.read_bytes()
    is_wide = data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    for attempt in [encoding] if encoding else ["utf-16"] if is_wide else ["utf-8-sig", "cp1252"]:
        try:
            text = data.decode(attempt)
        except UnicodeError:
            continue
        except LookupError:
            raise Refusal(f"there is no encoding {attempt!r}: name one such as cp1250 or mac-roman") from None
        if not re.search("[\x00-\x08\x1b]", text):
            if attempt == "cp1252" and not encoding:
                print(f"{path} is not UTF-8 and was read as cp1252; if accents are wrong, use --encoding.")
            return text
    raise Refusal(f"{path} is not text in a known encoding: save it as CSV in UTF-8")


def rows_of(text: str, delimiter: str) -> list[Row]:
    """The rows that are neither empty nor comments, with the numbers of their lines."""
    reader = csv.reader(io.StringIO(text, newline=None), delimiter=delimiter, skipinitialspace=True)
    rows = [(reader.line_num, row) for row in reader]
    return [(line, row) for line, row in rows if tidy("".join(row)) and not row[0].startswith("# ")]


def columns_of(row: list[str]) -> dict[str, int]:
    words = [slug(cell).replace("-", "") for cell in row]
    found = {kind: [it for it in known.split() if it in words] for kind, known in HEADINGS.items()}
    # Beside a surname, "Name" is the first name.
    if "name" in words and {"lastname", "surname", "familyname"} & set(words):
        found["first"].append("name")
    return {kind: words.index(headings[0]) for kind, headings in found.items() if headings}


def is_canvas(headings: list[str]) -> bool:
    words = set(map(slug, headings))
    return {"student", "id", "section"} <= words or ("id" in words and bool({"sis-user-id", "sis-login-id"} & words))


def identified(path: Path, students: list[tuple[int, Student]]) -> list[tuple[int, Student]]:
    """Lets another key stand in for a missing ID, unless the names identify everybody."""
    if not any(it.id or it.email for _, it in students) and len({it.key for _, it in students}) == len(students):
        return students
    students = [(line, it if it.id or it.email else replace(it, id=it.number or it.login)) for line, it in students]
    lacking = [line for line, it in students if not (it.id or it.email)]
    if 0 < len(lacking) < len(students):
        raise Refusal(f"line {lacking[0]} of {path} has neither an ID nor an email: add one, or delete the line")
    return students


def from_table(path: Path, rows: list[Row], delimiter: str) -> ClassList:
    (top, headings), *body = rows
    columns, table = columns_of(headings), ClassList([], headings, {}, delimiter)
    if list(columns) == ["first"] and len(list(filter(tidy, headings))) > 1:
        raise Refusal(f"line {top} of {path} has no known heading but the first name's: add Last name, ID or Email")

    for line, row in body:
        if row == headings:
            continue
        if len(headings) == 1:
            row = [", ".join(row)]
        fields = {kind: row[at] for kind, at in columns.items() if at < len(row)}
        if tidy("".join(row[len(headings) :])) or any("\n" in it.strip() for it in fields.values()):
            raise Refusal(f"line {line} of {path} does not fit the headings: check its separators and quotation marks")
        # A spreadsheet may have taken an ID for a number.
        student = Student(**{kind: re.sub(r"^(\d+)[.,]0+$", r"\1", tidy(text)) for kind, text in fields.items()})
        if re.fullmatch(r"\d[.,]\d+E\+\d+", student.id, re.IGNORECASE):
            raise Refusal(f"line {line} of {path} has the rounded ID {student.id}: export the list again")
        table.rows[line] = (row + [""] * len(headings))[: len(headings)]

        if is_canvas(headings) and not student.id and slug(student.name) in ("", "points-possible"):
            continue
        is_test = is_canvas(headings) and slug(student.name) in TEST_STUDENT and not student.number
        if is_test or student.login.endswith("_previewuser"):
            print(f"Line {line} of {path} is the platform's test student, and is left out.")
            continue
        if "last" in columns and not student.name:
            raise Refusal(f"line {line} of {path} has no name: add it, or delete the line")
        table.students.append((line, student))

    table.students = identified(path, table.students)
    return table


def from_lines(path: Path, text: str) -> list[tuple[int, Student]]:
    students = []
    for line, written in enumerate(text.splitlines(), 1):
        name = written.strip(" \t,;")
        if name.startswith("# ") or not tidy(name):
            continue
        if re.search(r"[;\t|]|,.*[,\d@]|[\d@].*,", name):
            raise Refusal(f"line {line} of {path} has several columns: put headings such as Name, ID, Email above them")
        students.append((line, Student(tidy(re.sub(r'^"([^"]*)"$', r"\1", name)))))
    return students


def listed(path: Path, text: str) -> ClassList:
    try:
        tables = {delimiter: rows_of(text, delimiter) for delimiter in ",;\t|"}
    except csv.Error as error:
        raise Refusal(f"cannot read {path} ({error}): save it as CSV in UTF-8") from None
    # A title may stand above the headings. The right separator and row show the most known headings.
    starts = [(rows[start:], it) for it, rows in tables.items() for start in range(min(len(rows), 10))]
    best, delimiter = max(starts, key=lambda it: len(set(columns_of(it[0][0][1]).values())), default=([], ","))
    if not best or not columns_of(best[0][1]):
        return ClassList(from_lines(path, text))
    if best[0][0] > 1:
        print(f"The headings of {path} are in line {best[0][0]}; what is above them is left out.")
    return from_table(path, best, delimiter)


def read_table(path: Path, encoding: str | None = None) -> ClassList:
    table = listed(path, decoded(path, encoding))
    found: dict[str, tuple[int, Student]] = {}
    for line, student in table.students:
        if not slug(student.key):
            raise Refusal(f"line {line} of {path} names nobody: add the student, or delete the line")
        earlier, same = found.setdefault(student.key, (line, student))
        if earlier == line:
            continue
        if same != student or not (student.id or student.email):
            raise Refusal(
                f"lines {earlier} and {line} of {path} both have {student.key!r}: "
                "delete one, or give the two students different values in a column ID"
            )
        print(f"Line {line} of {path} repeats line {earlier}, and is left out.")
        del table.rows[line]
    if not found:
        raise Refusal(f"{path} has no students: write a name on each line")
    return replace(table, students=list(found.values()))


def read(path: Path, encoding: str | None = None) -> list[Student]:
    return [student for _, student in read_table(path, encoding).students]
