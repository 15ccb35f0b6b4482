"""Reads the texts and the notebooks that a lecturer has saved."""

import codecs
import json
from pathlib import Path
from typing import Any

from nbformat.v4 import to_notebook

from .mistake import Mistake


def text_in(file: Path) -> str:
    try:
        return decoded(file.read_bytes()).replace("\r\n", "\n")
    except UnicodeError:
        raise Mistake(f"{file} is not in UTF-8: save it again with that encoding") from None


def decoded(content: bytes, errors: str = "strict") -> str:
    """Windows PowerShell saves text in UTF-16, and Python has no codec that reads both that and UTF-8."""
    is_utf_16 = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    return content.decode("utf-16" if is_utf_16 else "utf-8-sig", errors)


def notebook_in(file: Path) -> Any:
    return notebook_of(json.loads(file.read_bytes()))


def notebook_of(fields: dict[str, Any]) -> Any:
    """Unlike `nbformat.read`, this gives no cell a random id, and accepts one without metadata."""
    cells = [{"metadata": {}, **cell} for cell in fields["cells"]]
    return to_notebook({"metadata": {}, **fields, "cells": cells})
