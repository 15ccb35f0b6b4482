"""Drawings that LaTeX cannot read, printed to PDF by a browser: Mermaid's diagrams, and outputs in SVG."""

import re
from pathlib import Path
from typing import Any
from urllib.parse import quote

from .browser import BrowserError, printed
from .places import node_modules

# An output that is one drawing, as plotters' `evcxr_figure` writes it.
INLINE = re.compile(r"\s*(?:<div[^>]*>\s*)?(<svg\b.*</svg>)\s*(?:</div>\s*)?", re.DOTALL)


def svg_of(data: Any) -> str | None:
    """The drawing of an output that has nothing else for print."""
    if {"image/png", "image/jpeg", "application/pdf", "text/latex"} & data.keys():
        return None
    inline = INLINE.fullmatch(data.get("text/html", ""))
    return data.get("image/svg+xml") or (inline[1] if inline else None)


def printed_svg(svg: str) -> bytes | None:
    """A drawing as a PDF of its size. It is loaded as an image, which runs no script and fetches nothing."""
    if "xmlns=" not in svg:
        svg = svg.replace("<svg", '<svg xmlns="http://www.w3.org/2000/svg"', 1)
    return printed_page("drawing.html", {"drawing.svg": svg.strip().encode()})


def printed_mermaid(diagram: str) -> bytes | None:
    """Mermaid's diagram as a PDF of its size; none where there is no Mermaid."""
    if not (libraries := node_modules()):
        return None
    script = (libraries / "@mermaid-js/tiny/dist/mermaid.tiny.js").read_bytes()
    return printed_page("diagram.html", {"mermaid.tiny.js": script}, quote(diagram))


def printed_page(name: str, files: dict[str, bytes], fragment: str = "") -> bytes | None:
    """Without a browser that works, the article says that the drawing is missing."""
    try:
        return printed(Path(__file__).with_name(name).read_bytes(), files, fragment)
    except BrowserError:
        return None
