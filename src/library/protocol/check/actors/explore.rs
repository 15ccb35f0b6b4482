//! One breadth-first search for a state that breaks a promise of safety, within one set of bounds. A state is a site for each
//! node, the history, the timetable, the memory of the actors' properties, and the numbers of crashes and timeouts.

use super::result::{Bounds, SearchEnd};
use super::sites::{Kind, Move};
use super::space::{Limits, Look, Space};
use super::visited::Visited;
use crate::replay::World;

/// The numbers at the end of a state that only count towards the bounds.
pub(super) const COUNTERS: usize = 2;

/// All numbers of a state that follow the sites.
pub(super) const REST: usize = 3 + COUNTERS;

impl Space<'_> {
    /// Searches all states that can be reached from a world within the bounds.
    pub fn explore(&mut self, world: &World, bounds: Bounds, limits: Limits) -> Visited {
        let rest = vec![self.memories.number(&world.monitor), 0, 0];
        let root = [self.root(world, bounds.crashes > 0), rest].concat();
        let mut visited = Visited::new(&root);
        visited.has_merged = limits.is_narrow;
        let requests = world.ledger.requests().count().saturating_add(bounds.requests);
        let requests = u32::try_from(requests).unwrap_or(u32::MAX);
        visited.end = match self.grow(&mut visited, requests, bounds, limits) {
            Ok(()) | Err(SearchEnd::Depth) if visited.has_merged => SearchEnd::Coarse,
            Ok(()) => SearchEnd::Complete,
            Err(end) => end,
        };
        visited
    }

    /// Whether a coarse search leaves a state out. Its *outline* has the nodes' memories, the timetable, and the numbers of requests, replies
    /// and crashes. If the network is exact, it also has the number of messages: those that change no memory must go, before
    /// the ones behind them arrive or a timer stops waiting.
    #[inline]
    fn is_merged(&self, visited: &mut Visited, state: &[u32], outline: &mut Vec<u32>) -> bool {
        let (sites, rest) = state.split_at(state.len() - REST);
        let history = &self.histories.all[rest[0] as usize];
        outline.clear();
        outline.extend(sites.iter().map(|site| self.sites.memory_of(*site)));
        outline.extend([history.requests, history.answered, rest[1], rest[3]]);
        if self.network.is_exact {
            outline.push(sites.iter().map(|site| self.sites.inbox(*site).len() as u32).sum());
        }
        history.is_consistent && !visited.is_first(outline, state)
    }

    /// Changes a state by a move. Returns false if the move is beyond the bound on crashes.
    #[inline]
    fn follow(&mut self, state: &mut [u32], node: usize, it: Move, bounds: Bounds) -> bool {
        let (sites, [history, timetable, _, crashes, timeouts]) = split(state);
        let crashed = self.sites.reactions.all[it.reaction as usize].crashes;
        *crashes += crashed;
        if *crashes as usize > bounds.crashes {
            return false;
        }
        if it.is_timeout() {
            *timeouts += 1;
            self.sites.reactions.happens(it.reaction);
        }
        self.apply(sites, (history, timetable), node, it);
        if crashed > 0 && *crashes as usize == bounds.crashes {
            self.end_crashes(sites);
        }
        true
    }

    /// Whether a move has violated no guarantee on its way to a state. `before` is the history at its beginning.
    #[inline]
    fn is_sound(&mut self, state: &mut [u32], before: u32, made: (usize, Move)) -> bool {
        let reaction = &self.sites.reactions.all[made.1.reaction as usize];
        let is_plain = reaction.passes.is_empty() && self.design.monitor.is_empty();
        let (sites, [history, _, memory, ..]) = split(state);
        !reaction.fails && (is_plain || self.watch(sites, (before, *history), made, memory))
    }

    /// Whether the search goes on from a state. The error ends it there.
    #[inline]
    fn opens(&mut self, state: &mut [u32], bounds: Bounds) -> Result<bool, SearchEnd> {
        let (sites, [history, _, _, crashes, _]) = split(state);
        match self.look(sites, *history, bounds.crashes - *crashes as usize).0 {
            Look::Broken => Err(SearchEnd::Broken),
            Look::Goal => Err(SearchEnd::Goal),
            look => Ok(look == Look::Open),
        }
    }

    fn grow(
        &mut self,
        visited: &mut Visited,
        requests: u32,
        bounds: Bounds,
        limits: Limits,
    ) -> Result<(), SearchEnd> {
        let stop = |end: Option<SearchEnd>| end.map_or(Ok(()), Err);
        stop(self.trouble())?;
        let (mut state, mut next, mut moves) = (visited.states.get(0).to_vec(), vec![], vec![]);
        let mut is_open = vec![self.opens(&mut state, bounds)?];
        let (nodes, outline) = (state.len() - REST, &mut vec![]);
        self.is_merged(visited, &state, outline);
        for at in 0.. {
            if at == visited.len() {
                break;
            }
            visited.tree.visits(at);
            if visited.tree.depth == limits.depth {
                return Err(SearchEnd::Depth);
            }
            if !is_open[at] {
                visited.pruned += 1;
                continue;
            }
            if at % 64 == 0 {
                stop(self.limit(visited.memory(), limits))?;
            }
            state.copy_from_slice(visited.states.get(at as u32));
            self.moves(&state[..nodes], state[nodes], state[nodes + 1], &mut moves);
            if self.histories.all[state[nodes] as usize].requests < requests {
                self.requests(&state[..nodes], state[nodes], &mut moves);
            }
            if limits.is_narrow {
                self.narrow(state[nodes], &mut moves);
            }
            stop(self.trouble())?;
            for (node, it, history) in moves.drain(..).filter(|it| it.1.kind != Kind::EarlyTimer) {
                if it.is_timeout() && state[nodes + 4] as usize >= bounds.timeouts {
                    visited.is_bounded = true;
                    continue;
                }
                next.clone_from(&state);
                next[nodes] = history;
                visited.tree.last.1 = Some(it.reaction);
                let is_within = self.follow(&mut next, node, it, bounds);
                stop(self.trouble())?;
                if is_within && !self.is_sound(&mut next, history, (node, it)) {
                    return Err(SearchEnd::Broken);
                }
                // A move that only uses up a timeout or a crash leads nowhere new.
                if !is_within || next[..nodes + 3] == state[..nodes + 3] {
                    continue;
                }
                if limits.is_narrow && !self.is_novel(visited, &state, &next, node, it) {
                    continue;
                }
                if limits.is_coarse && self.is_merged(visited, &next, outline) {
                    continue;
                }
                if visited.reaches(&next, it.reaction).1 {
                    visited.has_reply |= self.histories.all[next[nodes] as usize].answered > 0;
                    is_open.push(self.opens(&mut next, bounds)?);
                    stop((visited.len() > limits.states).then_some(SearchEnd::States))?;
                }
            }
        }
        Ok(())
    }
}

fn split(state: &mut [u32]) -> (&mut [u32], &mut [u32; REST]) {
    state.split_last_chunk_mut().unwrap_or_else(|| unreachable!("a state ends with five numbers"))
}
