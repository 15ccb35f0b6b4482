"""The runner of the checks, with a small table in a repository of its own."""

import os
import re
import shutil
import subprocess
import time

import areas
import psutil
import pytest
import table
from job import ROOT

pytestmark = pytest.mark.run

TABLE = """
from job import Job
BROWSER, SCRIPTS = "none", {".ci/run": (["run"], ["empty"])}
def jobs(_):
    return [
        Job("build", None, "grep -v broken src"),
        Job("lint", "run", "true", is_always_run=True),
        Job("code", "run", "test ! -e target/flaky", ("build",), reads=(), tools=("./target/tool",)),
        Job("guide", "run", "grep right docs/guide"),
        Job("last", "run", "echo $$ > target/pid; while [ -e target/hold ]; do sleep 0.05; done", is_alone=True),
    ]
"""
ALL = {"build", "lint", "code", "guide", "last"}


@pytest.fixture(autouse=True)
def clone(tmp_path, monkeypatch):
    shutil.copytree(ROOT / ".ci", tmp_path / ".ci", ignore=shutil.ignore_patterns("javascript", "__pycache__"))
    for name in (".gitignore", "rust-toolchain.toml"):
        shutil.copy(ROOT / name, tmp_path)
    for name in ("src", "docs/guide", "tests/requirements.txt", "target/tool"):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text("right")
    (tmp_path / "target/tool").chmod(0o755)
    (tmp_path / ".ci/jobs/table.py").write_text(TABLE)
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PILLARS_CI_CACHE", "target/cache")
    subprocess.run(["git", "init", "--quiet"], check=True)
    return tmp_path


def said(*options, status=0):
    ran = subprocess.run([".ci/run", *options], capture_output=True, text=True, timeout=120, check=False)
    assert ran.returncode == status, ran.stdout + ran.stderr
    return ran.stdout + ran.stderr


def started(*options, status=0):
    return {line.split()[1] for line in said(*options, status=status).splitlines() if line.startswith("started")}


def until(happens):
    deadline = time.monotonic() + 120
    while not happens():
        assert time.monotonic() < deadline
        time.sleep(0.02)


def held(clone):
    """A run whose last job waits, and the id of that job's process."""
    (clone / "target/hold").touch()
    run, pid = subprocess.Popen(".ci/run"), clone / "target/pid"
    until(lambda: pid.exists() and pid.read_text())
    return run, int(pid.read_text())


def test_a_job_runs_again_after_a_change_to_its_inputs_tools_or_settings(clone, monkeypatch):
    assert [started(), started(), started("--fresh")] == [ALL, {"lint"}, ALL]
    assert "skipped  code: it has passed with the same inputs" in said()
    for file, expected in [
        ("docs/guide", {"lint", "guide", "last"}),
        ("target/tool", {"lint", "build", "code"}),
        ("new", ALL),
    ]:
        (clone / file).write_text("right again")
        assert f"{len(expected - {'build'})} of 4 jobs are owed" in said("--owed")
        assert started() == expected
    monkeypatch.setenv("SEEDS", "1..9")
    assert started() == ALL


def test_a_failure_stays_owed_and_stops_only_the_jobs_that_need_it(clone):
    started()
    (clone / "target/flaky").touch()
    started("--fresh", status=1)
    assert "code" in started(status=1)
    (clone / "src").write_text("broken")
    assert started(status=1) == ALL - {"code"}


def test_a_killed_run_leaves_no_process_and_repeats_no_job(clone):
    run, pid = held(clone)
    assert "another check is running" in said(status=1)
    run.kill()
    run.wait()
    until(lambda: not any(it.pid == pid and it.info["status"] != "zombie" for it in psutil.process_iter(["status"])))
    os.remove("target/hold")
    assert [started(), started()] == [{"last"}, {"lint"}]


def test_an_edit_during_a_job_is_not_taken_for_tested(clone):
    run, _ = held(clone)
    (clone / "src").write_text("edited")
    os.remove("target/hold")
    assert run.wait() == 0
    assert started() == ALL


def test_a_job_that_tests_nothing_is_named_and_can_be_made_to_fail(clone):
    (clone / ".ci/jobs/table.py").write_text(TABLE.replace('"true"', '"exit 77"'))
    assert "could test nothing on this machine, and their logs say why: lint" in said()
    assert "These have failed: lint" in said("--no-skips", status=1)


def test_an_empty_selection_fails():
    assert "has no job" in said("empty", status=1)
    assert "no job of these parts" in said("--job=renamed", status=1)
    assert "there is no part" in said("absent", status=2)


def test_the_real_table_names_only_what_exists():
    jobs = table.jobs(None)
    names = {job.name for job in jobs}
    assert len(names) == len(jobs)
    assert {need for job in jobs for need in job.needs} <= names
    assert {job.part for job in jobs} == {None, *table.PARTS}

    groups = {word for name in names for word in name.split()} | {*table.PARTS, *os.listdir(ROOT / "tests/clients")}
    assert {*table.NEEDS, *table.PREFIXES, *table.ALONE, *table.READS} <= groups

    # The job of a chapter names its deck, its edits and its solutions even if it has none yet.
    optional = re.compile(r"notebooks/(slides|broken)/\d|tests/notebooks/solutions/")
    files = subprocess.check_output(["git", "ls-files", "-co", "--exclude-standard"], cwd=ROOT, text=True).splitlines()
    patterns = {it for job in jobs for it in job.reads} | {it for each in areas.AREAS.values() for it in each}
    for pattern in patterns - set(areas.AREAS):
        assert optional.match(pattern) or any(areas.matches(file, (pattern,)) for file in files), pattern


# For a file of each area: some jobs that would notice a fault in it, and some that need not run again.
CHANGES = {
    "src/kernel/engine/kinds.rs": (["sessions", "test_outputs 06-cap", "slow release for releases"], ["models"]),
    "src/library/protocol/lib.rs": (["models", "test_outputs 05-quorums"], ["test_chapter_data"]),
    "src/library/pillars/prelude.rs": (["test_display", "sessions"], ["slow stores for models"]),
    "src/library/base/display/motion/loader.js": (
        ["test_run_picture for browser"],
        ["generated", "slow stores for models"],
    ),
    "src/cli/commands/check.rs": (["test_outputs 01-queueing", "daily"], ["models"]),
    "src/lecture/deck/file.rs": (["test_text_lectures", "test_outputs 06-cap"], ["models"]),
    "src/python/pillars_kernel/lectures/pages.py": (["test_slides for lectures"], ["sessions", "test_outputs 06-cap"]),
    "notebooks/exercises/homework/upload.py": (["test_homework_lists"], ["generated", "test_outputs 05-quorums"]),
    "notebooks/labs/1-key-value.ipynb": (["labs", "test_labs for grading"], ["test_outputs 05-quorums"]),
    "notebooks/slides/06-cap.md": (
        ["test_deck_sizes for lectures", "test_outputs 06-cap"],
        ["sessions", "test_outputs 01-queueing", "test_solved for exercises 06-cap", "slow platforms for arm"],
    ),
    "notebooks/shared/register.rs": (["test_outputs 06-cap", "mistakes 06-cap"], ["test_outputs 01-queueing"]),
    "notebooks/data/real/queue.csv": (["test_outputs 12b-real-systems"], ["test_outputs 00a-rust"]),
    "docs/experiments.md": (["test_experiments", "test_book for other"], ["test_guide", "test_homework"]),
    ".github/workflows/nightly.yml": (["test_jobs"], ["edited", "test_outputs 05-quorums", "models"]),
    "tests/clients/grading/test_homework_lists.py": (["test_homework_upload", "markers"], ["test_labs for grading"]),
    "tests/clients/support/programs.py": (["sessions", "models", "test_text_lectures"], []),
}


@pytest.mark.parametrize("file", CHANGES)
def test_a_change_is_owed_by_the_jobs_that_read_it(file):
    assert (ROOT / file).exists()
    owed = {job.name: areas.is_input(file, job.reads) for job in table.jobs(None)}
    readers, others = CHANGES[file]
    assert [name for name in [*readers, *others] if owed[name]] == readers


def test_each_area_has_a_change_above():
    assert {areas.area_of(file) for file in CHANGES} == {*areas.AREAS, None}


def test_each_part_runs_in_a_workflow_before_a_release():
    def parts(workflow):
        text = (ROOT / f".github/workflows/{workflow}.yml").read_text()
        return {word for it in re.findall(r"run: \.ci/full (.*)", text) for word in it.split() if word[0] != "-"}

    nightly, by_name = table.SCRIPTS[".ci/full"]
    assert (parts("nightly"), parts("release")) == (set(nightly), set(by_name))
