"""With a kernel: feedback goes back to the right accounts, and the marking guide stays in the Formgrader."""

import json
import os
import re
import shutil
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from urllib.request import Request, urlopen

import nbformat
import psutil
import pytest
from homework_student import cell
from nbgrader.api import Gradebook
from programs import ROOT
from test_homework_fairness import homework
from test_homework_files import zipped
from test_homework_lists import CANVAS
from test_homework_outbox import canvas, moodle, worksheet

NAME = "hw-quorums"
GUIDE = "smallest round trip among the remaining replicas"


def answered(course: Path, student: str, text: str) -> bytes:
    notebook = nbformat.read(course / f"solutions/{student}/{NAME}/{NAME}.ipynb", 4)
    assert GUIDE in cell(notebook, "defend").source
    cell(notebook, "defend").source = text
    return json.dumps(notebook).encode()


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


@contextmanager
def formgrader(course: Path) -> Iterator[str]:
    """The address of a running Formgrader, with a gap for the path."""
    path = os.pathsep.join([str(Path(sys.executable).parent), os.environ["PATH"]])
    command = [os.environ["PILLARS_PROGRAM"], "homework", "formgrader", course, "--no-browser", "--port=0"]
    with subprocess.Popen(command, env=os.environ | {"PATH": path}, stderr=subprocess.PIPE, text=True) as server:
        try:
            found = next(it for line in server.stderr if (it := re.search(r"http://\S+:([1-9]\d*)/\S*(\?\S+)", line)))
            # Jupyter prints its address just before it listens.
            while server.poll() is None and not is_listening(int(found[1])):
                time.sleep(0.1)
            yield f"http://127.0.0.1:{found[1]}/formgrader/{{}}{found[2]}"
        finally:
            server.terminate()
            _, log = server.communicate()
    assert "contact your instructor" not in log


def check_kernel(address: str) -> None:
    """A kernel that the lecturer starts beside the Formgrader listens on no port."""
    start = Request(address.replace("/formgrader/", "/").format("api/kernels"), b'{"name": "pillars"}')
    kernel = json.load(urlopen(start))["id"]
    (server,) = (it for it in psutil.Process().children() if "formgrader.py" in " ".join(it.cmdline()))
    (words,) = (it.cmdline() for it in server.children() if "--connection-file" in it.cmdline())
    assert kernel and json.loads(Path(words[-1]).read_text())["transport"] == "ipc"


def check_guide(course: Path, student: str) -> None:
    """The marking page has the guide for this student's data. Afterwards, only the solutions and their template do."""
    with Gradebook(f"sqlite:///{course}/gradebook.db") as book:
        submission = book.find_submission_notebook(NAME, NAME, student).id
    shutil.rmtree(course / "feedback")
    with formgrader(course) as address:
        page = urlopen(address.format(f"submissions/{submission}/")).read().decode()
        button = Request(address.format(f"api/assignment/{NAME}/generate_feedback"), method="POST")
        assert json.load(urlopen(button))["success"]
        assert json.load(urlopen(address.format("api/assignments")))
        check_kernel(address)

    guide = cell(nbformat.read(course / f"solutions/{student}/{NAME}/{NAME}.ipynb", 4), "defend").source
    own = re.findall(r"\$W = 3\$\. (.+)", guide)[0]
    box = page.partition("marking-guide")[2].partition("</div>")[0]
    assert GUIDE in box and own in box and "<li>" in box

    assert (course / f"feedback/{student}/{NAME}/{NAME}.html").exists()
    holders = [it for it in course.rglob("*") if it.is_file() and GUIDE.encode() in it.read_bytes()]
    assert {it.relative_to(course).parts[0] for it in holders} == {"solutions", "homework"}


def mark_by_hand(course: Path, student: str) -> None:
    with Gradebook(f"sqlite:///{course}/gradebook.db") as book:
        grade = book.find_grade("defend", NAME, NAME, student)
        grade.manual_score, grade.needs_manual_grade = 2, False
        book.find_comment("defend", NAME, NAME, student).manual_comment = "Nearly there."
        book.db.commit()


@pytest.mark.full(part="grading")
def test_feedback_goes_back_through_canvas_as_a_notebook(tmp_path):
    def received() -> dict[int, str]:
        files = canvas(
            course / f"outbox/{NAME}-feedback-canvas.zip", {(it, it + 100): "a.ipynb" for it in (31, 32, 33)}
        )
        return {user: it["a.ipynb"].decode() for user, it in files.items()}

    course = tmp_path / "course"
    (tmp_path / "list.csv").write_text(CANVAS, "utf-8")
    homework("new", course, tmp_path / "list.csv")
    assert f"hand-out {course} {NAME}" in homework("assign", course, NAME)
    homework("solve", course)
    assert "has been graded" in homework("hand-back", course, NAME, status=1)

    # Student 33 hands in the notebook of a namesake.
    zoe, kim = answered(course, "31", "Zoe's words"), answered(course, "32", "Kim's words")
    download = {"royzoe_31_131_a.ipynb": zoe, "kimmin_32_132_a.ipynb": kim, "kimmin_33_133_a.ipynb": kim}
    (tmp_path / "all.zip").write_bytes(zipped(download))
    assert f"hand-back {course} {NAME}" in homework("grade", course, NAME, tmp_path / "all.zip")
    check_guide(course, "32")
    mark_by_hand(course, "31")

    said = homework("hand-back", course, NAME)
    assert (
        "Re-Upload Submissions" in said
        and "33: there are two notebooks, or one of another" in said
        and "written answers of 32." in said
    )
    files = received()
    assert {user: re.findall(r"\w+'s words", it) for user, it in files.items()} == {
        31: ["Zoe's words"],
        32: ["Kim's words"],
    }
    assert "11 of 12 points" in files[31] and "Nearly there." in files[31] and "Not marked yet" in files[32]
    for text in files.values():
        nbformat.validate(nbformat.reads(text, 4))
        assert GUIDE not in text and "homework_remarks" not in text

    # The feedback that is on disk is about an earlier file.
    (course / "submitted/_downloads/2").mkdir()
    (course / "submitted/_downloads/2/royzoe_31_200_a.ipynb").write_bytes(answered(course, "31", "Later words"))
    assert "31: the latest notebook has not been graded" in homework("hand-back", course, NAME)
    assert list(received()) == [32]

    shutil.copy(course / f"solutions/31/{NAME}/{NAME}.ipynb", course / "submitted/_downloads/2/royzoe_31_200_a.ipynb")
    homework("grade", course, NAME)
    assert "31: the notebook contains the marking guide" in homework("hand-back", course, NAME)
    assert list(received()) == [32]


@pytest.mark.full(part="release")
def test_a_course_of_the_first_version_goes_out_through_moodle_without_an_upgrade(tmp_path):
    def program() -> dict[Path, bytes]:
        return {it: it.read_bytes() for it in course.glob("homework/**/*.py")}

    course, participants = tmp_path / "course", {8: "ada", 7: "bob"}
    shutil.unpack_archive(ROOT / "tests/release/stored/homework.tar.xz", course)
    sheet, before = worksheet(tmp_path, [(8, "Ada", "ada@x.org"), (7, "Bob", "bob@x.org")]), program()
    assert "Upload multiple feedback files" in homework("hand-out", course, NAME, sheet)
    assert moodle(course / f"outbox/{NAME}-handouts-moodle.zip", participants) == {
        it: {f"{NAME}.ipynb": (course / f"handouts/{it}/{NAME}/{NAME}.ipynb").read_bytes()} for it in ("ada", "bob")
    }

    (course / f"submitted/ada/{NAME}").mkdir(parents=True)
    (course / f"submitted/ada/{NAME}/{NAME}.ipynb").write_bytes(answered(course, "ada", "My own words"))
    assert "ada: 9 of 12" in homework("grade", course)
    check_guide(course, "ada")
    mark_by_hand(course, "ada")

    homework("hand-back", course, NAME, sheet)
    ((student, files),) = moodle(course / f"outbox/{NAME}-feedback-moodle.zip", participants).items()
    page = files[f"{NAME}-feedback.html"].decode()
    assert student == "ada" and "My own words" in page and "Nearly there." in page and GUIDE not in page
    assert program() == before
