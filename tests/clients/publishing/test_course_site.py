"""The site of a lecturer's course: its first page, its addresses, and what it leaves out."""

import io
import json
import os
import shutil
import subprocess
import sys
import zipfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import nbformat
import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook
from playwright.sync_api import expect
from test_book import ROOT, Reader, broken_links

sys.path.insert(0, str(ROOT))

from book import contents

pytestmark = pytest.mark.full(part="publishing")

TITLE, LECTURER = "Systems <b>& *more*</b> $1$", "Zoë <i>O'Neil</i> $x$ & Co"
README = f"""# {TITLE}

Lecturer: {LECTURER}

Welcome. ![The campus](the%20campus.png) ![A sketch](notebooks/drafts/zebra.png) <!-- zebras -->

## Reading

Read [quorums](notebooks/05-quorums.ipynb#Stripes), [the syllabus](syllabus.txt) and [more](notebooks/drafts/week.ipynb).
There are [answers](answers.txt) and [a backup](.pillars-updates/1/old/notes.txt).

### Private notes

The exam asks about zebras.
"""


def write(file: Path, *cells: Any) -> Path:
    file.parent.mkdir(parents=True, exist_ok=True)
    nbformat.write(new_notebook(cells=list(cells)), file)
    return file


def files_in(name: str, content: bytes) -> Iterator[tuple[str, bytes]]:
    if not name.endswith(".zip"):
        yield name, content
        return
    with zipfile.ZipFile(io.BytesIO(content)) as archive:
        yield from ((f"{name}/{it}", archive.read(it)) for it in archive.namelist())


class CourseSite(Reader):
    @classmethod
    def arguments(cls) -> list[Any]:
        course = cls.folder / "my course"
        notebooks, backup = course / "notebooks", course / ".pillars-updates/1/old"
        edit = {"cell": "secret", "old": "zebras", "new": "horses"}
        write(
            notebooks / "05-quorums.ipynb",
            new_markdown_cell("# Quorums\n\n[Home](../README.md) [data](waits.csv) ![sketch](drafts/zebra.png)"),
            new_code_cell(":load shared/open.rs\n:load shared/solved.rs", metadata={"pillars": {"edits": [edit]}}),
            new_code_cell("fn zebras() {}", id="secret", metadata={"tags": ["private"]}),
            new_markdown_cell("## Stripes\n\n- are public"),
            new_markdown_cell("Newer zebras.", metadata={"tags": ["private", "new-version"]}),
        )
        for file in (notebooks / "drafts/week.ipynb", notebooks / "exam.ipynb", backup / "notebooks/old.ipynb"):
            write(file, new_markdown_cell("# Zebras"))
        (notebooks / "drafts/broken.ipynb").write_text("zebras, and no JSON")

        (notebooks / "shared").mkdir()
        texts = {"README.md": README, ".pillarsignore": "exam.ipynb\nanswers.txt\nsolved.rs", "syllabus.txt": "Weeks"}
        texts |= {"notebooks/waits.csv": "wait", "notebooks/shared/open.rs": "", "pillars-requirements.txt": ""}
        secrets = ["answers.txt", "notebooks/shared/solved.rs", "notebooks/drafts/zebra.png"]
        texts |= dict.fromkeys([*secrets, f"{backup}/notes.txt", f"{backup}/publish.py"], "zebras")
        for name, text in texts.items():
            (course / name).write_text(text)
        shutil.copy(ROOT / "docs/slide.png", course / "the campus.png")
        return ["--no-guides", "--slides", *sorted(course.rglob("*.ipynb"))]

    def test_the_first_page_has_the_readme_and_the_archive(self) -> None:
        assert broken_links(self.site) == []
        page = self.open("index.html")
        expect(page.locator("h1")).to_contain_text(TITLE)
        expect(page.locator("article pre")).to_contain_text("pillars update my-course --from course.zip")
        assert page.get_by_alt_text("The campus").evaluate("it => it.naturalWidth") > 0
        assert page.get_by_role("link", name="the syllabus").count() == 1
        page.get_by_role("link", name="quorums", exact=True).click()
        expect(page).to_have_url(f"{self.address}notebooks/05-quorums.html#stripes")
        page.get_by_role("link", name="Home", exact=True).last.click()
        expect(page).to_have_url(f"{self.address}index.html")
        assert any(it.endswith("05-quorums.ipynb") for it in zipfile.ZipFile(self.site / "course.zip").namelist())

    def test_the_title_slide_has_the_course_and_the_lecturer_as_text(self) -> None:
        page = self.open("notebooks/05-quorums.slides.html")
        expect(page.locator(".reveal.ready .present .present header h1")).to_have_text("Quorums")
        expect(page.locator(".present .present .byline > span")).to_have_text([TITLE, LECTURER])

    def test_drafts_backups_and_private_cells_are_in_no_file(self) -> None:
        published = [it for it in self.site.rglob("*") if it.is_file()]
        files = dict(it for file in published for it in files_in(str(file), file.read_bytes()))
        # The search keeps the stems of words, and a slide has its pictures in base64.
        secrets = (b"zebras", b'"zebra"', b"emvicmfz")
        assert [name for name, content in files.items() if any(it in content.lower() for it in secrets)] == []
        assert any(name.endswith("05-quorums.zip/shared/open.rs") for name in files)
        for name in ("drafts/week.ipynb", "drafts/broken.ipynb", "exam.ipynb", "old.ipynb"):
            assert f"{name} is left out" in self.built.stderr


def test_notebooks_of_the_same_name_get_different_addresses(tmp_path: Path) -> None:
    files = [write(tmp_path / it) for it in ("a/05-quorums.ipynb", "b/05-quorums.ipynb", "06-cap.ipynb", "own.ipynb")]
    pages = contents.book(None, [*files, ROOT / "notebooks/06-cap.ipynb"], None, has_guides=False).notebooks
    assert [Path(it.name).name for it in pages] == ["05-quorums", "05-quorums-2-2", "06-cap-2", "own", "06-cap"]


# Stands for Pillars and for its Python, and records how publish.py calls them.
PROGRAM = """#!{python}
import json, os, sys
words = sys.argv[1:]
print(json.dumps(words), file=open("calls", "a"))
if words[0] == "pinned":
    print(sys.argv[0])
elif words[0] == "update" or "--list" in words:
    if {is_earlier}:
        print("error: unknown", file=sys.stderr)
        sys.exit(2)
    if "--list" in words:
        os.execv(sys.executable, [sys.executable, {build!r}, *words[1:]])
    print("There is an update.")
"""


def publish(course: Path, is_earlier: bool) -> tuple[subprocess.CompletedProcess[str], list[list[str]]]:
    for name in ("a.ipynb", "part/a.ipynb", "Drafts/zebra.ipynb"):
        write(course / "notebooks" / name)
    shutil.copy(ROOT / "src/cli/commands/course/publish.py", course)
    program = course / ".pillars/program"
    program.parent.mkdir()
    program.write_text(PROGRAM.format(python=sys.executable, is_earlier=is_earlier, build=str(ROOT / "book/build.py")))
    os.chmod(program, 0o755)

    command = [sys.executable, str(course / "publish.py"), "--accept"]
    ran = subprocess.run(command, capture_output=True, text=True, check=False)
    calls = [json.loads(line) for line in (course / "calls").read_text().splitlines()]
    return ran, [call for call in calls if "--list" not in call]


@pytest.mark.parametrize("is_earlier", [False, True])
def test_the_script_leaves_drafts_out_with_any_version_of_pillars(tmp_path: Path, is_earlier: bool) -> None:
    ran, calls = publish(tmp_path, is_earlier)
    assert ran.returncode == 0 and "zebra.ipynb is left out" in ran.stderr and "error" not in ran.stderr
    assert ran.stdout.count("There is an update.") == (not is_earlier)
    assert "zebra" not in str(calls) and calls[-1][-2:] == ["notebooks/a.ipynb", "notebooks/part/a.ipynb"]
    checks = [(call[1], Path(call[-1]).name) for call in calls if call[0] == "check"]
    assert checks == [("notebooks/a.ipynb", "executed"), ("notebooks/part/a.ipynb", "part")]


def test_the_script_stops_if_the_pinned_version_would_publish_what_is_withheld(tmp_path: Path) -> None:
    (tmp_path / ".pillarsignore").write_text("part/")
    ran, calls = publish(tmp_path, is_earlier=True)
    assert "cannot read .pillarsignore" in ran.stderr and "book" not in [call[0] for call in calls]
