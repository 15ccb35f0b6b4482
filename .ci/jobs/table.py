"""All jobs of .ci/run, .ci/full and wheel/release. A test belongs to the part that its marker names."""

import os
import re
import shlex
import shutil
import sys
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

from job import CORES, ROOT, Job
from reads import ALL_FILES, OUTPUTS, READS, SHARED, chapter_reads, own_files

FULL = (
    "api engine models electives browser book mistakes exercises grading hub slurm proxies stores valgrind spin polars "
    "debian arm macos lectures quarto other evcxr releases"
)

# For each script: the parts that it runs by default, and those that it runs only by name.
SCRIPTS: dict[str, tuple[list[str], list[str]]] = {
    ".ci/run": (["run"], []),
    ".ci/full": (FULL.split(), ["older", "thorough"]),
    "wheel/release": (["wheels"], []),
}
PARTS = [part for usual, further in SCRIPTS.values() for part in usual + further]

# Tests in a browser are skipped where there is none, but not where one is named.
BROWSERS = filter(shutil.which, ["chromium", "chromium-browser", "google-chrome"])
BROWSER = os.environ.get("PILLARS_BROWSER") or next(BROWSERS, "chromium")

# The test programs that `cargo test` leaves out, by their part.
PROGRAMS = {
    "run": ["differential", "edited", "labs", "daily", "judge", "outlines", "models"],
    "engine": ["sessions", "generated"],
}

CHAPTERS = sorted(it.stem for it in ROOT.glob("notebooks/*.ipynb"))

KERNEL = ("kernel", "clients")
TEST = "cargo test --locked --no-fail-fast"
# The programs of `cargo test`. Any other is compiled by the first job that runs it, and marked.py audits it then.
USUAL_TESTS = "--lib --bins --tests"
POLARS = "--profile quick --package pillars-polars"
EVCXR = "--package pillars-cli --package pillars-evcxr --features evcxr"

PREPARATIONS = [
    Job("kernel", None, f"{TEST} --no-run {USUAL_TESTS}; install_kernel --no-polars; save_crates debug", cores=CORES),
    Job("clients", None, 'python3 tests/clients/environment.py "$PILLARS_TEST_CLIENTS"'),
    Job("browser", None, 'provide "$PILLARS_BROWSER"', tools=(BROWSER,)),
    # Clippy has cargo compile the dependencies of pillars-polars, but not the models once more.
    Job("crates of polars", None, f"clippy --all-targets {POLARS}; save_crates quick"),
    Job("polars", None, "install_kernel --wait", ("kernel", "crates of polars")),
    Job("web", None, "web_rust; .ci/javascript/check; python3 -c 'import book.tools as it; it.install()'"),
    Job("valgrind", None, "provide valgrind", tools=("valgrind",)),
    Job("spin", None, "provide spin", tools=("spin",)),
    Job("poppler", None, "provide pdftotext poppler-utils fonts-liberation", tools=("pdftotext",)),
    Job("slurm", None, "provide sbatch slurmctld slurmd slurm-client munge", tools=("sbatch",)),
    Job("proxies", None, "provide nginx; provide haproxy", tools=("nginx", "haproxy")),
    Job("memcached", None, "provide memcached", tools=("memcached",)),
]

ALWAYS = [
    Job("rustfmt", "run", "cargo fmt --all --check"),
    Job("ruff and mypy", "run", "python_lints"),
    Job("eslint and tsc", "run", ".ci/javascript/check"),
    # Beside `--tests`, cargo ignores `--test`, so the programs that `cargo test` leaves out need a call of their own.
    Job("clippy", "run", "clippy --all-targets; clippy --test '*'", ("kernel",), cores=CORES),
    Job(
        "clippy with polars",
        "run",
        "clippy_without_build --all-targets --package pillars-polars --features notebook; save_crates lint",
    ),
    Job("cargo test", "run", TEST, KERNEL, cores=CORES),
]

COMMANDS = [
    Job(
        "markers",
        "run",
        f"marked audit {USUAL_TESTS}; pytest tests/clients --collect-only -q",
        KERNEL,
        reads=(*OUTPUTS, "tests", "project", "publishing", "grading"),
    ),
    Job("rustdoc", "api", "RUSTDOCFLAGS='--deny warnings' cargo doc --locked --no-deps", reads=OUTPUTS),
    Job(
        "host programs",
        "api",
        f"{TEST} --package pillars-course --features notebook --test library",
        reads=(
            *OUTPUTS,
            "tests/library/*",
            "tests/models/*",
            "notebooks/[0-9]*",
            *SHARED,
            "benches/store/*",
        ),
        cores=CORES,
    ),
    Job("pillars-polars", "polars", f"{TEST} {POLARS}", ("polars",), (*OUTPUTS, "tests/library/*"), cores=CORES),
    Job(
        "evcxr",
        "evcxr",
        f"clippy --all-targets {EVCXR}; {TEST} {EVCXR} --lib --test differential -- --include-ignored",
        KERNEL,
        READS["differential"],
        is_alone=True,
    ),
    Job(
        "labs with ten seeds",
        "thorough",
        f"LAB_SEEDS=10 {TEST} --test labs -- --ignored",
        KERNEL,
        READS["labs"],
        cores=CORES,
    ),
    Job("wheels", "wheels", "web_rust; python3 wheel/complete.py", cores=CORES, makes="target/complete"),
]

# The parts of each program's ignored tests. Those of the pillars are statistical, and need no marker.
PILLARS = ["control", "intelligence", "state", "stores", "truth", "work"]
IGNORED = dict.fromkeys(PILLARS, "models") | {
    "edited": "other valgrind",
    "generated": "other valgrind",
    "labs": "exercises mistakes other",
    "library": "models",
    "models": "models other spin thorough",
    "notebooks": "run exercises mistakes",
    "pillars": "other",
    "pillars_engine": "macos",
    "platforms": "arm debian",
    "prebuilt": "polars",
    "release": "releases thorough",
    "tidy": "run",
}

# What the tests of a part, or of a file or a folder, need beside the kernel.
NEEDS = {
    "browser": ("browser",),
    "lectures": ("poppler",),
    "polars": ("polars",),
    "proxies": ("proxies",),
    "publishing": ("browser",),
    "release": ("polars", "memcached"),
    "slurm": ("slurm",),
    "spin": ("spin",),
    "stores": ("memcached",),
    "thorough": ("polars",),
    "valgrind": ("valgrind",),
    "test_book": ("web",),
    "test_book_touch": ("web",),
    "test_secrets": ("web", "poppler"),
    "test_stored": ("web",),
    "12b-real-systems": ("polars",),
}

# What stands before the command of each test of a part or a file.
PREFIXES = {
    "arm": "arm_rust; ",
    "debian": "debian_rust; ",
    "evcxr": "stock_evcxr; ",
    "hub": "with_own_mounts ",
    "macos": "macos_rust; ",
    "quarto": "with_quarto; ",
    "stores": "with_stores ",
    "test_book_touch": "web_rust; ",
    "test_secrets": "web_rust; ",
    "test_stored": "web_rust; ",
}
ALONE = {"arm", "debian", "hub", "proxies", "slurm", "stores", "test_polars_build", "test_wheel"}


def jobs(tests_of_wheels: str | None) -> list[Job]:
    always = [replace(job, is_always_run=True) for job in ALWAYS]
    files = [file for folder in ("ci", "clients") for file in sorted(ROOT.glob(f"tests/{folder}/**/test_*.py"))]
    python = [job for file in files for job in python_jobs(file.relative_to(ROOT))]
    return [*PREPARATIONS, *always, *COMMANDS, *rust_jobs(), *python, *wheel_jobs(tests_of_wheels)]


def test_job(subject: str, part: str, command: str, *groups: str) -> Job:
    """The job with all that the tables say about a program or a file, its part and its other groups."""
    keys = (subject, part, *groups)
    needs = KERNEL + tuple(need for key in keys for need in NEEDS.get(key, ()))
    command = "".join(PREFIXES.get(key, "") for key in keys) + command
    name = subject if part in ("run", subject) else f"{subject} for {part}"
    # The build of polars alone would take a tenth of the time that .ci/run has.
    if part == "run" and "polars" in needs:
        part = "polars"
    return Job(name, part, command, needs, READS.get(subject, ALL_FILES), is_alone=not ALONE.isdisjoint(keys))


def rust_jobs() -> Iterator[Job]:
    for part, programs in PROGRAMS.items():
        for program in programs:
            job = test_job(program, part, f"marked audit --test {program}; {TEST} --test {program}")
            yield replace(job, name=program, cores=CORES)
    for program, parts in IGNORED.items():
        target = f"--lib --package {program.replace('_', '-')}" if "_" in program else f"--test {program}"
        if program == "pillars":
            target = "--bin pillars"
        for part in parts.split():
            job = test_job(program, part, f"marked {part} {target}")
            yield from divided(replace(job, name=f"slow {job.name}", cores=CORES), program)


def divided(job: Job, program: str) -> Iterator[Job]:
    """The longest job becomes several that can pass separately, one for each chapter's mistakes."""
    if program == "notebooks" and job.part == "mistakes":
        for chapter in (it for it in CHAPTERS if (ROOT / f"tests/notebooks/mistakes/{it}.txt").exists()):
            command, reads = f"CHAPTER={chapter} {job.command}", chapter_reads("mistakes", "mistakes", chapter)
            yield replace(job, name=f"mistakes {chapter}", command=command, reads=reads)
    elif job.part == "thorough" and program == "release":
        yield replace(job, reads=ALL_FILES)
    else:
        yield job


def is_elective(chapter: str) -> bool:
    return "**Elective:**" in (ROOT / f"notebooks/{chapter}.ipynb").read_text("utf-8")


def python_jobs(file: Path) -> Iterator[Job]:
    """One for each part that the file has a marker of. In the folder `chapters`, one for each chapter too."""
    markers = re.findall(r"pytest\.mark\.(\w+)", (ROOT / file).read_text("utf-8"))
    parts = [part for part in PARTS if part in markers]
    if not parts and "cargo" not in markers:
        sys.exit(f"no job runs {file}: mark its tests with a part, such as `pytestmark = pytest.mark.run`")

    own = own_files(ROOT / file)
    for part in parts:
        command = f"pytest {file} -m {part}"
        if file.parent.name != "chapters":
            job = test_job(file.stem, part, command, file.parent.name)
            yield replace(job, reads=(*job.reads, *own))
            continue
        for chapter in CHAPTERS:
            job = test_job(file.stem, part, f"{command} --chapter={shlex.quote(chapter)}", chapter)
            # The electives would take .ci/run too close to its limit of an hour.
            if job.part == "run" and is_elective(chapter):
                job = replace(job, part="electives")
            yield replace(job, name=f"{job.name} {chapter}", reads=(*chapter_reads(file.stem, part, chapter), *own))


def wheel_jobs(words: str | None) -> Iterator[Job]:
    """One for each file, or one for the tests that the words select."""
    selections = {file.stem: str(file.relative_to(ROOT)) for file in sorted(ROOT.glob("tests/release/test_*.py"))}
    if words:
        selections = {f"tests with {words}": f"tests/release -k {shlex.quote(words)}"}
    for name, tests in selections.items():
        command = f"web_rust; target/release-tools/bin/python -m pytest {tests}"
        yield Job(f"{name} for wheels", "wheels", command, ("wheels", "browser"), cores=CORES)
