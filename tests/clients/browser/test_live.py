"""A live view in JupyterLab and on nbconvert's page."""

import json
import re
import shutil
from pathlib import Path

import nbformat
import pytest
from nbconvert import HTMLExporter
from nbformat.v4 import new_code_cell, new_notebook
from playwright.sync_api import expect
from test_browser import Lab

pytestmark = pytest.mark.full(part="kernel")

BAIT = "<img src=x onerror=alert(1)>"
STORES = f"""let busy = Scenario::nodes(5).arrivals(Arrivals::poisson(0.1)).service(Distribution::exponential(0.5));
let busy = busy.until(20_000.0);
let raft = System::of(5, |node| Raft::new(node).led_by(0));
let experiment = LiveView::of("Raft", &raft, &busy)
    .beside(&LiveView::of("{BAIT}", &System::of(5, LastWriterWins::new), &busy));
experiment.play();"""
SAME_HISTORY = """
let written = busy.clone().crash(0, 2000.0..4000.0).partition(&[&[1, 2], &[0, 3, 4]], 6000.0..20_000.0);
let history = raft.outcome(&written.load_from(8000.0, 1.1), 0).history;
claim("The history is the same.", raft.outcome(&session.scenarios()[0], 0).history == history);"""
QUEUE = 'let experiment = LiveView::of_queue("Shop", &Queue::mm1(1.2, 1.0), 200.0, 1); experiment.play();'
CHAPTERS = Path(__file__).parents[3] / "notebooks"
# A comparison with all four charts, a long verdict and three groups.
TALLEST = """data! { struct Solo { value: Option<i64> } }
impl Actor for Solo {
    type Object = RegisterSpec;
    type Message = ();
    fn on_request(&mut self, id: Request, call: RegisterCall, cx: &mut Context<Self>) {
        let RegisterCall::Write(new) = call else { return cx.reply(id, RegisterReply::Value(self.value)) };
        self.value = Some(new);
        cx.reply(id, RegisterReply::Written)
    }
    fn on_message(&mut self, _: usize, _: (), _: &mut Context<Self>) {}
    fn label(&self) -> String { format!("holds {}", RegisterReply::Value(self.value)) }
}
let busy = Scenario::nodes(5).arrivals(Arrivals::poisson(0.1)).service(Distribution::exponential(0.5));
let busy = busy.timeout(60.0).retries(Backoff::constant(10.0, 2)).until(20_000.0);
LiveView::of("Solo", &System::of(5, |_| Solo { value: None }), &busy)
    .beside(&LiveView::of("ABD", &System::of(5, Abd::new), &busy))
    .replay("at 2000: crash 0 1\\nat 6000: cut 0 3\\nat 7000: cut 1")
    .play();"""
# Counts what scripts schedule in half a second, and the frames that the view draws.
WORK = """async picture => {
  const pause = () => new Promise(done => setTimeout(done, 500));
  await pause();
  let count = 0;
  const request = window.requestAnimationFrame;
  window.requestAnimationFrame = it => ((count += String(it).includes("advance")), request(it));
  new MutationObserver(() => count++).observe(picture, {subtree: true, attributes: true});
  await pause();
  window.requestAnimationFrame = request;
  return count;
}"""


class LiveViews(Lab):
    def start(self, name, code):
        kernel = {"kernelspec": {"name": "pillars", "display_name": "Rust (Pillars)"}}
        cells = [new_code_cell(it) for it in (code, "", "//\n" * 150)]
        nbformat.write(new_notebook(cells=cells, metadata=kernel), self.folder / "files" / name)
        self.open(name)
        self.page.on("dialog", lambda _: self.fail("a name has run as a script"))
        self.cells.first.locator(".cm-content").press("Control+Enter")
        self.view = self.cells.first.locator(".pillars-play-board .picture")
        expect(self.view).to_have_attribute("data-turn", "0")

    def button(self, name):
        return self.view.get_by_role("button", name=name, exact=True)

    def go(self, frame):
        self.view.get_by_role("slider").fill(str(frame))

    def after(self, action):
        turn = int(self.view.get_attribute("data-turn"))
        action()
        expect(self.view).to_have_attribute("data-turn", str(turn + 1))

    def film(self, cell=0):
        return json.loads(self.cells.nth(cell).locator("[data-news]").get_attribute("data-news"))["film"]

    def fits_the_screen(self, view):
        """All of the view is seen at once, at its start, in its middle and at its end."""
        self.page.set_viewport_size({"width": 1366, "height": 768})
        slider = view.get_by_role("slider")
        last = int(slider.get_attribute("max"))
        for frame in (0, last // 4, last // 2, last):
            slider.fill(str(frame))
            view.evaluate("it => it.scrollIntoView({block: 'center'})")
            expect(view).to_be_in_viewport(ratio=1, timeout=20_000)

    def test_the_views_of_the_chapters_fit_a_laptop_screen(self):
        shutil.copytree(CHAPTERS / "shared", self.folder / "files/shared")
        for name in ("01-queueing.ipynb", "05-quorums.ipynb", "06-cap.ipynb"):
            with self.subTest(name):
                cells = [it for it in nbformat.read(CHAPTERS / name, 4).cells if it.cell_type == "code"]
                codes = [it.source for it in cells if not it.id.startswith("claims")]
                live = [at for at, code in enumerate(codes) if "LiveView::" in code]
                self.write(name, [*codes[: live[-1] + 1], "1"])
                self.open(name)
                self.run_all()
                for at in live:
                    self.cells.nth(at).scroll_into_view_if_needed()
                    self.fits_the_screen(self.cells.nth(at).locator(".pillars-play-board .picture"))
                self.page.close()

    def test_a_comparison_fits_a_laptop_screen_and_shows_restarts_and_groups(self):
        self.start("tallest.ipynb", TALLEST)
        solo, abd = self.view.locator(".design").all()
        self.go(40)
        self.after(lambda: self.button("Heal all and restart").press("Enter"))
        self.fits_the_screen(self.view)

        self.go(100)
        expect(solo.locator(".verdict")).to_contain_text("Nodes 0 and 1 have restarted without their memory.")
        expect(solo.locator(".card", has_text="lost its memory")).to_have_count(2)
        expect(solo.locator(".card", has_text="stale reads")).not_to_have_count(0)
        expect(abd.locator(".card", has_text="lost its memory")).to_have_count(0)
        expect(abd.locator(".verdict")).to_contain_text("answered nobody")

        # Each card comes to rest on the island of its group.
        islands = [it.bounding_box() for it in abd.locator(".island").all()]
        self.assertEqual(len(islands), 3)
        for card, side in zip(abd.locator(".card").all(), [0, 1, 2, 0, 2], strict=True):
            card.evaluate("it => Promise.all(it.getAnimations().map(move => move.finished))")
            box, island = card.bounding_box(), islands[side]
            self.assertTrue(island["x"] < box["x"] < box["x"] + box["width"] < island["x"] + island["width"])

    def test_a_run_is_disturbed_by_mouse_and_keyboard_and_its_cell_repeats_it(self):
        self.start("stores.ipynb", STORES)
        calm, cards, keys = self.film(), self.view.locator(".card"), self.page.keyboard
        self.go(20)
        cards.first.click()
        self.after(self.button("Crash").click)
        expect(cards.filter(has_text="down")).to_have_count(2)

        keys.press("PageDown")
        self.after(lambda: self.button("Heal all").press("Enter"))
        keys.press("PageDown")
        cards.first.focus()
        for key in ("Tab", "Enter", "Tab", "Space"):
            keys.press(key)
        self.after(lambda: self.button("Cut off").press("Space"))
        keys.press("PageDown")
        self.after(lambda: self.view.get_by_label("Load").press("ArrowDown"))

        self.go(130)
        verdicts = ["○ Requests fail at nodes 1 and 2. Linearizable so far.", "✗ Not linearizable"]
        expect(self.view.locator(".verdict")).to_contain_text(verdicts)
        expect(self.view).to_contain_text(BAIT)
        before, after = (film["lanes"][0]["frames"] for film in (calm, self.film()))
        self.assertEqual(before[:20], after[:20])
        self.assertNotEqual(before[30], after[30])

        self.page.context.grant_permissions(["clipboard-read", "clipboard-write"])
        self.button("Copy as a cell").click()
        expect(self.view).to_contain_text("Copied")
        editor = self.cells.nth(1).locator(".cm-content")
        editor.fill(self.page.evaluate("navigator.clipboard.readText()") + SAME_HISTORY)
        editor.press("Control+Enter")
        expect(self.cells.nth(1).locator(".jp-OutputArea")).to_contain_text(re.compile("✓.*The history is the same"))
        self.assertEqual(self.film(1), self.film())

    def test_a_refused_intervention_changes_nothing_and_the_run_goes_on(self):
        self.start("refused.ipynb", STORES)
        self.go(10)
        for node in range(5):
            self.view.locator(".card").nth(node).click()
        self.view.get_by_label("Speed").select_option("0.25")
        self.button("Play").click()
        self.after(self.button("Cut off").click)
        expect(self.view.get_by_role("status")).to_contain_text("cuts no link")
        expect(self.button("Pause")).to_be_visible()
        self.assertEqual(self.film()["script"], [])

        self.assertGreater(self.view.evaluate(WORK), 0)
        self.cells.last.evaluate("it => it.scrollIntoView({block: 'end'})")
        self.page.wait_for_function("it => !it.getRootNode().host.controls.isVisible", arg=self.view.element_handle())
        self.assertEqual(self.view.evaluate(WORK), 0)

    def test_a_queue_gets_servers_and_its_saved_session_plays_without_a_kernel(self):
        self.start("queue.ipynb", QUEUE)
        calm = self.film()
        self.go(100)
        expect(self.view.get_by_label("Load", exact=True)).to_have_value("1.2")
        self.after(lambda: self.view.get_by_label("Load", exact=True).select_option("0.9"))
        self.assertEqual(self.film()["script"], ["at 100: load 0.75"])
        expect(self.view.locator(".shop")).to_contain_text("1 server, load 0.9")
        self.after(self.button("Remove 100: load 0.9").click)
        self.after(lambda: self.view.get_by_label("Servers", exact=True).select_option("2"))
        self.after(self.button("Remove 100: servers 2").click)
        self.assertEqual(self.film(), calm)
        self.after(lambda: self.view.get_by_label("Servers", exact=True).select_option("9"))
        expect(self.cells.first.locator(".pillars-play-record .sentence")).to_contain_text("servers 9")

        with self.page.expect_response(lambda it: it.request.method == "PUT" and "queue.ipynb" in it.url):
            self.choose("File", "Save Notebook")
        html, _ = HTMLExporter(template_name="basic").from_filename(self.folder / "files/queue.ipynb")
        page = self.browser.new_page()
        self.addCleanup(page.close)
        page.set_content(html)
        expect(page.locator(".sentence")).to_have_text("A recorded run. At 100: servers 9.")
        expect(page.locator(".shop")).to_contain_text("0 waiting9 servers")
