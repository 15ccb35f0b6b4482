use super::log::Log;
use crate::prelude::*;
use pillars_models::tools::actor::runtime::{Change, Value};
use std::path::{Path, PathBuf};

data! {
    /// A replicated register: a write goes to all nodes, and a read returns the local copy.
    #[derive(Default)]
    struct Copied { value: Option<i64>, waits: Option<Request>, answers: usize }

    enum Told { Store { value: i64 }, Stored }
}

impl Actor for Copied {
    type Object = RegisterSpec;
    type Message = Told;

    fn has_stable_storage(&self) -> bool {
        true
    }

    fn on_request(&mut self, request: Request, call: RegisterCall, cx: &mut Context<Self>) {
        match call {
            RegisterCall::Read => cx.reply(request, RegisterReply::Value(self.value)),
            RegisterCall::Write(value) => {
                (self.waits, self.answers) = (Some(request), 0);
                cx.to_all(Told::Store { value });
            }
            RegisterCall::CompareAndSet(..) => cx.refuse(request),
        }
    }

    fn on_message(&mut self, from: usize, told: Told, cx: &mut Context<Self>) {
        match told {
            Told::Store { value } => {
                self.value = Some(value);
                cx.send(from, Told::Stored);
            }
            Told::Stored => {
                self.answers += 1;
                if self.answers == cx.majority()
                    && let Some(request) = self.waits.take()
                {
                    cx.reply(request, RegisterReply::Written);
                }
            }
        }
    }
}

#[test]
fn a_replica_runs_in_processes_and_survives_their_end() {
    let mut cluster = System::of(3, |_| Copied::default()).run();
    assert_eq!(cluster.ask(0, RegisterCall::Write(7)), Ok(RegisterReply::Written));
    // The write was confirmed by a majority, which need not include node 2.
    let has_value = |_| cluster.ask(2, RegisterCall::Read) == Ok(RegisterReply::Value(Some(7)));
    assert!((0..10_000).any(has_value));
    cluster.kill(2);
    assert_eq!(cluster.ask(2, RegisterCall::Read), Err(Unanswered::Down));
    // Two of the three nodes are a majority.
    assert_eq!(cluster.ask(1, RegisterCall::Write(8)), Ok(RegisterReply::Written));
    assert_eq!(cluster.ask(0, RegisterCall::CompareAndSet(1, 2)), Err(Unanswered::Refused));
    // Otherwise node 1 might still be about to pass the write on.
    cluster.kill(1);
    cluster.restart(2);
    // The restarted node missed the second write, but recovered the first from its disk.
    assert_eq!(cluster.ask(2, RegisterCall::Read), Ok(RegisterReply::Value(Some(7))));
    cluster.kill(0);
    assert_eq!(cluster.ask(2, RegisterCall::Write(9)), Err(Unanswered::TimedOut));
}

#[test]
fn the_disks_of_an_ended_kernel_are_removed() {
    let mut ended = std::process::Command::new("true").spawn().unwrap();
    ended.wait().unwrap();
    let abandoned =
        std::env::temp_dir().join(format!("{}{}-0", super::cluster::FOLDER, ended.id()));
    std::fs::create_dir(&abandoned).unwrap();
    let first = System::of(1, |_| Copied::default()).run();
    let _second = System::of(1, |_| Copied::default()).run();
    assert!(!abandoned.exists() && first.cluster.folder.exists());
}

#[test]
fn clusters_of_different_threads_share_neither_disks_nor_secret() {
    let start = || {
        let cluster = System::of(1, |_| Copied::default()).run().cluster;
        (cluster.folder.clone(), *cluster.secret)
    };
    let [one, other] = [(); 2].map(|()| std::thread::spawn(start).join().unwrap());
    assert!(one.0 != other.0 && one.1 != other.1);
}

/// A file in a new folder, which the next cluster removes once this process has ended.
fn new_file(name: &str) -> PathBuf {
    let name = format!("{}{}-{name}", super::cluster::FOLDER, std::process::id());
    let folder = std::env::temp_dir().join(name);
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir(&folder).unwrap();
    folder.join("0")
}

fn commit(path: &Path, changes: &[Change]) {
    let (mut log, _) = Log::open(path, false).unwrap();
    changes.iter().for_each(|change| log.stage(change));
    log.commit().unwrap();
    assert_eq!(log.size() as u64, path.metadata().unwrap().len());
}

fn records(path: &Path) -> Vec<i64> {
    Log::open(path, false).unwrap().1.records.iter().map(|it| it.get().unwrap()).collect()
}

fn append(record: i64) -> Change {
    Change::Append(Value::new(record))
}

#[test]
fn a_file_that_is_cut_or_damaged_anywhere_recovers_to_the_records_before() {
    let path = new_file("torn");
    let ends = [1, 2, 3].map(|record| {
        commit(&path, &[append(record)]);
        path.metadata().unwrap().len() as usize
    });
    let whole = std::fs::read(&path).unwrap();
    for at in 0..whole.len() {
        let mut flipped = whole.clone();
        flipped[at] ^= 0x10;
        let before = &[1, 2, 3][..ends.partition_point(|end| *end <= at)];
        for bytes in [&whole[..at], &flipped] {
            std::fs::write(&path, bytes).unwrap();
            // What is appended after the recovery must not hide behind the damage.
            commit(&path, &[append(4)]);
            assert_eq!(records(&path), [before, &[4]].concat(), "at byte {at}");
        }
    }
    std::fs::write(&path, [&whole[..], &[0; 512]].concat()).unwrap();
    assert_eq!(Log::open(&path, true).unwrap().1.torn, 512);
    assert_eq!(records(&path), [1, 2, 3]);
}

#[test]
fn a_rewrite_replaces_all_earlier_records_or_none() {
    let path = new_file("rewrite");
    commit(&path, &[append(1)]);
    // A crash during an earlier rewrite has left its new file behind.
    std::fs::write(path.with_extension("new"), [7; 500]).unwrap();
    assert_eq!(records(&path), [1]);
    commit(&path, &[append(2), Change::Rewrite(vec![Value::new(3_i64)]), append(4)]);
    assert_eq!(records(&path), [3, 4]);
    commit(&path, &[Change::Rewrite(vec![])]);
    assert_eq!(records(&path), [0; 0]);
}

#[test]
fn a_record_keeps_its_type() {
    let path = new_file("types");
    commit(&path, &[append(1), Change::Append(Value::new(2_u64))]);
    let records = Log::open(&path, false).unwrap().1.records;
    assert_eq!((records[0].get::<i64>(), records[0].get::<u64>()), (Some(1), None));
    assert_eq!((records[1].get::<i64>(), records[1].get::<u64>()), (None, Some(2)));
}
