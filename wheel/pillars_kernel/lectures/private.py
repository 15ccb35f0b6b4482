"""Separates a notebook's private notes from what may be published. Every export takes its cells from here."""

import re
from collections.abc import Callable
from difflib import get_close_matches
from typing import Any
from urllib.parse import unquote

from .cells import HEADING
from .markers import RUST_TOKEN, is_label, marker_in_code, marker_in_text, prose_lines
from .unplayed import unplayed

USUAL_MARKER = re.compile(r"(?im)[#*\s]*private notes?[* ]*([:.]|\r?$)")
# What a note may stand in. Left open, such an element would swallow the rest of the page.
CONTAINER = re.compile(r"<(/?)(details|div|blockquote|section|aside|table|ul|ol)\b[^>]*>", re.IGNORECASE)
EMPTY_CONTAINERS = re.compile(r"(?i)(?:\s|<!--|<(?:details|summary|div|blockquote|section|aside|h\d|p)\b[^>]*>)*\Z")
Warn = Callable[[str], object]


def says_private(tag: str) -> bool:
    """Whether a tag means "private" or "private notes", even with a slip of the pen."""
    words = re.findall(r"[^\W_]+", tag.lower())[:3]
    others = set(words) - {"node", "nodes", "votes", "not"}
    has_notes = get_close_matches("notes", others, cutoff=0.75)
    return bool(get_close_matches("private", words, cutoff=0.8) and (len(words) == 1 or has_notes))


def is_private(cell: Any) -> bool:
    """Whether a cell has the tag. `separated` gives it to every private part.

    The new version of a cell, which `pillars update` shows below the user's own, is never public either."""
    return any(says_private(str(tag)) or tag == "new-version" for tag in cell.metadata.get("tags", []))


def public_text(text: str) -> str:
    """The Markdown before the first private note."""
    if (start := marker_in_text(text)) is None:
        return text
    kept = EMPTY_CONTAINERS.sub("", text[:start])
    if kept.rfind("<!--") > kept.rfind("-->"):
        kept += " -->"
    unclosed: list[str] = []
    for slash, name in CONTAINER.findall(re.sub("`[^`]*`", "", "\n".join(line for _, line in prose_lines(kept)))):
        unclosed = unclosed[:-1] if slash else [*unclosed, name]
    return kept + "".join(f"\n\n</{name}>" for name in reversed(unclosed))


def public_slide(keys: Any) -> Any:
    """A slide from a cell's metadata, without a private note in its text."""
    has_text = isinstance(keys, dict) and isinstance(keys.get("text"), str)
    return {**keys, "text": public_text(keys["text"])} if has_text else keys


def changed(cell: Any, **fields: Any) -> Any:
    """A copy of the cell, of the same class: `pillars check` works without nbformat."""
    return type(cell)({**cell, **fields})


def private_part(cell: Any, start: int = 0) -> Any:
    part = changed(cell, source=cell.source[start:], metadata=type(cell)({"tags": ["private"]}))
    part.pop("id", None)
    return part


def divided(cell: Any, start: int) -> list[Any]:
    """The part of a cell before its note, unless that is empty, and then the note."""
    note = private_part(cell, start)
    # The public part shares the cell's metadata, which `pillars slides --text` edits.
    if cell.cell_type == "code":
        kept = changed(cell, source=cell.source[:start].rstrip())
        # If the note has code, the outputs may be that code's.
        has_code = RUST_TOKEN.sub(lambda token: "" if token[1] else token[0], note.source).strip()
        (kept if has_code else note)["outputs"] = []
    else:
        kept = changed(cell, source=public_text(cell.source))
        if pictures := cell.get("attachments"):
            shown = unquote(kept.source)
            kept["attachments"] = {name: it for name, it in pictures.items() if f"attachment:{unquote(name)}" in shown}
    return [kept, note] if kept.source.strip() else [private_part(cell)]


def separated(cells: list[Any], warn: Warn = lambda _: None) -> list[Any]:
    """Makes each private note a cell with the tag `private`. A note runs from its marker to the end of its cell.

    Outputs no longer show the author's moves on boards and in live views.
    `warn` gets a sentence wherever more may be hidden than the author has meant."""
    parts, is_below_marker = [], False
    for number, cell in enumerate(map(unplayed, cells), 1):
        name = f'the cell "{cell["id"]}"' if "id" in cell else f"cell {number}"
        is_code = cell.cell_type == "code"
        is_below_marker = is_below_marker and (is_code or not HEADING.match(cell.source.lstrip()))

        if is_private(cell):
            parts.append(cell)
        elif is_below_marker:
            warn(f"{name} follows the heading of a private note, and is left out; if it is public, give it a heading")
            parts.append(private_part(cell))
        elif (start := (marker_in_code if is_code else marker_in_text)(cell.source)) is None:
            parts.append(cell)
        else:
            note = cell.source[start:]
            parts += divided(cell, start)
            if is_code or not USUAL_MARKER.match(note) or re.search(r"\n##? ", note.lstrip()):
                # The sentence does not quote the note, because the log of a workflow may be public.
                line = cell.source.count("\n", 0, start) + 1
                warn(
                    f"{name} is left out from its line {line} on, as a private note; "
                    "if that is wrong, use other words, or move the note to a cell of its own"
                )
            # A heading with nothing below it announces the cells that follow.
            is_below_marker = not is_code and is_label(note)
    return parts


def public_cells(cells: list[Any], warn: Warn = lambda _: None) -> list[Any]:
    return [cell for cell in separated(cells, warn) if not is_private(cell)]
