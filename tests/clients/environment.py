"""`python3 environment.py FOLDER` makes the Python environment of the clients, unless it has the required versions.

With PILLARS_TEST_UNPINNED, Jupyter's own packages have their latest versions."""

import os
import subprocess
import sys
from pathlib import Path

REQUIREMENTS = Path(__file__).resolve().parents[1] / "requirements.txt"
JUPYTER = [
    "jupyter_client",
    "jupyter_server",
    "jupyterlab",
    "jupyterlab-widgets",
    "nbclient",
    "nbconvert",
    "nbformat",
    "notebook",
]

folder, unpinned = Path(sys.argv[1]), JUPYTER if os.environ.get("PILLARS_TEST_UNPINNED") else []
stamp, wanted = folder / "requirements.txt", REQUIREMENTS.read_text() + "\n".join(unpinned)
if not stamp.is_file() or stamp.read_text() != wanted:
    subprocess.run([sys.executable, "-m", "venv", "--clear", folder], check=True)
    install = [folder / "bin/python", "-m", "pip", "install", "--quiet", "--no-compile"]
    subprocess.run([*install, "--no-deps", "--requirement", REQUIREMENTS], check=True)
    if unpinned:
        subprocess.run([*install, "--upgrade", *unpinned], check=True)
    stamp.write_text(wanted)
