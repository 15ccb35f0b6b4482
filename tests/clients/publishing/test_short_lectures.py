"""Our three short lectures, and the one with which the guide begins, as a lecturer and a reader use them."""

import re
import sys

import nbformat
import pytest
from programs import ROOT, passes, pillars

SHORT = ROOT / "notebooks/short"
NAMES = ["queues", "quorums", "cap"]


def test_the_saved_notebooks_are_what_the_texts_give():
    said = pillars("check", *(SHORT / f"{name}.md" for name in NAMES))
    assert said.count(".ipynb: unchanged") == len(NAMES) and "was edited" not in said


@pytest.mark.full(part="chapters")
@pytest.mark.parametrize("name", NAMES)
def test_a_lecture_runs_under_nbconvert_and_with_other_seeds(name, tmp_path):
    options = ["--execute", "--to=notebook", f"--output-dir={tmp_path}"]
    passes(sys.executable, "-m", "nbconvert", *options, SHORT / f"{name}.ipynb")
    pillars("check", SHORT / f"{name}.md", "--executed", tmp_path)
    pillars("check", SHORT / f"{name}.md", "--edits")
    assert "with 10 other seeds" in pillars("check", SHORT / f"{name}.md", "--seeds", "10")


@pytest.mark.full(part="publishing")
def test_the_guides_example_becomes_a_page_a_deck_and_a_copy(tmp_path):
    guide = (ROOT / "docs/lectures.md").read_text()
    example = re.search(r"(?s)````markdown\n(.*?)````\n\n(.*?)\n\n", guide)
    (tmp_path / "wait.md").write_text(example[1])
    for command in example[2].splitlines():
        pillars(*command.split()[1:], cwd=tmp_path)

    page, deck = ((tmp_path / f"site/notebooks/wait{it}.html").read_text() for it in ("", ".slides"))
    assert all(it in page for it in ("book-questions", "book-break", "Figure 1.", "Harchol-Balter"))
    assert "grows by an eighth" in deck
    copy = nbformat.read(tmp_path / "site/notebooks/wait.ipynb", 4)
    assert "let load = 0.5;" in str(copy) and not any("load = 0.75" in it for it in (str(copy), page, deck))
