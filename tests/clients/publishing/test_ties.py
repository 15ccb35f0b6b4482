"""Numbers in the prose that are tied to the run: how they are found, stored, checked and exported."""

import os
import subprocess
from pathlib import Path
from typing import Any

import nbformat
import pytest
from nbconvert.filters import markdown2html_mistune
from nbformat.v4 import new_code_cell, new_markdown_cell, new_notebook, new_output
from test_decks import ROOT, Deck

# isort: split
from pillars_kernel.lectures.handout import Handout
from pillars_kernel.lectures.ties import as_number, updated

pytestmark = pytest.mark.run

TYPED = "{{slow pages: #}}"


def stored(number: object, words: str = "slow pages: #; in tail") -> str:
    return f'<span data-tie="{words}">{number}</span>'


def printing(text: str, name: str = "tail") -> Any:
    return new_code_cell(f'println!("{text}");', id=name, outputs=[new_output("stream", text=f"{text}\n")])


CELLS = [printing("slow pages: 87 %"), printing("fast pages: 13 %", "rest")]


@pytest.mark.parametrize(
    "text",
    [
        "@ % are slow, or top-@, or 10-@.",
        "## Why @ % are slow",
        "| pages | share |\n|---|---|\n| slow | **@** % |",
        "<details><summary>@ %</summary>\n\nIt is @ %.\n\n</details>",
        "<table>\n    <tr><td>@</td></tr>\n</table>",
        "- One\n    - @\n\n    Still the item: @.",
        "> A line that is\r\n> wrapped: @\r\n",
        '<span class="on-screen">See the @ %.</span> [All @ %](other.ipynb)',
        r"With $n = 100$, `slow` is @ % of $m$, for \$5 and @ or \$6.",
        "It costs $5.\n\n@ % pay $6. A stray `.\n\n@ and `code`.",
        "```rust\nrun();\n```\n@\n~~~\ncode\n~~~",
        "If a < b, then @ % > c.",
    ],
)
def test_a_tie_is_stored_and_follows_the_run(text: str) -> None:
    expected = text.replace("@", stored(87))
    for tie in (TYPED, "{{slow\npages: #; in tail}}", stored(63), stored(""), stored(87)):
        prose = updated(text.replace("@", tie), CELLS)
        assert (prose.source, prose.mistakes) == (expected, [])
        assert len(prose.changes) == (0 if tie == stored(87) else text.count("@"))
    assert updated(expected, CELLS, as_number).source == text.replace("@", "87")


@pytest.mark.parametrize(
    "text",
    [
        "Write `@`, or `` `@` ``, or <code>@</code>.",
        "```markdown\n@\n\n@\n```",
        "````\n```\n@\n```\n@\n````",
        "1. Write:\n   ~~~\n   @\n   ~~~",
        "> ```\n> @\n> ```",
        "Write:\n\n    first\n    @",
        "\t@",
        "<!-- @ -->\n<pre>\n\n@</pre>",
        r"$\frac{{a}}{b}$, $\newcommand{\v}[1]{{\bf #1}}$ and $$x^{{\#S}} \color{{#ff0000}}$$",
        "{{ name }}, {{#each pages}} and {{{:#?}}}",
    ],
)
def test_braces_that_are_no_tie_stay(text: str) -> None:
    for tie in (TYPED, stored(63)):
        prose = updated(text.replace("@", tie), CELLS)
        assert (prose.source, prose.changes, prose.mistakes) == (text.replace("@", tie), [], [])


@pytest.mark.parametrize(
    ("text", "words"),
    [
        (stored(63, "slow pages: #; in gone"), 'no cell has the id "gone"'),
        (stored(63, "late pages: #; in tail"), "fits 0 places"),
        ("{{late pages: #}}", "fits 0 places"),
        ("{{pages: #}}", "the cells tail, rest; name one"),
        (stored(63, "slow pages"), "needs one #"),
        (stored("about 63"), "is damaged"),
        (stored("<b>63</b>"), "is damaged"),
        (stored(63).removesuffix("</span>"), "is damaged"),
        (f"$p = {TYPED}$", "cannot stand in a formula"),
        (f"$$\np = {stored(63)}\n$$", "cannot stand in a formula"),
        (rf"\begin{{align}} p &= \frac{{{TYPED}}}{{100}} \end{{align}}", "cannot stand in a formula"),
        (f"![{TYPED} are slow](pages.png)", "a picture's description"),
    ],
)
def test_a_tie_without_a_number_gets_one_sentence_and_stays(text: str, words: str) -> None:
    prose = updated(text, CELLS)
    [sentence] = prose.mistakes
    assert words in sentence and (prose.source, prose.changes) == (text, [])


def test_the_words_of_a_tie_stay_out_of_sight_whatever_signs_they_have() -> None:
    words = """a | "b" <i> & 'c' `d` $e$ _f_ \\ 1 2"""
    cells = [printing(f"{words} 87")]
    text = "| x | y |\n|---|---|\n| *@* | @ |"
    source = updated(text.replace("@", "{{" + words.replace("1 2", "* *") + " #}}"), cells).source

    page = markdown2html_mistune(source)
    assert page.count(">87</span>") == page.count("<td>") == 2 and page.count("<em>") == 1
    assert updated(source, [printing(f"{words} 63")]).source == source.replace(">87<", ">63<")


def test_a_cell_without_an_id_can_be_a_source() -> None:
    cell = printing("slow pages: 87 %")
    del cell["id"]
    assert updated(TYPED, [cell]).source == stored(87, "slow pages: #")


@pytest.mark.parametrize(
    ("printed", "options", "expected"),
    [
        ("0.99996", "percent; round 1", "99.996"),
        ("0.996", "percent; round 0", "99.6"),
        ("1.0004", "percent; round 1", "100.04"),
        ("0.99996", "round 2", "0.99996"),
        ("99.996", "round 1", "99.996"),
        ("1e-7", "round 2", "0.0000001"),
        ("-0.00049", "round 2", "-0.0005"),
        ("0.00004", "percent; round 0", "0.004"),
        ("3.2e-300", "round 2", "3e-300"),
        ("30", "round -2", "30"),
        ("1", "percent; round 1", "100.0"),
        ("0", "round 2", "0.00"),
        ("0.9994", "percent; round 1", "99.9"),
        ("0.0096", "percent; round 0", "1"),
        ("100.2", "round 0", "100"),
        ("1249.6", "round -2", "1,200"),
    ],
)
def test_rounding_gives_neither_never_nor_always(printed: str, options: str, expected: str) -> None:
    placeholder, cell = f"{{{{share: #; {options}}}}}", printing(f"share: {printed}")
    prose = updated(placeholder, [cell])
    assert f">{expected}<" in prose.source and updated(prose.source, [cell]).mistakes == []

    cell.metadata["pillars"] = {"slides": [{"title": placeholder}]}
    assert [it.content.title for it in Deck([cell], "name").script.slides] == [expected]


@pytest.mark.parametrize("tie", [TYPED, stored(63)])
def test_slides_and_handouts_have_the_number_of_the_saved_run(tie: str) -> None:
    text = f'**Rule.** {tie} % are slow.<span class="on-screen"> Click {tie} times.</span>'
    slides = [{"title": "A", "quote": ["**Rule.** 87 %"]}]
    cells = [*CELLS, new_markdown_cell(text, metadata={"pillars": {"slides": slides}})]

    deck = Deck(cells, "name")
    assert deck.warnings == [] and deck.script.slides[0].content.texts == [text.replace(tie, "87")]
    handout, _ = Handout().preprocess(new_notebook(cells=cells), {})
    assert handout.cells[-1].source == "**Rule.** 87 % are slow."


def test_an_export_warns_of_a_lost_source_and_keeps_the_number() -> None:
    deck = Deck([new_markdown_cell(f"## Tails\n\n- {stored(63)} %", id="text")], "name")
    [warning] = deck.warnings
    assert warning.startswith('the cell "text"') and deck.slides[-1].cells[0].source == "- 63 %"


@pytest.mark.parametrize("name", ["01-queueing", "05-quorums", "06-cap"])
def test_the_main_results_of_a_chapter_are_tied_and_up_to_date(name: str) -> None:
    cells = nbformat.read(ROOT / f"notebooks/{name}.ipynb", 4).cells
    texts = [updated(cell.source, cells) for cell in cells if cell.cell_type == "markdown"]
    assert sum("data-tie" in prose.source for prose in texts) >= 4
    assert [sentence for prose in texts for sentence in prose.changes + prose.mistakes] == []


def pillars(*arguments: str | Path, **variables: str) -> tuple[int, str]:
    command = [os.environ["PILLARS_PROGRAM"], *arguments]
    ran = subprocess.run(command, capture_output=True, text=True, check=False, env=os.environ | variables)
    return ran.returncode, ran.stdout + ran.stderr


def test_check_fails_until_accept_has_updated_the_number(tmp_path: Path) -> None:
    file, report = tmp_path / "talk.ipynb", tmp_path / "report.xml"
    nbformat.write(new_notebook(cells=[printing("slow pages: 63 %"), new_markdown_cell(TYPED, id="text")]), file)
    assert pillars("accept", file)[0] == pillars("check", file)[0] == 0

    # The author changes the experiment, runs it and saves the notebook.
    notebook = nbformat.read(file, 4)
    assert notebook.cells[1].source == stored(63)
    notebook.cells[0] = printing("slow pages: 87 %")
    nbformat.write(notebook, file)
    status, said = pillars("check", "--junit", report, file)
    sentence = "cell 2 (id text): the text says 63, and the run gives 87"
    assert status == 1 and sentence in said and sentence in report.read_text()

    status, said = pillars("accept", file)
    assert status == 0 and sentence in said and nbformat.read(file, 4).cells[1].source == stored(87)
    assert pillars("check", file)[0] == 0

    notebook = nbformat.read(file, 4)
    notebook.cells[0].id = "renamed"
    nbformat.write(notebook, file)
    accepted, checked = pillars("accept", file), pillars("check", file)
    assert (accepted[0], checked[0]) == (0, 1) and all("has no source" in said for _, said in (accepted, checked))


def test_without_python_nothing_passes_unchecked(tmp_path: Path) -> None:
    file, executed = tmp_path / "talk.ipynb", tmp_path / "executed"
    nbformat.write(new_notebook(cells=[CELLS[0], new_markdown_cell()]), file)
    assert pillars("accept", file)[0] == 0
    notebook = nbformat.read(file, 4)
    # This is how nbconvert marks a cell that it has run.
    notebook.cells[0].metadata["execution"] = {"shell.execute_reply": "2027-01-01T00:00:00Z"}
    executed.mkdir()
    # A folder without programs is the whole PATH, so the compiler has to be named.
    rust = subprocess.check_output([os.environ.get("RUSTC", "rustc"), "--print", "sysroot"], text=True).strip()
    # The usual home may have a Python that Pillars has set up for another test.
    bare = {"PATH": str(executed), "RUSTC": f"{rust}/bin/rustc", "PILLARS_HOME": str(tmp_path / "home")}

    for text, metadata, words, expected in [
        (stored(87), {}, "cannot check the numbers in its text: no Python found", 1),
        ("A", {"pillars": {"slides": [{"title": "A"}]}}, "cannot check its slides: no Python found", 1),
        (r"## $\frac{{a}}{b}$ is #1", {}, "unchanged", 0),
    ]:
        notebook.cells[1].update(source=text, metadata=metadata)
        for copy in (file, executed / file.name):
            nbformat.write(notebook, copy)
        status, said = pillars("check", "--executed", executed, file, **bare)
        assert words in said and status == expected
