"""`SOAK="2000 50 20"` gives the numbers of cells, interrupts and crashes for a long one."""

import os
import sys
from pathlib import Path

import pytest
from programs import ROOT, passes


@pytest.mark.full(part="kernel")
def test_a_soak_of_cells_interrupts_and_crashes_loses_nothing_that_is_not_reported():
    size = os.environ.get("SOAK", "150 6 4").split()
    print(passes(sys.executable, Path(__file__).with_name("soak.py"), *size, PYTHONPATH=ROOT / "tests/clients/support"))
