"""What a row of the table of jobs says."""

import os
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CORES = len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1

# The exit status of a command that could test nothing on this machine.
SKIPPED = 77


@dataclass(frozen=True)
class Job:
    name: str
    # Without a part, it is a preparation: it runs whenever a job that needs it runs, and is quick the second time.
    part: str | None
    # For bash, with the functions of .ci/steps.
    command: str
    needs: tuple[str, ...] = ()
    # The areas of areas.py that it reads, and patterns for files of other areas.
    reads: tuple[str, ...] = ("*",)
    # The programs that it starts or provides, beside the usual ones of stamps.py. A job inherits those of its needs.
    tools: tuple[str, ...] = ()
    cores: int = 1
    # It measures real time or replaces the program, so it runs after the others, with none beside it.
    is_alone: bool = False
    # Its stamp serves only to resume a run that was stopped.
    is_always_run: bool = False
    # The folder of its products. It holds the stamp too, so that both are gone together.
    makes: str | None = None
