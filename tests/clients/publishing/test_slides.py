"""Slides and pages in a browser. The notebook is made here; the chapters only lend it a step-through diagram."""

import base64
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
import zlib
from pathlib import Path
from typing import Any, ClassVar

import nbformat
import pypandoc
import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook, new_output
from playwright.sync_api import Browser, Page, expect, sync_playwright
from slides import measured, opened
from test_browser import QUIET, browser

NOTEBOOKS = Path(__file__).parents[3] / "notebooks"
CHAPTERS = sorted(NOTEBOOKS.glob("*.ipynb"))
sys.path.insert(0, str(NOTEBOOKS.parent / "src/python"))
from pillars_kernel.lectures.browser import BROWSERS

pytestmark = pytest.mark.full(part="publishing")

STEPS = [f"    let step_{number} = {'1 + ' * 16}1;" for number in range(11)]
ALGORITHM = [line for number in range(5) for line in (f"fn part_{number}() {{", *STEPS, "}", "")]
SENTENCES = [f"Sentence {number} says a little more about the system." for number in range(60)]
ITEMS = [f"Item {number} is a step of the proof." for number in range(30)]
ROWS = [f"row {number}." for number in range(30)]
WHOLE = "html, figure, .jp-InputArea, .jp-InputArea-editor"  # what must not be cut off or scroll sideways


def stepper() -> Any:
    outputs = (out for path in CHAPTERS for cell in nbformat.read(path, 4).cells for out in cell.get("outputs", []))
    pages = ((out, out.get("data", {}).get("text/html", "")) for out in outputs)
    return next(out for out, html in pages if "<pillars-run-" in html and html.count('<div class="pillars-') == 1)


def code(source: str, tags: str, *outputs: Any) -> Any:
    return new_code_cell(source, metadata={"tags": tags.split()}, outputs=list(outputs))


def lecture() -> Any:
    claim = '<details class="pillars-claim"><summary>✓ holds</summary>Said twice.</details>'
    cells = [
        new_markdown_cell("# A lecture\n\n" + " ".join(SENTENCES)),
        new_markdown_cell("## A proof\n\n" + "\n".join(f"1. {item}" for item in ITEMS)),
        new_markdown_cell("| rows |\n|---|\n" + "\n".join(f"| {row} |" for row in ROWS)),
        code("\n".join(ALGORITHM), "algorithm"),
        code("plumbing();", "look", stepper()),
        new_markdown_cell("**Predict before you run.** The question?"),
        code("plumbing();", "look result", new_output("stream", text="The outcome.")),
        new_markdown_cell("<details><summary><b>The answer</b></summary>\n\nThe reason.\n\n</details>"),
        code("plumbing();", "claims", new_output("display_data", {"text/html": claim, "text/plain": "Said twice."})),
        new_markdown_cell("**1. Try.** A task.\n\n<details><summary>Hint</summary>\n\nA nudge.\n\n</details>"),
        code("starter();", "exercise"),
    ]
    return new_notebook(cells=cells)


def with_types(notebook: Any, types: dict[int, str]) -> Any:
    for at, kind in types.items():
        notebook.cells[at].metadata.slideshow = {"slide_type": kind}
    return notebook


class Exporting(unittest.TestCase):
    folder: ClassVar[Path]
    browser: ClassVar[Browser]

    @classmethod
    def setUpClass(cls) -> None:
        if not (program := browser()):
            raise unittest.SkipTest("no browser: install Chromium, or name one in PILLARS_BROWSER")
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        shutil.copytree(NOTEBOOKS.parent / "src/python", cls.folder / "src/python")
        for beside in ("slides", "broken"):
            shutil.copytree(NOTEBOOKS / beside, cls.folder / "notebooks" / beside)
        lectures = cls.folder / "notebooks/lectures"
        shutil.copytree(NOTEBOOKS / "lectures", lectures, ignore=shutil.ignore_patterns("node_modules"))
        subprocess.run(["npm", "ci", "--no-audit", "--no-fund", "--prefix", lectures], check=True, capture_output=True)
        cls.browser = cls.enterClassContext(sync_playwright()).chromium.launch(executable_path=program, args=QUIET)
        cls.addClassCleanup(cls.browser.close)

    @classmethod
    def exported(cls, notebook: Any, file: str, *options: str) -> Path:
        source = cls.folder / f"{file.partition('.')[0]}.ipynb"
        nbformat.write(notebook, source)
        path = os.pathsep.join([str(Path(pypandoc.get_pandoc_path()).parent), os.environ["PATH"]])
        command = [sys.executable, "-m", "nbconvert", f"--config={cls.folder}/notebooks/lectures/config.py", *options]
        subprocess.run([*command, source], env={**os.environ, "PATH": path}, check=True, timeout=600)
        return cls.folder / file

    def shown(self, file: Path, query: str = "") -> Page:
        page = opened(self.browser, file, query)
        self.addCleanup(page.close)
        return page


class Lecture(Exporting):
    slides: ClassVar[Path]

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.slides = cls.exported(lecture(), "lecture.slides.html", "--to=slides")

    def test_without_types_the_prose_is_for_the_speaker(self) -> None:
        slides = measured(self.shown(self.slides))
        self.assertEqual([fault for slide in slides for fault in slide.faults()], [])
        text, notes = (" ".join(getattr(slide, part) for slide in slides) for part in ("text", "notes"))
        for piece in [*SENTENCES, "A nudge."]:
            self.assertEqual((piece in text, piece in notes), (False, True), piece)
        self.assertTrue(all(piece in text for piece in [*ITEMS, *ROWS]))
        self.assertEqual(sum(len(slide.labels) for slide in slides), 1)

    def test_long_cells_are_split_into_legible_slides_and_lose_nothing(self) -> None:
        notebook = with_types(lecture(), {0: "slide"})
        slides = measured(self.shown(self.exported(notebook, "long.slides.html", "--to=slides")))
        self.assertEqual([fault for slide in slides for fault in slide.faults()], [])
        for piece in [*SENTENCES, *ITEMS, *ROWS]:
            self.assertEqual(sum(piece in slide.text for slide in slides), 1, piece)
        lines = [line for slide in slides for line in slide.code if line.strip()]
        self.assertEqual(lines, [*filter(None, ALGORITHM), *["plumbing();"] * 3, "starter();"])
        self.assertTrue(all(slide.code[0].startswith(("fn ", "plumbing", "starter")) for slide in slides if slide.code))

    def test_a_live_view_keeps_the_names_of_its_designs(self) -> None:
        cell = next(it for it in nbformat.read(NOTEBOOKS / "06-cap.ipynb", 4).cells if it.id == "live-cap")
        cell.metadata = {"pillars": {"slides": [{"title": "Two stores", "output": 2}]}}
        page = self.shown(self.exported(new_notebook(cells=[cell]), "live.slides.html", "--to=slides"))
        page.keyboard.press("Space")
        names = page.locator(".present .design .title")
        expect(names).to_have_text(["AP: a quorum of 1", "CP: a quorum of 3"])
        for name in names.all():
            expect(name).to_be_visible()

    def test_question_result_and_answer_follow_each_other(self) -> None:
        texts = [slide.text for slide in measured(self.shown(self.slides))]
        parts = ("The question?", "The outcome.", "The reason.")
        places = [at for part in parts for at, text in enumerate(texts) if part in text]
        self.assertEqual(places, [places[0], places[0] + 1, places[0] + 2])

    def test_all_code_or_none(self) -> None:
        lines = [line for slide in measured(self.shown(self.slides, "?code")) for line in slide.code]
        self.assertEqual(lines.count("plumbing();"), 3)
        bare = self.exported(lecture(), "bare.slides.html", "--to=slides", "--no-input")
        self.assertFalse(any(slide.code or slide.faults() for slide in measured(self.shown(bare))))

    def test_removed_code_is_not_in_the_file(self) -> None:
        options = ["--to=slides", "--TagRemovePreprocessor.remove_input_tags=exercise"]
        removed = self.exported(lecture(), "removed.slides.html", *options)
        self.assertEqual(["starter" in file.read_text() for file in (self.slides, removed)], [True, False])

    def test_keys_advance_after_a_click_on_a_control(self) -> None:
        page = self.shown(self.slides)
        at = page.evaluate("Reveal.getIndices(document.querySelector('.player').closest('section'))")
        for control in ("input[aria-label=Step]", "button.play", ".card"):
            for key in ("Space", "PageDown", "ArrowRight"):
                with self.subTest(control=control, key=key):
                    page.evaluate("at => Reveal.slide(at.h, at.v)", at)
                    page.locator(control).first.click()
                    page.keyboard.press(key)
                    self.assertEqual(page.evaluate("Reveal.getIndices().v"), at["v"] + 1)

    def test_a_lecturer_chooses_the_slides(self) -> None:
        texts = ["# One", "Below.", "Later.", "## Remember\n\nUnsaid. $x$", "Never.", "Beneath.", "## Two"]
        types = {0: "slide", 2: "fragment", 3: "notes", 4: "skip", 5: "subslide", 6: "slide"}
        notebook = with_types(new_notebook(cells=[*map(new_markdown_cell, texts), code("", "", stepper())]), types)
        notebook.cells[6].metadata.slideshow["data"] = {"background-color": "#eeeeff"}
        file = self.exported(notebook, "chosen.slides.html", "--to=slides")
        page = self.shown(file)
        slides = [(it.title, "Unsaid." in it.notes, len(it.labels)) for it in measured(page)]
        self.assertEqual(slides, [("One", True, 0), ("One", False, 0), ("Two", False, 1)])
        self.assertEqual(page.evaluate("Reveal.getHorizontalSlides().length"), 2)
        self.assertEqual(page.evaluate("Reveal.getSlides()[2].dataset.backgroundColor"), "#eeeeff")
        self.assertEqual(page.locator(".notes :is(math, svg)").count(), 1)
        self.assertFalse("Never." in file.read_text())
        expect(page.get_by_text("Later.").first).to_be_hidden()
        page.keyboard.press("Space")
        expect(page.get_by_text("Later.").first).to_be_visible()

    def test_a_slide_opens_at_its_position_and_step_and_keys_move_both(self) -> None:
        cell = next(it for it in nbformat.read(NOTEBOOKS / "05-quorums.ipynb", 4).cells if it.id == "opening")
        views = [{"set": {"R": "2"}, "step": 3}, {"set": {"R": "many"}}, {"step": 999}]
        cell.metadata.pillars = {"slides": [{"title": "A run", "output": 1, **view} for view in views]}
        page = self.shown(self.exported(new_notebook(cells=[cell]), "keys.slides.html", "--to=slides"))
        self.assertEqual([slide.has_mistake for slide in measured(page)], [False, False, True, True])
        slide = page.locator(".present > .present")
        for key, step in [("Space", "3"), ("d", "4"), ("a", "3")]:
            page.keyboard.press(key)
            expect(slide.locator(".picture")).to_have_attribute("data-step", step, timeout=60_000)
        page.keyboard.press("Enter")
        expect(slide.get_by_label("One step on")).to_have_attribute("aria-disabled", "true", timeout=60_000)
        for key, positions in [("2", ["2", "3"]), ("Shift+Digit1", ["1", "3"]), ("2", ["1", "1"])]:
            page.keyboard.press(key)
            expect(slide.locator("label output")).to_have_text(positions)

    def test_the_browser_shows_the_step_that_a_condition_has_chosen(self) -> None:
        cell = next(it for it in nbformat.read(NOTEBOOKS / "01-queueing.ipynb", 4).cells if it.id == "watch-pooling")
        cell.metadata.pillars = {"slides": [{"title": "A", "output": 1, "step": "last waiting = 9 and idle = 1"}]}
        page = self.shown(self.exported(new_notebook(cells=[cell]), "step.slides.html", "--to=slides"))
        page.keyboard.press("Space")
        expect(page.get_by_text("9 waiting · 1 of 4 servers idle")).to_be_visible()

    def test_a_page_fits_a_phone_and_prints_a_still(self) -> None:
        page = self.browser.new_page(viewport={"width": 390, "height": 800})
        self.addCleanup(page.close)
        page.goto(self.exported(lecture(), "page.html", "--to=html").as_uri())
        page.wait_for_selector(".picture.narrow")
        cut = "all => all.filter(it => it.scrollWidth > it.clientWidth + 1).map(it => it.className)"
        self.assertEqual(page.locator(WHOLE).evaluate_all(cut), [])
        self.assertEqual(page.locator("figure:visible").count(), 0)
        page.set_viewport_size({"width": 780, "height": 1000})
        page.emulate_media(media="print")
        self.assertEqual(page.locator(WHOLE).evaluate_all(cut), [])
        self.assertEqual(page.locator("figure:visible").count(), 1)
        self.assertEqual(page.locator(".picture:visible").count(), 0)

    def test_dollar_signs_in_controls_are_no_formulas(self) -> None:
        script = (NOTEBOOKS.with_name("src") / "library/base/display/player.js").read_text()
        texts = ["$1 to $2", "free"]
        controls = [{"label": "from $1 to $5", "texts": texts, "at": 0, "slides": slides} for slides in (True, False)]
        packed = base64.b64encode(zlib.compress(json.dumps({"controls": controls, "runs": [["a"]] * 4}).encode()))
        html = f'<div><div></div><script>({script})(document.currentScript.parentElement,"{packed.decode()}")</script></div>'
        cells = [code("", "", new_output("display_data", {"text/html": html})), new_markdown_cell("$x$")]
        page = self.browser.new_page()
        self.addCleanup(page.close)
        page.goto(self.exported(new_notebook(cells=cells), "dollars.html", "--to=html").as_uri())
        page.wait_for_selector("select")
        page.evaluate("MathJax.startup.promise.then(() => MathJax.typesetPromise())")
        self.assertEqual(page.locator("mjx-container").count(), 1)
        self.assertEqual(page.locator("label output").inner_text().strip(), "$1 to $2")

    def test_latex_has_the_still_and_no_claims(self) -> None:
        article = self.exported(lecture(), "paper.tex", "--to=latex").read_text()
        self.assertEqual(article.partition("\\begin{document}")[2].count("\\adjustimage"), 1)
        self.assertNotIn("Said twice.", article)

    def test_latex_has_drawings_that_exist_only_as_svg(self) -> None:
        svg = '<svg width="300" height="100" xmlns="http://www.w3.org/2000/svg"><circle r="50"/></svg>'
        forms = [{"image/svg+xml": svg}, {"text/html": f'<div style="">{svg}\n</div>'}]
        notebook = new_notebook(cells=[code("", "", new_output("display_data", data)) for data in forms])
        article = self.exported(notebook, "drawn.tex", "--to=latex")
        files = re.findall(r"\\adjustimage.*{(.*\.pdf)}", article.read_text())
        self.assertEqual(len(files) + article.read_text().count("To print it, install Chromium"), 2)
        self.assertEqual(bool(files), any(map(shutil.which, BROWSERS)))
        for file in files:
            # One page, of the drawing's size in points.
            pages = re.findall(rb"/MediaBox \[0 0 (\d+)[.\d]* (\d+)", (article.parent / file).read_bytes())
            self.assertEqual([(int(width) // 10, int(height) // 10) for width, height in pages], [(22, 7)])
