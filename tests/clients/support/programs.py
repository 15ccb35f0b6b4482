"""Other programs, and the files that they give to tests."""

import json
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

ROOT = Path(__file__).parents[3]


def passes(*command, cwd=None, **variables):
    ran = subprocess.run(command, cwd=cwd, env=os.environ | variables, capture_output=True, text=True, check=False)
    assert ran.returncode == 0, ran.stdout + ran.stderr
    return ran.stdout + ran.stderr


def pillars(*arguments, **options):
    return passes(os.environ["PILLARS_PROGRAM"], *arguments, **options)


def files_of(commit, folder):
    """Unpacks an earlier version from git's history."""
    passes("git", "archive", commit, "--output", folder / "all.tar", cwd=ROOT)
    shutil.unpack_archive(folder / "all.tar", folder / commit)
    return folder / commit


def with_node_modules(folder):
    """Fills a folder with tests/clients/services and with what that needs from npm."""
    shutil.copytree(ROOT / "tests/clients/services", folder, dirs_exist_ok=True)
    passes("npm", "ci", "--no-audit", "--no-fund", "--prefer-offline", cwd=folder)
    return Path(folder)


def without_pngs(outputs):
    """A saved PNG may lack the palette of a new one. `pillars check` compares their pixels."""
    return [{**it, "data": {**it.data, "image/png": ""}} if "image/png" in it.get("data", {}) else it for it in outputs]


def rendition(**request):
    """What the program gives to the exporters and to the book."""
    command, given = [os.environ["PILLARS_PROGRAM"], "rendition"], json.dumps(request, default=str)
    ran = subprocess.run(command, input=given, capture_output=True, text=True, check=False)
    assert ran.returncode == 0, ran.stderr
    return json.loads(ran.stdout)


def pack(course, archive):
    """Writes course.zip, as the book does."""
    with tempfile.TemporaryDirectory() as folder:
        notebooks = sorted(course.glob("notebooks/**/*.ipynb"))
        rendition(form="site", paths=notebooks, folder=folder, archive_of=course.resolve(), archive=archive)
