//! The progress of a build.

/// A progress report.
#[derive(Debug, Clone)]
pub struct Progress {
    /// What is being done.
    pub stage: Stage,
    /// Crates that are ready, of [`Progress::total`].
    pub done: usize,
    /// The total number of crates; 0 until it is known.
    pub total: usize,
    /// The crate that was started last among those in progress, such as `polars-core v0.55.0`; may be empty.
    pub name: String,
    /// The share of the work that is done, 0 to 1: crates weighted by how long they take.
    pub fraction: f64,
}

impl Progress {
    pub(crate) fn installing(crates: usize) -> Self {
        let name = String::new();
        Self { stage: Stage::Installing, done: crates, total: crates, name, fraction: 1.0 }
    }
}

/// The stage of a build.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stage {
    /// The build waits for another cargo process that uses the same target folder.
    Waiting,
    /// Sources of crates are being fetched.
    Downloading,
    /// Crates are being compiled.
    Compiling,
    /// The finished library is being copied to its place.
    Installing,
}
