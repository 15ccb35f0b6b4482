"""Limits a cell's processor time, so that a busy machine costs no points. All assignments use it."""

import asyncio
from contextlib import suppress
from typing import Any

import psutil
from nbformat import NotebookNode
from nbformat.v4 import new_output
from nbgrader.preprocessors import Execute

# A cell may take so many times its limit by the clock, which ends one that waits for ever.
CLOCK_FACTOR = 10
TIMEOUT = "CellTimeoutError"


def errors_of(cell: NotebookNode) -> dict[str, str]:
    return {it.ename: it.evalue for it in cell.get("outputs", []) if it.output_type == "error"}


def processor_seconds(pid: int) -> float:
    """Those of a process and of all that it has started."""
    seconds = 0.0
    with suppress(psutil.Error):
        root = psutil.Process(pid)
        # Parents come first, so a child that ends meanwhile is not counted twice.
        for process in [root, *root.children(recursive=True)]:
            with suppress(psutil.Error):
                seconds += sum(process.cpu_times()[:4])
    return seconds


class ProcessorLimit(Execute):
    """Extends the executor of the course's configuration, which sets each cell's `timeout` and builds the walls."""

    def timeout_func(self, cell: NotebookNode) -> int:
        return CLOCK_FACTOR * int(self.timeout or 0)

    def on_cell_execute(self, **event: Any) -> None:
        self.is_exhausted = False
        self.watcher = asyncio.ensure_future(self.watch())

    async def watch(self) -> None:
        if (self.timeout or 0) <= 0:
            return
        pid = self.km.provisioner.pid
        limit = processor_seconds(pid) + self.timeout
        while processor_seconds(pid) < limit:
            await asyncio.sleep(0.5)
        self.is_exhausted = True
        await self.km.interrupt_kernel()

    def on_cell_executed(self, **event: Any) -> None:
        self.watcher.cancel()
        super().on_cell_executed(**event)
        if self.is_exhausted and errors_of(event["cell"]):
            why = f"timeout after {self.timeout} seconds of processor time"
            event["cell"].outputs.append(new_output("error", ename=TIMEOUT, evalue=why, traceback=[why]))

    def preprocess_cell(self, cell: NotebookNode, resources: Any, index: int) -> Any:
        try:
            return super().preprocess_cell(cell, resources, index)
        finally:
            # If the kernel has died, its watcher must not go on into the next notebook.
            if hasattr(self, "watcher"):
                self.watcher.cancel()
