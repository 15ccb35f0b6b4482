//! A second way to test serializability: try all serial orders.

use super::history::{Event, Transactions, Version};
use std::collections::BTreeMap;

/// The most committed transactions whose orders are tried: 8! = 40,320 orders.
const MOST: usize = 8;

impl Transactions {
    /// Searches all serial orders of the committed transactions for one that explains the history:
    /// run one after the other, they return the same reads and leave the versions in the same
    /// order. Returns `None` if there is none.
    ///
    /// It is slower than [`Transactions::check`] and serves to verify it.
    ///
    /// # Panics
    /// If there are more than 8 committed transactions.
    #[track_caller]
    pub fn serial_order_by_force(&self) -> Option<Vec<usize>> {
        let committed = self.committed();
        assert!(
            committed.len() <= MOST,
            "Transactions::serial_order_by_force: there may be at most {MOST} committed \
             transactions, because all their orders are tried, but there are {}; use \
             Transactions::check instead",
            committed.len()
        );
        let mut order = vec![];
        self.extends(&committed, &mut order, &BTreeMap::new()).then_some(order)
    }

    /// Whether the remaining transactions can follow those in `order`, which leave the versions
    /// `current`.
    fn extends<'a>(
        &'a self,
        committed: &[usize],
        order: &mut Vec<usize>,
        current: &BTreeMap<&'a str, Version>,
    ) -> bool {
        if order.len() == committed.len() {
            return self.leaves_its_order(order);
        }
        for transaction in committed {
            if order.contains(transaction) {
                continue;
            }
            if let Some(after) = self.alone(*transaction, current) {
                order.push(*transaction);
                if self.extends(committed, order, &after) {
                    return true;
                }
                order.pop();
            }
        }
        false
    }

    /// The versions after a transaction that runs alone, or `None` if it would read other versions
    /// than in the history.
    fn alone<'a>(
        &'a self,
        transaction: usize,
        current: &BTreeMap<&'a str, Version>,
    ) -> Option<BTreeMap<&'a str, Version>> {
        let mut after = current.clone();
        for event in self.events().iter().filter(|event| event.transaction() == transaction) {
            match event {
                Event::Read(_, object, version) => {
                    let there = after.get(object.as_str()).unwrap_or(&Version::INITIAL);
                    if there != version {
                        return None;
                    }
                }
                Event::Write(_, object, version) => drop(after.insert(object, *version)),
                Event::Commit(_) | Event::Abort(_) => {}
            }
        }
        Some(after)
    }

    fn leaves_its_order(&self, order: &[usize]) -> bool {
        let place = |it: &usize| order.iter().position(|other| other == it);
        self.version_orders()
            .values()
            .all(|versions| versions.writers.iter().is_sorted_by_key(place))
    }
}
