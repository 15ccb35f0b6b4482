//! Series of measured data: scatter plots, distributions, bars and bands.

use super::checks::limits;
use super::{Chart, Kind, Point, Ticks, same_length};
use crate::text::printable;
use pillars_core::number::grouped;

/// The largest number of names with bars; more would be narrower than a pixel.
const NAMES: usize = 2000;

/// The number of steps in a distribution; more would not be visible.
const STEPS: usize = 2000;

impl Chart {
    /// Adds a small dot for each pair (`xs[i]`, `ys[i]`). Choose it for measured data.
    ///
    /// # Panics
    /// If `xs` and `ys` differ in length, or a value is not finite.
    #[track_caller]
    pub fn scatter(self, name: &str, xs: &[f64], ys: &[f64]) -> Self {
        same_length("Chart::scatter", name, xs.len(), ys.len());
        let points = xs.iter().zip(ys).map(|(&x, &y)| Point { x, y, bar: 0.0 });
        self.with(Kind::Scatter, name, points.collect())
    }

    /// Adds the cumulative distribution of the values: for each value the share, from 0 to 1, of
    /// all values that are not larger. Percentiles can be read from it. If some values are infinite,
    /// the curve stays below 1.
    ///
    /// # Panics
    /// If a value is not a number.
    #[track_caller]
    pub fn distribution(mut self, name: &str, values: &[f64]) -> Self {
        let mut sorted = values.to_vec();
        sorted.sort_by(f64::total_cmp);
        let count = sorted.len();
        let finite = count - sorted.iter().filter(|it| **it == f64::INFINITY).count();
        // Downsample a large data set to about `STEPS` points. The largest values are all kept, so the tail stays
        // exact.
        let every = (count / STEPS).max(1);
        let is_kept = |at: &usize| at.is_multiple_of(every) || *at + STEPS / 4 >= finite;
        let mut points: Vec<Point> = vec![];
        for at in (0..count).filter(is_kept).filter(|at| sorted[*at] != f64::INFINITY) {
            let (x, share) = (sorted[at], (at + 1) as f64 / count as f64);
            let before = at as f64 / count as f64;
            points.push(Point { x, y: before, bar: 0.0 });
            points.push(Point { x, y: share, bar: 0.0 });
        }
        if self.y.label.is_empty() {
            "share of values up to here".clone_into(&mut self.y.label);
        }
        self.with(Kind::Steps, name, points)
    }

    /// Adds a bar for each name. Call it again with the same names for groups of bars.
    ///
    /// # Panics
    /// If `names` and `values` differ in length, a value is not finite, earlier bars have other
    /// names, or there are more than 2,000 names.
    #[track_caller]
    pub fn bars(mut self, name: &str, names: &[&str], values: &[f64]) -> Self {
        same_length("Chart::bars", name, names.len(), values.len());
        assert!(
            names.len() <= NAMES,
            "Chart::bars: there is room for at most {} bars, but `{name}` has {}; draw the largest, or a histogram",
            grouped(NAMES),
            grouped(names.len())
        );
        let names: Vec<String> = names.iter().map(|name| printable(name).into_owned()).collect();
        match &self.x.ticks {
            Ticks::Names(others) => assert!(
                *others == names,
                "Chart::bars: `{name}` has other names on the axis than the bars before it; give all the same names"
            ),
            _ => self.x.ticks = Ticks::Names(names),
        }
        let points = (0..).zip(values).map(|(at, &y)| Point { x: f64::from(at), y, bar: 1.0 });
        let points = points.collect();
        self.with(Kind::Bars, name, points)
    }

    /// Writes the value of each bar at its end, so that a small value differs from 0. Bars that are
    /// narrower than a digit is high get none.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// display(Chart::new("Errors").bars("errors", &["a", "b", "c"], &[49.0, 0.02, 0.0]).show_values());
    /// ```
    pub fn show_values(mut self) -> Self {
        self.shows_values = true;
        self
    }

    /// Adds a shaded band from `lows[i]` to `highs[i]` at each `xs[i]`, such as from the 5th to the
    /// 95th percentile.
    ///
    /// # Panics
    /// If `xs`, `lows` and `highs` differ in length, or a value is not finite.
    #[track_caller]
    pub fn band(self, name: &str, xs: &[f64], lows: &[f64], highs: &[f64]) -> Self {
        same_length("Chart::band", name, xs.len(), lows.len());
        same_length("Chart::band", name, xs.len(), highs.len());
        let ends = lows.iter().zip(highs);
        let point = |(&x, (low, high)): (&f64, (&f64, &f64))| Point {
            x,
            y: (low + high) / 2.0,
            bar: (high - low).abs() / 2.0,
        };
        self.with(Kind::Band, name, xs.iter().zip(ends).map(point).collect())
    }

    /// Labels the horizontal axis with dates and times. Its values are seconds since 1970, as
    /// `Table::times` returns them.
    pub fn time_axis(mut self) -> Self {
        self.x.ticks = Ticks::Times;
        self
    }

    /// Sets the ends of the horizontal axis. Anything beyond them is not drawn.
    ///
    /// # Panics
    /// Unless `low` is below `high`, and both are finite. Showing the chart panics if the axis is
    /// logarithmic and `low` is not positive.
    #[track_caller]
    pub fn x_limits(mut self, low: f64, high: f64) -> Self {
        self.x.limits = Some(limits("Chart::x_limits", low, high));
        self.count();
        self
    }

    /// Sets the ends of the vertical axis. Anything beyond them is not drawn. Use it in `interact`,
    /// so that the axis stays the same while a control moves.
    ///
    /// # Panics
    /// Unless `low` is below `high`, and both are finite. Showing the chart panics if the axis is
    /// logarithmic and `low` is not positive.
    #[track_caller]
    pub fn y_limits(mut self, low: f64, high: f64) -> Self {
        self.y.limits = Some(limits("Chart::y_limits", low, high));
        self
    }

    /// Sets the width and the height of the chart on the page, in pixels; the default is 640 by
    /// 400.
    ///
    /// # Panics
    /// If the chart would be smaller than 200 by 150 pixels or larger than 4,000 by 4,000.
    #[track_caller]
    pub fn size(mut self, width: u32, height: u32) -> Self {
        assert!(
            (200..=4000).contains(&width) && (150..=4000).contains(&height),
            "Chart::size: the size must be from 200 by 150 to 4000 by 4000 pixels, but it is {width} by {height}"
        );
        self.size = (2 * width, 2 * height);
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_distribution_rises_to_one() {
        let values: Vec<f64> = (0..100_000).map(f64::from).collect();
        let chart = Chart::new("").distribution("a", &values);
        let points = &chart.series[0].points;
        assert!(points.len() < 10_000 && points.windows(2).all(|pair| pair[0].y <= pair[1].y));
        assert_eq!((points[0].y, points[points.len() - 1].y), (0.0, 1.0));
    }
}
