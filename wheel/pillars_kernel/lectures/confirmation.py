"""No program can tell whether "doubles" is still true. So a deck ends with a hash of each thing that its author saw."""

import hashlib
import re
import textwrap

COMMENT = re.compile(r"(?s)<!--\s*Confirmed by `pillars[^:]*:(.*?)-->\s*")


def fingerprint(name: str, content: str) -> str:
    return hashlib.sha256(" ".join([name, *content.split()]).encode()).hexdigest()[:6]


def confirmed(text: str) -> set[str] | None:
    comment = COMMENT.search(text)
    # Nobody has read the result of a merge that has left a conflict here.
    if comment and "=======" in comment[1]:
        return set()
    return set(comment[1].split()) if comment else None


def with_confirmation(text: str, fingerprints: list[str]) -> str:
    lines = textwrap.fill(" ".join(dict.fromkeys(fingerprints)), 120)
    return f"{COMMENT.sub('', text).rstrip()}\n\n<!-- Confirmed by `pillars slides --confirm`:\n{lines}\n-->\n"
