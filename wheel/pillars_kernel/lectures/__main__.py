"""`pillars slides` and `pillars handout`."""

import argparse
import logging
import sys
from pathlib import Path
from typing import Any

import nbformat
from traitlets.config import Config

from .arguments import arguments
from .authoring import confirm, write_text
from .exporters import HandoutPdf, Slides
from .mistake import Mistake
from .script import Beside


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
        exporter, ending = Slides(), ".private.slides.html" if asked.private else ".slides.html"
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
        content, resources = exporter.from_notebook_node(read(file), {"metadata": place, "is_private": asked.private})
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_bytes(content if isinstance(content, bytes) else content.encode())
        print(target)
        status |= bool(resources.get("mistakes"))
    return status


def author(asked: argparse.Namespace) -> int:
    status = 0
    for file in notebooks(asked.paths):
        notebook = read(file)
        if asked.confirm and file not in asked.paths and not Beside.of(file, notebook).deck:
            print(f"{file}: no deck to confirm")
            continue
        try:
            print(write_text(file, notebook) if asked.text else f"{confirm(file, notebook)}: confirmed")
        except Mistake as mistake:
            print(f"{file}: {mistake}", file=sys.stderr)
            status = 1
    return status


if __name__ == "__main__":
    try:
        logging.getLogger("traitlets").addHandler(logging.StreamHandler())
        asked = arguments()
        sys.exit(author(asked) if asked.text or asked.confirm else export(asked))
    except OSError as error:
        sys.exit(f"cannot use {error.filename}: {error.strerror}")
