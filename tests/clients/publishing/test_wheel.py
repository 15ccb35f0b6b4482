"""The wheel: built and installed as its users do, its kernel found, a cell run, a parameter set by papermill."""
import json
import os
import pathlib
import subprocess
import sys
import sysconfig
import tempfile
import unittest

import nbformat
import papermill  # before the module that it imports itself
import pytest

ROOT = pathlib.Path(__file__).parents[3]
sys.path.insert(0, str(ROOT / "src/python"))
from pillars_kernel.papermill import written  # noqa: E402

pytestmark = [pytest.mark.full(part="publishing"), pytest.mark.alone]

PARAMETERS = """const SEED: u64 = 1917; // of all streams
const LOAD: f64 = 0.5;
const TWICE: u64 = 2 * SEED;"""


class Values(unittest.TestCase):
    def test_values_are_written_as_the_types_of_the_parameters_cell_ask(self):
        for value, kind, expected in [
            (7, "u64", ("u64", "7")),
            (1e6, "usize", ("usize", "1000000")),
            (1, "f64", ("f64", "1.0")),
            (float("inf"), "f64", ("f64", "f64::INFINITY")),
            (True, "bool", ("bool", "true")),
            ('é"\n', "&str", ("&str", '"é\\"\\u{a}"')),
            ("2 * 100", "usize", ("usize", "2 * 100")),
            ("Trials::new(5, 100)", "Trials", ("Trials", "Trials::new(5, 100)")),
            ([0.5, 1], "[f64; 7]", ("[f64; 2]", "[0.5, 1.0]")),
            ([[1, 2.5]], "[(usize, f64); 9]", ("[(usize, f64); 1]", "[(1, 2.5)]")),
            ([4, 5], "&[u32]", ("&[u32]", "&[4, 5]")),
            ([1, 2.5], "Vec<f64>", ("Vec<f64>", "vec![1.0, 2.5]")),
            ([["a"], []], "Vec<Vec<String>>", ("Vec<Vec<String>>", 'vec![vec!["a".to_owned()], vec![]]')),
            (None, "Option<f64>", ("Option<f64>", "None")),
            (3, "Option<f64>", ("Option<f64>", "Some(3.0)")),
        ]:
            self.assertEqual(written(value, kind), expected)
        for value, kind in [(0.5, "u64"), (True, "u64"), (1, "bool"), ([1], "(f64, f64)"), ({}, "f64"), (None, "u64")]:
            with self.assertRaisesRegex(ValueError, "is not a value of type"):
                written(value, kind)


class Wheel(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.folder = pathlib.Path(folder.name)
        # In the profile in which `cargo test` has compiled it already.
        cls.env = {"MATURIN_PEP517_ARGS": "--profile dev --strip", **os.environ}
        # No kernel but the wheel's.
        cls.env["JUPYTER_DATA_DIR"] = str(cls.folder / "none")
        cls.runs(sys.executable, "-m", "pip", "wheel", "--quiet", "--no-deps", "--wheel-dir", cls.folder, ROOT)
        prefix = cls.folder / "environment"
        cls.runs(sys.executable, "-m", "venv", prefix)
        # Never activated.
        cls.python = prefix / "bin/python"
        cls.runs(cls.python, "-m", "pip", "install", "--quiet", "--no-deps", *cls.folder.glob("*.whl"))
        cls.sources = prefix / "share/pillars/source"
        # Jupyter and papermill are those of the clients' environment.
        site = next(prefix.glob("lib/python*/site-packages"))
        (site / "clients.pth").write_text(sysconfig.get_path("purelib"))
        templates = "share/jupyter/nbconvert/templates"
        for template in pathlib.Path(sys.prefix, templates).iterdir():
            (prefix / templates / template.name).symlink_to(template)

    @classmethod
    def runs(cls, *words, cwd=None):
        ran = subprocess.run([*map(str, words)], cwd=cwd or cls.folder, env=cls.env, capture_output=True, text=True, timeout=900)
        if ran.returncode != 0:
            raise AssertionError(ran.stdout + ran.stderr)
        return ran.stdout

    def test_jupyter_knows_the_kernel(self):
        said = self.runs(self.python, "-m", "jupyter_client.kernelspecapp", "list", "--json")
        kernel = json.loads(said[said.index("{"):])["kernelspecs"]["pillars"]
        self.assertTrue(kernel["resource_dir"].startswith(str(self.folder)))

    def test_jupyterlab_finds_the_extension(self):
        listed = subprocess.run([self.python, "-m", "jupyterlab.labextensions", "list"], env=self.env, capture_output=True, text=True)
        self.assertRegex(listed.stderr, r"pillars-notebook v\S+ .*enabled.*OK")

    def test_the_doctor_finds_the_kernel_of_the_environment(self):
        scripts = self.python.parent
        around = {"PATH": f"{scripts}{os.pathsep}{os.environ['PATH']}", "PILLARS_HOME": str(self.folder / "home")}
        ran = subprocess.run([scripts / "pillars", "doctor"], env=self.env | around, capture_output=True, text=True)
        self.assertRegex(ran.stdout, f"(?m)^ok +kernelspec +{self.folder}")

    def test_papermill_sets_parameters_and_what_follows_from_them(self):
        cells = [nbformat.v4.new_code_cell(code) for code in (PARAMETERS, "(SEED, LOAD, TWICE)")]
        cells[0].metadata["tags"] = ["parameters"]
        kernelspec = {"name": "pillars", "display_name": "Rust", "language": "rust"}
        nbformat.write(nbformat.v4.new_notebook(cells=cells, metadata={"kernelspec": kernelspec}), self.folder / "in.ipynb")
        papermill = [self.python, "-m", "papermill", "--no-progress-bar"]
        self.assertRegex(self.runs(*papermill, "--help-notebook", "in.ipynb"), r"SEED: u64 \(default 1917\) +of all streams")
        self.runs(*papermill, "in.ipynb", "out.ipynb", "-p", "SEED", 7, "-p", "LOAD", 1)
        shown = nbformat.read(self.folder / "out.ipynb", 4).cells[-1].outputs[0]
        self.assertEqual(shown.data["text/plain"], "(7, 1.0, 14)")

    def test_nbconvert_finds_the_exporters_and_the_templates(self):
        text = "A formula, $\\rho$, and a diagram:\n\n```mermaid\ngraph LR\n  Work --- State\n```"
        nbformat.write(nbformat.v4.new_notebook(cells=[nbformat.v4.new_markdown_cell(text)]), self.folder / "own.ipynb")
        for kind, template in [("html", "pillars-page"), ("slides", "pillars-slides")]:
            convert = [self.python, "-m", "nbconvert", "--stdout", "own.ipynb"]
            page = self.runs(*convert, "--to", template)
            self.assertTrue(page == self.runs(*convert, "--to", kind, "--template", template), template)
            self.assertEqual([it in page for it in ("MathJax.startup", "mermaid.run", "Reveal.initialize")], [True, True, kind == "slides"])
            self.assertNotIn('<script src="http', page)

    def test_nbconvert_prints_a_handout(self):
        chapter = self.sources / "notebooks/00-pillars.ipynb"
        self.runs(self.python, "-m", "nbconvert", "--to", "pillars-handout", "--output-dir", self.folder, chapter)
        self.assertIn(b"/StructTreeRoot", (self.folder / "00-pillars.pdf").read_bytes())

    def test_homework_asks_for_a_checkout(self):
        with self.assertRaisesRegex(AssertionError, "has no homework, .* in a checkout"):
            self.runs(self.python.with_name("pillars"), "homework", "assign", "course")

    def test_the_program_makes_slides_with_the_nbconvert_beside_it_and_fetches_nothing(self):
        program = ["env", f"PILLARS_HOME={self.folder / 'unused'}", self.python.with_name("pillars")]
        self.runs(*program, "slides", self.sources / "notebooks/06-cap.ipynb", "--output-dir", "decks")
        self.assertIn("Reveal.initialize", (self.folder / "decks/06-cap.slides.html").read_text())
        self.assertFalse((self.folder / "unused").exists())

    def test_students_get_the_chapters_and_no_solutions(self):
        notebooks = [path.read_text() for path in (self.sources / "notebooks").rglob("*.ipynb")]
        self.assertGreater(len(notebooks), 20)
        self.assertFalse([text for text in notebooks if "BEGIN SOLUTION" in text or "BEGIN HIDDEN TESTS" in text])

    def test_students_get_the_handouts_of_the_labs_and_no_reference_solution(self):
        handouts = [sorted(path.name for path in (root / "notebooks/labs").glob("*.ipynb")) for root in (self.sources, ROOT)]
        self.assertEqual(*handouts)
        self.assertEqual(len(handouts[0]), 5)
        references = {path.read_bytes() for path in (ROOT / "tests/labs/solutions").rglob("*.rs")}
        self.assertTrue(references)
        self.assertFalse([path for path in self.sources.parent.rglob("*.rs") if path.read_bytes() in references])
        self.assertFalse((self.sources / "tests").exists())

    def test_the_library_can_be_built_from_what_is_installed(self):
        crates = self.runs("cargo", "tree", "--locked", "-p", "pillars-polars", "--prefix", "none", cwd=self.sources)
        self.assertIn("polars-core", crates)
