//! Data locality: the cost of reading remote data, distances, and fair shares.
//!
//! ```
//! # use pillars_work::Racks;
//! let old = Racks::new(20, 20).disk(100.0).card(125.0).oversubscribed(10.0);
//! // A machine reads remote data at 13 MB/s, although its disks can deliver 100.
//! assert!(old.rate(0.0) < 14.0 && old.rate(1.0) == 100.0);
//! // Nearly nine tenths of all reads must be local.
//! assert!((0.85..0.9).contains(&old.local_needed()));
//! ```

mod distance;
mod fair;
mod racks;

pub use distance::great_circle;
pub use fair::fair_shares;
pub use racks::{Racks, Reads};
