"""A course's archive has what students need to run its notebooks, and nothing that the lecturer keeps to herself."""

import hashlib
import json
import os
import shutil
import zipfile
from pathlib import Path
from typing import Any

import nbformat
import pytest
from test_decks import ROOT

# isort: split
from pillars_kernel.lectures import course_archive
from pillars_kernel.lectures.check import script_of
from pillars_kernel.lectures.edits import hash_of_code
from pillars_kernel.lectures.mistake import Mistake
from pillars_kernel.lectures.public_course import PublicCourse
from pillars_kernel.lectures.withheld import why_withheld

pytestmark = pytest.mark.run

NOTE = "\n\n### Private notes\n\nSECRET"


def prose(source: str, name: str | None = None, **metadata: Any) -> dict[str, Any]:
    return {"cell_type": "markdown", "source": source, "metadata": metadata, **({"id": name} if name else {})}


def code(source: str, name: str | None = None, **metadata: Any) -> dict[str, Any]:
    result = {"output_type": "execute_result", "execution_count": 7, "data": {"text/plain": "4"}, "metadata": {}}
    return {**prose(source, name, **metadata), "cell_type": "code", "execution_count": 7, "outputs": [result]}


def notebook(*cells: dict[str, Any]) -> str:
    return json.dumps({"cells": cells, "metadata": {}, "nbformat": 4, "nbformat_minor": 4})


class Course:
    def __init__(self, folder: Path) -> None:
        # The folders above the course withhold nothing, whatever their names.
        self.root, self.target = folder / "drafts/.mine/course", folder / "course.zip"
        self.notebooks = self.root / "notebooks"
        self.write({"../pillars-requirements.txt": "", "first.ipynb": notebook(prose("Welcome."))})

    def write(self, files: dict[str, str]) -> None:
        for name, text in files.items():
            file = Path(os.path.normpath(self.notebooks / name))
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(text, "utf-8")

    def handed_out(self, notebooks: list[Path] | None = None) -> dict[str, bytes]:
        self.public = PublicCourse(self.root, notebooks) if notebooks else PublicCourse.whole(self.root)
        course_archive.write_archive(self.public, self.target)
        with zipfile.ZipFile(self.target) as archive:
            files = {name: archive.read(name) for name in archive.namelist()}
        manifest = json.loads(files.pop("pillars-course.json"))
        manifest.pop("edition")
        assert manifest == {"version": 1, "files": {name: hashlib.sha256(it).hexdigest() for name, it in files.items()}}
        assert [name for name, content in files.items() if b"SECRET" in content] == []
        return files

    def cells(self) -> list[Any]:
        return list(json.loads(self.handed_out()["first.ipynb"])["cells"])


@pytest.fixture
def course(tmp_path: Path) -> Course:
    return Course(tmp_path)


@pytest.mark.parametrize(
    ("pattern", "withheld", "public"),
    [
        ("*.PDF", "notebooks/a/exam.pdf", "notebooks/pdf"),
        ("week-1?", "notebooks/week-12/a.ipynb", "notebooks/week-1/a.ipynb"),
        ("answers/", "notebooks/a/answers/b", "notebooks/answers"),
        ("/notes.md", "notes.md", "notebooks/notes.md"),
        ("./notebooks/*.csv", "notebooks/a.csv", "notebooks/data/a.csv"),
        ("notebooks/**/old", "notebooks/old/a", "old/a"),
        ("exam [old].ipynb", "notebooks/exam [old].ipynb", "notebooks/exam.ipynb"),
        ("a [old]/b[12] *", "a [old]/b1 c", "a [old]/b3 c"),
        ("grades [2026-05].csv", "notebooks/grades [2026-05].csv", "notebooks/grades 2.csv"),
        ("notebooks//exam*", "notebooks/exam/a", "exam"),
        ("# a", "notebooks/Drafts/a", "notebooks/drafts.ipynb"),
        ("", ".pillars-updates/1/old/a.ipynb", "notebooks/a.ipynb"),
    ],
)
@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_patterns(course: Course, pattern: str, withheld: str, public: str, encoding: str) -> None:
    (course.root / ".pillarsignore").write_bytes(f"{pattern} \r\n".encode(encoding))
    assert why_withheld(course.root / withheld, course.root)
    assert not why_withheld(course.root / public, course.root)


@pytest.mark.parametrize("line", ["!public.pdf", r"notebooks\exam.ipynb", "exam.ipynb # until June", "./"])
def test_a_pattern_that_would_withhold_nothing_is_refused(course: Course, line: str) -> None:
    course.write({"../.pillarsignore": f"*.pdf\n{line}"})
    with pytest.raises(Mistake, match="line 2"):
        course.handed_out()
    assert not course.target.exists()


def test_only_files_that_public_cells_name_are_handed_out(course: Course) -> None:
    text = f"![A map](a%20map.png), [more](more.md#top), not grades.csv <!-- [old](old.pdf) -->{NOTE} [it](exam.pdf)"
    reads = 'read("data/a/one.csv"); format!("data/b/run-{n}.csv"); format!("{name}.csv"); // "grades.csv"'
    needed = ["a map.png", "deep.svg", "data/a/one.csv", "data/a/README.md", "data/b/run-1.csv", "shared/node.rs"]
    stray = ["grades.csv", "exam.pdf", "old.pdf", "data/a/answers.csv", "shared/unused.rs", "mine.rs"]
    course.write(dict.fromkeys(needed, "public") | dict.fromkeys(stray, "SECRET"))
    course.write(
        {
            "first.ipynb": notebook(prose(text), code(f":load shared/ring.rs\n:load mine.rs\n{reads}")),
            "more.md": f'<img src="deep.svg">{NOTE}',
            "shared/ring.rs": "mod node;\n// Private note: SECRET\n// SECRET\nfn ring() {}",
        }
    )

    files = course.handed_out()
    assert set(files) == {"first.ipynb", "more.md", "shared/ring.rs", *needed}
    assert files["shared/ring.rs"] == b"mod node;\n\nfn ring() {}"
    said = "\n".join(course.public.remarks())
    assert all(name in said for name in stray)


def test_drafts_solutions_and_links_out_of_the_course_stay_behind(course: Course, tmp_path: Path) -> None:
    secret = notebook(prose("SECRET"))
    kept = ["drafts/a", ".ipynb_checkpoints/a", "exam", "exercises/a", "class/handouts/ada/a", "store/solved/1"]
    course.write({f"{name}.ipynb": secret for name in kept})
    course.write(
        {
            "../.pillarsignore": "exam.ipynb",
            "drafts/pillars-requirements.txt": "",
            "../homework/nbgrader_config.py": "",
            "../homework/seed.txt": "SECRET",
            "../pictures/map.png": "public",
            "class/nbgrader_config.py": "",
            "marked.ipynb": notebook(code("// BEGIN SOLUTION\nSECRET")),
            "essay.ipynb": notebook(prose("SECRET", nbgrader={"solution": True})),
            "first.ipynb": notebook(prose("[a](out.txt) [b](seed.txt) [c](pictures/map.png) [d](exam.ipynb)")),
            "store/3.ipynb": notebook(code(":load solved/2.ipynb")),
            "store/solved/2.ipynb": notebook(code("fn vote() { SECRET }")),
        }
    )
    (tmp_path / "out.txt").write_text("SECRET")
    links = {"out.txt": str(tmp_path / "out.txt"), "seed.txt": "../homework/seed.txt", "pictures": "../pictures"}
    links |= {"alias.ipynb": "drafts/a.ipynb", "circle": ".", "up": "..", "lost.ipynb": "nowhere"}
    for name, target in links.items():
        (course.notebooks / name).symlink_to(target)

    assert set(course.handed_out()) == {"first.ipynb", "pictures/map.png", "store/3.ipynb"}
    assert set(course.handed_out([course.notebooks / "store/3.ipynb"])) == {"store/3.ipynb"}


def test_private_notes_leave_cells_decks_and_saved_edits(course: Course) -> None:
    edits = [{"cell": "open", "old": "1", "new": "2"}, {"cell": "hidden", "old": "SECRET", "new": ""}]
    stated = [{**edit, "runs": [edit["cell"]]} for edit in edits]
    slides = [{"title": "A rule", "text": f"Why?{NOTE}"}, {"title": "SECRET", "cell": "hidden"}]
    cells = [
        code("1", "open", pillars={"edits": stated}),
        code("SECRET", "hidden", tags=["private"]),
        prose("SECRET", "second", tags=["new-version"]),
        prose(f"Public.{NOTE}", "text"),
    ]
    records = [{**edit, "cells": [{"id": edit["cell"], "outputs": []}]} for edit in edits]
    shown = "## Shown\n\n```slide\ncell: open\n```\n"
    deck = (
        f"---\ndate: May\n# SECRET\n---\n{shown}<!-- SECRET -->{NOTE}\n#### Notes\nSECRET\n### Notes\nAloud.\n"
        "## SECRET\n```slide\ncell: hidden\n```\n## Slip\n**Privat note:** ask\n\nSECRET\n# End\n## Last"
    )
    course.write(
        {
            "first.ipynb": notebook(*cells),
            "other.ipynb": notebook(prose("Text.", "a", pillars={"slides": slides}), cells[1]),
            "broken/first.json": json.dumps({"code": hash_of_code(nbformat.from_dict(cells)), "edits": records}),
            "slides/first.md": deck,
        }
    )

    files = course.handed_out()
    first = nbformat.reads(files["first.ipynb"].decode(), 4)
    nbformat.validate(first)
    assert [(cell.id, cell.source) for cell in first.cells] == [("open", "1"), ("text", "Public.")]
    assert first.cells[0].execution_count is None and first.cells[0].outputs[0].execution_count is None
    assert json.loads(files["broken/first.json"]) == {
        "version": 1,
        "code": hash_of_code(first.cells),
        "edits": records[:1],
    }
    assert (
        files["slides/first.md"].decode().split() == f"--- date: May --- {shown} ### Notes Aloud. # End ## Last".split()
    )
    assert json.loads(files["other.ipynb"])["cells"][0]["metadata"]["pillars"]["slides"] == [
        {"title": "A rule", "text": "Why?"}
    ]


def test_cells_without_ids_keep_their_new_ones_when_others_are_inserted(course: Course) -> None:
    cells = [prose("Task 1"), code("// answer"), prose("Task 2"), code("// answer"), prose("A", "a"), prose("B", "a")]
    course.write({"first.ipynb": notebook(*cells)})
    before = [cell["id"] for cell in course.cells()]
    assert len(set(before)) == len(cells) and before[4] == "a"

    course.write({"first.ipynb": notebook(prose("Task 0"), code("// answer"), *cells)})
    assert [cell["id"] for cell in course.cells()][2:] == before


def test_the_same_files_give_the_same_archive(course: Course) -> None:
    course.handed_out()
    before = course.target.read_bytes()
    os.utime(course.notebooks / "first.ipynb", (10**9, 10**9))
    (course.notebooks / "first.ipynb").chmod(0o600)
    course_archive.write_archive(course_archive.course_in(course.notebooks), course.target)
    assert course.target.read_bytes() == before


def test_a_chapter_keeps_its_cells_its_deck_and_its_edits(course: Course, tmp_path: Path) -> None:
    names = ["05-quorums.ipynb", "slides/05-quorums.md", "broken/05-quorums.json"]
    course.write({name: (ROOT / "notebooks" / name).read_text("utf-8") for name in names})

    files = course.handed_out()
    assert set(files) == {"first.ipynb", *names}
    assert json.loads(files[names[2]]) == json.loads((course.notebooks / names[2]).read_bytes())
    shutil.unpack_archive(course.target, tmp_path / "copy")
    copy, original = (script_of(folder / names[0]) for folder in (tmp_path / "copy", course.notebooks))
    assert [cell.source for cell in copy.cells] == [cell.source for cell in original.cells]
    assert (copy.mistakes, copy.outdated, copy.fingerprints) == ([], [], original.fingerprints)


@pytest.mark.parametrize(
    ("files", "words"),
    [
        ({"bad.ipynb": "<<<<<<< HEAD"}, "bad.ipynb is not a valid notebook"),
        ({"a/one.ipynb": notebook(), "A/two.ipynb": notebook()}, "the same name"),
        ({"../.pillarsignore": "*.ipynb"}, "no notebook for students"),
    ],
)
def test_a_course_that_cannot_be_handed_out_is_refused(course: Course, files: dict[str, str], words: str) -> None:
    course.write(files)
    with pytest.raises(Mistake, match=words):
        course.handed_out()


@pytest.mark.parametrize("limit", ["MOST_FILES", "LARGEST_PACKED", "LARGEST_UNPACKED"])
def test_the_lecturer_meets_the_limits_first(course: Course, monkeypatch: pytest.MonkeyPatch, limit: str) -> None:
    assert f": {getattr(course_archive, limit):_}" in (ROOT / "src/cli/course_archive.rs").read_text("utf-8")
    monkeypatch.setattr(course_archive, limit, 0)
    with pytest.raises(Mistake, match="hand it out separately"):
        course.handed_out()
