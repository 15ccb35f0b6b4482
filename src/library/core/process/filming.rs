//! Records the requests to the resources of a simulation, for a moving picture.

use crate::recording::{Change, Count, Job, Recording, Site, Tape, Witness};

pub(super) const PLACE: &str = "Simulation::animate";

/// The class of a process that works for no customer. The customers' classes follow.
const OTHER: u32 = 0;

/// The record of a run, and the job for which each process and each request works.
pub(super) struct Filming {
    pub tape: Tape,
    /// By the slot of a process: its job, if it has one yet.
    processes: Vec<Option<Job>>,
    /// By the ticket of a request: its job and its station.
    requests: Vec<(Job, usize)>,
}

impl Filming {
    pub fn new(tape: Tape) -> Self {
        Self { tape, processes: vec![], requests: vec![] }
    }

    /// A process starts. It is a customer of this class, or works for the customer of its parent.
    pub fn spawns(&mut self, now: f64, slot: usize, class: Option<usize>, parent: Option<usize>) {
        let job = match class {
            Some(class) => Some(self.arrives(now, class as u32 + 1)),
            None => parent.and_then(|it| self.processes[it]).filter(|job| job.class != OTHER),
        };
        put(&mut self.processes, slot, job);
    }

    /// A process asks for a server. If it works for no customer, each request counts as an arrival.
    pub fn asks(&mut self, now: f64, slot: Option<usize>, ticket: usize, station: usize) {
        let job = match slot.and_then(|slot| self.processes[slot]) {
            Some(job) if job.class != OTHER => job,
            known => known.unwrap_or(self.arrives(now, OTHER)),
        };
        if let Some(slot) = slot {
            self.processes[slot] = Some(job);
        }
        put(&mut self.requests, ticket, (Job { ticket, ..job }, station));
    }

    pub fn sees(&mut self, now: f64, ticket: usize, change: Change) {
        let (job, station) = self.requests[ticket];
        self.tape.sees(now, station, job, change);
    }

    fn arrives(&mut self, now: f64, class: u32) -> Job {
        let job = Job::new(self.tape.arrivals() as u64, class);
        self.tape.arrives(now, None);
        job
    }

    /// Returns the record, given the model's resources and the names of its classes of customers.
    #[track_caller]
    pub fn finish(self, sites: Vec<Site>, customers: &[String]) -> Recording {
        assert!(
            !self.requests.is_empty(),
            "{PLACE}: the picture shows the queues of resources, but no process has used one; \
             create one with `sim.resource(\"server\", 1)`, and call its `serve`"
        );
        let mut recording = self.tape.finish(PLACE, sites);
        let mut classes = customers.to_vec();
        if recording.moves.iter().any(|it| it.job.class == OTHER) {
            classes.push("other processes".to_owned());
        }
        for it in &mut recording.moves {
            it.job.class = it.job.class.checked_sub(1).unwrap_or(customers.len() as u32);
        }
        let each = |site| Count { sites: site..site + 1, formula: None };
        Recording {
            name: "Simulation".to_owned(),
            classes: if classes.len() > 1 { classes } else { vec![] },
            counts: (0..recording.sites.len()).map(each).collect(),
            ..recording
        }
    }
}

fn put<T: Clone + Default>(list: &mut Vec<T>, index: usize, value: T) {
    if list.len() <= index {
        list.resize(index + 1, T::default());
    }
    list[index] = value;
}
