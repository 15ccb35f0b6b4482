"""Records thirty histories of etcd on loopback, and writes them to the current folder.

It takes about five minutes, and needs `etcd` on PATH. All clients run in one thread. A client logs an invocation before
it sends the request, and logs the result after it has received the response. So if the log says that one operation
ended before another began, then it did, however busy the machine was.
"""

import asyncio
import base64
import contextlib
import json
import random
import socket
import subprocess
import tempfile
import time
from collections.abc import AsyncIterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

HOST = "127.0.0.1"
NODES = 3
CLIENTS = 2 * NODES  # each node has one client that reads, and one that updates
VALUES = 5

# All times are in seconds.
DURATION = 4.0
PARTITION = (1.0, 3.5)
LONGEST_PAUSE = 0.5
TIMEOUT = 1.0

# What a request raises if it gets no response, or an error.
NO_RESULT = (OSError, asyncio.TimeoutError)


def free_ports(count: int) -> list[int]:
    with contextlib.ExitStack() as stack:
        listeners = [stack.enter_context(socket.create_server((HOST, 0))) for _ in range(count)]
        return [listener.getsockname()[1] for listener in listeners]


def url(port: int) -> str:
    return f"http://{HOST}:{port}"


@dataclass
class Network:
    """Relays the connections between the nodes, and can cut one node off from the others."""

    relay_ports: list[int]
    peer_ports: list[int]
    isolated: int | None = None

    async def relay(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        receiver = self.relay_ports.index(writer.get_extra_info("sockname")[1])
        ends = {receiver}

        async def forward(source: asyncio.StreamReader, target: asyncio.StreamWriter) -> None:
            with contextlib.closing(target), contextlib.suppress(OSError):
                while data := await source.read(65536):
                    # A node that sends messages of Raft names its own address in the header of the request.
                    ends.update(node for node, port in enumerate(self.relay_ports) if url(port).encode() in data)
                    while self.isolated in ends:
                        await asyncio.sleep(0.01)
                    target.write(data)

        with contextlib.closing(writer), contextlib.suppress(OSError, asyncio.CancelledError):
            peer_reader, peer_writer = await asyncio.open_connection(HOST, self.peer_ports[receiver])
            await asyncio.gather(forward(reader, peer_writer), forward(peer_reader, writer))

    async def partition(self, node: int) -> None:
        begin, end = PARTITION
        await asyncio.sleep(begin)
        self.isolated = node
        await asyncio.sleep(end - begin)
        self.isolated = None


async def post(port: int, path: str, body: dict[str, Any]) -> Any:
    """Sends a request to etcd's JSON gateway, and returns the response."""
    text = json.dumps(body)
    reader, writer = await asyncio.open_connection(HOST, port)
    with contextlib.closing(writer):
        writer.write(f"POST /v3/kv/{path} HTTP/1.0\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())
        response = await asyncio.wait_for(reader.read(), TIMEOUT)

    if not response.startswith(b"HTTP/1.0 200"):
        raise ConnectionError(response)
    return json.loads(response.partition(b"\r\n\r\n")[2])


def encoded(value: object) -> str:
    return base64.b64encode(str(value).encode()).decode()


KEY = {"key": encoded("register")}


async def read(port: int, is_local: bool) -> str:
    response = await post(port, "range", KEY | {"serializable": is_local})
    return base64.b64decode(response["kvs"][0]["value"]).decode() if "kvs" in response else "nil"


async def write(port: int, new: int) -> None:
    await post(port, "put", KEY | {"value": encoded(new)})


async def compare_and_set(port: int, old: int, new: int) -> bool:
    condition = KEY | {"target": "VALUE", "result": "EQUAL", "value": encoded(old)}
    action = {"request_put": KEY | {"value": encoded(new)}}
    response = await post(port, "txn", {"compare": [condition], "success": [action]})
    return bool(response.get("succeeded"))


async def wait_until_ready(port: int) -> None:
    """A linearizable read succeeds only when the node knows a leader."""
    for _ in range(300):
        with contextlib.suppress(*NO_RESULT):
            await read(port, is_local=False)
            return
        await asyncio.sleep(0.1)
    raise SystemExit(f"etcd does not answer on port {port}: this script needs version 3.4 of etcd")


def start_node(node: int, network: Network, client_port: int, folder: str) -> subprocess.Popen[bytes]:
    """The node advertises the address of its relay, so all other nodes reach it through that relay."""
    members = ",".join(f"n{member}={url(port)}" for member, port in enumerate(network.relay_ports))
    command = [
        "etcd",
        f"--name=n{node}",
        f"--initial-cluster={members}",
        f"--listen-peer-urls={url(network.peer_ports[node])}",
        f"--initial-advertise-peer-urls={url(network.relay_ports[node])}",
        f"--listen-client-urls={url(client_port)}",
        f"--advertise-client-urls={url(client_port)}",
    ]
    return subprocess.Popen(command, cwd=folder, stderr=subprocess.DEVNULL)


@contextlib.asynccontextmanager
async def cluster() -> AsyncIterator[tuple[Network, list[int]]]:
    """Starts a new cluster, and yields its network and its ports for clients."""
    ports = free_ports(3 * NODES)
    network, client_ports = Network(relay_ports=ports[0::3], peer_ports=ports[1::3]), ports[2::3]

    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(tempfile.TemporaryDirectory())
        for node in range(NODES):
            relay = await asyncio.start_server(network.relay, HOST, network.relay_ports[node])
            stack.callback(relay.close)
            process = stack.enter_context(start_node(node, network, client_ports[node], folder))
            stack.callback(process.kill)

        for port in client_ports:
            await wait_until_ready(port)
        yield network, client_ports


@dataclass
class History:
    has_local_reads: bool
    lines: list[str] = field(default_factory=list)

    def log(self, process: int, kind: str, function: str, value: object) -> None:
        self.lines.append(f"INFO  jepsen.util - {process}\t:{kind}\t:{function}\t{value}\n")

    async def perform(self, process: int, port: int, function: str, chance: random.Random) -> bool:
        """Performs and logs an operation with random values. Returns whether the client knows what effect it had."""
        old, new = chance.randrange(VALUES), chance.randrange(VALUES)
        argument = {"read": "nil", "write": str(new), "cas": f"[{old} {new}]"}[function]

        self.log(process, "invoke", function, argument)
        try:
            if function == "read":
                self.log(process, "ok", function, await read(port, self.has_local_reads))
            elif function == "write":
                await write(port, new)
                self.log(process, "ok", function, argument)
            else:
                has_swapped = await compare_and_set(port, old, new)
                self.log(process, "ok" if has_swapped else "fail", function, argument)
        except NO_RESULT:
            # A read has no effect in any case, but an update may still take effect later.
            self.log(process, "fail" if function == "read" else "info", function, ":timed-out")
            return function == "read"
        return True

    async def client(self, process: int, port: int, chance: random.Random) -> None:
        functions = ["read"] if process < NODES else ["write", "cas"]
        end = time.monotonic() + DURATION
        while time.monotonic() < end:
            await asyncio.sleep(chance.uniform(0, LONGEST_PAUSE))
            if not await self.perform(process, port, chance.choice(functions), chance):
                # The operation stays pending forever, so the client continues as a new process.
                process += CLIENTS


async def record(number: int, has_local_reads: bool, has_partition: bool) -> None:
    history = History(has_local_reads)
    async with cluster() as (network, ports):
        tasks = [
            history.client(client, ports[client % NODES], random.Random(f"{number} {client}"))
            for client in range(CLIENTS)
        ]
        if has_partition:
            tasks.append(network.partition(number % NODES))
        await asyncio.gather(*tasks)
    Path(f"etcd-{number:02}.log").write_text("".join(history.lines))


def main() -> None:
    for number in range(30):
        asyncio.run(record(number, has_local_reads=number < 20, has_partition=number >= 10))


if __name__ == "__main__":
    main()
