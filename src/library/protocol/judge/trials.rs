//! The kinds of run. Each function draws one.

use super::budget::Budget;
use super::calls::{Calls, keys_outside, replaced, with_moves};
use super::faults::{CLIENTS, Layout, NEVER, during, lost};
use super::groups::{GROUPS, NAMES, SHARDS, first_owner};
use super::objects::{ShardCall, ShardSpec, StoreCall};
use super::run::Run;
use crate::actor::Service;
use crate::cluster::FaultKind::*;
use crate::cluster::{FaultKind, Load, Scenario, log_uniform, shuffled};
use pillars_core::sim::{Distribution, Rng};

/// The object of a lab.
pub(super) trait Object: Service<Call: Calls> {}

impl<O: Service<Call: Calls>> Object for O {}

/// The milliseconds that primary-backup replication gets to recover from one crash before the next.
const RESPITE: f64 = 2_000.0;

fn keys<O: Object>(count: usize) -> Load<O::Call> {
    O::Call::on((0..count as u64).collect())
}

/// Calls on so few keys that they often conflict.
fn few_keys<O: Object>(layout: &Layout, random: &mut Rng) -> Load<O::Call> {
    let counts = if layout.groups.len() > 1 { [2, 3, 4, 6] } else { [1, 1, 2, 4] };
    keys::<O>(counts[random.below(4)])
}

fn with_few_keys<O: Object>(layout: &Layout, scenario: Scenario, story: &str) -> Run<O> {
    let load = few_keys::<O>(layout, &mut scenario.stream("keys"));
    Run::new(scenario, load, story)
}

pub(super) fn one_client<O: Object>(layout: &Layout, random: &mut Rng) -> Run<O> {
    let scenario = layout.calm(600.0, random).clients(1).think(50.0);
    with_few_keys(layout, scenario, "there is one client, and no fault")
}

pub(super) fn calm<O: Object>(layout: &Layout, random: &mut Rng) -> Run<O> {
    with_few_keys(layout, layout.calm(800.0, random), "there is no fault")
}

pub(super) fn lossy<O: Object>(layout: &Layout, random: &mut Rng) -> Run<O> {
    let scenario = layout.calm(1_000.0, random).loss(during(0.03..0.3, random));
    with_few_keys(layout, scenario, "messages are lost")
}

fn attacked<O: Object>(
    layout: &Layout,
    kinds: &[FaultKind],
    story: &str,
    random: &mut Rng,
) -> Run<O> {
    Run { is_paced: true, ..with_few_keys(layout, layout.attacked(kinds, random), story) }
}

pub(super) fn partitions<O: Object>(layout: &Layout, random: &mut Rng) -> Run<O> {
    let story = "the network is unreliable and partitioned, and nodes pause";
    attacked(layout, &[Loss, Duplication, Delay, Partition, Pause], story, random)
}

/// Changing sets of links are cut, each for long enough that timeouts expire.
pub(super) fn cuts<O: Object>(layout: &Layout, random: &mut Rng) -> Run<O> {
    let (nodes, share) = (layout.roles.iter().sum(), during(0.1..0.5, random));
    let mut scenario = layout.calm(1.0, random).think(log_uniform(10.0, 200.0, random));
    let mut time = during(50.0..400.0, random);
    for _ in 0..6 {
        let period = time..time + during(100.0..600.0, random);
        for (one, other) in (CLIENTS..nodes).flat_map(|one| (0..one).map(move |it| (one, it))) {
            if random.uniform() < share {
                scenario = scenario.one_way(&[one], &[other], period.clone());
                scenario = scenario.one_way(&[other], &[one], period.clone());
            }
        }
        time = period.end;
    }
    let run = with_few_keys(layout, scenario.until(time), "changing sets of links are cut");
    Run { is_paced: true, ..run }
}

pub(super) fn crashes<O: Object>(layout: &Layout, random: &mut Rng) -> Run<O> {
    attacked(layout, &[Crash, Restart], "nodes crash and restart", random)
}

pub(super) fn everything<O: Object>(layout: &Layout, random: &mut Rng) -> Run<O> {
    let story = "the network is unreliable and partitioned, and nodes pause, crash and restart";
    attacked(layout, &[Loss, Duplication, Delay, Partition, Pause, Crash, Restart], story, random)
}

/// Faults of all kinds, after which no call needs an answer.
pub(super) fn ruin<O: Object>(layout: &Layout, random: &mut Rng) -> Run<O> {
    let run = everything(layout, random);
    Run { scenario: run.scenario.patient(700.0), excused: (0..CLIENTS).collect(), ..run }
}

/// Fewer than half of the servers of each group crash for good.
pub(super) fn minority_lost<O: Object>(layout: &Layout, random: &mut Rng) -> Run<O> {
    let (mut scenario, mut victims) = (layout.calm(1_200.0, random), vec![]);
    for group in &layout.groups {
        for at in shuffled(group.len(), random).into_iter().take((group.len() - 1) / 2) {
            victims.push(group.start + at);
            scenario = lost(scenario, [group.start + at], during(-200.0..1_200.0, random).max(0.0));
        }
    }
    with_few_keys(layout, scenario, &format!("the nodes {victims:?} crash for good"))
}

/// All servers but one crash for good, one after the other.
pub(super) fn failovers<O: Object>(layout: &Layout, random: &mut Rng) -> Run<O> {
    let servers = &layout.groups[0];
    let mut scenario = layout.calm(RESPITE * servers.len() as f64, random).think(100.0);
    let order = shuffled(servers.len(), random);
    let victims: Vec<usize> = order[1..].iter().map(|at| servers.start + at).collect();
    for (turn, victim) in (1..).zip(&victims) {
        scenario = lost(scenario, [*victim], RESPITE * f64::from(turn));
    }
    with_few_keys(
        layout,
        scenario,
        &format!("the nodes {victims:?} crash for good, 2 seconds apart"),
    )
}

/// Five times, a server crashes and restarts, for so short a time that nobody notices, or for longer.
pub(super) fn rejoinings<O: Object>(layout: &Layout, random: &mut Rng) -> Run<O> {
    let (servers, mut time, mut victims) = (&layout.groups[0], 0.0, vec![]);
    let mut scenario = layout.calm(1.0, random).think(log_uniform(40.0, 400.0, random));
    for _ in 0..5 {
        let (victim, down) = (servers.start + random.below(servers.len()), time + RESPITE);
        time = down + log_uniform(2.0, 1_000.0, random);
        scenario = scenario.crash(victim, down..time);
        victims.push(victim);
    }
    let story = format!("the nodes {victims:?} crash and restart, 2 seconds apart");
    with_few_keys(layout, scenario.until(time), &story)
}

/// The node after the clients, a view service or a controller, is cut off for good.
pub(super) fn unmanaged<O: Object>(layout: &Layout, random: &mut Rng) -> Run<O> {
    let scenario = layout.calm(2_500.0, random).think(40.0).isolate(CLIENTS, RESPITE..NEVER);
    with_few_keys(layout, scenario, &format!("node {CLIENTS} is cut off for good at 2,000 ms"))
}

/// A server misses hundreds of operations. When it is back, another crashes for good, so that it is needed.
pub(super) fn laggard<O: Object>(layout: &Layout, random: &mut Rng) -> Run<O> {
    let (servers, back) = (&layout.groups[0], during(2_000.0..3_500.0, random));
    let order = shuffled(servers.len(), random);
    let [late, other] = [0, 1].map(|at| servers.start + order[at]);
    let scenario = layout.calm(back + 600.0, random).think(2.0).loss(0.01);
    let scenario = scenario.crash(late, during(0.0..600.0, random)..back);
    let scenario = lost(scenario, [other], back + during(0.0..500.0, random));
    let story = format!("node {late} is down for about 2 seconds, and then node {other} for good");
    let budget = Budget { costs: None, memory: 6_000.0, disk: 6_000.0 };
    Run { budget: Some(budget), ..Run::new(scenario, keys::<O>(6), &story) }
}

/// Faults of all kinds with busy clients, so that logs are compacted during them.
pub(super) fn busy<O: Object>(layout: &Layout, random: &mut Rng) -> Run<O> {
    let run = everything(layout, random);
    Run { scenario: run.scenario.think(1.0), ..run }
}

/// A whole group is down, and clients use the keys of the others.
pub(super) fn group_lost<O: Object>(layout: &Layout, random: &mut Rng) -> Run<O> {
    let group = random.below(GROUPS);
    let scenario = lost(layout.calm(800.0, random), layout.groups[group].clone(), 0.0);
    let story = format!("the group {} is down, and no call needs its shards", NAMES[group]);
    Run::new(scenario, O::Call::on(keys_outside(group)), &story)
}

/// Two clients crash for good, most likely in the middle of a call.
pub(super) fn clients_lost<O: Object>(layout: &Layout, random: &mut Rng) -> Run<O> {
    let mut scenario = layout.calm(1_000.0, random).think(2.0).loss(during(0.0..0.1, random));
    let excused = shuffled(CLIENTS, random)[..2].to_vec();
    for client in &excused {
        scenario = lost(scenario, [*client], during(300.0..900.0, random));
    }
    let story = format!("messages are lost, and the clients {excused:?} crash for good");
    Run { excused, ..with_few_keys(layout, scenario, &story) }
}

/// A long run on many keys, in which messages and syncs take fixed times.
pub(super) fn priced<O: Object>(layout: &Layout, random: &mut Rng, budget: Budget) -> Run<O> {
    let scenario = layout.calm(10_000.0, random).think(5.0);
    let fixed = scenario.latency(Distribution::deterministic(5.0));
    let story = "there are 100 keys and no faults, a message takes 5 ms, and a sync 1 ms";
    let run = Run::new(fixed.disk(Distribution::deterministic(1.0)), keys::<O>(100), story);
    Run { budget: Some(budget), ..run }
}

/// Lets some of the calls of a run move shards, mostly those that are in use.
pub(super) fn moving(run: Run<ShardSpec>, random: &mut Rng) -> Run<ShardSpec> {
    let shards = run.load.finals.len();
    let load = with_moves(run.load, shards, log_uniform(0.05, 0.4, random));
    Run { load, story: format!("shards move, and {}", run.story), ..run }
}

/// All shards move to one group, and later the other groups crash for good.
pub(super) fn evacuation(layout: &Layout, random: &mut Rng) -> Run<ShardSpec> {
    let to = random.below(GROUPS);
    let others = layout.servers().filter(|node| !layout.groups[to].contains(node));
    let scenario = lost(layout.calm(6_500.0, random).think(100.0), others, 6_000.0);
    let load = replaced(keys::<ShardSpec>(SHARDS), move |it, _| {
        // One client learns nothing of most moves until its final reads.
        if it.client == 1 {
            return Some(ShardCall::Store(StoreCall::Get(0)));
        }
        let shard = it.own.checked_sub(3).filter(|shard| it.client == 0 && *shard < SHARDS)?;
        Some(ShardCall::Move { shard, to })
    });
    let story = format!("all shards move to {}, and the other groups crash at 6,000 ms", NAMES[to]);
    Run::new(scenario, load, &story)
}

/// A shard is moved to a group that is down. The other shards of its owner are still needed.
pub(super) fn stuck_move(layout: &Layout, random: &mut Rng) -> Run<ShardSpec> {
    let shard = random.below(SHARDS);
    let to = (first_owner(shard) + 1 + random.below(GROUPS - 1)) % GROUPS;
    let scenario = lost(layout.calm(1_500.0, random).think(30.0), layout.groups[to].clone(), 0.0);
    let mut keys = keys_outside(to);
    keys.retain(|key| *key != shard as u64);
    let load = replaced(ShardCall::on(keys), move |it, _| {
        (it.client == 0 && it.own == 3).then_some(ShardCall::Move { shard, to })
    });
    let story = format!("client 0 moves shard {shard} to {}, which is down", NAMES[to]);
    Run { excused: vec![0], ..Run::new(scenario, load, &story) }
}

/// Hundreds of moves, which must leave nothing behind.
pub(super) fn many_moves(layout: &Layout, random: &mut Rng, budget: Budget) -> Run<ShardSpec> {
    let scenario = layout.calm(40_000.0, random).think(30.0);
    let load = with_moves(keys::<ShardSpec>(100), SHARDS, 0.2);
    let run = Run::new(scenario, load, "shards move for 40 seconds, and there are 100 keys");
    Run { budget: Some(Budget { costs: None, ..budget }), ..run }
}
