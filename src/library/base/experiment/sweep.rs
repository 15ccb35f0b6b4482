//! Sweeps: a parameter takes several values, and at each of them something is measured by
//! simulation or computed by a formula.

use super::SweepValues;
use super::formula::{refined, values_of};
use super::values::Point;
use crate::chart::Chart;
use crate::display::{Bundle, Rich};
use crate::table::Table;
use crate::text::some_of;
use crate::tools::doubt::{Doubt, gathered, provenance};
use crate::tools::sim::Estimate;
use pillars_core::number::short;
use pillars_core::progress::Task;

/// The results of varying one parameter, made by [`sweep`]: one or more series with a number for
/// each value of the parameter. A cell shows them as a table, and [`Sweep::chart`] draws them.
///
/// ```
/// # use pillars::prelude::*;
/// let wait = sweep("load", &[0.5, 0.8, 0.9]).exact("mean wait", |load| load / (1.0 - load));
/// assert_eq!(wait.at("mean wait", 0.5), 1.0);
/// assert!(wait.values("mean wait").is_sorted());
/// ```
#[derive(Clone, Debug)]
pub struct Sweep {
    label: String,
    xs: Vec<f64>,
    series: Vec<(String, Values)>,
    /// Whether this run measured only a part of the values, and other runs measure the rest.
    is_part: bool,
    /// The first doubt of each cause, with the values of the parameter that have a doubt of this cause.
    doubts: Vec<(Doubt, Vec<f64>)>,
    /// The warnings that `with_doubts` has not accepted, each with its series and the index of its point.
    unaccepted: Vec<(String, usize, Doubt)>,
}

#[derive(Clone, Debug)]
enum Values {
    /// The estimates, and whether each is in doubt.
    Measured(Vec<Estimate>, Vec<bool>),
    /// The values of a formula, and the x and y values of the line that a chart draws.
    Exact { values: Vec<f64>, line: (Vec<f64>, Vec<f64>) },
}

/// Varies a parameter: starts an experiment in which the parameter `label` takes each of `values`,
/// which are a list such as `&[0.5, 0.8]`, or a range of whole numbers such as `1..=15`.
/// Write the unit of the parameter in brackets, as in `"timeout (ms)"`. Then add series:
/// [`Sweep::measured`] runs a simulation, [`Sweep::exact`] and [`Sweep::curve`] compute a formula.
///
/// ```
/// # use pillars::prelude::*;
/// let wait = sweep("utilization ρ", &[0.5, 0.7, 0.8])
///     .measured("simulated", |load| Queue::mm1(load, 1.0).simulate(Trials::new(10, 20_000)).wait)
///     .curve("theory", |load| load / (1.0 - load));
/// claim("Theory and simulation agree.", wait.largest_error_in_half_widths() < 2.0);
/// display(wait.chart("mean wait (service times)"));
/// ```
///
/// # Panics
/// If there are no values, or one is not finite.
#[track_caller]
pub fn sweep<By>(label: &str, values: impl SweepValues<By>) -> Sweep {
    sweep_of(label, values.numbers())
}

#[track_caller]
fn sweep_of(label: &str, values: Vec<f64>) -> Sweep {
    assert!(
        !values.is_empty(),
        "sweep: there are no values for `{label}`; give at least one, as in &[0.5]"
    );
    if let Some(bad) = values.iter().find(|value| !value.is_finite()) {
        panic!("sweep: every value of `{label}` must be a finite number, but one is {bad}");
    }
    Sweep {
        label: label.to_owned(),
        xs: values,
        series: Vec::new(),
        is_part: false,
        doubts: vec![],
        unaccepted: vec![],
    }
}

impl Sweep {
    /// Adds a series that is measured by simulation: `measure` gets each value of the parameter and
    /// returns an estimate. A chart shows it as dots with 95 % confidence intervals.
    ///
    /// # Sweeps in parts
    /// A long sweep can be divided between several runs of the notebook. With
    /// `pillars run --parts DIR --index I --of N`, a run measures only a part of the values, and a
    /// cell is skipped from the point at which it needs all of them. A final run with only
    /// `--parts DIR` combines the parts.
    ///
    /// A cell that is skipped should create only new, immutable variables. If it defines functions
    /// or types, or uses `mut` variables, the final run has to measure all sweeps below that cell
    /// again. The same happens if the notebook has a `static`.
    ///
    /// Each call of `measured` has its own Parquet files in `DIR`. A part writes a file such as
    /// `load-simulated-HASH.part-3-of-8.parquet`, and the final run adds
    /// `load-simulated-HASH.parquet` with all points. Read only that last file, because the folder
    /// as a whole contains every point twice. Use `Table::read_parquet` in a cell, or the
    /// `read_parquet` of pandas or polars in Python. The columns are `point` (counted from 0), `x`,
    /// `mean`, `half width` (of the 95 % confidence interval) and `replications`. If any points have
    /// warnings, the file's metadata lists them as JSON under `pillars.doubts`.
    ///
    /// The files are written by a small converter, which is compiled by `pillars install` or else by
    /// the first sweep that needs it. Outdated files stay in `DIR` until you delete them.
    ///
    /// # Panics
    /// If there is already a series called `name`, or an estimate is not a number.
    #[track_caller]
    pub fn measured(self, name: &str, measure: impl Fn(f64) -> Estimate) -> Self {
        self.with_measured(name, &measure)
    }

    // The generic method only forwards its closure to this one, so that a cell has little code to compile.
    #[track_caller]
    fn with_measured(mut self, name: &str, measure: &dyn Fn(f64) -> Estimate) -> Self {
        self.check_new("measured", name);
        let task = Task::begin("points of the sweep", Some(self.xs.len() as u64));
        let label = &self.label;
        let point = |x| {
            crate::tools::interrupt::tick();
            let (estimate, doubts) = gathered(|| measure(x));
            assert!(
                estimate.mean > f64::NEG_INFINITY && !estimate.half_width.is_nan(),
                "Sweep::measured: `{name}` must be a number everywhere, but at {label} = {x} it is \
                 {} ± {}; leave that value out of the sweep, or measure longer",
                estimate.mean,
                estimate.half_width
            );
            task.step();
            (estimate, doubts)
        };
        #[cfg(unix)]
        let points: Option<Vec<Point>> = super::parts::measured(label, name, &self.xs, &mut &point);
        #[cfg(not(unix))]
        let points: Option<Vec<Point>> = Some(self.xs.iter().copied().map(point).collect());
        let Some(points) = points else { return Self { is_part: true, ..self } };

        let (estimates, doubts): (_, Vec<Vec<Doubt>>) = points.into_iter().unzip();
        let in_doubt = doubts.iter().map(|doubts| !doubts.is_empty()).collect();
        self.series.push((name.to_owned(), Values::Measured(estimates, in_doubt)));
        for (point, (x, doubts)) in self.xs.iter().zip(doubts).enumerate() {
            for doubt in doubts {
                // Each point is a simulation of its own, so only a claim that reads this one rests on its warning.
                doubt.report();
                if !provenance::is_accepting() {
                    self.unaccepted.push((name.to_owned(), point, doubt.clone()));
                }
                match self.doubts.iter_mut().find(|(known, _)| known.is_like(&doubt)) {
                    Some((_, xs)) => xs.push(*x),
                    None => self.doubts.push((doubt, vec![*x])),
                }
            }
        }
        self
    }

    /// The warnings about the measured series, one for each cause. Each names the values of the parameter
    /// that it concerns. The table and the chart show them.
    pub fn doubts(&self) -> Vec<Doubt> {
        let placed = |(doubt, xs): &(Doubt, Vec<f64>)| {
            let mut xs = xs.clone();
            xs.sort_by(f64::total_cmp);
            xs.dedup();
            Doubt::new(
                doubt.cause,
                format!("At {} = {}: {}", self.label, some_of(&xs), doubt.sentence),
            )
        };
        self.doubts.iter().map(placed).collect()
    }

    /// Adds a series that is computed by a formula at each value of the parameter. A chart connects
    /// the results by straight lines; choose [`Sweep::curve`] if the formula also holds between the
    /// values. Where the result is not finite, or the formula unwraps an error, the line has a gap.
    ///
    /// # Panics
    /// If there is already a series called `name`.
    #[track_caller]
    pub fn exact(self, name: &str, formula: impl Fn(f64) -> f64) -> Self {
        self.with_exact(name, &formula)
    }

    #[track_caller]
    fn with_exact(mut self, name: &str, formula: &dyn Fn(f64) -> f64) -> Self {
        self.check_new("exact", name);
        let values = values_of(formula, &self.xs);
        // A line goes from left to right, in whatever order the values were given.
        let mut points: Vec<(f64, f64)> = self.xs.iter().copied().zip(values.clone()).collect();
        points.sort_by(|a, b| a.0.total_cmp(&b.0));
        let line = points.into_iter().unzip();
        self.series.push((name.to_owned(), Values::Exact { values, line }));
        self
    }

    /// Adds a series that is computed by a formula, as [`Sweep::exact`] does. A chart shows it as a
    /// smooth curve, so the formula is also computed between the values of the parameter.
    ///
    /// # Panics
    /// If there is already a series called `name`.
    #[track_caller]
    pub fn curve(self, name: &str, formula: impl Fn(f64) -> f64) -> Self {
        self.with_curve(name, &formula)
    }

    #[track_caller]
    fn with_curve(mut self, name: &str, formula: &dyn Fn(f64) -> f64) -> Self {
        self.check_new("curve", name);
        let values = values_of(formula, &self.xs);
        let xs = refined(&self.xs);
        let ys = values_of(formula, &xs);
        self.series.push((name.to_owned(), Values::Exact { values, line: (xs, ys) }));
        self
    }

    /// Draws all series against the parameter: formulas as lines, simulations as dots with 95 %
    /// confidence intervals. `y` is the label of the vertical axis, with its unit in brackets.
    ///
    /// A dot is hollow if its simulation has raised a warning. If it also lies far from the other
    /// values, it stands at the edge of the plot with an arrow and its value, so that it does not
    /// flatten them. [`Chart::join_dots`] joins the dots of each series with lines.
    pub fn chart(&self, y: &str) -> Chart {
        let title = format!("{} against {}", without_unit(y), without_unit(&self.label));
        let chart = Chart::new(&capitalised(&title)).x(&self.label).y(y).doubted(self.doubts());
        self.series().iter().fold(chart, |chart, (name, values)| match values {
            Values::Measured(estimates, in_doubt) => {
                chart.dots(name, &self.xs, estimates).unreliable(in_doubt)
            }
            Values::Exact { line: (xs, ys), .. } => chart.line(name, xs, ys),
        })
    }

    /// Returns all series as a table with one row for each value of the parameter. A measured
    /// series has a second column, named `±` and the name of the series, with half the width of its
    /// 95 % confidence interval.
    pub fn table(&self) -> Table {
        self.rest_on(None, None);
        let table = Table::new("").numbers(&self.label, &self.xs).noted(&self.doubts());
        self.series().iter().fold(table, |table, (name, values)| match values {
            Values::Exact { values, .. } => table.numbers(name, values),
            Values::Measured(estimates, _) => {
                let of =
                    |part: fn(&Estimate) -> f64| estimates.iter().map(part).collect::<Vec<_>>();
                table
                    .numbers(name, &of(|estimate| estimate.mean))
                    .numbers(&format!("± {name}"), &of(|estimate| estimate.half_width))
            }
        })
    }

    /// Returns the largest difference between simulation and theory, in error bars: 1 means half
    /// the width of the 95 % confidence interval. If the formula is right, the difference is below
    /// 1 at about 95 of 100 values, and nearly always below 2.
    ///
    /// A single exact series is compared with all measured ones. If there are as many exact as
    /// measured series, they are compared in pairs, in the order in which they were added.
    ///
    /// # Panics
    /// If there are no measured series, or the exact ones match neither case.
    #[track_caller]
    pub fn largest_error_in_half_widths(&self) -> f64 {
        self.rest_on(None, None);
        let (mut measured, mut exact) = (Vec::new(), Vec::new());
        for (_, values) in self.series() {
            match values {
                Values::Measured(estimates, _) => measured.push(estimates),
                Values::Exact { values, .. } => exact.push(values),
            }
        }
        assert!(
            !measured.is_empty() && (exact.len() == 1 || exact.len() == measured.len()),
            "Sweep::largest_error_in_half_widths: there are {} measured and {} exact series to compare; \
             give one exact series, or one for each measured",
            measured.len(),
            exact.len()
        );
        let formulae = exact.iter().cycle();
        measured
            .iter()
            .zip(formulae)
            .map(|(by, formula)| largest_gap(by, formula))
            .fold(0.0, f64::max)
    }

    /// Returns the largest difference between one measured and one exact series, in error bars, as
    /// [`Sweep::largest_error_in_half_widths`] does.
    ///
    /// # Panics
    /// If there is no measured series called `measured`, or no exact one called `exact`.
    #[track_caller]
    pub fn largest_gap_between(&self, measured: &str, exact: &str) -> f64 {
        self.rest_on(Some(measured), None);
        match (self.find(measured), self.find(exact)) {
            (Values::Measured(estimates, _), Values::Exact { values, .. }) => {
                largest_gap(estimates, values)
            }
            _ => panic!(
                "Sweep::largest_gap_between: give the name of a measured series first and that of an exact \
                 one second, not `{measured}` and `{exact}`"
            ),
        }
    }

    /// Returns the values of the parameter, in the order given.
    pub fn xs(&self) -> &[f64] {
        &self.xs
    }

    /// Returns the value of the series `name` where the parameter is `x`. For a measured series
    /// this is the mean.
    ///
    /// # Panics
    /// If there is no such series, or `x` is not one of the values of the sweep.
    #[track_caller]
    pub fn at(&self, name: &str, x: f64) -> f64 {
        match self.find(name) {
            Values::Measured(..) => self.estimate(name, x).mean,
            Values::Exact { values, .. } => values[self.position(x)],
        }
    }

    /// Returns the estimate, with its confidence interval, of the measured series `name` where the
    /// parameter is `x`.
    ///
    /// # Panics
    /// If there is no such series, it is exact, or `x` is not one of the values of the sweep.
    #[track_caller]
    pub fn estimate(&self, name: &str, x: f64) -> Estimate {
        self.rest_on(Some(name), Some(self.position(x)));
        match self.find(name) {
            Values::Measured(estimates, _) => estimates[self.position(x)],
            _ => {
                panic!(
                    "Sweep::estimate: `{name}` is exact and has no confidence interval; use `at`"
                )
            }
        }
    }

    /// Returns the series `name`, with one number for each value of the parameter. For a measured
    /// series these are the means.
    ///
    /// # Panics
    /// If there is no such series.
    #[track_caller]
    pub fn values(&self, name: &str) -> Vec<f64> {
        self.rest_on(Some(name), None);
        match self.find(name) {
            Values::Measured(estimates, _) => {
                estimates.iter().map(|estimate| estimate.mean).collect()
            }
            Values::Exact { values, .. } => values.clone(),
        }
    }

    /// Makes the running statement rest on the warnings of one series or all, at one point or all.
    fn rest_on(&self, series: Option<&str>, point: Option<usize>) {
        for (name, at, doubt) in &self.unaccepted {
            if series.is_none_or(|it| it == name) && point.is_none_or(|it| it == *at) {
                let place = format!("At {} = {}", self.label, short(self.xs[*at], 6));
                provenance::rest_on(&Doubt::new(
                    doubt.cause,
                    format!("{place}: {}", doubt.sentence),
                ));
            }
        }
    }

    /// All series. If this run measured only a part of the values, the cell ends here, because only
    /// the run that has all of them can show results.
    fn series(&self) -> &[(String, Values)] {
        #[cfg(unix)]
        if self.is_part {
            crate::fault::end_for_other_parts();
        }
        &self.series
    }

    #[track_caller]
    fn find(&self, name: &str) -> &Values {
        let found = self.series().iter().find(|(other, _)| other == name);
        match found {
            Some((_, values)) => values,
            None => panic!(
                "Sweep: there is no series called `{name}`; the series are {}",
                listed(self.series.iter().map(|(name, _)| format!("`{name}`")))
            ),
        }
    }

    #[track_caller]
    fn position(&self, x: f64) -> usize {
        // Sums of decimals have rounding errors. The tolerance is relative, so that it works in any unit.
        let size = self.xs.iter().fold(0.0, |size: f64, x| size.max(x.abs()));
        let off = |position: &usize| (self.xs[*position] - x).abs();
        let nearest = (0..self.xs.len()).min_by(|a, b| off(a).total_cmp(&off(b)));
        // Also accept a value rounded to four digits, or to six as in the message below, if it matches only one value
        // of the sweep.
        let is_written = |by: usize| {
            let is_it = |other: &&f64| short(**other, by).parse() == Ok(x);
            self.xs.iter().filter(is_it).count() == 1
                && nearest.is_some_and(|at| is_it(&&self.xs[at]))
        };
        let is_meant =
            |at: &usize| off(at) <= 1e-9 * x.abs() + 1e-14 * size || is_written(4) || is_written(6);
        match nearest.filter(is_meant) {
            Some(position) => position,
            None => panic!(
                "Sweep: {x} is not one of the values of {}; they are {}",
                self.label,
                listed(self.xs.iter().map(|&x| short(x, 6)))
            ),
        }
    }

    #[track_caller]
    fn check_new(&self, method: &str, name: &str) {
        assert!(
            self.series.iter().all(|(other, _)| other != name),
            "Sweep::{method}: there are two series called `{name}`; rename one of them"
        );
    }
}

fn largest_gap(estimates: &[Estimate], formula: &[f64]) -> f64 {
    let gaps = estimates.iter().zip(formula).map(|(by, &truth)| by.error_in_half_widths(truth));
    // A formula without a value agrees with nothing.
    gaps.map(|gap| if gap.is_nan() { f64::INFINITY } else { gap }).fold(0.0, f64::max)
}

fn listed(items: impl Iterator<Item = String>) -> String {
    let items: Vec<String> = items.collect();
    if items.is_empty() { "none".to_owned() } else { items.join(", ") }
}

/// Removes the unit from a label: "mean wait (ms)" becomes "mean wait".
fn without_unit(label: &str) -> &str {
    label.split(" (").next().unwrap_or(label)
}

/// Capitalises the first letter, unless it is a symbol such as ρ, whose upper case would mean something else.
fn capitalised(text: &str) -> String {
    let has_word = text.starts_with("a ") || text.chars().nth(1).is_some_and(char::is_alphabetic);
    if !has_word {
        return text.to_owned();
    }
    let mut chars = text.chars();
    chars.next().map_or_else(String::new, |first| first.to_uppercase().chain(chars).collect())
}

/// A sweep that ends a cell is shown as its table.
impl Rich for Sweep {
    fn bundle(&self) -> Bundle {
        self.table().bundle()
    }
}

#[cfg(test)]
#[path = "sweep_tests.rs"]
mod tests;
