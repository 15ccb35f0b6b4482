//! Executions: the events of processes that exchange messages (Lamport, 1978).

use super::clocks::LogicalClock;
use pillars_protocol::tools::cluster::{Arrow, LocalEvent, SpaceTime};
use std::fmt::Display;

/// An execution of processes that exchange messages, recorded event by event in the order of time.
///
/// Each process has a physical clock, which may be wrong. Logical clocks can stamp the events
/// afterwards.
///
/// ```
/// # use pillars_truth::time::*;
/// let mut run = Execution::of(2);
/// let first = run.acts(0, 1.0); // process 0 does something at 1 ms
/// let message = run.sends(0, 1, 2.0); // and sends a message to process 1 at 2 ms
/// let last = run.receives(message, 5.0); // which arrives at 5 ms
/// assert!(run.happens_before().precedes(first, last));
/// ```
#[derive(Clone, Debug, PartialEq)]
pub struct Execution {
    processes: usize,
    /// For each clock, by how many milliseconds it is ahead, and how many milliseconds it gains in
    /// each.
    clocks: Vec<(f64, f64)>,
    events: Vec<ProcessEvent>,
    messages: Vec<Passed>,
}

/// An event of an [`Execution`].
#[derive(Clone, Debug, PartialEq)]
pub struct ProcessEvent {
    /// The process, numbered from 0.
    pub process: usize,
    /// The true time of the event, in milliseconds.
    pub time: f64,
    /// The reading of the process's own clock, in milliseconds.
    pub clock: f64,
    /// What the process did.
    pub action: Action,
}

/// What a process did in an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// A local event, which involves no other process.
    Acts,
    /// It sent the message with this number.
    Sends(usize),
    /// It received the message with this number.
    Receives(usize),
}

/// A message of an [`Execution`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Passed {
    /// The number of the event in which it was sent.
    pub sent: usize,
    /// The process that it was sent to.
    pub to: usize,
    /// The number of the event in which it was received, or `None` if it was lost.
    pub received: Option<usize>,
}

impl Execution {
    /// Creates an execution without events, for this number of processes with perfect clocks.
    ///
    /// # Panics
    /// If there are no processes, or more than 1,000.
    #[track_caller]
    pub fn of(processes: usize) -> Self {
        assert!(
            (1..=1000).contains(&processes),
            "Execution::of: there must be from 1 to 1000 processes, but there are {processes}"
        );
        let clocks = vec![(0.0, 0.0); processes];
        Self { processes, clocks, events: vec![], messages: vec![] }
    }

    /// Makes a process's clock wrong: it is `ahead` milliseconds ahead at time 0, and gains `drift`
    /// milliseconds in each millisecond (0.001 is 1 ms per second). Set the clocks before you add
    /// events.
    ///
    /// # Panics
    /// If there is no such process, a number is not finite, the drift is -1 or less, or there are
    /// events already.
    #[track_caller]
    pub fn clock(mut self, process: usize, ahead: f64, drift: f64) -> Self {
        const PLACE: &str = "Execution::clock";
        self.check_process(PLACE, process);
        assert!(
            ahead.is_finite() && drift > -1.0 && drift.is_finite(),
            "{PLACE}: the clock must be ahead by a finite number and its drift must be above -1, \
             but they are {ahead} and {drift}"
        );
        assert!(
            self.events.is_empty(),
            "{PLACE}: there are {} events already, which used the old clocks; set the clocks before \
             the first event",
            self.events.len()
        );
        self.clocks[process] = (ahead, drift);
        self
    }

    /// Adds a local event of a process at a true time, in milliseconds. Returns the number of the
    /// event.
    ///
    /// # Panics
    /// If there is no such process, or the time is before that of the last event.
    #[track_caller]
    pub fn acts(&mut self, process: usize, time: f64) -> usize {
        self.happens("Execution::acts", process, time, Action::Acts)
    }

    /// Adds the sending of a message from `process` to `to` at a true time, in milliseconds.
    /// Returns the number of the message, for [`Execution::receives`].
    ///
    /// # Panics
    /// If there is no such process, it sends to itself, or the time is before that of the last
    /// event.
    #[track_caller]
    pub fn sends(&mut self, process: usize, to: usize, time: f64) -> usize {
        const PLACE: &str = "Execution::sends";
        self.check_process(PLACE, to);
        assert!(
            process != to,
            "{PLACE}: process {process} sends to itself, but a message needs two processes; use \
             Execution::acts instead"
        );
        let message = self.messages.len();
        let sent = self.happens(PLACE, process, time, Action::Sends(message));
        self.messages.push(Passed { sent, to, received: None });
        message
    }

    /// Adds the arrival of a message at a true time, in milliseconds. Returns the number of the
    /// event.
    ///
    /// # Panics
    /// If there is no such message, it has already arrived, or the time is before that of the last
    /// event.
    #[track_caller]
    pub fn receives(&mut self, message: usize, time: f64) -> usize {
        const PLACE: &str = "Execution::receives";
        let Some(&Passed { to, received, .. }) = self.messages.get(message) else {
            panic!(
                "{PLACE}: {} messages were sent, numbered from 0, so there is no message {message}; \
                 use the number that Execution::sends returned",
                self.messages.len()
            )
        };
        assert!(received.is_none(), "{PLACE}: message {message} has already arrived");
        let event = self.happens(PLACE, to, time, Action::Receives(message));
        self.messages[message].received = Some(event);
        event
    }

    #[track_caller]
    fn happens(&mut self, place: &str, process: usize, time: f64, action: Action) -> usize {
        self.check_process(place, process);
        let latest = self.events.last().map_or(f64::NEG_INFINITY, |event| event.time);
        assert!(
            time.is_finite() && time >= latest,
            "{place}: events must be added in the order of time, but {time} ms comes after {latest} \
             ms"
        );
        let clock = self.reading(process, time);
        self.events.push(ProcessEvent { process, time, clock, action });
        self.events.len() - 1
    }

    #[track_caller]
    fn check_process(&self, place: &str, process: usize) {
        assert!(
            process < self.processes,
            "{place}: there are {} processes, numbered from 0, so there is no process {process}",
            self.processes
        );
    }

    /// Returns the number of processes.
    ///
    /// ```
    /// # use pillars_truth::time::Execution;
    /// assert_eq!(Execution::of(3).processes(), 3);
    /// ```
    pub fn processes(&self) -> usize {
        self.processes
    }

    /// Returns the events, in the order of time.
    pub fn events(&self) -> &[ProcessEvent] {
        &self.events
    }

    /// Returns the messages, in the order in which they were sent.
    pub fn messages(&self) -> &[Passed] {
        &self.messages
    }

    /// The reading of a process's clock at a true time, in milliseconds.
    fn reading(&self, process: usize, time: f64) -> f64 {
        let (ahead, drift) = self.clocks[process];
        time + ahead + drift * time
    }

    /// Returns the reading of the process's clock at each event, in milliseconds.
    pub fn readings(&self) -> Vec<f64> {
        self.events.iter().map(|event| event.clock).collect()
    }

    /// Returns the greatest difference between two clocks from time 0 to the last event, in
    /// milliseconds.
    pub fn greatest_skew(&self) -> f64 {
        let last = self.events.last().map_or(0.0, |event| event.time);
        // Differences change linearly with time, so the greatest one is at the beginning or the
        // end.
        let apart = |time: f64| {
            let shown = || (0..self.processes).map(|process| self.reading(process, time));
            shown().fold(f64::NEG_INFINITY, f64::max) - shown().fold(f64::INFINITY, f64::min)
        };
        apart(0.0).max(apart(last))
    }

    /// Stamps every event with logical clocks. `clock` creates the clock of a process, such as
    /// `|_| LamportClock::new()` or `|process| VectorClock::new(process, 3)`.
    pub fn stamp<C: LogicalClock>(&self, clock: impl Fn(usize) -> C) -> Vec<C::Stamp> {
        let mut clocks: Vec<C> = (0..self.processes).map(clock).collect();
        let mut stamps: Vec<C::Stamp> = Vec::with_capacity(self.events.len());
        for event in &self.events {
            let clock = &mut clocks[event.process];
            let stamp = match event.action {
                Action::Acts | Action::Sends(_) => clock.tick(event.clock),
                Action::Receives(message) => {
                    clock.receive(&stamps[self.messages[message].sent], event.clock)
                }
            };
            stamps.push(stamp);
        }
        stamps
    }

    /// Returns the longest time between two events with equal stamps, in milliseconds, or 0 if all
    /// stamps differ.
    ///
    /// # Panics
    /// If there is not one stamp for each event.
    #[track_caller]
    pub fn longest_tie<T: PartialEq>(&self, stamps: &[T]) -> f64 {
        assert!(
            stamps.len() == self.events.len(),
            "Execution::longest_tie: there must be one stamp for each of the {} events, but there \
             are {}",
            self.events.len(),
            stamps.len()
        );
        let first = |last: usize| stamps.iter().position(|stamp| *stamp == stamps[last]);
        let since = |last: usize| {
            first(last).map_or(0.0, |first| self.events[last].time - self.events[first].time)
        };
        (0..stamps.len()).map(since).fold(0.0, f64::max)
    }

    /// Returns a cut: how many events of each process have happened by the given times, one for
    /// each process, in milliseconds.
    ///
    /// # Panics
    /// If there is not one time for each process.
    #[track_caller]
    pub fn cut_at(&self, times: &[f64]) -> Vec<usize> {
        self.check_cut("Execution::cut_at", times.len());
        let mut cut = vec![0; self.processes];
        for event in &self.events {
            cut[event.process] += usize::from(event.time <= times[event.process]);
        }
        cut
    }

    /// Returns whether a cut is consistent: for each event in the cut, it also contains all events
    /// that happened before it (Chandy and Lamport, 1985; Mattern, 1988). `cut` has the number of
    /// events of each process in the cut.
    ///
    /// # Panics
    /// If there is not one number for each process, or there are more than 10,000 events.
    #[track_caller]
    pub fn is_consistent(&self, cut: &[usize]) -> bool {
        let within = self.within("Execution::is_consistent", cut);
        let before = self.happens_before();
        let events = 0..self.events.len();
        events
            .clone()
            .filter(|&b| within[b])
            .all(|b| events.clone().all(|a| within[a] || !before.precedes(a, b)))
    }

    /// Returns the numbers of the messages that are under way at a cut: sent within it, and
    /// received after it or never.
    ///
    /// # Panics
    /// If there is not one number for each process.
    #[track_caller]
    pub fn under_way(&self, cut: &[usize]) -> Vec<usize> {
        let within = self.within("Execution::under_way", cut);
        let crosses = |passed: &Passed| {
            within[passed.sent] && !passed.received.is_some_and(|event| within[event])
        };
        (0..self.messages.len()).filter(|&message| crosses(&self.messages[message])).collect()
    }

    /// For each event, whether it is in the cut.
    #[track_caller]
    fn within(&self, place: &str, cut: &[usize]) -> Vec<bool> {
        self.check_cut(place, cut.len());
        let mut seen = vec![0; self.processes];
        let mut is_within = |event: &ProcessEvent| {
            seen[event.process] += 1;
            seen[event.process] <= cut[event.process]
        };
        self.events.iter().map(&mut is_within).collect()
    }

    #[track_caller]
    fn check_cut(&self, place: &str, count: usize) {
        assert!(
            count == self.processes,
            "{place}: a cut must have one number for each of the {} processes, but it has {count}",
            self.processes
        );
    }

    /// Returns the execution as a space-time diagram, with a stamp beside each event.
    ///
    /// # Panics
    /// If there is not one stamp for each event.
    #[track_caller]
    pub fn space_time<T: Display>(&self, stamps: &[T]) -> SpaceTime {
        assert!(
            stamps.len() == self.events.len(),
            "Execution::space_time: there must be one stamp for each of the {} events, but there \
             are {}",
            self.events.len(),
            stamps.len()
        );
        let event = |(event, stamp): (&ProcessEvent, &T)| LocalEvent {
            process: event.process,
            time: event.time,
            label: stamp.to_string(),
            is_marked: false,
        };
        let arrow = |message: &Passed| Arrow {
            from: self.events[message.sent].process,
            sent: self.events[message.sent].time,
            to: message.to,
            arrived: message.received.map(|event| self.events[event].time),
            lost: message.received.is_none().then(|| self.events[message.sent].time),
            label: String::new(),
        };
        SpaceTime {
            processes: (0..self.processes).map(|process| format!("process {process}")).collect(),
            events: self.events.iter().zip(stamps).map(event).collect(),
            messages: self.messages.iter().map(arrow).collect(),
            whiles: vec![],
        }
    }
}
