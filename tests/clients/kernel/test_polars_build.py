"""Cells that need polars before it is built: the wait, an interrupt, a second kernel and a full disk.

Each test has a home folder with the main library alone. Cargo and rustc are real. A wrapper holds rustc back until the
test lets it go, so the build takes as long as the test needs.
"""

import os
import pathlib
import tempfile
import unittest
from typing import Any

import pytest
from jupyter_client.manager import start_new_kernel

pytestmark = [pytest.mark.full(part="library"), pytest.mark.alone]

CELL = 'df!("n" => [kept, 2])?.height()'
LABEL = "crates of polars"
# Writing to /dev/full fails as writing to a full disk does.
WRAPPER = """#!/bin/sh
case " $* " in *" --crate-name pillars_polars "*)
    touch "{folder}/held"
    while [ -e "{folder}/hold" ]; do sleep 0.1; done
    [ ! -e "{folder}/full" ] || LC_ALL=C exec cat "$0" > /dev/full
esac
exec "$@"
"""


class Kernel:
    """A kernel whose cells a user watches."""

    def __init__(self, test: unittest.TestCase, environment: dict[str, str]) -> None:
        self.manager, self.client = start_new_kernel(kernel_name="pillars", env=environment)
        test.addCleanup(self.manager.shutdown_kernel)
        test.addCleanup(self.client.stop_channels)

    def start(self, code: str) -> None:
        self.request = self.client.execute(code, allow_stdin=True)

    def next_content(self) -> dict[str, Any]:
        while (message := self.client.get_iopub_msg(timeout=900))["parent_header"].get("msg_id") != self.request:
            pass
        return message["content"]

    def bar(self) -> str:
        """Waits for a progress bar, and returns its text."""
        while "<progress" not in (content := self.next_content()).get("data", {}).get("text/html", ""):
            assert content.get("execution_state") != "idle", "the cell has ended without a progress bar"
        return content["data"]["text/plain"]

    def end(self) -> str:
        """Waits for the end of the cell, and returns its value or its error."""
        last = ""
        while (content := self.next_content()).get("execution_state") != "idle":
            if "ename" in content:
                last = f"{content['ename']}: {content['evalue']}"
            elif "data" in content:
                last = content["data"]["text/plain"]
        return last

    def run(self, code: str) -> str:
        self.start(code)
        return self.end()


class NotBuiltYet(unittest.TestCase):
    def setUp(self) -> None:
        home = pathlib.Path(os.environ["PILLARS_HOME"])
        folder = tempfile.TemporaryDirectory(dir=home.parent)
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        # Cargo compiles the last crate again, because the library that it links to has another path.
        (self.folder / "library").symlink_to(home / "library")
        wrapper = self.folder / "wrapper"
        wrapper.write_text(WRAPPER.format(folder=self.folder))
        wrapper.chmod(0o755)
        self.environment = {**os.environ, "PILLARS_HOME": folder.name, "RUSTC_WRAPPER": str(wrapper)}

    def kernel(self) -> Kernel:
        """A kernel with a variable `kept`."""
        kernel = Kernel(self, self.environment)
        kernel.run("let kept = 7;")
        return kernel

    def test_the_build_keeps_no_build_of_the_main_library_waiting(self) -> None:
        kernel = self.kernel()
        (self.folder / "hold").touch()
        kernel.start(CELL)
        while not (self.folder / "held").exists():
            kernel.bar()
        # With an empty home, as `cargo test` has, the main library needs cargo.
        other = Kernel(self, {**os.environ, "PILLARS_HOME": str(self.folder / "other")})
        self.assertEqual(other.run("1 + 1"), "2")
        (self.folder / "hold").unlink()
        self.assertEqual(kernel.end(), "2")

    def test_a_full_disk_is_named_and_costs_no_variable(self) -> None:
        kernel = self.kernel()
        (self.folder / "full").touch()
        said = kernel.run(CELL)
        self.assertRegex(said, r"\ANotReady: the disk with /\S+ is full: free [^\n]+\Z")
        self.assertEqual(kernel.run("kept"), "7")
        self.assertEqual(list(self.folder.glob("polars/*")), [], "no part of a library is installed")

    def test_two_kernels_wait_for_one_build_and_an_interrupt_ends_only_one_wait(self) -> None:
        first, second = (self.kernel() for _ in range(2))
        (self.folder / "hold").touch()
        for kernel in (first, second):
            kernel.start(CELL)
            self.assertIn(LABEL, kernel.bar())
        # One of them builds and one waits, so both cases are interrupted.
        for kernel in (first, second):
            kernel.manager.interrupt_kernel()
            self.assertRegex(kernel.end(), r"\AInterrupted: [^\n]+\Z")
            self.assertEqual(kernel.run("kept"), "7")
            kernel.start(CELL)
            self.assertIn(LABEL, kernel.bar())
        (self.folder / "hold").unlink()
        self.assertEqual((first.end(), second.end()), ("2", "2"))
        self.assertEqual(len(list(self.folder.glob("polars/*"))), 1)
