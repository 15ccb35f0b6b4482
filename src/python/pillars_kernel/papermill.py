"""Parameters of notebooks in Rust: `papermill in.ipynb out.ipynb -p SEED 7` runs the cell tagged `parameters` with 7 as the
value of SEED. The cell that papermill injects is an edited copy of that cell, and the original is skipped. So each type stays,
and what is computed from a parameter follows.

Papermill has no entry point for languages; it imports those of engines.
"""
import re
import threading
import weakref

from click import ClickException
from papermill.exceptions import PapermillException
from papermill.models import Parameter
from papermill.translators import Translator, papermill_translators

from .definitions import definitions, head, items, masked
from .kinds import FLOAT, FLOATS, INTEGER, INTEGERS, NUMBERS, OPEN, UNKNOWN, fields, kind_in, settled

# The types of text and of paths, and how their values are written.
TEXTS = {"&str": "{}", "&'static str": "{}", "String": "{}.to_owned()"}
PATHS = {"PathBuf": "std::path::PathBuf::from({})", "&Path": "std::path::Path::new({})"}
# A value that is made from one string, in masked code.
CONVERSION = re.compile(r'(?:[\w:]+::from\(\s*("_*")\s*\)|("_*")\.into\(\)|("_*")\.parse(?:::<[\w:]+>)?\(\)(?:\?|\.unwrap\(\)|\.expect\("_*"\)))')
# Text that is surely Rust: a string, a path with `::`, a call, a struct or a closure.
RUST = re.compile(r'".*"|[A-Za-z_]\w*(::[A-Za-z_]\w*)+|["&A-Za-z_].*\)\??|\w+!\[.*\]|[A-Z]\w* \{.*\}|(move )?\|.*\|.+', re.DOTALL)


class ParameterError(PapermillException, ClickException):
    """On the command line, papermill shows it without a traceback."""


class RustTranslator(Translator):
    # Papermill reads the parameters cell first, and then asks for the new one without it. The reference is weak, so that
    # the cell of a notebook that was only inspected does not get into the next one.
    seen = threading.local()

    @classmethod
    def inspect(cls, parameters_cell):
        cls.seen.cell = weakref.ref(parameters_cell)
        source = parameters_cell["source"]
        return [Parameter(name, "None" if UNKNOWN in kind else settled(kind), source[found.value or slice(0)], found.note)
                for name, (found, kind, _) in parameters_in(source).items()]

    @classmethod
    def codify(cls, parameters, comment="Parameters"):
        cell = vars(cls.seen).pop("cell", lambda: None)()
        source = cell["source"] if cell else ""
        defined, changes, added = parameters_in(source), [], f"// {comment}\n"
        for name, value in parameters.items():
            try:
                if name in defined:
                    changes += [with_default(source, defined[name][0], *edit) for edit in edits(source, *defined[name], value)]
                else:
                    added += "const {}: {} = {};\n".format(name, *written(value, kind_of(value)))
            except ValueError as error:
                raise ParameterError(f"parameter {name}: {error}") from None
        top = head(source)
        changes.append((slice(top, top), added if source[:top][-1:] in "\n" else f"\n{added}"))
        for place, text in sorted(changes, key=lambda change: change[0].start, reverse=True):
            source = source[:place.start] + text + source[place.stop:]
        if cell and "skip-execution" not in cell.metadata.tags:
            cell.metadata.tags = [*cell.metadata.tags, "skip-execution"]
        return source


def parameters_in(source):
    """For each name in a cell: its definition, its type, and the types of the names before it."""
    found, known = {}, {}
    for definition in definitions(source):
        name, value = definition.name, source[definition.value or slice(0)]
        kind = source[definition.kind] if definition.kind else kind_in(value, known)
        # In `let path = "a"; let path = Path::new(path);` the parameter is the first.
        is_derived = re.search(rf"(?<![\w.]){name}\b", masked(value)) or re.search(rf"{{{name}[:}}]", value)
        if name not in found or not is_derived:
            found[name] = definition, kind, dict(known)
        known[name] = kind
    return found


def edits(source, definition, kind, known, value):
    """The places in the cell that change for this value, each with its new text."""
    if not definition.value:
        raise ValueError(f"it has no value of its own in the cell tagged `parameters`: define it as `let {definition.name} = ..;`")
    before = source[definition.value]
    if isinstance(value, str) and value in known and kind not in TEXTS:
        return [(definition.value, value if definition.kind else typed_as(before, value))]
    found = CONVERSION.fullmatch(masked(before))
    if found and type(value) in (str, int, float) and kind not in TEXTS and not RUST.fullmatch(str(value)):
        start, end = found.span(found.lastindex)
        return [(definition.value, before[:start] + quoted(str(value)) + before[end:])]
    if not definition.kind:
        return [(definition.value, like(before, kind, known, value))]
    own = kind_in(before, known)
    # An alias, or a type with a `_`, tells less than the value does.
    is_alias = re.fullmatch(r"[A-Z]\w*", kind) and kind not in TEXTS and own in (*NUMBERS, "bool", "&str")
    if is_alias:
        return [(definition.value, written(value, own)[1])]
    text = like(before, own, known, value) if re.search(r"\b_\b", kind) else written(value, kind)[1]
    return [(definition.kind, written(value, kind)[0]), (definition.value, text)]


def with_default(source, definition, place, text):
    """An edit whose new value may use the old one, as `-p load 'load * 2.0'` does."""
    named = re.compile(rf"(?<![\w.:]){definition.name}\b(?![(!:])")
    if place == definition.value and named.search(masked(text)) and not named.search(masked(source[place])):
        kind = f": {source[definition.kind]}" if definition.kind else ""
        return place, f"{{ let {definition.name}{kind} = {source[place]}; {text} }}"
    return place, text


def like(before, kind, known, value):
    """A value for a `let` without a type. It has the type of the expression `before`, or leaves it as open as that does."""
    after, text = written(value, kind, suffixed=True)
    found = kind_in(text, known)
    if found == kind and UNKNOWN not in kind:
        return text
    if kind in NUMBERS and found in NUMBERS and (kind in (*FLOATS, FLOAT)) != (found in (*FLOATS, FLOAT)):
        raise mismatch(value, kind)
    if ";" in kind and (after != kind or isinstance(value, str)):
        # An array of another length has another type. Its first item can tell the type of the others.
        old, new = (items(masked(it), slice(it.find("["), len(it))) for it in (before, text))
        if UNKNOWN in kind and old and new and ";" not in masked(before):
            return text[:new[0].start] + typed_as(before[old[0]], text[new[0]]) + text[new[0].stop:]
        return text
    # No two closures have the same type.
    return text if re.match(r"(move\s*)?\|", before) else typed_as(before, text)


def typed_as(before, text):
    """Both branches of an `if` have the same type, so the compiler takes it from the one that never runs."""
    return f"if false {{ {before} }} else {{ {text} }}"


def mismatch(value, kind):
    names = {INTEGER: "an integer", FLOAT: "a floating-point number"}
    advice = ": write it as a Rust expression" if kind[0].isupper() and "<" not in kind and kind not in (*TEXTS, *PATHS) else ""
    return ValueError(f"{value!r} is not {names.get(kind, f'a value of type {settled(kind)}')}{advice}")


def kind_of(value):
    """The type of a value for which the notebook has none."""
    if isinstance(value, list):
        kinds = [kind_of(item) for item in value]
        return f"[{'f64' if 'f64' in kinds or not kinds else kinds[0]}; 0]"
    kinds = {bool: "bool", int: "i64", float: "f64", str: "&str"}
    if type(value) not in kinds:
        raise ValueError(f"the Rust type of {value!r} is unknown: define the parameter in the cell tagged `parameters`")
    return kinds[type(value)]


def written(value, kind, suffixed=False):
    """Type and value as Rust has them. Text is Rust itself where the type is not text: `-p RUNS '2 * 100'`. If `suffixed`,
    numbers name their type."""
    if found := re.fullmatch(r"Option<(.*)>", kind, re.DOTALL):
        if value is None or value in ("None", "null"):
            return kind, "None"
        if isinstance(value, str) and re.fullmatch(r"Some\(.*\)", value, re.DOTALL) and found[1].strip() not in TEXTS:
            return kind, value
        return kind, f"Some({written(value, found[1].strip(), suffixed)[1]})"
    if kind == UNKNOWN:
        return kind, converted(value)
    if value is None:
        kind = settled(kind)
        raise ValueError(f"null is not a value of type {kind}: give the parameter the type Option<{kind}> in the cell tagged `parameters`")
    if kind == OPEN:
        is_rust = isinstance(value, str) and RUST.fullmatch(value)
        return kind, value if is_rust else written(value, kind_of(value))[1]
    if (found := re.fullmatch(r"Vec<(.*)>", kind, re.DOTALL)) and isinstance(value, list):
        return kind, f"vec![{', '.join(written(item, found[1].strip(), suffixed)[1] for item in value)}]"
    path = PATHS.get(re.sub(r"'static |\w+::", "", kind))
    if path and type(value) in (str, int, float) and not RUST.fullmatch(str(value)):
        return kind, path.format(quoted(str(value)))
    if kind == "char" and len(str(value)) == 1:
        return kind, "'\\''" if value == "'" else f"'{quoted(str(value))[1:-1]}'"
    if isinstance(value, str) and kind not in TEXTS:
        return kind, value
    if isinstance(value, list) and re.fullmatch(r"&?('static )?[(\[].*[)\]]", kind, re.DOTALL):
        return listed(value, kind, suffixed)
    if isinstance(value, bool) and kind == "bool":
        return kind, str(value).lower()
    if isinstance(value, (int, float)) and not isinstance(value, bool):
        suffix = f"_{kind}" if suffixed and kind not in (INTEGER, FLOAT) else ""
        if kind in (*FLOATS, FLOAT):
            return kind, number(float(value), settled(kind), suffix)
        if kind in (*INTEGERS, INTEGER) and float(value).is_integer() and fits(int(value), kind):
            return kind, f"{int(value)}{suffix}"
    if kind in TEXTS:
        return kind, TEXTS[kind].format(quoted(str(value)))
    raise mismatch(value, kind)


def converted(value):
    """An expression that converts a value to a type which only the compiler knows."""
    if value is None:
        return "None"
    if isinstance(value, bool):
        return str(value).lower()
    if isinstance(value, list):
        return f"[{', '.join(map(converted, value))}].into()"
    if isinstance(value, str):
        return value if RUST.fullmatch(value) or value in ("true", "false") else f"{quoted(value)}.into()"
    if not isinstance(value, (int, float)):
        raise ValueError(f"{value!r} cannot be converted: write it as a Rust expression")
    text = str(value).removesuffix(".0")
    return f'"{text}".parse().expect("{text} is not a value of this parameter\'s type")'


def listed(values, kind, suffixed):
    """An array may have another length than before; a tuple may not."""
    reference, opening, inner = re.fullmatch(r"(&?(?:'static )?)([(\[])(.*)[)\]]", kind, re.DOTALL).groups()
    if opening == "(":
        kinds = fields(inner)
        if len(kinds) != len(values):
            raise mismatch(values, kind)
        return kind, f"{reference[:1]}({', '.join(written(value, kind, suffixed)[1] for value, kind in zip(values, kinds))})"
    inner, length, _ = inner.rpartition(";") if re.search(r";[^\]]*$", inner) else (inner, "", "")
    parts = [written(value, inner.strip(), suffixed) for value in values]
    inner = parts[0][0] if parts else inner.strip()
    text = f"[{', '.join(text for _, text in parts)}]"
    if suffixed and not parts and UNKNOWN not in inner:
        text = f"<[{settled(inner)}; 0]>::default()"
    return f"{reference}[{inner}{f'; {len(parts)}' if length else ''}]", reference[:1] + text


def fits(value, kind):
    if kind == INTEGER:
        return True
    bits = int(kind[1:].replace("size", "64"))
    return 0 <= value < 2 ** bits if kind[0] == "u" else -(2 ** (bits - 1)) <= value < 2 ** (bits - 1)


def number(value, kind, suffix):
    names = {"inf": "INFINITY", "-inf": "NEG_INFINITY", "nan": "NAN"}
    return f"{kind}::{names[str(value)]}" if str(value) in names else f"{value}{suffix}"


def quoted(text):
    escaped = (f"\\{c}" if c in '"\\' else c if c.isprintable() else f"\\u{{{ord(c):x}}}" for c in text)
    return f'"{"".join(escaped)}"'


def __getattr__(name):
    """As an engine (`--engine pillars`), this module is papermill's own."""
    from papermill.engines import NBClientEngine

    return getattr(NBClientEngine, name)


papermill_translators.register("rust", RustTranslator)
