"""The switch of each "Break it". Its two sides are a small page of their own, which a chapter fetches on request."""

import difflib
import html
import re
from typing import Any

import jinja2

from book import ROOT

TEMPLATES = jinja2.Environment(loader=jinja2.FileSystemLoader(ROOT / "book/templates"), autoescape=True)


def page(edit: Any, record: Any, parts: list[Any], title: str, back: str) -> str:
    """The page with both versions of the code and of its outputs. `back` leads to the chapter."""
    cells = {part.get("id"): part for part in parts}
    before = cells[edit["cell"]].source
    codes = excerpts(before.splitlines(), before.replace(edit["old"], edit["new"]).splitlines())
    pairs = [(cells[it["id"]].outputs, it["outputs"]) for it in record["cells"]]
    # A cell that was run only to bring a variable up to date shows the same both times.
    pairs = [pair for pair in pairs if shown(pair[0]) != shown(pair[1])] or pairs
    sides = [
        (name, codes[at], "".join(shown(it[at]) for it in pairs)) for at, name in enumerate(["original", "broken"])
    ]
    return str(TEMPLATES.get_template("edit.html").render(title=title, sides=sides, back=back))


def excerpts(before: list[str], after: list[str]) -> list[list[tuple[str, str]]]:
    """For each side the lines around the change, each with the element of HTML that shows it."""
    original: list[tuple[str, str]] = []
    broken: list[tuple[str, str]] = []
    for group in difflib.SequenceMatcher(None, before, after, autojunk=False).get_grouped_opcodes(4):
        for kind, start, end, other_start, other_end in group:
            is_same, old, new = kind == "equal", before[start:end], after[other_start:other_end]
            original += [(line, "span" if is_same else "mark") for line in old]
            broken += [(line, "span" if is_same else "del") for line in old]
            broken += [(line, "mark") for line in new if not is_same and line.partition("//")[0].strip()]
    return [original, broken]


def shown(outputs: list[Any]) -> str:
    return "".join(map(markup, outputs))


def markup(output: Any) -> str:
    data = output.get("data", {})
    if output["output_type"] == "error":
        return f'<p class="book-failed">{html.escape(output["evalue"] or output["ename"])}</p>'
    if "text/html" in data:
        return str(data["text/html"]).replace('class="pillars-claim"', 'class="pillars-claim" open')
    text = html.escape(re.sub(r"\x1b\[[\d;]*m", "", output.get("text") or data.get("text/plain", "")))
    if "image/png" in data:
        return f'<img alt="{text}" src="data:image/png;base64,{html.escape(data["image/png"])}">'
    return f"<pre>{text}</pre>" if text and output.get("name") != "stderr" else ""
