//! States, and the transitions between them.

use super::super::draw::{COLOURS, MARGIN, TEXT};
use super::super::placing::{Area, Point};
use super::sketch::{arc, light};
use super::{CENTRE, Diagram, TOP, WIDTH};
use crate::text::printable;
use pillars_core::number::{self, grouped};
use plotters::style::WHITE;
use std::collections::BTreeMap;

/// The largest number of states in a row, and of the columns and rows of a grid.
const IN_A_ROW: usize = 8;
const IN_A_GRID: (usize, usize) = (5, 4);
const BOX_HEIGHT: i32 = 56;
const LOOP_RADIUS: f64 = 26.0;

/// The places of the states that are drawn, about the vertical position 0.
struct Layout {
    centres: BTreeMap<usize, Point>,
    box_width: i32,
    /// The horizontal distance between neighbours.
    spacing: i32,
    /// The centre of a transition from a state to itself, from that of the state.
    own_loop: Point,
}

struct Arrow {
    way: Vec<Point>,
    label: String,
    label_at: Point,
}

impl Diagram {
    /// Draws the first of these states, and the transitions between them, each from one state to
    /// another with its rate or probability. Pairs of whole numbers stand in a grid, other states in a
    /// row.
    #[doc(hidden)]
    pub fn states(title: &str, names: &[String], moves: &[(usize, usize, f64)]) -> Self {
        let names: Vec<&str> = names.iter().map(|name| name.trim_matches('"')).collect();
        let layout = Layout::grid(&names).unwrap_or_else(|| Layout::row(&names));
        let is_drawn = |state: &usize| layout.centres.contains_key(state);
        let moves: Vec<_> = moves.iter().filter(|it| is_drawn(&it.0) && is_drawn(&it.1)).collect();
        let arrow = |(from, to, weight): &&_| layout.arrow(*from, *to, number::label(*weight, 3));
        let arrows: Vec<Arrow> = moves.iter().map(arrow).collect();

        let labels = || arrows.iter().map(|arrow| &arrow.label_at);
        let levels = || labels().chain(layout.centres.values()).map(|point| point.1);
        let down = TOP + BOX_HEIGHT / 2 - levels().min().unwrap_or(0);
        let height = down + levels().max().unwrap_or(0) + BOX_HEIGHT / 2 + MARGIN;
        let moved = |(x, y): Point| (x, y + down);

        let told = moves.iter().map(|(from, to, weight)| {
            format!("{} to {}: {}", names[*from], names[*to], number::label(*weight, 3))
        });
        let words = format!("Transitions from {}.", told.collect::<Vec<_>>().join("; "));
        let words = if moves.is_empty() { "No transitions.".to_owned() } else { words };
        let caption = match layout.centres.len() {
            drawn if drawn == names.len() => String::new(),
            drawn => format!("The first {drawn} of {} states.", grouped(names.len())),
        };
        let mut drawn = Self::new(title, height, words, &caption);

        for ((from, to, _), Arrow { way, .. }) in moves.iter().zip(&arrows) {
            let colour = COLOURS[if from == to { 2 } else { usize::from(to < from) }];
            drawn.sketch.curved_arrow(way.iter().copied().map(moved).collect(), colour, 3);
        }
        for Arrow { label, label_at, .. } in &arrows {
            let (middle, width) = (moved(*label_at), label_width(label));
            drawn.sketch.block(Area::around(middle, (width, 24)), WHITE, WHITE, 1);
            drawn.sketch.text(middle, label, 22.0, width);
        }
        for (state, centre) in &layout.centres {
            let area = Area::around(moved(*centre), (layout.box_width, BOX_HEIGHT));
            drawn.sketch.block(area, light(COLOURS[5]), COLOURS[0], 3);
            drawn.sketch.text(moved(*centre), names[*state], TEXT, layout.box_width - 12);
        }
        drawn
    }
}

impl Layout {
    fn row(names: &[&str]) -> Self {
        let count = names.len().min(IN_A_ROW);
        let spacing = ((WIDTH - 2 * MARGIN) / count as i32).min(340);
        let longest =
            names[..count].iter().map(|name| printable(name).chars().count()).max().unwrap_or(0);
        let centre = |state: usize| (state, (across(state, count, spacing), 0));
        Self {
            centres: (0..count).map(centre).collect(),
            box_width: (17 * longest.min(20) as i32 + 30).clamp(64, spacing - 76),
            spacing,
            own_loop: (0, -BOX_HEIGHT / 2 - 18),
        }
    }

    fn grid(names: &[&str]) -> Option<Self> {
        let pair = |name: &&str| {
            let (x, y) = name.strip_prefix('(')?.strip_suffix(')')?.split_once(", ")?;
            Some((x.parse::<i64>().ok()?, y.parse::<i64>().ok()?))
        };
        let pairs: Vec<(i64, i64)> = names.iter().map(pair).collect::<Option<_>>()?;
        let first = |part: fn(&(i64, i64)) -> i64, most: usize| {
            let mut values: Vec<i64> = pairs.iter().map(part).collect();
            values.sort_unstable();
            values.dedup();
            values.truncate(most);
            values
        };
        let (columns, rows) = (first(|it| it.0, IN_A_GRID.0), first(|it| it.1, IN_A_GRID.1));
        let spacing = 250;
        let centre = |(state, (x, y)): (usize, &(i64, i64))| {
            let (column, row) = (columns.binary_search(x).ok()?, rows.binary_search(y).ok()?);
            Some((state, (across(column, columns.len(), spacing), 210 * row as i32)))
        };
        let centres: BTreeMap<_, _> = pairs.iter().enumerate().filter_map(centre).collect();
        let (box_width, own_loop) = (116, (64, -BOX_HEIGHT / 2 - 16));
        (!centres.is_empty()).then_some(Self { centres, box_width, spacing, own_loop })
    }

    /// An arrow between neighbours is straight, and keeps to the left of the one that comes back. A
    /// longer one bends to the left, around the states between.
    fn arrow(&self, from: usize, to: usize, label: String) -> Arrow {
        let (start, end) = (self.centres[&from], self.centres[&to]);
        let boxes = [start, end].map(|centre| Area::around(centre, (self.box_width, BOX_HEIGHT)));
        let is_outside = |point: &Point| !boxes.iter().any(|area| area.contains(*point));
        if from == to {
            let (x, y) = (start.0 + self.own_loop.0, start.1 + self.own_loop.1);
            let mut way = arc((x, y), LOOP_RADIUS, -0.4, 0.6);
            way.retain(is_outside);
            return Arrow { way, label, label_at: (x, y - LOOP_RADIUS as i32 - 16) };
        }

        let (dx, dy) = (f64::from(end.0 - start.0), f64::from(end.1 - start.1));
        let length = dx.hypot(dy);
        let point = |along: f64, left: f64| {
            let (x, y) = (along * dx + left * dy / length, along * dy - left * dx / length);
            (start.0 + x.round() as i32, start.1 + y.round() as i32)
        };
        let parts = (0..=200).map(|step| f64::from(step) / 200.0);
        let steps = (length / f64::from(self.spacing)).round();
        if steps <= 1.0 {
            let mut way: Vec<_> = parts.map(|part| point(part, 11.0)).filter(is_outside).collect();
            way.drain(1..way.len() - 1);
            let clear = (f64::from(label_width(&label)) * dy.abs() + 30.0 * dx.abs()) / length;
            return Arrow { way, label, label_at: point(0.5, 17.0 + clear / 2.0) };
        }
        let bend = 64.0 * steps;
        // The ends keep clear of the middle of a box, where its own loop stands.
        let inset = 0.15 * f64::from(self.box_width) / length;
        let on_arc =
            |part: f64| point(inset + part * (1.0 - 2.0 * inset), 4.0 * part * (1.0 - part) * bend);
        let way = parts.map(on_arc).filter(is_outside).collect();
        Arrow { way, label, label_at: on_arc(0.5) }
    }
}

fn label_width(label: &str) -> i32 {
    14 * label.len() as i32 + 6
}

/// The horizontal position of one of `count` columns.
fn across(column: usize, count: usize, spacing: i32) -> i32 {
    CENTRE + spacing * (2 * column as i32 + 1 - count as i32) / 2
}
