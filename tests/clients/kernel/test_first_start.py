"""`pillars lab` before the library for cells is built.

Cargo and rustc are real, and the crates are compiled already. A wrapper holds cargo back until the test lets it go.
"""

import contextlib
import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.request
from collections.abc import Callable

import nbformat
import psutil
import pytest
from front_end import outdated
from jupyter_client.kernelspec import get_kernel_spec
from listening import listens
from test_polars_build import Kernel

pytestmark = pytest.mark.full(part="kernel")

PROGRAM = get_kernel_spec("pillars").argv[0]
PATIENCE = 600

# A toolchain whose cargo waits while the file `hold` exists, for the whole library also while `hold-whole` does, and for
# ever if it is to build polars.
RUSTC = """#!/bin/sh
case "$*" in *sysroot*) echo "{folder}"; exec "{real}/bin/rustc" --print target-libdir ;; esac
exec "{real}/bin/rustc" "$@"
"""
CARGO = """#!/bin/sh
case "$*" in
*pillars-polars*) echo $$ > "{folder}/new" && mv "{folder}/new" "{folder}/polars"; exec sleep 1000 ;;
rustc*pillars-course*) while [ -e "{folder}/hold-whole" ]; do sleep 0.1; done ;;
rustc*) touch "{folder}/building"; while [ -e "{folder}/hold" ]; do sleep 0.1; done ;;
esac
CARGO_BUILD_RUSTC="{real}/bin/rustc" exec "{real}/bin/cargo" "$@"
"""

ON_THE_BASE = """
use std::sync::atomic::{AtomicU8, Ordering::Relaxed};
static CALLS: AtomicU8 = AtomicU8::new(0);
struct Job;
CALLS.fetch_add(1, Relaxed);
let job: Box<dyn std::any::Any> = Box::new(Job);
let waits = [0.5, 0.8].map(|load| Queue::mm1(load, 1.0).theory().unwrap().wait);
let table = Table::new("").numbers("wait", &waits);
let status = display("begun");
Chart::new("").line("wait", &[0.5, 0.8], &waits)
"""
ON_THE_WHOLE = """
let steps = System::of(3, Abd::new).outcome(&Scenario::nodes(3), 0).steps;
status.update(&table);
(steps > 0, table.rows(), job.is::<Job>(), CALLS.load(Relaxed))
"""


class FirstStart(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory(dir=pathlib.Path(os.environ["PILLARS_HOME"]).parent)
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        real = subprocess.check_output(["rustc", "--print", "sysroot"], text=True).strip()
        (self.folder / "bin").mkdir()
        for name, text in [("rustc", RUSTC), ("cargo", CARGO)]:
            (self.folder / "bin" / name).write_text(text.format(folder=self.folder, real=real))
            (self.folder / "bin" / name).chmod(0o755)
        own = ["PILLARS_HOME", "JUPYTER_DATA_DIR", "JUPYTER_CONFIG_DIR", "JUPYTER_RUNTIME_DIR"]
        self.environment = os.environ | {name: str(self.folder / name) for name in own}
        self.environment["RUSTC"] = str(self.folder / "bin/rustc")
        self.environment["PATH"] = f"{pathlib.Path(sys.executable).parent}:{os.environ['PATH']}"
        (self.folder / "hold").touch()
        (self.folder / "hold-whole").touch()

    def until(self, happens: Callable[[], object]) -> None:
        deadline = time.monotonic() + PATIENCE
        while not happens():
            self.assertLess(time.monotonic(), deadline, self.log())
            time.sleep(0.1)

    def log(self) -> str:
        return (self.folder / "log").read_text()

    def lab(self) -> Callable[[], None]:
        """Starts `pillars lab`, and reads a chapter from it. Returns a function that kills all its processes."""
        with (self.folder / "log").open("w") as log:
            command = [PROGRAM, "lab", "--no-browser", "--port=0"]
            lab = subprocess.Popen(command, env=self.environment, stdout=log, stderr=log, start_new_session=True)

        def kill() -> None:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(lab.pid, signal.SIGKILL)
            lab.wait()

        self.addCleanup(kill)
        address = re.compile(r"(http://localhost:\d+/)lab\S*\?token=(\w+)\n")
        self.until(lambda: address.search(self.log()) or lab.poll() is not None)
        self.assertIsNone(lab.poll(), self.log())
        server, token = address.findall(self.log())[0]
        self.until(lambda: listens(server))
        with urllib.request.urlopen(f"{server}api/contents/01-queueing.ipynb?token={token}") as answer:
            self.assertTrue(any(cell.get("outputs") for cell in json.load(answer)["content"]["cells"]))
        return kill

    def nbconvert(self) -> subprocess.Popen[str]:
        """Starts a batch run of one cell. Its log and then the notebook come through standard output."""
        notebook = self.folder / "batch.ipynb"
        nbformat.write(nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell("3 + 41")]), notebook)
        options = ["--execute", "--ExecutePreprocessor.kernel_name=pillars", "--to=markdown", "--stdout"]
        command = [sys.executable, "-m", "nbconvert", *options, notebook]
        batch = subprocess.Popen(
            command, env=self.environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
        )
        self.addCleanup(batch.kill)
        return batch

    def test_a_killed_first_start_is_continued_and_an_early_cell_waits(self) -> None:
        kill = self.lab()
        self.until((self.folder / "building").exists)
        self.assertNotIn("library for cells: ready", self.log())
        kill()

        # A batch run waits only for a build that is under way.
        self.assertIn("run `pillars install`", self.nbconvert().communicate()[0])
        self.lab()
        batch = self.nbconvert()
        self.assertTrue(any("waiting for the library for cells" in line for line in batch.stdout))

        kernel = Kernel(self, self.environment)
        kernel.start("1 + 41")
        self.assertIn("crates for queues and charts", kernel.bar())
        kernel.manager.interrupt_kernel()
        self.assertRegex(kernel.end(), r"\AInterrupted: [^\n]+\Z")
        kernel.start("1 + 41")
        kernel.bar()
        (self.folder / "hold").unlink()
        self.assertEqual(kernel.end(), "42")

        # Queues and charts work on the base alone, and a typing mistake is reported at once.
        kernel.start(ON_THE_BASE)
        self.assertIn("Line “wait” rises", kernel.end())
        kernel.start("Qeueu::mm1(0.5, 1.0)")
        self.assertIn("CompileError", kernel.end())
        self.assertNotIn("library for cells: ready", self.log())

        # A cell about protocols waits for the rest, and the session keeps its values, types and statics.
        kernel.start(ON_THE_WHOLE)
        self.assertIn("crates of the library for cells", kernel.bar())
        kernel.manager.interrupt_kernel()
        self.assertIn("Interrupted", kernel.end())
        kernel.start("table.rows()")
        self.assertEqual(kernel.end(), "2")
        kernel.start(ON_THE_WHOLE)
        kernel.bar()
        (self.folder / "hold-whole").unlink()
        self.assertEqual(kernel.end(), "(true, 2, true, 1)")
        self.until(lambda: "library for cells: ready" in self.log())
        self.assertRegex(batch.stdout.read(), r"(?m)^ +44$")
        self.assertEqual(batch.wait(), 0)

        def open_notebook(code):
            outdated(kernel.client, [nbformat.v4.new_code_cell(code)])

        open_notebook('// No DataFrame of polars.\nlet mean = "polars";')
        kernel.start("2 + 41")
        self.assertEqual(kernel.end(), "43")
        self.assertNotIn("polars", self.log())
        started = psutil.Process(kernel.manager.provisioner.pid).children()
        self.assertEqual([it for it in started if it.name() == "pillars"], [])
        open_notebook('df!("a" => [1])')
        self.until((self.folder / "polars").exists)

        # The build of polars gives way to all other sessions, outlasts an interrupt, and ends with the kernel.
        kernel.start("loop {}")
        time.sleep(0.1)
        kernel.manager.interrupt_kernel()
        self.assertIn("Interrupted", kernel.end())
        polars = int((self.folder / "polars").read_text())
        self.assertEqual(os.getpriority(os.PRIO_PROCESS, polars), 19)
        group = pathlib.Path(f"/proc/{polars}/autogroup")
        if group.exists():
            self.assertIn("nice 19", group.read_text())
        kernel.manager.restart_kernel()
        self.until(lambda: not pathlib.Path(f"/proc/{polars}/exe").exists())
