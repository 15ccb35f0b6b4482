//! Draws the series of a chart: lines, dots with error bars, bars and bands, with tooltips for
//! their values.

use super::figure::{Canvas, Failure};
use super::pen::{COLOURS, Lettering, TEXT, style, width};
use super::placing::{Area, Dot, Places, side_by_side};
use super::scale::{Scale, off_scale};
use super::strokes::{dashed_line, solid_line};
use super::tips::{Tip, Tips};
use super::values::{self, Bar};
use super::{Chart, Kind, Point, Series, infinite, periods, shapes, thinning};
use pillars_core::number::{label, thousands};
use plotters::coord::Shift;
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};

/// The width of a line.
const STROKE: u32 = 5;
/// The width of the fourth line, which is solid like the first.
const THIN: u32 = 3;
/// The length of the arrow of an infinite value, and the least distance between two of one series.
const INFINITE: i32 = 30;
/// The width of a mark with its outline.
const MARK: i32 = 22;
/// The distance between the edge of the plot and a dot that lies off the scale.
const ARROW: i32 = 36;

/// Draws all series, with dots on top.
pub fn draw<DB: Canvas>(
    area: &DrawingArea<DB, Shift>,
    chart: &Chart,
    plot: &DrawingArea<DB, Cartesian2d<Scale, Scale>>,
) -> Result<Vec<Tip>, Failure<DB>> {
    let place = |point: &Point, dy: f64| plot.map_coordinate(&(point.x, point.y + dy));
    let of_kind = |kind| {
        let is_drawn = move |(_, it): &(usize, &Series)| it.kind == kind && !it.points.is_empty();
        chart.series.iter().enumerate().filter(is_drawn)
    };
    let (looks, mut bars) = (Look::all(chart), vec![]);
    let (across, up) = plot.get_pixel_range();
    let inside = Area { left: across.start, top: up.start, right: across.end, bottom: up.end };
    let mut tips = Tips::new(&chart.x, inside);
    let shown = plot.get_x_range();
    let pixel = |x: f64| {
        let at = (x.max(shown.start).min(shown.end), plot.get_y_range().start);
        plot.map_coordinate(&at).0
    };
    for period in &chart.periods {
        period.draw(area, &inside, pixel)?;
    }
    for (series, look) in chart.series.iter().zip(&looks) {
        let sides = |points: &[Point]| {
            let side = |sign: f64| points.iter().map(|it| place(it, sign * it.bar)).collect();
            [1.0, -1.0].map(side)
        };
        match series.kind {
            Kind::Band if !series.points.is_empty() => {
                let edges = thinning::envelope(sides(&series.points), chart.size.0);
                shapes::band(area, &inside, edges, look.colour.mix(0.25))?;
            }
            // The envelope of an area would cover the area below it, so its edges are thinned like lines.
            Kind::Area(colour) => {
                let edges: [Vec<_>; 2] = sides(&series.points);
                let mut kept = edges.map(|edge| thinning::visible(&edge, chart.size.0)).concat();
                kept.sort_unstable();
                kept.dedup();
                let points = Vec::from_iter(kept.into_iter().map(|at| series.points[at]));

                // A bitmap would show a stretch without height as a line.
                let has_area = |one: &Point, next: &Point| {
                    let flat = [one, next].iter().filter(|it| it.bar == 0.0).count();
                    flat == 0 || flat == 1 && one.x != next.x
                };
                for part in points.chunk_by(has_area).filter(|part| part.len() > 1) {
                    shapes::band(area, &inside, sides(part), colour.into())?;
                }
            }
            _ => {}
        }
    }
    super::areas::name_areas(area, chart, &inside, &place)?;
    arrows(area, chart, &inside, &pixel)?;
    for (i, series) in of_kind(Kind::Histogram) {
        for bar in series.points.iter().filter(|bar| bar.y > 0.0) {
            let corner = |x, y| plot.map_coordinate(&(x, y));
            // A logarithmic axis has no 0, so the bar starts at the lower end of the axis.
            let corners = (corner(bar.x, 0.0), corner(bar.x + bar.bar, bar.y));
            shapes::block(area, &inside, corners, looks[i].colour)?;
            tips.add(series, bar, corners);
            bars.push(Bar { corners, value: bar.y });
        }
    }
    let count = of_kind(Kind::Bars).count();
    for (nth, (i, series)) in of_kind(Kind::Bars).enumerate() {
        for (at, bar) in series.points.iter().enumerate() {
            let (left, right) = shapes::bar(bar, nth, count);
            let corners = [(left, 0.0), (right, bar.y)].map(|corner| plot.map_coordinate(&corner));
            // Even the lowest bar is visible, so none is drawn for 0.
            if series.is_unreliable(at) {
                shapes::hollow_block(area, &inside, corners.into(), looks[i].colour)?;
            } else if bar.y > 0.0 || bar.y < 0.0 && !chart.y.log {
                shapes::block(area, &inside, corners.into(), looks[i].colour)?;
            }
            tips.add(series, bar, corners.into());
            bars.push(Bar { corners: corners.into(), value: bar.y });
        }
    }
    if chart.shows_values {
        values::write(area, &inside, &bars)?;
    }
    // Draw lines before dots, so that dots are on top regardless of the order of the series.
    for (i, series) in of_kind(Kind::Line).chain(of_kind(Kind::Steps)) {
        for point in &series.points {
            tips.add_dot(series, point, place(point, 0.0));
        }
        let places = |stretch: &[Point]| stretch.iter().map(|point| place(point, 0.0)).collect();
        for points in thinning::stretches(series.stretches().map(places).collect(), chart.size.0) {
            if chart.x.limits.is_some() || chart.y.limits.is_some() {
                for part in shapes::clipped(&points, &inside) {
                    line(area, part, looks[i])?;
                }
                continue;
            }
            line(area, in_one_piece_if_level(points), looks[i])?;
        }
        let marked = series.points.iter().zip(&series.unreliable).filter(|(_, flag)| **flag);
        for at in marked.map(|(point, _)| place(point, 0.0)).filter(|at| inside.contains(*at)) {
            hollow_mark(area, at, Look::plain(looks[i].colour))?;
        }
    }
    for (i, series) in of_kind(Kind::Scatter) {
        let places = series.points.iter().map(|point| place(point, 0.0));
        shapes::dots(area, &inside, places, looks[i].colour)?;
        for point in &series.points {
            tips.add_dot(series, point, place(point, 0.0));
        }
    }
    periods::label_narrow(area, &inside, (&chart.periods, &shown), pixel)?;
    draw_dots(area, chart, &inside, &place, &mut tips)?;
    Ok(tips.done())
}

/// Draws the arrows of infinite values, in a row for each series. `pixel` gives the place of an x.
fn arrows<DB: Canvas>(
    area: &DrawingArea<DB, Shift>,
    chart: &Chart,
    inside: &Area,
    pixel: &dyn Fn(f64) -> i32,
) -> Result<(), Failure<DB>> {
    let all =
        chart.series.iter().map(|series| infinite::marked(chart, series)).zip(Look::all(chart));
    for (row, (xs, look)) in (0..).zip(all.filter(|(xs, _)| !xs.is_empty())) {
        let tip = inside.top + row * INFINITE;
        let mut places: Vec<i32> = xs.iter().map(|x| pixel(*x)).collect();
        places.sort_unstable();
        places.dedup_by(|next, kept| *next - *kept < INFINITE);
        for x in places {
            shapes::arrow(area, x, (tip + INFINITE, tip), look.colour)?;
        }
    }
    Ok(())
}

/// Draws the series of dots with their error bars.
fn draw_dots<DB: Canvas>(
    area: &DrawingArea<DB, Shift>,
    chart: &Chart,
    inside: &Area,
    place: &dyn Fn(&Point, f64) -> (i32, i32),
    tips: &mut Tips,
) -> Result<(), Failure<DB>> {
    let (looks, off) = (Look::all(chart), off_scale(chart));
    let is_off = |series: usize, nth: usize| off.binary_search(&(series, nth)).is_ok();
    let all = Vec::from_iter(chart.series.iter().enumerate().filter(|it| it.1.kind == Kind::Dots));
    let dot = |series: usize, (nth, point): (usize, &Point)| {
        let (x, y) = place(point, 0.0);
        if is_off(series, nth) {
            let y = y.max(inside.top + ARROW).min(inside.bottom - ARROW);
            return Dot { at: (x, y), top: y, bottom: y };
        }
        let [top, bottom] = [point.bar, -point.bar].map(|dy| place(point, dy).1);
        Dot { at: (x, y), top, bottom }
    };
    let dots =
        all.iter().map(|(i, it)| it.points.iter().enumerate().map(|it| dot(*i, it)).collect());
    let dots = side_by_side(dots.collect(), MARK);

    // A line to a dot that lies off the scale would have the wrong slope, so the line has a gap there.
    for (&(i, series), dots) in all.iter().zip(&dots).filter(|_| chart.joins_dots) {
        let mut order = Vec::from_iter(0..dots.len());
        order.sort_by(|a, b| series.points[*a].x.total_cmp(&series.points[*b].x));
        for stretch in order.split(|nth| is_off(i, *nth)).filter(|it| it.len() > 1) {
            let points = Vec::from_iter(stretch.iter().map(|nth| dots[*nth].at));
            for part in shapes::clipped(&points, inside) {
                joining_line(area, part, looks[i])?;
            }
        }
    }

    let mut outliers = vec![];
    for (&(i, series), dots) in all.iter().zip(&dots) {
        for (nth, &Dot { at, top, bottom }) in
            dots.iter().enumerate().filter(|it| inside.contains(it.1.at))
        {
            let point = &series.points[nth];
            tips.add_dot(series, point, at);
            if is_off(i, nth) {
                let edge = place(point, 0.0).1.clamp(inside.top, inside.bottom);
                shapes::arrow(area, at.0, (at.1, edge), looks[i].colour)?;
                outliers.push((at, point.y, looks[i].colour));
            } else {
                // Clip the error bar to the plot. The interval of a share may exceed 100 %, for example.
                let [top, bottom] = [top, bottom].map(|end| end.clamp(inside.top, inside.bottom));
                error_bar(area, at.0, top, bottom, looks[i])?;
            }
            let draw = if series.is_unreliable(nth) { hollow_mark } else { mark };
            draw(area, at, looks[i])?;
        }
    }
    write_outliers(area, inside, &outliers, &dots.concat())
}

/// Writes the value of each dot that lies off the scale beside it, where the value hides no dot.
fn write_outliers<DB: Canvas>(
    area: &DrawingArea<DB, Shift>,
    inside: &Area,
    outliers: &[((i32, i32), f64, RGBColor)],
    dots: &[Dot],
) -> Result<(), Failure<DB>> {
    const LETTERS: f64 = 0.85 * TEXT;
    let taken = dots.iter().map(|dot| Area::around(dot.at, (MARK, MARK))).collect();
    let bounds = Area { right: inside.right + MARK, ..*inside };
    let mut places = Places { bounds, labels: taken, dots: vec![], lines: vec![] };

    for &((x, y), value, colour) in outliers {
        let text = thousands(&label(value, 3));
        let size = (width(&text, LETTERS), LETTERS as i32);
        let (aside, apart) = (size.0 / 2 + MARK * 3 / 4, size.1 + 4);
        let inwards = if y - inside.top < inside.bottom - y { apart } else { -apart };
        let column = x.min(bounds.right - size.0 / 2 - 1);
        let rows = (1..=4).map(|row| (column, y + row * inwards));
        let candidates = [(x - aside, y), (x + aside, y)].into_iter().chain(rows);
        let candidates = Vec::from_iter(candidates.map(|at| Area::around(at, size)));
        if let Some(free) = places.take(&candidates, None) {
            let look = style(LETTERS).color(&colour).pos(Pos::new(HPos::Left, VPos::Top));
            area.write(&text, &look, (free.left, free.top))?;
        }
    }
    Ok(())
}

/// Whether dots are moved to the side because others would hide them, on a plot with the usual margins.
pub fn moves_dots(chart: &Chart) -> bool {
    let (x, y) = (Scale::of_x(chart), Scale::of_y(chart));
    let down = |value: f64| y.map(&value, (chart.size.1 as i32 - 250, 0));
    let dot = |point: &Point| Dot {
        at: (x.map(&point.x, (0, chart.size.0 as i32 - 200)), down(point.y)),
        top: down(point.y + point.bar),
        bottom: down(point.y - point.bar),
    };
    let series = chart.series.iter().filter(|series| series.kind == Kind::Dots);
    let dots: Vec<Vec<_>> = series.map(|it| it.points.iter().map(dot).collect()).collect();
    side_by_side(dots.clone(), MARK) != dots
}

/// How a series is distinguished from the others: by its colour, and by its dashes or marks.
#[derive(Clone, Copy)]
pub struct Look {
    pub colour: RGBColor,
    /// The index of the series among those of its kind.
    nth: usize,
}

impl Look {
    /// A solid line or a round mark in this colour.
    pub fn plain(colour: RGBColor) -> Self {
        Self { colour, nth: 0 }
    }

    /// The look of each series.
    pub fn all(chart: &Chart) -> Vec<Self> {
        let mut looks: Vec<Self> = vec![];
        for (at, series) in chart.series.iter().enumerate() {
            if let Some((colour, nth)) = series.look {
                looks.push(Self { colour: COLOURS[colour % COLOURS.len()], nth });
                continue;
            }
            let colour = COLOURS[chart.colour(at) % COLOURS.len()];
            let same = || looks.iter().zip(&chart.series).filter(|(_, it)| it.kind == series.kind);
            // Colours repeat if there are many series. A repeated colour gets a different dash pattern or mark.
            let free =
                |nth: &usize| !same().any(|(it, _)| it.colour == colour && it.nth % 4 == nth % 4);
            let count = same().count();
            let nth = (count..count + 4).find(free).unwrap_or(count);
            looks.push(Self { colour, nth });
        }
        looks
    }
}

/// The colour and the pattern that distinguish a series from others of its kind, as text.
#[cfg(test)]
pub fn look(chart: &Chart, series: usize) -> String {
    let Look { colour, nth } = Look::all(chart)[series];
    format!("{colour:?} {}", nth % 4)
}

/// Reduces a horizontal line to its two ends, so that its dashes are even. Other lines are returned unchanged.
fn in_one_piece_if_level(points: Vec<(i32, i32)>) -> Vec<(i32, i32)> {
    let ends = [points.iter().min(), points.iter().max()];
    match ends {
        [Some(left), Some(right)] if points.len() > 2 && level(&points) => vec![*left, *right],
        _ => points,
    }
}

fn level(points: &[(i32, i32)]) -> bool {
    points.array_windows().all(|[one, next]| one.1 == next.1)
}

pub fn line<DB: Canvas>(
    area: &DrawingArea<DB, Shift>,
    points: Vec<(i32, i32)>,
    look: Look,
) -> Result<(), Failure<DB>> {
    // A line of zero length would be invisible, so draw a dot.
    if let Some(&at) = points.first().filter(|first| points.iter().all(|at| at == *first)) {
        return area.draw(&Circle::new(at, STROKE, look.colour.filled()));
    }
    let width = if look.nth % 4 == 3 { THIN } else { STROKE };
    match look.nth % 4 {
        1 => dashed_line(area, points, (look.colour, width as u8), (22, 12)),
        2 => dashed_line(area, points, (look.colour, width as u8), (7, 6)),
        _ if DB::PIXELS => solid_line(area, points, look.colour, width),
        _ => area.draw(&PathElement::new(points, look.colour.stroke_width(width))),
    }
}

/// Draws the thin line that joins the dots of a series.
pub fn joining_line<DB: Canvas>(
    area: &DrawingArea<DB, Shift>,
    points: Vec<(i32, i32)>,
    look: Look,
) -> Result<(), Failure<DB>> {
    solid_line(area, points, look.colour, THIN)
}

pub fn error_bar<DB: DrawingBackend>(
    area: &DrawingArea<DB, Shift>,
    x: i32,
    top: i32,
    bottom: i32,
    look: Look,
) -> Result<(), Failure<DB>> {
    let stroke = look.colour.stroke_width(3);
    let cap = 9;
    for (from, to) in [
        ((x, top), (x, bottom)),
        ((x - cap, top), (x + cap, top)),
        ((x - cap, bottom), (x + cap, bottom)),
    ] {
        area.draw(&PathElement::new(vec![from, to], stroke))?;
    }
    Ok(())
}

/// A mark with a white rim, which keeps it apart from the line below it.
pub fn mark<DB: DrawingBackend>(
    area: &DrawingArea<DB, Shift>,
    at: (i32, i32),
    look: Look,
) -> Result<(), Failure<DB>> {
    layers(area, at, look, &[(12, WHITE), (9, look.colour)])
}

/// The mark of an unreliable value.
pub fn hollow_mark<DB: DrawingBackend>(
    area: &DrawingArea<DB, Shift>,
    at: (i32, i32),
    look: Look,
) -> Result<(), Failure<DB>> {
    layers(area, at, look, &[(13, WHITE), (11, look.colour), (7, WHITE)])
}

/// Draws the shape of a mark several times, each with a radius and a colour.
fn layers<DB: DrawingBackend>(
    area: &DrawingArea<DB, Shift>,
    at: (i32, i32),
    look: Look,
    layers: &[(i32, RGBColor)],
) -> Result<(), Failure<DB>> {
    for &(radius, colour) in layers {
        let corner = |(dx, dy): (i32, i32)| (at.0 + dx * radius / 8, at.1 + dy * radius / 8);
        let filled = colour.filled();
        match look.nth % 4 {
            0 => area.draw(&Circle::new(at, radius, filled))?,
            1 => area.draw(&Rectangle::new([corner((-7, -7)), corner((7, 7))], filled))?,
            2 => area.draw(&Polygon::new([(0, -11), (10, 7), (-10, 7)].map(corner), filled))?,
            _ => {
                let corners = [(0, -10), (10, 0), (0, 10), (-10, 0)].map(corner);
                area.draw(&Polygon::new(corners, filled))?;
            }
        }
    }
    Ok(())
}
