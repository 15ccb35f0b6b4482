//! Data locality: the cost of reading remote data, and how programs come to run where their data
//! are.
//!
//! ```
//! # use pillars_work::{DelayScheduling, Racks};
//! let old = Racks::new(20, 20).disk(100.0).card(125.0).oversubscribed(10.0);
//! // A machine reads remote data at 13 MB/s, although its disks can deliver 100.
//! assert!(old.rate(0.0) < 14.0 && old.rate(1.0) == 100.0);
//! // Nearly nine tenths of all reads must be local, and delay scheduling achieves that.
//! assert!((0.85..0.9).contains(&old.local_needed()));
//! assert!(DelayScheduling::new(20, 400, 3).skips(60).local() > 0.9);
//! ```

#[path = "../../earlier/parallel/locality/delay.rs"]
mod delay;
mod distance;
mod fair;
mod racks;

pub use delay::{DelayScheduling, Placed};
pub use distance::great_circle;
pub use fair::fair_shares;
pub use racks::{Racks, Reads};
