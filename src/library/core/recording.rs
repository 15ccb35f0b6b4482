//! The record of one run of a queueing model, from which a moving picture is drawn.
//!
//! An engine tells a [`Witness`] what happens. The witness draws no random numbers, so a recorded run
//! is the run that the seed always gives. Only that of a live view changes the load and the servers.

use crate::checks::at_least;
use std::ops::Range;

/// The limit on the moves in a record.
pub const MOST_MOVES: usize = 12_000;
/// The limit on the stations of a recorded model.
pub const MOST_SITES: usize = 100;
/// A run that goes on after its record ends with this many arrivals, or this many moves.
const LONG_RUN: (usize, usize) = (1_000_000, 10_000_000);

/// Is told what happens in a run. `()` ignores it all, at no cost.
pub trait Witness {
    /// Whether anything is noted.
    const IS_PRESENT: bool = false;

    /// A job comes from outside. `work` is its service time, if that is known.
    #[inline(always)]
    fn arrives(&mut self, _time: f64, _work: Option<f64>) {}

    /// Something happens at a station.
    #[inline(always)]
    fn sees(&mut self, _time: f64, _site: usize, _job: Job, _change: Change) {}

    /// The time from `now` to the next arrival, which would come after `gap` at the usual load.
    #[inline(always)]
    fn gap(&self, _now: f64, gap: f64) -> f64 {
        gap
    }

    /// The times from which only some servers take jobs, in order, each with their number.
    #[inline(always)]
    fn shifts(&self) -> &[(f64, usize)] {
        &[]
    }

    /// Whether the run may stop.
    #[inline(always)]
    fn has_enough(&self) -> bool {
        false
    }
}

impl Witness for () {}

/// A job on one visit to a station.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Job {
    /// The number of earlier arrivals.
    pub number: u64,
    pub class: u32,
    /// Tells apart the visits that a job makes at the same time.
    pub ticket: usize,
}

impl Job {
    /// A job that is at one station at a time.
    pub fn new(number: u64, class: u32) -> Self {
        Self { number, class, ticket: 0 }
    }
}

/// What happens at a station. A job joins the queue even if it starts at once.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Change {
    Joins,
    /// The service begins or goes on. An engine may not know the server, or the remaining work.
    Starts {
        server: Option<u32>,
        work: Option<f64>,
    },
    /// The job loses its server, and waits again.
    IsInterrupted,
    Finishes,
    /// The job is turned away, or balks, without joining.
    IsRejected,
    /// The job leaves the queue or its server before it is done.
    GivesUp,
    /// This server fails or is repaired. The job has no meaning.
    Breaks(u32),
    IsRepaired(u32),
}

impl Change {
    /// The change in the number of jobs at the station.
    pub fn gain(self) -> i32 {
        match self {
            Self::Joins => 1,
            Self::Finishes | Self::GivesUp => -1,
            _ => 0,
        }
    }
}

/// A change, with its time and its station.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Move {
    pub time: f64,
    pub site: usize,
    pub job: Job,
    pub change: Change,
}

/// A station: servers and their queue.
#[derive(Clone, Debug, PartialEq)]
pub struct Site {
    pub name: String,
    pub service: Service,
    /// The number of places for waiting, if it is limited.
    pub room: Option<usize>,
}

/// How a station serves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Service {
    /// Each of this many servers has one job at a time.
    Servers(usize),
    /// All jobs share this many servers.
    Shared(usize),
    /// There is a server for every job.
    Unlimited,
    /// The jobs are outside the system, and will try again.
    Backoff,
}

impl Site {
    /// A station with this many servers, or with unlimited ones for `usize::MAX`.
    pub fn new(name: &str, servers: usize) -> Self {
        let service =
            if servers == usize::MAX { Service::Unlimited } else { Service::Servers(servers) };
        Self { name: name.to_owned(), service, room: None }
    }
}

/// Stations whose jobs are counted together.
#[derive(Clone, Debug, PartialEq)]
pub struct Count {
    pub sites: Range<usize>,
    /// The exact mean in the steady state, if it is known.
    pub formula: Option<f64>,
}

/// A moment of the run after the end of its record.
#[derive(Clone, Debug, PartialEq)]
pub struct Milestone {
    pub arrivals: usize,
    /// The mean number of jobs at each station since time 0.
    pub means: Vec<f64>,
}

/// Why a record ends.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Ending {
    /// It has the arrivals that were asked for, or the model has stopped its run.
    #[default]
    Enough,
    /// It has reached [`MOST_MOVES`].
    Cut,
    /// All jobs have left, and no more will come.
    Drained,
}

/// The beginning of a run, move by move.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Recording {
    pub name: String,
    pub sites: Vec<Site>,
    /// Whether the stations are the servers behind a dispatcher.
    pub is_dispatched: bool,
    /// The names of the classes of jobs, if there are several.
    pub classes: Vec<String>,
    pub counts: Vec<Count>,
    /// The time and the work of each arrival.
    pub arrivals: Vec<(f64, Option<f64>)>,
    pub moves: Vec<Move>,
    /// The periods in which jobs arrive at their highest rate, if the rate follows a schedule.
    pub rushes: Vec<(f64, f64)>,
    pub end: f64,
    pub ending: Ending,
    /// How the run goes on, if it does.
    pub later: Vec<Milestone>,
}

/// The witness that makes a [`Recording`]. A few hundred jobs are too few for a mean, so it can
/// follow the run much further, and then keeps only the means.
pub struct Tape {
    recording: Recording,
    wanted: usize,
    goes_on: bool,
    is_recording: bool,
    arrivals: usize,
    moves: usize,
    /// The number of arrivals at the next milestone.
    milestone: usize,
    levels: Vec<Level>,
}

/// The number of jobs at a station, and its integral up to its latest change.
#[derive(Clone, Copy, Default)]
struct Level {
    jobs: f64,
    since: f64,
    area: f64,
}

impl Level {
    fn area_until(self, time: f64) -> f64 {
        self.area + self.jobs * (time - self.since)
    }
}

impl Tape {
    /// Records what happens before the first arrival beyond `customers`.
    #[track_caller]
    pub fn new(place: &str, customers: usize) -> Self {
        Self {
            recording: Recording::default(),
            wanted: at_least(place, "customers", customers, 1),
            goes_on: false,
            is_recording: true,
            arrivals: 0,
            moves: 0,
            milestone: 0,
            levels: vec![],
        }
    }

    /// Follows the run after the record, at this many stations. The model should have a steady
    /// state.
    pub fn go_on(&mut self, sites: usize) {
        (self.goes_on, self.levels) = (true, vec![Level::default(); sites]);
    }

    /// The number of arrivals so far.
    pub fn arrivals(&self) -> usize {
        self.arrivals
    }

    /// Returns the record of a run that has ended, at these stations.
    #[track_caller]
    pub fn finish(mut self, place: &str, sites: Vec<Site>) -> Recording {
        check_sites(place, sites.len());
        let recording = &mut self.recording;
        if self.is_recording {
            recording.end = recording.moves.last().map_or(0.0, |last| last.time);
            if recording.moves.iter().map(|it| it.change.gain()).sum::<i32>() == 0 {
                recording.ending = Ending::Drained;
            }
        }
        assert!(
            !recording.moves.is_empty() || recording.ending != Ending::Cut,
            "{place}: a picture holds {MOST_MOVES} moves of jobs, but the first instant has more; \
             start with fewer jobs"
        );
        assert!(
            !recording.moves.is_empty() || self.is_recording,
            "{place}: no job has come to a server before the arrivals exceed {}, so there is \
             nothing to draw; ask for more customers",
            self.wanted
        );
        Recording { sites, ..self.recording }
    }

    /// Ends the record before this instant, so that none is recorded in part.
    fn stop(&mut self, end: f64, ending: Ending) {
        let recording = &mut self.recording;
        recording.moves.retain(|it| it.time < end);
        recording.arrivals.retain(|(time, _)| *time < end);
        (recording.end, recording.ending, self.is_recording) = (end, ending, false);
    }
}

impl Witness for Tape {
    const IS_PRESENT: bool = true;

    fn arrives(&mut self, time: f64, work: Option<f64>) {
        if self.is_recording && self.arrivals == self.wanted {
            self.stop(time, Ending::Enough);
        }
        if self.is_recording {
            self.recording.arrivals.push((time, work));
        } else if self.goes_on && self.arrivals >= self.milestone && time > 0.0 {
            let means = self.levels.iter().map(|level| level.area_until(time) / time).collect();
            self.recording.later.push(Milestone { arrivals: self.arrivals, means });
            // Milestones are evenly spaced on a logarithmic axis.
            self.milestone = (self.arrivals + self.arrivals / 4 + 1).min(LONG_RUN.0);
        }
        self.arrivals += 1;
    }

    fn sees(&mut self, time: f64, site: usize, job: Job, change: Change) {
        self.moves += 1;
        if self.is_recording && self.moves > MOST_MOVES {
            self.stop(time, Ending::Cut);
        }
        if self.is_recording {
            self.recording.moves.push(Move { time, site, job, change });
        }
        if let Some(level) = self.levels.get_mut(site) {
            let jobs = level.jobs + f64::from(change.gain());
            *level = Level { jobs, since: time, area: level.area_until(time) };
        }
    }

    fn has_enough(&self) -> bool {
        let is_long = self.arrivals > LONG_RUN.0 || self.moves > LONG_RUN.1;
        !self.is_recording && (!self.goes_on || is_long)
    }
}

/// Panics if a picture cannot hold this many stations.
#[track_caller]
pub fn check_sites(place: &str, sites: usize) {
    assert!(
        sites <= MOST_SITES,
        "{place}: a picture holds at most {MOST_SITES} queues, but the model has {sites}; animate \
         a smaller one"
    );
}
