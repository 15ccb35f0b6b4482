"""Every slide of the core chapters fits, is legible from the back row, and needs no network."""

import re

import nbformat
import pytest
from programs import ROOT
from slides import measured
from test_slides import Exporting

pytestmark = pytest.mark.full(part="publishing")


def core_chapters():
    weeks = (ROOT / "docs/chapters.md").read_text().partition("**Twelve weeks**")[2].partition("**Six weeks**")[0]
    numbers = ", ".join(re.findall(r"^\| \d+ \| (.*?) \|", weeks, re.MULTILINE)).split(", ")
    chapters = {path.name.partition("-")[0].removeprefix("0"): path for path in ROOT.glob("notebooks/*.ipynb")}
    return [chapters[number] for number in numbers]


class CoreDecks(Exporting):
    def test_nothing_overflows_or_is_too_small(self):
        for chapter in core_chapters():
            with self.subTest(chapter.name):
                page = self.shown(self.exported(nbformat.read(chapter, 4), "deck.slides.html", "--to=slides"))
                slides = measured(page)
                fetched = page.locator("[src]:not([src^='data:']), link[href]").count()
                page.close()
                print(f"{chapter.stem}: {len(slides)} slides, {sum(bool(it.labels) for it in slides)} with a picture")
                self.assertEqual([(it.title, it.faults()) for it in slides if it.faults() or it.is_continued], [])
                self.assertEqual(fetched, 0)
