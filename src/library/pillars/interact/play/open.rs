//! The boards and live views whose widgets are open. The kernel is not told when the output of a cell is replaced.

use crate::display;
use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;

const MOST: usize = 12;

/// Closes the widgets of one of them.
pub type Close = Rc<dyn Fn()>;

/// Notes that one is in use, and closes the one that has been unused longest if there are too many.
pub fn keep(close: &Close) {
    thread_local! {
        static OPEN: RefCell<VecDeque<Close>> = RefCell::default();
    }
    // The widgets of a cell that is replayed after a crash are closed already.
    if display::runs_again() {
        return;
    }
    let oldest = OPEN.with_borrow_mut(|open| {
        open.retain(|other| !Rc::ptr_eq(other, close));
        open.push_back(close.clone());
        (open.len() > MOST).then(|| open.pop_front()).flatten()
    });
    if let Some(close) = oldest {
        close();
    }
}
