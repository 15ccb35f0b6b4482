//! A node's disk: a list of records, and the changes that have not been synced.

use super::value::Value;
use crate::encoding::Data;

/// A change of a disk. A crash keeps or loses it as a whole.
#[derive(Clone, Debug)]
pub enum Change {
    /// A record is appended.
    Append(Value),
    /// All records are replaced.
    Rewrite(Vec<Value>),
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Disk {
    pub synced: Vec<Value>,
    pub unsynced: Vec<Change>,
}

impl Disk {
    pub fn sync(&mut self) {
        for change in self.unsynced.drain(..) {
            match change {
                Change::Append(record) => self.synced.push(record),
                Change::Rewrite(records) => self.synced = records,
            }
        }
    }

    /// The number of records that the next sync writes.
    pub fn unsynced_records(&self) -> usize {
        let records = |change: &Change| match change {
            Change::Append(_) => 1,
            Change::Rewrite(records) => records.len(),
        };
        self.unsynced.iter().map(records).sum()
    }

    /// Loses up to this many of the latest unsynced changes. The others have reached the disk.
    pub fn crash(&mut self, loses: usize) {
        self.unsynced.truncate(self.unsynced.len().saturating_sub(loses));
        self.sync();
    }

    /// Appends bytes that are equal only for equal disks.
    pub fn encode(&self, out: &mut Vec<u8>) {
        let list = |records: &[Value], out: &mut Vec<u8>| {
            records.len().write(out);
            records.iter().for_each(|record| record.encode(out));
        };
        list(&self.synced, out);
        for change in &self.unsynced {
            out.push(u8::from(matches!(change, Change::Append(_))));
            match change {
                Change::Append(record) => record.encode(out),
                Change::Rewrite(records) => list(records, out),
            }
        }
    }
}
