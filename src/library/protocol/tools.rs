//! The public items, under the paths that cells know as `pillars::tools`.

pub use pillars_history::{consistency, isolation};

pub mod actor {
    //! Protocols of your own. Write each kind of node as an [`Actor`], and put the nodes and their
    //! guarantees into a [`System`]. That one text can be simulated, fuzzed, model checked, played by hand
    //! and run in real processes.

    pub use crate::actor::{
        Actor, Context, Delay, Log, NoClients, Payload, Prefix, Property, Service, States,
    };
    pub use crate::check::{Bounds, Coverage, ModelCheck, SearchEnd, StateSearch};
    pub use crate::cluster::NodeView;
    pub use crate::fuzz::Fuzzed;
    pub use crate::replay::{NextStep, Replay, StepKind, StepView};
    pub use crate::system::System;
    #[doc(hidden)]
    pub use crate::system::{Probe, Stop, TimerUse, TimerUses};

    pub use pillars_history::consistency::{Committed, Transaction, TransactionSpec};

    pub mod runtime {
        //! What a program needs to run nodes outside a simulation, as `System::run` does.

        pub use crate::actor::{Change, Event, Node, Output, Surroundings, Value};
    }
}

pub mod cluster {
    //! Simulates a cluster: nodes that are state machines, a network that delays, loses and
    //! duplicates messages, faults on a schedule, and clients that record the history of their
    //! operations.
    //!
    //! Time is virtual and in milliseconds. A run depends only on the scenario, its seed and the number
    //! of the run.

    pub use crate::cluster::{
        Arrow, Asked, Broken, Cause, Countdown, During, Facts, FaultKind, LocalEvent, LogChange,
        LogEntry, Measured, Moment, NodeView, Outcome, Recording, Request, Scenario,
        ScenarioResults, Sent, Setting, SpaceTime, Workload, logs_at,
    };
    #[doc(hidden)]
    pub use crate::cluster::{
        Conditions, Misses, Spread, Visibility, judge, measured_here, observed, overloaded_disk,
        unordered,
    };
}

pub mod fuzz {
    //! The fuzzer: it runs a protocol on the simulated cluster under random faults, and shrinks a run
    //! that fails.

    pub use crate::cluster::FaultKind;
    pub use crate::fuzz::{FuzzReport, Mistake, Nemesis, Trial, Tried};
    pub use crate::guarantees::{Consistency, Liveness};
}

pub mod model_check {
    //! Model checking: an exhaustive search through every state that a small model can reach, which
    //! checks conditions and finds the shortest path to a state that violates one.
    //!
    //! ```
    //! # use pillars_protocol::tools::model_check::*;
    //! /// Two processes that each read a counter and then write back the value plus one.
    //! struct Increments;
    //! impl Model for Increments {
    //!     type State = (u8, [Option<u8>; 2], [bool; 2]); // the counter, what was read, who is done
    //!     type Action = usize; // the process that takes a step
    //!     fn initial(&self) -> Vec<Self::State> {
    //!         vec![(0, [None; 2], [false; 2])]
    //!     }
    //!     fn steps(&self, &state: &Self::State, steps: &mut Vec<(usize, Self::State)>) {
    //!         for who in (0..2).filter(|&who| !state.2[who]) {
    //!             let (mut counter, mut read, mut done) = state;
    //!             match read[who] {
    //!                 None => read[who] = Some(counter),
    //!                 Some(value) => (counter, done[who]) = (value + 1, true),
    //!             }
    //!             steps.push((who, (counter, read, done)));
    //!         }
    //!     }
    //! }
    //! let found = ModelChecker::of(&Increments).at_end("both count", |state| state.0 == 2).run();
    //! assert_eq!(found.counterexample().unwrap().actions(), [&0, &1, &0, &1]);
    //! ```

    #[doc(hidden)]
    pub use crate::check::rule_search;
    pub use crate::check::{
        Condition, Demand, Explored, Finding, Found, Happening, Model, ModelChecker, Path, PathOf,
        Verdict,
    };
    #[doc(hidden)]
    pub use crate::check::{explored, explored_here};
    #[doc(hidden)]
    pub use crate::guarantees::liveness;
}

pub use crate::guarantees::verdict;
