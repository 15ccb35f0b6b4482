//! The limits that keep an overloaded run within bounds of time and memory.

use super::Run;
use pillars_core::number::grouped;
use pillars_core::traffic::MOST_ATTEMPTS;

/// The steps that each attempt adds to the limit of a run.
const STEPS_PER_ATTEMPT: u64 = 40;

/// The most bytes of all messages, as `{:?}` writes them. One message in so many is measured.
const VOLUME: u64 = 2_000_000_000;
const SAMPLE: u64 = 251;

impl Run<'_> {
    pub(super) fn check_attempts(&self) {
        let demand = &self.scenario.demand;
        if self.requests.len() < MOST_ATTEMPTS || !demand.can_flood() || self.settled.is_some() {
            return;
        }

        let advice = if demand.has_no_think && demand.arrivals.is_none() {
            "clients that do not think send as fast as they are answered, so give the nodes a longer `service` \
             time, or lower `until`"
        } else {
            "lower `until`, the retries or the rate, which is per millisecond (0.5 is 500 a second)"
        };
        panic!(
            "Scenario: a run may have {} attempts, and has reached them after {:.0} ms; {advice}",
            grouped(MOST_ATTEMPTS),
            self.machine.now()
        );
    }

    pub(super) fn most_steps(&self) -> u64 {
        let scenario = self.scenario;
        if scenario.origin.has_steps || scenario.is_caught && !scenario.can_flood() {
            return scenario.steps;
        }

        // The reader has not asked for the final reads, so they must not use up the steps, however large the cluster is.
        let attempts = self.client_totals().attempts;
        let final_reads = (self.requests.len() - attempts) * scenario.nodes;
        let counted = final_reads + if scenario.can_flood() { attempts } else { 0 };
        scenario.steps + STEPS_PER_ATTEMPT * counted as u64
    }

    /// Weighs the messages of a step. A protocol that resends its backlog needs few of them to fill the memory.
    pub(super) fn check_volume(&mut self) {
        if !self.scenario.demand.can_flood() {
            return;
        }
        let numbered = (self.machine.sent..).zip(&self.turn.sends);
        for (_, (_, message)) in numbered.filter(|(number, _)| number % SAMPLE == 0) {
            self.volume += SAMPLE * self.nodes.message(*message).len() as u64;
        }
        assert!(
            self.volume <= VOLUME,
            "Scenario: under load the messages of a run may add up to 2 GB, and have done so after {:.0} ms; if \
             they grow with a backlog, limit their size, or lower the load or `until`",
            self.machine.now()
        );
    }
}
