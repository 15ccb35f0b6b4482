"""What a submission gets apart from files: the environment variables that the kernel needs, and no network.

An assignment that needs more says so in the course's needs.txt, on a line such as `queues: network, https_proxy`.
"""

import re
import sys
from pathlib import Path

from nbformat import NotebookNode

FILE = "needs.txt"
NETWORK = "network"
# The kernel and its compiler read these. Any other variable may hold a token.
VARIABLES = (
    *("PATH", "HOME", "LANG", "LC_ALL", "TZ", "LD_LIBRARY_PATH", "XDG_DATA_HOME"),
    *("JPY_PARENT_PID", "NBGRADER_EXECUTION"),
    *("CARGO_HOME", "RUSTUP_HOME", "RUSTC", "RUSTC_WRAPPER", "RAYON_NUM_THREADS"),
    *("PILLARS_HOME", "PILLARS_SHARED", "PILLARS_SOURCE", "PILLARS_ANY_RUST", "PILLARS_QUICK"),
    *("PILLARS_MEMORY_MB", "PILLARS_CACHE_MB", "PILLARS_OUTPUT_MB"),
)
# What `:dep` and the standard library say when there is no network.
OFFLINE = re.compile("cannot reach the crate registry|Network is unreachable|failed to lookup address information")


def needs_of(course: Path, assignment: str) -> set[str]:
    file, needs = course / FILE, set[str]()
    lines = file.read_text(encoding="utf-8-sig", errors="replace").splitlines() if file.exists() else []
    for number, line in enumerate(lines, 1):
        name, _, words = line.rpartition(":")
        if line.strip() and not (name.strip() and re.fullmatch(r"[\w\s,]*", words)):
            sys.exit(
                f"Nothing is graded: line {number} of {file} must name an assignment and what it needs, "
                "as in `queues: network, https_proxy`."
            )
        if name.strip() == assignment:
            needs.update(re.findall(r"\w+", words))
    return needs


def refuse_if_offline(cell: NotebookNode, assignment: str) -> None:
    """The answer may be right, so it must not get 0 points. After an error, nbgrader names the submission and goes on."""
    errors = (it for it in cell.get("outputs", []) if it.output_type == "error")
    if any(OFFLINE.search(it.evalue) for it in errors):
        raise RuntimeError(
            f"this submission is not graded, because it needs the network; to allow that, add the line "
            f"`{assignment}: {NETWORK}` to the course's {FILE}"
        )
