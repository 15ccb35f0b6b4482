//! Merges a newer version of the chapters, or of a lecturer's course, into a copy that its user has changed.
//!
//! This is a three-way merge, in git's terms. *Ours* is the user's copy, *theirs* is the newer version, and the *base*
//! is the version from which the copy was made. A copy keeps its bases, and each notebook has a *stamp* that names its own.
//!
//! | module | job |
//! |---|---|
//! | [`offer`], [`lecturer`] | which files the newer version has for this copy |
//! | [`record`], [`bases`], [`history`] | the base: from the copy itself, or from the list of all that we have shipped |
//! | [`renames`], [`planner`], [`obsolete`] | what to do with each file; the result is a [`plan`] |
//! | [`sides`] | which cells of the three versions are the same, by the alignment that `pillars accept` uses too |
//! | [`notebook`], [`decks`] | the merge of one file, with [`aside`], [`cells`], [`order`], [`settings`] and [`stale`] |
//! | [`folder`], [`backup`], [`undo`] | the only code that writes |
//! | [`finding`], [`report`] | what the user is told |

mod aside;
pub mod backup;
pub mod bases;
mod cell;
mod cells;
mod decks;
mod exercises;
mod finding;
mod fingerprint;
pub mod folder;
mod history;
pub mod lecturer;
mod markdown;
mod new_versions;
mod notebook;
pub mod obsolete;
pub mod offer;
mod order;
pub mod plan;
pub mod planner;
pub mod record;
pub mod renames;
pub mod report;
mod sections;
mod settings;
mod sides;
pub mod stale;
pub mod undo;

#[cfg(test)]
mod tests;
