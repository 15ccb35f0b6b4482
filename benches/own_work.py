"""The speed of code that a reader writes: `python3 benches/own_work.py`.

Needs a kernel that `pillars install` has made known, jupyter_client and pandas. Each time is the best of a few rounds, and
is taken inside the cell, so it includes no compiling.
"""

import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd
from edits import ROOT, code_cells, kernel

TIMED = """let round = || {{ let begin = std::time::Instant::now(); std::hint::black_box({code}); begin.elapsed() }};
println!("{{}}", (0..{rounds}).map(|_| round()).min().unwrap().as_secs_f64());"""

COUNTER = """static LOG: [u64; 200_000] = [7; 200_000];
fn count(wanted: u64) -> u64 {
    let mut found = 0;
    for entry in std::hint::black_box(&LOG) { if *entry == wanted % 9 { found += 1; } }
    found + 1
}"""
ACTOR = """data! { struct Counting { calls: u64, total: u64 } }
impl Actor for Counting {
    type Object = NoClients;
    type Message = ();
    fn on_start(&mut self, cx: &mut Context<Self>) { cx.set_timer((), 0.1); }
    fn on_message(&mut self, _: usize, _: (), cx: &mut Context<Self>) {
        (self.calls, self.total) = (self.calls + 1, self.total + count(self.total));
        if self.calls < 500 { cx.set_timer((), 0.1); }
    }
}"""
INSIDE = "System::of(1, |_| Counting { calls: 0, total: 0 }).outcome(&Scenario::nodes(1), 0).steps"
OUTSIDE = "(0..500).fold(0, |total, _| total + count(total))"

STORES = ["raft(3)", "System::of(3, Raft::new)"]
RUN = "{}.outcome(&Scenario::nodes(3).arrivals(Arrivals::poisson(0.3)).until({:.1f}), 1).steps"
SEARCH = """{}.find_outage(&Scenario::nodes(3).arrivals(Arrivals::poisson(0.2)).timeout(500.0)
    .service(Distribution::exponential(0.2)).retries(Backoff::constant(10.0, 3)), 1)"""


def show(task: str, seconds: float, peer: str, other: float) -> None:
    print(f"{task}: {seconds:.2f} s, which is {seconds / other:.1f} times as long as {peer}", flush=True)


def group_by(run: Callable[[str], bool], timed: Callable[[str, int], float]) -> None:
    chance, times = np.random.default_rng(1), []
    frame = pd.DataFrame({"key": chance.integers(0, 200_000, 1_000_000), "ms": chance.exponential(9, 1_000_000)})
    for _ in range(3):
        begin, groups = time.perf_counter(), frame.groupby("key")["ms"]
        count, _ = len(groups.agg(["count", "mean"])), groups.quantile([0.5, 0.95, 0.99])
        times.append(time.perf_counter() - begin)

    with tempfile.TemporaryDirectory() as folder:
        frame.to_csv(Path(folder, "log.csv"), index=False)
        assert run(f'let log = Table::read_csv("{folder}/log.csv")?; assert_eq!(log.by("key", "ms").rows(), {count});')
    show("Table::by on a million rows", timed('log.by("key", "ms")', 3), "pandas", min(times))


def main() -> None:
    printed: list[str] = []

    def listen(message: dict[str, Any]) -> None:
        if message["content"].get("name") == "stdout":
            printed.extend(message["content"]["text"].split())

    with kernel("pillars", ROOT / "notebooks", listen) as run:

        def timed(code: str, rounds: int) -> float:
            assert run(TIMED.format(code=code, rounds=rounds)), code
            return float(printed[-1])

        assert run(COUNTER) and run(ACTOR)
        show("a loop in a handler", timed(INSIDE, 5), "outside", timed(OUTSIDE, 5))
        group_by(run, timed)

        # The chapter's Raft is complete after its cell `commitment`.
        cells = code_cells(ROOT / "notebooks/07a-replicated-log.ipynb")
        assert all(run(cell["source"]) for cell in cells[: [it["id"] for it in cells].index("commitment") + 1])
        for until in (8_000, 32_000, 128_000):
            own, library = (timed(RUN.format(store, until), 3) for store in STORES)
            show(f"{until // 1000} s of chapter 7a's Raft", own, "the library's", library)
        own, library = (timed(SEARCH.format(store), 1) for store in STORES)
        show("the outage finder on chapter 7a's Raft", own, "on the library's", library)


if __name__ == "__main__":
    main()
