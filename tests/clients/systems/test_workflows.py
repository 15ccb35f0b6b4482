"""Runs the shell steps of each job on a stand-in for its machine. The scripts in .ci and wheel/release only look for
their tools there. What an action does is taken from its documentation."""

import re
import shutil

import pytest
import yaml
from programs import ROOT, passes, pillars
from rehearsal import Machine

pytestmark = pytest.mark.full(part="platforms")

GIT = ["git", "-c", "user.name=Ada", "-c", "user.email=ada@example.org"]

# The actions that put a program on PATH, and those that change nothing on the machine.
PROGRAMS = {"actions/setup-node": "node", "mamba-org/setup-micromamba": "micromamba"}
OTHERS = """actions/cache actions/cache/restore actions/cache/save actions/deploy-pages actions/download-artifact
actions/setup-python pypa/gh-action-pypi-publish taiki-e/install-action""".split()  # noqa: SIM905


def jobs_of(file):
    """Each job with the workflow's variables, once for each part of its matrix."""
    workflow = yaml.safe_load(file.read_text())
    for name, job in workflow["jobs"].items():
        for part in job.get("strategy", {}).get("matrix", {}).get("part", [""]):
            if "steps" in job:
                whole = job | {"env": workflow.get("env", {}) | job.get("env", {}), "part": part}
                yield pytest.param(whole, id=f"{file.stem}-{name}-{part}".rstrip("-"))


def rehearse(job, repository, folder, after_checkout=lambda work: None):
    machine = Machine(folder, job.get("container", {}).get("image", job["runs-on"]))
    known = {"github.workspace": folder / "work", "matrix.part": job["part"]}

    def filled(text):
        return re.sub(r"\$\{\{ (.*?) \}\}", lambda found: str(known.get(found[1], "")), str(text))

    variables = {"GITHUB_PATH": folder / "path", "GITHUB_REF_NAME": "v1", "GITHUB_SHA": "main"}
    variables |= {"GITHUB_SERVER_URL": "https://example.org", "GITHUB_REPOSITORY": "ada/pillars"}
    if "container" in job:
        # The files belong to the runner's user, and actions/checkout trusts them only for its own commands.
        variables["GIT_TEST_ASSUME_DIFFERENT_OWNER"] = "1"

    for step in (it for it in job["steps"] if it.get("if") != "${{ failure() }}"):
        action, options = step.get("uses", "").partition("@")[0], step.get("with", {})
        if "run" in step:
            own = {name: filled(value) for name, value in (job["env"] | step.get("env", {})).items()}
            machine.runs(filled(step["run"]), variables | own)
        elif action == "actions/checkout":
            machine.clone(repository, options.get("fetch-depth", 1))
            after_checkout(folder / "work")
        elif action in PROGRAMS:
            assert options.get("node-version", 26) == 26
            machine.install(PROGRAMS[action])
        elif action.startswith("actions/upload-"):
            # The script that makes the wheels has not run.
            assert options["path"] == "target/wheels" or (folder / "work" / options["path"]).exists()
        else:
            assert action in OTHERS


@pytest.fixture(scope="module")
def repository(tmp_path_factory):
    """Our history, and a further commit with the files as they are now."""
    folder = tmp_path_factory.mktemp("repository")
    passes("git", "clone", "--quiet", "--no-checkout", ROOT, folder)
    passes("git", f"--git-dir={folder / '.git'}", "add", "--all", cwd=ROOT)
    passes(*GIT, "commit", "--allow-empty", "--message=Now", cwd=folder)
    return folder


@pytest.mark.parametrize("job", [job for file in sorted(ROOT.glob(".github/workflows/*")) for job in jobs_of(file)])
def test_our_job_runs(job, repository, tmp_path):
    rehearse(job, repository, tmp_path)
    shutil.rmtree(tmp_path / "work", ignore_errors=True)


def test_the_job_for_gitlab_runs(repository, tmp_path):
    job = yaml.safe_load((ROOT / ".gitlab-ci.yml").read_text())["notebooks"]
    machine = Machine(tmp_path, job["image"])
    machine.clone(repository, depth=20)
    for commands in job["script"] + job["after_script"]:
        machine.runs(commands, {})
    assert "05-quorums" in (tmp_path / "work" / job["artifacts"]["reports"]["junit"]).read_text()


@pytest.mark.parametrize("job", [*jobs_of(ROOT / "src/cli/commands/course/publish.yml")])
def test_the_job_of_a_course_runs(job, tmp_path):
    course = tmp_path / "course"
    pillars("new", course, cwd=tmp_path)
    for words in (["init"], ["add", "--all"], ["commit", "--message=First"]):
        passes(*GIT, *words, cwd=course)

    # The pinned Pillars would take long to build. The script accepts the program that has made the course instead.
    def with_program(work):
        (work / ".pillars").mkdir()
        (work / ".pillars/program").symlink_to(tmp_path / "pillars")

    rehearse(job, course, tmp_path, with_program)


@pytest.mark.parametrize("script", [".ci/run", ".ci/full kernel", "wheel/release"])
def test_a_script_refuses_a_shallow_clone(script, repository, tmp_path):
    job = {"runs-on": "ubuntu-latest", "env": {}, "part": "", "steps": [{"uses": "actions/checkout"}, {"run": script}]}
    with pytest.raises(AssertionError, match="needs git's whole history"):
        rehearse(job, repository, tmp_path)
