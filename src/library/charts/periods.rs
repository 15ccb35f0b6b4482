//! Shaded stretches of a chart's horizontal axis, such as the time of a fault.

use super::figure::{Canvas, Failure};
use super::label::Label;
use super::pen::{INK, Lettering, TEXT, style, width};
use super::placing::{Area, Places};
use super::{Chart, checks};
use crate::text::printable;
use pillars_core::number::short;
use plotters::coord::Shift;
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};
use std::ops::Range;

const LETTERS: f64 = 0.85 * TEXT;
/// The distance between two rows of labels.
const ROW: i32 = 30;
/// A shading of fewer pixels is too faint to be seen, so a line marks the period.
const FAINT: i32 = 6;

#[derive(Clone, Debug)]
pub(super) struct Period {
    ends: (f64, f64),
    label: String,
}

impl Chart {
    /// Shades a stretch of the horizontal axis, such as the time of a partition. The label stands at
    /// its top, or beside it with an arrow if the stretch is narrow. The axis does not grow to include the stretch.
    ///
    /// ```
    /// # use pillars::prelude::*;
    /// let chart = Chart::new("Answers").line("answered", &[0.0, 5.0, 9.0], &[100.0, 0.0, 100.0]);
    /// display(chart.period(3.0..7.0, "partition"));
    /// ```
    ///
    /// # Panics
    /// Unless the start is below the end, and both are finite.
    #[track_caller]
    pub fn period(mut self, during: Range<f64>, label: &str) -> Self {
        let ends = checks::limits("Chart::period", during.start, during.end);
        self.periods.push(Period { ends, label: printable(label).into_owned() });
        self
    }
}

impl Period {
    pub(super) fn words(&self) -> String {
        let (from, to) = (short(self.ends.0, 4), short(self.ends.1, 4));
        format!(" Shaded from {from} to {to}: {}.", self.label)
    }

    fn edges(&self, plot: &Area, across: impl Fn(f64) -> i32) -> [i32; 2] {
        [self.ends.0, self.ends.1].map(|end| across(end).clamp(plot.left, plot.right))
    }

    /// Shades the part that lies in the plot. `across` gives the pixel of a value.
    pub(super) fn draw<DB: Canvas>(
        &self,
        area: &DrawingArea<DB, Shift>,
        plot: &Area,
        across: impl Fn(f64) -> i32,
    ) -> Result<(), Failure<DB>> {
        let [left, right] = self.edges(plot, across);
        if left == right {
            return Ok(());
        }
        area.draw(&Rectangle::new(
            [(left, plot.top), (right, plot.bottom)],
            INK.mix(0.1).filled(),
        ))?;
        if width(&self.label, LETTERS) <= right - left {
            let look = style(LETTERS).pos(Pos::new(HPos::Center, VPos::Top));
            area.write(&self.label, &look, ((left + right) / 2, plot.top + 6))?;
        }
        Ok(())
    }
}

/// Labels the periods that are narrower than their labels. `shown` is the range of the axis, and `across` gives the
/// pixel of a value.
pub(super) fn label_narrow<DB: Canvas>(
    area: &DrawingArea<DB, Shift>,
    plot: &Area,
    (periods, shown): (&[Period], &Range<f64>),
    across: impl Fn(f64) -> i32,
) -> Result<(), Failure<DB>> {
    let mut places = Places { bounds: *plot, labels: vec![], dots: vec![], lines: vec![] };
    let (mut written, mut narrow) = (vec![], vec![]);
    for period in periods.iter().filter(|it| it.ends.0 < shown.end && shown.start < it.ends.1) {
        let ([left, right], wide) = (period.edges(plot, &across), width(&period.label, LETTERS));
        if right - left < FAINT {
            let middle = (left + right) / 2;
            let ends = [(middle, plot.top), (middle, plot.bottom)];
            area.draw(&PathElement::new(ends, INK.mix(0.5).stroke_width(3)))?;
        }
        if wide <= right - left {
            places
                .labels
                .push(Area::around(((left + right) / 2, plot.top + ROW / 2), (wide, ROW - 2)));
            written.push(&period.label);
        } else {
            narrow.push((&period.label, left, right));
        }
    }

    let is_crowded = narrow.len() > 6;
    for (text, left, right) in narrow {
        // Lower rows may hide some of the data, so a fault that often repeats uses them only for its first label.
        let rows = if is_crowded && written.contains(&text) { 1 } else { 4 };
        let room = (left - plot.left).max(plot.right - right) - width("← ", LETTERS) - 12;
        let name = Label::wrapped(text, LETTERS, room, 1).lines.concat();
        let wide = width(&format!("← {name}"), LETTERS) + 4;
        let place = |left, row| {
            let top = plot.top + row * ROW + 2;
            Area { left, top, right: left + wide, bottom: top + ROW - 2 }
        };
        let candidates =
            (0..rows).flat_map(|row| [place(right + 3, row), place(left - 3 - wide, row)]);
        let Some(free) = places.take(&Vec::from_iter(candidates), None) else { continue };

        if free.top > plot.top + ROW {
            let corners = [(free.left, free.top), (free.right, free.bottom)];
            area.draw(&Rectangle::new(corners, WHITE.mix(0.85).filled()))?;
        }
        let (label, side, x) = match free.left > right {
            true => (format!("← {name}"), HPos::Left, free.left),
            false => (format!("{name} →"), HPos::Right, free.right),
        };
        area.write(&label, &style(LETTERS).pos(Pos::new(side, VPos::Top)), (x, free.top + 4))?;
        written.push(text);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::super::figure::encoded_svg;
    use crate::*;
    use base64::{Engine, engine::general_purpose::STANDARD};
    use std::ops::Range;

    /// The description, and whether the picture has the label.
    fn drawn(during: Range<f64>) -> (String, bool) {
        let chart = Chart::new("").line("a", &[0.0, 10.0], &[0.0, 1.0]);
        let bundle = chart.period(during, "partition").bundle();
        let svg = STANDARD.decode(encoded_svg(bundle.text("text/html").unwrap()).unwrap()).unwrap();
        let has_label = String::from_utf8(svg).unwrap().contains("partition");
        (bundle.text("text/plain").unwrap().to_owned(), has_label)
    }

    #[test]
    fn a_period_is_described_and_labelled_if_the_axis_reaches_it() {
        let (words, has_label) = drawn(2.0..6.5);
        assert!(words.contains("Shaded from 2 to 6.5: partition.") && has_label, "{words}");
        assert_eq!(
            [2.0..2.1, 20.0..30.0, -1e300..1e300].map(|it| drawn(it).1),
            [true, false, true]
        );
    }

    #[test]
    #[should_panic(expected = "Chart::period")]
    fn a_period_that_ends_before_it_starts_is_refused() {
        drawn(6.0..2.0);
    }
}
