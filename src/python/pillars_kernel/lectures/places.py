"""Where the templates and their JavaScript libraries are: in a checkout, or among Jupyter's data."""

import os
import sys
from pathlib import Path

from jupyter_core.paths import jupyter_path

from .mistake import Mistake

# The templates are beside this package in a checkout, and in the sources that a wheel installs.
TEMPLATES = Path(__file__).resolve().parents[2] / "templates"
# These exist only if the package is imported from the sources.
SOURCES = TEMPLATES.parent.parent.parent
MANIFEST = SOURCES / "notebooks/lectures/package.json"


def templates() -> list[Path]:
    """The folders that have our templates, beginning with the one that belongs to this code."""
    installed = [Path(sys.prefix, "share/jupyter/nbconvert/templates"), *map(Path, jupyter_path("nbconvert/templates"))]
    return [folder for folder in (TEMPLATES, *installed) if (folder / "pillars-page").is_dir()]


def node_modules() -> Path | None:
    """The folder with MathJax, Mermaid and reveal.js. A checkout has it from npm, and a wheel in a template."""
    if prepared := os.environ.get("PILLARS_NODE_MODULES"):  # by the program, see src/cli/setup/javascript.rs
        return Path(prepared)
    homes = [MANIFEST.parent, *(folder / "pillars-page" for folder in templates())]
    return next((home / "node_modules" for home in homes if (home / "node_modules").is_dir()), None)


def required_node_modules() -> Path:
    if folder := node_modules():
        return folder
    if MANIFEST.is_file():
        cure = f"use `pillars slides` or `pillars handout`, or run `npm ci --prefix {MANIFEST.parent}` once"
        raise Mistake(f"MathJax, Mermaid and reveal.js are not there yet: {cure}")
    raise Mistake(
        "this Pillars was built without MathJax, Mermaid and reveal.js: install it from the wheels of a release, "
        "or again from source with `--force-reinstall --no-cache-dir` where npm's registry can be reached"
    )
