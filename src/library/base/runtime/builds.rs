//! Loads compiled cells and redirects their calls: those that wait or print to stand-ins, and those of a quick build to its
//! optimised build once the engine has made that.

use pillars_core::interrupt;
use pillars_ipc::Replacement;
use pillars_unix::{Image, Loaded};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

static BUILDS: Mutex<Builds> = Mutex::new(Builds {
    images: BTreeMap::new(),
    moved: BTreeMap::new(),
    awaited: Vec::new(),
    adopted: BTreeSet::new(),
});

pub struct Builds {
    images: BTreeMap<PathBuf, Image>,
    /// The address of each stand-in and of each optimised function, by that of the function that it replaces.
    moved: BTreeMap<usize, usize>,
    /// The files of the replacements that the latest cell may get, and of those that are in effect.
    awaited: Vec<PathBuf>,
    adopted: BTreeSet<PathBuf>,
}

/// The builds of this process. A thread that forks must hold them, so that no library is half loaded in the child.
pub fn lock() -> MutexGuard<'static, Builds> {
    BUILDS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Puts the stand-ins into effect. The thread that runs cells calls this before the first cell.
#[cfg(target_os = "linux")]
pub(crate) fn use_stand_ins() {
    let mut builds = lock();
    builds.moved.extend(crate::waits::standard::stand_ins().into_iter().flatten());
    builds.moved.extend(crate::prints::stand_ins());
}

/// Switches to the optimised builds that have arrived. Returns whether none is awaited any more.
pub fn update() -> bool {
    let _paused = crate::allocator::paused(true);
    let mut builds = lock();
    for file in std::mem::take(&mut builds.awaited) {
        let Ok(text) = crate::own_files::unnoticed(|| std::fs::read_to_string(&file)) else {
            continue;
        };
        if text.is_empty() {
            builds.awaited.push(file);
        } else if Replacement::from_text(&text).and_then(|it| builds.adopt(&it)).is_some() {
            builds.adopted.insert(file);
        }
    }
    builds.awaited.is_empty()
}

/// Waits for the optimised builds of the running cell, for code whose results depend on its speed.
pub fn wait() {
    while !update() {
        interrupt::tick();
        std::thread::sleep(Duration::from_millis(20));
    }
}

impl Builds {
    /// Loads a library that the engine has compiled.
    pub fn load(&mut self, path: &Path) -> Result<Loaded, String> {
        // SAFETY: the library's initialisers are the user's code, which is trusted like the code of a cell.
        let loaded = unsafe { pillars_unix::load(&path.to_string_lossy()) }?;
        if !self.images.contains_key(path)
            && let Some(image) = crate::own_files::unnoticed(|| Image::of(path))
        {
            self.redirect(&image);
            self.images.insert(path.to_owned(), image);
        }
        Ok(loaded)
    }

    /// Sets the files in which replacements may arrive.
    pub fn expect(&mut self, mut files: Vec<PathBuf>) {
        files.retain(|file| !self.adopted.contains(file));
        self.awaited = files;
    }

    /// If this fails, the quick build goes on.
    fn adopt(&mut self, replacement: &Replacement) -> Option<()> {
        let quick = self.images.get(&replacement.quick)?.base;
        self.load(&replacement.optimised).ok()?;
        let optimised = self.images.get(&replacement.optimised)?.base;
        for (old, new) in &replacement.functions {
            self.moved.insert(quick + old, optimised + new);
        }
        self.images.values().for_each(|image| self.redirect(image));
        Some(())
    }

    fn redirect(&self, image: &Image) {
        // SAFETY: no library is ever unloaded, and this thread holds the lock. The engine pairs only functions with the
        // same source and the same calling convention.
        unsafe { image.redirect(&self.moved) };
    }
}
