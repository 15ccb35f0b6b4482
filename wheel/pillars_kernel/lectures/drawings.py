"""Drawings that LaTeX cannot read, printed to PDF by a browser: Mermaid's diagrams, and outputs in SVG."""

import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Any
from urllib.parse import quote

from .places import node_modules

BROWSERS = ("chromium", "chromium-browser", "google-chrome")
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
    return printed("drawing.html", {"drawing.svg": svg.strip().encode()})


def printed_mermaid(diagram: str) -> bytes | None:
    """Mermaid's diagram as a PDF of its size; none where there is no Mermaid."""
    if not (libraries := node_modules()):
        return None
    script = (libraries / "@mermaid-js/tiny/dist/mermaid.tiny.js").read_bytes()
    return printed("diagram.html", {"mermaid.tiny.js": script}, quote(diagram))


def printed(name: str, files: dict[str, bytes], fragment: str = "") -> bytes | None:
    """The page of this name as a PDF, with these files beside it; none where there is no browser."""
    if not (browser := next(filter(None, map(shutil.which, BROWSERS)), None)):
        return None
    # Ubuntu's Chromium has a /tmp of its own, and cannot read hidden folders.
    home = Path.home() if os.access(Path.home(), os.W_OK) else None
    with tempfile.TemporaryDirectory(prefix="pillars-diagram-", dir=home) as folder:
        for file, content in files.items():
            Path(folder, file).write_bytes(content)
        page = Path(shutil.copy(Path(__file__).with_name(name), folder))
        result = page.with_suffix(".pdf")
        options = ["--headless", "--disable-gpu", "--no-first-run", "--disable-background-networking"]
        options += [f"--user-data-dir={folder}/user", "--virtual-time-budget=20000", "--no-pdf-header-footer"]
        if hasattr(os, "geteuid") and os.geteuid() == 0:
            options.append("--no-sandbox")  # root's browser does not start without
        command = [browser, *options, f"--print-to-pdf={result}", f"{page.as_uri()}#{fragment}"]
        subprocess.run(command, capture_output=True, timeout=120, check=False)
        return result.read_bytes() if result.is_file() else None
