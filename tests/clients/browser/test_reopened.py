"""A notebook is played in JupyterLab and saved, and then opened with a new kernel."""

import shutil
from typing import Any

import nbformat
import pytest
from election import ELECTION, TWO_LEADERS
from playwright.sync_api import expect
from test_browser import PATIENCE, Lab

pytestmark = pytest.mark.full(part="kernel")

QUEUE = 'LiveView::of_queue("Shop", &Queue::mm1(1.2, 1.0), 200.0, 1).play();'
SLIDER = 'interact(slider("n", 1..=9, 1), |n| Bundle::plain("n").with("text/html", format!("<b>{n}</b>")));'
ERROR = "Error displaying widget"


class SavedMoves(Lab):
    def reopen(self, name: str) -> None:
        """Opens a copy of the saved notebook in Notebook 7. A copy gets a kernel of its own, as after a restart."""
        shutil.copy(self.folder / "files/played.ipynb", self.folder / "files" / name)
        self.page.close()
        self.page = self.browser.new_page(viewport={"width": 1280, "height": 2600})
        self.addCleanup(self.page.close)
        self.page.set_default_timeout(1e3 * PATIENCE)
        self.page.goto(f"{self.address}notebooks/{name}?token={self.token}")
        self.cells = self.page.locator(".jp-Notebook .jp-CodeCell")

    def saved_states(self, name: str) -> list[Any]:
        with self.page.expect_response(lambda it: it.request.method == "PUT" and name in it.url):
            self.choose("File", "Save Notebook")
        return [cell.metadata.get("pillars_state") for cell in nbformat.read(self.folder / "files" / name, 4).cells]

    def test_moves_return_with_a_new_kernel_and_no_widget_shows_an_error(self) -> None:
        self.write("played.ipynb", [ELECTION, "system.play();", QUEUE, SLIDER])
        self.open("played.ipynb")
        self.page.set_viewport_size({"width": 1280, "height": 2600})
        self.run_all()
        board, view = self.cells.nth(1), self.cells.nth(2)
        board.locator(".pillars-play-board .card", has_text="node 0").click()
        board.get_by_role("dialog").get_by_title(TWO_LEADERS[0], exact=True).click()
        expect(board.get_by_role("button", name="Start afresh")).to_be_visible()
        view.get_by_role("slider").fill("100")
        view.get_by_label("Servers", exact=True).select_option("2")
        expect(view.locator(".pillars-play-record .sentence")).to_contain_text("servers 2")
        states = self.saved_states("played.ipynb")
        assert states[1]["moves"]["board 1"]["lines"] == TWO_LEADERS[:1]

        self.reopen("next-week.ipynb")
        board, view = self.cells.nth(1), self.cells.nth(2)
        expect(self.page.get_by_role("button", name="Run this cell to continue")).to_have_count(3)
        expect(self.page.get_by_text(ERROR)).to_have_count(0)
        board.get_by_role("button", name="Run this cell to continue").press("Enter")
        expect(board.locator(".pillars-play-board .picture")).to_have_attribute("data-step", "1")
        view.get_by_role("button", name="Run this cell to continue").click()
        expect(view.get_by_role("button", name="Remove 100: servers 2")).to_be_visible()
        assert self.saved_states("next-week.ipynb") == states

        board.get_by_role("button", name="Start afresh").click()
        expect(board.locator(".pillars-play-board .picture")).to_have_attribute("data-step", "0")
        view.get_by_role("button", name="Start afresh").press("Enter")
        expect(view.locator(".pillars-play-record .sentence")).not_to_contain_text("servers 2")
        assert self.saved_states("next-week.ipynb") == [None] * 4

        # Without the extension, the outputs' own style sheet hides the errors.
        config = self.folder / "JUPYTER_CONFIG_DIR/labconfig/page_config.json"
        config.parent.mkdir(parents=True, exist_ok=True)
        config.write_text('{"disabledExtensions": {"pillars-notebook": true}}')
        self.reopen("plain.ipynb")
        expect(self.page.get_by_text(ERROR)).to_have_count(3)
        expect(self.page.get_by_text(ERROR).filter(visible=True)).to_have_count(0)
