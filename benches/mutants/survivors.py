"""Reads the explanations of the survivors."""

import sys
from dataclasses import dataclass, field
from pathlib import Path

from .subjects import Subject

SURVIVORS = Path(__file__).parent / "survivors"


@dataclass(frozen=True)
class Explanation:
    # "harmless" or "gap".
    kind: str
    # The steps of a run in which the mutant breaks a promise, if they are given.
    schedule: list[str] = field(default_factory=list)


def explanations(subject: Subject) -> dict[str, Explanation]:
    """The explanation of each of the subject's ids in its file."""
    path = SURVIVORS / f"{'deletions' if subject.systems else subject.name}.txt"
    found: dict[str, Explanation] = {}
    waiting: list[str] = []
    latest = Explanation("")
    for number, line in enumerate(path.read_text().splitlines() if path.exists() else [], 1):
        if not line.strip() or line.lstrip().startswith("#"):
            continue
        if not line[0].isspace():
            waiting.append(line.rstrip())
        elif waiting:
            kind, _, reason = line.strip().partition(":")
            if kind not in ("harmless", "gap") or not reason:
                sys.exit(f"{path}, line {number}: expected `harmless: REASON` or `gap: REASON`")
            latest = Explanation(kind)
            found |= dict.fromkeys(waiting, latest)
            waiting = []
        elif line.lstrip().startswith("> "):
            latest.schedule.append(line.strip().removeprefix("> "))
    return {name: explanation for name, explanation in found.items() if name.startswith(f"{subject.name} ")}
