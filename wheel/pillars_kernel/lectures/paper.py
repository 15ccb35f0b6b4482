"""What the template for print needs done to a notebook: tables, captions and diagrams as LaTeX has them."""

import html
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Any
from urllib.parse import quote

from nbconvert.filters import convert_pandoc
from nbconvert.preprocessors import Preprocessor
from nbformat.v4 import new_output

from .places import node_modules

MERMAID = re.compile(r"^```mermaid\n(.*?)^```$", re.MULTILINE | re.DOTALL)
BROWSERS = ("chromium", "chromium-browser", "google-chrome")


class Print(Preprocessor):
    def preprocess(self, notebook: Any, resources: dict[str, Any]) -> tuple[Any, dict[str, Any]]:
        notebook.cells = [cell for cell in notebook.cells if not repeats_the_text(cell)]
        for cell in notebook.cells:
            if cell.cell_type == "markdown":
                cell.source = MERMAID.sub(lambda found: picture(found, resources), cell.source)
            if cell.get("outputs"):
                cell.outputs = [part for output in cell.outputs for part in parts(output)]
            for output in cell.get("outputs", []):
                add_latex(output)
        return notebook, resources


def repeats_the_text(cell: Any) -> bool:
    """Whether this is a cell of claims that all hold."""
    pages = (output.get("data", {}).get("text/html", "") for output in cell.get("outputs", []))
    return "claims" in cell.metadata.get("tags", []) and all('class="pillars-claim"' in page for page in pages)


def parts(output: Any) -> list[Any]:
    """A run of a protocol is printed as its verdict and its steps, and then its still."""
    data = output.get("data", {})
    page = data.get("text/html", "")
    if 'class="pillars-run"' in page:
        words = {"text/plain": "", "text/html": re.sub("<figure.*?</figure>", "", page, flags=re.DOTALL)}
        return [new_output("display_data", words), *([output] if "image/png" in data else [])]
    return [output]


def add_latex(output: Any) -> None:
    """Gives a figure its caption, and converts what exists only as HTML."""
    data = output.get("data", {})
    if "text/html" not in data:
        return
    data["text/html"] = re.sub('<p class="pillars-still".*?</p>', "", data["text/html"])  # about controls
    if caption := re.search("<figcaption[^>]*>(.*?)</figcaption>", data["text/html"], re.DOTALL):
        output.metadata["caption"] = html.unescape(caption[1])
    if not {"image/png", "text/latex"} & data.keys():
        data["text/latex"] = convert_pandoc(data["text/html"], "html", "latex")
        if max(map(len, data.get("text/plain", "").splitlines()), default=0) > 90:
            data["text/latex"] = r"{\let\footnotesize\scriptsize" + "\n" + data["text/latex"] + "}"


def picture(diagram: re.Match[str], resources: dict[str, Any]) -> str:
    """Markdown that shows a Mermaid diagram as a picture, or else its source."""
    if not (printed := drawn(diagram[1])):
        return diagram[0]
    files = resources["outputs"] if isinstance(resources.get("outputs"), dict) else resources.setdefault("outputs", {})
    name = os.path.join(resources.get("output_files_dir") or "", f"diagram_{len(files)}.pdf")
    files[name] = printed
    return f"![]({Path(name).as_posix()})"


def drawn(diagram: str) -> bytes | None:
    """Mermaid's diagram as a PDF of its size; none where there is no browser to draw it, or no Mermaid."""
    browser, libraries = next(filter(None, map(shutil.which, BROWSERS)), None), node_modules()
    if not browser or not libraries:
        return None
    # Ubuntu's Chromium has a /tmp of its own, and cannot read hidden folders.
    home = Path.home() if os.access(Path.home(), os.W_OK) else None
    with tempfile.TemporaryDirectory(prefix="pillars-diagram-", dir=home) as folder:
        shutil.copy(libraries / "@mermaid-js/tiny/dist/mermaid.tiny.js", folder)
        page = Path(shutil.copy(Path(__file__).with_name("diagram.html"), folder))
        printed = page.with_suffix(".pdf")
        options = ["--headless", "--disable-gpu", "--no-first-run", "--disable-background-networking"]
        options += [f"--user-data-dir={folder}/user", "--virtual-time-budget=20000", "--no-pdf-header-footer"]
        if hasattr(os, "geteuid") and os.geteuid() == 0:
            options.append("--no-sandbox")  # root's browser does not start without
        command = [browser, *options, f"--print-to-pdf={printed}", f"{page.as_uri()}#{quote(diagram)}"]
        subprocess.run(command, capture_output=True, timeout=120, check=False)
        return printed.read_bytes() if printed.is_file() else None
