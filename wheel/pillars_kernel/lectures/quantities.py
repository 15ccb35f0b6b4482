"""The numbers on a slide: those that it takes from the run, and those that are typed."""

import re
from collections.abc import Callable
from decimal import ROUND_HALF_UP, Context, Decimal
from typing import Any

from .mistake import Mistake

NUMBER = r"\d+(?:,\d{3}(?!\d))*(?:\.\d+)?"
MEASURED = rf"(?<![\d.])(?<!\d,)[-−]?{NUMBER}(?:e[-+]?\d+)?(?![.,]?\d)"
OPTION = r"\s*;\s*(in [\w-]+|percent|round -?\d)\s*"
# Not Rust's `{:#?}` between braces.
PLACEHOLDER = re.compile(rf"\{{\{{([^{{}}#]*)#(?!\?\}})([^{{}}#]*?)((?:{OPTION})*)\}}\}}")


def filled(text: str, printed: Callable[[str | None], str]) -> str:
    """Replaces `{{mean wait: #}}` by the number that stands so in the outputs. `*` passes over a number.

    `printed` gives the outputs of the cell with an id, or without an id those of the slide's own cell."""

    def pattern(words: str) -> str:
        return MEASURED.join(r"\s+".join(map(re.escape, re.split(r"\s+", part))) for part in words.split("*"))

    def number(placeholder: re.Match[str]) -> str:
        options = dict(option.partition(" ")[::2] for option in re.findall(OPTION, placeholder[3]))
        # A match does not begin inside a number.
        wanted = rf"(?!(?<=[\d.])\d){pattern(placeholder[1])}({MEASURED}){pattern(placeholder[2])}"
        found = re.findall(wanted, printed(options.get("in")))
        if len(found) != 1:
            raise Mistake(f"{placeholder[0]} fits {len(found)} places in the outputs; make it fit one")
        return converted(found[0], options)

    # A line does not end between a number and its per cent sign.
    return re.sub(r"(?<=\d) %", "\u00a0%", PLACEHOLDER.sub(number, text))


def refuse_unfilled(text: str) -> None:
    prose = re.sub(r"(?s)(`+|\$\$?).*?\1", "", PLACEHOLDER.sub("", text))
    if unfilled := re.search(r"\{\{[^}\n]*\}*|\{[^{}\n]* #[^{}\n]*\}+", prose):
        raise Mistake(f"{unfilled[0]} needs one # between double braces; write it like {{{{mean wait: #}}}}")

    # Without braces of its own, TeX takes only the first digit as the argument.
    for formula in re.findall(r"\$[^$]+\$", text):
        if bare := re.search(rf"(?:[_^]|frac(?:\{{+[^{{}}]*\}}+)?|\\sqrt)({PLACEHOLDER.pattern})", formula):
            raise Mistake(f"{bare[1]} is an argument in a formula; put a third pair of braces around it")


def converted(number: str, options: dict[str, str]) -> str:
    if not {"percent", "round"} & options.keys():
        return number
    value = Decimal(number.replace(",", "").replace("−", "-")).scaleb(2 if "percent" in options else 0)
    if "round" in options:
        # The precision is enough for any `f64`.
        value = value.quantize(Decimal(1).scaleb(-int(options["round"])), ROUND_HALF_UP, Context(prec=400))
    return f"{value:,f}"


def numbers_in(text: str) -> set[float]:
    digits = re.sub(r"(?<=\d)(_|\{,\})(?=\d)", "", PLACEHOLDER.sub("", text))
    return {float(number.replace(",", "")) for number in re.findall(rf"(?<![\w.#]){NUMBER}", digits)}


def grounds(entry: dict[str, Any], cells: list[Any]) -> dict[float, list[str]]:
    """For each number that is typed on a slide, the sentences and the lines of code of these cells that have it."""
    text = re.sub(r"(?m)^ *\d+\. |\]\([^)]*\)", "", entry.get("text", ""))  # not a list's numbers, nor a link's
    typed = numbers_in(f"{entry['title']}\n{text}") - numbers_in(entry.get("given", ""))
    found: dict[float, list[str]] = {number: [] for number in sorted(typed)}
    for cell in cells if typed else []:
        for sentence in re.split(r"\n|(?<=[.?!]) ", cell.source):
            for number in numbers_in(sentence) & typed:
                found[number].append(sentence.strip())
    return found
