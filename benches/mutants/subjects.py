"""The protocols that are mutated, each with its checks."""

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path

from .cells import Cell, checks_of
from .schema import Mutant, mutants_of

ROOT = Path(__file__).resolve().parents[2]
FIRST_CHAPTER, LAST_CHAPTER = "04b", "08d"
PROTOCOL = re.compile(r"impl Actor|Rules::new|NextSteps<")

LAB, STAGES, SEED = 3, 6, 1
REFERENCES = ["replicated_log", "multi_paxos"]


@dataclass(frozen=True)
class Subject:
    name: str
    # The text that is mutated: a cell under its id, or files under their names.
    sources: dict[str, str]
    # The cells that run before it, the cell that defines or loads it, and the cells that run after it.
    before: list[Cell]
    definition: Cell
    after: list[Cell]
    # Only for a subject of `--deletions`: the systems that judge the schedule of a gap, as Rust expressions.
    systems: list[str] = field(default_factory=list)

    @cached_property
    def mutants(self) -> list[Mutant]:
        return [mutant for mutant in mutants_of(self.name, self.sources) if mutant.is_deletion or not self.systems]

    @property
    def repeated(self) -> list[Cell]:
        return [cell for cell in self.before + self.after if cell.is_repeated]

    def quote(self, mutant: Mutant) -> str:
        """The place of a mutant, and the line on which it begins."""
        row = mutant.node.start_point.row
        return f"{mutant.file}, line {row}: {self.sources[mutant.file].splitlines()[row - 1].strip()}"


def subjects() -> Iterator[Subject]:
    for path in sorted((ROOT / "notebooks").glob("*.ipynb")):
        chapter = path.name.split("-")[0]
        if FIRST_CHAPTER <= chapter <= LAST_CHAPTER:
            yield from protocols(chapter, path)
    yield from map(reference, REFERENCES)


def protocols(chapter: str, path: Path) -> Iterator[Subject]:
    saved = [cell for cell in json.loads(path.read_text())["cells"] if cell["cell_type"] == "code"]
    saved = [cell for cell in saved if "exercise" not in cell["metadata"].get("tags", [])]
    cells = [Cell(cell["id"], "".join(cell["source"])) for cell in saved]
    for index, cell in enumerate(cells):
        if "algorithm" in saved[index]["metadata"].get("tags", []) and PROTOCOL.search(cell.code):
            checks = checks_of(cells, index)
            at = [check.id for check in checks].index(cell.id)
            yield Subject(f"{chapter}-{cell.id}", {cell.id: cell.code}, checks[:at], cell, checks[at + 1 :])


def reference(name: str) -> Subject:
    folder = ROOT / "tests/labs/solutions"
    modules = re.findall(r"^mod (\w+);", (folder / f"{name}.rs").read_text(), re.MULTILINE)
    sources = {f"{file}.rs": (folder / f"{file}.rs").read_text() for file in [name, *modules]}

    solution = "pillars::labs::runtime::Solution::replicated_log(Client::default(), Server::default())"
    count = Cell("stages", f'assert_eq!({solution}.headings().len(), {STAGES}, "the number of stages");')
    stages = [
        Cell(f"stage {stage}", f"grade(&solution(), {LAB}, {stage}, {SEED});", is_repeated=True)
        for stage in range(1, STAGES + 1)
    ]
    return Subject(f"lab{LAB}-{name}", sources, [], Cell("load", f":load {name}.rs"), [count, *stages])
