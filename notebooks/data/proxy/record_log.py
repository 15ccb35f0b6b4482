"""Sends light traffic through HAProxy on loopback, and writes its log to `quiet.log.gz` in the current folder.

It takes a quarter of an hour, and needs `haproxy` on PATH.
"""

import gzip
import os
import random
import socket
import subprocess
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

HOST = "127.0.0.1"
REQUESTS = 900
RATE = 1.0  # requests a second
PAGE_SECONDS = 0.03  # the mean time that a page takes


class Site(BaseHTTPRequestHandler):
    """Stands in for a web site. It sleeps instead of building a page, and returns an image at once."""

    def do_GET(self) -> None:
        if self.path.startswith("/products/"):
            time.sleep(random.Random(self.path).gammavariate(2, PAGE_SECONDS / 2))
        self.send_response(200)
        self.send_header("Content-Length", "2")
        self.end_headers()
        self.wfile.write(b"ok")

    def log_message(self, format: str, *args: object) -> None:
        """Only HAProxy keeps a log."""


def start_site() -> int:
    """Starts a server, and returns its port."""
    server = ThreadingHTTPServer((HOST, 0), Site)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server.server_port


def free_port() -> int:
    with socket.create_server((HOST, 0)) as listener:
        return int(listener.getsockname()[1])


def get(port: int, path: str) -> None:
    connection = HTTPConnection(HOST, port, timeout=30)
    connection.request("GET", path)
    connection.getresponse().read()
    connection.close()


def send_traffic(port: int) -> None:
    """Sends requests as a Poisson process. Threads send them, so that no request waits for an earlier one."""
    chance = random.Random(1917)
    due = time.monotonic()
    requests = []
    with ThreadPoolExecutor(32) as clients:
        for number in range(REQUESTS):
            due += chance.expovariate(RATE)
            time.sleep(max(0, due - time.monotonic()))
            [path] = chance.choices([f"/products/{number}", f"/images/{number}.png", "/stats"], weights=[83, 15, 2])
            requests.append(clients.submit(get, port, path))

    for request in requests:
        request.result()  # raises the error of a request that has failed


def main() -> None:
    ports = {f"{name}_PORT": start_site() for name in ("PAGE1", "PAGE2", "IMAGE1")}
    ports["PROXY_PORT"] = free_port()
    environment = os.environ | {name: str(port) for name, port in ports.items()} | {"TZ": "UTC"}
    command = ["haproxy", "-db", "-f", str(Path(__file__).with_name("haproxy.cfg"))]

    with tempfile.TemporaryFile() as log:
        with subprocess.Popen(command, env=environment, stdout=log) as proxy:
            try:
                # A connection that probes whether HAProxy is ready would appear in the log, so we just wait.
                time.sleep(5)
                send_traffic(ports["PROXY_PORT"])
                time.sleep(1)  # lets HAProxy log the last request
            finally:
                proxy.terminate()
        log.seek(0)
        Path("quiet.log.gz").write_bytes(gzip.compress(log.read(), mtime=0))


if __name__ == "__main__":
    main()
