"""The decks, saved edits and links to runs of earlier releases, in today's slides and book."""

import sys
from pathlib import Path
from urllib.parse import parse_qs

import pytest
from playwright.sync_api import expect
from programs import ROOT, files_of, passes
from test_book import Reader
from test_book_touch import Board

# The first releases with slides in metadata, and with decks in Markdown.
EARLIER = "c259563b"
WITH_MARKDOWN = "86bfbf12"
LATEST = "70ca1fa2"
PAGE = "notebooks/05-quorums.html"
LINK = (ROOT / "tests/release/stored/link.txt").read_text().strip()
LIST_SLIDES = """import sys, nbformat
from pillars_kernel.lectures.deck import Deck
for file in sys.argv[1:]:
    deck = Deck(nbformat.read(file, 4).cells, "name")
    for slide in deck.slides:
        # The exporter's own slides have the same content under more telling titles.
        if not deck.is_automatic:
            print(deck.warnings, slide.title)
        for it in slide.cells:
            print(repr(it.source), len(it.get("outputs", [])))
"""
LIST_MARKDOWN_SLIDES = """import pathlib, sys, nbformat
from pillars_kernel.lectures.deck import Deck
from pillars_kernel.lectures.script import Beside
for file in map(pathlib.Path, sys.argv[1:]):
    notebook = nbformat.read(file, 4)
    deck = Deck(notebook.cells, "name", Beside.of(file, notebook))
    for slide in deck.slides if deck.has_file else []:
        print(slide.title)
        for it in slide.cells:
            print(repr(it.source), len(it.get("outputs", [])))
"""


def assert_same_slides(earlier: Path, script: str) -> None:
    command = [sys.executable, "-c", script, *sorted(earlier.glob("notebooks/*.ipynb"))]
    then, now = (passes(*command, cwd=code).splitlines() for code in (earlier / "wheel", ROOT / "src/python"))
    assert len(then) > 500
    assert now == then


@pytest.mark.older
def test_each_deck_has_the_slides_that_it_had(tmp_path):
    assert_same_slides(files_of(EARLIER, tmp_path), LIST_SLIDES)


@pytest.mark.parametrize(
    "commit", [pytest.param(WITH_MARKDOWN, marks=pytest.mark.older), pytest.param(LATEST, marks=pytest.mark.releases)]
)
def test_each_markdown_deck_has_the_slides_that_it_had(tmp_path: Path, commit: str) -> None:
    assert_same_slides(files_of(commit, tmp_path), LIST_MARKDOWN_SLIDES)


@pytest.mark.older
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
