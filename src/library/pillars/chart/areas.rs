//! Stacked areas, which show the parts of a whole over time.

use super::{Chart, Kind, Point};
use plotters::style::RGBColor;
use std::ops::Range;

impl Chart {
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
