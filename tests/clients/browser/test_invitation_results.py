"""Check and Apply show their results where the student clicked, and the answers to predictions are saved."""

from typing import Any

import nbformat
import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook, new_output
from playwright.sync_api import Locator, expect
from test_browser import Lab

pytestmark = pytest.mark.full(part="chapters")

SUM = {"name": "The sum", "choices": ["4", "5"], "answer": "5"}
SIGN = {"name": "Its sign", "choices": ["plus", "minus"], "answer": "plus"}
FOLDED = {"source_hidden": True, "outputs_hidden": True}
HELD = ".jp-Cell[data-pillars-held]"


def saved(html: str) -> list[Any]:
    return [new_output("display_data", {"text/html": html})]


def prediction(setup: str = "let nodes = 3;", **metadata: Any) -> list[Any]:
    return [
        new_code_cell(setup),
        new_markdown_cell("**Predict before you run.**", metadata={"pillars": {"questions": [SUM, SIGN]}} | metadata),
        new_code_cell("nodes + 2", metadata={"tags": ["result"], "jupyter": FOLDED}, outputs=saved("an old result")),
        new_markdown_cell("So there are five."),
        new_code_cell("nodes", outputs=saved("a telling figure"), execution_count=3),
        new_markdown_cell("## The next topic"),
    ]


def proposal(new: str, outputs: list[Any]) -> list[Any]:
    edit = {"cell": "nodes", "old": "3", "new": new, "runs": ["doubled"]}
    return [
        new_code_cell("let nodes = 3;", id="nodes"),
        new_code_cell("nodes * 2", id="doubled", outputs=outputs),
        new_markdown_cell("**Break it.** Change the number.", metadata={"pillars": {"edits": [edit]}}),
    ]


class InvitationResults(Lab):
    def begin(self, name: str, cells: list[Any]) -> None:
        kernel = {"name": "pillars", "display_name": "Rust (Pillars)", "language": "rust"}
        nbformat.write(new_notebook(cells=cells, metadata={"kernelspec": kernel}), self.folder / "files" / name)
        self.open(name)

    def button(self, name: str) -> Locator:
        return self.page.locator(".pillars-invitation").get_by_role("button", name=name)

    def answer(self, choice: str) -> None:
        self.page.get_by_role("radio", name=choice).press("Space")
        self.page.keyboard.press("Tab")
        self.page.keyboard.press("Enter")

    def test_check_runs_the_experiment_and_the_answers_return_in_notebook_7(self) -> None:
        self.begin("answered.ipynb", prediction(pillars_state={"moves": ["kept"]}))
        rendered = self.page.locator(".jp-RenderedHTMLCommon")
        telling = [rendered.get_by_text(it) for it in ("So there are five.", "a telling figure")]
        self.answer("4")
        expect(self.page.get_by_text("when you have checked every question")).to_be_visible()
        expect(self.page.locator(HELD)).to_have_count(3)
        expect(self.page.get_by_role("heading", name="The next topic")).to_be_visible()
        for part in telling:
            expect(part).to_be_hidden()

        self.answer("plus")
        expect(self.cells.nth(1).locator(".jp-OutputArea-output:visible")).to_have_text(["5"])
        expect(self.page.get_by_text("The experiment has run.")).to_be_visible()
        expect(self.button("Check").last).to_be_focused()
        expect(self.page.locator(HELD)).to_have_count(0)
        for part in telling:
            expect(part).to_be_visible()

        with self.page.expect_response(lambda it: it.request.method == "PUT" and "contents/answered" in it.url):
            self.choose("File", "Save Notebook")
        state = nbformat.read(self.folder / "files/answered.ipynb", 4).cells[1].metadata.pillars_state
        self.assertEqual(state.moves, ["kept"])
        self.page.goto(f"{self.address}notebooks/answered.ipynb?token={self.token}")
        expect(self.page.locator(".pillars-invitation output")).to_have_text(["✗ No.", "✓ Right."])
        expect(self.page.get_by_role("radio", name="4")).to_be_checked()
        expect(self.cells.nth(1).locator(".jp-OutputArea-output:visible")).to_have_text(["5"])

    def test_an_answer_to_a_changed_question_is_dropped_and_a_failure_is_shown(self) -> None:
        answers = {"The sum": {"choice": "6", "answer": "5"}, "Its sign": {"choice": "minus", "answer": "plus"}}
        self.begin("updated.ipynb", prediction('let nodes: i32 = "three";', pillars_state={"answers": answers}))
        expect(self.page.locator(".pillars-invitation output")).to_have_text(["", "✗ No."])
        expect(self.page.locator(HELD)).to_have_count(3)
        self.button("Skip").press("Enter")
        expect(self.page.locator(".pillars-side")).to_contain_text("mismatched types")
        expect(self.page.locator(HELD)).to_have_count(0)

    def test_a_reader_who_expands_the_results_sees_them(self) -> None:
        self.begin("expanded.ipynb", prediction())
        expect(self.page.locator(HELD)).to_have_count(3)
        self.choose("View", "Expand All Outputs")
        expect(self.page.get_by_text("a telling figure")).to_be_visible()
        expect(self.page.locator(HELD)).to_have_count(3)

    def test_apply_first_makes_a_missing_result(self) -> None:
        self.begin("applied.ipynb", proposal("4", []))
        self.button("Apply").press("Enter")
        expect(self.page.locator(".pillars-side pre")).to_have_text(["6", "8"])
        expect(self.button("Restore")).to_be_focused()
        self.page.keyboard.press("Enter")
        expect(self.button("Apply")).to_be_focused()
        expect(self.page.locator(".pillars-side")).to_have_count(0)

    def test_a_typed_edit_shows_its_lines_once_and_another_diff_stays(self) -> None:
        cells = proposal("4", [])
        cells[-1].source += "\n\n```diff\n-3\n+4\n```"
        self.begin("typed.ipynb", [*cells, new_markdown_cell("A patch:\n\n```diff\n-old\n+new\n```")])
        expect(self.page.locator(".pillars-invitation > ins")).to_contain_text("4")
        expect(self.page.locator(".language-diff")).to_have_count(2)
        expect(self.page.locator(".language-diff:visible")).to_contain_text(["+new"])
        expect(self.page.locator(".language-diff:visible")).to_have_count(1)

    def test_apply_shows_an_error_and_runs_no_script_of_an_untrusted_output(self) -> None:
        self.begin("untrusted.ipynb", proposal("three", saved("✓ old<script>window.hasRun = true</script>")))
        self.button("Apply").click()
        before, after = (self.page.get_by_role("group", name=it) for it in ("Before", "After"))
        expect(after).to_contain_text("cannot find value `three`")
        expect(after).not_to_contain_text("✓")
        expect(before).to_contain_text("✓ old")
        self.assertIsNone(self.page.evaluate("window.hasRun"))
