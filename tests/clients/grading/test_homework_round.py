"""A round of homework as a lecturer does it, from the class list to the grades. PILLARS_PROGRAM names the program."""

import csv
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import nbformat
import pytest
from homework_student import cell, program
from nbformat import NotebookNode
from nbformat.v4 import new_code_cell
from nbgrader.api import Gradebook
from test_homework import SEED

# isort: split
# test_homework has put this package on the path.
from homework.notebook import render
from homework.sets import SETS

pytestmark = pytest.mark.full(part="grading")

CLASS = """Name,ID
José Núñez,solved
"Hopper, Grace",programs
=1+1,idle
../x,copies
<b>Eve</b>;@SUM(1),mixed
Tom Torn,torn
"""
WALLS = (
    subprocess.run(
        "unshare --map-root-user --mount setpriv true", shell=True, capture_output=True, check=False
    ).returncode
    == 0
)
# What one student has written in place of right answers. Each accident costs the points of its own part.
ACCIDENTS = {
    "hw-queues": {"measure": 'loop { println!("rate = 1"); }', "predict": "std::process::abort();"},
    "hw-quorums": {"audit": "let downtime = ;"},
    "hw-paxos": {"repair": "impl Acceptor { fn store(&self, _cx: &mut Context<Self>) { loop {} } }"},
    "hw-control": {"identify": "loop {}"},
    "hw-alarms": {"textbook": 'panic!("on purpose");'},
}
STYLED = ['Table::new("Mine").numbers("x", &[1.0, 2.0])', 'claim("mine", true)']
READS = """for path in ["seed.txt", "instances", "solutions", "homework", "handouts", "autograded"] {
    if std::path::Path::new("../../..").join(path).exists() { println!("{path}"); }
}"""


class Round(unittest.TestCase):
    course: Path
    said: str

    @classmethod
    def runs(cls, *command: str | Path, status: int = 0) -> str:
        path = os.pathsep.join([str(Path(sys.executable).parent), os.environ["PATH"]])
        environment = {**os.environ, "PATH": path, "PILLARS_NO_WALLS": str(int(not WALLS))}
        ran = subprocess.run(
            command, cwd=cls.course, env=environment, capture_output=True, text=True, timeout=3600, check=False
        )
        assert ran.returncode == status and "Traceback" not in ran.stderr, ran.stdout + ran.stderr
        return ran.stdout + ran.stderr

    @classmethod
    def homework(cls, command: str, *words: str, status: int = 0) -> str:
        return cls.runs(os.environ["PILLARS_PROGRAM"], "homework", command, cls.course, *words, status=status)

    @classmethod
    def notebook(cls, stage: str, student: str, name: str) -> NotebookNode:
        return nbformat.read(cls.course / stage / student / name / f"{name}.ipynb", 4)

    @classmethod
    def hands_in(cls, student: str, name: str, notebook: NotebookNode) -> Path:
        path = cls.course / "submitted" / student / name / f"{name}.ipynb"
        path.parent.mkdir(parents=True, exist_ok=True)
        nbformat.write(notebook, path)
        return path

    @classmethod
    def setUpClass(cls) -> None:
        cls.course = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="my course ")))
        (cls.course / "class.csv").write_text(CLASS, "utf-8")
        (cls.course / "seed.txt").write_text(SEED)
        cls.homework("new", "class.csv")
        cls.homework("assign")
        cls.homework("solve")
        for name in SETS:
            for student in ("solved", "copies"):
                cls.hands_in(student, name, cls.notebook("solutions", "solved", name))
            cls.hands_in("idle", name, cls.notebook("handouts", "idle", name))
            cls.hands_in("programs", name, cls.with_programs(name))
            cls.hands_in("mixed", name, cls.with_accidents(name))
        unfinished = cls.notebook("handouts", "torn", "hw-cap")
        cls.hands_in("torn", "hw-cap", unfinished).write_text('{"cells": [')
        cls.hands_in("stranger", "hw-cap", unfinished)
        cls.hands_in("torn", "week5", unfinished)
        cls.said = cls.homework("grade", status=1)

    @classmethod
    def with_programs(cls, name: str) -> NotebookNode:
        """This student has also deleted every read-only cell."""
        notebook = cls.notebook("solutions" if name in ("hw-cap", "hw-paxos") else "handouts", "programs", name)
        program(notebook, name)
        notebook.cells = [it for it in notebook.cells if not it.metadata.get("nbgrader", {}).get("locked")]
        return notebook

    @classmethod
    def with_accidents(cls, name: str) -> NotebookNode:
        notebook = cls.notebook("solutions", "mixed", name)
        for part, source in ACCIDENTS.get(name, {}).items():
            cell(notebook, part).source = source
            cell(notebook, f"{part}-points").source = "2.0"
        if name == "hw-alarms":
            # A general program on altered data.
            cell(notebook, "data").source = "const HEALTHY: [f64; 4000] = [1.0; 4000];"
            cell(notebook, "describe").source += "\nlet mean = HEALTHY.iter().sum::<f64>() / 4000.0;"
        if name == "hw-cap":
            notebook.cells += map(new_code_cell, [*STYLED, READS])
        return notebook

    def grades(self, student: str, name: str) -> dict[str, tuple[float, float]]:
        with Gradebook(f"sqlite:///{self.course}/gradebook.db") as book:
            grades = book.find_submission_notebook(name, name, student).grades
            return {it.name[:-7]: (it.score, it.max_score) for it in grades if it.name.endswith("-points")}

    def feedback(self, student: str, name: str) -> str:
        return (self.course / "feedback" / student / name / f"{name}.html").read_text("utf-8")

    def test_right_answers_earn_all_points_and_an_accident_costs_only_its_own(self) -> None:
        for student in ("solved", "programs", "mixed"):
            for name in SETS:
                lost = ACCIDENTS.get(name, {}) if student == "mixed" else {}
                for part, (points, most) in self.grades(student, name).items():
                    with self.subTest(student, part=part):
                        told = cell(self.notebook("autograded", student, name), f"{part}-points").outputs
                        self.assertEqual(points, 0 if part in lost else most, told)
        self.assertIn("it did not end in time", self.feedback("mixed", "hw-control"))
        self.assertLess(len(self.feedback("mixed", "hw-queues")), 3_000_000)

    def test_a_handout_runs_is_formatted_and_earns_nothing(self) -> None:
        self.assertEqual(self.said.count("idle: 0 of 12 points\n"), len(SETS), self.said)
        for name in SETS:
            outputs = [it for each in self.notebook("autograded", "idle", name).cells for it in each.get("outputs", [])]
            self.assertEqual([it for it in outputs if it.output_type == "error"], [])
        self.runs(os.environ["PILLARS_PROGRAM"], "fmt", "--check", "handouts/idle")

    def test_a_copied_notebook_is_graded_on_the_instance_of_the_student_who_hands_it_in(self) -> None:
        grades = [it for name in SETS for part, it in self.grades("copies", name).items() if part != "repair"]
        self.assertLess(sum(points for points, _ in grades), sum(most for _, most in grades) / 2)
        graded, own = (self.notebook(stage, "copies", "hw-queues") for stage in ("autograded", "handouts"))
        self.assertEqual(cell(graded, "size-text").source, cell(own, "size-text").source)
        self.assertIn("By Pollaczek–Khinchine", self.feedback("copies", "hw-queues"))

    @unittest.skipUnless(WALLS or "CI" in os.environ, "no walls on this machine")
    def test_the_seed_reaches_no_student(self) -> None:
        self.assertEqual(self.notebook("autograded", "mixed", "hw-cap").cells[-1].outputs[0].text, "autograded\n")
        files = [it.name for it in self.course.rglob("*") if it.is_file() and SEED.encode() in it.read_bytes()]
        self.assertEqual(files, ["seed.txt"])

    def test_what_cannot_be_graded_is_named(self) -> None:
        for told in ("torn: not graded: .*JSON", "stranger: not graded: .*not assigned", "week5.ipynb': not graded"):
            self.assertRegex(self.said, told)

    def test_the_feedback_shows_no_style_sheet_as_text(self) -> None:
        table, claim = (it.outputs[0].data for it in self.notebook("autograded", "mixed", "hw-cap").cells[-3:-1])
        self.assertIn("<table", table["text/html"])
        self.assertIn("mine", claim["text/plain"])
        self.assertNotRegex(self.feedback("mixed", "hw-cap"), "&lt;(style|details)|pillars-table{")

    def test_names_stay_text(self) -> None:
        self.runs("nbgrader", "export", "--to", "plain.csv")
        names = {"José Núñez", "Hopper, Grace", "'=1+1", "../x", "‹b›Eve‹/b›;'@SUM(1)", "Tom Torn"}
        for table in ("grades.csv", "plain.csv"):
            rows = list(csv.DictReader((self.course / table).read_text("utf-8-sig").splitlines()))
            self.assertEqual({it["last_name"] for it in rows}, names)
            self.assertEqual({it["score"] for it in rows if it["student_id"] == "programs"}, {"9.0"})

    def test_a_latecomer_and_a_resubmission_change_nothing_for_the_others(self) -> None:
        name, graded = "hw-quorums", self.course / "autograded/idle/hw-quorums/hw-quorums.ipynb"
        before = graded.stat().st_mtime_ns
        shutil.rmtree(self.course / "submitted/torn/week5")
        self.hands_in("torn", name, self.notebook("handouts", "torn", name))
        self.runs("nbgrader", "autograde", name)
        self.assertEqual(self.grades("torn", name)["design"], (0, 4))
        with Gradebook(f"sqlite:///{self.course}/gradebook.db") as book:
            book.find_grade("defend", name, name, "torn").manual_score = 2
            book.db.commit()
        self.hands_in("torn", name, self.notebook("solutions", "torn", name))
        (self.course / "late.csv").write_text("Name,ID\nTom Torn,namesake")
        self.assertIn("7 (1 new)", self.homework("new", "late.csv"))
        self.assertIn("1 written to handouts, 6 there already", self.homework("assign", name))
        self.assertIn("torn: 11 of 12", self.homework("grade", name))
        self.assertEqual(graded.stat().st_mtime_ns, before)
        self.assertTrue((self.course / "grades-1.csv").exists())

    def test_another_process_draws_the_same_instances(self) -> None:
        for name, kind in SETS.items():
            self.assertEqual(self.notebook("handouts", "idle", name), render(kind.of(SEED, "idle"), "idle"))
