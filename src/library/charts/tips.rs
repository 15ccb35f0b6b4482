//! Tooltips with the values of a figure, in an image map, which needs no script.

use super::placing::Area;
use super::times::moment;
use super::words::edge;
use super::{Axis, Kind, Point, Series, Ticks};
use crate::text::escape;
use pillars_core::number::{grouped, label, short};
use std::fmt::Write;

/// Series with more points have no tooltips, because they would hide one another.
const MOST: usize = 100;

/// Half the width and the height of the area that belongs to a dot, in pixels.
const HALF: i32 = 14;

/// A tooltip, and the part of the figure to which it belongs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tip {
    area: Area,
    text: String,
}

/// Collects the tooltips while a chart is drawn.
pub struct Tips<'a> {
    across: &'a Axis,
    plot: Area,
    tips: Vec<Tip>,
}

impl<'a> Tips<'a> {
    pub fn new(across: &'a Axis, plot: Area) -> Self {
        Self { across, plot, tips: vec![] }
    }

    /// Adds a tooltip for a rectangle, given by two corners.
    pub fn add(&mut self, series: &Series, point: &Point, (a, b): ((i32, i32), (i32, i32))) {
        let (left, right) = (a.0.min(b.0), a.0.max(b.0));
        let (top, bottom) = (a.1.min(b.1), a.1.max(b.1));
        if series.points.len() <= MOST
            && self.plot.contains(((left + right) / 2, (top + bottom) / 2))
        {
            let area = Area { left, top, right, bottom };
            self.tips.push(Tip { area, text: text(series, point, self.across) });
        }
    }

    /// Adds a tooltip for a point and its surroundings.
    pub fn add_dot(&mut self, series: &Series, point: &Point, (x, y): (i32, i32)) {
        self.add(series, point, ((x - HALF, y - HALF), (x + HALF, y + HALF)));
    }

    /// The tooltips, with the topmost first, as an image map requires.
    pub fn done(mut self) -> Vec<Tip> {
        self.tips.reverse();
        self.tips
    }
}

fn text(series: &Series, point: &Point, across: &Axis) -> String {
    let ticks = &across.ticks;
    let number = |value: f64| label(value, 4);
    let (name, y) = (&series.name, number(point.y));
    let x = match ticks {
        Ticks::Times => moment(point.x),
        Ticks::Names(names) => names.get(point.x as usize).cloned().unwrap_or_default(),
        Ticks::Numbers => match across.larger_unit() {
            Some((unit, symbol)) => format!("{} {symbol}", short(point.x / unit, 6)),
            None => number(point.x),
        },
    };
    if let Some(sample) = &series.sample {
        let end = sample.edges.iter().find(|end| **end > point.x).unwrap_or(&point.x);
        let (count, from, to) =
            (grouped(point.y as usize), edge(point.x, ticks), edge(*end, ticks));
        return format!("{name}: {count} from {from} to {to}");
    }
    match series.kind {
        Kind::Dots if point.bar > 0.0 => {
            format!("{name}: {y} ± {} at {x}", short(point.bar, 2))
        }
        _ => format!("{name}: {y} at {x}"),
    }
}

/// The image map and its name, for a figure that is drawn at twice its size on the page.
pub fn map(tips: &[Tip]) -> Option<(String, String)> {
    let mut areas = String::new();
    for Tip { area, text } in tips {
        let [left, top, right, bottom] =
            [area.left, area.top, area.right, area.bottom].map(|pixel| pixel / 2);
        // Writing to a `String` cannot fail.
        let _ = write!(
            areas,
            "<area coords=\"{left},{top},{right},{bottom}\" title=\"{}\">",
            escape(text)
        );
    }
    // Different image maps on one page need different names, so the name contains a hash of the content (FNV-1a).
    let hash = areas.bytes().fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)
    });
    let name = format!("values-{hash:016x}");
    let map = format!("<map name=\"{name}\">{areas}</map>");
    (!tips.is_empty()).then_some((name, map))
}
