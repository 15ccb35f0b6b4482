"""The labs as a lecturer grades them: lab 1, with submissions that are right, half finished and broken."""

import pathlib
import re
import shutil
import sys
import tempfile
import unittest

import nbformat
import pytest
from nbformat.v4 import new_code_cell
from test_nbgrader import EXERCISES, WALLED, Course, cell, errors

pytestmark = pytest.mark.full(part="grading")

HANDOUTS = sorted((EXERCISES.parent / "labs").glob("*.ipynb"))
REFERENCES = EXERCISES.parents[1] / "tests/labs/solutions"

# The client never asks again, and the server has no disk.
HALF_FINISHED = """use pillars::labs::*;

data! {
    enum Message { Call(Request, StoreCall), Result(Request, i64) }
    struct Client;
    #[derive(Default)]
    struct Server { values: BTreeMap<u64, i64> }
}
impl Actor for Client {
    type Object = StoreSpec;
    type Message = Message;
    fn on_request(&mut self, id: Request, call: StoreCall, cx: &mut Context<Self>) {
        cx.to_role("server", Message::Call(id, call));
    }
    fn on_message(&mut self, _from: usize, message: Message, cx: &mut Context<Self>) {
        if let Message::Result(id, value) = message { cx.reply(id, value); }
    }
}
impl Actor for Server {
    type Object = StoreSpec;
    type Message = Message;
    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        let Message::Call(id, call) = message else { return };
        let value = self.values.entry(call.key()).or_default();
        *value = call.result(*value);
        cx.send(from, Message::Result(id, *value));
    }
}
fn solution() -> Lab {
    Lab::key_value(Client, Server::default())
}"""

# A handler that allocates without end. Only the last stage has so many keys, which spares the test four gigabytes.
HOARDS = """let mut hoard = vec![];
        while self.values.len() > 50 { hoard.push(std::hint::black_box(vec![1_u8; 1 << 20])); }
        let value ="""

# What each student has in the handout's cell `solution`. nbgrader grades them in this order.
SOLUTIONS = {
    "greedy": HALF_FINISHED.replace("let value =", HOARDS),
    "half": HALF_FINISHED,
    "mistyped": HALF_FINISHED.replace("call.key()", "call.kee()"),
    "solved": ":load key_value.rs",
    "untouched": None,
}


def hands_in(course, student, solution, more):
    """Submits the tests with `more` cells, and the handout with `solution` in its cell. Returns the folder."""
    tests = course.notebook("release", "lab1")
    tests.cells.extend(map(new_code_cell, more))
    course.hands_in(student, "lab1", tests)
    notebook = nbformat.read(HANDOUTS[0], 4)
    if solution:
        next(each for each in notebook.cells if each.id == "solution").source = solution
    folder = course.folder / "submitted" / student / "lab1"
    nbformat.write(notebook, folder / HANDOUTS[0].name)
    return folder


class Labs(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.course = Course(pathlib.Path(folder.name))
        cls.course.does("generate_assignment", "lab1")
        reads = f'println!("{{:?}}", ["store.rs", "{REFERENCES}/store.rs"].map(|it| std::fs::read(it).is_ok()));'
        for student, solution in SOLUTIONS.items():
            submitted = hands_in(cls.course, student, solution, [reads] if student == "solved" else [])
            if student == "solved":
                for name in ("key_value.rs", "client.rs", "store.rs"):
                    shutil.copy(REFERENCES / name, submitted)
                # What rust-analyzer leaves behind.
                (submitted / "target").mkdir()
                (submitted / "target/CACHEDIR.TAG").touch()
        cls.course.does("autograde", "lab1")
        cls.course.does("generate_feedback", "lab1", "--student=half")

    def points(self, student):
        return [points for _, (points, _) in sorted(self.course.grades(student, "lab1").items())]

    def said(self, student, name):
        return "".join(errors(cell(self.course.notebook("autograded", "lab1", student), name)))

    def test_the_reference_in_files_gets_all_points(self):
        self.assertEqual(sum(self.points("solved")), 100)
        self.assertFalse((self.course.folder / "autograded/solved/lab1/target").exists())

    def test_the_untouched_handout_gets_none(self):
        self.assertEqual(self.points("untouched"), [0] * 5)
        self.assertIn("every call is answered", self.said("untouched", "stage-1"))

    def test_half_a_solution_gets_partial_credit_and_is_told_the_broken_promise(self):
        self.assertEqual(self.points("half"), [15, 0, 0, 0, 15])
        feedback = (self.course.folder / "feedback/half/lab1/lab1.html").read_text()
        self.assertRegex(feedback, "The promise “every call is answered[^”]*” is broken")

    def test_a_solution_that_does_not_compile_is_shown_the_error(self):
        self.assertEqual(self.points("mistyped"), [0] * 5)
        self.assertIn("no method named `kee`", self.said("mistyped", "load"))

    @unittest.skipUnless(sys.platform == "linux", "only Linux has the limit")
    def test_a_solution_that_exhausts_memory_is_told_so_and_keeps_its_other_points(self):
        self.assertEqual(self.points("greedy"), [15, 0, 0, 0, 0])
        self.assertIn("more than 1 GiB of memory", self.said("greedy", "stage-5"))

    def test_grading_again_gives_the_same_points_and_reasons(self):
        def result():
            return self.points("half"), [self.said("half", f"stage-{stage}") for stage in range(1, 6)]

        before = result()
        self.course.does("autograde", "lab1", "--force", "--student=half")
        self.assertEqual(result(), before)

    @WALLED
    def test_a_submission_reads_its_own_files_and_no_reference(self):
        last = self.course.notebook("autograded", "lab1", "solved").cells[-1]
        self.assertEqual("".join(output.text for output in last.outputs), "[true, false]\n")

    def test_each_assignment_has_the_stages_and_points_of_its_handout(self):
        self.assertEqual(len(HANDOUTS), len(list((EXERCISES / "source").glob("lab*"))))
        for lab, handout in enumerate(HANDOUTS, 1):
            with self.subTest(handout.name):
                text = "\n".join(each.source for each in nbformat.read(handout, 4).cells)
                stages = re.findall(r"(?m)^\| (\d+)\. ([^|]+) \| (\d+) \|", text)
                self.assertEqual(sum(int(points) for *_, points in stages), 100)
                source = self.course.notebook("source", f"lab{lab}")
                self.assertIn(f":load {handout.name}\n", cell(source, "load").source)
                text = "\n".join(each.source for each in source.cells)
                self.assertEqual(re.findall(r"(?m)^## Stage (\d+): (.+) \((\d+) points\)$", text), stages)
                tests = [each for each in source.cells if each.metadata.get("nbgrader", {}).get("grade")]
                self.assertEqual([test.metadata.nbgrader.points for test in tests], [int(it[2]) for it in stages])
                for stage, test in enumerate(tests, 1):
                    grade = rf"::pillars::labs::grade\(&solution\(\), {lab}, {stage}, "
                    hidden = rf"// BEGIN HIDDEN TESTS\n({grade}\d+\);\n){{2}}// END HIDDEN TESTS"
                    self.assertRegex(test.source, rf"^// This cell may take 1000 seconds.\n{grade}1\);\n{hidden}$")

    def test_students_get_no_hidden_seed(self):
        released = "".join(each.source for each in self.course.notebook("release", "lab1").cells)
        self.assertEqual(re.findall(r"grade\(.*, (\d+)\);", released), ["1"] * 5)
