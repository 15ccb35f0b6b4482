"""What the template for print needs done to a notebook: tables, captions and diagrams as LaTeX has them."""

import base64
import html
import os
import re
from functools import partial
from pathlib import Path
from typing import Any
from urllib.parse import unquote

from nbconvert.filters import convert_pandoc
from nbconvert.preprocessors import Preprocessor
from nbformat.v4 import new_output

from .drawings import printed_mermaid, printed_svg, svg_of

MERMAID = re.compile(r"^```mermaid\n(.*?)^```$", re.MULTILINE | re.DOTALL)
SVG_FILE = re.compile(r"!\[([^\]]*)\]\(<?([^()<>]*\.svg)>?(?: \"[^\"]*\")?\)", re.IGNORECASE)
NOT_PRINTED = r"\emph{This drawing is in SVG. To print it, install Chromium or Chrome.}"


class Print(Preprocessor):
    def preprocess(self, notebook: Any, resources: dict[str, Any]) -> tuple[Any, dict[str, Any]]:
        for cell in notebook.cells:
            if cell.cell_type == "markdown":
                cell.source = MERMAID.sub(lambda found: picture(found, resources), cell.source)
                cell.source = SVG_FILE.sub(partial(drawing, cell=cell, resources=resources), cell.source)
            if cell.get("outputs"):
                cell.outputs = [part for output in cell.outputs for part in parts(output)]
            for output in cell.get("outputs", []):
                add_drawing(output, resources)
                add_latex(output)
        return notebook, resources


def parts(output: Any) -> list[Any]:
    """A run of a protocol or of rules is printed as its verdict and its steps, and then its still."""
    data = output.get("data", {})
    page = data.get("text/html", "")
    if 'class="pillars-run"' in page or ("<figure" in page and "<table" in page):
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


def add_drawing(output: Any, resources: dict[str, Any]) -> None:
    """Gives LaTeX a PDF of an output that exists only as SVG, or else a sentence."""
    if svg := svg_of(output.get("data", {})):
        printed = printed_svg(svg)
        image = r"\begin{center}\adjustimage{max size={0.9\linewidth}{0.6\paperheight}}{%s}\end{center}"
        output.data["text/latex"] = image % kept(printed, resources) if printed else NOT_PRINTED


def picture(diagram: re.Match[str], resources: dict[str, Any]) -> str:
    """Markdown that shows a Mermaid diagram as a picture, or else its source."""
    printed = printed_mermaid(diagram[1])
    return f"![]({kept(printed, resources)})" if printed else diagram[0]


def drawing(link: re.Match[str], cell: Any, resources: dict[str, Any]) -> str:
    """Markdown that shows a linked or pasted drawing in SVG as a PDF, or else a sentence."""
    file = Path(resources["metadata"].get("path", ""), unquote(link[2]))
    pasted = cell.get("attachments", {}).get(file.name, {}).get("image/svg+xml")
    if not pasted and not file.is_file():
        return f"*The drawing `{link[2]}` is missing.*"
    printed = printed_svg((base64.b64decode(pasted) if pasted else file.read_bytes()).decode(errors="replace"))
    return f"![{link[1]}]({kept(printed, resources)})" if printed else NOT_PRINTED


def kept(printed: bytes, resources: dict[str, Any]) -> str:
    """Adds a PDF to the files that are written beside the article, and returns its path."""
    files = resources["outputs"] if isinstance(resources.get("outputs"), dict) else resources.setdefault("outputs", {})
    name = os.path.join(resources.get("output_files_dir") or "", f"diagram_{len(files)}.pdf")
    files[name] = printed
    return Path(name).as_posix()
