"""Prints the name of each given history, and whether the history is linearizable.

    python3 confirm_verdicts.py *.log

This is a second opinion on the checkers of chapter 5a and of the library, so it has its own parser and another method.
Those checkers search for one order of the operations, and backtrack. This one reads the events once, from first to
last, and keeps every state in which the register could be. The history is linearizable if some state is left at the end.
"""

import sys
from pathlib import Path
from typing import NamedTuple


class Call(NamedTuple):
    """An operation as a step of the register. `None` means that it needs no certain value, or changes nothing."""

    needs: str | None
    sets: str | None


class State(NamedTuple):
    value: str
    done: frozenset[int]  # the processes whose open operation has already taken effect


def events(text: str) -> list[tuple[int, Call | None]]:
    """Returns each invocation as a process and its call, and each successful response as a process and `None`.

    An operation that failed had no effect, and is left out. One that timed out never gets a response.
    """
    rows = [line.partition(" - ")[2].split("\t") for line in text.splitlines()]
    found: list[tuple[int, Call | None]] = []
    for index, (process, kind, function, argument) in enumerate(rows):
        if kind == ":ok":
            found.append((int(process), None))
        if kind != ":invoke":
            continue

        _, outcome, _, result = next(row for row in rows[index + 1 :] if row[0] == process)
        if outcome == ":fail":
            continue
        if function == ":read":
            call = Call(needs=result, sets=None)
        elif function == ":write":
            call = Call(needs=None, sets=argument)
        else:
            call = Call(*argument.strip("[]").split())
        found.append((int(process), call))
    return found


def reachable(states: set[State], open_calls: dict[int, Call]) -> set[State]:
    """Returns the states that arise if any of the open operations take effect, in any order."""
    found, waiting = set(states), list(states)
    while waiting:
        value, done = waiting.pop()
        for process, call in open_calls.items():
            if process in done or call.needs not in (None, value):
                continue
            after = State(call.sets or value, done | {process})
            if after not in found:
                found.add(after)
                waiting.append(after)
    return found


def is_linearizable(text: str) -> bool:
    states = {State("nil", frozenset())}
    open_calls: dict[int, Call] = {}
    for process, call in events(text):
        if call is not None:
            open_calls[process] = call
            continue

        # An operation must have taken effect by the time of its response.
        states = {State(value, done - {process}) for value, done in reachable(states, open_calls) if process in done}
        del open_calls[process]
    return bool(states)


if __name__ == "__main__":
    for path in map(Path, sys.argv[1:]):
        print(path.name, "linearizable" if is_linearizable(path.read_text()) else "not linearizable")
