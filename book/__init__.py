"""The course as a static web site, made by Sphinx and MyST-NB. build.py is the command."""

import sys
from pathlib import Path

# A checkout, or the sources that a wheel installs. There the package pillars_kernel is installed too.
ROOT = Path(__file__).resolve().parents[1]
IS_CHECKOUT = (ROOT / "wheel").is_dir()
if IS_CHECKOUT:
    sys.path.insert(1, str(ROOT / "src/python"))


class BookError(Exception):
    """Why there is no book, in one sentence for the user."""
