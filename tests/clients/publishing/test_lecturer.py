"""A lecturer with a clone, a bare Python and an empty home: the commands fetch their tools, and a course pins the clone."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from playwright.sync_api import expect, sync_playwright
from programs import ROOT, passes
from test_browser import QUIET, browser

pytestmark = pytest.mark.full(part="publishing")


class Lecturer:
    def __init__(self, home: Path) -> None:
        self.home, self.clone, self.program = home, home / "my clone", home / "pillars"
        unwanted = shutil.ignore_patterns("node_modules", "__pycache__")
        for name in ("book", "docs", "notebooks", "src", "wheel"):
            shutil.copytree(ROOT / name, self.clone / name, ignore=unwanted)
        for name in (".gitignore", "Cargo.lock", "Cargo.toml", "LICENSE", "README.md", "rust-toolchain.toml"):
            shutil.copy(ROOT / name, self.clone)
        self.git("init")
        self.git("add", "src", "book", "wheel", "*.toml", "Cargo.lock")
        self.git("commit", "--message=first")

        # With the list of sources that cargo writes beside it.
        shutil.copy(os.environ["PILLARS_PROGRAM"], self.program)
        self.source = self.clone / "src/cli/main.rs"
        self.program.with_suffix(".d").write_text("pillars: " + str(self.source).replace(" ", "\\ "))

        passes(sys.executable, "-m", "venv", "--without-pip", home / "bare")
        self.env = os.environ | {"PILLARS_SOURCE": str(self.clone), "PILLARS_HOME": str(home / "data")}
        self.env |= {"PATH": f"{home}/bare/bin:{os.environ['PATH']}"}

    def git(self, *words: str) -> str:
        return passes("git", "-c", "user.name=Ada", "-c", "user.email=ada@example.org", *words, cwd=self.clone).strip()

    def runs(self, *words: str | Path, status: int = 0, **variables: str) -> str:
        command, env = [self.program, *words], self.env | variables
        ran = subprocess.run(command, cwd=self.home, env=env, capture_output=True, text=True, check=False)
        assert ran.returncode == status and "Traceback" not in ran.stderr, ran.stdout + ran.stderr
        return ran.stdout + ran.stderr


@pytest.fixture(scope="module")
def ada(tmp_path_factory):
    lecturer = Lecturer(tmp_path_factory.mktemp("lecturer"))
    yield lecturer
    shutil.rmtree(lecturer.home)


def test_without_a_network_there_is_help_and_otherwise_one_sentence(ada, tmp_path):
    offline = {"PILLARS_HOME": str(tmp_path), "PIP_NO_INDEX": "1", "UV_OFFLINE": "1", "UV_NO_CACHE": "1"}
    for command in ("book", "homework", "slides", "handout"):
        assert f"usage: pillars {command}" in ada.runs(command, "--help", **offline).lower()
    said = ada.runs("slides", ROOT / "notebooks/00-pillars.ipynb", "--output-dir", tmp_path, status=1, **offline)
    log = re.fullmatch(r"pillars: .*check the network connection.*details are in (.*)\)", said.splitlines()[-1])
    assert log and "ERROR" in Path(log[1]).read_text(), said


def test_one_environment_serves_slides_handouts_books_and_homework(ada):
    ada.runs("new", "course", "0")
    ada.runs("slides", "course/notebooks", "--output-dir", "out")
    assert "Reveal.initialize" in (ada.home / "out/00-pillars.slides.html").read_text()

    (ada.home / "class.txt").write_text("Grace")
    said = ada.runs("handout", "course/notebooks/00-first.ipynb", "--no-solutions", "--output-dir", "out")
    said += ada.runs("book", "--no-guides", "--output=site", "course/notebooks/00-first.ipynb")
    said += ada.runs("homework", "new", "class", "class.txt") + ada.runs("homework", "assign", "class", "hw-cap")
    assert all((ada.home / it).exists() for it in ("out/00-first.pdf", "site/index.html", "class/handouts/grace"))
    assert "Python environment" not in said and "MathJax" not in said
    assert len([*ada.home.glob("data/python/*/pyvenv.cfg")]) == 1
    # The clone gets no tools, but only the WebAssembly of the example's live view.
    assert {it.name for it in ada.clone.glob("target/*/*")} <= {"web"}


def test_the_formgrader_opens_and_leaves_the_course_to_other_commands(ada):
    (ada.home / "class.txt").write_text("Grace")
    ada.runs("homework", "new", "marked", "class.txt")
    command = [ada.program, "homework", "formgrader", "marked", "--no-browser", "--port=0"]
    with subprocess.Popen(command, cwd=ada.home, env=ada.env, stderr=subprocess.PIPE, text=True) as server:
        try:
            address = next(it[0] for line in server.stderr if (it := re.search(r"http://localhost:[1-9]\S+", line)))
            ada.runs("homework", "assign", "marked", "hw-queues")
            with sync_playwright() as playwright:
                page = playwright.chromium.launch(executable_path=browser(), args=QUIET).new_page()
                page.goto(address)
                expect(page.get_by_role("link", name="hw-queues")).to_be_visible(timeout=60_000)
        finally:
            server.terminate()
            server.communicate()


def test_a_course_pins_the_origin_only_if_that_has_the_commit(ada):
    def pinned(course):
        ada.runs("new", course)
        return (ada.home / course / "pillars-requirements.txt").read_text().splitlines()[1]

    commit = ada.git("rev-parse", "HEAD")
    ada.git("remote", "add", "origin", "https://token@example.org/pillars.git")
    assert pinned("unpushed") == f"git+{ada.clone.as_uri()}@{commit}"
    ada.git("update-ref", "refs/remotes/origin/main", commit)
    assert pinned("pushed") == f"git+https://example.org/pillars.git@{commit}"


def test_the_program_stands_in_only_while_it_is_the_pinned_one(ada):
    ada.runs("new", "pinned")
    assert (ada.home / "pinned/.pillars/program").samefile(ada.program)
    question = "pinned", "pinned/pillars-requirements.txt"
    assert "/bin/python3" in ada.runs(*question)
    ada.source.touch()
    assert "older than its sources" in ada.runs(*question, status=3)
    ada.source.write_text("// changed")
    assert "not committed" in ada.runs(*question, status=3)
    ada.git("commit", "--all", "--message=second")
    assert "pins other versions" in ada.runs(*question, status=3)
