"""Which pages a book has. docs/chapters.md gives the chapters and their weeks, and the README the guides."""

import re
import sys
from dataclasses import dataclass, field, replace
from pathlib import Path

from pillars_kernel.lectures.program import ask

from book import ROOT, BookError

PART = re.compile(r"\| \*\*(.+?)\*\* \|")
CHAPTER = re.compile(r"\| \[(.+?)\]\(\.\./(notebooks/[^)#]+\.ipynb)\)( ◇)? \| (.*?) ?\|")
GUIDE = re.compile(r"\| \[(.+?)\]\(([^)#]+)\.md\) \|")
ARCHIVE = "course.zip"


@dataclass(frozen=True)
class Page:
    source: Path
    name: str  # its path in the site, without an ending
    label: str = ""  # in the contents; without one, the page's first heading
    topics: str = ""
    is_elective: bool = False


@dataclass
class Part:
    title: str
    pages: list[Page] = field(default_factory=list)


@dataclass(frozen=True)
class Course:
    """A lecturer's course from `pillars new`, as its README describes it."""

    folder: Path
    title: str
    lecturer: str
    text: str  # without its title, its comments and its private notes
    warning: str | None

    @property
    def readme(self) -> Path:
        return self.folder / "README.md"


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

    parts = course((ROOT / "docs/chapters.md").read_text("utf-8"))
    ours = [page for part in parts for page in part.pages]
    paths, own = published(chosen or [page.source for page in ours])
    files = list(dict.fromkeys(paths.values()))
    if chosen:
        parts = [Part("Chapters", renamed(selection(files, ours)))]
    else:
        parts = [
            Part(part.title, pages) for part in parts if (pages := [it for it in part.pages if it.source in files])
        ]

    own = own if chosen and not has_guides else None
    title = title or (own.title if own else "Pillars")
    guides = manual((ROOT / "README.md").read_text("utf-8")) if has_guides else []
    return Book(" ".join(title.split()), parts, guides, repository, course=own)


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


def published(chosen: list[Path], is_complete: bool = False) -> tuple[dict[Path, Path], Course | None]:
    """The absolute path of each chosen notebook that is public, and their course. The others are named.

    A list that `is_complete` lacks no lecture of the course whose text has never been accepted."""
    found = ask(form="list", paths=chosen, is_complete=is_complete)
    for sentence in found["left_out"]:
        print(sentence, file=sys.stderr)
    own = found["course"] and Course(**found["course"] | {"folder": Path(found["course"]["folder"])})
    return {Path(given): Path(path) for given, path in found["notebooks"]}, own


def selection(files: list[Path], known: list[Page]) -> list[Page]:
    """The pages, under names that none of the `known` pages has."""
    pages: dict[Path, Page] = {}
    by_source = {page.source: page for page in known}
    for file in files:
        taken = {page.name.lower() for page in [*known, *pages.values()]}
        name = own_name(file)
        while name.lower() in taken:
            name += "-2"
        pages.setdefault(file.resolve(), by_source.get(file, Page(file, name)))
    return list(pages.values())


def own_name(file: Path) -> str:
    return "notebooks/" + (re.sub(r"[^A-Za-z0-9]+", "-", file.stem).strip("-") or "notebook")


def renamed(pages: list[Page]) -> list[Page]:
    """Gives a copy of a chapter its own name if that is free in this book."""
    taken, named = {page.name.lower() for page in pages}, []
    for page in pages:
        name = own_name(page.source)
        if page.label or name.lower() in taken or page.source.is_relative_to(ROOT / "notebooks"):
            named.append(page)
        else:
            taken.add(name.lower())
            named.append(replace(page, name=name))
    return named
