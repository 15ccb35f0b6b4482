"""The command line."""

import argparse
import sys
from dataclasses import replace
from fnmatch import fnmatch
from pathlib import Path

from . import __doc__ as description
from . import results
from .deletions import deletion_subjects
from .report import report
from .schema import Mutant, is_held_out
from .subjects import ROOT, Subject, subjects
from .survivors import explanations
from .trial import replay_gaps, results_of


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        "python3 -m benches.mutants", description=description, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("results", metavar="RESULTS", type=Path, help="a file outside the repository")
    parser.add_argument("patterns", metavar="PATTERN", nargs="*", default=["*"], help="subjects; default: all")
    which = parser.add_mutually_exclusive_group()
    which.add_argument("--held-out", action="store_true", help="only the mutants that are held out")
    which.add_argument("--deletions", action="store_true", help="deleted statements, against the default searches")
    parser.add_argument(
        "--survivors-of", metavar="FILE", type=Path, help="run only what survived or hung there, and copy the others"
    )
    parser.add_argument("--sample", metavar="N", type=int, help="run at most N mutants of each subject, evenly spread")
    parser.add_argument("--list", action="store_true", help="run nothing, and list the checks and the mutants")
    parser.add_argument("--report", action="store_true", help="run nothing, and report on RESULTS")
    options = parser.parse_intermixed_args()

    if options.results.resolve().is_relative_to(ROOT):
        parser.error("RESULTS must be outside the repository")
    if not options.results.parent.is_dir():
        parser.error(f"there is no folder {options.results.parent}")
    if options.survivors_of and not options.survivors_of.is_file():
        parser.error(f"there is no file {options.survivors_of}")
    if options.sample is not None and options.sample < 1:
        parser.error("--sample must be at least 1")
    return options


def selected(known: list[Subject], patterns: list[str]) -> list[Subject]:
    for pattern in patterns:
        if not any(fnmatch(subject.name, pattern) for subject in known):
            sys.exit(f"no subject matches {pattern}; there are {', '.join(subject.name for subject in known)}")
    return [subject for subject in known if any(fnmatch(subject.name, pattern) for pattern in patterns)]


def only_survivors(mutants: list[Mutant], earlier_file: Path, file: Path) -> list[Mutant]:
    """The mutants that have survived an earlier run, or have hung in it. The results of the others are copied."""
    earlier = results.read(earlier_file)
    survivors = []
    for mutant in mutants:
        result = earlier.get(mutant.id)
        if result and result.outcome in ("survived", "hung"):
            survivors.append(mutant)
        elif result:
            results.append(file, replace(result, is_earlier=True))
    return survivors


def run(subject: Subject, mutants: list[Mutant], options: argparse.Namespace) -> None:
    done = results.read(options.results)
    mutants = [mutant for mutant in mutants if mutant.id not in done]
    if options.survivors_of:
        mutants = only_survivors(mutants, options.survivors_of, options.results)
    if options.sample and options.sample < len(mutants):
        mutants = [mutants[(2 * nth + 1) * len(mutants) // (2 * options.sample)] for nth in range(options.sample)]
    if not mutants:
        return
    for result in results_of(subject, mutants):
        results.append(options.results, result)
        print(f"{result.seconds:6.1f} s  {result.outcome:12} {result.check:22} {result.id}", flush=True)


def confirm_gaps(subject: Subject) -> None:
    schedules = {name: it.schedule for name, it in explanations(subject).items() if it.schedule}
    if schedules and subject.systems:
        replay_gaps(subject, schedules)


def main() -> None:
    options = arguments()
    chosen = selected(list(deletion_subjects() if options.deletions else subjects()), options.patterns)
    title = "deletions" if options.deletions else "held out" if options.held_out else "not held out"

    def is_chosen(mutant_id: str) -> bool:
        return bool(options.deletions or is_held_out(mutant_id) == options.held_out)

    for subject in chosen:
        mutants = [mutant for mutant in subject.mutants if is_chosen(mutant.id)]
        if options.list:
            print(f"# {subject.name}: {len(mutants)} mutants, each with", ", ".join(it.id for it in subject.repeated))
            print(*(mutant.id for mutant in mutants), sep="\n")
        elif not options.report:
            run(subject, mutants, options)
            confirm_gaps(subject)
    if not options.list and not report(chosen, results.read(options.results), title, is_chosen):
        sys.exit(1)


if __name__ == "__main__":
    main()
