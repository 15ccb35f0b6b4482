"""A reader changes a parameter of a central chapter, and runs the cells that are then marked. Each shows its result, or says
in a sentence why it cannot. Only claims may fail."""

import re

import pytest
from front_end import NOTEBOOKS, code_of, kernel, needed_by, outdated, outputs

pytestmark = pytest.mark.full(part="chapters")

# For a constant, or for a cell and a text in it: a smaller, a larger and an impossible value, and words that the larger
# one brings into an output.
SETTINGS = {
    "00": {"SERVERS": ["5", "20", "0", "SERVERS = 20"]},
    "01": {
        "SERVERS": [None, "3", "0", "“simulated” rises from 0.03"],
        "RUSH_RATE": ["110.0", "300.0", "50.0", "takes 200 s"],
        "RUSH_LENGTH": ["2.0", "20.0", "-1.0", "A rush of 20 s takes 100 s"],
        "BOUGHT": ["1", "4", "0", "M/M/4"],
        "POOL": ["2", "10", "0", "of 10 servers"],
        "ONE_IN": ["2", "1000", "0", "one request in 1000"],
        "SERVICE": ["2.0", "8.0", "0.0", "no finite value"],
        "first-customers: (2.0, 3.0)": ["(2.5, 0.5)", "(2.0, 20.0)", None, "the area is 95.0"],
        "watch-rush: (0.8, 1.5)": ["(0.1, 0.5)", "(1.2, 3.0)", "(-1.0, 1.5)", "A load of 1.2, but 3"],
        "watch-rush: (40.0, 60.0)": ["(1.0, 1.0)", "(80.0, 100.0)", "(40.0, -1.0)", "from time 80 to 180"],
        "live-rush: 90.0": ["20.0", "120.0", "0.0", "120 requests a second"],
    },
    "05": {
        "N": ["3", "7", "0", "7 replicas"],
        "REQUEST": ["1.0", "12.0", "0.0", "9 ms a request"],
        "board-stale: (2, 3)": ["(1, 1)", "(3, 3)", "(6, 3)", "3 + 3 > 5"],
        "REPLICAS": ["2", "7", "0", "A run with a new-old inversion"],
        "R": ["1", "3", "0", "No run with three requests has one"],
        "W": ["1", "3", "4", "A run with a new-old inversion"],
    },
    "05a": {
        "WRITE": ["(3.0, 5.0)", "(3.0, 20.0)", "(7.0, 11.0)", "to 20 ms"],
        "READ": ["(4.0, 4.5)", "(4.0, 9.0)", "(6.0, 4.0)", "may return nil or 1"],
        "N": ["2", "4", "0", "✗"],
        "QUORUM": ["1", "3", "4", "40 of 40"],
        "RUNS": ["5", "100", "0", "100 of 100"],
    },
    "06": {
        "NODES": ["3", "7", "0", "Quorum 4, side of 5"],
        "CUT_OFF": ["1", "3", "0", "at most half"],
        "DURATION": ["100.0", "2000.0", "-1.0", "agree in 100 %"],
        "DEADLINE": ["3.0", "100.0", "0.0", "unanswered"],
        "RETRIES": ["0", "15", "1000", "Unbounded queues"],
        "BOUND": ["1", "1000", "0", "Bounded queues"],
        "SPEED": ["100.0", "1000.0", "0.0", "to 8 at 8000"],
        "board-stale: (3, 1)": ["(2, 1)", "(5, 2)", "(3, 4)", "No write has completed"],
        "board-refusal: (3, 2)": ["(2, 1)", "(5, 3)", "(0, 2)", "No write has completed"],
    },
    "07": {
        "VOTERS": ["2", "9", "0", "9 acceptors vote once"],
        "ACCEPTORS": ["2", "5", "0", "acceptor 4, acceptor 5, acceptor 6"],
        "PATIENCE": ["30.0", "400.0", "0.0", "No promise is broken"],
        "RIVALS": ["2", "30", "0", "30 proposers"],
    },
    "07a": {
        "ELECTION": ["80.0", "400.0", "0.0", "No promise is broken"],
        "NODES": ["3", "7", "0", "crash of any node"],
        "DELAY": ["1.0", "15.0", "0.0", "no finite value"],
        "LEASE": ["1.0", "100.0", "0.0", " 0 "],
        "PAUSE": ["0.1", "30.0", "0.0", "100,000 writes"],
        "explore-raft: (3)": ["(2)", "(5)", "(1)", "node 4"],
    },
}
NAMED = re.compile(r"^const (?!SEED)(\w+): (?:\w+|\(f64, f64\)) = ([-\d., ()]+);", re.MULTILINE)
REFUSAL = re.compile(r"CompileError: evaluation panicked: |This cell needs cell \d+, which has failed")


def cells_of(number):
    return code_of(next(NOTEBOOKS.glob(f"{number}-*.ipynb")))


def is_folded(cell):
    return cell.metadata.get("jupyter", {}).get("source_hidden", False)


@pytest.mark.parametrize("number", SETTINGS)
def test_each_named_parameter_is_tried(number):
    named = [name for cell in cells_of(number) if not is_folded(cell) for name, _ in NAMED.findall(cell.source)]
    assert sorted(named) == sorted(name for name in SETTINGS[number] if name.isupper())


def change(cells, name, value):
    if name.isupper():
        cell, old, new = next(
            (cell, it[0], it[0].replace(f"= {it[2]}", f"= {value}"))
            for cell in cells
            for it in NAMED.finditer(cell.source)
            if it[1] == name
        )
    else:
        (id, old), new = name.split(": "), value
        cell = next(cell for cell in cells if cell.id == id)
    assert cell.source.count(old) == 1
    cell.source = cell.source.replace(old, new)
    return cell


@pytest.mark.parametrize(("number", "name"), [(number, name) for number in SETTINGS for name in SETTINGS[number]])
def test_a_change_gives_results_or_one_sentence(number, name):
    smaller, larger, impossible, words = SETTINGS[number][name]
    if smaller:
        results(number, name, smaller)
    assert words in " ".join(results(number, name, larger))
    if impossible:
        shown = results(number, name, impossible, is_possible=False)
        if name.isupper():
            assert "CompileError: evaluation panicked: " in shown[-1]
        else:
            assert "Panic: " in shown[0]


def results(number, name, value, is_possible=True):
    """What the edited cell and those that depend on it show in a new kernel. As in JupyterLab, the run ends at a guard
    that refuses the value."""
    cells, shown = cells_of(number), []
    with kernel() as client:
        outdated(client, cells)
        edited = change(cells, name, value)
        marked, done = outdated(client, cells), set()
        for cell in (it for it in cells if it.id in marked):
            earlier = set(needed_by(client, cell)) - done - {cell.id}
            for other in (it for it in cells if it.id in earlier):
                outputs(client, other)
            done |= {*earlier, cell.id}

            shown.append(outputs(client, cell))
            print(f"{name} = {value}, {cell.id}: {shown[-1][:300]}")
            has_failed = re.search("CompileError|Crashed|Panic(?!: claim failed)", shown[-1])
            assert not has_failed or REFUSAL.search(shown[-1]) or cell is edited and not is_possible
            assert "NaN" not in shown[-1] or "claim failed" in shown[-1]
            if has_failed and cell.id.endswith("-guard"):
                break
    return shown


def test_the_claims_of_chapter_6_hold_for_two_equal_halves():
    shown = " ".join(results("06", "NODES", "4"))
    assert "both halves are refused" in shown
    assert not re.search("Panic|CompileError", shown)


def test_majorities_of_seven_have_an_inversion():
    cells = cells_of("05")
    for name, value in {"REPLICAS": "7", "R": "4", "W": "4"}.items():
        change(cells, name, value)
    with kernel() as client:
        outdated(client, cells)
        needed = needed_by(client, next(it for it in cells if it.id == "inversion"))
        assert "A run with a new-old inversion" in [outputs(client, it) for it in cells if it.id in needed][-1]
