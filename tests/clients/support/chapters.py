"""The chapters, as the parameter `chapter` of a test."""

import functools
import os

import pytest
from programs import ROOT, passes

CHAPTERS = sorted(ROOT.glob("notebooks/*.ipynb"))

# A change to one of these can change the outputs of any chapter.
COMMON = ("src/library/", "src/shared/", "notebooks/shared/", "notebooks/data/", "Cargo.lock", "rust-toolchain.toml")

# Polars alone would take longer to compile than all the other chapters take to run.
WITH_POLARS = "12b"


def each_chapter(*sample):
    """Runs a test for each chapter: for those with these numbers on every change, and for the others in .ci/full."""
    in_full = pytest.mark.full(part="chapters")
    chapters = [pytest.param(it, id=it.stem, marks=() if number(it) in sample else in_full) for it in CHAPTERS]
    return pytest.mark.parametrize("chapter", chapters)


def number(chapter):
    return chapter.name.partition("-")[0]


def affected_by(files):
    """The numbers of the chapters whose check a change to these files can fail."""
    if any(file.startswith(COMMON) and not file.endswith(".md") for file in files):
        chapters = CHAPTERS
    else:
        own = "notebooks/{}.ipynb", "notebooks/slides/{}.md"
        chapters = [it for it in CHAPTERS if any(file.format(it.stem) in files for file in own)]
    return [number(it) for it in chapters if number(it) != WITH_POLARS]


@functools.cache
def changed():
    """The chapters that the changes since the commit PILLARS_BASE affect, or none without that variable."""
    base = os.environ.get("PILLARS_BASE")
    return affected_by(passes("git", "diff", "--name-only", base, "--", cwd=ROOT).splitlines()) if base else []
