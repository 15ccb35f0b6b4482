"""What a reader can do in the book: boards, switches and questions, by mouse, touch and keyboard. It needs Rust for
WebAssembly and axe-core, which `.ci/full publishing` installs."""

import json
import os
import re
import subprocess
import time
from unittest import mock
from urllib.parse import parse_qs, urlencode, urlsplit

import nbformat
import pytest
from front_end import outputs
from jupyter_client.manager import start_new_kernel
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook
from playwright.sync_api import expect
from test_book import OVERFLOW, ROOT, Reader, build

pytestmark = pytest.mark.full(part="publishing")

AXE = ROOT / ".ci/javascript/node_modules/axe-core/axe.min.js"
VIOLATIONS = """axe.run({runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa'], resultTypes: ['violations']})
  .then(it => it.violations.flatMap(rule => rule.nodes.map(node => `${rule.id}: ${node.html.slice(0, 150)}`)))"""
# Waits for the formulas, and then for a whole frame, in which the page notices what scrolls.
DRAWN = """async () => {
  await window.MathJax?.startup?.promise;
  await new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)));
}"""
PHONE = {"viewport": {"width": 375, "height": 740}, "has_touch": True, "is_mobile": True}
# The goal of chapter 5a's board is out of reach until its reader breaks the code.
BOARDS = [
    ("05-quorums", "board-stale", 0),
    ("05-quorums", "board-inversion", 0),
    ("05a-linearizability", "board-abd", 1),
    ("06-cap", "board-stale", 0),
    ("06-cap", "board-refusal", 0),
    ("07-consensus", "board-paxos", 0),
    ("07a-replicated-log", "board-raft", 0),
]
VIEWS = [
    ("01-queueing", "live-rush"),
    ("05-quorums", "live-zone"),
    ("06-cap", "live-cap"),
    ("06-cap", "live-retries"),
    ("07a-replicated-log", "live-raft"),
    ("13-all-together", "live-shop"),
]
# Notes what the page asks its workers, and what they answer.
LISTENING = """const post = Worker.prototype.postMessage;
window.talk = [];
Worker.prototype.postMessage = function (request) {
  if (!request.load) this.addEventListener("message", it => talk.push([request, it.data.answer]), {once: true});
  post.call(this, request);
};"""


class Board:
    def __init__(self, page, name, touch=False):
        self.element = page.locator(f'''.book-board[data-board*='"id": "{name}"']''')
        self.press = lambda it: it.tap() if touch else it.click()
        self.verdict, self.said = self.element.locator(".book-verdict"), self.element.locator(".book-said")
        self.picture = self.element.locator(".pillars-play-board .picture")

    def button(self, name):
        return self.element.get_by_role("button", name=name, exact=True)

    def start(self, version=0):
        self.press(self.element.get_by_role("button", name=re.compile("Play this board|Run this experiment")))
        self.is_ready()
        if version:
            self.after(lambda: self.element.get_by_label("Code").select_option(index=version))
        return self

    def is_ready(self):
        expect(self.picture).to_have_attribute("data-turn", re.compile(r"\d"))

    def after(self, action):
        turn = self.picture.get_attribute("data-turn")
        action()
        expect(self.picture).to_have_attribute("data-turn", re.compile(rf"^(?!{turn}$)\d+$"))

    def link(self):
        return self.element.get_by_role("link", name="Link to this run").get_attribute("href")

    def steps(self):
        return parse_qs(self.link()[1:], keep_blank_values=True)["run"][0].splitlines()

    def take(self, line):
        """Opens the node at which the step happens, and presses the step's button."""
        node = re.match(r"(?:the network cuts off )?(\w+ \d+)", line)[1]
        self.press(self.picture.locator(".card").filter(has=self.picture.page.get_by_text(node, exact=True)))
        dialog = self.picture.get_by_role("dialog")
        dialog.locator("details").evaluate_all("all => all.forEach(it => it.open = true)")
        self.after(lambda: self.press(dialog.get_by_title(line, exact=True)))


class Touch(Reader):
    @classmethod
    def arguments(cls):
        return ["--no-api"]

    def chapter(self, name, fragment="", page=None):
        page = page or self.page
        page.goto(f"{self.address}notebooks/{name}.html{fragment}")
        page.evaluate("document.querySelectorAll('.pillars-fold').forEach(it => it.open = true)")
        return page

    def test_each_goal_is_reached_by_the_checker_and_by_touch_as_in_a_kernel(self):
        self.page.add_init_script(LISTENING)
        phone = self.browser.new_page(**PHONE)
        self.addCleanup(phone.close)
        for chapter, name, version in BOARDS:
            with self.subTest(f"{chapter}, {name}"):
                self.requests.clear()
                board = Board(self.chapter(chapter), name)
                self.assertFalse([it for it in self.requests if "boards/" in it])
                begun = time.monotonic()
                board.start(version)
                ready = time.monotonic()
                board.after(board.button("Let the checker search").click)
                expect(board.verdict).to_contain_text("is reached")
                print(
                    f"{chapter}, {name}: ready in {ready - begun:.1f} s, searched in {time.monotonic() - ready:.1f} s"
                )
                steps = board.steps()

                touched = Board(self.chapter(chapter, page=phone), name, touch=True).start(version)
                for line in steps:
                    touched.take(line)
                expect(touched.verdict).to_contain_text("is reached")
                self.assertEqual((touched.steps(), phone.evaluate(OVERFLOW)), (steps, 0))

                board.after(board.button("Start again").click)
                board.take(steps[0])
                self.compare_with_kernel(chapter, self.page.evaluate("talk"))

    def test_a_live_view_is_disturbed_by_touch_and_its_link_keeps_the_session(self):
        phone = self.browser.new_page(**PHONE)
        self.addCleanup(phone.close)
        for chapter, name in VIEWS:
            with self.subTest(f"{chapter}, {name}"):
                view = Board(self.chapter(chapter, page=phone), name, touch=True).start()
                view.picture.get_by_role("slider").fill("10")
                view.after(lambda view=view: view.picture.get_by_role("combobox", name="Load").select_option("0.5"))
                if chapter != "01-queueing":
                    view.picture.locator(".card").first.tap()
                    view.after(view.button("Crash").tap)
                    expect(view.picture.locator(".card").first).to_contain_text("down")
                # The reader of a queue chooses the load itself, and the session has its ratio to the usual one.
                factor = 0.5 / 0.9 if chapter == "01-queueing" else 0.5
                self.assertAlmostEqual(float(view.steps()[0].partition(": load ")[2]), factor, places=2)
                self.assertEqual(phone.evaluate(OVERFLOW), 0)

                self.open("index.html")
                linked = Board(self.chapter(chapter, view.link()), name)
                linked.is_ready()
                news = [it.element.locator("[data-news]").get_attribute("data-news") for it in (view, linked)]
                self.assertEqual(*(json.loads(it)["film"] for it in news))

    def compare_with_kernel(self, chapter, talk):
        """The same program, compiled for this machine, gives the same answers: verdicts, states and possible steps."""
        file = ROOT / f"notebooks/{chapter}.ipynb"
        cells = nbformat.read(file, 4).cells
        boards = [it.id for it in cells if "(run this cell to " in json.dumps(it.get("outputs", []))]
        manager, client = start_new_kernel(kernel_name="pillars", cwd=file.parent)
        try:
            export = [manager.kernel_spec.argv[0], "export", file, f"--boards={','.join(boards)}"]
            source = json.loads(subprocess.check_output(export))["source"].split("#[cfg(target_family")[0]
            self.assertNotIn("error", outputs(client, new_code_cell(source)))
            for request, answer in talk:
                file = self.folder / "answer.json"
                asked = f'pillars::interact::page::answer(r#"{json.dumps(request)}"#, PROGRAMS)'
                shown = outputs(client, new_code_cell(f'std::fs::write("{file}", {asked})?;'))
                self.assertEqual(json.loads(file.read_text()), answer, shown)
        finally:
            client.stop_channels()
            manager.shutdown_kernel()

    def test_a_link_replays_its_run_and_other_code_stops_it(self):
        board = Board(self.chapter("05-quorums"), "board-stale").start()
        board.after(board.button("Let the checker search").click)
        link, steps = board.link(), board.steps()
        self.open("index.html")
        board = Board(self.chapter("05-quorums", link), "board-stale")
        expect(board.verdict).to_contain_text("is reached")
        self.assertEqual(board.steps(), steps)

        board.is_ready()
        board.after(lambda: board.element.get_by_label("Code").select_option(label="R = 3"))
        expect(board.verdict).to_contain_text("is not reached")

    def test_a_damaged_link_gets_one_sentence_and_stays_text(self):
        def link(**changed):
            return "#" + urlencode({"board": "board-stale", "code": "as in the chapter", "run": ""} | changed)

        bait = "<img src=x onerror=alert(1)>"
        self.page.on("dialog", lambda _: self.fail("a link has run a script"))
        for fragment in [
            link(run=bait),
            link(run="node 0 crashes\n" * 5000),
            link(code=bait),
            link(board=bait),
            "#board=%E0%",
        ]:
            self.open("index.html")
            board = Board(self.chapter("05-quorums", fragment), "board-stale")
            expect(board.said).to_have_text(re.compile("^This link is damaged[^.]*\\.$"))
            self.assertEqual(board.steps(), [])
        self.open("index.html")
        board = Board(self.chapter("05-quorums", link(run=f"node 1 receives from node 0: {bait}")), "board-stale")
        expect(board.said).to_contain_text(bait)

    def test_a_long_search_can_be_stopped_and_the_board_goes_on(self):
        board = Board(self.chapter("07-consensus"), "board-paxos").start()
        board.after(lambda: board.element.get_by_label("Code").select_option(label="acceptors keep their promises"))
        board.take("proposer 0 gets request 0 from client 0: propose 1")
        board.button("Let the checker search").click()
        board.after(board.button("Stop the search").click)
        expect(board.said).to_contain_text("you have stopped it")
        board.take("proposer 0 syncs")
        self.assertEqual(len(board.steps()), 2)

    def test_a_switch_shows_both_sides_with_and_without_scripts(self):
        page = self.chapter("04b-system-models")
        page.get_by_role("link", name="Break it here").first.click()
        plain = self.browser.new_page(java_script_enabled=False)
        self.addCleanup(plain.close)
        plain.goto(page.url)
        expect(plain.get_by_text("Remote procedure calls").first).to_be_visible()
        plain.get_by_role("link", name="Break it here").first.click()
        self.assertIn("/edits/", urlsplit(plain.url).path)
        for switch in (page.locator(".book-switch"), plain.locator(".book-switch")):
            expect(switch).to_contain_text("✗", use_inner_text=True)
            switch.get_by_label("original").check()
            expect(switch).to_contain_text("cx.set_timer", use_inner_text=True)
            expect(switch).not_to_contain_text("✗", use_inner_text=True)

    def test_every_instruction_has_its_switch_and_every_page_its_notebook(self):
        for file in ROOT.glob("notebooks/*.ipynb"):
            text = (self.site / "notebooks" / f"{file.stem}.html").read_text()
            self.assertEqual(text.count(">Break it here<"), file.read_text().count("**Break it.**"), file.name)
            sources = [
                [it.source for it in nbformat.read(at, 4).cells] for at in (file, self.site / "notebooks" / file.name)
            ]
            self.assertEqual(*sources)
        self.assertNotRegex(self.chapter("00-pillars").inner_text("article"), "Shift|[Rr]un the (collapsed )?cell")

    def test_numbers_are_read_as_people_write_them(self):
        field = self.chapter("00-pillars").get_by_label("P2")
        for text, told in [
            ("0.008", "✓"),
            (" 0,008", "✓"),
            ("1/125", "✓"),
            ("8e-3", "✓"),
            ("0.0082", "✗"),
            ("1/", "Write"),
        ]:
            field.fill(text)
            field.press("Enter")
            expect(field.locator("xpath=../../output")).to_contain_text(told)

    def test_a_chapter_and_its_board_need_no_mouse(self):
        self.page.set_viewport_size({"width": 720, "height": 800})
        page = self.open("notebooks/06-cap.html")

        def tab_to(target):
            for _ in range(150):
                page.keyboard.press("Tab")
                box = page.evaluate("document.activeElement.getBoundingClientRect().toJSON()")
                self.assertTrue(box["right"] > 0 and box["left"] < 720, "the focus has left the screen")
                if target.evaluate_all("all => all.some(it => it.matches(':focus'))"):
                    return
            self.fail(f"the keyboard does not reach {target}")

        tab_to(page.get_by_label("Toggle site navigation sidebar"))
        tab_to(page.get_by_label("Faster", exact=True))
        for key in ("ArrowDown", "ArrowDown", "Enter"):
            page.keyboard.press(key)
        expect(page.locator(".book-questions output").first).to_contain_text("✓")

        board = Board(page, "board-stale")
        tab_to(board.button("Play this board"))
        page.keyboard.press("Enter")
        board.is_ready()
        for node, call in [("node 0", "write 1"), ("node 2", "read")]:
            tab_to(board.picture.locator(".card", has_text=node))
            page.keyboard.press("Enter")
            tab_to(board.picture.get_by_role("dialog").get_by_role("button", name=call))
            board.after(lambda: page.keyboard.press("Enter"))
        expect(board.verdict).to_contain_text("is reached")
        tab_to(page.get_by_label("P1").first)

    def test_axe_finds_no_violation_on_any_page(self):
        pages = sorted(file.relative_to(self.site).as_posix() for file in self.site.rglob("*.html"))
        # Pages take turns with the theme and the width.
        for number, name in enumerate(pages):
            with self.subTest(name):
                self.page.set_viewport_size({"width": [1280, 375, 720][number % 3], "height": 800})
                self.page.emulate_media(color_scheme=["light", "dark"][number % 2])
                page = self.open(name)
                page.evaluate("document.querySelectorAll('details').forEach(it => it.open = true)")
                if name == "index.html":
                    Board(page, "live-cap").start()
                    Board(page, "board-stale").start()
                page.wait_for_timeout(300)
                page.evaluate(DRAWN)
                page.evaluate(AXE.read_text())
                self.assertEqual(page.evaluate(VIOLATIONS), [])


ACTOR = """data! { struct Ticker { ticks: u32 } }
impl Actor for Ticker {
    type Object = NoClients;
    type Message = u32;
    fn on_start(&mut self, cx: &mut Context<Self>) { cx.set_timer(0, 10.0) }
    fn on_message(&mut self, _: usize, _: u32, cx: &mut Context<Self>) {
        self.ticks += 1;
        assert!(self.ticks < 3, "<b>too</b> many ticks");
        cx.set_timer(0, 10.0);
    }
}"""


class OwnLecture(Reader):
    @classmethod
    def arguments(cls):
        edit = {"cell": "nodes", "old": "2", "new": "3", "runs": ["count"], "label": "three nodes"}
        cells = [
            new_markdown_cell("# Ticks"),
            new_code_cell(ACTOR),
            new_code_cell("let nodes = 2;", id="nodes"),
            new_code_cell('println!("{nodes} <nodes>");', id="count"),
            new_markdown_cell("**Break it.** Take three.", metadata={"pillars": {"edits": [edit]}}),
            new_code_cell("System::of(nodes, |_| Ticker { ticks: 0 }).play()", id="board"),
        ]
        cls.notebook = cls.folder / "ticks.ipynb"
        nbformat.write(new_notebook(cells=cells), cls.notebook)
        subprocess.run([ROOT / "target/debug/pillars", "accept", cls.notebook], check=True, capture_output=True)
        return ["--no-guides", cls.notebook]

    def test_its_switch_and_its_board_work_and_a_panic_costs_one_move(self):
        page = self.open("notebooks/ticks.html")
        page.get_by_role("link", name="Break it here").click()
        expect(page.locator(".book-broken")).to_contain_text("3 <nodes>")
        board = Board(page, "board").start(version=1)
        # The second tick makes the third possible, and the board tries each possible step.
        for _ in range(2):
            board.take("node 2 times out: 0")
        expect(board.said).to_have_text("The move is not made: <b>too</b> many ticks.")
        board.take("node 0 times out: 0")
        self.assertEqual(len(board.steps()), 2)

    def test_edited_code_gets_neither_the_old_module_nor_the_old_outputs(self):
        text = self.notebook.read_text()
        self.addCleanup(self.notebook.write_text, text)
        self.notebook.write_text(text.replace("ticks < 3", "ticks < 4"))
        # This machine's own Rust lacks the target, or else it compiles a new module.
        with mock.patch.dict(os.environ, PILLARS_WEB_RUST=""):
            built = build("--output", self.folder / "again", "--no-guides", self.notebook)
        self.assertEqual(built.returncode, 0, built.stderr)
        page = (self.folder / "again/notebooks/ticks.html").read_text()
        (old,) = self.site.glob("boards/*")
        self.assertNotIn(old.name, page)
        self.assertRegex(page, "book-board|because this book was built without Rust for WebAssembly")
        self.assertNotIn("Break it here", page)
