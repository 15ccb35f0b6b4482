"""A Sphinx extension that draws Mermaid's diagrams during the build, so that no page loads its megabytes of scripts.
That needs a browser. Without one, the pages that have a diagram load Mermaid."""

import html
import json
import re
import shutil
from typing import Any
from urllib.parse import unquote

from docutils import nodes
from pillars_kernel.lectures.browser import BrowserError, loaded
from pillars_kernel.lectures.places import required_node_modules

from book import ROOT

MERMAID = required_node_modules() / "@mermaid-js/tiny"
SCRIPT = MERMAID / "dist/mermaid.tiny.js"
UNDRAWN = '<pre class="mermaid">'


def setup(app: Any) -> dict[str, bool]:
    app.connect("doctree-resolved", draw)
    app.connect("html-page-context", load_mermaid)
    return {"parallel_read_safe": True}


def draw(app: Any, document: Any, name: str) -> None:
    blocks = [block for block in document.findall(nodes.literal_block) if block.get("language") == "mermaid"]
    if not blocks:
        return
    texts = [block.astext() for block in blocks]
    markups = drawings(texts) or [f"{UNDRAWN}{html.escape(text)}</pre>" for text in texts]
    for block, markup in zip(blocks, markups, strict=True):
        block.replace_self(nodes.raw("", markup, format="html"))


def drawings(texts: list[str]) -> list[str]:
    """All diagrams as SVG, or none. If one has a mistake, Mermaid says so in the reader's page."""
    files = {SCRIPT.name: SCRIPT.read_bytes(), "texts.js": f"const texts = {json.dumps(texts)};".encode()}
    try:
        page = loaded((ROOT / "book/templates/diagrams.html").read_bytes(), files)
    except BrowserError as error:
        print(f"The reader's browser will draw the diagrams, because {error}")
        return []
    found = re.search('data-drawings="([^"]*)"', page)
    return [f'<div class="mermaid">{rounded(svg)}</div>' for svg in json.loads(unquote(found[1]))] if found else []


def rounded(svg: str) -> str:
    """Mermaid writes the points of a path with 15 decimal places, which are half of its bytes."""
    return re.sub(r' d="[^"]*"', lambda path: re.sub(r"(\.\d\d)\d+", r"\1", path[0]), svg)


def load_mermaid(app: Any, name: str, template: str, context: dict[str, Any], document: Any) -> None:
    if UNDRAWN in context.get("body", ""):
        shutil.copy(SCRIPT, app.outdir / "_static")
        shutil.copy(MERMAID / "LICENSE", app.outdir / "_static/LICENSE-Mermaid.txt")
        app.add_js_file(SCRIPT.name)
