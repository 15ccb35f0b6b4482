"""The text with which a lecturer's site begins: that of her README."""

import re
import sys

from book import ROOT
from book.contents import Course

# Earlier releases of `pillars new` wrote the lecturer's manual into the README. This file has each of its passages.
EARLIER_MANUAL = ROOT / "book/templates/earlier-manual.txt"


def without_manual(text: str) -> str:
    """Removes the passages that are as `pillars new` wrote them. A passage that the lecturer has changed is hers."""
    for passage in EARLIER_MANUAL.read_text("utf-8").split("\n\n"):
        # An editor may have wrapped the lines. A table that goes on has been changed.
        text = re.sub(r"\s+".join(map(re.escape, passage.split())) + r" *(?! |\n\|)", "", text)
    return text


def introduction(course: Course) -> str:
    """The Markdown for the first page. The lecturer is told what it lacks."""
    text = without_manual(course.text)
    if text != course.text:
        print(f"{course.readme}: the first page leaves out the instructions that `pillars new` wrote for you")
    if not course.lecturer:
        print(f'{course.readme}: for your name on the title slides, add a line such as "Lecturer: Ada Lovelace"')
    if course.warning:
        print(course.warning, file=sys.stderr)
    return text.strip("\n")
