"""A lecturer's course and the students' notebooks from an earlier version, graded with this kernel.

EARLIER names the folder with that version's files.
"""

import os
import pathlib
import shutil
import tempfile
import unittest

from test_nbgrader import Course

NOTEBOOKS = pathlib.Path(os.environ["EARLIER"]) / "notebooks"


class EarlierCourse(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.course = Course(pathlib.Path(folder.name), NOTEBOOKS / "exercises")

    def points(self, student, assignment):
        grades = self.course.grades(student, assignment).values()
        return sum(points for points, _ in grades), sum(most for _, most in grades)

    def test_each_solved_step_gets_its_points_and_a_starter_does_not(self):
        for number in range(1, 7):
            assignment = f"store{number}"
            self.course.does("generate_assignment", assignment)
            steps = {"solved": NOTEBOOKS / "store/solved", "idle": NOTEBOOKS / "store"}
            for student, folder in steps.items():
                self.course.hands_in(student, assignment, self.course.notebook("release", assignment))
                submitted = self.course.folder / "submitted" / student / assignment
                (submitted / "solved").mkdir()
                for step in (NOTEBOOKS / "store/solved").glob(f"[1-{number}]-*.ipynb"):
                    shutil.copy(step, submitted / "solved")
                    shutil.copy(folder / step.name, submitted)
            self.course.does("autograde", assignment)
            with self.subTest(assignment):
                self.assertEqual(self.points("solved", assignment), (10, 10))
                self.assertLess(self.points("idle", assignment)[0], 10)

    def test_the_assignment_on_consensus_gets_the_points_of_its_code(self):
        self.course.does("generate_assignment", "consensus")
        for student, kind in (("solved", "source"), ("idle", "release")):
            self.course.hands_in(student, "consensus", self.course.notebook(kind, "consensus"))
        self.course.does("autograde", "consensus")
        self.assertEqual([self.points(it, "consensus")[0] for it in ("solved", "idle")], [7, 0])


if __name__ == "__main__":
    unittest.main()
