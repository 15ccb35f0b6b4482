//! The pillar Intelligence: anomalies, bandits and self-healing.
//! Cells know this crate as `pillars::intelligence`.

mod anomaly;
mod chaos;
mod concurrency;
mod healing;
mod routing;
mod streaming;

pub use anomaly::{AverageRunLength, ControlChart, RunLengths, Watcher};
pub use chaos::Redundancy;
pub use concurrency::{Admission, ConcurrencyLimit, LimitSurvey, LimitTheory, LimitWindow};
pub use healing::{Alarm, Healer, Healing, HealingSurvey, HealingTheory};
pub use routing::{ArmStatistics, Bandit, BanditPolicy, BanditSurvey, Crowded};
pub use streaming::{Abr, Bandwidth, Playback, PlaybackSurvey, PlayerView, Video};
