//! Recording a run step by step, and replaying only some of its steps.
//!
//! Events are scheduled by earlier steps: a message by the step that sent it, and a timer by the step that set it. So an
//! event is identified by that step and by its position among the step's bookings. A replay that leaves a step out also
//! leaves out the events that the step would have scheduled. The remaining steps get the same random numbers as in the
//! recording.
//!
//! If the step that scheduled a timer was left out, an earlier timer of the same name that has not fired yet takes its
//! place, and so fires late. The same rule applies to a client's turn to send a request.

use pillars_core::sim::Rng;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Identifies an event by the step that scheduled it, and by the number of events that this step had scheduled before. Steps
/// count from 1; step 0 stands for the start of the run.
pub(crate) type Origin = (u32, u32);

/// A step of a run.
#[derive(Clone, Debug)]
pub(crate) struct Step {
    pub(crate) time: f64,
    what: What,
    draws: Option<Draws>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum What {
    /// Any other event that an earlier step scheduled, such as the arrival of a message.
    Booked(Origin),
    /// The queue of a node refuses a request, because it is full or sheds load.
    Rejects(Origin),
    /// A timer fires. The fields are its origin, its node and its name.
    Rings(Origin, usize, u64),
    /// The client with this number is due to send a request, with the adversary's decision whether it reads.
    Asks(Origin, usize, Option<bool>),
    /// A node goes down.
    Crashes(usize),
    /// A node restarts. The flag tells whether it has lost its disk.
    Restarts(usize, bool),
}

/// The state of the random generators at the beginning of a step.
#[derive(Clone, Debug)]
pub(crate) struct Draws {
    pub replicas: Rng,
    pub mix: Rng,
    /// The number of calls that clients had made before the step.
    pub calls: usize,
}

#[derive(Debug)]
pub(crate) enum Script {
    Writes(Written),
    Follows(Followed),
}

impl Script {
    /// Registers a new event for a node in its incarnation `life`. In a replay, returns the number of times that the
    /// event will happen; when recording, returns `None`.
    pub fn schedules(&mut self, happens: Happens, node: usize, life: u32) -> Option<u32> {
        match self {
            Self::Writes(written) => {
                written.next.1 += 1;
                None
            }
            Self::Follows(followed) => {
                let origin = followed.next;
                followed.next.1 += 1;
                followed.held.insert(origin, (happens, node, life));
                if matches!(happens, Happens::Rings { .. } | Happens::Asks { .. }) {
                    followed.waiting.push(origin);
                }
                let copies = followed.copies.get(&origin).copied().unwrap_or(0);
                if let Happens::Arrives { from, to, .. } = happens {
                    followed.sends((from, to), copies, origin);
                }
                Some(copies)
            }
        }
    }

    /// Records the calendar number of the event that was registered last.
    pub fn scheduled(&mut self, number: u64) {
        if let Some(origin) = self.latest() {
            self.scheduled_for(origin, number);
        }
    }

    /// When recording, the origin of the event that was registered last.
    pub fn latest(&self) -> Option<Origin> {
        let Self::Writes(Written { next: (step, count), .. }) = self else { return None };
        Some((*step, count - 1))
    }

    /// Records a calendar number of the event with this origin.
    pub fn scheduled_for(&mut self, origin: Origin, number: u64) {
        if let Self::Writes(written) = self {
            written.origins.insert(number, origin);
        }
    }

    /// Records that a postponed event has a new calendar number.
    pub fn moved(&mut self, from: u64, to: u64) {
        if let Self::Writes(written) = self
            && let Some(origin) = written.origins.remove(&from)
        {
            written.origins.insert(to, origin);
        }
    }

    pub fn draws(&mut self, draws: impl FnOnce() -> Draws) -> Option<Draws> {
        match self {
            Self::Writes(written) => {
                written.steps.last_mut()?.draws.get_or_insert_with(draws);
                None
            }
            Self::Follows(followed) => {
                let last = *followed.taken.last()?;
                followed.whole.steps[last as usize].draws.clone()
            }
        }
    }
}

/// A run that is being recorded.
#[derive(Debug, Default)]
pub(crate) struct Written {
    pub steps: Vec<Step>,
    next: Origin,
    /// The origin of each pending event, by its calendar number.
    origins: BTreeMap<u64, Origin>,
}

impl Written {
    /// Records an event as the next step. `number` is the event's calendar number.
    pub fn takes(&mut self, happens: Happens, time: f64, number: u64) {
        let what = match happens {
            Happens::Lost { .. } => {
                self.origins.remove(&number);
                return;
            }
            Happens::Crashes { node } => What::Crashes(node),
            Happens::Restarts { node, lost_disk } => What::Restarts(node, lost_disk),
            _ => {
                // A request that the adversary triggers has no origin, because no step scheduled it.
                let origin = self.origins.remove(&number).unwrap_or((u32::MAX, 0));
                match happens {
                    Happens::Rings { node, name } => What::Rings(origin, node, name),
                    Happens::Asks { client, reads } => What::Asks(origin, client, reads),
                    Happens::Rejects { .. } => What::Rejects(origin),
                    _ => What::Booked(origin),
                }
            }
        };
        self.steps.push(Step { time, what, draws: None });
        self.next = (self.steps.len() as u32, 0);
    }
}

/// The complete recording of a run.
#[derive(Debug)]
pub(crate) struct Whole {
    pub steps: Vec<Step>,
    /// The events that were still pending when the run ended.
    late: BTreeSet<Origin>,
    /// The events that happened, in order of their origins.
    booked: Vec<Origin>,
}

impl Whole {
    /// Whether a message was lost in the recording.
    fn is_lost(&self, origin: Origin) -> bool {
        self.booked.binary_search(&origin).is_err() && !self.late.contains(&origin)
    }
}

impl From<Written> for Whole {
    fn from(written: Written) -> Self {
        let origin = |step: &Step| if let What::Booked(it) = step.what { Some(it) } else { None };
        let mut booked: Vec<Origin> = written.steps.iter().filter_map(origin).collect();
        booked.sort_unstable();
        Self { late: written.origins.into_values().collect(), steps: written.steps, booked }
    }
}

/// A replay of some of the steps of a recorded run.
#[derive(Debug)]
pub(crate) struct Followed {
    whole: Arc<Whole>,
    /// The indices of the steps to replay, and the number of these steps that have been tried.
    kept: Vec<u32>,
    at: usize,
    /// The indices of the steps that were possible and did happen.
    pub taken: Vec<u32>,
    next: Origin,
    /// The scheduled events, each with its node and the node's incarnation.
    held: BTreeMap<Origin, (Happens, usize, u32)>,
    /// The pending timers and turns of clients, in the order in which they were scheduled.
    waiting: Vec<Origin>,
    /// How often each event happens in the replay: a message may arrive twice, or never.
    copies: BTreeMap<Origin, u32>,
    /// The links on which a message that arrived in the recording has been left out.
    stalled: BTreeSet<(usize, usize)>,
    /// Whether a later message arrives on such a link. If none does, the network need not have lost anything: the
    /// messages that were left out may still be under way.
    pub has_gaps: bool,
}

impl Followed {
    pub fn new(whole: Arc<Whole>, kept: Vec<u32>) -> Self {
        let mut copies = BTreeMap::new();
        for index in &kept {
            if let What::Booked(origin) = whole.steps[*index as usize].what {
                *copies.entry(origin).or_insert(0) += 1;
            }
        }
        let (held, taken, waiting) = (BTreeMap::new(), vec![], vec![]);
        let stalled = BTreeSet::new();
        Self {
            whole,
            kept,
            at: 0,
            taken,
            next: (0, 0),
            held,
            waiting,
            copies,
            stalled,
            has_gaps: false,
        }
    }

    fn sends(&mut self, link: (usize, usize), copies: u32, origin: Origin) {
        if copies > 0 {
            self.has_gaps |= self.stalled.contains(&link);
        } else if !self.whole.is_lost(origin) {
            self.stalled.insert(link);
        }
    }

    /// Takes note of a restart. The crash explains why earlier messages to the node have not arrived.
    pub fn restarts(&mut self, node: usize) {
        self.stalled.retain(|(_, to)| *to != node);
    }

    /// Advances to the next step to replay, and returns its time and its event.
    pub fn next(&mut self) -> Option<(f64, What)> {
        let step = &self.whole.steps[*self.kept.get(self.at)? as usize];
        self.at += 1;
        Some((step.time, step.what))
    }

    /// Records that the step which `next` returned does happen.
    pub fn taken(&mut self) {
        let index = self.kept[self.at - 1];
        self.taken.push(index);
        self.next = (index + 1, 0);
    }

    /// Whether the most recently scheduled event was still pending when the recorded run ended.
    pub fn is_late(&self) -> bool {
        let (step, count) = self.next;
        count > 0 && self.whole.late.contains(&(step, count - 1))
    }

    pub fn held(&self, origin: Origin) -> Option<(Happens, usize, u32)> {
        self.held.get(&origin).copied()
    }

    /// Removes and returns the pending timer or client's turn with this origin. If there is none, the most recent
    /// pending event that `is_it` accepts takes its place.
    pub fn waits(
        &mut self,
        origin: Origin,
        is_it: impl Fn(&(Happens, usize, u32)) -> bool,
    ) -> Option<(Happens, usize, u32)> {
        let held = &self.held;
        let place = self.waiting.iter().position(|it| *it == origin);
        let late = || self.waiting.iter().rposition(|it| held.get(it).is_some_and(&is_it));
        let place = place.or_else(late)?;
        self.held.remove(&self.waiting.remove(place))
    }
}

/// An event that the code which runs the nodes must handle.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Happens {
    /// A message arrives.
    Arrives { from: usize, to: usize, message: u32 },
    /// A message was lost on its way.
    Lost { message: u32 },
    /// A timer of a node fires.
    Rings { node: usize, name: u64 },
    /// A node goes down.
    Crashes { node: usize },
    /// A node comes back from a crash.
    Restarts { node: usize, lost_disk: bool },
    /// A client is due to send its next request. The adversary may decide whether it reads.
    Asks { client: usize, reads: Option<bool> },
    /// A request reaches its node.
    Calls { request: usize },
    /// The client's timeout for a request expires.
    GivesUp { request: usize },
    /// The queue of a node refuses a request, because it is full or sheds load.
    Rejects { request: usize },
    /// The next request of the `Arrivals` comes.
    Visits,
    /// A client repeats its request.
    Retries { client: usize },
    /// The final reads begin.
    Settles,
}
