//! Histograms. A chart keeps their values, so that the order of its settings does not matter: each setting that bears
//! on the ranges counts the values again.

use super::{Bins, Chart, Kind, Point, Sample, bins};
use pillars_core::number::grouped;

impl Chart {
    /// Adds a histogram: how many of the values lie in each of several ranges of equal width. A
    /// range includes its lower edge. All histograms of a chart have the same ranges, which divide
    /// the space between the `x_limits` if there are any. `bin_width` and `bin_edges` set others.
    ///
    /// With `log_x`, the ranges have equal width on that axis, and values that are not positive are
    /// left out.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let waits = [0.5, 0.6, 0.7, 2.5];
    /// display(Chart::new("Waits").x("wait (s)").histogram("waits", &waits));
    /// ```
    ///
    /// By default, the ranges have round edges and cover all values. With `x_limits`, the caption
    /// counts the values outside. A value that misses a lower edge only by a rounding error belongs to
    /// that range, and the last range includes its upper edge if no value is larger.
    ///
    /// # Panics
    /// If a value is not finite.
    #[track_caller]
    pub fn histogram(mut self, name: &str, values: &[f64]) -> Self {
        assert!(
            values.iter().all(|value| value.is_finite()),
            "Chart::histogram: `{name}` has a value that is not a finite number; leave it out"
        );
        if self.y.label.is_empty() {
            "how many".clone_into(&mut self.y.label);
        }
        let mut sorted = values.to_vec();
        sorted.sort_by(f64::total_cmp);
        let mut chart = self.with(Kind::Histogram, name, vec![]);
        if let Some(series) = chart.series.last_mut() {
            let (name, sorted) = (name.to_owned(), sorted.into());
            series.sample = Some(Sample { name, sorted, edges: vec![], outside: 0 });
        }
        chart.count();
        chart
    }

    /// Sets the width of the ranges of the chart's histograms. Their edges are its multiples.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let chart = Chart::new("Waits").histogram("waits", &[0.5, 0.6, 0.7, 2.5]).bin_width(0.25);
    /// assert!(chart.bundle().text("text/plain").unwrap().contains("has 3, from 0.5 to 0.75"));
    /// ```
    ///
    /// # Panics
    /// If the width is not a positive number. Showing the chart panics if it has more than 1,000
    /// ranges, or a logarithmic horizontal axis.
    #[track_caller]
    pub fn bin_width(mut self, width: f64) -> Self {
        assert!(
            width > 0.0 && width.is_finite(),
            "Chart::bin_width: the width must be a finite number above 0, but it is {width}"
        );
        self.bins = Bins::Width(bins::rounded(width, 15));
        self.count();
        self
    }

    /// Sets the edges of the ranges of the chart's histograms. The height of a bar is the number of
    /// its values, however wide it is. The caption tells how many values lie outside all ranges.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let waits = [0.5, 0.6, 7.0, 25.0];
    /// display(Chart::new("Waits").log_x().histogram("waits", &waits).bin_edges(&[0.1, 1.0, 10.0, 100.0]));
    /// ```
    ///
    /// # Panics
    /// Unless there are 2 to 1,001 finite edges in ascending order.
    #[track_caller]
    pub fn bin_edges(mut self, edges: &[f64]) -> Self {
        assert!(
            (2..=bins::MOST + 1).contains(&edges.len()),
            "Chart::bin_edges: there must be 2 to {} edges, but there are {}",
            grouped(bins::MOST + 1),
            grouped(edges.len())
        );
        if let Some(edge) = edges.iter().find(|edge| !edge.is_finite()) {
            panic!(
                "Chart::bin_edges: every edge must be a finite number, but one is {edge}; leave it out"
            );
        }
        let edges: Vec<f64> = edges.iter().map(|edge| bins::rounded(*edge, 15)).collect();
        if let Some([first, second]) = edges.windows(2).find(|pair| pair[0] >= pair[1]) {
            panic!(
                "Chart::bin_edges: {first} is not below the next edge, {second}; give the edges in ascending order"
            );
        }
        self.bins = Bins::Edges(edges);
        self.count();
        self
    }

    /// The sorted values of each histogram, without those that the axis cannot show.
    pub(super) fn samples(&self) -> Vec<&[f64]> {
        let samples = self.series.iter().filter_map(|series| series.sample.as_ref());
        samples.map(|sample| sample.shown(self.x.log)).collect()
    }

    /// The edges of the ranges of all histograms.
    ///
    /// # Errors
    /// If the ranges that the reader has asked for cannot be drawn.
    pub(super) fn edges(&self) -> Result<Vec<f64>, String> {
        match self.samples()[..] {
            [] => Ok(vec![]),
            ref samples => bins::edges(&self.bins, &self.x, samples),
        }
    }

    /// Makes the bars of the histograms from their values. Ranges that cannot be drawn are refused only when the chart
    /// is shown, because a later setting may mend them.
    pub(super) fn count(&mut self) {
        let edges = self.edges().unwrap_or_default();
        for series in &mut self.series {
            let Some(sample) = &mut series.sample else { continue };
            let shown = sample.shown(self.x.log);
            let counts = bins::counts(shown, &edges);
            series.name = match sample.sorted.len() - shown.len() {
                0 => sample.name.clone(),
                missing => format!("{} (without {} of 0 or less)", sample.name, grouped(missing)),
            };
            let bar = |(range, count): (&[f64], &usize)| Point {
                x: range[0],
                y: *count as f64,
                bar: range[1] - range[0],
            };
            series.points = edges.windows(2).zip(&counts).map(bar).collect();
            sample.outside = shown.len() - counts.iter().sum::<usize>();
            sample.edges.clone_from(&edges);
        }
    }
}

impl Sample {
    /// The values that an axis can show. A logarithmic one has no zeros, which logs often contain for durations too
    /// short to measure.
    fn shown(&self, is_logarithmic: bool) -> &[f64] {
        &self.sorted[self.sorted.partition_point(|value| is_logarithmic && *value <= 0.0)..]
    }
}
