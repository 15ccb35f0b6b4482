"""Builds the wheel: gathers what is installed beside the program, and leaves the rest to maturin."""
import json
import os
import pathlib
import shutil

import maturin
from maturin import *  # noqa: F403 (the hooks that stay as they are)

ROOT = pathlib.Path(__file__).parents[1]
DATA = ROOT / "target/wheel"

# What the library for cells is built from, and the chapters. Not the exercises: they have their solutions with them.
SOURCES = ["src", "notebooks", "Cargo.toml", "Cargo.lock", "rust-toolchain.toml", "LICENSE"]


def gather(sources=SOURCES):
    shutil.rmtree(DATA, ignore_errors=True)
    source = DATA / "data/share/pillars/source"
    source.mkdir(parents=True)
    for name in sources:
        if (ROOT / name).is_dir():
            shutil.copytree(ROOT / name, source / name, ignore=shutil.ignore_patterns(".*", "*~", "target", "__pycache__", "node_modules", "exercises"))
        else:
            shutil.copy(ROOT / name, source)
    kernel = DATA / "data/share/jupyter/kernels/pillars"
    shutil.copytree(ROOT / "kernel-spec", kernel)
    spec = json.loads((kernel / "kernel.json").read_text())
    # From share/jupyter/kernels/pillars: the kernel starts in environments that are not activated, too.
    spec["argv"][0] = "{resource_dir}/../../../../bin/pillars"
    (kernel / "kernel.json").write_text(json.dumps(spec, indent=2) + "\n")


def after_gathering(hook, sources):
    """Maturin refuses to run any hook without the folder DATA."""

    def gathered(*arguments, **options):
        gather(sources)
        return hook(*arguments, **options)

    return gathered


prepare_metadata_for_build_wheel = after_gathering(maturin.prepare_metadata_for_build_wheel, SOURCES)
build_wheel = after_gathering(maturin.build_wheel, SOURCES)
# Without a copy of the sources, the program uses those of the checkout in which it was compiled.
prepare_metadata_for_build_editable = after_gathering(maturin.prepare_metadata_for_build_editable, [])
build_editable = after_gathering(maturin.build_editable, [])
build_sdist = after_gathering(maturin.build_sdist, [])
