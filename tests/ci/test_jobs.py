"""The runner of the checks, with a small table in a repository of its own."""

import os
import shutil
import subprocess
import time

import psutil
import pytest
import stamps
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
    files = [str(it.relative_to(ROOT)) for folder in (".", "docs", "notebooks") for it in (ROOT / folder).iterdir()]
    for pattern in {pattern for job in jobs for pattern in job.reads}:
        assert any(stamps.matches(file, (pattern,)) for file in files), pattern
