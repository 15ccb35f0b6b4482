//! A sketch with lines on top that may have sharp corners.

use super::super::diagram::sketch::Sketch;
use super::super::figure::{Canvas, Failure};
use super::super::placing::Point;
use plotters::coord::Shift;
use plotters::prelude::{Circle, Color, DrawingArea, PathElement, RGBColor};

#[derive(Default)]
pub struct Sheet {
    pub sketch: Sketch,
    lines: Vec<(Vec<Point>, RGBColor, u32)>,
}

impl Sheet {
    pub fn line(&mut self, points: Vec<Point>, colour: RGBColor, width: u32) {
        self.lines.push((points, colour, width));
    }

    pub fn draw<DB: Canvas>(&self, area: &DrawingArea<DB, Shift>) -> Result<(), Failure<DB>> {
        self.sketch.draw(area)?;
        for (points, colour, width) in &self.lines {
            let stroke = colour.stroke_width(*width);
            if !DB::PIXELS {
                area.draw(&PathElement::new(points.clone(), stroke))?;
                continue;
            }
            // In a bitmap, plotters leaves holes where a wide line turns sharply.
            for segment in points.windows(2) {
                area.draw(&PathElement::new(segment, stroke))?;
            }
            for joint in points.iter().skip(1).rev().skip(1).filter(|_| *width > 2) {
                area.draw(&Circle::new(*joint, *width / 2, colour.filled()))?;
            }
        }
        Ok(())
    }
}
