//! Infinite values, which are drawn as arrows at the top of the plot.

use super::{Chart, Gap, Kind, Point, Series};
use crate::text::some_of;
use pillars_core::sim::Estimate;

impl Chart {
    /// Gives the infinite values of lines arrows too, and a sentence in the caption. A formula's pole is only a gap.
    #[doc(hidden)]
    pub fn explaining_infinity(self, sentence: &'static str) -> Self {
        Self { why_infinite: Some(sentence), ..self }
    }

    /// Adds dots. An interval without an upper end cannot be drawn, so its dot is hollow instead.
    #[track_caller]
    pub(super) fn with_dots(self, name: &str, xs: &[f64], estimates: &[Estimate]) -> Self {
        let (mut points, mut gaps, mut unreliable) = (vec![], vec![], vec![]);
        for (&x, of) in xs.iter().zip(estimates) {
            if of.mean == f64::INFINITY && x.is_finite() {
                gaps.push(Gap { next: points.len(), point: Point { x, y: of.mean, bar: 0.0 } });
            } else {
                let is_open = of.half_width == f64::INFINITY;
                points.push(Point {
                    x,
                    y: of.mean,
                    bar: if is_open { 0.0 } else { of.half_width },
                });
            }
            unreliable.push(of.half_width == f64::INFINITY && of.mean.is_finite());
        }

        let chart = self.with_gaps(Kind::Dots, name, points, gaps);
        if unreliable.contains(&true) { chart.unreliable(&unreliable) } else { chart }
    }
}

/// Where a series has arrows.
pub fn marked<'a>(chart: &Chart, series: &'a Series) -> &'a [f64] {
    if series.kind == Kind::Dots || chart.why_infinite.is_some() { &series.infinite } else { &[] }
}

/// What the caption says about the arrows of a series.
pub fn sentence(chart: &Chart, series: &Series) -> Option<String> {
    let xs = Some(marked(chart, series)).filter(|xs| !xs.is_empty())?;
    let own = || {
        format!("“{}” is infinite at {}, as the arrows at the top show.", series.name, some_of(xs))
    };
    Some(chart.why_infinite.map_or_else(own, str::to_owned))
}
