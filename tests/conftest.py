"""A test without a marker runs for every change. One with `pytest.mark.full(part=…)` runs in that part of .ci/full."""

import os
import sys

import prepare
import pytest

PREPARED = "PILLARS_TEST_PREPARED"

# The kernel that tests/prepare.py installs.
SETTINGS = {
    "JUPYTER_DATA_DIR": prepare.SCRATCH / "prefix/share/jupyter",
    "PILLARS_HOME": prepare.SCRATCH / "pillars-home",
    "PILLARS_PROGRAM": prepare.PROGRAM,
    "PILLARS_HISTORY": 0,
    "PILLARS_QUICK": 1,
}


def pytest_sessionstart(session):
    for name, value in SETTINGS.items():
        os.environ.setdefault(name, str(value))
    # Python's images set this. Each of the many programs that the tests start would then compile its modules anew.
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
    sys.dont_write_bytecode = False

    # The workers of xdist inherit the variable.
    if PREPARED not in os.environ and not session.config.option.collectonly:
        prepare.build_and_install_kernel()
        os.environ[PREPARED] = "1"


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items):
    """Tests that share a class or a module also share its set-up, so they go to one worker. Chapters share nothing."""
    for item in items:
        if "chapter" not in item.fixturenames:
            item.add_marker(pytest.mark.xdist_group(item.parent.nodeid.replace("::", ".")))
