//! The legend of a chart: a sample and the name of each series, in centred rows.

use super::figure::{Canvas, Failure};
use super::label::Label;
use super::pen::{MARGIN, TEXT};
use super::placing::Area;
use super::series::{Look, error_bar, line, mark};
use super::{Chart, Kind, shapes};
use plotters::coord::Shift;
use plotters::prelude::{Color as _, DrawingArea, Rectangle};
use plotters::style::text_anchor::HPos;

const LINE_HEIGHT: i32 = 42;
const SWATCH: i32 = 56;
/// The distance from the beginning of an entry to its name.
const INDENT: i32 = SWATCH + 12;
/// The distance between two entries.
const APART: i32 = 44;
/// The largest number of rows; more would leave no room for the plot.
const ROWS: usize = 8;

/// A legend, arranged for a width.
#[derive(Default)]
pub struct Legend {
    rows: Vec<Row>,
    /// The number of series for which there is no room.
    left_out: usize,
    width: i32,
}

struct Row {
    entries: Vec<(Kind, Look, Label)>,
    width: i32,
}

impl Row {
    fn height(&self) -> i32 {
        LINE_HEIGHT + self.entries.iter().map(|(.., name)| name.further()).max().unwrap_or(0)
    }
}

/// Whether a chart needs no legend, because the title or the axis already names its only series.
pub fn is_named_elsewhere(chart: &Chart) -> bool {
    let is_bars = matches!(&chart.series[..], [series] if series.kind == Kind::Bars);
    is_named_in_words(chart) || is_bars && !chart.y.label.is_empty()
}

/// Whether the chart has one series, whose name stands in its title or on its axis.
pub fn is_named_in_words(chart: &Chart) -> bool {
    let [series] = &chart.series[..] else { return false };
    let name = series.name.to_lowercase();
    [&chart.title, &chart.y.label].iter().any(|text| text.to_lowercase().contains(&name))
}

impl Legend {
    /// Arranges the series of a chart in as many rows as they need, or as `height` allows.
    pub fn new(chart: &Chart, width: i32, height: i32) -> Self {
        let room = width - 2 * MARGIN;
        let mut rows: Vec<Row> = vec![];
        for (series, look) in chart.series.iter().zip(Look::all(chart)) {
            let name = Label::fitted(&series.name, TEXT, room - INDENT, 2);
            let (width, entry) = (INDENT + name.width(), (series.kind, look, name));
            match rows.last_mut() {
                Some(row) if row.width + APART + width <= room => {
                    row.entries.push(entry);
                    row.width += APART + width;
                }
                _ => rows.push(Row { entries: vec![entry], width }),
            }
        }
        let mut taken = 0;
        let fits = |row: &&Row| {
            taken += row.height();
            taken <= height
        };
        let shown = rows.iter().take_while(fits).count().clamp(1, ROWS).min(rows.len());
        let left_out = rows.drain(shown..).map(|row| row.entries.len()).sum();
        Self { rows, left_out, width }
    }

    /// The height of the legend and of the space below it.
    pub fn height(&self) -> i32 {
        let rows: i32 = self.rows.iter().map(Row::height).sum();
        match (self.width, self.left_out) {
            (0, _) => 0,
            (_, 0) => rows + 16,
            _ => rows + LINE_HEIGHT + 16,
        }
    }

    pub fn draw<DB: Canvas>(
        &self,
        area: &DrawingArea<DB, Shift>,
        top: i32,
    ) -> Result<(), Failure<DB>> {
        let mut middle = top + LINE_HEIGHT / 2;
        for row in &self.rows {
            let mut left = (self.width - row.width) / 2;
            for (kind, look, name) in &row.entries {
                swatch(area, *kind, *look, (left, middle))?;
                name.write(area, HPos::Left, (left + INDENT, middle))?;
                left += INDENT + name.width() + APART;
            }
            middle += row.height();
        }
        if self.left_out > 0 {
            let more = Label::fitted(&format!("and {} more", self.left_out), TEXT, self.width, 1);
            more.write(area, HPos::Center, (self.width / 2, middle))?;
        }
        Ok(())
    }
}

fn swatch<DB: Canvas>(
    area: &DrawingArea<DB, Shift>,
    kind: Kind,
    look: Look,
    (left, middle): (i32, i32),
) -> Result<(), Failure<DB>> {
    let centre = left + SWATCH / 2;
    let all = Area { left: 0, top: 0, right: i32::MAX, bottom: i32::MAX };
    match kind {
        Kind::Line | Kind::Steps => {
            return line(area, vec![(left, middle), (left + SWATCH, middle)], look);
        }
        Kind::Scatter => {
            return shapes::dots(area, &all, [(centre, middle)].into_iter(), look.colour);
        }
        Kind::Histogram | Kind::Bars | Kind::Band => {
            let corners = ((centre - 16, middle - 14), (centre + 16, middle + 14));
            return shapes::block(area, &all, corners, look.colour);
        }
        Kind::Area(colour) => {
            let corners = [(centre - 16, middle - 14), (centre + 16, middle + 14)];
            return area.draw(&Rectangle::new(corners, colour.filled()));
        }
        Kind::Dots => {}
    }
    error_bar(area, centre, middle - 17, middle + 17, look)?;
    mark(area, (centre, middle), look)
}
