"""What a release takes from the Rust toolchain, and how it is divided into wheels."""

import os
import pathlib
import shutil
import subprocess
import sys
from dataclasses import dataclass
from typing import Self

from parts import Part, files_in

# Below `share/pillars`. Version 0.1 owned the folder `toolchain`, which pip removes after it has installed the parts.
FOLDER = "rust"

# The last number of the wheels' version, after that of Rust. Raise it with any change to their content, because PyPI
# keeps the first file of a version. A file must stay in its wheel until Rust changes: an upgrade could delete it.
REVISION = 1

PAGES = "share/doc/rust/html/std"

# For each wheel its summary and its files.
WHEELS = {
    "pillars-llvm": (
        "LLVM and its linker",
        ["lib/libLLVM*", "lib/rustlib/{host}/bin/rust-lld", "lib/rustlib/{host}/bin/gcc-ld/ld.lld"],
    ),
    "pillars-rustc": ("rustc, cargo and rustfmt", ["bin/rustc", "bin/cargo", "bin/rustfmt", "lib/librustc_driver*"]),
    "pillars-std": (
        "Rust's standard library, and the pages that completion reads",
        ["lib/rustlib/{host}/lib/*.rlib", "lib/rustlib/{host}/lib/*.rmeta", "lib/rustlib/{host}/lib/*.so", "{pages}"],
    ),
}

# Only test harnesses and profiled programs link these crates.
WITHOUT_CRATES = ("libtest-", "libgetopts-", "libprofiler_builtins-")

# Modules that cells hardly use, and that are a third of the pages.
WITHOUT_PAGES = ["arch", "ffi", "intrinsics", "os", "simd", "std_float"]

# The toolchain's own programs and libraries, which work without their symbol tables.
STRIPPED = ("libLLVM.so.", "librustc_driver-", "rust-lld", "cargo", "rustfmt")


@dataclass
class Toolchain:
    sysroot: pathlib.Path
    host: str
    release: str

    @classmethod
    def of(cls, checkout: pathlib.Path) -> Self:
        """The checkout's toolchain. It is checked at once, because the libraries take half an hour to compile."""

        def ask(*words: str) -> list[str]:
            return subprocess.check_output(["rustc", *words], cwd=checkout, text=True).splitlines()

        sysroot, host = ask("--print", "sysroot", "--print", "host-tuple")
        for component, path in [("rust-docs", PAGES), ("rustfmt", "bin/rustfmt")]:
            if not pathlib.Path(sysroot, path).exists():
                sys.exit(f"the toolchain in {sysroot} lacks {path}: run `rustup component add {component}`")
        return cls(pathlib.Path(sysroot), host, ask("--version")[0].split()[1])

    def copy(self, home: pathlib.Path) -> None:
        """Copies the files of all wheels to FOLDER in `home`, and their licences to `licences/rust`."""
        for path in (path for _, patterns in WHEELS.values() for path in self.matching(self.sysroot, patterns)):
            copy = home / FOLDER / path.relative_to(self.sysroot)
            copy.parent.mkdir(parents=True, exist_ok=True)
            if path.is_dir():
                shutil.copytree(path, copy, ignore=shutil.ignore_patterns(*WITHOUT_PAGES))
            elif not path.name.startswith(WITHOUT_CRATES):
                shutil.copy(path, copy)
                if path.name.startswith(STRIPPED):
                    self.strip(copy)
        docs, terms = self.sysroot / "share/doc", home / "licences/rust"
        shutil.copytree(docs / "rust/licenses", terms)
        for name in ["rust/COPYRIGHT.html", "rust/COPYRIGHT-library.html", "cargo/LICENSE-THIRD-PARTY"]:
            shutil.copy(docs / name, terms)

    def parts(self, home: pathlib.Path) -> list[Part]:
        """The wheels for what `copy` has put into `home`."""
        found = []
        for name, (summary, patterns) in WHEELS.items():
            files = [file for path in self.matching(home / FOLDER, patterns) for file in files_in(path)]
            found.append(Part(name, f"{self.release}.{REVISION}", summary, files, files_in(home / "licences/rust")))
        return found

    def matching(self, root: pathlib.Path, patterns: list[str]) -> list[pathlib.Path]:
        return [path for pattern in patterns for path in root.glob(pattern.format(host=self.host, pages=PAGES))]

    def strip(self, file: pathlib.Path) -> None:
        """With the toolchain's own objcopy: GNU's strip damages files that BOLT has rearranged, such as rustc."""
        objcopy = self.sysroot / "lib/rustlib" / self.host / "bin/rust-objcopy"
        env = os.environ | {"LD_LIBRARY_PATH": str(self.sysroot / "lib")}
        subprocess.run([objcopy, "--strip-all", file], env=env, check=True)
