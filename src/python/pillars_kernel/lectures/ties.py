"""Numbers in the prose that are tied to the run.

An author types `{{slow pages: #}}`, as on a slide. `pillars accept` stores that as
`<span data-tie="slow pages: #; in tail">87</span>`, which every viewer shows as 87."""

import html
import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import Any

from .cells import cell_named, changed, printed_by
from .code_blocks import between_code
from .mistake import Mistake
from .private import Warn
from .quantities import MEASURED, PLACEHOLDER, number_for, options_of, places_of

STORED = r"""<span\s+data-tie=(?P<quote>["'])(?P<words>(?:(?!(?P=quote)).)*)(?P=quote)\s*>(?P<number>[^<]*)</span>"""
IN_PARAGRAPH = r"(?:(?!\n[ \t\r]*\n).)"
CODE = (
    rf"(?<!`)(?P<ticks>`+)(?!`){IN_PARAGRAPH}*?(?<!`)(?P=ticks)(?!`)"
    r"|<(?P<element>code|pre|script|style)\b.*?</(?P=element)>|<!--.*?-->"
)
# A formula, the description of a picture, the address of a link and an HTML tag cannot contain a span.
WITHOUT_HTML = (
    rf"\$\${IN_PARAGRAPH}*?\$\$|\$(?:\\.|(?![$\\]){IN_PARAGRAPH})+\$|\\\\[(\[]{IN_PARAGRAPH}*?\\\\[)\]]"
    r"|\\begin\{(?P<environment>[\w*]+)\}.*?\\end\{(?P=environment)\}"
    r"|!\[[^\]\n]*\]|\]\([^)\n]*\)|<[a-zA-Z][\w-]*\s+[\w-]+=[^<>]*>"
)
# Of two parts that overlap, the one that begins first counts. So braces in code are never seen as a tie.
PART = re.compile(
    rf"(?sm)(?P<stored>{STORED})|(?P<typed>{PLACEHOLDER.pattern})|{CODE}|(?P<without_html>{WITHOUT_HTML})|\\[\\`${{]"
)
# TeX has `{{#1}}` and `{{\#S}}`, and templates have `{{#each}}`.
OTHER_SYNTAX = re.compile(r"\\#|#\w")


@dataclass
class Tie:
    placeholder: str
    # The number that the text has, or None if the tie has only been typed.
    number: str | None


@dataclass
class Prose:
    """The text of a Markdown cell with the numbers of the run."""

    source: str = ""
    # A sentence for each number that was not up to date.
    changes: list[str] = field(default_factory=list)
    # A sentence for each tie that gives no number.
    mistakes: list[str] = field(default_factory=list)


def as_stored(tie: Tie) -> str:
    # Markdown looks for the borders of tables, formulas and code even inside an attribute.
    words = re.sub(r"[|$`\\]", lambda sign: f"&#{ord(sign[0])};", html.escape(tie.placeholder[2:-2]))
    return f'<span data-tie="{words}">{tie.number}</span>'


def as_number(tie: Tie) -> str:
    return tie.number or ""


def typed_ties(text: str) -> list[str]:
    found = PLACEHOLDER.finditer(text)
    return [it[0] for it in found if options_of(it) or not OTHER_SYNTAX.search(it[0])]


def ties_in(text: str, refuse: Warn) -> Iterator[tuple[re.Match[str], Tie]]:
    """Each tie with its place. `refuse` gets a sentence for each one that cannot work where it stands."""
    for part in (part for start, end in between_code(text) for part in PART.finditer(text, start, end)):
        if not ("data-tie" in part[0] or typed_ties(part[0])):
            continue

        if part["typed"]:
            yield part, Tie(re.sub(r"\s+", " ", part[0]), None)
        elif part["stored"] and re.fullmatch(rf"(?:{MEASURED})?", part["number"]):
            yield part, Tie("{{" + html.unescape(part["words"]) + "}}", part["number"])
        elif part["stored"] or re.match(r"<span[^>]*data-tie", part["without_html"] or ""):
            refuse('a tied number is damaged; write it like <span data-tie="mean wait: #">2.5</span>')
        elif part["without_html"]:
            name = next(iter(typed_ties(part[0])), "a tied number")
            refuse(
                f"{name} cannot stand in a formula, an address or a picture's description; "
                "move it into the text, or write \\$ for a dollar sign that begins no formula"
            )


def refreshed(tie: Tie, cells: list[Any]) -> Tie:
    """The tie with the number that the outputs have now, and with the id of the cell that prints it."""
    if not (placeholder := PLACEHOLDER.fullmatch(tie.placeholder)):
        raise Mistake(f"{tie.placeholder} needs one #; write it like {{{{mean wait: #}}}}")

    if name := options_of(placeholder).get("in"):
        try:
            source = cell_named(name, cells, "in")
        except Mistake as mistake:
            raise Mistake(f"{tie.placeholder} has no source: {mistake}") from None
        return Tie(tie.placeholder, number_for(placeholder, printed_by(source)))

    sources = [cell for cell in cells if places_of(placeholder, printed_by(cell))]
    if len(sources) > 1:
        names = ", ".join(str(cell.get("id", cells.index(cell) + 1)) for cell in sources)
        raise Mistake(f"{tie.placeholder} fits the outputs of the cells {names}; name one, as in {{{{… #; in ID}}}}")
    number = number_for(placeholder, "".join(map(printed_by, sources)))
    # With the id, the tie still works when another cell later prints the same words.
    return Tie(f"{tie.placeholder[:-2]}; in {sources[0].id}}}}}" if "id" in sources[0] else tie.placeholder, number)


def updated(text: str, cells: list[Any], write: Callable[[Tie], str] = as_stored) -> Prose:
    prose, end = Prose(), 0
    for part, tie in ties_in(text, prose.mistakes.append):
        try:
            now = refreshed(tie, cells)
        except Mistake as mistake:
            prose.mistakes.append(str(mistake))
            now = tie

        if now.number != tie.number:
            said = f"the text says {tie.number}" if tie.number else "the text has no number yet"
            prose.changes.append(f"{said}, and the run gives {now.number} for {tie.placeholder}")
        if now.number is not None:
            prose.source += text[end : part.start()] + write(now if now.number != tie.number else tie)
            end = part.end()

    prose.source += text[end:]
    return prose


def with_numbers(cells: list[Any], warn: Warn = lambda _: None) -> list[Any]:
    """The cells for an export, in which each tie is the plain number from the saved outputs."""
    exported = []
    for number, cell in enumerate(cells, 1):
        if cell.cell_type == "markdown":
            prose = updated(cell.source, cells, as_number)
            name = f'the cell "{cell["id"]}"' if "id" in cell else f"cell {number}"
            for mistake in prose.mistakes:
                warn(f"{name}: {mistake}")
            cell = cell if prose.source == cell.source else changed(cell, source=prose.source)
        exported.append(cell)
    return exported
