"""Writes the files of `pillars slides` and `pillars handout`, which src/cli/commands/lectures.rs has chosen."""

import json
import logging
import sys
from pathlib import Path
from typing import Any

import nbformat

from .exporters import HandoutPdf, Slides
from .own_files import check_replaceable, replace


def export(orders: list[Any]) -> int:
    for order in orders:
        check_replaceable(Path(order["target"]))

    exporter = Slides() if orders[0]["request"]["form"] == "slides" else HandoutPdf()
    status = 0
    for order in orders:
        file = Path(order["file"])
        resources = {"metadata": {"name": file.stem, "path": str(file.parent)}, "request": order["request"]}
        content, resources = exporter.from_notebook_node(nbformat.reads(file.read_bytes(), 4), resources)
        replace(Path(order["target"]), content)
        print(order["target"])
        status |= resources["has_mistakes"]
    return status


if __name__ == "__main__":
    try:
        logging.getLogger("traitlets").addHandler(logging.StreamHandler())
        sys.exit(export(json.load(sys.stdin.buffer)))
    except OSError as error:
        sys.exit(f"cannot use {error.filename}: {error.strerror}")
