//! Warnings: reasons why a result may be wrong, although its interval does not show it.
//!
//! The code that computes a result *raises* its warnings. A cell shows them when it ends, one for each
//! cause. Any other program writes them to standard error. A claim fails if it rests on a result with a warning.

#[doc(hidden)]
pub mod provenance;

use provenance::{Caller, Entered, Scope};
use std::cell::RefCell;
use std::fmt;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// Why a result has a warning.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Cause {
    /// The system has no steady state.
    NoSteadyState,
    /// The runs are too short to forget their start, or to average over the system's swings.
    ShortRuns,
    /// Too few observations lie beyond a percentile.
    FewObservations,
    /// The variance is infinite, or rests on values that are too rare to be seen.
    HeavyTail,
    /// The runs cover a part of a cycle.
    PartOfCycle,
    /// Requests have got no response, and are left out.
    TimedOut,
    /// Clients have sent no requests while they waited: coordinated omission.
    NeverSent,
    /// No request was answered.
    NothingAnswered,
    /// The wanted precision was not reached.
    Imprecise,
    /// A setting has had no effect.
    UnusedSetting,
    /// Some runs end well and others badly, so that their mean describes none.
    RunsDisagree,
    /// The nodes were still changing when the final reads began.
    StillChanging,
    /// The model that was fitted to a log has not passed its test.
    NotTrusted,
    /// A value or a definition is from before an edit.
    Stale,
}

impl Cause {
    /// All causes.
    pub const ALL: &[Self] = &[
        Self::NoSteadyState,
        Self::ShortRuns,
        Self::FewObservations,
        Self::HeavyTail,
        Self::PartOfCycle,
        Self::TimedOut,
        Self::NeverSent,
        Self::NothingAnswered,
        Self::Imprecise,
        Self::UnusedSetting,
        Self::RunsDisagree,
        Self::StillChanging,
        Self::NotTrusted,
        Self::Stale,
    ];
}

/// A warning: a reason why a result may be wrong, although its confidence interval does not show it.
///
/// | cause | how it is detected | in |
/// |---|---|---|
/// | no steady state | the load is at least 1 and nobody is turned away, or the times rise through the whole run | `Queue`, `Balancer`, `Network`, `ForkJoin`, the latencies of a `Scenario`; `Simulation::run` refuses a clear case |
/// | an overloaded disk | at the end of the period, a disk without group commit is always busy, and more than ten syncs wait for it in a growing queue | the measures of a `Scenario` |
/// | runs too short | the means of 30 batches in each run have a correlation above 0.45, or the first batch differs from the rest | `Queue`, `Balancer`, `Network`, `ForkJoin`, `Simulation`; `settled`, `batch_means` |
/// | the period cuts the result short | the period begins before the first responses arrive, or an outage lasts to its end | `throughput`, `longest_outage` |
/// | too few observations | fewer than ten lie beyond a percentile, or their share has a standard error above 30 %; requests are too rare to show when an outage begins and ends | every percentile; `longest_outage` |
/// | infinite variance | a mean wait rests on the second moment of the service time, whose estimate has an infinite variance or a standard error above 10 % | the queues above; the first moment in `Fanout` and in limited queues |
/// | part of a cycle | the customers of a run are not a multiple of those of an `Arrivals::schedule` | `Queue`, `Balancer` |
/// | failed requests left out | a request was refused or got no response | `mean_latency`, `latencies` |
/// | requests never sent | clients wait for each response, and so send fewer requests while a fault slows the responses (*coordinated omission*); a run ends early at a violated property | the measures of latency, `over_time` |
/// | nothing answered | most runs have no response, or no final read has one | `Scenario`, `Recorder` |
/// | nodes still changing | the final reads disagree, but a node's memory changed in the second half of the time to settle, or an earlier message or timer was still pending. | `converged`, `lost`, `visibility` |
/// | a state that hardly occurred | a gauge has stayed constant in some run, and has changed fewer than 20 times in all | `Simulation` |
/// | a fit that is not trusted | its verdict is `Trust::NotTrusted` | `at`, `plan`, `replay` and `queue` of a `FittedLog` |
/// | runs disagree | in the last quarter of the period, the answered shares of two runs differ by more than half | `over_time`, the measures of a `Scenario` |
/// | precision not reached | the runs have reached their cap. For `visibility`: a node's reads of a key are further apart than twice the mean delay of the late updates, or most keys have fewer than two reads at each node | `simulate_until`, `replicate_until`, `visibility` |
/// | an unused setting | a fault after `until`, a second `regions`, a scenario's seed in `simulate`, `keys` or `skewed_keys` without keys, `disk` for the library's stores, `group_commit` without syncs, a `service_factor` for a node's message to itself, a cut that affects no traffic; retries, priorities, `think`, `capacity`, `shedding`, `retry_budget`, `slow`, `load_from` or `failover` that cannot apply | `Scenario`, `Relay`, `Queue` |
///
/// An estimate without a warning can still be wrong. A `Simulation` knows of a heavy tail only if the model
/// draws it with `sim.sample`. A trace and a period of `sim.observe` do not assume a steady state, and are
/// not tested for one; nor are the models that the table does not name. `Estimate::of` sees only the
/// numbers that you give it.
///
/// A cell shows each cause once, and any other program writes its warnings to standard error. Results and
/// sweeps keep their `doubts()` for their tables and charts. Under a slider, a warning appears only at the
/// positions that it concerns.
///
/// A `claim` fails, and an `exercise` stays unsolved, unless it is certainly independent of each result with a
/// warning. To accept such a result on purpose, use [`with_doubts`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Doubt {
    /// Its cause.
    pub cause: Cause,
    /// One sentence with the cause and the remedy.
    pub sentence: String,
}

impl Doubt {
    /// Creates a warning, and does not raise it.
    pub fn new(cause: Cause, sentence: impl Into<String>) -> Self {
        Self { cause, sentence: sentence.into() }
    }

    /// Whether both have the same cause. Each unused setting is a cause of its own.
    pub fn is_like(&self, other: &Self) -> bool {
        self.cause == other.cause && (self.cause != Cause::UnusedSetting || self == other)
    }

    /// Passes the warning to the innermost [`with_doubts`], or else to the reader.
    pub fn raise(&self) {
        provenance::rest_on(self);
        self.report();
    }

    /// The same, without making the running statement rest on it.
    #[doc(hidden)]
    pub fn report(&self) {
        if GATHERED.with_borrow_mut(|all| all.as_mut().map(|all| self.join(all))).is_some() {
            return;
        }
        let mut raised = raised();
        if self.join(&mut raised.all) && !raised.is_in_cell {
            drop(raised);
            eprintln!("{self}");
        }
    }

    /// Adds the doubt to a list if its cause is new there, and tells whether it is.
    fn join(&self, all: &mut Vec<Self>) -> bool {
        let is_new = !all.iter().any(|other| self.is_like(other));
        all.extend(is_new.then(|| self.clone()));
        is_new
    }
}

/// Written as a question mark and the sentence.
impl fmt::Display for Doubt {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(f, "? {}", self.sentence)
    }
}

thread_local! {
    /// The doubts of the innermost `with_doubts` on this thread.
    static GATHERED: RefCell<Option<Vec<Doubt>>> = const { RefCell::new(None) };
}

/// Returns the result of `compute` together with its warnings, one for each cause. The cell does not
/// show these warnings, and no claim fails because of them, so use it where your own text or code deals with them.
///
/// It also accepts a result that was computed earlier, as in `with_doubts(|| claim("..", wait.mean > 9.0))`.
///
/// ```
/// # use pillars_core::{doubt::with_doubts, sim::replicate_until};
/// let (mean, doubts) = with_doubts(|| replicate_until(0.001, 10, |run| run as f64));
/// assert!(mean.half_width > 1.0 && doubts.len() == 1);
/// ```
pub fn with_doubts<T>(compute: impl FnOnce() -> T) -> (T, Vec<Doubt>) {
    gathered_in(provenance::enter(Scope::Accepting, ""), compute)
}

/// The same for a sweep or a slider, which reports the warnings itself. They still make a claim in `compute` fail.
#[doc(hidden)]
pub fn gathered<T>(compute: impl FnOnce() -> T) -> (T, Vec<Doubt>) {
    gathered_in(provenance::enter(Scope::Gathering, ""), compute)
}

/// The same on a thread that works for the statement of another.
pub(crate) fn gathered_for<T>(caller: &Caller, compute: impl FnOnce() -> T) -> (T, Vec<Doubt>) {
    gathered_in(provenance::help(caller), compute)
}

fn gathered_in<T>(frame: Entered, compute: impl FnOnce() -> T) -> (T, Vec<Doubt>) {
    let gathering = Gathering::begin();
    let result = compute();
    drop(frame);
    (result, gathering.end())
}

/// Holds the doubts of the enclosing `with_doubts`, and puts them back even after a panic.
struct Gathering(Option<Vec<Doubt>>);

impl Gathering {
    fn begin() -> Self {
        Self(GATHERED.replace(Some(vec![])))
    }

    fn end(self) -> Vec<Doubt> {
        GATHERED.take().unwrap_or_default()
    }
}

impl Drop for Gathering {
    fn drop(&mut self) {
        // Only a panic leaves doubts here, and they may explain it.
        GATHERED.replace(self.0.take()).iter().flatten().for_each(Doubt::raise);
    }
}

/// Raises the warning that a setting has had no effect.
#[doc(hidden)]
pub fn unused(sentence: &str) {
    Doubt::new(Cause::UnusedSetting, sentence).raise();
}

/// The doubts that have reached the reader.
struct Raised {
    is_in_cell: bool,
    all: Vec<Doubt>,
    /// Those that a table or a chart has shown.
    shown: Vec<Doubt>,
}

fn raised() -> MutexGuard<'static, Raised> {
    static RAISED: Mutex<Raised> =
        Mutex::new(Raised { is_in_cell: false, all: vec![], shown: vec![] });
    RAISED.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Keeps warnings back until [`end_cell`].
#[doc(hidden)]
pub fn begin_cell() {
    raised().is_in_cell = true;
    provenance::begin_cell();
}

/// Takes note of the warnings that an output with this text shows.
#[doc(hidden)]
pub fn note_output(text: &str) {
    let Raised { all, shown, .. } = &mut *raised();
    for doubt in all.iter().filter(|doubt| text.contains(&doubt.sentence)) {
        doubt.join(shown);
    }
}

/// Returns the warnings of the cell that none of its outputs has shown.
#[doc(hidden)]
pub fn end_cell() -> Vec<Doubt> {
    let mut raised = raised();
    let (all, shown) = (std::mem::take(&mut raised.all), std::mem::take(&mut raised.shown));
    all.into_iter().filter(|doubt| !shown.contains(doubt)).collect()
}
