"""Copies of the chapters and of courses, as their users change them."""

import contextlib
import json
import os
import subprocess
from pathlib import Path


def update(*arguments, status=0, **variables):
    """Runs `pillars update`, and returns what it has said."""
    command = [os.environ["PILLARS_PROGRAM"], "update", *arguments]
    # Nothing is signed in the name of whoever runs the tests.
    variables = os.environ | {"JUPYTER_DATA_DIR": str(Path(arguments[0]).parent / ".jupyter")} | variables
    ran = subprocess.run(command, env=variables, capture_output=True, text=True, check=False)
    assert ran.returncode == status, ran.stdout + ran.stderr
    return ran.stdout + ran.stderr


def contents(folder: Path) -> dict[str, bytes]:
    """All files but the backups."""
    files = {str(file.relative_to(folder)): file for file in folder.rglob("*") if file.is_file()}
    return {
        name: file.read_bytes() for name, file in files.items() if not name.startswith((".pillars-updates", ".git/"))
    }


def texts(notebook: Path) -> dict[str, str]:
    return {cell["id"]: "".join(cell["source"]) for cell in json.loads(notebook.read_text("utf-8-sig"))["cells"]}


@contextlib.contextmanager
def editing(notebook: Path):
    """Yields the cells, each with its source as one string, and saves them as another editor would."""
    content = json.loads(notebook.read_text("utf-8-sig"))
    for cell in content["cells"]:
        cell["source"] = "".join(cell["source"])
    yield content["cells"]
    notebook.write_text(json.dumps(content, indent=2), "utf-8")


def append(notebook: Path, name: str, text: str) -> None:
    with editing(notebook) as cells:
        next(cell for cell in cells if cell["id"] == name)["source"] += text


def prose(name: str, source: str) -> dict:
    return {"cell_type": "markdown", "id": name, "metadata": {}, "source": source}
