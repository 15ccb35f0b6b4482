"""The first screen of the central chapters on a laptop, and the rules by which an animation starts by itself."""

import re
import shutil
import subprocess
import sys

import nbformat
import pytest
from front_end import NOTEBOOKS
from offline import COUNT_FRAMES
from playwright.sync_api import Locator, Page, expect
from test_browser import Lab

pytestmark = pytest.mark.full(part="chapters")

LAPTOP = (1366, 768)
# For each chapter, the parts of its opening that the story is about: a selector, and their text.
OPENINGS = {
    "00-pillars.ipynb": [("text", "^balancer$"), ("text.small", "^9$")],
    "01-queueing.ipynb": [("output", r"^ 0\.9$"), (".count", r"^[3-9] waiting")],
    "05-quorums.ipynb": [(".card", "service"), (".card", "replica 3")],
    "06-cap.ipynb": [(".card", "node 2")],
    "07a-replicated-log.ipynb": [(".card", "node 1"), (".card", "node 4")],
}
GAP = '<div style="height: 2000px"></div>'


def opening_of(chapter: str) -> str:
    """The HTML of the first animation that is saved in a chapter."""
    cells = nbformat.read(NOTEBOOKS / chapter, 4).cells
    pages = (output.get("data", {}).get("text/html", "") for cell in cells for output in cell.get("outputs", []))
    return str(next(html for html in pages if "pillars-motion" in html))


def pause_button(picture: Locator) -> Locator:
    """The button that a picture has only while it plays."""
    return picture.get_by_role("button", name="Pause")


class Openings(Lab):
    def test_the_whole_opening_plays_on_the_first_screen(self) -> None:
        for chapter, parts in OPENINGS.items():
            with self.subTest(chapter):
                copy = shutil.copy(NOTEBOOKS / chapter, self.folder / "files")
                subprocess.run([sys.executable, "-m", "jupyter", "trust", copy], check=True, capture_output=True)
                with self.browser.new_page(viewport={"width": LAPTOP[0], "height": LAPTOP[1]}) as page:
                    page.goto(f"{self.address}lab/tree/{chapter}?reset&token={self.token}")
                    self.fits_and_plays(page, parts)

    def fits_and_plays(self, page: Page, parts: list[tuple[str, str]]) -> None:
        cell = page.locator(".jp-CodeCell", has=page.locator(".pillars-motion")).first
        expect(page.locator(".pillars-reading")).to_be_visible()
        expect(pause_button(cell)).to_be_visible()
        for selector, text in parts:
            expect(cell.locator(selector, has_text=re.compile(text)).first).to_be_in_viewport()

        window = page.locator(".jp-NotebookPanel .jp-WindowedPanel-outer").bounding_box()
        title = page.locator(".jp-Notebook h1").first.bounding_box()
        picture = cell.locator(".picture").bounding_box()
        goals = page.locator(".jp-Notebook li", has_text="Goals:").first.bounding_box()
        assert window and title and picture and goals
        bottom = picture["y"] + picture["height"]
        self.assertGreaterEqual(title["y"], window["y"])
        self.assertLessEqual(bottom, window["y"] + window["height"])
        self.assertGreater(goals["y"], bottom)

    def page_with(self, body: str, has_reduced_motion: bool = False) -> Page:
        """Opens a page of saved outputs, and waits until all their animations are ready."""
        file = self.folder / "page.html"
        file.write_text(f'<!DOCTYPE html><meta charset="utf-8">{body}', "utf-8")
        page: Page = self.browser.new_page(viewport={"width": 1000, "height": 1500})
        self.addCleanup(page.close)
        page.emulate_media(reduced_motion="reduce" if has_reduced_motion else "no-preference")
        page.add_init_script(COUNT_FRAMES)
        page.goto(file.as_uri())
        expect(page.locator(".picture .place", has_text="step")).to_have_count(body.count('class="pillars-motion"'))
        return page

    def assert_rests(self, page: Page) -> None:
        # The browser reports within a few frames what is in view.
        page.evaluate("frames_during(10)")
        self.assertEqual(page.evaluate("frames_during(10)"), 0)

    def test_an_animation_plays_once_from_its_start_and_only_in_view(self) -> None:
        page = self.page_with(GAP + opening_of("01-queueing.ipynb"))
        picture = page.locator(".picture")
        scrubber = picture.get_by_role("slider", name="Step")
        self.assert_rests(page)
        last = scrubber.input_value()
        self.assertEqual(last, scrubber.get_attribute("max"))

        picture.scroll_into_view_if_needed()
        expect(pause_button(picture)).to_be_visible()
        self.assertLess(int(scrubber.input_value()), int(last) / 2)
        page.evaluate("scrollTo(0, 0)")
        self.assert_rests(page)

        picture.scroll_into_view_if_needed()
        picture.get_by_role("combobox", name="Speed").select_option("8")
        expect(picture).to_have_attribute("data-step", last)
        page.evaluate("scrollTo(0, 0)")
        self.assert_rests(page)
        picture.scroll_into_view_if_needed()
        self.assert_rests(page)

    def test_two_animations_in_view_take_turns(self) -> None:
        page = self.page_with(opening_of("01-queueing.ipynb") + opening_of("07a-replicated-log.ipynb"))
        playing = page.locator(".picture", has=page.get_by_role("button", name="Pause"))
        expect(playing).to_have_count(1)
        page.evaluate("frames_during(10)")
        self.assertEqual(playing.count(), 1)

        pause_button(playing).click()
        expect(playing).to_have_count(1)
        pause_button(playing).click()
        # A picture that is paused still finishes its step.
        expect(page.locator(".picture[data-step]")).to_have_count(2)
        self.assert_rests(page)

    def test_nothing_starts_where_it_would_disturb(self) -> None:
        opening = opening_of("05-quorums.ipynb")
        self.assert_rests(self.page_with(opening, has_reduced_motion=True))

        places = ['class="reveal"', "data-pillars-handout", 'class="pillars-play-record"', "data-pillars-held"]
        for place in places:
            page = self.page_with(f"<div {place}>{opening}</div>")
            self.assert_rests(page)
            expect(page.locator(".card", has_text="wrong password!")).to_be_visible()

        # The prediction is answered.
        page.locator("[data-pillars-held]").evaluate("cell => cell.removeAttribute('data-pillars-held')")
        expect(pause_button(page.locator(".picture"))).to_be_visible()
