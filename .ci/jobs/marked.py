"""Cargo starts a test program through this script, which runs the tests with `#[ignore = "PART: reason"]`.

A further argument selects the tests whose names begin with it. Given `audit` for the part, it runs nothing, and
checks that each ignored test has a job."""

import json
import os
import subprocess
import sys
from pathlib import Path

from table import IGNORED, PILLARS


def parts_of_tests(program: str, name: str) -> dict[str, str]:
    command = [program, "--list", "--format=json", "-Zunstable-options"]
    listed = subprocess.check_output(command, env=os.environ | {"RUSTC_BOOTSTRAP": "1"}, text=True)
    tests = [it for it in map(json.loads, listed.splitlines()) if it.get("ignore")]
    return {it["name"]: "models" if name in PILLARS else it["ignore_message"].partition(":")[0] for it in tests}


def main(part: str, program: str) -> None:
    name = Path(program).name.rpartition("-")[0]
    # This program has a harness of its own, which ignores nothing.
    tests = {} if name == "differential" else parts_of_tests(program, name)
    for test in (test for test, marker in tests.items() if marker not in IGNORED.get(name, "").split()):
        sys.exit(f"no job runs {test}: begin its reason with a part that .ci/jobs/table.py lists for `{name}`")
    if part == "audit":
        return

    chosen = [test for test, marker in tests.items() if marker == part]
    if not chosen:
        sys.exit(f"`{name}` has no test of the part `{part}`: mark one, or remove the job from .ci/jobs/table.py")
    os.execv(program, [program, "--ignored", "--exact", *chosen])


if __name__ == "__main__":
    main(*sys.argv[1:4])
