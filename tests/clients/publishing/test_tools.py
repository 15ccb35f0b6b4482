"""The tools of classrooms and CI, as their users call them: nbval, nbmake, papermill, nbconvert, and a console in a terminal."""
import html.parser
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time
import unittest

import nbformat
import pexpect
import pypandoc
import pyte
import pytest
from programs import without_pngs
from nbconvert.preprocessors import CoalesceStreamsPreprocessor

ROOT = pathlib.Path(__file__).parents[3]
CHAPTERS = sorted((ROOT / "notebooks").glob("*.ipynb"))
# Whether a tool gets on with the kernel, three tell, one of them with data beside it; what all chapters give is compared by
# tests/clients/chapters.
SOME = [chapter for chapter in CHAPTERS if chapter.stem in ("01-queueing", "06-cap", "11d-chaos")]


# One of them draws diagrams for print.
BROWSERS = ("chromium", "chromium-browser", "google-chrome")


def tool(*words, cwd=None, **env):
    return subprocess.run([sys.executable, "-m", *map(str, words)], cwd=cwd, env={**os.environ, **env},
                          capture_output=True, text=True, timeout=3000)


def outputs(path):
    """With adjacent pieces of a stream joined: where one message ends depends on timing, and papermill keeps each."""
    notebook, _ = CoalesceStreamsPreprocessor().preprocess(nbformat.read(path, 4), {})
    return [without_pngs(cell.outputs) for cell in notebook.cells if cell.cell_type == "code"]


class WithTools:
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.assertGreaterEqual(len(self.chapters), 3)

    def passes(self, *words, **env):
        ran = tool(*words, cwd=self.folder, **env)
        self.assertEqual(ran.returncode, 0, ran.stdout + ran.stderr)
        return ran.stdout

    def notebook(self, *codes, outputs=()):
        cells = [nbformat.v4.new_code_cell(code) for code in codes]
        for cell, output in zip(cells, outputs):
            cell.outputs = output
        kernelspec = {"name": "pillars", "display_name": "Rust", "language": "rust"}
        notebook = nbformat.v4.new_notebook(cells=cells, metadata={"kernelspec": kernelspec})
        path = self.folder / "notebook.ipynb"
        nbformat.write(notebook, path)
        return path

    def test_nbval_finds_the_outputs_that_are_committed(self):
        # On two threads. tests/clients/chapters compares the outputs of all chapters on one thread, byte for byte.
        said = self.passes("pytest", "-p", "no:cacheprovider", "--nbval", *self.chapters, RAYON_NUM_THREADS="2")
        self.assertRegex(said, r"\d+ passed")
        self.assertNotRegex(said, r"skipped|xfailed")

    def test_nbval_finds_an_output_that_is_another(self):
        result = nbformat.v4.new_output("execute_result", {"text/plain": "3"}, execution_count=1)
        ran = tool("pytest", "-p", "no:cacheprovider", "--nbval", self.notebook("1 + 1", outputs=[[result]]))
        self.assertEqual(ran.returncode, 1, ran.stdout)

    def test_nbmake_runs_the_chapters_and_names_a_cell_that_fails(self):
        self.passes("pytest", "-p", "no:cacheprovider", "--nbmake", *self.chapters)
        ran = tool("pytest", "-p", "no:cacheprovider", "--nbmake", self.notebook("1", 'panic!("on purpose")'))
        self.assertEqual(ran.returncode, 1)
        self.assertIn("on purpose", ran.stdout)

    def test_papermill_runs_a_chapter_as_it_is_committed(self):
        for chapter in self.chapters:
            out = self.folder / chapter.name
            # Some chapters read data beside them.
            self.passes("papermill", "--no-progress-bar", "--cwd", chapter.parent, chapter, out)
            self.assertEqual(outputs(out), outputs(chapter))


@pytest.mark.full(part="publishing")
class Tools(WithTools, unittest.TestCase):
    chapters = SOME


@pytest.mark.full(part="release")
class ToolsOnAllChapters(WithTools, unittest.TestCase):
    chapters = CHAPTERS


class Fetched(html.parser.HTMLParser):
    """What a page loads when it is opened."""

    def __init__(self, page):
        super().__init__()
        self.sources, self.figures, self.styles = [], 0, False
        self.feed(page)

    def handle_starttag(self, tag, attributes):
        self.styles = tag == "style"
        self.figures += tag == "figure"
        self.sources += [value for name, value in attributes if (tag, name) == ("link", "href") or name == "src"]

    def handle_data(self, data):
        if self.styles:
            self.sources += re.findall(r"(?:url\(|@import )['\"]?([^)'\";]*)", data)


ELECTIVES = [chapter for chapter in CHAPTERS if '"pillars_slides"' not in chapter.read_text()]


def printable(chapter):
    """The outputs, but for boards and what unsolved exercises show."""
    cells = [cell for cell in nbformat.read(chapter, 4).cells if not {"exercise", "notebook-only"} & set(cell.metadata.get("tags", []))]
    outputs = [output.get("data", {}) for cell in cells for output in cell.get("outputs", [])]
    return [data for data in outputs if not re.search("(?s)pillars-play-record(?!.*<pillars-live-)", data.get("text/html", ""))]


@pytest.mark.full(part="publishing")
class Lectures(unittest.TestCase):
    """The commands of docs/lectures.md."""

    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.folder = pathlib.Path(folder.name)
        for part in ("notebooks/lectures", "src/python"):
            shutil.copytree(ROOT / part, cls.folder / part, ignore=shutil.ignore_patterns("node_modules"))
        cls.figures = {chapter.stem: sum("image/png" in data for data in printable(chapter)) for chapter in CHAPTERS}
        cls.own = cls.folder / "own.ipynb"
        text = "A formula, $\\rho$, and a diagram:\n\n```mermaid\ngraph LR\n  Work --- State\n```"
        nbformat.write(nbformat.v4.new_notebook(cells=[nbformat.v4.new_markdown_cell(text)]), cls.own)
        cls.figures[cls.own.stem] = 0

    def converts(self, kind, *chapters):
        # pandoc, which nbconvert calls by its name.
        path = os.pathsep.join([str(pathlib.Path(pypandoc.get_pandoc_path()).parent), os.environ["PATH"]])
        return subprocess.run([sys.executable, "-m", "nbconvert", "--config", self.folder / "notebooks/lectures/config.py", "--to", kind,
                               "--output-dir", self.folder, *chapters],
                              env={**os.environ, "PATH": path}, capture_output=True, text=True, timeout=1800)

    def test_pages_and_slides_have_the_figures_and_fetch_nothing(self):
        ran = self.converts("html", self.own)
        self.assertEqual(ran.returncode, 1)
        self.assertRegex(ran.stderr, r"run `npm ci --prefix .*/lectures` once\n$")
        self.assertNotIn("Traceback", ran.stderr)
        subprocess.run(["npm", "ci", "--no-audit", "--no-fund", "--prefix", self.folder / "notebooks/lectures"], check=True, capture_output=True)

        # A slide is a page with more around it: two pages will do. test_deck_sizes.py has the written decks.
        for kind, chapters in {"html": [self.own, *CHAPTERS[:2]], "slides": [self.own, *ELECTIVES]}.items():
            ran = self.converts(kind, *chapters)
            self.assertEqual(ran.returncode, 0, ran.stderr)
            for chapter in chapters:
                with self.subTest(kind, chapter=chapter.name):
                    page = (self.folder / chapter.stem).with_suffix(".slides.html" if kind == "slides" else ".html").read_text()
                    fetched = Fetched(page)
                    self.assertEqual([source for source in fetched.sources if not source.startswith("data:")], [])
                    self.assertEqual(fetched.figures, self.figures[chapter.stem])
                    source = str([(cell.source, cell.get("outputs")) for cell in nbformat.read(chapter, 4).cells])
                    self.assertEqual("MathJax.startup" in page, "$" in source)
                    self.assertEqual("mermaid.run" in page, "mermaid" in source)
                    self.assertEqual("contains mathjax, under the following licence" in page and "Apache License" in page, "$" in source)
                    self.assertEqual("contains @mermaid-js/tiny, under the following licence" in page, "mermaid" in source)
                    results = source.count("// Predict, then run this.")
                    self.assertEqual(page.count("<summary>The result</summary>"), results if kind == "html" else 0)

        # Print has Mermaid's diagrams too, where a browser can draw them.
        self.assertEqual(self.converts("latex", self.own).returncode, 0)
        drawn = re.findall(r"\\includegraphics.*{(.*\.pdf)}", self.own.with_suffix(".tex").read_text())
        self.assertEqual(len(drawn), 1 if any(map(shutil.which, BROWSERS)) else 0)
        for diagram in drawn:
            self.assertEqual((self.folder / diagram).read_bytes()[:4], b"%PDF")

    def test_latex_has_the_figures_and_tables(self):
        ran = self.converts("latex", *CHAPTERS)
        self.assertEqual(ran.returncode, 0, ran.stderr)
        for chapter in CHAPTERS:
            with self.subTest(chapter=chapter.name):
                article = (self.folder / chapter.stem).with_suffix(".tex").read_text()
                pictures = re.findall(r"\\adjustimage{[^\n]*}{(.*)}", article)
                self.assertEqual(len(pictures), self.figures[chapter.stem])
                for picture in pictures:
                    self.assertEqual((self.folder / picture).read_bytes()[:4], b"\x89PNG")
                source = str(printable(chapter))
                self.assertGreaterEqual(article.count(r"\begin{longtable}"), source.count("<caption"))
                self.assertEqual(article.count(r"\par\footnotesize "), source.count("<figcaption"))
                if "breaks the promise" in source:
                    self.assertIn("breaks the promise", " ".join(article.split()))


@pytest.mark.full(part="publishing")
class Console(unittest.TestCase):
    """jupyter_console, typed at in a terminal of 100 columns."""

    def setUp(self):
        # No colours, no vi mode: what a new user has.
        env = {**os.environ, "TERM": "xterm", "JUPYTER_CONFIG_DIR": tempfile.mkdtemp(), "IPYTHONDIR": tempfile.mkdtemp()}
        # On a busy machine, the console would give up on a completion before `shows` does.
        self.terminal = pexpect.spawn(sys.executable, ["-m", "jupyter_console", "--kernel", "pillars", "--ZMQCompleter.timeout=30"],
                                      env=env, dimensions=(40, 100), timeout=60, encoding="utf-8")
        self.addCleanup(self.terminal.close, force=True)
        self.screen = pyte.Screen(100, 40)
        self.stream = pyte.Stream(self.screen)
        self.shows("In [1]:")

    def shows(self, text, patience=30):
        """Waits until the screen has this text; answers the screen, as a real terminal does, where it is asked."""
        deadline = time.monotonic() + patience
        while text not in (shown := "\n".join(line.rstrip() for line in self.screen.display).strip()):
            self.assertLess(time.monotonic(), deadline, f"no {text!r} on the screen:\n{shown}")
            try:
                piece = self.terminal.read_nonblocking(10_000, timeout=0.2)
            except pexpect.TIMEOUT:
                continue
            if "\x1b[6n" in piece:  # where is the cursor?
                self.terminal.send(f"\x1b[{self.screen.cursor.y + 1};{self.screen.cursor.x + 1}R")
            self.stream.feed(piece)
        return shown

    def types(self, text):
        self.terminal.send(text)

    def test_a_session(self):
        self.types("1 + 41\r")
        self.shows("Out[1]: 42")
        self.shows("In [2]:")
        # Completion, by the tabulator.
        self.types("erlan\t")
        self.shows("erlang_c")
        self.types("\x1b\x1b\x15")  # away with it
        time.sleep(0.5)
        # What is incomplete is continued, and then run.
        self.types("fn double(x: i32) -> i32 {\r")
        self.shows("...:")
        self.types("x * 2\r}\r\r")
        self.shows("In [3]:")
        self.types("double(21) + 1\r")
        self.shows("Out[3]: 43")
        # The cell before, from the history.
        self.shows("In [4]:")
        self.types("\x1b[A")
        time.sleep(0.5)
        self.types("00\r")
        self.shows("Out[4]: 142")
        # A question.
        self.shows("In [5]:")
        self.types('let name = input("your name: ");\r')
        self.shows("your name: ", 30)
        time.sleep(0.5)
        self.types("Ada\r")
        self.shows("In [6]:")
        self.types("&name\r")
        self.shows('Out[6]: "Ada"')
        # Ctrl-C ends the cell and keeps what there is.
        self.shows("In [7]:")
        self.types("loop { std::hint::black_box(()); }\r")
        time.sleep(2)
        self.types("\x03")
        self.shows("Interrupted")
        self.shows("In [8]:")
        self.types("name.len() + 100\r")
        self.shows("Out[8]: 103")
        self.shows("In [9]:")
        self.types("\x04")
        self.terminal.expect([pexpect.EOF, r"\?"], timeout=30)
