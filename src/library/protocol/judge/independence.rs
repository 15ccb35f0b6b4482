//! Tests that a node depends on nothing but its own state and events. After a run, each life of a node, from a start to the
//! next crash, is repeated alone, the latest first. State that the nodes keep in a `static` or a file then differs from what
//! they saw in the run, and so do their outputs.

use crate::actor::{Design, Event, Node, Output, Surroundings, checked};
use crate::encoding::Data;
use crate::replay::Given;
use crate::simulate::Observer;
use pillars_core::numbering::hash_of;
use pillars_core::watchdog::Watch;

/// A node before a start, and each of its steps until the next start, with a hash of the outputs.
struct Life {
    number: usize,
    node: Node,
    steps: Vec<(Event, Given, u64)>,
}

#[derive(Default)]
pub(crate) struct Lives {
    all: Vec<Life>,
    /// The event that is being handled.
    event: Option<Event>,
}

impl Observer for Lives {
    fn before(&mut self, number: usize, node: &Node, event: &Event) {
        if matches!(event, Event::Start) {
            self.all.push(Life { number, node: node.clone(), steps: vec![] });
        }
        self.event = Some(event.clone());
    }

    fn after(&mut self, number: usize, _: &Node, around: &Surroundings, outputs: &[Output]) {
        let life = self.all.iter_mut().rfind(|life| life.number == number);
        if let (Some(life), Some(event)) = (life, self.event.take()) {
            life.steps.push((event, Given::used(around), hash(outputs)));
        }
    }
}

impl Lives {
    /// The name of a node that acts differently when it is alone, if one does.
    pub fn dependent(self, design: &Design) -> Option<String> {
        let _watch = Watch::begin();
        let mut lives = self.all.into_iter().rev();
        lives.find_map(|life| {
            let number = life.number;
            (!life.repeats()).then(|| design.roles.name(number))
        })
    }
}

impl Life {
    fn repeats(mut self) -> bool {
        self.steps.into_iter().all(|(event, given, expected)| {
            let (now, wall) = (given.now.unwrap_or_default(), given.wall.unwrap_or_default());
            let mut around =
                Surroundings { now, wall, script: given.choices, ..Surroundings::default() };
            let mut outputs = vec![];
            let handle = || self.node.handle(event, &mut around, &mut outputs);
            checked(handle).is_ok() && hash(&outputs) == expected
        })
    }
}

/// A hash of what other nodes and clients can see.
fn hash(outputs: &[Output]) -> u64 {
    let mut bytes = vec![];
    for output in outputs {
        match output {
            Output::Send(to, message) => {
                to.write(&mut bytes);
                message.encode(&mut bytes);
            }
            Output::Reply(request, reply) => {
                request.write(&mut bytes);
                reply.encode(&mut bytes);
            }
            Output::Refuse(request) => request.write(&mut bytes),
            Output::Timer(..) | Output::Sync => {}
        }
    }
    hash_of(&bytes)
}
