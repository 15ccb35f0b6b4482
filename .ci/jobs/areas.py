"""The areas of the repository. A job names those that it reads, and runs again only after a change to one of them."""

import functools
from fnmatch import fnmatchcase

# A file belongs to the first area with a pattern for it. In a pattern, `*` also matches slashes.
AREAS: dict[str, tuple[str, ...]] = {
    "players": ("src/library/*.js", "src/library/*.css", "src/labextension/*", ".ci/javascript/*"),
    "models": tuple(f"src/library/{it}/*" for it in ("core", "history", "models", "protocol", "stores")),
    "library": ("src/library/*",),
    "kernel": ("src/kernel/*", "src/shared/*", "kernel-spec/*"),
    "chapters": (
        "notebooks/[0-9]*",
        "notebooks/README.md",
        "notebooks/broken/*",
        "notebooks/slides/*",
        "notebooks/shared/*",
        "notebooks/short/*",
        "notebooks/data/*",
        "src/cli/setup/chapters.sha256",
    ),
    # The list of the book's packages is compiled into the program.
    "program": ("src/cli/*", "src/lecture/*", "book/requirements.txt"),
    "publishing": ("src/python/*", "wheel/*", "book/*", "notebooks/lectures/*", "pyproject.toml", "LICENSE"),
    "grading": ("notebooks/exercises/*",),
    "project": ("notebooks/store/*", "notebooks/labs/*", "tests/labs/*"),
    "guides": ("docs/*", "README.md", "ARCHITECTURE.md", "CHANGELOG.md", "tests/README.md"),
    "tooling": (".github/*", ".gitlab-ci.yml", ".devcontainer/*", "Dockerfile", ".dockerignore", "benches/*", "fuzz/*"),
    # No job names this whole area, but only its own files. The helpers that many tests share belong to no area.
    "tests": (
        "tests/ci/*",
        "tests/cli.rs",
        "tests/clients/browser/*",
        "tests/clients/chapters/*",
        "tests/clients/grading/*",
        "tests/clients/kernel/*",
        "tests/clients/publishing/*",
        "tests/clients/systems/*",
        "tests/daily.rs",
        "tests/kernel/*",
        "tests/lecture/*",
        "tests/library/*",
        "tests/models/*",
        "tests/notebooks/*",
        "tests/platforms/*",
        "tests/release/*",
        "tests/tidy/*",
    ),
}


def matches(name: str, patterns: tuple[str, ...]) -> bool:
    return any(fnmatchcase(name, pattern) for pattern in patterns)


@functools.cache
def area_of(file: str) -> str | None:
    return next((area for area, patterns in AREAS.items() if matches(file, patterns)), None)


def is_input(file: str, reads: tuple[str, ...]) -> bool:
    """`reads` has names of areas, and patterns for further files. A file outside all areas is an input of every job."""
    area = area_of(file)
    return area is None or area in reads or matches(file, reads)
