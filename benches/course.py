"""How long a lecturer waits for a published page, and for the check of ten unchanged notebooks, beside nbconvert alone.

    python3 benches/course.py [uv] [pip]

Each side starts with an empty home folder, and packages are downloaded while the clock runs. For the first page, the
peer installs nbconvert and matplotlib, and converts a Python notebook with a chart. For the check, the peer executes
the same ten notebooks with one call of nbconvert. It needs the wheels that wheel/complete.py has built, and uv on PATH.
"""

import json
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
PYTHON = os.path.realpath(sys.executable)

# With the first notebook, these are ten.
CHAPTERS = "0 1 2 3 4 5 6 7 8"

INSTALL = {
    "uv": "uv venv --python $PYTHON env && uv pip install --python env",
    "pip": "$PYTHON -m venv env && env/bin/pip install",
}
FIRST_PAGE = "wheels/*.whl && env/bin/pillars new course && $PYTHON course/publish.py"
PEERS_PAGE = "nbconvert ipykernel matplotlib && env/bin/jupyter nbconvert --execute --to html chart.ipynb"
CHECK = "$PYTHON course/publish.py"
PEERS_CHECK = (
    "JUPYTER_PATH=$PWD/env/share/jupyter .local/share/pillars/python/*/bin/python3 "
    "-m nbconvert --execute --to html --output-dir . course/notebooks/*.ipynb"
)


def new_home(folder: Path) -> Path:
    folder.mkdir()
    (folder / "wheels").symlink_to(ROOT / "target/wheels")
    source = "import matplotlib.pyplot as plt\nplt.plot([0, 1], [1, 2]);"
    cell: object = {"cell_type": "code", "source": source, "metadata": {}, "outputs": [], "execution_count": None}
    notebook = {"cells": [cell], "metadata": {}, "nbformat": 4, "nbformat_minor": 4}
    (folder / "chart.ipynb").write_text(json.dumps(notebook))
    return folder


def seconds(command: str, home: Path, way: str) -> float:
    folders = [folder for folder in os.get_exec_path() if way == "uv" or not Path(folder, "uv").exists()]
    env = {name: text for name, text in os.environ.items() if not name.startswith(("PILLARS_", "JUPYTER_", "XDG_"))}
    env |= {"HOME": str(home), "PATH": os.pathsep.join(folders), "PYTHON": PYTHON}
    begun = time.monotonic()
    ran = subprocess.run(command, shell=True, cwd=home, env=env, capture_output=True, text=True, check=False)
    if ran.returncode != 0:
        sys.exit(f"{command} has failed:\n{ran.stdout}{ran.stderr}")
    return time.monotonic() - begun


def report(what: str, ours: float, peers: float) -> None:
    print(f"{what}: {ours:.0f} s, peer {peers:.0f} s, peer/pillars {peers / ours:.2f}", flush=True)


def main() -> None:
    ways = sys.argv[1:] or [*INSTALL]
    if not set(ways) <= set(INSTALL):
        sys.exit(f"name some of these, or none for all: {', '.join(INSTALL)}")
    with tempfile.TemporaryDirectory(prefix="pillars-course-") as folder:
        for way in ways:
            ours, peers = (new_home(Path(folder, f"{way}-{side}")) for side in ("pillars", "peer"))
            first = seconds(f"{INSTALL[way]} {FIRST_PAGE}", ours, way)
            report(f"first page with {way}", first, seconds(f"{INSTALL[way]} {PEERS_PAGE}", peers, way))
        # The first run fills the cache.
        seconds(f"env/bin/pillars new course {CHAPTERS} && {CHECK}", ours, way)
        report("ten unchanged notebooks", seconds(CHECK, ours, way), seconds(PEERS_CHECK, ours, way))


if __name__ == "__main__":
    main()
