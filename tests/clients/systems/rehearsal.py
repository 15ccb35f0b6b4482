"""A stand-in for the machine on which a job of GitHub or GitLab runs. Its PATH has only the tools that the job's image
is documented to have, and those that the job installs. Tools that need root, a network or many minutes are scripts."""

import os
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

from programs import ROOT, passes

# What Debian's base system and a C compiler bring. Both the runners and the image `rust` have them.
COMMON = """ar as basename bash cat cc chmod cp cut dirname env getconf git grep head ld ln ls mkdir mktemp mv rm sed sh
sort tail touch uname xargs""".split()  # noqa: SIM905

# The programs of the Debian packages that our jobs install.
PACKAGES = {
    "chromium": ["chromium"],
    "debootstrap": ["debootstrap"],
    "fonts-liberation": [],
    "haproxy": ["haproxy"],
    "memcached": ["memcached"],
    "munge": [],
    "nginx": ["nginx"],
    "poppler-utils": ["pdftotext"],
    "python3-venv": ["ensurepip"],
    "slurm-client": ["sbatch"],
    "slurmctld": [],
    "slurmd": [],
    "spin": ["spin"],
    "valgrind": ["valgrind"],
}

APT = """
[ -n "$IS_ROOT" ] || { echo 'apt-get: are you root?' >&2; exit 100; }
for word; do case $word in update | install | --yes) ;; *) cp -R "$MACHINE/packages/$word/." "$MACHINE/bin" || exit ;; esac; done
"""

# Only the toolchain `stable` is installed on a runner, and rustup adds nothing to one that it lacks.
RUSTUP = """
case "$1 $2" in
'toolchain install') [ "$3" = stable ] || touch "$MACHINE/has-pinned-rust" ;;
'target add' | 'component add') [ -e "$MACHINE/has-pinned-rust" ] || { echo 'toolchain is not installed' >&2; exit 1; } ;;
which*) echo "$MACHINE/bin/rustc" ;;
*) exit 1 ;;
esac
"""

# The program is already built. Tests, audits and other programs take too long.
CARGO = """
case $1 in
build | run)
    for profile in debug release; do mkdir -p target/$profile && cp "$MACHINE/pillars" target/$profile; done
    [ "$1" = build ] || { while [ "$1" != -- ]; do shift; done; shift; exec "$MACHINE/pillars" "$@"; } ;;
audit | install | nextest | test) ;;
*) exit 1 ;;
esac
"""

# The libraries are already built too. One chapter, which has a deck, stands for all, as its example does for a course.
PILLARS = """
case $1 in
pinned) echo "$REAL_CLIENTS" && exit ;;
check | run)
    for word; do
        shift
        case $word in notebooks/05-quorums.ipynb | notebooks/00-first.ipynb) ;; notebooks/*) [ -e "$word" ] && continue ;; esac
        set -- "$@" "$word"
    done
esac
[ "$*" != 'install --wait' ] || set -- install --no-polars --prefix "$MACHINE/prefix"
JUPYTER_PATH=$MACHINE/prefix/share/jupyter PILLARS_HOME=$REAL_HOME PILLARS_SOURCE=$REAL_SOURCE PILLARS_QUICK=1 exec "$REAL_PROGRAM" "$@"
"""

# Debian's Python has no ensurepip without the package python3-venv. One chapter stands for the whole book.
PYTHON = """
case "$*" in *ensurepip* | *'-m venv'*) [ -e "$MACHINE/bin/ensurepip" ] || exit 1 ;; esac
[ "$1" != book/build.py ] || set -- "$@" --no-api notebooks/05-quorums.ipynb
exec "$REAL_PYTHON" "$@"
"""


class Machine:
    def __init__(self, folder, image):
        self.folder, self.bin = folder, folder / "bin"
        self.bin.mkdir()
        sysroot = Path(passes("rustc", "--print", "sysroot", cwd=ROOT).strip())
        for name in COMMON:
            (self.bin / name).symlink_to(shutil.which(name))
        (self.bin / "rustc").symlink_to(sysroot / "bin/rustc")

        for name, text in {"apt-get": APT, "cargo": CARGO, "python3": PYTHON, "rustup": RUSTUP}.items():
            script(self.bin / name, text)
        # Our scripts then try to install what they miss, which shows that the job has forgotten it.
        script(self.bin / "id", "echo 0")
        script(folder / "pillars", PILLARS)
        for package, programs in PACKAGES.items():
            (folder / "packages" / package).mkdir(parents=True)
            for name in programs:
                script(folder / "packages" / package / name)

        inherited = ("PIP_", "SSL_", "NPM_", "npm_", "NODE_EXTRA", "HTTP", "http", "NO_PROXY", "no_proxy", "LANG")
        self.variables = {name: value for name, value in os.environ.items() if name.startswith(inherited)} | {
            "GIT_CONFIG_GLOBAL": os.devnull,
            "GIT_CONFIG_SYSTEM": folder / "gitconfig",
            "HOME": Path.home(),
            "MACHINE": folder,
            "PATH": self.bin,
            "PILLARS_DRY_RUN": "1",
            "PILLARS_HOME": os.environ["PILLARS_HOME"],
            "PILLARS_PROGRAM": folder / "pillars",
            "REAL_CLIENTS": sys.executable,
            "REAL_HOME": os.environ["PILLARS_HOME"],
            "REAL_PROGRAM": os.environ["PILLARS_PROGRAM"],
            "REAL_PYTHON": os.path.realpath(sys.executable),
            "REAL_SOURCE": ROOT,
        }
        self.become_container() if image.startswith("rust:") else self.become_runner(image)

    def become_runner(self, image):
        """See the lists of included software in actions/runner-images. Node is older than ours there."""
        assert image in ("ubuntu-latest", "ubuntu-24.04", "macos-latest"), image
        script(self.bin / "sudo", 'IS_ROOT=1 exec "$@"')
        script(self.bin / "node", "exit 1")
        for name in ("ensurepip", "gh", "google-chrome", "npm", "pipx", "sysctl"):
            script(self.bin / name)

    def become_container(self):
        """The image is based on buildpack-deps, and a job runs in it as root."""
        (self.folder / "has-pinned-rust").touch()
        self.variables["IS_ROOT"] = "1"

    def install(self, name):
        (self.bin / name).unlink(missing_ok=True)
        (self.bin / name).symlink_to(shutil.which(name))

    def clone(self, repository, depth):
        options = [f"--depth={depth}"] if depth else []
        passes("git", "clone", "--quiet", *options, repository.as_uri(), self.folder / "work")

    def runs(self, commands, variables):
        folder = self.folder / "work" if (self.folder / "work").exists() else self.folder
        env = {name: str(value) for name, value in (self.variables | variables).items()}
        command = [self.bin / "bash", "-e", "-c", commands]
        ran = subprocess.run(command, cwd=folder, env=env, capture_output=True, text=True, check=False)
        assert ran.returncode == 0, f"{shlex.quote(commands)} has failed:\n{ran.stdout}{ran.stderr}"


def script(file, text=""):
    file.write_text(f"#!/bin/sh\n{text}\n")
    file.chmod(0o755)
