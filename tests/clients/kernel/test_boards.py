"""The goal of each core board agrees with an independent statement of it, in random games."""

import pathlib

import pytest
from front_end import NOTEBOOKS, code_of, kernel, needed_by, outdated, outputs
from nbformat.v4 import new_code_cell

pytestmark = pytest.mark.full(part="chapters")

PLAYER = pathlib.Path(__file__).with_name("boards.rs").read_text("utf-8")
STALE = '|calls, _| one_after(calls, "write 1 → ok", "read → nil")'
INVERSION = '|calls, _| one_after(calls, "read → 1", "read → nil")'
REFUSAL = '|calls, _| one_after(calls, "write 1 → ok", "read → refused")'
WRITTEN = """node 0 times out: ElectionTimeout
all messages arrive
node 0 gets request 0 from client 0: write 1
all messages arrive among node 0, node 1"""


def at_the_end(number, code):
    cells = [*code_of(next(NOTEBOOKS.glob(f"{number}-*.ipynb"))), new_code_cell(PLAYER), new_code_cell(code)]
    with kernel() as client:
        outdated(client, cells)
        needed = needed_by(client, cells[-1])
        return [outputs(client, cell) for cell in cells if cell.id in needed][-1]


@pytest.mark.parametrize(
    ("number", "system", "goal", "can_be_won"),
    [
        ("05", "stale_game(5, 2, 3)", STALE, True),
        ("05", "inversion_game()", INVERSION, True),
        ("05a", "inversion_game()", INVERSION, False),
        ("06", "stale_game(store(3, 1))", STALE, True),
        ("06", "refusal_game(store(3, 2))", REFUSAL, True),
        ("07", "two_decisions(false)", "two_answers", True),
        ("07a", "lost_write(true)", "leads_without", True),
        ("07a", "lost_write(false)", "|_, _| false", False),
    ],
)
def test_random_play(number, system, goal, can_be_won):
    assert at_the_end(number, f'won_at_random({system}.replay(""), 300, {goal}) > 0') == str(can_be_won).lower()


@pytest.mark.parametrize(
    ("restarted", "elected", "voter"), [("0", 2, 0), ("1", 2, 1), ("01", 2, 1), ("01", 0, 1), ("012", 1, 2)]
)
def test_the_raft_board_accepts_any_forgetful_majority(restarted, elected, voter):
    steps = [WRITTEN, *(f"node {it} crashes\nnode {it} restarts" for it in restarted)]
    steps += [f"node {elected} times out: ElectionTimeout", f"node {voter} receives from node {elected}: RequestVote"]
    schedule = "\n".join([*steps, f"node {elected} receives from node {voter}: RequestVoteReply"])
    why = f"is reached. “write 1” was acknowledged, and node {elected} leads without it."
    assert why in at_the_end("07a", f'lost_write(true).replay("{schedule}").verdict()')


def test_the_wrong_commitment_of_figure_8_is_among_the_causes():
    cell = next(it for it in code_of(NOTEBOOKS / "07a-replicated-log.ipynb") if it.id == "too-early")
    causes = cell.outputs[0].data["text/html"].split("The turning points of the run")[1].split("</ol>")[0]
    assert "commits up to index 2" in causes
