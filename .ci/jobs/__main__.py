"""Runs the jobs that have not yet passed with their present inputs and tools."""

import argparse
import fcntl
import io
import os
import shutil
import sys
import time
from collections.abc import Mapping

import cache
import table
from areas import matches
from job import ROOT, Job
from runner import LOGS, Runner
from stamps import UNFINISHED, Stamps


def arguments(script: str) -> argparse.Namespace:
    parts, further = table.SCRIPTS[script]
    parser = argparse.ArgumentParser(script, description=__doc__)
    parser.add_argument("parts", nargs="*", default=parts, metavar="PART", help=" ".join(parts + further))
    parser.add_argument("--owed", action="store_true", help="list the jobs that would run, and run none")
    parser.add_argument("--fresh", action="store_true", help="ignore all stamps")
    parser.add_argument("--job", action="append", default=[], help="only the jobs of this name, which may have a *")
    parser.add_argument("--no-skips", action="store_true", help="fail if a job can test nothing on this machine")
    parser.set_defaults(k=None)
    if script == "wheel/release":
        parser.add_argument("-k", metavar="WORDS", help="only these tests of the wheels, as pytest selects them")

    given = parser.parse_args(sys.argv[2:])
    for name in set(given.parts) - set(parts + further):
        parser.error(f"there is no part `{name}`; name some of these, or none: {' '.join(parts + further)}")
    return given


def selected(jobs: list[Job], parts: list[str], names: list[str]) -> list[Job]:
    for part in set(parts) - {it.part for it in jobs}:
        sys.exit(f"the part `{part}` has no job: mark its tests, or remove it from .ci/jobs/table.py")
    jobs = [it for it in jobs if it.part in parts]
    for name in names:
        if not any(matches(it.name, (name,)) for it in jobs):
            sys.exit(f"no job of these parts is named `{name}`: `--owed --fresh` lists them all")
    return [it for it in jobs if matches(it.name, tuple(names or ["*"]))]


def with_needs(owed: list[Job], jobs: Mapping[str, Job], stamps: Stamps) -> list[Job]:
    needed = {jobs[name] for job in owed for name in job.needs} - set(owed)
    missing = [it for it in jobs.values() if it in needed and not stamps.file(it).exists()]
    return with_needs(missing + owed, jobs, stamps) if missing else owed


def run(jobs: list[Job], stamps: Stamps) -> dict[str, str]:
    LOGS.mkdir(parents=True, exist_ok=True)
    with (ROOT / "target/ci/lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            sys.exit("another check is running in this checkout: wait for it, or stop it")
        cache.restore()
        results = Runner(stamps, cache.folder() / "times.json").run(jobs)
        shutil.rmtree(UNFINISHED, ignore_errors=True)
        return results


def main() -> None:
    given, begun = arguments(sys.argv[1]), time.monotonic()
    # A check compiles each crate once, so incremental data would only cost time.
    os.environ.update(CARGO_TERM_COLOR="never", CARGO_INCREMENTAL="0", PILLARS_BROWSER=table.BROWSER)
    os.environ.update(PILLARS_CI_CACHE=str(cache.folder()), PILLARS_TEST_CLIENTS=str(cache.python() / "clients"))
    for own in ("PILLARS_HOME", "JUPYTER_DATA_DIR", "PILLARS_PROGRAM"):
        os.environ.pop(own, None)

    jobs = {job.name: job for job in table.jobs(given.k)}
    stamps = Stamps(cache.folder() / "stamps", jobs)
    chosen = selected(list(jobs.values()), given.parts, given.job)
    owed = [it for it in chosen if given.fresh or not stamps.file(it).exists()]
    if given.owed:
        print(*(f"{it.part:10} {it.name}" for it in owed), f"{len(owed)} of {len(chosen)} jobs are owed", sep="\n")
        return

    for job in (it for it in chosen if it not in owed):
        when = " in the run that was stopped" if job.is_always_run else ""
        print(f"skipped  {job.name}: it has passed with the same inputs and tools{when}")
    results = run(with_needs(owed, jobs, stamps), stamps)
    if "run" in given.parts and not given.job:
        cache.save_cells()

    counted = [results.get(it.name, "skipped") for it in chosen]
    counts = ", ".join(f"{counted.count(it)} {it}" for it in ("passed", "failed", "skipped"))
    print(f"\njobs: {counts} in {time.monotonic() - begun:.0f} s; the logs are in {LOGS.relative_to(ROOT)}")
    if untested := [name for name, result in results.items() if result == "skipped"]:
        print(f"These could test nothing on this machine, and their logs say why: {', '.join(untested)}")
    failures = ("failed", "skipped") if given.no_skips else ("failed",)
    if failed := [name for name, result in results.items() if result in failures]:
        sys.exit(f"These have failed: {', '.join(failed)}")


if isinstance(sys.stdout, io.TextIOWrapper):
    sys.stdout.reconfigure(line_buffering=True)
try:
    main()
except KeyboardInterrupt:
    sys.exit("stopped: the same command goes on with the jobs that have not passed")
