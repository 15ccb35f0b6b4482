//! Names side by side, as under bars. They are wrapped if their words fit, and turned otherwise.

use super::figure::Failure;
use super::label::{Label, SMALLEST};
use super::pen::{Lettering, TEXT, style, width};
use plotters::coord::Shift;
use plotters::prelude::{DrawingArea, DrawingBackend, FontTransform};
use plotters::style::text_anchor::{HPos, Pos, VPos};

/// The least distance between two level names.
const GAP: i32 = 14;
/// The room for one line, across its direction.
const LINE: i32 = 30;
/// Names up to this width, such as numbers, are never turned.
const SHORT: i32 = 50;

/// The names of equally wide columns.
pub struct Names {
    /// The index and the label of each name that is shown. If the columns are narrower than a line is high, these are
    /// only every second, third and so on.
    shown: Vec<(usize, Label)>,
    is_turned: bool,
}

/// On which side of their columns the names stand.
#[derive(Clone, Copy)]
pub enum Side {
    Above,
    Below,
}

impl Names {
    /// Arranges the names of columns that are `column` pixels wide. A turned name is at most `height` long.
    pub fn new(names: &[String], column: f64, height: i32) -> Self {
        let room = column as i32 - GAP;
        let level = |size| {
            let labels = names.iter().map(|name| Label::whole(name, size, room, 3));
            labels.enumerate().map(|(at, label)| Some((at, label?))).collect::<Option<Vec<_>>>()
        };
        if let Some(shown) = level(TEXT).or_else(|| level(TEXT * SMALLEST)) {
            return Self { shown, is_turned: false };
        }
        let widest = names.iter().map(|name| width(name, TEXT)).max().unwrap_or(0);
        let is_turned = widest > SHORT;
        let needed = if is_turned { LINE } else { widest + GAP };
        let every = (f64::from(needed) / column.max(0.01)).ceil().max(1.0) as usize;
        let lines = (room / LINE).clamp(1, 2) as usize;
        let label = |(at, name): (usize, &String)| (at, Label::wrapped(name, TEXT, height, lines));
        Self { shown: names.iter().enumerate().step_by(every).map(label).collect(), is_turned }
    }

    /// The indexes of the names that are shown.
    pub fn shown(&self) -> impl Iterator<Item = usize> {
        self.shown.iter().map(|(at, _)| *at)
    }

    /// The indexes and the texts of the names, if each is one level line of the usual size.
    pub fn plain(&self) -> Option<Vec<(usize, String)>> {
        let plain = |(at, label): &(usize, Label)| match &label.lines[..] {
            [line] if !self.is_turned && label.size == TEXT => Some((*at, line.clone())),
            _ => None,
        };
        self.shown.iter().map(plain).collect()
    }

    /// The height beyond that of one level line.
    pub fn further(&self) -> i32 {
        let further = |(_, label): &(usize, Label)| match self.is_turned {
            true => (label.width() - LINE).max(0),
            false => label.further(),
        };
        self.shown.iter().map(further).max().unwrap_or(0)
    }

    /// Writes the names on one side of the height `y`. `middle` gives the position of a column.
    pub fn write<DB: DrawingBackend>(
        &self,
        area: &DrawingArea<DB, Shift>,
        middle: &dyn Fn(usize) -> i32,
        side: Side,
        y: i32,
    ) -> Result<(), Failure<DB>> {
        for (at, label) in &self.shown {
            let (first, end) = match side {
                Side::Above => (y - 11 - label.further(), HPos::Left),
                Side::Below => (y + 11, HPos::Right),
            };
            if !self.is_turned {
                label.write(area, HPos::Center, (middle(*at), first))?;
                continue;
            }
            let turned = style(label.size).transform(FontTransform::Rotate270);
            let turned = turned.pos(Pos::new(end, VPos::Center));
            let left = middle(*at) - label.further() / 2;
            for (nth, line) in (0..).zip(&label.lines) {
                area.write(line, &turned, (left + nth * label.spacing(), y))?;
            }
        }
        Ok(())
    }
}
