"""The lines between two `---` at the top of a deck file, which say what its title slide shows.

Other programs for slides write these in YAML. `pillars check` has no package to read that, and names and dates need
only `key: value` and lists."""

import re

from .private import public_text

FRONT_MATTER = re.compile(r"\A\s*---[ \t]*\n(\s*[\w-]+ *:.*\n(?:(?!## ).*\n)*?)(?:---|\.\.\.)[ \t]*(?=\n|\Z)")
# A key, with the rest of its line and the indented lines or the list below it.
SETTING = re.compile(r"(?m)^([\w-]+) *:(.*(?:\n[- \t].*)*)")
KEYS = ("title", "subtitle", "course", "lecturer", "date")


def split_front_matter(text: str) -> tuple[dict[str, str], str]:
    """The settings, and the rest of the file, whose lines keep their numbers."""
    if not (found := FRONT_MATTER.match(text)):
        return {}, text
    settings = {key.lower(): value_of(value) for key, value in SETTING.findall(public_text(found[1]))}
    if "author" in settings:
        settings.setdefault("lecturer", settings.pop("author"))
    return settings, "\n" * found[0].count("\n") + text[found.end() :]


def value_of(written: str) -> str:
    text = re.sub(r"\A *[|>][-+]?\n", "", written).strip()
    if text.startswith("[") and text.endswith("]"):
        items = text[1:-1].split(",")
    else:
        items = re.split(r"(?m)^\s*- +", text)
    words = (" ".join(item.split()) for item in items if item.strip())
    return ", ".join(re.sub(r"""\A(["'])(.*)\1\Z""", r"\2", item) for item in words)
