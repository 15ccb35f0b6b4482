"""How long a newcomer waits for the first chart, beside Python with matplotlib and beside evcxr with plotters.

    python3 benches/start.py [uv] [pip] [checkout] [--folder DIR]

Each side starts with an empty home folder, installs itself and JupyterLab, starts JupyterLab, and draws a chart in a new
kernel of that server. Packages and crates are downloaded while the clock runs. `uv` and `pip` install the wheels that
wheel/complete.py has built, and `checkout` compiles a clone. It needs websocket-client, uv on PATH, and 10 GB of disk.
"""

import argparse
import json
import os
import pathlib
import secrets
import signal
import subprocess
import sys
import tempfile
import time
import urllib.request
from dataclasses import dataclass
from typing import Any

import websocket

ROOT = pathlib.Path(__file__).resolve().parents[1]
PORT = 8967
TOKEN = secrets.token_hex()

# What `pillars lab` installs, so that both sides get the same JupyterLab.
JUPYTER = '--requirement "$CHECKOUT/src/cli/setup/lab-requirements.txt"'
WHEELS = '"$CHECKOUT"/target/wheels/*.whl'
TOOL = f'ls {WHEELS} > wheels.txt && uv tool install --python "$PYTHON" --with-requirements wheels.txt pillars-kernel'
VENV = '"$PYTHON" -m venv env && env/bin/pip install'
LAB = "env/bin/jupyter lab --allow-root"

CHARTS = {
    "pillars": 'Chart::new("first").line("l", &[0.0, 1.0], &[1.0, 2.0])',
    "python3": "import matplotlib.pyplot as plt\nplt.plot([0, 1], [1, 2]);",
    "rust": """:dep plotters = { version = "0.3", default-features = false, features = ["evcxr", "line_series"] }
use plotters::prelude::*;
evcxr_figure((640, 480), |root| {
    let mut chart = ChartBuilder::on(&root).build_cartesian_2d(0.0..1.0, 1.0..2.0)?;
    chart.draw_series(LineSeries::new([(0.0, 1.0), (1.0, 2.0)], &RED))?;
    Ok(())
})""",
}


@dataclass
class Side:
    """Shell commands that install and that start JupyterLab, and the name of a kernel."""

    install: str
    lab: str
    kernel: str


# For each way to install: Pillars, and its peer.
WAYS = {
    "uv": (
        Side(TOOL, ".local/bin/pillars lab", "pillars"),
        Side(f'uv venv --python "$PYTHON" env && uv pip install --python env {JUPYTER} matplotlib', LAB, "python3"),
    ),
    "pip": (
        Side(f"{VENV} {WHEELS}", "env/bin/pillars lab", "pillars"),
        Side(f"{VENV} {JUPYTER} matplotlib", LAB, "python3"),
    ),
    "checkout": (
        Side(
            'git clone "$CHECKOUT" clone && cd clone && cargo build --bin pillars',
            "clone/target/debug/pillars lab",
            "pillars",
        ),
        Side(
            f"cargo install evcxr_jupyter --version 0.22.0 --locked && .cargo/bin/evcxr_jupyter --install && {VENV} {JUPYTER}",
            LAB,
            "rust",
        ),
    ),
}


def environment(home: pathlib.Path, has_uv: bool) -> dict[str, str]:
    """That of a new user with this machine's toolchains."""
    personal = ("PILLARS_", "JUPYTER_", "XDG_", "CARGO_HOME", "CARGO_TARGET_DIR")
    folders = [it for it in os.get_exec_path() if has_uv or not pathlib.Path(it, "uv").exists()]
    return {name: text for name, text in os.environ.items() if not name.startswith(personal)} | {
        "HOME": str(home),
        "PATH": os.pathsep.join(folders),
        "RUSTUP_HOME": os.environ.get("RUSTUP_HOME", str(pathlib.Path.home() / ".rustup")),
        "PYTHON": os.path.realpath(sys.executable),
        "CHECKOUT": str(ROOT),
        "JUPYTER_TOKEN": TOKEN,
    }


def ask(path: str, body: dict[str, str] | None = None) -> Any:
    data = json.dumps(body).encode() if body else None
    request = urllib.request.Request(f"http://127.0.0.1:{PORT}/{path}", data, {"Authorization": f"token {TOKEN}"})
    with urllib.request.urlopen(request, timeout=120) as answer:
        return json.load(answer)


def answers() -> bool:
    try:
        return "version" in ask("api")
    except OSError:
        return False


def draw(kernel: str) -> None:
    """Starts a kernel in the server, and returns when it has shown its chart."""
    started = ask("api/kernels", {"name": kernel})["id"]
    socket = websocket.create_connection(f"ws://127.0.0.1:{PORT}/api/kernels/{started}/channels?token={TOKEN}", 900)
    header = {"msg_id": "1", "msg_type": "execute_request", "session": "1", "username": "", "version": "5.3"}
    # As JupyterLab sends it. A cell that nobody watches would not wait for the library.
    content = {"code": CHARTS[kernel], "silent": False, "store_history": True, "allow_stdin": True}
    socket.send(
        json.dumps({"channel": "shell", "header": header, "parent_header": {}, "metadata": {}, "content": content})
    )
    while True:
        message = json.loads(socket.recv())
        if message["msg_type"] == "error":
            sys.exit(f"the chart failed in {kernel}: {message['content']}")
        shown = message["content"].get("data", {})
        if any(kind.startswith("image/") or "<svg" in str(text) for kind, text in shown.items()):
            return


def measure(side: Side, home: pathlib.Path, has_uv: bool) -> list[float]:
    """The seconds until the installation has ended, JupyterLab answers, and the chart arrives."""
    home.mkdir(parents=True)
    env, begin = environment(home, has_uv), time.monotonic()
    with (home / "log").open("w") as log:
        if subprocess.call(side.install, shell=True, cwd=home, env=env, stdout=log, stderr=log) != 0:
            sys.exit(f"the installation failed: see {log.name}")
        times = [time.monotonic() - begin]
        command = [*side.lab.split(), "--no-browser", f"--port={PORT}"]
        lab = subprocess.Popen(command, cwd=home, env=env, stdout=log, stderr=log, start_new_session=True)
    try:
        while not answers():
            if lab.poll() is not None:
                sys.exit(f"JupyterLab did not start: see {log.name}")
            time.sleep(0.1)
        times.append(time.monotonic() - begin)
        draw(side.kernel)
        return [*times, time.monotonic() - begin]
    finally:
        if lab.poll() is None:
            os.killpg(lab.pid, signal.SIGTERM)
        lab.wait()


def main() -> None:
    arguments = argparse.ArgumentParser(description=__doc__.split("\n", 1)[0])
    arguments.add_argument("ways", nargs="*", help=f"some of {', '.join(WAYS)}; default: all")
    arguments.add_argument("--folder", type=pathlib.Path, help="where to install; default: a temporary folder")
    given = arguments.parse_args()
    if unknown := set(given.ways) - set(WAYS):
        arguments.error(f"{unknown.pop()} is not one of {', '.join(WAYS)}")
    folder = (given.folder or pathlib.Path(tempfile.mkdtemp(prefix="pillars-start-"))).resolve()
    for way in given.ways or WAYS:
        totals = []
        for side in WAYS[way]:
            installed, answering, chart = measure(side, folder / way / side.kernel, way == "uv")
            print(
                f"{way}, {side.kernel}: installed {installed:.0f} s, JupyterLab {answering:.0f} s, chart {chart:.0f} s"
            )
            totals.append(chart)
        print(f"{way}: peer/pillars {totals[1] / totals[0]:.2f}", flush=True)


if __name__ == "__main__":
    main()
