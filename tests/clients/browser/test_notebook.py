"""The extension in JupyterLab and in Notebook 7: after each action, an output is that of a fresh Run All, or is marked."""

import nbformat
import pytest
from jupyter_client.manager import start_new_kernel
from playwright.sync_api import expect
from test_browser import PATIENCE, Lab

COMMAND = "Run Cell and the Stale Cells That It Needs"
CELLS = [
    "let nodes = 3;",
    "fn quorum(n: u32) -> u32 { n / 2 + 1 }",
    "let mut votes = vec![quorum(nodes)];",
    "votes.iter_mut().for_each(|vote| *vote *= 10);\nvotes.len()",
    "votes.push(nodes);\nvotes.len()",
    "votes.clone()",
    "nodes + 100",
]

OVERLAP = ["let w = 2;", "let overlap = w + 2 > 3;", "overlap", "7"]

# The text, the output and the mark of each cell.
STATE = """cells => cells.map(cell => [
    [...cell.querySelectorAll(".cm-line")].map(line => line.textContent).join("\\n"),
    cell.querySelector(".jp-OutputArea-executeResult pre")?.textContent ?? "",
    cell.querySelector(".pillars-mark") !== null,
])"""


class Notebook(Lab):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        manager, cls.reference = start_new_kernel(kernel_name="pillars")
        cls.addClassCleanup(manager.shutdown_kernel, now=True)
        cls.addClassCleanup(cls.reference.stop_channels)

    def fresh(self, code):
        """The result of a cell in a kernel that knows nothing about the notebook."""
        results = []
        reply = self.reference.execute_interactive(code, output_hook=results.append, timeout=PATIENCE)
        self.assertEqual(reply["content"]["status"], "ok", code)
        return "".join(it["content"]["data"]["text/plain"] for it in results if it["msg_type"] == "execute_result")

    def begin(self, name, codes=CELLS):
        self.write(name, codes)
        self.open(name)
        self.page.set_viewport_size({"width": 1280, "height": 1500})
        self.marks = self.page.locator(".pillars-mark")
        expect(self.page.locator(".pillars-notebook")).to_have_count(1)
        self.run_all()

    def press(self, at, *keys):
        """Selects a cell, and presses keys in command mode."""
        self.cells.nth(at).locator(".cm-content").click()
        self.page.keyboard.press("Escape")
        expect(self.page.locator(".jp-Notebook.jp-mod-commandMode")).to_have_count(1)
        for key in keys:
            self.page.keyboard.press(key)

    def retype(self, at, code):
        self.cells.nth(at).locator(".cm-content").click()
        self.page.keyboard.press("Control+a")
        self.page.keyboard.insert_text(code)

    def marked(self, *places):
        """Waits until exactly these cells are marked, and none runs."""
        for at in range(self.cells.count()):
            expect(self.cells.nth(at).locator(".pillars-mark")).to_have_count(int(at in places))
        expect(self.page.locator(".jp-InputPrompt", has_text="*")).to_have_count(0)

    def check(self, count, *places):
        """The notebook has this many cells and these marks, and all other outputs are right."""
        expect(self.cells).to_have_count(count)
        self.marked(*places)
        self.fresh(":clear")
        for code, output, is_marked in self.cells.evaluate_all(STATE):
            right = self.fresh(code)
            self.assertTrue(is_marked or output == right, f"{code} shows {output!r}, and not {right!r}")

    def result(self, at, text):
        """Runs the command on a cell, which then shows this."""
        prompt = self.cells.nth(at).locator(".jp-InputPrompt")
        before = prompt.text_content()
        self.press(at, "Control+Shift+Enter")
        expect(prompt).not_to_have_text(before)
        expect(prompt).not_to_contain_text("*")
        expect(self.cells.nth(at).locator(".jp-OutputArea-output")).to_have_text([text])

    def test_cells_are_rearranged_in_every_way(self):
        self.begin("rearranged.ipynb")
        self.check(7)

        with self.subTest("move"):
            self.press(3, "Control+Shift+ArrowDown")
            self.check(7, 3, 4, 5)
            self.result(5, "[20, 30]")
            self.check(7)
        with self.subTest("duplicate"):
            self.press(3)
            self.cells.nth(3).get_by_title("Create a duplicate of this cell below").first.click()
            self.check(8, 4, 5, 6)
            self.result(6, "[20, 30, 30]")
            self.check(8)
        with self.subTest("delete and undo"):
            self.press(4, "d", "d")
            self.check(7, 4, 5)
            self.press(6, "Control+Enter")
            self.press(6, "z")
            self.check(8)
        with self.subTest("cut and paste"):
            self.press(4, "x")
            self.check(7, 4, 5)
            self.press(4, "v")
            self.check(8, 4, 5, 6)
            self.result(6, "[20, 30, 3]")
            self.check(8)
        with self.subTest("merge"):
            self.press(0, "Shift+m")
            self.check(7, 0)
            self.result(6, "103")
            self.check(7)
        with self.subTest("split"):
            self.retype(0, "let nodes = 5;\nfn quorum(n: u32) -> u32 { n / 2 + 1 }")
            self.page.keyboard.press("Home")
            self.page.keyboard.press("Control+Shift+Minus")
            self.check(8, *range(8))
            self.result(7, "105")
            self.check(8)
            self.result(6, "[30, 50, 5]")
            self.check(8)

    @pytest.mark.full(part="kernel")
    def test_a_warning_links_to_its_cells_and_nothing_runs_by_itself(self):
        self.begin("linked.ipynb")
        self.retype(0, "let nodes = 7;")
        self.check(7, 0, 2, 3, 4, 5, 6)
        self.press(5, "Control+Enter")
        warning = self.cells.nth(5).locator(".pillars-stale")
        advice = "run cells 1, 3, 4, 5 again, and then this one"
        expect(warning).to_have_text(f"stale: `votes` was made with an outdated `nodes`; {advice}")
        warning.get_by_role("link", name="3").click()
        expect(self.cells.nth(2)).to_contain_class("jp-mod-active")
        warning.get_by_role("link", name="run").click()
        expect(self.cells.nth(5).locator(".jp-OutputArea-output")).to_have_text(["[40, 7]"])
        self.check(7, 6)

        self.restart()
        self.retype(1, "fn quorum(n: u32) -> u32 { n }")
        self.check(7, 1, 2, 3, 4, 5, 6)
        self.marks.last.click()
        expect(self.cells.last.locator(".jp-OutputArea-output")).to_have_text(["107"])
        self.check(7)
        self.press(5)
        self.choose("Run", COMMAND)
        expect(self.cells.nth(5).locator(".jp-OutputArea-output")).to_have_text(["[70, 7]"])
        self.check(7)

    def restart(self):
        self.choose("Kernel", "Restart Kernel…")
        self.page.get_by_role("button", name="Confirm Kernel Restart").click()

    def save(self):
        with self.page.expect_response(lambda it: it.request.method == "PUT" and "/api/contents/" in it.url):
            self.page.keyboard.press("Control+s")
        expect(self.page.locator(".lm-TabBar-tab.jp-mod-dirty")).to_have_count(0)

    def api(self, method, path, **options):
        headers = {"Authorization": f"token {self.token}"}
        return self.page.request.fetch(f"{self.address}api/{path}", method=method, headers=headers, **options)

    def session(self, name):
        return next(it for it in self.api("GET", "sessions").json() if it["path"] == name)

    def reopen(self, name):
        self.page.close()
        self.open(name)

    def test_marks_survive_saving_and_a_new_kernel(self):
        self.begin("second-day.ipynb", OVERLAP)
        self.retype(0, "let w = 1;")
        self.press(0, "Control+Enter")
        self.check(4, 1, 2)
        self.save()
        nbformat.validate(nbformat.read(self.folder / "files/second-day.ipynb", 4))
        self.api("DELETE", f"sessions/{self.session('second-day.ipynb')['id']}")

        self.reopen("second-day.ipynb")
        self.check(4, 1, 2)
        expect(self.page.locator(".lm-TabBar-tab.jp-mod-dirty")).to_have_count(0)
        self.result(2, "false")
        self.check(4)

    @pytest.mark.full(part="kernel")
    def test_a_run_that_was_not_saved_removes_no_mark(self):
        self.begin("unsaved.ipynb", OVERLAP)
        self.retype(0, "let w = 1;")
        self.save()
        self.result(2, "false")
        self.reopen("unsaved.ipynb")
        self.check(4, 0, 1, 2)

        self.result(2, "false")
        self.choose("File", "Reload Notebook from Disk")
        self.page.get_by_role("button", name="Reload").click()
        self.check(4, 0, 1, 2)

    @pytest.mark.full(part="kernel")
    def test_an_edit_that_a_busy_kernel_never_saw_is_marked(self):
        self.begin("busy.ipynb", OVERLAP)
        self.retype(3, 'println!("begun"); std::thread::sleep(std::time::Duration::from_secs(600));')
        self.press(3, "Control+Enter")
        expect(self.cells.last.locator(".jp-OutputArea-output")).to_contain_text("begun")
        self.retype(0, "let w = 1;")
        self.restart()
        self.marked(0, 1, 2, 3)

    @pytest.mark.full(part="kernel")
    def test_a_console_and_a_reload_leave_the_marks_on(self):
        self.begin("console.ipynb", OVERLAP)
        with self.page.expect_response(lambda it: "/workspaces/" in it.url and "console:" in str(it.request.post_data)):
            self.choose("File", "New Console for Notebook")
        self.press(0)
        self.save()
        self.page.reload()
        expect(self.page.locator(".jp-CodeConsole")).to_have_count(1)
        self.retype(0, "let w = 1;")
        self.check(4, 0, 1, 2)
        self.result(2, "false")

    @pytest.mark.full(part="kernel")
    def test_a_second_notebook_of_a_kernel_says_that_it_has_no_marks(self):
        self.begin("first.ipynb", OVERLAP)
        self.write("other.ipynb", ["w"])
        kernel = self.session("first.ipynb")["kernel"]
        self.api("POST", "sessions", data={"path": "other.ipynb", "name": "", "type": "notebook", "kernel": kernel})
        self.open("other.ipynb")
        expect(self.page.get_by_text("are not marked here")).to_be_in_viewport()

    @pytest.mark.full(part="kernel")
    def test_a_page_without_the_extension_gets_warnings_from_a_kernel_that_had_it(self):
        self.begin("fallback.ipynb", OVERLAP)
        self.save()
        self.disable_extension()
        self.reopen("fallback.ipynb")
        self.retype(0, "let w = 1;")
        for at, words in [(0, "the extension is not connected"), (2, "stale: `overlap`")]:
            self.press(at, "Control+Enter")
            expect(self.cells.nth(at)).to_contain_text(words)

    @pytest.mark.full(part="kernel")
    def test_the_command_goes_on_past_a_failed_claim_that_the_cell_does_not_need(self):
        self.begin("claimed.ipynb", ["let w = 2;", 'claim("Quorums overlap.", w + 2 > 3);', "w"])
        self.retype(0, "let w = 1;")
        self.result(2, "1")
        expect(self.cells.nth(1)).to_contain_text("claim failed")

    def disable_extension(self):
        config = self.folder / "JUPYTER_CONFIG_DIR/labconfig/page_config.json"
        config.parent.mkdir(parents=True, exist_ok=True)
        config.write_text('{"disabledExtensions": {"pillars-notebook": true}}')
        self.addCleanup(config.unlink)

    def begin_in_notebook_7(self, name, codes):
        self.write(name, codes)
        self.page = self.browser.new_page()
        self.addCleanup(self.page.close)
        self.page.set_default_timeout(1e3 * PATIENCE)
        self.page.goto(f"{self.address}notebooks/{name}?token={self.token}")
        self.cells = self.page.locator(".jp-Notebook .jp-CodeCell")

    @pytest.mark.full(part="kernel")
    def test_the_name_of_a_promise_does_not_become_a_formula(self):
        check = r'Rules::new(0, |_, _| ()).at_end(r"keep \(a\) small", |it| *it == 1).model_check()'
        self.begin("names.ipynb", [check, r'println!("EVCXR_BEGIN_CONTENT text/html\n\\(b\\)\nEVCXR_END_CONTENT");'])
        expect(self.cells.last.locator("mjx-container")).to_have_count(1)
        expect(self.cells.first.locator(".jp-OutputArea")).to_contain_text(r"keep \(a\) small")
        expect(self.cells.first.locator("mjx-container")).to_have_count(0)

    @pytest.mark.full(part="kernel")
    def test_notebook_7_has_the_marks_and_the_command(self):
        self.begin_in_notebook_7("seven.ipynb", ["let nodes = 3;", "nodes + 100"])
        expect(self.page.locator(".pillars-notebook")).to_have_count(1)
        self.result(1, "103")
        self.retype(0, "let nodes = 4;")
        self.check(2, 0, 1)
        self.result(1, "104")
        self.check(2)

    @pytest.mark.full(part="kernel")
    def test_notebook_7_without_the_extension_runs_cells_and_warns(self):
        self.disable_extension()
        self.begin_in_notebook_7("without.ipynb", ["let nodes = 3;", "let links = nodes * nodes;", "links"])
        outputs = self.cells.last.locator(".jp-OutputArea-output")
        expect(self.page.locator('.jp-Notebook-ExecutionIndicator[data-status="idle"]')).to_have_count(1)
        self.choose("Run", "Run All Cells")
        expect(outputs).to_have_text(["9"])

        self.retype(0, "let nodes = 4;")
        for at in (0, 2):
            self.press(at, "Control+Enter")
        expect(outputs).to_contain_text(["stale: `links` was made with an outdated `nodes`", "9"])
        expect(self.page.locator(".pillars-notebook, .pillars-mark")).to_have_count(0)
        self.choose("Run", "Run All Cells")
        expect(outputs).to_have_text(["16"])

    @pytest.mark.full(part="kernel")
    def test_another_kernel_hears_nothing_and_gets_no_command(self):
        kernelspec = {"name": "python3", "display_name": "Python 3", "language": "python"}
        cells = [nbformat.v4.new_code_cell(code) for code in ("x = 1", "x + 1")]
        notebook = nbformat.v4.new_notebook(cells=cells, metadata={"kernelspec": kernelspec})
        nbformat.write(notebook, self.folder / "files/python.ipynb")
        self.page, sent = self.browser.new_page(), []
        self.addCleanup(self.page.close)
        self.page.set_default_timeout(1e3 * PATIENCE)
        self.page.on("websocket", lambda socket: socket.on("framesent", lambda frame: sent.append(str(frame))))
        self.page.goto(f"{self.address}lab/tree/python.ipynb?reset&token={self.token}")
        self.cells = self.page.locator(".jp-Notebook .jp-CodeCell")
        expect(self.page.locator("#jp-main-statusbar")).to_contain_text("(ipykernel) | Idle")
        self.retype(0, "x = 2")
        self.choose("Run", "Run All Cells")
        expect(self.cells.last.locator(".jp-OutputArea-output")).to_have_text(["3"])
        self.assertTrue(any("execute_request" in frame for frame in sent))
        self.assertFalse(any("pillars.notebook" in frame for frame in sent))
        self.choose("Run")
        expect(self.page.get_by_text("Run All Cells", exact=True)).to_be_visible()
        expect(self.page.get_by_text(COMMAND)).to_be_hidden()
