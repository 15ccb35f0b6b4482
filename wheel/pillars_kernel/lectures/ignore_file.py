"""Which files a lecturer withholds on purpose.

These are hidden files and folders, folders named `drafts`, and whatever a file `.pillarsignore` lists. That file has a
pattern on each line, in a subset of the syntax of `.gitignore`:

| line | withholds |
|---|---|
| `exam.ipynb`, `*.pdf`, `week-1?` | each file or folder with such a name, at any depth |
| `answers/` | each folder with this name |
| `notebooks/week-9/*.csv`, `/notes.md` | this path, counted from the folder of `.pillarsignore` |
| `notebooks/**/old` | the same, where `**` stands for any number of folders |
| `# text` | nothing: it is a comment |

There are no exceptions with `!`. Unlike git, we ignore the case of letters, so that a slip publishes nothing.
"""

import os
import unicodedata
from fnmatch import fnmatchcase
from pathlib import Path

from .mistake import Mistake

IGNORE_FILE = ".pillarsignore"


def is_ignored(path: Path, root: Path) -> bool:
    """Whether a file or a folder below `root` is withheld."""
    parts = path.relative_to(root).parts
    names, is_folder = [folded(part) for part in parts], path.is_dir()
    if any(name.startswith(".") for name in names) or matches("drafts/", names, is_folder):
        return True

    # As in git, a subfolder may have a list of its own.
    for depth in range(len(parts)):
        patterns = patterns_in(root.joinpath(*parts[:depth], IGNORE_FILE))
        if any(matches(pattern, names[depth:], is_folder) for pattern in patterns):
            return True
    return False


def folded(name: str) -> str:
    """The same text for all names that a file system on macOS or Windows may take for one."""
    return unicodedata.normalize("NFC", name).casefold()


def patterns_in(file: Path) -> list[str]:
    if not os.path.lexists(file):
        return []
    try:
        content = file.read_bytes()
        text = content.decode("utf-16" if content[:2] in (b"\xff\xfe", b"\xfe\xff") else "utf-8-sig")
    except OSError as error:
        raise Mistake(f"cannot read {file} ({error.strerror}): make it a readable file") from None
    except UnicodeError:
        raise Mistake(f"{file} is not in UTF-8: save it again with that encoding") from None

    patterns = []
    for number, line in enumerate(map(str.strip, text.splitlines()), 1):
        # A pattern that silently matched nothing would publish the file that it was meant to withhold.
        if line.startswith("!"):
            raise Mistake(f"{file}, line {number}: exceptions with `!` are not supported; list only what to withhold")
        if line.startswith("#") or not line:
            continue
        if "\\" in line or " #" in line:
            raise Mistake(f"{file}, line {number}: write only a pattern on this line, with `/` between its folders")
        patterns.append(folded(line.removeprefix(".") if line.startswith("./") else line))
    return patterns


def matches(pattern: str, names: list[str], is_folder: bool) -> bool:
    """Whether the pattern matches the path with these names, or one of the folders that lead to it."""
    if pattern.endswith("/") and not is_folder:
        names = names[:-1]
    wanted = [part for part in pattern.split("/") if part]
    return begins_with(names, wanted if "/" in pattern.rstrip("/") else ["**", *wanted])


def begins_with(names: list[str], wanted: list[str]) -> bool:
    if not wanted:
        return True
    if wanted[0] == "**":
        return any(begins_with(names[skipped:], wanted[1:]) for skipped in range(len(names) + 1))
    # A name such as `exam [old].ipynb` is also matched as it is written.
    is_first = bool(names) and (names[0] == wanted[0] or fnmatchcase(names[0], wanted[0]))
    return is_first and begins_with(names[1:], wanted[1:])
