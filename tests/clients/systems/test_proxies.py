"""Plans from the logs of a real nginx and a real HAProxy, beside measurements at twice the traffic.

Each proxy has its default settings, so it passes every request on, and the queue is behind it. All loads run at
the same time on loopback, with seeded arrivals and service times. The workers sleep, so they share nothing.
"""

import asyncio
import contextlib
import os
import pathlib
import random
import re
import shutil
import socket
import subprocess
import tempfile

import pytest
from one_kernel import OneKernel

pytestmark = [pytest.mark.full(part="library"), pytest.mark.alone]

WORKERS, RATE, SERVICE, SECONDS = 4, 15, 0.2, 180
# The objective. In theory, 7 workers give 0.89 s at twice the traffic, 8 give 0.68 s, and 9 give 0.63 s.
SHARE, WITHIN = 0.95, 0.8
TRIED = range(6, 10)
MONITOR = 0.7

NGINX = """daemon off; master_process off; pid {folder}/pid; error_log stderr;
events {{}}
http {{
    log_format timed '$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent '
                     '"$http_referer" "$http_user_agent" $request_time $msec';
    access_log {folder}/access.log timed;
    client_body_temp_path {folder}; proxy_temp_path {folder}; fastcgi_temp_path {folder};
    uwsgi_temp_path {folder}; scgi_temp_path {folder};
    server {{
        listen 127.0.0.1:{port};
        location / {{ proxy_pass http://127.0.0.1:{pool}; }}
    }}
}}
"""
HAPROXY = """global
    log stdout format raw local0
defaults
    mode http
    log global
    option httplog
    timeout connect 5s
    timeout client 50s
    timeout server 50s
frontend web
    bind 127.0.0.1:{port}
    default_backend app
backend app
    option httpchk GET /health
    server pool 127.0.0.1:{pool} check
"""
PROXIES = {"nginx": (NGINX, ["-e", "stderr", "-c"]), "haproxy": (HAPROXY, ["-db", "-f"])}
PLAN = """{{
    let fit = Table::read_log("{log}")?.requests().fit();
    let plan = fit.plan(2.0, {share}, {within});
    println!("{{fit}}\\n{{plan}}\\nfound {{}}, planned {{:?}}", fit.servers, plan.servers);
}}"""


def program(name):
    found = shutil.which(name, path=f"{os.environ['PATH']}:/usr/sbin")
    assert found, f"{name} is not installed; on Debian, run `apt-get install {name}`"
    return found


def start_proxy(name, folder, **ports):
    settings, options = PROXIES[name]
    folder.mkdir()
    (folder / "settings").write_text(settings.format(folder=folder, **ports))
    with open(folder / "access.log", "a") as log:
        return subprocess.Popen([program(name), *options, folder / "settings"], stdout=log)


async def pool(workers):
    """Starts workers behind one queue. A request names its service time; a health check needs no worker."""
    queue = asyncio.Queue()

    async def work():
        while True:
            seconds, done = await queue.get()
            await asyncio.sleep(seconds)
            done.set()

    async def answer(reader, writer):
        with contextlib.closing(writer), contextlib.suppress(ConnectionError, asyncio.IncompleteReadError):
            if asked := re.search(rb"(?i)x-work: (\S+)", await reader.readuntil(b"\r\n\r\n")):
                done = asyncio.Event()
                queue.put_nowait((float(asked[1]), done))
                await done.wait()
            writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok")

    server = await asyncio.start_server(answer, "127.0.0.1", 0)
    return server, [asyncio.create_task(work()) for _ in range(workers)]


async def get(port, path, header=""):
    """The response time of one request."""
    clock = asyncio.get_running_loop().time
    start = clock()
    reader, writer = await asyncio.open_connection("127.0.0.1", port)
    with contextlib.closing(writer):
        writer.write(f"GET {path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n{header}\r\n".encode())
        answer = await reader.read()
    assert answer.startswith(b"HTTP/1.1 200"), answer
    return clock() - start


@contextlib.asynccontextmanager
async def system(name, workers, folder, address):
    """A proxy in front of a pool. `address` is a bound socket, which keeps the proxy's port free until it starts."""
    server, tasks = await pool(workers)
    port = address.getsockname()[1]
    proxy = start_proxy(name, folder, port=port, pool=server.sockets[0].getsockname()[1])
    try:
        while True:
            assert proxy.poll() is None, f"{name} did not start"
            with contextlib.suppress(ConnectionRefusedError):
                await get(port, "/health")
                break
            await asyncio.sleep(0.1)
        yield port
    finally:
        proxy.terminate()
        await asyncio.to_thread(proxy.wait)
        server.close()
        for task in tasks:
            task.cancel()


async def monitor(port):
    while True:
        await asyncio.sleep(MONITOR)
        await get(port, "/health")


async def measure(name, workers, rate, folder):
    """The time within which the objective's share of the requests of an open Poisson load was answered."""
    chance, clock, requests = random.Random(f"{name} {rate}"), asyncio.get_running_loop().time, []
    with socket.socket() as address:
        address.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        address.bind(("127.0.0.1", 0))
        async with system(name, workers, folder / f"{name}-{workers}", address) as port:
            checks, due = asyncio.create_task(monitor(port)), clock()
            for _ in range(rate * SECONDS):
                due += chance.expovariate(rate)
                await asyncio.sleep(due - clock())
                work = f"X-Work: {chance.expovariate(1 / SERVICE)}\r\n"
                requests.append(asyncio.create_task(get(port, "/api", work)))
            times = sorted(await asyncio.gather(*requests))
            checks.cancel()
    return times[int(SHARE * len(times))]


async def experiment(folder):
    """The measured time for each proxy and number of workers: today's system, and others at twice its traffic."""
    loads = [(name, workers) for name in PROXIES for workers in [WORKERS, *TRIED]]
    runs = (measure(name, workers, RATE if workers == WORKERS else 2 * RATE, folder) for name, workers in loads)
    return dict(zip(loads, await asyncio.gather(*runs)))


class Proxies(OneKernel):
    def test_the_plan_for_twice_the_traffic_is_within_one_server_of_the_measurement(self):
        with tempfile.TemporaryDirectory() as folder:
            measured = asyncio.run(experiment(pathlib.Path(folder)))
            for name in PROXIES:
                with self.subTest(name):
                    said = self.printed(
                        PLAN.format(log=f"{folder}/{name}-{WORKERS}/access.log", share=SHARE, within=WITHIN)
                    )
                    times = {workers: round(measured[name, workers], 3) for workers in TRIED}
                    print(f"{name}\n{said}measured at twice the traffic: {times}\n")
                    enough = [workers for workers in TRIED if times[workers] <= WITHIN]
                    self.assertTrue(enough and enough[0] > TRIED[0], times)
                    self.assertIn(f"found {WORKERS},", said)
                    self.assertIn("The model is validated", said)
                    self.assertIn("/health", said)
                    self.assertAlmostEqual(int(re.search(r"planned Some\((\d+)\)", said)[1]), enough[0], delta=1)

    def printed(self, code):
        messages = self.run_cell(code)
        self.assertFalse([message["content"] for message in messages if message["msg_type"] == "error"])
        return "".join(message["content"].get("text", "") for message in messages)
