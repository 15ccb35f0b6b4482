"""The licences of the crates that are compiled into the program and its libraries, as one text."""

import collections
import json
import pathlib
import re
import subprocess

# The program, and the libraries for cells.
PACKAGES = ["pillars-cli", "pillars-course", "pillars-parquet", "pillars-polars"]

# As crates name the files; some end with the licence, as `LICENSE.MIT`.
NAMES = re.compile(r"(un)?licen[cs]e|copying|copyright|notice", re.IGNORECASE)
CODE = (".c", ".h", ".json", ".py", ".rs", ".toml")


def of_crates(root: pathlib.Path) -> str:
    """The list of crates, then each text once, with the crates that have it."""
    metadata = json.loads(cargo(root, "metadata", "--format-version", "1"))
    packages = {(package["name"], package["version"]): package for package in metadata["packages"]}
    packed = [word for name in PACKAGES for word in ("--package", name)]
    tree = cargo(root, "tree", "--edges", "normal", "--prefix", "none", "--format", "{p}", *packed)
    # Such as `base64 v0.22.1`.
    found = {tuple(line.split()[:2]) for line in tree.splitlines() if line}
    lines = []
    crates = collections.defaultdict(list)
    for name, version in sorted((name, version.removeprefix("v")) for name, version in found):
        package = packages[name, version]
        if package["source"] is None:
            continue  # Pillars itself
        own = texts(pathlib.Path(package["manifest_path"]).parent)
        for text in own:
            crates[text].append(f"{name} {version}")
        source = package["repository"] or f"https://crates.io/crates/{name}"
        authors = "" if own else f"; by {', '.join(package['authors']) or 'its authors'}, without a text of its own"
        lines.append(f"{name} {version}: {package['license'] or 'see its text'}, {source}{authors}")
    parts = ["The program and the libraries for cells contain these crates.\n\n" + "\n".join(lines)]
    parts += [f"{', '.join(dict.fromkeys(names))}\n\n{text}" for text, names in crates.items()]
    return f"\n\n{'=' * 80}\n".join(parts) + "\n"


def texts(folder: pathlib.Path) -> list[str]:
    """Also those of sources in other languages that a crate brings along."""
    files = [path for path in sorted(folder.rglob("*")) if NAMES.match(path.name) and path.suffix not in CODE]
    return [path.read_text(errors="replace").strip() for path in files if path.is_file()]


def cargo(root: pathlib.Path, *words: str) -> str:
    return subprocess.run(["cargo", *words, "--locked"], cwd=root, check=True, stdout=subprocess.PIPE, text=True).stdout
