//! The latencies themselves, and charts of their distribution.

use super::OverTime;
use crate::chart::Chart;
use pillars_core::doubt::{Doubt, with_doubts};
use pillars_core::number::label;
use pillars_core::sim::pooled::{Observations as _, Weighted};
use pillars_core::traffic;

/// The share of failed requests that does not change the look of a distribution.
const NEGLIGIBLE: f64 = 0.001;

/// The factor by which the share falls from one point of a tail to the next.
const TAIL_STEP: f64 = 0.98;

/// A curve's name, and the latencies of its requests in order. Those that got no response are infinite.
type Curve = (String, Vec<f64>);

impl OverTime {
    /// The latency of each answered request, in milliseconds, run after run. A request's latency includes its retries.
    /// If requests got no response, the list has a warning, unless you select the others with [`OverTime::answered`].
    ///
    /// To compare designs in one chart, give the latencies of each to `Chart::distribution`.
    ///
    /// # Panics
    /// If no selected request was answered.
    #[track_caller]
    pub fn latencies(&self) -> Vec<f64> {
        self.shared_doubts().iter().for_each(Doubt::raise);
        self.latencies_of_responses("latencies", NEGLIGIBLE).concat()
    }

    /// Draws the cumulative distribution function (CDF) of the latency: for each time, the share of the requests that
    /// got a response within it. If some got none, the curve stays below 1. `by_call` and `by_node` give each group its
    /// own curve. [`OverTime::latency_tail`] shows the slowest responses better.
    ///
    /// # Panics
    /// If no selected request was answered.
    #[track_caller]
    pub fn latency_cdf(&self, title: &str) -> Chart {
        let (chart, curves) = self.latency_curves("latency_cdf", title);
        let chart = chart.y(&format!("share of the {} within this time", self.population()));
        curves.iter().fold(chart.y_limits(0.0, 1.0), |chart, (name, latencies)| {
            chart.distribution(name, latencies)
        })
    }

    /// Draws the tail of the latency, which is the complementary CDF: for each time, the share of the requests that
    /// took at least that long. The shares are on a logarithmic axis, so you can read the 99th percentile at 0.01
    /// and the 99.9th at 0.001. The curve never falls below the share of the requests that got no response, and its
    /// last few points rest on single responses.
    ///
    /// # Panics
    /// If no selected request was answered.
    #[track_caller]
    pub fn latency_tail(&self, title: &str) -> Chart {
        let (chart, curves) = self.latency_curves("latency_tail", title);
        let chart =
            chart.y(&format!("share of the {} at least this slow", self.population())).log_y();
        curves.into_iter().enumerate().fold(chart, |chart, (colour, (name, latencies))| {
            let (times, shares) = tail(&latencies);
            chart.line(&name, &times, &shares).looking((colour, 0))
        })
    }

    /// An empty chart with the doubts of the latencies, and the curve of each group that has requests.
    #[track_caller]
    fn latency_curves(&self, place: &str, title: &str) -> (Chart, Vec<Curve>) {
        self.check_answers(place);
        let ((), mut doubts) = with_doubts(|| self.check_responses());
        doubts.extend(self.shared_doubts());
        doubts.iter().for_each(Doubt::raise);

        let curves = self.groups().iter().filter_map(Self::curve).collect();
        (Chart::new(title).x(&self.timed("latency")).doubted(doubts), curves)
    }

    fn curve(&self) -> Option<Curve> {
        // There are as many values as entries, at evenly spaced ranks, which keeps the weights of unsent requests.
        let all = traffic::latencies(&self.demand().concat());
        let (by_rank, step) = (Weighted::pooled(&[&all]), all.count() / all.0.len() as f64);
        let latencies: Vec<f64> =
            (0..all.0.len()).map(|at| by_rank((at as f64 + 0.5) * step)).collect();

        let call = self.call.as_deref().unwrap_or("all calls");
        let mut name = match self.selected().next().filter(|_| self.is_by_node) {
            Some(node) => format!("{call} at node {node}"),
            None => call.to_owned(),
        };
        let failed = all.above(f64::MAX) / all.count();
        if failed > 0.0 {
            name += &format!(" ({} % without a response)", label(100.0 * failed, 2));
        }
        (!latencies.is_empty()).then_some((name, latencies))
    }

    fn population(&self) -> &'static str {
        if self.is_answered_only { "responses" } else { "requests" }
    }
}

/// Some of the finite values, each with the share of all values from it on. The points are evenly spaced on a logarithmic axis.
fn tail(sorted: &[f64]) -> (Vec<f64>, Vec<f64>) {
    let (count, finite) = (sorted.len(), sorted.partition_point(|it| it.is_finite()));
    let fewer = |left: &usize| Some((*left as f64 * TAIL_STEP) as usize).filter(|left| *left > 0);
    let point =
        |left: usize| (sorted[finite - left], (left + count - finite) as f64 / count as f64);
    std::iter::successors(Some(finite).filter(|it| *it > 0), fewer).map(point).unzip()
}
