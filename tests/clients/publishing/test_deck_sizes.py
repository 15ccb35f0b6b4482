"""Every slide of the core chapters fits, is legible from the back row, and needs no network."""

import nbformat
import pytest
from slides import measured
from test_decks import core_chapters
from test_slides import Exporting

pytestmark = pytest.mark.lectures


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
