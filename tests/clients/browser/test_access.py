"""The extension without a mouse: in JupyterLab and in Notebook 7, in the light theme and in the dark one."""

import json
import re

import pytest
from contrast import FOR_OUTLINES, contrast_of_line, faint_texts
from nbformat.v4 import new_code_cell, new_output
from playwright.sync_api import Locator, expect
from test_invitation_results import prediction, proposal
from test_start_page import FOLDED, Student, solved

pytestmark = pytest.mark.full(part="kernel")

MOST_TABS = 80
OUR_PARTS = (
    ".pillars-start, .pillars-invitation, .pillars-margin-mark, .pillars-mark, .pillars-veil-note, .pillars-claim"
)


class Access(Student):
    def begin(self, theme: str, is_notebook_7: bool) -> None:
        self.theme, self.is_notebook_7 = theme, is_notebook_7
        settings = self.home / ".jupyter/lab/user-settings/@jupyterlab/apputils-extension/themes.jupyterlab-settings"
        settings.write_text(json.dumps({"theme": theme}))

        warning = new_output("stream", name="stderr", text="stale: `n` was made with an outdated `m`\n")
        claim = new_code_cell('claim("The number is odd.", nodes % 2 == 1);', metadata=FOLDED)
        folded = new_code_cell("// A helper.\nfn helper() {}", metadata=FOLDED)
        self.lecture("a.ipynb", "# 1 · Exercises", solved(), solved(warning), solved(execution_count=None))
        self.lecture("b.ipynb", "# 2 · Invitations", *prediction(), folded, *proposal("4", []), claim)
        contents = "# Systems\n## Week 1: Basics\n- [a](a.ipynb): ticks\n- [b](b.ipynb): buttons\n"
        (self.files / "README.md").write_text(contents)

        self.start(self.files)
        if is_notebook_7:
            self.page.goto(f"{self.address}tree")

    def wait_for_theme(self) -> None:
        """A new page can be ready before its theme has loaded, and until then it has none of the theme's colours."""
        expect(self.page.locator("body")).to_have_attribute("data-jp-theme-name", self.theme)

    def tab_to(self, target: Locator, key: str = "Tab") -> None:
        """Moves the focus to an element, which must then have an outline that can be seen."""
        self.wait_for_theme()
        expect(target).to_be_enabled()
        for _ in range(MOST_TABS):
            self.page.keyboard.press(key)
            if target.evaluate("it => it.matches(':focus')"):
                expect(target).to_be_in_viewport()
                self.assertGreaterEqual(contrast_of_line(target, "outline"), FOR_OUTLINES, target)
                return
        self.fail(f"the keyboard does not reach {target}")

    def command(self, label: str) -> None:
        """Runs a command of the palette."""
        self.page.keyboard.press("Control+Shift+c")
        expect(self.page.locator(".lm-CommandPalette-input")).to_be_focused()
        self.page.keyboard.type(label)
        expect(self.page.locator(".lm-mod-active .lm-CommandPalette-itemLabel")).to_have_text(label)
        self.page.keyboard.press("Enter")

    def button(self, name: str) -> Locator:
        return self.page.locator(".jp-Notebook").get_by_role("button", name=name)

    def is_legible(self) -> None:
        self.wait_for_theme()
        self.assertEqual(faint_texts(self.page.locator(OUR_PARTS)), {})

    def opens_a_chapter(self) -> None:
        self.expect_tally("Exercises", "1 of 3 solved, 1 to run again")
        self.tab_to(self.row("Invitations"))
        self.is_legible()
        self.assertGreaterEqual(contrast_of_line(self.page.locator(".pillars-start i.open"), "borderTop"), FOR_OUTLINES)
        self.row("Invitations").hover()
        self.is_legible()

        if self.is_notebook_7:
            with self.context.expect_page() as opened:
                self.page.keyboard.press("Enter")
            self.page = opened.value
        else:
            self.page.keyboard.press("Enter")
        expect(self.page.locator(".pillars-notebook")).to_be_visible()

    def checks_a_prediction(self) -> None:
        expect(self.page.locator(".pillars-veil-note")).to_be_visible()
        self.is_legible()
        for at, first in enumerate(["4", "plus"]):
            self.tab_to(self.page.get_by_role("radio", name=first))
            self.page.keyboard.press("ArrowRight")
            self.tab_to(self.button("Check").nth(at))
            self.page.keyboard.press("Enter")
        expect(self.page.get_by_text("The experiment has run.")).to_be_visible()
        expect(self.page.locator(".pillars-invitation form output")).to_have_text(["✓ Right.", "✗ No."])
        expect(self.button("Check").last).to_be_focused()
        self.is_legible()

    def opens_folded_code(self) -> None:
        code = self.page.locator(".cm-content", has_text="fn helper")
        self.tab_to(self.button("Code: A helper."))
        self.page.keyboard.press("Space")
        expect(code).to_be_visible()
        self.is_legible()
        self.page.keyboard.press("Enter")
        expect(code).to_be_hidden()

    def applies_an_edit(self) -> None:
        self.tab_to(self.button("Apply"))
        self.page.keyboard.press("Enter")
        expect(self.page.locator(".pillars-side pre")).to_have_text(["6", "8"])
        expect(self.button("Restore")).to_be_focused()
        self.is_legible()
        self.page.keyboard.press("Space")
        expect(self.button("Apply")).to_be_focused()
        expect(self.page.locator(".pillars-side")).to_have_count(0)

    def uses_the_palette(self) -> None:
        mark = self.page.locator(".pillars-margin-mark").last
        self.tab_to(mark)
        self.command("Run Cell and the Stale Cells That It Needs")
        expect(mark).to_have_attribute("data-kind", "holds")
        self.is_legible()

        # With four nodes, the claim is out of date, and then fails.
        self.tab_to(self.button("Apply"), "Shift+Tab")
        self.page.keyboard.press("Enter")
        expect(self.button("Restore")).to_be_focused()
        self.tab_to(self.page.locator(".jp-CodeCell").last.locator(".pillars-mark"))
        self.is_legible()
        self.page.keyboard.press("Enter")
        expect(mark).to_have_attribute("data-kind", "failed")
        self.is_legible()

        self.command("Reading View")
        expect(self.page.locator(".pillars-margin-mark")).to_have_count(0)
        if self.is_notebook_7:
            with self.context.expect_page() as opened:
                self.command("Start Page")
            self.page = opened.value
        else:
            self.command("Start Page")
        self.tab_to(self.page.get_by_role("link", name=re.compile("Invitations.*Continue here")))
        self.is_legible()

    def works_by_keyboard(self, theme: str, is_notebook_7: bool) -> None:
        self.begin(theme, is_notebook_7)
        self.opens_a_chapter()
        self.checks_a_prediction()
        self.opens_folded_code()
        self.applies_an_edit()
        self.uses_the_palette()

    def test_jupyterlab_in_the_dark_theme(self) -> None:
        self.works_by_keyboard("JupyterLab Dark", is_notebook_7=False)

    def test_notebook_7_in_the_dark_theme(self) -> None:
        self.works_by_keyboard("JupyterLab Dark", is_notebook_7=True)

    def test_notebook_7_in_the_light_theme(self) -> None:
        self.works_by_keyboard("JupyterLab Light", is_notebook_7=True)

    def test_the_measured_ratios_are_those_of_wcag(self) -> None:
        page = self.browser.new_page()
        self.addCleanup(page.close)
        page.set_content(
            '<p style="color: #767676">just enough</p><p style="color: #777777">grey</p>'
            '<p style="background: black"><span style="color: white; opacity: 0.4">translucent</span></p>'
            '<p id="sign"></p><style>#sign::before { content: "✓"; color: red }</style>'
        )
        self.assertEqual(faint_texts(page.locator("p")), {"grey": 4.48, "translucent": 3.66, '"✓"': 4.0})
