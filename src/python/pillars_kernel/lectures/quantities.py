"""The numbers that a slide or the prose takes from the run, and those that are typed on a slide."""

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


def options_of(placeholder: re.Match[str]) -> dict[str, str]:
    return dict(option.partition(" ")[::2] for option in re.findall(OPTION, placeholder[3]))


def places_of(placeholder: re.Match[str], printed: str) -> list[str]:
    """The numbers that stand in a text where `{{mean wait: #}}` has its `#`. `*` passes over a number."""

    def pattern(words: str) -> str:
        return MEASURED.join(r"\s+".join(map(re.escape, re.split(r"\s+", part))) for part in words.split("*"))

    # A match does not begin inside a number.
    return re.findall(rf"(?!(?<=[\d.])\d){pattern(placeholder[1])}({MEASURED}){pattern(placeholder[2])}", printed)


def number_for(placeholder: re.Match[str], printed: str) -> str:
    found = places_of(placeholder, printed)
    if len(found) != 1:
        raise Mistake(f"{placeholder[0]} fits {len(found)} places in the outputs; make it fit one")
    try:
        return converted(found[0], options_of(placeholder))
    except ArithmeticError:
        raise Mistake(f"{placeholder[0]} finds a number that is too large to convert; remove its options") from None


def filled(text: str, number: Callable[[re.Match[str]], str]) -> str:
    """Replaces each placeholder on a slide by its number."""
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
    if "round" not in options:
        return f"{value:,f}"

    value = rounded(value, int(options["round"]), "percent" in options)
    # Nobody can count more zeros than `round 9` gives.
    return f"{value:e}" if value and value.adjusted() < -9 else f"{value:,f}"


def rounded(value: Decimal, places: int, is_percent: bool) -> Decimal:
    """Keeps further places where rounding would turn "hardly ever" into "never", or "nearly always" into "always"."""
    # Without `percent`, a share may have been printed either as 0.99996 or as 99.996.
    limits = [0, 100] if is_percent else [0, *(whole for whole in (1, 100) if value < whole)]
    while True:
        # The precision is enough for any `f64`.
        result = value.quantize(Decimal(1).scaleb(-places), ROUND_HALF_UP, Context(prec=400))
        if result == value or result not in limits:
            return result
        places += 1


def numbers_in(text: str) -> set[float]:
    digits = re.sub(r"(?<=\d)(_|\{,\})(?=\d)", "", PLACEHOLDER.sub("", text))
    return {float(number.replace(",", "")) for number in re.findall(rf"(?<![\w.#]){NUMBER}", digits)}


def without_source(entry: dict[str, Any], cells: list[Any]) -> list[float]:
    """The numbers that are typed on a slide, but stand neither in the text nor in the code of these cells."""
    text = re.sub(r"(?m)^ *\d+\. |\]\([^)]*\)", "", entry.get("text", ""))  # not a list's numbers, nor a link's
    typed = numbers_in(f"{entry['title']}\n{text}") - numbers_in(entry.get("given", ""))
    for cell in cells if typed else []:
        typed -= numbers_in(cell.source)
    return sorted(typed)
