"""Plants a different secret in every private place of a course, publishes it in every way, and searches the result."""

import base64
import gzip
import hashlib
import io
import json
import os
import random
import re
import string
import subprocess
import sys
import zipfile
from pathlib import Path

import nbformat
import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook, new_output, new_raw_cell
from programs import ROOT, passes, pillars

# tests/lecture/notes.rs tries many more.
MARKERS = [
    "### Private notes",
    "## Prviate ntoes",
    "**Private notes**",
    "> [!NOTE] Private note:",
    "<!-- private note -->",
]

ACTOR = """data! { #[derive(Default)] struct Keeper { value: Option<i64> } }
impl Actor for Keeper {
    type Object = RegisterSpec;
    type Message = ();
    fn on_request(&mut self, id: Request, _: RegisterCall, cx: &mut Context<Self>) {
        assert!(self.value != Some(std::hint::black_box(name()).len() as i64), "{}", name());
        cx.refuse(id);
    }
    fn on_message(&mut self, _: usize, _: (), _: &mut Context<Self>) {}
}"""
BOARD = "System::of(2, |_| Keeper::default()).play()"


def printed(text):
    return [new_output("stream", text=text)]


def board(name):
    return new_code_cell(
        BOARD, id=name, outputs=[new_output("display_data", {"text/plain": "(run this cell to play the adversary)"})]
    )


def tagged(cell, *tags):
    cell.metadata.tags = list(tags)
    return cell


class Course:
    """`secrets` and `public` give the place of each planted word."""

    def __init__(self, folder, seed):
        self.random, self.secrets, self.public = random.Random(seed), {}, {}
        self.root, self.notebooks = folder / "course", folder / "course/notebooks"
        self.write("../pillars-requirements.txt", "")
        self.write("../.pillarsignore", "exam.ipynb\nmarks.txt\nlate.rs\nweek3.md")

        links = self.plant_files(folder)
        self.plant_lecture(links)
        self.plant_notebooks()
        self.write(
            "../README.md",
            f"# A course\n\n[Rooms](notebooks/rooms.txt) [a](notebooks/solutions/sheet.txt) "
            f"<!-- {self.secret('README comment')} -->\n\n{self.note('README note')}",
        )
        self.write("rooms.txt", self.open("file linked from the README"))

    def word(self, words, place):
        # The book's search keeps the stems of words, and no ending begins with q.
        word = "".join(self.random.choices(string.ascii_lowercase, k=12)) + "q"
        words[word] = place
        return word

    def secret(self, place):
        return self.word(self.secrets, place)

    def open(self, place):
        return self.word(self.public, place)

    def note(self, place):
        return f"{self.random.choice(MARKERS)}\n\n{self.secret(place)}"

    def picture(self, word):
        return f'<svg xmlns="http://www.w3.org/2000/svg" width="300" height="40"><text y="20">{word}</text></svg>'

    def write(self, name, text):
        file = Path(os.path.normpath(self.notebooks / name))
        file.parent.mkdir(parents=True, exist_ok=True)
        # Rust reads only UTF-8.
        is_any_encoding = file.suffix in (".txt", ".py")
        file.write_text(text, self.random.choice(["utf-8", "utf-8-sig", "utf-16"]) if is_any_encoding else "utf-8")

    def notebook(self, name, *cells, **metadata):
        self.write(name, nbformat.writes(new_notebook(cells=list(cells), metadata=metadata)))

    def plant_files(self, outside):
        """Returns a text that links to them all."""
        folders = ["drafts", "solutions", "Solved", "exercises/1", ".hidden", "class"]
        files = {f"{it}/sheet.txt": self.secret(f"text in {it}") for it in folders}
        files |= {f"{it}/sketch.svg": self.picture(self.secret(f"picture in {it}")) for it in folders}
        files |= {
            "marks.txt": self.secret("ignored file"),
            "reading.txt": f"{self.open('linked text')}\n\n{self.note('linked text')}",
            "more.md": f"More.\n\n{self.note('linked Markdown')} [a](behind-note.txt)",
            "helper.rs": f"// Private note: {self.secret('linked Rust')}\nfn {self.open('linked Rust')}() {{}}",
            "plot.py": f"# Private note: {self.secret('linked Python')}\nplot()",
            "task.py": f"# BEGIN SOLUTION\n{self.secret('solution in Python')}\n# END SOLUTION",
            "lecture.md": f'```rust tags=["solution"]\n{self.secret("text notebook")}\n```',
            "week1.private.slides.html": self.secret("private slides"),
            "map.svg": self.picture(self.open("picture")),
        }
        for name, text in files.items():
            self.write(name, text)
        self.write("class/nbgrader_config.py", "")
        self.write("behind-note.txt", self.secret("file that only a note links to"))
        self.write("grades.csv", self.secret("stray file"))
        self.write("old.svg", self.picture(self.secret("picture in a comment")))

        (outside / "mine.svg").write_text(self.picture(self.secret("link out of the course")))
        links = {"out.svg": outside / "mine.svg", "alias.txt": "solutions/sheet.txt"}
        for name, target in links.items():
            (self.notebooks / name).symlink_to(target)
        names = [*files, *links, "slides/week1.md", "broken/week1.json", "exam.ipynb"]
        return " ".join(f"{'!' * it.endswith('.svg')}[a]({it})" for it in names) + " <!-- ![a](old.svg) -->"

    def plant_lecture(self, links):
        def code(name, place, *tags):
            return tagged(
                new_code_cell(f"{self.secret(place)}();", id=name, outputs=printed(self.secret(place))), *tags
            )

        quoted, saved = self.secret("code below a note"), self.secret("saved output of an edit")
        played = new_output("display_data", {"text/plain": self.secret("played output")})
        played.metadata.pillars_unplayed = {"data": {"text/plain": self.open("unplayed output")}, "metadata": {}}
        pasted = {"a.svg": {"image/svg+xml": base64.b64encode(self.picture(self.secret("pasted")).encode()).decode()}}
        error = f"failing(); // Private note: {self.secret('note that an error quotes')}"
        edits = [
            {"cell": "open", "old": "1", "new": "2", "runs": ["open", "quiet", "hidden"]},
            {"cell": "noted", "old": quoted, "new": self.secret("edit of private code"), "runs": ["open"]},
        ]
        slides = [{"title": "A rule", "text": f"Why?\n\n{self.note('slide in metadata')}"}]
        cells = [
            new_markdown_cell(f"{self.open('prose')}\n\n{self.note('note in prose')}"),
            new_raw_cell(self.note("note in a raw cell")),
            new_markdown_cell(f"Seen.\n\n{self.note('note')} ![a](attachment:a.svg)", attachments=pasted),
            *(tagged(new_markdown_cell(self.secret(it)), it) for it in ("private", "solution", "remove-input")),
            *(code(f"gone-{at}", it, it) for at, it in enumerate(["solution", "remove-cell", "remove_cell", "privat"])),
            code("hidden", "private code", "private"),
            code("newer", "new version", "new-version"),
            new_code_cell(f"run();\n// Private note: no more\n{quoted}();", id="noted", outputs=printed(quoted)),
            new_code_cell(error, outputs=[new_output("error", ename="Error", evalue="", traceback=[error])]),
            tagged(new_code_cell(self.secret("input"), id="drawn", outputs=printed(self.open("kept"))), "remove-input"),
            tagged(new_code_cell("quiet();", id="quiet", outputs=printed(self.secret("output"))), "remove-output"),
            new_code_cell("play();", outputs=[played], metadata={"pillars_state": self.secret("saved moves")}),
            new_code_cell("open(1);", id="open", outputs=printed("1"), metadata={"pillars": {"edits": edits}}),
            new_code_cell(":load shared/model.rs\n:load shared/task.rs\n:load shared/late.rs\n:load mine.rs"),
            new_markdown_cell(links, metadata={"pillars": {"slides": slides}}),
        ]
        self.random.shuffle(cells)
        cells.insert(0, new_markdown_cell("# Week 1"))
        moves = {"a": {"state": {"moves": self.secret("state of a widget")}}}
        widgets = {"application/vnd.jupyter.widget-state+json": {"state": moves}}
        self.notebook("week1.ipynb", *cells, pillars_slides="week1", widgets=widgets)

        self.write("shared/model.rs", f"/* Private note: {self.secret('shared')} */\nfn {self.open('shared')}() {{}}")
        self.write("shared/task.rs", f"// BEGIN SOLUTION\nfn {self.secret('solution in a shared file')}() {{}}")
        self.write("shared/late.rs", f"fn {self.secret('ignored shared file')}() {{}}")
        self.write("mine.rs", f"fn {self.secret('code outside shared')}() {{}}")

        shown = {"open": self.open("saved edit"), "quiet": saved, "hidden": saved}
        runs = [{"id": name, "outputs": printed(text)} for name, text in shown.items()]
        records = [{**edit, "cells": runs} for edit in edits]
        code_hash = hashlib.sha256("\0".join(it.source for it in cells if it.cell_type == "code").encode()).hexdigest()
        self.write("broken/week1.json", json.dumps({"version": 1, "code": code_hash, "edits": records}))
        self.write(
            "slides/week1.md",
            f"## {self.open('slide')}\n```slide\ncell: drawn\n```\n### Private notes\n{self.secret('deck')}\n"
            f"## {self.secret('slide of a private cell')}\n```slide\ncell: hidden\n```\n"
            f"## Lines\n```slide\ncell: noted\nfrom: {quoted}\n```\n"
            "## Output\n```slide\ncell: quiet\noutput: 1\n```\n"
            "## After\n```slide\ncell: quiet\nedit: open\noutput: 1\n```\n"
            "## Edit\n```slide\ncell: noted\nedit: open 2\n```\n",
        )

    def plant_boards(self):
        def name(word):
            return f'fn name() -> &\'static str {{ "{word}" }}'

        self.write("shared/name.rs", name(self.open("board")))
        replaced = [
            tagged(new_code_cell(name(self.secret(f"board after {it}"))), it)
            for it in ("private", "solution", "remove-cell", "remove-input")
        ]
        self.notebook(
            "boards.ipynb", new_code_cell(":load shared/name.rs"), *replaced, new_code_cell(ACTOR), board("a")
        )

        self.write("own.rs", name(self.secret("board from code outside shared")))
        self.notebook("own.ipynb", new_code_cell(":load own.rs"), new_code_cell(ACTOR), board("b"))
        # Private code replaces a function of this board, so its saved output must come from the students' version.
        pillars("accept", self.notebooks / "boards.ipynb")

    def plant_text(self):
        """Unlike the rest of the course, this lecture is really run."""

        def cell(option, place):
            return f'```rust\n//| {option}\n//| fig-cap: {self.secret(place)}\nprintln!("{self.secret(place)}");\n```'

        solution = f"// BEGIN SOLUTION\nlet mine = 1; // {self.secret('typed solution')}\n// END SOLUTION"
        released = f"// BEGIN SOLUTION\nlet mine = 2; // {self.open('released solution')}\n// END SOLUTION"
        parts = [
            f"# Week 2\n\n{self.open('typed prose')} [The source](week2.md)",
            cell("tags: [private]", "typed tag"),
            cell("include: false", "option of Quarto"),
            f"```rust\n//| echo: false\nlet _{self.secret('code without echo')} = 1;\n```",
            f'```rust\nlet mine = 0;\n{solution}\nexercise("One.", mine == 1);\n```',
            f'```rust\n//| tags: [show-solution]\nlet mine = 0;\n{released}\nexercise("Two.", mine == 2);\n```',
            f"### Private notes\n\n{self.secret('typed note')}",
            cell("label: fig-exam", "code in a note"),
            f"**Exercise.** {self.secret('exercise in a note')}",
            f"**Break it.**\n\n```diff\n-let mine = 0;\n+let mine = 3; // {self.secret('edit in a note')}\n```",
            f"## The end\n\n{self.open('section after a note')}",
        ]
        self.write("week2.md", "\n\n".join(parts))
        pillars("accept", self.notebooks / "week2.md")

    def plant_notebooks(self):
        for name in ("exam", "drafts/week9", "solutions/sheet", "store/solved/2", "class/handout"):
            self.notebook(f"{name}.ipynb", new_markdown_cell(f"# {self.secret(name)}"))
        for marker in ("SOLUTION", "HIDDEN TESTS", "MARK SCHEME"):
            self.notebook(f"{marker}.ipynb", new_code_cell(f"// BEGIN {marker}\n{self.secret(marker)}"))
        self.notebook("essay.ipynb", new_markdown_cell(self.secret("essay"), metadata={"nbgrader": {"solution": True}}))

        for name, original in [("copy", "exam"), ("week3", "week3")]:
            self.write(f"slides/{original}.md", f"## {self.secret(f'deck of {original}')}\n```slide\n```")
            self.notebook(f"{name}.ipynb", new_markdown_cell("# A title"), pillars_slides=original)


def texts_in(name, content):
    """A file's text, and those of the files that are packed or embedded in it."""
    yield name, content.replace(b"\0", b"").lower()
    if zipfile.is_zipfile(io.BytesIO(content)):
        with zipfile.ZipFile(io.BytesIO(content)) as archive:
            yield from (
                it for member in archive.namelist() for it in texts_in(f"{name}/{member}", archive.read(member))
            )
    elif content.startswith(b"\x1f\x8b"):
        yield from texts_in(name, gzip.decompress(content))
    elif content.startswith(b"%PDF"):
        yield name, subprocess.run(["pdftotext", "-", "-"], input=content, capture_output=True, check=True).stdout
    else:
        for encoded in re.findall(rb"[A-Za-z0-9+/]{40,}", content):
            yield name, base64.b64decode(encoded[: len(encoded) // 4 * 4]).lower()


def lectures(*arguments):
    command = [os.environ["PILLARS_PROGRAM"], *arguments]
    return subprocess.run(command, capture_output=True, text=True, check=False)


IN_FULL = pytest.mark.full(part="publishing")


# A board takes minutes, because the library must be compiled to WebAssembly first.
@pytest.mark.parametrize(
    ("seed", "has_boards"), [(0, False), pytest.param(1, True, marks=IN_FULL), pytest.param(2, True, marks=IN_FULL)]
)
def test_no_secret_is_in_any_published_file(tmp_path, seed, has_boards):
    course, public = Course(tmp_path, seed), tmp_path / "public"
    course.plant_text()
    if has_boards:
        course.plant_boards()
    every = sorted(course.notebooks.rglob("*.ipynb"))
    said = passes(
        sys.executable, ROOT / "book/build.py", "--no-guides", "--slides", "--output", public / "site", *every
    )
    pillars("update", public / "copy", "--from", course.root)
    assert lectures("handout", course.notebooks, "--output-dir", public / "handouts").returncode == 0
    # The slides that name private parts are mistakes.
    assert "is not public" in lectures("slides", course.notebooks, "--output-dir", public / "decks").stderr

    files = (file for file in public.rglob("*") if file.is_file())
    texts = [it for file in files for it in texts_in(str(file.relative_to(public)), file.read_bytes())]

    def found(words):
        return {(place, name) for word, place in words.items() for name, text in texts if word.encode() in text}

    assert found(course.secrets) == set()

    # The search would have found a secret in each kind of file.
    seen = found(course.public)
    assert {place for place, _ in seen} == set(course.public.values())
    assert any(place == "board" and name.startswith("site/boards/") for place, name in seen) == has_boards
    assert {
        ("shared", "site/notebooks/week1.zip/shared/model.rs"),
        ("picture", "site/notebooks/week1.slides.html"),
        ("picture", "handouts/week1.pdf"),
        *(("kept", it) for it in ("site/notebooks/week1.html", "site/course.zip/week1.ipynb", "copy/week1.ipynb")),
        *(("kept", it) for it in ("handouts/week1.pdf", "decks/week1.slides.html")),
    } <= seen

    withheld = [
        it for line in said.splitlines() if line.startswith("not published: ") for it in line.split(": ")[1].split(", ")
    ]
    assert {"exercises", "shared/task.rs", "mine.rs", "grades.csv", "out.svg"} <= set(withheld)
    assert "rooms.txt" not in withheld


@IN_FULL
def test_a_lecturer_can_export_what_is_private_for_herself(tmp_path):
    course = Course(tmp_path, 3)
    words = {place: word for word, place in course.secrets.items()}

    lectures("slides", "--private", course.notebooks / "week1.ipynb", "--output-dir", tmp_path)
    own = (tmp_path / "week1.private.slides.html").read_text()
    assert [it for it in ("deck", "note in prose", "solution", "input", "output") if words[it] not in own] == []

    for named, place in [("exam.ipynb", "deck of exam"), ("drafts", "drafts/week9")]:
        assert words[place] in Path(lectures("slides", course.notebooks / named).stdout.strip()).read_text()

    # The slides of an assignment would have its solutions, so they must be asked for.
    assert "--private" in lectures("slides", course.notebooks / "SOLUTION.ipynb").stderr
    own = Path(lectures("slides", "--private", course.notebooks / "SOLUTION.ipynb").stdout.strip())
    assert words["SOLUTION"] in own.read_text()

    lectures("handout", "--all-solutions", course.notebooks / "week1.ipynb")
    printed = passes("pdftotext", course.notebooks / "week1.solutions.pdf", "-")
    assert {place for word, place in course.secrets.items() if word in printed} == {"solution"}
