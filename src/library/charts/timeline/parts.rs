//! Draws the parts of a timeline: moments, spans, their labels and the axis.

use super::{MOMENT_ROW, Mark, Span};
use crate::diagram::sketch::light;
use crate::draw::{INK, Lettering, TEXT, style};
use crate::figure::{Canvas, Failure};
use pillars_core::number::apart;
use plotters::coord::Shift;
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};
use std::ops::Range;

/// The height of a span.
const BAR: i32 = 40;
/// The length of the line that ties a label outside a span to that span.
const POLE: i32 = 26;
/// The distance between a label and its pole.
const GAP: i32 = 8;

/// Draws a line for each moment. Its label takes the higher of two rows above `top` that is free, or is left out.
pub(super) fn draw_moments<DB: DrawingBackend>(
    area: &DrawingArea<DB, Shift>,
    moments: impl Iterator<Item = (i32, String)>,
    top: i32,
    bottom: i32,
    right: i32,
) -> Result<(), Failure<DB>> {
    let mut free_from = [i32::MIN; 2];
    for (x, label) in moments {
        let wide = area.text_width(&label, TEXT)? as i32;
        let start = if x + GAP + wide <= right { x + GAP } else { x - GAP - wide };
        let mut up = top;
        if let Some(row) = free_from.iter().position(|free| *free <= start.min(x)) {
            free_from[row] = x.max(start + wide) + GAP;
            up -= (2 - row as i32) * MOMENT_ROW;
            let at = style(TEXT).pos(Pos::new(HPos::Left, VPos::Center));
            area.write(&label, &at, (start, up + MOMENT_ROW / 2))?;
        }
        area.draw(&PathElement::new([(x, up), (x, bottom)], INK.stroke_width(2)))?;
    }
    Ok(())
}

pub(super) fn draw_span<DB: Canvas>(
    area: &DrawingArea<DB, Shift>,
    span: &Span,
    (from, to): (i32, i32),
    middle: i32,
) -> Result<(), Failure<DB>> {
    let colour = span.mark.colour();
    let (up, down) = (middle - BAR / 2, middle + BAR / 2);
    // A background keeps the lane's line from crossing the label.
    let fill = if span.mark == Mark::Pending { WHITE } else { light(colour) };
    area.draw(&Rectangle::new([(from, up), (to, down)], fill.filled()))?;
    let frame = vec![(from, up), (to, up), (to, down), (from, down), (from, up)];
    match span.mark {
        Mark::Pending => crate::strokes::dashed_line(area, frame, (colour, 2), (8, 6))?,
        Mark::Offending => area.draw(&PathElement::new(frame, colour.stroke_width(5)))?,
        _ => area.draw(&PathElement::new(frame, colour.stroke_width(2)))?,
    }
    Ok(())
}

/// The horizontal pixel ranges that labels already occupy above and below the spans of a lane.
#[derive(Default)]
pub(super) struct Taken {
    above: Vec<(i32, i32)>,
    below: Vec<(i32, i32)>,
}

/// Draws the label inside its span if it fits, and otherwise above or below the span. If both places are taken, the
/// label is left out, unless the span is [`Mark::Offending`].
pub(super) fn label_span<DB: DrawingBackend>(
    area: &DrawingArea<DB, Shift>,
    span: &Span,
    (from, to): (i32, i32),
    middle: i32,
    right: i32,
    taken: &mut Taken,
) -> Result<(), Failure<DB>> {
    if span.label.is_empty() {
        return Ok(());
    }
    let text = style(TEXT);
    let wide = area.text_width(&span.label, TEXT)? as i32;
    if wide <= to - from - 8 {
        let at = text.pos(Pos::new(HPos::Center, VPos::Center));
        return area.write(&span.label, &at, ((from + to) / 2, middle));
    }
    // The label hangs on a pole at the span's start, or at its end if there is no room to the right.
    let (pole, x) =
        if from + GAP + wide <= right { (from, from + GAP) } else { (to, to - GAP - wide) };
    let place = (x - GAP, x + wide + GAP);
    let is_free =
        |taken: &[(i32, i32)]| taken.iter().all(|other| place.1 <= other.0 || other.1 <= place.0);
    let is_forced = span.mark == Mark::Offending && !is_free(&taken.below);
    let (side, anchor, y) = if is_free(&taken.above) || is_forced {
        taken.above.push(place);
        (-1, VPos::Bottom, middle - BAR / 2 - 2)
    } else if is_free(&taken.below) {
        taken.below.push(place);
        // Plotters draws letters slightly above the given position, so add an offset.
        (1, VPos::Top, middle + BAR / 2 + 8)
    } else {
        return Ok(());
    };
    let ends = [BAR / 2, BAR / 2 + POLE].map(|distance| (pole, middle + side * distance));
    area.draw(&PathElement::new(ends, span.mark.colour().stroke_width(2)))?;
    area.write(&span.label, &text.pos(Pos::new(HPos::Left, anchor)), (x, y))
}

pub fn axis<DB: DrawingBackend>(
    area: &DrawingArea<DB, Shift>,
    during: &Range<f64>,
    unit: &str,
    across: &dyn Fn(f64) -> i32,
    bottom: i32,
    middle: i32,
) -> Result<(), Failure<DB>> {
    let ends = vec![(across(during.start), bottom), (across(during.end), bottom)];
    area.draw(&PathElement::new(ends, INK.stroke_width(2)))?;
    // Aim for about five ticks, in steps of 1, 2 or 5 times a power of ten.
    let rough = (during.end - during.start) / 5.0;
    let power = 10f64.powf(rough.log10().floor());
    let step = [1.0, 2.0, 5.0, 10.0].map(|times| times * power);
    let step = step.into_iter().find(|step| *step >= rough).unwrap_or(rough);
    let first = (during.start / step).ceil();
    let ticks = (0..=5u8).map(|nth| (first + f64::from(nth)) * step);
    for tick in ticks.take_while(|tick| *tick <= during.end) {
        let x = across(tick);
        area.draw(&PathElement::new(vec![(x, bottom), (x, bottom + 8)], INK.stroke_width(2)))?;
        let at = style(TEXT).pos(Pos::new(HPos::Center, VPos::Top));
        area.write(&apart(tick, step, 6), &at, (x, bottom + 12))?;
    }
    let at = style(TEXT).pos(Pos::new(HPos::Center, VPos::Center));
    let name = if unit.is_empty() { "time".to_owned() } else { format!("time ({unit})") };
    area.write(&name, &at, (middle, bottom + 72))
}
