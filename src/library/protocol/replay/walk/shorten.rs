//! Delta debugging for the phases of a walk.

use super::phase::Phase;

/// Tries some phases. Returns whether they still fail, and what the attempt has cost.
type Attempt<'a> = &'a dyn Fn(&[Phase]) -> (bool, usize);

/// Leaves out phases, in blocks of at most `block`, for as long as `attempt` accepts what remains. The search ends when
/// `effort` is used up.
pub(super) fn shortened(
    mut phases: Vec<Phase>,
    mut block: usize,
    mut effort: usize,
    attempt: Attempt,
) -> Vec<Phase> {
    loop {
        let (before, mut end) = (phases.len(), phases.len());
        block = block.clamp(1, (before / 2).max(1));
        while end > 0 && effort > 0 {
            pillars_core::interrupt::tick();
            let start = end.saturating_sub(block);
            let (fails, cost) = attempt(&[&phases[..start], &phases[end..]].concat());
            if fails {
                phases.drain(start..end);
            }
            (end, effort) = (start, effort.saturating_sub(cost));
        }
        if effort == 0 || block == 1 && phases.len() == before {
            return phases;
        }
        block = block.div_ceil(2);
    }
}
