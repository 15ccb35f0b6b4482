//! Places labels near the things they name. Labels never overlap each other, and cover as few dots and lines as
//! possible.

use std::collections::BTreeMap;

/// A point in pixels.
pub type Point = (i32, i32);
/// A line between two points.
pub type Segment = (Point, Point);

/// The mark of a dot, and the ends of its error bar.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Dot {
    pub at: Point,
    pub top: i32,
    pub bottom: i32,
}

/// Spreads dots of different series sideways if they or their error bars would hide one another. The shift is limited
/// by the distance to the next x position, and heights do not change.
pub fn side_by_side(mut series: Vec<Vec<Dot>>, width: i32) -> Vec<Vec<Dot>> {
    let mut columns: BTreeMap<i32, Vec<(i32, i32, usize, usize)>> = BTreeMap::new();
    for (of, dots) in series.iter().enumerate() {
        for (nth, &Dot { at: (x, y), top, bottom }) in dots.iter().enumerate() {
            // Marks may overlap by a quarter of their width.
            let half = width * 3 / 8;
            let place = (top.min(y - half), bottom.max(y + half), of, nth);
            columns.entry(x).or_default().push(place);
        }
    }
    let places: Vec<i32> = columns.keys().copied().collect();
    let room = places.array_windows().map(|[left, right]| right - left).min().unwrap_or(i32::MAX);
    for dots in columns.values_mut() {
        dots.sort_unstable();
        // A long error bar may extend below the following dots, so carry the lowest end forward.
        let mut reach = i32::MIN;
        for (_, bottom, ..) in dots.iter_mut() {
            reach = reach.max(*bottom);
            *bottom = reach;
        }
        for hidden in dots.chunk_by_mut(|above, below| below.0 < above.1) {
            // Arrange the overlapping dots in the order of the legend.
            hidden.sort_unstable_by_key(|&(.., of, nth)| (of, nth));
            let (count, step) = (hidden.len() as i32, width.min(room / (hidden.len() as i32 + 1)));
            for (at, &(.., of, nth)) in hidden.iter().enumerate() {
                series[of][nth].at.0 += (2 * at as i32 + 1 - count) * step / 2;
            }
        }
    }
    series
}

/// A rectangle in pixels, including its borders.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Area {
    pub left: i32,
    pub top: i32,
    pub right: i32,
    pub bottom: i32,
}

impl Area {
    /// A rectangle of this size around a point.
    pub fn around((x, y): Point, (width, height): (i32, i32)) -> Self {
        let (left, top) = (x - width / 2, y - height / 2);
        Self { left, top, right: left + width, bottom: top + height }
    }

    /// Whether a point lies in the rectangle.
    pub fn contains(&self, (x, y): Point) -> bool {
        (self.left..=self.right).contains(&x) && (self.top..=self.bottom).contains(&y)
    }

    fn meets(&self, other: &Self) -> bool {
        self.left <= other.right
            && other.left <= self.right
            && self.top <= other.bottom
            && other.top <= self.bottom
    }

    fn is_within(&self, other: &Self) -> bool {
        self.left >= other.left
            && self.right <= other.right
            && self.top >= other.top
            && self.bottom <= other.bottom
    }

    /// The part of a line that lies in the rectangle (Liang and Barsky, 1984).
    pub fn clips(&self, (a, b): Segment) -> Option<Segment> {
        let (dx, dy) = (f64::from(b.0 - a.0), f64::from(b.1 - a.1));
        let (mut from, mut to) = (0.0f64, 1.0f64);
        let borders = [
            (-dx, a.0 - self.left),
            (dx, self.right - a.0),
            (-dy, a.1 - self.top),
            (dy, self.bottom - a.1),
        ];
        for (outwards, room) in borders {
            let at = f64::from(room) / outwards;
            if outwards == 0.0 {
                if room < 0 {
                    return None;
                }
            } else if outwards < 0.0 {
                from = from.max(at);
            } else {
                to = to.min(at);
            }
        }
        let along =
            |part: f64| (a.0 + (part * dx).round() as i32, a.1 + (part * dy).round() as i32);
        (from <= to).then(|| (along(from), along(to)))
    }
}

/// The obstacles for new labels: everything that has been drawn so far.
#[derive(Debug)]
pub struct Places {
    pub bounds: Area,
    /// Existing labels, which a new label must not overlap.
    pub labels: Vec<Area>,
    /// Dots and similar marks, which a label should avoid.
    pub dots: Vec<Area>,
    /// Lines, which a label may cover if it must.
    pub lines: Vec<Segment>,
}

impl Places {
    /// Chooses and reserves the free candidate that covers the fewest dots and lines; earlier candidates are preferred.
    /// `own` is the index of the line that the label belongs to, which does not count as an obstacle.
    pub fn take(&mut self, candidates: &[Area], own: Option<usize>) -> Option<Area> {
        let free = |area: &Area| {
            area.is_within(&self.bounds) && !self.labels.iter().any(|other| other.meets(area))
        };
        let cost = |area: &Area, nth: usize| {
            let dots = self.dots.iter().filter(|dot| dot.meets(area)).count();
            let crosses = |(number, line): &(usize, &Segment)| {
                Some(*number) != own && area.clips(**line).is_some()
            };
            let lines = self.lines.iter().enumerate().filter(crosses).count();
            40 * dots + 12 * lines + nth
        };
        let places = candidates.iter().enumerate().filter(|(_, area)| free(area));
        let best = places.min_by_key(|(nth, area)| cost(area, *nth)).map(|(_, area)| *area)?;
        self.labels.push(best);
        Some(best)
    }

    /// Whether a label at `place` would cover a dot or a line.
    pub fn covers(&self, place: &Area) -> bool {
        self.dots.iter().any(|dot| dot.meets(place))
            || self.lines.iter().any(|line| place.clips(*line).is_some())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const BOX: Area = Area { left: 10, top: 10, right: 20, bottom: 20 };

    #[test]
    fn marks_that_would_hide_each_other_stand_side_by_side() {
        let apart = |series: [&[Point]; 3]| {
            let dot = |&at: &Point| Dot { at, top: at.1, bottom: at.1 };
            let dots = series.map(|points| points.iter().map(dot).collect());
            side_by_side(dots.to_vec(), 20).into_iter().map(places).collect::<Vec<_>>()
        };
        let all = apart([&[(0, 50), (100, 50)], &[(0, 55), (100, 90)], &[(0, 95), (100, 95)]]);
        assert_eq!(all[0], [(-10, 50), (100, 50)]);
        assert_eq!(all[1], [(10, 55), (90, 90)]);
        assert_eq!(all[2], [(0, 95), (110, 95)]);
        // If the x positions are close together, the dots move less, so that they do not reach their neighbours.
        let all = apart([&[(0, 5), (12, 5)], &[(0, 5), (12, 5)], &[]]);
        assert_eq!(all[..2], [[(-2, 5), (10, 5)], [(2, 5), (14, 5)]]);
    }

    fn places(dots: Vec<Dot>) -> Vec<Point> {
        dots.into_iter().map(|dot| dot.at).collect()
    }

    #[test]
    fn error_bars_that_would_hide_each_other_stand_side_by_side() {
        let across = |bars: [(i32, i32); 3]| {
            let dot =
                |(top, bottom): (i32, i32)| vec![Dot { at: (50, (top + bottom) / 2), top, bottom }];
            let moved = side_by_side(bars.map(dot).to_vec(), 20);
            moved.into_iter().flat_map(places).map(|(x, _)| x).collect::<Vec<_>>()
        };
        assert_eq!(across([(0, 40), (60, 100), (120, 160)]), [50, 50, 50]);
        assert_eq!(across([(90, 160), (0, 40), (60, 100)]), [40, 50, 60]);
        // The first error bar overlaps both others, which do not overlap each other.
        assert_eq!(across([(0, 200), (10, 50), (100, 140)]), [30, 50, 70]);
    }

    #[test]
    fn lines_are_clipped() {
        for (line, part) in [
            (((0, 15), (30, 15)), Some(((10, 15), (20, 15)))),
            (((12, 12), (18, 14)), Some(((12, 12), (18, 14)))),
            (((0, 0), (30, 30)), Some(((10, 10), (20, 20)))),
            (((15, 30), (15, 0)), Some(((15, 20), (15, 10)))),
            (((0, 5), (30, 5)), None),
            (((0, 25), (5, 30)), None),
            (((0, 12), (12, 0)), None),
        ] {
            assert_eq!(BOX.clips(line), part, "{line:?}");
        }
    }

    #[test]
    fn a_label_takes_the_first_free_place_with_the_fewest_obstacles() {
        let bounds = Area { left: 0, top: 0, right: 100, bottom: 100 };
        let (labels, dots) = (vec![BOX], vec![Area::around((50, 50), (4, 4))]);
        let mut places = Places { bounds, labels, dots, lines: vec![((0, 80), (100, 80))] };
        let at = |x, y| Area::around((x, y), (10, 10));
        let outside = at(98, 50);
        // The candidates lie on a label, out of bounds, on a dot, on a line, and in free space.
        let all = [at(15, 15), outside, at(50, 50), at(50, 80), at(70, 30)];
        assert_eq!(places.take(&all, None), Some(at(70, 30)));
        assert_eq!(places.take(&all, None), Some(at(50, 80)));
        assert_eq!(places.take(&all, None), Some(at(50, 50)));
        assert_eq!(places.take(&all, None), None);
        assert!(places.covers(&at(50, 80)) && places.covers(&at(50, 50)));
        assert!(!places.covers(&at(70, 30)));
        // A label's own line is not an obstacle.
        places.labels.clear();
        assert_eq!(places.take(&[at(50, 80), at(70, 30)], Some(0)), Some(at(50, 80)));
    }
}
