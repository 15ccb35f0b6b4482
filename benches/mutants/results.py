"""The file of results, with a line of JSON for each mutant."""

import json
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Literal

Outcome = Literal["failed", "hung", "survived", "not compiled"]


@dataclass(frozen=True)
class Result:
    id: str
    outcome: Outcome
    # The cell or stage that has found the mutant, and the beginning of its error.
    check: str = ""
    message: str = ""
    # The processor time of the checks.
    seconds: float = 0.0
    # Whether it was taken over from an earlier run.
    is_earlier: bool = False


def read(path: Path) -> dict[str, Result]:
    lines = path.read_text().splitlines() if path.exists() else []
    results = [Result(**json.loads(line)) for line in lines]
    return {result.id: result for result in results}


def append(path: Path, result: Result) -> None:
    with path.open("a") as file:
        print(json.dumps(asdict(result), ensure_ascii=False), file=file)
