//! The rules of ARCHITECTURE.md that can be checked by reading the sources.

mod conventions;
mod dependencies;
mod files;
mod imports;
mod layers;
mod reachable;
mod sources;
