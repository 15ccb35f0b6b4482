"""One chapter tells whether nbconvert gets on with the kernel. The part `exercises` executes them all."""

import sys

import pytest
from front_end import NOTEBOOKS
from pages import assert_that_the_page_has_the_figures
from programs import passes


@pytest.mark.run
def test_nbconvert_executes_a_chapter(tmp_path):
    chapter = NOTEBOOKS / "01-queueing.ipynb"
    passes(sys.executable, "-m", "nbconvert", "--execute", "--to=notebook", "--output-dir", tmp_path, chapter)
    assert_that_the_page_has_the_figures(tmp_path / chapter.name)
