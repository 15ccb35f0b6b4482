//! Linearizability of the small register histories that are part of a model's state.

use std::collections::BTreeSet;

/// The history of clients that each execute one operation after the other on a register of one
/// byte, which is empty at first. It is part of a model's state, so that a search can check whether
/// it is linearizable.
///
/// An earlier model, succeeded by `History`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Accesses {
    /// For each client, its operations in order.
    pub clients: Vec<Vec<Access>>,
}

/// An operation on a register.
///
/// An earlier model, succeeded by `History`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Access {
    /// For each client, how many of its operations had ended when this one began. This operation
    /// comes after them. The entry of its own client is not used.
    pub after: Vec<u8>,
    /// The value to write, or `None` for a read.
    pub writes: Option<u8>,
    /// `None` while the operation is in progress. Then `Some` with the value that it read; a write
    /// has read `None`.
    pub ended: Option<Option<u8>>,
}

impl Accesses {
    /// Records that a client begins an operation: a write of a value, or a read if `writes` is
    /// `None`.
    pub fn begins(&mut self, client: usize, writes: Option<u8>) {
        if client >= self.clients.len() {
            self.clients.resize(client + 1, vec![]);
        }
        let ended = |of: &Vec<Access>| of.iter().filter(|it| it.ended.is_some()).count() as u8;
        let mut after: Vec<u8> = self.clients.iter().map(ended).collect();
        after[client] = 0;
        // Clients without operations are left out, so that equal histories are equal states.
        after.truncate(after.iter().rposition(|count| *count > 0).map_or(0, |last| last + 1));
        self.clients[client].push(Access { after, writes, ended: None });
    }

    /// Records that a client's operation ends. `read` is the value that it read; it is `None` for a
    /// write and for a read of the empty register.
    pub fn ends(&mut self, client: usize, read: Option<u8>) {
        if let Some(access) = self.clients.get_mut(client).and_then(|of| of.last_mut()) {
            access.ended = Some(read);
        }
    }

    /// Returns whether the history is linearizable (Herlihy and Wing, 1990), by trying all orders.
    pub fn is_linearizable(&self) -> bool {
        let has_read = |it: &Access| it.writes.is_none() && it.ended.is_some();
        if !self.clients.iter().flatten().any(has_read) {
            return true;
        }
        let none_yet = vec![0; self.clients.len()];
        self.goes_on(&none_yet, None, &mut BTreeSet::new())
    }

    /// Whether the remaining operations can be ordered, given that `done` operations of each client are already ordered
    /// and the register has the value `holds`. With many clients, configurations that failed are cached in `refused`,
    /// because many orders lead to the same configuration.
    fn goes_on(
        &self,
        done: &[usize],
        holds: Option<u8>,
        refused: &mut BTreeSet<(Vec<usize>, Option<u8>)>,
    ) -> bool {
        let has_ended = |client: usize| {
            let left = &self.clients[client][done[client]..];
            left.iter().all(|it| it.ended.is_none())
        };
        if (0..done.len()).all(has_ended) {
            return true;
        }
        let are_many = done.len() > 4;
        if are_many && refused.contains(&(done.to_vec(), holds)) {
            return false;
        }
        let goes_on = (0..done.len()).any(|client| {
            let Some(access) = self.clients[client].get(done[client]) else { return false };
            let may_come =
                access.after.iter().zip(done).all(|(after, done)| usize::from(*after) <= *done);
            // A read that has not ended can remain without effect.
            let is_right = access.writes.is_some() || access.ended == Some(holds);
            may_come && is_right && {
                let mut done = done.to_vec();
                done[client] += 1;
                self.goes_on(&done, access.writes.or(holds), refused)
            }
        });
        if are_many && !goes_on {
            refused.insert((done.to_vec(), holds));
        }
        goes_on
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn small_histories() {
        let mut history = Accesses::default();
        history.begins(0, Some(1));
        history.begins(1, None);
        assert!(history.is_linearizable());
        history.ends(1, Some(1));
        // The write has not ended, but another client has already read its value.
        assert!(history.is_linearizable());
        history.begins(1, None);
        history.ends(1, None);
        assert!(!history.is_linearizable());

        let mut stale = Accesses::default();
        stale.begins(0, Some(1));
        stale.ends(0, None);
        stale.begins(1, None);
        stale.ends(1, None);
        assert!(!stale.is_linearizable());
        let mut concurrent = Accesses::default();
        concurrent.begins(1, None);
        concurrent.begins(0, Some(1));
        concurrent.ends(0, None);
        concurrent.ends(1, None);
        assert!(concurrent.is_linearizable());
    }

    /// All clients write at the same time, and then two of them read different values.
    #[test]
    fn many_clients_come_to_an_end() {
        let mut history = Accesses::default();
        (0..12).for_each(|client| history.begins(client, Some(client as u8)));
        (0..12).for_each(|client| history.ends(client, None));
        for (client, read) in [(0, 3), (1, 3), (2, 4)] {
            assert!(history.is_linearizable());
            history.begins(client, None);
            history.ends(client, Some(read));
        }
        assert!(!history.is_linearizable());
    }
}
