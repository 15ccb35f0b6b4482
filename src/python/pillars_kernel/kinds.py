"""Tells the type of a Rust expression, as far as its text does."""

import re
from collections.abc import Mapping

from .definitions import flat, items, masked

# The types of numbers without a suffix, which later code may settle.
INTEGER, FLOAT = "{integer}", "{float}"
# A type that only the compiler knows, and one that the expression leaves to later code, as `None` does.
UNKNOWN, OPEN = "?", "_"

FLOATS = ("f32", "f64")
INTEGERS = tuple(sign + size for sign in "iu" for size in ("8", "16", "32", "64", "128", "size"))
NUMBERS = (*FLOATS, *INTEGERS, INTEGER, FLOAT)
NUMBER = re.compile(
    rf"(?:0[xob][\da-fA-F_]+?|\d[\d_]*(\.(?:\d[\d_]*)?)?([eE][+-]?\d[\d_]*)?)({'|'.join(FLOATS + INTEGERS)})?"
)
# Forms of expressions, without what stands in their brackets, and their types.
FORMS = {
    r'"_*"': "&str",
    r"'_*'": "char",
    r"true|false": "bool",
    r"None": f"Option<{OPEN}>",
    r"Vec::new\( *\)": f"Vec<{OPEN}>",
    r'"_*"\.to_owned\(\)|format!\( *\)|[\w.:"() ]*\.to_string\(\)': "String",
    r"(?:\w+::)*Path::new\( *\)": "&Path",
    r"(?:\w+::)*Path(?:Buf)?::\w+\( *\)(?:\.(?:join|to_path_buf)\( *\))+": "PathBuf",
}
# A struct, a variant of an enum, or the call of a constructor.
NAMED = re.compile(r"(?:[a-z]\w*::)*([A-Z]\w*)(?:\s*\{ *\}|::(?:new|default|from\w*)\( *\)|::[A-Z][a-z]\w*(?:\( *\))?)")


def kind_in(expression: str, known: Mapping[str, str]) -> str:
    """The type of an expression, in which the `known` names have these types."""
    mask = masked(expression).strip()
    form = flat(mask)
    if number := NUMBER.fullmatch(mask):
        point, exponent, suffix = number.groups()
        return suffix or (FLOAT if point or exponent else INTEGER)
    if mask in known:
        return known[mask]
    for pattern, kind in FORMS.items():
        if re.fullmatch(pattern, form):
            return kind
    if found := re.fullmatch(r"(vec!|&|Some|)\s*(\[ *\]|\( *\))", form):
        return kind_of_brackets(found[1], mask[found.start(2) :], known)
    if (named := NAMED.fullmatch(form)) and not named[1].endswith(("Vec", "Deque", "Set", "Heap")):
        return named[1]
    if (cast := re.fullmatch(r"[\w.:() ]+ as (\w+)", form)) and cast[1] in NUMBERS:
        return cast[1]
    # The sign of an exponent is no operator.
    operands = re.finditer(r"(?:\b\d[\d_.]*[eE][+-]|[^-+*/%])+", form)
    parts = [mask[operand.start() : operand.end()] for operand in operands if operand[0].strip()]
    kinds = [kind_in(part, known) for part in parts if part != mask]
    return common(kinds) if kinds and all(kind in NUMBERS for kind in kinds) else UNKNOWN


def kind_of_brackets(before: str, mask: str, known: Mapping[str, str]) -> str:
    """The type of a list, a tuple or a `Some`. `before` is what precedes the brackets."""
    parts = [mask[part] for part in items(mask, slice(0, len(mask))) or []]
    length = str(len(parts))
    if len(parts) == 1 and (at := flat(parts[0]).find(";")) >= 0:
        parts, length = [parts[0][:at]], parts[0][at + 1 :].strip()
    kinds = [kind_in(part, known) for part in parts]
    if before in ("Some", "vec!"):
        return f"{'Option' if before == 'Some' else 'Vec'}<{common(kinds)}>"
    if mask[0] == "[":
        return f"{before}[{common(kinds)}; {length}]"
    if len(kinds) > 1:
        return f"{before}({', '.join(kinds)})"
    return kinds[0] if kinds and not before and not mask[:-1].rstrip().endswith(",") else UNKNOWN


def common(kinds: list[str]) -> str:
    """The type of values that must have the same one: the most definite of theirs."""

    def vagueness(kind: str) -> tuple[int, ...]:
        return len(re.findall(r"\b_\b", kind)), kind.count(UNKNOWN), kind.count(INTEGER), kind.count(FLOAT)

    return min(kinds, key=vagueness, default=OPEN)


def settled(kind: str) -> str:
    """The type if no later code settles its numbers."""
    return kind.replace(INTEGER, "i32").replace(FLOAT, "f64")


def fields(kinds: str) -> list[str]:
    """The types in a list with commas, such as the inside of a tuple's type."""
    form = flat(kinds.replace("<", "(").replace(">", ")"))
    return [kinds[part.start() : part.end()].strip() for part in re.finditer(r"[^,]+", form) if part[0].strip()]
