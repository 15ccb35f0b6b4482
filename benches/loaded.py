"""The quorum store of docs/experiments.md under load: `python3 benches/loaded.py`.

It is compared with SimPy on one thread, disturbed in a live view, and overloaded up to the limit of a run. Needs Linux,
a kernel that `pillars install` has made known, jupyter_client and simpy.
"""

import json
import os
import random
import re
import statistics
import time
from collections.abc import Generator, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import simpy
from jupyter_client.manager import start_new_kernel

GUIDE = (Path(__file__).parents[1] / "docs/experiments.md").read_text("utf-8")
NODES, QUORUM, RATE, SERVICE, LATENCY, UNTIL = 5, 3, 0.7, 0.5, 2.0, 30_000.0
ROUNDS = 5

SCENARIO = f"Scenario::nodes({NODES}).service(Distribution::exponential({SERVICE}))"
STORE = f"store({NODES}, {QUORUM}, {QUORUM})"
TIMED = f"""let scenario = {SCENARIO}.arrivals(Arrivals::poisson({RATE})).until({UNTIL});
let start = std::time::Instant::now();
let mean = {STORE}.outcome(&scenario, RUN).over_time(1000.0).total().mean.unwrap();
println!("{{}} {{mean}}", start.elapsed().as_secs_f64());"""
VIEW = f"""let scenario = {SCENARIO}.arrivals(Arrivals::poisson(RATE)).until(70_000.0);
LiveView::of("", &{STORE}, &scenario).beside(&LiveView::of("", &store({NODES}, 1, 1), &scenario)).play();"""
# Each request times out and is retried three times, which makes about 240,000 attempts.
OVERLOAD = f"""let scenario = {SCENARIO}.arrivals(Arrivals::poisson(2.0)).retries(Backoff::constant(1.0, 3));
let start = std::time::Instant::now();
let runs = {STORE}.simulate(&scenario.until(30_000.0), Trials::runs(2));
let attempts = runs.over_time(1000.0).total().attempts;
let status = std::fs::read_to_string("/proc/self/status").unwrap();
let peak = status.lines().find(|line| line.starts_with("VmHWM")).unwrap();
println!("two overloaded runs: {{attempts}} attempts, {{:.1?}}, {{peak}}", start.elapsed());"""

Process = Generator[Any, Any, None]


def in_simpy() -> tuple[float, float]:
    """The seconds, and the mean latency."""
    env, latencies, copies = simpy.Environment(), [], [0] * NODES
    servers = [simpy.Resource(env) for _ in range(NODES)]

    def serve(node: int) -> Process:
        with servers[node].request() as turn:
            yield turn
            yield env.timeout(random.expovariate(1 / SERVICE))

    def ask(node: int, other: int, version: int, told: list[int], sent: float) -> Process:
        yield env.timeout(random.expovariate(1 / LATENCY))
        yield from serve(other)
        copy = copies[other] = max(copies[other], version)
        yield env.timeout(random.expovariate(1 / LATENCY))
        yield from serve(node)
        told.append(copy)
        if len(told) == QUORUM:
            latencies.append(env.now - sent)

    def request(node: int, version: int, sent: float) -> Process:
        yield from serve(node)
        copies[node] = max(copies[node], version)
        told = [copies[node]]
        for other in range(NODES):
            if other != node:
                env.process(ask(node, other, version, told, sent))

    def arrivals() -> Process:
        for number in range(int(RATE * UNTIL)):
            yield env.timeout(random.expovariate(RATE))
            env.process(request(random.randrange(NODES), random.choice((0, number)), env.now))

    start = time.perf_counter()
    env.process(arrivals())
    env.run()
    return time.perf_counter() - start, statistics.fmean(latencies)


@contextmanager
def kernel(threads: int) -> Iterator[Any]:
    """A client whose kernel knows the guide's store."""
    manager, client = start_new_kernel(kernel_name="pillars", env=os.environ | {"RAYON_NUM_THREADS": str(threads)})
    try:
        run(client, re.findall(r"```rust\n(.*?)```", GUIDE, re.DOTALL)[0])
        yield client
    finally:
        client.stop_channels()
        manager.shutdown_kernel()


def run(client: Any, code: str) -> list[Any]:
    """The contents of a cell's messages."""
    messages: list[Any] = []
    reply = client.execute_interactive(code, timeout=600, output_hook=messages.append)["content"]
    assert reply["status"] == "ok", reply
    return [message["content"] for message in messages]


def printed(client: Any, code: str) -> str:
    return "".join(content.get("text", "") for content in run(client, code))


def intervention(client: Any, field: str, session: str) -> float:
    """The seconds from writing a session into the view's field to the arrival of its film."""
    data = {"method": "update", "state": {"value": json.dumps({"session": session})}}
    start = time.perf_counter()
    client.shell_channel.send(client.session.msg("comm_msg", {"comm_id": field, "data": data}))
    while "data-news" not in str(client.get_iopub_msg(timeout=60)["content"].get("data", {}).get("state")):
        pass
    return time.perf_counter() - start


def main() -> None:
    random.seed(1)
    with kernel(threads=1) as client:
        ours, theirs = [], []
        for number in range(ROUNDS):
            ours.append([float(it) for it in printed(client, TIMED.replace("RUN", str(number))).split()])
            theirs.append(in_simpy())
    (seconds, mean), (peer, peer_mean) = (map(statistics.median, zip(*it, strict=True)) for it in (ours, theirs))
    assert abs(mean / peer_mean - 1) < 0.03, (mean, peer_mean)
    print(f"a mean latency of {mean:.2f} ms: {seconds:.3f} s, the first time {ours[0][0]:.3f} s", end="; ")
    print(f"SimPy: {peer_mean:.2f} ms, {peer / seconds:.0f} times as long")

    for rate in (0.1, 0.3, RATE):
        with kernel(threads=2) as client:
            field = next(it["comm_id"] for it in run(client, VIEW.replace("RATE", str(rate))) if "TextModel" in str(it))
            times = []
            for node in range(NODES):
                time.sleep(1)
                times.append(intervention(client, field, f"at 60000: crash {node}"))
        print(
            f"an intervention after a minute, at {1000 * rate:.0f} a second: {1000 * statistics.median(times):.0f} ms"
        )

    with kernel(threads=1) as client:
        print(printed(client, OVERLOAD), end="")


if __name__ == "__main__":
    main()
