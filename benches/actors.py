"""Protocols written in a cell, model checked beside stateright and simulated: `python3 benches/actors.py`.

Needs a kernel that `pillars install` has made known, and jupyter_client. It builds benches/cluster_peer.
"""

import os
import subprocess
from pathlib import Path
from typing import Any

from jupyter_client.blocking.client import BlockingKernelClient
from jupyter_client.manager import start_new_kernel

ROOT = Path(__file__).resolve().parent.parent

# The protocol of benches/cluster_peer/src/synod.rs.
SYNOD = """
data! {
    type Vote = Option<(usize, usize)>;
    enum Message { Prepare, Promise(Vote), Accept(usize), Accepted(usize) }
    #[derive(Default)]
    struct Acceptor { promised: usize, vote: Vote }
    #[derive(Default)]
    struct Proposer { promises: BTreeMap<usize, Vote>, accepted: BTreeSet<usize>, decided: Option<usize> }
}
impl Actor for Acceptor {
    type Object = NoClients;
    type Message = Message;
    fn on_message(&mut self, ballot: usize, message: Message, cx: &mut Context<Self>) {
        match message {
            Message::Prepare if ballot > self.promised => {
                self.promised = ballot;
                cx.send(ballot, Message::Promise(self.vote));
            }
            Message::Accept(value) if ballot >= self.promised => {
                (self.promised, self.vote) = (ballot, Some((ballot, value)));
                cx.send(ballot, Message::Accepted(value));
            }
            _ => {}
        }
    }
}
impl Actor for Proposer {
    type Object = NoClients;
    type Message = Message;
    fn on_start(&mut self, cx: &mut Context<Self>) { cx.to_role("acceptor", Message::Prepare) }
    fn on_message(&mut self, from: usize, message: Message, cx: &mut Context<Self>) {
        let majority = cx.role("acceptor").len() / 2 + 1;
        match message {
            Message::Promise(vote) if self.promises.len() < majority => {
                self.promises.insert(from, vote);
                if self.promises.len() == majority {
                    let value = self.promises.values().flatten().max().map_or(cx.node(), |it| it.1);
                    cx.to_role("acceptor", Message::Accept(value));
                }
            }
            Message::Accepted(value) if self.decided.is_none() => {
                self.accepted.insert(from);
                self.decided = (self.accepted.len() == majority).then_some(value);
            }
            _ => {}
        }
    }
}
fn synod(acceptors: usize, repeats: bool) -> System<NoClients> {
    let system = System::new()
        .role("acceptor", acceptors, |_| Acceptor::default())
        .role("proposer", 2, |_| Proposer::default())
        .invariant("agreement", |nodes| {
            let mut decided = nodes.of::<Proposer>().filter_map(|it| it.decided);
            decided.next().is_none_or(|first| decided.all(|other| other == first))
        });
    if repeats { system } else { system.without(FaultKind::Duplication) }
}
fn combinations(system: System<NoClients>) -> usize {
    let seen = Arc::new(std::sync::Mutex::new(BTreeSet::new()));
    let all = seen.clone();
    let recorded = system.invariant("recorded", move |nodes| {
        let (acceptors, proposers) = (nodes.of::<Acceptor>(), nodes.of::<Proposer>());
        let both = (acceptors.collect::<Vec<_>>(), proposers.collect::<Vec<_>>());
        all.lock().unwrap().insert(format!("{both:?}"));
        true
    });
    assert!(recorded.search().crashes(0).run().holds());
    seen.lock().unwrap().len()
}
"""

SEARCH = """let start = std::time::Instant::now();
let found = synod({0}, {1}).search().crashes(0).run();
let seconds = start.elapsed().as_secs_f64();
assert!(found.holds());
println!("{{}} {{}} {{seconds}}", combinations(synod({0}, {1})), found.searches()[0].states);"""

ABD = """fn persist(record: Stamped, cx: &mut Context<Register>) { cx.write(record); cx.sync() }
fn writes_back() -> bool { true }
"""

SIMULATE = """let scenario = Scenario::nodes(3).clients(10).until(100_000.0);
let start = std::time::Instant::now();
let steps: u64 = {0};
println!("{{}}", steps as f64 / start.elapsed().as_secs_f64());"""

SIMULATED = {
    "ABD as an actor in a cell": "(0..4).map(|run| system().outcome(&scenario, run).steps).sum()",
    "the library's ABD": "(0..4).map(|run| System::of(3, Abd::new).outcome(&scenario, run).steps).sum()",
}


def printed(client: BlockingKernelClient, code: str) -> list[float]:
    texts: list[str] = []

    def keep(message: dict[str, Any]) -> None:
        if message["content"].get("name") == "stdout":
            texts.append(message["content"]["text"])

    reply = client.execute_interactive(code, timeout=600, output_hook=keep)["content"]
    assert reply["status"] == "ok", reply
    return [float(word) for word in "".join(texts).split()]


def stateright() -> list[list[str]]:
    manifest, target = ROOT / "benches/cluster_peer/Cargo.toml", ROOT / "target/tmp/cluster_peer"
    command = ["cargo", "run", "--quiet", "--release", "--manifest-path", str(manifest), "--target-dir", str(target)]
    lines = subprocess.run([*command, "synod"], check=True, stdout=subprocess.PIPE, text=True).stdout
    return [line.split("\t") for line in lines.splitlines()]


def main() -> None:
    peer = stateright()
    manager, client = start_new_kernel(kernel_name="pillars", env=os.environ | {"RAYON_NUM_THREADS": "1"})
    try:
        printed(client, SYNOD)
        for acceptors, repeats, combinations, states, seconds in peer:
            own_combinations, own_states, own_seconds = printed(client, SEARCH.format(acceptors, repeats))
            # The searches count the network differently, but the nodes must reach the same states in both.
            assert own_combinations == int(combinations), (own_combinations, combinations)
            print(
                f"Paxos, {acceptors} acceptors, repeated messages: {repeats}, {combinations} combinations of states: "
                f"stateright {states} states in {float(seconds):.3f} s, Pillars {own_states:.0f} in "
                f"{own_seconds:.3f} s, {float(seconds) / own_seconds:.1f} times as fast"
            )
        printed(client, ABD + (ROOT / "tests/tools/actors/protocols/abd.rs").read_text())
        for who, steps in SIMULATED.items():
            print(f"{who}: {printed(client, SIMULATE.format(steps))[0] / 1e6:.1f} million events a second")
    finally:
        client.stop_channels()
        manager.shutdown_kernel()


if __name__ == "__main__":
    main()
