"""Each Python test has one marker: the part of .ci/jobs/table.py that runs it, or `cargo` if `cargo test` does."""

import os

import pytest
from job import ROOT, SKIPPED
from table import PARTS

MARKERS = ["cargo", *PARTS]

# The kernel that `cargo test` and the checks install.
SETTINGS = {
    "JUPYTER_DATA_DIR": ROOT / "target/tmp/prefix/share/jupyter",
    "PILLARS_HOME": ROOT / "target/tmp/pillars-home",
    "PILLARS_PROGRAM": ROOT / "target/debug/pillars",
    "PILLARS_HISTORY": 0,
    "PILLARS_QUICK": 1,
}


def pytest_addoption(parser):
    parser.addoption("--chapter", default="*", help="the chapters to test, such as 06-cap or '06*'")


def pytest_configure(config):
    for marker in MARKERS:
        config.addinivalue_line("markers", marker)
    for name, value in SETTINGS.items():
        os.environ.setdefault(name, str(value))


def pytest_generate_tests(metafunc):
    if "chapter" in metafunc.fixturenames:
        pattern = f"notebooks/{metafunc.config.getoption('chapter')}.ipynb"
        chapters = sorted(ROOT.glob(pattern))
        assert chapters, f"there is no {pattern}"
        metafunc.parametrize("chapter", chapters, ids=lambda it: it.stem)


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items):
    for item in items:
        if item.path.parent.name == "release":
            item.add_marker("wheels")
        if len({it.name for it in item.iter_markers()} & set(MARKERS)) != 1:
            raise pytest.UsageError(f"{item.nodeid} needs exactly one of these markers: {', '.join(MARKERS)}")


def pytest_sessionfinish(session):
    """If every test was skipped, nothing has passed."""
    results = session.config.pluginmanager.get_plugin("terminalreporter").stats
    if session.exitstatus == 0 and "skipped" in results and "passed" not in results:
        session.exitstatus = SKIPPED
