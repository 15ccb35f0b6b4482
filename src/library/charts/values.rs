//! The values of bars, written at their ends.

use super::figure::Failure;
use super::pen::{Lettering, TEXT, style, width};
use super::placing::{Area, Point};
use pillars_core::number::{digits_for, label, thousands};
use plotters::coord::Shift;
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};

/// The distance between a bar and its value.
const GAP: i32 = 8;
/// The smallest font that can be read. Narrower bars get no values.
const SMALLEST: f64 = 16.0;

/// A bar as it is drawn.
pub struct Bar {
    /// The left corner on the axis, and the right corner at the other end.
    pub corners: (Point, Point),
    pub value: f64,
}

/// Writes each value beyond the end of its bar, or inside it if the plot ends there. If one value is wider than its
/// bar, all are turned.
pub fn write<DB: DrawingBackend>(
    area: &DrawingArea<DB, Shift>,
    plot: &Area,
    bars: &[Bar],
) -> Result<(), Failure<DB>> {
    let digits = digits_for(bars.iter().map(|bar| bar.value), 3);
    let text = |bar: &Bar| thousands(&label(bar.value, digits));
    let room = |bar: &Bar| bar.corners.1.0 - bar.corners.0.0;
    let is_turned = bars.iter().any(|bar| width(&text(bar), TEXT) > room(bar));
    let narrowest = f64::from(bars.iter().map(room).min().unwrap_or(0));
    let size = if is_turned { TEXT.min(narrowest) } else { TEXT };
    if size < SMALLEST {
        return Ok(());
    }
    let turn = if is_turned { FontTransform::Rotate270 } else { FontTransform::None };
    let look = style(size).transform(turn).pos(Pos::new(HPos::Center, VPos::Center));
    for bar in bars {
        let (text, ((left, _), (right, end))) = (text(bar), bar.corners);
        let (long, high) = (width(&text, size), (0.85 * size) as i32);
        let (wide, high) = if is_turned { (high, long) } else { (long, high) };
        let (x, end) = ((left + right) / 2, end.clamp(plot.top, plot.bottom));
        let outwards = (GAP + high / 2) * if bar.value < 0.0 { 1 } else { -1 };
        let beyond = Area::around((x, end + outwards), (wide, high));
        if !plot.contains((x, end)) {
            continue;
        }
        if plot.top - GAP <= beyond.top && beyond.bottom <= plot.bottom {
            // A background keeps the lines of the grid from crossing the value.
            let corners = [(beyond.left - 2, beyond.top), (beyond.right + 2, beyond.bottom)];
            area.draw(&Rectangle::new(corners, WHITE.filled()))?;
            area.write(&text, &look, (x, end + outwards))?;
        } else {
            area.write(&text, &look, (x, end - outwards))?;
        }
    }
    Ok(())
}
