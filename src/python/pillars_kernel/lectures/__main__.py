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
from .own_files import check_replaceable, replace
from .public_course import public_courses
from .reading import decoded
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
        return nbformat.reads(decoded(file.read_bytes()), 4)
    except (ValueError, AttributeError, KeyError, TypeError, nbformat.ValidationError):
        sys.exit(f"{file} is not a notebook with saved outputs: save it as .ipynb in JupyterLab")


def chosen(asked: argparse.Namespace) -> dict[Path, dict[str, Any]]:
    """The notebooks to export, each with the resources that keep the exporter to the public version of its course."""
    files = notebooks(asked.paths)
    if asked.private:
        return {file: {"is_private": True} for file in files}

    exports: dict[Path, dict[str, Any]] = {}
    for file, (path, course) in public_courses(files).items():
        # A lecturer may export a draft for herself, by naming either the draft or a folder of drafts.
        is_named = file in asked.paths or course.reason_for_path(path.parent)
        if path in course.notebooks:
            exports[file] = {"public": course.sources()}
        elif is_named:
            exports[file] = {}
        else:
            print(f"{file} is left out: {course.reasons[path]}", file=sys.stderr)

    if not exports:
        sys.exit("every notebook is left out: to export one for yourself, name its file")
    return exports


def export(asked: argparse.Namespace) -> int:
    if asked.command == "slides":
        exporter, ending = Slides(), ".private.slides.html" if asked.private else ".slides.html"
    else:
        exporter = HandoutPdf(config=Config({"Handout": {"solutions": asked.solutions}}))
        ending = ".solutions.pdf" if asked.solutions == "all" else ".pdf"

    exports = chosen(asked)
    sources: dict[Path, Path] = {}
    for file in exports:
        target = (asked.output_dir or file.parent) / f"{file.stem}{ending}"
        if sources.setdefault(target, file) != file:
            sys.exit(f"{sources[target]} and {file} would both become {target}: export them into different folders")
        check_replaceable(target)

    status = 0
    for target, file in sources.items():
        place = {"name": file.stem, "path": str(file.parent)}
        content, resources = exporter.from_notebook_node(read(file), {"metadata": place, **exports[file]})
        replace(target, content)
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
    except Mistake as mistake:
        sys.exit(str(mistake))
    except OSError as error:
        sys.exit(f"cannot use {error.filename}: {error.strerror}")
