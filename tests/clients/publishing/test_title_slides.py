"""What a course's README and a deck's front matter give to the title slide and to the first page."""

import html
import re
import sys
from pathlib import Path

import pytest
from nbformat.v4 import new_markdown_cell, new_output
from test_deck_files import Talk, slide
from test_decks import ROOT

sys.path.insert(0, str(ROOT))

from pillars_kernel.lectures.course import Course, course_of
from pillars_kernel.lectures.deck import Deck

from book.first_page import EARLIER_MANUAL, introduction

pytestmark = pytest.mark.run


def course_with(folder: Path, readme: str, encoding: str = "utf-8") -> Course:
    (folder / "pillars-requirements.txt").touch()
    (folder / "README.md").write_bytes(readme.encode(encoding))
    course = course_of(folder / "notebooks/week 1/talk.ipynb")
    assert course
    return course


def byline(deck: Deck) -> list[str]:
    text = "".join(cell.source for cell in deck.slides[0].cells)
    return [html.unescape(line) for line in re.findall("<span>(.*?)</span>", text)]


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize(
    "line",
    [
        "Lecturer: Zoë Ng",
        "**Lecturer:** Zoë Ng  ",
        "- **Instructor**: Zoë Ng",
        "lecturers: [Zoë Ng](https://example.org)",
    ],
)
def test_the_readme_names_the_course_and_the_lecturer(tmp_path: Path, line: str, encoding: str) -> None:
    readme = f"<!-- Lecturer: Ada -->\n```\n# A comment\n```\n# C# for all\n\n{line}\n".replace("\n", "\r\n")
    course = course_with(tmp_path, readme, encoding)
    assert (course.title, course.lecturer) == ("C# for all", "Zoë Ng")


def test_a_new_course_names_nobody_and_our_chapters_have_no_course(tmp_path: Path) -> None:
    course = course_with(tmp_path, "# Systems\n\n" + (ROOT / "src/cli/commands/course/README.md").read_text())
    assert course.lecturer == "" and introduction(course).startswith("The lectures are Rust notebooks")
    assert course_of(ROOT / "notebooks/05-quorums.ipynb") is None and course_of(tmp_path / "other.ipynb") is None


def test_the_first_page_has_her_text_without_the_earlier_manual(tmp_path: Path) -> None:
    manual = re.sub(r"(?m)^(## .*)", r"\1\n", EARLIER_MANUAL.read_text()).replace(". ", ".\n")
    own = "Welcome, `<!-- all -->`.\n\n| week | topic |\n|---|---|\n| 1 | queues |"
    text = introduction(course_with(tmp_path, f"# Systems\n\n{own}\n\n{manual}Bring a laptop.<!-- or not -->"))
    assert re.sub(r"\n{2,}", "\n\n", text) == f"{own}\n\nBring a laptop."


def test_a_private_note_hides_the_rest_of_the_readme(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    course = course_with(tmp_path, "# Systems\n\nOpen.\n\n## Private notes\n\nLecturer: Zebra\n\n## Exam\n\nZebras.")
    assert (introduction(course), course.lecturer) == ("Open.", "")
    assert "left out from line 5 on" in capsys.readouterr().err


def test_front_matter_adds_to_the_course_and_keeps_the_numbers_of_lines(tmp_path: Path) -> None:
    talk, course = Talk(tmp_path), course_with(tmp_path, "# <b>Systems</b>\nLecturer: Ada")
    assert byline(talk.deck(slide("A", "cell: run"), course=course)) == ["<b>Systems</b>", "Ada"]
    assert byline(talk.deck()) == []

    front = "---\ntitle: Rush\nauthor:\n  - Grace\n  - 'Alan'\ndate: \"12 April: noon\"\ntheme: dark\n---\n"
    deck = talk.deck(front + slide("A", "cell: run"), course=course)
    assert byline(deck) == ["<b>Systems</b>", "Grace, Alan", "12 April: noon"]
    assert deck.slides[0].cells[0].source == "# Rush" and deck.slides[1].line == 9
    assert talk.failures() == "" and "ignores theme" in str(deck.warnings)


@pytest.mark.parametrize(
    ("written", "shown"),
    [
        *((it, it) for it in ("Week 3: Quorums", "Lecture #3", "[Draft] Queues", "*Rush*", "no", "2027-04-12")),
        ("'It''s late'", "It's late"),
        ('["Hopper, Grace", Alan]', "Hopper, Grace, Alan"),
        (">-\n  Two\n  lines", "Two lines"),
    ],
)
def test_a_value_is_plain_text_or_a_list_a_quotation_or_a_block_of_yaml(
    tmp_path: Path, written: str, shown: str
) -> None:
    assert byline(Talk(tmp_path).deck(f"---\nsubtitle: {written}\n---\n" + slide("A", "cell: run"))) == [shown]


def test_a_rule_before_the_first_slide_is_no_front_matter(tmp_path: Path) -> None:
    assert Talk(tmp_path).titles("---\n" + slide("A: a", "cell: run") + "---\n" + slide("B")) == ["A: a", "B"]


def test_a_title_slide_of_her_own_gets_only_what_it_lacks(tmp_path: Path) -> None:
    course, typed = course_with(tmp_path, "# Systems\nLecturer: Ada"), {"slideshow": {"slide_type": "slide"}}
    for text, lines in [("# Week 1\n\n**Ada**", ["Systems"]), ("## A question", [])]:
        assert byline(Deck([new_markdown_cell(text, metadata=typed)], "name", course=course)) == lines


def test_the_mark_of_a_stale_output_does_not_count_as_an_output(tmp_path: Path) -> None:
    talk = Talk(tmp_path)
    mark = new_output("display_data", {"text/plain": "Stale"}, metadata={"pillars": {"stale": True}})
    talk.notebook.cells[1].outputs.insert(0, mark)
    deck = talk.deck(slide("A", "cell: run", "output: 1"))
    assert "0.4125" in str(deck.slides[1].cells) and "run `pillars accept`" in str(deck.warnings)
