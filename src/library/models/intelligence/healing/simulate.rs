//! Simulates the fleet machine by machine, for any healer.

use super::fleet::{Healing, State};
use super::healer::{Alarm, Healer};
use pillars_core::checks::{at_least, positive, several};
use pillars_core::columns::Columns;
use pillars_core::sim::{Estimate, Rng, replicate};

/// The results of [`Healing::simulate`], as means with confidence intervals over the runs.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct HealingSurvey {
    /// The share of requests that were answered, from 0 to 1.
    pub answered: Estimate,
    /// Restarts per second in the whole fleet.
    pub restarts: Estimate,
    /// The share of restarts (0 to 1) that hit a healthy machine.
    pub needless: Estimate,
    /// The share of restarts (0 to 1) within ten minutes of the same machine's latest restart: it
    /// flaps.
    pub again: Estimate,
    /// The share of runs (0 to 1) in which the fleet was overloaded at some time: fewer machines
    /// were in service than the load keeps busy.
    pub overloaded: Estimate,
}

/// The time after a restart in which another one counts as flapping, in seconds.
const AGAIN: f64 = 600.0;

/// The indices of the lists of machines.
const WELL: usize = 0;
const BROKEN: usize = 1;
const RESTARTING: usize = 2;

/// The totals of a run, or of a part of it.
#[derive(Clone, Copy, Default)]
struct Tally {
    answered: f64,
    restarts: f64,
    needless: f64,
    again: f64,
    overloaded: bool,
}

/// The state of a run.
struct Run<'a> {
    fleet: &'a Healing,
    healer: &'a Healer,
    lot: Rng,
    now: f64,
    /// The healthy, broken and restarting machines.
    machines: [Vec<usize>; 3],
    cause: bool,
    /// For each machine, its number of restarts, and when it came back from the latest.
    history: Vec<(usize, f64)>,
}

impl Healing {
    /// Simulates several runs of `seconds` seconds each, which start with all machines healthy.
    ///
    /// # Panics
    /// If `seconds` is not positive, or `runs` is below 2.
    #[track_caller]
    pub fn simulate(&self, healer: &Healer, seconds: f64, runs: usize, seed: u64) -> HealingSurvey {
        positive("Healing::simulate", "time", seconds);
        several("Healing::simulate", runs);
        let all =
            replicate(runs, |replication| self.begin(healer, seed, replication).until(seconds));
        let of = |part: fn(&Tally) -> f64| Estimate::of(&all.iter().map(part).collect::<Vec<_>>());
        let among = |part: fn(&Tally) -> f64| {
            Estimate::of_parts(&all.iter().map(|run| (part(run), run.restarts)).collect::<Vec<_>>())
        };
        let per_second = of(|run| run.restarts);
        HealingSurvey {
            answered: Estimate::of(
                &all.iter().map(|run| run.answered / seconds).collect::<Vec<_>>(),
            ),
            restarts: Estimate {
                mean: per_second.mean / seconds,
                half_width: per_second.half_width / seconds,
                ..per_second
            },
            needless: among(|run| run.needless),
            again: among(|run| run.again),
            overloaded: of(|run| f64::from(u8::from(run.overloaded))).with_bound(1.0),
        }
    }

    /// The course of one run of `seconds` seconds, with one row for every `row` seconds. The
    /// columns are `time` (the end of the row, in seconds), the numbers of `serving`, `broken` and
    /// `restarting` machines at that time, and the share of the row's requests that were `answered`
    /// (0 to 1). Another `row` gives other random numbers.
    ///
    /// # Panics
    /// If `seconds` or `row` is not positive.
    #[track_caller]
    pub fn observe(&self, healer: &Healer, seconds: f64, row: f64, seed: u64) -> Columns {
        const PLACE: &str = "Healing::observe";
        positive(PLACE, "time", seconds);
        positive(PLACE, "time of a row", row);
        let mut run = self.begin(healer, seed, 0);
        let rows = (seconds / row).ceil() as usize;
        let mut columns: [Vec<f64>; 5] = Default::default();
        for end in (1..=rows).map(|number| number as f64 * row) {
            let answered = run.until(end).answered / row;
            let counts = run.machines.each_ref().map(|some| some.len() as f64);
            let values = [end, counts[0], counts[1], counts[2], answered];
            columns.iter_mut().zip(values).for_each(|(column, value)| column.push(value));
        }
        let names = ["time", "serving", "broken", "restarting", "answered"];
        let begun = Columns::new("a fleet that mends itself");
        names.iter().zip(&columns).fold(begun, |all, (name, column)| all.numbers(name, column))
    }

    /// Compares several healers, with one row for each: the share of requests `answered` (0 to 1),
    /// restarts per day, the share of restarts that were `needless` (healthy machine) and of those
    /// that came `again` within ten minutes. Each value is the mean of `runs` runs of `seconds`
    /// seconds.
    ///
    /// # Panics
    /// As [`Healing::simulate`]; if `healers` is empty.
    #[track_caller]
    pub fn compare(&self, healers: &[Healer], seconds: f64, runs: usize, seed: u64) -> Columns {
        at_least("Healing::compare", "healers", healers.len(), 1);
        let surveys: Vec<HealingSurvey> =
            healers.iter().map(|healer| self.simulate(healer, seconds, runs, seed)).collect();
        let names: Vec<String> = healers.iter().map(Healer::to_string).collect();
        let of = |part: fn(&HealingSurvey) -> f64| surveys.iter().map(part).collect::<Vec<_>>();
        Columns::new("healers side by side")
            .texts("healer", &names.iter().map(String::as_str).collect::<Vec<_>>())
            .numbers("answered", &of(|one| one.answered.mean))
            .numbers("restarts a day", &of(|one| 86_400.0 * one.restarts.mean))
            .numbers("needless", &of(|one| one.needless.mean))
            .numbers("again", &of(|one| one.again.mean))
    }

    fn begin<'a>(&'a self, healer: &'a Healer, seed: u64, replication: u64) -> Run<'a> {
        Run {
            fleet: self,
            healer,
            lot: Rng::new(seed, replication, "fleet"),
            now: 0.0,
            machines: [(0..self.machines).collect(), vec![], vec![]],
            cause: false,
            history: vec![(0, f64::NEG_INFINITY); self.machines],
        }
    }
}

impl Run<'_> {
    /// Continues the run until `end`, and returns the totals.
    fn until(&mut self, end: f64) -> Tally {
        let mut tally = Tally::default();
        loop {
            pillars_core::interrupt::tick();
            let fleet = self.fleet;
            let [well, broken, restarting] = self.machines.each_ref().map(Vec::len);
            let state = State { restarting, broken, cause: self.cause };
            let (wrong, right) = fleet.accuses(state);
            let changes = match (fleet.cause, self.cause) {
                (None, _) => 0.0,
                (Some((every, _)), false) => 1.0 / every,
                (Some((_, lasts)), true) => 1.0 / lasts,
            };
            let rates = [
                well as f64 / fleet.fails,
                well as f64 * wrong / fleet.checked,
                broken as f64 * right / fleet.checked,
                restarting.min(fleet.crew) as f64 / fleet.restart,
                changes,
            ];
            let all: f64 = rates.iter().sum();
            // The times are exponential, so they can be drawn again at the end of a row.
            let next = self.now + self.lot.exponential() / all;
            tally.answered += (next.min(end) - self.now) * fleet.answered(state);
            tally.overloaded |= fleet.overloaded(state);
            self.now = next.min(end);
            if next >= end {
                return tally;
            }
            let mut at = self.lot.uniform() * all;
            let which = rates.iter().position(|rate| {
                at -= rate;
                at < 0.0
            });
            match which {
                Some(0) => {
                    let machine = self.one_of(WELL);
                    self.machines[BROKEN].push(machine);
                }
                Some(1) => self.accuse(WELL, &mut tally),
                Some(2) => self.accuse(BROKEN, &mut tally),
                Some(3) => {
                    let machine = self.one_of(RESTARTING);
                    self.history[machine].1 = self.now;
                    let cured = self.lot.uniform() < fleet.cures;
                    self.machines[if cured { WELL } else { BROKEN }].push(machine);
                }
                Some(4) => self.cause = !self.cause,
                // Only reached by rounding: nothing happens.
                _ => {}
            }
        }
    }

    /// Removes a random machine from a list.
    fn one_of(&mut self, list: usize) -> usize {
        let at = self.lot.below(self.machines[list].len());
        self.machines[list].swap_remove(at)
    }

    /// A check reports one of the machines in a list.
    fn accuse(&mut self, list: usize, tally: &mut Tally) {
        let restarting = self.machines[RESTARTING].len();
        let machine = self.one_of(list);
        let (restarts, back) = self.history[machine];
        let alarm = Alarm {
            time: self.now,
            machine,
            restarts,
            since_restart: self.now - back,
            machines: self.fleet.machines,
            restarting,
            utilization: self.fleet.load / (self.fleet.machines - restarting) as f64,
        };
        if !self.healer.restarts(&alarm) {
            self.machines[list].push(machine);
            return;
        }
        self.history[machine].0 += 1;
        self.machines[RESTARTING].push(machine);
        tally.restarts += 1.0;
        tally.needless += f64::from(u8::from(list == WELL));
        tally.again += f64::from(u8::from(alarm.since_restart < AGAIN));
    }
}
