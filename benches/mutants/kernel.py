"""A kernel whose cells are limited in processor time, so that a busy machine does not make them seem to hang."""

import os
import queue
import time
from dataclasses import dataclass
from pathlib import Path

import psutil
from jupyter_client.manager import start_new_kernel

# A cell that waits instead of computing is given up after so many times its limit, by the clock.
PATIENCE = 10
HANG = "Hang"


@dataclass(frozen=True)
class Failure:
    # The kernel's name of the error, or HANG.
    name: str
    message: str


class Kernel:
    def __init__(self, folder: Path) -> None:
        env = os.environ | {"PILLARS_HISTORY": "0"}
        self.manager, self.client = start_new_kernel(kernel_name="pillars", cwd=folder, env=env, startup_timeout=120)
        self.process = psutil.Process(getattr(self.manager.provisioner, "pid", 0))

    def seconds(self) -> float:
        """The processor time of the kernel and its descendants, including those that have ended."""
        total = 0.0
        for process in [self.process, *self.process.children(recursive=True)]:
            try:
                total += sum(process.cpu_times()[:4])
            except psutil.NoSuchProcess:
                continue
        return total

    def run(self, code: str, limit: float) -> Failure | None:
        """Runs a cell for at most `limit` seconds of processor time. After a hang the kernel must be closed."""
        last_second, deadline = self.seconds() + limit, time.monotonic() + PATIENCE * limit
        self.client.execute(code, stop_on_error=False)
        while True:
            try:
                reply = self.client.get_shell_msg(timeout=0.5)["content"]
                break
            except queue.Empty:
                if not self.manager.is_alive():
                    return Failure("KernelError", "the kernel has died")
                if self.seconds() > last_second or time.monotonic() > deadline:
                    return Failure(HANG, f"no result within the limit of {limit:.0f} s")
        # Nobody reads the outputs.
        while self.client.iopub_channel.msg_ready():
            self.client.get_iopub_msg()
        return None if reply["status"] == "ok" else Failure(reply["ename"], reply["evalue"])

    def close(self) -> None:
        """Interrupts the cell that runs, and ends the kernel."""
        self.client.stop_channels()
        self.manager.shutdown_kernel()
