"""Finds the paths that a text links to, and those that code loads or reads."""

import glob
import html
import re
from collections.abc import Iterator
from typing import Any
from urllib.parse import unquote

from markdown_it import MarkdownIt

from .markers import RUST_TOKEN

# A link also counts if it is indented, or stands between tags such as those of a fold.
MARKDOWN = MarkdownIt("commonmark").disable(["code", "html_block"])
# In an HTML tag, or in a directive of the book.
OTHER_ADDRESS = re.compile(
    r"""\b(?i:src|href|poster)\s*=\s*(?:"([^"]+)"|'([^']+)'|([^\s>]+))|\{(?:figure|image)\}[ \t]+(\S+)"""
)
COMMENT = re.compile(r"(?s)<!--.*?-->")
LOAD = re.compile(r"(?m)^[ \t]*:load[ \t]+(.+)")
MODULE = re.compile(r"(?m)^[ \t]*(?:pub(?:\(\w+\))? +)?mod +(\w+) *;")
PLACEHOLDER = re.compile(r"\{[^{}]*\}")


def linked(markdown: str) -> list[str]:
    """The addresses of links and pictures. One in a comment is on no page, so it does not count."""
    text = COMMENT.sub("", markdown)
    others = (html.unescape("".join(groups)) for groups in OTHER_ADDRESS.findall(text))
    return [unquote(re.split("[#?]", address)[0]) for address in (*markdown_addresses(text), *others)]


def markdown_addresses(text: str) -> Iterator[str]:
    definitions: dict[str, Any] = {}
    for block in MARKDOWN.parse(text, definitions):
        # The book shows a block such as ```{note} as prose.
        if block.type == "fence" and block.info.startswith("{"):
            yield from markdown_addresses(block.content)
        yield from (str(it.attrs[key]) for it in block.children or [] for key in ("href", "src") if key in it.attrs)
    yield from (definition["href"] for definition in definitions.get("references", {}).values())


def quoted_data(markdown: str) -> list[str]:
    """Paths such as `data/postgres` in backticks, which an exercise may ask students to read."""
    return re.findall(r"""[`"]((?:\.\./)*data/[^`"\n]+)[`"]""", COMMENT.sub("", markdown))


def loaded(code: str) -> list[str]:
    """All the files of a line such as `:load solved.rs or mine.rs` count, unless they are one name in quotes."""
    lines = (line.strip() for line in LOAD.findall(code))
    choices = ([line] if re.fullmatch('"[^"]*"', line) else line.split(" or ") for line in lines)
    return [name.strip().strip('"') for names in choices for name in names]


def modules(code: str, stem: str) -> list[str]:
    """Where the files of its `mod` lines may be, counted from the folder of the Rust file with this stem."""
    names = [f"{folder}{name}" for name in MODULE.findall(code) for folder in ("", f"{stem}/")]
    return [f"{name}{ending}" for name in names for ending in (".rs", "/mod.rs")]


def strings(code: str) -> list[str]:
    """The string literals, any of which may be a path. Those in comments do not count."""
    return [token[0][1:-1] for token in RUST_TOKEN.finditer(code) if token[0].startswith('"')]


def pattern_of(path: str) -> str | None:
    """The pattern for the files that a template for `format!` can name, such as `data/run-{number}.csv`.

    A template needs a folder before its first placeholder, since `{name}.csv` would also name a stray table of grades."""
    fixed = PLACEHOLDER.split(path)
    return "*".join(map(glob.escape, fixed)) if len(fixed) > 1 and "/" in fixed[0] else None
