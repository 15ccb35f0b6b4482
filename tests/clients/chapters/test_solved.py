"""nbconvert executes a chapter with the solutions of its exercises, on one thread.

tests/notebooks/solutions has the source of each answer's cell, after `%%% ID`. With them in place, all other cells show
what is committed. Then the starters run again, and the answers from the last to the first: no exercise may depend on the
state of another. Last come the answers whose ids begin with `wrong`, which must fail."""

import copy
import sys

import nbformat
from chapters import each_chapter
from nbconvert.preprocessors import CoalesceStreamsPreprocessor
from nbformat.v4 import new_code_cell
from pages import assert_that_the_page_has_the_figures
from programs import ROOT, passes, without_pngs


def is_exercise(cell):
    return "exercise" in cell.metadata.get("tags", [])


def verdict(cell):
    return cell.outputs[-1].get("data", {}).get("text/plain", "") if cell.outputs else ""


def solutions_of(chapter):
    file = ROOT / f"tests/notebooks/solutions/{chapter.stem}.txt"
    parts = file.read_text("utf-8").split("%%% ")[1:] if file.exists() else []
    return dict(part.rstrip().split("\n", 1) for part in parts)


def solved(committed, solutions):
    notebook, starters, answers = copy.deepcopy(committed), [], []
    for cell in filter(is_exercise, notebook.cells):
        assert verdict(cell).startswith("○"), f"{cell.id} is solved as it stands"
        starters.append(new_code_cell(cell.source, id=f"starter-{cell.id}"))
        cell.source = solutions[cell.id]
        answers.append(new_code_cell(cell.source, id=f"again-{cell.id}"))

    wrong = [new_code_cell(solutions[name], id=name) for name in sorted(solutions) if name.startswith("wrong")]
    notebook.cells += [*starters, *reversed(answers), *wrong]
    return notebook


@each_chapter("01", "05", "06")
def test_the_exercises_can_be_solved_and_all_else_shows_the_same(chapter, tmp_path):
    committed, file = nbformat.read(chapter, 4), tmp_path / chapter.name
    nbformat.write(solved(committed, solutions_of(chapter)), file)
    (tmp_path / "data").symlink_to(chapter.with_name("data"))
    (tmp_path / "shared").symlink_to(chapter.with_name("shared"))
    passes(sys.executable, "-m", "nbconvert", "--execute", "--inplace", file, RAYON_NUM_THREADS="1")

    cells = CoalesceStreamsPreprocessor().preprocess(nbformat.read(file, 4), {})[0].cells
    for cell, again in zip(committed.cells, cells, strict=False):
        if is_exercise(cell):
            assert verdict(again).startswith("✓"), cell.id
        else:
            assert without_pngs(again.get("outputs", [])) == without_pngs(cell.get("outputs", [])), cell.id
    for cell in cells[len(committed.cells) :]:
        assert verdict(cell).startswith("✓" if cell.id.startswith("again") else "○"), cell.id
    assert_that_the_page_has_the_figures(file)
