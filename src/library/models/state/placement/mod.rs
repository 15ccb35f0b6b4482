//! Where data is stored: placement on nodes, hot keys, resharding, caches, Bloom filters and
//! Merkle trees.

mod bloom;
mod cache;
mod hash;
mod hot;
mod lookup;
mod measure;
mod merkle;
mod resharding;
mod ring;
mod scheme;
mod table;

pub use bloom::{BloomFilter, CountMin};
pub use cache::{Cache, Replay};
pub use hash::{Key, stable_hash};
pub use hot::{HotKeys, HotShard};
pub use measure::{Moves, Spread, ring_deviation};
pub use merkle::{Compared, Exchange, MerkleTree, Repair};
pub use pillars_core::popularity::Popularity;
pub use pillars_core::theory::NoFormula;
pub use resharding::{Move, Resharding};
pub use scheme::Placement;
