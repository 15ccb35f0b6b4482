"""With a kernel: the forms of an answer, half repairs, and a platform's round with the slips that students make."""

import csv
import json
import os
import subprocess
import sys
from pathlib import Path

import nbformat
import pytest
from homework_student import cell
from jupyter_client.manager import run_kernel
from nbformat.v4 import new_code_cell, new_markdown_cell
from nbgrader.api import Gradebook
from test_homework_files import zipped
from test_homework_lists import CANVAS
from test_homework_round import WALLS

# isort: split
from homework import Refusal
from homework.course import Course
from homework.notebook import TEXTS, render
from homework.sets.mistakes import P_DECIDES, schedule
from homework.sets.paxos import Paxos
from homework.task import Answers, Output, Unreadable, Wrong
from homework.trial import instances

pytestmark = pytest.mark.full(part="grading")

FORMS = {
    ("number", "is read as 2.5"): [
        "2.5_f32",
        '" 2.5"',
        "Some(2.5)",
        "[2.5]",
        "Ok::<_, ()>(25e-1)",
        "Estimate::of(&[2.0, 3.0])",
    ],
    ("number", "cannot be read"): [
        '"2,5"',
        "(2, 5)",
        '"2.5 ms"',
        "f64::INFINITY",
        "true",
        "std::time::Duration::from_secs(2)",
    ],
    ("number", "is not answered"): ["f64::NAN"],
    ("letters", "is read as B K"): [
        '"{B, K}"',
        '"b -> k"',
        r'"B\u{a0}→\nK"',
        '"B and K."',
        "['B', 'K']",
        'vec!["B", "K"]',
        'Some("BK")',
        "std::collections::BTreeSet::from(['K', 'B'])",
    ],
    ("letters", "cannot be read"): ['"B1"', "[1, 2]"],
    ("letters", "is not answered"): ['""', '"-"', '"{}"', '"none"', "None::<char>"],
}


@pytest.fixture
def kernel():
    with run_kernel(kernel_name="pillars") as client:

        def run(code: str) -> Output:
            messages = []
            reply = client.execute_interactive(code, output_hook=messages.append, timeout=900, stop_on_error=False)
            return Output("".join(it["content"].get("text", "") for it in messages), reply["content"].get("evalue", ""))

        yield lambda cells: [run(it) for it in cells]


def reading(kind: str, answers: Answers) -> str:
    try:
        value = answers.number("x") if kind == "number" else " ".join(answers.letters("x"))
    except Wrong as why:
        return "cannot be read" if isinstance(why, Unreadable) else "is not answered"
    return f"is read as {value}" if value else "is not answered"


def test_the_student_sees_what_the_marker_reads(kernel):
    cases = [(*key, form) for key, forms in FORMS.items() for form in forms]
    code = "\n".join(f'show_{kind}("x", &{form}); println!("x = {{:?}}", {form});' for kind, _, form in cases)
    lines = kernel([TEXTS.get_template("reader.rs").render(), code])[1].text.splitlines()
    for (kind, expected, form), shown, printed in zip(cases, lines[::2], lines[1::2], strict=True):
        assert (shown[2:].split(":")[0], reading(kind, Answers.printed(printed))) == (expected, expected), form


def test_a_repair_must_survive_the_students_schedule_and_larger_clusters(kernel):
    task = Paxos("promise-counted-twice", [100, 200], [2, 3, 4, 5, 6], 1)
    own = schedule(f"{P_DECIDES}, Q Prepare yz, Q Promise z, Q Accept syz", task.values, task.acceptors)
    right = task.mistake.repair()
    half = right.replace("contains(&from)", "first() == Some(&from)")
    quorum = 'fn quorum(cx: &Context<Proposer>) -> usize { (cx.role("acceptor").len() / 2 + 1).min(3) }'
    lost = schedule(f"{P_DECIDES}, restart, Q Prepare syz, Q Accept syz", task.values, task.acceptors)
    for steps, code, points, told in [
        (own, half, 0, "your own schedule"),
        ("no step", half, 0, "with 5 acceptors"),
        (own, right + quorum, 0, "with 6 acceptors"),
        (lost.replace("restarts", "restarts with an empty disk"), right, 4, "still answers"),
    ]:
        answers = {"expose": Answers(schedule=steps), "repair": Answers(code=code)}
        task.examine(answers, kernel)
        marks = task.marks("repair", answers["repair"])
        assert sum(it.points for it in marks) == points and told in marks[-1].reason, marks


def homework(*words: str | Path, status: int = 0) -> str:
    path = os.pathsep.join([str(Path(sys.executable).parent), os.environ["PATH"]])
    environment = {**os.environ, "PATH": path, "PILLARS_NO_WALLS": str(int(not WALLS))}
    command = [os.environ["PILLARS_PROGRAM"], "homework", *words]
    ran = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=3600, check=False)
    assert ran.returncode == status and "Traceback" not in ran.stderr, ran.stdout + ran.stderr
    return ran.stdout + ran.stderr


def mark(course: Path, name: str, student: str, points: float) -> None:
    """Marks the written answer, as the Formgrader does."""
    with Gradebook(f"sqlite:///{course}/gradebook.db") as book:
        grade = book.find_grade("defend", name, name, student)
        grade.manual_score, grade.needs_manual_grade = points, False
        book.db.commit()


def solved(course: Course, student: str, name: str):
    task = course.task(student, name)
    return render(task, student, task.solution())


def with_slips(course: Course) -> dict[str, bytes]:
    slips, cap = solved(course, "31", "hw-queues"), solved(course, "31", "hw-cap")
    cell(slips, "measure").source += "\nlet mean_service = Estimate::of(&SERVICES);"
    cell(slips, "predict").source = ",".join(cell(slips, "predict").source.rsplit(".", 1))
    cell(slips, "defend").source = "YOUR ANSWER HERE"
    slips.cells.remove(cell(slips, "measure-points"))
    slips.cells += [new_code_cell("let rate = 0.0;"), new_markdown_cell("The manager is wrong.")]
    for answer in (cell(cap, f"history{it}") for it in "123"):
        answer.source = next(it for it in answer.source.splitlines() if '""' not in it)

    slow = solved(course, "32", "hw-queues")
    cell(slow, "measure").source += "\nstd::thread::sleep(std::time::Duration::from_secs(6));"
    cell(slow, "predict").source = "loop {}"
    slow.cells.append(new_code_cell("std::thread::sleep(std::time::Duration::from_secs(9999));"))
    notebooks = {"royzoe_31_1_a.ipynb": slips, "royzoe_31_2_b.ipynb": cap, "kimmin_32_3_a.ipynb": slow}
    return {name: json.dumps(it).encode() for name, it in (notebooks | {"kimmin_33_4_a.ipynb": cap}).items()}


def test_three_commands_lead_from_a_platforms_files_to_its_grades(tmp_path, kernel):
    course = Course(tmp_path / "course")
    (tmp_path / "list.csv").write_text(CANVAS, "utf-8")
    homework("new", course.folder, tmp_path / "list.csv")
    homework("assign", course.folder, "hw-queues", "hw-cap")
    with (course.folder / "nbgrader_config.py").open("a") as config:
        config.write("c.Execute.timeout = 4\n")
    (tmp_path / "all.zip").write_bytes(zipped(with_slips(course)))
    said = homework("grade", course.folder, "--column", "hw-queues=Week 1", tmp_path / "all.zip")

    def uploaded(file: str, heading: str) -> list[tuple[str, str]]:
        rows = csv.DictReader((course.folder / file).read_text("utf-8-sig").splitlines())
        return [(it["ID"], it[heading]) for it in rows]

    assert not (course.folder / "upload.csv").exists(), said
    assert "hw-queues: held back from the tables: mark the written answers of 31, 32 " in said
    for told in ("decimal comma", "added prose", "processor time", "by the clock", "33: missing", "made for `31`"):
        assert told in said.partition("Needs a look:")[2]
    assert "31: 7.5 of 12 points, and an answer to read" in said

    # Nothing runs again, and nothing is forgotten.
    graded = course.notebook("autograded", "32", "hw-queues")
    before = graded.stat().st_mtime_ns
    assert (homework("grade", course.folder, tmp_path / "all.zip"), graded.stat().st_mtime_ns) == (said, before)

    # A timeout holds no row back, and neither does another student's unmarked answer.
    mark(course.folder, "hw-queues", "32", 1)
    mark(course.folder, "hw-cap", "31", 2)
    assert "mark the written answers of 31 " in homework("grade", course.folder)
    assert uploaded("upload.csv", "Week 1 (71)") == [("32", "7")]
    assert uploaded("upload-hw-cap.csv", "hw-cap") == [("", "12"), ("31", "11")]

    # The lecturer imports both, corrects a mark, and exports the gradebook.
    mark(course.folder, "hw-queues", "31", 0)
    mark(course.folder, "hw-queues", "32", 3)
    (tmp_path / "list.csv").write_text(CANVAS.replace("m_kim,A,,", "m_kim,A,7.00,"), "utf-8")
    homework("new", course.folder, tmp_path / "list.csv")
    homework("grade", course.folder)
    assert uploaded("upload.csv", "Week 1 (71)") == [("31", "7.5"), ("32", "9")]
    assert [it.name for it in course.folder.glob("upload-*")] == ["upload-2.csv"]

    # As the student runs it, with the unused lines deleted.
    cap = nbformat.reads(with_slips(course)["royzoe_31_2_b.ipynb"].decode(), 4)
    outputs = kernel([it.source for it in cap.cells if it.cell_type == "code"])
    assert not any(it.error for it in outputs) and "".join(it.text for it in outputs).count("is read as") == 6


def test_an_own_set_is_tried_in_a_kernel_if_its_marking_needs_one() -> None:
    assert list(instances(type("Own", (Paxos,), {}), "seed", ["ada", "bob"])) == ["ada", "bob"]

    unrepaired = {"solution": lambda task: Answers(Paxos.solution(task), code="")}
    with pytest.raises(Refusal, match="earns 0 of the 4 points of `repair`"):
        instances(type("Own", (Paxos,), unrepaired), "seed", ["ada"])
