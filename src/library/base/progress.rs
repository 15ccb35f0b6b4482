//! Progress bars for long loops. After a cell has run for a second, the engine asks for a report
//! every tenth of a second.

use crate::display;
use pillars_core::progress::{Listener, Task, Told, listen, sign};
use pillars_ipc as protocol;

/// Registers the signal by which the engine asks for a report.
pub(crate) fn watch_signs() {
    extern "C" fn on_sign(_: i32) {
        sign();
    }
    listen(Listener { name: display::next_task, tell });
    // SAFETY: the handler only sets a flag.
    unsafe { pillars_unix::on(pillars_unix::Signal::Sign, on_sign) };
}

fn tell(told: &Told) -> bool {
    let is_seen = display::in_a_cell();
    if is_seen {
        display::send(&protocol::Message::Progress(protocol::Progress {
            id: told.id.to_owned(),
            label: told.label.to_owned(),
            done: told.done,
            total: told.total.map(|total| total as f64),
            ended: told.ended,
        }));
    }
    is_seen
}

/// An iterator that reports its progress, made by [`progress`].
#[derive(Debug)]
pub struct Progress<I> {
    items: I,
    task: Task,
    begun: bool,
}

/// Shows a progress bar for a loop, with the percentage, the rate and the time left. If the number
/// of items is not known in advance, it shows only their count and rate. No progress bar appears if
/// the loop ends within a second.
///
/// ```
/// # use pillars::prelude::*;
/// let mut sum = 0;
/// for n in progress(0..1000) {
///     sum += n;
/// }
/// assert_eq!(sum, 499_500);
/// ```
pub fn progress<T: IntoIterator>(items: T) -> Progress<T::IntoIter> {
    labelled("", items)
}

/// Like [`progress`], with a label that says what the items are.
pub(crate) fn labelled<T: IntoIterator>(label: &'static str, items: T) -> Progress<T::IntoIter> {
    let items = items.into_iter();
    let total = match items.size_hint() {
        (least, Some(most)) if least == most => Some(most as u64),
        _ => None,
    };
    Progress { items, task: Task::begin(label, total), begun: false }
}

impl<I: Iterator> Iterator for Progress<I> {
    type Item = I::Item;

    fn next(&mut self) -> Option<I::Item> {
        pillars_core::interrupt::tick();
        // An item is done when the next one is asked for.
        if std::mem::replace(&mut self.begun, true) {
            self.task.step();
        }
        self.items.next()
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.items.size_hint()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_items_are_the_same_and_each_is_counted_when_it_is_done() {
        assert_eq!(progress(vec!["a", "b"]).collect::<Vec<_>>(), ["a", "b"]);
        assert_eq!(progress(0..10).filter(|n| n % 2 == 0).sum::<i32>(), 20);
        let mut items = progress(0..3);
        for count in [0, 1, 2, 3] {
            let _ = items.next();
            assert_eq!(items.task.done(), count);
        }
        let odd = progress((0..9).filter(|n| n % 2 == 0));
        assert_eq!((items.task.total(), odd.task.total()), (Some(3), None));
    }
}
