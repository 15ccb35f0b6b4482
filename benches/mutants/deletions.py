"""The subjects of `--deletions`: the protocols of chapters 5, 5a, 7 and 7e, each under the library's default checks."""

import json
import re
from collections.abc import Iterator
from dataclasses import dataclass, field

from .cells import Cell, checks_of
from .subjects import ROOT, Subject

SEED = 1
LOAD = re.compile(r"^:load (\S+)$", re.MULTILINE)
VOTES = ["[true, true]", "[true, false]", "[false, true]"]

# Chapter 7e promises a commit if all vote yes and nothing fails. That holds only for schedules without faults.
TWO_PHASES_COMMIT = 'two_phase([true, true]).eventually("a commit", |nodes| any_is(nodes, State::Commit))'
THREE_PHASES_COMMIT = (
    'three_phase([true, true]).eventually("a commit", |nodes| nodes.of::<Observer>().any(|it| it.commit))'
)


@dataclass(frozen=True)
class Protocol:
    chapter: str
    # The cells whose statements are deleted, and the last cell that the systems need.
    cells: list[str]
    last_cell: str
    # Rust expressions: the systems that are checked, and a further condition that holds without a mutant.
    systems: list[str]
    condition: str = ""
    # Systems with promises that the checked ones leave out. They find no mutant, and only judge the schedules of gaps.
    stricter: list[str] = field(default_factory=list)


PROTOCOLS = [
    # The register of chapter 5 is not linearizable. The chapter promises only that no read is stale.
    Protocol(
        "05",
        ["coordinator", "register"],
        "anomalies",
        ["register(3, 2, 2).consistency(Consistency::Unchecked)"],
        "stale_game(3, 2, 2).search().requests(3).run().is_out_of_reach()",
        stricter=["register(3, 2, 2)"],
    ),
    Protocol("05a", ["register", "abd"], "abd", ["register(3, 2, 2)"]),
    Protocol("07", ["acceptor", "highest-vote", "proposer"], "paxos-system", ["paxos(2, 20.0).answers_every_call()"]),
    Protocol(
        "07",
        ["log-learner", "log-acceptor", "log-recovery", "log-proposer"],
        "log-agreement",
        ["watched(2).answers_every_call()"],
    ),
    Protocol(
        "07e",
        ["two-phase", "participant"],
        "system",
        [f"two_phase({votes})" for votes in VOTES],
        stricter=[TWO_PHASES_COMMIT],
    ),
    Protocol(
        "07e",
        ["three-phases", "three-termination", "three-actor"],
        "three-system",
        [f"synchronous(three_phase({votes}))" for votes in VOTES],
        stricter=[f"synchronous({THREE_PHASES_COMMIT})", "synchronous(three_phase([true, true])).at_most_down(2)"],
    ),
]


def deletion_subjects() -> Iterator[Subject]:
    """A subject for each cell of a protocol that has a statement to delete."""
    for protocol in PROTOCOLS:
        checks = default_checks(protocol)
        cells = chapter_cells(protocol) + checks
        for index, cell in enumerate(cells):
            if cell.id not in protocol.cells:
                continue
            needed = checks_of(cells, index, {check.id for check in checks})
            at = [it.id for it in needed].index(cell.id)
            name = f"deletions-{protocol.chapter}-{cell.id}"
            systems = protocol.systems + protocol.stricter
            subject = Subject(name, {cell.id: cell.code}, needed[:at], cell, needed[at + 1 :], systems)
            if subject.mutants:
                yield subject


def chapter_cells(protocol: Protocol) -> list[Cell]:
    """The chapter's code up to the protocol's last cell, with the text of each loaded file in place of its `:load`."""
    folder = ROOT / "notebooks"
    (path,) = folder.glob(f"{protocol.chapter}-*.ipynb")
    cells = [
        Cell(cell["id"], LOAD.sub(lambda load: (folder / load[1]).read_text(), "".join(cell["source"])))
        for cell in json.loads(path.read_text())["cells"]
        if cell["cell_type"] == "code" and "exercise" not in cell["metadata"].get("tags", [])
    ]

    ids = [cell.id for cell in cells]
    if missing := [name for name in [*protocol.cells, protocol.last_cell] if name not in ids]:
        raise SystemExit(f"{path.name} has no cell {missing[0]}; correct PROTOCOLS in benches/mutants/deletions.py")
    return cells[: ids.index(protocol.last_cell) + 1]


def default_checks(protocol: Protocol) -> list[Cell]:
    """The cells that fail unless each system gets a tick. The fuzzer comes first, since it finds most mutants soon."""

    def ticks(call: str) -> str:
        return "\n".join(f"assert_eq!({it}.{call}.judgement().sign().mark(), '✓');" for it in protocol.systems)

    further = [Cell("chapter's search", f"assert!({protocol.condition});")] if protocol.condition else []
    return [Cell("fuzzer", ticks(f"fuzz({SEED})")), *further, Cell("model checker", ticks("model_check()"))]
