//! The loops among the states of a search for a run without progress.

use super::chance::Trials;
use super::sites::{Kind, Move};
use super::stalls::{PROBING, Stalls};
use crate::check::models::{Debt, Graph, Loop, closed, fair_loops, neglected};
use crate::guarantees::members;

impl Stalls<'_, '_> {
    /// The promises that a loop can break.
    fn debts(&self) -> Vec<Debt<'_>> {
        let properties = &self.space.design.properties;
        let stated = members(self.met.due & !properties.at_rest()).map(|at| Debt {
            is_owed: Box::new(move |state| self.state(state).1.owed >> at & 1 == 1),
            is_for_good: properties.for_good() >> at & 1 == 1,
        });
        let is_owed = Box::new(|state| self.state(state).1.calls != 0);
        stated.chain([Debt { is_owed, is_for_good: false }]).collect()
    }

    /// A fair loop that violates a guarantee, and that chance does not end.
    pub fn fair_loop(&mut self) -> Option<Loop> {
        let (found, has_any) = self.lasting_loop();
        self.met.relies_on_chance = has_any;
        found
    }

    /// Also returns whether there is any fair loop that breaks a promise.
    fn lasting_loop(&self) -> (Option<Loop>, bool) {
        let (debts, mut certain, mut unlikely) = (self.debts(), vec![], vec![]);
        for debt in &debts {
            certain.extend(fair_loops(self, debt, false).next());
            for found in fair_loops(self, debt, true) {
                if !found.needs_luck {
                    certain.push(found);
                    break;
                }
                unlikely.push((found.component, debt));
            }
        }
        let (has_any, mut trials) =
            (!certain.is_empty() || !unlikely.is_empty(), Trials::new(self));
        let kept_up = || unlikely.iter().find_map(|(states, debt)| trials.kept_up(states, debt));
        (certain.into_iter().min_by_key(|it| it.first).or_else(kept_up), has_any)
    }

    /// A timer cannot wait for messages that never end. Fires those that a loop neglects, if it neglects nothing else, and
    /// returns whether there were any.
    pub fn fire_overdue(&mut self) -> bool {
        let mut debts = self.debts();
        if self.space.design.must_answer() {
            let is_owed = Box::new(|state| !self.state(state).1.is_probed());
            debts.push(Debt { is_owed, is_for_good: false });
        }
        let loops: Vec<_> = debts.into_iter().flat_map(|debt| neglected(self, &debt)).collect();
        let (mut has_fired, mut moves) = (false, vec![]);
        for (states, tasks) in loops {
            let stimuli = &self.space.sites.reactions.stimuli;
            if tasks.is_empty() || tasks.iter().any(|it| stimuli[*it as usize].has_message()) {
                continue;
            }
            for state in states {
                let (sites, rest) = self.state(state);
                let sites = sites.to_vec();
                self.space.moves(&sites, rest.history, rest.timetable, &mut moves);
                self.visited.tree.last = (state, None);
                for (node, it, history) in
                    moves.drain(..).filter(|it| tasks.contains(&it.1.stimulus))
                {
                    let fired = (node, Move { kind: Kind::Timer, ..it }, history);
                    if self.edges(state).iter().all(|edge| edge.step != it.reaction)
                        && let Some(edge) = self.follow(&sites, rest, fired)
                    {
                        self.edges.add(state, edge);
                        self.overdue.insert((state, edge.step));
                        has_fired = true;
                    }
                }
            }
        }
        has_fired
    }

    /// Nodes with heartbeats never rest. They have settled in a loop that no fair step leaves, and are probed there. That
    /// needs deadlines, or else any timeout could undo the probe. Returns whether a new loop was probed.
    pub fn probe_loops(&mut self) -> bool {
        if !self.space.design.must_answer() {
            return false;
        }
        let mut loops = closed(self, &|state| !self.state(state).1.is_probed());
        if !self.space.network.has_deadlines {
            self.met.is_restless = !loops.is_empty();
            return false;
        }
        loops.retain(|states| self.probed.insert(states[0]));
        for states in &loops {
            let is_quiet = |state: &u32| self.space.is_quiet(self.state(*state).0);
            let quiet: Vec<u32> = states.iter().copied().filter(is_quiet).collect();
            for state in if quiet.is_empty() { states } else { &quiet } {
                let (sites, mut rest) = self.state(*state);
                let sites = sites.to_vec();
                (self.visited.tree.last, rest.faults) = ((*state, None), PROBING);
                self.probe(&sites, rest);
            }
        }
        !loops.is_empty()
    }
}
