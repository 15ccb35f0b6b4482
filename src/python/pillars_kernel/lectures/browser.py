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


def browser() -> str | None:
    named = os.environ.get("PILLARS_BROWSER")
    return next(filter(None, map(shutil.which, [named] if named else BROWSERS)), None)


def printed(page: bytes, files: dict[str, bytes], fragment: str = "") -> bytes | None:
    """The page as a tagged PDF, with these files beside it; none if there is no browser, or if it fails."""
    return visited(page, files, fragment, prints=True)


def loaded(page: bytes, files: dict[str, bytes]) -> str:
    """The page after its scripts have run; empty if there is no browser, or if it fails."""
    return (visited(page, files, "", prints=False) or b"").decode()


def visited(page: bytes, files: dict[str, bytes], fragment: str, prints: bool) -> bytes | None:
    if not (program := browser()):
        return None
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
        try:
            ran = subprocess.run(command, capture_output=True, timeout=300, check=False)
        except subprocess.TimeoutExpired:
            return None
        if not prints:
            return ran.stdout
        return result.read_bytes() if result.is_file() else None
