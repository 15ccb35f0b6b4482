"""Runs the checks of a subject on its mutants."""

import sys
import tempfile
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

from .cells import Cell
from .kernel import HANG, Failure, Kernel
from .results import Result
from .schema import SWITCH, Mutant, schema
from .subjects import ROOT, Subject

# The number comes from a file, so that this cell is compiled only once.
PLANT = Cell("plant", 'plant(std::fs::read_to_string("planted").unwrap().parse().unwrap());')

# Seconds of processor time for a cell of the unmutated subject. With a mutant, a cell hangs if it takes more than GRACE
# seconds plus SLOWDOWN times as long as without.
LIMIT = 600.0
GRACE, SLOWDOWN = 10.0, 4.0

# These errors say nothing about a mutant.
BREAKDOWNS = {"CompileError", "CommandError", "NotReady", "KernelError", "Interrupted"}


def results_of(subject: Subject, mutants: list[Mutant]) -> Iterator[Result]:
    with tempfile.TemporaryDirectory() as folder:
        trial = Trial(subject, Path(folder))
        try:
            trial.prepare()
            trial.rehearse()
            whole, again = trial.kernel.seconds(), sum(trial.usual.values())
            print(f"{subject.name} passes unmutated: {whole:.1f} s, of which {again:.1f} s for the checks", flush=True)
            yield from map(trial.result, mutants)
        finally:
            trial.kernel.close()


def replay_gaps(subject: Subject, schedules: dict[str, list[str]]) -> None:
    """Exits unless the schedule for each id breaks a promise with that mutant, and breaks none without it."""
    with tempfile.TemporaryDirectory() as folder:
        trial = Trial(replace(subject, after=[it for it in subject.after if not it.is_repeated]), Path(folder))
        try:
            trial.prepare()
            for mutant in (it for it in subject.mutants if it.id in schedules):
                schedule = schedules[mutant.id]
                if not trial.breaks(mutant.number, schedule) or trial.breaks(0, schedule):
                    sys.exit(f"{mutant.id}: its schedule must break a promise with the mutant, and none without it")
                print(f"its schedule breaks a promise: {mutant.id}", flush=True)
        finally:
            trial.kernel.close()


class Trial:
    """A kernel with the schema of a subject."""

    def __init__(self, subject: Subject, folder: Path) -> None:
        self.subject, self.folder = subject, folder
        (folder / "data").symlink_to(ROOT / "notebooks/data")
        (folder / "shared").symlink_to(ROOT / "notebooks/shared")
        self.kernel = Kernel(folder)
        # The compiler's error for each mutant that is not in the schema.
        self.rejected: dict[str, str] = {}
        # The processor time of each repeated cell without a mutant.
        self.usual: dict[str, float] = {}

    def prepare(self) -> None:
        """Compiles the schema, and runs all cells without a mutant."""
        (self.folder / "planted").write_text("0")
        for cell in [Cell("switch", SWITCH), PLANT, *self.subject.before]:
            self.must_pass(cell)
        if self.define(self.accepted()):
            self.must_define([])
            self.reject_among(self.accepted())
            self.must_define(self.accepted())
        for cell in self.subject.after:
            self.must_pass(cell)

    def rehearse(self) -> None:
        """Makes sure that the checks pass when they are repeated, and times them."""
        for cell in [PLANT, *self.subject.repeated]:
            begin = self.kernel.seconds()
            self.must_pass(cell)
            self.usual[cell.id] = self.kernel.seconds() - begin

    def define(self, mutants: list[Mutant]) -> Failure | None:
        code = self.subject.definition.code
        for name, source in self.subject.sources.items():
            mutated = schema(source, [mutant for mutant in mutants if mutant.file == name])
            if name == self.subject.definition.id:
                code = mutated
            else:
                (self.folder / name).write_text(mutated)
        return self.kernel.run(code, LIMIT)

    def accepted(self) -> list[Mutant]:
        return [mutant for mutant in self.subject.mutants if mutant.id not in self.rejected]

    def reject_among(self, mutants: list[Mutant]) -> None:
        """Finds the mutants that do not compile, by bisection."""
        failure = self.define(mutants)
        if failure and len(mutants) == 1:
            self.rejected[mutants[0].id] = failure.message
        elif failure:
            self.reject_among(mutants[: len(mutants) // 2])
            self.reject_among(mutants[len(mutants) // 2 :])

    def must_define(self, mutants: list[Mutant]) -> None:
        if failure := self.define(mutants):
            sys.exit(f"{self.subject.name} does not compile with {len(mutants)} mutants: {failure.message}")

    def must_pass(self, cell: Cell) -> None:
        if failure := self.kernel.run(cell.code, LIMIT):
            sys.exit(f"{self.subject.name} fails without a mutant, in {cell.id}: {failure.message}")

    def breaks(self, number: int, schedule: list[str]) -> bool:
        """Whether a schedule breaks a promise of some system. A schedule that cannot be replayed breaks none."""
        (self.folder / "planted").write_text(str(number))
        (self.folder / "schedule").write_text("\n".join(schedule))
        self.must_pass(PLANT)
        for system in self.subject.systems:
            code = f'assert!({system}.replay(&std::fs::read_to_string("schedule").unwrap()).broken().is_some());'
            failure = self.kernel.run(code, LIMIT)
            if not failure:
                return True
            if failure.name in BREAKDOWNS:
                sys.exit(f"{self.subject.name} cannot replay a schedule: {failure.name}: {failure.message}")
        return False

    def result(self, mutant: Mutant) -> Result:
        if mutant.id in self.rejected:
            return Result(mutant.id, "not compiled", message=self.rejected[mutant.id])
        begin = self.kernel.seconds()
        (self.folder / "planted").write_text(str(mutant.number))
        for cell in [PLANT, *self.subject.repeated]:
            if failure := self.kernel.run(cell.code, GRACE + SLOWDOWN * self.usual[cell.id]):
                break
        if failure and failure.name in BREAKDOWNS:
            sys.exit(f"{mutant.id} cannot be judged, in {cell.id}: {failure.name}: {failure.message}")

        seconds = round(self.kernel.seconds() - begin, 2)
        if not failure:
            return Result(mutant.id, "survived", seconds=seconds)
        # After a hang or a crash, the kernel may have lost variables or restored them with the mutant.
        if failure.name in (HANG, "Crashed"):
            self.kernel.close()
            self.kernel = Kernel(self.folder)
            self.prepare()
        return Result(mutant.id, "hung" if failure.name == HANG else "failed", cell.id, failure.message[:300], seconds)
