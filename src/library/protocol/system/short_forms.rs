//! Two short forms of `System::simulate` and `System::trace`, for nodes that all have one role.

use super::System;
use crate::actor::Actor;
use crate::cluster::{Outcome, Scenario, ScenarioResults, SpaceTime};
use pillars_core::sim::Trials;

impl Scenario {
    /// Short for `System::of(3, Raft::new).simulate(&scenario, Trials::runs(runs).seed(seed))`, with the scenario's
    /// number of nodes and its seed.
    #[track_caller]
    pub fn survey<A: Actor>(
        &self,
        actor: impl Fn(usize) -> A,
        runs: usize,
    ) -> ScenarioResults<A::Object> {
        self.system(actor).simulate(self, Trials::runs(runs).seed(self.seed))
    }

    /// Short for `System::of(3, Raft::new).trace(&scenario, run)`, with the scenario's number of nodes.
    #[track_caller]
    pub fn trace<A: Actor>(
        &self,
        actor: impl Fn(usize) -> A,
        run: u64,
    ) -> (Outcome<A::Object>, SpaceTime) {
        self.system(actor).trace(self, run)
    }

    /// The function may borrow, which that of a system may not. So it makes all nodes now.
    fn system<A: Actor>(&self, actor: impl Fn(usize) -> A) -> System<A::Object> {
        let actors: Vec<A> = (0..self.setting().nodes).map(actor).collect();
        System::of(actors.len(), move |node| actors[node].clone())
    }
}
