//! What makes a state rare: how the nodes of each role differ.
//!
//! The first numbers of each node's latest records, such as a term and an index, are read from their text. Only their order
//! among the nodes counts, and whether one lags far behind. So it does not matter which node is which, or how long the run
//! has lasted. A node without records is described by its memory.

use crate::actor::Node;
use crate::cluster::Seen;
use crate::replay::world::World;
use pillars_core::numbering::hash_of;
use std::fmt::{self, Debug, Write};

/// A number lags far behind if it is more than this below the highest.
const FAR: i64 = 12;

/// The numbers that describe a node's memory.
const MEMORY: usize = 6;

/// `detail` is the number of numbers that are read from each kind of record.
pub(super) fn signature(world: &World, detail: usize) -> u64 {
    let roles =
        world.design.roles.0.iter().skip(usize::from(world.design.policy.has_client_nodes()));
    let of_role = |nodes: &[Node]| {
        let all: Vec<Numbers> = nodes.iter().map(|node| Numbers::of(node, detail)).collect();
        let standing = |(place, own): &(u64, i64)| {
            let others = all.iter().filter_map(|it| it.at(*place));
            let (above, highest) = others.fold((0, *own), |(above, highest), other| {
                (above + u32::from(other > *own), highest.max(other))
            });
            hash_of(&(place, above, highest.saturating_sub(*own) > FAR))
        };
        let node =
            |it: &Numbers| hash_of(&it.found.iter().map(standing).fold(0, u64::wrapping_add));
        all.iter().map(node).fold(0, u64::wrapping_add)
    };
    let roles: Vec<u64> = roles.map(|(_, nodes)| of_role(&world.nodes[nodes.clone()])).collect();
    hash_of(&(roles, world.ledger.answered > 0))
}

/// Collects the numbers in a `Debug` text. The *place* of each is the word before it, and how many others have followed that.
#[derive(Default)]
struct Numbers {
    found: Vec<(u64, i64)>,
    place: u64,
    wanted: usize,
}

impl Numbers {
    fn of(node: &Node, detail: usize) -> Self {
        let (mut numbers, mut kinds) = (Self::default(), 0);
        for record in node.disk.synced.iter().rev() {
            let kind = Seen::kind(record.variant());
            if kinds & kind == 0 {
                kinds |= kind;
                numbers.read(record, detail);
            }
        }
        if kinds == 0 {
            numbers.read(node.program.shown(), MEMORY);
        }
        numbers.found.push((1, node.timers.len() as i64));
        numbers
    }

    fn read(&mut self, value: &dyn Debug, wanted: usize) {
        (self.place, self.wanted) = (2, wanted);
        // The error only says that enough has been read.
        let _ = write!(self, "{value:?}");
    }

    fn at(&self, place: u64) -> Option<i64> {
        self.found.iter().find(|it| it.0 == place).map(|it| it.1)
    }
}

/// `Debug` writes each word and each number as a piece of its own.
impl Write for Numbers {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        let value = match text {
            "true" | "false" => i64::from(text == "true"),
            _ if text.starts_with(|it: char| it.is_ascii_digit()) => text.parse().unwrap_or(0),
            _ if text.starts_with(char::is_alphabetic) => {
                self.place = hash_of(&text);
                return Ok(());
            }
            _ => return Ok(()),
        };
        self.place = self.place.wrapping_add(1);
        if self.at(self.place).is_none() {
            self.found.push((self.place, value));
        }
        self.wanted = self.wanted.saturating_sub(1);
        if self.wanted == 0 { Err(fmt::Error) } else { Ok(()) }
    }
}
