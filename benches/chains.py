"""Stationary distributions, in a cell and by scipy: `python3 benches/chains.py`.

Needs a kernel that `pillars install` has made known, jupyter_client and scipy. Both sides build the chain from a
function that lists the transitions, and then solve it. The times are medians, without compiling.

Two queues in tandem are solved by elimination on both sides, and 14 repairable machines by iteration.
"""

import json
import statistics
import time
from functools import partial
from typing import Any

import numpy as np
from jupyter_client.manager import start_new_kernel
from scipy.sparse import coo_array
from scipy.sparse.linalg import bicgstab, spsolve

ROUNDS = 9

CELL = """let tandem = |(first, second): (u32, u32)| {
    let mut next = vec![];
    if first < ROOM { next.push(((first + 1, second), 0.9)); }
    if first > 0 && second < ROOM { next.push(((first - 1, second + 1), 1.0)); }
    if second > 0 { next.push(((first, second - 1), 1.1)); }
    next
};
let begin = std::time::Instant::now();
let chain = MarkovChain::continuous((0, 0), tandem);
let built = std::time::Instant::now();
let stationary = chain.stationary().unwrap();
let times = [built - begin, built.elapsed()].map(|time| time.as_secs_f64());
println!("{:?}", [times[0], times[1], stationary.mean(|(first, second)| (first + second) as f64)]);"""

MACHINES = """let rate = |down: u32, at: u32| if down >> at & 1 == 1 { 1.0 } else { 0.01 * f64::from(at + 1) };
let begin = std::time::Instant::now();
let chain = MarkovChain::continuous(0, |down| (0..14).map(|at| (down ^ 1 << at, rate(down, at))).collect());
let built = std::time::Instant::now();
let stationary = chain.stationary().unwrap();
let times = [built - begin, built.elapsed()].map(|time| time.as_secs_f64());
println!("{:?}", [times[0], times[1], stationary.probability(0)]);"""


def transitions(first: int, second: int, room: int) -> list[tuple[int, int, float]]:
    following = []
    if first < room:
        following.append((first + 1, second, 0.9))
    if first > 0 and second < room:
        following.append((first - 1, second + 1, 1.0))
    if second > 0:
        following.append((first, second - 1, 1.1))
    return following


def by_scipy(room: int) -> list[float]:
    """The seconds to build and to solve, and the mean number of customers."""
    begin, side = time.perf_counter(), room + 1
    entries = []
    for state in range(side * side):
        for first, second, rate in transitions(state // side, state % side, room):
            entries += [(first * side + second, state, rate), (state, state, -rate)]
    rows, columns, rates = zip(*entries, strict=True)
    balance = coo_array((rates, (rows, columns))).tocsc()

    # Fixing the weight of the first state keeps the matrix sparse, unlike an equation for the sum.
    built = time.perf_counter()
    weights = np.append(1.0, spsolve(balance[1:, 1:], -balance[1:, [0]].toarray()))
    solved = time.perf_counter()
    customers = np.add.outer(np.arange(side), np.arange(side)).ravel()
    return [built - begin, solved - built, float(customers @ weights / weights.sum())]


def machines_by_scipy() -> list[float]:
    """The seconds to build and to solve, and the probability that all machines are up."""
    begin, entries = time.perf_counter(), []
    for down in range(1 << 14):
        for at in range(14):
            rate = 1.0 if down >> at & 1 else 0.01 * (at + 1)
            entries += [(down ^ 1 << at, down, rate), (down, down, -rate)]
    rows, columns, rates = zip(*entries, strict=True)
    balance = coo_array((rates, (rows, columns))).tocsc()

    built = time.perf_counter()
    weights, has_failed = bicgstab(balance[1:, 1:], -balance[1:, [0]].toarray().ravel(), rtol=1e-12)
    assert not has_failed
    return [built - begin, time.perf_counter() - built, float(1 / (1 + weights.sum()))]


def in_cell(client: Any, code: str) -> list[float]:
    messages: list[Any] = []
    reply = client.execute_interactive(code, output_hook=messages.append, timeout=300)
    assert reply["content"]["status"] == "ok", reply["content"]
    printed = "".join(message["content"].get("text", "") for message in messages)
    return [float(number) for number in json.loads(printed)]


def medians(rounds: list[list[float]]) -> list[float]:
    return [statistics.median(column) for column in zip(*rounds, strict=True)]


def main() -> None:
    manager, client = start_new_kernel(kernel_name="pillars")
    try:
        for name, code, peer in [
            ("10,000 states in tandem", CELL.replace("ROOM", "99"), partial(by_scipy, 99)),
            ("90,000 states in tandem", CELL.replace("ROOM", "299"), partial(by_scipy, 299)),
            ("14 machines", MACHINES, partial(machines_by_scipy)),
        ]:
            ours = medians([in_cell(client, code) for _ in range(ROUNDS)])
            theirs = medians([peer() for _ in range(ROUNDS)])
            assert abs(ours[2] / theirs[2] - 1) < 1e-9, (ours, theirs)
            for step, our, their in zip(("build", "solve"), ours, theirs, strict=False):
                print(f"{name}, {step}: {1000 * our:.0f} ms; scipy {their / our:.1f}×")
    finally:
        client.stop_channels()
        manager.shutdown_kernel()


if __name__ == "__main__":
    main()
