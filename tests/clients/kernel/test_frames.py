"""The notebook uses polars as if it were part of the library for all cells."""

import shutil
from pathlib import Path

import nbformat
import pytest
from programs import pillars


@pytest.mark.full(part="library")
def test_an_old_notebook_shows_the_same_frames(tmp_path):
    kept = shutil.copy(Path(__file__).with_name("frames.ipynb"), tmp_path)
    pillars("run", kept, "--output-dir", tmp_path / "out")
    assert nbformat.read(tmp_path / "out/frames.ipynb", 4).cells == nbformat.read(kept, 4).cells
