"""A student with an empty home folder starts `pillars lab`, and does what the chapters invite."""

import json
import os
import pathlib
import re
import subprocess
import sys

import pytest
from front_end import NOTEBOOKS
from playwright.sync_api import expect
from test_browser import Lab

pytestmark = pytest.mark.full(part="chapters")


class Invitations(Lab):
    @classmethod
    def serve(cls):
        files, home = cls.folder / "files", cls.folder / "home"
        for folder in (files, home):
            folder.mkdir()
        changed = (NOTEBOOKS / "01-queueing.ipynb").read_text("utf-8").replace("online shop", "online bank")
        (files / "01-queueing.ipynb").write_text(changed, "utf-8")
        # Other text does not prevent a signature, but another output does.
        (files / "added.ipynb").write_text(changed.replace("<figure", "<figure hidden"), "utf-8")
        (files / "06-cap.ipynb").write_bytes((NOTEBOOKS / "06-cap.ipynb").read_bytes())

        # Only Rust and the compiled library come from outside.
        env = {name: it for name, it in os.environ.items() if not name.startswith(("JUPYTER", "XDG_"))}
        rust = {"RUSTUP_HOME": os.path.expanduser("~/.rustup"), "CARGO_HOME": os.path.expanduser("~/.cargo")}
        env = rust | env | {"HOME": str(home), "PATH": f"{pathlib.Path(sys.executable).parent}:{env['PATH']}"}
        with (cls.folder / "log").open("w") as log:
            words = [env["PILLARS_PROGRAM"], "lab", "--no-browser", "--port=0", "--chapters", files]
            return cls.address_of(subprocess.Popen(words, env=env, stdout=log, stderr=log))

    def open(self, notebook):
        super().open(notebook)
        self.ids = [cell["id"] for cell in json.loads((self.folder / "files" / notebook).read_text("utf-8"))["cells"]]
        self.page.add_style_tag(content=".Toastify { display: none }")

    def cell(self, id):
        cell = self.page.locator(".jp-Notebook .jp-Cell").nth(self.ids.index(id))
        cell.scroll_into_view_if_needed()
        return cell

    def press(self, id, button):
        self.cell(id).get_by_role("button", name=button, exact=True).click()

    def is_trusted(self, name):
        found = self.page.request.get(f"{self.address}api/contents/{name}?token={self.token}").json()
        return all(it["metadata"]["trusted"] for it in found["content"]["cells"] if it["cell_type"] == "code")

    def test_chapter_0_plays_before_any_cell_has_run_and_takes_a_prediction(self):
        self.open("00-pillars.ipynb")
        expect(self.cell("opening").get_by_role("button", name="Pause")).to_be_visible()
        expect(self.page.locator(".jp-InputPrompt", has_text=re.compile(r"\d"))).to_have_count(0)
        names = ["05-quorums.ipynb", "06-cap.ipynb", "01-queueing.ipynb", "added.ipynb"]
        self.assertEqual([self.is_trusted(name) for name in names], [True, True, True, False])

        form, verdicts = self.cell("predict").locator("form").first, []
        for choice in form.get_by_role("radio").all():
            choice.check()
            form.get_by_role("button").press("Enter")
            verdicts.append(form.locator("output").text_content()[0])
        self.assertEqual((verdicts.count("✓"), set(verdicts)), (1, {"✓", "✗"}))

    def move(self, board, node, line):
        picture = board.locator(".picture")
        expect(picture).to_have_attribute("data-turn", re.compile(r"\d"))
        turn = int(picture.get_attribute("data-turn"))
        picture.locator(".card").nth(node).click()
        picture.locator(f'.popup button[title*="{line}"]').first.click()
        expect(picture).to_have_attribute("data-turn", str(turn + 1))

    def exchange(self, board, node, other, question, answer):
        self.move(board, other, f"receives from node {node}: {question}")
        self.move(board, node, f"receives from node {other}: {answer}")

    def test_straight_to_a_board_and_then_to_an_edit(self):
        self.open("05-quorums.ipynb")
        cell = self.cell("board-stale")
        cell.locator(".cm-content").click()
        self.page.keyboard.press("Control+Enter")
        sentence = "This cell needs cells above it that have not run yet. Run what this cell needs"
        expect(cell.locator(".jp-OutputArea-output:visible")).to_have_text([sentence])
        cell.get_by_text("Run what this cell needs").click()

        board = cell.locator(".pillars-play-board")
        self.move(board, 0, "write 1")
        self.exchange(board, 0, 1, "Query", "Found")
        for other in (1, 2):
            self.exchange(board, 0, other, "Store", "Stored")
        self.move(board, 4, "read")
        self.exchange(board, 4, 3, "Query", "Found")
        expect(board).to_contain_text("is reached. Client 4 began its read after the write had completed")
        expect(board.locator(".highlights")).to_contain_text("node 3, node 4. Shared with the one above: no node")

        self.press("board-stale", "Apply")
        expect(board).to_contain_text("“node 1 receives from node 0: Store”, is not possible here")
        self.exchange(board, 0, 2, "Query", "Found")
        self.press("board-stale", "Go on with my moves")
        expect(board.locator(".place")).to_have_text("step 12 of 12")
        self.press("board-stale", "Restore")
        expect(board).to_contain_text("is reached.")

        code, result = self.cell("coordinator"), self.cell("stale-map").locator("figure img")
        broken = re.compile("% seen, can be stale for W = 5")
        expect(self.cell("stale-result").locator("p", has_text="all columns are equal")).to_be_hidden()
        self.press("stale-result", "Apply")
        expect(result).to_have_attribute("alt", broken)
        expect(self.cell("stale-result").locator("output")).to_have_text("The code is changed.")
        expect(self.cell("stale-result").locator("ins")).to_be_in_viewport()
        before, after = self.cell("stale-result").locator(".pillars-side figure img").all()
        expect(before).not_to_have_attribute("alt", broken)
        expect(after).to_have_attribute("alt", broken)
        self.cell("coordinator").locator(".cm-line").first.click()
        self.page.keyboard.insert_text(" // my own note")
        self.press("stale-result", "Restore")
        expect(result).not_to_have_attribute("alt", broken)
        expect(self.cell("coordinator")).to_contain_text(">= self.w; // line A")
        expect(code).to_contain_text("// my own note")

    def test_a_deleted_line_comes_back_but_a_line_of_ones_own_stays(self):
        self.open("01-queueing.ipynb")
        status = self.cell("first-result").locator("output")
        for button, words in [("Apply", "The code is changed."), ("Restore", ""), ("Apply", "The code is changed.")]:
            self.press("first-result", button)
            expect(status).to_have_text(words)
            expect(self.cell("book").get_by_text("free_at[0] = start + service;")).to_have_count(int(not words))
        self.cell("book").locator(".cm-line", has_text="line A").click()
        self.page.keyboard.press("Home")
        self.page.keyboard.insert_text("free_at[0] = start;")
        expect(status).to_contain_text("You have changed this code yourself")
        expect(self.cell("first-result").get_by_role("button", name="Restore")).to_be_disabled()

    def test_the_editor_numbers_lines_completes_and_underlines(self):
        self.write("typed.ipynb", ["let wait = Estimate::of(&[1.0, 2.0]);", ""])
        self.open("typed.ipynb")
        cell = self.cells.last
        expect(cell.locator(".cm-lineNumbers")).to_be_visible()
        cell.locator(".cm-content").click()
        self.page.keyboard.insert_text("10.0 * wait")
        expect(cell.locator(".pillars-error")).to_have_text("*")
        expect(cell.locator(".pillars-advice")).to_contain_text(".mean")
        self.page.keyboard.insert_text(".mean;\n")
        expect(cell.locator(".pillars-error")).to_have_count(0)
        self.page.keyboard.type("Distrib", delay=100)
        expect(self.page.locator(".jp-Completer:visible")).to_contain_text("Distribution")
        self.page.keyboard.press("Enter")
        self.page.keyboard.type("Distrib", delay=100)
        expect(self.page.locator(".jp-Completer:visible")).to_contain_text("Distribution")
        for key in ("ArrowDown", "Enter"):
            self.page.keyboard.press(key)
        expect(cell.locator(".cm-line")).to_have_text(["10.0 * wait.mean;", "Distrib", re.compile("^Distribut")])
