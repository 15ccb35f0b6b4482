"""Builds the wheel: gathers what is installed beside the program, and leaves the rest to maturin."""
import json
import os
import pathlib
import shutil

import javascript
import maturin
from maturin import *  # noqa: F403 (the hooks that stay as they are)

ROOT = pathlib.Path(__file__).parents[1]
DATA = ROOT / "target/wheel"
TEMPLATES = DATA / "data/share/jupyter/nbconvert/templates"

# What the library for cells is built from, and the chapters. Not the exercises: they have their solutions with them.
SOURCES = ["src", "notebooks", "Cargo.toml", "Cargo.lock", "rust-toolchain.toml", "LICENSE"]
# The book, with its guides.
SOURCES += ["book", "docs", "README.md", "ARCHITECTURE.md", "CHANGELOG.md"]


def gather(sources=SOURCES):
    shutil.rmtree(DATA, ignore_errors=True)
    source = DATA / "data/share/pillars/source"
    source.mkdir(parents=True)
    for name in sources:
        if (ROOT / name).is_dir():
            shutil.copytree(ROOT / name, source / name, ignore=shutil.ignore_patterns(".*", "*~", "target", "__pycache__", "node_modules", "exercises"))
        else:
            shutil.copy(ROOT / name, source)
    # complete.py compiles them. Their names are hashes, so a stale one is never used.
    if sources and (ROOT / "target/shipped-boards").is_dir():
        shutil.copytree(ROOT / "target/shipped-boards", source / "book/modules")
    shutil.copytree(ROOT / "src/python/templates", TEMPLATES)
    extension = DATA / "data/share/jupyter/labextensions/pillars-notebook"
    shutil.copytree(ROOT / "src/labextension", extension)
    # JupyterLab reads the version of a schema here.
    shutil.copy(extension / "package.json", extension / "schemas/pillars-notebook/package.json.orig")
    kernel = DATA / "data/share/jupyter/kernels/pillars"
    shutil.copytree(ROOT / "kernel-spec", kernel)
    spec = json.loads((kernel / "kernel.json").read_text())
    # From share/jupyter/kernels/pillars: the kernel starts in environments that are not activated, too.
    spec["argv"][0] = "{resource_dir}/../../../../bin/pillars"
    (kernel / "kernel.json").write_text(json.dumps(spec, indent=2) + "\n")


def after_gathering(hook, sources, with_javascript=False):
    """Maturin refuses to run any hook without the folder DATA."""

    def gathered(*arguments, **options):
        gather(sources)
        if with_javascript:
            javascript.fetch(ROOT / "notebooks/lectures", TEMPLATES / "pillars-page/node_modules")
        return hook(*arguments, **options)

    return gathered


prepare_metadata_for_build_wheel = after_gathering(maturin.prepare_metadata_for_build_wheel, SOURCES)
build_wheel = after_gathering(maturin.build_wheel, SOURCES, with_javascript=True)
# Without a copy of the sources, the program uses those of the checkout in which it was compiled.
prepare_metadata_for_build_editable = after_gathering(maturin.prepare_metadata_for_build_editable, [])
build_editable = after_gathering(maturin.build_editable, [], with_javascript=True)
build_sdist = after_gathering(maturin.build_sdist, [])
