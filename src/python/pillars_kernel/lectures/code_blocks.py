"""Finds the blocks of code in Markdown, in which nothing is a heading, a private note or a tied number."""

import re
from dataclasses import dataclass

from markdown_it import MarkdownIt

# Only the blocks matter here, so no parser looks inside a paragraph.
COMMONMARK = MarkdownIt("commonmark").disable("inline")
# This one also finds a fence that is indented, or that follows a tag such as `<details>` without a blank line.
LENIENT = MarkdownIt("commonmark").disable(["inline", "code", "html_block"])
# Decks and quotations are cut between lines. In them, a fence may end outside the item of a list in which it began.
FLAT = MarkdownIt("zero").enable("fence").disable("inline")


@dataclass(frozen=True)
class CodeBlock:
    # The indices of its lines, with those of its fences.
    lines: range
    # The opening fence, and what follows it, such as `rust`.
    markup: str
    info: str
    is_closed: bool


def code_blocks(text: str, parser: MarkdownIt) -> list[CodeBlock]:
    blocks = []
    for token in parser.parse(f"{text}\n"):
        if token.type in ("fence", "code_block") and token.map:
            lines = range(*token.map)
            has_end = len(lines) == token.content.count("\n") + 2
            # If its author has forgotten the end, the end of the next block passes for it.
            has_next_block = re.search(rf"(?m)^[ \t]*{token.markup} *\w+[ \t]*$", token.content)
            blocks.append(CodeBlock(lines, token.markup, token.info, has_end and not has_next_block))
    return blocks


def fences_in(lines: list[str]) -> dict[int, CodeBlock]:
    """The fenced blocks, however far they are indented, by the index of their first line."""
    return {block.lines.start: block for block in code_blocks("\n".join(map(str.lstrip, lines)), FLAT)}


def placed_lines(text: str) -> list[tuple[int, str]]:
    """The lines as the parsers count them, each with its place in the text."""
    return [(line.start(), line[1]) for line in re.finditer(r"([^\r\n]*)(?:\r\n?|\n|\Z)", text)]


def between_code(text: str) -> list[tuple[int, int]]:
    """Where each stretch of the text without a block of code begins and ends."""
    places = [*(place for place, _ in placed_lines(text)), len(text)]
    borders = [places[at] for block in code_blocks(text, COMMONMARK) for at in (block.lines.start, block.lines.stop)]
    return list(zip([0, *borders[1::2]], [*borders[::2], len(text)], strict=True))
