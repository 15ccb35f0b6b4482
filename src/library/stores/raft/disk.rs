//! The log on a disk, written in batches as etcd writes it (Ongaro 2014, sections 3.8 and 10.2).
//!
//! A node has at most one sync in progress, and whatever changes meanwhile goes into the next. So the batches grow with
//! the load. A vote or an acknowledgement leaves only after the sync of what it promises. A leader sends a batch to its
//! followers before it writes the batch itself, and counts its own copy only when its sync has ended.

use super::log::Entry;
use super::message::RaftMessage;
use super::node::{Raft, Role};
use super::store::Snapshot;
use pillars_protocol::encoded;
use pillars_protocol::tools::actor::Context;
use std::sync::Arc;

/// A record of the write-ahead log.
#[derive(Clone, Debug)]
enum Record {
    Vote {
        term: u64,
        vote: Option<usize>,
    },
    /// It replaces the entries from its index on.
    Entry {
        index: u64,
        entry: Entry,
    },
    /// It can only be the first record.
    Snapshot(Arc<Snapshot>),
}

/// What a node has given its disk, and what waits for the next batch.
#[derive(Clone, Debug, Default)]
pub(super) struct Written {
    vote: (u64, Option<usize>),
    /// The index up to which the records agree with the log.
    pub entries: u64,
    /// The index of the snapshot.
    snapshot: u64,
    pub is_syncing: bool,
    /// The messages that must wait for the next batch, each with its receiver.
    promises: Vec<(usize, RaftMessage)>,
}

encoded! { enum Record { Vote { term, vote }, Entry { index, entry }, Snapshot(Arc<Snapshot>) } }
encoded! { struct Written { vote, entries, snapshot, is_syncing, promises } }

impl Raft {
    /// Rebuilds the log, the term and the vote from the disk. Returns whether the node has ever written.
    pub(super) fn recover(&mut self, cx: &Context<Self>) -> bool {
        let records = cx.read::<Record>();
        for record in &records {
            match record {
                Record::Vote { term, vote } => (self.term, self.vote) = (*term, *vote),
                Record::Entry { index, entry } => {
                    if *index <= self.last_index() {
                        self.log.truncate(*index);
                    }
                    self.log.push(*entry);
                }
                Record::Snapshot(snapshot) => {
                    self.log.replace((snapshot.index, snapshot.term), snapshot.members);
                    self.written.snapshot = snapshot.index;
                    self.snapshot = Some(Arc::clone(snapshot));
                }
            }
        }
        (self.written.vote, self.written.entries) = ((self.term, self.vote), self.last_index());
        !records.is_empty()
    }

    /// Sends a message that is true only if the node's present state survives a crash.
    pub(super) fn send_when_durable(
        &mut self,
        to: usize,
        message: RaftMessage,
        cx: &mut Context<Self>,
    ) {
        let promise = (to, message);
        if !self.settings.has_disk {
            cx.send(to, promise.1);
        } else if !self.written.promises.contains(&promise) {
            self.written.promises.push(promise);
        }
    }

    /// Ends a step. If the disk is free, this syncs all that has changed, and sends the messages that have waited for that.
    pub(super) fn flush(&mut self, cx: &mut Context<Self>) {
        if !self.settings.has_disk || self.written.is_syncing {
            return;
        }

        if self.write_changes(cx) {
            self.written.is_syncing = true;
            let synced = RaftMessage::Synced { term: self.term, index: self.last_index() };
            match self.settings.broken.skips_syncs {
                true => cx.send(self.node, synced),
                false => cx.sync_then(synced),
            }
        }
        for (to, message) in self.written.promises.drain(..) {
            cx.send(to, message);
        }
    }

    /// Writes what the disk lacks, and returns whether there was anything.
    fn write_changes(&mut self, cx: &mut Context<Self>) -> bool {
        let snapshot = self.snapshot.clone().filter(|it| it.index > self.written.snapshot);
        let (term, vote) = (self.term, self.vote);
        let mut records = vec![];
        if let Some(snapshot) = &snapshot {
            (self.written.snapshot, self.written.entries) = (snapshot.index, snapshot.index);
            records.push(Record::Snapshot(Arc::clone(snapshot)));
        }
        // The term comes before its entries, because a crash may keep only the first records of a batch.
        if snapshot.is_some() || self.written.vote != (term, vote) {
            records.push(Record::Vote { term, vote });
        }
        let first = self.written.entries + 1;
        let entries = (first..).zip(self.log.entries(first, usize::MAX));
        records.extend(entries.map(|(index, &entry)| Record::Entry { index, entry }));
        (self.written.vote, self.written.entries) = ((term, vote), self.last_index());

        let has_changed = !records.is_empty();
        match snapshot {
            Some(_) => cx.rewrite(records),
            None => records.into_iter().for_each(|record| cx.write(record)),
        }
        has_changed
    }

    /// Learns that the state of this term is durable, with the log up to this index.
    pub(super) fn handle_synced(&mut self, term: u64, index: u64, cx: &mut Context<Self>) {
        self.written.is_syncing = false;
        match self.role {
            Role::Candidate if term == self.term => self.count_vote(self.node, cx),
            Role::Leader if term == self.term => {
                self.peers[self.node].matched = index;
                self.replicate(cx);
            }
            _ => {}
        }
    }
}
