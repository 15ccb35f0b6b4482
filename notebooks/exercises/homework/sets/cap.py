"""State: linearize or refute three histories, and choose between consistency and availability in a partition."""

from collections.abc import Iterator
from dataclasses import dataclass
from functools import partialmethod
from itertools import combinations
from random import Random
from typing import Self

from ..task import Answers, Mark, Task, Unreadable, Wrong
from . import histories
from .histories import History, Operation, linearization, smallest_witness, word

NODES, CALLS = 7, 14
LARGEST_WITNESS = 6


def letters(answers: Answers, name: str, known: list[str]) -> list[str]:
    given = answers.letters(name)
    for letter in given:
        if letter not in known:
            raise Unreadable(f"`{name}` has {letter!r}, which is none of the operations in this part.")
    for letter in given:
        if given.count(letter) > 1:
            raise Wrong(f"`{name}` has {letter} more than once.")
    return given


def mark_order(history: History, order: History) -> Mark:
    if missing := [it for it in history if it not in order]:
        raise Wrong(f"Your order lacks {word(missing)}.")
    results, times = list(histories.wrong_results(order)), list(histories.wrong_times(order))
    flaws = results + times
    if witness := smallest_witness(history):
        raise Wrong(f"{flaws[0]} No order fits, as the witness {word(witness)} shows.")
    if flaws:
        return Mark(1 if len(flaws) == 1 else 0, f"The history is linearizable, but not so. {' '.join(flaws[:3])}")
    return Mark(2, "Your order explains every read, and respects real time.")


def mark_witness(witness: History) -> Mark:
    if reads := histories.unexplained(witness):
        raise Wrong(f"Your witness has the read {reads[0].name}, but not the write of {reads[0].value}.")
    if order := linearization(witness):
        raise Wrong(f"Your witness proves nothing: it has the linearization {word(order)}.")
    core = smallest_witness(witness)
    if len(core) < len(witness):
        return Mark(
            1 if len(witness) <= LARGEST_WITNESS else 0, f"Your witness is not minimal: {word(core)} is enough."
        )
    return Mark(2, "Your witness has no linearization, and is minimal.")


@dataclass
class Cap(Task):
    name = "hw-cap"

    recorded: list[History]
    groups: list[list[int]]  # the first is a majority
    calls: list[tuple[str, int, int]]  # a letter, a node, and the value to write, or 0 for a read

    def __post_init__(self) -> None:
        self.recorded = [[Operation(*it) for it in history] for history in self.recorded]  # JSON has only lists

    @classmethod
    def draw(cls, random: Random) -> Self | None:
        nodes, names = random.sample(range(NODES), NODES), random.sample(histories.LETTERS, CALLS)
        values = {at: value for value, at in enumerate(sorted(random.sample(range(CALLS - 1), 6)), 1)}
        calls = [(name, random.randrange(NODES), values.get(at, 0)) for at, name in enumerate(names)]
        task = cls([], [sorted(nodes[:4]), sorted(nodes[4:6]), nodes[6:]], calls)
        if not 3 <= len(task.fewest_refusals()) < min(len(task.stale([])), len(task.cut_off()), len(values)):
            return None
        verdicts = random.sample([True, True, False, False], 3)
        task.recorded = [histories.draw(random, it) for it in verdicts]
        return task

    def cut_off(self) -> list[str]:
        return [name for name, node, _ in self.calls if node not in self.groups[0]]

    def stale(self, refused: list[str]) -> list[str]:
        """The reads that are answered in another group than the latest write was."""
        informed, stale = list(range(NODES)), []
        for name, node, value in self.calls:
            if name in refused:
                continue
            if value:
                informed = next(group for group in self.groups if node in group)
            elif node not in informed:
                stale.append(name)
        return stale

    def fewest_refusals(self) -> list[str]:
        writes = [name for name, _, value in self.calls if value]
        choices = (list(it) for size in range(len(writes) + 1) for it in combinations(writes, size))
        return min((it + self.stale(it) for it in choices), key=len)

    def solution(self) -> Answers:
        sets = {"refused": self.cut_off(), "stale": self.stale([]), "fewest": self.fewest_refusals()}
        answers = Answers({name: " ".join(it) for name, it in sets.items()})
        for number, history in enumerate(self.recorded, 1):
            answers[f"order_{number}"] = word(linearization(history) or [])
            answers[f"witness_{number}"] = word(smallest_witness(history))
        return answers

    def history_marks(self, number: int, answers: Answers) -> Iterator[Mark]:
        history = self.recorded[number - 1]
        named = {it.name: it for it in history}
        names = [f"order_{number}", f"witness_{number}"]
        order, witness = (
            [named[it] for it in letters(answers, name, list(named))] if name in answers else [] for name in names
        )
        if bool(order) == bool(witness):
            raise (Unreadable if order else Wrong)("Give either an order or a witness, and leave the other empty.")
        yield mark_order(history, order) if order else mark_witness(witness)

    mark_history1 = partialmethod(history_marks, 1)
    mark_history2 = partialmethod(history_marks, 2)
    mark_history3 = partialmethod(history_marks, 3)

    def mark_partition(self, answers: Answers) -> Iterator[Mark]:
        known = [name for name, _, _ in self.calls]
        for name, right, points, why in (
            ("refused", self.cut_off(), 0.5, "Only the group of four has a majority, for reads as for writes."),
            ("stale", self.stale([]), 1, "A read is stale if the latest write went to another group."),
        ):
            try:
                given = answers.letters(name)
            except Unreadable as unreadable:
                yield Mark.lost(unreadable)
                continue
            if set(given) == set(right):
                yield Mark(points, f"`{name}` is right.")
            else:
                yield Mark(0, f"`{name}` should be {' '.join(right)}. {why}", needs_look=not set(given) <= set(known))
        refused, best = letters(answers, "fewest", known), self.fewest_refusals()
        if stale := self.stale(refused):
            raise Wrong(f"With the refusals in `fewest`, the read {stale[0]} is stale.")
        points = {0: 1.5, 1: 0.5}.get(len(refused) - len(best), 0)
        yield Mark(points, f"Your {len(refused)} refusals leave no stale read. A smallest set is {' '.join(best)}.")
