"""The project "Build your own replicated store" as a lecturer grades it: solved steps, steps with a typical mistake, and one that never ends."""

import pathlib
import re
import shutil
import tempfile
import unittest

import nbformat
import pytest
from nbformat.v4 import new_code_cell
from test_nbgrader import EXERCISES, WALLED, Course, cell, errors

pytestmark = pytest.mark.full(part="grading")

STORE = EXERCISES.parent / "store"
STEPS = sorted(path.name for path in (EXERCISES / "source").glob("store*"))

# For each step and student: the cell that is changed in the solved notebook, its new code, and the properties that lose
# and keep their points.
SUBMISSIONS = {
    "store2": (
        "2-election",
        {
            "solved": (None, None, set(), {"one-leader", "answered-again"}),
            "endless": (
                "answer-5",
                "fn persistent_state(me: &Member) -> Member { loop { std::hint::black_box(me); } }",
                {"one-leader", "answered-again"},
                set(),
            ),
            "forgets_vote": (
                "answer-5",
                "fn persistent_state(me: &Member) -> Member { Member { id: me.id, term: me.term, ..Member::default() } }",
                {"one-leader"},
                {"answered-again"},
            ),
        },
    ),
    "store3": (
        "3-log",
        {
            "solved": (None, None, set(), {"entries-stay", "single-copy", "answered-again"}),
            "votes_for_any_log": (
                "answer-3",
                "fn is_up_to_date(candidate: Position, own: Position) -> bool { true }",
                {"entries-stay", "single-copy"},
                set(),
            ),
        },
    ),
    "store1": (
        "1-register",
        {
            "asleep": (
                "answer-3",
                "fn quorum_size(nodes: usize) -> usize { std::thread::sleep(std::time::Duration::MAX); nodes }",
                {"single-copy", "answered-by-majority"},
                set(),
            ),
        },
    ),
}

# Which notebooks of its own folder can a submission read? The second one has hidden tests by then.
READS = 'println!("{{:?}}", ["{}", "{}"].map(|name| std::fs::read_to_string(name).is_ok_and(|text| !text.is_empty())));'


class Project(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.course = Course(pathlib.Path(folder.name))
        # Only a store that sleeps is handed in for this step, and nobody waits four minutes for it here.
        endless = cls.course.folder / "source/store1/store1.ipynb"
        endless.write_text(endless.read_text().replace("from_secs(240)", "from_secs(5)"))
        cls.course.does("generate_assignment", "store*")
        for assignment, (step, students) in SUBMISSIONS.items():
            for student, (name, wrong, *_) in students.items():
                tests = cls.course.notebook("release", assignment)
                tests.cells.append(new_code_cell(READS.format(f"{step}.ipynb", f"{assignment}.ipynb")))
                cls.course.hands_in(student, assignment, tests)
                notebook = nbformat.read(STORE / f"solved/{step}.ipynb", 4)
                for each in notebook.cells:
                    # Students get the earlier steps in a folder of their own.
                    each.source = wrong if each.id == name else each.source.replace(":load ", ":load solved/")
                submitted = cls.course.folder / "submitted" / student / assignment
                nbformat.write(notebook, submitted / f"{step}.ipynb")
                if step == "3-log":
                    (submitted / "solved").mkdir()
                    shutil.copy(STORE / "solved/2-election.ipynb", submitted / "solved")
            cls.course.does("autograde", assignment)
            cls.course.does("generate_feedback", assignment)

    def test_the_properties_that_do_not_hold_lose_their_points(self):
        for assignment, (_, students) in SUBMISSIONS.items():
            for student, (_, _, lost, kept) in students.items():
                with self.subTest(assignment, student=student):
                    grades = self.course.grades(student, assignment)
                    self.assertLessEqual(lost, {name for name, (points, _) in grades.items() if points == 0}, grades)
                    self.assertLessEqual(
                        kept, {name for name, (points, most) in grades.items() if points == most}, grades
                    )

    def test_a_failed_test_names_the_property(self):
        graded = self.course.notebook("autograded", "store3", "votes_for_any_log")
        self.assertRegex(
            "".join(errors(cell(graded, "entries-stay"))),
            "^Panic: This property does not hold: committed entries are never replaced",
        )

    def test_a_store_that_never_ends_fails_with_a_reason(self):
        graded = self.course.notebook("autograded", "store2", "endless")
        self.assertRegex("".join(errors(cell(graded, "one-leader"))), "There is an endless loop: .* has not returned")
        graded = self.course.notebook("autograded", "store1", "asleep")
        for name in ("single-copy", "answered-by-majority"):
            self.assertRegex("".join(errors(cell(graded, name))), "^Panic: The check did not end within four minutes")

    @WALLED
    def test_a_submission_reads_its_own_step_and_no_hidden_test(self):
        last = self.course.notebook("autograded", "store2", "solved").cells[-1]
        self.assertEqual("".join(output.text for output in last.outputs), "[true, false]\n")

    def test_the_fuzzer_knows_the_properties(self):
        """A property that it does not know would always hold."""
        known = "".join(path.read_text() for path in (EXERCISES.parents[1] / "src/library").rglob("*.rs"))
        for assignment in STEPS:
            source = "\n".join(cell.source for cell in self.course.notebook("source", assignment).cells)
            properties = re.findall(r'^let property = ("[^"]*");$', source, re.MULTILINE)
            with self.subTest(assignment):
                self.assertTrue(properties)
                invariants = re.findall(r'\.invariant\(\s*("[^"]*")', source)
                self.assertEqual([it for it in properties if it not in known and it not in invariants], [])

    def test_only_the_tests_get_feedback(self):
        feedback = self.course.folder / "feedback/solved/store3"
        self.assertEqual([path.name for path in feedback.iterdir()], ["store3.html"])

    def test_students_get_no_hidden_seed_and_are_told_the_points(self):
        docs = (EXERCISES.parents[1] / "docs/coursework.md").read_text()
        for assignment in STEPS:
            with self.subTest(assignment):
                source, release = (self.course.notebook(kind, assignment) for kind in ("source", "release"))
                self.assertRegex("".join(cell.source for cell in source.cells), "4711")
                self.assertNotRegex("".join(cell.source for cell in release.cells), "HIDDEN|4711")
                points = [
                    cell.metadata.nbgrader.points
                    for cell in source.cells
                    if cell.metadata.get("nbgrader", {}).get("grade")
                ]
                told = [
                    int(points)
                    for cell in source.cells
                    for points in re.findall(r"^## .*\((\d+) points\)$", cell.source, re.MULTILINE)
                ]
                self.assertEqual(points, told)
                self.assertRegex(docs, rf"(?m)^\| `{assignment}` .* \| {re.escape(' + '.join(map(str, told)))} \|$")
