"""Finds the step of an animation that a slide asks for, such as `first "times out"` or `most waiting`."""

import operator
import re
from collections import Counter
from dataclasses import dataclass, field
from typing import Any

from .mistake import Mistake

COMPARISONS = {"<": operator.lt, "<=": operator.le, "=": operator.eq, ">=": operator.ge, ">": operator.gt}
CONDITION = r'(?:"([^"]+)"|(\w+) *([<>]=?|=) *(\d+(?:\.\d+)?))'
CHOICE = re.compile(rf"(?:(?:first|last) +{CONDITION}|most +(?P<most>\w+))(?: +and +{CONDITION})*")


@dataclass
class Step:
    number: int
    sentence: str = ""
    values: dict[str, float] = field(default_factory=dict)

    def value(self, name: str) -> float:
        if name not in self.values:
            raise Mistake(f'this picture has no quantity `{name}`; in "step", use {", ".join(self.values)}')
        return self.values[name]

    def meets(self, words: str, name: str, comparison: str, limit: str) -> bool:
        if words:
            return bool(re.search(rf"(?i)(?<!\w){re.escape(unquoted(words))}(?!\w)", unquoted(self.sentence)))
        return bool(COMPARISONS[comparison](self.value(name), float(limit)))


def unquoted(text: str) -> str:
    return re.sub("[“”]", "", text)


def chosen(film: Any, wanted: int | str) -> Step:
    steps = steps_of(film)
    if isinstance(wanted, int):
        if not -len(steps) <= wanted < len(steps):
            raise Mistake(f'the figure has no step {wanted}; correct "step"')
        return steps[wanted]

    if not (choice := CHOICE.fullmatch(wanted)):
        raise Mistake(f'`{wanted}` is not a step; write it like `end`, `first "times out"` or `most waiting`')
    conditions = re.findall(CONDITION, wanted)
    found = [step for step in steps if step.values and all(step.meets(*condition) for condition in conditions)]
    if not found:
        raise Mistake(f'no step of this run fits `{wanted}`; change the experiment, or correct "step"')
    if name := choice["most"]:
        return max(found, key=lambda step: step.value(name))
    return found[0 if wanted.startswith("first") else -1]


def steps_of(film: Any) -> list[Step]:
    if "steps" not in film:
        return steps_of_queues(film)
    return [Step(at, step.get("sentence", ""), {"time": step.get("time", 0)}) for at, step in enumerate(film["steps"])]


def steps_of_queues(film: Any) -> list[Step]:
    """Counts the jobs and the servers of the first run, as chart/queues/replay.js does."""
    lane = film["lanes"][0]
    gaps = [0, *film["gaps"]]
    moves: list[list[tuple[str, tuple[int, int, int]]]] = [[] for _ in gaps]
    at = 0
    for job, since, site, change, _, ticket, *_ in lane["moves"]:
        at += since
        if lane["sites"][site]["service"] != "backoff":
            moves[at].append((change, (site, job, ticket)))

    steps, ticks, failed = [], 0, 0
    present: set[tuple[int, int, int]] = set()
    served: set[tuple[int, int, int]] = set()
    for at, gap in enumerate(gaps):
        ticks += gap
        for change, visit in moves[at]:
            failed += (change == "breaks") - (change == "repaired")
            if change == "joins":
                present.add(visit)
            if change == "starts":
                served.add(visit)
            if change in ("interrupted", "finishes", "gives up"):
                served.discard(visit)
            if change in ("finishes", "gives up"):
                present.discard(visit)
        busy = Counter(site for site, _, _ in served)
        idle = sum(max(0, site["servers"] - busy[index]) for index, site in enumerate(lane["sites"]))
        counts = {"present": len(present), "waiting": len(present) - len(served), "idle": idle, "failed": failed}
        steps.append(Step(at, values={"time": ticks / film["perUnit"], **counts}))

    # One more step follows the means through the rest of the run.
    if any(curve["later"] for lane in film["lanes"] for curve in lane["curves"]):
        steps.append(Step(len(steps)))
    return steps
