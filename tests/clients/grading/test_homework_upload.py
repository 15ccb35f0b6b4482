"""Importing what `grade` writes changes only our own grades on the platform."""

import csv
import io
import json
import random
import re
from contextlib import redirect_stdout
from pathlib import Path

import pytest
from test_homework_lists import choose, enrol

# isort: split
from homework import Refusal
from homework.course import Course
from homework.report import Report
from homework.upload import Requests, write_upload

NAMES = ("hw-queues", "hw-cap")
# The headings and a row of each platform's export, and the headings of the file that goes back.
FORMS = {
    "Canvas": (
        "Student,ID,SIS User ID,SIS Login ID,Integration ID,Section,Notes,hw-queues (1),hw-cap (2),Override Score",
        "Kim {0},{0},s{0},k{0},,A,ill,{1},{2},80",
        "Student,ID,SIS User ID,SIS Login ID,Integration ID,Section,hw-queues (1)",
    ),
    "Moodle": (
        (
            "First name,Last name,ID number,hw-queues (Real),hw-queues (Feedback),hw-cap (Real),"
            "Last downloaded from this course"
        ),
        "Min,Kim {0},{0},{1},Good,{2},1799050000",
        "First name,Last name,ID number,hw-queues (Real)",
    ),
    "Blackboard": (
        (
            "Apellidos,Nombre,Nombre de usuario,Student ID,Last Access,"
            "hw-queues [Total Pts: 12] |1,hw-cap [Total Pts: 12] |2"
        ),
        "Kim {0},Min,k{0},{0},today,{1},{2}",
        "Apellidos,Nombre,Nombre de usuario,Student ID,hw-queues [Total Pts: 12] |1",
    ),
}
WORKSHEET = """Identifier,Full name,Email address,Status,Grade,Maximum grade,Last modified (grade),Feedback comments
Participant {0}1,Ada,ada@x.org,Submitted,,12.00,-,
Participant {0}2,Ben,ben@x.org,Submitted,10.00,12.00,"Monday, 4 January 2027, 9:00 AM",Oral exam
"""
Grades = dict[tuple[str, str], str]


class Platform:
    """A gradebook that takes every cell of a file at its word, as the real ones do, and its lecturer."""

    def __init__(self, folder: Path, grades: Grades | None = None, form: str = "Canvas") -> None:
        self.course, self.grades, self.form = Course(folder), dict(grades or {}), form
        self.points: dict[tuple[str, str], float] = {}  # in the course's own gradebook
        self.waiting: list[str] = []  # the tables that she has not imported, by their present names
        for name in NAMES:
            (folder / "instances" / name).mkdir(parents=True)
        self.export()

    def listing(self, students: str = "123") -> str:
        headings, row, _ = FORMS[self.form]
        rows = [row.format(it, *(self.grades.get((name, it), "") for name in NAMES)) for it in students]
        return "\n".join([headings, *rows])

    def export(self, students: str = "123", listing: str = "") -> None:
        with redirect_stdout(said := io.StringIO()):
            enrol(self.course.folder, listing or self.listing(students), points=self.points)
        self.reads(said.getvalue())

    def grade(self, points: dict[tuple[str, str], float], *overwrite: str, repeat: tuple[str, ...] = ()) -> str:
        report, asked = Report(), Requests(overwrite, repeat)
        asked.check(self.course, list(NAMES))
        self.points |= points
        with redirect_stdout(said := io.StringIO()):
            write_upload(self.course, {name: 12 for name, _ in points}, points, report, asked)
        self.reads(said.getvalue())
        return said.getvalue() + str(report)

    def reads(self, said: str) -> None:
        """She knows the tables only from what the commands print."""
        for line in said.splitlines():
            if found := re.fullmatch(r"The earlier (\S+) is now (\S+)\.", line):
                self.waiting = [found[2] if it == found[1] else it for it in self.waiting]
            elif found := re.match(r"(\S+) is removed", line):
                self.waiting = [it for it in self.waiting if it != found[1]]
            elif found := re.search(r"/(upload[\w-]*\.csv) \(new\)", line):
                self.waiting.append(found[1])

    def imports(self, count: int | None = None) -> Grades:
        """Imports the waiting tables once, in order, and returns their cells."""
        cells = {}
        for file in self.waiting[:count]:
            self.waiting.remove(file)
            for row in csv.DictReader(lines(self.course.folder / file)):
                student = row.get("ID") or row.get("ID number") or row["Student ID"]
                cells |= {(heading.split()[0], student): it for heading, it in row.items() if "hw-" in heading}
        self.grades |= {key: f"{float(it):.2f}" for key, it in cells.items()}
        return cells


def lines(file: Path) -> list[str]:
    return file.read_text("utf-8-sig").splitlines()


ONE, TWO, THREE = (("hw-queues", it) for it in "123")


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize("entered", ["EX", "10.00", "0.00", "B+", "Needs Grading(4.00)"])
def test_what_somebody_else_has_entered_is_listed_and_kept(tmp_path, form, entered):
    platform = Platform(tmp_path, {TWO: entered, THREE: entered}, form)
    said = platform.grade({ONE: 9, TWO: 8})
    assert platform.imports() == {ONE: "9"} and lines(tmp_path / "upload.csv")[0] == FORMS[form][2]
    assert "2: the class list has" in said and "3: the class list has" in said
    assert said.count("--overwrite") == 1 and "by 8, add --overwrite hw-queues=2" in said


@pytest.mark.parametrize("empty", ["-", "Needs Grading", "In Progress", " "])
def test_a_cell_without_a_grade_is_filled(tmp_path, empty):
    platform = Platform(tmp_path, {ONE: empty})
    assert "Nothing needs a look" in platform.grade({ONE: 0}) and platform.imports() == {ONE: "0"}


def test_an_excusal_is_overwritten_only_on_request(tmp_path):
    platform = Platform(tmp_path, {ONE: "EX", TWO: "EX"})
    with pytest.raises(Refusal, match="names no grade"):
        platform.grade({ONE: 9}, "hw-queues=3")
    platform.grade({ONE: 9, TWO: 9}, "hw-queues=1")
    platform.grade({ONE: 9, TWO: 9})
    assert platform.imports() == {ONE: "9"}

    platform.export()
    platform.grades[ONE] = "EX"
    platform.export()
    platform.grade({ONE: 9})
    assert platform.imports() == {}


def test_a_latecomers_table_repeats_nobody_and_the_earlier_table_stays(tmp_path):
    platform = Platform(tmp_path)
    platform.grade({ONE: 9})
    first = lines(tmp_path / "upload.csv")
    assert "no new table" in platform.grade({ONE: 9}) and lines(tmp_path / "upload.csv") == first

    said = platform.grade({ONE: 9, TWO: 8, ("hw-cap", "1"): 7})
    assert re.findall(r"/([^/ ]+) \((new|from)", said) == [
        ("upload-1.csv", "from"),
        ("upload.csv", "new"),
        ("upload-hw-cap.csv", "new"),
    ]
    assert lines(tmp_path / "upload-1.csv") == first
    assert [platform.imports(1) for _ in range(3)] == [{ONE: "9"}, {TWO: "8"}, {("hw-cap", "1"): "7"}]


def test_an_old_list_with_a_latecomer_repeats_nothing(tmp_path):
    platform = Platform(tmp_path)
    old = platform.listing("1234")
    platform.grade({ONE: 9})
    platform.imports()
    platform.export(listing=old)
    platform.grade({ONE: 9, ("hw-queues", "4"): 5})
    assert platform.imports() == {("hw-queues", "4"): "5"}


def test_a_changed_grade_waits_for_a_list_that_is_newer_than_the_change(tmp_path):
    platform = Platform(tmp_path)
    platform.grade({ONE: 9, TWO: 9, THREE: 9})
    platform.imports()
    platform.export()
    platform.grades[TWO] = "9.50"
    said = platform.grade({ONE: 11, TWO: 11, THREE: 9})
    assert said.count("changed from 9 to 11") == 2 and platform.imports() == {}

    platform.export()
    assert "'9.5'" in platform.grade({ONE: 11, TWO: 11, THREE: 9})
    assert platform.imports() == {ONE: "11"}

    # The list still has 9, but the platform has not.
    assert "changed from 11 to 9" in platform.grade({ONE: 9})
    platform.grade({ONE: 9}, "hw-queues=1")
    assert platform.imports() == {ONE: "9"}


def test_neither_a_list_of_latecomers_nor_a_file_that_was_given_before_clears_a_change(tmp_path):
    platform = Platform(tmp_path)
    platform.grade({ONE: 9})
    platform.imports()
    enrol(tmp_path, platform.listing(), saved=1)
    platform.grade({ONE: 11})
    enrol(tmp_path, platform.listing(), points=platform.points, saved=1)
    platform.export("4")
    assert "changed from" in platform.grade({ONE: 11}) and platform.imports() == {}


def test_a_newer_list_takes_rows_out_of_a_table_that_waits(tmp_path):
    platform = Platform(tmp_path)
    platform.grade({ONE: 9, TWO: 8})
    platform.grades[ONE] = "EX"
    platform.export()
    assert platform.imports() == {TWO: "8"}
    platform.export()
    assert list(tmp_path.glob("upload*.csv")) == []

    # The excusal was a mistake.
    del platform.grades[ONE]
    platform.export()
    assert "the grades of 1 were written before" in platform.grade({ONE: 9, TWO: 8})


def test_a_lost_table_comes_back_only_on_request(tmp_path):
    platform = Platform(tmp_path)
    platform.grade({ONE: 9, TWO: 8, THREE: 7})
    (tmp_path / platform.waiting.pop()).unlink()
    assert "--repeat hw-queues" in platform.grade(platform.points) and not (tmp_path / "upload.csv").exists()

    platform.grades = {ONE: "9.00", TWO: "EX"}
    platform.export()
    with pytest.raises(Refusal, match="names no set"):
        platform.grade(platform.points, repeat=("week1",))
    platform.grade(platform.points, repeat=("hw-queues",))
    assert platform.imports() == {THREE: "7"}


def test_an_edited_table_and_a_file_of_the_lecturer_are_not_replaced(tmp_path):
    platform = Platform(tmp_path)
    for name in ("upload.csv", "upload-1.csv"):
        (tmp_path / name).write_text("mine")
    platform.grade({ONE: 9, TWO: 8})
    (tmp_path / "upload.csv").write_text("with penalties")
    platform.grade({ONE: 9, TWO: 8})
    assert lines(tmp_path / "upload.csv") == ["with penalties"]

    platform.grades[ONE] = "EX"
    platform.export()
    kept = [lines(tmp_path / it) for it in ("upload-1.csv", "old-1-upload.csv", "old-2-upload.csv")]
    assert kept == [["mine"], ["mine"], ["with penalties"]] and platform.imports() == {TWO: "8"}


def test_the_ledger_of_version_0_6_opens_and_none_of_its_grades_is_repeated(tmp_path):
    platform = Platform(tmp_path, {TWO: "EX", THREE: "7.00"})
    records = {
        "1": {"listed": "", "ours": ["9"]},
        "2": {"listed": "EX", "ours": []},
        "3": {"listed": "7", "ours": ["7"]},
    }
    (tmp_path / "uploaded.json").write_text(json.dumps({"hw-queues": records}))
    (tmp_path / "upload.csv").write_text("earlier")

    said = platform.grade({ONE: 9, TWO: 8, THREE: 10, ("hw-cap", "1"): 5})
    assert platform.imports() == {("hw-cap", "1"): "5"} and lines(tmp_path / "old-1-upload.csv") == ["earlier"]
    assert all(it in said for it in ("grades of 1 were written before", "'EX'", "changed from 7 to 10"))
    platform.grade(platform.points, repeat=("hw-queues",))
    assert platform.imports() == {ONE: "9", THREE: "10"}


@pytest.mark.parametrize("has_column", [True, False])
def test_an_excusal_is_remembered_when_a_later_list_lacks_it(tmp_path, has_column):
    platform = Platform(tmp_path, {TWO: "EX"})
    if has_column:
        platform.export("13")
    else:
        enrol(tmp_path, "Name,ID\nKim 1,1\nKim 2,2")
    assert "'EX'" in platform.grade({ONE: 9, TWO: 9}) and platform.imports() == {ONE: "9"}


@pytest.mark.parametrize("seed", range(30))
def test_a_term_overwrites_no_entry_and_loses_no_grade(tmp_path, seed):
    """The lecturer marks, grades, imports, exports and edits in any order, and never uses an option."""
    chance, platform = random.Random(seed), Platform(tmp_path, form=list(FORMS)[seed % 3])
    cells, first_list = [(name, student) for name in NAMES for student in "123"], platform.listing()
    imported, by_hand = {}, {}

    def imports(count: int | None = None) -> None:
        for _ in platform.waiting[:count]:
            for cell, grade in platform.imports(1).items():
                assert cell not in by_hand and imported.get(cell) != grade
                imported[cell] = grade

    def grade(names: list[str]) -> str:
        return platform.grade({cell: it for cell, it in platform.points.items() if cell[0] in names})

    for _ in range(40):
        match chance.choice(["mark", "mark", "grade", "grade", "import", "import", "edit", "export", "old list"]):
            case "mark":
                platform.points[chance.choice(cells)] = chance.choice([0, 7.5, 9])
            case "grade":
                grade(chance.sample(NAMES, chance.randint(1, 2)))
            case "import":
                imports(chance.randint(1, 3))
            case "edit" if imported:
                cell = chance.choice(list(imported))
                platform.grades[cell] = by_hand[cell] = chance.choice(["EX", "10.00", ""])
            case "old list":
                platform.export(listing=first_list)
            case "export":
                # A list clears changes, so she imports those before she edits again.
                is_changed = any(f"{platform.points[cell]:g}" != it for cell, it in imported.items())
                platform.export()
                if is_changed:
                    grade(NAMES)
                    imports()

    for _ in range(2):
        grade(NAMES)
        imports()
        platform.export()
    assert platform.grades == {cell: f"{it:.2f}" for cell, it in platform.points.items()} | by_hand


def test_a_waiting_table_gets_a_chosen_column_and_keeps_its_own_worksheet(tmp_path):
    def grade(name: str) -> None:
        write_upload(course, {name: 12}, {(name, "ada"): 9}, Report(), Requests())

    course = enrol(tmp_path, WORKSHEET.format(7))
    grade("hw-queues")
    enrol(tmp_path, WORKSHEET.format(7).replace("12.00,-,", "12.00,today,"))
    enrol(tmp_path, WORKSHEET.format(8))
    grade("hw-cap")
    assert lines(tmp_path / "upload-1.csv")[1:] == ["Participant 71,Ada,ada@x.org,today,9"]

    enrol(tmp_path, "Name,Email,Week 2\nAda,ada@x.org,")
    choose(course, "Week 2")
    grade("hw-cap")
    assert lines(tmp_path / "upload.csv") == ["Name,Email,Week 2", "Ada,ada@x.org,9"]


def test_a_worksheet_gets_the_grades_of_one_set(tmp_path):
    def uploaded(name: str) -> list[str]:
        write_upload(course, {name: 12}, {(name, "ada"): 9, (name, "ben"): 9}, report, Requests())
        return lines(tmp_path / "upload.csv")

    course, report = enrol(tmp_path, WORKSHEET.format(7)), Report()
    headings = "Identifier,Full name,Email address,Last modified (grade),Grade"
    assert uploaded("hw-queues") == [headings, "Participant 71,Ada,ada@x.org,-,9"]
    assert "Grade" not in uploaded("hw-cap")[0].split(",") and "give `new` the worksheet of hw-cap" in str(report)
    enrol(tmp_path, WORKSHEET.format(8))
    assert uploaded("hw-cap") == [headings, "Participant 81,Ada,ada@x.org,-,9"]


def test_a_german_worksheet_is_recognised(tmp_path):
    keys = "ID,Vollständiger Name,Zuletzt geändert (Bewertung)"
    course = enrol(tmp_path, f"{keys},Bewertung,Feedback als Kommentar\nTeilnehmer/in7,Ada,-,,")
    write_upload(course, {"hw-cap": 12}, {("hw-cap", "teilnehmer-in7"): 9}, Report(), Requests())
    assert lines(tmp_path / "upload.csv") == [f"{keys},Bewertung", "Teilnehmer/in7,Ada,-,9"]
