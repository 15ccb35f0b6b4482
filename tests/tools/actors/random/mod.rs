//! The searches of the model checker against naive ones, on small random systems and graphs.

mod graphs;
mod machines;
mod naive;
mod progress;
mod safety;
