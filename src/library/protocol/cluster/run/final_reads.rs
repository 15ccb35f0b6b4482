//! The reads at the end of a run, which show whether the nodes agree and whether they have lost an update.

use super::Run;
use crate::cluster::workload::CHANGES;

/// The most final reads with which every client still reads every key.
const MOST_FINAL_READS: u64 = 10_000;

/// The number of final reads in a row that may fail before a client stops reading.
const MOST_FAILURES: usize = 50;

/// What the clients' own requests have cost, up to the start of the final reads.
#[derive(Clone, Copy)]
pub(super) struct ClientTotals {
    pub attempts: usize,
    pub messages: u64,
}

impl Run<'_> {
    /// Whether it would take too long if every client read every key.
    fn has_many_keys(&self) -> bool {
        let (keys, clients) = (self.scenario.keys, self.scenario.clients as u64);
        keys > 1 && keys.saturating_mul(clients) > MOST_FINAL_READS
    }

    /// Prepares the reads of all keys. With many keys, the reads are chosen only when the clients have stopped.
    pub(super) fn plan_final_reads(&mut self) {
        if !self.has_many_keys() {
            self.finals = self.nodes.clients().final_reads(self.scenario.keys);
        }
    }

    /// Begins the final reads, which each client sends to its own node.
    pub(super) fn settles(&mut self) {
        let scenario = self.scenario;
        self.settled = Some(self.machine.now());
        self.client_totals = Some(self.client_totals());
        self.is_unsettled = self.are_nodes_changing();

        // A node need not serve several clients at once, so the further clients of swarm testing read nothing.
        let mut readers = if scenario.swarm.is_some() { scenario.nodes } else { scenario.clients };
        if self.has_many_keys() {
            readers = scenario.roles[0];
            self.finals = self.nodes.clients().reads_of_written(scenario.keys);
        }
        // The checkers compare the nodes only by the reads that a system lists.
        if !scenario.is_caught {
            self.finals = self.nodes.clients().reads_of_listed(scenario.keys);
        }
        self.end = self.latest_end();
        self.clients.iter_mut().skip(readers).for_each(|it| it.finals = self.finals);

        for client in 0..self.clients.len().min(scenario.clients) {
            self.clients[client].retry = None;
            let delay = self.turn_of(client);
            self.machine.ask_after(delay, client);
        }
    }

    /// The time by which all final requests have been answered or have timed out.
    pub(super) fn latest_end(&mut self) -> f64 {
        let scenario = self.scenario;
        let changes = scenario.final_changes.map_or(0, |_| CHANGES);
        let reading = (self.finals + changes + 1) as f64 * self.final_turn()
            + changes as f64 * self.before_change();
        let clients = self.clients.len().min(scenario.clients);
        scenario.settled().end + scenario.patience.unwrap_or(reading) + self.turn_of(clients)
    }

    /// The totals of the run so far, without its final reads.
    pub(super) fn client_totals(&self) -> ClientTotals {
        let so_far = ClientTotals { attempts: self.requests.len(), messages: self.machine.sent };
        self.client_totals.unwrap_or(so_far)
    }

    /// Stops a client whose node does not answer, because it would wait for a timeout at each of the remaining keys.
    pub(super) fn count_final_failure(&mut self, client: usize) {
        let state = &mut self.clients[client];
        state.failures += 1;
        if state.failures >= MOST_FAILURES {
            state.finals = state.finals.max(self.finals);
        }
    }
}
