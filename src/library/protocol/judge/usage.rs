//! The bytes that the nodes of a run keep, send and write, in the encoding of `data!`.

use crate::actor::{Change, Event, Node, Output, Surroundings, Value};
use crate::simulate::Observer;

/// A node is measured after one in so many of its steps. The number is prime, so that it keeps no rhythm with a protocol.
const SAMPLE: usize = 7;

#[derive(Clone, Debug)]
pub(crate) struct Usage {
    /// For each node, the most bytes in its fields and timers, and the most on its disk.
    pub memory: Vec<usize>,
    pub disk: Vec<usize>,
    /// The bytes of all messages, and of all synced writes.
    pub sent: usize,
    pub written: usize,
    steps: Vec<usize>,
}

impl Usage {
    pub(crate) fn new(nodes: usize) -> Self {
        let zeros = vec![0; nodes];
        Self { memory: zeros.clone(), disk: zeros.clone(), sent: 0, written: 0, steps: zeros }
    }
}

fn size<'a>(values: impl IntoIterator<Item = &'a Value>) -> usize {
    values.into_iter().map(|value| value.bytes().len()).sum()
}

fn unsynced(node: &Node) -> usize {
    let changes = node.disk.unsynced.iter().map(|change| match change {
        Change::Append(record) => size([record]),
        Change::Rewrite(records) => size(records),
    });
    changes.sum()
}

impl Observer for Usage {
    fn before(&mut self, _: usize, node: &Node, event: &Event) {
        if matches!(event, Event::Synced) {
            self.written += unsynced(node);
        }
    }

    fn after(&mut self, number: usize, node: &Node, _: &Surroundings, outputs: &[Output]) {
        for output in outputs {
            if let Output::Send(_, message) = output {
                self.sent += size([message]);
            }
        }
        self.steps[number] += 1;
        if !self.steps[number].is_multiple_of(SAMPLE) {
            return;
        }
        let mut fields = vec![];
        node.program.encode(&mut fields);
        let memory = fields.len() + size(node.timers.iter().map(|timer| &timer.value));
        self.memory[number] = self.memory[number].max(memory);
        let disk = size(&node.disk.synced).max(unsynced(node));
        self.disk[number] = self.disk[number].max(disk);
    }
}
