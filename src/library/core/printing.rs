//! What handlers print. A checker runs a handler millions of times, so it ignores the text, and a replay keeps it with the
//! step. The library for cells offers each `print!` to this module first, and tells it where a handler has panicked.

use std::cell::{Cell, RefCell};
use std::fmt::Arguments;

/// The number of bytes after which a step's further text is left out.
const MOST: usize = 4_000;

#[derive(Clone, Copy, PartialEq)]
enum Text {
    Printed,
    Ignored,
    Kept,
}

thread_local! {
    static TEXT: Cell<Text> = const { Cell::new(Text::Printed) };
    static KEPT: RefCell<String> = const { RefCell::new(String::new()) };
    static PLACE: Cell<Option<String>> = const { Cell::new(None) };
}

/// Restores what happens to the text, also if an interrupt unwinds.
struct Restore(Text);

impl Drop for Restore {
    #[inline]
    fn drop(&mut self) {
        TEXT.set(self.0);
    }
}

/// Runs code whose prints are ignored.
#[inline]
pub fn silently<T>(code: impl FnOnce() -> T) -> T {
    let _outer = Restore(TEXT.replace(Text::Ignored));
    code()
}

/// Runs code, and also returns what it has printed.
pub fn keeping<T>(code: impl FnOnce() -> T) -> (T, String) {
    let _outer = Restore(TEXT.replace(Text::Kept));
    KEPT.take();
    (code(), KEPT.take())
}

/// Whether this thread is in a step of a `Replay`, which a reader will look at.
pub fn is_replaying() -> bool {
    TEXT.get() == Text::Kept
}

/// Offers what this thread prints. Returns whether it comes from a handler whose text must not go to the stream.
pub fn takes_print(text: Arguments) -> bool {
    if is_replaying() && KEPT.with_borrow(String::len) <= MOST {
        let text = text.to_string();
        KEPT.with_borrow_mut(|kept| {
            kept.push_str(&text);
            if kept.len() > MOST {
                kept.truncate(kept.floor_char_boundary(MOST));
                kept.push_str(" … and more");
            }
        });
    }
    TEXT.get() != Text::Printed
}

/// Notes the file and the line at which a handler of this thread panics. A panic hook calls this.
pub fn note_place_of_panic(place: String) {
    PLACE.set(Some(place));
}

/// Takes the place that was noted last.
pub fn place_of_panic() -> Option<String> {
    PLACE.take()
}
