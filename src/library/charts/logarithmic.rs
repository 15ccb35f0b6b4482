//! Logarithmic axes, which have no place for 0 or for negative values. A simulation gives 0 whenever it has not met a rare
//! event, so a chart leaves such values out, and its caption names them.

use super::{Chart, Gap, Kind, Point, Series, Ticks};
use crate::text::some_of;
use pillars_core::number::{grouped, label, short};

impl Chart {
    /// Makes the horizontal axis logarithmic. Points at 0 or less are left out, and the caption
    /// names them.
    pub fn log_x(mut self) -> Self {
        self.x.log = true;
        self.count();
        self.without_unplaced(0)
    }

    /// Makes the vertical axis logarithmic. Values of 0 or less are left out, and the caption names
    /// them. For an estimate of 0, it also gives the upper end of the confidence interval.
    pub fn log_y(mut self) -> Self {
        self.y.log = true;
        self.without_unplaced(0)
    }

    /// Turns the points that have no place on the axes into gaps, in the series from the index `first` on.
    pub(super) fn without_unplaced(mut self, first: usize) -> Self {
        let (log_x, log_y) = (self.x.log, self.y.log);
        for series in self.series.iter_mut().skip(first).filter(|_| log_x || log_y) {
            let (across, up) = match series.kind {
                // A bar without height keeps its place among the others.
                Kind::Histogram | Kind::Bars => continue,
                // The lower edge of the plot cuts these off.
                Kind::Band | Kind::Area(_) => (log_x, false),
                Kind::Line | Kind::Steps | Kind::Dots | Kind::Scatter => (log_x, log_y),
            };
            series.infinite.retain(|x| !across || *x > 0.0);
            series.leave_out(|point| across && point.x <= 0.0 || up && point.y <= 0.0);
        }
        self
    }
}

impl Series {
    fn leave_out(&mut self, is_out: impl Fn(&Point) -> bool) {
        let mut earlier = std::mem::take(&mut self.gaps).into_iter().peekable();
        let flags = std::mem::take(&mut self.unreliable);
        for (at, point) in std::mem::take(&mut self.points).into_iter().enumerate() {
            let next = self.points.len();
            let passed = std::iter::from_fn(|| earlier.next_if(|gap| gap.next <= at));
            self.gaps.extend(passed.map(|gap| Gap { next, ..gap }));
            if is_out(&point) {
                self.gaps.push(Gap { next, point });
            } else {
                self.points.push(point);
                self.unreliable.extend(flags.get(at));
            }
        }
        let next = self.points.len();
        self.gaps.extend(earlier.map(|gap| Gap { next, ..gap }));
    }
}

/// The sentence on the values that the axes cannot show, if there are any.
pub fn sentence(chart: &Chart) -> Option<String> {
    let clauses = Vec::from_iter(chart.series.iter().filter_map(|series| clause(chart, series)));
    (!clauses.is_empty())
        .then(|| format!("A logarithmic axis shows only values above 0: {}.", clauses.join("; ")))
}

fn clause(chart: &Chart, series: &Series) -> Option<String> {
    let name = &series.name;
    if let (Kind::Bars, Ticks::Names(names)) = (series.kind, &chart.x.ticks) {
        let flat = names.iter().zip(&series.points).filter(|(_, bar)| chart.y.log && bar.y <= 0.0);
        let flat = Vec::from_iter(flat.map(|(name, _)| name.as_str()));
        let places =
            if flat.len() > 5 { format!("{} names", grouped(flat.len())) } else { flat.join(", ") };
        return (!flat.is_empty()).then(|| format!("“{name}” has no bar for {places}"));
    }

    let out = Vec::from_iter(series.gaps.iter().map(|gap| gap.point).filter(|it| it.y.is_finite()));
    let is_left = |point: &Point| chart.x.log && point.x <= 0.0;
    let xs = Vec::from_iter(out.iter().map(|point| point.x));
    match series.kind {
        _ if out.is_empty() => None,
        // Every distribution begins at the share 0, which is not one of the reader's values.
        Kind::Steps => out.iter().any(is_left).then(|| {
            let share = series.points.first().map_or(1.0, |first| first.y);
            format!("“{name}” begins at {}, its share of values of 0 or less", label(share, 3))
        }),
        Kind::Scatter => Some(format!("“{name}” lacks {} of its dots", grouped(out.len()))),
        _ if out.iter().any(|point| is_left(point) || point.y < 0.0) => {
            Some(format!("“{name}” is left out at {}", some_of(&xs)))
        }
        _ => {
            let bound = out.iter().map(|point| point.bar).fold(0.0, f64::max);
            let bound = match bound > 0.0 {
                true => format!(", with an upper confidence limit of {}", short(bound, 2)),
                false => String::new(),
            };
            Some(format!("“{name}” is 0 at {}{bound}", some_of(&xs)))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::figure::{self, Picture as _};
    use super::*;
    use pillars_core::sim::Estimate;

    /// The caption of a chart, which must be the same whether `log` comes before or after `series`.
    fn caption(log: fn(Chart) -> Chart, series: impl Fn(Chart) -> Chart) -> String {
        let [first, last] = [series(log(Chart::new(""))), log(series(Chart::new("")))];
        assert_eq!((first.caption(), figure::svg(&first)), (last.caption(), figure::svg(&last)));
        crate::Panels::new("", [first, last.clone()]).bundle();
        last.caption().unwrap_or_default()
    }

    #[test]
    fn an_estimate_of_zero_is_named_with_its_bound() {
        let estimates = [(0.02, 1e-3), (0.0, 3e-4), (1e-4, 2e-4), (0.0, 3e-4)]
            .map(|(mean, half_width)| Estimate { mean, half_width, n: 5 });
        let said = caption(Chart::log_y, |chart| {
            let dots = chart.dots("lost", &[10.0, 30.0, 50.0, 70.0], &estimates);
            dots.unreliable(&[false, true, true, false]).join_dots()
        });
        assert!(
            said.contains("“lost” is 0 at 30, 70, with an upper confidence limit of"),
            "{said}"
        );
        assert!(said.contains("hollow: “lost” at 50."), "{said}");
    }

    #[test]
    fn a_line_has_a_gap_for_each_reason() {
        let line = |chart: Chart| {
            chart.line("a", &[1.0, 2.0, 3.0, 4.0, 5.0, 6.0], &[1.0, 0.0, 2.0, f64::NAN, 3.0, 4.0])
        };
        let said = caption(Chart::log_y, line);
        assert!(
            said.contains("“a” is 0 at 2.") && said.contains("no finite value at 4."),
            "{said}"
        );
        let chart = line(Chart::new("")).log_y();
        assert_eq!(Vec::from_iter(chart.series[0].stretches().map(<[_]>::len)), [1, 1, 2]);
    }

    #[test]
    fn a_distribution_begins_at_the_share_of_its_zeros() {
        let waits = |chart: Chart| chart.distribution("wait", &[0.0, 0.0, 0.0, 1.0, 20.0]);
        assert!(caption(Chart::log_x, waits).contains("“wait” begins at 0.6,"));
        assert!(caption(|chart| chart.log_y().log_x(), waits).contains("begins at 0.6,"));
        assert_eq!(caption(Chart::log_y, waits), "");
        let none = caption(Chart::log_x, |chart| chart.distribution("wait", &[0.0; 3]));
        assert!(none.contains("begins at 1,"), "{none}");
    }

    #[test]
    fn every_other_kind_of_series_survives_zeros() {
        let (xs, ys) = ([0.0, 1.0, 2.0], [3.0, 0.0, -1.0]);
        assert!(
            caption(Chart::log_y, |it| it.scatter("a", &xs, &ys)).contains("lacks 2 of its dots")
        );
        assert!(
            caption(Chart::log_y, |it| it.bars("a", &["x", "y", "z"], &ys))
                .contains("no bar for y, z.")
        );
        assert!(
            caption(Chart::log_y, |it| it.line("a", &xs, &[0.0; 3])).contains("is 0 at 0, 1, 2.")
        );
        assert!(
            caption(Chart::log_x, |it| it.band("a", &xs, &ys, &[4.0; 3]))
                .contains("left out at 0.")
        );
        assert_eq!(caption(Chart::log_y, |it| it.shaded("a", &xs, &[3.0, 0.0, 1.0])), "");
    }
}
