"""Loads a page or prints it to PDF, with Chromium or Chrome."""

import os
import shutil
import subprocess
import tempfile
from pathlib import Path

BROWSERS = (
    "chromium",
    "chromium-browser",
    "google-chrome",
    "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
)
PATIENCE = 300
OPTIONS = [
    "--headless",
    "--disable-gpu",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--virtual-time-budget=20000",
    "--no-pdf-header-footer",
    "--generate-pdf-document-outline",
]


class BrowserError(Exception):
    """No browser has done the work. The message has the cause and the remedy."""


def browsers() -> list[str]:
    named = os.environ.get("PILLARS_BROWSER")
    return list(filter(None, map(shutil.which, [named] if named else BROWSERS)))


def printed(page: bytes, files: dict[str, bytes], fragment: str = "") -> bytes:
    """The page as a tagged PDF, with these files beside it."""
    return visited(page, files, fragment, prints=True)


def loaded(page: bytes, files: dict[str, bytes]) -> str:
    """The page after its scripts have run."""
    return visited(page, files, "", prints=False).decode()


def visited(page: bytes, files: dict[str, bytes], fragment: str, prints: bool) -> bytes:
    """On some machines the first browser cannot start, for want of a sandbox, and a later one can."""
    failures = []
    for program in browsers():
        try:
            return visit(program, page, files, fragment, prints)
        except (BrowserError, OSError, subprocess.TimeoutExpired) as error:
            cause = f"no result after {PATIENCE} s" if isinstance(error, subprocess.TimeoutExpired) else error
            failures.append(f"{program} has failed ({cause})")
    if not failures:
        raise BrowserError("this needs Chromium or Chrome: install one, or name it in PILLARS_BROWSER")
    raise BrowserError(f"{', and '.join(failures)}: name another browser in PILLARS_BROWSER")


def visit(program: str, page: bytes, files: dict[str, bytes], fragment: str, prints: bool) -> bytes:
    # Ubuntu's Chromium has a /tmp of its own, and cannot read hidden folders.
    home = Path.home() if os.access(Path.home(), os.W_OK) else None
    with tempfile.TemporaryDirectory(prefix="pillars-print-", dir=home, ignore_cleanup_errors=True) as folder:
        for file, content in {**files, "page.html": page}.items():
            Path(folder, file).write_bytes(content)
        result = Path(folder, "page.pdf")
        command = [program, *OPTIONS, f"--user-data-dir={folder}/user"]
        command.append(f"--print-to-pdf={result}" if prints else "--dump-dom")
        if hasattr(os, "geteuid") and os.geteuid() == 0:
            command.append("--no-sandbox")  # root's browser does not start without
        command.append(f"{Path(folder, 'page.html').as_uri()}#{fragment}")
        ran = subprocess.run(command, capture_output=True, timeout=PATIENCE, check=False)
        if result.is_file():
            return result.read_bytes()
        if ran.stdout and not prints:
            return ran.stdout

    # A browser that aborts prints its stack after the cause.
    lines = ran.stderr.decode(errors="replace").strip().splitlines() or [f"status {ran.returncode}"]
    raise BrowserError(next((it for it in lines if "FATAL" in it), lines[-1])[:300])
