"""The modules of WebAssembly that play a notebook's boards. A module's name is a hash of all that it was made from, so
an edited notebook never finds an old one. `python3 -m book.boards DIR` makes those of the chapters, for the wheels."""

import functools
import gzip
import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from pillars_kernel.lectures.program import program

from book import IS_CHECKOUT, ROOT, BookError
from book.contents import published
from book.public import PublicFiles, loaded_files

TARGET = "wasm32-unknown-unknown"
SHIPPED = ROOT / "book/modules"


@dataclass(frozen=True)
class Module:
    file: Path
    versions: dict[str, list[Any]]  # by the id of a board's cell; see src/cli/commands/export/boards.rs


class NoModule(Exception):
    """Why the boards of a notebook cannot play, in a clause for its readers."""


def module_of(notebook: Path, public: PublicFiles) -> Module | None:
    """The module of a notebook, if it has boards. It is compiled, from public files only, unless shipped or cached."""
    cells = public.pages[notebook].cells
    playing = [at for at, it in enumerate(cells) if it.metadata.pillars.get("plays")]
    if not playing:
        return None
    boards, above = [cells[at].id for at in playing], cells[: playing[-1] + 1]
    code = [(it.id, it.source) for it in above if it.cell_type == "code"]
    edits = [it.metadata.pillars.get("edits") for it in cells]
    files = loaded_files(above, notebook.parent)
    # An absolute path would lead to the original.
    names = [name for it in above for name in it.metadata.pillars.get("loads", [])]
    if not all(map(public.has, files)) or any(map(os.path.isabs, names)):
        raise NoModule("its code loads a file that is not published")
    loaded = [public.version_of(file).read_bytes().hex() for file in files]
    made_from = json.dumps([hash_of_library(), code, loaded, boards, [*filter(None, edits)]], sort_keys=True)
    name = f"{hashlib.sha256(made_from.encode()).hexdigest()[:20]}.bin"
    file = SHIPPED / name if (SHIPPED / name).is_file() else cache() / name
    if not file.is_file():
        compile_boards(notebook, boards, file, public)
    return Module(file, json.loads(file.with_suffix(".json").read_text("utf-8")))


@functools.cache
def hash_of_library() -> str:
    folders = [ROOT / folder for folder in ("src/library", "src/shared/ipc", "src/cli/commands/export")]
    files = [file for it in folders for file in sorted(it.rglob("*")) if file.suffix in (".rs", ".js", ".css")]
    return hashlib.sha256(b"".join(file.read_bytes() for file in [*files, ROOT / "Cargo.lock"])).hexdigest()


def cache() -> Path:
    if IS_CHECKOUT:
        return ROOT / "target/book-tools/web"
    usual = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "pillars")
    return Path(os.environ.get("PILLARS_HOME") or usual, "web")


@functools.cache
def pinned_rust() -> dict[str, str]:
    """The variable that makes rustup choose the kernel's Rust, if that is installed with the target for WebAssembly."""
    try:
        version = re.findall(r'channel = "(.*)"', (ROOT / "rust-toolchain.toml").read_text("utf-8"))[0]
        command = ["rustup", "target", "list", "--installed", f"--toolchain={version}"]
        env = os.environ | {"RUSTUP_AUTO_INSTALL": "0"}
        installed = subprocess.run(command, env=env, capture_output=True, text=True, check=False).stdout
    except FileNotFoundError:
        return {}
    return {"RUSTUP_TOOLCHAIN": version} if TARGET in installed.split() else {}


def rust(*command: str | Path, given: str | None = None) -> subprocess.CompletedProcess[str]:
    """Runs cargo or rustc, from the folder PILLARS_WEB_RUST if that is set."""
    cache().mkdir(parents=True, exist_ok=True)
    path = os.pathsep.join(filter(None, [os.environ.get("PILLARS_WEB_RUST"), os.environ.get("PATH")]))
    # Only the kernel depends on the version of Rust. The library also compiles with conda-forge's, which is older.
    env = os.environ | {"PATH": path, "PILLARS_ANY_RUST": "1"} | pinned_rust()
    return subprocess.run(command, cwd=cache(), env=env, input=given, capture_output=True, text=True, check=False)


@functools.cache
def has_toolchain() -> bool:
    try:
        folder = rust("rustc", "--print=target-libdir", f"--target={TARGET}").stdout.strip()
        return bool(folder) and any(Path(folder).glob("libstd-*")) and rust("cargo", "--version").returncode == 0
    except FileNotFoundError:
        return False


@functools.cache
def library() -> list[str]:
    """Compiles the library, and returns the options with which rustc finds it."""
    print("Compiling the library to WebAssembly, which takes a few minutes the first time", flush=True)
    options = ["--locked", "--package=pillars-course", "--profile=web", f"--target={TARGET}", f"--target-dir={cache()}"]
    options += ["--ignore-rust-version", "--message-format=json-render-diagnostics"]
    built = rust("cargo", "build", f"--manifest-path={ROOT / 'Cargo.toml'}", *options)
    if built.returncode != 0:
        print(built.stderr, file=sys.stderr)
        raise BookError("cargo could not compile the library to WebAssembly: fix the error above")

    messages = [json.loads(line) for line in built.stdout.splitlines() if line.startswith("{")]
    files = [Path(file) for message in messages for file in message.get("filenames", [])]
    own = next(file for file in files if re.fullmatch(r"libpillars(-\w+)?\.rlib", file.name))
    return [f"--extern=pillars={own}", *sorted({f"-Ldependency={file.parent}" for file in files})]


def program_of(notebook: Path, boards: list[str], public: PublicFiles) -> Any:
    command = [program(), "export", str(public.version_of(notebook)), f"--boards={','.join(boards)}"]
    exported = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    if exported.returncode != 0:
        print(f"{notebook}: WARNING: {exported.stderr.strip().replace(str(public.folder), '')}", file=sys.stderr)
        raise NoModule("its code needs a kernel")
    return json.loads(exported.stdout)


def compile_boards(notebook: Path, boards: list[str], file: Path, public: PublicFiles) -> None:
    if not has_toolchain():
        raise NoModule("this book was built without Rust for WebAssembly")
    exported, dependencies = program_of(notebook, boards, public), library()
    with tempfile.TemporaryDirectory(dir=cache()) as work:
        module = Path(work, "boards.wasm")
        options = [
            "--edition=2024",
            "--crate-type=cdylib",
            "--crate-name=boards",
            f"--target={TARGET}",
            "-o",
            str(module),
        ]
        options += ["-Copt-level=s", "-Coverflow-checks", "-Cpanic=abort", "-Cstrip=symbols"]
        # Rust's stack in WebAssembly has 1 MB, and that of a cell 8.
        options += ["-Clink-arg=-zstack-size=8388608", *dependencies]
        compiled = rust("rustc", *options, "-", given=exported["source"])
        if compiled.returncode != 0:
            first = compiled.stderr.partition("\n")[0]
            print(f"{notebook}: WARNING: its boards do not compile to WebAssembly: {first}", file=sys.stderr)
            raise NoModule("its code needs a kernel")
        file.with_suffix(".json").write_text(json.dumps(exported["boards"]), "utf-8")
        # A plain web server compresses nothing by itself.
        module.write_bytes(gzip.compress(module.read_bytes(), mtime=0))
        module.replace(file)


def main(folder: Path) -> None:
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    with tempfile.TemporaryDirectory() as work:
        paths, _ = published([ROOT / "notebooks", ROOT / "notebooks/short"])
        public = PublicFiles.write([*paths.values()], Path(work))
        for module in filter(None, (module_of(notebook, public) for notebook in paths.values())):
            for file in (module.file, module.file.with_suffix(".json")):
                shutil.copy(file, folder)


if __name__ == "__main__":
    try:
        main(Path(sys.argv[1]).absolute())
    except (BookError, NoModule) as error:
        sys.exit(f"the boards were not compiled: {error}")
