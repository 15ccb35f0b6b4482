"""Copies rustdoc's pages into the site, and mends their links. Text that rustdoc takes from another crate, such as the
standard library, keeps relative links to that crate's own site."""

import functools
import html
import os
import re
import shutil
from pathlib import Path
from urllib.parse import unquote, urlsplit

RELATIVE = re.compile(r' (href|src)="(?![a-z]+:)([^"]+)"')
OF_RUST = re.compile(r"(?:\.\./)+((?:std|book|reference|nomicon|error_codes|rust-by-example)/.*)")


def copy(documented: Path, folder: Path) -> None:
    shutil.copytree(documented, folder, ignore=shutil.ignore_patterns(".lock"))
    for page in folder.rglob("*.html"):
        text = RELATIVE.sub(functools.partial(mended, *os.path.split(page)), page.read_text("utf-8"))
        page.write_text(text, "utf-8")


def mended(folder: str, name: str, attribute: re.Match[str]) -> str:
    """The attribute, with an address on Rust's site if it belongs there, or nothing if it leads nowhere."""
    if leads_somewhere(folder, name + attribute[2] if attribute[2].startswith("#") else attribute[2]):
        return attribute[0]
    of_rust = OF_RUST.fullmatch(attribute[2])
    return f' href="https://doc.rust-lang.org/stable/{of_rust[1]}"' if of_rust else ""


@functools.cache
def leads_somewhere(folder: str, link: str) -> bool:
    address = urlsplit(html.unescape(link))
    file = os.path.normpath(os.path.join(folder, unquote(address.path)))
    # The anchors of source files are line numbers, which a script resolves.
    has_anchor = address.fragment and not file.endswith(".rs.html")
    return os.path.isfile(file) and (not has_anchor or unquote(address.fragment) in anchors(file))


@functools.cache
def anchors(file: str) -> set[str]:
    return {unquote(html.unescape(it)) for it in re.findall(r' id="([^"]*)"', Path(file).read_text("utf-8"))}
