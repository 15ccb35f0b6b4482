//! What a sweep takes as the values of its parameter, and what it measures at each.

use crate::tools::doubt::Doubt;
use crate::tools::sim::Estimate;
use std::ops::{Deref, Range, RangeInclusive};

/// The largest number of values in a range.
const MOST: usize = 1_000_000;

#[diagnostic::on_unimplemented(
    message = "a sweep cannot take `{Self}` as its values",
    label = "give numbers with a decimal point, as in `&[1.0, 2.0]`, or a range, as in `1..=15`"
)]
/// The values of a parameter: a list of numbers, such as `&[0.5, 0.8]`, or a range of whole numbers,
/// such as `1..=15`. The compiler infers `By`.
pub trait SweepValues<By> {
    /// The values, in their order.
    fn numbers(&self) -> Vec<f64>;
}

/// Marks lists and ranges themselves.
pub struct Directly;

/// Marks references, vectors and other pointers to values.
pub struct Through<By>(By);

impl SweepValues<Directly> for [f64] {
    fn numbers(&self) -> Vec<f64> {
        self.to_vec()
    }
}

impl<const N: usize> SweepValues<Directly> for [f64; N] {
    fn numbers(&self) -> Vec<f64> {
        self.as_slice().numbers()
    }
}

#[diagnostic::do_not_recommend]
impl<By, T: Deref<Target: SweepValues<By>>> SweepValues<Through<By>> for T {
    #[track_caller]
    fn numbers(&self) -> Vec<f64> {
        self.deref().numbers()
    }
}

macro_rules! ranges {
    ($($range:ty),*) => {$(
        impl SweepValues<Directly> for $range {
            #[track_caller]
            fn numbers(&self) -> Vec<f64> {
                assert!(
                    self.clone().nth(MOST).is_none(),
                    "sweep: the range {self:?} has more than a million values; list those that you need"
                );
                self.clone().map(|value| value as f64).collect()
            }
        }
    )*};
}

ranges!(Range<i32>, Range<i64>, Range<u32>, Range<u64>, Range<usize>);
ranges!(RangeInclusive<i32>, RangeInclusive<i64>, RangeInclusive<u32>);
ranges!(RangeInclusive<u64>, RangeInclusive<usize>);

/// What was measured at one value of the parameter.
pub(super) type Point = (Estimate, Vec<Doubt>);
