//! The shapes for measured data: bands, bars, and scatter plots with up to millions of dots.

use super::Point;
use super::figure::{Canvas, Failure};
use super::placing::Area;
use plotters::coord::Shift;
use plotters::prelude::*;
use std::collections::BTreeSet;

/// A scatter plot with more dots than this is drawn as squares on a grid, which keeps the file small.
const MANY: usize = 3000;

/// Up to this number, dots rarely overlap and are drawn nearly opaque.
const FEW: usize = 300;

/// The side of a grid square, in pixels.
const SQUARE: i32 = 4;

/// The margin on each side of a group of bars, as a fraction of the distance between groups.
const GAP: f64 = 0.1;

/// The left and right edge of bar number `nth` in a group of `of` bars, in the coordinates of the axis.
pub fn bar(point: &Point, nth: usize, of: usize) -> (f64, f64) {
    let width = (1.0 - 2.0 * GAP) / of as f64;
    let left = point.x - 0.5 + GAP + nth as f64 * width;
    (left, left + width)
}

/// Draws a filled rectangle, clipped to the plot.
pub fn block<DB: Canvas>(
    area: &DrawingArea<DB, Shift>,
    plot: &Area,
    (a, b): ((i32, i32), (i32, i32)),
    colour: RGBColor,
) -> Result<(), Failure<DB>> {
    let (left, right) = (a.0.min(b.0).max(plot.left), a.0.max(b.0).min(plot.right));
    let (top, bottom) = (a.1.min(b.1).max(plot.top), a.1.max(b.1).min(plot.bottom));
    if left > right || top > bottom {
        return Ok(());
    }
    // Give the rectangle a minimum size, so that even a tiny bar is visible.
    let corners = [(left, top), (right.max(left + 2), bottom.max(top + 1))];
    area.draw(&Rectangle::new(corners, colour.mix(0.6).filled()))?;
    area.draw(&Rectangle::new(corners, colour.stroke_width(1)))
}

/// Draws the outline of a rectangle, clipped to the plot.
pub fn hollow_block<DB: Canvas>(
    area: &DrawingArea<DB, Shift>,
    plot: &Area,
    (a, b): ((i32, i32), (i32, i32)),
    colour: RGBColor,
) -> Result<(), Failure<DB>> {
    let within =
        |(x, y): (i32, i32)| (x.clamp(plot.left, plot.right), y.clamp(plot.top, plot.bottom));
    let corners = [a, b].map(within);
    area.draw(&Rectangle::new(corners, WHITE.filled()))?;
    area.draw(&Rectangle::new(corners, colour.stroke_width(3)))
}

/// Draws an arrow that points up or down, from one height to another.
pub fn arrow<DB: Canvas>(
    area: &DrawingArea<DB, Shift>,
    x: i32,
    (from, to): (i32, i32),
    colour: RGBColor,
) -> Result<(), Failure<DB>> {
    let neck = to + 13 * (from - to).signum();
    area.draw(&PathElement::new([(x, from), (x, neck)], colour.stroke_width(3)))?;
    area.draw(&Polygon::new([(x - 8, neck), (x + 8, neck), (x, to)], colour.filled()))
}

/// Draws a shaded band between two polylines.
pub fn band<DB: Canvas>(
    area: &DrawingArea<DB, Shift>,
    plot: &Area,
    [upper, lower]: [Vec<(i32, i32)>; 2],
    colour: RGBAColor,
) -> Result<(), Failure<DB>> {
    let outline = within(upper.into_iter().chain(lower.into_iter().rev()).collect(), plot);
    area.draw(&Polygon::new(outline, colour.filled()))
}

/// The part of a polygon that lies in the plot (Sutherland and Hodgman, 1974).
fn within(mut outline: Vec<(i32, i32)>, plot: &Area) -> Vec<(i32, i32)> {
    type Room = fn((i32, i32), &Area) -> i32;
    let sides: [Room; 4] = [
        |at, plot| at.0 - plot.left,
        |at, plot| plot.right - at.0,
        |at, plot| at.1 - plot.top,
        |at, plot| plot.bottom - at.1,
    ];
    for room in sides {
        let mut cut = vec![];
        for (at, to) in outline.iter().enumerate() {
            let from = outline[(at + outline.len() - 1) % outline.len()];
            let (before, after) = (f64::from(room(from, plot)), f64::from(room(*to, plot)));
            if (before < 0.0) != (after < 0.0) {
                let part = before / (before - after);
                let along = |a: i32, b: i32| a + (part * f64::from(b - a)).round() as i32;
                cut.push((along(from.0, to.0), along(from.1, to.1)));
            }
            if after >= 0.0 {
                cut.push(*to);
            }
        }
        outline = cut;
    }
    outline
}

/// Draws the dots of a scatter plot. Dots on the same pixel are drawn once.
pub fn dots<DB: Canvas>(
    area: &DrawingArea<DB, Shift>,
    plot: &Area,
    places: impl Iterator<Item = (i32, i32)>,
    colour: RGBColor,
) -> Result<(), Failure<DB>> {
    let mut places: Vec<(i32, i32)> = places.filter(|at| plot.contains(*at)).collect();
    places.sort_unstable();
    places.dedup();
    if places.len() <= MANY {
        // Many dots are drawn translucent, so that overlaps show.
        let style = colour.mix(if places.len() <= FEW { 0.9 } else { 0.6 }).filled();
        return places.iter().try_for_each(|at| area.draw(&Circle::new(*at, 5, style)));
    }
    // Sort by row, so that adjacent squares can be merged into one rectangle.
    let squares: BTreeSet<(i32, i32)> =
        places.iter().map(|(x, y)| (y / SQUARE, x / SQUARE)).collect();
    let mut runs: Vec<(i32, i32, i32)> = vec![];
    for (row, column) in squares {
        match runs.last_mut() {
            Some((last, _, end)) if *last == row && *end + 1 == column => *end = column,
            _ => runs.push((row, column, column)),
        }
    }
    runs.into_iter().try_for_each(|(row, first, last)| {
        let corners = [(first * SQUARE, row * SQUARE), ((last + 1) * SQUARE, (row + 1) * SQUARE)];
        area.draw(&Rectangle::new(corners, colour.filled()))
    })
}

/// The parts of a line that lie in the plot.
pub fn clipped(points: &[(i32, i32)], plot: &Area) -> Vec<Vec<(i32, i32)>> {
    if let [only] = points {
        return Vec::from_iter(plot.contains(*only).then(|| vec![*only]));
    }
    let mut parts: Vec<Vec<(i32, i32)>> = vec![];
    for pair in points.windows(2) {
        let Some((from, to)) = plot.clips((pair[0], pair[1])) else { continue };
        match parts.last_mut() {
            Some(part) if part.last() == Some(&from) => part.push(to),
            _ => parts.push(vec![from, to]),
        }
    }
    parts
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_band_ends_at_the_plot() {
        let plot = Area { left: 0, top: 0, right: 10, bottom: 10 };
        let band = within(vec![(-10, 2), (20, 2), (20, 8), (-10, 8)], &plot);
        assert_eq!(band.len(), 4);
        assert!(band.iter().all(|at| plot.contains(*at)) && band.contains(&(10, 8)));
    }

    #[test]
    fn what_lies_beyond_the_limits_is_cut() {
        let plot = Area { left: 0, top: 0, right: 100, bottom: 100 };
        let parts = clipped(&[(-50, 50), (50, 50), (50, 150), (60, 150), (60, 50)], &plot);
        assert_eq!(parts, [vec![(0, 50), (50, 50), (50, 100)], vec![(60, 100), (60, 50)]]);
    }
}
