"""The lines between two `---` at the top of a deck file, which say what its title slide shows."""

import re

import yaml

from .private import public_text

FRONT_MATTER = re.compile(r"\A\s*---[ \t]*\n(\s*[\w-]+ *:.*\n(?:(?!## ).*\n)*?)(?:---|\.\.\.)[ \t]*(?=\n|\Z)")
# A key, with the rest of its line and the indented lines or the list below it.
SETTING = re.compile(r"(?m)^([\w-]+) *:(.*(?:\n[- \t].*)*)")
KEYS = ("title", "subtitle", "course", "lecturer", "date")


def split_front_matter(text: str) -> tuple[dict[str, str], str]:
    """The settings, and the rest of the file, whose lines keep their numbers."""
    if not (found := FRONT_MATTER.match(text)):
        return {}, text
    settings = {key.lower(): value_of(value.expandtabs()) for key, value in SETTING.findall(public_text(found[1]))}
    if "author" in settings:
        settings.setdefault("lecturer", settings.pop("author"))
    return settings, "\n" * found[0].count("\n") + text[found.end() :]


def value_of(written: str) -> str:
    """Other programs for slides want YAML here, so its lists, quotes and blocks are understood.

    Any other value is plain text. YAML would refuse `Week 3: Quorums`, and cut `Lecture #3` short."""
    try:
        node = yaml.compose(written, yaml.BaseLoader)
    except (yaml.YAMLError, RecursionError):
        node = None

    if isinstance(node, yaml.SequenceNode):
        items = [text_of(item, written) for item in node.value]
    else:
        items = [node.value if isinstance(node, yaml.ScalarNode) and node.style else written]
    return ", ".join(" ".join(item.split()) for item in items if item.strip())


def text_of(item: yaml.Node, written: str) -> str:
    if isinstance(item, yaml.ScalarNode):
        return str(item.value)
    return written[item.start_mark.index : item.end_mark.index].rstrip()
