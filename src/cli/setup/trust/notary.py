"""Signs the notebooks in which a signature would activate nothing new.

trust.rs passes this file to `jupyter trust` as its configuration. That command can only sign, but we must also ask
whether a file is signed already, so the last line replaces what the command does. In this way we get the user's own
notary, whichever Python runs Jupyter, and we sign exactly the content that Jupyter's parser gave us to check.
"""

import hashlib
import json
from collections.abc import Iterator
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import Any

from nbformat import ValidationError
from nbformat.reader import reads
from nbformat.sign import NotebookNotary, TrustNotebookApp

Notebook = Any

# What a damaged notebook raises. Such a notebook stays unsigned, and must not keep the others from being signed.
DAMAGE = (AttributeError, LookupError, RecursionError, TypeError, ValidationError, ValueError)

# Metadata that is harmless whatever its value. Any other field may depend on trust: `widgets` holds the HTML that
# widgets show, and some extensions run the cells that have `init_cell` as soon as a trusted notebook is opened.
NOTEBOOK_FIELDS = {"authors", "kernelspec", "language_info", "title"}
CELL_FIELDS = {
    "collapsed",
    "course",
    "deletable",
    "editable",
    "execution",
    "jupyter",
    "nbgrader",
    "raw_mimetype",
    "scrolled",
    "slideshow",
    "tags",
}
RASTER_IMAGES = {"image/gif", "image/jpeg", "image/png", "image/webp"}

# Markdown is always sanitised, but a button with the attribute `data-commandlinker-command` survives. JupyterLab asks
# before it runs the button's command only if the notebook is not trusted.
COMMAND_BUTTON = "data-command"


def digest(*values: object) -> bytes:
    return hashlib.sha256(json.dumps(values, sort_keys=True).encode()).digest()


def output_digest(output: dict[str, Any]) -> bytes:
    """Covers the whole output with its metadata, so that pieces of known outputs cannot be combined into a new one."""
    count = output.get("execution_count")
    return digest("output", output | {"execution_count": None if isinstance(count, int) else count})


def unusual_fields(metadata: dict[str, Any], usual: set[str]) -> dict[str, Any]:
    return {name: value for name, value in metadata.items() if name not in usual and not name.startswith("pillars")}


def active_parts(notebook: Notebook) -> Iterator[bytes]:
    """The digest of each part of a notebook that may behave differently once the notebook is signed."""
    if fields := unusual_fields(notebook.metadata, NOTEBOOK_FIELDS):
        yield digest("metadata", fields)

    for cell in notebook.cells:
        yield from map(output_digest, cell.get("outputs", []))
        if fields := unusual_fields(cell.metadata, CELL_FIELDS):
            yield digest("cell", cell.cell_type, cell.source, fields)
        if COMMAND_BUTTON in cell.source.lower():
            yield digest("button", cell.cell_type, cell.source)
        for attachment in cell.get("attachments", {}).values():
            if not RASTER_IMAGES.issuperset(attachment):
                yield digest("attachment", attachment)


def read(path: str, sha256: str | None = None) -> Notebook | None:
    """A notebook, unless the file is unreadable, is not a notebook of format 4 or has another digest."""
    with suppress(OSError, *DAMAGE):
        content = Path(path).read_bytes()
        if sha256 is None or sha256 == hashlib.sha256(content).hexdigest():
            # Unlike `nbformat.reads`, this does not check the schema, which would take most of the time.
            notebook = reads(content.decode())
            return notebook if notebook.nbformat == 4 else None
    return None


@cache
def shipped_parts(path: str, sha256: str) -> frozenset[bytes]:
    chapter = read(path, sha256)
    return frozenset(active_parts(chapter) if chapter else ())


def sign_if_known(path: str, job: dict[str, Any], notary: NotebookNotary) -> None:
    notebook = read(path)
    if not notebook or not any(cell.get("outputs") for cell in notebook.cells) or notary.check_signature(notebook):
        return

    # The chapter of the same name usually has all the parts, and then no other chapter is read.
    unknown = set(active_parts(notebook)) - {output_digest(job["stale_mark"])}
    for chapter in sorted(job["chapters"], key=lambda it: Path(it).name != Path(path).name):
        if unknown:
            unknown -= shipped_parts(chapter, job["chapters"][chapter])

    # One backup must have all the rest, because a widget from one file could show the state from another.
    trusted = (old for old in map(read, job["notebooks"][path]) if old and notary.check_signature(old))
    if not unknown or any(unknown.issubset(active_parts(old)) for old in trusted):
        notary.sign(notebook)


def sign_notebooks(app: TrustNotebookApp) -> None:
    # Jupyter has loaded this file instead of the user's settings, which may say where signatures are stored.
    app.config_file = ""
    app.load_config_file()

    job, notary = json.loads(Path("job.json").read_text("utf-8")), app.notary
    for path in job["notebooks"]:
        with suppress(*DAMAGE):
            sign_if_known(path, job, notary)


TrustNotebookApp.start = sign_notebooks
