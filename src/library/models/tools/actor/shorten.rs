//! Delta debugging for the lists that make up a run without time.

/// Tries a list. Returns the items that were used if the list is accepted, and what the attempt has cost.
type Attempt<'a, T> = &'a dyn Fn(&[T]) -> (Option<Vec<T>>, usize);

/// Leaves out items after the first `fixed`, in blocks of at most `block`, for as long as `attempt` accepts what remains.
/// The search ends when `effort` is used up.
pub(super) fn shortened<T: Clone>(
    mut items: Vec<T>,
    (fixed, mut block): (usize, usize),
    mut effort: usize,
    attempt: Attempt<T>,
) -> Vec<T> {
    loop {
        let (before, mut end) = (items.len(), items.len());
        block = block.clamp(1, (before / 2).max(1));
        while end > fixed && effort > 0 {
            pillars_core::interrupt::tick();
            let start = end.saturating_sub(block).max(fixed);
            let (used, cost) = attempt(&[&items[..start], &items[end..]].concat());
            items = used.unwrap_or(items);
            (end, effort) = (start.min(items.len()), effort.saturating_sub(cost));
        }
        if effort == 0 || block == 1 && items.len() == before {
            return items;
        }
        block = block.div_ceil(2);
    }
}
