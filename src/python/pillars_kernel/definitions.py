"""Finds the variables, constants and statics at the top level of a cell."""

import re
from collections.abc import Iterator
from dataclasses import dataclass

COMMANDS = re.compile(r"(?:(?:[ \t]*(?://.*)?\n)*[ \t]*(?::\w|!).*(?:\n|$))*")
LITERAL_OR_COMMENT = re.compile(
    r"""//[^\n]*|/\*|\b[bc]?r(#*)".*?"\1|"(?:\\.|[^"\\])*"|'(?:\\.[^']*|[^'\\])'""", re.DOTALL
)
STATEMENT = re.compile(
    r"(?:^|(?<=[;}\]]))\s*(?:pub\b\s*(?:\(\s*\)\s*)?)?(?:const(?=\s+\w+\s*:)|static|let)\b([^;]*)(?=;)"
)


@dataclass(frozen=True)
class Definition:
    """A name, and the places in the cell of its type and its value. A name in a pattern may have no value of its own."""

    name: str
    kind: slice | None
    value: slice | None
    note: str


def masked(code: str) -> str:
    """The code with blanks for its comments, and with `_` for each character in its strings. All places stay the same."""
    result = ""
    while found := LITERAL_OR_COMMENT.search(code, len(result)):
        start, end = found.span()
        if found[0] == "/*":
            depth = 1
            for sign in re.finditer(r"/\*|\*/", code[end:]):
                depth += 1 if sign[0] == "/*" else -1
                if depth == 0:
                    end += sign.end()
                    break
        edge = " " if found[0][0] == "/" else "'" if found[0][0] == "'" else '"'
        result += code[len(result) : start] + edge + (" " if edge == " " else "_") * (end - start - 2) + edge
    return result + code[len(result) :]


def flat(mask: str) -> str:
    """Masked code with blanks for all that stands inside brackets."""
    signs, depth = [], 0
    for sign in mask:
        depth -= sign in ")]}"
        signs.append(" " if depth > 0 else sign)
        depth += sign in "([{"
    return "".join(signs)


def trimmed(mask: str, start: int, end: int) -> slice:
    """A place in masked code, without the blanks around it."""
    part = mask[start:end]
    return slice(end - len(part.lstrip()), start + len(part.rstrip()))


def items(mask: str, place: slice) -> list[slice] | None:
    """The places of the items, if this place in masked code has a tuple or an array."""
    if not re.fullmatch(r"\(\s*\)|\[\s*\]", flat(mask[place])):
        return None
    start = place.start + 1
    parts = re.finditer(r"[^,]+", flat(mask[start : place.stop - 1]))
    return [trimmed(mask, start + part.start(), start + part.end()) for part in parts if part[0].strip()]


def without_commands(source: str) -> str:
    """The cell, masked, with blanks for its commands."""
    commands = COMMANDS.match(source)
    end = commands.end() if commands else 0
    return " " * end + masked(source[end:])


def head(source: str) -> int:
    """The length of what must stay at the top of a cell: its commands and its inner attributes."""
    ends = COMMANDS.match(source), re.match(r"(\s*#!\[\s*\]\n?)*", flat(without_commands(source)))
    return max(found.end() for found in ends if found)


def definitions(source: str) -> list[Definition]:
    """The definitions of a cell, in order."""
    mask = without_commands(source)
    found: list[Definition] = []
    for statement in STATEMENT.finditer(flat(mask)):
        start, end = statement.span(1)
        # In `Box<dyn Iterator<Item = u8>>`, the sign belongs to the type.
        text = statement[1].replace("->", "  ")
        signs = (at for at, sign in enumerate(text) if sign == "=" and text.count("<", 0, at) == text.count(">", 0, at))
        equals = start + next(signs, len(text))
        colon = re.search(r"(?<!:):(?!:)", text[: equals - start])
        pattern = trimmed(mask, start, start + colon.start() if colon else equals)
        kind = trimmed(mask, start + colon.end(), equals) if colon else None
        value = trimmed(mask, equals + 1, end) if equals < end else None
        note = re.match(r";[ \t]*//[ \t]*(.*)", source[end:])
        found += bound(mask, pattern, kind, value, note[1] if note else "")
    return found


def bound(mask: str, pattern: slice, kind: slice | None, value: slice | None, note: str) -> Iterator[Definition]:
    """The names in a pattern. Each in `let (a, b) = (1, 2);` has its own value."""
    if name := re.fullmatch(r"(?:mut\s+)?(\w+)", mask[pattern]):
        yield Definition(name[1], kind, value, note)
        return
    patterns = items(mask, pattern) or []
    values = (items(mask, value) if value else None) or []
    kinds = (items(mask, kind) if kind else None) or []
    if patterns and len(values) == len(patterns) and (kind is None or len(kinds) == len(patterns)):
        for at, part in enumerate(patterns):
            yield from bound(mask, part, kinds[at] if kind else None, values[at], note)
    else:
        for word in re.findall(r"\b(?!mut\b|ref\b)[a-z]\w*\b(?!\s*:)", mask[pattern]):
            yield Definition(word, None, None, note)
