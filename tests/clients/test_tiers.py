"""Every test has a script that runs it, and every invariant has a test that runs for each change."""

import re
import sys

import pytest
from chapters import affected_by
from programs import ROOT, passes

PARTS = re.findall(r"PARTS=\((.*)\)", (ROOT / ".ci/full").read_text())[0].split()


def text_of(*patterns):
    return "".join(file.read_text("utf-8") for pattern in patterns for file in ROOT.glob(pattern))


def test_the_tests_name_exactly_the_parts_that_the_workflows_run():
    in_rust = re.findall(r"(?m)^ *#\[tier::full\((.*)\)\]", text_of("src/**/*.rs", "tests/**/*.rs"))
    in_python = re.findall(r"pytest\.mark\.full\b(?:\(part=\"(\w+)\"\))?", text_of("tests/clients/*/*.py"))
    assert set(in_rust) == set(in_python) == set(PARTS)

    workflows = text_of(".github/workflows/*.yml")
    nightly = re.findall(r"part: \[(.*)\]", workflows)[0].split(", ")
    assert {*nightly, *re.findall(r"run: \.ci/full (\w+)", workflows)} == set(PARTS)


def test_each_file_of_an_invariant_has_a_test_that_runs_for_every_change():
    table = (ROOT / "ARCHITECTURE.md").read_text("utf-8").partition("## Invariants")[2]
    named = sorted(set(re.findall(r"`((?:tests|src)/[^`]*(?:\.rs|\.py|/))`", table)))
    in_python = [it for it in named if it.endswith(".py")]
    collected = passes(sys.executable, "-m", "pytest", "--collect-only", "-q", "-m", "not full", *in_python, cwd=ROOT)
    assert len(in_python) > 5 and [it for it in in_python if it.removeprefix("tests/") not in collected] == []

    for path in set(named) - set(in_python):
        code = text_of(f"{path}**/*.rs" if path.endswith("/") else path)
        assert "#[test]" in code or "#[tier::run]" in code, path


@pytest.mark.parametrize(
    ("file", "chapters"),
    [("notebooks/04-placement.ipynb", ["04"]), ("notebooks/slides/06-cap.md", ["06"]), ("src/library/README.md", [])],
)
def test_a_change_affects_its_own_chapter(file, chapters):
    assert affected_by([file]) == chapters


def test_a_change_to_the_library_affects_every_chapter_that_needs_no_polars():
    assert len(affected_by(["src/library/core/lib.rs"])) == len(list(ROOT.glob("notebooks/*.ipynb"))) - 1
