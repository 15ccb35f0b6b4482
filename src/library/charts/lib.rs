//! Charts: lines for theory, dots with error bars for simulation, and plots of measured data. A
//! chart knows no models; it gets plain series of numbers.

mod areas;
mod bins;
mod bundle;
mod caption;
mod checks;
mod compact;
mod dash_array;
mod heat;
mod histogram;
mod infinite;
mod legend;
mod logarithmic;
mod measured;
mod names;
mod omitted;
mod palette;
mod panels;
mod periods;
mod plot;
mod times;
mod units;
mod unreliable;
mod values;
mod words;

// The animations and the space-time diagrams in `pillars::chart` are drawn with these.
#[doc(hidden)]
pub mod diagram;
#[doc(hidden)]
pub mod draw;
#[doc(hidden)]
pub mod figure;
#[doc(hidden)]
pub mod files;
#[doc(hidden)]
pub mod label;
#[doc(hidden)]
pub mod meaning;
#[doc(hidden)]
pub mod pen;
#[doc(hidden)]
pub mod placing;
#[doc(hidden)]
pub mod scale;
#[doc(hidden)]
pub mod series;
#[doc(hidden)]
pub mod shapes;
#[doc(hidden)]
pub mod sharing;
#[doc(hidden)]
pub mod strokes;
#[doc(hidden)]
pub mod text;
#[doc(hidden)]
pub mod thinning;
#[doc(hidden)]
pub mod timeline;
#[doc(hidden)]
pub mod tips;

use ::plotters::coord::Shift;
use ::plotters::prelude::DrawingArea;
use pillars_core::doubt::Doubt;
use pillars_core::sim::Estimate;
use std::sync::Arc;

pub use bundle::Bundle;
pub use diagram::Diagram;
pub use heat::{HeatMap, Square};
#[doc(hidden)]
pub use panels::MOST_PANELS;
pub use panels::Panels;
#[cfg(unix)]
#[doc(hidden)]
pub use pen::prepare_font;
pub use timeline::{Mark, Timeline};

/// A chart of one quantity against another. Each method adds a series or changes an axis and
/// returns the chart. A notebook shows it as an SVG figure with a text description for screen
/// readers, and as a PNG image in print.
///
/// ```
/// # use pillars::prelude::*;
/// let loads = [0.5, 0.8, 0.9];
/// let waits = loads.map(|load| load / (1.0 - load));
/// display(Chart::new("Waiting").x("load").y("mean wait (ms)").line("theory", &loads, &waits));
/// ```
///
/// `save("figure.svg")` or `save("figure.png")` writes the chart to a file, without its caption.
///
/// Hovering shows the value of a point if its series has at most 100 points. Long titles and labels are
/// wrapped. Names under bars are wrapped or turned, and if there is still no room, only every second or
/// third name is shown. Labels have enough digits to tell their values apart, and are never rounded up
/// to 1 or to 100.
///
/// The caption names the values that lie outside the limits, and the warnings of a sweep. Where a
/// formula has no finite value or unwraps an error, its line has a gap, which the caption names too.
///
/// The chart of a simulation over time counts in seconds if it reaches beyond 20 seconds, and in
/// minutes if it covers more than ten minutes. You still give limits, periods and further series in
/// milliseconds, and the description for screen readers uses milliseconds too. Its legend leaves out an
/// outcome that occurs in none of the panels and at no position of the sliders of `explore`.
#[derive(Clone, Debug)]
pub struct Chart {
    title: String,
    x: Axis,
    y: Axis,
    series: Vec<Series>,
    periods: Vec<periods::Period>,
    /// The width and height in pixels, which is twice the size on the page.
    size: (u32, u32),
    bins: Bins,
    shows_values: bool,
    joins_dots: bool,
    has_own_axes: bool,
    /// Whether the series leave room for the labels of the periods.
    has_headroom: bool,
    doubts: Vec<Doubt>,
    /// The sentence that stands for all gaps in its lines, if they have one cause.
    why_gaps: Option<&'static str>,
    /// The same for its infinite values.
    why_infinite: Option<&'static str>,
}

/// The largest number of series in a chart.
const MOST_SERIES: usize = 500;

#[derive(Clone, Debug, Default)]
pub struct Axis {
    label: String,
    log: bool,
    from_zero: bool,
    /// The ends of the axis, if they do not follow from the values.
    limits: Option<(f64, f64)>,
    /// The smallest and the largest value of all charts that share the axis.
    covers: Option<(f64, f64)>,
    ticks: Ticks,
    /// Whether the values are the milliseconds since a run began.
    is_elapsed_time: bool,
}

/// The ranges of a chart's histograms.
#[derive(Clone, Debug)]
enum Bins {
    /// They follow from the values.
    Chosen,
    Width(f64),
    Edges(Vec<f64>),
}

/// What the ticks of an axis show.
#[derive(Clone, Debug, Default)]
enum Ticks {
    #[default]
    Numbers,
    /// Times, given in seconds since 1970.
    Times,
    /// Names, at the positions 0, 1, 2 and so on.
    Names(Vec<String>),
}

#[derive(Clone, Debug)]
pub struct Series {
    name: String,
    kind: Kind,
    points: Vec<Point>,
    /// The values of a histogram, whose points are its bars.
    sample: Option<Sample>,
    /// The values that are not drawn, in order.
    gaps: Vec<Gap>,
    /// The x of each gap whose value is infinite.
    infinite: Vec<f64>,
    /// The indexes of its colour and its pattern, if they do not follow from its place.
    look: Option<(usize, usize)>,
    /// Whether each point is unreliable. The list is empty unless some were marked.
    unreliable: Vec<bool>,
    /// Whether the legend names it.
    is_listed: bool,
    /// Whether it is known to come from a formula.
    is_formula: bool,
}

/// A value that is not finite, or has no place on a logarithmic axis.
#[derive(Clone, Copy, Debug)]
struct Gap {
    /// The index of the next point that is drawn.
    next: usize,
    point: Point,
}

#[derive(Clone, Debug)]
struct Sample {
    /// The name as it was given.
    name: String,
    sorted: Arc<[f64]>,
    /// The edges of the ranges.
    edges: Vec<f64>,
    /// The number of values in none of the ranges.
    outside: usize,
}

/// Ends the name of a series that comes from a formula, if another series shows the same quantity.
const FORMULA: &str = ", formula";
/// Ends the name of a series that comes from a simulation.
const SIMULATED: &str = ", simulated";
/// Ends the name of a series that comes from a real system.
const MEASURED: &str = ", measured";

impl Series {
    /// The points between one gap and the next.
    fn stretches(&self) -> impl Iterator<Item = &[Point]> {
        let gaps = || self.gaps.iter().map(|gap| gap.next);
        let ends = [0].into_iter().chain(gaps()).zip(gaps().chain([self.points.len()]));
        ends.filter_map(|(from, to)| self.points.get(from..to)).filter(|points| !points.is_empty())
    }

    /// The name of the series without the suffix `, formula`, `, simulated` or `, measured`.
    fn quantity(&self) -> &str {
        let ending =
            [FORMULA, SIMULATED, MEASURED].into_iter().find(|end| self.name.ends_with(end));
        &self.name[..self.name.len() - ending.map_or(0, str::len)]
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    Line,
    /// The steps of a cumulative distribution.
    Steps,
    Dots,
    Scatter,
    Histogram,
    Bars,
    Band,
    /// A band that is stacked on the one before it, and has a colour of its own.
    Area(::plotters::style::RGBColor),
}

#[derive(Clone, Copy, Debug)]
pub struct Point {
    x: f64,
    y: f64,
    /// Half the height of the error bar or of the band, 0 for none. For a histogram, the width of
    /// the bar that starts at `x`.
    bar: f64,
}

impl Chart {
    /// Creates a chart without series.
    pub fn new(title: &str) -> Self {
        Self {
            title: title.to_owned(),
            x: Axis::default(),
            y: Axis::default(),
            series: vec![],
            periods: vec![],
            size: draw::SIZE,
            bins: Bins::Chosen,
            shows_values: false,
            joins_dots: false,
            has_own_axes: false,
            has_headroom: false,
            doubts: vec![],
            why_gaps: None,
            why_infinite: None,
        }
    }

    /// Changes the title.
    pub fn title(mut self, title: &str) -> Self {
        title.clone_into(&mut self.title);
        self
    }

    /// Sets the label of the horizontal axis. Write the unit in brackets, as in `"wait (ms)"`.
    pub fn x(mut self, label: &str) -> Self {
        label.clone_into(&mut self.x.label);
        self
    }

    /// Sets the label of the vertical axis. Write the unit in brackets, as in `"wait (ms)"`.
    pub fn y(mut self, label: &str) -> Self {
        label.clone_into(&mut self.y.label);
        self
    }

    /// Starts the vertical axis at 0, even if all values are far from it. A logarithmic axis does
    /// not change.
    pub fn from_zero(mut self) -> Self {
        self.y.from_zero = true;
        self
    }

    /// Fits the axes to the values of this chart alone. Otherwise, at all positions of `explore` and
    /// in all `Panels`, axes with the same label cover the same values.
    pub fn own_axes(mut self) -> Self {
        self.has_own_axes = true;
        self
    }

    /// Adds a line through the points (`xs[i]`, `ys[i]`). Where a y is not finite, the line has a
    /// gap, which the caption names.
    ///
    /// A line has the colour of a series of dots for the same quantity, which may have the same
    /// name, or one that differs only in the ending `, formula`, `, simulated` or `, measured`. The
    /// caption calls a line a formula only if its name ends in `formula` or `theory`.
    ///
    /// # Panics
    /// If `xs` and `ys` differ in length, or an x is not finite.
    #[must_use]
    #[track_caller]
    pub fn line(self, name: &str, xs: &[f64], ys: &[f64]) -> Self {
        same_length("Chart::line", name, xs.len(), ys.len());
        let (mut points, mut gaps) = (vec![], vec![]);
        for (&x, &y) in xs.iter().zip(ys) {
            let point = Point { x, y, bar: 0.0 };
            if x.is_finite() && !y.is_finite() {
                gaps.push(Gap { next: points.len(), point });
            } else {
                points.push(point);
            }
        }
        self.with_gaps(Kind::Line, name, points, gaps)
    }

    /// Adds a line that the caption calls a formula, whatever its name is.
    #[track_caller]
    #[doc(hidden)]
    pub fn formula(self, name: &str, xs: &[f64], ys: &[f64]) -> Self {
        let at = self.series.len();
        let mut chart = self.line(name, xs, ys);
        chart.series[at].is_formula = true;
        chart
    }

    /// Fixes the colour and the pattern of the last series.
    #[doc(hidden)]
    pub fn looking(mut self, look: (usize, usize)) -> Self {
        if let Some(last) = self.series.last_mut() {
            last.look = Some(look);
        }
        self
    }

    #[doc(hidden)]
    pub fn with_headroom(self) -> Self {
        Self { has_headroom: true, ..self }
    }

    #[doc(hidden)]
    pub fn explaining_gaps(self, sentence: &'static str) -> Self {
        Self { why_gaps: Some(sentence), ..self }
    }

    /// Sets the doubts that the caption shows.
    #[doc(hidden)]
    pub fn doubted(self, doubts: Vec<Doubt>) -> Self {
        Self { doubts, ..self }
    }

    /// Adds dots with error bars: the mean and the 95 % confidence interval of each estimate.
    /// Choose it for simulation results. An infinite mean, such as a percentile of the latency of a
    /// store that fails, is drawn as an arrow at the top.
    ///
    /// # Panics
    /// If `xs` and `estimates` differ in length, or a value is not a number.
    #[track_caller]
    pub fn dots(self, name: &str, xs: &[f64], estimates: &[Estimate]) -> Self {
        same_length("Chart::dots", name, xs.len(), estimates.len());
        self.with_dots(name, xs, estimates)
    }

    /// Joins the dots of each series with thin lines, from left to right, so that several series
    /// are easier to follow.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let wait = |load| Queue::mm1(load, 1.0).simulate(Trials::new(5, 5_000)).wait;
    /// let waits = sweep("load", &[0.3, 0.5, 0.7]).measured("simulated", wait);
    /// display(waits.chart("mean wait").join_dots());
    /// ```
    #[must_use]
    pub fn join_dots(self) -> Self {
        Self { joins_dots: true, ..self }
    }

    #[track_caller]
    fn with(self, kind: Kind, name: &str, points: Vec<Point>) -> Self {
        self.with_gaps(kind, name, points, vec![])
    }

    #[track_caller]
    fn with_gaps(mut self, kind: Kind, name: &str, points: Vec<Point>, gaps: Vec<Gap>) -> Self {
        assert!(
            self.series.len() < MOST_SERIES,
            "Chart: there can be at most {MOST_SERIES} series, but `{name}` is one more; draw some of them, or \
             show their spread with `band`"
        );
        let finite = |point: &Point| (point.x + point.y + point.bar).is_finite();
        if let Some(bad) = points.iter().find(|point| !finite(point)) {
            panic!(
                "Chart: every value must be a finite number, but `{name}` has the point \
                 ({}, {}); leave it out",
                bad.x, bad.y
            );
        }
        let is_infinite = |gap: &&Gap| gap.point.y == f64::INFINITY;
        self.series.push(Series {
            name: name.to_owned(),
            kind,
            points,
            sample: None,
            infinite: gaps.iter().filter(is_infinite).map(|gap| gap.point.x).collect(),
            gaps,
            look: None,
            unreliable: vec![],
            is_listed: true,
            is_formula: ["formula", "theory"].iter().any(|end| name.to_lowercase().ends_with(end)),
        });
        let last = self.series.len() - 1;
        self.without_unplaced(last)
    }
}

impl Chart {
    /// # Panics
    /// If an axis is logarithmic and one of its limits is not positive.
    #[doc(hidden)]
    pub fn bundle(&self) -> Bundle {
        figure::bundle(&*sharing::reported(self))
    }
}

impl figure::Picture for Chart {
    fn size(&self) -> (u32, u32) {
        self.size
    }

    fn words(&self) -> String {
        words::describe(self)
    }

    fn caption(&self) -> Option<String> {
        caption::of(std::slice::from_ref(self))
    }

    fn check(&self) {
        checks::check(self);
    }

    fn draw<DB: figure::Canvas>(
        &self,
        area: &DrawingArea<DB, Shift>,
    ) -> Result<Vec<tips::Tip>, figure::Failure<DB>> {
        draw::draw(area, self)
    }
}

impl Chart {
    fn has_points(&self) -> bool {
        self.series.iter().any(|series| !series.points.is_empty())
    }

    /// The index of the colour of a series. Dots and a line for the same quantity share one.
    fn colour(&self, series: usize) -> usize {
        let own = &self.series[series];
        let pair = |other: &Series| other.kind != own.kind && other.quantity() == own.quantity();
        let first = self.series[..series].iter().position(pair).unwrap_or(series);
        self.series[..first].iter().filter(|it| !matches!(it.kind, Kind::Area(_))).count()
    }
}

#[track_caller]
fn same_length(place: &str, name: &str, xs: usize, ys: usize) {
    assert!(
        xs == ys,
        "{place}: `{name}` has {xs} values along x and {ys} along y; give one y for each x"
    );
}

#[cfg(test)]
mod histogram_tests;
#[cfg(test)]
mod layout_tests;
#[cfg(test)]
mod panel_tests;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod value_tests;
