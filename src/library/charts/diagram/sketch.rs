//! The shapes of a diagram: lines, arrows, dots, boxes and texts, in the order in which they are
//! drawn.

use super::super::draw::{INK, Lettering, fitting, prepare_font, style};
use super::super::figure::Failure;
use super::super::placing::{Area, Point};
use plotters::coord::Shift;
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};

#[derive(Clone, Debug)]
enum Shape {
    Line { points: Vec<Point>, colour: RGBColor, width: u32 },
    Filled { points: Vec<Point>, colour: RGBColor },
    Dot { at: Point, radius: i32, colour: RGBColor },
    Block { area: Area, fill: RGBColor, border: RGBColor, width: u32 },
    Text { at: Point, text: String, size: f64, colour: RGBColor, room: i32, side: Side },
}

/// The horizontal alignment of a text: which part of it lies at the anchor point.
#[derive(Clone, Copy, Debug)]
enum Side {
    Middle,
    Beginning,
    End,
}

/// Shapes on a page, in pixels.
#[derive(Clone, Debug, Default)]
pub struct Sketch {
    shapes: Vec<Shape>,
}

/// The length of an arrowhead.
const HEAD: f64 = 22.0;

impl Sketch {
    /// Adds a line through these points.
    pub fn line(&mut self, points: Vec<Point>, colour: RGBColor, width: u32) {
        self.shapes.push(Shape::Line { points, colour, width });
    }

    /// Adds a line through these points with an arrowhead at the last one.
    pub fn arrow(&mut self, mut points: Vec<Point>, colour: RGBColor, width: u32) {
        let Some(tip) = points.pop() else { return };
        let Some(from) = points.last().copied() else { return };
        let (dx, dy) = (f64::from(tip.0 - from.0), f64::from(tip.1 - from.1));
        let long = dx.hypot(dy).max(1.0);
        let size = HEAD + f64::from(width);
        let at = |back: f64, side: f64| {
            let x = f64::from(tip.0) - (back * dx + side * dy) / long;
            let y = f64::from(tip.1) - (back * dy - side * dx) / long;
            (x.round() as i32, y.round() as i32)
        };
        points.push(at(size * 0.8, 0.0));
        self.line(points, colour, width);
        let head = vec![tip, at(size, size * 0.4), at(size, -size * 0.4)];
        self.shapes.push(Shape::Filled { points: head, colour });
    }

    /// Adds an arrow along a curve. Points that lie close together are left out: their rounding would show, and the last
    /// segment must be long enough to give the arrowhead a direction.
    pub fn curved_arrow(&mut self, mut points: Vec<Point>, colour: RGBColor, width: u32) {
        let distance = |a: &Point, b: &Point| f64::from(a.0 - b.0).hypot(f64::from(a.1 - b.1));
        let Some(tip) = points.pop() else { return };
        points.retain(|point| distance(point, &tip) >= HEAD);
        points.dedup_by(|point, kept| distance(point, kept) < 12.0);
        points.push(tip);
        self.arrow(points, colour, width);
    }

    /// Adds a filled circle.
    pub fn dot(&mut self, at: Point, radius: i32, colour: RGBColor) {
        self.shapes.push(Shape::Dot { at, radius, colour });
    }

    /// Adds a rectangle.
    pub fn block(&mut self, area: Area, fill: RGBColor, border: RGBColor, width: u32) {
        self.shapes.push(Shape::Block { area, fill, border, width });
    }

    /// Adds a text centred at a point. It is made smaller if it is wider than `room`.
    pub fn text(&mut self, at: Point, text: &str, size: f64, room: i32) {
        self.write(at, text, size, room, Side::Middle);
    }

    /// Adds a text that starts at a point.
    pub fn text_from(&mut self, at: Point, text: &str, size: f64, room: i32) {
        self.write(at, text, size, room, Side::Beginning);
    }

    /// Adds a text that ends at a point.
    pub fn text_to(&mut self, at: Point, text: &str, size: f64, room: i32) {
        self.write(at, text, size, room, Side::End);
    }

    fn write(&mut self, at: Point, text: &str, size: f64, room: i32, side: Side) {
        let text = text.to_owned();
        self.shapes.push(Shape::Text { at, text, size, colour: INK, room, side });
    }

    /// Draws all shapes, in the order in which they were added.
    pub fn draw<DB: DrawingBackend>(
        &self,
        area: &DrawingArea<DB, Shift>,
    ) -> Result<(), Failure<DB>> {
        prepare_font();
        area.fill(&WHITE)?;
        self.shapes.iter().try_for_each(|shape| draw(area, shape))
    }
}

fn draw<DB: DrawingBackend>(
    area: &DrawingArea<DB, Shift>,
    shape: &Shape,
) -> Result<(), Failure<DB>> {
    match shape {
        Shape::Line { points, colour, width } => {
            area.draw(&PathElement::new(points.clone(), colour.stroke_width(*width)))
        }
        Shape::Filled { points, colour } => {
            area.draw(&Polygon::new(points.clone(), colour.filled()))
        }
        Shape::Dot { at, radius, colour } => area.draw(&Circle::new(*at, *radius, colour.filled())),
        Shape::Block { area: block, fill, border, width } => {
            let corners = [(block.left, block.top), (block.right, block.bottom)];
            area.draw(&Rectangle::new(corners, fill.filled()))?;
            // As a path, because plotters ignores the stroke width of a rectangle in SVG. The path starts in the middle
            // of an edge, so that all four corners are joined.
            let Area { left, top, right, bottom } = *block;
            let start = ((left + right) / 2, top);
            let outline =
                [start, (right, top), (right, bottom), (left, bottom), (left, top), start];
            area.draw(&PathElement::new(outline, border.stroke_width(*width)))
        }
        Shape::Text { at, text, size, colour, room, side } => {
            let size = fitting(area, text, *size, *room)?;
            let across = match side {
                Side::Middle => HPos::Center,
                Side::Beginning => HPos::Left,
                Side::End => HPos::Right,
            };
            let look = style(size).color(colour).pos(Pos::new(across, VPos::Center));
            area.write(text, &look, *at)
        }
    }
}

/// A lighter version of a colour, on which text is readable.
pub fn light(RGBColor(red, green, blue): RGBColor) -> RGBColor {
    let towards_white = |part: u8| 255 - ((255 - u32::from(part)) * 3 / 10) as u8;
    RGBColor(towards_white(red), towards_white(green), towards_white(blue))
}

/// Points along a circular arc, clockwise. `from` and `to` are fractions of a full turn, with 0 at the top.
pub fn arc(centre: Point, radius: f64, from: f64, to: f64) -> Vec<Point> {
    let steps = ((to - from) * 90.0).ceil().max(1.0) as usize;
    let part = |step: usize| from + (to - from) * step as f64 / steps as f64;
    (0..=steps).map(|step| on_circle(centre, (radius, radius), part(step))).collect()
}

/// The point on a circle or an ellipse after the fraction `part` of a full turn, clockwise from the top.
pub fn on_circle(centre: Point, (rx, ry): (f64, f64), part: f64) -> Point {
    let (sine, cosine) = (part * std::f64::consts::TAU).sin_cos();
    (centre.0 + (rx * sine).round() as i32, centre.1 - (ry * cosine).round() as i32)
}
