"""Other users of the machine cannot listen to our kernels."""

import contextlib
import json
import os
import re
import shutil
import subprocess
import sys
import time
import urllib.request
from pathlib import Path

import nbformat
import psutil
import pytest
import websocket
from jupyter_client.kernelspec import get_kernel_spec
from jupyter_client.manager import run_kernel
from jupyter_client.session import Session
from listening import listens
from programs import ROOT

PROGRAM = get_kernel_spec("pillars").argv[0]
PATIENCE = 300
WAIT = """std::fs::write("begun", "")?;
while !std::fs::exists("go")? { std::thread::sleep(std::time::Duration::from_millis(20)) }"""
EXECUTE = "import publish, sys; publish.execute(publish.NOTEBOOKS / 'a.ipynb', sys.executable)"
COMMANDS = {
    "run": [PROGRAM, "run", "notebooks/a.ipynb"],
    "check": [PROGRAM, "check", "notebooks/a.ipynb"],
    "accept": [PROGRAM, "accept", "notebooks/a.ipynb"],
    "publish.py": [sys.executable, "-c", EXECUTE],
}


@pytest.fixture
def course(tmp_path, monkeypatch):
    """A folder with a notebook whose cell waits. The paths of the home and of TMPDIR are too long for sockets."""
    long = tmp_path / ("long" * 30)
    (long / "notebooks").mkdir(parents=True)
    for name in ["TMPDIR", "JUPYTER_RUNTIME_DIR", "JUPYTER_CONFIG_DIR"]:
        monkeypatch.setenv(name, str(long))
    monkeypatch.setenv("PATH", f"{Path(sys.executable).parent}:{os.environ['PATH']}")
    monkeypatch.chdir(long)

    kernel = {"name": "pillars", "display_name": "Rust (Pillars)", "language": "rust"}
    cell = nbformat.v4.new_code_cell(WAIT, execution_count=1)
    nbformat.write(nbformat.v4.new_notebook(cells=[cell], metadata={"kernelspec": kernel}), "notebooks/a.ipynb")
    shutil.copy(ROOT / "src/cli/commands/course/publish.py", long)
    yield long / "notebooks"

    # After a failure, a cell may still be waiting.
    (long / "notebooks/go").touch()


@contextlib.contextmanager
def running(command, **options):
    launcher = psutil.Popen(command, **options)
    try:
        yield launcher
    finally:
        if launcher.poll() is None:
            launcher.terminate()
        launcher.wait(PATIENCE)


def until(happens):
    deadline = time.monotonic() + PATIENCE
    while not (result := happens()):
        assert time.monotonic() < deadline
        time.sleep(0.05)
    return result


def private_folders(launcher):
    """The folders with the sockets of a launcher's kernels, which must have no TCP port."""
    folders = set()
    for kernel in (it for it in launcher.children(recursive=True) if it.cmdline()[1:2] == ["kernel"]):
        connection = json.loads(Path(kernel.cmdline()[3]).read_text())
        assert connection["transport"] == "ipc" and not kernel.net_connections("inet")
        folder = Path(connection["ip"]).parent
        assert folder.stat().st_mode & 0o077 == 0
        assert sum(it.is_socket() for it in folder.iterdir()) == 5
        folders.add(folder)
    return folders


@pytest.mark.parametrize("name", COMMANDS)
def test_a_batch_run_has_its_sockets_in_a_private_folder_that_it_removes(course, name):
    if name == "check":
        (course / "go").touch()
        subprocess.run(COMMANDS["accept"], check=True)
        for file in ["go", "begun"]:
            (course / file).unlink()

    with running(COMMANDS[name]) as launcher:
        until(lambda: (course / "begun").exists() or launcher.poll() is not None)
        (folder,) = private_folders(launcher)
        (course / "go").touch()
        assert launcher.wait(PATIENCE) == 0
    assert not folder.exists()


def test_the_next_kernel_removes_the_folder_of_a_killed_run(course):
    with running(COMMANDS["run"]) as launcher:
        until((course / "begun").exists)
        (folder,) = private_folders(launcher)
        launcher.kill()
    (course / "go").touch()
    subprocess.run(COMMANDS["run"], check=True)
    assert not folder.exists()


@pytest.mark.parametrize("folder", ["/nowhere", "."])
def test_a_run_needs_no_usable_tmpdir_for_its_sockets(course, monkeypatch, folder):
    monkeypatch.setenv("TMPDIR", folder)
    nbformat.write(nbformat.v4.new_notebook(metadata=nbformat.read(course / "a.ipynb", 4).metadata), course / "a.ipynb")
    subprocess.run(COMMANDS["run"], check=True)


class Server:
    """JupyterLab's interface for kernels."""

    def __init__(self, log):
        address = re.compile(r"http://(localhost:[1-9]\d*)/lab\S*\?token=(\w+)\n")
        self.host, token = until(lambda: address.findall(log.read_text()))[0]
        self.headers = {"Authorization": f"token {token}"}
        until(lambda: listens(f"http://{self.host}"))

    def ask(self, method, path, **body):
        url, data = f"http://{self.host}/api/kernels{path}", json.dumps(body).encode()
        with urllib.request.urlopen(urllib.request.Request(url, data, self.headers, method=method)) as response:
            return json.loads(response.read() or "null")

    def result(self, kernel, code):
        url = f"ws://{self.host}/api/kernels/{kernel}/channels"
        with contextlib.closing(websocket.create_connection(url, PATIENCE, header=self.headers)) as socket:
            request = Session().msg("execute_request", {"code": code, "silent": False})
            socket.send(json.dumps(request | {"channel": "shell"}, default=str))
            while (message := json.loads(socket.recv()))["msg_type"] != "execute_result":
                assert message["msg_type"] != "error", message
            return message["content"]["data"]["text/plain"]


def test_each_kernel_of_lab_has_a_private_folder_while_it_lives(course):
    log = course.with_name("log")
    command = [PROGRAM, "lab", "--no-browser", "--port=0", course]
    with log.open("w") as output, running(command, stdout=output, stderr=output) as lab:
        server = Server(log)
        first, second = (server.ask("POST", "", name="pillars")["id"] for _ in range(2))
        assert [server.result(first, "let own = 1; own"), server.result(second, "2")] == ["1", "2"]
        folders = private_folders(lab)
        assert len(folders) == 2

        server.ask("POST", f"/{second}/restart")
        assert [server.result(first, "own"), server.result(second, "3")] == ["1", "3"]
        assert private_folders(lab) == folders

        server.ask("DELETE", f"/{second}")
        until(lambda: sum(it.exists() for it in folders) == 1)

        # Another kernel keeps the transport that Jupyter would give it.
        python = server.ask("POST", "", name="python3")["id"]
        assert json.loads(course.with_name(f"kernel-{python}.json").read_text())["transport"] == "tcp"
    assert not any(it.exists() for it in folders)


@pytest.mark.parametrize("fields", [["curve_publickey", "curve_secretkey"], ["curve_secretkey"]])
def test_a_kernel_refuses_keys_for_encryption(tmp_path, fields):
    ports = ["shell_port", "iopub_port", "stdin_port", "control_port", "hb_port"]
    connection = {"transport": "ipc", "ip": "kernel", "key": "k"} | {port: n for n, port in enumerate(ports, 1)}
    (tmp_path / "c.json").write_text(json.dumps(connection | dict.fromkeys(fields, "0" * 40)))

    command = [PROGRAM, "kernel", "--connection-file", "c.json"]
    ran = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, timeout=60, check=False)

    assert ran.returncode == 1 and re.fullmatch(r"pillars: .*c\.json asks for encryption.*\n", ran.stderr)
    assert os.listdir(tmp_path) == ["c.json"]


@pytest.mark.skipif(sys.platform != "linux" or os.geteuid() != 0, reason="only root can run a client as another user")
def test_a_kernel_on_tcp_greets_its_own_user_and_refuses_another():
    with run_kernel(kernel_name="pillars") as client:
        greeting = ["/bin/bash", "-c", f"head -c 10 < /dev/tcp/127.0.0.1/{client.iopub_port}"]
        heard = [subprocess.check_output(greeting, user=user, cwd="/", timeout=PATIENCE) for user in (0, 61001)]
    assert list(map(len, heard)) == [10, 0]
