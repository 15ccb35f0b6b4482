//! The area under a curve, and stacked areas, which show the parts of a whole over time.

use super::{Chart, Kind, Point};
use plotters::style::RGBColor;
use std::ops::Range;

impl Chart {
    /// Shades the area between 0 and the curve through these points.
    ///
    /// # Panics
    ///
    /// If the two lists differ in length.
    #[must_use]
    #[track_caller]
    pub fn shaded(self, name: &str, xs: &[f64], ys: &[f64]) -> Self {
        super::same_length("Chart::shaded", name, xs.len(), ys.len());
        let points = xs.iter().zip(ys).map(|(&x, y)| Point { x, y: y / 2.0, bar: y / 2.0 });
        self.with(Kind::Area(RGBColor(158, 202, 235)), name, points.collect())
    }

    /// Adds an area with a height in each interval, on top of the earlier areas, which have the same intervals.
    pub(crate) fn area(
        self,
        name: &str,
        (red, green, blue): (u8, u8, u8),
        heights: &[(Range<f64>, f64)],
    ) -> Self {
        let below = self.series.iter().rfind(|series| matches!(series.kind, Kind::Area(_)));
        let mut points = vec![];
        for (interval, height) in heights {
            let floor =
                below.map(|it| it.points[points.len()]).map_or(0.0, |it: Point| it.y + it.bar);
            let bar = height / 2.0;
            points.extend([interval.start, interval.end].map(|x| Point { x, y: floor + bar, bar }));
        }
        self.with(Kind::Area(RGBColor(red, green, blue)), name, points)
    }
}
