//! Values that are in doubt: which they are, why, and which of them must not stretch the axis.

use super::{Chart, Kind, Series};
use pillars_core::doubt::{Cause, Doubt};

/// An unreliable dot is an outlier if its distance from the reliable values is more than this many times their range.
const FAR: f64 = 3.0;

impl Chart {
    /// Marks values of the last series as unreliable, with one flag for each value. Such a dot or
    /// bar is hollow, a line gets a hollow dot there, and the legend explains the mark. The chart
    /// of a `sweep` does this itself wherever a simulation has raised a warning.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let waits = Chart::new("Waiting").bars("mean wait", &["quiet", "overloaded"], &[2.0, 9.0]);
    /// display(waits.unreliable(&[false, true]));
    /// ```
    ///
    /// An `Estimate` does not bring its warnings to a chart. If you pass estimates to `dots` yourself, collect the
    /// warnings with `with_doubts`, and flag the values with this method.
    ///
    /// An overloaded queue may wait a hundred times as long as the others, which would flatten their
    /// dots. A linear axis therefore leaves out an unreliable dot that is farther from the reliable
    /// values than three times their range. The dot is drawn at the edge of the plot, with an arrow and
    /// its value. To draw it to scale, use `log_y` or `y_limits`.
    ///
    /// # Panics
    /// If the last series does not consist of dots, bars or a line, or has another number of values.
    #[must_use]
    #[track_caller]
    pub fn unreliable(mut self, flags: &[bool]) -> Self {
        let can_be_marked =
            |it: &&mut Series| matches!(it.kind, Kind::Dots | Kind::Bars | Kind::Line);
        let Some(series) = self.series.last_mut().filter(can_be_marked) else {
            panic!(
                "Chart::unreliable: there is nothing to mark; call it right after `dots`, `bars` or `line`"
            );
        };
        let count = series.points.len() + series.gaps.len();
        assert!(
            flags.len() == count,
            "Chart::unreliable: `{}` has {count} values, but the number of flags is {}; give one flag for each value",
            series.name,
            flags.len()
        );

        // A gap has a flag, but no point.
        let mut flags = Vec::from_iter(flags.iter().copied().map(Some));
        for (earlier_gaps, gap) in series.gaps.iter().enumerate() {
            flags[gap.next + earlier_gaps] = None;
        }
        series.unreliable = flags.into_iter().flatten().collect();
        self
    }
}

impl Series {
    /// Whether the point with this index is unreliable.
    pub(super) fn is_unreliable(&self, point: usize) -> bool {
        self.unreliable.get(point) == Some(&true)
    }
}

/// The heights between which an unreliable dot still counts for the vertical axis, if that is limited. An overloaded
/// queue can wait a hundred times as long as the others, and an axis that included it would flatten their dots.
pub fn reach(chart: &Chart) -> Option<(f64, f64)> {
    if chart.y.log || !chart.series.iter().any(|series| series.unreliable.contains(&true)) {
        return None;
    }

    let (mut low, mut high, mut dots) = (f64::INFINITY, f64::NEG_INFINITY, 0);
    for series in &chart.series {
        for (_, point) in series.points.iter().enumerate().filter(|it| !series.is_unreliable(it.0))
        {
            (low, high) = (low.min(point.y - point.bar), high.max(point.y + point.bar));
            dots += usize::from(series.kind == Kind::Dots);
        }
    }

    // A single dot or a level row of dots has no shape that could be flattened.
    let margin = FAR * (high - low);
    (dots > 1 && margin > 0.0).then_some((low - margin, high + margin))
}

/// The word "unreliable" with the causes of these warnings, short enough for a legend.
pub fn with_causes<'a>(doubts: impl Iterator<Item = &'a Doubt>) -> String {
    let mut causes = vec![];
    for cause in doubts.filter_map(|doubt| in_brief(doubt.cause)) {
        if !causes.contains(&cause) {
            causes.push(cause);
        }
    }
    if causes.is_empty() {
        "unreliable".to_owned()
    } else {
        format!("unreliable: {}", causes.join(", "))
    }
}

fn in_brief(cause: Cause) -> Option<&'static str> {
    Some(match cause {
        Cause::NoSteadyState => "no steady state",
        Cause::ShortRuns => "runs too short",
        Cause::FewObservations => "too few observations",
        Cause::HeavyTail => "heavy tail",
        Cause::PartOfCycle => "only part of a cycle",
        Cause::TimedOut => "failed requests left out",
        Cause::NeverSent => "some requests never sent",
        Cause::NothingAnswered => "no request answered",
        Cause::Imprecise => "precision not reached",
        Cause::UnusedSetting => "a setting had no effect",
        Cause::RunsDisagree => "the runs end differently",
        Cause::StillChanging => "nodes still changing",
        _ => return None,
    })
}
