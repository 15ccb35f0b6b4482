//! Leaves out the points of lines and bands that cannot be seen, so that the size of a figure does not depend on the
//! length of its series.

/// The width in pixels of a column. A figure is drawn at twice its size, so that is one pixel on the page.
const COLUMN: i32 = 2;

type Place = (i32, i32);

/// The indexes of the points that give a line its look in a figure of this width. A line with few points keeps all of
/// them. Otherwise, each column keeps its highest and its lowest point, and its ends if the line jumps there.
pub fn visible(points: &[Place], width: u32) -> Vec<usize> {
    if points.len() <= width as usize {
        return (0..points.len()).collect();
    }
    let column = |at: usize| points[at].0.div_euclid(COLUMN);
    let is_near = |at: usize, other: Option<usize>| {
        other.is_some_and(|it| it < points.len() && column(it).abs_diff(column(at)) <= 1)
    };

    let (mut kept, mut first) = (vec![], 0);
    while first < points.len() {
        let members = (first..points.len()).take_while(|at| column(*at) == column(first));
        let (mut top, mut bottom, mut last) = (first, first, first);
        for at in members {
            top = if points[at].1 < points[top].1 { at } else { top };
            bottom = if points[at].1 >= points[bottom].1 { at } else { bottom };
            last = at;
        }
        kept.extend((!is_near(first, first.checked_sub(1))).then_some(first));
        kept.extend([top.min(bottom), top.max(bottom)]);
        kept.extend((!is_near(last, Some(last + 1))).then_some(last));
        first = last + 1;
    }
    kept.dedup();
    kept
}

/// A line with only its visible points.
pub fn thinned(points: &[Place], width: u32) -> Vec<Place> {
    visible(points, width).into_iter().map(|at| points[at]).collect()
}

/// The upper and the lower edge of a band. If they have many points, each column keeps only the outermost.
pub fn envelope([upper, lower]: [Vec<Place>; 2], width: u32) -> [Vec<Place>; 2] {
    [(upper, -1), (lower, 1)].map(|(mut edge, outwards)| {
        if edge.len() > width as usize {
            let columns = edge.chunk_by(|a, b| a.0.div_euclid(COLUMN) == b.0.div_euclid(COLUMN));
            let outermost =
                |column: &[Place]| column.iter().copied().max_by_key(|it| it.1 * outwards);
            edge = columns.filter_map(outermost).collect();
        }
        edge
    })
}

/// The stretches of a line with gaps, with only their visible points. If there are many points, the gaps that are narrower
/// than a column are closed, since the stroke would cover them anyway.
pub fn stretches(all: Vec<Vec<Place>>, width: u32) -> Vec<Vec<Place>> {
    if all.iter().map(Vec::len).sum::<usize>() <= width as usize {
        return all;
    }
    let mut joined: Vec<Vec<Place>> = vec![];
    for stretch in all {
        let is_covered = |before: &[Place]| {
            let gap = before.last().zip(stretch.first());
            gap.is_some_and(|(end, begin)| (end.0 - begin.0).abs() < COLUMN)
        };
        match joined.last_mut() {
            Some(before) if is_covered(before) => before.extend(stretch),
            _ => joined.push(stretch),
        }
    }
    joined.iter().map(|stretch| thinned(stretch, 0)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_keeps_its_peaks_and_its_ends() {
        let points: Vec<Place> =
            (0..100_000).map(|at| (at / 100, if at == 5050 { 700 } else { at % 7 })).collect();
        let kept = thinned(&points, 1000);
        assert!(kept.len() <= 1002 && kept.contains(&(50, 700)));
        assert_eq!((kept.first(), kept.last()), (points.first(), points.last()));
    }

    #[test]
    fn a_line_leaves_a_crowded_column_from_its_last_point() {
        let points = [(0, 5), (0, 0), (0, 9), (0, 3), (0, 4), (50, 4)];
        assert_eq!(thinned(&points, 1), [(0, 5), (0, 0), (0, 9), (0, 4), (50, 4)]);
    }

    #[test]
    fn a_crowded_band_covers_all_its_points() {
        let upper = vec![(0, 5), (1, 3), (2, 4), (3, 6)];
        let lower = vec![(0, 9), (1, 7), (2, 8), (3, 12)];
        assert_eq!(envelope([upper, lower], 3), [[(1, 3), (2, 4)], [(0, 9), (3, 12)]]);
    }

    #[test]
    fn only_gaps_that_can_be_seen_stay_open() {
        let all = vec![vec![(0, 0), (4, 1)], vec![(5, 2)], vec![(9, 3), (12, 0)]];
        assert_eq!(stretches(all.clone(), 5), all);
        assert_eq!(stretches(all, 4), [vec![(0, 0), (4, 1), (5, 2)], vec![(9, 3), (12, 0)]]);
    }
}
