"""Importing what `grade` writes changes only our own grades on the platform."""

import csv
import random
from pathlib import Path

import pytest
from test_homework_lists import enrol

# isort: split
from homework import Refusal
from homework.course import Course
from homework.report import Report
from homework.upload import renewing_upload, write_upload

pytestmark = pytest.mark.run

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
    """A gradebook that takes every cell of a file at its word, as the real ones do."""

    def __init__(self, folder: Path, grades: Grades | None = None, form: str = "Canvas") -> None:
        self.course, self.grades, self.form = Course(folder), dict(grades or {}), form
        for name in NAMES:
            (folder / "instances" / name).mkdir(parents=True)
        self.export()

    def export(self, students: str = "123") -> None:
        headings, row, _ = FORMS[self.form]
        rows = [row.format(it, *(self.grades.get((name, it), "") for name in NAMES)) for it in students]
        enrol(self.course.folder, "\n".join([headings, *rows]))

    def grade(self, points: dict[tuple[str, str], float], *overwrites: str) -> str:
        report = Report()
        with renewing_upload(self.course, list(overwrites)):
            write_upload(self.course, {name: 12 for name, _ in points}, points, report)
        return str(report)

    def imports(self) -> Grades:
        """Returns the cells that the files have."""
        cells = {}
        for file in [self.course.folder / "upload.csv", *self.course.folder.glob("upload-hw-*.csv")]:
            for row in csv.DictReader(lines(file)):
                student = row.get("ID") or row.get("ID number") or row["Student ID"]
                cells |= {(heading.split()[0], student): it for heading, it in row.items() if "hw-" in heading}
        self.grades |= {key: f"{float(it):.2f}" if it else "" for key, it in cells.items()}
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


def test_our_own_grade_is_replaced_unless_it_was_changed_by_hand(tmp_path):
    platform = Platform(tmp_path)
    platform.grade({ONE: 9, TWO: 9, THREE: 9})
    platform.imports()
    platform.grades[TWO] = "9.50"
    platform.export()
    assert "'9.5'" in platform.grade({ONE: 11, TWO: 11, THREE: 9})
    assert platform.imports() == {ONE: "11"}

    # The list still has 9, but the platform has not.
    for _ in range(2):
        platform.grade({ONE: 9})
    assert platform.imports() == {ONE: "9"}


@pytest.mark.parametrize("has_column", [True, False])
def test_an_excusal_is_remembered_when_a_later_list_lacks_it(tmp_path, has_column):
    platform = Platform(tmp_path, {TWO: "EX"})
    if has_column:
        platform.export("13")
    else:
        enrol(tmp_path, "Name,ID\nKim 1,1\nKim 2,2")
    assert "'EX'" in platform.grade({ONE: 9, TWO: 9}) and platform.imports() == {ONE: "9"}


def test_no_file_of_an_earlier_run_stays_under_its_name(tmp_path, capsys):
    platform = Platform(tmp_path)
    platform.grade({ONE: 9, TWO: 8, ("hw-cap", "1"): 7})
    assert lines(tmp_path / "upload-hw-queues.csv")[1:] == ["Kim 2,2,s2,k2,,A,8"]
    platform.grade({("hw-cap", "1"): 7})
    assert platform.imports() == {("hw-cap", "1"): "7"}

    with pytest.raises(Refusal), renewing_upload(platform.course, []):
        raise Refusal("a run that stops early")
    assert capsys.readouterr().out.count("is from an earlier run") == 1

    platform.grades = {}
    platform.export()
    assert (tmp_path / "upload.csv").exists(), "the list is the same"
    platform.grades["hw-cap", "1"] = "EX"
    platform.export()
    assert not (tmp_path / "upload.csv").exists()


@pytest.mark.parametrize("seed", range(12))
def test_a_term_loses_no_grade(tmp_path, seed):
    """The lecturer exports the gradebook after each change by hand, and does not import every file."""
    chance, platform = random.Random(seed), Platform(tmp_path, form=list(FORMS)[seed % 3])
    cells = [(name, student) for name in NAMES for student in "123"]
    points, by_hand = {}, {}
    for _ in range(15):
        points[chance.choice(cells)] = chance.choice([0, 7.5, 9])
        if is_edited := chance.random() < 0.15:
            by_hand[chance.choice(cells)] = chance.choice(["EX", "10.00"])
            platform.grades |= by_hand
        if is_edited or chance.random() < 0.3:
            platform.export()
        platform.grade(points)
        if chance.random() < 0.6:
            assert "" not in platform.imports().values()
            assert platform.grades == {key: f"{it:.2f}" for key, it in points.items()} | by_hand


def test_a_worksheet_gets_the_grades_of_one_set(tmp_path):
    def uploaded(name: str) -> list[str]:
        write_upload(course, {name: 12}, {(name, "ada"): 9, (name, "ben"): 9}, report)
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
    write_upload(course, {"hw-cap": 12}, {("hw-cap", "teilnehmer-in7"): 9}, Report())
    assert lines(tmp_path / "upload.csv") == [f"{keys},Bewertung", "Teilnehmer/in7,Ada,-,9"]
