"""A lecturer's course and the students' notebooks from an earlier version, graded with this kernel."""

import csv
import os
import pathlib
import shutil
import sys
import tempfile
import unittest

import nbformat
import pytest
from homework_student import cell
from nbformat.v4 import new_code_cell
from nbgrader.api import Gradebook
from programs import ROOT, files_of, passes, pillars
from test_configuration import graded
from test_homework_fairness import homework, mark
from test_homework_files import zipped
from test_nbgrader import WALLED, Course


@pytest.mark.full(part="release")
class EarlierCourse(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.notebooks = (
            files_of("3837a991", pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))) / "notebooks"
        )
        self.course = Course(pathlib.Path(folder.name), self.notebooks / "exercises")

    def points(self, student, assignment):
        grades = self.course.grades(student, assignment).values()
        return sum(points for points, _ in grades), sum(most for _, most in grades)

    def test_the_assignment_on_consensus_gets_the_points_of_its_code(self):
        self.course.does("generate_assignment", "consensus")
        for student, kind in (("solved", "source"), ("idle", "release")):
            self.course.hands_in(student, "consensus", self.course.notebook(kind, "consensus"))
        self.course.does("autograde", "consensus")
        self.assertEqual([self.points(it, "consensus")[0] for it in ("solved", "idle")], [7, 0])


@pytest.mark.full(part="release")
def test_a_stored_homework_course_is_graded(tmp_path):
    shutil.unpack_archive(ROOT / "tests/release/stored/homework.tar.xz", tmp_path)
    shutil.copytree(tmp_path / "solutions/ada", tmp_path / "submitted/ada")
    shutil.copytree(tmp_path / "handouts/bob", tmp_path / "submitted/bob")
    path = os.pathsep.join([os.path.dirname(sys.executable), os.environ["PATH"]])
    said = pillars("homework", "grade", tmp_path, PATH=path, PILLARS_NO_WALLS=str(int(not WALLED)))
    assert "grades.csv has 0 for missing work" in said

    with Gradebook(f"sqlite:///{tmp_path}/gradebook.db") as book:
        ada, bob = (book.find_submission("hw-quorums", student) for student in ("ada", "bob"))
        assert ada.code_score == ada.max_code_score > bob.code_score == 0


@pytest.mark.full(part="grading")
def test_a_course_whose_program_wrote_blanks_gets_a_safe_upload_and_keeps_its_markers(tmp_path):
    def earlier(*words):
        path = os.pathsep.join([os.path.dirname(sys.executable), os.environ["PATH"]])
        passes(sys.executable, program, *words, PATH=path, PILLARS_NO_WALLS=str(int(not WALLED)))

    def listing(*cells):
        rows = [f"{who},{at},A,{it}" for at, (who, it) in enumerate(zip(("Ada", "Ben", "Cy"), cells, strict=True), 1)]
        (tmp_path / "list.csv").write_text("\n".join(["Student,ID,Section,hw-quorums (9)", *rows]))
        return tmp_path / "list.csv"

    def uploaded():
        rows = csv.DictReader((course / "upload.csv").read_text("utf-8-sig").splitlines())
        return {it["ID"]: it["hw-quorums (9)"] for it in rows}

    def untouched():
        files = [*course.glob("homework/**/*.py"), course / f"autograded/1/{name}/{name}.ipynb"]
        return {it: it.stat().st_mtime_ns for it in files}

    name, course = "hw-quorums", tmp_path / "course"
    program = files_of("86bfbf12", tmp_path) / "notebooks/exercises/homework/__main__.py"
    earlier("new", course, listing("", "EX", "10.00"))
    earlier("assign", course, name)
    earlier("solve", course, name)
    earlier("grade", course, name, course / "solutions/1")
    assert uploaded() == {"1": "9", "2": "", "3": ""}

    # The excused student hands in after all, anonymously.
    before, work = untouched(), (course / f"solutions/2/{name}/{name}.ipynb").read_bytes()
    (tmp_path / "late.zip").write_bytes(zipped({"Participant_7_assignsubmission_file/a.ipynb": work}))
    said = homework("grade", course, name, tmp_path / "late.zip")
    assert not (course / "upload.csv").exists() and "'EX'" in said and "'10'" in said

    # The 9 that the earlier program wrote is ours to replace.
    mark(course, name, "1", 2)
    mark(course, name, "2", 0)
    homework("new", course, listing("9.00", "EX", "10.00"))
    homework("grade", course, name, "--overwrite", "hw-quorums=2")
    assert (uploaded(), untouched()) == ({"1": "11", "2": "9"}, before)


@WALLED
@pytest.mark.full(part="grading")
def test_a_running_course_with_a_set_of_its_own_is_isolated_and_repeats_no_grade(tmp_path):
    def earlier(*words):
        passes(sys.executable, program, *words, PATH=f"{os.path.dirname(sys.executable)}:{os.environ['PATH']}")

    def sets():
        return {it: it.read_bytes() for it in (course / "homework").rglob("*.*") if it.suffix != ".pyc"}

    name, course, listing = "hw-own", tmp_path / "course", tmp_path / "list.csv"
    program = files_of("70ca1fa2", tmp_path) / "notebooks/exercises/homework/__main__.py"
    listing.write_text("Name,ID\nAda,1\nBen,2")
    course.mkdir()
    course.chmod(0o755)
    earlier("new", course, listing)
    shutil.copy(course / "homework/sets/hw-quorums.md", course / f"homework/sets/{name}.md")
    with (course / "homework/sets/__init__.py").open("a") as file:
        file.write(f"class Own(Quorums):\n    name = {name!r}\nSETS[Own.name] = Own\n")
    with (course / "nbgrader_config.py").open("a") as file:
        file.write("c.Execute.timeout = 77")
    earlier("assign", course, name)
    earlier("grade", course, name, course / "handouts/1")
    before, settings = sets(), (course / "nbgrader_config.py").read_text()

    said = homework("upgrade", course, "--yes", status=1)
    assert "is renewed" in said and "your own set" in said and course.stat().st_mode & 0o077 == 0
    assert (course / "nbgrader_config.py").read_text().startswith(settings + "\n")

    notebook = nbformat.read(course / f"handouts/2/{name}/{name}.ipynb", 4)
    notebook.cells.append(new_code_cell(f'std::path::Path::new("{listing}").exists()'))
    nbformat.write(notebook, tmp_path / "ben.ipynb")
    assert "is renewed" not in homework("grade", course, tmp_path / "ben.ipynb")
    read = nbformat.read(course / f"autograded/2/{name}/{name}.ipynb", 4).cells[-1]
    assert read.outputs[0].data["text/plain"] == "false" and sets() == before
    assert (course / "upload.csv").read_text("utf-8-sig").splitlines()[1:] == ["Ben,2,0"]


@WALLED
@pytest.mark.full(part="grading")
def test_a_course_for_plain_nbgrader_gets_the_isolation_with_one_command(tmp_path):
    course = Course(tmp_path, files_of("70ca1fa2", tmp_path) / "notebooks/exercises")
    assert "is renewed" in homework("upgrade", course.folder)
    (read,) = graded(course, [f'std::path::Path::new("{tmp_path}/all.tar").exists()'])
    assert read.outputs[0].data["text/plain"] == "false"


@pytest.mark.full(part="release")
def test_an_upgrade_is_previewed_and_keeps_tasks_marks_and_comments(tmp_path):
    def marks(folder=tmp_path):
        with Gradebook(f"sqlite:///{folder}/gradebook.db") as book:
            work = book.find_submission(name, "ada")
            return work.score, work.needs_manual_grade, book.find_comment("defend", name, name, "ada").comment

    def contents(*parts):
        files = (it for part in parts for it in (tmp_path / part).rglob("*.*") if it.suffix != ".pyc")
        return {it: it.read_bytes() for it in files}

    name = "hw-quorums"
    shutil.unpack_archive(ROOT / "tests/release/stored/homework.tar.xz", tmp_path)
    shutil.copytree(tmp_path / "solutions/ada", tmp_path / "submitted/ada")
    notebook = nbformat.read(path := tmp_path / f"submitted/ada/{name}/{name}.ipynb", 4)
    cell(notebook, "audit").source += "\nlet downtime = Some(downtime);"
    for secret in ("seed.txt", "homework", "backups") if WALLED else ():
        cell(notebook, "audit").source += f'\nassert!(!std::path::Path::new("{tmp_path / secret}").exists());'
    nbformat.write(notebook, path)

    # This version enrols a latecomer, whom the course's own program must understand.
    (tmp_path / "late.csv").write_text("Name,ID,Username\nCy,7,cy")
    homework("new", tmp_path, tmp_path / "late.csv")
    homework("assign", tmp_path, name)
    assert "ada: 7 of 12" in homework("grade", tmp_path)
    assert "upgrade" in homework("grade", tmp_path, "--again", status=1)
    with Gradebook(f"sqlite:///{tmp_path}/gradebook.db") as book:
        grade = book.find_grade("defend", name, name, "ada")
        grade.manual_score, grade.needs_manual_grade = 2, False
        book.find_comment("defend", name, name, "ada").manual_comment = "Nearly."
        book.db.commit()

    tasks, rest = contents("instances", "handouts", "submitted"), contents("homework", "autograded")
    assert "ada: 9 -> 11" in homework("upgrade", tmp_path)
    assert (marks(), contents("homework", "autograded")) == ((9, False, "Nearly."), rest)

    homework("upgrade", tmp_path, "--yes")
    assert (marks(), marks(tmp_path / "backups/1")) == ((11, False, "Nearly."), (9, False, "Nearly."))
    assert "already" in homework("upgrade", tmp_path)
    (tmp_path / f"instances/{name}/ada.json").unlink()
    homework("assign", tmp_path, name)
    assert contents("instances", "handouts", "submitted") == tasks

    # A new handout has a cell of which the course's gradebook does not know.
    homework("solve", tmp_path)
    assert "7: 9 of 12" in homework("grade", tmp_path, tmp_path / "solutions/7")
