"""What nbgrader_config.py gives every assignment: limits of processor time, readable outputs, and hidden solvers."""

import json
import os
import shutil
import subprocess
import sys

import nbformat
import pytest
from nbformat.v4 import new_code_cell
from programs import ROOT
from test_nbgrader import EXERCISES, WALLED, Course, errors

pytestmark = pytest.mark.full(part="grading")


def graded(course, sources, *options):
    """The cells with these sources, after they were graded at the end of an assignment."""
    course.does("generate_assignment", "queues")
    notebook = course.notebook("release", "queues")
    notebook.cells += map(new_code_cell, sources)
    course.hands_in("ada", "queues", notebook)
    course.does("autograde", "queues", *options)
    return course.notebook("autograded", "queues", "ada").cells[-len(sources) :]


def test_waiting_does_not_count_towards_the_limit_and_computing_does(tmp_path):
    sources = ["std::thread::sleep(std::time::Duration::from_secs(8));", "loop {}"]
    waits, loops = graded(Course(tmp_path), sources, "--Execute.timeout=5")
    assert errors(waits) == []
    assert "CellTimeoutError: timeout after 5 seconds of processor time" in errors(loops)


def test_the_tables_and_claims_of_a_chapter_show_no_markup(tmp_path):
    cells = nbformat.read(ROOT / "notebooks/01-queueing.ipynb", 4).cells
    bundles = [output.get("data", {}) for cell in cells for output in cell.get("outputs", [])]
    html = "".join(it["text/html"] for it in bundles if "text/html" in it and "image/png" not in it)
    assert "@media" in html

    (shown,) = graded(Course(tmp_path), [f'Html(r###"{html}<sc<style></style>ript><b onclick=evil()>"###)'])
    clean = shown.outputs[0].data["text/html"]
    assert "<table" in clean and "<summary" in clean
    assert [it for it in ("@media", "&lt;/", "<style", "<script", "onclick") if it in clean] == []


def installed(prefix, wheel):
    """The solvers as an installer leaves them. tests/release/test_teaching.py installs the real wheel."""
    record = prefix / "lib/python3/site-packages/pillars_homework-1.0.dist-info/direct_url.json"
    record.parent.mkdir(parents=True)
    record.write_text(json.dumps({"url": wheel.as_uri()}))
    return shutil.copytree(EXERCISES, prefix / "share/pillars/homework/1.0")


def homework(solvers, *words, **variables):
    command = [sys.executable, solvers / "homework/__main__.py", *words]
    return subprocess.run(command, env=os.environ | variables, capture_output=True, text=True, check=False)


@WALLED
def test_a_submission_reads_no_copy_of_installed_solvers(tmp_path):
    names = [
        "a.txt",
        "my downloads/solvers.whl",
        "uv/archive-v0/a/pillars_homework-1.0.data/a.py",
        "backup.tar",
        "b.txt",
    ]
    _, wheel, cached, backup, class_list = files = [tmp_path / name for name in names]
    for file in files:
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text("Ada")
    course, solvers = Course(tmp_path), installed(tmp_path / "my tools", wheel)
    (course.folder / "hidden.txt").write_text(str(backup))
    # The test's folder stands for one that is not hidden as a whole.
    (course.folder / "visible.txt").write_text(str(tmp_path))
    ran = homework(solvers, "new", course.folder, class_list, UV_CACHE_DIR=str(cached.parents[3]))
    assert ran.returncode == 0, ran.stderr

    paths = json.dumps([*map(str, [*files, solvers / "homework/sets/cap.py", course.folder / "seed.txt"])])
    (read,) = graded(course, [f"{paths}.map(|path| std::fs::read(path).unwrap_or_default().len())"])
    assert read.outputs[0].data["text/plain"] == "[3, 0, 0, 0, 0, 0, 0]"


@WALLED
def test_an_earlier_course_is_graded_beside_installed_solvers_and_hides_them(tmp_path):
    course, solvers = tmp_path / "course", installed(tmp_path / "tools", tmp_path / "deleted.whl")
    shutil.unpack_archive(ROOT / "tests/release/stored/homework.tar.xz", course)
    shutil.copytree(course / "solutions/ada", course / "submitted/ada")
    (course / "visible.txt").write_text(str(tmp_path))
    notebook = nbformat.read(path := course / "submitted/ada/hw-quorums/hw-quorums.ipynb", 4)
    notebook.cells.append(new_code_cell(f'std::fs::read("{solvers}/homework/sets/cap.py").is_ok()'))
    nbformat.write(notebook, path)

    ran = homework(solvers, "grade", course)
    assert "ada: 9 of 12" in ran.stdout, ran.stderr
    read = nbformat.read(course / "autograded/ada/hw-quorums/hw-quorums.ipynb", 4).cells[-1]
    assert read.outputs[0].data["text/plain"] == "false"
