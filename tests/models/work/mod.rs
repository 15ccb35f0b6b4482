//! Work: queues, load balancing and parallel work.

mod balancing;
mod chains;
mod coverage;
mod fitting;
mod locality;
mod networks;
mod parallel;
mod proxy_logs;
mod queue_limits;
mod queueing;
mod queues;
mod recordings;
mod request_logs;
mod ties;
