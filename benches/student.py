"""The memory and processor time that one student needs: `python3 benches/student.py`.

Needs Linux, a kernel that `pillars install` has made known, and the packages of tests/requirements.txt.
"""

import json
import os
import pathlib
import subprocess
import sys
import threading
import time

import psutil
from jupyter_client.manager import start_new_kernel

NOTEBOOKS = pathlib.Path(__file__).resolve().parents[1] / "notebooks"
CHAPTERS = [
    "01-queueing",
    "04-placement",
    "07a-replicated-log",
    "09-control",
    "10-operations",
    "11b-learning-by-trying",
]
PORT = 8968


def family(pid: int) -> list[psutil.Process]:
    """A process and its descendants."""
    process = psutil.Process(pid)
    return [process, *process.children(recursive=True)]


def megabytes(pid: int) -> float:
    """The proportional set size of a process and its descendants."""
    total = 0
    for process in family(pid):
        try:
            total += process.memory_full_info().pss
        except psutil.Error:
            continue
    return total / 1e6


def run(chapter: str, seed: int) -> tuple[float, float, float]:
    """Runs a chapter with this seed. Returns the peak memory, the memory afterwards, and the processor time."""
    cells = json.loads((NOTEBOOKS / f"{chapter}.ipynb").read_text())["cells"]
    sources = ["".join(cell["source"]) for cell in cells if cell["cell_type"] == "code"]
    env = os.environ | {"RAYON_NUM_THREADS": "1"}
    manager, client = start_new_kernel(kernel_name="pillars", cwd=NOTEBOOKS, env=env)
    pid = getattr(manager.provisioner, "pid", 0)
    samples, done = [0.0], threading.Event()

    def sample() -> None:
        while not done.wait(0.05):
            samples.append(megabytes(pid))

    sampler = threading.Thread(target=sample)
    sampler.start()
    for source in sources:
        # With another seed a claim may fail by chance, which does not matter here.
        code = source.replace("SEED: u64 = 1917", f"SEED: u64 = {seed}")
        client.execute_interactive(code, timeout=600, output_hook=lambda _: None, stop_on_error=False)
    done.set()
    sampler.join()
    time.sleep(2)
    idle, seconds = megabytes(pid), sum(sum(process.cpu_times()[:4]) for process in family(pid))
    client.stop_channels()
    manager.shutdown_kernel()
    return max(samples), idle, seconds


def jupyterlab() -> float:
    """The memory of a JupyterLab server without kernels."""
    command = [sys.executable, "-m", "jupyterlab", "--no-browser", "--allow-root", "--ip=127.0.0.1", f"--port={PORT}"]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as lab:
        time.sleep(10)
        used = megabytes(lab.pid)
        lab.terminate()
    return used


def main() -> None:
    print(f"JupyterLab: {jupyterlab():.0f} MB")
    seed = time.time_ns() % 1_000_000_000
    for what, chapters in (("new cells", CHAPTERS), ("unchanged cells", CHAPTERS[:1])):
        for chapter in chapters:
            peak, idle, seconds = run(chapter, seed)
            print(f"{chapter}, {what}: up to {peak:.0f} MB, {idle:.0f} MB when idle, {seconds:.0f} s of processor time")


if __name__ == "__main__":
    main()
