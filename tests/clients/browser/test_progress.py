"""A student changes what the chapters invite her to change, runs all cells, and keeps her figures and her progress."""

import re
from typing import Any

import nbformat
import pytest
from contrast import faint_texts
from nbformat.v4 import new_code_cell, new_markdown_cell
from playwright.sync_api import Locator, expect
from test_start_page import FOLDED, Student

pytestmark = pytest.mark.full(part="kernel")

INTRODUCTION, EVENTUAL = "00-pillars.ipynb", "06b-answering-at-once.ipynb"
ERROR = '.jp-OutputArea [data-mime-type="application/vnd.jupyter.stderr"]'
# A short run may be over before a test looks at the page.
WATCH_RUN = """() => {
  window.hasRun = false;
  const isRunning = () => [...document.querySelectorAll(".jp-InputPrompt")].some((it) => it.textContent.includes("*"));
  new MutationObserver(() => (window.hasRun ||= isRunning())).observe(document.body, { subtree: true, childList: true });
}"""


def shown(cell: Any) -> str:
    return str([it.get("data", {}).get("text/html") or it.get("evalue") for it in cell.outputs])


def figures(notebook: Any) -> list[str]:
    return [
        it.id for it in notebook.cells if re.search("<figure|pillars-motion", shown(it) if it.get("outputs") else "")
    ]


class Progress(Student):
    def visit(self, name: str, app: str = "lab/tree") -> None:
        self.name = name
        self.ids = [it.id for it in self.saved().cells]
        self.page = self.context.new_page()
        self.page.goto(f"{self.address}{app}/{name}?reset&token={self.token}")
        expect(self.page.locator(".pillars-notebook .jp-Cell")).to_have_count(len(self.ids))
        expect(self.page.locator('.jp-Notebook-ExecutionIndicator[data-status="idle"]')).to_be_attached()
        self.page.add_style_tag(content=".Toastify { display: none }")

    def saved(self) -> Any:
        return nbformat.read(self.files / self.name, 4)

    def cell(self, id: str) -> Locator:
        cell = self.page.locator(".jp-Notebook .jp-Cell").nth(self.ids.index(id))
        cell.evaluate("it => it.scrollIntoView({ block: 'center' })")
        return cell

    def source(self, id: str) -> str:
        return str(self.saved().cells[self.ids.index(id)].source)

    def paste_solution(self, id: str) -> None:
        self.retype(self.cell(id), self.source(f"worked-{id}").split("```rust\n")[-1].split("\n```")[0])

    def run_all_and_save(self) -> Any:
        self.page.evaluate(WATCH_RUN)
        self.choose("Run", "Run All Cells")
        self.page.wait_for_function("window.hasRun")
        expect(self.page.locator(".jp-InputPrompt", has_text="[*]")).to_have_count(0)
        self.save(self.name)
        return self.saved()

    def changes_and_runs_all(self, app: str) -> None:
        self.start("--chapters", self.files)
        expect(self.row("Introduction").get_by_role("img")).to_have_accessible_name("0 of 2 solved")
        start_page = self.page

        self.visit(INTRODUCTION, app)
        before = self.saved()
        self.retype(
            self.cell("problem-answers"),
            self.source("problem-answers").replace("TODO", "90", 1).replace("TODO", "0.008"),
        )
        self.retype(self.cell("parameters"), self.source("parameters").replace("= 10;", "= 12;"))
        after = self.run_all_and_save()
        cells = {it.id: it for it in after.cells}
        assert "claim failed" in shown(cells["claims-looks"])
        assert figures(after) == figures(before) and "not yet" not in shown(cells["problem-answers"])
        self.page.close()

        self.visit(EVENTUAL, app)
        before = self.saved()
        self.paste_solution("answer-gates")
        self.cell("counter-break").get_by_role("button", name="Apply").click()
        expect(self.cell("counter-break").get_by_text("The code is changed.")).to_be_visible()
        expect(self.page.locator(".pillars-outdated .pillars-claim:visible")).to_have_count(0)
        after = self.run_all_and_save()
        cells = {it.id: it for it in after.cells}
        assert "claim failed" in shown(cells["claims-counter"])
        # Only the unsolved exercise shows a counterexample.
        assert [*figures(after), "answer-gates"] == figures(before) and "✓ solved" in shown(cells["answer-gates"])
        self.page.close()

        self.page = start_page
        self.page.goto(f"{self.address}lab?reset&token={self.token}")
        self.expect_tally("Introduction", "1 of 2 solved")
        self.expect_tally("Eventual consistency", "1 of 3 solved")

    def test_figures_and_solved_exercises_survive_run_all_in_jupyterlab(self) -> None:
        self.changes_and_runs_all("lab/tree")

    def test_figures_and_solved_exercises_survive_run_all_in_notebook_7(self) -> None:
        self.changes_and_runs_all("notebooks")

    def begin(self, *cells: Any) -> None:
        self.lecture("week.ipynb", "# Majorities", *cells)
        self.start(self.files)
        self.visit("week.ipynb")

    def test_an_error_that_stops_the_run_is_shown_and_erases_nothing(self) -> None:
        long_text = new_markdown_cell("A paragraph.\n\n" * 100)
        exercise = new_code_cell('exercise("Done.", 1 + 1 == 2);', id="answer")
        self.begin(new_code_cell("let w = 2;", id="first"), new_code_cell("w", id="second"), long_text, exercise)
        self.run_all_and_save()

        self.retype(self.cell("second"), "missing")
        after = self.run_all_and_save()
        expect(self.page.locator(ERROR)).to_be_in_viewport()
        assert "✓ solved" in shown(after.cells[-1]) and after.cells[-1].execution_count == 3

        self.choose("Settings", "Theme", "JupyterLab Dark")
        expect(self.page.locator("body")).to_have_attribute("data-jp-theme-light", "false")
        expect(self.page.locator("#jupyterlab-splash")).to_have_count(0)
        assert faint_texts(self.page.locator(ERROR)) == {}
        self.choose("View", "Start Page")
        self.expect_tally("Majorities", "1 of 1 solved")

    def test_one_button_updates_every_outdated_cell(self) -> None:
        claim = new_code_cell('claim("It is even.", w % 2 == 0);', id="claim", metadata=FOLDED)
        self.begin(
            new_code_cell("let w = 2;", id="w"), claim, new_code_cell("w + 1", id="sum"), new_code_cell("7", id="other")
        )
        self.run_all_and_save()
        button = self.page.locator(".jp-NotebookPanel-toolbar").get_by_text(re.compile("Outdated Cell"))
        expect(button).to_be_hidden()

        self.retype(self.cell("w"), "let w = 5;")
        expect(button).to_have_text("Update 3 Outdated Cells")
        expect(self.cell("claim").get_by_text("holds")).to_be_hidden()
        button.click()
        expect(self.cell("sum").locator(".jp-OutputArea-output")).to_have_text("6")
        expect(self.cell("claim")).to_contain_text("claim failed: It is even.")
        expect(self.cell("other").locator(".jp-InputPrompt")).to_have_text("[4]:")
        expect(button).to_be_hidden()

    def test_the_notebooks_keys_work_in_figures_and_a_restart_ends_the_widgets(self) -> None:
        view = 'LiveView::of_queue("Shop", &Queue::mm1(1.2, 1.0), 200.0, 1).play();'
        slider = 'explore(slider("n", 1..=3, 1), |n| n)'
        flood = 'for n in 0..5000 { println!("{n}") }'
        self.begin(
            *(new_code_cell(code, id=id) for id, code in {"view": view, "slider": slider, "flood": flood}.items())
        )
        self.run_all_and_save()
        box = self.cell("flood").bounding_box()
        assert box and box["height"] < 768

        self.cell("slider").get_by_role("slider").press("Shift+Enter")
        expect(self.cell("slider").locator(".jp-InputPrompt")).to_have_text("[4]:")
        expect(self.cell("flood")).to_have_class(re.compile("jp-mod-active"))

        step = self.cell("view").locator(".pillars-play-board").get_by_role("button", name="One step on")
        step.press("Escape")
        expect(self.cell("view")).to_be_focused()
        step.press("Shift+Enter")
        expect(self.cell("view").locator(".jp-InputPrompt")).to_have_text("[5]:")
        expect(step).to_be_visible()

        self.choose("Kernel", "Restart Kernel…")
        self.page.get_by_role("button", name="Confirm Kernel Restart").click()
        expect(self.cell("view").locator(".pillars-play-record")).to_be_visible()
        expect(self.page.locator(".jupyter-widgets-disconnected:visible")).to_have_count(0)
        self.cell("view").get_by_role("button", name="Run this cell to continue").click()
        expect(step).to_be_visible()
        expect(self.cell("view").locator(".pillars-play-record")).to_be_hidden()
