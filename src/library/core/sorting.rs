//! Sorting that is compiled once. The standard library's sorts are compiled again for each closure, which is worth its
//! thousands of instructions only where a simulation spends its time.

use std::cmp::Ordering;

/// Sorts numbers in the order of `f64::total_cmp`.
pub fn sort_numbers(numbers: &mut [f64]) {
    numbers.sort_by(f64::total_cmp);
}

/// Stable sorts that share their machine code.
pub trait SharedSort<T> {
    /// Like `sort_by`.
    fn order_by(&mut self, compare: impl Fn(&T, &T) -> Ordering);

    /// Like `sort_by_key`.
    fn order_by_key<K: Ord>(&mut self, key: impl Fn(&T) -> K) {
        self.order_by(|a, b| key(a).cmp(&key(b)));
    }
}

impl<T> SharedSort<T> for [T] {
    fn order_by(&mut self, compare: impl Fn(&T, &T) -> Ordering) {
        for (a, b) in swaps(self.len(), &|a, b| compare(&self[a], &self[b])) {
            self.swap(a, b);
        }
    }
}

/// The swaps that sort `length` elements, which `compare` knows by their first places.
fn swaps(length: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<(usize, usize)> {
    let mut sources: Vec<usize> = (0..length).collect();
    sources.sort_by(|a, b| compare(*a, *b));

    // Follow each cycle of the permutation, and mark its places as done.
    let mut swaps = vec![];
    for start in 0..length {
        let mut place = start;
        loop {
            let source = std::mem::replace(&mut sources[place], place);
            if source == start {
                break;
            }
            swaps.push((place, source));
            place = source;
        }
    }
    swaps
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::Rng;

    #[test]
    fn the_order_is_that_of_the_standard_librarys_stable_sort() {
        let mut random = Rng::new(1, 0, "sorting");
        for length in 0..200 {
            let mut shared: Vec<_> = (0..length).map(|place| (random.below(9), place)).collect();
            let mut standard = shared.clone();
            shared.order_by_key(|(key, _)| *key);
            standard.sort_by_key(|(key, _)| *key);
            assert_eq!(shared, standard);
        }
    }
}
