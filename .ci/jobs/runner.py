"""Runs jobs side by side, the longest first, and stamps those that pass."""

import json
import re
import subprocess
import time
from dataclasses import dataclass
from pathlib import Path

from job import CORES, ROOT, SKIPPED, Job
from stamps import Stamps, inputs

LOGS = ROOT / "target/ci/logs"

# Tests of clients often wait, so one more runs than there are cores.
CAPACITY = CORES + 1

# The runner holds the other end of standard input. However it dies, the processes of its jobs end too.
PROLOGUE = "exec 3<&0 < /dev/null; { read -r -u 3; kill 0; } & exec 3<&-; source .ci/steps; "

# The lines in which cargo and pytest count tests, or say why they skipped one.
COUNTS = re.compile(r"^(?:test result: ok\. [1-9]|=+ \d+ passed|SKIPPED ).*\n", re.MULTILINE)


@dataclass
class Running:
    process: subprocess.Popen[bytes]
    log: Path
    inputs: str
    begun: float


class Runner:
    def __init__(self, stamps: Stamps, record_of_times: Path) -> None:
        self.stamps, self.record_of_times = stamps, record_of_times
        self.running: dict[Job, Running] = {}
        self.results: dict[str, str] = {}
        try:
            self.times: dict[str, float] = json.loads(record_of_times.read_text())
        except (OSError, ValueError):
            self.times = {}

    def run(self, jobs: list[Job]) -> dict[str, str]:
        """The result of each job: `passed`, `skipped` or `failed`. A need that is not among them counts as met."""
        waiting = sorted(jobs, key=lambda it: (bool(it.part), -it.cores, -self.times.get(it.name, 1e9)))
        while waiting or self.running:
            for job in list(waiting):
                if failed := [it for it in job.needs if self.results.get(it) == "failed"]:
                    print(f"not run  {job.name}: it needs {failed[0]}, which has failed")
                    self.results[job.name] = "failed"
                    waiting.remove(job)
                elif self.may_start(job, waiting):
                    self.start(job)
                    waiting.remove(job)

            while self.running and all(it.process.poll() is None for it in self.running.values()):
                time.sleep(0.05)
            for job in [job for job, it in self.running.items() if it.process.poll() is not None]:
                self.finish(job)
        return self.results

    def may_start(self, job: Job, waiting: list[Job]) -> bool:
        if any(it.name in job.needs for it in [*waiting, *self.running]):
            return False
        if job.is_alone:
            return not self.running and all(it.is_alone for it in waiting)
        return job.cores + sum(it.cores for it in self.running) <= CAPACITY

    def start(self, job: Job) -> None:
        # If the job fails now, an earlier success must not hide that from the next run.
        self.stamps.file(job).unlink(missing_ok=True)
        LOGS.mkdir(parents=True, exist_ok=True)
        log, before = LOGS / (re.sub(r"\W+", "-", job.name) + ".log"), inputs(job)
        with log.open("w") as file:
            command = ["bash", "-c", PROLOGUE + job.command]
            process = subprocess.Popen(
                command, cwd=ROOT, stdin=subprocess.PIPE, stdout=file, stderr=file, start_new_session=True
            )
        self.running[job] = Running(process, log, before, time.monotonic())
        print(f"started  {job.name}")

    def finish(self, job: Job) -> None:
        ran = self.running.pop(job)
        ran.process.communicate()
        result = self.results[job.name] = {0: "passed", SKIPPED: "skipped"}.get(ran.process.returncode, "failed")
        # A file that was edited meanwhile may not have been tested.
        if result == "passed" and job.part and inputs(job) == ran.inputs:
            self.stamps.add(job)

        seconds = self.times[job.name] = round(time.monotonic() - ran.begun)
        self.record_of_times.write_text(json.dumps(self.times))
        said = ran.log.read_text(errors="replace")
        print(f"{result:8} {job.name} ({seconds} s)")
        print(f"$ {job.command}\n{said}" if result == "failed" else "".join(COUNTS.findall(said)), end="")
