"""A new user with an empty home folder, and the release that wheel/complete.py has built."""

import contextlib
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.request

import nbformat
from jupyter_client.kernelspec import KernelSpecManager
from jupyter_client.manager import KernelManager
from playwright.sync_api import expect, sync_playwright

ROOT = pathlib.Path(__file__).resolve().parents[2]
WHEELS = ROOT / "target/wheels"
RELEASE = sorted(WHEELS.glob("*.whl"))
TOOLS = pathlib.Path(sys.executable).parent
PYTHON = pathlib.Path(sys.executable).resolve()
CHAPTER = "01-queueing.ipynb"
PATIENCE = 1800  # seconds: an installation from source compiles the library first

# What the program and shells call; no compiler and no linker.
BASIC = ["cat", "df", "env", "id", "ls", "sh"]

# How this machine reaches the package indexes.
NETWORK = re.compile(
    r"(?i)SSL_CERT_.*|.*_CA_BUNDLE|NODE_EXTRA_CA_CERTS|npm_config_registry|.*_proxy|(PIP|UV)_.*(CERT|INDEX|INDEX_URL)"
)
QUIET = ["--disable-background-networking", "--disable-component-update", "--disable-sync", "--no-first-run"]


class User(unittest.TestCase):
    """All tests of a class share the home folder. PATH has only basic tools and ~/.local/bin."""

    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.home = pathlib.Path(folder.name)
        cls.bin = cls.home / ".local/bin"
        cls.bin.mkdir(parents=True)
        cls.env = {name: text for name, text in os.environ.items() if NETWORK.fullmatch(name)}
        cls.env |= {"HOME": str(cls.home), "PATH": str(cls.bin), "LANG": "C.UTF-8"}
        cls.give(*map(shutil.which, BASIC))

    @classmethod
    def give(cls, *programs):
        for program in map(pathlib.Path, programs):
            (cls.bin / program.name).symlink_to(program)

    @classmethod
    def give_rust(cls):
        """This machine's PATH and toolchains, but none of its crates."""
        rustup = os.environ.get("RUSTUP_HOME", str(pathlib.Path.home() / ".rustup"))
        cls.env |= {"PATH": os.environ["PATH"], "RUSTUP_HOME": rustup}

    @classmethod
    def runs(cls, *words, cwd=None):
        command = [*map(str, words)]
        ran = subprocess.run(command, check=False, cwd=cwd or cls.home, env=cls.env, capture_output=True, text=True)
        assert ran.returncode == 0, f"{command}: {ran.stdout}{ran.stderr}"
        return ran.stdout

    @classmethod
    def pip_install(cls, *words):
        """Installs into the environment ~/jupyter, which is never activated."""
        cls.prefix = cls.home / "jupyter"
        cls.pillars = cls.prefix / "bin/pillars"
        if not cls.prefix.exists():
            cls.runs(PYTHON, "-m", "venv", cls.prefix)
        cls.runs(cls.prefix / "bin/pip", "install", *words)

    @classmethod
    def notebook(cls, *cells):
        kernelspec = {"name": "pillars", "display_name": "Rust", "language": "rust"}
        cells = [nbformat.v4.new_code_cell(code) for code in cells]
        nbformat.write(nbformat.v4.new_notebook(cells=cells, metadata={"kernelspec": kernelspec}), cls.home / "a.ipynb")
        return cls.home / "a.ipynb"

    @contextlib.contextmanager
    def kernel(self):
        """A client of the kernel that pip has registered in ~/jupyter."""
        kernels = KernelSpecManager(kernel_dirs=[str(self.prefix / "share/jupyter/kernels")])
        manager = KernelManager(kernel_name="pillars", kernel_spec_manager=kernels)
        manager.start_kernel(env=self.env, cwd=self.home)
        client = manager.blocking_client()
        client.start_channels()
        try:
            client.wait_for_ready(timeout=PATIENCE)
            yield client
        finally:
            client.stop_channels()
            manager.shutdown_kernel(now=True)

    def printed(self, client, code):
        said = []
        reply = client.execute_interactive(
            code, output_hook=lambda message: said.append(message["content"].get("text", "")), timeout=PATIENCE
        )
        self.assertEqual(reply["content"]["status"], "ok", reply)
        return "".join(said)

    def lab(self, pillars):
        """Starts `pillars lab`, and returns JupyterLab's address and token."""
        log = self.home / "lab.log"
        with log.open("w") as said:
            command = [pillars, "lab", "--no-browser", "--port=0"]
            lab = subprocess.Popen(command, cwd=self.home, env=self.env, stdout=said, stderr=said, process_group=0)
        self.addCleanup(lab.wait)
        # With its process that compiles the library.
        self.addCleanup(lambda: lab.poll() is None and os.killpg(lab.pid, signal.SIGTERM))
        deadline = time.monotonic() + PATIENCE
        while not (found := re.search(r"(http://localhost:[1-9]\d*/)\S*\?token=(\w+)\n", log.read_text())):
            self.assertTrue(lab.poll() is None and time.monotonic() < deadline, log.read_text())
            time.sleep(0.1)
        # JupyterLab prints its address before it listens there.
        while True:
            with contextlib.suppress(OSError), urllib.request.urlopen(f"{found[1]}api"):
                return found.groups()
            self.assertTrue(lab.poll() is None and time.monotonic() < deadline, log.read_text())
            time.sleep(0.1)

    def reaches_the_charts_of_chapter_one(self, pillars):
        """In JupyterLab, clears the chapter's outputs and runs all its cells."""
        address, token = self.lab(pillars)
        program = shutil.which(os.environ.get("PILLARS_BROWSER", "chromium"))
        self.assertTrue(program, "no browser: install Chromium, or name one in PILLARS_BROWSER")
        with sync_playwright() as playwright:
            page = playwright.chromium.launch(executable_path=program, args=QUIET).new_page()
            expect.set_options(timeout=300_000)
            page.goto(f"{address}lab/tree/{CHAPTER}?reset&token={token}")
            expect(page.locator("#jp-main-statusbar")).to_contain_text("Rust (Pillars) | Idle")
            charts = page.locator(".jp-OutputArea figure img")
            menus = page.locator(".lm-MenuBar-content, .lm-Menu-content")
            for name in ["Edit", "Clear Outputs of All Cells", "Run", "Run All Cells"]:
                menus.get_by_text(name, exact=True).click()
                if name == "Run":
                    expect(charts).to_have_count(0)
            cells = nbformat.read(ROOT / "notebooks" / CHAPTER, 4).cells
            count = sum(cell.cell_type == "code" for cell in cells)
            errors = page.locator('.jp-OutputArea [data-mime-type="application/vnd.jupyter.error"]')
            expect(page.locator(".jp-InputPrompt").get_by_text(f"[{count}]:").or_(errors)).not_to_have_count(0)
            self.assertEqual(errors.all_text_contents(), [])
            widths = charts.evaluate_all("all => Promise.all(all.map(it => it.decode().then(() => it.naturalWidth)))")
            self.assertGreater(len(widths), 3)
            self.assertGreater(min(widths), 300)
