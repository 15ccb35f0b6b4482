//! Remembers what playing the notebook has found.

use super::making::Played;
use crate::definitions::Definitions;
use crate::definitions::units::{Digest, Reach};
use parking_lot::Mutex;
use std::collections::HashMap;
use std::sync::Arc;

/// Results by the digests of all that they depend on. The notebook is played anew after each edit, and most of it is the same.
#[derive(Clone, Debug, Default)]
pub struct Memo {
    pub reaches: Results<Reach>,
    pub plays: Results<Played>,
    pub programs: Results<Definitions>,
}

#[derive(Debug, Default)]
pub struct Results<T>(Arc<Mutex<HashMap<Digest, Arc<T>>>>);

impl<T> Clone for Results<T> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

impl<T> Results<T> {
    /// With this many results, all are forgotten.
    const MOST: usize = 10_000;

    pub fn get(&self, key: Digest, make: impl FnOnce() -> T) -> Arc<T> {
        if let Some(known) = self.0.lock().get(&key) {
            return known.clone();
        }
        let made = Arc::new(make());
        let mut all = self.0.lock();
        if all.len() >= Self::MOST {
            all.clear();
        }
        all.insert(key, made.clone());
        made
    }
}
