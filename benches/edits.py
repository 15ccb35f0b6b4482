"""The time from an edit to the next result: `python3 benches/edits.py [PATTERN ...]`.

Needs a kernel that `pillars install` has made known, and jupyter_client. Patterns such as `05a-*` or `lab*` select
rows. The row of evcxr needs evcxr_jupyter on PATH (`cargo install evcxr_jupyter --version 0.22.0 --locked`).

The first table covers the core chapters. Each is run to its end, as a reader would have run it. Then each of its constants
and each of its `algorithm` cells is changed in turn. The time is that which the kernel needs to compile the cell and all
definitions that depend on it. A row has the median and the worst time of a chapter, and the worst also as a multiple of
the time of bare `rustc` on an empty library.

The second table has the whole time from an edit to the next result, for the project, the labs and two peers. A dash means
that there is no struct, or that a new field would need edits in other cells.

Each row starts with an empty cache. The edits keep the program's meaning, so all versions compute the same.
"""

import fnmatch
import json
import os
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import Any

from actors import SYNOD
from jupyter_client.kernelspec import get_kernel_spec
from jupyter_client.manager import start_new_kernel

ROOT = Path(__file__).resolve().parent.parent
COLUMNS = ["first run", "body", "way back", "comment", "new field"]

CONSTANT = re.compile(r"^const (\w+): (?:[ui]\d+|usize|f64|bool) = ([^;]+);", re.MULTILINE)
COMPILED = re.compile(r"compiled in ([\d.]+)(s|ms|µs)")
UNITS = {"s": 1, "ms": 1e-3, "µs": 1e-6}

# Runs a version of the code up to its result, and returns whether that has succeeded.
Run = Callable[[str], bool]
Cell = dict[str, Any]


def with_line(code: str, line: str) -> str:
    """Adds a line to the handler of messages, or else to the first function."""
    handler = re.search(r"fn (on_message|on_msg|receive)\b[^{]*\{", code)
    function = handler or re.search(r"fn \w+[^{]*\{", code)
    at = function.end() if function else 0
    return f"{code[:at]}\n{line}\n{code[at:]}"


def with_field(code: str) -> str | None:
    """Adds a field to the last struct, and to the literals of that struct."""
    names = re.findall(r"struct (\w+) \{", code)
    if not names:
        return None
    code = re.sub(rf"(?<!struct )(?<!impl )(?<!for )(?<!-> )\b{names[-1]} \{{", r"\g<0> spare: 0,", code)
    return code.replace(f"struct {names[-1]} {{", f"struct {names[-1]} {{ spare: u8,")


def is_chosen(row: str) -> bool:
    return any(fnmatch.fnmatch(row, pattern) for pattern in sys.argv[1:] or ["*"])


def timed(run: Run, code: str | None) -> str:
    begin = time.perf_counter()
    return f"{time.perf_counter() - begin:.2f}" if code and run(code) else "-"


def show(row: str, columns: list[str]) -> None:
    print(f"{row:45}" + "".join(f"{column:>11}" for column in columns), flush=True)


def measure(row: str, run: Run, code: str) -> None:
    body, comment = with_line(code, "std::hint::black_box(1);"), with_line(code, "// a comment")
    times = [timed(run, version) for version in (code, body, code, comment, with_field(code))]
    assert "-" not in times[:-1], f"{row} has failed: {times}"
    show(row, times)


@contextmanager
def kernel(name: str, folder: Path, listen: Callable[[Cell], None] = lambda _: None) -> Iterator[Run]:
    with tempfile.TemporaryDirectory() as cache:
        env = os.environ | {"XDG_CACHE_HOME": cache}
        manager, client = start_new_kernel(kernel_name=name, cwd=folder, env=env, startup_timeout=120)

        def run(code: str) -> bool:
            reply = client.execute_interactive(code, timeout=600, output_hook=listen, stop_on_error=False)
            return bool(reply["content"]["status"] == "ok")

        try:
            # An empty cache also lacks the index for completion.
            client.complete("Queue::", reply=True, timeout=120)
            run("1 + 1")
            yield run
        finally:
            client.stop_channels()
            manager.shutdown_kernel()


def followed_by(run: Run, later: list[str], code: str) -> bool:
    return all(run(cell) for cell in [code, *later])


def code_cells(path: Path) -> list[Cell]:
    cells = json.loads(path.read_text())["cells"]
    return [cell | {"source": "".join(cell["source"])} for cell in cells if cell["cell_type"] == "code"]


def bare_rustc() -> float:
    sysroot = subprocess.check_output(["rustc", "--print", "sysroot"], text=True).strip()
    times = []
    with tempfile.TemporaryDirectory() as folder:
        for _ in range(9):
            begin = time.perf_counter()
            subprocess.run([f"{sysroot}/bin/rustc", "--crate-type=cdylib", "-"], input=b"", cwd=folder, check=True)
            times.append(time.perf_counter() - begin)
    return statistics.median(times)


def edits(cell: Cell) -> Iterator[tuple[str, str]]:
    """The edited versions of a cell, each with a name."""
    code = cell["source"]
    for found in CONSTANT.finditer(code):
        yield found[1], f"{code[: found.start(2)]}({found[2]}){code[found.end(2) :]}"
    if "algorithm" in cell["metadata"].get("tags", []):
        yield cell["id"], with_line(code, "std::hint::black_box(1);")


def chapter(path: Path, bare: float) -> None:
    cells, compiling = code_cells(path), list[float]()

    def listen(message: Cell) -> None:
        reports = COMPILED.findall(message["content"].get("text", ""))
        compiling.extend(float(number) * UNITS[unit] for number, unit in reports)

    times = {}
    with kernel("pillars", path.parent, listen) as run:
        for code in [*(cell["source"] for cell in cells), ":timing"]:
            run(code)
        for cell in cells:
            for name, code in edits(cell):
                compiling.clear()
                assert run(code), name
                times[name] = sum(compiling)

    if not times:
        return
    worst, median = max(times, key=times.__getitem__), statistics.median(times.values())
    figures = [f"{median:.2f}", f"{times[worst]:.2f}", f"{times[worst] / bare:.0f}"]
    show(path.stem, [str(len(times)), *figures, f" {worst}"])


def project(row: str) -> None:
    """The server's state and the first exercise of step 3, up to the diagram of a run."""
    path = ROOT / "notebooks/store/solved/3-log.ipynb"
    cells = {cell["id"]: cell["source"] for cell in code_cells(path)}
    with kernel("pillars", path.parent) as run:
        for name in list(cells)[: list(cells).index("calm")]:
            assert run(cells[name]), name
        measure(row, partial(followed_by, run, [cells["calm"]]), f"{cells['memory']}\n{cells['answer-1']}")


def saved_and_run(file: Path, command: list[str], code: str) -> bool:
    file.write_text(code)
    env = os.environ | {"XDG_CACHE_HOME": str(file.parent / "cache")}
    return subprocess.run(command, cwd=file.parent, env=env, capture_output=True, check=False).returncode == 0


def lab(solution: str, edited: str, row: str) -> None:
    with tempfile.TemporaryDirectory() as folder:
        shutil.copytree(ROOT / "tests/labs/solutions", folder, dirs_exist_ok=True)
        file, judge = Path(folder, edited), [get_kernel_spec("pillars").argv[0], "judge", solution]
        code = file.read_text()
        measure(f"{row}, stage 1", partial(saved_and_run, file, [*judge, "--stage", "1"]), code)
        whole, body = partial(saved_and_run, file, judge), with_line(code, "std::hint::black_box(2);")
        show(f"{row}, all stages", ["", timed(whole, body), timed(whole, body)])


def in_kernel(name: str, code: str, result: str, row: str) -> None:
    with kernel(name, ROOT) as run:
        measure(row, partial(followed_by, run, [result]), code)


def stateright(profile: str, row: str) -> None:
    """The Paxos of benches/actors.py under `cargo run`, in a package whose dependencies are compiled."""
    package = ROOT / "target/tmp/edits_peer"
    (package / "src").mkdir(parents=True, exist_ok=True)
    manifest = '[package]\nname = "synod"\nedition = "2024"\n[workspace]\n[dependencies]\nstateright = "=0.31.0"\n'
    (package / "Cargo.toml").write_text(manifest)
    run = partial(saved_and_run, package / "src/main.rs", ["cargo", "run", "--profile", profile])
    assert run("fn main() {}")
    code = (ROOT / "benches/cluster_peer/src/synod.rs").read_text()
    measure(row, run, code + "fn main() { assert_eq!(search(3, false, 1), 30_976); }")


def main() -> None:
    if "PILLARS_HOME" in os.environ:
        sys.exit("PILLARS_HOME fixes the place of the cache, but this benchmark needs empty ones; unset it")
    bare = bare_rustc()
    show(f"seconds of compiling; bare rustc: {bare:.3f}", ["edits", "median", "worst", "× rustc", "of"])
    for path in sorted((ROOT / "notebooks").glob("*.ipynb")):
        if is_chosen(path.stem) and "**Elective:**" not in path.read_text():
            chapter(path, bare)

    show("\nseconds", COLUMNS)
    search = "assert!(synod(3, false).search().crashes(0).run().holds());"
    marzullo = next(cell for cell in code_cells(ROOT / "notebooks/08-time.ipynb") if cell["id"] == "marzullo")
    plain = (marzullo["source"], "intersect(&[(10.0, 2.0), (12.0, 1.0), (11.0, 1.0)], 1)")
    rows: dict[str, Callable[[str], None]] = {
        "project, step 3": project,
        "lab 1": partial(lab, "key_value.rs", "key_value.rs"),
        "lab 3": partial(lab, "replicated_log.rs", "raft.rs"),
        "Paxos, Pillars": partial(in_kernel, "pillars", SYNOD.split("fn combinations")[0], search),
        "Paxos, stateright, debug": partial(stateright, "dev"),
        "Paxos, stateright, release": partial(stateright, "release"),
        "Marzullo, Pillars": partial(in_kernel, "pillars", *plain),
    }
    if shutil.which("evcxr_jupyter"):
        spec = ROOT / "target/tmp/edits_peer/kernels/evcxr/kernel.json"
        spec.parent.mkdir(parents=True, exist_ok=True)
        argv = ["evcxr_jupyter", "--control_file", "{connection_file}"]
        spec.write_text(json.dumps({"argv": argv, "display_name": "evcxr", "language": "rust"}))
        os.environ["JUPYTER_PATH"] = str(spec.parents[2])
        rows["Marzullo, evcxr"] = partial(in_kernel, "evcxr", *plain)
    for row, measured in rows.items():
        if is_chosen(row):
            measured(row)


if __name__ == "__main__":
    main()
