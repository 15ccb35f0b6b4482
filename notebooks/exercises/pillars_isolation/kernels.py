"""Starts the grader's kernels. Any user of the machine could subscribe to a TCP port, so they use Unix sockets."""

import json
import os
import shutil
import subprocess
import sys
import tempfile
import weakref
from dataclasses import asdict
from pathlib import Path
from string import Template
from typing import Any

from jupyter_client.manager import AsyncKernelManager

from .needs import NETWORK, needs_of
from .view import View, view_of

NO_WALLS = os.environ.get("PILLARS_NO_WALLS") == "1"
FORBIDDEN = """Nothing is graded: this machine forbids the walls around students' code. On Ubuntu this allows them \
until the next start:
    sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
With PILLARS_NO_WALLS=1 in its environment nbgrader grades without them. The code can then read and change all that \
you can."""


def private_folder() -> Path:
    """It is not in TMPDIR or the home folder, because the path of a socket may have only about 100 bytes."""
    return Path(tempfile.mkdtemp(prefix="pillars-", dir="/tmp"))


class PrivateKernel(AsyncKernelManager):
    """Each kernel has a folder of its own for its sockets and its connection file."""

    def write_connection_file(self, **options: Any) -> None:
        # A restarted kernel keeps its addresses.
        if not hasattr(self, "sockets"):
            self.sockets = private_folder()
            self.remove_sockets = weakref.finalize(self, shutil.rmtree, self.sockets, ignore_errors=True)
            self.transport, self.ip = "ipc", str(self.sockets / "socket")
            self.connection_file = str(self.sockets / "connection.json")
        super().write_connection_file(**options)

    # Jupyter would otherwise reserve TCP ports before it writes the connection file.
    cache_ports = False

    def cleanup_connection_file(self) -> None:
        super().cleanup_connection_file()
        if hasattr(self, "sockets"):
            self.remove_sockets()
            del self.sockets


class WalledKernel(PrivateKernel):
    course: Path
    # The name of the assignment, once its submission has been cut off from the network.
    offline: str | None = None

    def format_kernel_cmd(self, *given: Any, **options: Any) -> list[str]:
        name, *arguments = super().format_kernel_cmd(*given, **options)
        if NO_WALLS:
            return [name, *arguments]

        own = {key: Template(it).safe_substitute(os.environ) for key, it in self.kernel_spec.env.items()}
        variables = os.environ | own
        # A wheel names its program by a path that leads through Jupyter's folders, which will be hidden.
        found = Path(shutil.which(name, path=variables.get("PATH")) or name)
        program = found.parent.resolve() / found.name
        view = view_of(self.course, program, variables, is_pillars=self.kernel_spec.language == "rust")

        # nbgrader runs a submission in autograded/STUDENT/ASSIGNMENT.
        assignment = Path((self._launch_args or {}).get("cwd", "")).name
        needs = needs_of(self.course, assignment)
        view.inherited += [*own, *needs]
        view.has_network = NETWORK in needs
        if not view.has_network:
            view.variables["CARGO_NET_RETRY"], self.offline = "0", assignment
        return [*walled(view, self.sockets), str(program), *arguments]

    @classmethod
    def check_walls(cls) -> None:
        """Linux lets every user build walls, except in some containers and distributions. macOS has none."""
        if NO_WALLS:
            return
        view = View()
        view.show_programs(os.environ, "setpriv", "unshare")
        with tempfile.TemporaryDirectory(dir=cls.course, prefix=".walls-") as folder:
            command = ["env", *walled(view, Path(folder)), "true"]
            tried = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
        if tried.returncode != 0:
            sys.exit(f"{tried.stderr}\n{FORBIDDEN}")


def walled(view: View, sockets: Path) -> list[str]:
    """The start of a command that runs a program with this view."""
    plan, script = sockets / "view.json", Path(__file__).with_name("walls.py")
    plan.write_text(json.dumps(asdict(view)))
    return ["unshare", "--map-root-user", "--mount", sys.executable, "-I", "-S", str(script), str(plan)]
