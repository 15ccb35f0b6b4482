//! Draws wide lines, solid and dashed.

use super::dash_array;
use super::figure::{Canvas, Failure};
use plotters::coord::Shift;
use plotters::prelude::*;

/// Draws a line of this width, whose dashes and gaps have these lengths.
pub fn dashed_line<DB: Canvas>(
    area: &DrawingArea<DB, Shift>,
    points: Vec<(i32, i32)>,
    (colour, width): (RGBColor, u8),
    (long, gap): (u8, u8),
) -> Result<(), Failure<DB>> {
    if DB::PIXELS {
        let mut dashes = dashed(&points, long.into(), gap.into()).into_iter();
        return dashes.try_for_each(|dash| solid_line(area, dash, colour, width.into()));
    }
    let packed = dash_array::packed(width, (long, gap));
    area.draw(&PathElement::new(points, colour.stroke_width(packed)))
}

/// Draws a solid line on a bitmap. Plotters draws a thick line by filling its outline. At a sharp corner with a short
/// segment the outline crosses itself, which leaves spikes and holes. This function splits the line at such corners and
/// covers each joint with a dot.
pub fn solid_line<DB: DrawingBackend>(
    area: &DrawingArea<DB, Shift>,
    mut points: Vec<(i32, i32)>,
    colour: impl Color,
    width: u32,
) -> Result<(), Failure<DB>> {
    points.dedup();
    let mut begin = 0;
    for (at, corner) in points.windows(3).enumerate() {
        if crosses_itself([corner[0], corner[1], corner[2]], width) {
            let part = points[begin..at + 2].to_vec();
            area.draw(&PathElement::new(part, colour.stroke_width(width)))?;
            area.draw(&Circle::new(corner[1], width / 2, colour.filled()))?;
            begin = at + 1;
        }
    }
    area.draw(&PathElement::new(points.split_off(begin), colour.stroke_width(width)))
}

/// Whether the outline crosses itself at this corner. It does if its inner edges meet farther from the corner than the
/// shorter segment is long. Distances below the line's width are ignored, because the defect is then invisible.
fn crosses_itself([from, corner, to]: [(i32, i32); 3], width: u32) -> bool {
    let side = |end: (i32, i32)| (f64::from(end.0 - corner.0), f64::from(end.1 - corner.1));
    let length = |(x, y): (f64, f64)| (x * x + y * y).sqrt();
    let (a, b) = (side(from), side(to));
    let width = f64::from(width);
    // The edges meet at the distance (width / 2) / tan(angle / 2).
    let meet = width / 2.0 * (length(a) * length(b) + a.0 * b.0 + a.1 * b.1)
        / (a.0 * b.1 - a.1 * b.0).abs();
    meet > length(a).min(length(b)).max(width)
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

    #[test]
    fn a_crowded_line_has_no_holes_and_no_spikes() {
        // These points come from the chart of customers' waits in chapter 1b, with one customer every two pixels.
        let heights = [318, 318, 181, 181, 178, 175, 47, 34, 49, 12, 106, 198, 205, 262, 272, 247];
        let points: Vec<_> = (10..).step_by(2).zip(heights).collect();
        let mut pixels = vec![255; 60 * 340 * 3];
        let area = BitMapBackend::with_buffer(&mut pixels, (60, 340)).into_drawing_area();
        solid_line(&area, points.clone(), BLUE, 5).unwrap();
        drop(area);
        for (at, pixel) in pixels.chunks(3).enumerate() {
            let (x, y) = (at as i32 % 60, at as i32 / 60);
            let off = points.windows(2).map(|ends| distance((x, y), ends[0], ends[1]));
            let off = off.fold(f64::INFINITY, f64::min);
            // Skip the two ends of the line, which are cut off square.
            let inside = off <= 1.0 && (12..=38).contains(&x);
            assert!(!inside || pixel != [255; 3], "a hole at {x}, {y}");
            assert!(off < 4.0 || pixel == [255; 3], "a spike at {x}, {y}");
        }
    }

    /// The distance from `point` to the line segment between `from` and `to`.
    fn distance(point: (i32, i32), from: (i32, i32), to: (i32, i32)) -> f64 {
        let minus = |a: (i32, i32), b: (i32, i32)| (f64::from(a.0 - b.0), f64::from(a.1 - b.1));
        let (along, there) = (minus(to, from), minus(point, from));
        let length = along.0 * along.0 + along.1 * along.1;
        let part = ((along.0 * there.0 + along.1 * there.1) / length).clamp(0.0, 1.0);
        (there.0 - part * along.0).hypot(there.1 - part * along.1)
    }
}
