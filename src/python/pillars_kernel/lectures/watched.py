"""What a confirmation records of a slide: everything that the slide shows of the notebook, and nothing else."""

from typing import Any

from .cells import has_tag, is_board, is_folded, plain, results
from .confirmation import fingerprint
from .written import Content

VARIES = "nbval-ignore-output"


def fingerprints(content: Content, keys: dict[str, Any]) -> dict[str, str]:
    """A fingerprint for each part of the slide, under a name for messages."""
    source = content.source
    cell = f'the cell "{source.get("id")}"'
    parts = {
        cell: source.source if shows_whole_text(content) else "",
        f"the code from {cell}": "" if content.edit else content.code,
        "its edit": content.edit,
        f"the quotation from {cell}": "\n".join(content.quotes),
        "the list of choices": "\n".join(content.choices),
    }

    if shows_outputs(content) and not has_tag(source, VARIES):
        # With its place, an output does not pass for the one that another slide has confirmed.
        place = [keys.get("output"), keys.get("edit"), sorted(keys.get("set", {}).items())]
        parts[f"the output of {cell}"] = f"{place} {content.description} {content.drawing}"
    for taken in content.numbers:
        if not has_tag(taken.cell, VARIES):
            parts[f"the number {taken.placeholder}"] = f"{taken.cell.get('id')} {taken.number}"
    return {name: fingerprint(name, text) for name, text in parts.items() if text}


def earlier_fingerprints(content: Content, carrier: Any) -> dict[str, str]:
    """Earlier confirmations recorded whole cells. These are the ones among their fingerprints that cover the slide."""
    source = content.source
    cell = f'the cell "{source.get("id")}"'
    parts = {"its edit": content.edit}
    if shows_whole_text(content) or content.quotes or (content.code and not content.edit):
        parts[cell] = source.source

    has_own_number = any(taken.cell is source for taken in content.numbers)
    if (shows_outputs(content) or has_own_number) and not has_tag(source, VARIES):
        printed = "\n".join(plain(output) for output in results(source) if not is_board(output))
        parts[f"the output of {cell}"] = content.description if shows_outputs(content) else printed
    return {name: fingerprint(f"{carrier.get('id')} {name}", text) for name, text in parts.items() if text}


def shows_outputs(content: Content) -> bool:
    """A whole cell of code counts even without results, because their loss is a change too."""
    return bool(content.outputs) or (content.is_whole_cell and content.source.cell_type == "code")


def shows_whole_text(content: Content) -> bool:
    return content.is_whole_cell and not (content.source.cell_type == "code" and is_folded(content.source))
