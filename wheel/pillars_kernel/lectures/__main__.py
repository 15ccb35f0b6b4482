"""`pillars slides` and `pillars handout`."""

import argparse
import sys
from pathlib import Path
from typing import Any

import nbformat
from traitlets.config import Config

from .exporters import HandoutPdf, Slides


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="pillars")
    commands = parser.add_subparsers(dest="command", required=True)
    slides = commands.add_parser("slides", description="Export saved notebooks as slides, each in one file.")
    handout = commands.add_parser("handout", description="Print saved notebooks as PDF files.")
    for command in (slides, handout):
        command.add_argument("paths", nargs="+", type=Path, metavar="NOTEBOOK|DIR")
        command.add_argument("--output-dir", type=Path, metavar="DIR", help="default: beside each notebook")
    handout.add_argument("--no-solutions", action="store_true", help="omit the solutions")
    return parser.parse_args()


def notebooks(paths: list[Path]) -> list[Path]:
    found: list[Path] = []
    for path in paths:
        if not path.exists():
            sys.exit(f"{path} does not exist: name a notebook or a folder")
        if not (files := sorted(path.glob("[!.]*.ipynb")) if path.is_dir() else [path]):
            sys.exit(f"{path} has no notebooks: name another folder")
        found += files
    return list(dict.fromkeys(found))


def read(file: Path) -> Any:
    try:
        return nbformat.reads(file.read_text("utf-8-sig"), 4)
    except (ValueError, AttributeError, KeyError, TypeError, nbformat.ValidationError):
        sys.exit(f"{file} is not a notebook with saved outputs: save it as .ipynb in JupyterLab")


def export(asked: argparse.Namespace) -> int:
    if asked.command == "slides":
        exporter, ending = Slides(), ".slides.html"
    else:
        config = Config({"Handout": {"solutions": "omit" if asked.no_solutions else "end"}})
        exporter, ending = HandoutPdf(config=config), ".pdf"

    sources: dict[Path, Path] = {}
    for file in notebooks(asked.paths):
        target = (asked.output_dir or file.parent) / f"{file.stem}{ending}"
        if sources.setdefault(target, file) != file:
            sys.exit(f"{sources[target]} and {file} would both become {target}: export them into different folders")

    status = 0
    for target, file in sources.items():
        place = {"name": file.stem, "path": str(file.parent)}
        content, resources = exporter.from_notebook_node(read(file), {"metadata": place})
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_bytes(content if isinstance(content, bytes) else content.encode())
        print(target)
        status |= bool(resources.get("mistakes"))
    return status


if __name__ == "__main__":
    try:
        sys.exit(export(arguments()))
    except OSError as error:
        sys.exit(f"cannot use {error.filename}: {error.strerror}")
