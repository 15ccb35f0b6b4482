"""The judge of an exercise shows the run in which a request gets no answer, and names the cause that the run has."""

import pathlib
import re

import pytest
from front_end import NOTEBOOKS, code_of, kernel, needed_by, outdated, outputs

pytestmark = pytest.mark.full(part="chapters")

SOLUTIONS = pathlib.Path(__file__).parents[2] / "notebooks/solutions"
# How the text of an output describes an animation, or lists the steps of a counterexample.
RUN = re.compile(r"\d+ steps?\. |^ *1\. ", re.MULTILINE)
NO_CRASH = "the write is never answered, although no node is down"
STORES_EVERYWHERE = "cx.to_all(Message::Store(id, Stamped { version, value: Some(new) }));"

# A chapter, its exercise, and mistakes in the solution: a text, its replacement, and the words that the judge must say.
MISTAKES = {
    ("05-quorums", "answer-1"): [
        ("self.base.storing.insert(id, Storing", "drop(Storing", NO_CRASH),
        ("cx.send(from, Message::Stored(id));", "", NO_CRASH),
        ("cx.to_all(Message::Query(id));", "", "the read is never answered, although no node is down"),
        ("w: 2", "w: 3", "the write is never answered, when node 2 is down"),
        (
            STORES_EVERYWHERE,
            "for node in [0, 1] { cx.send(node, Message::Store(id, Stamped { version, value: Some(new) })); }",
            "the write is never answered, when node 1 is down",
        ),
    ],
    ("05a-linearizability", "answer-3"): [("cx.send(from, Signal::Raised(id));", "", "at node 0 gets no answer")],
    ("07-consensus", "answer-3"): [("cx.send(from, Accepted(ballot, value));", "", "the proposal is never answered")],
    ("06-cap", "answer-3"): [
        ("=> cx.reply(id, reply),", "=> if cx.node() != 2 { cx.reply(id, reply) },", "at node 2 gets no answer"),
        ("cx.send(0, Memo::Call(id, call));", "cx.send(1, Memo::Call(id, call));", "while it is cut off"),
    ],
    ("06b-answering-at-once", "answer-gates"): [
        ("cx.reply(id, SetReply::Changed);", "", "does not respond at once"),
        ("self.cancelled.extend(tickets)", "self.cancelled = tickets", "no acknowledged update is lost"),
        ("Elements(self.cancelled.clone())", "Elements((0..2000).collect())", "no message can have told it"),
    ],
}


@pytest.mark.parametrize(("name", "exercise"), MISTAKES)
def test_a_silent_answer_gets_its_run(name: str, exercise: str) -> None:
    solutions = (SOLUTIONS / f"{name}.txt").read_text("utf-8")
    solution = solutions.split(f"%%% {exercise}\n")[1].split("%%%")[0]
    cells = code_of(NOTEBOOKS / f"{name}.ipynb")
    answer = next(cell for cell in cells if cell.id == exercise)

    with kernel() as client:
        answer.source = solution
        outdated(client, cells)
        needed = needed_by(client, answer)
        shown = [outputs(client, cell) for cell in cells if cell.id in needed][-1]
        assert "✓" in shown

        for old, new, words in MISTAKES[name, exercise]:
            assert solution.count(old) == 1, old
            answer.source = solution.replace(old, new)
            outdated(client, cells)
            shown = outputs(client, answer)
            print(shown)
            assert words in shown and RUN.search(shown) and "✓" not in shown.splitlines()[-1]
