"""Which slides a notebook gets, and that those of the core chapters follow their text, code and outputs."""

import re
import sys
import unittest
from pathlib import Path

import nbformat
import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell, new_output

ROOT = Path(__file__).parents[3]
sys.path.insert(0, str(ROOT / "src/python"))
from pillars_kernel.lectures.deck import Deck
from pillars_kernel.lectures.script import Beside

pytestmark = pytest.mark.run

CODE = """impl Voter {
    // Once a term.
    fn vote(
        &mut self,
    ) {
        self.voted = true;

        cx.sync();
    }
    fn other() {}
}"""


def core_chapters():
    weeks = (ROOT / "docs/chapters.md").read_text().partition("**Twelve weeks**")[2].partition("**Six weeks**")[0]
    numbers = ", ".join(re.findall(r"^\| \d+ \| (.*?) \|", weeks, re.MULTILINE)).split(", ")
    chapters = {path.name.partition("-")[0].removeprefix("0"): path for path in ROOT.glob("notebooks/*.ipynb")}
    return [chapters[number] for number in numbers]


def shown(cells, beside=None):
    slides = [slide for slide in Deck(cells, "name", beside).slides if not slide.view.get("isOptional")]
    return [(slide.title, [cell.source or cell.outputs for cell in slide.cells]) for slide in slides]


def lecture(entry, printed="load  wait\n0.5   1.001\n0.9   1,009.5\n"):
    text = new_markdown_cell("## Votes\n\nThere are 5 nodes.\n\n**Rule.** Vote once.", id="text")
    outputs = [new_output("stream", text=printed)]
    return [text, new_code_cell(CODE, id="voter", outputs=outputs, metadata={"pillars": {"slides": [entry]}})]


class Decks(unittest.TestCase):
    def test_every_core_chapter_has_a_deck_that_agrees_with_it(self):
        for chapter in core_chapters():
            with self.subTest(chapter.name):
                notebook = nbformat.read(chapter, 4)
                deck = Deck(notebook.cells, chapter.stem, Beside.of(chapter, notebook))
                self.assertEqual((deck.has_file, deck.warnings), (True, []))
                # A step with a number means something else after each change of the experiment.
                steps = [slide.entry.keys.get("step", -1) for slide in deck.script.slides]
                self.assertEqual([step for step in steps if isinstance(step, int) and step != -1], [])

    def test_skip_only_skips(self):
        for name in ("06-cap", "05b-staleness"):
            with self.subTest(name):
                notebook = nbformat.read(file := ROOT / f"notebooks/{name}.ipynb", 4)
                cells, beside = notebook.cells, Beside.of(file, notebook)
                cell = next(it for it in cells if "image/png" in str(it.get("outputs")))
                before, own = shown(cells, beside), Deck(cells, name, beside).written_at(cell)
                cell.metadata.slideshow = {"slide_type": "skip"}
                after = shown(cells, beside)
                self.assertEqual(after, [slide for slide in before if slide in after])
                self.assertEqual(len(before) - len(after), len(own) or 1)

    def test_automatic_slides_have_titles_of_their_own_and_a_line_of_code_stays_with_its_figure(self):
        chart = new_output("display_data", {"image/png": "", "text/plain": "Chart: Waits at 2*c. Across: load."})
        cells = [new_markdown_cell("## The wait\n\n**Theorem.** It grows."), new_code_cell("draw()", outputs=[chart])]
        expected = [("The wait: Theorem", ["**Theorem.** It grows."]), (r"Waits at 2\*c", ["draw()", [chart]])]
        self.assertEqual(shown(cells)[1:], expected)

    def test_a_notebook_without_anything_to_show_has_its_title(self):
        for cells in ([], [new_markdown_cell("Secret", metadata={"slideshow": {"slide_type": "skip"}})]):
            self.assertEqual(shown(cells), [("", ["# name"])])

    def test_a_number_follows_the_run(self):
        entry = {"title": "The wait is {{1.001 * #}}", "text": "Or {{0.5 #}}."}
        self.assertEqual(shown(lecture(entry))[-1], ("The wait is 1,009.5", ["Or 1.001."]))
        self.assertEqual(shown(lecture(entry, "0.5 1.001 0.9 -2e-3."))[-1][0], "The wait is -2e-3")

    def test_code_and_rules_are_taken_from_their_cells(self):
        handler = "\n".join(line[4:] for line in CODE.splitlines()[1:9])
        self.assertEqual(shown(lecture({"title": "A", "lines": ["// Once"]}))[-1][1], [handler])
        entry = {"title": "A", "cell": "text", "quote": ["**Rule"]}
        self.assertEqual(shown(lecture(entry))[-1][1], ["**Rule.** Vote once."])

    def test_what_has_drifted_or_is_misspelt_gets_one_sentence(self):
        self.assertEqual(Deck(lecture({"title": "5 nodes vote"}), "").warnings, [])
        for entry, words in [
            ({"title": "7 nodes vote"}, "says 7, but its section of the notebook does not"),
            ({"title": "The wait is 1.001"}, "says 1.001"),
            ({"title": "{{median #}}"}, "fits 0 places"),
            ({"title": "{{#}}"}, "fits 4 places"),
            ({"title": "{{9 #}}"}, "fits 0 places"),
            ({"title": "A", "lines": ["fn gone"]}, "no line contains `fn gone`"),
            ({"title": "A", "lines": "fn vote"}, "has the wrong form"),
            ({"title": "A", "output": 2}, "no output 2"),
            ({"title": "A", "cell": "gone"}, "no cell has the id"),
            ({"title": "A", "quote": ["Gone"]}, "no paragraph begins"),
            ({"title": "A", "choices": True}, "no question"),
            ({"title": "A", "txt": ""}, '"txt" means nothing'),
            ("A", "it has no title"),
        ]:
            with self.subTest(words):
                [warning] = Deck(lecture(entry), "").warnings
                self.assertRegex(warning, f'^slide 1 of the cell "voter" .*{re.escape(words)}')
