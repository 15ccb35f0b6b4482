//! Dashed lines. In SVG a dashed line is one polyline with a `stroke-dasharray`, however many dashes it has.
//!
//! Plotters cannot write that attribute. So the pattern travels in the upper bytes of the stroke's width, and [`written`]
//! moves it to its own attribute in the finished image.

use super::figure::{Canvas, Failure};
use super::series::solid_line;
use plotters::coord::Shift;
use plotters::prelude::*;

/// Draws a line of this width, whose dashes and gaps have these lengths.
pub fn line<DB: Canvas>(
    area: &DrawingArea<DB, Shift>,
    points: Vec<(i32, i32)>,
    (colour, width): (RGBColor, u8),
    (long, gap): (u8, u8),
) -> Result<(), Failure<DB>> {
    if DB::PIXELS {
        let mut dashes = dashed(&points, long.into(), gap.into()).into_iter();
        return dashes.try_for_each(|dash| solid_line(area, dash, colour, width.into()));
    }
    let packed = u32::from_le_bytes([width, long, gap, MARK]);
    area.draw(&PathElement::new(points, colour.stroke_width(packed)))
}

/// The highest byte of a width that holds a pattern. No real line is that wide.
const MARK: u8 = 1;

/// An SVG image of plotters, with the patterns of its dashed lines in their attributes.
pub fn written(svg: &str) -> String {
    const WIDTH: &str = " stroke-width=\"";
    let unpacked = |part: &str| {
        let (packed, rest) = part.split_once('"')?;
        let [width, long, gap, mark] = packed.parse::<u32>().ok()?.to_le_bytes();
        (mark == MARK).then(|| format!("{width}\" stroke-dasharray=\"{long} {gap}\"{rest}"))
    };
    let parts = svg.split(WIDTH).map(|part| unpacked(part).unwrap_or_else(|| part.to_owned()));
    parts.collect::<Vec<_>>().join(WIDTH)
}

/// Splits a line into dashes. Each dash is a polyline, because it may go around corners.
pub fn dashed(points: &[(i32, i32)], long: f64, gap: f64) -> Vec<Vec<(i32, i32)>> {
    let mut dashes: Vec<Vec<(i32, i32)>> = vec![];
    // `done` is the length covered since the current dash or gap began.
    let (mut is_drawn, mut done) = (true, 0.0);
    dashes.extend(points.first().map(|first| vec![*first]));
    for pair in points.windows(2) {
        let (dx, dy) = (f64::from(pair[1].0 - pair[0].0), f64::from(pair[1].1 - pair[0].1));
        let length = (dx * dx + dy * dy).sqrt();
        let mut at = 0.0;
        while length - at > 0.0 {
            let rest = if is_drawn { long } else { gap } - done;
            let step = rest.min(length - at);
            (at, done) = (at + step, done + step);
            let place = (
                pair[0].0 + (dx * at / length).round() as i32,
                pair[0].1 + (dy * at / length).round() as i32,
            );
            if is_drawn && let Some(dash) = dashes.last_mut() {
                dash.push(place);
            }
            if step >= rest {
                (is_drawn, done) = (!is_drawn, 0.0);
                dashes.extend(is_drawn.then(|| vec![place]));
            }
        }
    }
    dashes.retain(|dash| dash.len() > 1);
    dashes
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dashes_go_around_corners() {
        let dashes = dashed(&[(0, 0), (10, 0), (10, 20)], 15.0, 5.0);
        assert_eq!(dashes, [vec![(0, 0), (10, 0), (10, 5)], vec![(10, 10), (10, 20)]]);
        assert_eq!(dashed(&[(1, 1), (1, 1)], 5.0, 5.0), Vec::<Vec<(i32, i32)>>::new());
    }
}
