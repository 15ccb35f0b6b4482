"""The platforms' class lists: who is in them, who returns, and how the grades go back."""

import itertools
import json
from pathlib import Path

import pytest
import test_homework  # noqa: F401 (it puts the package on the path)

# isort: split
from homework import Refusal, roster
from homework.course import Course
from homework.report import Report
from homework.sheet import Sheet
from homework.upload import Points, Requests, take_list, write_upload

CANVAS = """Student,ID,SIS User ID,SIS Login ID,Section,Week 1 (71),Quiz (72)
,,,,,Manual Posting,
    Points Possible,,,,,12.00,5.00
"Roy, Zoé",31,00901,zroy,A,,4
"Kim, Min",32,00902,m_kim,A,,3
"Kim, Min",33,00903,mkim2,A,,
"Student, Test",39,,ab12,A,,
"""
BLACKBOARD = """Last Name,First Name,Username,Student ID,hw-cap [Total Pts: 100 Score] |88
Kim,Min,m_kim,,
Kim,Min,mkim2,,Needs Grading
Doe_PreviewUser,Jo,jdoe_previewuser,,
"""
CLOCK = itertools.count(2)


def enrol(
    folder: Path,
    text: str,
    answers: dict[str, str] | None = None,
    encoding: str = "utf-8",
    points: Points | None = None,
    saved: int = 0,
) -> Course:
    (folder / "list").write_text(text, encoding)
    course, table = Course(folder), roster.read_table(folder / "list")
    take_list(
        course, table, course.enrol([it for _, it in table.students], answers), points or {}, saved or next(CLOCK)
    )
    return course


def keys(course: Course) -> dict[str, str]:
    return {name: it.key for name, it in course.students().items()}


def choose(course: Course, title: str) -> None:
    sheet = Sheet.of(course)
    sheet.choose("hw-cap", title)
    sheet.save(course)


def uploaded(course: Course, points: dict[str, float], report: Report | None = None) -> list[str]:
    write_upload(
        course, {"hw-cap": 12}, {("hw-cap", name): it for name, it in points.items()}, report or Report(), Requests()
    )
    return (course.folder / "upload.csv").read_text("utf-8-sig").splitlines()


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "cp1252"])
@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (CANVAS, {"31": "Roy, Zoé", "32": "Kim, Min", "33": "Kim, Min"}),
        (BLACKBOARD.replace(",", "\t"), {"m_kim": "Min Kim", "mkim2": "Min Kim"}),
        ("Prénom;Nom de famille;Numéro d’identification;Adresse de courriel\nZoé;Roy;07;z@x.fr", {"07": "Zoé Roy"}),
        ("Identifier,Full name,Email address,Grade\nParticipant 4,Zoé Roy,z@x.fr,", {"z@x.fr": "Zoé Roy"}),
        ("Name,Surname,ID\nZoé,Roy,7", {"7": "Zoé Roy"}),
        ("Name,Username,Student ID\nZoé,zroy,7\nMin,mkim,", {"7": "Zoé", "mkim": "Min"}),
    ],
)
def test_a_platforms_list_is_read(tmp_path, text, expected, encoding):
    assert {it.key: it.name for it in enrol(tmp_path, text, encoding=encoding).students().values()} == expected


@pytest.mark.parametrize(
    ("text", "told"), [("Prénom,Patronyme\nZoé,Roy", "line 1"), ("Name,ID\nZoé,1.2E+11", "rounded")]
)
def test_a_list_that_would_be_misread_is_refused(tmp_path, text, told):
    with pytest.raises(Refusal, match=told):
        enrol(tmp_path, text)


@pytest.mark.parametrize(
    "lists",
    [
        ["Name,Email\nZoé Roy,z@x.fr", "Name,ID,Email\nZoé Roy,7,Z@x.fr", "Name,ID\nZoé Roy-Kim,7"],
        ["Name,ID\nZoé Roy,007", "Name,ID\nZoe Roy,7"],
        ["Name,ID,Email\nZoé Roy,7,z@x.fr", "Email\nz@x.fr", "Name,Username\nZoé Roy,z"],
        [CANVAS, "First name,Last name,ID number\nMin,Kim,00903\nZoé,Roy,00901"],
    ],
)
def test_a_returning_student_keeps_folder_and_tasks(tmp_path, lists):
    first, *later = (keys(enrol(tmp_path, it)) for it in lists)
    assert later == [first] * len(later)
    for stored in json.loads((tmp_path / "students.json").read_bytes()).values():
        assert list(stored) == ["last", "first", "id", "email"], "the programs of earlier courses know no others"


@pytest.mark.parametrize("answer", ["same", "all", "different"])
@pytest.mark.parametrize(
    ("first", "second", "key"),
    [
        ("Name,Email\nZoé Roy,z@x.fr", "Name,Email\nZoé Roy,roy@y.fr", "roy@y.fr"),
        ("Zoé Roy", 'Name,ID\n"Roy, Zoe",7', "7"),
        ("Name,ID\nZoé Roy,1", "Name,ID\nMin Kim,1", "1"),
        ("Name,Student ID,Username\nMin Kim,,a", "Name,Student ID,Username\nMin Kim,,b", "min kim"),
    ],
)
def test_a_doubtful_match_is_asked_about_once(tmp_path, first, second, key, answer):
    before = keys(enrol(tmp_path, first))
    with pytest.raises(Refusal, match=f"--same '?{key}="):
        enrol(tmp_path, second)
    assert keys(Course(tmp_path)) == before

    answers = {"same": {key: next(iter(before))}, "all": {"all": "all"}, "different": {key: ""}}[answer]
    after = keys(enrol(tmp_path, second, answers))
    assert before.items() <= after.items() and len(set(after.values())) == 1 + (answer == "different")
    assert keys(enrol(tmp_path, second)) == keys(enrol(tmp_path, second, answers)) == after


def test_grades_fill_a_column_and_overwrite_no_other_assignment(tmp_path):
    course = enrol(tmp_path, CANVAS)
    choose(course, "week 1")
    assert uploaded(course, {"31": 8.5, "33": 0}) == [
        "Student,ID,SIS User ID,SIS Login ID,Section,Week 1 (71)",
        '"Roy, Zoé",31,00901,zroy,A,8.5',
        '"Kim, Min",33,00903,mkim2,A,0',
    ]


def test_a_column_on_another_scale_is_named(tmp_path):
    report = Report()
    assert uploaded(enrol(tmp_path, BLACKBOARD), {"m-kim": 9}, report)[1:] == ["Kim,Min,m_kim,,9"]
    assert "out of 100" in str(report)


def test_the_scale_of_moodles_worksheet_is_named(tmp_path):
    course, report = enrol(tmp_path, "Full name,Email address,Grade,Maximum grade\nZoé,z@x.fr,,100.00"), Report()
    choose(course, "Grade")
    assert uploaded(course, {"zoe": 9}, report)[1] == "Zoé,z@x.fr,9"
    assert "out of 100" in str(report)


@pytest.mark.parametrize(
    ("before", "after"),
    [("Week 1 (71)", "CAP (71)"), ("Week 1 [Total Pts: 100 Score] |88", "Week 1 [Total Pts: 12 Score] |88")],
)
def test_a_chosen_column_is_kept_when_its_heading_changes(tmp_path, before, after):
    choose(enrol(tmp_path, f"Name,ID,{before}\nZoé,7,"), "Week 1")
    course = enrol(tmp_path, f"Name,ID,Quiz (171),{after}\nZoé,7,,")
    assert uploaded(course, {"7": 9}) == [f"Name,ID,{after}", "Zoé,7,9"]


def test_latecomers_get_rows_and_names_stay_text(tmp_path):
    enrol(tmp_path, "Name;ID;Total\n=1+1;1;-")
    enrol(tmp_path, "Name;ID;Total\nMin;2;-")
    course = enrol(tmp_path, "ID,Name\n3,Zoé")
    assert uploaded(course, {"1": 1.5, "3": 2}) == ["Name;ID;hw-cap", "'=1+1;1;1,5", "Zoé;3;2"]
