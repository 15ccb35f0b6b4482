//! Charts: lines for theory, dots with error bars for simulation, and plots of measured data. A
//! chart knows no models; it gets plain series of numbers.

mod diagram;
mod draw;
pub(crate) mod figure;
mod lanes;
mod measured;
mod placing;
mod queues;
mod scale;
mod series;
mod shapes;
mod spacetime;
mod stepper;
mod timeline;
mod times;
mod tips;
mod words;

use crate::display::{Bundle, Rich};
use crate::tools::sim::Estimate;
use plotters::coord::Shift;
use plotters::prelude::DrawingArea;

pub use diagram::Diagram;
pub(crate) use draw::prepare_font;
pub use plotters;
pub use queues::QueueAnimation;
pub use spacetime::SpaceTimeDiagram;
pub use stepper::Stepper;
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
#[derive(Clone, Debug)]
pub struct Chart {
    title: String,
    x: Axis,
    y: Axis,
    series: Vec<Series>,
    /// The width and height in pixels, which is twice the size on the page.
    size: (u32, u32),
}

#[derive(Clone, Debug, Default)]
struct Axis {
    label: String,
    log: bool,
    from_zero: bool,
    /// The ends of the axis, if they do not follow from the values.
    limits: Option<(f64, f64)>,
    ticks: Ticks,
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
struct Series {
    name: String,
    kind: Kind,
    points: Vec<Point>,
}

/// Ends the name of a series that comes from a formula, if another series shows the same quantity.
const FORMULA: &str = ", formula";
/// Ends the name of a series that comes from a simulation.
const SIMULATED: &str = ", simulated";
/// Ends the name of a series that comes from a real system.
const MEASURED: &str = ", measured";

impl Series {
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
}

#[derive(Clone, Copy, Debug)]
struct Point {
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
            size: draw::SIZE,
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

    /// Makes the horizontal axis logarithmic. All values on it must be positive.
    pub fn log_x(mut self) -> Self {
        self.x.log = true;
        self
    }

    /// Makes the vertical axis logarithmic. All values on it must be positive.
    pub fn log_y(mut self) -> Self {
        self.y.log = true;
        self
    }

    /// Starts the vertical axis at 0, even if all values are far from it. A logarithmic axis does
    /// not change.
    pub fn from_zero(mut self) -> Self {
        self.y.from_zero = true;
        self
    }

    /// Adds a line through the points (`xs[i]`, `ys[i]`). Choose it for a formula.
    ///
    /// A line has the colour of a series of dots for the same quantity, which may have the same
    /// name, or one that differs only in the ending `, formula`, `, simulated` or `, measured`. The
    /// caption calls lines formulas, unless their names end in `, simulated` or `, measured`.
    ///
    /// # Panics
    /// If `xs` and `ys` differ in length, or a value is not finite.
    #[track_caller]
    pub fn line(self, name: &str, xs: &[f64], ys: &[f64]) -> Self {
        same_length("Chart::line", name, xs.len(), ys.len());
        let points = xs.iter().zip(ys).map(|(&x, &y)| Point { x, y, bar: 0.0 });
        self.with(Kind::Line, name, points.collect())
    }

    /// Adds dots with error bars: the mean and the 95 % confidence interval of each estimate.
    /// Choose it for simulation results.
    ///
    /// # Panics
    /// If `xs` and `estimates` differ in length, or a value is not finite.
    #[track_caller]
    pub fn dots(self, name: &str, xs: &[f64], estimates: &[Estimate]) -> Self {
        same_length("Chart::dots", name, xs.len(), estimates.len());
        let point = |(&x, of): (&f64, &Estimate)| Point { x, y: of.mean, bar: of.half_width };
        self.with(Kind::Dots, name, xs.iter().zip(estimates).map(point).collect())
    }

    #[track_caller]
    fn with(mut self, kind: Kind, name: &str, points: Vec<Point>) -> Self {
        let finite = |point: &Point| (point.x + point.y + point.bar).is_finite();
        if let Some(bad) = points.iter().find(|point| !finite(point)) {
            panic!(
                "Chart: every value must be a finite number, but `{name}` has the point \
                 ({}, {}); leave it out",
                bad.x, bad.y
            );
        }
        self.series.push(Series { name: name.to_owned(), kind, points });
        self
    }
}

impl Rich for Chart {
    /// # Panics
    /// If an axis is logarithmic and a value on it is not positive.
    fn bundle(&self) -> Bundle {
        self.check_logs();
        figure::bundle(self)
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
        let of = |kind| self.series.iter().filter(move |series| series.kind == kind);
        let is_formula =
            |series: &Series| ![SIMULATED, MEASURED].iter().any(|end| series.name.ends_with(end));
        let dots = match of(Kind::Dots).count() {
            0 => return None,
            _ if of(Kind::Dots).all(|series| series.name.ends_with(MEASURED)) => "means",
            _ => "simulation",
        };
        let lines = if of(Kind::Line).any(is_formula) { "Lines: formula. " } else { "" };
        let has_bars = of(Kind::Dots).any(|series| series.points.iter().any(|dot| dot.bar > 0.0));
        let bars = if has_bars { ", with 95 % confidence intervals" } else { "" };
        let caption = format!("{lines}Dots: {dots}{bars}.");
        let beside = match series::moves_dots(self) {
            true => " Dots that would hide each other are drawn side by side.",
            false => "",
        };
        Some(format!("{caption}{beside}"))
    }

    fn draw<DB: figure::Canvas>(
        &self,
        area: &DrawingArea<DB, Shift>,
    ) -> Result<Vec<tips::Tip>, figure::Failure<DB>> {
        draw::draw(area, self)
    }
}

impl Chart {
    /// The index of the colour of a series. Dots and a line for the same quantity share one.
    fn colour(&self, series: usize) -> usize {
        let own = &self.series[series];
        let pair = |other: &Series| other.kind != own.kind && other.quantity() == own.quantity();
        self.series[..series].iter().position(pair).unwrap_or(series)
    }

    fn check_logs(&self) {
        for series in &self.series {
            for point in &series.points {
                let axes = [("log_x", &self.x, point.x), ("log_y", &self.y, point.y)];
                for (method, axis, value) in axes {
                    assert!(
                        !axis.log || value > 0.0,
                        "Chart::{method}: a logarithmic axis shows only values above 0, but \
                         `{}` has {value}; leave it out or drop {method}()",
                        series.name
                    );
                }
            }
        }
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
mod tests;
#[cfg(test)]
mod text_tests;
