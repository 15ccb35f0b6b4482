"""No program can tell whether "doubles" is still true. So a deck ends with a hash of each thing that it shows."""

import hashlib
import re
import textwrap

COMMENT = re.compile(r"(?s)<!--\s*Confirmed by `pillars[^:]*:(.*?)-->\s*")
HEADING = "Confirmed by `pillars slides --confirm`, for what the slides show:"


def fingerprint(name: str, content: str) -> str:
    return hashlib.sha256(" ".join([name, *content.split()]).encode()).hexdigest()[:6]


def confirmed(text: str) -> set[str] | None:
    comment = COMMENT.search(text)
    # Nobody has read the result of a merge that has left a conflict here.
    if comment and "=======" in comment[1]:
        return set()
    return set(comment[1].split()) if comment else None


def is_earlier(text: str) -> bool:
    """Whether the confirmation is of the earlier kind, which recorded whole cells."""
    comment = COMMENT.search(text)
    return comment is not None and HEADING not in " ".join(comment[0].split())


def with_confirmation(text: str, fingerprints: list[str]) -> str:
    lines = textwrap.fill(" ".join(dict.fromkeys(fingerprints)), 120)
    return f"{COMMENT.sub('', text).rstrip()}\n\n<!-- {HEADING}\n{lines}\n-->\n"
