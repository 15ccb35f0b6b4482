"""What each test reads: names of the areas in areas.py, and patterns for single files of other areas."""

import re
from pathlib import Path

from areas import AREAS
from job import ROOT

Reads = tuple[str, ...]

ALL_FILES: Reads = ("*",)
PRODUCT: Reads = tuple(area for area in AREAS if area not in ("tests", "tooling"))

# Every test that runs a cell reads these. Those that look at a cell's HTML also read the players.
CELLS: Reads = ("kernel", "models", "library", "program")
OUTPUTS: Reads = (*CELLS, "players")

SHARED: Reads = ("notebooks/shared/*", "notebooks/data/*")

GRADING: Reads = (*OUTPUTS, "grading", "project", "publishing", *SHARED)
LECTURES: Reads = (*OUTPUTS, "publishing", "chapters", "project", "docs/chapters.md")
KERNEL_TESTS: Reads = (*CELLS, "tests/kernel/*")
MODEL_TESTS: Reads = ("models", "tests/models/*", "notebooks/data/*")

# By the name of a Rust program or of a Python file. One that is missing here reads all files.
READS: dict[str, Reads] = {
    # Rust
    **dict.fromkeys(["control", "intelligence", "state", "stores", "truth", "work"], MODEL_TESTS),
    **dict.fromkeys(["edited", "generated", "judge", "outlines", "prebuilt", "sessions"], KERNEL_TESTS),
    "daily": (*OUTPUTS, "tests/daily.rs", "notebooks/00-*", "notebooks/slides/00-*"),
    "differential": (*KERNEL_TESTS, "docs/reference.md"),
    "labs": (*OUTPUTS, "project"),
    "library": (*OUTPUTS, "tests/library/*", "tests/models/*"),
    "models": (*MODEL_TESTS, "library", "notebooks/08d-*"),
    "notebooks": (*OUTPUTS, "project", "grading", "chapters", "tests/notebooks/*"),
    "pillars_engine": (*OUTPUTS, "tests/platforms/*", "notebooks/05-*", *SHARED),
    "platforms": (*OUTPUTS, "tests/platforms/*", "tests/clients/kernel/*", "notebooks/0[156]-*", *SHARED),
    "release": (*OUTPUTS, "publishing", "tests/release/*", "notebooks/00-*", "CHANGELOG.md"),
    # tests/ci
    "test_jobs": ("tests", ".github/*", "notebooks/[0-9]*", "notebooks/shared/*"),
    # tests/clients/browser
    **dict.fromkeys(
        ["test_browser", "test_notebook", "test_queue_picture", "test_run_picture"],
        (*OUTPUTS, "notebooks/01b-*", *SHARED, "publishing"),
    ),
    "test_live": (*OUTPUTS, "notebooks/0[156]*", *SHARED, "publishing"),
    **dict.fromkeys(
        ["test_access", "test_progress", "test_start_page"], (*OUTPUTS, "chapters", "project", "publishing")
    ),
    "test_invitations": (*OUTPUTS, "notebooks/[0-9]*", *SHARED, "src/cli/setup/chapters.sha256"),
    **dict.fromkeys(["test_invitation_results", "test_reopened"], (*OUTPUTS, "publishing")),
    "test_predictions": ("players", "notebooks/[0-9]*"),
    "test_vscode_page": OUTPUTS,
    "test_openings": (*OUTPUTS, "publishing", "notebooks/0[01567]*", *SHARED),
    # tests/clients/grading
    **dict.fromkeys(
        [f"test_homework{it}" for it in ("", "_class", "_fairness", "_files", "_lists", "_round", "_upload")], GRADING
    ),
    **dict.fromkeys(["test_labs", "test_nbgrader", "test_project"], (*GRADING, "docs/coursework.md")),
    **dict.fromkeys(["test_homework_outbox", "test_isolation"], GRADING),
    "test_homework_feedback": (*GRADING, "tests/release/stored/*"),
    "test_configuration": (*GRADING, "notebooks/01-*", "tests/release/stored/*"),
    "test_earlier_course": (*GRADING, "tests/release/stored/*"),
    # tests/clients/kernel
    **dict.fromkeys(
        ["test_comms", "test_completion", "test_display", "test_frames", "test_interrupted_memory", "test_plotters"],
        OUTPUTS,
    ),
    **dict.fromkeys(
        ["test_polars_build", "test_servers", "test_services", "test_session", "test_underlines", "test_widgets"],
        OUTPUTS,
    ),
    **dict.fromkeys(["test_builds", "test_edits", "test_faults", "test_soak"], (*OUTPUTS, *SHARED)),
    **dict.fromkeys(["test_boards", "test_settings"], (*OUTPUTS, "notebooks/[0-9]*", *SHARED)),
    **dict.fromkeys(["test_front_ends", "test_played"], OUTPUTS),
    **dict.fromkeys(["test_crate_effects", "test_sockets"], OUTPUTS),
    "test_saved_moves": OUTPUTS,
    "test_judges": (*OUTPUTS, "notebooks/0[567]*", *SHARED, "tests/notebooks/solutions/*"),
    "test_doubts": (*OUTPUTS, "docs/experiments.md"),
    "test_provenance": OUTPUTS,
    "test_experiments": (*OUTPUTS, "docs/experiments.md"),
    "test_first_start": (*OUTPUTS, "notebooks/0[01]-*", *SHARED),
    "test_guide": (*OUTPUTS, "README.md", "docs/library.md", "docs/students.md", *SHARED),
    "test_nbconvert": (*OUTPUTS, "notebooks/01-*", "notebooks/slides/01-*", "publishing"),
    "test_parameters": (*OUTPUTS, "publishing"),
    "test_polars": (*OUTPUTS, "docs/reference.md", *SHARED),
    # tests/clients/publishing
    **dict.fromkeys(["test_deck_sizes", "test_handout", "test_slides"], LECTURES),
    "test_first_page": ("publishing",),
    "test_quarto": (*OUTPUTS, "docs/lectures.md"),
    "test_text_lectures": OUTPUTS,
    **dict.fromkeys(["test_book", "test_book_touch", "test_lecturer", "test_tools", "test_wheel"], PRODUCT),
    **dict.fromkeys(["test_course_site", "test_secrets"], PRODUCT),
    "test_earlier_copies": (*LECTURES, *SHARED, "tests/release/stored/*"),
    "test_short_lectures": (*OUTPUTS, "publishing", "notebooks/short/*", "docs/lectures.md", *SHARED),
    "test_update": (*LECTURES, *SHARED),
    "test_stored": (*OUTPUTS, "publishing", "chapters", "guides", "tests/release/stored/*"),
    # tests/clients/systems
    "test_chapter_data": ("notebooks/data/*",),
    "test_hub": (*OUTPUTS, "docs/hub/*", "notebooks/[0-9]*", *SHARED),
    "test_trust": ("program", "notebooks/[0-9]*", *SHARED),
    "test_proxies": OUTPUTS,
    "test_slurm": (*OUTPUTS, "docs/operators.md", "docs/sweeps/*"),
    "test_stores": (*OUTPUTS, "docs/stores.md", "notebooks/12b-*", *SHARED),
}


def own_files(test: Path) -> Reads:
    """A Python test, the modules of tests that it imports, and the helpers in their folders."""
    modules = {it.stem: it for it in ROOT.glob("tests/clients/*/*.py")} | {
        it.stem: it for it in test.parent.glob("*.py")
    }
    found, unread = {test}, [test]
    while unread:
        names = re.findall(r"^\s*(?:from|import) (\w+)", unread.pop().read_text("utf-8"), re.MULTILINE)
        imported = {modules[it] for it in names if it in modules} - found
        found |= imported
        unread += imported

    helpers = {it for file in found for it in file.parent.iterdir() if it.is_file() and not it.name.startswith("test_")}
    return tuple(sorted(str(it.relative_to(ROOT)) for it in found | helpers))


def chapter_files(chapter: str) -> Reads:
    """A chapter, and the code and the data that it loads."""
    notebook = ROOT / f"notebooks/{chapter}.ipynb"
    found, unread = {notebook}, [notebook]
    has_data = False
    while unread:
        text = unread.pop().read_text("utf-8")
        has_data |= "data/" in text
        # A loaded file may name others by a path from its own folder, so we look only for their names.
        named = {it for it in ROOT.glob("notebooks/shared/*.rs") if it.name in text} - found
        found |= named
        unread += named
    return (*sorted(str(it.relative_to(ROOT)) for it in found), *["notebooks/data/*"] * has_data)


def chapter_reads(subject: str, part: str, chapter: str) -> Reads:
    """For the test of one chapter. `subject` is a file in tests/clients/chapters, or `mistakes`."""
    further = {
        ("test_outputs", "run"): (f"notebooks/slides/{chapter}.md", f"notebooks/broken/{chapter}.json"),
        ("test_outputs", "book"): (f"notebooks/broken/{chapter}.json",),
        ("test_instructions", "exercises"): ("notebooks/broken/*",),
        ("test_solved", "exercises"): (f"tests/notebooks/solutions/{chapter}.txt",),
        ("mistakes", "mistakes"): ("tests/notebooks/*.rs", f"tests/notebooks/mistakes/{chapter}.txt"),
    }
    return (*OUTPUTS, *chapter_files(chapter), *further.get((subject, part), ALL_FILES))
