//! Draws the parts of a space-time diagram: lanes, arrows, events and labels.

use super::draw::{COLOURS, INK, Lettering, MARGIN, TEXT, fitting, style};
use super::figure::{Canvas, Failure};
use super::placing::{Area, Places, Point, Segment};
use crate::text::printable;
use pillars_models::tools::cluster::{Arrow, During, LocalEvent};
use plotters::coord::Shift;
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};
use std::ops::Range;

pub const WIDTH: i32 = 1560;
/// The font size of labels.
const SMALL: f64 = TEXT * 0.85;
/// The height of a label of that size, with some space around it.
const HIGH: i32 = 30;
/// Half the height of the band of a period.
const BAND: i32 = 17;
/// Longer labels are cut off. Labels of marked events may be longer, because the diagram is about
/// them.
const LONG: usize = 28;
const LONG_MARKED: usize = 60;

const PAST: RGBColor = RGBColor(222, 238, 249);
const CUT: RGBColor = COLOURS[0];
const DOWN: RGBColor = RGBColor(200, 200, 200);
const MARKED: RGBColor = COLOURS[1];
const MESSAGE: RGBColor = RGBColor(95, 95, 95);

/// The positions of lanes and times, in pixels.
#[derive(Debug)]
pub struct Frame {
    pub during: Range<f64>,
    pub left: i32,
    pub right: i32,
    pub top: i32,
    pub bottom: i32,
    lane: i32,
}

impl Frame {
    /// A frame for this number of lanes, whose longest name is `names` pixels wide.
    pub fn of(lanes: usize, during: Range<f64>, names: i32) -> Self {
        let lane = if lanes <= 6 { 136 } else { 108 };
        let top = MARGIN + 64;
        let (left, right) = (names + 2 * MARGIN, WIDTH - 2 * MARGIN);
        Self { during, left, right, top, bottom: top + lane * lanes.max(1) as i32, lane }
    }

    /// The whole frame.
    pub fn whole(&self) -> Area {
        let Self { left, right, top, bottom, .. } = *self;
        Area { left, top, right, bottom }
    }

    pub fn middle(&self, lane: usize) -> i32 {
        self.top + self.lane * lane as i32 + self.lane / 2
    }

    /// The horizontal position of a time, which is outside the frame if the time is not drawn.
    pub fn across(&self, time: f64) -> i32 {
        let part = (time - self.during.start) / (self.during.end - self.during.start);
        // Clamp times far outside the frame, so that the pixel coordinate cannot overflow.
        self.left + (part.clamp(-20.0, 20.0) * f64::from(self.right - self.left)).round() as i32
    }
}

/// Draws a cut as a line through the lanes, and shades everything before it. Returns the line.
pub fn draw_cut<DB: Canvas>(
    area: &DrawingArea<DB, Shift>,
    frame: &Frame,
    times: &[f64],
) -> Result<Vec<Segment>, Failure<DB>> {
    let at = |(lane, time): (usize, &f64)| {
        (frame.across(*time).clamp(frame.left, frame.right), frame.middle(lane))
    };
    let mut line: Vec<Point> = times.iter().enumerate().map(at).collect();
    let (Some(first), Some(last)) = (line.first().copied(), line.last().copied()) else {
        return Ok(vec![]);
    };
    line.insert(0, (first.0, frame.top));
    line.push((last.0, frame.bottom));
    let mut past = line.clone();
    past.extend([(frame.left, frame.bottom), (frame.left, frame.top)]);
    area.draw(&Polygon::new(past, PAST.filled()))?;
    pillars_charts::strokes::dashed_line(area, line.clone(), (CUT, 4), (14, 8))?;
    let text = style(SMALL).color(&CUT).pos(Pos::new(HPos::Center, VPos::Bottom));
    area.write("cut", &text, (first.0, frame.top - 2))?;
    Ok(line.array_windows().map(|&[from, to]| (from, to)).collect())
}

/// Draws the line of a process and its name.
pub fn draw_lane<DB: DrawingBackend>(
    area: &DrawingArea<DB, Shift>,
    frame: &Frame,
    lane: usize,
    name: &str,
) -> Result<(), Failure<DB>> {
    let middle = frame.middle(lane);
    let at = style(TEXT).pos(Pos::new(HPos::Right, VPos::Center));
    area.write(name, &at, (frame.left - 16, middle))?;
    let line = vec![(frame.left, middle), (frame.right, middle)];
    area.draw(&PathElement::new(line, INK.stroke_width(2)))
}

/// Draws a period as a band on its lane, and returns the band. `nth` is the index of its label
/// among the labels of all periods.
pub fn draw_while<DB: DrawingBackend>(
    area: &DrawingArea<DB, Shift>,
    frame: &Frame,
    it: &During,
    nth: usize,
) -> Result<Area, Failure<DB>> {
    let middle = frame.middle(it.process);
    let [left, to] = [it.from, it.to].map(|time| frame.across(time).clamp(frame.left, frame.right));
    let band = Area { left, top: middle - BAND, right: to.max(left + 2), bottom: middle + BAND };
    // The label "down" is grey, and every other label gets its own colour.
    let (fill, line) = match nth.checked_sub(1) {
        None => (DOWN.filled(), DOWN),
        Some(other) => {
            let colour = COLOURS[(other + 2) % COLOURS.len()];
            (colour.mix(0.3).filled(), colour)
        }
    };
    let corners = [(band.left, band.top), (band.right, band.bottom)];
    area.draw(&Rectangle::new(corners, WHITE.filled()))?;
    area.draw(&Rectangle::new(corners, fill))?;
    area.draw(&Rectangle::new(corners, line.stroke_width(2)))?;
    Ok(band)
}

/// Writes the label of a period into its band, or above or below it.
pub fn label_while<DB: DrawingBackend>(
    area: &DrawingArea<DB, Shift>,
    it: &During,
    band: Area,
    places: &mut Places,
) -> Result<(), Failure<DB>> {
    let label = cut_off(&it.label, LONG);
    let size = label_size(area, &label)?;
    let (x, y) = ((band.left + band.right) / 2, (band.top + band.bottom) / 2);
    let mut candidates = vec![];
    if size.0 + 8 <= band.right - band.left {
        // Try the middle of the band first, then its start, then its end.
        let room = (band.right - band.left - size.0) / 2 - 4;
        candidates.extend([0, -room, room].map(|dx| (x + dx, y)));
    }
    candidates.extend([-1, 1].map(|up| (x, y + up * (BAND + HIGH / 2 + 2))));
    let areas: Vec<Area> = candidates.into_iter().map(|at| Area::around(at, size)).collect();
    write_label(area, &label, &areas, None, places, false)
}

/// Draws the arrow of a message, with a cross if it was lost. A message still in flight continues to the edge. Returns
/// the line.
pub fn draw_arrow<DB: DrawingBackend>(
    area: &DrawingArea<DB, Shift>,
    frame: &Frame,
    message: &Arrow,
    usual: f64,
) -> Result<Option<Segment>, Failure<DB>> {
    let from = (frame.across(message.sent), frame.middle(message.from));
    let goal = frame.middle(message.to);
    let to = match (message.arrived, message.lost) {
        (Some(time), _) => (frame.across(time), goal),
        // The arrow of a lost message ends between two lanes, at the time of the loss. If the message was lost on
        // sending, the arrow ends after about half of the usual delay.
        (None, Some(lost)) => {
            let lanes = message.from.abs_diff(message.to);
            let part = (lanes.div_ceil(2) as f64 - 0.5) / lanes as f64;
            let time = if lost > message.sent { lost } else { message.sent + part * usual };
            let x = frame.across(time).min(frame.right - 12);
            (x, from.1 + (part * f64::from(goal - from.1)).round() as i32)
        }
        // The arrow of a message in flight aims at a point on the receiver's lane beyond the right edge.
        (None, None) => {
            let x = frame.across(message.sent + usual);
            (x.max(frame.right + (frame.right - from.0).max(0) / 4 + 8), goal)
        }
    };
    let Some(line) = frame.whole().clips((from, to)) else { return Ok(None) };
    let (dx, dy) = (f64::from(to.0 - from.0), f64::from(to.1 - from.1));
    let long = dx.hypot(dy).max(1.0);
    let (along, aside) = ((dx / long, dy / long), (-dy / long, dx / long));
    let beside = |at: Point, forth: f64, side: f64| {
        let x = f64::from(at.0) + forth * along.0 + side * aside.0;
        let y = f64::from(at.1) + forth * along.1 + side * aside.1;
        (x.round() as i32, y.round() as i32)
    };
    let is_whole = line.1 == to;
    let end = if is_whole && message.arrived.is_some() { beside(to, -16.0, 0.0) } else { line.1 };
    let is_lost = message.arrived.is_none() && message.lost.is_some();
    let colour = if is_lost { MARKED } else { MESSAGE };
    area.draw(&PathElement::new(vec![line.0, end], colour.stroke_width(3)))?;
    if line.0 == from {
        area.draw(&Circle::new(from, 6, colour.filled()))?;
    }
    if is_lost {
        for side in [-10, 10] {
            let stroke = vec![(to.0 - 10, to.1 - side), (to.0 + 10, to.1 + side)];
            area.draw(&PathElement::new(stroke, colour.stroke_width(5)))?;
        }
    } else if is_whole {
        let head = vec![beside(to, -3.0, 0.0), beside(to, -21.0, 8.0), beside(to, -21.0, -8.0)];
        area.draw(&Polygon::new(head, colour.filled()))?;
    }
    Ok(Some(line))
}

/// Draws the dot of an event, or a diamond if it is marked.
pub fn draw_event<DB: DrawingBackend>(
    area: &DrawingArea<DB, Shift>,
    event: &LocalEvent,
    (x, y): Point,
) -> Result<(), Failure<DB>> {
    if !event.is_marked {
        area.draw(&Circle::new((x, y), 10, WHITE.filled()))?;
        return area.draw(&Circle::new((x, y), 8, COLOURS[0].filled()));
    }
    for (size, colour) in [(19, WHITE), (16, INK), (12, MARKED)] {
        let corners = vec![(x - size, y), (x, y - size), (x + size, y), (x, y + size)];
        area.draw(&Polygon::new(corners, colour.filled()))?;
    }
    Ok(())
}

/// Writes the label of an event above or below its dot.
pub fn label_event<DB: DrawingBackend>(
    area: &DrawingArea<DB, Shift>,
    event: &LocalEvent,
    (x, y): Point,
    places: &mut Places,
) -> Result<(), Failure<DB>> {
    let label = cut_off(&event.label, if event.is_marked { LONG_MARKED } else { LONG });
    let size = label_size(area, &label)?;
    let half = size.0 / 2;
    let mut candidates = vec![];
    for tier in 0..2 {
        for up in [-1, 1] {
            let away = 12 + HIGH / 2 + tier * (HIGH + 2) + 8 * i32::from(event.is_marked);
            let middle = y + up * away;
            // Try the label centred on the dot, then shifted right and left, then shifted half as far.
            for dx in [0, half - 8, 8 - half, half / 2, -half / 2] {
                candidates.push(Area::around((x + dx, middle), size));
            }
        }
    }
    // Shift candidates that stick out on the left or right back into the drawing.
    let (left, right) = (places.bounds.left, places.bounds.right);
    for candidate in &mut candidates {
        let shift = (left - candidate.left).max(0) - (candidate.right - right).max(0);
        (candidate.left, candidate.right) = (candidate.left + shift, candidate.right + shift);
    }
    write_label(area, &label, &candidates, None, places, event.is_marked)
}

/// Writes the label of a message on its line; `number` is the index of the line.
pub fn label_message<DB: DrawingBackend>(
    area: &DrawingArea<DB, Shift>,
    message: &Arrow,
    number: usize,
    places: &mut Places,
) -> Result<(), Failure<DB>> {
    let (from, to) = places.lines[number];
    let label = cut_off(&message.label, LONG);
    let size = label_size(area, &label)?;
    let along = [0.5, 0.4, 0.6, 0.3, 0.7, 0.22, 0.78].map(|part: f64| {
        let between = |a: i32, b: i32| a + (part * f64::from(b - a)).round() as i32;
        Area::around((between(from.0, to.0), between(from.1, to.1)), size)
    });
    write_label(area, &label, &along, Some(number), places, false)
}

/// Writes a label at the best free place, if there is one.
fn write_label<DB: DrawingBackend>(
    area: &DrawingArea<DB, Shift>,
    label: &str,
    candidates: &[Area],
    own: Option<usize>,
    places: &mut Places,
    is_marked: bool,
) -> Result<(), Failure<DB>> {
    if label.is_empty() {
        return Ok(());
    }
    let Some(place) = places.take(candidates, own) else { return Ok(()) };
    let corners = [(place.left, place.top + 1), (place.right, place.bottom - 1)];
    // A white background keeps the label readable over dots and lines.
    if is_marked || places.covers(&place) {
        area.draw(&Rectangle::new(corners, WHITE.mix(0.85).filled()))?;
    }
    let middle = ((place.left + place.right) / 2, (place.top + place.bottom) / 2 + 2);
    if is_marked {
        area.draw(&Rectangle::new(corners, MARKED.stroke_width(2)))?;
    }
    let room = place.right - place.left;
    let text = style(fitting(area, label, SMALL, room)?);
    area.write(label, &text.pos(Pos::new(HPos::Center, VPos::Center)), middle)
}

/// The size of a label with some space around it.
fn label_size<DB: DrawingBackend>(
    area: &DrawingArea<DB, Shift>,
    label: &str,
) -> Result<(i32, i32), Failure<DB>> {
    Ok((area.text_width(label, SMALL)? as i32 + 10, HIGH))
}

/// The label on one line, cut off where it is too long to be readable.
fn cut_off(label: &str, long: usize) -> String {
    let label = printable(label).replace('\n', " ");
    if label.chars().count() <= long {
        return label;
    }
    let kept: String = label.chars().take(long - 1).collect();
    format!("{}…", kept.trim_end())
}
