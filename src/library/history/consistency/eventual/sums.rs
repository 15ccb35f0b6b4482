//! The sums of all subsets of some amounts.

/// The most ranges that are kept, and the most that are handled in all. The subset-sum problem is NP-complete, so
/// there has to be a limit. Small amounts never reach it, because their sums soon form a few long ranges.
const MOST_RANGES: usize = 1 << 15;
const MOST_WORK: usize = 1 << 24;

/// The sums, as multiples of a unit that divides every amount.
pub(super) struct Sums {
    unit: i128,
    /// The first and the last sum of each range, in ascending order.
    ranges: Vec<(i128, i128)>,
    work: usize,
    /// Whether the ranges hold nothing but sums. Beyond the limits there is one range, from the least sum to the greatest.
    is_exact: bool,
}

impl Sums {
    /// The sum of no amounts. Only the `expected` amounts may be added later.
    pub fn new(expected: impl Iterator<Item = i64>) -> Self {
        let unit = expected.fold(0, |unit, amount| gcd(unit, i128::from(amount).abs())).max(1);
        Self { unit, ranges: vec![(0, 0)], work: 0, is_exact: true }
    }

    pub fn add(&mut self, amount: i64) {
        let (step, (least, most)) = (i128::from(amount) / self.unit, self.ends());
        self.work += self.ranges.len() - 1;
        self.is_exact &= self.ranges.len() <= MOST_RANGES && self.work <= MOST_WORK;
        if !self.is_exact {
            self.ranges = vec![(least + step.min(0), most + step.max(0))];
            return;
        }

        let count = self.ranges.len();
        self.ranges.extend_from_within(..);
        for range in &mut self.ranges[count..] {
            *range = (range.0 + step, range.1 + step);
        }
        // The stable sort merges the two ascending halves in linear time.
        self.ranges.sort();
        self.ranges.dedup_by(|next, kept| {
            let touches = next.0 <= kept.1 + 1;
            if touches {
                kept.1 = kept.1.max(next.1);
            }
            touches
        });
    }

    fn ends(&self) -> (i128, i128) {
        (self.ranges[0].0, self.ranges[self.ranges.len() - 1].1)
    }

    /// The least sum and the greatest.
    pub fn bounds(&self) -> (i128, i128) {
        let (least, most) = self.ends();
        (least * self.unit, most * self.unit)
    }

    /// The distance from a value to the nearest sum. Beyond the limits, the true distance may be greater.
    pub fn distance(&self, value: i128) -> i128 {
        let after = self.ranges.partition_point(|range| range.1 * self.unit < value);
        let near = &self.ranges[after.saturating_sub(1)..self.ranges.len().min(after + 1)];
        let below = value.div_euclid(self.unit);
        let sums = near.iter().flat_map(|it| [below, below + 1].map(|sum| sum.clamp(it.0, it.1)));
        sums.map(|sum| (sum * self.unit - value).abs()).min().unwrap_or(0)
    }

    /// Whether some of the amounts add up to a value, if that is known.
    pub fn contains(&self, value: i128) -> Option<bool> {
        let (least, most) = self.bounds();
        match self.distance(value) {
            0 => (self.is_exact || [least, 0, most].contains(&value)).then_some(true),
            _ => Some(false),
        }
    }
}

fn gcd(one: i128, other: i128) -> i128 {
    if other == 0 { one } else { gcd(other, one % other) }
}
