"""What becomes of each file that is handed in, without a kernel."""

import io
import json
import os
import re
import zipfile

import pytest
from homework_student import cell
from nbformat.v4 import new_code_cell, new_markdown_cell, new_raw_cell
from test_homework_lists import CANVAS, enrol

# isort: split
from homework import files
from homework.collect import Collection
from homework.notebook import render
from homework.report import Report
from homework.sets import SETS
from homework.sets.mistakes import PROGRAM
from homework.submission import ELSEWHERE, cells_in, prepared

NAME = "hw-paxos"
TASK = SETS[NAME].of("", "")
PLACE = f"32/{NAME}/{NAME}.ipynb"


@pytest.fixture
def course(tmp_path):
    course = enrol(tmp_path, CANVAS)
    course.store("31", TASK)
    return course


def work(owner: str, text: str = "final") -> bytes:
    notebook = render(TASK, owner)
    cell(notebook, "defend").source = text
    return json.dumps(notebook, ensure_ascii=False).encode()


def zipped(members: dict[str, bytes], method: int = zipfile.ZIP_DEFLATED) -> bytes:
    with zipfile.ZipFile(data := io.BytesIO(), "w", method) as archive:
        for name, content in members.items():
            archive.writestr(name, content)
    return data.getvalue()


def collected(course, given: dict[str, bytes], count=(), ignore=()) -> tuple[dict[str, str], Report]:
    """The written answer that counts for each student."""
    for name, data in given.items():
        (course.folder / "submitted" / name).parent.mkdir(parents=True, exist_ok=True)
        (course.folder / "submitted" / name).write_bytes(data)
    collection, report = Collection(course), Report()
    collection.decide(count, ignore)
    chosen = collection.choose([NAME], report).values()
    return {it.student: it.trouble or it.cells[-1].source for it in chosen}, report


def offered(report: Report, option: str) -> list[str]:
    return re.findall(rf"--{option} ([\w=]+)", str(report))


@pytest.mark.parametrize("is_packed", [False, True])
@pytest.mark.parametrize(
    ("path", "student"),
    [
        (PLACE, "32"),
        ("32/hw-paxos.ipynb.json", "32"),
        ("00902/hw-paxos/Untitled (1).IPYNB", "32"),
        ("kimmin_LATE_33_555_hw-paxos-1.ipynb", "33"),
        ("kimmin_33_555_x_zroy_attempt_2026-01-02-03-04-05_y.ipynb", "33"),
        ("Zoe\u0301 Roy_32_assignsubmission_file_/mine.ipynb", "31"),
        ("week/Roy Zoe_8_assignsubmission_file_mine.ipynb", "31"),
        ("Week_1_m_kim_attempt_2026-01-02-03-04-05_hw.ipynb", "32"),
        ("hw_31_00903_attempt_2026-01-02-03-04-05_hw.ipynb", "33"),
        ("DS_2026_1_mkim2_attempt_2026-01-02-03-04-05_hw.ipynb", "33"),
        ("gradebook_202610_4711_Week1/Week 1_mkim2_attempt_2026-01-02-03-04-05_hw.ipynb", "33"),
        ("DS_2026_27_A-Week 1-88/Zoé Roy_8_assignsubmission_file/hw_32_1_final.ipynb", "31"),
        ("week_31_2026_all/kimmin_33_555_hw.ipynb", "33"),
        ("week_1_2026_all/nickname_33_555_work/hw_1_2_final.ipynb", "33"),
        ("Participant_4711_assignsubmission_file/a.ipynb", "32"),
        ("Group A-Teilnehmerin_4711_assignsubmission_file_a.ipynb", "32"),
        ("Group A-Zoé Roy_8_assignsubmission_file/a.ipynb", "31"),
        ("Min Kim_8_assignsubmission_file/a.ipynb", "33"),
        ("Homework 2/Submissions/Kim_Min_m_kim_33/hw-paxos.ipynb", "32"),
        ("DS_2026_1_A/Abgaben/Roy_Zoee_zroy_48213/hw_1_2_final.ipynb", "31"),
        ("1207-88 - Zoe Roy - Jan 4, 2027 1205 PM/a.ipynb", "31"),
        ("1207-88 - Min Kim - Jan 4, 2027 1205 PM - a.ipynb", "33"),
        ("Week 1/Roy, Zoé(zroy)/Submission attachment(s)/a.ipynb", "31"),
    ],
)
def test_a_file_finds_its_student(course, path, student, is_packed):
    given = {path: work(student), "__MACOSX/._a": b"", ".ipynb_checkpoints/a.ipynb": work(student, "draft")}
    found, report = collected(course, {"all.zip": zipped(given)} if is_packed else given)
    assert (found, report.notes) == ({student: "final"}, [])


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "cp1252"])
def test_a_notebook_is_read_however_it_was_saved(course, encoding):
    data = work("32", "é").decode().encode(encoding, "replace")
    assert collected(course, {"all.zip": zipped({"kimmin_32_1_a.zip": zipped({"a.ipynb": data})})})[0] == {"32": "é"}


def test_a_second_notebook_holds_the_grade_until_one_is_chosen(course):
    found, report = collected(course, {PLACE: work("32", "draft"), "32/hw-paxos/b.ipynb": work("32")})
    assert (found, report.held) == ({"32": "draft"}, {(NAME, "32")}) and "b.ipynb" in str(report)
    collected(course, {}, count=offered(report, "count"))
    found, report = collected(course, {})
    assert (found, report.notes) == ({"32": "final"}, [])
    assert collected(course, {PLACE: work("32", "third")})[1].held


def test_another_owner_holds_the_grade(course):
    found, report = collected(course, {PLACE: work("31")})
    assert (list(found), report.held) == (["32"], {(NAME, "32")}) and "made for `31`" in str(report)
    assert collected(course, {}, count=offered(report, "count")[1:])[0] == {"31": "final"}


def test_another_notebook_under_the_right_name_holds_the_grade(course):
    report = collected(course, {PLACE: b'{"cells": [{"cell_type": "code", "source": "1"}]}'})[1]
    assert report.held == {(NAME, "32")} and "does not look like" in str(report)


def test_namesakes_are_told_apart_by_the_owner_unless_both_have_one_notebook(course):
    one, other = (f"Min Kim_{it}_assignsubmission_file/a.ipynb" for it in (1, 2))
    assert collected(course, {one: work("33", "a"), other: work("32", "b")})[0] == {"33": "a", "32": "b"}
    assert collected(course, {other: work("33", "a")})[1].held == {(NAME, "33")}


@pytest.mark.parametrize("text", ["final", "other"])
@pytest.mark.parametrize(
    "form", ["Participant_{}_assignsubmission_file/a.ipynb", "{}/a.ipynb", "{}.ipynb", "Roy_Zoe_zroy_{}/a.ipynb"]
)
def test_two_submissions_that_name_one_student_are_held(course, form, text):
    archive = zipped({form.format(701): work("31"), form.format(702): work("31", text)})
    assert collected(course, {"all.zip": archive})[1].held == {(NAME, "31")}


def test_an_anonymous_account_with_two_students_notebooks_is_held(course):
    given = {f"Participant_7_assignsubmission_file/{it}.ipynb": work(it) for it in ("31", "32")}
    assert collected(course, given)[1].held == {(NAME, "31"), (NAME, "32")}


def test_a_worksheet_tells_whose_an_anonymous_submission_is(course):
    enrol(course.folder, "Identifier,Full name,Email address,Grade\nParticipant 7,Zoé Roy,zroy@x.fr,")
    found, report = collected(course, {"Participant_7_assignsubmission_file/a.ipynb": work("32")})
    assert (list(found), report.held) == (["31"], {(NAME, "31")})


@pytest.mark.parametrize(
    "path",
    ["Roy_Zoe_zroy_48213/32.ipynb", "Roy_Zoe_zroy_48213/Min Kim/a.ipynb", "1-88 - Zoé Roy - Jan 4 - Min Kim.ipynb"],
)
def test_the_platforms_part_of_a_path_counts_before_the_students(course, path):
    found, report = collected(course, {"all.zip": zipped({path: work("32")})})
    assert (list(found), report.held) == (["31"], {(NAME, "31")})


@pytest.mark.parametrize("path", ["a.ipynb", "Doe_Jo_jdoe_32/Min Kim's work.ipynb", "royzoe_32_5_a.ipynb"])
def test_a_path_that_does_not_confirm_the_owner_is_asked_about(course, path):
    found, report = collected(course, {"all.zip": zipped({path: work("32")})})
    assert list(found) == ["32"] and "only the owner named inside" in str(report)


def test_a_later_download_or_attempt_replaces_an_earlier_one(course):
    for text in ("draft", "final"):
        (course.folder / f"{text}.zip").write_bytes(zipped({"royzoe_31_1_a.ipynb": work("31", text)}))
    for text in ("draft", "final", "draft"):
        files.keep_download(course.folder / "submitted", course.folder / f"{text}.zip")
    attempts = {f"W_mkim2_attempt_2026-01-0{day}-00-00-00_a.ipynb": work("33", day) for day in "12"}
    found, report = collected(course, attempts)
    assert (found, report.held, str(report).count("replaced")) == ({"31": "final", "33": "2"}, set(), 2)


def test_an_unpacked_download_that_is_named_again_stays_the_earlier_one(course):
    for folder, text, counts in [("a", "1", "1"), ("b", "2", "2"), ("a", "1", "2"), ("a", "3", "3")]:
        (course.folder / folder).mkdir(exist_ok=True)
        (course.folder / folder / "Zoé Roy_8_assignsubmission_file_a.ipynb").write_bytes(work("31", text))
        files.keep_download(course.folder / "submitted", course.folder / folder)
        assert collected(course, {})[0] == {"31": counts}


@pytest.mark.parametrize(("number", "is_held"), [(99, True), (101, False)])
def test_canvas_downloads_in_the_wrong_order_hold_the_grade(course, number, is_held):
    given = {"_downloads/1/a/royzoe_31_100_a.ipynb": work("31", "a")}
    given[f"_downloads/2/b/royzoe_31_{number}_a.ipynb"] = work("31", "b")
    assert bool(collected(course, given)[1].held) == is_held


@pytest.mark.parametrize(("option", "graded"), [("count", ["31", "32"]), ("ignore", ["31"])])
def test_a_decision_about_a_copy_leaves_the_original_alone(course, option, graded):
    report = collected(course, {"_downloads/1/31/a.ipynb": work("31"), "_downloads/2/32/a.ipynb": work("31")})[1]
    collected(course, {}, **{option: offered(report, "count")[:1]})
    assert list(collected(course, {})[0]) == graded


def test_every_other_file_is_named_until_it_is_set_aside(course):
    given = {"32/essay.pdf": b"%PDF", "doejo_77_1_a.ipynb": work("31"), "torn.zip": b"PK", "all.7z": b"7z"}
    given |= {"other.ipynb": b'{"cells": [{"cell_type": "code", "source": "1"}]}', "deep.ipynb": b"[" * 9000}
    given |= {"empty.ipynb": b'{"cells": []}'}
    collected(course, given | {"\x1b[2J": b""})
    os.mkfifo(course.folder / "submitted/pipe")
    (course.folder / "submitted/link").symlink_to(course.folder)
    found, report = collected(course, {})
    assert not found and report.files.total() == 10 and "\x1b" not in str(report)
    assert [it for it in [*given, "pipe", "link"] if repr(it) not in str(report)] == []
    assert collected(course, {}, ignore=offered(report, "ignore"))[1].notes == []


def test_an_archive_keeps_to_its_limits_and_writes_nothing(course, monkeypatch):
    for limit, value in {"LARGEST_FILE": 1000, "LARGEST_ARCHIVE": 2000, "MOST_FILES": 5}.items():
        monkeypatch.setattr(files, limit, value)
    before = set(course.folder.rglob("*"))
    for archive, told in [
        (zipped({"../out": b"x"}), "leads out"),
        (zipped({f"{course.folder}/out": b"x"}), "leads out"),
        (zipped({"a": bytes(1001)}), "larger than"),
        (zipped(dict.fromkeys("abc", bytes(900))), "at most"),
        (zipped(dict.fromkeys("abcdef", b"")), "at most"),
        (zipped({"a.zip": zipped({"b.zip": zipped({"c": b""})})}), "at most"),
        (zipped({"a": b"x"}, zipfile.ZIP_BZIP2), "unusual"),
        (zipped({"a": b"right"}, zipfile.ZIP_STORED).replace(b"right", b"wrong"), "damaged"),
        (zipped({}), "empty"),
    ]:
        report = collected(course, {"all.zip": archive})[1]
        assert report.failures == 1 and told in str(report)
    assert {it.name for it in set(course.folder.rglob("*")) - before} == {"submitted", "all.zip"}


def inspected(notebook):
    return prepared(cells_in(json.dumps(notebook).encode()), render(TASK, "31"))


@pytest.mark.parametrize("kind", [new_markdown_cell, new_raw_cell, new_code_cell, None])
def test_prose_beside_an_empty_answer_is_to_be_read(kind):
    notebook, prose = render(TASK, "31"), "Two majorities always overlap."
    assert inspected(notebook)[1] == []
    if kind:
        notebook.cells.append(kind(prose))
    else:
        cell(notebook, "defend-text").source += prose
    staged, (remark,) = inspected(notebook)
    assert prose in remark and prose in [it.source for it in staged.cells]
    assert cell(staged, "defend").source == ELSEWHERE


@pytest.mark.parametrize("form", ["{} See 4(b).", "/* {} So P(loss) = 0. */", "// {}\nlet quorum = 3;"])
def test_prose_with_formulas_or_code_is_to_be_read(form):
    notebook = render(TASK, "31")
    notebook.cells.append(new_code_cell(form.format("Any two majorities have an acceptor in common.")))
    assert cell(inspected(notebook)[0], "defend").source == ELSEWHERE


def test_an_answer_between_the_questions_is_kept():
    notebook, prose = render(TASK, "31"), "Two majorities always overlap."
    question = cell(notebook, "defend-text")
    question.source = question.source.replace("? ", f"?\n{prose}\n", 1)
    staged, (remark,) = inspected(notebook)
    assert "added prose" in remark and any(prose in it.source for it in staged.cells if not it.metadata)


def test_a_repair_in_the_read_only_program_is_named():
    notebook = render(TASK, "31")
    cell(notebook, "program").source = PROGRAM
    assert [it.split(":")[0] for it in inspected(notebook)[1]] == ["repair"]


@pytest.mark.parametrize(("code", "part"), [('let schedule = "a";', "expose"), (TASK.mistake.repair(), "repair")])
def test_an_answer_in_another_cell_is_named(code, part):
    notebook = render(TASK, "31")
    notebook.cells.append(new_code_cell(code))
    assert [it.split(":")[0] for it in inspected(notebook)[1]] == [part]


def test_cells_without_metadata_are_recognised():
    notebook = render(TASK, "31", TASK.solution())
    for it in notebook.cells:
        it.metadata.clear()
    staged, remarks = inspected(notebook)
    assert (cell(staged, "repair").source, remarks) == (TASK.mistake.repair(), [])
