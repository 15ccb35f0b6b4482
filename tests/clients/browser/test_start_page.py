"""The start page and the reading view, as `pillars lab` shows them to a student with an empty home folder."""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import nbformat
import pytest
from election import ELECTION, TWO_LEADERS
from front_end import NOTEBOOKS
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook, new_output
from playwright.sync_api import Locator, expect
from test_browser import PATIENCE, Lab

pytestmark = pytest.mark.full(part="kernel")

KERNEL = {"name": "pillars", "display_name": "Rust (Pillars)", "language": "rust"}
FOLDED = {"tags": ["hide-input"], "jupyter": {"source_hidden": True}}


def stop(server: subprocess.Popen[bytes]) -> None:
    """If Jupyter is stopped while a thread reads a file for it, it shuts down but then waits for that thread for ever."""
    server.terminate()
    try:
        server.wait(15)
    except subprocess.TimeoutExpired:
        server.kill()
        server.wait()


class Student(Lab):
    """Each test starts `pillars lab` by itself, in a folder of its own."""

    @classmethod
    def serve(cls) -> tuple[str, str]:
        return "", ""

    def setUp(self) -> None:
        self.home = self.folder / self._testMethodName
        self.files = self.home / "files"
        self.files.mkdir(parents=True)
        news = self.home / ".jupyter/lab/user-settings/@jupyterlab/apputils-extension/notification.jupyterlab-settings"
        news.parent.mkdir(parents=True)
        news.write_text('{"fetchNews": "false", "checkForUpdates": false}')

    def start(self, *words: str | Path) -> None:
        """Starts the server, and opens the address that it prints in a browser that remembers nothing."""
        # Only Rust and the compiled library come from outside.
        env = {name: it for name, it in os.environ.items() if not name.startswith(("JUPYTER", "XDG_"))}
        rust = {"RUSTUP_HOME": os.path.expanduser("~/.rustup"), "CARGO_HOME": os.path.expanduser("~/.cargo")}
        env = rust | env | {"HOME": str(self.home), "PATH": f"{Path(sys.executable).parent}:{env['PATH']}"}
        with (self.folder / "log").open("w") as log:
            command = [env["PILLARS_PROGRAM"], "lab", "--no-browser", "--port=0", *words]
            self.server = subprocess.Popen(command, env=env, stdout=log, stderr=log)
        self.addCleanup(stop, self.server)
        self.address, self.token = self.address_of(self.server)

        self.context = self.browser.new_context(viewport={"width": 1366, "height": 768}, reduced_motion="reduce")
        self.addCleanup(self.context.close)
        self.context.set_default_timeout(1e3 * PATIENCE)
        self.requests: list[str] = []
        self.context.on("request", lambda request: self.requests.append(request.url))
        self.page = self.context.new_page()
        self.page.goto(re.findall(r"http://localhost:\d+/lab\S*", (self.folder / "log").read_text())[-1])

    def restart(self, *words: str | Path) -> None:
        self.context.close()
        stop(self.server)
        self.start(*words)

    def lecture(self, name: str, title: str, *cells: Any) -> None:
        file = self.files / name
        file.parent.mkdir(parents=True, exist_ok=True)
        nbformat.write(new_notebook(cells=[new_markdown_cell(title), *cells], metadata={"kernelspec": KERNEL}), file)

    def row(self, title: str) -> Locator:
        return self.page.locator(".pillars-start li a", has_text=title)

    def expect_tally(self, title: str, words: str) -> None:
        expect(self.row(title).get_by_role("img")).to_have_accessible_name(words)

    def wait_for_kernel(self) -> None:
        expect(self.page.locator("#jp-main-statusbar")).to_contain_text("Rust (Pillars) | Idle")

    def save_by_key(self) -> None:
        with self.page.expect_response(lambda it: it.request.method == "PUT" and "/api/contents/" in it.url):
            self.page.keyboard.press("Control+s")

    def retype(self, cell: Locator, code: str) -> None:
        cell.locator(".cm-content").click()
        self.page.keyboard.press("Control+a")
        self.page.keyboard.insert_text(code)


def solved(*before: Any, **fields: Any) -> Any:
    """A cell of an exercise that shows a tick."""
    tick = new_output("display_data", {"text/html": "<p><span>✓ solved</span> Done.</p>"})
    return new_code_cell('exercise("Done.", true);', **{"outputs": [*before, tick], "execution_count": 1} | fields)


class StartPage(Student):
    def test_the_course_week_by_week_with_nothing_solved(self) -> None:
        self.start("--chapters", self.files)
        status = self.page.locator(".pillars-start").get_by_role("status")
        expect(status).to_contain_text("Each circle is an exercise")
        weeks = self.page.locator(".pillars-start section")
        expect(weeks.locator("h2").filter(has_text="Week")).to_have_count(12)
        expect(weeks.filter(has_text=re.compile(r"Week 4(?!\d)")).locator("li")).to_contain_text(
            ["System models", "Quorums"]
        )
        expect(weeks.filter(has_text="The short way in").locator("li")).to_have_count(3)
        expect(weeks.locator("li")).to_have_count((NOTEBOOKS / "README.md").read_text("utf-8").count(".ipynb)"))
        self.expect_tally("Queues: Little's law", "0 of 4 solved")
        self.expect_tally("A key-value server", "0 of 5 solved")
        expect(self.page.locator("#jp-main-dock-panel .lm-TabBar-tab")).to_have_text(["Start Page"])
        self.assertEqual([it for it in self.requests if not it.startswith(self.address)], [])

        # On the next visit, only the notebook that has changed is read.
        changed = self.files / "06-cap.ipynb"
        changed.write_text(changed.read_text("utf-8").replace("# 6 · The CAP", "# 6 · Brewer's"), "utf-8")
        self.requests.clear()
        self.page.reload()
        expect(self.row("Brewer's theorem")).to_have_count(1)
        expect(status).to_contain_text("Each circle is an exercise")
        self.assertEqual(set(re.findall(r"api/contents/(\S+\.ipynb)", " ".join(self.requests))), {changed.name})

        self.page.keyboard.press("Tab")
        expect(self.page.get_by_role("link", name="Start here").first).to_be_focused()
        self.page.keyboard.press("Enter")
        expect(self.page.locator(".jp-Notebook h1")).to_contain_text("0 · Introduction")

    def test_a_lecturers_course_counts_only_ticks_that_the_student_has_earned(self) -> None:
        markup = "<img src=x onerror=alert(1)> & <b>Co</b>"
        warning = new_output("stream", name="stderr", text="stale: `n` was made with an outdated `m`\n")
        update = new_output("display_data", {"text/plain": "May be stale."}, metadata={"pillars": {"stale": True}})
        error = new_output("error", ename="panic", evalue="", traceback=[])
        self.lecture("notebooks/b #1.ipynb", f"# {markup}", solved(), solved(execution_count=None), solved(error))
        self.lecture("notebooks/a.ipynb", "# Doubtful", solved(warning), solved(update))
        self.lecture("notebooks/extra/untitled.ipynb", "No heading.")
        (self.files / "notebooks/damaged.ipynb").write_text("<<<<<<< HEAD")
        (self.files / "README.md").write_text("# Systems 101\n")
        contents = "## Monday\r\n- [one](b%20%231.ipynb): clocks\r\n## Exam\r\n- [withheld](exam.ipynb)\r\n"
        (self.files / "notebooks/README.md").write_bytes(contents.encode("utf-16"))

        self.start(self.files)
        page = self.page.locator(".pillars-start")
        expect(page.get_by_role("status")).to_have_text("You have solved 1 exercise.")
        expect(page.locator("h1, h2")).to_have_text(["Systems 101", "Monday", "Other notebooks", "extra"])
        expect(page.locator("li")).to_contain_text([f"{markup}clocks", "Doubtful", "cannot be read", "untitled"])
        expect(page.locator("img")).to_have_count(0)
        self.expect_tally(markup, "1 of 3 solved")
        self.expect_tally("Doubtful", "0 of 2 solved, 2 to run again")

        self.page.locator(".lm-TabBar-tab", has_text="Start Page").locator(".lm-TabBar-tabCloseIcon").click()
        self.page.locator(".jp-LauncherCard", has_text="Start Page").click()
        self.row(markup).click()
        expect(self.page.locator(".lm-TabBar-tab.jp-mod-current")).to_have_text("b #1.ipynb")

    def test_a_tick_comes_with_a_solution_and_goes_with_an_edit(self) -> None:
        goal = 'exercise("It is a majority.", quorum == 2);'
        self.lecture("a.ipynb", "# Majorities", new_code_cell("let quorum = 2;"), new_code_cell(goal))
        self.start(self.files)
        self.row("Majorities").click()
        self.wait_for_kernel()
        cells = self.page.locator(".jp-CodeCell")
        self.choose("Run", "Run All Cells")
        expect(cells.last).to_contain_text("✓ solved")

        for quorum, marks, words in [(2, 0, ""), (1, 2, ", 1 to run again"), (2, 0, "")]:
            self.retype(cells.first, f"let quorum = {quorum};")
            expect(self.page.locator(".pillars-mark")).to_have_count(marks)
            self.wait_for_kernel()
            self.save_by_key()
            self.choose("View", "Start Page")
            self.expect_tally("Majorities", f"{int(not marks)} of 1 solved{words}")
            self.page.get_by_role("link", name="Continue here").click()

        # Another editor changes the exercise, and keeps its output.
        file = self.files / "a.ipynb"
        file.write_text(file.read_text("utf-8").replace("quorum == 2", "quorum == 3"), "utf-8")
        self.choose("View", "Start Page")
        self.expect_tally("Majorities", "0 of 1 solved, 1 to run again")

    def test_a_board_and_a_prediction_are_intact_after_a_restart(self) -> None:
        question = {"pillars": {"questions": [{"choices": ["one", "two"], "answer": "two"}]}}
        cells = [
            *(new_markdown_cell("Some text.\n\n" * 12) for _ in range(10)),
            new_markdown_cell("## Count the leaders\n\nHow many can there be?", metadata=question),
            new_code_cell("1 + 1", metadata={"tags": ["result"]}),
            new_code_cell(ELECTION, metadata=FOLDED),
            new_markdown_cell("## Play the network"),
            new_code_cell("system.play();"),
        ]
        self.lecture("a.ipynb", "# Introduction")
        self.lecture("b.ipynb", "# Elections", *cells)
        self.start(self.files)
        self.row("Elections").click()
        self.wait_for_kernel()
        self.page.get_by_role("radio", name="two").check()
        self.page.get_by_role("button", name="Check", exact=True).click()
        expect(self.page.get_by_text("The experiment has run.")).to_be_visible()

        cell = self.page.locator(".jp-CodeCell", has_text="system.play();")
        cell.locator(".cm-content").click()
        self.page.keyboard.press("Control+Shift+Enter")
        cell.locator(".pillars-play-board .card", has_text="node 0").click()
        cell.get_by_role("dialog").get_by_title(TWO_LEADERS[0], exact=True).click()
        expect(cell.get_by_role("button", name="Start afresh")).to_be_visible()
        cell.get_by_role("button", name="Start afresh").focus()
        self.save_by_key()

        # The new browser has no bookmark, so the place comes from the file.
        self.restart(self.files)
        self.page.get_by_role("link", name=re.compile("Elections.*Play the network.*Continue here")).click()
        self.wait_for_kernel()
        cell = self.page.locator(".jp-CodeCell.jp-mod-active", has_text="system.play();")
        resume = cell.get_by_role("button", name="Run this cell to continue")
        expect(resume).to_be_in_viewport()
        expect(self.page.get_by_text("Error displaying widget")).to_have_count(0)
        resume.click()
        expect(self.page.locator(".pillars-play-board .picture")).to_have_attribute("data-step", "1")
        expect(self.page.get_by_role("radio", name="two")).to_be_checked()
        expect(self.page.locator(".pillars-invitation output")).to_have_text("✓ Right.")

    def test_in_notebook_7_a_reader_continues_where_they_stopped_reading(self) -> None:
        sections = [new_markdown_cell(f"## Part {it}\n\n" + "Some text.\n\n" * 12) for it in range(30)]
        self.lecture("a.ipynb", "# First")
        self.lecture("b.ipynb", "# Second", new_code_cell("let n = 3;", metadata=FOLDED), *sections)
        self.start(self.files)
        self.page.goto(f"{self.address}tree")
        with self.context.expect_page() as opened:
            self.row("Second").press("Enter")
        expect(opened.value.locator(".pillars-margin-mark")).to_be_visible()
        expect(opened.value.get_by_role("button", name="Reading View")).to_be_visible()
        opened.value.get_by_role("heading", name="Part 20").click()
        opened.value.wait_for_function("Object.values(localStorage).some(it => it.includes('Part 20'))")
        opened.value.close()

        self.page.reload()
        with self.context.expect_page() as opened:
            self.page.get_by_role("link", name=re.compile("Second.*Part 20.*Continue here")).click()
        expect(opened.value.locator(".jp-Cell.jp-mod-active h2")).to_contain_text("Part 20")
        expect(opened.value.get_by_role("heading", name="Part 20")).to_be_in_viewport()

    def test_without_the_extension_the_readme_leads_to_the_chapters(self) -> None:
        config = self.home / ".jupyter/labconfig/page_config.json"
        config.parent.mkdir()
        config.write_text('{"disabledExtensions": {"pillars-notebook": true}}')
        self.start("--chapters", self.files)
        self.page.get_by_role("link", name="5 · Quorums").click()
        expect(self.page.locator(".jp-Notebook h1")).to_contain_text("5 · Quorums")
        expect(self.page.locator(".jp-InputPlaceholder").first).to_be_visible()


class ReadingView(Student):
    def test_folded_cells_take_no_room_and_viewing_changes_nothing(self) -> None:
        shutil.copy(NOTEBOOKS / "01-queueing.ipynb", self.files)
        self.start(self.files)
        self.row("Queues").click()
        self.wait_for_kernel()
        bars, badges = (self.page.locator(f"{it}:visible") for it in (".jp-InputPlaceholder", ".pillars-claim"))
        cell = self.page.locator(".jp-Cell", has=self.page.locator('[data-kind="holds"]')).first
        mark, code = cell.get_by_role("button", name="Claims and their code"), cell.locator(".cm-content")
        expect(mark).to_be_visible()
        expect(bars.or_(badges)).to_have_count(0)
        heights = self.page.locator(".pillars-quiet").evaluate_all("cells => cells.map(it => it.offsetHeight)")
        self.assertEqual(set(heights), {0})

        mark.click()
        expect(code).to_be_visible()
        expect(cell.locator(".pillars-held").first).to_be_visible()
        mark.press("Enter")
        expect(code).to_be_hidden()

        # The keyboard reaches the mark. That selects the cell, and only Enter opens it.
        self.page.keyboard.press("ArrowDown")
        expect(self.page.locator(".jp-MarkdownCell.jp-mod-active")).to_be_focused()
        self.page.keyboard.press("Shift+Tab")
        expect(mark).to_be_focused()
        expect(cell).to_contain_class("jp-mod-active")
        expect(code).to_be_hidden()
        cell.press("Enter")
        expect(code).to_be_focused()

        with self.page.expect_response(lambda it: it.request.method == "PUT" and "/settings/pillars" in it.url):
            self.page.get_by_role("button", name="Reading View").press("Enter")
        expect(bars.first).to_be_visible()
        expect(badges.first).to_be_visible()
        expect(self.page.locator(".pillars-margin-mark, .lm-TabBar-tab.jp-mod-dirty")).to_have_count(0)
        self.page.reload()
        self.wait_for_kernel()
        expect(bars.first).to_be_visible()
        self.choose("View", "Reading View")
        expect(bars).to_have_count(0)

    def test_an_outdated_claim_and_one_that_fails_stay_in_the_text(self) -> None:
        claim = new_code_cell('claim("Quorums overlap.", w + 2 > 3);', metadata=FOLDED)
        self.lecture("a.ipynb", "# Overlap", new_code_cell("let w = 2;"), claim)
        self.start(self.files)
        self.row("Overlap").click()
        self.wait_for_kernel()
        cells = self.page.locator(".jp-CodeCell")
        self.choose("Run", "Run All Cells")
        expect(cells.last.get_by_role("button", name="Claims and their code")).to_be_visible()
        expect(cells.last.locator(".pillars-claim")).to_be_hidden()

        self.retype(cells.first, "let w = 1;")
        output = cells.last.locator(".jp-OutputArea-output")
        expect(output).to_be_visible()
        self.assertIn("Not checked", output.evaluate("it => getComputedStyle(it, '::after').content"))
        cells.last.locator(".pillars-mark").click()
        expect(cells.last.get_by_text("claim failed: Quorums overlap.")).to_be_visible()

        cells.last.locator(".pillars-margin-mark").click()
        expect(cells.last.locator(".cm-content")).to_be_visible()
        self.save_by_key()
        saved = json.loads((self.files / "a.ipynb").read_text("utf-8"))
        self.assertEqual(saved["cells"][-1]["metadata"]["jupyter"], FOLDED["jupyter"])
