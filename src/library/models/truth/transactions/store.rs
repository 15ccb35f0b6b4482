//! A simulated store that runs transactions concurrently at an isolation level, in a random
//! interleaving.

use super::engine::{Engine, Held, Outcome};
use super::locks::Locks;
use super::program::{Program, Step, name};
use super::snapshots::Snapshots;
use pillars_core::sim::Rng;
use pillars_protocol::tools::isolation::IsolationLevel;
use pillars_protocol::tools::isolation::{Event, Transactions};
use std::collections::{BTreeMap, BTreeSet};

/// A simulated database of named integers that runs transactions concurrently at an isolation
/// level.
///
/// Objects that are not set by [`Store::holds`] hold 0 at first.
///
/// ```
/// # use pillars_protocol::tools::isolation::*;
/// # use pillars_truth::transactions::*;
/// // Two withdrawals of 10 at the same time.
/// let withdraw = Program::new().read("x").add("x", -10);
/// let store = Store::new(IsolationLevel::Snapshot).holds("x", 100);
/// let run = store.run(&[withdraw.clone(), withdraw], 1);
/// assert_eq!(run.values["x"], 100 - 10 * run.history.committed().len() as i64);
/// ```
#[derive(Clone, Debug)]
pub struct Store {
    level: IsolationLevel,
    holds: BTreeMap<String, i64>,
    at_once: usize,
}

/// The result of [`Store::run`]: the history, the final values and the aborted transactions.
///
/// ```
/// # use pillars_protocol::tools::isolation::*;
/// # use pillars_truth::transactions::*;
/// let deposit = Program::new().read("x").add("x", 5);
/// let run = Store::new(IsolationLevel::TwoPhaseLocking).run(&[deposit], 1);
/// assert_eq!(run.history.to_string(), "r1(x0) w1(x1) c1");
/// assert_eq!(run.values["x"], 5);
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Execution {
    /// The events in the order in which they happened. The program at index k is transaction k + 1.
    pub history: Transactions,
    /// The final value of each object.
    pub values: BTreeMap<String, i64>,
    /// The numbers of the transactions that the store aborted because of a deadlock or a conflict.
    pub aborted: Vec<usize>,
}

impl Store {
    /// Creates a store with an isolation level, in which any number of transactions can run
    /// concurrently.
    pub fn new(level: IsolationLevel) -> Self {
        Self { level, holds: BTreeMap::new(), at_once: usize::MAX }
    }

    /// Sets the initial value of an object (default: 0).
    ///
    /// # Panics
    /// If the name of the object does not consist of letters.
    #[track_caller]
    pub fn holds(mut self, object: &str, value: i64) -> Self {
        self.holds.insert(name("Store::holds", object), value);
        self
    }

    /// Limits how many transactions run concurrently; the others wait for their turn. By default
    /// there is no limit.
    ///
    /// # Panics
    /// If the number is 0.
    #[track_caller]
    pub fn at_once(self, transactions: usize) -> Self {
        assert!(transactions >= 1, "Store::at_once: at least 1 transaction must run at once");
        Self { at_once: transactions, ..self }
    }

    /// Runs transactions concurrently in a random interleaving, which `seed` determines.
    ///
    /// At each point, one of the transactions that are not waiting is chosen at random, each with
    /// the same probability, and takes its next step. After its last step it commits.
    pub fn run(&self, programs: &[Program], seed: u64) -> Execution {
        Running::new(self, programs, Rng::new(seed, 0, "schedule")).whole()
    }
}

/// A running transaction.
struct Worker {
    transaction: usize,
    /// The index of the next step.
    step: usize,
    waits: bool,
    /// The value that it last read from each object.
    read: BTreeMap<usize, i64>,
    has_stopped: bool,
}

struct Running<'a> {
    store: &'a Store,
    programs: &'a [Program],
    engine: Box<dyn Engine>,
    names: Vec<String>,
    number: BTreeMap<String, usize>,
    schedule: Rng,
    workers: Vec<Worker>,
    events: Vec<Event>,
    /// For each object, its writers in the order of their last writes. Without locks this is the
    /// order of the versions.
    writers: Vec<Vec<usize>>,
    aborted: Vec<usize>,
}

impl<'a> Running<'a> {
    fn new(store: &'a Store, programs: &'a [Program], schedule: Rng) -> Self {
        let mut names: BTreeSet<&str> = store.holds.keys().map(String::as_str).collect();
        for step in programs.iter().flat_map(|program| &program.steps) {
            if let Step::Read(object) | Step::Set(object, _) | Step::Add(object, _) = step {
                names.insert(object);
            }
        }
        let names: Vec<String> = names.into_iter().map(str::to_owned).collect();
        let number = names.iter().cloned().enumerate().map(|(at, name)| (name, at)).collect();
        let value = |name: &String| store.holds.get(name).copied().unwrap_or(0);
        let values: Vec<i64> = names.iter().map(value).collect();
        let engine: Box<dyn Engine> = match store.level {
            IsolationLevel::Snapshot => Box::new(Snapshots::new(false, &values)),
            IsolationLevel::SerializableSnapshot => Box::new(Snapshots::new(true, &values)),
            level => Box::new(Locks::new(level, &values)),
        };
        let writers = vec![vec![]; names.len()];
        let (workers, events, aborted) = (vec![], vec![], vec![]);
        Self { store, programs, engine, names, number, schedule, workers, events, writers, aborted }
    }

    fn whole(mut self) -> Execution {
        let mut next = 0;
        loop {
            while next < self.programs.len() && self.workers.len() < self.store.at_once {
                let (transaction, read) = (next + 1, BTreeMap::new());
                let worker =
                    Worker { transaction, step: 0, waits: false, read, has_stopped: false };
                self.workers.push(worker);
                next += 1;
            }
            let ready: Vec<usize> =
                (0..self.workers.len()).filter(|&at| !self.workers[at].waits).collect();
            // A transaction that would complete a deadlock is aborted, so at least one is ready.
            if ready.is_empty() {
                break;
            }
            let at = ready[self.schedule.below(ready.len())];
            if self.steps(at) {
                self.workers.remove(at);
                self.workers.iter_mut().for_each(|worker| worker.waits = false);
            }
        }
        let values = self.names.iter().cloned().zip(self.engine.values()).collect();
        let orders = match self.store.level {
            IsolationLevel::Nothing => self.names.into_iter().zip(self.writers).collect(),
            _ => BTreeMap::new(),
        };
        let history = Transactions::recorded(self.events, orders);
        Execution { history, values, aborted: self.aborted }
    }

    /// Executes the next step of a transaction. Returns whether it has ended.
    fn steps(&mut self, at: usize) -> bool {
        let worker = &mut self.workers[at];
        let transaction = worker.transaction;
        let steps = &self.programs[transaction - 1].steps;
        // Conditions take no time.
        while let Some(Step::StopIfSumBelow(sum)) = steps.get(worker.step) {
            worker.has_stopped |= worker.read.values().sum::<i64>() < *sum;
            worker.step += 1;
        }
        let step = if worker.has_stopped { None } else { steps.get(worker.step) };
        match step {
            None => {
                let commits = self.engine.commit(transaction);
                self.ends(transaction, commits);
                return true;
            }
            Some(Step::Abort) => {
                self.engine.abort(transaction);
                self.events.push(Event::Abort(transaction));
                return true;
            }
            Some(Step::Read(object)) => {
                let number = self.number[object];
                match self.engine.read(transaction, number) {
                    Outcome::Done(held) => {
                        worker.read.insert(number, held.value);
                        let event = Event::Read(transaction, object.clone(), held.version);
                        self.events.push(event);
                    }
                    outcome => return self.cannot(at, &outcome),
                }
            }
            Some(Step::Set(object, amount) | Step::Add(object, amount)) => {
                let number = self.number[object];
                let has_read = matches!(step, Some(Step::Add(..)));
                let before = worker.read.get(&number).filter(|_| has_read).unwrap_or(&0);
                match self.engine.write(transaction, number, before + amount) {
                    Outcome::Done(held) => {
                        let event = Event::Write(transaction, object.clone(), held.version);
                        self.events.push(event);
                        self.writers[number].retain(|it| *it != transaction);
                        self.writers[number].push(transaction);
                    }
                    outcome => return self.cannot(at, &outcome),
                }
            }
            Some(Step::StopIfSumBelow(_)) => {}
        }
        self.workers[at].step += 1;
        false
    }

    fn cannot(&mut self, at: usize, outcome: &Outcome<Held>) -> bool {
        self.workers[at].waits = true;
        let aborts = matches!(outcome, Outcome::Aborts);
        if aborts {
            let transaction = self.workers[at].transaction;
            self.engine.abort(transaction);
            self.ends(transaction, false);
        }
        aborts
    }

    fn ends(&mut self, transaction: usize, commits: bool) {
        if commits {
            self.events.push(Event::Commit(transaction));
        } else {
            self.events.push(Event::Abort(transaction));
            self.aborted.push(transaction);
        }
    }
}
