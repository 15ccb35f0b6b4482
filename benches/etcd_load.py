"""Whether `Raft::on_disk` predicts the saturation of real etcd: `python3 benches/etcd_load.py`.

Three nodes of etcd run on this machine, and their leader gets writes. The model sees only the median latency at a low
and at a moderate load, and predicts the throughput of clients that never wait. Needs Linux, etcd on PATH, an otherwise
idle machine, and what benches/loaded.py needs.
"""

from loaded import kernel, printed

ETCD = r"""use pillars::real::*;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::time::{Duration, Instant};

// The low load, in writes a second, and the number of clients that saturate etcd.
const LOW: f64 = 100.0;
const CLIENTS: usize = 256;

fn put(stream: &mut TcpStream) {
    let body = r#"{"key":"eA==","value":"eQ=="}"#;
    let request = format!("POST /v3/kv/put HTTP/1.1\r\nHost: etcd\r\nContent-Length: {}\r\n\r\n{body}", body.len());
    stream.write_all(request.as_bytes()).unwrap();
    let (mut answer, mut bytes) = (String::new(), [0; 2048]);
    while !answer.contains('}') {
        let count = stream.read(&mut bytes).unwrap();
        assert!(count > 0, "etcd has closed the connection");
        answer += &String::from_utf8_lossy(&bytes[..count]);
    }
    assert!(answer.starts_with("HTTP/1.1 200"), "{answer}");
}

// Runs clients side by side, each with its number and its own connection.
fn clients<T: Send>(port: u16, count: usize, client: impl Fn(usize, TcpStream) -> T + Sync) -> Vec<T> {
    std::thread::scope(|scope| {
        let client = &client;
        let threads = Vec::from_iter((0..count).map(|number| {
            let stream = TcpStream::connect(("127.0.0.1", port)).unwrap();
            scope.spawn(move || client(number, stream))
        }));
        threads.into_iter().map(|it| it.join().unwrap()).collect()
    })
}

// The median time from when a write is due until its response, in ms. There are enough connections for an open load.
fn real_median(port: u16, per_second: f64, seconds: f64) -> f64 {
    const CONNECTIONS: usize = 64;
    let (mut random, mut time) = (Rng::new(1, 0, "arrivals"), Instant::now() + Duration::from_millis(200));
    let due = Vec::from_iter((0..(per_second * seconds) as usize).map(|_| {
        time += Duration::from_secs_f64(random.exponential() / per_second);
        time
    }));
    let mut times = clients(port, CONNECTIONS, |first, mut stream| {
        Vec::from_iter(due.iter().skip(first).step_by(CONNECTIONS).map(|due| {
            std::thread::sleep(due.saturating_duration_since(Instant::now()));
            put(&mut stream);
            1000.0 * due.elapsed().as_secs_f64()
        }))
    }).concat();
    times.sort_by(f64::total_cmp);
    times[times.len() / 2]
}

// The writes a second of clients that never wait. The first second does not count.
fn real_saturation(port: u16, seconds: f64) -> f64 {
    let start = Instant::now() + Duration::from_secs(1);
    let period = start..start + Duration::from_secs_f64(seconds);
    let writes = clients(port, CLIENTS, |_, mut stream| {
        let mut writes = 0.0;
        while Instant::now() < period.end {
            put(&mut stream);
            writes += f64::from(period.contains(&Instant::now()));
        }
        writes
    });
    writes.iter().sum::<f64>() / seconds
}

// A batch has a cost, and so has each of its writes. A write that is alone in its batch takes the time `alone`.
fn model(alone: f64, per_write: f64) -> Scenario {
    Scenario::nodes(3).reads(0.0).timeout(5000.0).until(3000.0)
        .latency(Distribution::deterministic(0.0))
        .disk(Distribution::deterministic(alone - per_write))
        .disk_per_record(per_write)
}

// Clients call the first role. The timeouts are etcd's defaults, and its limit on a message is never reached.
fn simulated(scenario: Scenario) -> OverTime {
    let member = |node| Raft::new(node).on_disk().led_by(0).heartbeat(100.0).timeouts(1000.0, 2000.0).batch(10_000);
    let etcd = System::new().role("leader", 1, member).role("follower", 2, member);
    etcd.simulate(&scenario, Trials::runs(2)).during(500.0..3000.0)
}

// The cost of a write with which the model has the median latency that was measured at a load, found by bisection.
fn fitted(alone: f64, per_second: f64, median: f64) -> f64 {
    let (mut least, mut most) = (0.0, alone.min(1000.0 / per_second));
    for _ in 0..10 {
        let cost = (least + most) / 2.0;
        let loaded = simulated(model(alone, cost).arrivals(Arrivals::poisson(per_second / 1000.0)));
        if loaded.total().median.unwrap() < median { least = cost } else { most = cost }
    }
    (least + most) / 2.0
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
let leader = nodes.iter().cycle().take(300).find(leads).expect("there is no leader");

for round in 1..=5 {
    // Waiting for earlier batches can almost triple the latency even if a write costs nothing. Only a higher latency
    // tells the two costs apart, so the moderate load is the first at which the median has tripled.
    let port = leader.port();
    let alone = real_median(port, LOW, 8.0);

    // A short measurement finds a candidate. A hiccup can triple its median, so a long one has to confirm it.
    let loads = (1..).map(|step| LOW * 1.35_f64.powi(step));
    let candidates = loads.filter(|load| real_median(port, *load, 2.0) > 3.0 * alone);
    let mut measured = candidates.map(|load| (load, real_median(port, load, 8.0)));
    let (moderate, median) = measured.find(|(_, median)| *median > 3.0 * alone).unwrap();
    println!("round {round}: {alone:.2} ms at {LOW} writes a second, and {median:.2} ms at {moderate:.0}");

    let per_write = fitted(alone, moderate, median);
    println!("  the model: {:.2} ms for a batch, and {per_write:.3} ms for each of its writes", alone - per_write);

    let predicted = simulated(model(alone, per_write).clients(CLIENTS).think(0.0)).throughput().mean;
    let real = real_saturation(port, 4.0);
    println!("  saturation: predicted {predicted:.0} writes a second, measured {real:.0}, ratio {:.2}", predicted / real);
}"""

if __name__ == "__main__":
    with kernel(threads=1) as client:
        print(printed(client, ETCD), end="")
