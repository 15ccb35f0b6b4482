//! Merges a newer version of the chapters, or of a lecturer's course, into a copy that its user has changed.
//!
//! This is a three-way merge, in git's terms. *Ours* is the user's copy, *theirs* is the newer version, and the *base*
//! is the version from which the copy was made. Of the base we keep only fingerprints, which is enough to tell which
//! side has changed a cell.
//!
//! | module | job |
//! |---|---|
//! | [`offer`], [`lecturer`] | which files the newer version has for this copy |
//! | [`record`], [`history`] | the base: from the copy's own record, or from the list of all that we have shipped |
//! | [`plan`] | what to do with each file |
//! | [`notebook`], [`cells`], [`settings`], [`exercises`], [`stale`], [`decks`] | the merge of one file |
//! | [`folder`], [`backup`], [`undo`] | the only code that writes |
//! | [`report`] | what the user is told |

pub mod backup;
mod cells;
mod decks;
mod exercises;
mod fingerprint;
pub mod folder;
mod history;
pub mod lecturer;
mod notebook;
pub mod offer;
pub mod plan;
pub mod record;
pub mod report;
mod settings;
pub mod stale;
pub mod undo;

#[cfg(test)]
mod tests;
