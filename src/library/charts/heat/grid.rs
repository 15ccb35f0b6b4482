//! Arranges and draws a heat map.

use super::super::figure::{Canvas, Failure, PHONE, Picture};
use super::super::label::{Label, SMALLEST};
use super::super::meaning::Meaning;
use super::super::names::{Names, Side};
use super::super::pen::{COLOURS, INK, Lettering, MARGIN, TEXT, style, width};
use super::super::placing::Area;
use super::super::tips::Tip;
use super::{HeatMap, Square, words};
use plotters::coord::Shift;
use plotters::prelude::*;
use plotters::style::text_anchor::{HPos, Pos, VPos};

/// The width of a page, which a map exceeds only if its texts need that.
const PAGE: i32 = 1280;
/// The usual least size of a square.
const SQUARE: (i32, i32) = (170, 76);
/// The space beside the text of a square, on both sides together.
const PADDING: i32 = 20;
/// The space between the names of the rows and the squares.
const GAP: i32 = 16;
/// The room for one line of an axis's label.
const LABEL: i32 = 44;
/// The hues of texts; black is too dark for the lettering.
const HUES: usize = 6;
const EMPTY: RGBColor = RGBColor(244, 244, 244);
/// The share of the full colour for the smallest number, for the largest, and for a square without one. Black letters
/// have a contrast of more than 4.5 on all of them, also where a dark page inverts the figure.
const FAINT: f64 = 0.1;
const STRONG: f64 = 0.52;
const PLAIN: f64 = 0.3;

/// A heat map, arranged for a width.
pub struct Grid<'a> {
    map: &'a HeatMap,
    width: i32,
    title: Label,
    across: Label,
    down: Label,
    /// The line below the squares that explains the hollow ones.
    key: Option<Label>,
    columns: Names,
    rows: Vec<Label>,
    /// The lines of each square.
    contents: Vec<Label>,
    /// The top left corner of the squares, and the size of one.
    corner: (i32, i32),
    square: (i32, i32),
}

impl<'a> Grid<'a> {
    /// The map on a page, or on as much more as it needs.
    pub fn new(map: &'a HeatMap) -> Self {
        let mut room = PAGE;
        loop {
            match Self::within(map, room) {
                Some(grid) => return grid,
                None => room += room / 8,
            }
        }
    }

    /// The map on at most this width, if all squares can be read then.
    fn within(map: &'a HeatMap, room: i32) -> Option<Self> {
        let rows = map.rows.iter().map(|name| Label::wrapped(name, TEXT, room.min(PAGE) / 4, 3));
        let rows: Vec<Label> = rows.collect();
        let names = rows.iter().map(Label::width).max().unwrap_or(0);
        let label = if map.y.is_empty() { 0 } else { LABEL };
        let (left, count) = (MARGIN / 2 + label + names + GAP, map.columns.len() as i32);

        let texts = map.squares.iter().flat_map(|it| [map.number(it), it.text.clone()]);
        let widest = texts.chain(map.columns.clone()).map(|text| width(&text, TEXT)).max();
        let wanted = (widest.unwrap_or(0) + 2 * PADDING).max(SQUARE.0);
        let wide = wanted.min((room - left - MARGIN / 2) / count);
        let contents = |size| {
            let content = |square: &Square| content(map, square, size, wide - PADDING / 2);
            map.squares.iter().map(content).collect::<Option<Vec<Label>>>()
        };
        let contents =
            contents(TEXT).or_else(|| contents(TEXT * SMALLEST)).filter(|_| wide >= 36)?;
        let further = contents.iter().chain(&rows).map(Label::further).max().unwrap_or(0);
        let high = (52 + further).max(SQUARE.1.min(wide));

        let needed = left + count * wide + MARGIN / 2;
        // The squares stand in the middle of the page, if there is as much room on their right as their names take.
        let width = (needed + left).max(room.min(PAGE * 2 / 3)).min(room);
        let left = left.max((width - count * wide) / 2);
        let title = Label::title(&map.title, width);
        let across = Label::fitted(&map.x, TEXT, (count * wide).max(width / 2), 2);
        let down = Label::fitted(&map.y, TEXT, high * rows.len() as i32 + 2 * MARGIN, 1);
        let columns = Names::new(&map.columns, f64::from(wide), 260);
        let label = if map.x.is_empty() { 0 } else { LABEL + across.further() };
        let top = MARGIN + 100 + title.further() + label + columns.further();
        let (corner, square) = ((left, top), (wide, high));
        let key =
            map.key().map(|key| Label::fitted(&format!("□ {key}"), TEXT, width - 2 * MARGIN, 3));
        Some(Self { map, width, title, across, down, key, columns, rows, contents, corner, square })
    }

    fn place(&self, at: usize) -> Area {
        let ((wide, high), count) = (self.square, self.map.columns.len());
        let left = self.corner.0 + wide * (at % count) as i32;
        let top = self.corner.1 + high * (at / count) as i32;
        Area { left, top, right: left + wide, bottom: top + high }
    }

    /// The lower edge of the squares.
    fn bottom(&self) -> i32 {
        self.place(self.map.squares.len() - 1).bottom
    }

    fn draw_axes<DB: Canvas>(&self, area: &DrawingArea<DB, Shift>) -> Result<(), Failure<DB>> {
        let ((left, top), (wide, high)) = (self.corner, self.square);
        let last = self.place(self.map.squares.len() - 1);
        self.columns.write(
            area,
            &|at| left + wide * at as i32 + wide / 2,
            Side::Above,
            top - 12,
        )?;
        let above = top - 24 - self.columns.further() - LABEL - self.across.further();
        self.across.write(area, HPos::Center, ((left + last.right) / 2, above))?;
        for (row, name) in (0..).zip(&self.rows) {
            let middle = top + high * row + high / 2 - name.further() / 2;
            name.write(area, HPos::Right, (left - GAP, middle))?;
        }
        let names = self.rows.iter().map(Label::width).max().unwrap_or(0);
        let at = (left - GAP - names - LABEL + 12, (top + last.bottom) / 2);
        // A single letter, such as R, is easier to read upright.
        let is_turned = self.down.width() > 30;
        let turn = if is_turned { FontTransform::Rotate270 } else { FontTransform::None };
        let look = style(self.down.size).transform(turn).pos(Pos::new(HPos::Center, VPos::Center));
        area.write(&self.down.lines[0], &look, at)
    }
}

/// The number of a square and its text below, if they fit.
fn content(map: &HeatMap, square: &Square, size: f64, room: i32) -> Option<Label> {
    let mut label = Label::whole(&square.text, size, room, 2)?;
    label.lines.insert(0, map.number(square));
    if label.lines[0].is_empty() {
        label.lines.remove(0);
    } else if square.text.is_empty() {
        label.lines.pop();
    }
    (label.width() <= room).then_some(label)
}

/// The hue stands for the text, and the strength for the number. Many different texts are no categories, and get no hues.
fn colour(map: &HeatMap, square: &Square, texts: &[&str], span: Option<(f64, f64)>) -> RGBColor {
    let meanings: Option<Vec<Meaning>> = texts.iter().map(|it| Meaning::of_outcome(it)).collect();
    let meanings = meanings.filter(|_| map.first_texts.is_empty());
    let hue = match texts.iter().position(|text| *text == square.text) {
        Some(at) if texts.len() <= HUES => meanings.map_or(COLOURS[at], |it| it[at].colour()),
        None if square.number.is_none() => return EMPTY,
        None if (1..=HUES).contains(&texts.len()) => RGBColor(110, 110, 110),
        _ => COLOURS[0],
    };
    // A hue must be recognisable even for the smallest number.
    let faint = if texts.is_empty() { FAINT } else { 2.0 * FAINT };
    let share = square.number.zip(span).map_or(PLAIN, |(number, (low, high))| {
        let part = (number / 2.0 - low / 2.0) / (high / 2.0 - low / 2.0);
        faint + (STRONG - faint) * part.clamp(0.0, 1.0)
    });
    let mixed = |part: u8| (255.0 - share * f64::from(255 - part)).round() as u8;
    RGBColor(mixed(hue.0), mixed(hue.1), mixed(hue.2))
}

impl Picture for Grid<'_> {
    fn size(&self) -> (u32, u32) {
        let key = self.key.as_ref().map_or(0, |key| LABEL + key.further());
        (self.width as u32, (self.bottom() + key + MARGIN) as u32)
    }

    fn words(&self) -> String {
        words::describe(self.map)
    }

    fn caption(&self) -> Option<String> {
        self.map.span().map(|_| "The larger the number, the stronger the colour.".to_owned())
    }

    fn for_phones(&self) -> Option<Self> {
        Self::within(self.map, PHONE)
    }

    fn draw<DB: Canvas>(&self, area: &DrawingArea<DB, Shift>) -> Result<Vec<Tip>, Failure<DB>> {
        area.fill(&WHITE)?;
        self.title.write(area, HPos::Center, (self.width / 2, MARGIN + 16))?;
        self.draw_axes(area)?;
        let (texts, span) = (self.map.texts(), self.map.span());
        for (at, (square, content)) in self.map.squares.iter().zip(&self.contents).enumerate() {
            let Area { left, top, right, bottom } = self.place(at);
            let corners = [(left + 2, top + 2), (right - 2, bottom - 2)];
            area.draw(&Rectangle::new(corners, colour(self.map, square, &texts, span).filled()))?;
            if !square.doubts.is_empty() {
                let inner = [(left + 10, top + 10), (right - 10, bottom - 10)];
                area.draw(&Rectangle::new(inner, WHITE.filled()))?;
                area.draw(&Rectangle::new(corners, INK.stroke_width(2)))?;
            }
            let middle = ((left + right) / 2, (top + bottom - content.further()) / 2);
            content.write_in(&BLACK, area, HPos::Center, middle)?;
        }
        if let Some(key) = &self.key {
            key.write(area, HPos::Center, (self.width / 2, self.bottom() + LABEL * 3 / 4))?;
        }
        Ok(vec![])
    }
}
