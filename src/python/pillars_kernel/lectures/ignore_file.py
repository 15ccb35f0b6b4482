"""Which files a lecturer withholds on purpose.

These are hidden files and folders, folders named `drafts`, and whatever a file `.pillarsignore` lists. That file has
the syntax of `.gitignore`, without exceptions with `!`. Unlike git, we ignore the case of letters, so that a slip
publishes nothing.
"""

import os
import re
import unicodedata
from contextlib import suppress
from functools import cache
from itertools import product
from pathlib import Path

from pathspec import GitIgnoreSpec

from .mistake import Mistake
from .reading import text_in

IGNORE_FILE = ".pillarsignore"


def is_ignored(path: Path, root: Path) -> bool:
    """Whether a file or a folder below `root` is withheld."""
    parts = path.relative_to(root).parts
    names, is_folder = [folded(part) for part in parts], path.is_dir()
    if any(name.startswith(".") for name in names) or matches(("drafts/",), names, is_folder):
        return True

    # As in git, a subfolder may have a list of its own.
    for depth in range(len(parts)):
        patterns = patterns_in(root.joinpath(*parts[:depth], IGNORE_FILE))
        if matches(patterns, names[depth:], is_folder):
            return True
    return False


def folded(name: str) -> str:
    """The same text for all names that a file system on macOS or Windows may take for one."""
    return unicodedata.normalize("NFC", name).casefold()


def patterns_in(file: Path) -> tuple[str, ...]:
    if not os.path.lexists(file):
        return ()
    try:
        text = text_in(file)
    except OSError as error:
        raise Mistake(f"cannot read {file} ({error.strerror}): make it a readable file") from None

    patterns = []
    for number, line in enumerate(map(str.strip, text.splitlines()), 1):
        # A pattern that silently matched nothing would publish the file that it was meant to withhold.
        if line.startswith("!"):
            raise Mistake(f"{file}, line {number}: exceptions with `!` are not supported; list only what to withhold")
        if line.startswith("#") or not line:
            continue
        pattern = folded(re.sub(r"^\./+|/+", "/", line))
        if "\\" in line or " #" in line or pattern == "/":
            raise Mistake(f"{file}, line {number}: write only a pattern on this line, with `/` between its folders")
        patterns.append(pattern)
    return tuple(patterns)


def matches(patterns: tuple[str, ...], names: list[str], is_folder: bool) -> bool:
    """Whether a pattern matches the path with these names, or one of the folders that lead to it."""
    # No pattern of pathspec reaches beyond a line break.
    names = [name.replace("\n", " ") for name in names]
    folders = ["/".join(names[:depth]) + "/" for depth in range(1, len(names) + is_folder)]
    return any(map(compiled(patterns).match_file, [*folders, "/".join(names)]))


@cache
def compiled(patterns: tuple[str, ...]) -> GitIgnoreSpec:
    spec = GitIgnoreSpec.from_lines([])
    for pattern in patterns:
        # A name with brackets is also matched as it is written. Some, such as `grades [2026-05].csv`, are no valid glob.
        for names in product(*({name, name.replace("[", r"\[")} for name in pattern.split("/"))):
            with suppress(re.error):
                spec += GitIgnoreSpec.from_lines(["/".join(names)])
    return spec
