//! What the cards of a cluster's nodes say in each frame, besides the nodes' own labels.

use crate::chart::freshness::{Freshness, WriteLog};
use crate::tools::cluster::Workload;
use crate::tools::consistency::History;
use pillars_core::traffic::{Fate, Traffic};

/// For each frame and each node, whether the node's copy is up to date. `frame` is the time between two frames.
pub fn freshness<O: Workload>(
    history: &History<O::Call, O::Reply>,
    run: &Traffic,
    frame: f64,
) -> Vec<Vec<Option<Freshness>>> {
    let (mut log, mut events) = (WriteLog::default(), history.events().iter().peekable());
    let mut has_begun = vec![false; history.len()];
    let mut frames = vec![];
    for (number, shown) in run.frames.iter().enumerate() {
        let now = number as f64 * frame;
        while let Some(event) = events.next_if(|it| it.at <= now) {
            let operation = &history.operations()[event.operation];
            let call = operation.call.to_string();
            if !std::mem::replace(&mut has_begun[event.operation], true) {
                log.begins(&call, operation.invoked);
            } else if let Some(reply) = operation.reply() {
                log.ends(&call, &reply.to_string(), operation.invoked..operation.ended);
            }
        }
        let labels = shown.labels.iter().enumerate();
        frames.push(labels.map(|(node, label)| log.judge(node, label, now)).collect());
    }
    frames
}

/// For each frame and each node, what its clients have got in the last `window` frames. This needs no label, and so
/// is known of every node that has clients.
pub fn service(run: &Traffic, frame: f64, window: usize) -> Vec<Vec<&'static str>> {
    let mut fates = vec![vec![[0_usize; 4]; run.nodes]; run.frames.len()];
    for attempt in &run.attempts {
        let Some(fate) = attempt.fate else { continue };
        let first = (attempt.ended / frame).ceil() as usize;
        for nodes in fates.iter_mut().skip(first).take(window) {
            if let Some(counts) = nodes.get_mut(attempt.node) {
                counts[fate as usize] += 1;
            }
        }
    }

    let words = |counts: &[usize; 4]| {
        let [fresh, stale, refused, unanswered] =
            [Fate::Fresh, Fate::Stale, Fate::Refused, Fate::Unanswered]
                .map(|fate| counts[fate as usize]);
        match () {
            () if refused + unanswered > fresh + stale && refused >= unanswered => "refuses",
            () if refused + unanswered > fresh + stale => "times out",
            () if stale > 0 => "stale reads",
            () if fresh > 0 => "answers",
            () => "",
        }
    };
    fates.iter().map(|nodes| nodes.iter().map(words).collect()).collect()
}
