"""A reader follows each instruction to break an algorithm, sees what the text predicts, restores the line and reads on.

An instruction is a paragraph that begins with **Break it.** The metadata of its cell has an edit for each, in their order;
docs/lectures.md gives the form. Here an edit also has `shows`: for some of the cells that the reader runs, words that
appear only after the edit.

In the central chapters, the reader then runs everything twice more in the same kernel: with the extension, and with the
ids of cells alone.
"""

import json
import re
from dataclasses import dataclass
from itertools import pairwise

import nbformat
import pytest
from chapters import each_chapter
from front_end import NOTEBOOKS, close_outline, kernel, outdated, outputs, underlines

MARK = "**Break it.**"
CENTRAL_CHAPTERS = ("00", "01", "05", "06", "07a")


@dataclass
class Instruction:
    text: str
    edited: str
    old: str
    new: str
    shown: dict[str, str]


def instructions(chapter):
    for cell in nbformat.read(chapter, 4).cells:
        for edit in cell.metadata.get("pillars", {}).get("edits", []) if cell.cell_type == "markdown" else []:
            shown = {name: edit.shows.get(name, "") for name in edit.runs}
            yield Instruction(cell.id, edit.cell, edit.old, edit.new, shown)


def saved_text(cell):
    return "".join(it.get("text", "") + it.get("data", {}).get("text/plain", "") for it in cell.outputs)


@each_chapter()
def test_each_instruction_has_the_one_form_and_an_entry(chapter):
    cells = nbformat.read(chapter, 4).cells
    texts = [cell for cell in cells if cell.cell_type == "markdown"]
    paragraphs = [(cell.id, it) for cell in texts for it in cell.source.split("\n\n")]
    assert [it.text for it in instructions(chapter)] == [name for name, it in paragraphs if it.startswith(MARK)]
    for (name, paragraph), (_, following) in pairwise([*paragraphs, ("", "")]):
        if paragraph.startswith(MARK):
            assert following == "<details><summary>What happens</summary>", name
        else:
            assert not re.search(r"Break it|(Delete|Remove) [^.]*\bline\b", paragraph), name

    undoes = [bool(re.search(r"[Rr]estore[^.]*\brun\b", it)) for _, it in paragraphs if it.startswith(MARK)]
    assert all(undoes[:1]) and not any(undoes[1:]), "only the first says how to undo an edit"

    sources = {cell.id: cell.source for cell in cells}
    for it in instructions(chapter):
        assert sources[it.edited].count(it.old) == 1, it
        assert any(it.shown.values()), f"{it} predicts nothing"


def test_the_record_of_a_board_is_a_run():
    edits = [it for file in NOTEBOOKS.glob("broken/*.json") for it in json.loads(file.read_text())["edits"]]
    records = [it for it in edits if it["old"] == ".play();"]
    assert ["data-film" in str(it["cells"]) for it in records] == [True] * 7


@pytest.fixture
def client():
    with kernel() as client:
        yield client


@each_chapter()
def test_the_predictions_show_and_later_runs_give_what_is_saved(chapter, client):
    cells = {cell.id: cell for cell in nbformat.read(chapter, 4).cells}
    assert outdated(client, code(cells.values())) == []

    order, read = list(cells), 0
    for it in instructions(chapter):
        end = 1 + max(order.index(name) for name in [it.text, it.edited, *it.shown])
        run_unchanged(client, [cells[name] for name in order[read:end]])
        read = max(read, end)
        follow(client, it, cells)
        # Restoring the line makes the results of the experiment stale, and the kernel says so.
        outdated(client, code(cells.values()))
        outputs(client, cells[it.edited])
        run_unchanged(client, [cells[name] for name in it.shown])
    run_unchanged(client, [cells[name] for name in order[read:]])
    if chapter.name.partition("-")[0] not in CENTRAL_CHAPTERS:
        return

    run_unchanged(client, cells.values())
    assert outdated(client, code(cells.values())) == []

    close_outline(client)
    assert "the extension is not connected" in outputs(client, code(cells.values())[0])
    run_unchanged(client, cells.values())


@each_chapter()
def test_no_cell_is_underlined_before_any_has_run(chapter, client):
    cells = code(nbformat.read(chapter, 4).cells)
    outdated(client, cells)
    for cell in cells:
        assert underlines(client, cell) == [], cell.id


def code(cells):
    return [cell for cell in cells if cell.cell_type == "code"]


def follow(client, it, cells):
    edited = nbformat.from_dict({**cells[it.edited], "source": cells[it.edited].source.replace(it.old, it.new)})
    cells = cells | {it.edited: edited}
    outdated(client, code(cells.values()))
    for name, words in ({it.edited: ""} | it.shown).items():
        shown = outputs(client, cells[name])
        assert not re.search("CompileError|Crashed|Panic(?!: claim failed)", shown), f"{it.text}, {name}: {shown}"
        assert words in shown, f"{it.text}, {name}"
        assert not words or words not in saved_text(cells[name]), f"{name} always shows {words}"


def run_unchanged(client, cells):
    for cell in code(cells):
        shown = outputs(client, cell)
        assert not re.search("notice: |stale: |CompileError|Crashed|Panic", shown), f"{cell.id}: {shown}"
        if "nbval-ignore-output" not in cell.metadata.get("tags", []):
            assert shown == saved_text(cell), cell.id
