"""The decks, saved edits and links to runs of earlier releases, in today's slides and book."""

import json
import sys
from pathlib import Path
from urllib.parse import parse_qs

import pytest
from playwright.sync_api import expect
from programs import ROOT, files_of, passes, rendition
from test_book import Reader
from test_book_touch import Board

# The first releases with slides in metadata, and with decks in Markdown.
EARLIER = "c259563b"
WITH_MARKDOWN = "86bfbf12"
LATEST = "3837a991"
PAGE = "notebooks/05-quorums.html"
LINK = (ROOT / "tests/release/stored/link.txt").read_text().strip()
# For each notebook, these print the title of each slide, and the source and the number of outputs of each of its cells.
LIST_SLIDES = """import json, sys, nbformat
from pillars_kernel.lectures.deck import Deck
for file in sys.argv[1:]:
    deck = Deck(nbformat.read(file, 4).cells, "name")
    cells = lambda slide: [[it.source, len(it.get("outputs", []))] for it in slide.cells]
    # The exporter's own slides have the same content under more telling titles.
    print(json.dumps([[None if deck.is_automatic else it.title, cells(it)] for it in deck.slides]))
"""
LIST_MARKDOWN_SLIDES = """import json, pathlib, sys, nbformat
from pillars_kernel.lectures.deck import Deck
from pillars_kernel.lectures.script import Beside
for file in map(pathlib.Path, sys.argv[1:]):
    notebook = nbformat.read(file, 4)
    deck = Deck(notebook.cells, "name", Beside.of(file, notebook))
    cells = lambda slide: [[it.source, len(it.get("outputs", []))] for it in slide.cells]
    print(json.dumps([[it.title, cells(it)] for it in deck.slides if deck.has_file]))
"""


def slides_of(file: Path) -> list:
    slides = []
    for cell in rendition(form="slides", path=file, notebook=file.read_text())["cells"]:
        slideshow = cell["metadata"].get("slideshow", {})
        if "view" in slideshow.get("data", {}):
            slides.append([cell["source"].removeprefix("## "), []])
        elif slideshow.get("slide_type") != "notes":
            slides[-1][1].append([cell["source"], len(cell.get("outputs", []))])
    return slides


def assert_same_slides(earlier: Path, script: str) -> None:
    files = sorted(earlier.glob("notebooks/*.ipynb"))
    code = next(earlier.glob("**/pillars_kernel")).parent
    decks = [*map(json.loads, passes(sys.executable, "-c", script, *files, cwd=code).splitlines())]
    assert sum(map(len, decks)) > 200

    for file, then in (it for it in zip(files, decks, strict=True) if it[1]):
        now = [[None if then[0][0] is None else title, cells] for title, cells in slides_of(file)]
        assert now == then, file.name


@pytest.mark.full(part="release")
def test_each_deck_has_the_slides_that_it_had(tmp_path):
    assert_same_slides(files_of(EARLIER, tmp_path), LIST_SLIDES)


@pytest.mark.parametrize(
    "commit",
    [
        pytest.param(WITH_MARKDOWN, marks=pytest.mark.full(part="release")),
        pytest.param(LATEST, marks=pytest.mark.full(part="publishing")),
    ],
)
def test_each_markdown_deck_has_the_slides_that_it_had(tmp_path: Path, commit: str) -> None:
    assert_same_slides(files_of(commit, tmp_path), LIST_MARKDOWN_SLIDES)


@pytest.mark.full(part="release")
class ChapterOfThatVersion(Reader):
    @classmethod
    def arguments(cls):
        return ["--no-guides", files_of(EARLIER, cls.folder) / "notebooks/05-quorums.ipynb"]

    def test_a_saved_edit_has_its_switch(self):
        page = self.open(PAGE)
        page.get_by_role("link", name="Break it here").first.click()
        expect(page.locator(".book-broken")).to_be_visible()


class TodaysChapter(ChapterOfThatVersion):
    @classmethod
    def arguments(cls):
        return ["--no-guides", ROOT / "notebooks/05-quorums.ipynb"]

    def test_the_link_replays_its_run(self):
        board = Board(self.open(PAGE + LINK), "board-stale")
        expect(board.verdict).to_contain_text("is reached")
        self.assertEqual(board.steps(), parse_qs(LINK[1:])["run"][0].splitlines())
