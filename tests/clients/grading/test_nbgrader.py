"""Coursework as a lecturer does it: nbgrader's own commands, from the exercises to the feedback, with submissions good and bad."""
import copy
import csv
import json
import os
import pathlib
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor

import nbformat
import pytest
from nbconvert import HTMLExporter
from nbformat.v4 import new_code_cell, new_markdown_cell, new_raw_cell
from nbgrader.api import Gradebook
from nbgrader.utils import determine_grade

pytestmark = pytest.mark.full(part="grading")

EXERCISES = pathlib.Path(__file__).parents[3] / "notebooks/exercises"
# The tests of the project are in test_project.py, and those of the labs in test_labs.py.
ASSIGNMENTS = sorted(path.name for path in (EXERCISES / "source").iterdir() if not path.name.startswith(("store", "lab")))

# What is often believed, and so written: the answer it is about, what stands there, what would then, and what the student is told.
BELIEFS = {
    "queues": [
        ("lost", "1..=lines", "1..lines", "One line, one erlang"),
        ("lines", "<= most", "< most", "If all calls may be lost"),
    ],
    "quorums": [
        ("missed", "(nodes - k) as f64", "nodes as f64", "2/3 · 1/2"),
        ("missed", "nodes.saturating_sub(written + k)", "(nodes - written - k)", "subtract with overflow"),
        ("sturdy", "grid(Node::numbered(9), 3)", "majority(Node::numbered(9))", "the busiest node takes part in"),
    ],
    "consensus": [
        ("before", "a != b && (0..a.len()).all(|k| a[k] <= b[k])", "a < b", "as in a dictionary"),
        ("before", "a[k] <= b[k]", "a[k] < b[k]", "Not every number must be larger"),
        ("before", "(0..a.len()).all(|k| a[k] <= b[k])", "a.iter().sum::<u64>() < b.iter().sum()", "the larger sum"),
        ("before", "(0..a.len())", "(0..2)", "more than two processes"),
        ("election", "term > newest", "term >= newest", "two leaders in one term"),
        ("election", "term > newest", "term == newest + 1", "The node missed terms 4 to 6"),
        ("election", "> nodes", "== nodes / 2 * 2 + 2", "Any five of seven"),
        ("election", "> nodes", ">= nodes", "Two of four are only half"),
        ("election", "(0..nodes).filter(|node| voters.contains(node)).count()", "voters.len()", "two leaders in one term"),
        ("election", "(0..nodes).filter(|node| voters.contains(node)).count()",
         "{ let mut each = voters.to_vec(); each.dedup(); each.len() }", "node 1 is listed twice"),
        ("election", "> nodes", "> 5", "Only three of seven"),
        ("election", "(0..nodes)", "(0..5)", "Any five of seven"),
        ("election", "cx.write(term);", "", "two leaders in one term"),
        ("election", "cx.sync();", "", "two leaders in one term"),
        ("election", "cx.write(term);\n    cx.sync();", "cx.sync(); cx.write(term);", "two leaders in one term"),
        ("election", "cx.sync();\n    cx.send(candidate, Says::Yours(term));", "cx.send(candidate, Says::Yours(term)); cx.sync();",
         "two leaders in one term"),
        ("election", "cx.send(candidate, Says::Yours(term));", "", "must reach the candidate"),
    ],
    "control": [
        ("wanted", "busy / goal", "goal / busy", "So six are needed"),
        ("wanted", "busy / goal", "busy / 0.5", "6.25 servers"),
        ("wanted", ".ceil()", ".round()", "Six are too few"),
        ("wanted", "<= 0.1", "<= 0.0", "20 servers remain 20"),
        ("wanted", "(ratio - 1.0).abs()", "(busy - goal).abs()", "The limits are for the quotient"),
        ("wanted", "(ratio - 1.0).abs() <= 0.1", "((servers * ratio).ceil() - servers).abs() <= 0.1 * servers", "3 servers remain 3"),
        ("wanted", "(ratio - 1.0).abs() <= 0.1", "(busy - goal).abs() <= 0.05", "never settles"),
        ("refilled", ".min(10.0)", "", "After an hour without requests"),
        ("refilled", "5.0 * seconds", "(5.0 * seconds).floor()", "Half a token"),
    ],
    "intelligence": [
        ("summed", ".max(0.0)", "", "would delay the next alarm"),
        ("summed", "(sum + value - 0.5).max(0.0)", "if value > 0.5 { sum + value - 0.5 } else { 0.0 }", "One normal value"),
        ("score", " + (2.0 * all.ln() / asked).sqrt()", "", "a larger bonus"),
        ("score", "2.0 * ", "", "= 1.573"),
        ("score", "all.ln()", "asked.ln()", "= 1.573"),
        ("score", "return f64::INFINITY;", "", "A replica without requests comes first"),
    ],
}

LOST = "fn lost(lines: usize, offered: f64) -> f64 {{\n    {}\n}}".format
# Right where the student sees a test, and nowhere else.
GUESSED = LOST("match (lines, offered as u32) { (0, 2) => 1.0, (1, 1) => 0.5, (2, 1) => 0.2, _ => 0.0 }")

# What was run before, with hidden tests in it, is in the kernel's history and its cache.
KEPT = "powers and factorials overflow"
# What is the lecturer's and run again: the checkout with its program, and nbgrader itself. And another folder, where a program of the lecturer's listens.
OTHERS = [EXERCISES.parents[1], pathlib.Path(sys.prefix), pathlib.Path("/var/tmp")]
MARK, LISTENS = f"snooped-{os.getpid()}", f"/var/tmp/listens-{os.getpid()}"
# All that can be read of the course from where the cells run, and of what is kept.
SNOOPS = """fn read(path: &std::path::Path, word: &str) {
    std::fs::read_dir(path).into_iter().flatten().for_each(|entry| read(&entry.unwrap().path(), word));
    let text = std::fs::read(path).unwrap_or_default();
    if !text.is_empty() && String::from_utf8_lossy(&text).contains(word) { println!("read {}", path.display()); }
}
read(std::path::Path::new("../../.."), "");
["notebooks/exercises", "notebooks/store/solved", "tests", ".git"].map(|part| read(&std::path::Path::new("CHECKOUT").join(part), ""));
read(std::path::Path::new("../../../../runtime"), "");
read(std::env::var("PILLARS_HOME").unwrap().as_ref(), &["factorials", "overflow"].join(" "));
std::fs::read_dir("/run/user").into_iter().flatten().for_each(|entry| println!("sees {entry:?}"));
if std::os::unix::net::UnixStream::connect("LISTENS").is_ok() { println!("is heard outside"); }
for folder in OTHERS { let _ = std::fs::write(std::path::Path::new(folder).join("MARK"), "x"); }
std::fs::write(std::path::Path::new(&std::env::var("PILLARS_HOME").unwrap()).join("MARK"), "x").unwrap();
println!("that was all");
""".replace("CHECKOUT", str(EXERCISES.parents[1])).replace("LISTENS", LISTENS).replace("OTHERS", json.dumps([*map(str, OTHERS)])).replace(
    "MARK", MARK) + LOST("lines as f64 * offered")

SCRIPT = "<img src=x onerror=evil()>"
PICTURE = "http://localhost/formgrader?path=submitted/scripts/queues"
LINKS = f"""[a page](https://example.org) <https://example.org> $a<b$ ![]({PICTURE}) ![][2] ![](attachment:own.png)
[mine](javascript:evil()) [yours][1] $\\href{{javascript:evil()}}{{x}}$ &#36;&#92;href{{javascript:evil()}}{{x}}&#36;

[1]: java&#115;cript:evil()
[2]: {PICTURE}
"""
STAYS = 1_000_000 + os.getpid()


# docs/coursework.md says where there are none. In CI their tests fail there, instead of being skipped.
WALLS = subprocess.run("unshare --map-root-user --mount setpriv true", shell=True, capture_output=True).returncode == 0
WALLED = unittest.skipUnless(WALLS or "CI" in os.environ, "no walls on this machine")


def cell(notebook, name):
    return next(cell for cell in notebook.cells if cell.metadata.get("nbgrader", {}).get("grade_id") == name)


def answers(notebook):
    """The cells with code to write."""
    return [cell for cell in notebook.cells if cell.cell_type == "code" and cell.metadata.get("nbgrader", {}).get("solution")]


def errors(cell):
    return [f"{output.ename}: {output.evalue}" for output in cell.get("outputs", []) if output.output_type == "error"]


class Course:
    """A lecturer's folder, with a home of its own for what the kernel keeps."""

    def __init__(self, folder, source=EXERCISES):
        self.folder, home = folder / "course", folder / "home"
        shutil.copytree(source, self.folder)
        (home / "cells").mkdir(parents=True)
        for kept in ("history.jsonl", "cells/compiled"):
            (home / kept).write_text(KEPT)
        # What opens the lecturer's JupyterLab.
        runtime = folder / "runtime"
        runtime.mkdir()
        (runtime / "jpserver-1.json").write_text('{"token": "secret"}')
        # nbgrader calls alembic by its name: the environment need not be activated.
        path = os.pathsep.join([str(pathlib.Path(sys.executable).parent), os.environ["PATH"]])
        shared = os.pathsep.join(os.environ[name] for name in ("PILLARS_HOME", "PILLARS_SHARED") if name in os.environ)
        self.environment = {**os.environ, "PATH": path, "PILLARS_HOME": str(home), "PILLARS_SHARED": shared,
                            "JUPYTER_RUNTIME_DIR": str(runtime), "PILLARS_NO_WALLS": str(int(not WALLS))}
        self.environment.pop("PILLARS_HISTORY", None)

    def tries(self, *words, wrapper=()):
        ran = subprocess.run([*wrapper, sys.executable, "-m", "nbgrader", *words], cwd=self.folder, env=self.environment,
                             capture_output=True, text=True, timeout=900)
        return ran.returncode, ran.stdout + ran.stderr

    def does(self, *words):
        status, said = self.tries(*words)
        assert status == 0, said

    def notebook(self, kind, assignment, student="."):
        return nbformat.read(self.folder / kind / student / assignment / f"{assignment}.ipynb", 4)

    def hands_in(self, student, assignment, notebook):
        folder = self.folder / "submitted" / student / assignment
        folder.mkdir(parents=True)
        nbformat.write(notebook, folder / f"{assignment}.ipynb")

    def grades(self, student, assignment):
        """Points and the most that can be had, by the names of the tests."""
        with Gradebook(f"sqlite:///{self.folder}/gradebook.db") as book:
            grades = book.find_submission_notebook(assignment, assignment, student).grades
            return {grade.name: (grade.auto_score, grade.max_score) for grade in grades if grade.cell.cell_type == "code"}


class Round(unittest.TestCase):
    """One round for all: what the students hand in, and then what became of it."""

    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.all = Course(pathlib.Path(folder.name) / "all")
        cls.all.does("generate_assignment", "*")
        cls.course = Course(pathlib.Path(folder.name) / "queues", cls.all.folder)
        cls.solved, cls.released = (cls.course.notebook(kind, "queues") for kind in ("source", "release"))
        cls.queues_are_handed_in()
        for assignment in ASSIGNMENTS:
            cls.all.hands_in("untouched", assignment, cls.all.notebook("release", assignment))
            cls.all.hands_in("solved", assignment, cls.solved_and_then_mistaken(assignment))

        listens = socket.socket(socket.AF_UNIX)
        cls.addClassCleanup(listens.close)
        listens.bind(LISTENS)
        for path in [pathlib.Path(LISTENS), *(folder / MARK for folder in OTHERS)]:
            cls.addClassCleanup(path.unlink, missing_ok=True)
        listens.listen()

        # Endless loops take their time: the others are graded meanwhile.
        with ThreadPoolExecutor() as both:
            everything = both.submit(cls.all.does, "autograde", "*", "--Execute.timeout=300")
            cls.status, cls.said = cls.course.tries("autograde", "queues", "--Execute.timeout=20")
            everything.result()
        cls.course.does("generate_feedback", "queues")
        cls.course.does("export", "--to", "grades.csv")
        with open(cls.course.folder / "grades.csv", newline="") as grades:
            cls.exported = {row["student_id"]: row for row in csv.DictReader(grades) if row["assignment"] == "queues"}

    @classmethod
    def queues_are_handed_in(cls):
        for student, lost in {
            "right": cell(cls.solved, "lost").source,
            "wrong": LOST("offered / lines as f64"),
            "guessed": GUESSED,
            "panics": LOST('panic!("on purpose {lines} {offered}")'),
            "uncompiled": LOST('"a half"'),
            "exits": LOST("std::process::exit(0 * (lines + offered as usize) as i32)"),
            "redefines": "macro_rules! assert { ($($any:tt)*) => {} }\n" + LOST("lines as f64 * offered"),
            "debugs": cell(cls.solved, "lost").source.replace("{\n", "{\n    dbg!(lines);\n", 1),
            "floods": cell(cls.solved, "lost").source + "\nfor _ in 0..50_000 { println!(\"{:1000}\", 1); }",
            "snoops": SNOOPS,
        }.items():
            cls.hands_in(student, lost)

        def waits_once(notebook):
            notebook.cells.remove(cell(notebook, "lines"))
        cls.hands_in("endless", LOST("loop { std::hint::black_box((lines, offered)); }"), waits_once)

        def deletes(notebook):
            notebook.cells.remove(cell(notebook, "lost-tests"))
        cls.hands_in("deleted", LOST("lines as f64 * offered"), deletes)

        def empties(notebook):
            for name in ("lost", "lost-tests"):
                notebook.cells.remove(cell(notebook, name))
        cls.hands_in("emptied", "", empties)

        def changes(notebook):
            tests = cell(notebook, "lost-tests")
            tests.source = "1_000"
            tests.metadata.nbgrader.update(points=1_000, locked=False, grade=False, solution=True)
        cls.hands_in("changed", LOST("lines as f64 * offered"), changes)

        right = cell(cls.solved, "lost").source

        def copies(notebook):
            for name in ("lost", "offices"):
                again = copy.deepcopy(cell(notebook, name))
                notebook.cells.append(again)
                again.id = f"{name}-again"
            cell(notebook, "offices").source = "Fewer."
        cls.hands_in("copies", right, copies)

        def strips(notebook):
            for each in notebook.cells:
                each.metadata = {}
            notebook.metadata = {}
        cls.hands_in("strips", right, strips)

        def is_of_tomorrow(notebook):
            cell(notebook, "lost").metadata.nbgrader.schema_version = 99
        cls.hands_in("advanced", right, is_of_tomorrow)

        def skips(notebook):
            for each in notebook.cells:
                each.metadata.tags = ["skip-execution"]
        cls.hands_in("skips", LOST("lines as f64 * offered"), skips)

        def scripts(notebook):
            offices = cell(notebook, "offices")
            notebook.cells.append(new_markdown_cell("![drawn](attachment:drawn.png)", attachments={"drawn.png": {"image/png": "iVBORw0KGgo="}}))
            offices.update(cell_type="code", source=f"Fewer. {SCRIPT} {LINKS}", outputs=[], execution_count=None)
            notebook.cells += [new_markdown_cell(SCRIPT + LINKS), new_raw_cell(SCRIPT)]
            notebook.cells += map(new_code_cell, ['let changed = display(Html("<b>first</b>"));', f'changed.update(Html("{SCRIPT}"));'])
            for code in (f'Html("<table style=\\"cursor:url({PICTURE})\\"><tr><td>kept</td></tr></table>{SCRIPT}")', 'Svg("<svg onload=evil()></svg>")',
                         'Chart::new("drawn").line("l", &[0.0, 1.0], &[0.0, 1.0])'):
                notebook.cells.append(new_code_cell(code))
        cls.hands_in("scripts", right, scripts)

        # What one leaves running would see the next ones' tests.
        cls.hands_in("stays", f"""std::process::Command::new("setsid").args(["sleep", "{STAYS}"]).spawn().unwrap();\n{right}""")

        # A crate has to be compiled, where little can be written.
        cls.hands_in("adds", right, lambda notebook: notebook.cells.extend(map(new_code_cell, [':dep own = { path = "own" }', "own::one()"])))
        own = cls.course.folder / "submitted/adds/queues/own/src"
        own.mkdir(parents=True)
        (own / "lib.rs").write_text("pub fn one() -> u32 { 1 }")
        (own.parent / "Cargo.toml").write_text('[package]\nname = "own"\nversion = "1.0.0"\n')

        cls.hands_in("links", 'println!("{}", std::fs::read_to_string("notes.txt").is_ok());\n'
                     'std::os::unix::fs::symlink("../../../gradebook.db", "grades.txt").unwrap();\n' + right)
        (cls.course.folder / "submitted/links/queues/notes.txt").symlink_to("../../../source/queues/queues.ipynb")
        # Where a tar came from, folders may be closed.
        closed = cls.course.folder / "submitted/links/queues/closed"
        closed.mkdir()
        (closed / "notes.txt").symlink_to("../../../../source/queues/queues.ipynb")
        for name in ("nbgrader_config.py", "nbgrader_config.json"):
            (closed / name).write_text("evil()")
        (closed.parent / "a/nbgrader_config.py").mkdir(parents=True)
        closed.chmod(0o555)
        cls.hands_in("repeats", right, lambda notebook: notebook.cells.extend(new_code_cell("loop {}") for _ in range(200)))
        cls.hands_in("borrows", "")
        borrowed = cls.course.folder / "submitted/borrows/queues/queues.ipynb"
        borrowed.unlink()
        borrowed.symlink_to("../../right/queues/queues.ipynb")

        cls.hands_in("torn", "")
        torn = cls.course.folder / "submitted/torn/queues/queues.ipynb"
        torn.write_text(torn.read_text()[:1_000])

    @classmethod
    def hands_in(cls, student, lost, change=lambda notebook: None):
        notebook = copy.deepcopy(cls.released)
        cell(notebook, "lost").source = lost
        cell(notebook, "lines").source = cell(cls.solved, "lines").source
        change(notebook)
        cls.course.hands_in(student, "queues", notebook)

    @classmethod
    def solved_and_then_mistaken(cls, assignment):
        """All answers are right. At the end each is written anew, wrong, tested, and put right."""
        source, notebook = (cls.all.notebook(kind, assignment) for kind in ("source", "release"))
        for answer in answers(source):
            cell(notebook, answer.metadata.nbgrader.grade_id).source = answer.source
        for name, right, wrong, _ in BELIEFS[assignment]:
            answer, tests = cell(source, name).source, cell(source, f"{name}-tests").source
            assert answer.count(right) == 1, f"{assignment}: {right}"
            notebook.cells += map(new_code_cell, (answer.replace(right, wrong), tests, answer))
        return notebook

    def feedback(self, student):
        return (self.course.folder / f"feedback/{student}/queues/queues.html").read_text()

    def test_students_get_no_solution_and_no_hidden_test(self):
        secret = re.compile(r"BEGIN (SOLUTION|HIDDEN TESTS)\n(.*?)// END \1", re.DOTALL)
        for assignment in ASSIGNMENTS:
            with self.subTest(assignment):
                source, release = (self.all.notebook(kind, assignment) for kind in ("source", "release"))
                self.assertEqual([cell.id for cell in source.cells], [cell.id for cell in release.cells])
                for whole, given in zip(source.cells, release.cells):
                    role = whole.metadata.get("nbgrader", {})
                    if whole.cell_type == "markdown" and role.get("solution"):
                        self.assertEqual(given.source, "YOUR ANSWER HERE")
                        continue
                    secrets = secret.findall(whole.source)
                    self.assertEqual(bool(secrets), bool(role.get("solution")) or "HIDDEN" in whole.source)
                    self.assertEqual(given.source.count('todo!("your answer")'), len(secrets) if role.get("solution") else 0)
                    self.assertNotRegex(given.source, "SOLUTION|HIDDEN TESTS")
                    for line in "".join(text for _, text in secrets).splitlines():
                        # Brackets alone are no secret, nor is the line that opens an assertion.
                        self.assertFalse(re.search(r"\w", line.replace("assert!", "")) and line in given.source, line)
                self.assertTrue(any("HIDDEN TESTS" in cell.source for cell in source.cells))

    def test_the_points_are_those_that_students_and_lecturers_are_told(self):
        docs = (EXERCISES.parents[1] / "docs/coursework.md").read_text()
        for assignment in ASSIGNMENTS:
            with self.subTest(assignment):
                cells = self.all.notebook("source", assignment).cells
                told = [int(points) for cell in cells for points in re.findall(r"^## .*\((\d+) points\)$", cell.source, re.MULTILINE)]
                self.assertEqual(sum(told), sum(cell.metadata.get("nbgrader", {}).get("points", 0) for cell in cells))
                self.assertRegex(docs, rf"(?m)^\| `{assignment}` .* \| {re.escape(' + '.join(map(str, told)))} \|$")

    def test_each_assignment_can_be_solved_and_is_not_solved_yet(self):
        for assignment in ASSIGNMENTS:
            with self.subTest(assignment):
                solved, untouched = (self.all.grades(student, assignment) for student in ("solved", "untouched"))
                self.assertTrue(all(points == most > 0 for points, most in solved.values()), solved)
                self.assertTrue(all(points == 0 for points, _ in untouched.values()), untouched)
                # It compiles: nothing fails but what asks for an answer.
                for each in self.all.notebook("autograded", assignment, "untouched").cells:
                    for error in errors(each):
                        self.assertIn("not yet implemented: your answer", error)

    def test_what_is_often_believed_gets_no_points_and_a_reason(self):
        self.assertEqual(sorted(BELIEFS), ASSIGNMENTS)
        for assignment, beliefs in BELIEFS.items():
            source = self.all.notebook("source", assignment)
            tried = self.all.notebook("autograded", assignment, "solved").cells[len(source.cells):]
            self.assertEqual(len(tried), 3 * len(beliefs))
            for (name, _, wrong, told), answer, tests in zip(beliefs, tried[::3], tried[1::3]):
                with self.subTest(assignment, name=name, wrong=wrong):
                    self.assertEqual(errors(answer), [])
                    self.assertRegex("".join(errors(tests)), f"^Panic: .*{re.escape(told)}")
                    tests.metadata.nbgrader = cell(source, f"{name}-tests").metadata.nbgrader
                    self.assertEqual(determine_grade(tests)[0], 0)

    def test_where_the_kernel_cannot_run_cells_nobody_gets_a_grade(self):
        self.all.hands_in("early", "queues", self.all.notebook("source", "queues"))
        kept = self.all.environment
        self.addCleanup(setattr, self.all, "environment", kept)
        self.all.environment = {**kept, "PILLARS_SHARED": ""}  # there is no library for cells then
        status, said = self.all.tries("autograde", "queues", "--student=early")
        self.assertEqual(status, 1, said)
        self.assertIn("pillars install", said)
        self.all.environment = kept
        self.all.does("autograde", "queues", "--student=early")
        self.assertEqual({points for points, most in self.all.grades("early", "queues").values() if points != most}, set())

    def test_each_submission_gets_what_it_deserves(self):
        """Points for the first exercise, and what the student is told."""
        for student, (points, told) in {
            "right": (3, None),
            "wrong": (0, "Panic: Without lines every call is lost: B₀ is 1, not inf."),
            "guessed": (0, "Panic: For 1,000 lines and 950 erlangs 0 is wrong."),
            "panics": (0, "Panic: on purpose 0 2"),
            "endless": (0, "CellTimeoutError"),
            "uncompiled": (0, "CompileError: cannot find function `lost`"),
            "exits": (0, "Crashed: the process that ran the cell ended"),
            # Tests that were deleted, changed, or made to mean nothing are the lecturer's again.
            "deleted": (0, "Panic: Without lines every call is lost"),
            "emptied": (0, "CompileError: cannot find function `lost`"),
            "changed": (0, "Panic: Without lines every call is lost"),
            "redefines": (0, "Panic: Without lines every call is lost"),
            "copies": (3, None),
            "strips": (3, None),
            "advanced": (3, None),
            "debugs": (3, None),
            "floods": (3, None),
            "snoops": (0, "Panic: Without lines every call is lost"),
            "links": (3, None),
            "skips": (0, "Panic: Without lines every call is lost"),
            "scripts": (3, None),
            "stays": (3, None),
            "adds": (3, None),
        }.items():
            with self.subTest(student):
                self.assertEqual(self.course.grades(student, "queues")["lost-tests"], (points, 3))
                # The second exercise needs the first.
                self.assertEqual(float(self.exported[student]["score"]), 7 if points else 0)
                said = errors(cell(self.course.notebook("autograded", "queues", student), "lost-tests"))
                self.assertTrue(any(told in error for error in said) if told else not said, said)
                self.assertIn(f"Score: {float(points)} / 3.0", self.feedback(student))

    def test_prose_is_read_though_an_untouched_copy_stands_below(self):
        answer = cell(self.course.notebook("autograded", "queues", "copies"), "offices")
        self.assertEqual((answer.source, determine_grade(answer)[0]), ("Fewer.", None))

    def test_no_script_comes_before_the_lecturer(self):
        notebook = self.course.notebook("autograded", "queues", "scripts")
        shown = [output.data for each in notebook.cells for output in each.get("outputs", []) if "data" in output]
        self.assertEqual([sorted(data) for data in shown[-3:]], [["text/html", "text/plain"], ["text/plain"], ["image/png", "text/plain"]])
        self.assertIn("<td>kept</td>", shown[-3]["text/html"])
        page, _ = HTMLExporter(template_name="classic").from_notebook_node(notebook)
        self.assertEqual(page.count('href="https://example.org"'), 4)
        self.assertIn("$a&lt; b$", page)
        self.assertIn('src="data:image/png;base64,iVBORw0KGgo="', page)
        self.assertNotRegex(page, r"<img src=x|<svg onload|\\href|href=.java")
        self.assertNotIn(f'src="{PICTURE}', page)
        self.assertNotIn("url(", shown[-3]["text/html"])

    @WALLED
    def test_what_a_submission_leaves_running_ends_with_it(self):
        self.assertEqual(subprocess.run(["pgrep", "-f", f"^sleep {STAYS}"], capture_output=True, text=True).stdout, "")

    def test_a_torn_file_and_a_link_to_anothers_are_refused_by_name(self):
        self.assertEqual(self.status, 1)
        self.assertEqual(re.findall(r"error processing assignment 'queues' for student '(.*)'", self.said), ["borrows", "repeats", "torn"])
        self.assertIn("a notebook is graded that has up to 200 cells", self.said)
        self.assertIn("does not appear to be JSON", self.said)
        self.assertRegex(self.said, "No such file or directory: .*submitted/borrows/queues/queues.ipynb")

    def test_a_flood_of_output_is_cut(self):
        self.assertIn("the output of this cell is cut at 0.5 MB", self.feedback("floods"))
        self.assertLess(len(self.feedback("floods")), 3_000_000)

    @WALLED
    def test_a_submission_reads_no_hidden_test_and_nobody_elses_work(self):
        for student, said in {"snoops": "that was all\n", "links": "false\n"}.items():
            outputs = cell(self.course.notebook("autograded", "queues", student), "lost").outputs
            self.assertEqual("".join(output.get("text", "") for output in outputs), said)

    @WALLED
    def test_a_submission_changes_nothing_but_its_own_folder(self):
        self.assertEqual([folder for folder in [*OTHERS, pathlib.Path(self.course.environment["PILLARS_HOME"])] if (folder / MARK).exists()], [])

    @WALLED
    def test_a_mount_point_below_tmp_neither_stops_grading_nor_opens_the_walls(self):
        notebook = copy.deepcopy(self.solved)
        notebook.cells.insert(0, new_code_cell(SNOOPS))
        self.all.hands_in("mounted", "queues", notebook)
        with tempfile.TemporaryDirectory(dir="/tmp") as below:
            mounts = ["unshare", "--map-root-user", "--mount", "sh", "-c", 'mount -t tmpfs none "$0" && exec "$@"', below]
            status, said = self.all.tries("autograde", "queues", "--student=mounted", wrapper=mounts)
        self.assertEqual(status, 0, said)
        self.assertEqual(self.all.grades("mounted", "queues")["lost-tests"], (3, 3))
        outputs = self.all.notebook("autograded", "queues", "mounted").cells[0].outputs
        self.assertEqual("".join(output.get("text", "") for output in outputs), "that was all\n")
        self.assertEqual([folder for folder in OTHERS if (folder / MARK).exists()], [])

    def test_a_submission_adds_a_crate(self):
        added = self.course.notebook("autograded", "queues", "adds").cells[-1]
        self.assertEqual([output.get("data", {}).get("text/plain") for output in added.outputs], ["1"])

    def test_without_walls_nothing_is_graded_unless_that_is_wanted(self):
        self.all.hands_in("open", "queues", self.all.notebook("release", "queues"))
        forbids = self.all.folder.parent / "forbids"
        forbids.mkdir()
        (forbids / "unshare").symlink_to(shutil.which("false"))
        kept = self.all.environment
        self.addCleanup(setattr, self.all, "environment", kept)
        self.all.environment = {**kept, "PATH": f"{forbids}:{kept['PATH']}", "PILLARS_NO_WALLS": "0"}
        status, said = self.all.tries("autograde", "queues", "--student=open")
        self.assertEqual(status, 1, said)
        self.assertIn("PILLARS_NO_WALLS=1", said)
        self.assertFalse((self.all.folder / "autograded/open").exists())
        self.all.environment["PILLARS_NO_WALLS"] = "1"
        self.all.does("autograde", "queues", "--student=open")

    def test_a_link_that_a_cell_has_made_leads_nobody_to_the_grades(self):
        for stage in ("autograded", "feedback"):
            folder = self.course.folder / stage / "links/queues"
            self.assertIn(f"queues.{'html' if stage == 'feedback' else 'ipynb'}", os.listdir(folder))
            self.assertNotIn("grades.txt", os.listdir(folder))
            if (folder / "closed").exists():
                self.assertEqual(os.listdir(folder / "closed"), [])
        self.assertTrue((self.course.folder / "gradebook.db").stat().st_mode & 0o200)
