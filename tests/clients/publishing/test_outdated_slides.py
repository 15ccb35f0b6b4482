"""A confirmed slide fails the check when something that it shows has changed, and at no other time."""

import base64
import json
import re
import zlib
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from nbformat.v4 import new_code_cell, new_markdown_cell, new_output
from test_deck_files import Talk, slide

# isort: split
from pillars_kernel.lectures.authoring import confirm
from pillars_kernel.lectures.check import script_of

pytestmark = pytest.mark.run

SLIDES = {
    "whole": slide("whole", "cell: run"),
    "output": slide("output", "cell: run", "output: 1"),
    "lines": slide("lines", "cell: run", "from: run()"),
    "quote": slide("quote", "cell: rush", "quote: A rush"),
    "choices": slide("choices", "cell: rush", "choices: yes"),
    "number": slide("number", "cell: run", text="{{share: #; round 1}}"),
    "elsewhere": slide("elsewhere", "at: rush", text="{{runs: #; in run}}"),
    "words": slide("words", "cell: run", text="50 % more doubles the wait."),
    "exam": "## exam\n\nOn 14 February 2027, in room 101.\n",
}
# What `pillars slides --confirm` wrote for these slides in 86bfbf12.
EARLIER_CONFIRMATION = """<!-- Confirmed by `pillars slides --confirm`:
f4fb6c 86ec69 d5efc2 c21e39 1bd8f6
-->
"""


def replacing(cell: int, old: str, new: str) -> Callable[[Any], None]:
    return lambda cells: cells[cell].update(source=cells[cell].source.replace(old, new))


CHANGES: dict[str, tuple[Callable[[Any], None], set[str]]] = {
    "a new cell": (lambda cells: cells.insert(1, new_markdown_cell("We have 50 nodes in room 101.")), set()),
    "another paragraph": (replacing(0, "## Rush", "## A rush of 50"), set()),
    "the quotation": (replacing(0, "50 % more", "10 % more"), {"quote"}),
    "a tie": (replacing(0, "80 %", '<span data-tie="runs: #">80</span> %'), set()),
    "other code": (replacing(1, "prepare", "set_up"), {"whole"}),
    "the lines": (replacing(1, "run()", "run() + 1"), {"whole", "lines"}),
    "the choices": (lambda cells: cells[0].metadata.pillars.questions[0].choices.reverse(), {"choices"}),
    "a hidden digit": (lambda cells: cells[1].outputs[0].update(text="share: 0.42"), {"whole", "output"}),
    "the share": (lambda cells: cells[1].outputs[0].update(text="share: 0.9"), {"whole", "output", "number"}),
    "another output": (lambda cells: cells[1].outputs[1].update(text="runs: 9"), {"whole", "elsewhere"}),
}


@pytest.fixture
def talk(tmp_path: Path) -> Talk:
    talk = Talk(tmp_path)
    prose, code = talk.notebook.cells
    prose.metadata["pillars"] = {"questions": [{"choices": ["more", "less"], "answer": "more"}]}
    code.source = "prepare();\nrun();"
    code.outputs.append(new_output("stream", name="stderr", text="runs: 80\n"))
    talk.text.write_text("".join(SLIDES.values()))
    return talk


def outdated(talk: Talk) -> set[str]:
    failures = talk.failures().splitlines()
    titles = re.findall("“(.*)”, may be outdated", "\n".join(failures))
    assert len(titles) == len(failures), failures
    return set(titles)


@pytest.mark.parametrize("name", CHANGES)
def test_a_change_outdates_the_slides_that_show_it_until_the_next_confirmation(talk: Talk, name: str) -> None:
    change, expected = CHANGES[name]
    confirm(talk.file, talk.notebook)
    change(talk.notebook.cells)
    assert outdated(talk) == expected

    confirm(talk.file, talk.notebook)
    assert outdated(talk) == set()


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("a new cell", set()),
        ("a tie", set()),
        ("the quotation", {"quote"}),
        ("the lines", {"whole", "lines"}),
        ("the share", {"whole", "output", "number"}),
    ],
)
def test_an_earlier_confirmation_stays_valid(talk: Talk, name: str, expected: set[str]) -> None:
    talk.text.write_text(talk.text.read_text() + EARLIER_CONFIRMATION)
    assert outdated(talk) == set()
    CHANGES[name][0](talk.notebook.cells)
    assert outdated(talk) == expected

    assert confirm(talk.file, talk.notebook).read_text().count("<!--") == 1
    assert outdated(talk) == set()


def test_typed_numbers_without_a_source_get_one_warning(talk: Talk) -> None:
    confirm(talk.file, talk.notebook)
    [warning] = script_of(talk.file).remarks
    assert "says 14, 101, 2027, but" in warning and talk.failures() == ""

    talk.text.write_text(talk.text.read_text().replace("## exam\n", slide("exam", "given: 14, 101, 2027")))
    assert (script_of(talk.file).remarks, talk.failures()) == ([], "")


def test_two_outputs_that_change_places_outdate_their_slides(talk: Talk) -> None:
    talk.text.write_text(slide("first", "cell: run", "output: 1") + slide("second", "cell: run", "output: 2"))
    confirm(talk.file, talk.notebook)
    talk.notebook.cells[1].outputs.reverse()
    assert outdated(talk) == {"first", "second"}


def test_a_whole_cell_that_loses_its_results_is_outdated(talk: Talk) -> None:
    talk.text.write_text(SLIDES["whole"])
    confirm(talk.file, talk.notebook)
    talk.notebook.cells[1].outputs.clear()
    assert outdated(talk) == {"whole"}


def test_outputs_that_vary_are_not_watched(talk: Talk) -> None:
    talk.notebook.cells[1].metadata["tags"] = ["nbval-ignore-output"]
    confirm(talk.file, talk.notebook)
    CHANGES["the share"][0](talk.notebook.cells)
    assert outdated(talk) == set()


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("</script>", "// A new player.</script>", set()),
        ("pillars-queues-", "pillars-queues-0", set()),
        ("which appear when", "which you see when", set()),
        ("svg+xml;base64,", "svg+xml;base64,ICAg", {"initial"}),
        ('data-film="', 'data-film="AAAA', {"initial"}),
    ],
)
def test_a_picture_is_watched_but_not_its_player(talk: Talk, old: str, new: str, expected: set[str]) -> None:
    talk.of_chapter("01-queueing")
    settings = ("cell: watch-one", "output: 1")
    talk.text.write_text(slide("initial", *settings) + slide("moved", *settings, "set: load = 0.9"))
    confirm(talk.file, talk.notebook)

    data = next(cell for cell in talk.notebook.cells if cell.id == "watch-one").outputs[0].data
    assert old in data["text/html"]
    data["text/html"] = data["text/html"].replace(old, new)
    assert outdated(talk) == expected


def test_only_the_position_that_a_slide_sets_is_watched(talk: Talk) -> None:
    def with_slider(*figures: str) -> Any:
        player = {"controls": [{"label": "load", "texts": ["low", "high"], "at": 0}], "figures": figures}
        packed = base64.b64encode(zlib.compress(json.dumps(player).encode())).decode()
        page = f'{figures[0]}<script>play(document.currentScript.parentElement,"{packed}")</script>'
        return new_code_cell("explore();", id="run", outputs=[new_output("display_data", {"text/html": page})])

    talk.notebook.cells[1] = with_slider("1 ms", "9 ms")
    talk.text.write_text("".join(slide(it, "cell: run", "output: 1", f"set: load = {it}") for it in ("low", "high")))
    confirm(talk.file, talk.notebook)
    talk.notebook.cells[1] = with_slider("1 ms", "4 ms")
    assert outdated(talk) == {"high"}


def test_a_sentence_about_quorums_outdates_no_slide_of_chapter_5(tmp_path: Path) -> None:
    talk = Talk(tmp_path)
    talk.of_chapter("05-quorums")
    place = [cell.id for cell in talk.notebook.cells].index("real-stores") + 1
    talk.notebook.cells.insert(place, new_markdown_cell("In our department's cluster, $N = 3$ and $R = W = 2$."))
    assert talk.failures() == "" and script_of(talk.file).confirmed
