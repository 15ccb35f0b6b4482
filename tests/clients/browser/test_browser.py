"""JupyterLab in a browser, used as a student does: by menus, keys and the mouse. Figures are compared as pictures."""
import io
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time
import unittest

import nbformat
from listening import listens
from PIL import Image, ImageChops, ImageStat
from playwright.sync_api import expect, sync_playwright

CHAPTER = pathlib.Path(__file__).parents[3] / "notebooks/01b-variability.ipynb"
PATIENCE = 300  # seconds, for a machine that has other things to do
QUIET = ["--disable-background-networking", "--disable-component-update", "--disable-sync", "--no-first-run"]
FIGURE = ".jp-OutputArea figure img"
SAME = 0.002  # the part of the pixels that may differ between two pictures of the same figure


def browser():
    """The browser that PILLARS_BROWSER names, else one on PATH, else none."""
    if named := os.environ.get("PILLARS_BROWSER"):
        if not (program := shutil.which(named)):
            raise FileNotFoundError(f"PILLARS_BROWSER is {named!r}, which is no program: name Chromium or Chrome, or unset it")
        return program
    return next(filter(None, map(shutil.which, ("chromium", "chromium-browser", "google-chrome"))), None)


def differing(one, other):
    """The part of the pixels, from 0 to 1, by which two screenshots of a figure differ."""
    one, other = (Image.open(io.BytesIO(shot)).convert("L") for shot in (one, other))
    width, height = (min(sizes) - 2 for sizes in zip(one.size, other.size))

    def from_row(shot, top):
        return shot.crop((1, top, 1 + width, top + height))

    # A figure that begins between two rows of the screen is shown from either.
    parts = []
    for top in (0, 1, 2):
        difference = ImageChops.difference(from_row(one, 1), from_row(other, top))
        parts.append(sum(difference.histogram()[64:]) / (width * height))
    return min(parts)


def brightness(shot):
    """The mean of a screenshot's pixels: 0 is black, 255 white."""
    return ImageStat.Stat(Image.open(io.BytesIO(shot)).convert("L")).mean[0]


class Lab(unittest.TestCase):
    """A JupyterLab, and a browser that opens its notebooks."""

    @classmethod
    def setUpClass(cls):
        program = browser()
        if not program:
            raise unittest.SkipTest("no browser: install Chromium, or name one in PILLARS_BROWSER")
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.folder = pathlib.Path(folder.name)
        cls.address, cls.token = cls.serve()
        playwright = sync_playwright().start()
        cls.addClassCleanup(playwright.stop)
        cls.browser = playwright.chromium.launch(executable_path=program, args=QUIET)
        cls.addClassCleanup(cls.browser.close)
        expect.set_options(timeout=1e3 * PATIENCE)

    @classmethod
    def serve(cls):
        """Starts JupyterLab for the folder `files`, with no settings but its own; its address and token."""
        own = {name: str(cls.folder / name) for name in ("JUPYTER_CONFIG_DIR", "JUPYTER_RUNTIME_DIR", "JUPYTERLAB_SETTINGS_DIR", "JUPYTERLAB_WORKSPACES_DIR")}
        # A new user is asked about news, in front of the figures.
        news = cls.folder / "JUPYTERLAB_SETTINGS_DIR/@jupyterlab/apputils-extension/notification.jupyterlab-settings"
        news.parent.mkdir(parents=True)
        news.write_text('{"fetchNews": "false", "checkForUpdates": false}')
        (cls.folder / "files").mkdir()
        log = cls.folder / "log"
        with log.open("w") as said:
            server = subprocess.Popen(
                [sys.executable, "-m", "jupyterlab", "--no-browser", "--allow-root", "--port=0", f"--ServerApp.root_dir={cls.folder}/files"],
                env={**os.environ, **own}, stdout=said, stderr=said)
        return cls.address_of(server)

    @classmethod
    def address_of(cls, server):
        log = cls.folder / "log"
        cls.addClassCleanup(server.wait)
        cls.addClassCleanup(server.terminate)
        deadline = time.monotonic() + PATIENCE
        while not (found := re.search(r"(http://localhost:\d+/)lab\S*\?token=(\w+)\n", log.read_text())) or not listens(found[1]):
            if server.poll() is not None or time.monotonic() > deadline:
                raise RuntimeError(f"JupyterLab did not start: {log.read_text()}")
            time.sleep(0.1)
        return found.groups()

    def open(self, notebook):
        """Opens a notebook of the folder in a window of its own, with a kernel."""
        self.page = self.browser.new_page(viewport={"width": 1280, "height": 900})
        self.addCleanup(self.page.close)
        self.page.set_default_timeout(1e3 * PATIENCE)
        self.page.goto(f"{self.address}lab/tree/{notebook}?reset&token={self.token}")
        self.cells = self.page.locator(".jp-Notebook .jp-CodeCell")
        self.figures = self.page.locator(FIGURE)
        expect(self.page.locator("#jp-main-statusbar")).to_contain_text("Rust (Pillars) | Idle")
        # JupyterLab adds the cells of a long notebook to the page little by little.
        cells = nbformat.read(self.folder / "files" / notebook, 4).cells
        expect(self.cells).to_have_count(sum(cell.cell_type == "code" for cell in cells))

    def choose(self, *names):
        """Chooses from the menus: the name of the menu, and what is in it."""
        for name in names:
            self.page.locator(".lm-MenuBar-content, .lm-Menu-content").get_by_text(name, exact=True).click()

    def run_all(self):
        """Runs the cells of a notebook without outputs to the last; none has an error."""
        expect(self.figures).to_have_count(0)
        self.choose("Run", "Run All Cells")
        errors = self.page.locator('.jp-OutputArea [data-mime-type="application/vnd.jupyter.error"]')
        last = self.cells.last.locator(".jp-InputPrompt").get_by_text(f"[{self.cells.count()}]:", exact=True)
        expect(last.or_(errors)).not_to_have_count(0)
        self.assertEqual(errors.all_text_contents(), [])

    def pictures(self):
        """A screenshot of each of the chapter's figures; none is broken or empty."""
        expect(self.figures).to_have_count(CHAPTER.read_text().count("<figure"))
        for figure in self.figures.all():
            self.assertTrue(figure.evaluate("async image => { await image.decode(); return image.width > 300 && image.height > 100 }"))
        return [self.picture(figure) for figure in self.figures.all()]

    def picture(self, figure):
        """A screenshot of a figure that has come to rest: cells that come into view move it."""
        before = None
        while (now := figure.screenshot()) != before:
            before = now
        return now

    def assertSame(self, ones, others):
        self.assertEqual(len(ones), len(others))
        for at, (one, other) in enumerate(zip(ones, others)):
            self.assertLess(differing(one, other), SAME, f"figure {at}")

    def write(self, name, codes):
        """A notebook of these cells in the folder."""
        kernelspec = {"name": "pillars", "display_name": "Rust (Pillars)", "language": "rust"}
        cells = [nbformat.v4.new_code_cell(code) for code in codes]
        nbformat.write(nbformat.v4.new_notebook(cells=cells, metadata={"kernelspec": kernelspec}), self.folder / "files" / name)

    def save(self, name):
        with self.page.expect_response(lambda answer: answer.request.method == "PUT" and name in answer.url):
            self.choose("File", "Save Notebook")


class Browser(Lab):
    def test_a_chapter_and_its_figures(self):
        shutil.copy(CHAPTER, self.folder / "files")
        self.open(CHAPTER.name)
        trust = self.page.locator(".jp-StatusItem-trust")
        expect(trust).to_have_attribute("title", re.compile("^Notebook not trusted: 0 of"))
        # The result of a prediction is hidden until the reader asks for it.
        result = self.cells.filter(has_text="// Predict, then run this.").first.locator(FIGURE)
        expect(self.figures.first).to_be_visible()
        expect(result).to_be_hidden()
        self.choose("View", "Expand All Outputs")
        expect(result).to_be_visible()
        untrusted = self.pictures()
        self.choose("Edit", "Clear Outputs of All Cells")
        self.run_all()
        expect(trust).to_have_attribute("title", re.compile("^Notebook trusted"))
        light = self.pictures()
        self.assertSame(untrusted, light)

        self.choose("Settings", "Theme", "JupyterLab Dark")
        expect(self.page.locator("body")).to_have_attribute("data-jp-theme-light", "false")
        for before, now in zip(light, self.pictures()):
            self.assertGreater(brightness(before), 200)
            self.assertLess(brightness(now), 80)

    def test_without_its_write_back_abd_has_a_counterexample(self):
        chapter = nbformat.read(CHAPTER.with_name("05a-linearizability.ipynb"), 4)
        chapter.cells += [nbformat.v4.new_code_cell(code) for code in ("let kept = register(3, 2, 2);", "kept.search().requests(2).run().holds()")]
        nbformat.write(chapter, self.folder / "files/05a-linearizability.ipynb")
        (self.folder / "files/data").symlink_to(CHAPTER.with_name("data"))
        (self.folder / "files/shared").symlink_to(CHAPTER.with_name("shared"))
        self.open("05a-linearizability.ipynb")
        self.choose("Edit", "Clear Outputs of All Cells")
        self.run_all()
        names = [cell.id for cell in chapter.cells if cell.cell_type == "code"]
        protocol, check = (self.cells.nth(names.index(name)) for name in ("abd", "overlap-runs"))
        expect(check.locator(".jp-OutputArea")).to_contain_text("✓")
        expect(self.page.locator(".jp-OutputArea", has_text="stale: ")).to_have_count(0)

        protocol.scroll_into_view_if_needed()
        protocol.locator(".cm-line", has_text="(*) the write-back").click()
        for keys in ("End", "Shift+Home"):
            self.page.keyboard.press(keys)
        self.page.keyboard.insert_text("cx.reply(id, reply);")
        self.page.keyboard.press("Control+Enter")
        check.locator(".cm-content").click()
        self.page.keyboard.press("Control+Enter")
        expect(check.locator(".jp-OutputArea")).to_contain_text("✗")
        expect(check.locator("figure").first).to_be_attached()
        self.cells.last.locator(".cm-content").click()
        self.page.keyboard.press("Control+Enter")
        stale = f"stale: `kept` was made with an outdated `read`; run cell {len(names) - 1} again, and then this one"
        expect(self.cells.last.locator(".jp-OutputArea")).to_contain_text(stale)
        self.save("05a-linearizability.ipynb")
        saved = nbformat.read(self.folder / "files/05a-linearizability.ipynb", 4)
        # The marks in the margin leave nothing in the file.
        self.assertEqual(next(cell.outputs for cell in saved.cells if cell.id == "abd"), [])

    def test_running_a_cell_reveals_the_result_of_a_prediction(self):
        shutil.copy(CHAPTER.with_name("00-pillars.ipynb"), self.folder / "files")
        self.open("00-pillars.ipynb")
        cells = nbformat.read(CHAPTER.with_name("00-pillars.ipynb"), 4).cells
        place = next(at for at, cell in enumerate(cells) if "result" in cell.metadata.get("tags", []))
        result = self.page.locator(".jp-Notebook .jp-Cell").nth(place).locator("figure img")
        expect(result).to_be_hidden()
        # Every cell from the title to the result, also those that the reading view has folded.
        self.page.locator(".jp-Notebook h1").first.click()
        for _ in range(place + 1):
            self.page.keyboard.press("Shift+Enter")
        expect(result).to_be_visible()
        fold = self.page.locator(".jp-RenderedMarkdown details").first
        answer = fold.get_by_text("cuts the time by three quarters")
        expect(answer).to_be_hidden()
        fold.locator("summary").click()
        expect(answer).to_be_visible()

    def test_a_figure_that_the_kernel_draws_follows_its_slider(self):
        chart = 'Chart::new("up").line("l", &[0.0, 1.0], &[0.0, load]).y_limits(0.0, 1.0)'
        self.write("moved.ipynb", [f'interact(slider("load", 0.5..=0.95, 0.05).at(0.8), |load| {chart});', "1"])
        self.open("moved.ipynb")
        self.run_all()
        moved = self.cells.filter(has=self.page.locator(".noUi-target"))
        figure = moved.locator(FIGURE)
        before = self.picture(figure)
        expect(moved).to_contain_text("load = 0.80")
        moved.locator(".noUi-target").first.click(position={"x": 2, "y": 2})
        expect(moved).to_contain_text("load = 0.50")
        self.assertGreater(differing(before, self.picture(figure)), SAME)

        # A restart and the cells up to here: the slider is where it began, and so is its figure.
        self.cells.last.click()
        self.choose("Kernel", "Restart Kernel and Run up to Selected Cell…")
        self.page.get_by_role("button", name="Confirm Kernel Restart").click()
        expect(moved).to_contain_text("load = 0.80")
        self.assertSame([before], [self.picture(figure)])

        # A page that is loaded anew has lost its hold on the figure, and gets another beside the slider.
        self.save("moved.ipynb")
        self.page.reload()
        expect(self.page.locator("#jp-main-statusbar")).to_contain_text("Rust (Pillars) | Idle")
        moved.locator(".noUi-target").first.click(position={"x": 2, "y": 2})
        expect(moved.locator(".jupyter-widgets")).to_contain_text(["load = 0.50", "The page was reloaded"])
        self.assertGreater(differing(before, self.picture(moved.locator(".jupyter-widgets figure img"))), SAME)

    def test_sliders_work_in_a_notebook_and_in_its_page_without_a_kernel(self):
        self.write("explored.ipynb", [
            'explore(slider("servers", 1..=4, 1), |n| Chart::new("up").line("l", &[0.0, 1.0], &[0.0, f64::from(n)]).y_limits(0.0, 4.0));',
        ])
        self.open("explored.ipynb")
        self.run_all()
        self.explores(self.page)
        self.save("explored.ipynb")
        notebook = self.folder / "files/explored.ipynb"
        subprocess.run([sys.executable, "-m", "nbconvert", "--to", "html", notebook], check=True, capture_output=True)
        window = self.browser.new_context(offline=True)
        self.addCleanup(window.close)
        page = window.new_page()
        page.goto(notebook.with_suffix(".html").as_uri())
        self.explores(page)

        # Where no script runs there is a picture, and nothing that does not work.
        still = self.browser.new_context(java_script_enabled=False)
        self.addCleanup(still.close)
        page = still.new_page()
        page.goto(notebook.with_suffix(".html").as_uri())
        expect(page.locator("figure img")).to_have_count(1)
        expect(page.locator("input, button, select")).to_have_count(0)

    def explores(self, page):
        """Moves the slider to its second position of four."""
        chart = page.locator("figure img")
        before = self.picture(chart)
        slider = page.get_by_role("slider", name="servers")
        size = slider.bounding_box()
        slider.click(position={"x": 8 + (size["width"] - 16) / 3, "y": size["height"] / 2})
        for key, position in [("ArrowRight", "3"), ("ArrowLeft", "2")]:
            page.keyboard.press(key)
            expect(page.locator("label output")).to_have_text(position)
        self.assertGreater(differing(before, self.picture(chart)), SAME)

    def test_controls_show_dollar_signs_as_typed_and_speak_their_values(self):
        controls = '(slider("from $1 to $5", 100..=900, 100).at(300), choice("plan", ["$1 to $2", "free"]))'
        self.write(
            "dollars.ipynb",
            [f'{how}({controls}, |(a, _)| Html(format!("<b>{{a}}</b>")));' for how in ("explore", "interact")]
            + ['Markdown("$x$")'],
        )
        self.open("dollars.ipynb")
        self.run_all()
        explored, moved, formula = self.page.locator(".jp-OutputArea").all()
        expect(formula.locator("mjx-container")).to_have_count(1)
        expect(explored.get_by_role("slider", name="from $1 to $5")).to_have_attribute("aria-valuetext", "300")
        expect(explored.locator("option").first).to_have_text("$1 to $2")
        expect(moved.locator(".widget-label").first).to_have_text("from $1 to $5")
        expect(moved).to_contain_text("from $1 to $5 = 300, plan = $1 to $2")
        expect(self.page.locator("mjx-container")).to_have_count(1)

    def test_an_endless_loop_and_a_name_to_complete(self):
        codes = ["let kept = 41;", 'println!("begun"); loop { std::hint::black_box(()); }', "kept + 1", ""]
        self.write("own.ipynb", codes)
        self.open("own.ipynb")
        expect(self.cells).to_have_count(len(codes))
        first, endless, after, own = self.cells.all()

        first.locator(".cm-content").click()
        self.page.keyboard.press("Shift+Enter")
        self.page.keyboard.press("Shift+Enter")
        expect(endless.locator(".jp-OutputArea")).to_contain_text("begun")
        self.choose("Kernel", "Interrupt Kernel")
        expect(endless.locator(".jp-OutputArea")).to_contain_text("Interrupted")
        after.locator(".cm-content").click()
        self.page.keyboard.press("Shift+Enter")
        expect(after.locator(".jp-OutputArea")).to_contain_text("42")

        own.locator(".cm-content").click()
        self.page.keyboard.type("erlan")
        name = self.page.locator(".jp-Completer-item").get_by_text("erlang_c")
        for _ in range(PATIENCE):
            # JupyterLab waits a second for the names; a reader asks again.
            self.page.keyboard.press("Tab")
            self.page.wait_for_timeout(1000)
            if name.is_visible():
                break
        name.click()
        self.page.keyboard.type("(2, 1.0)")
        self.page.keyboard.press("Shift+Enter")
        expect(own.locator(".jp-OutputArea")).to_contain_text("0.333")
