"""Chooses the files of a course that go to its students.

The archive is on a public site, so a file other than a notebook goes only if the public part of a notebook names it."""

import os
import posixpath
import re
from collections import defaultdict
from collections.abc import Iterator
from fnmatch import fnmatchcase
from pathlib import Path, PurePosixPath

from . import references
from .cells import stated
from .edits import edits_file
from .markers import RUST_TOKEN, marker_in_code, marker_in_text
from .mistake import Mistake
from .private import public_text
from .public_notebook import SOLUTION_MARKER, PublicNotebook
from .script import CHAPTERS
from .withheld import NOTEBOOKS, folded, is_withheld

MANIFEST = "pillars-course.json"
# src/cli/course_archive/contents.rs refuses an archive with such a path.
REFUSED_PATH = re.compile(
    r"(?i)[\\\x00-\x1f\x7f-\x9f\ud800-\udfff]|^[a-z]:|(^|/)(jupyter|ipython|nbgrader)[^/]*_config\.(py|json|d)(/|$)"
)
LONGEST_NAME, LONGEST_PATH = 200, 500
# Operating systems and compilers leave these behind.
LITTER = ("__MACOSX", "__pycache__", "Thumbs.db", "desktop.ini")

SOLUTION_FOLDERS = ("exercises", "solution", "solutions", "solved")
# Later steps of the project load these solutions, so `pillars chapters` hands them out too.
SOLVED_STEPS = "store/solved/"
HOMEWORK_FILES = ("nbgrader_config.py", "gradebook.db")
PROSE_ENDINGS = (".md", ".markdown", ".qmd", ".rmd", ".txt")
CREDITS = re.compile(r"(?i)licen[cs]e|copying|notice")

# Why a file is left out. Each reason is the end of a sentence that lists such files.
UNNAMED = "no public cell links to them or reads them; to hand one out, link to it outside your private notes"
SOLUTIONS = "they may have solutions or grades; to hand one out, put a version for students into another folder"
OWN_CODE = "code outside `shared` may be a solution; to hand it out, move it into `shared` or link to it"
OUTSIDE = "they are links that lead out of the course or nowhere; to hand one out, copy its target into the course"
BAD_NAME = "an archive cannot have their names; to hand one out, rename it"
PRIVATE = "they may have private notes that cannot be removed"
MOST_LISTED = 10


class Selection:
    """`files` has the content for students by the path below `notebooks`, and `remarks` says what was left out."""

    def __init__(self, course: Path, notebooks: list[Path] | None = None) -> None:
        self.folder = notebooks_folder(course)
        self.files: dict[str, bytes] = {}
        self.warnings: list[str] = []
        self.reasons: dict[str, str] = {}
        self.followed: set[tuple[str, str]] = set()

        self.candidates = set(self.files_below(self.folder, [self.folder.parent, self.folder.resolve()]))
        self.notebooks = {name for name in self.candidates if name.endswith(".ipynb")}
        if notebooks is not None:
            chosen = {file.resolve() for file in notebooks}
            others = {name for name in self.notebooks if (self.folder / name).resolve() not in chosen}
            self.notebooks -= others
            self.candidates -= others

        for name in sorted(self.notebooks):
            if name.startswith(SOLVED_STEPS):
                self.reasons.setdefault(name, SOLUTIONS)
            else:
                self.add_notebook(name)
        if not self.files:
            raise Mistake(f"{self.folder} has no notebook for students: add one that is neither a draft nor a solution")
        for name in sorted(self.candidates):
            # The start page takes the weeks of the course from the README.
            if name == "README.md" or (CREDITS.match(name) and "/" not in name):
                self.add_file(name, "")
        check_collisions(self.files)

    @property
    def remarks(self) -> list[str]:
        """What the lecturer withholds on purpose is not named, because the log of a workflow may be public."""
        names = defaultdict(list)
        for name in sorted({*self.candidates, *self.reasons} - set(self.files)):
            names[self.reasons.get(name, UNNAMED)].append(name)
        return [*self.warnings, *(f"not handed out: {listed(names[it])}: {it}" for it in sorted(names))]

    def files_below(self, folder: Path, ancestors: list[Path]) -> Iterator[str]:
        """The files that may be handed out. `ancestors` are the real folders above them, to which a link may lead back."""
        for path in sorted(folder.iterdir()):
            name, real = path.relative_to(self.folder).as_posix(), Path(os.path.realpath(path))
            if path.name in LITTER or real in ancestors or is_withheld(path):
                continue
            if not real.is_relative_to(self.folder.parent) or not real.exists():
                self.reasons[name] = OUTSIDE
            elif self.is_with_solutions(path) or self.is_with_solutions(real):
                self.reasons[name] = SOLUTIONS
            elif not is_valid_path(name):
                self.reasons[ascii(name)] = BAD_NAME
            elif path.is_dir():
                yield from self.files_below(path, [*ancestors, real])
            elif path.is_file():
                yield name

    def is_with_solutions(self, path: Path) -> bool:
        """Whether the path is in a folder that is named after solutions, or in a course for homework."""
        folders = [it for it in (path, *path.parents) if self.folder.parent in it.parents and it.is_dir()]
        return any(
            (folded(folder.name) in SOLUTION_FOLDERS and folder != self.folder / SOLVED_STEPS)
            or any((folder / name).exists() for name in HOMEWORK_FILES)
            for folder in folders
        )

    def add_notebook(self, name: str) -> None:
        if name in self.files:
            return
        warnings: list[str] = []
        notebook = PublicNotebook(self.folder / name, warnings.append)
        if notebook.has_solutions():
            self.reasons[name] = SOLUTIONS
            return
        self.warnings += [f"{name}: {warning}" for warning in warnings]

        folder = posixpath.dirname(name)
        self.add_deck(notebook, folder)
        edits = edits_file(notebook.file).relative_to(self.folder).as_posix()
        if edits in self.candidates and (content := notebook.saved_edits()):
            self.files[edits] = content
        self.files[name] = notebook.content()

        for cell in notebook.cells:
            if cell.cell_type == "code":
                self.follow_code(cell.source, folder)
            else:
                self.follow_prose(cell.source, folder)
            for slide in stated(cell, "slides"):
                self.follow_prose(slide.get("text", ""), folder)

    def add_deck(self, notebook: PublicNotebook, folder: str) -> None:
        file = notebook.deck_file()
        # A chapter without a deck of its own uses the one that came with Pillars, which students have too.
        if file is None or not file.is_relative_to(self.folder):
            return
        name = file.relative_to(self.folder).as_posix()
        # A copy of a notebook may name the deck of an original that is withheld.
        owner = posixpath.join(folder, f"{file.stem}.ipynb")
        is_foreign = (self.folder / owner).exists() and self.folder / owner != notebook.file
        if name not in self.candidates or (is_foreign and owner not in self.notebooks):
            notebook.forget_deck()
        elif not is_foreign:
            try:
                self.files[name] = notebook.deck(file)
            except Mistake:
                notebook.forget_deck()
                self.reasons[name] = "they are decks with a mistake, which `pillars check` names"
            else:
                self.follow_prose(self.files[name].decode(), folder)

    def follow_prose(self, markdown: str, folder: str) -> None:
        for name in {joined(folder, path) for path in references.linked(markdown)} & self.candidates:
            self.add_file(name, folder)
        for path in references.quoted_data(markdown):
            self.add_data(path, folder)

    def follow_code(self, code: str, folder: str) -> None:
        """`folder` is that of the notebook, in which its code runs."""
        for name in {joined(folder, path) for path in references.loaded(code)} & self.candidates:
            if name in self.notebooks:
                self.add_notebook(name)
            else:
                self.add_code(name, folder)
        for path in references.strings(code):
            self.add_data(path, folder)

    def add_code(self, name: str, folder: str) -> None:
        """The book has the same rule for the files that a notebook loads."""
        if "shared" in PurePosixPath(name).parts[:-1]:
            self.add_file(name, folder)
        else:
            self.reasons.setdefault(name, OWN_CODE)

    def add_data(self, path: str, folder: str) -> None:
        """Adds what a string names: a file, the files that fit a template, or a subfolder of `data`."""
        wanted = joined(folder, path)
        pattern = references.pattern_of(wanted) if references.pattern_of(path) else None
        data_set = re.match(r"(?:.*/)?data/[^/]+", wanted)
        if wanted not in self.candidates and not pattern and not data_set:
            return

        for name in sorted(self.candidates):
            is_named = name == wanted or (
                pattern and name.count("/") == pattern.count("/") and fnmatchcase(name, pattern)
            )
            is_in_set = data_set and name.startswith(f"{data_set[0]}/")
            if is_named or (is_in_set and (name.startswith(f"{wanted}/") or goes_with_data_set(name))):
                (self.add_code if name.endswith(".rs") else self.add_file)(name, folder)

    def add_file(self, name: str, folder: str) -> None:
        """Adds a file that a notebook in `folder` needs, and then the files that this one needs."""
        path = PurePosixPath(name)
        # These go only through `add_notebook`, which removes their private parts.
        is_part_of_notebook = (path.parent.name, path.suffix) in (("slides", ".md"), ("broken", ".json"))
        if is_part_of_notebook or name.startswith(SOLVED_STEPS) or name in self.notebooks:
            return
        if (name, folder) in self.followed:
            return
        self.followed.add((name, folder))

        file = self.folder / name
        ending = file.resolve().suffix.lower()
        content = file.read_bytes()
        text = decoded(content) if ending in (".rs", *PROSE_ENDINGS) else ""
        if SOLUTION_MARKER.search(text):
            self.reasons[name] = SOLUTIONS
        elif ending == ".ipynb" or name.endswith(".private.slides.html") or re.search(r"(?m)^\W*jupytext:", text):
            self.reasons[name] = PRIVATE
        elif ending == ".rs":
            code = without_private_comments(text)
            self.files[name] = content if code == text else code.encode()
            self.follow_code(code, folder)
            beside = [*references.modules(code, path.stem), *references.loaded(code), *references.strings(code)]
            for other in {joined(str(path.parent), it) for it in beside} & self.candidates:
                self.add_code(other, folder)
        else:
            has_note = marker_in_text(text) is not None
            self.files[name] = f"{public_text(text)}\n".encode() if has_note else content
            self.follow_prose(public_text(text), posixpath.dirname(name))


def notebooks_folder(course: Path) -> Path:
    """The folder `notebooks` below the real path of the course, given either of the two."""
    for folder in (course.resolve() / NOTEBOOKS, course.resolve()):
        if folder.is_dir() and folder.name == NOTEBOOKS:
            return folder
    cure = "name a course's folder, or the course.zip from its site"
    raise Mistake(f"there is no folder `{NOTEBOOKS}` and no {MANIFEST} in that folder: {cure}")


def joined(folder: str, path: str) -> str:
    return posixpath.normpath(posixpath.join(folder, path))


def is_valid_path(name: str) -> bool:
    if REFUSED_PATH.search(name) or folded(posixpath.basename(name)) == MANIFEST:
        return False
    return len(name.encode()) <= LONGEST_PATH and len(posixpath.basename(name).encode()) <= LONGEST_NAME


def goes_with_data_set(name: str) -> bool:
    """Whether a file describes its data set or came with Pillars, so that it is handed out with any file of the set."""
    own_name = posixpath.basename(name)
    return own_name == "README.md" or bool(CREDITS.match(own_name)) or any((it / name).is_file() for it in CHAPTERS)


def decoded(content: bytes) -> str:
    """Text in an older encoding is still searched for private notes, whose markers are ASCII."""
    return content.decode("utf-16" if content[:2] in (b"\xff\xfe", b"\xfe\xff") else "utf-8-sig", "replace")


def without_private_comments(code: str) -> str:
    """Removes each note with the comments that follow it. The code stays, because notebooks need all of a shared file."""
    while (start := marker_in_code(code)) is not None:
        end = start
        for token in RUST_TOKEN.finditer(code, start):
            if not token[1] or code[end : token.start()].strip():
                break
            end = token.end()
        code = code[:start] + code[end:]
    return code


def check_collisions(files: dict[str, bytes]) -> None:
    spellings: dict[str, str] = {}
    for name in sorted(files):
        for path in map(str, [PurePosixPath(name), *PurePosixPath(name).parents]):
            if (other := spellings.setdefault(folded(path), path)) != path:
                raise Mistake(f"{other} and {path} are the same name on macOS and Windows: rename one of them")


def listed(names: list[str]) -> str:
    more = len(names) - MOST_LISTED
    return ", ".join(names[:MOST_LISTED]) + (f" and {more} more" if more > 0 else "")
