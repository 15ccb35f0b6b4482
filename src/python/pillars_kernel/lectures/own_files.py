"""Writes files whole, and tells our exports from a lecturer's own files of the same name."""

import hashlib
import os
import re
import shutil
from pathlib import Path

from .mistake import Mistake

# A comment before `startxref` moves no object of a PDF, so its table of offsets stays valid.
PDF_MARK = re.compile(rb"%Pillars handout ([0-9a-f]{64})\n(?=startxref\s+\d+\s+%%EOF\s*\Z)")
# The template of our slides calls this function.
SLIDES_MARK = b"await layOutDeck(slides"


def marked(pdf: bytes) -> bytes:
    """The handout with its checksum, which no longer fits once somebody has annotated or edited the file."""
    before, end, after = pdf.rpartition(b"startxref")
    return b"%s%%Pillars handout %s\n%s%s" % (before, checksum(pdf), end, after)


def checksum(content: bytes) -> bytes:
    return hashlib.sha256(content).hexdigest().encode()


def is_our_export(content: bytes) -> bool:
    if mark := PDF_MARK.search(content):
        return mark[1] == checksum(content[: mark.start()] + content[mark.end() :])
    return SLIDES_MARK in content


def check_replaceable(file: Path) -> None:
    if os.path.lexists(file) and not (file.is_file() and is_our_export(file.read_bytes())):
        cure = "move it away, or choose another folder with --output-dir"
        raise Mistake(f"{file} is not replaced, because this command did not write it or it was changed since: {cure}")


def replace(file: Path, content: str | bytes) -> None:
    """A full disk or an interrupt leaves the old file whole."""
    file = file.resolve()
    file.parent.mkdir(parents=True, exist_ok=True)
    draft = file.with_name(f".{file.name}.{os.getpid()}")
    try:
        draft.write_bytes(content if isinstance(content, bytes) else content.encode())
        if file.exists():
            shutil.copymode(file, draft)
        draft.replace(file)
    finally:
        draft.unlink(missing_ok=True)
