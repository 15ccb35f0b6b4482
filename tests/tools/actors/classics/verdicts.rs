//! What the tests expect of the two checkers.

use pillars_models::tools::actor::*;
use pillars_models::tools::fuzz::FaultKind;

pub const LINEARIZABLE: &str = "the answers are linearizable";
pub const RECOVERS: &str = "requests are answered again once the faults are over";
pub const AVAILABLE: &str = "requests are answered while a minority of the nodes is down";

#[derive(Clone, Copy, PartialEq)]
pub enum Effort {
    Quick,
    Thorough,
}

impl Effort {
    fn model_check<O: Service>(self, system: &System<O>) -> ModelCheck {
        match self {
            Self::Quick => system.search().limit(50_000).run(),
            Self::Thorough => system.model_check(),
        }
    }

    fn units(self) -> &'static [f64] {
        match self {
            Self::Quick => &[1.0],
            Self::Thorough => &[2.0, 10.0, 100.0],
        }
    }
}

/// The system with links that neither lose nor repeat, and nodes that do not crash.
pub fn reliable<O: Service>(system: System<O>) -> System<O> {
    system.without(FaultKind::Loss).without(FaultKind::Duplication).without(FaultKind::Crash)
}

/// The system with timers that wait for messages.
pub fn synchronous<O: Service>(system: System<O>) -> System<O> {
    system.without(FaultKind::Delay).without(FaultKind::Pause).without(FaultKind::Partition)
}

/// Asserts that a run breaks the promise, and that its schedule gives the same run again.
pub fn assert_replays<O: Service>(system: &System<O>, run: &Replay, promise: &str) {
    assert_eq!(run.broken().map(|it| it.property), Some(promise), "{run}");
    let again = system.replay(&run.schedule());
    assert!(again.broken().is_some(), "{run}\nis replayed as\n{again}");
    assert_eq!(again.to_string(), run.to_string());
}

pub fn holds<O: Service>(effort: Effort, system: impl Fn(f64) -> System<O>) {
    let checked = effort.model_check(&system(1.0));
    assert!(checked.holds(), "{checked}");
    passes_fuzz(effort, system);
}

pub fn passes_fuzz<O: Service>(effort: Effort, system: impl Fn(f64) -> System<O>) {
    for seed in if effort == Effort::Quick { 1..=1 } else { 1..=10 } {
        let fuzzed = system(1.0).fuzz(seed);
        let found: Vec<_> = fuzzed.mistakes.iter().map(|it| (&it.property, &it.what)).collect();
        let (doubt, run) = (&fuzzed.doubt, fuzzed.counterexample());
        assert!(fuzzed.holds(), "seed {seed}: {found:?}, {doubt:?}\n{run:?}");
    }
}

pub fn breaks<O: Service>(effort: Effort, promise: &str, system: impl Fn(f64) -> System<O>) {
    fails_model_check(effort, promise, &system);
    fails_fuzz(effort, promise, &system);
}

pub fn fails_model_check<O: Service>(
    effort: Effort,
    promise: &str,
    system: impl Fn(f64) -> System<O>,
) {
    for system in effort.units().iter().copied().map(system) {
        let checked = effort.model_check(&system);
        let run = checked.counterexample().unwrap_or_else(|| panic!("{checked}"));
        assert!(!checked.holds());
        assert_replays(&system, &run, promise);
    }
}

pub fn fails_fuzz<O: Service>(effort: Effort, promise: &str, system: impl Fn(f64) -> System<O>) {
    for unit in effort.units() {
        let system = system(*unit);
        let fuzzed = system.fuzz(1);
        let found: Vec<&str> = fuzzed.mistakes.iter().map(|it| it.property.as_str()).collect();
        assert!(!fuzzed.holds() && found.contains(&promise), "timers × {unit}: {found:?}");
        assert_eq!(fuzzed.counterexamples().len(), found.len());
        for (run, promise) in fuzzed.counterexamples().iter().zip(found) {
            assert_replays(&system, run, promise);
        }
    }
}
