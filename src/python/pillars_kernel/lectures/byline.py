"""What a title slide says below its title: the course, the lecturer and the date."""

import re

from .course import Course

LINES = ("subtitle", "course", "lecturer", "date")


def as_text(text: str) -> str:
    """Text in which neither Markdown nor HTML finds any markup."""
    return re.sub(r"[!-/:-@\[-`{-~]", lambda sign: f"&#{ord(sign[0])};", text)


def byline(course: Course | None, front_matter: dict[str, str], said: str) -> str:
    """The HTML, without the lines that the slide has `said` already. The deck's settings override the course's."""
    values = ({"course": course.title, "lecturer": course.lecturer} if course else {}) | front_matter
    own_lines = {line.strip("#*_ \\") for line in said.splitlines()}
    lines = [values[key] for key in LINES if values.get(key) and values[key] not in own_lines]
    spans = "".join(f"<span>{as_text(line)}</span>" for line in lines)
    return f'<p class="byline tex2jax_ignore mathjax_ignore">{spans}</p>' if lines else ""
