"""A deck as Markdown: a heading for each slide, its settings in a fenced block, and then its text."""

import re
from dataclasses import dataclass, field
from typing import Any

from .cells import HEADING
from .code_blocks import fences_in
from .markers import marker_in_text
from .mistake import Mistake
from .private import says_private

SETTINGS = ("at", "cell", "edit", "from", "to", "mark", "quote", "output", "set", "step", "crop", "choices", "given")
NOTES = re.compile(r"(?i)#+ *(?:(private)(?: notes?)?|notes?)[.:]?")
CODE_OR_COMMENT = re.compile(r"(?s)(`[^`\n]*`)|<!--.*?-->")
# Other programs want this between slides.
RULE = re.compile(r"(?m)^-{3,}\s*\Z")


@dataclass
class Entry:
    """A written slide, whose `keys` have the form that they have in a cell's metadata."""

    keys: Any
    place: str
    opens_column: bool = False
    # The line of its heading, if it stands in a file.
    line: int = 0
    at: str | None = None
    notes: str = ""
    private_notes: str = ""
    mistakes: list[str] = field(default_factory=list)

    def add_setting(self, line: str) -> None:
        name, _, value = (part.strip() for part in line.partition(":"))
        name = name.lower()
        if name not in SETTINGS or not value:
            raise Mistake(f"`{line}` is not a setting; write one of {', '.join(SETTINGS)}, a colon and a value")
        # Backticks keep the spaces at the ends of a text.
        value = value[1:-1] if re.fullmatch("`.+`", value) else value

        if name in ("mark", "quote"):
            self.keys.setdefault(name, []).append(value)
        elif name == "set":
            label, _, position = value.partition(" = " if " = " in value else "=")
            self.keys.setdefault(name, {})[label.strip()] = position.strip()
        elif name in ("from", "to"):
            if len(self.keys.setdefault("lines", [])) != ("from", "to").index(name):
                raise Mistake('a slide shows one piece of code; write "from" once, and any "to" after it')
            self.keys["lines"].append(value)
        elif name in self.keys or (name == "at" and self.at):
            raise Mistake(f'"{name}" is set twice; remove one')
        elif name == "at":
            self.at = value
        else:
            self.keys[name] = value_of(name, value)


def value_of(name: str, text: str) -> Any:
    if name in ("output", "step") and re.fullmatch(r"-?\d+", text):
        return int(text)
    if name == "step":
        return -1 if text == "end" else text
    if name == "crop":
        return [int(number) for number in re.findall(r"\d+", text)]
    if name == "choices":
        return {"yes": True, "true": True, "no": False, "false": False}.get(text.lower(), text)
    return text


def blocks_of(text: str, file: str) -> list[tuple[int, str]]:
    """The lines with their numbers, without comments. Fenced code counts as one line."""
    blocks: list[tuple[int, str]] = []
    lines, at = text.splitlines(), 0
    fences = fences_in(lines)
    while at < len(lines):
        start, place = at, f"{file}, line {at + 1}"
        if fence := fences.get(start):
            if not fence.is_closed:
                raise Mistake(f"{place}: end this block with {fence.markup}")
            block, at = "\n".join(lines[start : fence.lines.stop]), fence.lines.stop
        else:
            block, at = uncommented(lines, start, place)
            # A fence that begins in a comment hides nothing after it.
            if any(fences[it].lines.stop > at for it in range(start, at) if it in fences):
                fences = fences_in([""] * at + lines[at:])
        blocks.append((start + 1, block))
    return blocks


def uncommented(lines: list[str], start: int, place: str) -> tuple[str, int]:
    """The line without its comments, which may go on in the lines below it, and the index of the next line."""
    text, end = lines[start], start + 1
    while "<!--" in CODE_OR_COMMENT.sub("", text):
        if end == len(lines) or "<!--" in lines[end].partition("-->")[0]:
            raise Mistake(f"{place}: end this block with -->")
        text, end = f"{text}\n{lines[end]}", end + 1
    return CODE_OR_COMMENT.sub(r"\1", text), end


def resembles_private_marker(block: str) -> bool:
    """A deck is stricter than a cell, because a false alarm only fails the check: "Private notes ask" counts."""
    label = re.match(r"[#>\s]*(?:[*_(\[]+(?=\w))?((\w+)[^:*]*)", block)
    is_labelled = label and all(map(says_private, label.groups())) and not re.fullmatch(r"\s*[a-z]+[.,]\s*", block)
    return bool(is_labelled) or marker_in_text(block) is not None


def entries_in(text: str, file: str) -> list[Entry]:
    slides: list[tuple[Entry, list[str]]] = []
    opens_column = True
    for number, block in blocks_of(text, file):
        is_marker = NOTES.fullmatch(block.strip()) or resembles_private_marker(block)
        heading = None if is_marker else HEADING.fullmatch(block.strip())
        if heading and heading[1] == "#":
            opens_column = True
        elif heading and heading[1] == "##":
            place = f"the slide in line {number} of {file}"
            slides.append((Entry({"title": heading[2]}, place, opens_column, number), []))
            opens_column = False
        elif not opens_column:
            slides[-1][1].append(block)
        elif block.strip() and not RULE.match(block):
            raise Mistake(f"{file}, line {number}: this text is on no slide; put `## A statement` above it")

    for entry, blocks in slides:
        add_body(entry, blocks)
    return [entry for entry, _ in slides]


def add_body(entry: Entry, blocks: list[str]) -> None:
    parts, part = {"text": "", "notes": "", "private": ""}, "text"
    has_settings = False
    for block in blocks:
        is_private_subheading = part == "private" and block.lstrip().startswith("####")
        if (notes := NOTES.fullmatch(block.strip())) and not is_private_subheading:
            part = "private" if notes[1] else "notes"
        elif part != "private" and resembles_private_marker(block):
            entry.mistakes.append(f"`{block.strip()}` would be public; write `### Private notes`, or use other words")
        elif re.match(r"(?i)\s*(`{3,}|~{3,}) *slides?\s*\n", block):
            if has_settings:
                entry.mistakes.append("it has two blocks of settings; join them, or put `## A statement` between them")
            has_settings = True
            for line in filter(str.strip, block.splitlines()[1:-1]):
                try:
                    entry.add_setting(line.strip())
                except Mistake as mistake:
                    entry.mistakes.append(str(mistake))
        elif not has_settings and re.match(r"(?i)(`{3,}|~{3,}).*\n(\w+:.*\n)*(cell|at|edit): *[\w -]+\n", block):
            entry.mistakes.append("its settings would be shown as code; begin their block with ```slide")
        elif re.match(r"##[^# ]", block):
            entry.mistakes.append(f"`{block}` begins no slide; put a space after ##")
        else:
            parts[part] += f"{block}\n"

    parts = {name: RULE.sub("", text) for name, text in parts.items()}
    entry.notes, entry.private_notes = parts["notes"].strip(), parts["private"].strip()
    if parts["text"].strip():
        entry.keys["text"] = parts["text"].strip("\n")


def as_text(keys: dict[str, Any], carrier: str) -> str:
    """The Markdown for a slide from the metadata of the cell `carrier`."""
    cell = keys.get("cell", carrier)
    values: dict[str, Any] = {**keys, "cell": cell, "at": [] if cell == carrier else carrier}
    values |= zip(("from", "to"), keys.get("lines", []), strict=False)
    values["set"] = [f"{label} = {position}" for label, position in keys.get("set", {}).items()]
    values["crop"] = "{} to {}".format(*keys["crop"]) if "crop" in keys else []
    values["choices"] = "yes" if keys.get("choices") else []
    values["step"] = "end" if keys.get("step") == -1 else keys.get("step", [])

    settings = ""
    for name in SETTINGS:
        value = values.get(name, [])
        for text in map(str, value if isinstance(value, list) else [value]):
            settings += f"{name}: {text}\n" if text == text.strip(" `") else f"{name}: `{text}`\n"
    return f"## {keys['title']}\n\n```slide\n{settings}```\n\n{keys.get('text', '')}".rstrip()
