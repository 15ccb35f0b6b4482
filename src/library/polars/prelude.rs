//! The names in scope in a cell that uses polars: the usual prelude, and the prelude of polars.

pub use crate::frame::{Framed as _, ToFrame as _, ViaFrame as _};
pub use crate::parquet::ParquetFile as _;
pub use crate::stand_in::HasStandIn as _;
pub use pillars::prelude::*;
pub use polars::{self, prelude::*};

// Both preludes export `max` and `min`. The explicit import resolves the ambiguity in favour of the standard library's
// functions.
pub use pillars::prelude::{max, min};

// The prelude of polars has each of these twice, for expressions and for columns. Cells get those for expressions.
pub use polars::lazy::dsl::{
    date_range, max_horizontal, mean_horizontal, min_horizontal, sum_horizontal, time_range,
};
