"""The command for Slurm in docs/operators.md, on a one-node cluster that lives in a temporary folder and on loopback.

It needs Debian's slurmctld, slurmd, slurm-client and munge, but none of their services or configuration files.
"""

import contextlib
import getpass
import ipaddress
import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import unittest
from collections.abc import Callable, Iterator
from pathlib import Path

import nbformat
import psutil
import pytest
from jupyter_client.kernelspec import get_kernel_spec

pytestmark = [pytest.mark.full(part="library"), pytest.mark.alone]

DOCS = Path(__file__).parents[3] / "docs"
HOST = socket.gethostname()
USER = getpass.getuser()
# Seconds after which the test gives up waiting.
PATIENCE = 300

CONFIGURATION = """\
ClusterName=test
SlurmctldHost={host}({address})
SlurmctldPort={ports[0]}
SlurmdPort={ports[1]}
# The daemons listen only at the address of the host's name.
CommunicationParameters=NoCtldInAddrAny,NoInAddrAny
SlurmUser={user}
SlurmdUser={user}
# A requeued task waits for `cred_expire` seconds, by default two minutes.
AuthInfo=socket={folder}/munge.socket,cred_expire=10
StateSaveLocation={folder}/state
SlurmdSpoolDir={folder}/spool
SlurmctldPidFile={folder}/slurmctld.pid
SlurmdPidFile={folder}/slurmd.pid
MailProg=/bin/true
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU_Memory
SchedulerParameters=sched_interval=1,batch_sched_delay=0
SlurmdParameters=config_overrides
KillWait=5
NodeName=node NodeHostname={host} NodeAddr={address} CPUs=3 RealMemory=3072
PartitionName=all Nodes=node Default=YES
"""

# Each point notes who begins to measure it, and then waits as long as a file holds it. The name of the variable is
# computed, because the saved points would otherwise depend on its value.
CELLS = [
    """fn begin(point: f64) {
        use std::io::Write;
        let task = std::env::var(["SLURM", "ARRAY_TASK_ID"].join("_")).unwrap_or("none".into());
        let mut notes = std::fs::File::options().append(true).create(true).open("begun").unwrap();
        notes.write_all(format!("{point} {task} {}\\n", std::process::id()).as_bytes()).unwrap();
        while std::path::Path::new(&format!("hold-{point}")).exists() {
            std::thread::sleep(std::time::Duration::from_millis(50));
        }
    }""",
    """let points: Vec<f64> = (0..12).map(f64::from).collect();
    let wait = sweep("point", &points).measured("simulated", |point| {
        begin(point);
        Queue::mm1(0.3 + point / 20.0, 1.0).simulate(Trials::new(4, 100_000).seed(7)).wait
    });""",
    'claim("more load, longer waits", wait.at("simulated", 11.0) > wait.at("simulated", 0.0));',
    'wait.chart("mean wait")',
]


def wait_until(what: str, holds: Callable[[], object]) -> None:
    deadline = time.monotonic() + PATIENCE
    while not holds():
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited in vain until {what}")
        time.sleep(0.2)


def has_ended(process: psutil.Process) -> bool:
    try:
        return not process.is_running() or process.status() == psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return True


def processes_of(folder: Path) -> list[psutil.Process]:
    """The processes of the cluster in this folder. Slurm detaches its tasks, so they are no descendants of the test."""

    def is_ours(name: str | None, cwd: str | None, environ: dict[str, str] | None) -> bool:
        # Slurm's helpers overwrite their environment with their title.
        is_helper = name in ("slurmstepd", "slurmscriptd") and cwd == str(folder)
        return is_helper or (environ or {}).get("SLURM_CONF") == str(folder / "slurm.conf")

    return [it for it in psutil.process_iter(["name", "cwd", "environ"]) if is_ours(**it.info)]


def take_down(folder: Path) -> None:
    """Ends the cluster when the test closes the standard input of this process, as it does even if it is killed."""
    sys.stdin.read()
    while processes := processes_of(folder):
        for process in processes:
            with contextlib.suppress(psutil.NoSuchProcess):
                process.kill()
        time.sleep(0.1)
    shutil.rmtree(folder)


class Cluster:
    """Slurm's daemons, and the environment of a user who has `pillars` on the PATH."""

    def __init__(self, folder: Path):
        self.folder = folder
        kernel = get_kernel_spec("pillars")
        # The settings of a real cluster must not reach this one.
        theirs = ("SLURM", "SBATCH_", "SCANCEL_", "SCONTROL_", "SINFO_", "SQUEUE_")
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith(theirs)}
        self.environment |= kernel.env
        self.environment["SLURM_CONF"] = str(folder / "slurm.conf")
        self.environment["PATH"] = f"{Path(kernel.argv[0]).parent}:{self.environment['PATH']}:/usr/sbin"
        self.children: list[subprocess.Popen[bytes]] = []

    def boot(self, address: str) -> None:
        for program in ("munged", "slurmctld", "slurmd", "sbatch"):
            if not shutil.which(program, path=self.environment["PATH"]):
                raise RuntimeError(f"this test needs `{program}`: install slurmctld, slurmd, slurm-client and munge")
        folder = self.folder
        # munged insists that everybody can reach its socket.
        folder.chmod(0o711)
        with socket.create_server((address, 0)) as one, socket.create_server((address, 0)) as other:
            self.ports = [one.getsockname()[1], other.getsockname()[1]]
        values = {"host": HOST.split(".")[0], "address": address, "ports": self.ports, "user": USER, "folder": folder}
        (folder / "slurm.conf").write_text(CONFIGURATION.format(**values))
        # No job gets a control group, but the plugin for version 2 would ask systemd for one.
        (folder / "cgroup.conf").write_text("CgroupPlugin=cgroup/v1\n")
        (folder / "state").mkdir()
        (folder / "spool").mkdir()
        self.run("mungekey", "--create", f"--keyfile={folder}/munge.key")
        files = [f"--{kind}-file={folder}/munge.{kind}" for kind in ("key", "pid", "seed")]
        daemons = [self.start("munged", "--foreground", f"--socket={folder}/munge.socket", *files)]

        def is_up(holds: Callable[[], object]) -> object:
            if any(daemon.poll() is not None for daemon in daemons):
                raise RuntimeError("a daemon has ended; its log is above")
            return holds()

        wait_until("munged listens", lambda: is_up((folder / "munge.socket").exists))
        daemons += [self.start("slurmctld", "-D"), self.start("slurmd", "-D", "-N", "node")]
        wait_until("Slurm listens", lambda: is_up(lambda: set(self.ports) <= {port for _, port in self.listening()}))
        wait_until("the node is idle", lambda: is_up(lambda: self.run("sinfo", "-h", "-o", "%T") == "idle"))

    def start(self, *words: str, cwd: Path | None = None) -> "subprocess.Popen[bytes]":
        with (self.folder / f"{words[0]}.log").open("a") as log:
            child = subprocess.Popen(words, cwd=cwd or self.folder, env=self.environment, stdout=log, stderr=log)
        self.children.append(child)
        return child

    def run(self, *words: str, cwd: Path | None = None) -> str:
        cwd = cwd or self.folder
        ran = subprocess.run(
            words, cwd=cwd, env=self.environment, capture_output=True, text=True, timeout=PATIENCE, check=False
        )
        if ran.returncode != 0:
            raise RuntimeError(f"{words} failed: {ran.stdout}{ran.stderr}")
        return ran.stdout.strip()

    def listening(self) -> set[tuple[str, int]]:
        found = set()
        for process in processes_of(self.folder):
            with contextlib.suppress(psutil.NoSuchProcess):
                found |= {tuple(it.laddr) for it in process.net_connections() if it.status == psutil.CONN_LISTEN}
        return found


@contextlib.contextmanager
def cluster(address: str) -> Iterator[Cluster]:
    slurm = Cluster(Path(tempfile.mkdtemp(prefix="slurm-")).resolve())
    command = [sys.executable, __file__, "--take-down", slurm.folder]
    watcher = subprocess.Popen(command, stdin=subprocess.PIPE, start_new_session=True)
    try:
        slurm.boot(address)
        yield slurm
    except Exception:
        for log in sorted([*slurm.folder.glob("*.log"), *slurm.folder.glob("*/slurm-*.out")]):
            print(f"--- {log.name}\n{log.read_text()}", file=sys.stderr)
        raise
    finally:
        watcher.communicate()
        for child in slurm.children:
            child.wait(PATIENCE)


def begun(folder: Path) -> list[tuple[int, str, int]]:
    """The point, the task and the process of each measurement that has begun."""
    notes = folder / "begun"
    lines = notes.read_text().splitlines() if notes.exists() else []
    return [(int(point), task, int(process)) for point, task, process in map(str.split, lines)]


class Sweep(unittest.TestCase):
    def test_an_array_with_a_killed_and_a_requeued_task_gives_the_bytes_of_one_run(self) -> None:
        address = socket.gethostbyname(HOST)
        if not ipaddress.ip_address(address).is_loopback:
            self.skipTest(f"Slurm would listen at {address}: let /etc/hosts give {HOST} an address of loopback")
        (command,) = re.findall(r"```sh\n(sbatch .*?)```", (DOCS / "operators.md").read_text(), re.DOTALL)
        notebook = nbformat.writes(nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell(it) for it in CELLS]))
        with cluster(address) as slurm:
            print(slurm.run("sbatch", "--version"))
            self.assertEqual(slurm.listening(), {(address, port) for port in slurm.ports})
            work, single = slurm.folder / "a sweep", slurm.folder / "single"
            for folder in (work, single):
                folder.mkdir()
                (folder / "notebook.ipynb").write_text(notebook)
            shutil.copy(DOCS / "sweeps/slurm.sh", work)

            def submit_and_hold(point: int) -> "tuple[subprocess.Popen[bytes], psutil.Process]":
                """Runs the command until a task is at this point. Returns the shell and the process that measures."""
                (work / f"hold-{point}").touch()
                shell = slurm.start("bash", "-c", command, cwd=work)

                def measuring() -> list[int]:
                    self.assertIsNone(shell.poll(), "the command has ended early")
                    return [process for at, _, process in begun(work) if at == point]

                wait_until(f"point {point} is measured", measuring)
                self.assertEqual([at for at, _ in slurm.listening() if not ipaddress.ip_address(at).is_loopback], [])
                return shell, psutil.Process(measuring()[0])

            # Task 1 has the points 1, 4, 7 and 10. At its second, it is killed without a warning.
            shell, cells = submit_and_hold(4)
            task = next(it for it in cells.parents() if it.cmdline()[1:3] == ["run", "--parts"])
            task.kill()
            wait_until("the cells of the killed task end", lambda: has_ended(cells))
            (work / "hold-4").unlink()
            self.assertNotEqual(shell.wait(PATIENCE), 0)
            self.assertEqual((work / "notebook.ipynb").read_text(), notebook)

            # The same command continues. At its last point, Slurm ends the task and requeues it.
            shell, cells = submit_and_hold(10)
            job = cells.environ()["SLURM_ARRAY_JOB_ID"]
            slurm.run("scontrol", "requeue", f"{job}_1")
            wait_until("the cells of the requeued task end", lambda: has_ended(cells))
            (work / "hold-10").unlink()
            self.assertEqual(shell.wait(PATIENCE), 0)
            self.assertRegex(slurm.run("scontrol", "show", "job", f"{job}_1"), r"(?s)=COMPLETED .* Restarts=1 ")
            self.assertIn("REQUEUE", (work / f"slurm-{job}_1.out").read_text())

            # Only the two interrupted points were measured twice, and the last run measured none.
            by_task: dict[str, list[int]] = {}
            for point, task, _ in begun(work):
                by_task.setdefault(task, []).append(point)
            self.assertEqual(by_task, {"0": [0, 3, 6, 9], "1": [1, 4, 4, 7, 10, 10], "2": [2, 5, 8, 11]})

            slurm.run("pillars", "run", "--in-place", "notebook.ipynb", cwd=single)
            self.assertEqual([point for point, _, _ in begun(single)], list(range(12)))
            self.assertIn("image/svg+xml", (single / "notebook.ipynb").read_text())
            self.assertEqual((work / "notebook.ipynb").read_bytes(), (single / "notebook.ipynb").read_bytes())


if __name__ == "__main__":
    take_down(Path(sys.argv[2]))
