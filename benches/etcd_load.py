"""Whether a scenario predicts the load at which real etcd's latency doubles: `python3 benches/etcd_load.py`.

Three nodes of etcd run on this machine, and their leader gets writes as a Poisson process. The models see only a low
load: its median latency, and the processor time of a write. Needs Linux, etcd on PATH, and what benches/loaded.py needs.
"""

from loaded import kernel, printed

ETCD = r"""use pillars::real::*;
use std::io::{Read, Write};
use std::time::{Duration, Instant};

fn post(stream: &mut std::net::TcpStream, path: &str, body: &str) -> String {
    let request = format!("POST /v3/{path} HTTP/1.1\r\nHost: etcd\r\nContent-Length: {}\r\n\r\n{body}", body.len());
    stream.write_all(request.as_bytes()).unwrap();
    let (mut answer, mut bytes) = (String::new(), [0; 2048]);
    while !answer.contains('}') {
        let count = stream.read(&mut bytes).unwrap();
        assert!(count > 0, "etcd has closed the connection");
        answer += &String::from_utf8_lossy(&bytes[..count]);
    }
    assert!(answer.starts_with("HTTP/1.1 200"), "{answer}");
    answer
}

// The median time from when a write is due until its answer, in ms. There are enough connections for an open load.
fn measured(port: u16, per_second: f64, seconds: f64) -> f64 {
    const CONNECTIONS: usize = 64;
    let (mut random, mut time) = (Rng::new(1, 0, "arrivals"), Instant::now() + Duration::from_millis(200));
    let due = Vec::from_iter((0..(per_second * seconds) as usize).map(|_| {
        time += Duration::from_secs_f64(random.exponential() / per_second);
        time
    }));
    let write = |first: usize| {
        let mut stream = std::net::TcpStream::connect(("127.0.0.1", port)).unwrap();
        Vec::from_iter(due.iter().skip(first).step_by(CONNECTIONS).map(|due| {
            std::thread::sleep(due.saturating_duration_since(Instant::now()));
            post(&mut stream, "kv/put", r#"{"key":"eA==","value":"eQ=="}"#);
            1000.0 * due.elapsed().as_secs_f64()
        }))
    };
    let mut times: Vec<f64> = std::thread::scope(|scope| {
        let threads = Vec::from_iter((0..CONNECTIONS).map(|first| scope.spawn(move || write(first))));
        threads.into_iter().flat_map(|it| it.join().unwrap()).collect()
    });
    times.sort_by(f64::total_cmp);
    times[times.len() / 2]
}

// The processor time that a node has used, in ms.
fn used(node: &Server) -> f64 {
    let metrics = exchange(node.port(), "GET /metrics HTTP/1.0\r\n\r\n", 1000.0).unwrap();
    let seconds = metrics.lines().find_map(|line| line.strip_prefix("process_cpu_seconds_total ")).unwrap();
    1000.0 * seconds.parse::<f64>().unwrap()
}

// The leader serves each write for `service` ms, and then needs a round trip to one follower.
fn simulated(service: f64, round_trip: f64, per_second: f64) -> f64 {
    let scenario = Scenario::nodes(3).clients(1).reads(0.0)
        .arrivals(Arrivals::poisson(per_second / 1000.0))
        .request_service(Distribution::deterministic(service))
        .latency(Distribution::deterministic(round_trip / 2.0))
        .until(10_000.0);
    store(3, 2, 2).outcome(&scenario, 0).over_time(1000.0).total().median.unwrap()
}

fn doubling(low: f64, step: f64, median: impl Fn(f64) -> f64) -> f64 {
    let (mut rate, mut before) = (100.0, low);
    loop {
        let after = median(rate * step);
        if after > 2.0 * low {
            return rate * step.powf((2.0 * low - before) / (after - before));
        }
        (rate, before) = (rate * step, after);
    }
}

let url = |port: u16| format!("http://127.0.0.1:{port}");
let peers = [0; 3].map(|_| url(free_port()));
let nodes = [0, 1, 2].map(|n| {
    let node = Server::new(&format!("etcd {n}"));
    let ([a, b, c], own, clients) = (&peers, &peers[n], url(node.port()));
    node.start(&format!(
        "etcd --name n{n} --initial-cluster n0={a},n1={b},n2={c} --listen-peer-urls {own}
         --initial-advertise-peer-urls {own} --listen-client-urls {clients} --advertise-client-urls {clients}"
    ));
    node
});
let leads = |node: &&Server| {
    let metrics = exchange(node.port(), "GET /metrics HTTP/1.0\r\n\r\n", 10_000.0);
    metrics.is_some_and(|it| it.contains("etcd_server_is_leader 1"))
};
let port = nodes.iter().cycle().take(300).find(leads).expect("there is no leader").port();

for _ in 0..3 {
    let before: f64 = nodes.iter().map(used).sum();
    let low = measured(port, 100.0, 8.0);
    let work = (nodes.iter().map(used).sum::<f64>() - before) / 800.0;
    let shared = (work / std::thread::available_parallelism().unwrap().get() as f64).min(low);
    let [by_latency, by_work] = [low, shared].map(|it| doubling(low, 1.05, |rate| simulated(it, low - it, rate)));
    let real = doubling(low, 1.35, |rate| measured(port, rate, 2.0));
    println!("{low:.2} ms at 100 writes a second, doubled at {real:.0}");
    println!("  predicted from the latency: {by_latency:.0}; from {work:.2} ms of processor time: {by_work:.0}");
}"""

if __name__ == "__main__":
    with kernel(threads=1) as client:
        print(printed(client, ETCD), end="")
