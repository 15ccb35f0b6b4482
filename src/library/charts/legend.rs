//! The legend of a chart: a sample and the name of each series, in centred rows, and a key to unreliable values.

use super::figure::{Canvas, Failure};
use super::label::Label;
use super::pen::{INK, MARGIN, TEXT};
use super::placing::Area;
use super::scale::off_scale;
use super::series::{Look, error_bar, hollow_mark, joining_line, line, mark};
use super::{Chart, Kind, shapes, unreliable};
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
pub struct Legend {
    rows: Vec<Row>,
    /// The number of series for which there is no room.
    left_out: usize,
    /// The rows that explain how unreliable values are marked.
    key: Vec<Row>,
    width: i32,
}

struct Row {
    entries: Vec<(Swatch, Label)>,
    width: i32,
}

/// What stands before a name.
#[derive(Clone, Copy)]
enum Swatch {
    Series(Kind, Look),
    JoinedDots(Look),
    HollowDot,
    HollowBar,
    Arrow,
    /// A doubt about the whole chart.
    QuestionMark,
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
    /// Arranges the series of `named` in as many rows as they need, or as `height` allows. The key explains the marks
    /// in `charts`, and is never left out, because a saved figure has no caption.
    pub fn new(named: Option<&Chart>, charts: &[Chart], width: i32, height: i32) -> Self {
        let room = width - 2 * MARGIN;
        let mut key = arranged(key(charts, true), room);
        if height_of(&key) + LINE_HEIGHT > height {
            key = arranged(self::key(charts, false), room);
        }

        let mut rows = arranged(named.map(entries).unwrap_or_default(), room);
        let mut taken = height_of(&key);
        let fits = |row: &&Row| {
            taken += row.height();
            taken <= height
        };
        let shown = rows.iter().take_while(fits).count().clamp(1, ROWS).min(rows.len());
        let left_out = rows.drain(shown..).map(|row| row.entries.len()).sum();
        let is_absent = named.is_none() && key.is_empty();
        Self { rows, left_out, key, width: if is_absent { 0 } else { width } }
    }

    /// The height of the legend and of the space below it.
    pub fn height(&self) -> i32 {
        let rows = height_of(&self.rows) + height_of(&self.key);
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
        let mut middle = self.draw_rows(area, &self.rows, top + LINE_HEIGHT / 2)?;
        if self.left_out > 0 {
            let more = Label::fitted(&format!("and {} more", self.left_out), TEXT, self.width, 1);
            more.write(area, HPos::Center, (self.width / 2, middle))?;
            middle += LINE_HEIGHT;
        }
        self.draw_rows(area, &self.key, middle).map(drop)
    }

    /// Draws rows, the first at the height `middle`, and returns the height for the next row.
    fn draw_rows<DB: Canvas>(
        &self,
        area: &DrawingArea<DB, Shift>,
        rows: &[Row],
        mut middle: i32,
    ) -> Result<i32, Failure<DB>> {
        for row in rows {
            let mut left = (self.width - row.width) / 2;
            for (swatch, name) in &row.entries {
                swatch.draw(area, (left, middle))?;
                name.write(area, HPos::Left, (left + INDENT, middle))?;
                left += INDENT + name.width() + APART;
            }
            middle += row.height();
        }
        Ok(middle)
    }
}

fn entries(chart: &Chart) -> Vec<(Swatch, String)> {
    let listed = chart.series.iter().zip(Look::all(chart)).filter(|(series, _)| series.is_listed);
    let swatch = |kind, look| match kind {
        Kind::Dots if chart.joins_dots => Swatch::JoinedDots(look),
        _ => Swatch::Series(kind, look),
    };
    listed.map(|(series, look)| (swatch(series.kind, look), series.name.clone())).collect()
}

/// The entries that explain unreliable values. A small chart has room only for the word itself.
fn key(charts: &[Chart], has_room: bool) -> Vec<(Swatch, String)> {
    let marked = |chart: &Chart| {
        let first = chart.series.iter().find(|series| series.unreliable.contains(&true));
        first.map(|series| series.kind)
    };
    let causes = |has_marks: bool| {
        let charts = charts.iter().filter(|chart| has_room && marked(chart).is_some() == has_marks);
        unreliable::with_causes(charts.flat_map(|chart| &chart.doubts))
    };

    let mut key = vec![];
    if let Some(kind) = charts.iter().find_map(marked) {
        key.push((
            if kind == Kind::Bars { Swatch::HollowBar } else { Swatch::HollowDot },
            causes(true),
        ));
    }
    if has_room && charts.iter().any(|chart| !off_scale(chart).is_empty()) {
        key.push((Swatch::Arrow, "off the scale".to_owned()));
    }
    if charts.iter().any(|chart| !chart.doubts.is_empty() && marked(chart).is_none()) {
        key.push((Swatch::QuestionMark, causes(false)));
    }
    key
}

/// Fills rows that are no wider than `room`.
fn arranged(entries: Vec<(Swatch, String)>, room: i32) -> Vec<Row> {
    let mut rows: Vec<Row> = vec![];
    for (swatch, name) in entries {
        let name = Label::fitted(&name, TEXT, room - INDENT, 2);
        let (width, entry) = (INDENT + name.width(), (swatch, name));
        match rows.last_mut() {
            Some(row) if row.width + APART + width <= room => {
                row.entries.push(entry);
                row.width += APART + width;
            }
            _ => rows.push(Row { entries: vec![entry], width }),
        }
    }
    rows
}

fn height_of(rows: &[Row]) -> i32 {
    rows.iter().map(Row::height).sum()
}

impl Swatch {
    fn draw<DB: Canvas>(
        self,
        area: &DrawingArea<DB, Shift>,
        (left, middle): (i32, i32),
    ) -> Result<(), Failure<DB>> {
        let centre = left + SWATCH / 2;
        match self {
            Self::Series(kind, look) => swatch(area, kind, look, (left, middle)),
            Self::JoinedDots(look) => {
                joining_line(area, vec![(left, middle), (left + SWATCH, middle)], look)?;
                swatch(area, Kind::Dots, look, (left, middle))
            }
            Self::HollowDot => hollow_mark(area, (centre, middle), Look::plain(INK)),
            Self::HollowBar => {
                let corners = [(centre - 16, middle - 14), (centre + 16, middle + 14)];
                area.draw(&Rectangle::new(corners, INK.stroke_width(3)))
            }
            Self::Arrow => shapes::arrow(area, centre, (middle + 14, middle - 16), INK),
            Self::QuestionMark => {
                Label::fitted("?", TEXT, SWATCH, 1).write(area, HPos::Center, (centre, middle))
            }
        }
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
