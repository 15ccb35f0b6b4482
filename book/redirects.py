"""Keeps the addresses that earlier releases gave to copies of chapters, such as `05-quorums-2.html`."""

import shutil
from pathlib import Path

from book.contents import Page

# Only a script can keep the fragment, which names a heading or a slide.
REDIRECT = """<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="robots" content="noindex">
<title>This page has moved</title>
<script>location.replace("{address}" + location.search + location.hash);</script>
<noscript><meta http-equiv="refresh" content="0; url={address}"></noscript>
<p>This page has moved to <a href="{address}">{address}</a>.</p>
</html>
"""


def write(page: Page, site: Path) -> None:
    if not page.former_name:
        return
    for ending in (".html", ".slides.html"):
        # A page's name has only letters, digits and hyphens, so it needs no escaping.
        if (file := site / f"{page.name}{ending}").is_file():
            (site / f"{page.former_name}{ending}").write_text(REDIRECT.format(address=file.name), "utf-8")

    # A static site cannot redirect a download.
    for ending in (".ipynb", ".zip"):
        if (file := site / f"{page.name}{ending}").is_file():
            shutil.copyfile(file, site / f"{page.former_name}{ending}")
    if (linked := site / "files" / page.name).is_dir():
        shutil.copytree(linked, site / "files" / page.former_name, dirs_exist_ok=True)
