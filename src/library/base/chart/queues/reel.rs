//! Recorded runs on one clock: their steps, their curves, and what must be said about them.

use super::super::scale::round_step;
use pillars_core::number::grouped;
use pillars_core::recording::{
    Change, Count, Ending, Job, MOST_MOVES, Move, Recording, Service, Site,
};
use pillars_core::sorting::sort_numbers;
use std::collections::{BTreeMap, BTreeSet};

/// Up to this many servers of a station are drawn one by one.
pub const MOST_SEATS: usize = 16;
/// The limit on the curves of one run.
const MOST_CURVES: usize = 4;
/// Times that differ by this share are the same, because the rates 0.7 × 3 and 2.1 differ by rounding.
const ROUNDING: f64 = 1e-12;

pub struct Reel<'a> {
    pub title: &'a str,
    /// The time of each step. Step 0 is the empty system, and each other an instant with moves.
    pub times: Vec<f64>,
    pub lanes: Vec<Lane<'a>>,
    /// The upper end of the curves' axis, and whether the reader has chosen it.
    pub top: f64,
    pub is_top_fixed: bool,
    pub note: String,
}

/// One run of the picture.
pub struct Lane<'a> {
    pub run: &'a Recording,
    /// The moves, each with its step. A service names its server if the servers are drawn.
    pub moves: Vec<(usize, Move)>,
    pub curves: Vec<Curve>,
}

pub struct Curve {
    pub name: String,
    pub count: Count,
    /// The steps at which the number of jobs changes, and the new numbers.
    pub levels: Vec<(usize, i32)>,
    /// The number of arrivals and the mean so far, at some moments after the last step.
    pub later: Vec<(usize, f64)>,
}

impl<'a> Reel<'a> {
    pub fn new(title: &'a str, runs: &'a [Recording], top: Option<f64>) -> Self {
        // A run that has drained stays as it is, while the others are unknown after their ends.
        let unfinished = runs.iter().filter(|run| run.ending != Ending::Drained);
        let shortest = unfinished.min_by(|a, b| a.end.total_cmp(&b.end));
        let end = shortest.map_or(f64::INFINITY, |run| run.end);
        let mut times: Vec<f64> =
            runs.iter().flat_map(|run| &run.moves).map(|it| it.time).collect();
        // A record that was stopped leaves out its last instant.
        let last = shortest.and_then(|run| run.moves.last()).map_or(0.0, |it| it.time);
        times.retain(|time| *time <= last || (*time < end && !is_same(*time, end)));
        sort_numbers(&mut times);
        times.dedup_by(|time, kept| is_same(*time, *kept));
        times.insert(0, 0.0);

        let lanes: Vec<Lane> = runs.iter().map(|run| Lane::new(run, &times)).collect();
        let highest = |curve: &Curve| {
            let peak = curve.levels.iter().map(|(_, jobs)| *jobs).max().unwrap_or(0);
            f64::from(peak).max(curve.count.formula.unwrap_or(0.0))
        };
        let highest = lanes.iter().flat_map(|lane| &lane.curves).map(highest).fold(4.0, f64::max);
        // Half of the axis is a whole number too.
        let unit = 2.0 * round_step(highest / 20.0).max(1.0);
        let (is_top_fixed, top) = (top.is_some(), top.unwrap_or((highest / unit).ceil() * unit));
        let mut reel = Self { title, times, lanes, top, is_top_fixed, note: String::new() };
        reel.note = reel.note(shortest.is_some_and(|run| run.ending == Ending::Cut));
        reel
    }

    /// The time of the last step, or 1 if no time passes.
    pub fn span(&self) -> f64 {
        self.times.last().copied().filter(|time| *time > 0.0).unwrap_or(1.0)
    }

    /// The arrivals of a run up to the last step.
    pub fn arrivals(&self, lane: &Lane<'a>) -> &'a [(f64, Option<f64>)] {
        let (all, end) = (&lane.run.arrivals, self.times.last().copied().unwrap_or(0.0));
        &all[..all.partition_point(|(time, _)| *time <= end || is_same(*time, end))]
    }

    /// The mean number of jobs from time 0 to each of these times, which ascend and are above 0.
    pub fn means(&self, curve: &Curve, times: impl Iterator<Item = f64>) -> Vec<f64> {
        let mut levels = curve.levels.iter().peekable();
        let (mut area, mut since, mut jobs) = (0.0, 0.0, 0.0);
        let mean = |time: f64| {
            while let Some((step, next)) = levels.next_if(|(step, _)| self.times[*step] <= time) {
                area += jobs * (self.times[*step] - since);
                (since, jobs) = (self.times[*step], f64::from(*next));
            }
            (area + jobs * (time - since)) / time
        };
        times.map(mean).collect()
    }

    /// Says whether the runs have the same jobs, and what is left out.
    fn note(&self, is_cut: bool) -> String {
        let mut sentences = vec![];
        if let [first, others @ ..] = &self.lanes[..]
            && !others.is_empty()
        {
            let likeness = |lane| likeness(self.arrivals(first), self.arrivals(lane));
            sentences.push(
                others.iter().map(likeness).min().unwrap_or(Likeness::None).sentence().to_owned(),
            );
        }
        if is_cut {
            let arrivals = self.lanes.iter().map(|lane| self.arrivals(lane).len()).max();
            sentences.push(format!(
                "The run is cut after {} arrivals, because a picture holds at most {} moves of jobs.",
                grouped(arrivals.unwrap_or(0)),
                grouped(MOST_MOVES)
            ));
        }
        if self.lanes.iter().any(|lane| lane.run.counts.len() > MOST_CURVES) {
            sentences.push(format!("Only the {MOST_CURVES} fullest stations have curves."));
        }
        if self.has_later() {
            sentences.push(
                "Right of the gap, the mean follows the same run much further, on a logarithmic axis."
                    .to_owned(),
            );
        }
        sentences.join(" ")
    }

    /// Whether a mean goes on after the last step.
    pub fn has_later(&self) -> bool {
        self.lanes.iter().flat_map(|lane| &lane.curves).any(|curve| !curve.later.is_empty())
    }
}

impl<'a> Lane<'a> {
    fn new(run: &'a Recording, times: &[f64]) -> Self {
        let step =
            |time: f64| 1 + times[1..].partition_point(|it| *it < time && !is_same(*it, time));
        let mut moves: Vec<_> = run.moves.iter().map(|it| (step(it.time), *it)).collect();
        moves.retain(|(step, _)| *step < times.len());
        seat(&run.sites, &mut moves);

        let mut curves: Vec<Curve> =
            run.counts.iter().map(|it| Curve::new(run, it, &moves)).collect();
        while curves.len() > MOST_CURVES {
            let peak = |at: &usize| curves[*at].levels.iter().map(|(_, jobs)| *jobs).max();
            curves.remove((0..curves.len()).rev().min_by_key(peak).unwrap_or(0));
        }
        Self { run, moves, curves }
    }

    /// Where jobs go from a station of a network: the names of stations, and "out".
    pub fn next_of(&self, site: usize) -> Vec<&'a str> {
        let sites = &self.run.sites;
        if self.run.is_dispatched || sites.len() == 1 || sites[site].name.is_empty() {
            return vec![];
        }
        let (mut finished, mut next) = (BTreeSet::new(), BTreeSet::new());
        for (step, it) in &self.moves {
            match it.change {
                Change::Finishes if it.site == site => _ = finished.insert((*step, it.job.number)),
                Change::Joins if finished.remove(&(*step, it.job.number)) => {
                    _ = next.insert(it.site)
                }
                _ => {}
            }
        }
        let names = next.into_iter().map(|site| sites[site].name.as_str());
        names.chain((!finished.is_empty()).then_some("out")).collect()
    }
}

impl Curve {
    fn new(run: &Recording, count: &Count, moves: &[(usize, Move)]) -> Self {
        let (mut levels, mut jobs) = (vec![], 0);
        for instant in moves.chunk_by(|a, b| a.0 == b.0) {
            let here = instant.iter().filter(|(_, it)| count.sites.contains(&it.site));
            let gain: i32 = here.map(|(_, it)| it.change.gain()).sum();
            jobs += gain;
            levels.extend((gain != 0).then_some((instant[0].0, jobs)));
        }
        let later =
            run.later.iter().map(|it| (it.arrivals, it.means[count.sites.clone()].iter().sum()));
        let name = match &run.sites[count.sites.start].name {
            name if name.is_empty() || run.is_dispatched => "Jobs present".to_owned(),
            name => format!("Jobs at {name}"),
        };
        let later = if run.later.len() > 1 { later.collect() } else { vec![] };
        Self { name, count: count.clone(), levels, later }
    }
}

/// The number of a station's servers that are drawn one by one.
pub fn seats(site: &Site) -> usize {
    match site.service {
        Service::Servers(servers) if servers <= MOST_SEATS => servers,
        _ => 0,
    }
}

/// Where an engine only counts its busy servers, gives each job the first that is free.
fn seat(sites: &[Site], moves: &mut [(usize, Move)]) {
    let mut taken: BTreeMap<(usize, usize), Job> = BTreeMap::new();
    for (_, Move { site, job, change, .. }) in moves {
        match change {
            Change::Starts { server: server @ None, .. } => {
                let free = (0..seats(&sites[*site])).find(|it| !taken.contains_key(&(*site, *it)));
                taken.extend(free.map(|seat| ((*site, seat), *job)));
                *server = free.map(|seat| seat as u32);
            }
            Change::Finishes | Change::GivesUp => {
                taken.retain(|at, it| (at.0, *it) != (*site, *job))
            }
            _ => {}
        }
    }
}

/// What the arrivals of two runs have in common.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Likeness {
    None,
    Times,
    TimesAndWork,
}

impl Likeness {
    fn sentence(self) -> &'static str {
        match self {
            Self::None => "The runs have different arrivals.",
            Self::Times => "The jobs arrive at the same times in each run.",
            Self::TimesAndWork => {
                "The jobs arrive at the same times in each run, and bring the same work."
            }
        }
    }
}

fn likeness(one: &[(f64, Option<f64>)], other: &[(f64, Option<f64>)]) -> Likeness {
    let pairs = || one.iter().zip(other);
    if one.len() != other.len() || !pairs().all(|(a, b)| is_same(a.0, b.0)) {
        return Likeness::None;
    }
    match pairs().all(|(a, b)| a.1.zip(b.1).is_some_and(|(a, b)| is_same(a, b))) {
        true => Likeness::TimesAndWork,
        false => Likeness::Times,
    }
}

fn is_same(a: f64, b: f64) -> bool {
    (a - b).abs() <= ROUNDING * a.abs()
}
