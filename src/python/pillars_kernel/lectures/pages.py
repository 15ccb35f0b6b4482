"""Replaces a notebook's cells by those that the program makes for a page, for slides or for a handout."""

import base64
import json
import mimetypes
import os
import re
from pathlib import Path
from typing import Any
from urllib.parse import unquote

from nbconvert.preprocessors import Preprocessor
from nbformat import from_dict
from traitlets import Unicode

from .places import required_node_modules
from .program import ask

# The beginning of a picture in Markdown or HTML, and its address.
PICTURE = re.compile(r"""(!\[[^\]]*\]\(|<img\s[^>]*?(?<=\s)src=)(<[^>]*>|"[^"]*"|'[^']*'|[^\s)>]+)""")


def is_withheld(file: Path, resources: dict[str, Any]) -> bool:
    """An export from a course is told its public files. That of a single file, which a lecturer has named, is not."""
    published = resources.get("request", {}).get("published")
    return published is not None and str(file.resolve()) not in published


def with_pictures(text: str, resources: dict[str, Any]) -> str:
    """Embeds the pictures that are files. nbconvert's `--embed-images` misses those with a space in their name, and
    closes a `<details>` before the answer in it."""

    def embedded(picture: re.Match[str]) -> str:
        file = Path(resources["metadata"].get("path", ""), unquote(picture[2].strip("<>\"'")))
        kind = mimetypes.guess_type(file.name)[0] or ""
        if not kind.startswith("image/") or not os.path.isfile(file):
            return picture[0]
        # For an empty picture, a browser shows the description.
        content = b"" if is_withheld(file, resources) else file.read_bytes()
        address = f"data:{kind};base64,{base64.b64encode(content).decode()}"
        return picture[1] + (f'"{address}"' if picture[1].startswith("<img") else address)

    return PICTURE.sub(embedded, text)


def licence_of(package: str) -> str:
    """The notice that goes with each copy of a package from npm."""
    terms = (required_node_modules() / package / "LICENSE").read_text("utf-8")
    return f"This page contains {package}, under the following licence.\n\n{terms}"


def mathjax_files() -> list[str]:
    """The parts of MathJax that a page may need. TeX's own font is complete in one file, unlike MathJax's usual one."""
    folder = required_node_modules()
    parts = ["core.js", "input/tex.js", "input/tex/extensions/*.js", "output/svg.js", "a11y/assistive-mml.js"]
    fonts = ["mathjax-tex-font", "mathjax-mhchem-font-extension"]
    patterns = [*(f"mathjax/{it}" for it in parts), *(f"@mathjax/{it}/svg.js" for it in fonts)]
    return [file.relative_to(folder).as_posix() for pattern in patterns for file in sorted(folder.glob(pattern))]


def render(notebook: Any, resources: dict[str, Any], log: Any, **request: Any) -> None:
    """nbconvert may have executed the notebook, so the program is given its content as well as its path."""
    name = resources["metadata"].get("name") or "Notebook"
    path = Path(resources["metadata"].get("path", ""), f"{name}.ipynb")
    made = ask(**request | resources.get("request", {}), path=path, notebook=json.dumps(notebook))
    for warning in made["warnings"]:
        log.warning("%s: %s", name, warning)
    resources["has_mistakes"] = made["has_mistakes"]
    notebook.update(cells=from_dict(made["cells"]), nbformat_minor=5)

    # nbconvert would embed the state of the widgets, which has the author's moves.
    notebook.metadata.pop("widgets", None)
    # For LaTeX, it has already taken the pictures out of all cells, including the private ones.
    for group in ("outputs", "attachments"):
        if isinstance(files := resources.get(group), dict) and files:
            text = json.dumps(made["cells"], ensure_ascii=False)
            resources[group] = {file: content for file, content in files.items() if Path(file).name in text}


def prepare_html(notebook: Any, resources: dict[str, Any]) -> tuple[Any, dict[str, Any]]:
    """Says what is missing before a template misses it, embeds pictures, and removes scripts from the network."""
    # Templates name a file from the folder above the one that has `node_modules`.
    resources["node_modules"] = "/".join(required_node_modules().parts[-2:])
    resources["licence_of"] = licence_of
    resources["mathjax_files"] = mathjax_files()
    for cell in notebook.cells:
        if cell.cell_type == "markdown":
            cell.source = with_pictures(cell.source, resources)
        for output in cell.get("outputs", []):
            output.get("data", {}).pop("application/javascript", None)
    # A page gets MathJax and Mermaid only if this needs them.
    resources["content"] = str([(cell.source, cell.get("outputs")) for cell in notebook.cells])
    return notebook, resources


class Page(Preprocessor):
    def preprocess(self, notebook: Any, resources: dict[str, Any]) -> tuple[Any, dict[str, Any]]:
        render(notebook, resources, self.log, form="page")
        return prepare_html(notebook, resources)


class Slides(Preprocessor):
    """The browser then fits the cells to their slides (deck.js)."""

    def preprocess(self, notebook: Any, resources: dict[str, Any]) -> tuple[Any, dict[str, Any]]:
        # What nbconvert has been told to remove must not return in the notes.
        for cell in notebook.cells:
            if cell.metadata.get("transient", {}).get("remove_source"):
                cell.source = ""
        render(notebook, resources, self.log, form="slides")
        resources["is_unfolded"] = True
        return prepare_html(notebook, resources)


class Handout(Preprocessor):
    """The cells for paper. `Stills` or `paper.Print` follows."""

    solutions = Unicode(
        "end", help="`end` prints the folded solutions, `all` also the cells with the tag `solution`, and `omit` none."
    ).tag(config=True)

    def preprocess(self, notebook: Any, resources: dict[str, Any]) -> tuple[Any, dict[str, Any]]:
        render(notebook, resources, self.log, form="handout", solutions=self.solutions)
        return notebook, resources


class Stills(Preprocessor):
    """Without its script, an animation is its still, and a figure with controls names their positions."""

    def preprocess(self, notebook: Any, resources: dict[str, Any]) -> tuple[Any, dict[str, Any]]:
        for data in (output.get("data", {}) for cell in notebook.cells for output in cell.get("outputs", [])):
            if 'class="pillars-still"' in data.get("text/html", ""):
                data["text/html"] = re.sub("<script.*?</script>", "", data["text/html"], flags=re.DOTALL)
        resources["is_unfolded"] = True
        return prepare_html(notebook, resources)
