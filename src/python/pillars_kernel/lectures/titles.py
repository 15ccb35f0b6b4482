"""Titles for slides that nobody has written."""

import html
import re
from typing import Any

from .cells import plain


def title_of(output: Any) -> str:
    """The title of a chart or the caption of a table, as Markdown, or else ""."""
    chart = re.search(r"(?m)^Chart: (.+?)\. Across: ", plain(output))
    caption = re.search(r"<caption[^>]*>([^<]+)</caption>", output.get("data", {}).get("text/html", ""))
    title = chart[1] if chart else html.unescape(caption[1]) if caption else ""
    return re.sub(r"([\\`*_\[$])", r"\\\1", html.escape(" ".join(title.split()), quote=False))


def label_of(cell: Any) -> str:
    """The bold words with which a paragraph begins, or the name of the first thing that code defines."""
    if cell.cell_type == "code":
        name = re.search(r"(?m)^(?:pub )?(?:fn|struct|enum|trait) (\w+)", cell.source)
        return f"`{name[1]}`" if name else ""
    label = re.match(r"[> ]*\*\*([^*\n]{1,40}?)[.:]?\*\*", cell.source)
    return label[1] if label else ""
