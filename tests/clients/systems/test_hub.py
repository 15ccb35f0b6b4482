"""JupyterHub with three students on one machine, as docs/operators.md sets it up: one library and one cache for all, and
nobody reads or writes what is another's. Needs root, for it starts servers under other names; the names are known in a
mount namespace of its own, and the machine stays as it was."""
import asyncio
import contextlib
import json
import os
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.request
import uuid

import psutil
import pytest
from programs import passes, with_node_modules
from jupyter_client.manager import start_new_kernel
from tornado.httpclient import HTTPRequest
from tornado.websocket import websocket_connect

pytestmark = [pytest.mark.full(part="platforms"), pytest.mark.alone]

ROOT = pathlib.Path(__file__).parents[3]
STUDENTS = {"ada": 61001, "ben": 61002, "cy": 61003}
SHARED = pathlib.Path(os.environ["PILLARS_HOME"])
PROGRAM = pathlib.Path(os.environ["PILLARS_PROGRAM"])
TOKEN = uuid.uuid4().hex
with contextlib.ExitStack() as open_ports:
    # Another checkout may be tested at the same time.
    sockets = [open_ports.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(3)]
    PORTS = dict(zip(("public", "hub", "api"), (each.getsockname()[1] for each in sockets)))
# A commit of an earlier release, and a chapter that has changed since.
EARLIER, CHAPTER = "c259563b", "05-quorums.ipynb"
# A cell that all run, and that root has run before.
COMMON = "let common = Queue::mm1(0.5, 1.0).simulate(Trials::new(4, 9000).seed(7)).wait.mean > 0.0;"


def run(*words):
    subprocess.run([*map(str, words)], check=True)


def open_the_way(*paths):
    """Lets everybody come to these folders, where one above them is closed, as root's home is."""
    closed = {}
    for path in map(pathlib.Path, paths):
        above = [folder for folder in reversed(path.parents) if not folder.stat().st_mode & 1]
        if above:
            closed.setdefault(above[0], set()).add(path)
    for folder, kept in closed.items():
        # Not below the students' folder, which is removed at the end: these are root's own files.
        aside = pathlib.Path(tempfile.mkdtemp())
        run("mount", "--rbind", folder, aside)
        run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", folder)
        for path in kept:
            path.mkdir(parents=True, exist_ok=True)
            run("mount", "--rbind", aside / path.relative_to(folder), path)


def accounts(home):
    """The students, in the machine's lists as seen from here."""
    lists = {"passwd": "{name}:x:{id}:{id}::{home}/{name}:/bin/sh\n", "group": "{name}:x:{id}:\n"}
    for file, line in lists.items():
        own = home / file
        own.write_text(pathlib.Path("/etc", file).read_text() + "".join(line.format(name=n, id=i, home=home) for n, i in STUDENTS.items()))
        run("mount", "--bind", own, f"/etc/{file}")
    for name, number in STUDENTS.items():
        # As many systems make them: whoever finds a way in may read what is not closed by itself.
        (home / name).mkdir(mode=0o755)
        run("chown", "-R", f"{number}:{number}", home / name)


class Student:
    """A server of one's own, with one kernel."""

    def __init__(self, name):
        self.name = name

    def ask(self, method, path, data=None, at="public"):
        url = f"http://127.0.0.1:{PORTS[at]}{path}"
        headers = {"Authorization": f"token {TOKEN}", "Content-Type": "application/json"}
        request = urllib.request.Request(url, json.dumps(data).encode() if data is not None else None, headers, method=method)
        with urllib.request.urlopen(request, timeout=60) as answer:
            return json.loads(answer.read() or "null")

    def start_kernel(self):
        self.ask("POST", f"/hub/api/users/{self.name}")
        self.ask("POST", f"/hub/api/users/{self.name}/server", {})
        while not (server := self.ask("GET", f"/hub/api/users/{self.name}")["servers"].get("", {})).get("ready"):
            if not server.get("pending"):
                raise RuntimeError(f"the server of {self.name} did not start")
            time.sleep(0.2)
        return self.ask("POST", f"/user/{self.name}/api/kernels", {"name": "pillars"})["id"]

    async def start(self):
        kernel = await asyncio.to_thread(self.start_kernel)
        url = f"ws://127.0.0.1:{PORTS['public']}/user/{self.name}/api/kernels/{kernel}/channels"
        self.socket = await websocket_connect(HTTPRequest(url, headers={"Authorization": f"token {TOKEN}"}))

    async def run(self, code):
        """What a cell prints and shows; its error, if it ends with one."""
        number, texts = uuid.uuid4().hex, []
        header = {"msg_id": number, "msg_type": "execute_request", "session": self.name, "username": self.name, "version": "5.4"}
        content = {"code": code, "silent": False, "store_history": True, "allow_stdin": False}
        await self.socket.write_message(json.dumps({"channel": "shell", "header": header, "parent_header": {}, "metadata": {}, "content": content, "buffers": []}))
        while True:
            message = json.loads(await self.socket.read_message())
            if message["parent_header"].get("msg_id") != number:
                continue
            content = message["content"]
            texts += [content.get("text") or content.get("data", {}).get("text/plain") or content.get("evalue") or ""]
            if content.get("execution_state") == "idle":
                return "".join(texts).strip()

    def chapter(self, name):
        """The cells of a chapter, as the student's server gives them to JupyterLab."""
        return self.ask("GET", f"/user/{self.name}/api/contents/chapters/{name}")["content"]["cells"]

    def trusts(self, name):
        return {cell["metadata"]["trusted"] for cell in self.chapter(name) if cell["cell_type"] == "code"} == {True}

    def processes(self):
        """The kernel, the process that runs its cells, and the compilers that wait for one."""
        own = [p for p in psutil.process_iter(["uids"]) if p.info["uids"].real == STUDENTS[self.name]]
        kernels = [p for p in own if "kernel" in p.cmdline()[1:2]]
        return [each for kernel in kernels for each in [kernel, *kernel.children(recursive=True)]]

    def memory(self):
        """Megabytes, of what is shared with others only the share."""
        return sum(each.memory_full_info().pss for each in self.processes()) / 1e6

    def processor(self):
        return sum(sum(each.cpu_times()[:2]) for each in self.processes())


@pytest.mark.skipif("PILLARS_OWN_MOUNTS" not in os.environ, reason="run `.ci/full platforms hub` as root, on Linux, where unshare is allowed")
class Hub(unittest.TestCase):
    def setUp(self):
        self.home = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.home, ignore_errors=True)
        self.home.chmod(0o755)
        tools = subprocess.check_output(["rustc", "--print", "sysroot"], text=True).strip()
        # Where an operator has put Rust for all.
        os.environ["RUSTUP_HOME"] = "/usr/local/rustup"
        # Where root has installed it, nobody else may look.
        os.environ["PATH"] = f"{tools}/bin:{os.environ['PATH']}"
        # The operator shares these cells on purpose.
        os.environ["PILLARS_SHARED"] = str(SHARED)
        (SHARED / "cells").chmod(0o755)
        kernels = os.environ["JUPYTER_DATA_DIR"]
        open_the_way(tools, sys.prefix, sys.base_prefix, ROOT, SHARED, kernels)
        accounts(self.home)
        proxy = with_node_modules(ROOT / "target/tmp/services") / "node_modules/configurable-http-proxy/bin/configurable-http-proxy"
        (self.home / "config.py").write_text(f"""
load_subconfig({str(ROOT / "docs/hub/jupyterhub_config.py")!r})
c.Spawner.environment |= {{
    "PATH": {os.path.dirname(sys.executable) + ":" + str(PROGRAM.parent) + ":" + tools + "/bin:/usr/local/bin:/usr/bin:/bin"!r},
    "PILLARS_SHARED": {str(SHARED)!r}, "JUPYTER_PATH": {kernels!r}, "PILLARS_MEMORY_MB": "600",
}}
c.JupyterHub.authenticator_class = "dummy"
c.Authenticator.allow_all = True
c.JupyterHub.bind_url = "http://127.0.0.1:{PORTS["public"]}"
c.JupyterHub.hub_port = {PORTS["hub"]}
c.ConfigurableHTTPProxy.api_url = "http://127.0.0.1:{PORTS["api"]}"
c.ConfigurableHTTPProxy.command = ["node", {str(proxy)!r}]
c.JupyterHub.services = [{{"name": "test", "api_token": {TOKEN!r}}}]
c.JupyterHub.load_roles = [{{"name": "test", "services": ["test"], "scopes": ["admin:users", "admin:servers", "access:servers"]}}]
""")
        log = open(self.home / "log", "w")
        hub = subprocess.Popen([sys.executable, "-m", "jupyterhub", "--config", self.home / "config.py"], cwd=self.home, stdout=log, stderr=log)
        self.addCleanup(hub.wait)
        self.addCleanup(hub.terminate)
        self.students = [Student(name) for name in STUDENTS]
        deadline = time.monotonic() + 120
        while True:
            try:
                self.students[0].ask("GET", "/hub/api/users")
                break
            except OSError:
                self.assertTrue(hub.poll() is None and time.monotonic() < deadline, (self.home / "log").read_text())
                time.sleep(0.2)

    def test_three_students(self):
        # As an operator does who runs the chapters for all.
        manager, client = start_new_kernel(kernel_name="pillars")
        client.execute_interactive(COMMON, timeout=60)
        client.stop_channels()
        manager.shutdown_kernel()
        self.give_chapters()
        asyncio.run(self.share_a_machine())
        self.check_chapters()

    def give_chapters(self):
        """Ada has no chapters yet. Ben has worked in those of an earlier release. Cy has a file in their place."""
        chapters = self.home / "ben/chapters"
        chapters.mkdir()
        notebook = json.loads(passes("git", "show", f"{EARLIER}:notebooks/{CHAPTER}", cwd=ROOT))
        notebook["cells"].append({"cell_type": "markdown", "id": "mine", "metadata": {}, "source": "Ben's note"})
        (chapters / CHAPTER).write_text(json.dumps(notebook))
        run("chown", "-R", "ben:ben", chapters)
        (self.home / "cy/chapters").write_text("Cy's file")

    def check_chapters(self):
        ada, ben, cy = self.students
        report = lambda name: (self.home / name / "chapters-updates.txt").read_text()
        sources = lambda student: [cell["source"] for cell in student.chapter(CHAPTER)]
        self.assertTrue(ada.trusts(CHAPTER), report("ada"))
        self.assertEqual([it for it in sources(ben) if it != "Ben's note"], sources(ada), report("ben"))
        self.assertIn("Ben's note", sources(ben))
        self.assertTrue(ben.trusts(CHAPTER), report("ben"))
        for name in ("ada", "ben"):
            self.assertEqual({it.lstat().st_uid for it in (self.home / name).rglob("*")}, {STUDENTS[name]})
        # Cy's update has failed, and yet the server has run cells.
        self.assertIn("pillars: ", report("cy"))
        self.assertEqual((self.home / "cy/chapters").read_text(), "Cy's file")

    async def all(self, code):
        return await asyncio.gather(*(student.run(code) for student in self.students))

    async def share_a_machine(self):
        await asyncio.gather(*(student.start() for student in self.students))
        ada, ben, cy = self.students
        # One library, one cache: nobody compiles what has been compiled for all.
        self.assertEqual(await self.all(COMMON), ["", "", ""])
        cells = lambda name: list((self.home / name / ".cache/pillars/cells").glob("*/*/entry.json"))
        self.assertEqual([cells(name) for name in STUDENTS], [[], [], []])
        self.assertEqual([list((self.home / name / ".local/share/pillars").glob("library")) for name in STUDENTS], [[], [], []])
        print(f"a kernel whose cells were compiled for all: {ada.memory():.0f} MB")
        # What one compiles is one's own.
        self.assertEqual(await ada.run('println!("{}", "only ada")'), "only ada")
        self.assertEqual([len(cells(name)) > 0 for name in STUDENTS], [True, False, False])
        print(f"one that compiles: {ada.memory():.0f} MB")

        self.assertEqual(await ada.run('std::env::var("RUSTUP_HOME").unwrap()'), '"/usr/local/rustup"')

        # Nobody reads or writes what is another's, or all's.
        places = map(pathlib.Path, ["/dev/shm", tempfile.gettempdir()])
        work = [folder for place in places for folder in place.glob("pillars-work-*") if folder.stat().st_uid == STUDENTS["ada"]]
        connection = next((self.home / "ada/.local/share/jupyter/runtime").glob("kernel-*.json"))
        self.assertTrue(work)
        history = self.home / "ada/.local/share/pillars/history.jsonl"
        self.assertIn("only ada", history.read_text())
        for path in [history, connection, work[0] / "x", cells("ada")[0]]:
            self.assertEqual(await ben.run(f'std::fs::read("{path}").unwrap_err().kind()'), "PermissionDenied", path)
        # To a port on this machine all could listen.
        self.assertEqual(json.loads(connection.read_text())["transport"], "ipc")
        # Systems clear such a folder when its owner logs out. What another has then put in its place is not used.
        shutil.rmtree(work[0])
        work[0].mkdir()
        os.chown(work[0], STUDENTS["ben"], -1)
        work[0].chmod(0o777)
        self.assertIn("cannot create a folder", await ada.run("6 * 7"))
        work[0].rmdir()
        self.assertEqual(await ada.run("6 * 7"), "42")
        library = next((SHARED / "library").iterdir())
        for path in [library / "x", SHARED / "cells/x", self.home / "ada/x", ROOT / "x"]:
            self.assertEqual(await ben.run(f'std::fs::write("{path}", []).unwrap_err().kind()'), "PermissionDenied", path)

        # One who wants too much memory gets an error, and the others do not notice.
        self.assertIn("out of memory", await cy.run("vec![1u8; 2_000_000_000].len()"))
        self.assertEqual(await self.all("common"), ["true"] * 3)
        # One who takes a processor does not get two.
        self.assertEqual(await ada.run('std::env::var("RAYON_NUM_THREADS").unwrap()'), '"1"')
        before, begun = ada.processor(), time.monotonic()
        await ada.run("Queue::mmc(3.0, 1.0, 4).simulate(Trials::new(64, 2_000_000)).wait.mean > 0.0")
        used = (ada.processor() - before) / (time.monotonic() - begun)
        print(f"one that simulates: {ada.memory():.0f} MB, {used:.2f} processors")
        self.assertLess(used, 1.5)
