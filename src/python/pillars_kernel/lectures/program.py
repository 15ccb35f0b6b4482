"""Asks the program `pillars` what may be published. src/cli/commands/rendition.rs describes the requests."""

import functools
import importlib.metadata
import json
import os
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

from jupyter_client.kernelspec import NoSuchKernel, get_kernel_spec

from .mistake import Mistake
from .places import SOURCES


def ask(**request: Any) -> Any:
    given = json.dumps(request, default=os.fspath).encode()
    ran = subprocess.run([program(), "rendition"], input=given, capture_output=True, check=False)
    if ran.returncode != 0:
        raise Mistake(ran.stderr.decode(errors="replace").strip().removeprefix("pillars: "))
    return json.loads(ran.stdout)


@functools.cache
def program() -> str:
    """JupyterLab and nbconvert are often started from an environment that is not on PATH."""
    return os.environ.get("PILLARS_PROGRAM") or next(filter(is_recent, installed()), None) or built()


def installed() -> Iterator[str]:
    with suppress(importlib.metadata.PackageNotFoundError):
        yield from (
            str(file.locate()) for file in importlib.metadata.files("pillars-kernel") or [] if file.name == "pillars"
        )
    with suppress(NoSuchKernel):
        yield get_kernel_spec("pillars").argv[0]
    yield "pillars"


def is_recent(name: str) -> bool:
    """Whether a program exists, and has the command that we call."""
    return (
        bool(shutil.which(name))
        and subprocess.run([name, "rendition", "--help"], capture_output=True, check=False).returncode == 0
    )


def can_build() -> bool:
    return (SOURCES / "Cargo.toml").is_file() and bool(shutil.which("cargo"))


def built() -> str:
    """The program of the sources that have this file. Cargo compiles it if it is missing or out of date."""
    if not can_build():
        raise Mistake("cannot find the program `pillars`: install Pillars, or in a clone install Rust")
    command = ["cargo", "build", "--locked", "--bin=pillars", "--message-format=json-render-diagnostics"]
    ran = subprocess.run(command, cwd=SOURCES, stdout=subprocess.PIPE, text=True, check=False)
    if ran.returncode != 0:
        raise Mistake("cargo could not build the program `pillars`: fix the error above")
    return str(next(filter(None, (json.loads(line).get("executable") for line in ran.stdout.splitlines()))))
