//! The cost of a decision if nothing fails.

use pillars_core::checks::positive;

/// Returns the number of messages that a proposer needs until it knows the decision in
/// single-decree Paxos, if it has no competitors and no message is lost: 4 (n - 1).
///
/// Each of the two phases sends a message to the n - 1 other nodes and receives their responses.
/// Another n - 1 messages then announce the decision.
pub const fn decision_messages(nodes: usize) -> usize {
    4 * nodes.saturating_sub(1)
}

/// Returns the number of messages per command in Multi-Paxos with a stable leader, until all
/// replicas know it: 3 (n - 1).
///
/// The messages are accept, accepted, and chosen; phase 1 is done once for all slots (Lamport,
/// 2001, section 3). If the client asked another node than the leader, one more message forwards
/// the command.
pub const fn command_messages(nodes: usize) -> usize {
    3 * nodes.saturating_sub(1)
}

/// Returns the mean time until `needed` of `others` nodes have answered, in milliseconds, if all
/// are asked at the same time and each message takes an exponentially distributed time with mean
/// `latency`, in milliseconds.
///
/// With a quorum of q nodes, the asking one included, `needed` is q - 1. A decision of Paxos takes
/// two such round trips, a command at a stable leader one. (If every message took exactly
/// `latency`, a round trip would take twice that.)
///
/// # Panics
/// If the latency is not a positive number, or `needed` is greater than `others`.
#[track_caller]
pub fn quorum_round_trip(latency: f64, others: usize, needed: usize) -> f64 {
    const PLACE: &str = "quorum_round_trip";
    let latency = positive(PLACE, "mean latency of a message", latency);
    assert!(
        needed <= others,
        "{PLACE}: {needed} answers are needed, but there are only {others} other nodes"
    );
    // The integral over time of the probability that fewer than `needed` nodes have answered, in
    // units of the latency, by Simpson's rule. The integrand is smooth, and beyond `END` it is
    // below 1e-15 per node.
    const END: f64 = 50.0;
    const STEPS: usize = 10_000;
    let width = END / STEPS as f64;
    let height = |step: usize| waits(step as f64 * width, others, needed);
    let inner = (1..STEPS).map(|step| height(step) * if step % 2 == 1 { 4.0 } else { 2.0 });
    latency * width / 3.0 * (height(0) + inner.sum::<f64>() + height(STEPS))
}

/// The probability that fewer than `needed` of `others` nodes have answered by this time.
fn waits(time: f64, others: usize, needed: usize) -> f64 {
    let late = (1.0 + time) * (-time).exp();
    // Each term of the binomial distribution follows from the one before. They are kept as logarithms, because with many
    // nodes the first ones are too small for a float.
    let odds = (1.0 - late) / late;
    let (mut sum, mut log_term) = (0.0, others as f64 * late.ln());
    for answered in 0..needed {
        sum += log_term.exp();
        log_term += (odds * (others - answered) as f64 / (answered + 1) as f64).ln();
    }
    sum
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn order_statistics_by_hand() {
        // The integral of (1 + u)^2 e^(-2u) is 5/4, so the slower of two nodes takes 4 - 5/4. The case of 1,100 nodes
        // was computed from the density with mpmath; its binomial coefficients overflow a float.
        let cases = [
            (1, 1, 2.0),
            (2, 1, 1.25),
            (2, 2, 2.75),
            (3, 0, 0.0),
            (1100, 550, 1.677_364_506_062_39),
        ];
        for (others, needed, mean) in cases {
            let told = quorum_round_trip(3.0, others, needed);
            assert!((told - 3.0 * mean).abs() < 1e-8, "{needed} of {others}: {told}");
        }
    }

    #[test]
    #[should_panic(expected = "3 answers are needed, but there are only 2 other nodes")]
    fn more_answers_than_nodes() {
        quorum_round_trip(1.0, 2, 3);
    }
}
