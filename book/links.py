"""A Sphinx extension that turns links between files, as Jupyter and GitHub follow them, into links between pages."""

import base64
import os
from pathlib import Path
from typing import Any
from urllib.parse import quote, unquote, urlsplit

from docutils import nodes
from pillars_kernel.lectures.program import ask
from sphinx.util import logging
from sphinx.util.osutil import relative_uri

from book import IS_CHECKOUT, ROOT
from book.contents import ARCHIVE, Book
from book.public import joined

log = logging.getLogger(__name__)


def setup(app: Any) -> dict[str, bool]:
    app.connect("doctree-read", find_images, priority=100)  # before Sphinx collects them
    app.connect("doctree-read", note_cells)
    app.connect("doctree-resolved", resolve)
    return {"parallel_read_safe": True}


def folder_of(book: Book, name: str) -> Path:
    """Where the relative links of a page start."""
    if name == "index" and book.course:
        return book.course.folder
    return book.pages[name].source.parent if name in book.pages else ROOT


def is_relative(address: str) -> bool:
    return not (urlsplit(address).scheme or address.startswith("/"))


def find_images(app: Any, document: Any) -> None:
    book, public, name = app.config.book, app.config.public, app.env.docname
    for image in [it for it in document.findall(nodes.image) if is_relative(it["uri"])]:
        file = joined(folder_of(book, name), unquote(image["uri"]))
        if public.has(file):
            file = public.version_of(file)
        elif file.exists() and not is_manual(book, name):
            log.warning(f"the picture {image['uri']} is left out: {public.why_withheld(file)}", location=name)
            image.parent.replace(image, nodes.inline("", image.get("alt", ""), classes=["book-absent"]))
            continue
        image["uri"] = os.path.relpath(file, (app.srcdir / name).parent)


def note_cells(app: Any, document: Any) -> None:
    written = (node.astext() for node in document.findall(nodes.raw))
    anchors = {text.split('"')[1] for text in written if text.startswith('<div id="cell-id=')}
    app.env.metadata[app.env.docname]["cells"] = anchors


def resolve(app: Any, document: Any, name: str) -> None:
    for link in list(document.findall(nodes.reference)):
        if link.get("internal") or "refuri" not in link or not is_relative(link["refuri"]):
            continue
        if address := address_of(app, name, link["refuri"]):
            link.attributes.update(refuri=address, internal=True)
        else:
            link.replace_self(nodes.inline("", "", *link.children, classes=["book-absent"]))


def address_of(app: Any, name: str, written: str) -> str | None:
    """Where a link on the page `name` leads in the book; nowhere if the book has left its target out."""
    book: Book = app.config.book
    parts = urlsplit(written)
    target = joined(folder_of(book, name), unquote(parts.path))
    page = page_of(book, target) if parts.path else name
    if book.course and not page:
        if target == book.course.folder / ARCHIVE:
            return str(relative_uri(f"{name}.html", ARCHIVE))
        page = "index" if target == book.course.readme else None
    if page:
        anchor = anchor_of(app.env, page, unquote(parts.fragment))
        if parts.fragment and not anchor:
            log.warning(f"the link {written} leads to no heading or cell, so it opens the page", location=name)
        return f"{relative_uri(f'{name}.html', f'{page}.html')}{'#' * bool(anchor)}{anchor}" or "#"
    if not target.exists():
        # A copy of a chapter links to files that were not copied, and a guide to files that a wheel lacks.
        is_expected = not IS_CHECKOUT if is_ours(book, name) else (ROOT / "notebooks" / unquote(parts.path)).exists()
        if not is_expected:
            log.warning(f"the link {written} leads to no file, so it is shown as text", location=name)
        return None
    return file_address(app, name, written, target)


def page_of(book: Book, file: Path) -> str | None:
    real = file.resolve()
    return next((page.name for page in book.pages.values() if page.source in (file, real)), None)


def file_address(app: Any, name: str, written: str, file: Path) -> str | None:
    """Publishes a linked file, unless it is withheld or the book links to our repository instead."""
    book, public = app.config.book, app.config.public
    # Of a lecturer's files, only those beside or below the notebook are published.
    base = ROOT if is_ours(book, name) else folder_of(book, name)
    if not file.is_relative_to(base) or not file.resolve().is_relative_to(base.resolve()):
        return None
    path = file.relative_to(base).as_posix()
    if book.repository and base == ROOT:
        return f"{book.repository.rstrip('/')}/{quote(path)}"

    content = public.version_of(file).read_bytes() if public.has(file) else None
    if content is None and is_manual(book, name):
        content = source_of_pillars(file)
    elif content is None and not is_ours(book, name) and file in public.reasons:
        log.warning(f"the link {written} is shown as text: {public.why_withheld(file)}", location=name)
    if content is None or file.suffix == ".ipynb":
        return None

    # Browsers show a text file, but download a source file. GitHub Pages leaves out names that begin with a dot.
    copy = (f"files/{path}.txt" if base == ROOT else f"files/{name}/{path}").replace("/.", "/_")
    (app.outdir / copy).parent.mkdir(parents=True, exist_ok=True)
    (app.outdir / copy).write_bytes(content)
    return quote(relative_uri(f"{name}.html", copy))


def source_of_pillars(file: Path) -> bytes | None:
    """A file to which our manual links. The tests have the solutions of the exercises."""
    if not file.is_file() or file.is_relative_to(ROOT / "tests"):
        return None
    if not file.is_relative_to(ROOT / "notebooks"):
        return file.read_bytes()
    content = ask(form="file", path=file, root=ROOT)
    return None if content is None else base64.b64decode(content)


def is_ours(book: Book, name: str) -> bool:
    """Whether a page comes with Pillars, unlike a lecturer's own notebook."""
    page = book.pages.get(name)
    if page is None:
        return not (name == "index" and book.course)
    return page in book.guides or bool(page.label)


def is_manual(book: Book, name: str) -> bool:
    return is_ours(book, name) and book.pages.get(name) not in book.notebooks


def anchor_of(env: Any, page: str, fragment: str) -> str:
    if fragment in env.metadata[page].get("cells", ()):
        return fragment
    # GitHub's anchor of a heading is Jupyter's in lower case and without punctuation.
    slug = "".join(letter for letter in fragment.lower() if letter.isalnum() or letter in "-_")
    headings = env.metadata[page].get("myst_slugs", {})
    return str(headings[slug][1]) if slug in headings else ""
