"""Compares the results with the explanations of the survivors."""

import sys
from collections import Counter
from pathlib import Path

from .results import Result
from .schema import is_held_out
from .subjects import Subject

SURVIVORS = Path(__file__).parent / "survivors"
COLUMNS = ["mutants", "found", "harmless", "gap", "unexplained", "not run"]


def explanations(subject: Subject) -> dict[str, str]:
    """For each id in the subject's file: "harmless" or "gap"."""
    path = SURVIVORS / f"{subject.name}.txt"
    kinds: dict[str, str] = {}
    waiting: list[str] = []
    for number, line in enumerate(path.read_text().splitlines() if path.exists() else [], 1):
        if not line.strip() or line.lstrip().startswith("#"):
            continue
        if not line[0].isspace():
            waiting.append(line.rstrip())
        elif waiting:
            kind, _, reason = line.strip().partition(":")
            if kind not in ("harmless", "gap") or not reason:
                sys.exit(f"{path}, line {number}: expected `harmless: REASON` or `gap: REASON`")
            kinds |= dict.fromkeys(waiting, kind)
            waiting = []
    return kinds


def report(subjects: list[Subject], results: dict[str, Result], held_out: bool) -> bool:
    """Prints the report on the held-out mutants, or on the others. Returns whether all survivors are explained."""
    rows: dict[str, Counter[str]] = {}
    unexplained, hung, outdated = [], [], []
    earlier = 0
    for subject in subjects:
        mutants = {mutant.id: mutant for mutant in subject.mutants if is_held_out(mutant.id) == held_out}
        kinds = {name: kind for name, kind in explanations(subject).items() if is_held_out(name) == held_out}
        outdated += [f"{name} (no longer exists)" for name in kinds if name not in mutants]

        row = rows[subject.name] = Counter()
        for name, mutant in mutants.items():
            result = results.get(name)
            column = column_of(result, kinds.get(name))
            if column in COLUMNS:
                row.update(["mutants", column])
            if column == "unexplained":
                unexplained.append(f"# {subject.quote(mutant)}\n{name}")
            if name in kinds and column in ("found", "not compiled"):
                outdated.append(f"{name} ({column})")
            if result and result.outcome == "hung":
                hung.append(f"{name} (in {result.check})")
            earlier += bool(result and result.is_earlier and column == "found")

    show_list("Unexplained survivors", unexplained)
    show_list("Found only by exceeding the time limit", hung)
    show_list("Outdated explanations", outdated)
    show_table("held out" if held_out else "not held out", rows | {"all": sum(rows.values(), Counter())})
    if earlier:
        print(f"{earlier} of the found mutants were found in an earlier run, and have not run again.")
    return not unexplained


def column_of(result: Result | None, explanation: str | None) -> str:
    if result is None:
        return "not run"
    if result.outcome == "survived":
        return explanation or "unexplained"
    return "not compiled" if result.outcome == "not compiled" else "found"


def show_list(title: str, lines: list[str]) -> None:
    if lines:
        print(f"\n{title}:", *lines, sep="\n")


def show_table(title: str, rows: dict[str, Counter[str]]) -> None:
    print(f"\n{title:22}" + "".join(f"{column:>13}" for column in [*COLUMNS, "share"]))
    for name, row in rows.items():
        harmful = row["found"] + row["gap"] + row["unexplained"]
        share = f"{100 * row['found'] / harmful:.1f} %" if harmful else "-"
        print(f"{name:22}" + "".join(f"{row[column]:13}" for column in COLUMNS) + f"{share:>13}")
    print("The share is that of the harmful mutants that were found. An unexplained survivor counts as harmful.")
