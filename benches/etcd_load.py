"""Whether `Raft::on_disk` predicts the saturation of real etcd: `python3 benches/etcd_load.py`.

Three nodes of etcd run on this machine, and their leader gets writes. The model sees only a low and a moderate load. It
predicts the throughput of clients that never wait, and the load at which the median latency doubles. Needs Linux, etcd
on PATH, an otherwise idle machine, and what benches/loaded.py needs.
"""

from loaded import kernel, printed

ETCD = r"""use pillars::real::*;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::time::{Duration, Instant};

// The two loads that the model sees, in writes a second, and the number of clients that saturate etcd.
const LOW: f64 = 100.0;
const MODERATE: f64 = 1000.0;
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

fn metric(node: &Server, name: &str) -> f64 {
    let metrics = exchange(node.port(), "GET /metrics HTTP/1.0\r\n\r\n", 10_000.0).unwrap();
    metrics.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' ')).unwrap().parse().unwrap()
}

// The processor time that the nodes and the clients have used, in ms. They all share this machine.
fn used(nodes: &[Server]) -> f64 {
    let stat = std::fs::read_to_string("/proc/self/stat").unwrap();
    let ticks = stat.rsplit_once(") ").unwrap().1.split(' ').skip(11).take(2).map(|it| it.parse::<f64>().unwrap());
    let seconds = nodes.iter().map(|node| metric(node, "process_cpu_seconds_total"));
    10.0 * ticks.sum::<f64>() + 1000.0 * seconds.sum::<f64>()
}

// The processor time that other programs have used, in ms. They disturb the measurements.
fn used_by_others(nodes: &[Server]) -> f64 {
    let stat = std::fs::read_to_string("/proc/stat").unwrap();
    let ticks = Vec::from_iter(stat.split_whitespace().skip(1).take(7).map(|it| it.parse::<f64>().unwrap()));
    let idle = ticks[3] + ticks[4];
    10.0 * (ticks.iter().sum::<f64>() - idle) - used(nodes)
}

// The median latency at a load, and a write's share of the processor time and of the leader's syncs.
struct Sample { median: f64, work: f64, syncs: f64 }

fn sample(nodes: &[Server], leader: &Server, per_second: f64, seconds: f64) -> Sample {
    let counters = || [used(nodes), metric(leader, "etcd_disk_wal_fsync_duration_seconds_count")];
    let (before, median, after) = (counters(), real_median(leader.port(), per_second, seconds), counters());
    let [work, syncs] = [0, 1].map(|at| (after[at] - before[at]) / (per_second * seconds));
    println!("  {per_second} a second: {median:.2} ms, {work:.2} ms of processor time, {:.1} writes a sync", 1.0 / syncs);
    Sample { median, work, syncs }
}

// A write has its own cost, and a share of its batch's. Two loads with different batches tell the two costs apart.
// The cores divide the cost of a write between them, and the rest of the latency at the low load belongs to the batch.
fn calibrated(low: &Sample, moderate: &Sample) -> Option<Scenario> {
    let per_batch = (low.work - moderate.work) / (low.syncs - moderate.syncs);
    let per_write = moderate.work - per_batch * moderate.syncs;
    if !(per_batch > 0.0 && per_write > 0.0) {
        return None;
    }
    let per_record = per_write / std::thread::available_parallelism().unwrap().get() as f64;
    println!("  the model: {:.2} ms for a batch, and {per_record:.3} ms for each of its writes", low.median - per_record);
    Some(Scenario::nodes(3).reads(0.0).timeout(5000.0).until(3000.0)
        .latency(Distribution::deterministic(0.0))
        .disk(Distribution::deterministic(low.median - per_record))
        .disk_per_record(per_record))
}

// Clients call the first role. The timeouts are etcd's defaults, and its limit on a message is never reached.
fn simulated(scenario: Scenario) -> OverTime {
    let member = |node| Raft::new(node).on_disk().led_by(0).heartbeat(100.0).timeouts(1000.0, 2000.0).batch(10_000);
    let etcd = System::new().role("leader", 1, member).role("follower", 2, member);
    etcd.simulate(&scenario, Trials::runs(2)).during(500.0..3000.0)
}

// The load at which the median latency is twice that at the low load.
fn doubling(low: f64, step: f64, median: impl Fn(f64) -> f64) -> f64 {
    let (mut rate, mut before) = (LOW, low);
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
let leader = nodes.iter().cycle().take(300).find(leads).expect("there is no leader");

for round in 1..=5 {
    println!("round {round}");
    let (start, others) = (Instant::now(), used_by_others(&nodes));
    let (low, moderate) = (sample(&nodes, leader, LOW, 8.0), sample(&nodes, leader, MODERATE, 8.0));
    let Some(model) = calibrated(&low, &moderate) else {
        println!("  the two loads do not tell the costs apart; is the machine idle?");
        continue;
    };
    let report = |what: &str, predicted: f64, real: f64| {
        println!("  {what}: predicted {predicted:.0} writes a second, measured {real:.0}, ratio {:.2}", predicted / real);
    };

    let saturated = simulated(model.clone().clients(CLIENTS).think(0.0));
    report("saturation", saturated.throughput().mean, real_saturation(leader.port(), 4.0));

    let median = |rate: f64| simulated(model.clone().arrivals(Arrivals::poisson(rate / 1000.0))).total().median.unwrap();
    let real = doubling(low.median, 1.35, |rate| real_median(leader.port(), rate, 2.0));
    report("twice the latency", doubling(low.median, 1.1, median), real);
    let cores = (used_by_others(&nodes) - others) / (1000.0 * start.elapsed().as_secs_f64());
    println!("  other programs used {cores:.2} cores");
}"""

if __name__ == "__main__":
    with kernel(threads=1) as client:
        print(printed(client, ETCD), end="")
