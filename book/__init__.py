"""The course as a static web site, made by Sphinx and MyST-NB. build.py is the command."""

from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
LECTURES = ROOT / "notebooks/lectures"


class BookError(Exception):
    """Why there is no book, in one sentence for the user."""
