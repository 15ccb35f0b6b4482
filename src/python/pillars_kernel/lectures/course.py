"""A lecturer's course from `pillars new`. Its README gives the title, the lecturer's name and the first page."""

import os
import re
from dataclasses import dataclass
from pathlib import Path

from .markers import prose_lines
from .private import public_text
from .reading import text_in
from .withheld import NOTEBOOKS, REQUIREMENTS, course_root

TITLE = re.compile(r"# +(.+?)(?: +#+)?\s*")
# As in "Lecturer: Ada Lovelace", also in bold, in a list or as a heading.
LECTURER = re.compile(r"(?i)[-*_#>\s]*(?:lecturers?|instructors?)[*_\s]*:[*_\s]*(.+?)[*_\\\s]*(?:<br\s*/?>\s*)?")
CODE_OR_COMMENT = re.compile(r"(?ms)(^ *(`{3,}|~{3,})[^`\n]*\n.*?^ *\2|`[^`\n]*`)|<!--.*?(?:-->|\Z)")


@dataclass(frozen=True)
class Course:
    folder: Path
    title: str
    lecturer: str
    # The README without its title, its comments and its private notes.
    text: str

    @property
    def readme(self) -> Path:
        return self.folder / "README.md"


def course_of(notebook: Path) -> Course | None:
    """The course that has this file below its folder `notebooks`."""
    notebook = Path(os.path.abspath(notebook))
    folder = course_root(notebook)
    if folder and (folder / REQUIREMENTS).is_file() and notebook.is_relative_to(folder / NOTEBOOKS):
        return read_course(folder.resolve())
    return None


def read_course(folder: Path) -> Course:
    readme = folder / "README.md"
    text = CODE_OR_COMMENT.sub(r"\1", public_text(text_in(readme) if readme.is_file() else ""))

    title = folder.name
    for start, line in prose_lines(text):
        if heading := TITLE.fullmatch(line):
            title, text = heading[1], text[:start] + text[start + len(line) :]
            break

    names = (found[1] for _, line in prose_lines(text) if (found := LECTURER.fullmatch(line)))
    # The name may be a link to her home page.
    lecturer = re.sub(r"\[([^\]]*)\]\([^)]*\)", r"\1", next(names, ""))
    return Course(folder, title, lecturer, text)
