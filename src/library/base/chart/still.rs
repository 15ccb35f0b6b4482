//! The figure that stands for a moving picture in print, and where scripts do not run.

use super::diagram::sketch::Sketch;
use super::figure::{Canvas, Failure, Picture};
use super::placing::Point;
use super::tips::Tip;
use plotters::coord::Shift;
use plotters::prelude::{Circle, Color, DrawingArea, PathElement, RGBColor};

pub const WIDTH: i32 = 1280;

pub struct Still {
    pub sheet: Sheet,
    pub height: i32,
    pub words: String,
    pub caption: String,
}

impl Picture for Still {
    fn size(&self) -> (u32, u32) {
        (WIDTH as u32, self.height as u32)
    }

    fn words(&self) -> String {
        self.words.clone()
    }

    fn caption(&self) -> Option<String> {
        Some(self.caption.clone())
    }

    fn is_still(&self) -> bool {
        true
    }

    fn draw<DB: Canvas>(&self, area: &DrawingArea<DB, Shift>) -> Result<Vec<Tip>, Failure<DB>> {
        self.sheet.draw(area)?;
        Ok(vec![])
    }
}

/// A sketch with lines on top that may have sharp corners.
#[derive(Default)]
pub struct Sheet {
    pub sketch: Sketch,
    lines: Vec<(Vec<Point>, RGBColor, u32)>,
}

impl Sheet {
    pub fn line(&mut self, points: Vec<Point>, colour: RGBColor, width: u32) {
        self.lines.push((points, colour, width));
    }

    fn draw<DB: Canvas>(&self, area: &DrawingArea<DB, Shift>) -> Result<(), Failure<DB>> {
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
