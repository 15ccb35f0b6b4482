//! An axis: its range, its ticks, and where a value lies on it.

use super::{Axis, Chart, Kind, Point, Ticks, times, unreliable};
use pillars_core::number::{apart, short};
use plotters::coord::ranged1d::{KeyPointHint, NoDefaultFormatting, Ranged, ValueFormatter};
use std::ops::Range;

/// Two values whose relative difference is below this tolerance count as equal.
pub const ROUNDING: f64 = 1e-13;

/// How far beyond the ends of an axis a value is drawn, in lengths of the axis. The limit keeps pixel coordinates
/// within 32 bits.
const BEYOND: f64 = 1e4;

/// The share of a vertical axis that is left free for the values of bars.
const FOR_VALUES: f64 = 0.06;

/// The room for the dots that lie off the scale, as a share of the range of the other values.
const FOR_OUTLIERS: f64 = 0.25;

/// The smallest and the largest of some values.
pub type Span = (f64, f64);

/// A linear or logarithmic scale with ticks at round numbers.
#[derive(Clone, Debug)]
pub struct Scale {
    low: f64,
    high: f64,
    log: bool,
    ticks: Vec<f64>,
    /// The texts at the ticks, unless they are numbers.
    texts: Vec<String>,
    /// Whether values can lie beyond the ends.
    is_limited: bool,
}

impl Scale {
    pub fn of_x(chart: &Chart) -> Self {
        if let Ticks::Names(names) = &chart.x.ticks {
            return Self::of_names(names);
        }
        let scale = Self::over(span_across(chart), &chart.x, false);
        match chart.x.larger_unit() {
            _ if matches!(chart.x.ticks, Ticks::Times) => scale.with_times(),
            Some((unit, _)) => scale.in_units_of(unit),
            None => scale,
        }
    }

    pub fn of_y(chart: &Chart) -> Self {
        let widened =
            |(low, high): Span| match (chart.shows_values || chart.has_headroom, chart.y.log) {
                (false, _) => (low, high),
                (true, true) => {
                    (low, (high * (high / low).powf(FOR_VALUES).max(1.1)).min(f64::MAX))
                }
                (true, false) => {
                    let room = FOR_VALUES * (high - low);
                    (if low < 0.0 { low - room } else { low }, high + room)
                }
            };
        Self::over(span_up(chart).map(widened), &chart.y, true)
    }

    /// The same axis with as many of its ticks as have room on `length` pixels. `room` gives the pixels that a label
    /// needs.
    pub fn spaced(&self, length: i32, room: &dyn Fn(&str) -> i32) -> Self {
        let labels = self.labels();
        let place = |at: usize| self.fraction(self.ticks[at]) * f64::from(length);
        let fits = |kept: &Vec<usize>| {
            let needed =
                |pair: &[usize]| f64::from(room(&labels[pair[0]]) + room(&labels[pair[1]])) / 2.0;
            kept.windows(2).all(|pair| place(pair[1]) - place(pair[0]) >= needed(pair))
        };
        // The roundest tick stays: 0, or else one with the shortest label.
        let roundness = |at: &usize| (self.ticks[*at] != 0.0, labels[*at].len());
        let roundest = (0..labels.len()).min_by_key(roundness).unwrap_or(0);
        let every = |nth: usize| (roundest % nth..labels.len()).step_by(nth).collect();
        let kept = (1..=labels.len()).map(every).find(fits).unwrap_or_default();
        let (ticks, texts) =
            kept.into_iter().map(|at| (self.ticks[at], labels[at].clone())).unzip();
        Self { ticks, texts, ..*self }
    }

    /// The same axis with these names at whole numbers.
    pub fn named(&self, names: Vec<(usize, String)>) -> Self {
        let (ticks, texts) = names.into_iter().map(|(at, name)| (at as f64, name)).unzip();
        Self { ticks, texts, ..*self }
    }

    /// The last tick and its label.
    pub fn last_tick(&self) -> Option<(f64, String)> {
        self.ticks.last().map(|tick| (*tick, self.label(*tick)))
    }

    /// The texts at the ticks, in order.
    pub fn labels(&self) -> Vec<String> {
        self.ticks.iter().map(|&tick| self.label(tick)).collect()
    }

    fn over(span: Option<Span>, axis: &Axis, from_zero: bool) -> Self {
        let (low, high) = span.unwrap_or(if axis.log { (1.0, 10.0) } else { (0.0, 1.0) });
        let scale = if axis.log {
            Self::logarithmic(low, high)
        } else {
            Self::linear(low, high, from_zero)
        };
        let Some((low, high)) = axis.limits else { return scale };
        let within = match axis.log {
            true => Self::logarithmic(low, high).ticks,
            false => round_ticks(low, high, 8.0),
        };
        let is_within = |tick: &f64| (low..=high).contains(tick);
        let mut ticks: Vec<f64> = within.into_iter().filter(is_within).collect();
        if ticks.len() < 2 {
            ticks = round_ticks(low, high, 8.0);
        }
        Self { low, high, ticks, is_limited: true, ..scale }
    }

    /// An axis for names. It has no ticks until the plot knows how much room the names have.
    fn of_names(names: &[String]) -> Self {
        let (low, high) = (-0.6, names.len() as f64 - 0.4);
        Self { low, high, log: false, ticks: vec![], texts: vec![], is_limited: false }
    }

    /// The same axis with ticks at whole minutes, hours, days or months.
    fn with_times(self) -> Self {
        let (ticks, texts) = times::ticks(self.low, self.high);
        Self { ticks, texts, ..self }
    }

    /// The same axis with ticks at round multiples of a larger unit.
    fn in_units_of(self, unit: f64) -> Self {
        let counted = Self { ticks: round_ticks(self.low / unit, self.high / unit, 8.0), ..self };
        let ticks = counted.ticks.iter().map(|tick| tick * unit).collect();
        Self { ticks, texts: counted.labels(), ..counted }
    }

    fn linear(low: f64, high: f64, from_zero: bool) -> Self {
        let zero = from_zero && low >= 0.0 && low < 0.7 * high;
        // Treat values that differ only by rounding errors as constant.
        let width = if high - low > ROUNDING * low.abs().max(high.abs()) {
            high - low
        } else if low == 0.0 {
            1.0
        } else {
            low.abs()
        };
        let low = if zero { 0.0 } else { low - 0.05 * width };
        let high = high + 0.05 * width;
        let with_steps = |most| Self {
            low,
            high,
            log: false,
            ticks: round_ticks(low, high, most),
            texts: vec![],
            is_limited: false,
        };
        let usual = with_steps(8.0);
        // Long labels need more room, so use fewer ticks.
        match usual.labels().iter().any(|label| label.len() > 8) {
            true => with_steps(5.0),
            false => usual,
        }
    }

    fn logarithmic(low: f64, high: f64) -> Self {
        // Keep `high / low` finite. Smaller values are drawn at the lower end of the axis.
        let low = low.max(high / 1e280);
        let margin = (high / low).powf(0.05).max(1.1);
        let (low, high) = ((low / margin).max(f64::MIN_POSITIVE), (high * margin).min(f64::MAX));
        let decades = low.log10().floor() as i32..=high.log10().ceil() as i32;
        let span = (high / low).log10();
        let within: &[f64] = match span {
            ..2.5 => &[1.0, 2.0, 5.0],
            ..4.0 => &[1.0, 3.0],
            _ => &[1.0],
        };
        let every = (span / 8.0).ceil().max(1.0) as i32;
        let ticks: Vec<f64> = decades
            .filter(|decade| decade % every == 0)
            .flat_map(|decade| within.iter().map(move |mantissa| mantissa * power_of_ten(decade)))
            .filter(|tick| (low..=high).contains(tick))
            .collect();
        // A range of less than a decade may contain fewer than two of these ticks, too few to show the scale. Use
        // evenly spaced ticks then.
        let ticks = if ticks.len() < 2 { round_ticks(low, high, 8.0) } else { ticks };
        Self { low, high, log: true, ticks, texts: vec![], is_limited: false }
    }

    fn label(&self, tick: f64) -> String {
        if let Some(at) = self.ticks.iter().position(|own| *own == tick)
            && let Some(text) = self.texts.get(at)
        {
            return text.clone();
        }
        if !self.log {
            let step = self.ticks.get(1).map_or(tick, |second| second - self.ticks[0]);
            return apart(tick, step, 6);
        }
        let is_plain = |tick: &f64| (-3.5..5.0).contains(&tick.log10());
        // Use one notation for the whole axis: 1, 10, 100 or 1, 10, 10², but never 10000 next to 10⁵.
        if self.ticks.iter().all(is_plain) || (1.0..100.0).contains(&tick) {
            return short(tick, 6);
        }
        let exponent = tick.log10();
        let power = exponent.floor() as i32;
        let ten = format!("10{}", superscript(power));
        match short(tick / power_of_ten(power), 6).as_str() {
            "1" => ten,
            mantissa => format!("{mantissa}·{ten}"),
        }
    }

    /// The position of a value on the axis, from 0 to 1.
    pub fn fraction(&self, value: f64) -> f64 {
        let fraction = if self.log {
            (value / self.low).ln() / (self.high / self.low).ln()
        } else {
            (value - self.low) / (self.high - self.low)
        };
        // NaN, the logarithm of a negative value, is drawn at the lower end of the axis.
        match (fraction.is_nan(), self.is_limited) {
            (true, _) => 0.0,
            (false, true) => fraction.clamp(-BEYOND, BEYOND),
            (false, false) => fraction.clamp(0.0, 1.0),
        }
    }
}

impl Ranged for Scale {
    type FormatOption = NoDefaultFormatting;
    type ValueType = f64;

    fn map(&self, value: &f64, limit: (i32, i32)) -> i32 {
        let length = f64::from(limit.1 - limit.0);
        limit.0 + (self.fraction(*value) * length).round() as i32
    }

    fn key_points<Hint: KeyPointHint>(&self, _: Hint) -> Vec<f64> {
        self.ticks.clone()
    }

    fn range(&self) -> Range<f64> {
        self.low..self.high
    }
}

impl ValueFormatter<f64> for Scale {
    fn format_ext(&self, value: &f64) -> String {
        self.label(*value)
    }
}

/// The values that the horizontal axis must cover.
pub fn span_across(chart: &Chart) -> Option<Span> {
    let points = chart.series.iter().flat_map(|series| &series.points).map(|point| point.x);
    let samples = chart.series.iter().filter_map(|series| series.sample.as_ref());
    let arrows =
        chart.series.iter().flat_map(|series| super::infinite::marked(chart, series)).copied();
    span(
        points.chain(arrows).chain(samples.filter_map(|sample| sample.edges.last().copied())),
        &chart.x,
    )
}

/// The values that the vertical axis must cover. Unreliable dots that lie far from all other values do not count.
pub fn span_up(chart: &Chart) -> Option<Span> {
    let (least, most) = unreliable::reach(chart).unwrap_or((f64::NEG_INFINITY, f64::INFINITY));
    let (mut ends, mut is_below, mut is_above) = (vec![], false, false);
    for series in &chart.series {
        for (at, &Point { y, bar, .. }) in series.points.iter().enumerate() {
            match series.kind {
                Kind::Histogram | Kind::Bars => ends.extend([0.0, y]),
                Kind::Dots if series.is_unreliable(at) && y < least => is_below = true,
                Kind::Dots if series.is_unreliable(at) && y > most => is_above = true,
                _ => ends.extend([y - bar, y, y + bar]),
            }
        }
    }

    // The outliers are drawn at the edge of the plot, where they must not hide other dots.
    if is_below || is_above {
        let (low, high) = span(ends.iter().copied(), &Axis::default())?;
        let room = FOR_OUTLIERS * (high - low);
        ends.extend(
            is_below.then_some(low - room).into_iter().chain(is_above.then_some(high + room)),
        );
    }

    // A logarithmic axis shows neither the foot of a bar nor the end of an error bar that reaches below zero.
    ends.extend((chart.y.from_zero && chart.has_points()).then_some(0.0));
    span(ends.into_iter().filter(|y| !chart.y.log || *y > 0.0), &chart.y)
}

/// The unreliable dots that the vertical axis leaves out, each as the index of its series and of its point.
pub fn off_scale(chart: &Chart) -> Vec<(usize, usize)> {
    if chart.y.limits.is_some() || unreliable::reach(chart).is_none() {
        return vec![];
    }
    let Scale { low, high, .. } = Scale::of_y(chart);
    let mut found = vec![];
    for (of, series) in chart.series.iter().enumerate() {
        let is_off =
            |at: &usize| series.is_unreliable(*at) && !(low..=high).contains(&series.points[*at].y);
        found.extend((0..series.points.len()).filter(is_off).map(|at| (of, at)));
    }
    found
}

fn span(values: impl Iterator<Item = f64>, axis: &Axis) -> Option<Span> {
    let spans = values.map(|value| (value, value)).chain(axis.covers);
    spans.reduce(|a, b| (a.0.min(b.0), a.1.max(b.1)))
}

/// Round numbers from `low` to `high`, in about `most` equal steps or fewer.
fn round_ticks(low: f64, high: f64, most: f64) -> Vec<f64> {
    let step = round_step((high - low) / most);
    let (first, last) = ((low / step).ceil() as i64, (high / step).floor() as i64);
    // Dividing two integers gives the `f64` nearest to the intended decimal: 3 / 10 is 0.3, but 3 × 0.1 is not.
    let at = |i: i64| if step < 1.0 { i as f64 / (1.0 / step).round() } else { i as f64 * step };
    (first..=last).map(at).collect()
}

/// The smallest number of the form 1, 2 or 5 times a power of ten that is at least `step`.
pub fn round_step(step: f64) -> f64 {
    let power = power_of_ten(step.log10().floor() as i32);
    let factor = [1.0, 2.0, 5.0].into_iter().find(|factor| factor * power >= step * 0.999);
    factor.unwrap_or(10.0) * power
}

fn power_of_ten(exponent: i32) -> f64 {
    // Parsing gives the `f64` nearest to the power of ten, which `powi` does not guarantee.
    format!("1e{exponent}").parse().unwrap_or(1.0)
}

fn superscript(number: i32) -> String {
    let raised = |char| match char {
        '-' => '⁻',
        '1' => '¹',
        '2' => '²',
        '3' => '³',
        digit => char::from_digit(digit as u32 - '0' as u32, 10)
            .and_then(|digit| char::from_u32(0x2070 + digit as u32 - '0' as u32))
            .unwrap_or(digit),
    };
    number.to_string().chars().map(raised).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ticks_are_round_and_within() {
        let scale = Scale::linear(0.5, 0.95, false);
        assert_eq!(scale.labels(), ["0.5", "0.6", "0.7", "0.8", "0.9"]);
        assert_eq!(Scale::linear(0.2, 19.0, true).labels(), ["0", "5", "10", "15"]);
        assert_eq!(Scale::linear(10.0, 18.3, true).labels(), ["0", "5", "10", "15"]);
        // The axis starts at zero, unless that would make the differences hard to see.
        assert_eq!(Scale::linear(12.0, 18.3, true).labels(), ["0", "5", "10", "15"]);
        assert_eq!(Scale::linear(13.5, 18.3, true).labels(), ["14", "15", "16", "17", "18"]);
        let chart = Chart::new("").line("", &[0.0, 1.0], &[13.5, 18.3]).from_zero();
        assert_eq!(Scale::of_y(&chart).labels(), ["0", "5", "10", "15"]);
        for (one, label) in [(2.0, "2"), (1e-6, "1e-6"), (-0.25, "-0.25")] {
            let scale = Scale::linear(one, one, true);
            assert!(scale.labels().contains(&label.to_owned()), "{scale:?}");
            assert!((scale.fraction(one * 0.99) - scale.fraction(one)).abs() > 0.05, "{scale:?}");
        }
        // An hour of Unix time.
        let late = Scale::linear(1.7e9, 1.7e9 + 3600.0, false).labels();
        assert_eq!(late, ["1.7e9", "1.700001e9", "1.700002e9", "1.700003e9"]);
    }

    #[test]
    fn logarithmic_ticks_are_decades_or_finer() {
        assert_eq!(Scale::logarithmic(1.0, 40.0).labels(), ["1", "2", "5", "10", "20"]);
        assert_eq!(
            Scale::logarithmic(1e-6, 1e3).labels().first().map(String::as_str),
            Some("10⁻⁶")
        );
        let threes = Scale::logarithmic(1.0, 300.0).labels();
        assert_eq!(threes, ["1", "3", "10", "30", "100", "300"]);
        let large = Scale::logarithmic(4e3, 2e6).labels();
        assert_eq!(large, ["3·10³", "10⁴", "3·10⁴", "10⁵", "3·10⁵", "10⁶"]);
        let small = Scale::logarithmic(1e-5, 1.0).labels();
        assert_eq!(small, ["10⁻⁵", "10⁻⁴", "10⁻³", "10⁻²", "10⁻¹", "1"]);
        assert_eq!(Scale::logarithmic(1e-5, 3e-5).labels(), ["10⁻⁵", "2·10⁻⁵"]);
        assert_eq!(Scale::logarithmic(5.6, 9.0).labels(), ["6", "7", "8", "9"]);
        // A very wide range skips powers of ten, so that the labels have room.
        assert_eq!(Scale::logarithmic(1e-40, 1.0).labels().len(), 8);
        assert_eq!(Scale::logarithmic(1e-300, 1e300).labels().len(), 8);
        let scale = Scale::logarithmic(1.0, 100.0);
        assert!((scale.fraction(10.0) - 0.5).abs() < 1e-12);
        assert_eq!((scale.fraction(0.0), scale.fraction(-1.0)), (0.0, 0.0));
    }

    #[test]
    fn superscripts() {
        assert_eq!([-10, 2, 45].map(superscript), ["⁻¹⁰", "²", "⁴⁵"]);
    }
}
