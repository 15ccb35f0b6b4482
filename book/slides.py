"""A Sphinx extension that puts the slides of each notebook beside its page."""

import html
import logging
import re
from typing import Any

import nbformat
from pillars_kernel.lectures.exporters import Slides

from book.links import address_of, is_relative

LINK = re.compile(r'<a href="([^"#][^"]*)"')


def setup(app: Any) -> dict[str, bool]:
    app.connect("build-finished", write)
    return {"parallel_read_safe": True}


def write(app: Any, error: Exception | None) -> None:
    if error or not app.config.book.has_slides:
        return
    # The usual log would begin each remark with the names of its level and of a library.
    log = logging.getLogger(__name__)
    log.handlers, log.propagate = [logging.StreamHandler()], False
    exporter = Slides(log=log)
    for page in app.config.book.notebooks:
        request = {"is_for_site": True, "published": app.config.public.sources}
        if app.config.book.course and not page.label:
            request["course"] = app.config.book.course.folder
        resources = {"metadata": {"name": page.source.stem, "path": str(page.source.parent)}, "request": request}
        slides, _ = exporter.from_notebook_node(nbformat.reads(page.source.read_bytes(), 4), resources)
        (app.outdir / f"{page.name}.slides.html").write_text(with_links_of_book(app, page.name, slides), "utf-8")


def with_links_of_book(app: Any, name: str, slides: str) -> str:
    """A link on a slide leads where the same link on the page `name` does."""

    def moved(link: re.Match[str]) -> str:
        written = html.unescape(link[1])
        address = address_of(app, name, written) if is_relative(written) else written
        return f'<a href="{html.escape(address)}"' if address else "<a"

    # Scripts have text that looks like links.
    pieces = re.split(r"(<script.*?</script>)", slides, flags=re.DOTALL)
    return "".join(piece if piece.startswith("<script") else LINK.sub(moved, piece) for piece in pieces)
