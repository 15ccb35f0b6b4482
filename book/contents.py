"""Which pages a book has. docs/chapters.md gives the chapters and their weeks, and the README the guides."""

import json
import re
import sys
from dataclasses import dataclass, field, replace
from pathlib import Path

from pillars_kernel.lectures.course import Course, course_of
from pillars_kernel.lectures.withheld import is_withheld

from book import ROOT, BookError

SOLUTIONS = [ROOT / folder for folder in ("notebooks/exercises", "notebooks/store/solved", "tests")]
PART = re.compile(r"\| \*\*(.+?)\*\* \|")
CHAPTER = re.compile(r"\| \[(.+?)\]\(\.\./(notebooks/[^)#]+\.ipynb)\)( ◇)? \| (.*?) ?\|")
GUIDE = re.compile(r"\| \[(.+?)\]\(([^)#]+)\.md\) \|")
ARCHIVE = "course.zip"
WHY_LEFT_OUT = "it is in a folder `drafts`, listed in .pillarsignore, or hidden"


@dataclass(frozen=True)
class Page:
    source: Path
    name: str  # its path in the site, without an ending
    label: str = ""  # in the contents; without one, the page's first heading
    topics: str = ""
    is_elective: bool = False
    former_name: str = ""  # the path that earlier releases gave it, if that was another


@dataclass
class Part:
    title: str
    pages: list[Page] = field(default_factory=list)


@dataclass
class Book:
    title: str
    parts: list[Part]
    manual: list[Part]
    repository: str | None
    has_api: bool = False
    has_slides: bool = False
    course: Course | None = None  # if this is the site of a lecturer's course

    @property
    def notebooks(self) -> list[Page]:
        return [page for part in self.parts for page in part.pages]

    @property
    def guides(self) -> list[Page]:
        return [page for part in self.manual for page in part.pages]

    @property
    def pages(self) -> dict[str, Page]:
        return {page.name: page for page in [*self.notebooks, *self.guides]}


def book(title: str | None, chosen: list[Path], repository: str | None, has_guides: bool) -> Book:
    if title is not None and not title.strip():
        raise BookError("the title is empty: give --title some words")
    if repository is not None and not re.match(r"https?://\S+\Z", repository):
        raise BookError(f"{repository!r} is no web address: give --repository one that begins with https://")
    readme = (ROOT / "README.md").read_text("utf-8")
    parts = course((ROOT / "docs/chapters.md").read_text("utf-8"))
    files = published(chosen)
    if files:
        parts = [Part("Chapters", renamed(selection(files, [page for part in parts for page in part.pages])))]

    own = None if has_guides else next(filter(None, map(course_of, files)), None)
    title = title or (own.title if own else "Pillars")
    made = Book(" ".join(title.split()), parts, manual(readme) if has_guides else [], repository, course=own)
    for page in made.notebooks:
        check_notebook(page.source)
    return made


def course(table: str) -> list[Part]:
    parts = [Part("Start here")]
    for line in table.splitlines():
        if part := PART.match(line):
            parts.append(Part(part[1]))
        elif row := CHAPTER.match(line):
            parts[-1].pages.append(Page(ROOT / row[2], row[2].removesuffix(".ipynb"), row[1], row[4], bool(row[3])))
    listed = {page.source for part in parts for page in part.pages}
    for folder in ("notebooks", "notebooks/store", "notebooks/labs"):
        # A notebook that the table does not list follows the others.
        if others := [file for file in sorted((ROOT / folder).glob("*.ipynb")) if file not in listed]:
            taken = [page for part in parts for page in part.pages]
            parts.append(Part(f"More in {folder}", selection(others, taken)))
    return [part for part in parts if part.pages]


def manual(readme: str) -> list[Part]:
    """The guides as the README's table groups them, and then the pages that it does not list."""
    parts: list[Part] = []
    for line in readme.splitlines():
        if part := PART.match(line):
            parts.append(Part(part[1]))
        elif parts and (row := GUIDE.match(line)):
            parts[-1].pages.append(Page(ROOT / f"{row[2]}.md", row[2], row[1]))

    listed = {page.source for part in parts for page in part.pages}
    others = Part("About")
    for file in sorted({*ROOT.glob("docs/*.md"), *ROOT.glob("*.md")} - listed):
        name = file.relative_to(ROOT).as_posix().removesuffix(".md")
        others.pages.append(Page(file, name, "About Pillars" if name == "README" else ""))
    return [*parts, others]


def is_left_out(path: Path) -> bool:
    # A backup of `pillars update` can look like a course of its own.
    return ".pillars-updates" in path.resolve().parts or is_withheld(path)


def published(chosen: list[Path]) -> list[Path]:
    """The chosen notebooks without the drafts, which it names for the lecturer."""
    files = []
    for file in (file for path in chosen for file in notebooks_in(path)):
        if is_left_out(file):
            print(f"{file} is left out: {WHY_LEFT_OUT}", file=sys.stderr)
        else:
            files.append(file)
    if chosen and not files:
        raise BookError("every notebook is left out: move one out of `drafts`, or remove its line from .pillarsignore")
    return files


def selection(files: list[Path], known: list[Page]) -> list[Page]:
    """The pages, under names that none of the `known` pages has."""
    pages: dict[Path, Page] = {}
    by_source = {page.source: page for page in known}
    for file in map(Path.resolve, files):
        taken = {page.name.lower() for page in [*known, *pages.values()]}
        name = own_name(file)
        while name.lower() in taken:
            name += "-2"
        pages.setdefault(file, by_source.get(file, Page(file, name)))
    return list(pages.values())


def own_name(file: Path) -> str:
    return "notebooks/" + (re.sub(r"[^A-Za-z0-9]+", "-", file.stem).strip("-") or "notebook")


def renamed(pages: list[Page]) -> list[Page]:
    """Gives a copy of a chapter its own name if that is free in this book.

    Earlier releases published the names from `selection`. None of these is given to another page, so that a bookmark
    never opens the wrong notebook."""
    taken, named = {page.name.lower() for page in pages}, []
    for page in pages:
        name = own_name(page.source)
        if page.label or name.lower() in taken or page.source.is_relative_to(ROOT / "notebooks"):
            named.append(page)
        else:
            taken.add(name.lower())
            named.append(replace(page, name=name, former_name=page.name))
    return named


def notebooks_in(path: Path) -> list[Path]:
    if not path.exists():
        raise BookError(f"{path} does not exist: name notebooks, or folders of them")
    if not path.is_dir():
        return [path]
    if not (found := sorted(path.glob("[!.]*.ipynb"))):
        raise BookError(f"{path} has no notebooks: name the folder that they are in")
    return found


def loaded_files(code: str, folder: Path) -> list[Path]:
    """The existing files that the `:load` lines of this code name."""
    names = re.findall(r"^[ \t]*:load (.+)", code, re.MULTILINE)
    return sorted(filter(Path.is_file, {(folder / name.strip().strip('"')).resolve() for name in names}))


def is_solution(path: Path) -> bool:
    return any(map(path.is_relative_to, SOLUTIONS))


def check_notebook(file: Path) -> None:
    try:
        notebook = json.loads(file.read_text("utf-8"))
        sources = ["".join(cell["source"]) for cell in notebook["cells"]]
    except (ValueError, KeyError, TypeError) as error:
        raise BookError(f"{file} is not a Jupyter notebook: leave it out, or save it again in JupyterLab") from error
    if is_solution(file) or any(re.search(r"^\W*BEGIN (SOLUTION|HIDDEN TESTS)", it, re.MULTILINE) for it in sources):
        raise BookError(f"{file} has solutions, which a book does not publish: leave it out")
